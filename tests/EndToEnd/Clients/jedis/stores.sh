openssl pkcs12 -export -in tls.crt -inkey tls.key -out keystore.p12 -passout env:STORE_PASSWORD

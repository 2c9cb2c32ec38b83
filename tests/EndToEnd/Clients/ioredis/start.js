const { existsSync, readFileSync } = require('fs');
const { Cluster } = require('ioredis');

const binding = `${process.env.SERVICE_BINDING_ROOT ?? '/bindings'}/redis`;
const read = key => readFileSync(`${binding}/${key}`, 'utf8');
const certificate = existsSync(`${binding}/tls.crt`) ? { cert: read('tls.crt'), key: read('tls.key') } : {};
const tls = read('ssl') === 'true' ? { ca: read('ca.crt'), ...certificate } : undefined;
const cluster = new Cluster([{ host: read('host'), port: Number(read('port')) }], {
    dnsLookup: (name, done) => done(null, name), // check the certificate against the name
    redisOptions: { username: read('username'), password: read('password'), tls },
});
cluster.set('hello', 'world').finally(() => cluster.disconnect());

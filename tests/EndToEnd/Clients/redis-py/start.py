import os, pathlib, redis

binding = pathlib.Path(os.environ.get("SERVICE_BINDING_ROOT", "/bindings"), "redis")
uri = (binding / "uri").read_text()
tls = {"ssl_ca_certs": binding / "ca.crt"} if uri.startswith("rediss:") else {}
if tls and (binding / "tls.crt").exists():
    tls.update(ssl_certfile=binding / "tls.crt", ssl_keyfile=binding / "tls.key")
cluster = redis.RedisCluster.from_url(uri, **tls)
cluster.set("hello", "world")

"""redis-py with the cluster's Secret and nothing else. Each line says how many of 30 keys were written."""
import pathlib
import sys
import time

import redis

uri = pathlib.Path("uri").read_text()
cluster = redis.RedisCluster.from_url(uri, **({"ssl_ca_certs": "ca.crt"} if uri.startswith("rediss") else {}))
while True:
    written = 0
    try:
        while written < 30:
            cluster.set(f"k{written}", written)
            written += 1
    # An ASK that names a new shard fails its command with AttributeError.
    except (redis.RedisError, redis.exceptions.RedisClusterException, AttributeError) as error:
        print(error, file=sys.stderr)
    print(written, flush=True)
    time.sleep(0.2)

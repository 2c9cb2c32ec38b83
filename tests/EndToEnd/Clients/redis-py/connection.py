import hashlib
import logging
import threading
import time
from os import environ
from pathlib import Path

from redis import exceptions
from redis.backoff import NoBackoff
from redis.cluster import LoadBalancingStrategy, RedisCluster
from redis.retry import Retry

BINDING = Path(environ.get("SERVICE_BINDING_ROOT", "/bindings"), "redis")
TRANSIENT = (
    exceptions.ConnectionError, exceptions.TimeoutError, exceptions.ClusterError,
    exceptions.RedisClusterException,
    AttributeError,  # raised for an ASK that names a new shard
)


def read(key):
    return (BINDING / key).read_text(encoding="utf-8")


def tls_options():
    if read("ssl") != "true":
        return {}
    options = {"ssl": True, "ssl_ca_certs": BINDING / "ca.crt"}
    if (BINDING / "tls.crt").exists():
        options.update(ssl_certfile=BINDING / "tls.crt", ssl_keyfile=BINDING / "tls.key")
    return options


def is_refused(error):
    """Whether a master without a replica has refused a command, a script or a whole transaction."""
    refusal = "NOREPLICAS Not enough good replicas to write."
    return str(error).startswith(refusal) or str(error).endswith(refusal)


class Cluster(RedisCluster):
    def __init__(self, retry_seconds, **options):
        self.retry_seconds = retry_seconds
        super().__init__(
            host=read("host"), port=int(read("port")),
            username=read("username"), password=read("password"),
            dynamic_startup_nodes=False,  # keep asking the Service for the topology
            socket_connect_timeout=2, socket_timeout=5,
            decode_responses=True, **tls_options(), **options)
        threading.Thread(target=self.refresh_periodically, daemon=True).start()

    def execute_command(self, *args, **kwargs):
        deadline = time.monotonic() + self.retry_seconds
        while True:
            try:
                return super().execute_command(*args, **kwargs)
            except TRANSIENT as error:
                if isinstance(error, exceptions.AuthenticationError) or time.monotonic() > deadline:
                    raise
            except exceptions.ResponseError as error:
                if not is_refused(error) or time.monotonic() > deadline:
                    raise
            time.sleep(0.1)

    def refresh_periodically(self):
        while True:
            time.sleep(10)
            self.refresh()

    def refresh(self):
        try:
            self.nodes_manager.initialize()
        except TRANSIENT:
            pass  # keep the current topology


masters = Cluster(60)
replicas = Cluster(0, load_balancing_strategy=LoadBalancingStrategy.RANDOM_REPLICA, retry=Retry(NoBackoff(), 0))


def get_from_replica(key):
    try:
        return replicas.get(key)
    except TRANSIENT:
        return masters.get(key)


def run_script(script, *keys):
    try:
        return masters.evalsha(hashlib.sha1(script.encode()).hexdigest(), len(keys), *keys)
    except exceptions.NoScriptError:
        return masters.eval(script, len(keys), *keys)


def transact(fill):
    """Calls fill(transaction) for every attempt, and returns the replies."""
    deadline = time.monotonic() + masters.retry_seconds
    while True:
        try:
            with masters.pipeline(transaction=True) as transaction:
                fill(transaction)
                return transaction.execute()
        except exceptions.ResponseError as error:
            if not is_refused(error) or time.monotonic() > deadline:
                raise
        time.sleep(0.1)


def listen(channel, handle):
    """Never returns, so run it in its own thread."""
    while True:
        try:
            with masters.get_node_from_key(channel).redis_connection.pubsub() as subscription:
                subscription.ssubscribe(channel)
                while True:
                    message = subscription.get_message(timeout=5) or {"type": None}
                    if message["type"] == "smessage":
                        handle(message["data"])
                    elif message["type"] == "sunsubscribe":  # the slot has moved
                        break
        except Exception as error:  # no error may stop this thread
            logging.warning("subscribing to %s again: %r", channel, error)
        time.sleep(0.5)
        masters.refresh()

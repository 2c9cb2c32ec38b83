import hashlib
import logging
import threading
import time
from os import environ

from redis import exceptions
from redis.backoff import NoBackoff
from redis.cluster import LoadBalancingStrategy, RedisCluster
from redis.retry import Retry

PASSING = (
    exceptions.ConnectionError, exceptions.TimeoutError, exceptions.ClusterError,
    exceptions.RedisClusterException,
    AttributeError,  # raised for an ASK that names a new shard
)


def is_refused(error):
    """Whether a master without a replica has refused a command, a script or a whole transaction."""
    refusal = "NOREPLICAS Not enough good replicas to write."
    return str(error).startswith(refusal) or str(error).endswith(refusal)


class Cluster(RedisCluster):
    def __init__(self, patience, **options):
        self.patience = patience  # seconds
        super().__init__(
            host=environ["REDIS_HOST"], port=int(environ["REDIS_PORT"]),
            username=environ["REDIS_USER"], password=environ["REDIS_PASSWORD"],
            ssl=True, ssl_ca_certs="ca.crt", ssl_certfile="tls.crt", ssl_keyfile="tls.key",
            dynamic_startup_nodes=False,  # keep asking the Service for the topology
            socket_connect_timeout=2, socket_timeout=5,
            decode_responses=True, **options)
        threading.Thread(target=self.keep_refreshing, daemon=True).start()

    def execute_command(self, *args, **kwargs):
        deadline = time.monotonic() + self.patience
        while True:
            try:
                return super().execute_command(*args, **kwargs)
            except PASSING as error:
                if isinstance(error, exceptions.AuthenticationError) or time.monotonic() > deadline:
                    raise
            except exceptions.ResponseError as error:
                if not is_refused(error) or time.monotonic() > deadline:
                    raise
            time.sleep(0.1)

    def keep_refreshing(self):
        while True:
            time.sleep(10)
            self.refresh()

    def refresh(self):
        try:
            self.nodes_manager.initialize()
        except PASSING:
            pass  # the topology stays as it was


masters = Cluster(60)
replicas = Cluster(0, load_balancing_strategy=LoadBalancingStrategy.RANDOM_REPLICA, retry=Retry(NoBackoff(), 0))


def get_from_replica(key):
    try:
        return replicas.get(key)
    except PASSING:
        return masters.get(key)


def run_script(script, *keys):
    try:
        return masters.evalsha(hashlib.sha1(script.encode()).hexdigest(), len(keys), *keys)
    except exceptions.NoScriptError:
        return masters.eval(script, len(keys), *keys)


def transact(fill):
    """Calls fill(transaction) for every try, and returns the replies."""
    deadline = time.monotonic() + masters.patience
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
    """Never returns, so give it a thread."""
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
        except Exception as error:  # whatever it is, this thread must not end
            logging.warning("subscribing to %s again: %r", channel, error)
        time.sleep(0.5)
        masters.refresh()

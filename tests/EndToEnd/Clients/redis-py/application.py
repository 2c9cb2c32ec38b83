# Carries out the requests of ../Application.cs with redis-py.
import os
import sys
import threading

from connection import get_from_replica, listen, masters, run_script, transact


def say(line):
    os.write(1, f"{line}\n".encode())


def subscribe(channel):
    threading.Thread(target=listen, args=(channel, lambda message: say(f"> {channel} {message}")), daemon=True).start()


def count_watched(key):
    def fill(transaction):
        transaction.watch(key)
        transaction.multi()
        transaction.get(key)
        transaction.incr(key)

    return transact(fill)[1]


requests = {
    "set": masters.set,
    "get": masters.get,
    "replica": get_from_replica,
    "mset": lambda first, second, value: masters.mset({first: value, second: value}),
    "mget": lambda *keys: " ".join(value or "" for value in masters.mget(keys)),
    "script": lambda *keys: run_script(os.environ["SCRIPT"], *keys),
    "incr": masters.incr,
    "transaction": count_watched,
    "publish": masters.spublish,
    "subscribe": subscribe,
}
for request in sys.stdin:
    verb, *words = request.split()
    try:
        say(f"= {requests[verb](*words) or ''}")
    except Exception as error:
        say(f"! {type(error).__name__}: {error}")

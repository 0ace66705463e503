"""Calls `Client.update` for each request on standard input, and prints its reply; see python.go."""

import json
import sys

from quorate.client import Client
from quorate.errors import NotDone, OutcomeUnknown


def update(client: Client, key: str, value: str) -> dict[str, str]:
    reply = {"outcome": "done"}

    def change(values: list[bytes]) -> str:
        reply["replaced"] = b" ".join(sorted(values)).decode()
        return value

    try:
        client.update(key, change)
    except NotDone as error:
        reply.update(outcome="not done", detail=str(error))
    except OutcomeUnknown as error:
        reply.update(outcome="unknown", detail=str(error))
    return reply


with Client(sys.argv[1]) as connected:
    print("{}", flush=True)
    for request in map(json.loads, sys.stdin):
        print(json.dumps(update(connected, request["key"], request["value"])), flush=True)

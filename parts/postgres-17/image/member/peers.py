"""Requests between the members, and to etcd. None of them needs the disk or a new process."""

import json
import socket
import threading
from base64 import b64decode, b64encode
from collections.abc import Callable
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer

from rules import Disk

NAME = socket.gethostname()
OTHERS = [name for slot in "123" if (name := NAME[:-1] + slot) != NAME]
ETCD_MEMBERS = ["etcd-1", "etcd-2", "etcd-3"]
PORT = 8009
TIMEOUT_S = 2

_etcd_order = list(ETCD_MEMBERS)


def ask(host: str, port: int, path: str, body: dict | None = None, timeout_s: float = TIMEOUT_S):
    """Returns the JSON of a response with status 200, and otherwise None."""
    with suppress(OSError, HTTPException, ValueError):
        with closing(HTTPConnection(host, port, timeout=timeout_s)) as connection:
            if body is None:
                connection.request("GET", path)
            else:
                connection.request("POST", path, json.dumps(body))
            response = connection.getresponse()
            answer = json.load(response)
            return answer if response.status == 200 else None
    return None


def serve(routes: dict[str, Callable[[], object]]) -> None:
    """Answers with the JSON of a route's result, and with status 503 if that is false."""

    class Handler(BaseHTTPRequestHandler):
        timeout = 10

        def do_GET(self) -> None:
            answer = self.path in routes and routes[self.path]()
            with suppress(OSError):
                self.send_response_only(200 if answer else 503)
                self.end_headers()
                self.wfile.write(json.dumps(answer).encode())

    ThreadingTCPServer.daemon_threads = ThreadingTCPServer.allow_reuse_address = True
    server = ThreadingTCPServer(("", PORT), Handler)
    threading.Thread(target=server.serve_forever, args=(None,), daemon=True).start()


def other_disks() -> list[Disk | None]:
    answers = (ask(host, PORT, "/disk") for host in OTHERS)
    return [answer and Disk(*answer) for answer in answers]


def ask_etcd(method: str, body: dict) -> dict:
    """Raises ConnectionError if no member carries the request out."""
    for _ in ETCD_MEMBERS:
        if answer := ask(_etcd_order[0], 2379, f"/v3/{method}", body):
            return answer
        _etcd_order.append(_etcd_order.pop(0))
    raise ConnectionError(f"no member of etcd has accepted {method}")


def _encoded(text: str) -> str:
    return b64encode(text.encode()).decode()


def _key(name: str) -> dict:
    return {"key": _encoded(f"/service/postgres/{name}")}


def read_key(name: str) -> str:
    """Reads a key of Patroni. A missing key is empty."""
    [entry] = ask_etcd("kv/range", _key(name)).get("kvs", [{}])
    return b64decode(entry.get("value", "")).decode()


def replace_key(name: str, old: str, new: str | None) -> bool:
    """Changes a key of Patroni if it has the old value. None deletes it."""
    if new is None:
        change = {"request_delete_range": _key(name)}
    else:
        change = {"request_put": {**_key(name), "value": _encoded(new)}}
    is_old = {**_key(name), "target": "VALUE", "value": _encoded(old)}
    return ask_etcd("kv/txn", {"compare": [is_old], "success": [change]}).get("succeeded", False)

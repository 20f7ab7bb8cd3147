#!/usr/bin/python3 -B
"""Runs Patroni, and adds what it lacks.

A primary that cannot write steps down, and a replica that cannot catch up copies all data again.
Both end the container, so that the list of tasks shows it. Messages come last, because the
container's log may hang with the disk.
"""

import json
import os
import sys
import threading
import time
from contextlib import suppress

import data
from disk import DiskWatch
from peers import NAME, OTHERS, ask, other_disks, read_key, replace_key, serve
from program import kill_server, supervise
from rules import PRIMARY_PATIENCE_S, Disk, cannot_write, do_better, has_successor, why_unready
from settings import write_settings

STUCK_INTERVAL_S = 15
STUCK_S = 60
UNREADY_INTERVAL_S = 15


class Unchanged:
    """Measures how long a value has been the same. None never counts."""

    def __init__(self) -> None:
        self._value: object = None
        self._since = 0.0

    def seconds(self, value: object) -> float:
        if value is None or value != self._value:
            self._value, self._since = value, time.monotonic()
        return time.monotonic() - self._since


def is_ready() -> bool:
    """Patroni's route passes the primary, and a replica within the lag even if it gets no log."""
    status = ask("127.0.0.1", 8008, "/read-only?lag=64MB", timeout_s=10) or {}
    return status.get("role") == "primary" or status.get("replication_state") == "streaming"


def log_unreadiness() -> None:
    """Shoal shows only the status code of the ready check, so the log has the reason."""
    logged = None
    while True:
        time.sleep(UNREADY_INTERVAL_S)
        reason = None if is_ready() else why_unready(ask("127.0.0.1", 8008, "/patroni") or {})
        if reason not in (None, logged):
            # Unlike print, this takes no lock that the exit would wait for.
            with suppress(OSError):
                os.write(2, f"{NAME} is not ready: {reason}\n".encode())
        logged = reason


def await_stuck(disk: DiskWatch, is_stuck: threading.Event) -> None:
    segment = Unchanged()
    while not is_stuck.wait(STUCK_INTERVAL_S):
        is_suspect = disk.state().quick_s > 0 and not is_ready()
        if segment.seconds(data.missing_segment() if is_suspect else None) >= STUCK_S:
            is_stuck.set()


def received_position() -> int:
    """How much of the log the replicas have. The primary sends only what is on its own disk."""
    statuses = (ask(host, 8008, "/patroni") or {} for host in OTHERS)
    return max(status.get("xlog", {}).get("received_location") or 0 for status in statuses)


def should_step_down(disk: Disk, position: Unchanged) -> bool:
    wal_idle_s = position.seconds(received_position() if disk.hung_s > 1 else None)
    try:
        return (
            cannot_write(disk, wal_idle_s)
            and do_better(other_disks(), PRIMARY_PATIENCE_S)
            and has_successor(NAME, json.loads(read_key("sync") or "{}"))
        )
    except ConnectionError:
        return False


def main() -> None:
    data.prepare()
    data.check_user()
    disk, position, is_stuck = DiskWatch(), Unchanged(), threading.Event()
    serve({"/disk": disk.state, "/ready": is_ready})
    threading.Thread(target=await_stuck, args=(disk, is_stuck), daemon=True).start()
    threading.Thread(target=log_unreadiness, daemon=True).start()
    for _ in supervise(["/opt/member/run_patroni.py", write_settings()]):
        if should_step_down(disk.state(), position):
            kill_server()
            # If this fails, the lock expires.
            with suppress(ConnectionError):
                replace_key("leader", NAME, None)
            sys.exit(f"{NAME} has stepped down, because it cannot write to its disk")
        if is_stuck.is_set():
            kill_server()
            data.set_aside()
            sys.exit(f"{NAME} cannot catch up, and copies all data at its next start")


main()

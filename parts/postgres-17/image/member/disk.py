"""Tries a small write every few seconds, in a thread that may hang with the disk."""

import os
import shutil
import threading
import time

from rules import Disk

INTERVAL_S = 3
QUICK_S = 3
# PostgreSQL crashes if it cannot create a segment of its log, which has 16 MiB.
FREE_MIN_BYTES = 32 << 20


def try_write() -> bool:
    try:
        file = os.open("/data/probe", os.O_WRONLY | os.O_CREAT | os.O_DSYNC, 0o600)
        try:
            os.write(file, b"\n")
        finally:
            os.close(file)
        return shutil.disk_usage("/data").free >= FREE_MIN_BYTES
    except OSError:
        return False


class DiskWatch:
    def __init__(self) -> None:
        self._writing_since: float | None = None
        self._failing_since: float | None = None
        self._quick_since: float | None = None
        threading.Thread(target=self._run, daemon=True).start()

    def state(self) -> Disk:
        times = (self._writing_since, self._failing_since, self._quick_since)
        now = time.monotonic()
        hung_s, failed_s, quick_s = (now - (since or now) for since in times)
        return Disk(hung_s, failed_s, quick_s if hung_s < QUICK_S else 0)

    def _run(self) -> None:
        while True:
            start = self._writing_since = time.monotonic()
            is_written = try_write()
            is_quick = is_written and time.monotonic() - start < QUICK_S
            self._failing_since = None if is_written else self._failing_since or start
            self._quick_since = (self._quick_since or start) if is_quick else None
            self._writing_since = None
            time.sleep(INTERVAL_S)

"""Runs the member's server as a child process."""

import signal
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import suppress

import psutil

TICK_S = 1


def supervise(command: list[str], stop_delay_s: float = 0) -> Iterator[None]:
    """Yields once a second while the program runs, and exits when it does."""
    child = subprocess.Popen(command)

    def stop(*_: object) -> None:
        threading.Timer(stop_delay_s, child.terminate).start()

    signal.signal(signal.SIGTERM, stop)
    while (code := child.poll()) is None:
        yield
        time.sleep(TICK_S)
    sys.exit(0 if code == -signal.SIGTERM else code)


def kill_server() -> None:
    """Kills the other processes below the init, which has adopted PostgreSQL.

    A process that waits for the disk stays until the disk answers, but runs no more of its code.
    """
    own = psutil.Process()
    for process in own.parent().children(recursive=True):
        if process != own:
            with suppress(psutil.NoSuchProcess):
                process.kill()

"""Runs the clients of PostgreSQL for a dump or a load, with the login of the environment."""

import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

# A load fills this database, which then takes the name of the application's.
INCOMPLETE = "shoal_incomplete"
DROP_INCOMPLETE = f"drop database if exists {INCOMPLETE} with (force); \\echo"
# Any number that the application is unlikely to use for an advisory lock.
LOCK_KEY = 0x73686F616C
# Shoal ends a dump after this time.
LOCK_WAIT_S = 3600
# The database's own settings must not stop or change the work. The keepalives free the lock of a
# client whose machine is lost, and the server's log must not get the roles' passwords.
SETTINGS = """
    role=none default_transaction_read_only=off exit_on_error=off client_min_messages=error
    statement_timeout=0 lock_timeout=0 idle_session_timeout=0 idle_in_transaction_session_timeout=0
    tcp_keepalives_idle=10 tcp_keepalives_interval=5 tcp_keepalives_count=4
    log_statement=none log_min_duration_statement=-1 log_min_error_statement=panic
"""
# Bytes that are not UTF-8 pass unchanged.
TEXT = {"encoding": "utf-8", "errors": "surrogateescape"}
PSQL = ["psql", "--no-psqlrc", "--quiet", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1"]


class Failure(Exception):
    """The text says what has failed. A client has printed the reason."""


def note(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def run(command: list[str], **options) -> str:
    result = subprocess.run(command, stdout=subprocess.PIPE, **TEXT, **options)
    if result.returncode != 0:
        raise Failure(f"{command[0]} ended with {result.returncode}")
    return result.stdout


def psql(sql: str, database: str = "postgres") -> str:
    return run([*PSQL, f"--dbname={database}"], input=sql)


def column(query: str, database: str = "postgres") -> list:
    return json.loads(psql(f"select to_json(array({query}))", database))


class Session:
    """A connection that stays open."""

    def __init__(self, process: subprocess.Popen) -> None:
        self._process = process

    def send(self, sql: str) -> None:
        with suppress(BrokenPipeError):
            print(sql, file=self._process.stdin, flush=True)

    def receive(self) -> str:
        if line := self._process.stdout.readline():
            return line.rstrip("\n")
        raise Failure(f"psql ended with {self._process.wait()}")

    def ask(self, sql: str) -> str:
        """The SQL must print one line."""
        self.send(sql)
        return self.receive()


@contextmanager
def exclusive() -> Iterator[Session]:
    """Keeps other dumps and loads waiting, and removes what a killed load has left."""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "bufsize": 0}
    with subprocess.Popen([*PSQL, "--dbname=postgres"], **pipes, **TEXT) as process:
        try:
            session = Session(process)
            if session.ask(f"select pg_try_advisory_lock({LOCK_KEY});") != "t":
                note("Waiting for another dump or load")
                session.ask(f"""set lock_timeout = '{LOCK_WAIT_S}s';
                    select pg_advisory_lock({LOCK_KEY});""")
            session.ask(DROP_INCOMPLETE)
            yield session
        finally:
            process.kill()


def run_command(name: str, work: Callable[[], None]) -> None:
    os.environ["PGCONNECT_TIMEOUT"] = "30"
    # The tests also run with older versions of PostgreSQL, which refuse this setting.
    newer = ["transaction_timeout=0"] if int(os.environ["PG_MAJOR"]) >= 17 else []
    os.environ["PGOPTIONS"] = " ".join(f"--{setting}" for setting in SETTINGS.split() + newer)
    try:
        work()
    except (Failure, OSError) as error:
        sys.exit(f"{name}: {error}")

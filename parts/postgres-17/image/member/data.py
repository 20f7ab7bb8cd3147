"""Checks a member's data directory, and finds out if it can no longer catch up."""

import os
import re
import shutil
import sys
from contextlib import closing, suppress
from pathlib import Path

import psutil
import psycopg2
from peers import NAME, OTHERS
from rules import is_left_behind
from settings import admin_password

DATA = Path("/data/postgres")
# The next copy from the primary deletes this directory.
INCOMPLETE = Path("/data/incomplete")
# The value of POSTGRES_USER with which this member last ran.
USER = Path("/data/user")


def set_aside() -> None:
    shutil.rmtree(INCOMPLETE, ignore_errors=True)
    DATA.rename(INCOMPLETE)


def prepare() -> None:
    """Refuses the data of another major version, and removes what a power cut has left."""
    version, own = DATA / "PG_VERSION", os.environ["PG_MAJOR"]
    if version.exists() and (found := version.read_text().strip()) not in ("", own):
        sys.exit(
            f"this volume has the data of PostgreSQL {found}, which PostgreSQL {own} cannot use: "
            "copy the database to a new stack, as Shoal's guide to PostgreSQL describes"
        )
    (DATA / "postmaster.pid").unlink(missing_ok=True)
    # This copy has never run. Patroni would take it for a crashed primary, and write to it.
    if (DATA / "backup_label").exists():
        set_aside()


def query_primary(sql: str, *values: str) -> list[tuple]:
    """Raises psycopg2.Error if no other member is the primary, or if it refuses the login."""
    primary = psycopg2.connect(
        host=",".join(OTHERS),
        target_session_attrs="primary",
        user="postgres",
        password=admin_password(),
        connect_timeout=3,
        keepalives_idle=3,
        keepalives_interval=3,
        tcp_user_timeout=10_000,
    )
    with closing(primary), primary.cursor() as cursor:
        cursor.execute(sql, values)
        return cursor.fetchall()


def check_user() -> None:
    """Exits if POSTGRES_USER has changed to a name that the database lacks. That stops an update."""
    name = os.environ["POSTGRES_USER"]
    former = USER.read_text() if USER.exists() else ""
    if name == former:
        return
    sql = "select from pg_roles, pg_database where rolname = %s and datname = rolname"
    try:
        if former and not query_primary(sql, name):
            sys.exit(
                f"POSTGRES_USER: there is no user {name} with a database of that name, and the "
                f"variable creates them only in a new stack: create both, or keep {former}"
            )
    except psycopg2.Error:
        return
    with suppress(OSError):
        USER.write_text(name)


def replayed_segment() -> str | None:
    """The title of the process that replays the log has it, even before queries are possible."""
    for process in psutil.process_iter(["cmdline"]):
        title = " ".join(process.info["cmdline"] or [])
        if match := re.match(r"postgres: \w+: startup .*([0-9A-F]{24})", title):
            return match[1]
    return None


def missing_segment() -> str | None:
    """The segment at which this replica stands, if it can log in to the primary but gets no log."""
    segment = replayed_segment()
    if segment is None:
        return None
    try:
        senders = query_primary(
            "select application_name, sync_state from pg_stat_replication"
            " where state in ('streaming', 'catchup')"
        )
    except psycopg2.Error:
        return None
    return segment if is_left_behind(NAME, senders) else None

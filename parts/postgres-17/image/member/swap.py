"""Gives the loaded database the name of the application's, while the application is connected."""

import time
from contextlib import suppress

from clients import INCOMPLETE, Failure, Session, column, note, psql
from statements import literal, quoted

# PostgreSQL waits 5 s for the connections to end, and then refuses to rename their database.
RENAME_ATTEMPTS = 6
SWAP_S = 60
# The objects that users create have ids from 16384.
HAS_OBJECTS = """select exists(select from pg_depend where objid >= 16384)
    or exists(select from pg_largeobject_metadata)"""


def rename(names: dict[str, str]) -> str:
    """One transaction, so that all names change or none."""
    renames = "".join(
        f"alter database {quoted(old)} rename to {quoted(new)};" for old, new in names.items()
    )
    body = f"""begin
        for attempt in 1..{RENAME_ATTEMPTS} loop
            begin
                {renames}
                return;
            exception when object_in_use then
                if attempt = {RENAME_ATTEMPTS} then raise; end if;
            end;
        end loop;
    end"""
    return f"do {literal(body)};"


def disconnect(pid: int) -> str:
    """Ends the connections to each database that this session has locked, until the session ends.

    The lock keeps new connections waiting. Unlike a setting, it is gone if the load is killed.
    """
    return f"""set statement_timeout = '{SWAP_S}s';
    do $$ begin
        while exists(select from pg_stat_activity where pid = {pid}) loop
            perform pg_terminate_backend(a.pid) from pg_stat_activity a
                join pg_locks l on l.objid = a.datid
            where l.pid = {pid} and l.classid = 'pg_database'::regclass and l.granted
                and l.mode = 'AccessExclusiveLock';
            perform pg_sleep(0.05), pg_stat_clear_snapshot();
        end loop;
    end $$"""


def swap(session: Session, name: str) -> None:
    """Ends the session. It has held the lock since the load began, so no failover lies between."""
    databases = column("select datname from pg_database")
    while (aside := time.strftime("replaced_%Y%m%d_%H%M%S", time.gmtime())) in databases:
        time.sleep(1)
    is_present = name in databases
    names = {name: aside, INCOMPLETE: name} if is_present else {INCOMPLETE: name}
    pid = int(session.ask("select pg_backend_pid();"))
    session.send(f"{rename(names)}\n\\echo renamed\n\\quit")
    try:
        psql(disconnect(pid))
        session.receive()
    except Failure as error:
        raise Failure(
            f"{error} during the swap of the databases. Repeat the command. "
            f"The former data is in the database {aside} if that exists, and otherwise in {name}"
        ) from None
    if is_present:
        keep_unless_empty(aside)


def keep_unless_empty(database: str) -> None:
    with suppress(Failure):
        if column(HAS_OBJECTS, database) == [False]:
            psql(f"drop database {database} with (force)")
            return
    note(f"The former data is in the database {database}. To free its space, run:")
    note(f"  with-admin dropdb --force {database}")

#!/usr/bin/python3 -B
"""run_restore.py [FILE]: replaces the application's database with a dump.

It fills a new database, and swaps the two at the end. So nothing that the present one has can be in
the way, and the application keeps that one until then.
"""

import os
import re
import shutil
import sys
import tempfile
from contextlib import suppress
from typing import BinaryIO

from archive import Archive
from clients import DROP_INCOMPLETE, INCOMPLETE, Failure, column, exclusive, note, psql, run_command
from statements import (
    Statement,
    added_rights,
    begins,
    database_in,
    for_existing_roles,
    parse,
    quoted,
    roles_in,
    script,
    without_logins,
)
from swap import swap

USER = os.environ["POSTGRES_USER"]

# Kinds of the archive's entries. Those without a catalog are no objects of their own.
DATA = r"0 \d+ (TABLE DATA|BLOBS) "
REFRESH = r"0 \d+ MATERIALIZED VIEW DATA "
SCHEMA = r"2615 "
SCHEMA_GRANTS = r"0 0 ACL - SCHEMA "
EXTENSION = r"3079 \d+ EXTENSION - (.*?) ?$"
EVENT_TRIGGER = r"3466 |0 0 (COMMENT|SECURITY LABEL) - EVENT TRIGGER "


def match(kind: str, entry: str) -> re.Match | None:
    return re.match(kind, entry.partition("; ")[2])


class Load:
    def __init__(self, archive: Archive) -> None:
        self._archive = archive
        self._appendix = archive.appendix() or {}
        self._roles = parse(self._appendix.get("roles", ""))
        definitions = parse(archive.sql(self._without(DATA), "--create"))
        self._needed_roles = roles_in(definitions + self._roles)
        self._source, self._database = database_in(definitions, INCOMPLETE)

    def run(self) -> None:
        self._create_roles()
        self._create_database()
        self._restore(self._only(SCHEMA))
        for entry in self._only(EXTENSION):
            self._create_extension(entry)
        # The functions of an index run as the table's owner, who may need these grants.
        self._restore(self._only(SCHEMA_GRANTS))
        self._restore(self._without(SCHEMA, SCHEMA_GRANTS, EXTENSION, REFRESH, EVENT_TRIGGER))
        self._finish()

    def _only(self, kind: str) -> list[str]:
        return [entry for entry in self._archive.entries if match(kind, entry)]

    def _without(self, *kinds: str) -> list[str]:
        return [entry for entry in self._archive.entries if not match("|".join(kinds), entry)]

    def _restore(self, entries: list[str], *flags: str) -> None:
        # One transaction would run out of locks with some thousand tables or large objects. The
        # commits need not wait for a replica, because that of the swap does.
        options = f"{os.environ['PGOPTIONS']} --synchronous_commit=off"
        target = f"--dbname=dbname={INCOMPLETE} options='{options}'"
        self._archive.restore(entries, "--exit-on-error", target, *flags)

    def _create_roles(self) -> None:
        """Creates them without a login, and with the rights that their objects may need."""
        missing = self._needed_roles - set(column("select rolname from pg_roles"))
        creations = "".join(f"create role {quoted(role)};" for role in missing)
        psql(f"begin; {creations} {script(added_rights(self._roles))} commit;")
        for role in sorted(missing - roles_in(self._roles)):
            note(f"The dump names the role {role}, but lacks its definition. It cannot log in yet.")

    def _create_database(self) -> None:
        def is_kept(statement: Statement) -> bool:
            return not begins(statement, "CREATE") and statement[-3:-1] != ["OWNER", "TO"]

        if self._appendix:
            psql(script(self._database))
        else:
            # The server that wrote this dump may have had a locale that the image lacks.
            create = f"create database {INCOMPLETE} owner {quoted(USER)} template template0;"
            psql(create + script(list(filter(is_kept, self._database))))

    def _create_extension(self, entry: str) -> None:
        """pg_restore would give it to the superuser, and then no migration could change it."""
        owner = self._appendix.get("extensions", {}).get(match(EXTENSION, entry)[1], "postgres")
        try:
            self._restore([entry], f"--role={owner}")
        except Failure:
            if owner == "postgres":
                raise
            note(f"The role {owner} may not create this extension, so it will belong to postgres.")
            self._restore([entry])

    def _finish(self) -> None:
        """Gives the roles their logins and settings as late as the refreshes allow."""
        with_password = column("select rolname from pg_authid where rolpassword is not null")
        roles = for_existing_roles(without_logins(self._roles, set(with_password)))
        steps = [
            tolerant("analyze;"),
            "begin; set client_encoding = UTF8;",
            script(roles) + self._adoption(),
            r"\set ON_ERROR_ROLLBACK on",
            tolerant(self._archive.sql(self._only(REFRESH))),
            self._archive.sql(self._only(EVENT_TRIGGER)),
            "commit;",
        ]
        psql("\n".join(steps), INCOMPLETE)
        unfilled = "select oid::regclass from pg_class where relkind = 'm' and not relispopulated"
        for view in column(unfilled, INCOMPLETE):
            note(f"The materialized view {view} cannot be read until you refresh it.")

    def _adoption(self) -> str:
        """The part names the database after its user, so the dump may be that of another user."""
        if self._source in (USER, "postgres") or self._source not in self._needed_roles:
            return ""
        note(f"The dump is that of the user {self._source}, so {USER} joins that role.")
        source, user = quoted(self._source), quoted(USER)
        return f"revoke {user} from {source}; grant {source} to {user};"


def tolerant(sql: str) -> str:
    """For what PostgreSQL derives from the data. Its failure must not keep the data away."""
    return f"\\set ON_ERROR_STOP off\n{sql}\n\\set ON_ERROR_STOP on"


def open_dump(arguments: list[str]) -> BinaryIO:
    if len(arguments) > 1 or any(argument.startswith("-") for argument in arguments):
        raise Failure("give one file and no options. For a part of a dump, use pg_restore")
    if not arguments and sys.stdin.isatty():
        raise Failure("name the dump's file, or pass the dump on the standard input")
    file = open(arguments[0], "rb") if arguments else sys.stdin.buffer
    if file.seekable():
        return file
    copy = tempfile.TemporaryFile()
    shutil.copyfileobj(file, copy)
    copy.flush()
    return copy


def main() -> None:
    with open_dump(sys.argv[1:]) as file, exclusive() as session:
        try:
            Load(Archive(file)).run()
        except (Failure, OSError) as error:
            with suppress(Failure):
                session.ask(DROP_INCOMPLETE)
            raise Failure(f"{error}. The database {USER} is unchanged") from None
        swap(session, USER)
    note(f"The database {USER} has the data of the dump.")


run_command("restore-dump", main)

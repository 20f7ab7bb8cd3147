#!/usr/bin/python3 -B
"""run_dump.py FILE: replaces the file with a dump of the application's database and the roles."""

import json
import os
import sys
from pathlib import Path

import archive
from clients import exclusive, psql, run, run_command
from statements import parse, script, without_logins

USER = os.environ["POSTGRES_USER"]
EXTENSIONS = "select json_object_agg(extname, pg_get_userbyid(extowner)) from pg_extension"


def appendix() -> dict:
    roles = parse(run(["pg_dumpall", "--roles-only", "--encoding=UTF8"]))
    return {
        # The stack's secrets have these two passwords.
        "roles": script(without_logins(roles, {"postgres", USER})),
        "extensions": json.loads(psql(EXTENSIONS, USER) or "{}"),
    }


def main() -> None:
    path = Path(sys.argv[1])
    new = path.with_name("new")
    with exclusive():
        try:
            run(["pg_dump", "--format=custom", "--no-subscriptions", f"--file={new}", USER])
            with new.open("ab") as file:
                archive.append(file, appendix())
                file.flush()
                os.fsync(file)
            new.replace(path)
        finally:
            new.unlink(missing_ok=True)


run_command("write-dump", main)

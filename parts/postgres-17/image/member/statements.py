"""Picks and changes statements of the SQL that pg_restore and pg_dumpall write. Pure.

Both programs write keywords in upper case, and quote each name that is not in lower case.
"""

import re
from collections.abc import Iterator
from itertools import takewhile

# The tokens of a statement, without its semicolon.
Statement = list[str]

TOKEN = re.compile(
    r"""
    --.* | \\.*                    # a comment, or a command of psql
    | (
        E?(?:'[^']*')+ | (?:"[^"]*")+
        | (?P<tag>\$\w*\$) (?s:.*?) (?P=tag)
        | -?[\w$]+ | \S
    )""",
    re.VERBOSE,
)
# The beginnings of the statements that name roles, other than as an owner.
NAMING_ROLES = ("GRANT", "REVOKE", "ALTER DEFAULT", "ALTER ROLE", "CREATE POLICY", "CREATE USER")


def parse(sql: str) -> list[Statement]:
    statements: list[Statement] = [[]]
    for match in TOKEN.finditer(sql):
        if match[1] == ";":
            statements.append([])
        elif match[1]:
            statements[-1].append(match[1])
    return [statement for statement in statements if statement]


def script(statements: list[Statement]) -> str:
    return "".join(" ".join(statement) + ";\n" for statement in statements)


def begins(statement: Statement, *beginnings: str) -> bool:
    return " ".join(statement[:3]).startswith(beginnings)


def quoted(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def literal(text: str) -> str:
    return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'"


def unquoted(token: str) -> str:
    return token[1:-1].replace('""', '"') if token.startswith('"') else token


def _names(tokens: list[str]) -> Iterator[str]:
    """The names in the list with which the tokens begin."""
    for token in takewhile(lambda token: re.match(r'["a-z_,]', token), tokens):
        if token != ",":
            yield unquoted(token)


def roles_in(statements: list[Statement]) -> set[str]:
    """The roles that must exist before the statements can run."""
    roles: set[str] = set()
    for statement in statements:
        if statement[-3:-1] == ["OWNER", "TO"]:
            roles.update(_names(statement[-1:]))
        elif begins(statement, *NAMING_ROLES):
            # The conditions of a policy can be any query.
            tokens = list(takewhile(lambda token: token not in ("USING", "CHECK"), statement))
            for at, token in enumerate(tokens):
                if token in ("TO", "FROM", "FOR", "ROLE"):
                    roles.update(_names(tokens[at + 1 :]))
    return roles - {"public"}


def database_in(statements: list[Statement], new_name: str) -> tuple[str, list[Statement]]:
    """Returns the database's name, and what creates it under the new one, with its properties."""
    name, picked = "", []
    for statement in statements:
        # A template could not be dropped after a failure.
        if "DATABASE" in statement and "IS_TEMPLATE" not in statement:
            at = statement.index("DATABASE") + 1
            name = unquoted(statement[at])
            picked.append([*statement[:at], new_name, *statement[at + 1 :]])
        elif begins(statement, "SET client_encoding", "SET standard_conforming_strings"):
            picked.append(statement)
    return name, picked


def without_logins(statements: list[Statement], roles: set[str]) -> list[Statement]:
    """Leaves out the passwords of these roles, and whether and until when they may log in."""

    def strip(statement: Statement) -> Statement:
        is_theirs = begins(statement, "ALTER ROLE") and unquoted(statement[2]) in roles
        if not is_theirs or statement[3] != "WITH":
            return statement
        attributes = takewhile(lambda token: token not in ("PASSWORD", "VALID"), statement)
        return [token for token in attributes if token not in ("LOGIN", "NOLOGIN")]

    return [strip(statement) for statement in statements]


def added_rights(statements: list[Statement]) -> list[Statement]:
    """Makes the superusers and the memberships, and takes nothing away."""
    rights = []
    for statement in statements:
        if begins(statement, "ALTER ROLE") and "SUPERUSER" in statement:
            rights.append([*statement[:3], "SUPERUSER"])
        elif begins(statement, "GRANT") and "ON" not in statement:
            rights.append(statement)
    return rights


def for_existing_roles(statements: list[Statement]) -> list[Statement]:
    """Resets each role instead of creating it."""
    changed = []
    for statement in statements:
        if begins(statement, "CREATE ROLE"):
            alter = ["ALTER", "ROLE", statement[2]]
            changed += [[*alter, "RESET", "ALL"], [*alter, "CONNECTION", "LIMIT", "-1"]]
        else:
            changed.append(statement)
    return changed

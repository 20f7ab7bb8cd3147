"""Reads a line in the form of postgresql.conf. Pure."""

import re

LINE = re.compile(r"([\w.]+)\s*=\s*(?:'((?:[^']|'')*)'|([^'#]*?))\s*(?:#.*)?")


def parameter_in(line: str) -> tuple[str, str] | None:
    match = LINE.fullmatch(line)
    if match is None:
        return None
    name, quoted, plain = match.groups()
    return name.lower(), plain if quoted is None else quoted.replace("''", "'")

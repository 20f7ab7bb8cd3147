"""Reads the user's parameters, and finds what is wrong with them. Pure."""

import re

LINE = re.compile(r"([\w.]+)(?:\s*=\s*|\s+)(?:'((?:[^']|'')*)'|([^'#]*?))\s*(?:#.*)?")
# Failovers depend on these.
RESERVED = {
    "cluster_name",
    "hot_standby",
    "listen_addresses",
    "port",
    "synchronous_standby_names",
    "unix_socket_directories",
    "update_process_title",
    "wal_log_hints",
}


def parameter_in(line: str) -> tuple[str, str] | None:
    """Reads a line in the form of postgresql.conf."""
    match = LINE.fullmatch(line)
    if match is None:
        return None
    name, quoted, plain = match.groups()
    return name.lower(), plain if quoted is None else quoted.replace("''", "'")


def read_parameters(text: str, libraries: set[str]) -> tuple[dict[str, str], list[str]]:
    """Returns the parameters and all errors. `libraries` are the installed ones."""
    parameters, errors = {}, []
    for line in map(str.strip, text.splitlines()):
        if parameter := parameter_in(line):
            parameters.update([parameter])
        elif line and not line.startswith("#"):
            errors.append(f'"{line}" must have the form NAME = VALUE')
    errors += [f"{name} cannot be changed" for name in sorted(RESERVED & parameters.keys())]
    for item in parameters.get("shared_preload_libraries", "").split(","):
        name = item.strip(' "').removeprefix("$libdir/").removesuffix(".so")
        if name and "/" not in name and name not in libraries:
            errors.append(f"the image has no library {name}")
    return parameters, errors

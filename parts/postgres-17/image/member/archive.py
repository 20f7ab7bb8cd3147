"""A dump: an archive of pg_dump in its custom format, followed by what that format lacks.

pg_restore ignores this appendix, so it reads the file like any other archive. The appendix is JSON,
and ends with a line that has its length. It has the `roles` as SQL, and the owners of the
`extensions`. The dumps of Shoal 0.6.0 have none.
"""

import json
import os
import re
import tempfile
from typing import BinaryIO

from clients import TEXT, run

LAST_LINE = b"\nshoal-appendix %016d\n"
LAST_LINE_PATTERN = re.compile(rb"\nshoal-appendix (\d{16})\n")


def append(file: BinaryIO, appendix: dict) -> None:
    text = json.dumps(appendix).encode()
    file.write(text + LAST_LINE % len(text))


class Archive:
    def __init__(self, file: BinaryIO) -> None:
        self._file = file.fileno()
        lines = self._pg_restore("--list", "--create").split("\n")
        # An entry reads "ID; CATALOG OID KIND SCHEMA NAME OWNER".
        self.entries = [line for line in lines if line[:1].isdigit()]

    def appendix(self) -> dict | None:
        last_bytes = len(LAST_LINE % 0)
        end = os.fstat(self._file).st_size - last_bytes
        match = LAST_LINE_PATTERN.fullmatch(os.pread(self._file, last_bytes, end))
        return match and json.loads(os.pread(self._file, int(match[1]), end - int(match[1])))

    def restore(self, entries: list[str], *flags: str) -> str:
        with tempfile.NamedTemporaryFile("w", **TEXT) as file:
            print(*entries, sep="\n", file=file, flush=True)
            # The members have no tablespaces, and a copy must not follow the original's publisher.
            always = ["--no-tablespaces", "--no-subscriptions", "--enable-row-security"]
            return self._pg_restore(f"--use-list={file.name}", *always, *flags)

    def sql(self, entries: list[str], *flags: str) -> str:
        return self.restore(entries, "--file=-", *flags)

    def _pg_restore(self, *flags: str) -> str:
        os.lseek(self._file, 0, os.SEEK_SET)
        return run(["pg_restore", *flags], stdin=self._file)

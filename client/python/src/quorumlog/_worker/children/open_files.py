"""Finds the files that a template's import has left open. A fork reopens them, so that it shares no offset or lock."""

import fcntl
import os
import stat
from pathlib import Path
from typing import NamedTuple

_SHARED_PATHS = ("/proc/self/fd/1", "/proc/self/fd/2", "/dev/null", "/dev/random", "/dev/urandom")


class Unforkable(Exception):
    """Its message names what an import has left, and what forks would share or lack."""


class OpenFile(NamedTuple):
    descriptor: int
    path: str
    flags: int
    offset: int | None  # It is None for a log.

    def reopen(self) -> None:
        own = os.open(self.path, self.flags, 0o666)
        os.lseek(own, self.offset or 0, os.SEEK_END if self.offset is None else os.SEEK_SET)
        os.dup2(own, self.descriptor, os.get_inheritable(self.descriptor))
        os.close(own)


def open_files(own_descriptor: int) -> list[OpenFile]:
    """It raises Unforkable for a socket, a pipe, a locked file, and a file that is written other than by appending."""
    files = []
    for descriptor in map(int, os.listdir("/proc/self/fd")):
        link = f"/proc/self/fd/{descriptor}"
        if descriptor > 2 and descriptor != own_descriptor and os.path.lexists(link) and not _may_be_shared(link):
            file = _describe(descriptor, link)
            file.reopen()  # This fails if the import has given up the right to open it.
            files.append(file)
    return files


def _may_be_shared(link: str) -> bool:
    """Children share standard output and standard error in any case, and those devices have no state."""
    return any(os.path.exists(path) and os.path.samefile(link, path) for path in _SHARED_PATHS)


def _describe(descriptor: int, link: str) -> OpenFile:
    path, status = os.readlink(link), os.fstat(descriptor)
    if not stat.S_ISREG(status.st_mode):
        raise Unforkable(f"the open {path}")
    if "\nlock:" in Path(f"/proc/self/fdinfo/{descriptor}").read_text():
        raise Unforkable(f"a lock on {path}")
    flags = fcntl.fcntl(descriptor, fcntl.F_GETFL)
    if flags & os.O_ACCMODE == os.O_RDONLY:
        return OpenFile(descriptor, link, os.O_RDONLY, os.lseek(descriptor, 0, os.SEEK_CUR))
    if flags & os.O_ACCMODE == os.O_WRONLY and flags & os.O_APPEND and status.st_nlink > 0:
        return OpenFile(descriptor, path, flags | os.O_CREAT, None)  # A rotation gives the log's path a new file.
    raise Unforkable(f"{path} open for writing")

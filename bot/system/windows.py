"""What only Windows needs: access lists, job objects, and corrections to asyncio. Only this package imports it."""

import sys

assert sys.platform == "win32"

import asyncio
import ctypes
import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path
from typing import Any

import ntsecuritycon
import pywintypes
import win32api
import win32con
import win32file
import win32job
import win32process
import win32security as security

_SYSTEM = frozenset(("S-1-5-18", "S-1-5-32-544", "S-1-3-0", "S-1-3-4"))
"""Windows itself and administrators, who are like root; and two names for the owner of a file."""
READ = ntsecuritycon.FILE_READ_DATA | win32con.GENERIC_READ
WRITE = ntsecuritycon.FILE_WRITE_DATA | ntsecuritycon.FILE_APPEND_DATA | win32con.GENERIC_WRITE
_EVERYTHING = win32con.GENERIC_ALL | ntsecuritycon.WRITE_DAC | ntsecuritycon.WRITE_OWNER
_PEER_IS_GONE = (59, 64, 1236, 10053, 10054)
"""ERROR_UNEXP_NET_ERR, ERROR_NETNAME_DELETED, ERROR_CONNECTION_ABORTED, WSAECONNABORTED and WSAECONNRESET."""
JOB_FLAGS = win32process.CREATE_NEW_PROCESS_GROUP | win32process.CREATE_SUSPENDED
"""For a process that will get a :class:`Job`."""


@contextmanager
def _os_errors(path: Path | None = None) -> Iterator[None]:
    try:
        yield
    except pywintypes.error as error:
        raise OSError(0, error.strerror, path and str(path), error.winerror) from None


@cache
def _user() -> Any:
    token = security.OpenProcessToken(win32api.GetCurrentProcess(), security.TOKEN_QUERY)
    return security.GetTokenInformation(token, security.TokenUser)[0]


def _is_trusted(account: Any) -> bool:
    return bool(account == _user() or security.ConvertSidToStringSid(account) in _SYSTEM)


def _private(*, inherited: bool) -> Any:
    """An access list that takes nothing from the folder above. ``inherited``: by what is made below."""
    flags = "OICI" * inherited
    user = security.ConvertSidToStringSid(_user())
    return security.ConvertStringSecurityDescriptorToSecurityDescriptor(
        f"D:P(A;{flags};FA;;;SY)(A;{flags};FA;;;{user})", security.SDDL_REVISION_1
    )


def create_private(path: Path) -> int:
    attributes = pywintypes.SECURITY_ATTRIBUTES()
    attributes.SECURITY_DESCRIPTOR = _private(inherited=False)
    attributes.bInheritHandle = False
    with _os_errors(path):
        win32file.CreateFile(
            str(path), win32con.GENERIC_WRITE, 0, attributes, win32con.CREATE_NEW, 0, None
        ).Close()
    return os.open(path, os.O_WRONLY | os.O_BINARY)


def restrict(path: Path) -> None:
    """Take away the access of other users."""
    what = security.DACL_SECURITY_INFORMATION | security.PROTECTED_DACL_SECURITY_INFORMATION
    with _os_errors(path):
        security.SetFileSecurity(str(path), what, _private(inherited=path.is_dir()))


def _security_of(path: Path) -> Any:
    what = security.OWNER_SECURITY_INFORMATION | security.DACL_SECURITY_INFORMATION
    with _os_errors(path):
        return security.GetNamedSecurityInfo(str(path), security.SE_FILE_OBJECT, what)


def is_own(path: Path) -> bool:
    owner = _security_of(path).GetSecurityDescriptorOwner()
    return owner is not None and _is_trusted(owner)


def others_may(rights: int, path: Path) -> bool:
    """Without an access list, as on a FAT disk, everybody may do everything."""
    access = _security_of(path).GetSecurityDescriptorDacl()
    if access is None:
        return True
    return any(
        kind == security.ACCESS_ALLOWED_ACE_TYPE
        and not flags & security.INHERIT_ONLY_ACE
        and mask & (rights | _EVERYTHING)
        and not _is_trusted(account)
        for (kind, flags), mask, *_, account in map(access.GetAce, range(access.GetAceCount()))
    )


def inherits(path: Path) -> bool:
    """Whether it has rights from the folder above."""
    access = _security_of(path).GetSecurityDescriptorDacl()
    entries = map(access.GetAce, range(access.GetAceCount())) if access is not None else ()
    return any(flags & security.INHERITED_ACE for (_, flags), *_ in entries)


class Job:
    """A process with all that it starts. They are killed when this process ends, however that happens.

    The process must be suspended, so that it has started nothing yet; it runs from here on. Raises OSError.
    """

    def __init__(self, pid: int) -> None:
        self._pid = pid
        with _os_errors():
            self._job = win32job.CreateJobObject(None, "")
            kind = win32job.JobObjectExtendedLimitInformation
            limits = win32job.QueryInformationJobObject(self._job, kind)
            limits["BasicLimitInformation"]["LimitFlags"] = (
                win32job.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
            )
            win32job.SetInformationJobObject(self._job, kind, limits)
            process = win32api.OpenProcess(win32con.PROCESS_ALL_ACCESS, False, pid)
            win32job.AssignProcessToJobObject(self._job, process)
        # The documented call needs the handle of a thread, which subprocess has closed.
        if status := ctypes.WinDLL("ntdll").NtResumeProcess(ctypes.c_void_p(int(process))):
            raise OSError(f"process {pid} cannot be resumed (status {status & 0xFFFFFFFF:#x})")

    def ask_to_end(self) -> None:
        """With Ctrl-Break. Without a console there is no way to ask."""
        try:
            win32api.GenerateConsoleCtrlEvent(win32con.CTRL_BREAK_EVENT, self._pid)
        except pywintypes.error:
            self.kill()

    def kill(self) -> None:
        with suppress(pywintypes.error):
            win32job.TerminateJobObject(self._job, 1)


def lower_priority() -> None:
    win32process.SetPriorityClass(win32api.GetCurrentProcess(), win32process.IDLE_PRIORITY_CLASS)


class _Proactor(asyncio.IocpProactor):
    def accept(self, listener: Any) -> Any:
        """If a client leaves before it is accepted, asyncio would close the listening socket."""
        accept = super().accept

        async def next_client() -> Any:
            while True:
                try:
                    return await accept(listener)
                except OSError as error:
                    if error.winerror not in _PEER_IS_GONE:
                        raise

        return asyncio.ensure_future(next_client())


class Loop(asyncio.ProactorEventLoop):
    def __init__(self) -> None:
        super().__init__(_Proactor())

    def default_exception_handler(self, context: dict[str, Any]) -> None:
        """Asyncio would log an error when it accepts or closes a connection that the peer has reset."""
        if getattr(context.get("exception"), "winerror", None) not in _PEER_IS_GONE:
            super().default_exception_handler(context)

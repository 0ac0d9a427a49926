"""Has the code that only Windows needs: access lists, job objects, and corrections to asyncio.

Only this package imports it.
"""

import sys

assert sys.platform == "win32"

import asyncio
import ctypes
import os
import time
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

_TRUSTED_SIDS = frozenset(("S-1-5-18", "S-1-5-32-544", "S-1-3-0", "S-1-3-4"))
"""The ids of the trusted accounts: Windows and administrators, who are like root, and two for a file's owner."""
READ_RIGHTS = ntsecuritycon.FILE_READ_DATA | win32con.GENERIC_READ
WRITE_RIGHTS = ntsecuritycon.FILE_WRITE_DATA | ntsecuritycon.FILE_APPEND_DATA | win32con.GENERIC_WRITE
_FULL_CONTROL_RIGHTS = win32con.GENERIC_ALL | ntsecuritycon.WRITE_DAC | ntsecuritycon.WRITE_OWNER
_PEER_GONE_ERROR_CODES = (59, 64, 1236, 10053, 10054)
"""The Windows error codes which mean that the other end of a connection has gone.

They are ERROR_UNEXP_NET_ERR, ERROR_NETNAME_DELETED, ERROR_CONNECTION_ABORTED, WSAECONNABORTED and
WSAECONNRESET.
"""
JOB_CREATION_FLAGS = win32process.CREATE_NEW_PROCESS_GROUP | win32process.CREATE_SUSPENDED
"""The creation flags for a process that will be put into a :class:`WindowsJobObject`."""


@contextmanager
def _convert_to_os_error(path: Path | None = None) -> Iterator[None]:
    """Turn an error of pywin32 inside the block into an OSError about ``path``."""
    try:
        yield
    except pywintypes.error as error:
        raise OSError(0, error.strerror, path and str(path), error.winerror) from None


@cache
def _get_current_user_sid() -> Any:
    token = security.OpenProcessToken(win32api.GetCurrentProcess(), security.TOKEN_QUERY)
    return security.GetTokenInformation(token, security.TokenUser)[0]


def _is_trusted_account(account: Any) -> bool:
    return bool(account == _get_current_user_sid() or security.ConvertSidToStringSid(account) in _TRUSTED_SIDS)


def _build_private_security_descriptor(*, inherited: bool) -> Any:
    """Build an access list that admits only this user and the system, and inherits nothing from the folder above.

    With ``inherited``, whatever is created below the folder inherits the list.
    """
    flags = "OICI" * inherited
    user = security.ConvertSidToStringSid(_get_current_user_sid())
    return security.ConvertStringSecurityDescriptorToSecurityDescriptor(
        f"D:P(A;{flags};FA;;;SY)(A;{flags};FA;;;{user})", security.SDDL_REVISION_1
    )


def create_private(path: Path) -> int:
    """Create a file that only this user and the system can access, and return a descriptor for writing."""
    attributes = pywintypes.SECURITY_ATTRIBUTES()
    attributes.SECURITY_DESCRIPTOR = _build_private_security_descriptor(inherited=False)
    attributes.bInheritHandle = False
    with _convert_to_os_error(path):
        win32file.CreateFile(str(path), win32con.GENERIC_WRITE, 0, attributes, win32con.CREATE_NEW, 0, None).Close()
    return os.open(path, os.O_WRONLY | os.O_BINARY)


def restrict_access(path: Path) -> None:
    """Take away other users' access to ``path``."""
    information_flags = security.DACL_SECURITY_INFORMATION | security.PROTECTED_DACL_SECURITY_INFORMATION
    with _convert_to_os_error(path):
        security.SetFileSecurity(
            str(path), information_flags, _build_private_security_descriptor(inherited=path.is_dir())
        )


def _read_security_descriptor(path: Path) -> Any:
    information_flags = security.OWNER_SECURITY_INFORMATION | security.DACL_SECURITY_INFORMATION
    with _convert_to_os_error(path):
        return security.GetNamedSecurityInfo(str(path), security.SE_FILE_OBJECT, information_flags)


def has_trusted_owner(path: Path) -> bool:
    """Return whether ``path`` belongs to this user, the system or the administrators."""
    owner = _read_security_descriptor(path).GetSecurityDescriptorOwner()
    return owner is not None and _is_trusted_account(owner)


def has_rights_for_others(rights: int, path: Path) -> bool:
    """Return whether an untrusted account has any of ``rights`` on ``path``.

    Without an access list, as on a FAT disk, everybody may do everything.
    """
    access_list = _read_security_descriptor(path).GetSecurityDescriptorDacl()
    if access_list is None:
        return True
    return any(
        kind == security.ACCESS_ALLOWED_ACE_TYPE
        and not flags & security.INHERIT_ONLY_ACE
        and mask & (rights | _FULL_CONTROL_RIGHTS)
        and not _is_trusted_account(account)
        for (kind, flags), mask, *_, account in map(access_list.GetAce, range(access_list.GetAceCount()))
    )


def has_inherited_rights(path: Path) -> bool:
    """Return whether the access list of ``path`` has an entry that is inherited from the folder above."""
    access_list = _read_security_descriptor(path).GetSecurityDescriptorDacl()
    entries = map(access_list.GetAce, range(access_list.GetAceCount())) if access_list is not None else ()
    return any(flags & security.INHERITED_ACE for (_, flags), *_ in entries)


class WindowsJobObject:
    """A Windows job object, which holds a process and all processes that it starts.

    They are all killed when the current process ends, however that happens. The process ``pid`` must be
    suspended, so that it has started nothing yet; creating the job resumes it. Raises OSError.
    """

    def __init__(self, pid: int) -> None:
        self._pid = pid
        with _convert_to_os_error():
            self._job = win32job.CreateJobObject(None, "")
            kind = win32job.JobObjectExtendedLimitInformation
            limits = win32job.QueryInformationJobObject(self._job, kind)
            limits["BasicLimitInformation"]["LimitFlags"] = win32job.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
            win32job.SetInformationJobObject(self._job, kind, limits)
            process = win32api.OpenProcess(win32con.PROCESS_ALL_ACCESS, False, pid)
            win32job.AssignProcessToJobObject(self._job, process)
        # The documented call needs the handle of a thread, which subprocess has closed.
        if status := ctypes.WinDLL("ntdll").NtResumeProcess(ctypes.c_void_p(int(process))):
            raise OSError(f"process {pid} cannot be resumed (status {status & 0xFFFFFFFF:#x})")

    def ask_to_end(self) -> None:
        """Ask the processes to end by sending Ctrl-Break. Without a console there is no way to ask, so they
        are killed.
        """
        try:
            win32api.GenerateConsoleCtrlEvent(win32con.CTRL_BREAK_EVENT, self._pid)
        except pywintypes.error:
            self.kill()

    def list_ages_of_descendants(self) -> list[float]:
        """List how many seconds ago each process but the first was started. Raises OSError."""
        with _convert_to_os_error():
            pids = win32job.QueryInformationJobObject(self._job, win32job.JobObjectBasicProcessIdList)
        ages = []
        for pid in {*pids} - {self._pid}:
            with suppress(pywintypes.error):  # It has just ended.
                process = win32api.OpenProcess(win32con.PROCESS_QUERY_LIMITED_INFORMATION, False, pid)
                ages.append(time.time() - win32process.GetProcessTimes(process)["CreationTime"].timestamp())
        return ages

    def kill(self) -> None:
        with suppress(pywintypes.error):
            win32job.TerminateJobObject(self._job, 1)


class _ResetTolerantProactor(asyncio.IocpProactor):
    def accept(self, listener: Any) -> Any:
        """Accept the next connection, and skip the clients that leave before they are accepted.

        For such a client, asyncio would close the listening socket.
        """
        accept = super().accept

        async def accept_next_client() -> Any:
            while True:
                try:
                    return await accept(listener)
                except OSError as error:
                    if error.winerror not in _PEER_GONE_ERROR_CODES:
                        raise

        return asyncio.ensure_future(accept_next_client())


class Loop(asyncio.ProactorEventLoop):
    """The event loop for Windows, which tolerates connections that the peer has reset."""

    def __init__(self) -> None:
        super().__init__(_ResetTolerantProactor())

    def default_exception_handler(self, context: dict[str, Any]) -> None:
        """Log the error, unless it only says that the peer has gone.

        Asyncio would log an error when it accepts or closes a connection that the peer has reset.
        """
        if getattr(context.get("exception"), "winerror", None) not in _PEER_GONE_ERROR_CODES:
            super().default_exception_handler(context)

"""Calls the power management of Windows. Only this package imports it."""

import sys

assert sys.platform == "win32"

import ctypes
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from ctypes import wintypes

import pywintypes
import win32api

_SYSTEM_REQUIRED = 1
_EXECUTION_REQUIRED = 3
_SIMPLE_STRING_FLAG = 1
_INVALID_HANDLE = wintypes.HANDLE(-1).value
_AC_LINE_OFFLINE = 0

_kernel32 = ctypes.WinDLL("kernel32")
_kernel32.PowerCreateRequest.restype = wintypes.HANDLE


class _ReasonContext(ctypes.Structure):
    """Windows' REASON_CONTEXT. The last three fields belong to its detailed form, and only give it its size."""

    _fields_ = (
        ("version", wintypes.ULONG),
        ("flags", wintypes.DWORD),
        ("reason", wintypes.LPWSTR),
        ("reason_id", wintypes.ULONG),
        ("string_count", wintypes.ULONG),
        ("strings", wintypes.LPVOID),
    )


@contextmanager
def keep_power_requests(reason: str) -> Iterator[bool]:
    """During the block, ask that the system and this process keep running. Yield whether both were granted.

    ``powercfg /requests`` shows ``reason``.
    """
    context = _ReasonContext(flags=_SIMPLE_STRING_FLAG, reason=reason)
    handle = wintypes.HANDLE(_kernel32.PowerCreateRequest(ctypes.byref(context)))
    if handle.value == _INVALID_HANDLE:
        yield False
        return
    with ExitStack() as stack:
        stack.callback(_kernel32.CloseHandle, handle)
        is_granted = True
        for request in (_SYSTEM_REQUIRED, _EXECUTION_REQUIRED):
            if _kernel32.PowerSetRequest(handle, request):
                stack.callback(_kernel32.PowerClearRequest, handle, request)
            else:
                is_granted = False
        yield is_granted


def is_unplugged() -> bool:
    try:
        return bool(win32api.GetSystemPowerStatus()["ACLineStatus"] == _AC_LINE_OFFLINE)
    except pywintypes.error:
        return False

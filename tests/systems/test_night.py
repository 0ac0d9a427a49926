"""The wake lock and the messages, on every system. Only under Wine do they reach the system itself."""

import asyncio
import ctypes
import os
import sys
from queue import SimpleQueue

import pytest

from bot.system.event_loop import new_event_loop
from bot.system.network.messages import Request, run_apprise
from bot.system.wake_lock import WakeLock
from tests.systems.inbox_harness import open_inbox

IS_WINE = sys.platform == "win32" and hasattr(ctypes.windll.ntdll, "wine_get_version")
ES_CONTINUOUS = 0x8000_0000
ES_SYSTEM_REQUIRED = 1
only_under_wine = pytest.mark.skipif(not IS_WINE, reason="needs Wine: make test-windows")


def send(request):
    with asyncio.Runner(loop_factory=new_event_loop) as loop:
        return loop.run(run_apprise(request, dict(os.environ)))


@only_under_wine
def test_wake_lock_is_taken_and_released_each_time(monkeypatch):
    monkeypatch.delenv("WAKEPY_FAKE_SUCCESS", raising=False)
    # Wine has one state for all threads, and a call without ES_CONTINUOUS only returns it.
    set_state = ctypes.windll.kernel32.SetThreadExecutionState
    answers = SimpleQueue()
    lock = WakeLock(answers.put)

    for _ in range(2):
        lock.acquire()
        lock.acquire()
        assert answers.get()
        assert set_state(0) == ES_CONTINUOUS | ES_SYSTEM_REQUIRED
        lock.release()
        assert set_state(0) == ES_CONTINUOUS
        assert answers.empty()


@only_under_wine
def test_address_of_the_desktop_of_windows_is_accepted():
    assert send(Request("windows://")) is None


@pytest.mark.long
def test_message_arrives_with_its_accents_and_without_a_proxy_on_loopback(monkeypatch):
    with open_inbox() as inbox, open_inbox() as proxy:
        monkeypatch.setenv("http_proxy", f"http://{proxy.address.split('/')[2]}")
        for name in ("no_proxy", "NO_PROXY"):
            monkeypatch.delenv(name, raising=False)
        assert send(Request(inbox.address, "計画", "Tout est fusionné.")) is None

    assert inbox.messages == ["計画\nTout est fusionné."]

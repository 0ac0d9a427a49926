"""The wake lock, the battery and the messages, on every system. Only under Wine do they reach the system itself."""

import asyncio
import ctypes
import os
import sys
from functools import partial
from queue import SimpleQueue

import pytest

from bot.system import battery, wake_lock
from bot.system.event_loop import new_event_loop
from bot.system.network.messages import Request, run_apprise
from bot.system.wake_lock import WakeLock
from tests.systems.conftest import IS_WINE
from tests.systems.inbox_harness import open_inbox

ES_CONTINUOUS = 0x8000_0000
ES_SYSTEM_REQUIRED = 1
SYSTEM_REQUIRED = 1
EXECUTION_REQUIRED = 3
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
@pytest.mark.parametrize("refused", [None, EXECUTION_REQUIRED])
def test_windows_is_asked_for_the_system_and_for_execution(monkeypatch, refused):
    from bot.system.windows_power import _kernel32  # noqa: PLC0415 only Windows can import it

    def record(requests, function, handle, request):
        requests.add(request)
        return request != refused and function(handle, request)

    monkeypatch.delenv("WAKEPY_FAKE_SUCCESS", raising=False)
    requested = set()
    cleared = set()
    monkeypatch.setattr(_kernel32, "PowerSetRequest", partial(record, requested, _kernel32.PowerSetRequest))
    monkeypatch.setattr(_kernel32, "PowerClearRequest", partial(record, cleared, _kernel32.PowerClearRequest))
    answers = SimpleQueue()
    lock = WakeLock(answers.put)

    lock.acquire()
    assert answers.get() == (refused is None)
    assert requested == {SYSTEM_REQUIRED, EXECUTION_REQUIRED}
    assert not cleared
    lock.release()
    assert cleared == requested - {refused}


def test_wake_lock_is_requested_again_after_a_sleep(monkeypatch):
    monkeypatch.setenv("WAKEPY_FAKE_SUCCESS", "yes")
    monkeypatch.setattr(wake_lock, "TICK_SECONDS", 0.001)
    monkeypatch.setattr(wake_lock, "wall_clock", partial(next, iter([0, 1, 2]), 3_600_000))
    answers = SimpleQueue()
    lock = WakeLock(answers.put)

    lock.acquire()
    assert answers.get()
    assert answers.get()
    lock.release()
    assert answers.empty()


def test_system_answers_whether_it_is_on_battery():
    assert isinstance(battery.is_on_battery(), bool)


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux has these files")
@pytest.mark.parametrize(
    ("attributes", "is_on_battery"),
    [
        ({"BAT0/status": "Discharging", "AC/online": "0"}, True),
        ({"BAT0/status": "Discharging", "AC/online": "1"}, False),
        ({"BAT0/status": "Full"}, False),
        ({"mouse/status": "Discharging", "mouse/scope": "Device"}, False),
    ],
)
def test_only_an_unplugged_laptop_is_on_battery(tmp_path, monkeypatch, attributes, is_on_battery):
    monkeypatch.setattr(battery, "POWER_SUPPLIES", tmp_path)
    for name, text in attributes.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(f"{text}\n")
    assert battery.is_on_battery() == is_on_battery


@only_under_wine
def test_message_on_the_desktop_keeps_its_last_link(monkeypatch):
    from bot.system.network.apprise_process import handle_request  # noqa: PLC0415 Apprise is slow to import

    icons = []
    monkeypatch.setattr(os, "environ", dict(os.environ))
    monkeypatch.setattr("win32gui.CreateWindow", lambda *_: 0)  # Wine may have no screen.
    monkeypatch.setattr("win32gui.UpdateWindow", lambda _: None)
    monkeypatch.setattr("win32gui.DestroyWindow", lambda _: None)
    monkeypatch.setattr("win32gui.Shell_NotifyIcon", lambda _, icon: icons.append(icon))

    assert not handle_request(Request("windows://?duration=1", "ecos", "Prêt.\nhttp://thread\nhttp://review"))
    assert "Prêt.\r\nhttp://review" in icons[-1]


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

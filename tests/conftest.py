"""Setup for all tests: no network beyond localhost, none of the developer's settings, and repeatable examples.

This setup must never hide a failure, so it has no retries, no sleeps and no tight time limits.
"""

import os
import secrets
import signal
import socket
import sys
from collections import Counter, defaultdict
from collections.abc import Generator, Iterator
from datetime import date
from functools import cache
from itertools import count
from pathlib import Path
from typing import Any

import pytest
import structlog
from httpx2 import create_ssl_context
from httpx2._config import DEFAULT_TIMEOUT_CONFIG
from httpx2._transports import default as transports
from hypothesis import HealthCheck, settings

from bot.features.feature_list import register_features
from bot.lab.demo import run as demo
from bot.orchestrator.runtime.payload_cache import PayloadCache
from bot.record import codec
from bot.record.entry import Entry
from bot.record.payload import Payload
from bot.system import battery
from bot.system.garbage_collector import freeze_and_tune_collector, pause_garbage_collector
from tests.choice import list_redundant_cases
from tests.cluster import etcd_servers
from tests.conformance.github_schema import GitHubSchema
from tests.conformance.observer import GitHubObserver
from tests.daily import describe_day, list_tests_of_day
from tests.data_folders import CONFORMANCE
from tests.lab.sandbox.client import private_key
from tests.lab.simulation.tally import PROPERTY, told
from tests.messaging import redis_servers
from tests.pauses import shorten_pauses_of_uvicorn
from tests.tiers import Tier, find_tier_of_file, find_tier_of_test, parse_slice
from tests.time_zone import set_time_zone

set_time_zone("UTC0")

STATE_HOME_VARIABLE = "XDG_STATE_HOME"
LONG = os.environ.get("ECOS_LONG") == "1"
"""Whether this is the long test run (`make test-long`)."""
# The environment passes the drawn seed on to the other test processes.
SEED = os.environ.get("SEED") or os.environ.setdefault("DRAWN_SEED", str(secrets.randbelow(10**6)))
_TEST_NUMBERS = count()

# A slow machine is not a wrong program: no deadlines. The quick and slow tests draw the same examples each time, so
# that a change fails for what it changed; `make test-long` draws many new ones from SEED.
settings.register_profile(
    "short", deadline=None, derandomize=True, max_examples=16, suppress_health_check=[HealthCheck.too_slow]
)
settings.register_profile(
    "long", deadline=None, max_examples=300, print_blob=True, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("long" if LONG else "short")

# Nor does a client of a test give up after five seconds.
for phase in ("connect", "read", "write", "pool"):
    setattr(DEFAULT_TIMEOUT_CONFIG, phase, None)

# Loading the certificate authorities for each client would take longer than most tests.
vars(transports).update(create_ssl_context=cache(create_ssl_context))

# So would making and checking an RSA key for the App of each simulated GitHub.
vars(demo).update(new_key=private_key)

shorten_pauses_of_uvicorn()
register_features()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--tier", choices=[tier.value for tier in Tier], help="run only the quick or only the slow tests")
    parser.addoption("--slice", type=parse_slice, metavar="K/N", help="run only every Nth test, from the Kth on")
    parser.addoption("--day", type=date.fromisoformat, metavar="YYYY-MM-DD", help="run only the long tests of that day")


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    if LONG and config.option.hypothesis_seed is None:
        config.option.hypothesis_seed = SEED
    for name in [name for name in os.environ if name.startswith("ECOS_")]:
        if name not in {CONFORMANCE, "ECOS_LONG"}:
            del os.environ[name]
    os.environ["WAKEPY_FAKE_SUCCESS"] = "yes"  # No test takes the wake lock of this machine.
    battery.POWER_SUPPLIES = Path(os.devnull)
    # No folder can be in it, so wider fixtures find no demo and announce none.
    os.environ[STATE_HOME_VARIABLE] = os.devnull


def pytest_sessionstart(session: pytest.Session) -> None:
    """Print how to repeat the run at its start too, in case it hangs and never prints its summary."""
    if reporter := session.config.pluginmanager.get_plugin("terminalreporter"):
        _print_how_to_repeat(reporter)


def _print_how_to_repeat(reporter: pytest.TerminalReporter) -> None:
    if LONG:
        seed = reporter.config.option.hypothesis_seed
        reporter.write_line(f"Properties draw their examples from SEED={seed}.")
    if day := reporter.config.option.day:
        for line in describe_day(day):
            reporter.write_line(line)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    _print_how_to_repeat(terminalreporter)
    simulated: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for report in terminalreporter.getreports("passed"):
        counts = dict(report.user_properties).get(PROPERTY)
        if isinstance(counts, dict):
            simulated[counts["above"]].update({k: v for k, v in counts.items() if k != "above"})
    for above, counts in sorted(simulated.items()):
        for line in told(above, counts):
            terminalreporter.write_line(line)
    folder = os.environ.get(CONFORMANCE)
    if folder and Path(folder, "github").is_dir():
        terminalreporter.write_line("Held to GitHub's own API description and recorded webhooks.")
    else:
        terminalreporter.write_line(
            f"NOT held to GitHub's own API description: {CONFORMANCE} is unset (make conformance-data)", yellow=True
        )
    for name, servers in (("Redis", redis_servers), ("etcd", etcd_servers)):
        if servers.program() is None and terminalreporter.config.option.tier != Tier.QUICK:
            terminalreporter.write_line(f"NOT tested with {name}: {servers.MISSING}", yellow=True)

    for outcome in ("passed", "failed"):
        for report in terminalreporter.getreports(outcome):
            for name, value in getattr(report, "user_properties", ()):
                terminalreporter.write_line(f"{name}: {value}")


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Generator[None, object, object]:
    """Collect the tests with the garbage collector paused, and then tune the collector as ``ecos serve`` does.

    Otherwise the collector would traverse all modules and tests again and again.
    """
    with pause_garbage_collector():
        collected = yield
    freeze_and_tune_collector()
    return collected


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Skip the import of a file that has no test of the chosen tier."""
    if not config.option.tier or not collection_path.match("test_*.py"):
        return None
    if find_tier_of_file(collection_path) in {config.option.tier, None}:
        return None  # False would overrule --ignore.
    return True


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Deselect the tests of other tiers, days and slices, and outside the long run redundant combinations.

    Only the long run and a day have long tests.
    """
    left_out: set[pytest.Item] = set()
    if not LONG:
        left_out.update(list_redundant_cases(items))
    if config.option.day:
        left_out.update(set(items) - set(list_tests_of_day(items, config.option.day)))
    elif not LONG:
        left_out.update(item for item in items if item.get_closest_marker("long"))
    if config.option.tier:
        left_out.update(item for item in items if find_tier_of_test(item) != config.option.tier)
    if config.option.slice:
        left_out.update(set(items) - set(items[config.option.slice]))
    config.hook.pytest_deselected(items=[item for item in items if item in left_out])
    items[:] = [item for item in items if item not in left_out]


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Fail a day's test that is skipped, since it could stay broken without anybody noticing."""
    report = yield
    if item.config.option.day and isinstance(report.longrepr, tuple):
        _file, _line, reason = report.longrepr
        report.outcome = "failed"
        report.longrepr = f"{reason}\nInstall what it needs in .ci/run, or name it in LEFT_OUT of tests/daily.py."
    return report


@pytest.fixture(scope="session")
def conformance_data() -> Path:
    """Return the folder ``github`` of the conformance data, or skip the test if that folder is missing.

    The folder holds ``openapi.json.gz`` and ``webhook-examples.json.gz``.
    """
    folder = Path(os.environ.get(CONFORMANCE, ""), "github")
    if CONFORMANCE not in os.environ or not folder.is_dir():
        pytest.skip(f"{CONFORMANCE} is unset: make conformance-data")
    return folder


@pytest.fixture
def anyio_backend() -> str:
    return "asyncio"


@pytest.fixture(scope="session")
def conformance() -> GitHubSchema | None:
    folder = os.environ.get(CONFORMANCE)
    return GitHubSchema.load(folder) if folder else None


@pytest.fixture
def observer(conformance: GitHubSchema | None) -> GitHubObserver | None:
    """Return an observer that checks the simulated GitHub against GitHub's own API description.

    The result is None if ``ECOS_CONFORMANCE_DATA`` is not set. Then nothing is checked against that
    description.
    """
    return GitHubObserver(conformance) if conformance else None


@pytest.fixture(autouse=True)
def _no_demo_but_its_own(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Give each test its own state folder, so that a test finds only the demos that it has started itself.

    A running demo registers itself in this folder, and only then is the folder created.
    """
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(STATE_HOME_VARIABLE, str(tmp_path_factory.getbasetemp() / f"state-{next(_TEST_NUMBERS)}"))
        yield


@pytest.fixture(autouse=True)
def _doctor_leaves_github_alone() -> Iterator[None]:
    """Limit the connection check of ``ecos doctor`` to ``.test`` hosts. With a token it would contact the
    real GitHub.
    """
    from bot.cli.checkup import network  # noqa: PLC0415

    find_obstacle = network.find_connection_obstacle

    def find_at_test_host(client: Any, api: str) -> str | None:
        return find_obstacle(client, api) if ".test/" in api else None

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(network, "find_connection_obstacle", find_at_test_host)
        yield


@pytest.fixture(autouse=True)
def _ctrl_c_interrupts() -> None:
    """Restore Python's default SIGINT handler, since tests stop commands with that signal.

    A shell ignores SIGINT in background jobs, and a closed uvloop leaves its own handler installed.
    """
    signal.signal(signal.SIGINT, signal.default_int_handler)


@pytest.fixture(autouse=True)
def _logs_as_nobody_set_them_up() -> Iterator[None]:
    """Reset structlog after each test, since a command that runs in the test's process configures logging
    permanently.
    """
    yield
    structlog.reset_defaults()


@pytest.fixture(scope="session", autouse=True)
def _own_entries_equal_their_bytes() -> Iterator[None]:
    """Assert in all tests that the cached payload of an entry that a replica proposed equals the decoded entry.

    A replica folds its own entries without decoding them. After a restart, or on another replica, they are
    decoded, and the result must be the same.
    """
    remembered = PayloadCache.decode

    def decode_and_compare(self: PayloadCache, entry: Entry) -> Payload:
        own = (entry.kind, entry.payload) in self._proposed
        payload = remembered(self, entry)
        assert not own or payload == codec.decode(entry)
        return payload

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(PayloadCache, "decode", decode_and_compare)
        yield


@pytest.fixture(scope="session", autouse=True)
def _finalizers_may_run_out_of_stack() -> Iterator[None]:
    """Ignore a ``RecursionError`` that is raised in a finalizer.

    Tests of deeply nested input fill the stack. If the garbage collector runs just then, any finalizer fails.
    """
    report = sys.unraisablehook

    def hook(unraisable: sys.UnraisableHookArgs) -> None:
        if unraisable.exc_type is not RecursionError:
            report(unraisable)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sys, "unraisablehook", hook)
        yield


@pytest.fixture(scope="session", autouse=True)
def _no_network_beyond_this_machine() -> Iterator[None]:
    """Fail any test that connects a socket to a host other than localhost."""
    connect, connect_ex = socket.socket.connect, socket.socket.connect_ex

    def refuse_remote_host(address: Any) -> None:
        host = address[0] if isinstance(address, tuple) else "localhost"
        if host not in {"127.0.0.1", "::1", "localhost"}:
            raise AssertionError(f"a test reached for {host}")

    def connect_if_local(self: socket.socket, address: Any) -> None:
        refuse_remote_host(address)
        connect(self, address)

    def connect_ex_if_local(self: socket.socket, address: Any) -> int:
        refuse_remote_host(address)
        return connect_ex(self, address)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(socket.socket, "connect", connect_if_local)
        patch.setattr(socket.socket, "connect_ex", connect_ex_if_local)
        yield

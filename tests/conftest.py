"""What every test may count on: no network but this machine, no settings of its owner, the same examples each time.

It must never hide a failure: no retries, no sleeps, no tight time limits.
"""

import os
import secrets
import signal
import socket
import sys
from collections import Counter, defaultdict
from collections.abc import Generator, Iterator
from functools import cache
from itertools import count
from pathlib import Path
from typing import Any

import pytest
import structlog
from httpx import create_ssl_context
from httpx._config import DEFAULT_TIMEOUT_CONFIG
from httpx._transports import default as transports
from hypothesis import HealthCheck, settings

from bot.feature_list import register_features
from bot.orchestrator.runtime.own_entries import PayloadCache
from bot.record import codec
from bot.record.entry import Entry
from bot.record.payload import Payload
from bot.system.garbage_collector import freeze_and_tune_collector, pause_garbage_collector
from tests.choice import left_out
from tests.cluster import etcd_servers
from tests.conformance.github_schema import Conformance
from tests.conformance.observer import GitHubObserver
from tests.data_folders import CONFORMANCE
from tests.lab.simulation.tally import PROPERTY, told
from tests.messaging import redis_servers
from tests.pauses import shorten_pauses_of_uvicorn

STATE = "XDG_STATE_HOME"
LONG = os.environ.get("ECOS_LONG") == "1"
# The environment passes the drawn seed on to the other test processes.
SEED = os.environ.get("SEED") or os.environ.setdefault("DRAWN_SEED", str(secrets.randbelow(10**6)))
_TESTS = count()

# A slow machine is not a wrong program: no deadlines. `make test` draws the same examples each time, so that a change
# fails for what it changed; `make test-long` draws many new ones from SEED.
settings.register_profile(
    "short",
    deadline=None,
    derandomize=True,
    max_examples=16,
    suppress_health_check=[HealthCheck.too_slow],
)
settings.register_profile(
    "long",
    deadline=None,
    max_examples=300,
    print_blob=True,
    suppress_health_check=[HealthCheck.too_slow],
)
settings.load_profile("long" if LONG else "short")

# Nor does a client of a test give up after five seconds.
for phase in ("connect", "read", "write", "pool"):
    setattr(DEFAULT_TIMEOUT_CONFIG, phase, None)

# Loading the certificate authorities for each client would take longer than most tests.
vars(transports).update(create_ssl_context=cache(create_ssl_context))

shorten_pauses_of_uvicorn()
register_features()


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    if LONG and config.option.hypothesis_seed is None:
        config.option.hypothesis_seed = SEED
    for name in [name for name in os.environ if name.startswith("ECOS_")]:
        if name not in {CONFORMANCE, "ECOS_LONG"}:
            del os.environ[name]
    # No folder can be in it, so wider fixtures find no demo and announce none.
    os.environ[STATE] = os.devnull


def pytest_sessionstart(session: pytest.Session) -> None:
    """Print the seed at the start too, for a run that never ends."""
    if reporter := session.config.pluginmanager.get_plugin("terminalreporter"):
        _print_seed(reporter)


def _print_seed(reporter: pytest.TerminalReporter) -> None:
    if LONG:
        seed = reporter.config.option.hypothesis_seed
        reporter.write_line(f"Properties draw their examples from SEED={seed}.")


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    _print_seed(terminalreporter)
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
            f"NOT held to GitHub's own API description: {CONFORMANCE} is unset "
            "(make conformance-data)",
            yellow=True,
        )
    for name, servers in (("Redis", redis_servers), ("etcd", etcd_servers)):
        if servers.program() is None:
            terminalreporter.write_line(f"NOT tested with {name}: {servers.MISSING}", yellow=True)

    for outcome in ("passed", "failed"):
        for report in terminalreporter.getreports(outcome):
            for name, value in getattr(report, "user_properties", ()):
                terminalreporter.write_line(f"{name}: {value}")


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Generator[None, object, object]:
    """The garbage collector runs as in ``ecos serve``; else it goes through all modules and tests again and again."""
    with pause_garbage_collector():
        collected = yield
    freeze_and_tune_collector()
    return collected


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if LONG:
        return
    long = {*left_out(items), *(one for one in items if one.get_closest_marker("long"))}
    config.hook.pytest_deselected(items=[one for one in items if one in long])
    items[:] = [one for one in items if one not in long]


@pytest.fixture(scope="session")
def conformance_data() -> Path:
    """The folder ``github`` with ``openapi`` and ``webhook-examples`` (``.json.gz``)."""
    folder = Path(os.environ.get(CONFORMANCE, ""), "github")
    if CONFORMANCE not in os.environ or not folder.is_dir():
        pytest.skip(f"{CONFORMANCE} is unset: make conformance-data")
    return folder


@pytest.fixture
def anyio_backend() -> str:
    return "asyncio"


@pytest.fixture(scope="session")
def conformance() -> Conformance | None:
    folder = os.environ.get(CONFORMANCE)
    return Conformance.load(folder) if folder else None


@pytest.fixture
def observer(conformance: Conformance | None) -> GitHubObserver | None:
    """None where ``ECOS_CONFORMANCE_DATA`` is not set: then nothing is held to GitHub."""
    return GitHubObserver(conformance) if conformance else None


@pytest.fixture(autouse=True)
def _no_demo_but_its_own(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """A running demo is announced in this folder, which is made only then."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(STATE, str(tmp_path_factory.getbasetemp() / f"state-{next(_TESTS)}"))
        yield


@pytest.fixture(autouse=True)
def _doctor_leaves_github_alone() -> Iterator[None]:
    """With a token, ``ecos doctor`` tries the connection to GitHub."""
    from bot.cli.checkup import network  # noqa: PLC0415

    find_obstacle = network.find_connection_obstacle

    def find_at_test_host(client: Any, api: str) -> str | None:
        return find_obstacle(client, api) if ".test/" in api else None

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(network, "find_connection_obstacle", find_at_test_host)
        yield


@pytest.fixture(autouse=True)
def _ctrl_c_interrupts() -> None:
    """Tests end commands with it. A shell ignores it in background jobs, and a closed uvloop keeps its handler."""
    signal.signal(signal.SIGINT, signal.default_int_handler)


@pytest.fixture(autouse=True)
def _logs_as_nobody_set_them_up() -> Iterator[None]:
    """A test may run the terminal in its own process, which sets the logs up for good."""
    yield
    structlog.reset_defaults()


@pytest.fixture(scope="session", autouse=True)
def _own_entries_equal_their_bytes() -> Iterator[None]:
    """A replica folds its own entries without decoding them. After a restart, or elsewhere, they must be the same."""
    remembered = PayloadCache.decode

    def compared(self: PayloadCache, entry: Entry) -> Payload:
        own = (entry.kind, entry.payload) in self._proposed
        payload = remembered(self, entry)
        assert not own or payload == codec.decode(entry)
        return payload

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(PayloadCache, "decode", compared)
        yield


@pytest.fixture(scope="session", autouse=True)
def _finalizers_may_run_out_of_stack() -> Iterator[None]:
    """Tests of deeply nested input fill the stack. If the garbage collector runs just then, any finalizer fails."""
    report = sys.unraisablehook

    def hook(unraisable: "sys.UnraisableHookArgs") -> None:
        if unraisable.exc_type is not RecursionError:
            report(unraisable)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sys, "unraisablehook", hook)
        yield


@pytest.fixture(scope="session", autouse=True)
def _no_network_beyond_this_machine() -> Iterator[None]:
    connect, connect_ex = socket.socket.connect, socket.socket.connect_ex

    def refuse_strangers(address: Any) -> None:
        host = address[0] if isinstance(address, tuple) else "localhost"
        if host not in {"127.0.0.1", "::1", "localhost"}:
            raise AssertionError(f"a test reached for {host}")

    def guarded(self: socket.socket, address: Any) -> None:
        refuse_strangers(address)
        connect(self, address)

    def guarded_ex(self: socket.socket, address: Any) -> int:
        refuse_strangers(address)
        return connect_ex(self, address)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(socket.socket, "connect", guarded)
        patch.setattr(socket.socket, "connect_ex", guarded_ex)
        yield

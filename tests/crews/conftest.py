"""Fixtures that share one crew pool among all tests, since its supervisor takes seconds to start and a run
only tenths of one.

A test that needs its own supervisor with CrewAI runs in `make test-long`.
"""

import asyncio
from collections.abc import Iterator
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path

import pytest
import uvloop

from bot.basics.vocabulary import DAY, Duration
from bot.crews.llm.server_quirks import ServerQuirks
from bot.crews.port import CrewRequest, Finished, Step
from bot.crews.settings import CrewSettings, ModelSettings
from bot.crews.shell import CrewPool
from tests.crews.interpreter import find_crew_python
from tests.crews.provider import Provider, answer_with_word_model
from tests.crews.roadmap import make_crew_job


@pytest.fixture(scope="session")
def python() -> Path:
    """The Python interpreter that runs crews. The test is skipped if it is not installed."""
    python = find_crew_python()
    if not python.exists():
        pytest.skip(f"no crew environment at {python}: make setup")
    return python


@dataclass
class CrewHarness:
    """A crew pool with an event loop, on which synchronous tests can run jobs."""

    crew_settings: CrewSettings
    runner: asyncio.Runner
    steps: list[Step] = field(default_factory=list)
    """The steps that the last run reported."""

    def __post_init__(self) -> None:
        self.crew_pool = self.runner.run(self._create_pool())

    async def _create_pool(self) -> CrewPool:
        return CrewPool(self.crew_settings)

    def run(self, job: CrewRequest) -> Finished:
        self.steps = []
        return self.runner.run(self.crew_pool.run(job, self.steps.append))

    def run_all(self, *jobs: CrewRequest) -> list[Finished]:
        """Run ``jobs`` concurrently, and return their results in the same order."""

        async def gather_results() -> list[Finished]:
            return await asyncio.gather(*(self.crew_pool.run(job, self.steps.append) for job in jobs))

        return self.runner.run(gather_results())


@pytest.fixture(scope="session")
def homes() -> Iterator[CrewHarnessFactory]:
    homes = CrewHarnessFactory()
    with asyncio.Runner(loop_factory=uvloop.new_event_loop) as homes.runner:
        yield homes
        for home in homes.built:
            homes.runner.run(home.crew_pool.close())


class CrewHarnessFactory:
    """Builds crew harnesses on one shared event loop, and keeps them so that the fixture can close them."""

    runner: asyncio.Runner

    def __init__(self) -> None:
        self.built: list[CrewHarness] = []

    def build(self, crew_settings: CrewSettings, deadline: Duration = DAY, start: Duration = DAY) -> CrewHarness:
        """Build a harness whose crews run at normal priority, without waiting for an idle core.

        Both time limits are one day, unless a test that is about those limits passes others.
        """
        crew_settings = replace(crew_settings, background=False, deadline=deadline, start=start)
        home = CrewHarness(crew_settings, self.runner)
        self.built.append(home)
        return home


@pytest.fixture
def home(asking: CrewHarness, provider: Provider) -> CrewHarness:
    """The shared crew harness, whose fake provider gives valid answers."""
    return asking


@pytest.fixture(scope="session")
def _provider() -> Iterator[Provider]:
    with Provider() as provider:
        yield provider


@pytest.fixture(scope="session")
def _asking_home(
    homes: CrewHarnessFactory, python: Path, _provider: Provider, tmp_path_factory: pytest.TempPathFactory
) -> CrewHarness:
    model = ModelSettings("openai/fake", _provider.url, key="k-e-y", timeout=DAY, attempts=2)
    # The provider has no TLS, and loading the system's authorities would take most of the time of each call.
    no_authorities = str(tmp_path_factory.mktemp("authorities"))
    environment = (("PATH", "/usr/bin:/bin"), ("SSL_CERT_DIR", no_authorities))
    return homes.build(CrewSettings(python, model, environment=environment))


@pytest.fixture
def asking(_asking_home: CrewHarness) -> CrewHarness:
    """A crew harness whose model is the fake provider. It knows nothing of what earlier tests' servers refused."""
    _asking_home.crew_pool._quirks = ServerQuirks()
    return _asking_home


@pytest.fixture
def provider(_provider: Provider) -> Provider:
    _provider.behaviour = answer_with_word_model
    _provider.asked.clear()
    _provider.settings.clear()
    _provider.keys.clear()
    return _provider


@pytest.fixture
def hasty(asking: CrewHarness, provider: Provider) -> Iterator[CrewHarness]:
    """The harness of ``asking``, with its supervisor already started and a deadline of two seconds for each run."""
    asking.run(make_crew_job())
    crew_settings = asking.crew_pool._settings
    asking.crew_pool._settings = replace(crew_settings, deadline=Duration(2_000))
    yield asking
    asking.crew_pool._settings = crew_settings

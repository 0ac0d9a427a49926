"""Tests jobs in a replica group: over real connections with a leader that the test sets, and with complete bots."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import DAY, ReplicaId
from bot.cluster.mesh.mesh import Mesh
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.messaging.bus.queue import JobQueue, QueuedJob, QueueLimits
from bot.messaging.bus.sqlite import SqliteBus
from bot.messaging.group import ReplicaGroup
from bot.messaging.jobs.board import InProcessJobSource, JobBoard, Take
from bot.messaging.jobs.dispatcher import JobDispatcher
from bot.messaging.jobs.pages import _PageJobHandler
from bot.messaging.jobs.worker import JOBS_PER_QUEUE, JobWorker
from bot.messaging.jobs.worker_choice import WorkerInfo
from bot.messaging.jsonrpc import Nothing
from bot.record.draft import DraftAuthorKind
from bot.system.clock import wall_clock
from tests.cli.living import STORY, WAZAA, LiveSandbox, open_live_sandbox
from tests.cluster.group.bots import open_bot_group
from tests.cluster.meshes import Meshes, open_meshes, until
from tests.crews.provider import Provider
from tests.end_to_end.operator_of_drafts_harness import DOCS, PLAN
from tests.end_to_end.process import ecos
from tests.end_to_end.worker_harness import run_worker

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


class Seat:
    """A fake member of a group, with its own dispatcher.

    The member is preferred for jobs of the repository that has its name. It learns of a new leader when it
    catches up.
    """

    def __init__(self, team: Team, peers: Mesh) -> None:
        self.team, self.peers, self.leader = team, peers, team.leader
        self.group = group = ReplicaGroup()
        self.dispatcher = JobDispatcher(JobQueue(team.bus, "q", wall_clock, QueueLimits(DAY, 5, DAY)), group)
        self.board = JobBoard({"q": self.dispatcher}, group)
        group.join(self)
        peers.on_member_lost(self.dispatcher.on_member_lost)

    def get_preferred_repositories(self, name: str) -> tuple[str, ...]:
        return (name,)

    async def catch_up(self) -> None:
        self.leader = self.team.leader

    def work(self) -> None:
        for _ in range(JOBS_PER_QUEUE):
            slot = JobWorker(self.peers.me.name, InProcessJobSource(self.board, "q"), self._perform)
            self.team.tasks.append(asyncio.create_task(slot.run()))

    async def _perform(self, *_: object) -> None:
        self.team.started.append(self.peers.me.name)
        await asyncio.Event().wait()


@dataclass
class Team:
    """A group of fake members that share one bus, with a leader that the test sets."""

    meshes: Meshes
    leader: ReplicaId = ReplicaId("replica-1")
    bus: SqliteBus = field(default_factory=SqliteBus)
    started: list[str] = field(default_factory=list)
    """The name of the member that began each job."""
    tasks: list[asyncio.Task[None]] = field(default_factory=list)

    def seats(self) -> list[Seat]:
        return [Seat(self, mesh) for mesh in self.meshes.all]

    def want(self, seat: Seat, *keys: str) -> None:
        self.tasks += (asyncio.create_task(seat.dispatcher.submit_and_wait(QueuedJob(key, key), self)) for key in keys)

    async def takers(self, count: int) -> str:
        await until(lambda: len(self.started) >= count)
        started, self.started = self.started, []
        return "".join(sorted(started))

    async def build_input(self, *, remote: bool) -> str:
        return "input"

    def on_unassigned(self) -> None:
        pass

    def accept_output(self, output: Any) -> None:
        pass


@pytest.fixture
async def team(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Team]:
    monkeypatch.setattr("bot.messaging.jobs.worker.CLAIM_WAIT_SECONDS", DAY)
    monkeypatch.setattr("bot.messaging.jobs.board.RETRY_DELAY_SECONDS", 0.1)
    async with open_meshes(tmp_path, *"abc") as connected:
        team = Team(connected)
        yield team
        for task in team.tasks:
            task.cancel()
        if team.tasks:
            await asyncio.wait(team.tasks)
    await team.bus.close()


async def test_jobs_go_to_the_member_named_like_the_repository_else_the_least_busy_and_move_when_it_dies(
    team: Team,
) -> None:
    a, b, c = team.seats()
    for seat in (a, b, c):
        seat.work()
    await until(lambda: len(a.dispatcher._waiting_workers) == 3 * JOBS_PER_QUEUE)
    team.want(a, "o/C#1", "o/C")
    assert await team.takers(2) == "cc"
    team.want(a, "o/C#2", "o/x")
    assert await team.takers(2) == "ab"
    await team.meshes.stop(c.peers)
    assert await team.takers(2) == "ab"
    team.want(a, "o/y")
    Seat(team, team.meshes.start("d")).work()
    assert await team.takers(1) == "d"

    await b.board.drop_job("o/x")
    with pytest.raises(UserMistake, match="no job"):
        await b.board.retry_job("o/x")
    rows = await b.board.list_jobs(Nothing())
    assert ([row.attempts for row in rows], rows[-1].worker) == ([2, 2, 1, 1], "d")


async def test_former_leader_stops_dispatching_from_the_shared_queue(team: Team) -> None:
    a, b, c = team.seats()
    c.work()
    await until(lambda: len(a.dispatcher._waiting_workers) == JOBS_PER_QUEUE)
    team.leader = b.leader = c.leader = b.peers.me.replica
    team.want(b, "o/x")
    assert await team.takers(1) == "c"
    with pytest.raises(Outage):
        await a.dispatcher.list_jobs()
    assert [row.worker for row in await a.board.list_jobs(Nothing())] == ["c"]


async def test_job_is_reassigned_when_a_worker_disconnects_from_a_follower(team: Team) -> None:
    a, b, c = team.seats()
    asking = asyncio.create_task(b.board.claim_for_remote_worker(Take("q", WorkerInfo("w"), DAY)))
    await until(lambda: a.dispatcher._waiting_workers)
    asking.cancel()
    team.want(a, "o/x")
    await until(lambda: not a.dispatcher._waiting_workers)
    c.work()
    assert await team.takers(1) == "c"


@pytest.mark.long
async def test_followers_run_import_and_crew_jobs_and_forward_job_requests_to_the_leader(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def taken(page: _PageJobHandler, output: Any) -> None:
        take(page, output)
        pages.append(type(output))

    pages, take = list[type](), _PageJobHandler.accept_output
    monkeypatch.setattr(_PageJobHandler, "accept_output", taken)
    monkeypatch.setattr("bot.messaging.jobs.pages.WORKER_TIMEOUT_SECONDS", None)
    monkeypatch.setattr("bot.messaging.jobs.dispatcher.is_best_worker", lambda _, to, *__: to.name != "a")
    many = "".join(f"        - {{number: {n}, by: anna, title: T}}\n" for n in range(100, 310))
    story = STORY.replace("acts:", f"{many}acts:")
    async with open_live_sandbox(tmp_path, story=story) as life, AsyncExitStack() as stack:
        provider = stack.enter_context(Provider())
        life.environment.update(provider.environment, ECOS_LOCAL_QUEUES="imports")
        async with open_bot_group(life, tmp_path, *"abc") as group:
            assert (len(group.up["a"].bot.state.items), dict in pages) == (213, True)
            life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
            life.box.touched()
            await group.settled()
            at_b = LiveSandbox(life.box, group.environment("b"))
            await ecos(at_b.environment, *DOCS)
            async with run_worker(at_b, group.up["c"], "w", "crews"):
                pass
            await group.stop("c")
            await group.start("c", ECOS_LOCAL_QUEUES="crews")
            while "by c" not in (await ecos(at_b.environment, "jobs"))[1]:
                pass
            await group.stop("a", kill=True)
            group.deliver_to("b")
            await group.settled()
            assert [draft.engine for draft in OPEN_DRAFTS.of(group.up["b"].bot.state).values()] == [
                DraftAuthorKind.CREW
            ]

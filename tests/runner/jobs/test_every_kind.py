"""Each kind of job is done remotely, with ``--once``, after a kill and after a change of leader."""

import asyncio
from contextlib import aclosing, asynccontextmanager
from copy import replace

import pytest

from bot.api.rpc.caller import BotAddress
from bot.basics.vocabulary import Duration
from bot.cli.client import remote
from bot.features.agents.tools.operations import ADD_AGENT
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import PROFILE
from bot.runner.connection import BotConnection
from bot.runner.folder import Folder
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.runner_api.agent_tools import AgentRow
from bot.runner_api.jobs import ReportResult
from bot.runner_api.operations import REPORT_JOB, TAKE_JOB
from bot.state.feature_tables.accounts import list_job_bookings
from bot.system.tasks import cancel_and_wait
from tests.runner.jobs.scenes import SCENES
from tests.runner_calls import EVERYBODY

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

WAYS = ("remote", "once", "killed", "new-leader")
CHEAPEST_CASE = ("planning", "killed")


class WatchedConnection(BotConnection):
    """Records a runner's results, and reaches a group through a member that does not lead.

    With ``freezes``, the runner falls silent when it is about to send its first result, until ``thawed`` is set.
    That result then goes first. If a renewal of a lost lease overtook it, the runner would rightly never send it.
    """

    def __init__(self, lab, token, *, freezes):
        super().__init__(lambda: BotAddress(lab.stage.bot.url, token), Duration(60_000))
        self.thawed = asyncio.Event()
        self.result_answered = asyncio.Event()
        self.frozen_report = None
        self.results = []
        """Each report with a result, and whether that has counted."""
        self.kinds = {}
        """The kind of job of each lease."""
        self._freezes = freezes

    @property
    def counted_reports(self):
        return [report for report, is_recorded in self.results if is_recorded]

    async def call(self, operation, params, token=""):
        has_result = operation is REPORT_JOB and params.result is not None
        if has_result and self._freezes:
            self.frozen_report = self.frozen_report or params
        if self.frozen_report:
            await (self.thawed if has_result else self.result_answered).wait()
        answer = await super().call(operation, params, token)
        if operation is TAKE_JOB and answer.job:
            self.kinds[answer.job.lease] = answer.job.kind
        if has_result:
            self.results.append((params, answer.is_recorded))
            self.result_answered.set()
        return answer


@asynccontextmanager
async def start_runner(machine, name, *, has_token=True, once=False, freezes=False):
    """Run ``ecos run`` in this process with a folder of its own, and yield its connection and its task."""
    lab, parts = machine.lab, machine.parts
    token = remote.resolve_address(lab.environment()).token
    if has_token:
        row = AgentRow(name=name, repositories=("shop/api", "shop/web"), jobs=True)
        token = (await parts.bot.call(ADD_AGENT, row)).token
    folder = Folder(lab.folder / name).create()
    folder.create_subfolders()
    async with aclosing(WatchedConnection(lab, token, freezes=freezes)) as bot:
        workspaces = WorkspaceStore(folder.work_folder, parts.pulls, parts.environment)
        parts = replace(parts, bot=bot, folder=folder, workspaces=workspaces, report=print)
        task = asyncio.create_task(AgentRunner(parts, runs.Next(PROFILE, name, EVERYBODY), once=once).run())
        try:
            yield bot, task
        finally:
            bot.thawed.set()
            bot.result_answered.set()
            await cancel_and_wait(task, repeat_seconds=60)


def get_board(lab):
    return lab.stage.run.bot.calls.ports.job_board


async def wait_for_end_of_job(lab, bot):
    await lab.until(lambda: bot.counted_reports and not get_board(lab).leases)


async def do_remotely(scene, kind):
    async with start_runner(scene.machine, "far") as (bot, _):
        await wait_for_end_of_job(scene.machine.lab, bot)
        yield bot


async def do_with_once(scene, kind):
    async with start_runner(scene.machine, "cron", once=True) as (bot, task):
        await task
        yield bot


async def do_after_kill(scene, kind):
    lab = scene.machine.lab
    async with start_runner(scene.machine, "killed", has_token=False, freezes=True) as (killed, _):
        await lab.until(lambda: killed.frozen_report)
        lease = get_board(lab).leases[killed.frozen_report.lease]
        await lab.until(lambda: lease.is_lost or lab.skip(6_000))
        async with start_runner(scene.machine, "heir", freezes=True) as (heir, _):
            await lab.until(lambda: heir.frozen_report)
            assert await scene.machine.parts.bot.call(REPORT_JOB, killed.frozen_report) == ReportResult()
            heir.thawed.set()
            await wait_for_end_of_job(lab, heir)
            yield heir


async def do_under_new_leader(scene, kind):
    lab = scene.machine.lab
    group = lab.stage.group
    async with start_runner(scene.machine, "far", freezes=True) as (bot, _):
        await lab.until(lambda: bot.frozen_report)
        assert group.url != group.run.url
        old_leader = group.run
        group.kill()
        await lab.until(lambda: group.up and group.run is not old_leader)
        bot.thawed.set()
        await lab.until(lambda: bot.results)
        if scene.ask_again:
            await scene.ask_again()
        await wait_for_end_of_job(lab, bot)
        # Only the review of a plan outlasts its leader.
        assert bot.results[0] == (bot.frozen_report, kind == "plan_review")
        yield bot


@pytest.mark.parametrize(
    ("kind", "way"),
    [
        pytest.param(kind, way, marks=() if (kind, way) == CHEAPEST_CASE else pytest.mark.long)
        for kind in SCENES
        for way in WAYS
    ],
)
async def test_result_of_a_job_counts_once_and_a_late_report_is_refused(tmp_path, kind, way):
    do_job = dict(zip(WAYS, (do_remotely, do_with_once, do_after_kill, do_under_new_leader), strict=True))[way]
    variant = Variant(replicas=3 if way == "new-leader" else 1)
    async with SCENES[kind](tmp_path, variant) as scene, asynccontextmanager(do_job)(scene, kind) as bot:
        report = bot.counted_reports[0]

        assert await bot.call(REPORT_JOB, report) == ReportResult()

        assert await scene.count_outcomes() == 1
        assert [bot.kinds[lease] for lease in {step.lease for step in bot.counted_reports}].count(kind) == 1
        assert list_job_bookings(scene.machine.lab.stage.run.bot.state) == []
        assert scene.machine.lab.faults() == []

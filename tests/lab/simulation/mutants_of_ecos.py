"""Bugs above the log, planted one at a time: what the simulation of the whole is worth is what it finds.

Each names seeds of which one finds it, and the promises that then do not hold.
"""

import asyncio
from copy import replace
from typing import Any

from bot.basics.vocabulary import DraftId, Index, Instant, Permission, Term
from bot.cluster.raft.engine import RaftEngine
from bot.commands import catalogue
from bot.commands.command import Command
from bot.commands.command_spec import CommandSpec
from bot.crews.port import Finished
from bot.features.plans.drafts import handlers, section
from bot.features.plans.drafts.commands import Approve
from bot.features.plans.drafts.writers.draft_runner import DraftRunner
from bot.github.port import Call
from bot.github.writes import reply
from bot.github.writes.own_comments import Found
from bot.github.writes.task import WriteTask
from bot.log.port import Receipt
from bot.orchestrator.act.action_run import ActionRun
from bot.orchestrator.inputs import edit_conflict
from bot.orchestrator.rules import command
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.reconcile_worker import ReconcileWorker
from bot.record.payload import Attempting, Payload
from bot.state import graph
from bot.state.fold import evolve
from bot.state.keys import make_item_key
from bot.text.section import set_section as written
from tests.lab.simulation.mutants import Patch, Table, planting
from tests.lab.simulation.mutants_of_groups import pausing

MUTANTS: Table = {}
mutant = planting(MUTANTS)


@mutant("an append is answered before it is agreed on", range(1, 6), "P1")
def _(patch: Patch) -> None:
    async def append(self: RaftEngine, batch: Any) -> tuple[Receipt, ...]:
        self._runner.register_call(self._driver.append(batch, self._now()))
        await asyncio.sleep(0.01)
        return tuple(Receipt(self.get_status().committed, Term(0)) for _ in batch)

    patch.setattr(RaftEngine, "append", append)


@mutant("an attempt is not written down", range(1, 3), "P3")
def _(patch: Patch) -> None:
    async def begin(self: Any, call: Call) -> None:
        self.began = True

    patch.setattr(ActionRun, "_begin_attempt", begin)


@mutant("nobody looks before a create is repeated", range(1, 61), "P3", tune=pausing)
def _(patch: Patch) -> None:
    async def look(task: WriteTask, *_: object) -> Found:
        return Found((), Instant(2**53))

    patch.setattr(reply, "find_own_comments", look)


async def believes(self: WorkerContext) -> None:
    """In place of asking the others whether it still leads."""


@mutant("acts without asking whether it still leads", range(1, 61), "P4", tune=pausing)
def _(patch: Patch) -> None:
    patch.setattr(WorkerContext, "_find_write_objection", believes)


@mutant("a stale leader acts", range(1, 101), "P3", "P4", tune=pausing)
def _(patch: Patch) -> None:
    """It neither waits for its attempt to be agreed on nor asks whether it still leads."""

    async def propose(self: WorkerContext, payload: Payload, cause: str, texts: Any = ()) -> None:
        proposed = before(self, payload, cause, texts)
        if isinstance(payload, Attempting):
            self.scheduler.start(proposed)
            await asyncio.sleep(0.001)  # a process can freeze only while virtual time passes
        else:
            await proposed

    before = WorkerContext.propose
    patch.setattr(WorkerContext, "propose", propose)
    patch.setattr(WorkerContext, "_find_write_objection", believes)


@mutant("a cause is decided each time somebody decides it", range(1, 41), "P2", "P3")
def _(patch: Patch) -> None:
    def decide(branch: Any, decided: Any, index: Index) -> None:
        evolve._apply_facts_and_actions(branch, decided, index)
        if decided.cause in branch.waiting_causes:
            branch.waiting_causes = branch.waiting_causes.delete(decided.cause)

    patch.setattr(evolve, "_apply_decision", decide)


@mutant("one replica folds otherwise", range(1, 3), "P5")
def _(patch: Patch) -> None:
    def bump(branch: Any, key: str, index: Index) -> None:
        seen.append(key)
        before(branch, key, Index(index + (len(seen) % 50 == 0)))

    seen: list[str] = []
    before = graph.bump_version
    patch.setattr(graph, "bump_version", bump)
    patch.setattr(graph, "bump_item_version", lambda branch, item, index: bump(branch, make_item_key(item), index))


@mutant("what did not come is not asked for", range(1, 6), "progress")
def _(patch: Patch) -> None:
    async def run(self: ReconcileWorker) -> None:
        """Nobody looks at GitHub's list."""

    patch.setattr(ReconcileWorker, "run", run)


@mutant("a draft is approved by whoever says so", range(1, 41), "P10")
def _(patch: Patch) -> None:
    """By a command or by a thumb."""

    def row_of(said: Command) -> CommandSpec[Any]:
        row = before(said)
        return replace(row, permission=Permission.NONE) if isinstance(said, Approve) else row

    before = catalogue.get_command_spec
    patch.setattr(command, "get_command_spec", row_of)
    patch.setattr(handlers, "APPROVAL_PERMISSION", Permission.NONE)


@mutant("a draft is given to two crews", range(1, 4), "crews")
def _(patch: Patch) -> None:
    async def found(self: DraftRunner, name: DraftId) -> Finished:
        self._context.scheduler.start(before(self, name), persistent=True)
        return await before(self, name)

    before = DraftRunner._run_crew
    patch.setattr(DraftRunner, "_run_crew", found)


@mutant("a section takes the place of the body, and nobody puts that back", range(1, 32), "P7")
def _(patch: Patch) -> None:
    def with_section(body: str | None, name: str, content: str | None) -> str:
        return written("", name, content)

    patch.setattr(section, "set_section", with_section)
    patch.setattr(edit_conflict, "find_lost_edits", lambda *_: ())

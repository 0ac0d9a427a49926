"""Reads the branch of a runner's pull request after each push, and once more after its merge. It needs no runner."""

from contextlib import suppress
from typing import NamedTuple

from bot.basics.backoff import compute_backoff
from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant, IssueId, ItemState
from bot.features.agents.claims.expiry import MIN_SCAN_INTERVAL
from bot.features.agents.runs.removals.facts import BranchWorkSeen, ReopeningDue
from bot.features.agents.runs.removals.reopening import MAX_MERGE_AGE, get_merge_time, is_reopening_due
from bot.orchestrator.sync.branch_work import fetch_branch_work
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.branch_inspections import (
    BRANCH_INSPECTIONS,
    BranchInspection,
    DeliveredWork,
    get_branch_inspection,
    map_delivered_work,
)
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.shared_runs import has_state
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State

MIN_RETRY_DELAY = Duration(5_000)
MAX_RETRY_DELAY = Duration(600_000)


class _DueRead(NamedTuple):
    """The need to read the branch of ``pull``, since ``expected`` is not what was read last."""

    pull: IssueId
    expected: BranchInspection
    delivered: tuple[DeliveredWork, ...]


class _Retry(NamedTuple):
    due_at: Instant = Instant(0)
    tries: int = 0


class BranchWatcher(FeatureWorker):
    """The worker that notices work that has left a branch or returned, and issues that were closed without it."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state if PUSHED_COMMITS.of(state) else None)
        context.watch_state(lambda _: context.is_upgrading, changed)
        retries: dict[_DueRead, _Retry] = {}
        while True:
            scanned_at = context.now
            is_idle = context.is_upgrading or is_standing_back(context.state)
            retries = {} if is_idle else await self._propose_observations(retries)
            await changed.wait(min((retry.due_at for retry in retries.values()), default=None))
            await context.scheduler.sleep_until(Instant(scanned_at + MIN_SCAN_INTERVAL))

    async def _propose_observations(self, earlier: dict[_DueRead, _Retry]) -> dict[_DueRead, _Retry]:
        """Propose all that is due, and return when each read is to be repeated, should it still be needed."""
        context = self._context
        due_reads = _list_due_reads(context.state, context.now)
        retries = {due_read: earlier.get(due_read, _Retry()) for due_read in due_reads}
        for due_read, retry in retries.items():
            if retry.due_at <= context.now:
                with suppress(Outage):
                    await self._read_branch(due_read.pull)
                delay = compute_backoff(MIN_RETRY_DELAY, retry.tries, MAX_RETRY_DELAY)
                retries[due_read] = _Retry(Instant(context.now + delay), retry.tries + 1)
        for issue in sorted(REMOVED_WORK.of(context.state)):
            if is_reopening_due(issue, context.state, context.now):
                await self._propose(ReopeningDue(issue))
        return retries

    async def _read_branch(self, pull: IssueId) -> None:
        state = self._context.state
        work = await fetch_branch_work(pull, state, self._context.send)
        if work.inspection != get_branch_inspection(pull, state):
            await self._propose(BranchWorkSeen(pull, work))

    async def _propose(self, observation: BranchWorkSeen | ReopeningDue) -> None:
        context = self._context
        if observation in context.inbounds.values():  # It may be parked.
            return
        cause = f"branch:{observation.item.repo}/{observation.item.number}@{context.state.applied_index}"
        await context.propose(Received(observation), cause)
        await context.wait_for_decision(cause)


def _list_due_reads(state: State, now: Instant) -> list[_DueRead]:
    # A request to merge knows of a push before a poll does.
    requested_heads = {
        requested.pull: requested.head
        for request in MERGE_REQUESTS.of(state).values()
        for requested in request.waiting_pulls
    }
    due_reads = []
    for pull, delivered in map_delivered_work(state).items():
        inspection = get_branch_inspection(pull, state)
        if inspection.is_final:
            continue
        head = requested_heads.get(pull) or state.head_commits.get(pull)
        if has_state(pull, ItemState.MERGED, state):
            is_recent = now - get_merge_time(pull, state) < MAX_MERGE_AGE
            has_open_issue = any(has_state(work.issue, ItemState.OPEN, state) for work in delivered)
            if is_recent or has_open_issue or pull in BRANCH_INSPECTIONS.of(state):
                due_reads.append(_DueRead(pull, BranchInspection(is_final=True), tuple(delivered)))
        elif head and head != inspection.head:
            due_reads.append(_DueRead(pull, BranchInspection(head), tuple(delivered)))
    return due_reads

"""Logs when the plan of a revert has advanced, and when one of its issues is done or reverted."""

from collections.abc import Iterator

from bot.basics.vocabulary import DAY, IssueId
from bot.features.agents.reverts.facts import (
    REVERT_PLANS,
    RevertAdvanced,
    RevertMergeSeen,
    RevertPlan,
    RevertReversalSeen,
    RevertStage,
)
from bot.features.agents.reverts.opening import OpenRevert
from bot.features.agents.reverts.reverted_work import select_undone_issues
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.batches import PLANS_BEING_FILED
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.reverts import REVERT_ISSUES
from bot.state.feature_tables.stated_reverts import STATED_REVERTS
from bot.state.model import State
from bot.work.merged_work import is_revert_done
from bot.work.reverts import list_reverts_in_effect
from bot.work.status import build_work_for_readers

MAX_TIME_TO_READ_MS = DAY
"""A master issue that ecos has opened, and does not know after this time, is taken to be deleted."""


def _has_unfinished_revert(state: State) -> bool:
    is_filing = any(revert.parts for revert in REVERT_PLANS.of(state).values())
    return is_filing or not all(row.is_merged for row in REVERT_ISSUES.of(state).values())


def _may_have_news(state: State) -> bool:
    return _has_unfinished_revert(state) or bool(REVERT_ISSUES.of(state) and STATED_REVERTS.of(state))


def _find_reversal(issue: IssueId, state: State) -> IssueId | None:
    """Return the pull request by which a person has reverted the merge of the revert's ``issue``."""
    reversals = [revert for pull in find_closing_items(issue, state) for revert in list_reverts_in_effect(pull, state)]
    return max(reversals) if reversals and not is_revert_done(issue, state) else None


class RevertWatcher(FeatureWorker):
    """The worker that asks for the next decision about a revert, since a receipt leads to none."""

    @property
    def busy(self) -> bool:
        return any(self._iter_news())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state.applied_index if _may_have_news(state) else None)
        while True:
            for news in [*self._iter_news()]:
                cause = f"revert:{news.item.repo}/{news.item.number}@{context.state.applied_index}"
                await context.propose(Received(news), cause)
            await changed.wait()

    def _iter_news(self) -> Iterator[RevertAdvanced | RevertMergeSeen | RevertReversalSeen]:
        context = self._context
        state = context.state
        if not _may_have_news(state):
            return
        undecided = {
            inbound.item
            for inbound in context.inbounds.values()
            if isinstance(inbound, RevertAdvanced | RevertMergeSeen | RevertReversalSeen)
        }
        for item, revert in sorted(REVERT_PLANS.of(state).items()):
            if revert.parts and item not in undecided and (stage := self._find_next_stage(revert)):
                yield RevertAdvanced(item, revert.draft, stage)
        for issue, row in sorted(REVERT_ISSUES.of(state).items()):
            if not row.is_merged and issue not in undecided and is_revert_done(issue, state):
                yield RevertMergeSeen(issue, self._list_undone_issues(issue))
            elif row.is_merged and issue not in undecided and (reversal := _find_reversal(issue, state)):
                yield RevertReversalSeen(issue, reversal)

    def _find_next_stage(self, revert: RevertPlan) -> RevertStage | None:
        context = self._context
        state = context.state
        if revert.stage is RevertStage.FILING:
            return None if revert.master in PLANS_BEING_FILED.of(state) else RevertStage.FILED
        if revert.master is None:
            action = OpenRevert(IssueId(revert.home, 0), revert.draft)
            is_pending = any(pending.action == action for pending in state.outbox.values())
            return None if is_pending else RevertStage.NOT_OPENED
        if revert.master in state.items:
            return RevertStage.FILING
        is_lost = context.now > max(revert.at, context.active_since) + MAX_TIME_TO_READ_MS
        return RevertStage.NOT_OPENED if is_lost else None

    def _list_undone_issues(self, done: IssueId) -> tuple[IssueId, ...]:
        """List the issues of the revert ``done`` that have no work left, not even where its requester could not see."""
        state = self._context.state
        # Several reverts may be merged before the first is decided.
        leaving = {
            IssueId(issue.repo, number)
            for issue, row in REVERT_ISSUES.of(state).items()
            if not row.is_merged and is_revert_done(issue, state)
            for number in row.task.list_pull_numbers()
        }
        issues = REVERT_ISSUES.of(state)[done].task.issues
        return tuple(select_undone_issues(issues, leaving, build_work_for_readers(state, None)))

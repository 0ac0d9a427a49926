"""Detects that a repair has succeeded, that the cause of a hold is gone, or that a second run of CI has ended."""

from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.agents.claims.expiry import MIN_SCAN_INTERVAL
from bot.features.agents.claims.of_repairs.counting import build_count_facts, count_failed_repairs
from bot.features.agents.claims.of_repairs.facts import RecountDue
from bot.features.agents.claims.of_repairs.second_run import find_second_run_deadline, settle_second_runs
from bot.features.agents.repairs.hold_lifting import lift_needless_hold
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.record.payload import Received
from bot.state.feature_tables.repairs import REPAIRS, is_agent_pull
from bot.state.model import State

OVERDUE_SCAN_INTERVAL = Duration(60_000)
"""How often an overdue second run is looked at while polling catches up."""


def decide_recount(inbound: Inbound, situation: Situation) -> Decision:
    """For a ``RecountDue``, store the pull request's new count of repairs, or lift its hold if the cause is gone."""
    if not isinstance(inbound, RecountDue):
        return EMPTY_DECISION
    return _decide_changes(inbound.item, situation.known, situation.now)


def _decide_changes(pull: IssueId, state: State, now: Instant) -> Decision:
    """Decide the next change that the state of ``pull`` calls for. The next scan finds any further one."""
    if not is_agent_pull(pull, state):
        return EMPTY_DECISION
    settled = settle_second_runs(pull, state, now)
    return settled if settled.facts else Decision(_list_recount_facts(pull, state))


def _list_recount_facts(pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Return the facts that update the count of the repairs of ``pull``, or else those that lift a needless hold.

    A lower count may end a hold too, which the next scan finds.
    """
    return build_count_facts(count_failed_repairs(pull, state), pull, state) or lift_needless_hold(pull, state)


class RepairWatcher(FeatureWorker):
    """Proposes a recount for each pull request whose repair has succeeded, or whose hold has lost its cause.

    It watches the state, since a push, a result of CI, a review or a change of the base can each bring that
    about.
    """

    @property
    def busy(self) -> bool:
        return bool(self._find_pulls_to_recount())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state if REPAIRS.of(state) else None)
        while True:
            for pull in self._find_pulls_to_recount():
                cause = f"recount:{pull.repo}/{pull.number}@{context.state.applied_index}"
                await context.propose(Received(RecountDue(pull)), cause)
            scanned_at = context.now
            await changed.wait(self._find_next_deadline())
            await context.scheduler.sleep_until(Instant(scanned_at + MIN_SCAN_INTERVAL))

    def _find_next_deadline(self) -> Instant | None:
        """Return when the next wait for a second run is over, if there is one."""
        context = self._context
        deadlines = (find_second_run_deadline(pull, context.state) for pull in REPAIRS.of(context.state))
        earliest = min(filter(None, deadlines), default=None)
        return earliest and Instant(max(earliest, context.now + OVERDUE_SCAN_INTERVAL))

    def _is_waiting_for_poll(self, pull: IssueId) -> bool:
        """Return whether the second run of ``pull`` may have ended unseen, as while a laptop slept."""
        context = self._context
        deadline = find_second_run_deadline(pull, context.state)
        return deadline is not None and deadline <= context.now and not context.has_polled_until(deadline, pull.repo)

    def _find_pulls_to_recount(self) -> list[IssueId]:
        """Return the pull requests that need a decision and are not already waiting for one."""
        state = self._context.state
        inbounds = self._context.inbounds.values()
        waiting = {inbound.item for inbound in inbounds if isinstance(inbound, RecountDue)}
        pulls = (pull for pull in REPAIRS.of(state) if pull not in waiting)
        changing = (pull for pull in pulls if _decide_changes(pull, state, self._context.now).facts)
        return sorted(pull for pull in changing if not self._is_waiting_for_poll(pull))

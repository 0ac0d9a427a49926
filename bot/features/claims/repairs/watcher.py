"""Detects that a repair has succeeded, or that the cause of a hold is gone."""

from bot.features.claims.expiry import MIN_SCAN_INTERVAL
from bot.features.claims.repairs.counting import build_count_facts, count_failed_repairs
from bot.features.claims.repairs.facts import RecountDue
from bot.features.claims.repairs.hold_lifting import lift_needless_hold
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.record.payload import Received
from bot.state.feature_tables.repairs import REPAIRS, is_agent_pull
from bot.state.model import State
from bot.vocabulary import Instant, IssueId


def decide_recount(inbound: Inbound, situation: Situation) -> Decision:
    """For a ``RecountDue``, store the pull request's new count of repairs, or lift its hold if the cause is gone."""
    if not isinstance(inbound, RecountDue):
        return EMPTY_DECISION
    return Decision(_list_recount_facts(inbound.item, situation.known))


def _list_recount_facts(pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Return the facts that update the count of the repairs of ``pull``, or else those that lift a needless hold.

    A lower count may end a hold too, which the next scan finds.
    """
    if not is_agent_pull(pull, state):
        return ()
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
            await changed.wait()
            await context.scheduler.sleep_until(Instant(scanned_at + MIN_SCAN_INTERVAL))

    def _find_pulls_to_recount(self) -> list[IssueId]:
        """Return the pull requests that need a decision and are not already waiting for one."""
        state = self._context.state
        inbounds = self._context.inbounds.values()
        waiting = {inbound.item for inbound in inbounds if isinstance(inbound, RecountDue)}
        pulls = (pull for pull in REPAIRS.of(state) if pull not in waiting)
        return sorted(pull for pull in pulls if _list_recount_facts(pull, state))

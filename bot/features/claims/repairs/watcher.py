"""Notices that a repair has succeeded, or that the cause of a hold is gone."""

from bot.features.claims.expiry import PAUSE
from bot.features.claims.repairs.counting import count_failures, store_count
from bot.features.claims.repairs.facts import RecountDue
from bot.features.claims.repairs.lifting import lift_needless_hold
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
    if not isinstance(inbound, RecountDue):
        return EMPTY_DECISION
    return Decision(_find_changes(inbound.item, situation.known))


def _find_changes(pull: IssueId, state: State) -> tuple[Fact, ...]:
    """A lower count may end a hold, which the next look finds."""
    if not is_agent_pull(pull, state):
        return ()
    return store_count(count_failures(pull, state), pull, state) or lift_needless_hold(pull, state)


class RepairWatcher(FeatureWorker):
    """Watches the state, since a push, a result of CI, a review or a change of the base can each bring the news."""

    @property
    def busy(self) -> bool:
        return bool(self._find_due())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state if REPAIRS.of(state) else None)
        while True:
            for pull in self._find_due():
                cause = f"recount:{pull.repo}/{pull.number}@{context.state.applied}"
                await context.propose(Received(RecountDue(pull)), cause)
            looked = context.now
            await changed.wait()
            await context.scheduler.sleep_until(Instant(looked + PAUSE))

    def _find_due(self) -> list[IssueId]:
        """Find the pull requests that need a decision, and do not wait for one already."""
        state = self._context.state
        inbounds = self._context.inbounds.values()
        waiting = {inbound.item for inbound in inbounds if isinstance(inbound, RecountDue)}
        pulls = (pull for pull in REPAIRS.of(state) if pull not in waiting)
        return sorted(pull for pull in pulls if _find_changes(pull, state))

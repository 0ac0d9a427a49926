"""Verifies another replica's decision by making it again. Only the time and the salts are taken from the proposal.

This replica asks GitHub itself, so an invented right or item is noticed as well as an invented fact.
"""

from collections.abc import Awaitable, Callable
from dataclasses import replace as changed
from itertools import takewhile

from bot.errors import Outage
from bot.frozen import dataclass, replace
from bot.github.port import Call, Outcome
from bot.orchestrator.decide.decision_worker import (
    DECIDING,
    GATHERING,
    OUTAGE,
    TOO_LARGE,
    decision_on,
    fewer_targets,
    lane_for,
)
from bot.orchestrator.decide.gather import GatherDependencies, gather
from bot.orchestrator.decide.github_lookups import TARGET_LIMIT
from bot.orchestrator.inputs.incoming_text import source_of
from bot.orchestrator.inputs.situation import ParsedTexts, TextRequest
from bot.orchestrator.inputs.text_limits import FEWEST_TARGETS
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import broken
from bot.orchestrator.runtime.recovery import recorded_at
from bot.orchestrator.sync.survey_worker import is_undecided_survey
from bot.record import codec
from bot.record.entry import MAX_ENTRY_BYTES, Proposal
from bot.record.inbound import InstallationChanged
from bot.record.payload import Decided, Parked
from bot.record.text import SALT_BYTES
from bot.state.fold import evolve
from bot.state.pending import MAX_CLOCK_SKEW
from bot.vocabulary import Instant

OUTDATED = "it is based on a state that has changed"
DIFFERENT = "deciding it again gives another result"
UNCHECKED = "it cannot be checked"
LONGEST_REASON = 500

Send = Callable[[tuple[Call, ...]], Awaitable[tuple[Outcome, ...]]]


def salts_of(proposal: Proposal) -> Callable[[], bytes]:
    """Returns the salts of its texts in turn, so that the same texts get the same ids."""
    salts = (one.salt for one in proposal.texts if len(one.salt) == SALT_BYTES)
    return lambda: next(salts, bytes(SALT_BYTES))


@dataclass(frozen=True, slots=True)
class Recheck:
    """Implements ``Asking``. ``send`` needs no pacer: the proposer's calls were paced, and these are the same."""

    context: Context
    around: GatherDependencies
    send: Send

    async def refusal(self, proposal: Proposal, payload: Decided | Parked) -> str | None:
        """Why ``proposal``, which contains ``payload``, is wrong; ``None`` if this replica gets the same."""
        now = self.context.now
        proposal = replace(proposal, term=None)
        if self._is_outdated(payload):
            return OUTDATED
        at = payload.observed.at if isinstance(payload, Decided) else now
        if abs(at - now) > MAX_CLOCK_SKEW:
            return "its time differs from this replica's clock by more than a minute"
        if self._overtakes(payload.cause):
            return "an earlier event of the same item is not decided yet"
        if self._precedes_survey(payload.cause):
            return OUTDATED
        try:
            own = await self._again(payload.cause, proposal, at)
        except Outage as outage:
            return None if self._may_give_up(proposal, payload) else f"{UNCHECKED}: {outage}"
        if own is None or self._is_outdated(payload):  # it may have been decided meanwhile
            return OUTDATED
        return None if own == proposal else DIFFERENT

    async def ask(self, calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        return await self.send(calls)

    async def look(self, look: TextRequest) -> ParsedTexts:
        return await self.context.read(look)

    def _overtakes(self, cause: str) -> bool:
        inbounds = self.context.inbounds
        waiting = self.context.state.waiting
        lane = lane_for(inbounds[cause], cause)
        for other, inbound in inbounds.items():
            if other == cause:
                break
            if waiting[other].parked is None and lane_for(inbound, other) == lane:
                return True
        return False

    def _precedes_survey(self, cause: str) -> bool:
        """Whether ``Primary`` would still wait for a survey, which may change what a name means."""
        context = self.context
        state = self.context.state
        inbound = context.inbounds[cause]
        if (source := source_of(inbound)) is None or isinstance(inbound, InstallationChanged):
            return False
        if source.installation is not None and source.installation not in state.installations:
            received = recorded_at(context.history, state.waiting[cause].received)
            if context.now < received + context.limits.renamed:
                return True
        earlier = takewhile(cause.__ne__, context.inbounds)
        return any(is_undecided_survey(one, state) for one in earlier)

    async def _again(self, cause: str, proposal: Proposal, at: Instant) -> Proposal | None:
        """What ``DecisionWorker`` would propose; ``None`` if it would gather again. Raises Outage."""
        inbound = self.context.inbounds[cause]
        targets = TARGET_LIMIT
        while targets >= FEWEST_TARGETS:
            around = changed(self.around, salt=salts_of(proposal))
            try:
                gathered = await gather(cause, inbound, around, self, targets)
            except Outage:
                raise
            except Exception as error:  # noqa: BLE001 as in DecisionWorker
                return codec.encode(Parked(cause, broken(error, GATHERING)), cause)
            self.around.app = around.app
            state = self.context.state
            try:
                if (decided := decision_on(cause, inbound, gathered, state, at)) is None:
                    return None
                evolve.predict_written_keys(state, decided)
                own = codec.encode(decided, cause, gathered.texts)
            except Exception as error:  # noqa: BLE001 as in DecisionWorker
                return codec.encode(Parked(cause, broken(error, DECIDING)), cause)
            if len(own.payload) <= MAX_ENTRY_BYTES:
                return own
            targets = fewer_targets(inbound, targets, gathered, len(own.payload))
        return codec.encode(Parked(cause, TOO_LARGE), cause)

    def _may_give_up(self, proposal: Proposal, payload: Decided | Parked) -> bool:
        """When GitHub fails this replica too: whether the cause has waited long enough to be parked."""
        context = self.context
        waiting = self.context.state.waiting.get(payload.cause)
        if (
            waiting is None
            or not isinstance(payload, Parked)
            or len(payload.reason) > LONGEST_REASON
        ):
            return False
        waited = context.now - recorded_at(context.history, waiting.received)
        plain = proposal == codec.encode(payload, payload.cause) and payload.reason.isprintable()
        return plain and payload.reason.startswith(OUTAGE) and waited >= context.limits.outage

    def _is_outdated(self, payload: Decided | Parked) -> bool:
        """Whether the decision would have no effect. It is refused, since other parts of ecos would read it."""
        state = self.context.state
        waiting = state.waiting.get(payload.cause)
        if waiting is None or waiting.parked is not None:
            return True
        return isinstance(payload, Decided) and not evolve.is_decision_current(state, payload)

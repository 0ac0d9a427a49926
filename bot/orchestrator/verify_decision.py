"""Verifies another replica's decision by making it again. Only the time and the salts are taken from the proposal.

This replica asks GitHub itself, so it notices an invented permission or item as well as an invented fact.
"""

from collections.abc import Awaitable, Callable
from copy import replace as changed
from itertools import takewhile

from bot.basics.errors import Outage
from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant
from bot.github.port import Call, Outcome
from bot.orchestrator.decide.decision_worker import (
    DECIDING,
    GATHERING,
    OUTAGE_REASON_PREFIX,
    TOO_LARGE_REASON,
    choose_lane,
    estimate_fitting_targets,
    make_decision,
)
from bot.orchestrator.decide.gather import GatherDependencies, gather_inputs
from bot.orchestrator.decide.github_lookups import MAX_TARGETS
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.orchestrator.inputs.situation import ParsedTexts, TextRequest
from bot.orchestrator.inputs.text_limits import MIN_ITEMS_LOOKED_UP
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import describe_failure
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.sync.survey_worker import is_undecided_survey
from bot.record import codec
from bot.record.entry import MAX_ENTRY_BYTES, Proposal
from bot.record.inbound import InstallationChanged
from bot.record.payload import Decided, Parked
from bot.record.text import SALT_BYTES
from bot.state.fold import evolve
from bot.state.pending import MAX_CLOCK_SKEW

OUTDATED = "it is based on a state that has changed"
DIFFERENT = "deciding it again gives another result"
UNCHECKED = "it cannot be checked"
MAX_REASON_LENGTH = 500

SendCalls = Callable[[tuple[Call, ...]], Awaitable[tuple[Outcome, ...]]]


def make_salt_source(proposal: Proposal) -> Callable[[], bytes]:
    """Return a function that gives the salts of the proposal's texts in turn, so that the same texts get the
    same ids.
    """
    salts = (text.salt for text in proposal.texts if len(text.salt) == SALT_BYTES)
    return lambda: next(salts, bytes(SALT_BYTES))


class DecisionVerifier(Record):
    """Checks a decision that another replica proposes, by gathering and deciding again.

    It implements ``GatherSources``.
    """

    context: WorkerContext
    around: GatherDependencies
    send: SendCalls
    """Sends calls to GitHub. It needs no pacer: the proposer's calls were paced, and these are the same."""

    async def find_rejection_reason(self, proposal: Proposal, payload: Decided | Parked) -> str | None:
        """Return why ``proposal``, which contains ``payload``, is wrong; ``None`` if this replica gets the
        same result.
        """
        now = self.context.now
        proposal = replace(proposal, term=None)
        if self._is_outdated(payload):
            return OUTDATED
        decided_at = payload.observed.at if isinstance(payload, Decided) else now
        if abs(decided_at - now) > MAX_CLOCK_SKEW:
            return "its time differs from this replica's clock by more than a minute"
        if self._has_earlier_undecided_cause(payload.cause):
            return "an earlier event of the same item is not decided yet"
        if self._must_wait_for_survey(payload.cause):
            return OUTDATED
        try:
            own_proposal = await self._decide_again(payload.cause, proposal, decided_at)
        except Outage as outage:
            return None if self._may_park_for_outage(proposal, payload) else f"{UNCHECKED}: {outage}"
        if own_proposal is None or self._is_outdated(payload):  # it may have been decided meanwhile
            return OUTDATED
        return None if own_proposal == proposal else DIFFERENT

    async def send_calls(self, calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        return await self.send(calls)

    async def read_texts(self, text_request: TextRequest) -> ParsedTexts:
        return await self.context.read_texts(text_request)

    def _has_earlier_undecided_cause(self, cause: str) -> bool:
        """Return whether an earlier cause in the same lane is neither decided nor parked."""
        inbounds = self.context.inbounds
        waiting = self.context.state.waiting_causes
        lane = choose_lane(inbounds[cause], cause)
        for other, inbound in inbounds.items():
            if other == cause:
                break
            if waiting[other].parked is None and choose_lane(inbound, other) == lane:
                return True
        return False

    def _must_wait_for_survey(self, cause: str) -> bool:
        """Return whether ``PbftPrimary`` would still hold ``cause`` back for a survey, which may change what
        a name means.
        """
        context = self.context
        state = self.context.state
        inbound = context.inbounds[cause]
        if (source := get_inbound_source(inbound)) is None or isinstance(inbound, InstallationChanged):
            return False
        if source.installation is not None and source.installation not in state.installations:
            received_at = get_entry_time(context.history, state.waiting_causes[cause].received)
            if context.now < received_at + context.limits.renamed:
                return True
        earlier = takewhile(cause.__ne__, context.inbounds)
        return any(is_undecided_survey(other, state) for other in earlier)

    async def _decide_again(self, cause: str, proposal: Proposal, decided_at: Instant) -> Proposal | None:
        """Return what ``DecisionWorker`` would propose for ``cause``; ``None`` if it would gather again.
        Raises Outage.
        """
        inbound = self.context.inbounds[cause]
        max_targets = MAX_TARGETS
        while max_targets >= MIN_ITEMS_LOOKED_UP:
            dependencies = changed(self.around, salt=make_salt_source(proposal))
            try:
                gathered = await gather_inputs(cause, inbound, dependencies, self, max_targets)
            except Outage:
                raise
            except Exception as error:  # noqa: BLE001 as in DecisionWorker
                return codec.encode_as_proposal(Parked(cause, describe_failure(error, GATHERING)), cause)
            self.around.app = dependencies.app
            state = self.context.state
            try:
                if (decided := make_decision(cause, inbound, gathered, state, decided_at)) is None:
                    return None
                evolve.predict_written_keys(state, decided)
                own_proposal = codec.encode_as_proposal(decided, cause, gathered.texts)
            except Exception as error:  # noqa: BLE001 as in DecisionWorker
                return codec.encode_as_proposal(Parked(cause, describe_failure(error, DECIDING)), cause)
            if len(own_proposal.payload) <= MAX_ENTRY_BYTES:
                return own_proposal
            max_targets = estimate_fitting_targets(inbound, max_targets, gathered, len(own_proposal.payload))
        return codec.encode_as_proposal(Parked(cause, TOO_LARGE_REASON), cause)

    def _may_park_for_outage(self, proposal: Proposal, payload: Decided | Parked) -> bool:
        """Return whether the proposal parks its cause for an outage, and the cause has waited long enough for that.

        This is asked when GitHub fails for this replica too.
        """
        context = self.context
        waiting = self.context.state.waiting_causes.get(payload.cause)
        if waiting is None or not isinstance(payload, Parked) or len(payload.reason) > MAX_REASON_LENGTH:
            return False
        waited = context.now - get_entry_time(context.history, waiting.received)
        is_well_formed = proposal == codec.encode_as_proposal(payload, payload.cause) and payload.reason.isprintable()
        return is_well_formed and payload.reason.startswith(OUTAGE_REASON_PREFIX) and waited >= context.limits.outage

    def _is_outdated(self, payload: Decided | Parked) -> bool:
        """Return whether the decision would have no effect. Such a decision is rejected, since other parts of
        ecos would read it.
        """
        state = self.context.state
        waiting = state.waiting_causes.get(payload.cause)
        if waiting is None or waiting.parked is not None:
            return True
        return isinstance(payload, Decided) and not evolve.is_decision_current(state, payload)

"""After a take-over, gives the answers that were left to the other installation and that it never gave."""

from collections.abc import Iterator

from bot.orchestrator.decide.late_lookups import look_up_earlier_answer
from bot.orchestrator.inputs import reply_limit
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.say.log_text import LogDescription
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Action, React, Reply
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.observed import LATE_COMMAND_AGE, EarlierAnswer, ReadLate
from bot.record.payload import Received
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.standing_back import KEPT_ANSWERS, KeptAnswer, is_standing_back
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId


@kind("kept-answer-due")
class KeptAnswerDue(FeatureInbound):
    """The other installation has had time enough to give the answer that is kept for ``cause``."""

    item: IssueId
    cause: str


@kind("kept-answer-ended")
class KeptAnswerEnded(Fact):
    cause: str


class KeptAnswerWorker(FeatureWorker):
    """Offers each kept answer once in a term, oldest first."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state.applied if _list_due(state) else None)
        offered: set[str] = set()
        while True:
            due = [answer for answer in _list_due(context.state) if answer[1] not in offered]
            if not due:
                await changed.wait()
                continue
            decided, cause, item = min(due)
            ripe_at = Instant(get_entry_time(context.history, decided) + LATE_COMMAND_AGE)
            if context.now < ripe_at:
                await changed.wait(ripe_at)
                continue
            offer = f"kept-answer:{context.state.applied}"
            await context.propose(Received(KeptAnswerDue(item, cause)), offer)
            await context.wait_for_decision(offer)
            if _may_answer(item, context.state):
                offered.add(cause)


def _may_answer(item: IssueId, state: State) -> bool:
    return not is_standing_back(state) and not state.is_out_of_reach(item.repo)


def _list_due(state: State) -> list[tuple[Index, str, IssueId]]:
    if is_standing_back(state):
        return []
    return [
        (kept.decided, cause, kept.origin.item)
        for cause, kept in KEPT_ANSWERS.of(state).items()
        if _may_answer(kept.origin.item, state)
    ]


async def _look_for_rivals_answer(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    if not isinstance(asked.inbound, KeptAnswerDue):
        return (), ()
    kept = KEPT_ANSWERS.of(asked.state).get(asked.inbound.cause)
    seen = await look_up_earlier_answer(kept, asked, asking) if kept else None
    return (seen,) if seen else (), ()


def give_kept_answer(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, KeptAnswerDue) or not _may_answer(inbound.item, situation.known):
        return EMPTY_DECISION
    kept = KEPT_ANSWERS.of(situation.known).get(inbound.cause)
    if kept is None:
        return EMPTY_DECISION
    return Decision((KeptAnswerEnded(inbound.cause),), tuple(_list_missing(kept, situation)))


def _list_missing(kept: KeptAnswer, situation: Situation) -> Iterator[Action]:
    """List the actions that GitHub lacks. A thread that is muted or has had its replies gets none."""
    seen = situation.observed.details.get(ReadLate)
    item = kept.origin.item
    if seen is None or (seen.earlier is not EarlierAnswer.NONE and not seen.lacks_reaction):
        return
    is_muted = get_silence_end(item, situation.known) > situation.now
    may_reply = not is_muted and reply_limit.has_room_for_reply(item, situation)
    for action in kept.actions:
        if seen.lacks_reaction and not isinstance(action, React):
            continue
        if may_reply or not isinstance(action, Reply):
            yield action


def _drop_answer(branch: State, fact: KeptAnswerEnded, index: Index, now: Instant) -> None:
    if fact.cause in KEPT_ANSWERS.of(branch):
        KEPT_ANSWERS.drop(branch, fact.cause, index)


NEEDS = DecisionNeeds(lambda *_: (), ask=_look_for_rivals_answer)
FOLD = Fold(KeptAnswerEnded, _drop_answer)
SENTENCES = (
    LogDescription(
        KeptAnswerDue,
        lambda due, log: (
            f"another installation was to answer a command in {log.format_item(due.item)}"
        ),
    ),
    LogDescription(
        KeptAnswerEnded, lambda *_: "the answer is no longer left to another installation"
    ),
)

"""After a take-over, gives the answers that were left to the other installation and that it never gave."""

from collections.abc import Iterator

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.decide.late_lookups import look_up_earlier_answer
from bot.orchestrator.inputs import reply_limit
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Action, React, Reply
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.observed import LATE_COMMAND_AGE, CommandsReadLate, EarlierCommandOutcome
from bot.record.payload import Received
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.standing_back import KEPT_ANSWERS, KeptAnswer, is_standing_back
from bot.state.model import State


@kind("kept-answer-due")
class KeptAnswerDue(FeatureInbound):
    """The inbound that says that the other installation has had enough time to give the answer that is kept
    for ``cause``.
    """

    item: IssueId
    cause: str

    def describe(self, log: LogFormatter) -> str:
        return f"another installation was to answer a command in {log.format_item(self.item)}"


@kind("kept-answer-ended")
class KeptAnswerEnded(Fact):
    """The fact that the answer for ``cause`` is no longer kept, since it has been dealt with."""

    cause: str

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.cause in KEPT_ANSWERS.of(branch):
            KEPT_ANSWERS.drop(branch, self.cause, index)

    def describe(self, log: LogFormatter) -> str:
        return "the answer is no longer left to another installation"


class KeptAnswerWorker(FeatureWorker):
    """The worker that has each kept answer decided after a take-over, once per term and oldest first."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(
            lambda state: state.applied_index if _list_answerable_kept_answers(state) else None
        )
        offered: set[str] = set()
        while True:
            pending = [answer for answer in _list_answerable_kept_answers(context.state) if answer[1] not in offered]
            if not pending:
                await changed.wait()
                continue
            decided_index, cause, item = min(pending)
            due_at = Instant(get_entry_time(context.history, decided_index) + LATE_COMMAND_AGE)
            if context.now < due_at:
                await changed.wait(due_at)
                continue
            offer_cause = f"kept-answer:{context.state.applied_index}"
            await context.propose(Received(KeptAnswerDue(item, cause)), offer_cause)
            await context.wait_for_decision(offer_cause)
            if _may_answer_in_thread(item, context.state):
                offered.add(cause)


def _may_answer_in_thread(item: IssueId, state: State) -> bool:
    """Return whether this installation does not stand back and can reach the repository of ``item``."""
    return not is_standing_back(state) and not state.is_out_of_reach(item.repo)


def _list_answerable_kept_answers(state: State) -> list[tuple[Index, str, IssueId]]:
    """Return the kept answers that this installation may give now, each as the index of its decision, its
    cause and its item.
    """
    if is_standing_back(state):
        return []
    return [
        (kept_answer.decided, cause, kept_answer.origin.item)
        for cause, kept_answer in KEPT_ANSWERS.of(state).items()
        if _may_answer_in_thread(kept_answer.origin.item, state)
    ]


async def _search_for_rivals_answer(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Ask GitHub whether the other installation has given the kept answer that is due."""
    if not isinstance(asked.inbound, KeptAnswerDue):
        return (), ()
    kept_answer = KEPT_ANSWERS.of(asked.state).get(asked.inbound.cause)
    observation = await look_up_earlier_answer(kept_answer, asked, asking) if kept_answer else None
    return (observation,) if observation else (), ()


def give_kept_answer(inbound: Inbound, situation: Situation) -> Decision:
    """Stop keeping an answer that is due, and carry out those of its actions that GitHub does not show yet."""
    if not isinstance(inbound, KeptAnswerDue) or not _may_answer_in_thread(inbound.item, situation.known):
        return EMPTY_DECISION
    kept_answer = KEPT_ANSWERS.of(situation.known).get(inbound.cause)
    if kept_answer is None:
        return EMPTY_DECISION
    return Decision((KeptAnswerEnded(inbound.cause),), tuple(_list_missing_actions(kept_answer, situation)))


def _list_missing_actions(kept_answer: KeptAnswer, situation: Situation) -> Iterator[Action]:
    """Yield the actions of a kept answer that GitHub lacks.

    A thread that is muted, or has reached its limit of replies, gets no reply.
    """
    observation = situation.observed.details.get(CommandsReadLate)
    item = kept_answer.origin.item
    if observation is None or (
        observation.earlier is not EarlierCommandOutcome.NONE and not observation.lacks_reaction
    ):
        return
    is_muted = get_silence_end(item, situation.known) > situation.now
    may_reply = not is_muted and reply_limit.has_room_for_reply(item, situation)
    for action in kept_answer.actions:
        if observation.lacks_reaction and not isinstance(action, React):
            continue
        if may_reply or not isinstance(action, Reply):
            yield action


NEEDS = DecisionNeeds(lambda *_: (), ask=_search_for_rivals_answer)

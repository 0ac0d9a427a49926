"""After a take-over, gives the answers that were left to the other installation and that it never gave."""

from bot.orchestrator.decide.late_lookups import find_earlier_answer
from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.needs import Answers, Asked, Asking, Needs
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Actions
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import Origin
from bot.record.observed import LATE, EarlierAnswer, ReadLate
from bot.record.payload import Received
from bot.state.feature_tables.standing_back import KEPT_ANSWERS, AnswerKept, KeptAnswer, stands_back
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import Duration, Index, Instant, IssueId


@kind("kept-answer-due")
class KeptAnswerDue(FeatureInbound):
    """The other installation has had time enough to answer the text at ``origin``."""

    item: IssueId
    origin: Origin


@kind("kept-answer-ended")
class KeptAnswerEnded(Fact):
    origin: Origin


class KeptAnswerWorker(FeatureWorker):
    """Offers each kept answer once in a term, oldest first."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch(KEPT_ANSWERS.of)
        context.watch(stands_back, changed)
        offered: set[tuple[Instant, Origin]] = set()
        while True:
            waiting = {(kept.written, origin) for origin, kept in self._list_kept()}
            if not waiting - offered:
                await changed.wait()
                continue
            written, origin = min(waiting - offered)
            if context.now < written + LATE:
                await changed.wait(Instant(written + LATE))
                continue
            cause = f"kept-answer:{context.state.applied}"
            await context.propose(Received(KeptAnswerDue(origin.item, origin)), cause)
            await context.decided(cause)
            if not stands_back(context.state):
                offered.add((written, origin))

    def _list_kept(self) -> list[tuple[Origin, KeptAnswer]]:
        state = self._context.state
        return [] if stands_back(state) else [*KEPT_ANSWERS.of(state).items()]


async def _ask_for_reactions(asked: Asked, asking: Asking) -> Answers:
    if not isinstance(asked.inbound, KeptAnswerDue):
        return (), ()
    origin = asked.inbound.origin
    return (ReadLate(origin, Duration(0), await find_earlier_answer(origin, asked, asking)),), ()


def give_kept_answer(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, KeptAnswerDue) or stands_back(situation.known):
        return NOTHING
    kept = KEPT_ANSWERS.of(situation.known).get(inbound.origin)
    seen = situation.observed.details.get(ReadLate)
    if kept is None or seen is None:
        return NOTHING
    actions = tuple(kept.actions) if seen.earlier is EarlierAnswer.NONE else ()
    return Decision((KeptAnswerEnded(inbound.origin),), actions)


def _keep_answer(branch: State, fact: AnswerKept, index: Index, now: Instant) -> None:
    earlier = KEPT_ANSWERS.of(branch).get(fact.origin)
    actions = Actions(*earlier.actions, *fact.actions) if earlier else fact.actions
    KEPT_ANSWERS.put(branch, fact.origin, KeptAnswer(fact.written, actions), index)


def _drop_answer(branch: State, fact: KeptAnswerEnded, index: Index, now: Instant) -> None:
    KEPT_ANSWERS.drop(branch, fact.origin, index)


NEEDS = Needs(lambda *_: (), ask=_ask_for_reactions)
FOLDS = (Fold(AnswerKept, _keep_answer), Fold(KeptAnswerEnded, _drop_answer))
SENTENCES = (
    LogDescription(AnswerKept, lambda *_: "the answer is left to another installation"),
    LogDescription(
        KeptAnswerDue,
        lambda due, log: f"another installation was to answer a command in {log.item(due.item)}",
    ),
    LogDescription(
        KeptAnswerEnded, lambda *_: "the answer is no longer left to another installation"
    ),
)

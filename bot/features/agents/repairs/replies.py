"""Settles the remarks that an agent has answered with words alone, and posts its reply where they were made. Pure."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, Instant, IssueId, TextId
from bot.features.agents.claims.facts import ClaimRenewed, ClaimStaged
from bot.features.agents.claims.of_repairs.facts import RepairNoted, RepairsRecounted
from bot.features.agents.claims.of_repairs.second_run import doubt_failures
from bot.features.agents.repairs.feedback_comments import PostFeedback
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, Reply
from bot.record.clients import FEEDBACK_REASONS
from bot.record.kind import Fact, kind
from bot.record.message import Message
from bot.record.text import Span
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import CLAIMS, ClaimStage
from bot.state.feature_tables.repairs import Request, get_repair_state
from bot.state.model import State
from bot.state.visibility import may_show_code
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)

_WHOLE_TEXT_CHARS = 65_536


@kind("reply-posted")
class ReplyPosted(Message):
    """The comment that quotes what ``agent`` answered to feedback on its work for ``item``."""

    item: IssueId
    agent: str
    text: TextId

    def render(self, audience: Audience) -> str:
        is_visible = audience.can_see_item(self.item)
        words = audience.words(self.text) if is_visible else None
        return TEXTS[audience.language].reply(
            agent=self.agent,
            issue=audience.render_item_link(self.item) if is_visible else "",
            lines=(words or "").splitlines(),
        )


def settle_feedback(issue: IssueId, pull: IssueId, state: State, now: Instant) -> Iterator[Fact]:
    """Yield the facts that end the remarks with which the repair of ``pull`` began, and put ``issue`` into review.

    Words settle no failed check and no conflict. The repair counts as a failed one if such a cause is left, or if
    an agent has asked, since two agents could otherwise talk for ever.
    """
    repair = get_repair_state(pull, state)
    feedback_items = _list_handed_feedback(pull, state)
    settled_keys = {feedback.key for feedback in feedback_items}
    repair = replace(
        repair,
        requests=tuple(request for request in repair.requests if request.key not in settled_keys),
        handed=tuple(key for key in repair.handed if key not in settled_keys),
        excusable_after=None,
    )
    if not (repair.handed or any(feedback.by_agent for feedback in feedback_items)):
        repair = replace(repair, attempts=max(0, repair.attempts - 1))
        yield RepairsRecounted(issue, max(0, AGENT_RUNS.of(state)[issue].used.repairs - 1))
    yield from doubt_failures(issue, state, now)
    yield RepairNoted(pull, repair)
    yield ClaimRenewed(issue, HOUR)
    yield ClaimStaged(issue, ClaimStage.IN_REVIEW, pull)


def post_reply(issue: IssueId, agent: str, text: TextId, state: State) -> Decision:
    """Post the reply once in each thread in which feedback of the running repair of ``issue`` was made."""
    run = AGENT_RUNS.of(state).get(issue)
    claim = CLAIMS.of(state).get(issue)
    pull = (claim.pull if claim else None) or (run.pull if run else None)
    if pull is None:
        return EMPTY_DECISION
    feedback_items = _list_handed_feedback(pull, state)
    threads = [choose_reply_thread(feedback.thread, pull, state) for feedback in feedback_items] or [pull]
    places = [feedback.wish.place for feedback in feedback_items if feedback.wish and feedback.wish.place]
    actions: dict[IssueId, Action] = {thread: Reply(thread, (ReplyPosted(issue, agent, text),)) for thread in threads}
    if len(places) == threads.count(pull) == 1:  # A reply to several remarks belongs to none of their lines.
        actions[pull] = PostFeedback(pull, agent, Span(text, 0, _WHOLE_TEXT_CHARS), places[0], is_reply=True)
    return Decision((), tuple(actions.values()))


def _list_handed_feedback(pull: IssueId, state: State) -> list[Request]:
    repair = get_repair_state(pull, state)
    return [request for request in repair.requests if request.key in repair.handed and request.flaw in FEEDBACK_REASONS]


def choose_reply_thread(thread: IssueId | None, pull: IssueId, state: State) -> IssueId:
    """Return the ``thread`` of feedback, unless its readers may not see the code of ``pull``."""
    return thread if thread and thread in state.items and may_show_code(state, pull.repo, thread.repo) else pull

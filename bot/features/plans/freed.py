"""Posts one comment when an issue or pull request is unblocked, where ``notify_when_free`` is on.

The log records which items wait. So, whichever replica leads, only items that waited while it was on get a comment.
"""

from bot.orchestrator.inputs import adoption, reply_limit
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription
from bot.record.action import Reply
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.message import Message
from bot.record.policy import LOGIN_PATTERN
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.feature_tables.silence import get_silence_end
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.repo_settings import should_notify_when_unblocked
from bot.state.tables import FeatureTable, prefer_new_item_row
from bot.text.templates import Markdown, Texts
from bot.vocabulary import Index, Instant, IssueId
from bot.work.reasons import Status
from bot.work.references import is_text_waived
from bot.work.status import Work

TEXTS = Texts(__file__)
WAITING = FeatureTable("waiting-items", IssueId, tuple[IssueId, ...], carried=prefer_new_item_row)


@kind("wait-seen")
class WaitSeen(FeatureInbound):
    """The blockers of ``item`` changed to ``waits``. ``free``: it is open and unblocked, so people are notified."""

    item: IssueId
    waits: tuple[IssueId, ...]
    free: bool = False


@kind("wait-noted")
class WaitNoted(Fact):
    item: IssueId
    waits: tuple[IssueId, ...]


@kind("freed-told")
class FreedNotice(Message):
    item: IssueId


def due(item: IssueId, audience: Audience) -> WaitSeen | None:
    state = audience.state
    work = audience.work
    wanted = should_notify_when_unblocked(state, state.repositories[item.repo].snapshot)
    wanted = wanted and work.is_open(item)
    waits = _awaited(item, work) if wanted else ()
    waited = WAITING.of(state).get(item, ())
    if waits == waited:
        return None
    hidden = any(one not in state.items or not work.sees(one.repo) for one in waited)
    free = wanted and not waits and not hidden and work.get_status(item) is not Status.ON_HOLD
    return WaitSeen(item, waits, free)


def _awaited(item: IssueId, work: Work) -> tuple[IssueId, ...]:
    """The items that ``item`` waits for. A pull request waits as long as its check does.

    The item itself stands for its unresolved references.
    """
    is_pull = work.state.items[item].is_open_pull
    needed = (
        (one for one, _ in work.find_merge_dependencies(item))
        if is_pull
        else work.find_blockers(item)
    )
    awaited = {dependency.item for dependency in needed if work.is_blocked_by(item, dependency)}
    references = (
        work.list_unresolved_merge_references(item)
        if is_pull
        else work.list_unresolved_references(item)
    )
    if not all(is_text_waived(item, reference.origin, work.state) for reference in references):
        awaited.add(item)
    if (
        work.has_unreachable_merge_blocker(item)
        if is_pull
        else work.list_unreachable_blockers(item)
    ):
        awaited.add(item)
    return tuple(sorted(awaited))


def noted(inbound: Inbound, situation: Situation) -> Decision:
    state = situation.known
    if not isinstance(inbound, WaitSeen) or (item := inbound.item) not in state.items:
        return EMPTY_DECISION
    if inbound.waits == WAITING.of(state).get(item, ()):
        return EMPTY_DECISION
    may_write = (
        adoption.is_adopted(item.repo, state) and get_silence_end(item, state) <= situation.now
    )
    tells = inbound.free and may_write and reply_limit.has_room_for_reply(item, situation)
    replies = (Reply(item, (FreedNotice(item),)),) if tells else ()
    return Decision((WaitNoted(item, inbound.waits),), replies)


def _fold(branch: State, fact: WaitNoted, index: Index, now: Instant) -> None:
    if fact.waits:
        WAITING.put(branch, fact.item, fact.waits, index)
    else:
        WAITING.drop(branch, fact.item, index)


def _render(message: FreedNotice, audience: Audience) -> str:
    """The notice. It mentions the assignees, else the author, so that GitHub notifies them."""
    known = audience.state.items.get(message.item)
    author = () if known is None or known.author.bot else (known.author.login,)
    logins = get_stored_marks(message.item, audience.state).marks.assignees or author
    people = (one for one in logins if LOGIN_PATTERN.fullmatch(one) and not one.endswith("]"))
    return TEXTS[audience.language].freed(
        people=Markdown(" ").join(Markdown(f"@{one}") for one in people),
        pull=known is not None and known.is_open_pull,
    )


def _change(one: WaitSeen | WaitNoted) -> str:
    return "waits" if one.waits else "waits no longer"


FOLD = Fold(WaitNoted, _fold)
WORDING = MessageRenderer(FreedNotice, _render)
SENTENCES = (
    LogDescription(
        WaitSeen, lambda one, log: f"ecos found that {log.format_item(one.item)} {_change(one)}"
    ),
    LogDescription(WaitNoted, lambda one, log: f"{log.format_item(one.item)} {_change(one)}"),
)

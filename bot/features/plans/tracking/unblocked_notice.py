"""Posts one comment when an issue or pull request is unblocked, where ``notify_when_free`` is on.

The log records which items wait. So, whichever replica leads, only items that waited while it was on get a comment.
"""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.inputs import adoption, reply_limit
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Reply
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.message import Message
from bot.record.policy import LOGIN_PATTERN
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State
from bot.state.repo_settings import should_notify_when_unblocked
from bot.state.tables import FeatureTable, prefer_new_item_row
from bot.text.templates import Markdown, MessageTemplates
from bot.work.merge_dependencies import (
    find_merge_dependencies,
    has_merge_blocker_in_unreachable_repo,
    list_unresolved_merge_blocker_references,
)
from bot.work.reasons import WorkStatus
from bot.work.references import are_unresolved_references_in_text_waived
from bot.work.status import WorkModel

TEXTS = MessageTemplates(__file__)
WAITING_ITEMS = FeatureTable("waiting-items", IssueId, tuple[IssueId, ...], carried=prefer_new_item_row)
"""The blockers of each item that waits."""


@kind("wait-seen")
class WaitSeen(FeatureInbound):
    """The inbound that reports that the blockers of ``item`` have changed."""

    item: IssueId
    waits: tuple[IssueId, ...]
    """The blockers that the item has now."""
    free: bool = False
    """Whether the item is open and unblocked, so that people are notified."""

    def describe(self, log: LogFormatter) -> str:
        return f"ecos found that {log.format_item(self.item)} {_describe_waiting(self)}"


@kind("wait-noted")
class WaitNoted(Fact):
    """The fact that ``item`` now waits for the items in ``waits``, or for nothing if that is empty."""

    item: IssueId
    waits: tuple[IssueId, ...]

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.waits:
            WAITING_ITEMS.put(branch, self.item, self.waits, index)
        else:
            WAITING_ITEMS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} {_describe_waiting(self)}"


@kind("freed-told")
class FreedNotice(Message):
    """The comment that tells people that ``item`` is no longer blocked."""

    item: IssueId

    def render(self, audience: Audience) -> str:
        """Render the notice that an item is unblocked. It mentions the assignees, or else the author, to
        notify them.
        """
        snapshot = audience.state.items.get(self.item)
        author = () if snapshot is None or snapshot.author.bot else (snapshot.author.login,)
        logins = get_stored_marks(self.item, audience.state).marks.assignees or author
        people = (login for login in logins if LOGIN_PATTERN.fullmatch(login) and not login.endswith("]"))
        return TEXTS[audience.language].freed(
            people=Markdown(" ").join(Markdown(f"@{login}") for login in people),
            pull=snapshot is not None and snapshot.is_open_pull,
        )


def detect_blocker_change(item: IssueId, audience: Audience) -> WaitSeen | None:
    """Return the inbound to log if the blockers of ``item`` differ from the recorded ones, or else ``None``."""
    state = audience.state
    work = audience.work
    should_notify = should_notify_when_unblocked(state, state.repositories[item.repo].snapshot)
    should_notify = should_notify and work.is_open(item)
    blockers = _list_blockers(item, work) if should_notify else ()
    recorded_blockers = WAITING_ITEMS.of(state).get(item, ())
    if blockers == recorded_blockers:
        return None
    has_hidden_blocker = any(blocker not in state.items or not work.sees(blocker.repo) for blocker in recorded_blockers)
    is_unblocked = (
        should_notify
        and not blockers
        and not has_hidden_blocker
        and (work.get_status(item) is not WorkStatus.ON_HOLD or work.is_manual_step_due(item))
    )
    return WaitSeen(item, blockers, is_unblocked)


def _list_blockers(item: IssueId, work: WorkModel) -> tuple[IssueId, ...]:
    """Return the items that ``item`` waits for. A pull request waits as long as its check does.

    The item itself is in the result if it has unresolved references or lost blockers.
    """
    is_pull = work.state.items[item].is_open_pull
    dependencies = (
        (dependency for dependency, _ in find_merge_dependencies(item, work)) if is_pull else work.find_blockers(item)
    )
    blockers = {dependency.item for dependency in dependencies if work.is_blocked_by(item, dependency)}
    references = (
        list_unresolved_merge_blocker_references(item, work)
        if is_pull
        else work.list_unresolved_blocker_references(item)
    )
    if not all(
        are_unresolved_references_in_text_waived(item, reference.origin, work.state) for reference in references
    ):
        blockers.add(item)
    if has_merge_blocker_in_unreachable_repo(item, work) if is_pull else work.list_blockers_in_unreachable_repos(item):
        blockers.add(item)
    return tuple(sorted(blockers))


def record_blocker_change(inbound: Inbound, situation: Situation) -> Decision:
    """Record the new blockers of an item, and post the notice if it is unblocked now and ecos may write there."""
    state = situation.known
    if not isinstance(inbound, WaitSeen) or (item := inbound.item) not in state.items:
        return EMPTY_DECISION
    if inbound.waits == WAITING_ITEMS.of(state).get(item, ()):
        return EMPTY_DECISION
    may_write = adoption.is_adopted(item.repo, state) and get_silence_end(item, state) <= situation.now
    should_notify = inbound.free and may_write and reply_limit.has_room_for_reply(item, situation)
    replies = (Reply(item, (FreedNotice(item),)),) if should_notify else ()
    return Decision((WaitNoted(item, inbound.waits),), replies)


def _describe_waiting(change: WaitSeen | WaitNoted) -> str:
    return "waits" if change.waits else "waits no longer"

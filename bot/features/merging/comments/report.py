"""Fetches the comments on the work of a plan or a pull request, and reports what has reached no agent."""

from collections.abc import Iterator, Sequence
from functools import partial

from bot.api.comments import get_comment_id, has_words_of_person
from bot.errors import Outage
from bot.features.merging.comments.rule import (
    ThreadComment,
    ThreadKind,
    list_missed_recipients,
    list_standing_comments,
)
from bot.features.merging.comments.threads import Thread, list_threads
from bot.features.merging.remote_repository import find_remote_repository
from bot.frozen import dataclass
from bot.github.changes import Review
from bot.github.feedback import LIST_UNAVAILABLE, FeedbackReader, LineComment
from bot.github.objects import Comment, to_actor, to_instant
from bot.github.own.agent_mark import has_agent_mark
from bot.github.read_round import ReadRound
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import Verdict
from bot.state.feature_tables.comment_receipts import map_delivered_versions
from bot.state.feature_tables.repairs import REMARK_REASONS, list_open_repair_requests, takes_remarks
from bot.state.model import State
from bot.text.hidden_text import strip_hidden_text
from bot.text.images import list_image_addresses
from bot.vocabulary import CommentId, Index, IssueId, IssueRef

MAX_SHOWN_CHARS = 2_000


@dataclass(frozen=True, slots=True)
class JudgedComment:
    """A comment of a person with rights, and what has become of it."""

    thread: IssueId
    id: CommentId
    login: str
    text: str
    is_unanswered: bool
    is_sent: bool
    """Whether an agent works on it, or a repair that will get it is due."""
    send_to: tuple[IssueId, ...]
    """The items whose agents lack it. Sending it to one of them is enough."""
    first_read_by: Index | None
    """The token of the first attempt that had it."""
    images: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class CommentReport:
    comments: tuple[JudgedComment, ...] = ()
    unread: tuple[IssueId, ...] = ()
    """The items of which ecos could not read all comments."""

    @property
    def unanswered(self) -> list[JudgedComment]:
        return [comment for comment in self.comments if comment.is_unanswered]


async def fetch_comment_report(item: IssueId, audience: Audience, reads: ReadRound) -> CommentReport:
    """Judge the comments on the work of ``item``. Raises Outage."""
    state = audience.state
    threads = list_threads(item, audience)
    fetched: dict[IssueId, tuple[list[ThreadComment], bool]] = {}

    async def fetch_thread(thread: Thread) -> None:
        fetched[thread.item] = await _fetch_comments(thread, state, reads)

    await reads.read_ahead([partial(fetch_thread, thread) for thread in threads])
    judged: list[JudgedComment] = []
    for thread in threads:
        if thread.item not in fetched:  # A read ahead hides an outage.
            await fetch_thread(thread)
        comments, _ = fetched[thread.item]
        judged += _judge_comments(await _keep_standing_words(comments, thread, state, reads), thread, state)
    unread = (thread for thread, (_, is_complete) in fetched.items() if not is_complete)
    return CommentReport(tuple(judged), tuple(sorted(unread)))


async def _fetch_comments(thread: Thread, state: State, reads: ReadRound) -> tuple[list[ThreadComment], bool]:
    """Fetch what is neither resolved nor dismissed, oldest first, and whether that is all. Raises Outage."""
    remote = find_remote_repository(thread.item.repo, state, reads)
    if remote is None:
        return [], False
    feedback = FeedbackReader(reads, remote.installation, IssueRef(remote.name, thread.item.number), {})
    texts: list[Comment | Review] = [*await feedback.fetch_comments()]
    if thread.kind is ThreadKind.PULL:
        texts += await feedback.fetch_unresolved_line_comments()
        texts += (review for review in await feedback.fetch_reviews() if review.verdict is not Verdict.DISMISSED)
        if LIST_UNAVAILABLE in feedback.missing.values():
            raise Outage(f"GitHub does not list the comments of {feedback.ref} at present")
    comments = (
        ThreadComment(
            id=get_comment_id(text),
            by=to_actor(text.user),
            at=to_instant(written_at),
            body=text.body or "",
            has_words=has_words_of_person(text.body or "", state),
            is_agent_report=has_agent_mark(text.body or ""),
            approves=isinstance(text, Review) and text.verdict is Verdict.APPROVED,
            line_thread=(text.in_reply_to_id or text.id) if isinstance(text, LineComment) else 0,
        )
        for text in texts
        if (written_at := text.submitted_at if isinstance(text, Review) else text.updated_at)
    )
    return sorted(comments, key=lambda comment: comment.at), feedback.missing.keys() <= {"resolved_comments"}


async def _keep_standing_words(
    comments: Sequence[ThreadComment], thread: Thread, state: State, reads: ReadRound
) -> list[ThreadComment]:
    """Return what people with triage rights have said, and not withdrawn. Raises Outage."""
    remote = find_remote_repository(thread.item.repo, state, reads)
    author = state.items[thread.item].author if _is_pull_without_runner(thread) else None
    writers = dict.fromkeys(comment.by for comment in comments if comment.has_words or author)
    with_rights = {writer for writer in writers if remote and await remote.may_triage(writer)}
    heard = (comment for comment in comments if comment.by in with_rights or comment.by == author)
    return [comment for comment in list_standing_comments(heard, author) if comment.by in with_rights]


def _is_pull_without_runner(thread: Thread) -> bool:
    return thread.kind is ThreadKind.PULL and not thread.recipients


def _judge_comments(comments: Sequence[ThreadComment], thread: Thread, state: State) -> Iterator[JudgedComment]:
    deliveries = [map_delivered_versions(recipient.issue, state) for recipient in thread.recipients]
    for comment in comments:
        missed = list_missed_recipients(comment, thread.kind, thread.recipients)
        is_sent = any(recipient.will_get(comment) for recipient in missed)
        send_to = tuple(dict.fromkeys(recipient.address for recipient in missed if recipient.address))
        if thread.kind is ThreadKind.PULL:
            send_to = (thread.item,) if takes_remarks(thread.item, state) else ()
        if _is_pull_without_runner(thread):
            is_sent = any(request.flaw in REMARK_REASONS for request in list_open_repair_requests(thread.item, state))
        version = comment.version
        tokens = (attempt.token for delivered in deliveries for attempt in delivered.get(version, ()))
        text = strip_hidden_text(comment.body).strip()
        yield JudgedComment(
            thread=thread.item,
            id=comment.id,
            login=comment.by.login,
            text=text if len(text) <= MAX_SHOWN_CHARS else f"{text[:MAX_SHOWN_CHARS]}…",
            is_unanswered=bool(missed) or _is_pull_without_runner(thread),
            is_sent=is_sent,
            send_to=send_to,
            first_read_by=min(tokens, default=None),
            images=tuple(list_image_addresses(comment.body)) if thread.recipients else (),
        )

"""Reports which comments on the work of a plan or a pull request have reached no agent."""

import re
from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from bot.api.feedback import is_addressed
from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, Relation, RepoId
from bot.features.pulls.merging.comments.fetching import ThreadFetcher
from bot.features.pulls.merging.comments.rule import (
    Recipient,
    ThreadComment,
    ThreadKind,
    list_missed_recipients,
    list_standing_comments,
)
from bot.features.pulls.merging.comments.threads import Thread, list_threads
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.github.shared_reads import SharedReads
from bot.orchestrator.say.audience import Audience
from bot.record.clients import FEEDBACK_REASONS
from bot.record.link import Origin
from bot.state.feature_tables.comment_receipts import map_delivered_versions
from bot.state.feature_tables.repair_causes import list_open_repair_requests, takes_feedback
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.model import State
from bot.text.hidden_text import strip_hidden_text
from bot.text.images import list_image_addresses
from bot.work.repairs import ignores_feedback

MAX_SHOWN_CHARS = 2_000
_SENTENCE_BREAK = re.compile(r"[.!?;]\s|\n")


class JudgedComment(Record):
    """A comment of a person with rights, and what has become of it."""

    thread: IssueId
    id: CommentId
    login: str
    at: Instant
    text: str
    is_unanswered: bool
    is_sent: bool
    """Whether an agent works on it, or a repair that will get it is due."""
    send_to: tuple[IssueId, ...]
    """The items whose agents lack it. Sending it to one of them is enough."""
    first_read_by: tuple[Index, ...]
    """The token of the first attempt that had it. For a comment on a plan, each issue has its own."""
    images: tuple[str, ...]


class CommentReport(Record):
    comments: tuple[JudgedComment, ...] = ()
    unread: tuple[IssueId, ...] = ()
    """The items of which ecos could not read all comments."""

    @property
    def unanswered(self) -> list[JudgedComment]:
        return [comment for comment in self.comments if comment.is_unanswered]


async def fetch_comment_report(
    item: IssueId, audience: Audience, reads: SharedReads, unreadable: Collection[RepoId] = ()
) -> CommentReport:
    """Judge the comments on the work of ``item``, without that in ``unreadable``. Raises Outage."""
    state = audience.state
    threads = [
        thread for thread in list_threads(item, audience) if thread.item == item or thread.item.repo not in unreadable
    ]
    fetcher = ThreadFetcher(state, audience.words, reads)
    await fetcher.fetch_threads(threads)
    judged: list[JudgedComment] = []
    for thread in threads:
        standing = await _keep_standing_words(fetcher.comments[thread.item], thread, state, reads)
        judged += _judge_comments(standing, thread, state)
    return CommentReport(tuple(judged), tuple(sorted(fetcher.incomplete)))


async def _keep_standing_words(
    comments: Sequence[ThreadComment], thread: Thread, state: State, reads: SharedReads
) -> list[ThreadComment]:
    """Return what people with triage access have said, and not withdrawn. Raises Outage."""
    remote = find_remote_repository(thread.item.repo, state, reads)
    author = state.items[thread.item].author if _is_pull_without_runner(thread) else None
    writers = dict.fromkeys(comment.by for comment in comments if comment.has_words or author)
    with_rights = {writer for writer in writers if remote and await remote.may_triage(writer)}
    heard = (comment for comment in comments if comment.by in with_rights or comment.by == author)
    return [
        comment
        for comment in list_standing_comments(heard, author)
        if comment.by in with_rights
        if not (comment.by == author and _only_states_dependency(comment, thread.item, state))
    ]


def _only_states_dependency(comment: ThreadComment, pull: IssueId, state: State) -> bool:
    """Return whether ``comment`` on a person's ``pull`` is one sentence, which has become a confirmed dependency."""
    statement = state.statements.get(Origin(pull, comment.id))
    if statement is None or statement.written_at < comment.at:  # ecos has not read this version yet.
        return False
    if not is_persons_pull(pull, state) or _SENTENCE_BREAK.search(comment.body.strip()):
        return False
    links = (
        evidence.guess.make_link(pull, evidence.link.target) if evidence.guess else evidence.link
        for evidence in statement.evidence
    )
    return any(
        link.relation is Relation.DEPENDS_ON and link in state.links and state.links[link].is_confirmed
        for link in links
    )


def _is_pull_without_runner(thread: Thread) -> bool:
    return thread.kind is ThreadKind.PULL and not thread.recipients


class _Wait(NamedTuple):
    """Words of a comment that have yet to reach an agent."""

    is_sent: bool
    send_to: Sequence[IssueId]


def _list_waits(comment: ThreadComment, thread: Thread, state: State) -> Iterator[_Wait]:
    """Yield what is unanswered of ``comment``: its words for the thread, and its remarks that have made no request."""
    pull_address = [thread.item] if thread.kind is ThreadKind.PULL and takes_feedback(thread.item, state) else []
    if _is_pull_without_runner(thread):
        requests = list_open_repair_requests(thread.item, state)
        yield _Wait(any(request.flaw in FEEDBACK_REASONS for request in requests), pull_address)
        return
    if comment.is_for_thread and (missed := list_missed_recipients(comment, thread.kind, thread.recipients)):
        wait = _wait_for_any(missed, comment)
        yield wait._replace(send_to=pull_address) if thread.kind is ThreadKind.PULL else wait
    for addressee in comment.addressees:
        named = [recipient for recipient in thread.recipients if is_addressed(recipient.issue, addressee, state)]
        if not any(comment.version in recipient.delivered for recipient in named):
            yield _wait_for_any(named, comment)


def _wait_for_any(recipients: Sequence[Recipient], comment: ThreadComment) -> _Wait:
    return _Wait(
        is_sent=any(recipient.will_get(comment) for recipient in recipients),
        send_to=[recipient.address for recipient in recipients if recipient.address],
    )


def _judge_comments(comments: Sequence[ThreadComment], thread: Thread, state: State) -> Iterator[JudgedComment]:
    pushed_commits = [map_delivered_versions(recipient.issue, state) for recipient in thread.recipients]
    for comment in comments:
        waits = [*_list_waits(comment, thread, state)]
        is_sent = bool(waits) and all(wait.is_sent for wait in waits)
        addresses = dict.fromkeys(item for wait in waits for item in wait.send_to)
        send_to = tuple(item for item in addresses if not ignores_feedback(item, state))
        version = comment.version
        tokens = sorted(delivered[version][0].token for delivered in pushed_commits if version in delivered)
        text = strip_hidden_text(comment.body).strip()
        yield JudgedComment(
            thread=thread.item,
            id=comment.id,
            login=comment.by.login,
            at=comment.at,
            text=text if len(text) <= MAX_SHOWN_CHARS else f"{text[:MAX_SHOWN_CHARS]}…",
            is_unanswered=bool(waits),
            is_sent=is_sent,
            send_to=send_to,
            first_read_by=tuple(tokens if thread.kind is ThreadKind.PLAN else tokens[:1]),
            images=tuple(list_image_addresses(comment.body)) if thread.recipients else (),
        )

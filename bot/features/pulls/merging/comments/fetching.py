"""Fetches the comments of many threads with few requests."""

from collections.abc import Iterable, Sequence
from datetime import UTC, datetime
from functools import partial

from bot.api.comments import get_comment_id, has_words_of_person, is_by_person
from bot.api.feedback import find_addressee, list_unrecorded_feedback
from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId, IssueRef, RepoId
from bot.features.pulls.merging.comments.rule import ThreadComment, ThreadKind
from bot.features.pulls.merging.comments.threads import Thread
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.github.changes import ListEndpoint, Review
from bot.github.feedback import LIST_UNAVAILABLE, MAX_PAGES, FeedbackReader, LineComment
from bot.github.objects import Comment, to_actor, to_instant
from bot.github.own.agent_mark import has_agent_mark
from bot.github.shared_reads import SharedReads
from bot.orchestrator.inputs.correction import get_recorded_mistakes
from bot.record.link import Origin
from bot.record.snapshots import ReviewStance
from bot.record.text import TextLookup
from bot.state.feature_tables.commands_run import have_commands_run
from bot.state.model import State


class _RepositoryComment(Comment):
    issue_url: str = ""


class ThreadFetcher:
    """Fetches what is neither resolved nor dismissed, once."""

    def __init__(self, state: State, get_text: TextLookup, reads: SharedReads) -> None:
        self.comments: dict[IssueId, list[ThreadComment]] = {}
        """The oldest first."""
        self.incomplete = set[IssueId]()
        self._state = state
        self._get_text = get_text
        self._reads = reads
        self._listed: dict[IssueId, list[Comment]] = {}

    async def fetch_threads(self, threads: Sequence[Thread]) -> None:
        """Fill ``comments``. Raises Outage if GitHub does not list those of a pull request."""
        by_repo: dict[RepoId, list[IssueId]] = {}
        for thread in threads:
            by_repo.setdefault(thread.item.repo, []).append(thread.item)
        crowded = (items for items in by_repo.values() if len(items) > MAX_PAGES)
        await self._reads.read_ahead([partial(self._list_repository, items) for items in crowded])
        await self._reads.read_ahead([partial(self._fetch_thread, thread) for thread in threads])
        for thread in threads:
            if thread.item not in self.comments:  # A read ahead hides an outage.
                await self._fetch_thread(thread)

    def _open_reader(self, item: IssueId) -> FeedbackReader | None:
        remote = find_remote_repository(item.repo, self._state, self._reads)
        if remote is None:
            return None
        return FeedbackReader(self._reads, remote.installation, IssueRef(remote.name, item.number), {})

    async def _list_repository(self, items: Sequence[IssueId]) -> None:
        """Take the comments of ``items`` from the list of their repository, unless that is too long."""
        if (reader := self._open_reader(items[0])) is None:
            return
        since_seconds = min(self._state.items[item].created_at for item in items) // 1_000 - 1
        query = (("since", f"{datetime.fromtimestamp(max(since_seconds, 0), UTC):%Y-%m-%dT%H:%M:%SZ}"),)
        listed = await reader.fetch_list(
            ListEndpoint("comments", "issues/comments", _RepositoryComment, query, size=100)
        )
        if not reader.missing:
            for item in items:
                self._listed[item] = [comment for comment in listed if comment.issue_url.endswith(f"/{item.number}")]

    async def _fetch_thread(self, thread: Thread) -> None:
        item = thread.item
        reader = self._open_reader(item)
        texts: list[Comment | Review] = []
        if reader:
            texts += self._listed[item] if item in self._listed else await reader.fetch_comments()
        if reader and thread.kind is ThreadKind.PULL:
            texts += await reader.fetch_unresolved_line_comments()
            texts += (review for review in await reader.fetch_reviews() if review.stance is not ReviewStance.DISMISSED)
            if LIST_UNAVAILABLE in reader.missing.values():
                raise Outage(f"GitHub does not list the comments of {reader.ref} at present")
        if reader is None or reader.missing.keys() - {"resolved_comments"}:
            self.incomplete.add(item)
        self.comments[item] = _read_comments(texts, thread, self._state, self._get_text)


def _read_comments(
    texts: Iterable[Comment | Review], thread: Thread, state: State, get_text: TextLookup
) -> list[ThreadComment]:
    # On a plan, the words of a command are feedback, which has its own record.
    counts_feedback = bool(thread.recipients) and thread.kind is not ThreadKind.PLAN
    comments = []
    for text in texts:
        written_at = text.submitted_at if isinstance(text, Review) else text.updated_at
        if not written_at:
            continue
        body = text.body or ""
        has_own_words = has_words_of_person(
            body, thread.item, state, counts_feedback=counts_feedback, counts_thanks=False
        )
        addressees = [
            addressee
            for addressee in _list_addressees_without_request(text, thread.item, state, get_text)
            # No agent could answer feedback on work that is not an agent's.
            if thread.recipients or addressee != thread.item
        ]
        comment = ThreadComment(
            id=get_comment_id(text),
            by=to_actor(text.user),
            at=to_instant(written_at),
            body=body,
            has_words=has_own_words or bool(addressees),
            is_agent_report=has_agent_mark(body),
            approves=isinstance(text, Review) and text.stance is ReviewStance.APPROVED,
            line_thread=(text.in_reply_to_id or text.id) if isinstance(text, LineComment) else 0,
            review=_get_review_id(text),
            is_for_thread=has_own_words or thread.item in addressees,
            addressees=tuple(addressee for addressee in addressees if addressee != thread.item),
        )
        comments.append(comment)
    return sorted(comments, key=lambda comment: comment.at)


def _list_addressees_without_request(
    text: Comment | Review, thread: IssueId, state: State, get_text: TextLookup
) -> list[IssueId | None]:
    body = text.body or ""
    origin = Origin(thread, get_comment_id(text))
    is_unedited = not isinstance(text, Review) and text.updated_at == text.created_at  # A review does not say.
    # The words of a finished request are kept only with a runner's attempts, so they alone cannot tell.
    has_made_requests = is_unedited and have_commands_run(origin, state) and not get_recorded_mistakes(origin, state)
    if has_made_requests or not is_by_person(body):
        return []
    return [
        find_addressee(feedback, thread, state) for feedback in list_unrecorded_feedback(body, thread, state, get_text)
    ]


def _get_review_id(text: Comment | Review) -> int | None:
    if isinstance(text, LineComment):
        return text.pull_request_review_id
    return text.id if isinstance(text, Review) else None

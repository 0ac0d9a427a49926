"""Fetches and caches the unresolved comments that were written on the lines of pull requests on GitHub."""

from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from cachetools import FIFOCache

from bot.api.caller import Caller
from bot.api.comments import is_by_ecos, is_by_person, is_worth_reading
from bot.api.feedback import list_feedback
from bot.basics.vocabulary import IssueId, IssueRef
from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.page import BotParts
from bot.dashboard.review.feedback.rows import FeedbackRow
from bot.dashboard.review.feedback.unsent import Feedback, Line
from bot.dashboard.starting.buttons import act_as_operator
from bot.dashboard.threads import SharedTasks
from bot.features.agents.tools.answering import MAX_ANSWER_LENGTH
from bot.github.feedback import FeedbackReader, LineComment
from bot.github.files.patch_lines import MAX_CODE_LENGTH, list_patch_lines
from bot.github.objects import to_actor, to_instant
from bot.record.clients import AgentAttemptEnding
from bot.record.comment import CommentKind, make_comment_id
from bot.record.snapshots import GHOST
from bot.state.feature_tables.comment_receipts import map_delivered_versions, name_comment_version
from bot.state.feature_tables.replies import list_standing_replies
from bot.state.model import State
from bot.text.escape import unescape_github_text
from bot.work.pulls import list_issues_worked_on

MAX_CACHED_CHARS = 5_000_000
_ENTRY_CHARS = 1_000
"""What a cached pull request or comment counts besides its text and path."""
MAX_COMMENTS_PER_PULL = 100
CACHE_MS = 30_000
"""For this long GitHub is not asked again, unless ecos hears of a change of the pull request."""


@dataclass(frozen=True, slots=True)
class PullComments:
    rows: tuple[FeedbackRow, ...] = ()
    is_complete: bool = False
    version: object = None

    def count_chars(self) -> int:
        sizes = (_ENTRY_CHARS + len(row.path) + len(row.remark.text) for row in self.rows)
        return _ENTRY_CHARS + sum(sizes)


class CommentFetcher:
    """Keeps the comments of pull requests as last fetched. It checks no rights of viewers."""

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._cache = FIFOCache[IssueId, PullComments](MAX_CACHED_CHARS, PullComments.count_chars)
        self._shared_tasks = SharedTasks[None](max_concurrent=4)

    def get_comments(self, pull: IssueId) -> PullComments:
        return self._cache.get(pull) or PullComments()

    async def refresh_comments(self, pull: IssueId) -> None:
        """Fetch the comments of ``pull`` if they may have changed. Raises Outage."""
        state = self._parts.state
        version = state.items.get(pull), state.head_commits.get(pull), self._parts.now() // CACHE_MS
        if self.get_comments(pull).version != version:
            await self._shared_tasks.run(pull, partial(self._fetch_comments, pull, version))

    async def _fetch_comments(self, pull: IssueId, version: object) -> None:
        state = self._parts.state
        repository = state.repositories.get(pull.repo)
        if repository is None or repository.installation is None:
            return
        ref = IssueRef(repository.snapshot.name, pull.number)
        reader = FeedbackReader(self._parts.calls.ports.github.send, repository.installation, ref, {})
        caller = await act_as_operator(self._parts)
        newest_first = [
            comment
            for comment in await reader.fetch_unresolved_line_comments()
            if _has_words(comment, pull, state) or _find_posted_reply(comment, pull, caller)
        ]
        shown = sorted(newest_first[:MAX_COMMENTS_PER_PULL], key=lambda comment: comment.id)
        rows = [await _describe_comment(comment, pull, ref, caller) for comment in shown]
        is_complete = "line_comments" not in reader.missing and len(shown) == len(newest_first)
        self._cache.pop(pull, None)
        with suppress(ValueError):  # larger than the whole cache
            self._cache[pull] = PullComments(tuple(rows), is_complete, version)


def _has_words(comment: LineComment, pull: IssueId, state: State) -> bool:
    """Return whether somebody says something in ``comment``, to whichever agent."""
    has_feedback = any(feedback.words for feedback in list_feedback(comment.body or "", pull, state))
    return is_worth_reading(comment, pull, state) or (has_feedback and not is_by_ecos(comment, state))


async def _describe_comment(comment: LineComment, pull: IssueId, ref: IssueRef, caller: Caller) -> FeedbackRow:
    author = to_actor(comment.user, GHOST)
    body = comment.body or ""
    attributed = await caller.attribute_comment(pull, body, author, to_instant(comment.created_at))
    by, words = _find_posted_reply(comment, pull, caller) or (author.login, body)
    text = reveal_hidden_characters(words).strip()
    if len(text) > MAX_ANSWER_LENGTH:
        text = f"{text[: MAX_ANSWER_LENGTH - 1]}…"
    line = _find_commented_line(comment)
    is_carried_out = _is_carried_out(comment, pull, caller.state)
    return FeedbackRow(
        kind="comment",
        remark=Feedback(f"{ref.repo}/{ref.number}", line=line, text=text, is_on_github=True),
        by=by,
        comment=comment.id,
        url=f"{caller.ports.pages}/{ref.repo}/pull/{ref.number}#discussion_r{comment.id}",
        path=comment.path,
        current_number=comment.line,
        is_outdated=line is not None and comment.line is None,
        may_pass_on=attributed.origin == "maintainer" and is_by_person(body) and not is_carried_out,
    )


def _is_carried_out(comment: LineComment, pull: IssueId, state: State) -> bool:
    """Return whether an agent has pushed work after it got ``comment``. After a mere reply, a person may insist."""
    version = name_comment_version(make_comment_id(CommentKind.REVIEW_COMMENT, comment.id), comment.body or "")
    return any(
        attempt.ending is AgentAttemptEnding.PULL_REQUEST
        for item in {pull, *list_issues_worked_on(pull, state, with_inferred=True)}
        for attempt in map_delivered_versions(item, state).get(version, ())
    )


def _find_posted_reply(comment: LineComment, pull: IssueId, caller: Caller) -> tuple[str, str] | None:
    """Return the agent and its words, if ``comment`` is the one in which ecos has quoted its reply."""
    state = caller.state
    if not is_by_ecos(comment, state):
        return None
    lines = unescape_github_text(comment.body or "").splitlines()
    quoted = [word for line in lines if line.startswith(">") for word in line[1:].split()]
    for reply in list_standing_replies(pull, state):
        words = caller.get_stored_text(reply.attempt.reply)
        if words and words.split() == quoted:
            return reply.attempt.profile, words
    return None


def _find_commented_line(comment: LineComment) -> Line | None:
    """Return the line as it was when the comment was written: GitHub's hunk ends with it."""
    hunk = [*list_patch_lines(comment.diff_hunk or "")]
    if comment.subject_type == "file" or not (hunk and comment.original_commit_id):
        return None
    last = hunk[-1]
    code = reveal_hidden_characters(last.code)[:MAX_CODE_LENGTH]
    return Line(comment.original_commit_id, comment.path, max(last.number, 1), last.on_base, code)

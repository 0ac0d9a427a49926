"""Gives a runner's agent the unanswered comments in full, and notes which comments its context has."""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Literal, NamedTuple, cast

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.comments import has_words_of_person
from bot.api.feedback import ThreadReader, has_words_for_thread
from bot.basics.vocabulary import CommentId, Instant, IssueId
from bot.features.agents.claims.comment_receipts import CommentsFetched
from bot.record.snapshots import Actor
from bot.runner_api.agent_tools import ContextEntry, ContextReport
from bot.runner_api.pull_rows import ReviewRow
from bot.state.feature_tables.accounts import find_booking
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import list_issues_closed_by
from bot.state.feature_tables.comment_receipts import (
    CommentReceipt,
    get_receipt,
    map_delivered_versions,
    name_comment_version,
    name_plan_feedback_version,
)
from bot.state.feature_tables.consent import RequestKind, WorkRequest, list_unnoted_requests, move_to_end_of_second
from bot.state.feature_tables.plan_feedback import PlanFeedback

MAX_UNANSWERED_CHARS = 30_000
"""Once unanswered comments take this much beside the context's size, further ones are shortened like all others."""

_ListName = Literal["comments", "reviews", "plan_comments"]
_LIST_NAMES: tuple[_ListName, ...] = ("comments", "reviews", "plan_comments")
_Entry = ContextEntry | ReviewRow


class _OfferedComment(NamedTuple):
    entry: _Entry
    version: str


class CommentHandover:
    """Follows people's comments through one call of ``context``. It does nothing unless the call is for a run."""

    def __init__(self, caller: Caller, item: IssueId) -> None:
        self.reader = ThreadReader(item, caller.get_stored_text)
        self._state = caller.state
        self._item = item
        self._run = AGENT_RUNS.of(self._state).get(item) if caller.grant.only == item else None
        self._offered_comments: dict[int, _OfferedComment] = {}
        """By the identity of the entry, since two comments can be alike."""
        self._requests: list[WorkRequest] = []

    def offer(self, entry: _Entry, comment: CommentId, body: str, thread: IssueId, *, is_plan: bool = False) -> None:
        """Note that ``entry`` stands for ``comment`` in ``thread``."""
        if self._run and has_words_of_person(body, thread, self._state, self.reader, counts_feedback=not is_plan):
            self._offered_comments[id(entry)] = _OfferedComment(entry, name_comment_version(comment, body))

    def note_author(
        self, text: str | None, thread: IssueId, author: Actor, written_at: Instant, edited_at: Instant | None
    ) -> None:
        """Note that the agent gets ``text`` from ``author``, since its runner may not work for them."""
        if self._run is None or self._run.is_scripted or not text or not text.strip():
            return
        has_words = partial(has_words_for_thread, text, thread, self._state, self.reader, counts_feedback=True)
        is_only_thanks = has_words(counts_thanks=True) and not has_words(counts_thanks=False)
        if not is_only_thanks:
            at = move_to_end_of_second(edited_at) if edited_at else written_at
            self._requests.append(WorkRequest(RequestKind.FEEDBACK, author, at, thread))

    def offer_plan_feedback(self, entry: _Entry, feedback: PlanFeedback) -> None:
        """Note that ``entry`` stands for ``feedback``."""
        if self._run:
            self._offered_comments[id(entry)] = _OfferedComment(entry, name_plan_feedback_version(feedback))

    @contextmanager
    def spare_unanswered(self, report: ContextReport) -> Iterator[None]:
        """Mark the comments that earlier work has not answered, and keep them out of ``report`` while it is cut."""
        room = MAX_UNANSWERED_CHARS
        spared: dict[_ListName, list[_Entry]] = {name: [] for name in _LIST_NAMES}
        for name in _LIST_NAMES:
            entries = _get_entries(report, name)
            for entry in self._list_unanswered(report, name):
                entry["unanswered"] = True
                if room > 0:
                    room -= len(str(entry))
                    spared[name].append(entry)
                    entries[:] = (other for other in entries if other is not entry)
        yield
        for name in _LIST_NAMES:
            _get_entries(report, name)[:0] = spared[name]

    async def record_receipt(self, report: ContextReport, calls: Calls) -> None:
        """Write into the log which comments ``report`` has in full, and who wrote them. Raises Outage."""
        if not (self._run and self._run.is_running):
            return
        attempt = self._run.attempts[-1]
        booking = find_booking(attempt.profile, attempt.token, self._state)
        if booking is None:
            return
        offered_comments = (offered for name in _LIST_NAMES for offered in self._list_offered_comments(report, name))
        versions = {offered.version for offered in offered_comments if not offered.entry.get("cut")}
        shortened = {offered.version for offered in self._offered_comments.values()} - versions
        earlier = get_receipt(self._item, attempt.token, self._state)
        is_known = versions.issubset(earlier.versions) and shortened.issubset((*earlier.versions, *earlier.shortened))
        receipt = CommentReceipt(attempt.token, tuple(sorted(versions)), tuple(sorted(shortened)))
        if booking.time:  # Its prompt is made. A runner that resumes the tests asks too.
            receipt = earlier
        if requests := list_unnoted_requests(self._item, self._requests, self._state):
            # The runner asks next whether these are allowed.
            await calls.submit_and_await_decision(CommentsFetched(self._item, receipt, requests))
        elif not (booking.time or is_known):
            await calls.submit(f"call:{calls.salt().hex()}", CommentsFetched(self._item, receipt), ())

    def _list_offered_comments(self, report: ContextReport, name: _ListName) -> list[_OfferedComment]:
        return [offered for entry in _get_entries(report, name) if (offered := self._offered_comments.get(id(entry)))]

    def _list_unanswered(self, report: ContextReport, name: _ListName) -> list[_Entry]:
        if self._run is None or len(self._run.attempts) < 2:  # At first, all comments are part of the task.
            return []
        issues = {self._item}
        if name == "reviews" and self._run.pull:
            issues.update(list_issues_closed_by(self._run.pull, self._state))
        delivered = {version for issue in issues for version in map_delivered_versions(issue, self._state)}
        return [
            offered.entry
            for offered in self._list_offered_comments(report, name)
            if offered.version not in delivered and offered.entry["origin"] == "maintainer"
        ]


def _get_entries(report: ContextReport, name: _ListName) -> list[_Entry]:
    return cast("list[_Entry]", report[name])

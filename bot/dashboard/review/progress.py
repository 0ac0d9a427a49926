"""Remembers how far a viewer has read a review: the viewed files, and the heads at the last visit."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from bot.basics.vocabulary import IssueId
from bot.dashboard.page import BotParts, Request, Viewer
from bot.dashboard.review.feedback.unsent import save_typed_feedback
from bot.dashboard.review.store import NoteKind, NoteStore
from bot.dashboard.submitting import PageOutdated, find_item_by_path

VIEWED_ROUTE = "/actions/viewed"
READ_ROUTE = "/actions/read"
MAX_MARKS = 5_000
MAX_HEADS = 500
_HASH = re.compile(r"[0-9a-f]{16,64}")


@dataclass
class _Visit:
    pull: IssueId
    since: str
    """The head after which changes are new."""


@dataclass
class _Progress:
    marks: list[str] = field(default_factory=list)
    """The oldest first."""
    looks: list[_Visit] = field(default_factory=list)


_PROGRESS = NoteKind("progress", _Progress)


class ViewerProgress:
    """One viewer's progress through one review. Nothing is kept for a visitor who is not signed in."""

    def __init__(self, parts: BotParts, viewer: Viewer, plan: IssueId) -> None:
        self._store = parts.get_shared(NoteStore)
        self._viewer = viewer
        self._plan = plan

    def load_marks(self) -> frozenset[str]:
        return frozenset(self._load().marks)

    def load_seen_heads(self) -> dict[IssueId, str]:
        """Return for each pull request the head after which changes are new. It is empty before the first visit."""
        return {visit.pull: visit.since for visit in self._load().looks}

    def set_mark(self, mark: str, *, viewed: bool) -> None:
        progress = self._load()
        progress.marks = [other for other in progress.marks if other != mark]
        if viewed:
            progress.marks.append(mark)
        self._save(progress)

    def record_review(self, heads: Mapping[IssueId, str]) -> None:
        """Note that the review was shown with ``heads``. Only the first time counts, since others may be reloads."""
        if not self.load_seen_heads():
            self.mark_as_read(heads)

    def mark_as_read(self, heads: Mapping[IssueId, str]) -> None:
        progress = self._load()
        seen_heads = {visit.pull: visit.since for visit in progress.looks} | dict(heads)
        progress.looks = [_Visit(pull, head) for pull, head in seen_heads.items()]
        self._save(progress)

    def _load(self) -> _Progress:
        return self._store.load(_PROGRESS, self._viewer, self._plan)

    def _save(self, progress: _Progress) -> None:
        newest = _Progress(progress.marks[-MAX_MARKS:], progress.looks[-MAX_HEADS:])
        self._store.save(_PROGRESS, self._viewer, self._plan, newest)


async def handle_viewed(viewer: Viewer, request: Request) -> None:
    """Set or clear a file's mark. The button is named ``viewed`` or ``unviewed``, with the value ``PLAN@MARK``."""
    if "review" in request.form:
        await save_typed_feedback(viewer, request)
    form = request.form
    plan, mark = _parse_item_and_hash(form.get("viewed") or form.get("unviewed", ""), viewer)
    ViewerProgress(request.parts, viewer, plan).set_mark(mark, viewed="viewed" in form)


async def handle_read(viewer: Viewer, request: Request) -> str:
    """Mark the new changes as read, and lead to the review. The button's value is ``PLAN PULL@HEAD …``."""
    if "review" in request.form:
        await save_typed_feedback(viewer, request)
    plan_path, *pulls = request.form.get("read", "").split(" ", MAX_HEADS)
    progress = ViewerProgress(request.parts, viewer, find_item_by_path(viewer, plan_path))
    heads = dict(_parse_item_and_hash(pull, viewer) for pull in pulls)
    progress.mark_as_read(heads)
    return f"/review/{plan_path}"


def _parse_item_and_hash(value: str, viewer: Viewer) -> tuple[IssueId, str]:
    path, _, digest = value.partition("@")
    item = find_item_by_path(viewer, path)
    if not _HASH.fullmatch(digest):
        raise PageOutdated
    return item, digest

"""Keeps the feedback that a viewer has typed and not sent.

The name of each box holds the feedback that the page showed in it. So a form changes only what was edited on
its own page: it undoes nothing that another tab did, and posting it twice does no harm.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from typing import Annotated

import msgspec

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import IssueId, Permission
from bot.dashboard.page import BotParts, Forbidden, Request, Viewer
from bot.dashboard.review.store import NoteKind, NoteStore
from bot.dashboard.submitting import PageOutdated, find_item_by_path
from bot.dashboard.translation import message
from bot.github.files.patch_lines import MAX_CODE_LENGTH, PatchLine

MAX_UNSENT_FEEDBACK = 200
NO_ACCESS = message("You need triage access to each repository that this feedback goes to.")
BOX_PREFIX = "remark:"
_PICKED_LINE_BOX = "line_remark"


@dataclass(frozen=True, slots=True)
class Line:
    """A line of a diff, as a page showed it."""

    commit: Annotated[str, msgspec.Meta(pattern=r"\A[0-9a-f]{40,64}\Z")]
    path: Annotated[str, msgspec.Meta(min_length=1, max_length=4_096)]
    number: Annotated[int, msgspec.Meta(ge=1, lt=2**31)]
    on_base: bool
    code: Annotated[str, msgspec.Meta(max_length=MAX_CODE_LENGTH)]
    in_commit_diff: bool = False
    """Whether the diff was that of ``commit`` alone."""

    def to_patch_line(self) -> PatchLine:
        return PatchLine("-" if self.on_base else "+", self.number, self.code)


@dataclass(frozen=True, slots=True)
class Feedback:
    """Feedback on a line, an issue or a pull request. Without ``pull``, it is on the whole plan."""

    pull: str = ""
    """The pull request, as ``OWNER/REPO/NUMBER``."""
    issue: str = ""
    line: Line | None = None
    text: str = ""
    is_on_github: bool = False
    """Whether it passes on a comment unchanged, and so is not posted again."""


@dataclass(frozen=True)
class _Note:
    remarks: tuple[tuple[Feedback, str], ...] = ()


_NOTE_KIND = NoteKind(
    "remarks",
    _Note,
    message("Too many open reviews have unsent feedback. Send or remove that of another review first."),
)


@dataclass(frozen=True)
class UnsentFeedback:
    """The unsent feedback of one viewer in the review of ``plan``. The methods raise Outage."""

    parts: BotParts
    viewer: Viewer
    plan: IssueId

    def load(self) -> dict[Feedback, str]:
        """Return the feedback, oldest first, with the reason why it was refused, if it was."""
        return dict(self.parts.get_shared(NoteStore).load(_NOTE_KIND, self.viewer, self.plan).remarks)

    def save(self, refusals: Mapping[Feedback, str]) -> None:
        note = _Note(tuple(refusals.items()))
        self.parts.get_shared(NoteStore).save(_NOTE_KIND, self.viewer, self.plan, note)

    def change(self, edits: Iterable[tuple[Feedback, Feedback]]) -> None:
        """Replace the first of each pair with the second, which is added if the first is gone. Raises UserMistake."""
        stored = self.load()
        feedback_items = [*stored]
        for before, after in edits:
            if before in feedback_items:
                feedback_items[feedback_items.index(before)] = after
            else:
                feedback_items.append(after)
        kept = {feedback: stored.get(feedback, "") for feedback in feedback_items if feedback.text}
        if len(kept) > MAX_UNSENT_FEEDBACK:
            raise UserMistake(message("You have unsent feedback in 200 places. Send or remove some first."))
        self.save(kept)


async def save_typed_feedback(viewer: Viewer, request: Request) -> UnsentFeedback:
    """Store what was typed into the form of a review. Each of its buttons does this first."""
    plan = find_item_by_path(viewer, request.form.get("review", ""))
    unsent = UnsentFeedback(request.parts, viewer, plan)
    edits = [*_list_edits(request.form)]
    first = next((after for _, after in edits if after.text), None)
    if first and not unsent.load():
        await _require_triage(viewer, find_item_by_path(viewer, first.pull) if first.pull else plan)
    unsent.change(edits)
    return unsent


async def _require_triage(viewer: Viewer, item: IssueId) -> None:
    """Raise Forbidden for a mere reader, whose notes would take the room of others."""
    with suppress(Outage):  # What is typed meanwhile must not be lost, and sending asks again.
        if not (await viewer.role(item.repo)).is_at_least(Permission.TRIAGE):
            raise Forbidden(NO_ACCESS)


def _list_edits(form: Mapping[str, str]) -> Iterator[tuple[Feedback, Feedback]]:
    for name, typed in _list_boxes(form):
        shown = _parse_box_name(name)
        text = "" if name == form.get("remove") else _normalize_text(typed)
        if text != shown.text:
            yield shown, replace(shown, text=text, is_on_github=False)


def _list_boxes(form: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    yield from (box for box in form.items() if box[0].startswith(BOX_PREFIX))
    if form.get(_PICKED_LINE_BOX):
        yield form.get("line", ""), form[_PICKED_LINE_BOX]


def _parse_box_name(name: str) -> Feedback:
    try:
        shown = msgspec.json.decode(name.removeprefix(BOX_PREFIX), type=Feedback)
    except msgspec.MsgspecError, RecursionError:
        raise PageOutdated from None
    if not shown.pull and (shown.line or shown.issue):
        raise PageOutdated
    return replace(shown, text=_normalize_text(shown.text))


def _normalize_text(text: str) -> str:
    return text.replace("\r\n", "\n").replace("\r", "\n").strip()


def join_typed_feedback(form: Mapping[str, str]) -> str:
    """Return the texts in the boxes of ``form``, for an error page to give back."""
    return "\n\n".join(dict.fromkeys(typed for _, typed in _list_boxes(form) if typed))

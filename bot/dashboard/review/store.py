"""Keeps what a viewer notes while reviewing a plan, such as viewed files and unsent feedback.

Notes decide nothing, so they are not in the log. Each is a small private file in the data folder.
"""

import re
from dataclasses import dataclass
from pathlib import Path

import msgspec
import structlog
from cachetools import FIFOCache

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import IssueId, ItemState, RepoId
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.translation import message
from bot.system.files import remove_file, replace_file
from bot.system.private_files import make_private_folder, write_private_file

MAX_NOTE_BYTES = 500_000
MAX_NOTES_PER_VIEWER = 100
MAX_NOTES = 1_000
"""Both numbers count the notes of one kind. Those that were saved longest ago make room."""


@dataclass(frozen=True)
class NoteKind[Note]:
    """A kind of note, of which each viewer has one for each plan."""

    name: str
    """The name of its folder."""
    shape: type[Note]
    """A dataclass whose fields all have defaults."""
    refusal_when_full: str = ""
    """If there is one, the notes on open plans never make room, and a new note is refused with it."""


class NoteStore:
    """Loads and saves notes. Await nothing between the two, or another request's change may be lost."""

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._folder = parts.data_dir / "review-notes" if parts.data_dir else None
        self._notes_without_folder = FIFOCache[Path, bytes](MAX_NOTES_PER_VIEWER)

    def load[Note](self, kind: NoteKind[Note], viewer: Viewer, plan: IssueId) -> Note:
        """Return the viewer's note on ``plan``, or an empty one. Raises Outage."""
        if viewer.user is None:
            return kind.shape()
        name = _name_file(kind, viewer, plan)
        try:
            if self._folder is None:
                encoded = self._notes_without_folder.get(name) or b"{}"
            else:
                encoded = (self._folder / name).read_bytes()
            return msgspec.json.decode(encoded, type=kind.shape)
        except FileNotFoundError, NotADirectoryError:
            return kind.shape()
        except (msgspec.MsgspecError, UnicodeError) as error:
            structlog.get_logger().warning(f"dashboard: the note {name} is damaged: {error}")
            return kind.shape()
        except OSError as error:
            raise Outage(f"cannot read a note of a review: {error}") from error

    def save[Note](self, kind: NoteKind[Note], viewer: Viewer, plan: IssueId, note: Note) -> None:
        """Replace the note of a viewer who is signed in. Raises UserMistake if it has no room, and Outage."""
        if viewer.user is None or note == self.load(kind, viewer, plan):
            return
        encoded = msgspec.json.encode(note)
        if len(encoded) > MAX_NOTE_BYTES:
            raise UserMistake(message("This form is too long. Go back and shorten it."))
        name = _name_file(kind, viewer, plan)
        if self._folder is None:
            self._notes_without_folder[name] = encoded
            return
        path = self._folder / name
        try:
            if note == kind.shape():
                remove_file(path)
                return
            if not path.exists():
                make_private_folder(self._folder)
                make_private_folder(path.parent)
                self._make_room(kind, [*path.parent.glob(f"{viewer.user.id}_*")], MAX_NOTES_PER_VIEWER)
                self._make_room(kind, [*path.parent.iterdir()], MAX_NOTES)
            write_private_file(path.with_suffix(".new"), encoded.decode())
            replace_file(path.with_suffix(".new"), path)
        except OSError as error:
            raise Outage(f"cannot save a note of a review: {error}") from error

    def _make_room[Note](self, kind: NoteKind[Note], paths: list[Path], max_files: int) -> None:
        """Remove the oldest of ``paths`` until one more fits. Raises UserMistake and OSError."""
        excess = max(0, len(paths) + 1 - max_files)
        if kind.refusal_when_full:
            paths = [path for path in paths if not self._is_plan_open(path)]
        if len(paths) < excess:
            raise UserMistake(kind.refusal_when_full)
        for path in sorted(paths, key=lambda path: path.stat().st_mtime_ns)[:excess]:
            remove_file(path)

    def _is_plan_open(self, path: Path) -> bool:
        ids = re.search(r"_([0-9]+)_([0-9]+)\.json$", path.name)
        if ids is None:
            return False
        plan = self._parts.state.items.get(IssueId(RepoId(int(ids[1])), int(ids[2])))
        return plan is not None and plan.state is ItemState.OPEN


def _name_file[Note](kind: NoteKind[Note], viewer: Viewer, plan: IssueId) -> Path:
    assert viewer.user is not None
    return Path(kind.name, f"{viewer.user.id}_{plan.repo}_{plan.number}.json")

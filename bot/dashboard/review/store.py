"""Keeps what a viewer notes while reviewing a plan, such as viewed files and unsent remarks.

Notes decide nothing, so they are not in the log. Each is a small private file in the data folder.
"""

from dataclasses import dataclass
from pathlib import Path
from typing import Generic, TypeVar

import msgspec
import structlog

from bot.bounded_cache import BoundedCache
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.translation import message
from bot.errors import Outage, UserMistake
from bot.system.files import remove_file, replace_file
from bot.system.private_files import make_private_folder, write_private_file
from bot.vocabulary import IssueId

MAX_NOTE_BYTES = 500_000
MAX_NOTES_PER_VIEWER = 100
MAX_NOTES = 1_000
"""Both numbers count the notes of one kind. Those that were saved longest ago make room."""
Note = TypeVar("Note")


@dataclass(frozen=True)
class NoteKind(Generic[Note]):
    """A kind of note, of which each viewer has one for each plan."""

    name: str
    """The name of its folder."""
    shape: type[Note]
    """A dataclass whose fields all have defaults."""


class NoteStore:
    """Loads and saves notes. Await nothing between the two, or another request's change may be lost."""

    def __init__(self, parts: BotParts) -> None:
        self._folder = parts.data_dir / "review-notes" if parts.data_dir else None
        self._notes_without_folder = BoundedCache[Path, bytes](MAX_NOTES_PER_VIEWER)

    def load(self, kind: NoteKind[Note], viewer: Viewer, plan: IssueId) -> Note:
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
        except (FileNotFoundError, NotADirectoryError):
            return kind.shape()
        except (msgspec.MsgspecError, UnicodeError) as error:
            structlog.get_logger().warning(f"dashboard: the note {name} is damaged: {error}")
            return kind.shape()
        except OSError as error:
            raise Outage(f"cannot read a note of a review: {error}") from error

    def save(self, kind: NoteKind[Note], viewer: Viewer, plan: IssueId, note: Note) -> None:
        """Replace the note of a viewer who is signed in. Raises UserMistake if it is too large, and Outage."""
        if viewer.user is None or note == self.load(kind, viewer, plan):
            return
        encoded = msgspec.json.encode(note)
        if len(encoded) > MAX_NOTE_BYTES:
            raise UserMistake(message("This form is too long. Go back and shorten it."))
        name = _name_file(kind, viewer, plan)
        if self._folder is None:
            self._notes_without_folder.put(name, encoded)
            return
        path = self._folder / name
        try:
            if note == kind.shape():
                remove_file(path)
                return
            if not path.exists():
                make_private_folder(self._folder)
                make_private_folder(path.parent)
                _make_room(path.parent, f"{viewer.user.id}_*", MAX_NOTES_PER_VIEWER)
                _make_room(path.parent, "*", MAX_NOTES)
            write_private_file(path.with_suffix(".new"), encoded.decode())
            replace_file(path.with_suffix(".new"), path)
        except OSError as error:
            raise Outage(f"cannot save a note of a review: {error}") from error


def _name_file(kind: NoteKind[Note], viewer: Viewer, plan: IssueId) -> Path:
    assert viewer.user is not None
    return Path(kind.name, f"{viewer.user.id}_{plan.repo}_{plan.number}.json")


def _make_room(folder: Path, pattern: str, max_files: int) -> None:
    """Remove the oldest files that match ``pattern`` until one more fits."""
    newest_first = sorted(folder.glob(pattern), key=lambda path: -path.stat().st_mtime_ns)
    for path in newest_first[max_files - 1 :]:
        remove_file(path)

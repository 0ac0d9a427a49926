"""Keeps the transcript of each attempt in a private file, within limits of size and age."""

import json
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from bot.basics.vocabulary import DAY, CommentId, Instant, IssueId, RepoId
from bot.record.plain import from_plain, to_plain
from bot.record.snapshots import CommentSnapshot
from bot.record.text import Place
from bot.runner_api.runs import AppendTranscript
from bot.state.feature_tables.repairs import MAX_CLOCK_SKEW_MS
from bot.system.erasure import Eraser
from bot.system.files import replace_file
from bot.system.private_files import ensure_private_file, make_private_folder, write_private_file

MAX_LATER_COMMENTS = 1_000
_TEXT_FILE = "text.log"
_RECORD_FILE = "record.json"


@dataclass(frozen=True)
class TranscriptLimits:
    attempt_bytes: int = 20_000_000
    """What an attempt writes beyond this size is left out."""
    total_bytes: int = 500_000_000
    """Above this size the oldest transcripts are removed."""
    days: int = 30


@dataclass(kw_only=True)
class AttemptTranscript:
    """What is known about the stored transcript of one attempt."""

    issue: IssueId
    token: int
    attempt: int
    repaired_pull: IssueId | None = None
    sources: set[RepoId] = field(default_factory=set)
    """The other repositories whose code it may quote."""
    size_bytes: int = 0
    written: Instant = Instant(0)
    stream: str = ""
    next_chunk: int = 0
    """The number of the chunk of ``stream`` that is expected."""
    has_gap: bool = False
    is_cut: bool = False
    """Whether it has reached its size limit."""
    has_ended: bool = False
    later_comments: set[CommentId] = field(default_factory=set)
    """The comments that are known to be younger than all of its text."""

    def may_quote(self, place: Place) -> bool:
        if place.comment in self.later_comments:
            return False
        if not place.number:
            return place.repo in (self.issue.repo, *self.sources)
        return IssueId(place.repo, place.number) in (self.issue, self.repaired_pull)


class TranscriptStore:
    """The transcripts in ``folder``, as ``REPOSITORY/NUMBER/TOKEN/``. Anybody may delete that folder at any time."""

    def __init__(self, folder: Path, limits: TranscriptLimits) -> None:
        self._folder = folder
        self.eraser = Eraser(folder)
        self._limits = limits
        self._free_bytes = 0
        self._pruned_at = Instant(0)
        self._repaired_pulls: set[IssueId | None] = set()

    def list_transcripts(self, issue: IssueId) -> list[AttemptTranscript]:
        """List the transcripts of ``issue``, the oldest first."""
        return sorted(self._read_records(f"{issue.repo}/{issue.number}/*"), key=lambda row: row.token)

    def get_text_path(self, transcript: AttemptTranscript) -> Path:
        return self._get_folder(transcript) / _TEXT_FILE

    def append_chunk(self, empty: AttemptTranscript, chunk: AppendTranscript, now: Instant) -> None:
        """Add ``chunk`` to the transcript that began as ``empty``, unless it is there already. Raises OSError."""
        if self._free_bytes <= 0 or now - self._pruned_at > DAY:
            self.prune(now)
        if self.eraser.is_pending(self._get_folder(empty)):
            return
        transcript = _read_record(self._get_folder(empty)) or empty
        expected = transcript.next_chunk if chunk.stream == transcript.stream else 0
        if chunk.number < expected:
            return
        data = chunk.text.encode(errors="replace")
        transcript.is_cut |= transcript.size_bytes + len(data) > self._limits.attempt_bytes
        self._append_text(transcript, b"" if transcript.is_cut else data)
        transcript.sources.update(map(RepoId, chunk.sources))
        transcript.has_gap |= chunk.has_gap or chunk.number > expected
        transcript.has_ended = chunk.is_last
        transcript.stream = chunk.stream
        transcript.next_chunk = chunk.number + 1
        transcript.written = now
        transcript.later_comments.clear()
        self._repaired_pulls.add(transcript.repaired_pull)
        self._write_record(transcript)

    def note_comment(self, item: IssueId, comment: CommentSnapshot) -> None:
        """Note which transcripts are too old to quote ``comment``. Its erasure does not tell its age."""
        place = Place(item.repo, item.number, comment.id)
        number = "*" if item in self._repaired_pulls else item.number
        for transcript in self._read_records(f"{item.repo}/{number}/*"):
            is_later = comment.created_at > transcript.written + MAX_CLOCK_SKEW_MS
            has_room = len(transcript.later_comments) < MAX_LATER_COMMENTS
            if is_later and has_room and transcript.may_quote(place):
                transcript.later_comments.add(comment.id)
                with suppress(OSError):  # Then it is erased with the comment.
                    self._write_record(transcript)

    def _write_record(self, transcript: AttemptTranscript) -> None:
        temporary = self._get_folder(transcript) / "record.new"
        write_private_file(temporary, json.dumps(to_plain(transcript)))
        replace_file(temporary, temporary.with_name(_RECORD_FILE))

    def erase(self, place: Place) -> None:
        """Remove the transcripts that may repeat a text at ``place``."""
        for folder in self._list_folders(f"{place.repo}/{place.number or '*'}/*"):
            if _read_record(folder) is None:
                self._remove_folder(folder)
        for transcript in self._read_records(f"{place.repo if place.number else '*'}/*/*"):
            if transcript.may_quote(place):
                self._remove_folder(self._get_folder(transcript))

    def prune(self, now: Instant) -> None:
        """Remove the transcripts that are too old, and the oldest others until a tenth of the room is free."""
        limits = self._limits
        transcripts = sorted(self._read_records("*/*/*"), key=lambda row: row.written)
        self._pruned_at = now
        self._repaired_pulls = {transcript.repaired_pull for transcript in transcripts}
        self._free_bytes = limits.total_bytes - sum(row.size_bytes for row in transcripts)
        for transcript in transcripts:
            is_old = now - transcript.written > limits.days * DAY
            if is_old or self._free_bytes < limits.total_bytes // 10:
                self._remove_folder(self._get_folder(transcript))
                self._free_bytes += transcript.size_bytes

    def _append_text(self, transcript: AttemptTranscript, data: bytes) -> None:
        path = self.get_text_path(transcript)
        if not path.exists():
            for folder in (self._folder.parent, self._folder, *reversed(path.parents[:3])):
                make_private_folder(folder)
            ensure_private_file(path)
        with path.open("r+b") as file:
            file.seek(transcript.size_bytes)  # A crash may have left text without its record.
            file.write(data)
        transcript.size_bytes += len(data)
        self._free_bytes -= len(data)

    def _remove_folder(self, folder: Path) -> None:
        self.eraser.erase(folder)
        with suppress(OSError):  # It has other transcripts.
            folder.parent.rmdir()

    def _get_folder(self, transcript: AttemptTranscript) -> Path:
        issue = transcript.issue
        return self._folder / str(issue.repo) / str(issue.number) / str(transcript.token)

    def _read_records(self, pattern: str) -> Iterator[AttemptTranscript]:
        return filter(None, map(_read_record, self._list_folders(pattern)))

    def _list_folders(self, pattern: str) -> list[Path]:
        with suppress(OSError):
            return [folder for folder in self._folder.glob(pattern) if not self.eraser.is_pending(folder)]
        return []


def _read_record(folder: Path) -> AttemptTranscript | None:
    with suppress(OSError, ValueError):
        return from_plain(AttemptTranscript, json.loads((folder / _RECORD_FILE).read_bytes()))
    return None

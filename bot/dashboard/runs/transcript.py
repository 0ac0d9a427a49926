"""The page with the transcript of all attempts at one issue. It reads only the part that it shows."""

from dataclasses import dataclass
from pathlib import Path
from typing import BinaryIO, Literal

from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.page import Forbidden, NotFound, Page, Request, Viewer
from bot.dashboard.paging import parse_page_number
from bot.dashboard.runs.access import may_read_transcript
from bot.dashboard.submitting import format_item_path
from bot.dashboard.translation import message
from bot.features.agents.runs.service.transcript_store import AttemptTranscript, TranscriptStore
from bot.features.oversight.review.data import NamedItem
from bot.features.oversight.review.issue_review import name_item
from bot.state.feature_tables.attempts import AGENT_RUNS, Run
from bot.text.secrets import SecretScanner

PAGE_BYTES = 200_000
_MAX_LINE_BYTES = 100_000
"""A page ends with a whole line, unless that is longer than any that a runner sends."""

Completeness = Literal["whole", "running", "cut", "incomplete"]


@dataclass(frozen=True, kw_only=True)
class TranscriptSection:
    """The transcript of one attempt."""

    attempt: int
    repair: bool
    completeness: Completeness
    first_page: int
    text: str | None
    """Its lines on this page, or None if it is on other pages."""


@dataclass(frozen=True, kw_only=True)
class TranscriptPage:
    item: NamedItem
    run_url: str
    page: int
    pages: int
    sections: list[TranscriptSection]
    missing_attempts: list[int]
    keeps_transcripts: bool
    """False in a group of replicas."""


async def _show_transcript(viewer: Viewer, request: Request) -> TranscriptPage:
    issue = viewer.find_item(**request.path)
    run = AGENT_RUNS.of(viewer.audience.state).get(issue)
    if run is None or not run.attempts:
        raise NotFound(message("No runner has worked on this issue."))
    store = request.parts.reports.transcripts
    # Listed first, since what arrives while GitHub is asked may quote further repositories.
    transcripts = store.list_transcripts(issue) if store else []
    if not await may_read_transcript(viewer, request.parts, issue):
        raise Forbidden(message("An agent's output is only for those who may write here and read all of its code."))
    pages = max(1, -(-sum(row.size_bytes for row in transcripts) // PAGE_BYTES))
    page = min(parse_page_number(request, "page", 1), pages)
    ended_count = run.attempts[-1].number - run.is_running
    return TranscriptPage(
        item=name_item(issue, viewer.audience),
        run_url=f"/runs/{format_item_path(viewer, issue)}",
        page=page,
        pages=pages,
        sections=_read_sections(store, transcripts, run, page) if store else [],
        missing_attempts=sorted({*range(1, ended_count + 1)} - {row.attempt for row in transcripts}),
        keeps_transcripts=store is not None,
    )


def _read_sections(
    store: TranscriptStore, transcripts: list[AttemptTranscript], run: Run, page: int
) -> list[TranscriptSection]:
    sections = []
    bytes_before = 0
    for transcript in transcripts:
        start = max(0, (page - 1) * PAGE_BYTES - bytes_before)
        end = min(transcript.size_bytes, page * PAGE_BYTES - bytes_before)
        path = store.get_text_path(transcript)
        completeness = _judge_completeness(transcript, run)
        try:
            text = _read_lines(path, start, end) if start < end else None
        except OSError:
            text = ""
            completeness = "incomplete"
        sections.append(
            TranscriptSection(
                attempt=transcript.attempt,
                repair=transcript.repaired_pull is not None,
                completeness=completeness,
                first_page=bytes_before // PAGE_BYTES + 1,
                text=text,
            )
        )
        bytes_before += transcript.size_bytes
    return sections


def _judge_completeness(transcript: AttemptTranscript, run: Run) -> Completeness:
    if transcript.is_cut:
        return "cut"
    if run.is_running and run.attempts[-1].token == transcript.token:
        return "running"
    return "whole" if transcript.has_ended and not transcript.has_gap else "incomplete"


def _read_lines(path: Path, start: int, end: int) -> str:
    """Return the lines that begin between two positions of a file, safe to show. Raises OSError."""
    with path.open("rb") as file:
        end = _seek_line_start(file, end)
        start = _seek_line_start(file, start)
        text = file.read(end - start).decode(errors="replace")
    return reveal_hidden_characters(SecretScanner().mask(text))


def _seek_line_start(file: BinaryIO, position: int) -> int:
    """Move to the first line that begins at ``position`` or later, and return where that is."""
    file.seek(max(0, position - 1))
    if position:
        file.readline(_MAX_LINE_BYTES)
    return file.tell()


TRANSCRIPT_PAGE = Page(
    "/runs/{owner}/{repo}/{number:int}/transcript",
    message("Transcript"),
    "transcript.html",
    _show_transcript,
    live=False,
)

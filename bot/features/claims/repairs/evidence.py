"""Words the evidence for a repair within a given size: why a check failed, and which lines a comment means."""

from collections.abc import Sequence

from bot.api.fitting import SHORTEST
from bot.features.claims.repairs.rows import FailedCheck, ReviewRow
from bot.github.evidence.failures import Annotation, Failure
from bot.github.evidence.job_log import GAP, clean_output, shorten_log
from bot.github.feedback import LineComment
from bot.text.hidden import without_escapes, without_hidden, without_invisible

LINES_BEFORE = 3
"""Of a hunk, before the lines that a comment is on."""
LONGEST_SOURCE = 100_000
"""Characters of a check's summary, and of its annotations, that are looked at."""
_LEVELS = ("failure", "warning")
"""Of annotations, the most telling first. Notices say nothing about a failure."""


def describe_failures(failures: Sequence[tuple[str, Failure]], size: int) -> list[FailedCheck]:
    """Return the entries of these pull requests' failures. The long ones share half of an answer's ``size``."""
    long_ones = sum(_is_long(failure) for _, failure in failures)
    share = max(SHORTEST, size // max(5, 2 * long_ones))
    return [_describe_failure(failure, pull, share) for pull, failure in failures]


def _is_long(failure: Failure) -> bool:
    length = len(failure.summary) + len(_list_annotations(failure.annotations))
    return bool(failure.log) or length > SHORTEST


def _describe_failure(failure: Failure, pull: str, size: int) -> FailedCheck:
    """Return the entry of a failed check of ``pull``. Its text has at most ``size`` characters."""
    summary = clean_output(without_hidden(without_escapes(failure.summary[:LONGEST_SOURCE])))
    annotations = clean_output(_list_annotations(failure.annotations)[:LONGEST_SOURCE])
    # The log gets at least half of the room, and the annotations half of the rest.
    log_size = min(size // 2, sum(len(line) + 1 for line in failure.log))
    room = size - log_size
    short_annotations = annotations[: max(room // 2, room - len(summary) - 2)]
    short_summary = summary[: room - len(short_annotations) - 2]
    text = "\n\n".join(filter(None, (short_summary, short_annotations)))
    if failure.log:
        heading = f"{text}\n\nLog:\n".lstrip()
        text = heading + shorten_log(failure.log, size - len(heading))
    row = FailedCheck(
        pull_request=pull,
        origin="outsider",
        name=failure.name and clean_output(failure.name),
        text=text or None,
        url=failure.url and clean_output(failure.url),
    )
    if failure.job and failure.job.failed_step:
        row["step"] = clean_output(failure.job.failed_step)
    if failure.details_url:
        row["details_url"] = clean_output(failure.details_url)
    if (short_summary, short_annotations) != (summary, annotations):
        row["cut"] = True
    return row


def _list_annotations(annotations: Sequence[Annotation]) -> str:
    lines = [
        _describe_annotation(annotation)
        for level in _LEVELS
        for annotation in annotations
        if (annotation.annotation_level or "failure") == level
    ]
    return "\n".join(dict.fromkeys(lines))


def _describe_annotation(annotation: Annotation) -> str:
    # GitHub Actions uses the path ".github" for annotations that are about no file.
    place = annotation.path if annotation.path != ".github" else None
    if place and annotation.start_line:
        place += f":{annotation.start_line}"
    level = "warning" if annotation.annotation_level == "warning" else None
    line = ": ".join(filter(None, (place, level, annotation.title, annotation.message)))
    return f"{line}\n{annotation.raw_details}" if annotation.raw_details else line


def add_place(row: ReviewRow, comment: LineComment) -> None:
    """Add to ``row`` which lines ``comment`` is about."""
    row["path"] = without_invisible(comment.path)
    row["line"] = comment.line
    if comment.subject_type == "file":
        row["line"] = None
        return
    if comment.line and comment.start_line:
        row["start_line"] = comment.start_line
    if not comment.line and comment.original_line:
        row["original_line"] = comment.original_line
        if comment.original_start_line:
            row["original_start_line"] = comment.original_start_line
    if comment.side == "LEFT":
        row["on_base"] = True
    if comment.diff_hunk:
        row["hunk"] = _cut_hunk(comment, comment.diff_hunk)


def _cut_hunk(comment: LineComment, hunk: str) -> str:
    """Return the commented lines and a few before them. The hunk of a new file has all its lines up to there."""
    last = comment.original_line or 0
    wanted = last - (comment.original_start_line or last) + 1 + LINES_BEFORE
    other_side = "+" if comment.side == "LEFT" else "-"
    lines = clean_output(hunk).split("\n")
    start = len(lines)
    while start > 0 and wanted > 0:
        start -= 1
        if not lines[start].startswith(other_side):
            wanted -= 1
    return "\n".join(lines[start:])


def shorten_hunks(rows: Sequence[ReviewRow], size: int) -> None:
    """Cut the hunks to their ends, where the commented lines are. They share a fifth of an answer's ``size``."""
    with_hunk = [row for row in rows if "hunk" in row]
    share = size // max(20, 5 * len(with_hunk))
    for row in with_hunk:
        if (excess := len(row["hunk"]) - share) > 0:
            end = row["hunk"][excess:]
            whole_lines = end.partition("\n")[2]
            row["hunk"] = f"{GAP}\n{whole_lines or end}"

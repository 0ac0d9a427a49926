"""Formats the evidence for a repair within a size limit: why a check failed, and which lines a comment is about."""

from collections.abc import Sequence

from bot.api.result_truncation import MIN_CUT_TEXT_LENGTH
from bot.github.evidence.failures import CiFailure, DetailedAnnotation
from bot.github.evidence.job_log import GAP_MARKER, clean_output, shorten_log
from bot.github.feedback import LineComment
from bot.runner_api.pull_rows import FailedCheck, ReviewRow
from bot.text.hidden_text import strip_hidden_text, strip_invisible_characters, strip_terminal_escapes

HUNK_CONTEXT_LINES = 3
"""The number of lines of a diff hunk that are shown before the commented lines."""
MAX_SOURCE_CHARS = 100_000
"""The maximum number of characters that are read of a check's summary, and likewise of its annotations."""
_ANNOTATION_LEVELS = ("failure", "warning")
"""The levels of annotations that are shown, the most informative first. Notices say nothing about a failure."""


def describe_failed_checks(failures: Sequence[tuple[str, CiFailure]], size: int) -> list[FailedCheck]:
    """Return an entry for each failed check in ``failures``, which pairs it with the name of its pull request.

    The long ones share half of ``size``, the number of characters in the whole answer.
    """
    long_count = sum(_is_long_failure(failure) for _, failure in failures)
    size_per_failure = max(MIN_CUT_TEXT_LENGTH, size // max(5, 2 * long_count))
    return [_describe_failed_check(failure, pull, size_per_failure) for pull, failure in failures]


def _is_long_failure(failure: CiFailure) -> bool:
    length = len(failure.summary) + len(_format_annotations(failure.annotations))
    return bool(failure.log) or length > MIN_CUT_TEXT_LENGTH


def _describe_failed_check(failure: CiFailure, pull: str, size: int) -> FailedCheck:
    """Return the entry of a failed check of ``pull``. Its text has at most ``size`` characters."""
    summary = clean_output(strip_hidden_text(strip_terminal_escapes(failure.summary[:MAX_SOURCE_CHARS])))
    annotations = clean_output(_format_annotations(failure.annotations)[:MAX_SOURCE_CHARS])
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


def _format_annotations(annotations: Sequence[DetailedAnnotation]) -> str:
    """Return the distinct failures and warnings among ``annotations`` as one text, failures first."""
    lines = [
        _format_annotation(annotation)
        for level in _ANNOTATION_LEVELS
        for annotation in annotations
        if (annotation.annotation_level or "failure") == level
    ]
    return "\n".join(dict.fromkeys(lines))


def _format_annotation(annotation: DetailedAnnotation) -> str:
    # GitHub Actions uses the path ".github" for annotations that are about no file.
    location = annotation.path if annotation.path != ".github" else None
    if location and annotation.start_line:
        location += f":{annotation.start_line}"
    level = "warning" if annotation.annotation_level == "warning" else None
    line = ": ".join(filter(None, (location, level, annotation.title, annotation.message)))
    return f"{line}\n{annotation.raw_details}" if annotation.raw_details else line


def add_comment_location(row: ReviewRow, comment: LineComment) -> None:
    """Add to ``row`` the file and the lines that the review comment ``comment`` is about."""
    row["path"] = strip_invisible_characters(comment.path)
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
        row["hunk"] = _extract_commented_lines(comment, comment.diff_hunk)


def _extract_commented_lines(comment: LineComment, hunk: str) -> str:
    """Return the commented lines of ``hunk``, and a few lines before them.

    Cutting is needed since the hunk of a new file has all of the file's lines up to the comment.
    """
    last_line = comment.original_line or 0
    lines_left = last_line - (comment.original_start_line or last_line) + 1 + HUNK_CONTEXT_LINES
    other_side = "+" if comment.side == "LEFT" else "-"
    lines = clean_output(hunk).split("\n")
    start = len(lines)
    while start > 0 and lines_left > 0:
        start -= 1
        if not lines[start].startswith(other_side):
            lines_left -= 1
    return "\n".join(lines[start:])


def shorten_hunks(rows: Sequence[ReviewRow], size: int) -> None:
    """Shorten the diff hunks in ``rows`` in place, keeping their ends, where the commented lines are.

    The hunks share a fifth of ``size``, the number of characters in the whole answer.
    """
    with_hunk = [row for row in rows if "hunk" in row]
    size_per_hunk = size // max(20, 5 * len(with_hunk))
    for row in with_hunk:
        if (excess := len(row["hunk"]) - size_per_hunk) > 0:
            end = row["hunk"][excess:]
            whole_lines = end.partition("\n")[2]
            row["hunk"] = f"{GAP_MARKER}\n{whole_lines or end}"

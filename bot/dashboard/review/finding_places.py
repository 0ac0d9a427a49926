"""Finds the line of a review's diffs that each finding is about."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from hashlib import sha256
from urllib.parse import urlencode

from bot.dashboard.review.diff_data import Diff, FileDiff
from bot.dashboard.review.rows import PullRow
from bot.findings.kinds import Verdict
from bot.findings.wording import WordedFinding
from bot.text.code_places import split_place


@dataclass(frozen=True, kw_only=True)
class FindingPlace:
    """A file or line that a finding names, and where the review shows it."""

    name: str
    """The place as the finding's evidence has it, such as ``src/cart.py:12``."""
    pull_url: str
    commit: str | None
    """The commit that gave the finding."""
    diff_address: str
    filename: str
    row_index: int | None
    """The index among the file's lines. It is None if these are not on the page."""
    anchor: str
    address: str


def list_finding_places(pulls: Iterable[PullRow]) -> list[FindingPlace]:
    """List the places of the findings that lower a verdict, the most doubtful first."""
    doubts = [
        (pull, reason, diff)
        for pull in pulls
        for reason, diff in _pair_reasons_with_diffs(pull)
        if reason.cause.weight.verdict is not Verdict.NOTHING_FOUND
    ]
    doubts.sort(key=lambda doubt: doubt[1].cause.weight.verdict.rank)
    places = (
        _locate_name(name, pull, reason, diff)
        for pull, reason, diff in doubts
        for detail in reason.details
        for name in detail.names
    )
    return [*dict.fromkeys(filter(None, places))]


def _pair_reasons_with_diffs(pull: PullRow) -> Iterator[tuple[WordedFinding, Diff]]:
    """Yield each reason of a verdict with the diff that the page opens for that work."""
    if pull.verdict and pull.diff:
        yield from ((reason, pull.diff) for reason in pull.verdict.reasons)
    for issue in pull.issues:
        if diff := issue.deliveries[0].diff if pull.is_read_by_issue else pull.diff:
            yield from ((reason, diff) for reason in issue.verdict.reasons)


def _locate_name(name: str, pull: PullRow, reason: WordedFinding, diff: Diff) -> FindingPlace | None:
    # The place of a broken file is followed by the parser's message.
    path, line = split_place(name.partition(": ")[0])
    file = next((file for file in diff.files if file.path == path), None)
    if file is None:
        return None
    has_same_lines = reason.commit == diff.commit
    if line is not None:
        row_index = _find_row_of_line(file, line) if has_same_lines else None
        if row_index is None and (file.lines or not has_same_lines):
            return None  # The diff lacks that line, or later commits may have moved it.
    else:
        changed_line = _find_changed_test_line(path, pull, reason) if has_same_lines else None
        row_index = _find_row_of_line(file, changed_line) if changed_line else None
        if row_index is None:
            row_index = _find_first_change(file)
    anchor = "finding-" + sha256(ascii((diff.address, file.filename, row_index)).encode()).hexdigest()[:12]
    file_page = f"{diff.address}&{urlencode({'file': file.filename})}"
    return FindingPlace(
        name=name,
        pull_url=pull.item.url,
        commit=reason.commit,
        diff_address=diff.address,
        filename=file.filename,
        row_index=row_index,
        anchor=anchor,
        address=file_page if row_index is None else f"#{anchor}",
    )


def _find_changed_test_line(path: str, pull: PullRow, reason: WordedFinding) -> int | None:
    """Find the line at which the commit of ``reason`` changes the tests in ``path``, which may have other code too."""
    for pushed in pull.list_pushed_commits():
        if pushed.commit == reason.commit and pushed.proof and pushed.proof.earlier_tests:
            places = map(split_place, pushed.proof.earlier_tests.changed_places)
            return next((line for changed_path, line in places if changed_path == path), None)
    return None


def _find_row_of_line(file: FileDiff, line: int) -> int | None:
    return next((index for index, row in enumerate(file.lines) if row.new == line), None)


def _find_first_change(file: FileDiff) -> int | None:
    """Find the first removed line, since that is how a test is weakened, or else the first added one."""
    kinds = [row.kind for row in file.lines]
    return next((kinds.index(kind) for kind in ("removed", "added") if kind in kinds), None)

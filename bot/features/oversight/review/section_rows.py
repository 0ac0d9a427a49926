"""Defines the rows of a review's sections. All their texts are plain, with code in backticks. Pure."""

from collections.abc import Callable, Hashable, Iterable, Iterator

from bot.basics.record import Record, replace
from bot.features.oversight.review.data import NamedItem
from bot.findings.detail import FindingDetail
from bot.findings.wording import WordedFinding


class Subject(Record):
    """An item that a row is about."""

    item: NamedItem
    pull_request: NamedItem | None = None
    """The pull request with the work on ``item``, if the row is about that work."""
    url: str = ""
    """The address of the comment or the diff that is meant, if any."""


class Quote(Record):
    text: str
    is_by_model: bool = False
    speaker: str = ""
    """Ecos's words that introduce it, such as "The planner:"."""


class Row(Record, kw_only=True):
    """One entry of a section. A view shows the fields in this order, and leaves out those that are empty."""

    label: str = ""
    """Words of ecos before the names."""
    subjects: tuple[Subject, ...] = ()
    has_titles: bool = False
    """Whether the names come with their titles."""
    task: str = ""
    """A person's words for work that has no issue."""
    words: str = ""
    """Words of ecos after the names."""
    reasons: tuple[WordedFinding, ...] = ()
    details: tuple[FindingDetail, ...] = ()
    quotes: tuple[Quote, ...] = ()
    is_withheld: bool = False
    """Whether the row has lost its reasons, details and quotes, since its readers may not see them."""
    advice: str = ""
    """Sentences of ecos that say what to type. The page has a button instead."""

    def list_items(self) -> list[NamedItem]:
        return [item for subject in self.subjects for item in (subject.item, subject.pull_request) if item]


def withhold_evidence(row: Row) -> Row:
    """Return ``row`` without what may quote a repository's code or texts."""
    has_evidence = bool(row.reasons or row.details or row.quotes)
    return replace(row, reasons=(), details=(), quotes=(), is_withheld=has_evidence)


def group_rows(
    rows: Iterable[Row], group: Callable[[Iterable[Row], Callable[[Row], Hashable]], list[list[Row]]]
) -> Iterator[Row]:
    """Join the rows that say the same about their subjects, as far as ``group`` puts them together."""
    for alike in group(rows, _make_key):
        yield replace(alike[0], subjects=tuple(subject for row in alike for subject in row.subjects))


def _make_key(row: Row) -> Hashable:
    reasons = tuple((reason.words, reason.details) for reason in row.reasons)  # Their commits differ.
    evidence = (reasons, row.details, row.quotes, row.is_withheld)
    # Issues of which nothing else is said are joined only if that loses no title.
    titles = tuple(subject.item.title for subject in row.subjects) if row.has_titles and not any(evidence) else ()
    return row.label, titles, row.task, row.words, evidence, tuple(subject.url for subject in row.subjects)

"""Renders the sections of a review for the terminal."""

from collections.abc import Iterable, Iterator, Sequence
from textwrap import indent

from bot.cli.output.formatting import collapse_whitespace
from bot.cli.plans.feedback import format_feedback
from bot.cli.plans.merge_summary import format_item_names
from bot.features.oversight.review.data import NamedItem
from bot.features.oversight.review.section_rows import Row, Subject
from bot.features.oversight.review.sections import Section
from bot.findings.wording import WordedFinding
from bot.text.advice import indent_commands
from bot.text.equal_diffs import group_equal


def format_section(section: Section, max_names: int | None = None) -> Iterator[str]:
    """Yield the lines of ``section``. A detail names at most ``max_names`` tests or files."""
    yield f"\n{section.title}, {section.caption}:" if section.caption else f"\n{section.title}:"
    if section.note:
        yield from (f"  {line}" for line in section.note.split("\n"))
    for row in section.rows:
        yield from _format_row(row, max_names)


def _format_row(row: Row, max_names: int | None) -> Iterator[str]:
    if row.has_titles:
        *earlier, names = map(_format_titled, group_equal(row.subjects, lambda subject: subject.item.title))
        yield from (f"  {line}" for line in earlier)
    elif row.subjects and row.words:
        names = format_item_names([subject.item.name for subject in row.subjects])
    else:
        names = ", ".join(subject.item.name for subject in row.subjects)
    head = " ".join(filter(None, (row.label, names, row.task)))
    if row.words:
        head = f"{head}: {row.words}" if row.has_titles or row.task else f"{head} {row.words}".lstrip()
    if head:
        yield indent(indent_commands(head), "  ")
    yield from format_reasons(row.reasons, max_names)
    yield from format_feedback(row.details, indent=4 if head else 2, max_names=max_names)
    for quote in row.quotes:
        if quote.speaker:
            yield f"    {quote.speaker}"
        yield from (f"    > {line}" for line in quote.text.splitlines())
    yield from (f"    {subject.url}" for subject in row.subjects if subject.url)
    if row.advice:
        yield indent(indent_commands(row.advice), "    ")


def _format_titled(subjects: Sequence[Subject]) -> str:
    """Name ``subjects``, which have the same title."""
    item = subjects[0].item
    names = dict.fromkeys(subject.item.name for subject in subjects)
    if len(names) > 1:
        return f"{collapse_whitespace(item.title)}: {', '.join(names)}"
    pulls = [pull.name for subject in subjects if (pull := subject.pull_request) and pull != item]
    return f"{format_item(item)}, in {', '.join(pulls)}" if pulls else format_item(item)


def format_item(item: NamedItem) -> str:
    return f"{item.name} {item.title}".strip()


def format_reasons(reasons: Iterable[WordedFinding], max_names: int | None = None) -> Iterator[str]:
    for reason in reasons:
        yield f"    {reason.words}"
        yield from format_feedback(reason.details, indent=6, max_names=max_names)

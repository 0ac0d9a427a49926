"""Renders the sections of a review for a thread, within the size of a comment. Pure.

Names from a repository's code, and a model's words about it, appear only where all readers may read that code.
"""

from collections.abc import Iterator, Sequence
from textwrap import indent

from bot.basics.vocabulary import IssueId
from bot.features.oversight.review.data import NamedItem, Review
from bot.features.oversight.review.section_rows import Quote, Row
from bot.features.oversight.review.sections import Section, SectionKind, list_sections
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.findings.markdown import render_details, render_reasons
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import render_item_names, take_rows_that_fit
from bot.state.feature_tables.repairs import is_persons_pull
from bot.text.disarm import quote_disarmed
from bot.text.plain import truncate_line
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_OPEN_ROWS = 6
"""The rows of a section after this many are folded."""
MAX_SECTION_CHARS = 3_000
MAX_LONG_SECTION_CHARS = 9_000
MAX_REVIEW_CHARS = 30_000
"""The sections that begin after this many characters only count their rows."""
MAX_REASON_CHARS = 2_000
MAX_QUOTE_CHARS = 600
MAX_TITLE_CHARS = 80
KINDS_IN_MERGE_LIST = (SectionKind.WARNINGS, SectionKind.UNANSWERED, SectionKind.UNCONFIRMED, SectionKind.MISSING)
"""A comment has these among the warnings of its merge's list, which records for ``/ecos merge`` what was shown."""


def render_list(title: str, rows: Sequence[str], audience: Audience, max_chars: int = MAX_SECTION_CHARS) -> str:
    """Render as many of ``rows`` as fit below ``title``, and count the others. Without rows, there is no list."""
    say = TEXTS[audience.language]
    lines = take_rows_that_fit((f"- {indent(str(row), '  ').lstrip()}" for row in rows), max_chars)
    if len(lines) < len(rows):
        lines.append(f"- {say.more(count=len(rows) - len(lines))}")
    text = "\n".join((str(title), "", *lines[:MAX_OPEN_ROWS]))
    if folded := "\n".join(lines[MAX_OPEN_ROWS:]):
        summary = say.more(count=len(rows) - MAX_OPEN_ROWS)
        text += f"\n\n<details><summary>{summary}</summary>\n\n{folded}\n\n</details>"
    return text if rows else ""


def render_sections(review: Review, audience: Audience) -> Iterator[str]:
    """Yield the blocks of ``review``, which must have been described for ``audience``. Some may be empty."""
    renderer = _SectionRenderer(audience)
    remaining_chars = MAX_REVIEW_CHARS
    for section in list_sections(review, audience.language, renderer.may_read_code):
        if section.kind not in KINDS_IN_MERGE_LIST:
            text = renderer.render_section(section, remaining_chars)
            remaining_chars -= len(text)
            yield text
            yield renderer.render_commands(section, review.item)


class _SectionRenderer:
    def __init__(self, audience: Audience) -> None:
        self._audience = audience
        self._language = audience.language
        self._say = TEXTS[audience.language]
        repositories = audience.state.repositories.items()
        self._repos = {str(row.snapshot.name): repo for repo, row in repositories if audience.can_name_repo(repo)}

    def _find_id(self, item: NamedItem) -> IssueId:
        return IssueId(self._repos[item.repository], item.number)

    def may_read_code(self, item: NamedItem) -> bool:
        return item.repository in self._repos and self._audience.may_read_code(self._repos[item.repository])

    def render_section(self, section: Section, remaining_chars: int) -> str:
        title = str(self._say.section(title=section.title, caption=section.caption, note=section.note))
        if not section.rows:
            return title
        is_long = section.kind is SectionKind.WORTH_A_LOOK or any(row.subjects[1:] for row in section.rows)
        max_chars = min(MAX_LONG_SECTION_CHARS if is_long else MAX_SECTION_CHARS, remaining_chars)
        heads = [self._render_head(row) for row in section.rows]
        # Naming each issue comes before giving the reasons for a few.
        room = min((max_chars - sum(map(len, heads))) * 3 // 4 // len(heads), MAX_REASON_CHARS)
        rows = [self._render_row(head, row, room) for head, row in zip(heads, section.rows, strict=True)]
        return render_list(title, rows, self._audience, max_chars)

    def render_commands(self, section: Section, reviewed: NamedItem) -> str:
        """Say what a reader can comment about ``section`` of the review of ``reviewed``, if anything."""
        if section.kind is SectionKind.PLAN_REVIEW and section.rows:
            return self._say.plan_remedy()
        if section.kind is not SectionKind.WORTH_A_LOOK:
            return ""
        subject = section.rows[0].subjects[0]
        pull = self._find_id(subject.pull_request or subject.item)
        is_own_work = pull in find_open_pulls(self._find_id(reviewed), self._audience)
        can_drop = is_own_work and not is_persons_pull(pull, self._audience.state)
        name = str(self._audience.render_short_name(self._find_id(subject.item) if can_drop else pull))
        return self._say.remedies(name=name, is_one=len(section.rows) == 1, can_drop=can_drop)

    def _render_head(self, row: Row) -> str:
        names = render_item_names([self._find_id(subject.item) for subject in row.subjects], self._audience)
        if row.has_titles:
            titles = {subject.item.title for subject in row.subjects}
            title = truncate_line(titles.pop(), MAX_TITLE_CHARS) if len(titles) == 1 else ""
            first, *others = row.subjects
            if others:
                names = self._say.works(count=len(row.subjects), title=title, names=names)
            elif first.pull_request and first.pull_request != first.item:
                pull = self._audience.render_item_link(self._find_id(first.pull_request))
                names = self._say.work(issue=names, title=title, pull=pull)
            else:
                names = self._say.work(issue=names, title=title, pull="")
        task = truncate_line(row.task, MAX_TITLE_CHARS)
        return str(self._say.row(label=row.label, names=names, task=task, words=row.words))

    def _render_row(self, head: str, row: Row, room_for_reasons: int) -> str:
        is_in_pull = any(subject.pull_request for subject in row.subjects)
        lines = (
            head,
            f"- {self._say.see_pull()}" if row.is_withheld and is_in_pull else "",
            render_reasons(row.reasons, self._language, room_for_reasons) if room_for_reasons > 0 else "",
            render_details(row.details, self._language, MAX_REASON_CHARS),
            # Without an empty line, a speaker would continue the quotation above.
            "\n\n".join(map(self._render_quote, row.quotes)),
            f"\n{self._say.sentence(words=row.advice)}" if row.advice else "",
        )
        text = "\n".join(filter(None, lines))
        # A row without a head is its first detail, which has a bullet already.
        return text if head else text.removeprefix("- ").replace("\n  ", "\n")

    def _render_quote(self, quote: Quote) -> str:
        # A person knows their own words by their beginning.
        words = truncate_line(" ".join(quote.text.split()), MAX_QUOTE_CHARS if quote.is_by_model else MAX_TITLE_CHARS)
        return f"{self._say.sentence(words=quote.speaker)}\n{quote_disarmed(words)}".lstrip()

"""Adds to a proposal the open issues whose lines are finished, gone or reworded. Pure."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from bot.crews.brief import WORDS_LIMIT
from bot.features.drafts.proposal_check import flaw_of, misfit
from bot.features.drafts.split.dependencies.section import write_head
from bot.features.drafts.split.facts import PARTS
from bot.features.drafts.split.left_out import show_words
from bot.features.drafts.split.origin import SplitOrigin, find_plan, read_origin
from bot.features.drafts.split.texts import TEXTS
from bot.features.drafts.split.writer import AROUND, Made
from bot.github.writes.marker import digest
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.entries import Entry
from bot.text.markdown.reader import read
from bot.text.outline import outline
from bot.text.plan.details import Details
from bot.text.plan.places import list_body_lines, place_lines
from bot.text.plan.source_mark import read_mark
from bot.text.relations import grammar
from bot.vocabulary import IssueId
from bot.work.listing import read_listing


def add_outdated(made: Made, plan: IssueId, audience: Audience) -> Made:
    """Return the proposal with as many outdated issues as fit, each with what to do.

    It is only for a plan from a file, since whoever edits that does not see the issues.
    """
    body = audience.state.items[plan].body
    if body is None or read_mark(audience.words(body) or "") is None:
        return made
    say = TEXTS[audience.language]
    rows = dict(_Comparison(plan, audience).list_rows())
    above = made.text or f"{write_head(made, audience)} {say.nothing_to_approve()}"
    start = f"{above}\n\n### {say.outdated()}\n\n"
    for count in range(len(rows), 0, -1):
        lines = [*rows.values()][:count]
        if count < len(rows):
            lines.append(f"- {say.more(count=len(rows) - count)}")
        text = start + "\n".join(lines)
        if misfit(text, AROUND) is None:
            return replace(made, text=text, cites=tuple(sorted({*made.cites, *rows})))
    return made


class _Comparison:
    """Compares the issues that were filed for lines of ``plan`` with those lines as they are now."""

    def __init__(self, plan: IssueId, audience: Audience) -> None:
        self._plan = plan
        self._audience = audience
        known = PLAN_ENTRIES.of(audience.state).get(plan)
        source = (audience.words(known.text) if known else None) or ""
        document = read(source)
        entries = outline(document, grammar(), WORDS_LIMIT)
        self._details = Details(entries, place_lines(list_body_lines(document), source), source)
        # A cancelled row is no step any more, but its issue may still be paired with it by its title.
        wanted = (
            entry for entry in entries if entry.step or entry.stands or entry.ticked is not None
        )
        entry_at = {entry.start: entry for entry in wanted}
        self._lines_of = defaultdict[IssueId, list[Entry]](list)
        for listed in read_listing(plan, audience.work, as_master=True).entries:
            if listed.start not in entry_at:
                continue
            for item in listed.items:
                self._lines_of[item].append(entry_at[listed.start])

    def list_rows(self) -> Iterator[tuple[IssueId, str]]:
        audience = self._audience
        say = TEXTS[audience.language]
        for item in sorted(audience.work.find_parts(self._plan)):
            origin = self._read_origin(item)
            change = self._find_change(item, origin) if origin and origin.lines else None
            if change is None:
                continue
            what, new_words = change
            name = str(audience.render_short_name(item))
            title = show_words(audience.get_title_text(item) or "…")
            row = say.outdated_issue(name=name, title=title, what=what, words=show_words(new_words))
            if flaw_of(row) is not None:  # It would make each edit of the proposal invalid.
                row = say.outdated_issue(name=name, title="", what=what, words="…")
            yield item, f"- {row}"

    def _read_origin(self, item: IssueId) -> SplitOrigin | None:
        """Read what ``item`` was filed for, if it is an open issue from a split of this plan."""
        state = self._audience.state
        if item not in PARTS.of(state) or not self._audience.is_open(item):
            return None
        body = state.items[item].body
        origin = read_origin(self._audience.words(body) or "") if body else None
        return origin if origin and find_plan(origin, state) == self._plan else None

    def _find_change(self, item: IssueId, origin: SplitOrigin) -> tuple[str, str] | None:
        """Return what became of the lines of ``item``, and the new words of a reworded one."""
        lines = self._lines_of[item]
        if not lines:
            return "gone", ""
        if all(line.ticked or line.finished for line in lines):
            return "done", ""
        changed = [line for line in lines if digest(line.words) not in origin.lines]
        new_words = self._find_new_words(item, changed)
        return None if new_words is None else ("reworded", new_words)

    def _find_new_words(self, item: IssueId, changed: Sequence[Entry]) -> str | None:
        """A change of a line's status or dependencies is no rewording, nor is one that the issue has already."""
        issue = self._audience.state.items[item]
        texts = (self._audience.words(text) or "" for text in (issue.title, issue.body) if text)
        issue_words = _keep_words(" ".join(texts))
        titles = (self._details.read_title(line).words for line in changed)
        return next((title for title in titles if _keep_words(title) not in issue_words), None)


def _keep_words(text: str) -> str:
    """Keep only the words, each between two spaces. The name of its issue may have been added to a line."""
    words = re.findall(r"[^\W_]+", re.sub(r"[\w./-]*#[0-9]+", "", text).casefold())
    return f" {' '.join(words)} "

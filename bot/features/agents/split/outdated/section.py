"""Adds to a draft the open issues whose lines are finished, gone or reworded. Pure."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from copy import replace

from bot.basics.vocabulary import IssueId
from bot.crews.brief import MAX_FACT_TEXT_LENGTH
from bot.features.agents.split.dependencies.section import render_intro_without_issues
from bot.features.agents.split.left_out import render_as_code
from bot.features.agents.split.open_lines import find_filed_lines
from bot.features.agents.split.origin import SplitOrigin, find_origin_plan, parse_split_origin
from bot.features.agents.split.writer import COMMENT_PADDING, RenderedDraft
from bot.features.agents.split_drafts.facts import SPLIT_ISSUES
from bot.features.agents.split_drafts.passages.filed import find_changed_passages
from bot.features.agents.split_drafts.passages.whole_plan import read_whole_plan
from bot.features.agents.split_drafts.texts import TEXTS
from bot.features.plans.drafts.comment_check import find_placement_flaw, find_text_flaw
from bot.github.writes.marker import hash_text
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.entries import OutlineEntry
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.plan.details import TaskDetailsReader
from bot.text.plan.line_hierarchy import build_line_hierarchy, list_lines_except_front_matter_and_html
from bot.text.plan.source_mark import parse_source_file_mark
from bot.text.plan.steps import is_cancelled_or_struck_through, is_postponed
from bot.text.relations import build_grammar_settings
from bot.work.listing import build_plan_entry_listing


def add_outdated_section(draft: RenderedDraft, plan: IssueId, audience: Audience) -> RenderedDraft:
    """Return the draft with a list of as many outdated issues as fit, each with advice on what to do.

    The list is added only for a plan that comes from a file, since whoever edits the file does not see the
    issues.
    """
    body = audience.state.items[plan].body
    if body is None or parse_source_file_mark(audience.words(body) or "") is None:
        return draft
    say = TEXTS[audience.language]
    rows = dict(_OutdatedIssueFinder(plan, audience).list_outdated_rows())
    text_above = draft.text or f"{render_intro_without_issues(draft, audience)} {say.nothing_to_approve()}"
    start = f"{text_above}\n\n### {say.outdated()}\n\n"
    for count in range(len(rows), 0, -1):
        lines = [*rows.values()][:count]
        if count < len(rows):
            lines.append(f"- {say.more(count=len(rows) - count)}")
        text = start + "\n".join(lines)
        if find_placement_flaw(text, COMMENT_PADDING) is None:
            return replace(draft, text=text, cites=tuple(sorted({*draft.cites, *rows})))
    return draft


class _OutdatedIssueFinder:
    """Compares the issues that were filed for lines of ``plan`` with those lines as they are now."""

    def __init__(self, plan: IssueId, audience: Audience) -> None:
        self._plan = plan
        self._audience = audience
        plan_entries = PLAN_ENTRIES.of(audience.state).get(plan)
        source = (audience.words(plan_entries.text) if plan_entries else None) or ""
        document = parse_markdown(source)
        entries = read_outline_entries(document, build_grammar_settings(), MAX_FACT_TEXT_LENGTH)
        places = build_line_hierarchy(list_lines_except_front_matter_and_html(document), source)
        self._details = TaskDetailsReader(entries, places, source)
        dropped = {place.line.start for place in places if is_cancelled_or_struck_through(place) or is_postponed(place)}
        goals = {entry.start for entry in entries if entry.goal} - dropped
        self._issues_with_goals = {item for start, item in find_filed_lines(plan, audience).items() if start in goals}
        """The issues that were filed for plain entries which the plan still asks for."""
        # A cancelled row is no step any more, but its issue may still be paired with it by its title.
        work_entries = (entry for entry in entries if entry.step or entry.stands or entry.ticked is not None)
        entry_at = {entry.start: entry for entry in work_entries}
        self._lines_by_issue = defaultdict[IssueId, list[OutlineEntry]](list)
        for listed in build_plan_entry_listing(plan, audience.work, as_master=True).entries:
            if listed.start not in entry_at:
                continue
            for item in listed.items:
                self._lines_by_issue[item].append(entry_at[listed.start])

    def list_outdated_rows(self) -> Iterator[tuple[IssueId, str]]:
        """Yield each outdated issue with a Markdown list row that says what became of its lines."""
        audience = self._audience
        say = TEXTS[audience.language]
        whole = read_whole_plan(self._plan, audience)
        changed_passages = find_changed_passages(self._plan, whole, audience)
        for item in sorted(audience.work.find_parts(self._plan)):
            origin = self._read_split_origin(item)
            change = self._find_line_change(item, origin) if origin and origin.lines else None
            if change is None and item in changed_passages:
                change = "passage", changed_passages[item]
            if change is None:
                continue
            change_kind, new_words = change
            name = str(audience.render_short_name(item))
            title = render_as_code(audience.get_title_text(item) or "…")
            row = say.outdated_issue(name=name, title=title, what=change_kind, words=render_as_code(new_words))
            if find_text_flaw(row) is not None:  # It would make each edit of the draft invalid.
                row = say.outdated_issue(name=name, title="", what=change_kind, words="…")
            yield item, f"- {row}"

    def _read_split_origin(self, item: IssueId) -> SplitOrigin | None:
        """Return the plan and lines that ``item`` was created for, if it is an open issue from a split of this plan."""
        state = self._audience.state
        if item not in SPLIT_ISSUES.of(state) or not self._audience.is_open(item):
            return None
        body = state.items[item].body
        origin = parse_split_origin(self._audience.words(body) or "") if body else None
        return origin if origin and find_origin_plan(origin, state) == self._plan else None

    def _find_line_change(self, item: IssueId, origin: SplitOrigin) -> tuple[str, str] | None:
        """Return whether the plan lines of ``item`` are "gone", "done" or "reworded", with the new text of a
        reworded one.

        Return ``None`` if the issue still matches its lines.
        """
        lines = self._lines_by_issue[item]
        if not lines:
            return None if item in self._issues_with_goals else ("gone", "")
        if all(line.ticked or line.finished for line in lines):
            return "done", ""
        changed = [line for line in lines if hash_text(line.words) not in origin.lines]
        new_words = self._find_reworded_title(item, changed)
        return None if new_words is None else ("reworded", new_words)

    def _find_reworded_title(self, item: IssueId, changed: Sequence[OutlineEntry]) -> str | None:
        """Return the title of the first ``changed`` line that was really reworded, or ``None``.

        A change of a line's status or dependencies is not a rewording, nor is a wording that the issue
        contains already.
        """
        issue = self._audience.state.items[item]
        texts = (self._audience.words(text) or "" for text in (issue.title, issue.body) if text)
        issue_words = _normalize_words(" ".join(texts))
        titles = (self._details.read_title(line).words for line in changed)
        return next((title for title in titles if _normalize_words(title) not in issue_words), None)


def _normalize_words(text: str) -> str:
    """Return only the words of ``text``, case-folded and each between spaces.

    References such as ``#12`` are removed, since the name of its issue may have been added to a line.
    """
    words = re.findall(r"[^\W_]+", re.sub(r"[\w./-]*#[0-9]+", "", text).casefold())
    return f" {' '.join(words)} "

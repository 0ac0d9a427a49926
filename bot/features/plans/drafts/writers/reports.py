"""Renders the sections that report on work: updates from linked master issues, the summary and the changelog. Pure.

Each report says which items a crew compares with the issue's text, and makes its rows from the pairs
that the crew found. A model's summary stands above them.
"""

from collections.abc import Iterable, Iterator, Sequence
from copy import replace
from itertools import chain, groupby
from textwrap import wrap

from bot.basics.vocabulary import Instant, IssueId, Language
from bot.crews.brief import Brief, PlanLineKind, TheoryFact
from bot.crews.port import Finished
from bot.features.plans.drafts.details import MasterStatus
from bot.features.plans.drafts.plan_reading import PURPOSES_WITH_SENTENCES
from bot.features.plans.drafts.table import SECTION_TABLES, Draft, get_seen_marks
from bot.features.plans.drafts.texts import TEXTS
from bot.features.plans.drafts.writers.master_progress import MasterProgress, compute_progress, find_linked_masters
from bot.features.plans.drafts.writers.plan_comparison import render_signature
from bot.features.plans.drafts.writers.result_rows import render_model_sentences
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import TEXTS as CORE
from bot.orchestrator.say.wording import format_day, render_link_sentence, take_rows_that_fit
from bot.record.draft import DraftAuthorKind, DraftPurpose
from bot.text.escape import escape_for_github
from bot.text.plain import sanitize_quotation
from bot.text.templates import Markdown, TemplateMacros
from bot.work.endings import get_end_reason
from bot.work.period import (
    find_counted_work,
    find_merged_pulls_of_open_issues,
    list_changelog_work,
    list_finished_work,
    sort_by_last_change,
)
from bot.work.reasons import ReasonKind
from bot.work.suggestions import list_model_links
from bot.work.texts import render_also_open

MAX_SHORT_LIST_ROWS = 5
"""The most rows of a short list. Further ones are only counted."""
REPEATED_QUOTE_CHARS = 40
"""The number of code points to which an entry of the plan is shortened when it is quoted again."""
MAX_SECTION_CHARS = 16_000
"""The most code points of one section, so that several sections fit into one issue."""


class WorkReport:
    """The base class of the sections that report on an issue's work."""

    def __init__(self, draft: Draft, audience: Audience) -> None:
        self.cited_items = {draft.item}
        """The items that the text names. The text names no item that is not in the brief."""
        self._draft = draft
        self._audience = audience
        self._language = audience.language
        self._statements_by_item: dict[IssueId, list[TheoryFact]] = {}
        """For each item in the brief, the entries of the plan that name it or were matched with it."""
        self._inferred_pairs: set[tuple[IssueId, TheoryFact]] = set()
        """The pairs of an item and a plan entry that were matched although the entry does not name the item."""
        self._engine = DraftAuthorKind.TEMPLATE
        self._has_inferred_marker = False
        self._omitted_count = 0
        self._quoted_entries: set[str] = set()
        self._quoted_words: dict[str, str] = {}
        """For the words of each entry of the plan, those by which it is quoted."""
        self._counted_work = find_counted_work(draft.item, audience.work)
        self._merged_for_open_issues = find_merged_pulls_of_open_issues(self._counted_work, audience.work)
        plans = (draft.item, *self._counted_work)
        self._model_links = {link.item for plan in plans for link in list_model_links(plan, audience.work)}

    @property
    def _say(self) -> TemplateMacros:
        return TEXTS[self._language]

    def list_subjects(self) -> Iterable[IssueId]:
        """Return the items to put into the crew's brief, the most important first."""
        raise NotImplementedError

    def _render_lines(self) -> Iterator[str]:
        """Yield the lines of the report, title first, or nothing if there is nothing to propose."""
        raise NotImplementedError

    def add_statuses(self, brief: Brief) -> Brief:
        """Return ``brief`` with the progress of the issue and its work, which a model needs to sum it up."""
        work = tuple(replace(fact, status=self._describe_status(fact.item, brief)) for fact in brief.work)
        return replace(brief, work=work, status=self._describe_status(brief.target, brief))

    def _describe_status(self, item: IssueId, brief: Brief) -> str:
        """Describe the progress of ``item`` to a model."""
        audience = self._audience
        facts = [audience.work.get_status(item).value]
        if not audience.is_open(item) and (ended_at := audience.get_state_change_time(item)):
            facts.append(f"since {format_day(ended_at)}")
        progress = compute_progress(item, audience)
        count = progress.count
        if count.total:
            also_open = render_also_open(count.also_open, Language.ENGLISH)
            facts.append(f"{count.done} of its {count.total} pieces are done{also_open}")
        if blocker_ids := [fact.id for fact in brief.work if fact.item in progress.blockers]:
            facts.append(f"it waits for {' '.join(blocker_ids)}")
        if any(mark.item == item for mark in self._draft.news):
            facts.append("this is new")
        return ", ".join(facts)

    def render(self, brief: Brief, finished: Finished, now: Instant) -> str | None:
        """Render the section from the brief and the crew's result, or return ``None`` if there is nothing to
        propose.
        """
        paired = set(finished.pairs)
        self._engine = finished.engine
        self._quoted_words = {line.words: line.quoted_words for line in brief.theory}
        has_sentences = bool(finished.summary) and self._draft.purpose in PURPOSES_WITH_SENTENCES
        if has_sentences:
            self._language = brief.sentence_language
        for work in brief.work:
            naming_statements = [line for line in brief.theory if work.id in (*line.refers, *line.confirmed)]
            matched_statements = [
                statement
                for statement in brief.theory
                if (statement.id, work.id) in paired and statement not in naming_statements
            ]
            self._statements_by_item[work.item] = naming_statements + matched_statements
            self._inferred_pairs.update((work.item, statement) for statement in matched_statements)
        lines = [*self._render_lines()]
        shown_lines = take_rows_that_fit(lines, MAX_SECTION_CHARS)
        footer = self._render_omitted_count(
            self._omitted_count + sum(line.lstrip(" ").startswith("- ") for line in lines[len(shown_lines) :])
        )
        date = f"\n{self._say.as_of(day=format_day(now))}"
        summary = []
        small_print = [render_signature(self._say, finished)] if self._has_inferred_marker else []
        if has_sentences:
            summary.append(f"\n{render_model_sentences(finished.summary)}")
            small_print.insert(0, self._say.model_legend(model=finished.model, agent=finished.agent))
            self.cited_items.update(work.item for work in brief.work)  # The sentences may tell of any.
        if small_print:
            footer = [*footer, f"\n<sub>{' '.join(small_print)}</sub>"]
        return "\n".join((*shown_lines[:1], *summary, date, *shown_lines[1:], *footer)) if lines else None

    def _keep_briefed_items(self, items: Iterable[IssueId]) -> list[IssueId]:
        """Return those of ``items`` that the report may name: the work in the brief, and the issue itself."""
        return [item for item in items if item in self._statements_by_item or item == self._draft.item]

    def _cite_item(self, item: IssueId) -> Markdown:
        """Render the name and title of ``item``, and add it to ``cited_items``."""
        self.cited_items.add(item)
        title = _quote_text(self._audience.get_title_text(item) or "")
        return Markdown(f"{self._audience.render_item_link(item)} {title}")

    def _render_blockers(self, items: Sequence[IssueId]) -> Markdown:
        names = [self._cite_item(blocker) for blocker in self._keep_briefed_items(items[:MAX_SHORT_LIST_ROWS])]
        if 0 < len(names) < len(items):
            names.append(self._say.other_work(count=len(items) - len(names)))
        return Markdown(", ").join(names)

    def _render_status(self, item: IssueId, item_progress: MasterProgress) -> Markdown:
        return self._say.progress(
            status=self._refine_state_name(item, item_progress.status.value),
            done=item_progress.count.done,
            total=item_progress.count.total,
            also_open=render_also_open(item_progress.count.also_open, self._language),
            blockers=self._render_blockers(
                item_progress.blockers if item_progress.status is MasterStatus.BLOCKED else ()
            ),
        )

    def _refine_state_name(self, item: IssueId, state: str) -> str:
        """Return "not-planned" or "reverted" if ``item`` has ended so, and otherwise ``state``."""
        reason = get_end_reason(item, self._audience.state)
        return reason.value if reason in (ReasonKind.NOT_PLANNED, ReasonKind.REVERTED) else state

    def _list_blockers(self, item: IssueId) -> list[IssueId]:
        return [blocker.item for blocker in self._audience.work.find_blockers(item)]

    def _render_inferred_marker(self, item: IssueId, statement: TheoryFact) -> str:
        """Return the marker that says how ``statement`` was matched with ``item``, or "" if it names the item
        itself.
        """
        matched = (item, statement) in self._inferred_pairs
        self._has_inferred_marker |= matched
        return self._say.found_by(engine=self._engine.value) if matched else ""

    def _render_work_rows(self, items: Iterable[IssueId]) -> Iterator[str]:
        """Yield a row for each item. Several items for the same entry of the plan are nested under that entry."""
        groups: dict[TheoryFact | IssueId, list[IssueId]] = {}
        for item in items:
            entries = (
                statement
                for statement in self._statements_by_item[item]
                if statement.kind is not PlanLineKind.REFERENCE
            )
            groups.setdefault(next(entries, None) or item, []).append(item)
        for key, (first, *others) in groups.items():
            if not isinstance(key, TheoryFact):
                yield self._render_work_row(first)
            elif not others:
                entry = self._quote_entry(key.quoted_words) if self._is_worth_quoting(key) else ""
                yield self._render_work_row(first, self._render_inferred_marker(first, key), entry)
            else:
                head = self._say.for_entry(entry=self._quote_entry(key.quoted_words))
                yield f"- {head}\n  {self._render_work_row(first, self._render_inferred_marker(first, key))}"
                yield from (
                    f"  {self._render_work_row(other, self._render_inferred_marker(other, key))}" for other in others
                )

    def _is_worth_quoting(self, entry: TheoryFact) -> bool:
        """Return whether the row of the only item of ``entry`` quotes that entry."""
        return True

    def _render_work_row(self, item: IssueId, marker: str = "", entry: str = "") -> str:
        name = self._cite_item(item)
        if item in self._model_links:
            marker = self._say.found_by(engine=DraftAuthorKind.CREW.value)
        blockers = self._render_blockers(self._list_blockers(item))
        has_open_issue = item in self._merged_for_open_issues
        row = self._say.work_for(name=name, entry=entry, how=marker, blockers=blockers, has_open_issue=has_open_issue)
        return f"- {row}"

    def _quote_entry(self, words: str) -> Markdown:
        """Quote an entry of the plan: in full the first time, and by its first words after that.

        It stays in full if another quoted entry begins with the same words.
        """
        start = "".join(wrap(words, REPEATED_QUOTE_CHARS)[:1])
        is_unambiguous_repeat = [
            quoted_entry for quoted_entry in self._quoted_entries if quoted_entry.startswith(start)
        ] == [words]
        self._quoted_entries.add(words)
        return _quote_text(f"{start} …" if is_unambiguous_repeat and start != words else words)

    def _render_omitted_count(self, count: int) -> list[str]:
        return [f"- {self._say.more(count=count)}"] if count > 0 else []


class UpdatesReport(WorkReport):
    """The section that sets what an issue says about its linked master issues beside their current state.

    It covers the linked master issues that the issue mentions or links to. It shows only the master issues
    and work that changed, or all of them if nothing changed and a person asked for the update.
    """

    def __init__(self, draft: Draft, audience: Audience) -> None:
        super().__init__(draft, audience)
        self._links = find_linked_masters(draft.item, audience)
        self._progress = {master: compute_progress(master, audience) for master in self._links}
        self._changed_items = {mark.item for mark in draft.news}

    def list_subjects(self) -> Iterator[IssueId]:
        yield from self._links
        for linked_progress in self._progress.values():
            yield from linked_progress.blockers[:MAX_SHORT_LIST_ROWS]
        work = chain.from_iterable(map(self._list_closed_or_reopened_work, self._links))
        yield from sorted(work, key=lambda item: item not in self._changed_items)

    def _list_closed_or_reopened_work(self, master: IssueId) -> list[IssueId]:
        """List the work of ``master`` that was closed or reopened, except items that have their own part in
        the report.
        """
        linked_progress = self._progress[master]
        reopened = dict.fromkeys(
            item for item in (*linked_progress.left, *linked_progress.blockers) if item in self._changed_items
        )
        work = dict.fromkeys((*reopened, *linked_progress.ended))
        return [item for item in work if item not in self._links]

    def _render_lines(self) -> Iterator[str]:
        parts = {}
        for master in self._keep_briefed_items(self._links):
            quoted_items = [
                item
                for item in (master, *self._list_closed_or_reopened_work(master))
                if self._statements_by_item.get(item)
            ]
            if quoted_items or self._links[master].source == self._draft.item:
                parts[master] = quoted_items
        changed = {
            master: [item for item in quoted_items if item == master or item in self._changed_items]
            for master, quoted_items in parts.items()
            if self._has_news(master, quoted_items)
        }
        shown = changed
        if not changed and not self._draft.unasked:
            shown = parts
        if shown:
            yield f"## {self._say.updates_title()}"
        for master, quoted_items in shown.items():
            yield f"\n{self._render_master_heading(master)}\n"
            if master not in quoted_items:
                yield f"- {render_link_sentence(self._links[master], self._audience, self._language)}."
            for item in quoted_items:
                yield from (
                    self._render_statement_row(item, statement)
                    for statement in self._statements_by_item[item][:MAX_SHORT_LIST_ROWS]
                )

    def _has_news(self, master: IssueId, quoted_items: Iterable[IssueId]) -> bool:
        """Return whether ``master``, or work of it that the issue mentions, has changed.

        Finished work also counts if the approved section names it, for example as a blocker.
        """
        audience = self._audience
        section = SECTION_TABLES[DraftPurpose.UPDATES].of(audience.state).get(self._draft.item)
        approved = (audience.words(section.body) if section else None) or ""
        linked_progress = self._progress[master]
        finished = self._changed_items.intersection(linked_progress.ended)
        named = (item for item in finished if audience.render_item_link(item) in approved)
        return not self._changed_items.isdisjoint((master, *quoted_items, *named))

    def _render_master_heading(self, master: IssueId) -> str:
        linked_progress = self._progress[master]
        item = self._draft.item
        seen_marks = get_seen_marks(item, self._audience.state)
        previous_status = next((mark.status for mark in seen_marks if mark.master == mark.item == master), None)
        return self._say.linked_master(
            name=self._cite_item(master),
            status=self._render_status(master, linked_progress),
            was=previous_status.value if previous_status and previous_status is not linked_progress.status else "",
        )

    def _render_statement_row(self, item: IssueId, statement: TheoryFact) -> str:
        state = self._audience.state.items[item].state
        row = self._say.statement(
            words=_quote_text(statement.quoted_words),
            box={True: "ticked", False: "unticked", None: ""}[statement.ticked],
            work="" if item in self._links else self._cite_item(item),
            state=self._refine_state_name(item, state.value),
            how=self._render_inferred_marker(item, statement),
        )
        return f"- {row}"


class SummaryReport(WorkReport):
    """The section that sums up the status of an issue, and of the plans in it, on one screen."""

    def __init__(self, draft: Draft, audience: Audience) -> None:
        super().__init__(draft, audience)
        work = audience.work
        inner_plans = filter(work.masters.__contains__, self._counted_work)
        self._masters = [*dict.fromkeys((*find_linked_masters(draft.item, audience), *inner_plans))]
        items = sort_by_last_change(self._counted_work.keys() - work.masters, audience.state)
        left = sorted(filter(work.counts_as_open, items))
        own = compute_progress(draft.item, audience)
        self._own_progress = own
        self._uncounted_pulls = sorted(own.count.uncounted_pulls, key=audience.get_state_change_time, reverse=True)
        self._items_by_status = {
            "finished": list_finished_work(self._merged_for_open_issues.union(items), work, Instant(0)),
            "not-planned": [item for item in items if get_end_reason(item, audience.state) is ReasonKind.NOT_PLANNED],
            "reverted": [item for item in items if get_end_reason(item, audience.state) is ReasonKind.REVERTED],
            "blocked": [item for item in left if work.is_blocked(item)],
            "open": [item for item in left if not work.is_blocked(item)],
        }

    def list_subjects(self) -> Iterator[IssueId]:
        own = self._own_progress
        for items in (own.blockers, *self._items_by_status.values(), self._uncounted_pulls):
            yield from items[:MAX_SHORT_LIST_ROWS]
        for blocked_item in self._items_by_status["blocked"][:MAX_SHORT_LIST_ROWS]:
            yield from self._list_blockers(blocked_item)[:MAX_SHORT_LIST_ROWS]
        yield from self._masters
        for master in self._masters:
            yield from self._list_blockers(master)[:MAX_SHORT_LIST_ROWS]

    def _render_lines(self) -> Iterator[str]:
        own = self._own_progress
        if not (own.count.total or self._uncounted_pulls or self._masters):
            return
        yield f"## {self._say.summary_title()}"
        yield f"\n{self._say.own_status(status=self._render_status(self._draft.item, own))}"
        for name, items in self._items_by_status.items():
            yield from self._render_titled_list(
                name, [*self._render_work_rows(self._keep_briefed_items(items[:MAX_SHORT_LIST_ROWS]))], len(items)
            )
        tasks = [f"- {_quote_text(self._quoted_words.get(task, task))}" for task in own.tasks[:MAX_SHORT_LIST_ROWS]]
        yield from self._render_titled_list("tasks", tasks, len(own.tasks))
        pulls = [*map(self._render_pull_row, self._keep_briefed_items(self._uncounted_pulls[:MAX_SHORT_LIST_ROWS]))]
        yield from self._render_titled_list("pulls", pulls, len(self._uncounted_pulls))
        masters = [*map(self._render_master_row, self._keep_briefed_items(self._masters))]
        yield from self._render_titled_list("masters", masters, len(self._masters))

    def _render_pull_row(self, pull: IssueId) -> str:
        state = CORE[self._language].state(value=self._audience.state.items[pull].state.value)
        return f"- {self._cite_item(pull)} · {state}"

    def _render_master_row(self, master: IssueId) -> str:
        status = self._render_status(master, compute_progress(master, self._audience))
        return f"- {self._say.linked_master(name=self._cite_item(master), status=status, was='')}"

    def _render_titled_list(self, name: str, rows: Sequence[str], total: int) -> Iterator[str]:
        if rows:
            yield f"\n**{self._say.summary_list(name=name)}**\n"
            yield from (*rows, *self._render_omitted_count(total - len(rows)))


class ChangelogReport(WorkReport):
    """The section that lists the finished work of an issue, and of the plans in it, by day, the newest first."""

    def list_subjects(self) -> list[IssueId]:
        return list_changelog_work(self._draft.item, self._audience.work, self._draft.since)

    def _render_lines(self) -> Iterator[str]:
        finished = self.list_subjects()
        since = self._draft.since
        if shown := self._keep_briefed_items(finished):
            yield f"## {self._say.changelog_title(since=format_day(since) if since else '')}"
            for date, items in groupby(shown, self._format_finish_day):
                yield f"\n**{date}**\n"
                yield from self._render_work_rows(items)
            self._omitted_count = len(finished) - len(shown)

    def _is_worth_quoting(self, entry: TheoryFact) -> bool:
        # "#12 Send invoices" only repeats the title of its issue.
        return len(entry.refers) != 1

    def _format_finish_day(self, item: IssueId) -> str:
        finished_at = self._audience.get_state_change_time(item)
        return format_day(finished_at) if finished_at else self._say.undated()


def explain_empty_report(item: IssueId, purpose: DraftPurpose, audience: Audience, language: Language) -> Markdown:
    """Say why a draft about ``item`` has nothing to propose."""
    say = TEXTS[language]
    if purpose is DraftPurpose.CHANGELOG and (finished := list_changelog_work(item, audience.work, Instant(0))):
        finished_at = audience.get_state_change_time(finished[0])
        return say.nothing_finished_since(last_day=format_day(finished_at) if finished_at else "")
    return say.nothing_to_report(purpose=purpose.value)


def _quote_text(words: str) -> Markdown:
    return Markdown(f"“{escape_for_github(sanitize_quotation(words)) or '…'}”")


REPORT_CLASSES: dict[DraftPurpose, type[WorkReport]] = {
    DraftPurpose.UPDATES: UpdatesReport,
    DraftPurpose.SUMMARY: SummaryReport,
    DraftPurpose.CHANGELOG: ChangelogReport,
}

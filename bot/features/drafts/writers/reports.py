"""The sections that report on work: updates from linked master issues, the summary and the changelog. Pure.

Each says which items a crew compares with the issue's text, and makes its sentences from the pairs that were found.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, groupby
from textwrap import wrap

from bot.crews.brief import Brief, Theory, TheoryFact
from bot.crews.port import Finished
from bot.features.drafts.facts import Status
from bot.features.drafts.table import SECTIONS, Draft, seen_at
from bot.features.drafts.texts import TEXTS
from bot.features.drafts.writers.masters import Progress, linked_masters, progress
from bot.features.drafts.writers.theory import signature
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_day, render_link_sentence, take_rows_that_fit
from bot.record.draft import DraftEngine, DraftPurpose
from bot.text.escape import inert
from bot.text.plain import borrowed
from bot.text.templates import Markdown
from bot.vocabulary import Instant, IssueId
from bot.work.endings import get_end_reason
from bot.work.reasons import ReasonKind

FEW = 5
"""Rows of a short list; more are counted."""
SHORT = 40
"""Code points to which an entry of the plan is shortened when it is quoted again."""
LIMIT = 16_000
"""Code points of a section, so that several fit into one issue."""


class Report:
    """``cited``: the items that the text names. It names none that is not in the brief."""

    def __init__(self, draft: Draft, audience: Audience) -> None:
        self.cited = {draft.item}
        self._draft = draft
        self._audience = audience
        self._say = TEXTS[audience.language]
        self._statements: dict[IssueId, list[TheoryFact]] = {}
        self._matched: set[tuple[IssueId, TheoryFact]] = set()
        self._engine = DraftEngine.TEMPLATE
        self._marked = False
        self._left_out = 0
        self._entries: set[str] = set()

    def subjects(self) -> Iterable[IssueId]:
        """The items for the brief, the most important first."""
        raise NotImplementedError

    def _lines(self) -> Iterator[str]:
        """The lines of the report, title first; none if there is nothing to propose."""
        raise NotImplementedError

    def text(self, brief: Brief, finished: Finished, now: Instant) -> str | None:
        paired = set(finished.pairs)
        self._engine = finished.engine
        for work in brief.work:
            named = [one for one in brief.theory if work.id in one.refers]
            found = [
                one for one in brief.theory if (one.id, work.id) in paired and one not in named
            ]
            self._statements[work.item] = named + found
            self._matched.update((work.item, one) for one in found)
        lines = [*self._lines()]
        kept = take_rows_that_fit(lines, LIMIT)
        more = self._more(
            self._left_out + sum(line.lstrip(" ").startswith("- ") for line in lines[len(kept) :])
        )
        date = f"\n{self._say.as_of(day=format_day(now))}"
        if self._marked:
            more = [*more, f"\n<sub>{signature(self._say, finished)}</sub>"]
        return "\n".join((*kept[:1], date, *kept[1:], *more)) if lines else None

    def _briefed(self, items: Iterable[IssueId]) -> list[IssueId]:
        return [one for one in items if one in self._statements or one == self._draft.item]

    def _named(self, item: IssueId) -> Markdown:
        self.cited.add(item)
        title = _quoted(self._audience.get_title_text(item) or "")
        return Markdown(f"{self._audience.render_item_link(item)} {title}")

    def _blockers(self, items: Sequence[IssueId]) -> Markdown:
        names = [self._named(one) for one in self._briefed(items[:FEW])]
        if 0 < len(names) < len(items):
            names.append(self._say.other_work(count=len(items) - len(names)))
        return Markdown(", ").join(names)

    def _status(self, item: IssueId, found: Progress) -> Markdown:
        return self._say.progress(
            status=self._with_reason(item, found.status.value),
            done=found.done,
            total=found.total,
            blockers=self._blockers(found.blockers if found.status is Status.BLOCKED else ()),
        )

    def _with_reason(self, item: IssueId, state: str) -> str:
        return (
            "not-planned"
            if get_end_reason(item, self._audience.state) is ReasonKind.NOT_PLANNED
            else state
        )

    def _waits_for(self, item: IssueId) -> list[IssueId]:
        return [one.item for one in self._audience.work.find_blockers(item)]

    def _how(self, item: IssueId, statement: TheoryFact) -> str:
        """Marks a statement that does not name ``item`` itself."""
        matched = (item, statement) in self._matched
        self._marked |= matched
        return self._say.found_by(engine=self._engine.value) if matched else ""

    def _work(self, items: Iterable[IssueId]) -> Iterator[str]:
        """A row for each item. Those for the same entry of the plan stand under it."""
        groups: dict[TheoryFact | IssueId, list[IssueId]] = {}
        for item in items:
            entries = (one for one in self._statements[item] if one.kind is not Theory.REFERENCE)
            groups.setdefault(next(entries, None) or item, []).append(item)
        for key, (first, *others) in groups.items():
            if not isinstance(key, TheoryFact):
                yield self._work_row(first)
            elif not others:
                yield self._work_row(first, self._how(first, key), self._entry(key.words))
            else:
                head = self._say.for_entry(entry=self._entry(key.words))
                yield f"- {head}\n  {self._work_row(first, self._how(first, key))}"
                yield from (f"  {self._work_row(one, self._how(one, key))}" for one in others)

    def _work_row(self, item: IssueId, how: str = "", entry: str = "") -> str:
        name = self._named(item)
        blockers = self._blockers(self._waits_for(item))
        return f"- {self._say.work_for(name=name, entry=entry, how=how, blockers=blockers)}"

    def _entry(self, words: str) -> Markdown:
        """Quote an entry: in full the first time, then by its first words, unless another entry begins with them."""
        start = "".join(wrap(words, SHORT)[:1])
        known = [one for one in self._entries if one.startswith(start)] == [words]
        self._entries.add(words)
        return _quoted(f"{start} …" if known and start != words else words)

    def _more(self, count: int) -> list[str]:
        return [f"- {self._say.more(count=count)}"] if count > 0 else []


class Updates(Report):
    """The linked master issues that this one mentions or links to, with its statements beside their current state.

    It shows only the master issues and work that changed; all of them if none did and somebody asked.
    """

    def __init__(self, draft: Draft, audience: Audience) -> None:
        super().__init__(draft, audience)
        self._links = linked_masters(draft.item, audience)
        self._progress = {one: progress(one, audience) for one in self._links}
        self._news = {one.item for one in draft.news}

    def subjects(self) -> Iterator[IssueId]:
        yield from self._links
        for found in self._progress.values():
            yield from found.blockers[:FEW]
        work = chain.from_iterable(map(self._work_of, self._links))
        yield from sorted(work, key=lambda one: one not in self._news)

    def _work_of(self, master: IssueId) -> list[IssueId]:
        """The work of ``master`` that was closed or reopened, except items with their own part in the report."""
        found = self._progress[master]
        again = dict.fromkeys(one for one in (*found.left, *found.blockers) if one in self._news)
        work = dict.fromkeys((*again, *found.ended))
        return [one for one in work if one not in self._links]

    def _lines(self) -> Iterator[str]:
        parts = {}
        for master in self._briefed(self._links):
            quoted_items = [
                one for one in (master, *self._work_of(master)) if self._statements.get(one)
            ]
            if quoted_items or self._links[master].source == self._draft.item:
                parts[master] = quoted_items
        changed = {
            master: [one for one in quoted_items if one == master or one in self._news]
            for master, quoted_items in parts.items()
            if self._has_news(master, quoted_items)
        }
        shown = changed
        if not changed and not self._draft.unasked:
            shown = parts
        if shown:
            yield f"## {self._say.updates_title()}"
        for master, quoted_items in shown.items():
            yield f"\n{self._head(master)}\n"
            if master not in quoted_items:
                yield f"- {render_link_sentence(self._links[master], self._audience)}."
            for item in quoted_items:
                yield from (self._row(item, one) for one in self._statements[item][:FEW])

    def _has_news(self, master: IssueId, quoted_items: Iterable[IssueId]) -> bool:
        """Finished work also counts if the approved section names it, for example as a blocker."""
        audience = self._audience
        section = SECTIONS[DraftPurpose.UPDATES].of(audience.state).get(self._draft.item)
        approved = (audience.words(section.body) if section else None) or ""
        found = self._progress[master]
        finished = self._news.intersection(found.ended)
        named = (one for one in finished if audience.render_item_link(one) in approved)
        return not self._news.isdisjoint((master, *quoted_items, *named))

    def _head(self, master: IssueId) -> str:
        found = self._progress[master]
        item = self._draft.item
        seen = seen_at(item, self._audience.state)
        was = next((one.status for one in seen if one.master == one.item == master), None)
        return self._say.linked_master(
            name=self._named(master),
            status=self._status(master, found),
            was=was.value if was and was is not found.status else "",
        )

    def _row(self, item: IssueId, statement: TheoryFact) -> str:
        state = self._audience.state.items[item].state
        row = self._say.statement(
            words=_quoted(statement.words),
            box={True: "ticked", False: "unticked", None: ""}[statement.ticked],
            work="" if item in self._links else self._named(item),
            state=self._with_reason(item, state.value),
            how=self._how(item, statement),
        )
        return f"- {row}"


class Summary(Report):
    """The status of the issue, on one screen."""

    def __init__(self, draft: Draft, audience: Audience) -> None:
        super().__init__(draft, audience)
        self._links = linked_masters(draft.item, audience)
        own = progress(draft.item, audience)
        self._own = own
        self._lists = {
            "finished": [*own.finished],
            "not-planned": [*own.dropped],
            "blocked": [one for one in own.left if audience.work.is_blocked(one)],
            "open": [one for one in own.left if not audience.work.is_blocked(one)],
        }

    def subjects(self) -> Iterator[IssueId]:
        for items in (self._own.blockers, *self._lists.values()):
            yield from items[:FEW]
        for one in self._lists["blocked"][:FEW]:
            yield from self._waits_for(one)[:FEW]
        yield from self._links

    def _lines(self) -> Iterator[str]:
        own = self._own
        if not own.total and not self._links:
            return
        yield f"## {self._say.summary_title()}"
        yield f"\n{self._say.own_status(status=self._status(self._draft.item, own))}"
        for name, items in self._lists.items():
            yield from self._list(name, [*self._work(self._briefed(items[:FEW]))], len(items))
        yield from self._list(
            "tasks", [f"- {_quoted(one)}" for one in own.tasks[:FEW]], len(own.tasks)
        )
        masters = [*map(self._master, self._briefed(self._links))]
        yield from self._list("masters", masters, len(self._links))

    def _master(self, one: IssueId) -> str:
        status = self._status(one, progress(one, self._audience))
        return f"- {self._say.linked_master(name=self._named(one), status=status, was='')}"

    def _list(self, name: str, rows: Sequence[str], count: int) -> Iterator[str]:
        if rows:
            yield f"\n**{self._say.summary_list(name=name)}**\n"
            yield from (*rows, *self._more(count - len(rows)))


class Changelog(Report):
    """The finished work by day, the newest first."""

    def subjects(self) -> list[IssueId]:
        finished = progress(self._draft.item, self._audience).finished
        return [
            one
            for one in finished
            if self._audience.get_state_change_time(one) >= self._draft.since
        ]

    def _lines(self) -> Iterator[str]:
        finished = self.subjects()
        since = self._draft.since
        if shown := self._briefed(finished):
            yield f"## {self._say.changelog_title(since=format_day(since) if since else '')}"
            for date, items in groupby(shown, self._day):
                yield f"\n**{date}**\n"
                yield from self._work(items)
            self._left_out = len(finished) - len(shown)

    def _day(self, item: IssueId) -> str:
        at = self._audience.get_state_change_time(item)
        return format_day(at) if at else self._say.undated()


def _quoted(words: str) -> Markdown:
    return Markdown(f"“{inert(borrowed(words)) or '…'}”")


REPORTS: dict[DraftPurpose, type[Report]] = {
    DraftPurpose.UPDATES: Updates,
    DraftPurpose.SUMMARY: Summary,
    DraftPurpose.CHANGELOG: Changelog,
}

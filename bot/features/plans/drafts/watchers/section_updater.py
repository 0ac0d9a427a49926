"""Keeps approved sections up to date: when something that a section was made from changes, a new draft is requested.

The rules decide whether it is drafted. Only changes of what the section may show lead to a request, so that its time
reveals nothing about hidden items. A decision that changes none of that costs one look-up.
"""

from collections.abc import Iterator
from hashlib import sha256

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.plans.drafts.details import Cited
from bot.features.plans.drafts.inbounds import COMPARISON_STEP, SectionDue
from bot.features.plans.drafts.stamps import list_linked_work, stamp_items
from bot.features.plans.drafts.table import (
    LINK_THEORY_SECTIONS,
    ApprovedSection,
    is_section_edited_by_person,
    list_open_drafts,
)
from bot.features.plans.drafts.writers.briefing import list_compared_work
from bot.features.plans.drafts.writers.draft_writer import build_item_audience
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.draft import DraftPurpose
from bot.record.fact import Fact, ItemObserved, ItemRemoved, RepositoryObserved, RepositoryRemoved
from bot.record.payload import Decided, Received
from bot.state.feature_tables.silence import get_silence_end
from bot.state.keys import make_item_key
from bot.state.table import Table

_PURPOSE = DraftPurpose.LINK_THEORY


class SectionUpdater(FeatureWorker):
    """The worker that requests a new draft for an automatically updated section when its sources have changed."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._changed = context.watch_state(LINK_THEORY_SECTIONS.of)
        context.watch_state(lambda state: state.written_aspects, self._changed)
        self._indexed_sections: Table[IssueId, ApprovedSection] | None = None
        self._dependents: dict[IssueId, set[IssueId]] = {}
        """For each item, the issues whose sections were made from it."""
        self._versions: dict[IssueId, Index] = {}
        """The last seen version of each issue with a section."""
        self._links = context.state.links
        self._dirty_items: set[IssueId] = set()
        """The issues whose sections must be compared with the state again."""
        self._due_times: dict[IssueId, Instant] = {}
        self._logged_causes: set[str] = set()

    @property
    def busy(self) -> bool:
        """Whether a section is due and has no open draft."""
        soon = self._context.now + self._context.limits.redraft
        due_items = (item for item, due_at in self._due_times.items() if due_at <= soon)
        return any(not any(list_open_drafts(item, self._context.state, _PURPOSE)) for item in due_items)

    async def run(self) -> None:
        """Request a new draft for each section that is due."""
        context = self._context
        while True:
            if self._indexed_sections is not LINK_THEORY_SECTIONS.of(context.state):
                self._rebuild_dependency_index()
            self._mark_changed_issues_dirty()
            while self._dirty_items:
                self._schedule_if_outdated(self._dirty_items.pop())
            due_item = min((item for item, due_at in self._due_times.items() if due_at <= context.now), default=None)
            if due_item is None:
                await self._changed.wait(min(self._due_times.values(), default=None))
            else:
                await self._request_draft(due_item)

    def on_decision(self, decided: Decided) -> None:
        """Mark as dirty each section whose sources, or whose own issue, the decision may have changed."""
        for fact in decided.facts:
            for item in self._list_affected_items(fact):
                self._dirty_items |= self._dependents.get(item, set())
        self._mark_changed_issues_dirty()
        if self._dirty_items:
            self._changed.set()

    def _mark_changed_issues_dirty(self) -> None:
        """Mark as dirty the issues with a section that have changed, or all of them if a link has."""
        for item, version in self._versions.items():
            current_version = self._context.state.get_version(make_item_key(item))
            if current_version != version:
                self._versions[item] = current_version
                self._dirty_items.add(item)
        if self._links is not self._context.state.links:  # A linked master issue may have gained or lost a part.
            self._links = self._context.state.links
            self._dirty_items.update(self._versions)

    def _list_affected_items(self, fact: Fact) -> Iterator[IssueId]:
        match fact:
            case ItemObserved(item):
                yield item.id
            case ItemRemoved(item):
                yield item
            case RepositoryObserved() | RepositoryRemoved():
                yield from self._dependents  # all, since who may read what has changed; this is rare
            case _:
                return

    def _rebuild_dependency_index(self) -> None:
        """Find the sections to keep up to date, and the items that each depends on."""
        self._indexed_sections = LINK_THEORY_SECTIONS.of(self._context.state)
        auto_sections = {item: section for item, section in self._indexed_sections.items() if section.auto is not None}
        self._dependents = {}
        for item, section in auto_sections.items():
            for cited in section.stands:
                self._dependents.setdefault(cited.item, set()).add(item)
        self._versions = {item: Index(-1) for item in auto_sections}
        self._due_times = {item: due for item, due in self._due_times.items() if item in auto_sections}

    def _schedule_if_outdated(self, item: IssueId) -> None:
        """Schedule a new draft of the section of ``item`` if its facts have changed, and otherwise cancel a
        scheduled one.

        The delay turns a burst of changes into one draft.
        """
        state = self._context.state
        section = LINK_THEORY_SECTIONS.of(state).get(item)
        if section is None or section.auto is None:
            return
        if is_section_edited_by_person(item, _PURPOSE, state) or self._stamp_sources(item, section) != section.stands:
            soon = Instant(self._context.now + self._context.limits.redraft)
            # In a muted thread, an update would cost a model's calls and not be written.
            self._due_times[item] = max(min(self._due_times.get(item, soon), soon), get_silence_end(item, state))
        else:
            self._due_times.pop(item, None)

    def _stamp_sources(self, item: IssueId, section: ApprovedSection) -> tuple[Cited, ...]:
        """Return the items that a new draft of ``section`` would be made from, with their stamps."""
        state = self._context.state
        linked = list_linked_work(item, state)
        # A section of an earlier version knows no parts, and an upgrade alone must not renew it.
        has_parts = COMPARISON_STEP in dict(section.steps)
        compared = list_compared_work(item, linked, build_item_audience(item, self._context), with_parts=has_parts)
        return stamp_items((item, *compared.items), item, state)

    async def _request_draft(self, item: IssueId) -> None:
        """Log that the section of ``item`` is due for a new draft, or postpone that while it has an open draft."""
        state = self._context.state
        section = LINK_THEORY_SECTIONS.of(self._context.state)[item]
        del self._due_times[item]
        if any(list_open_drafts(item, state, _PURPOSE)):
            self._due_times[item] = Instant(self._context.now + self._context.limits.redraft)
            return
        current_stamps = self._stamp_sources(item, section)
        fingerprint = (
            "theirs"
            if is_section_edited_by_person(item, _PURPOSE, state)
            else sha256(repr(current_stamps).encode()).hexdigest()[:16]
        )
        cause = f"section:{item.repo}/{item.number}:{section.draft}:{fingerprint}"
        if cause not in self._logged_causes:
            self._logged_causes.add(cause)
            await self._context.propose(Received(SectionDue(item)), cause)

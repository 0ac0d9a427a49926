"""Keeps approved sections up to date: when something that a section was made from changes, a new draft is requested.

The rules decide whether it is drafted. Only changes of what the section may show lead to a request, so that its time
reveals nothing about hidden items. A decision that changes none of that costs one look-up.
"""

from collections.abc import Iterator
from hashlib import sha256

from bot.features.drafts.inbounds import SectionDue
from bot.features.drafts.stamps import stands
from bot.features.drafts.table import THEORIES, Section, is_theirs, open_at
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.draft import DraftPurpose
from bot.record.fact import Fact, ItemObserved, ItemRemoved, RepositoryObserved, RepositoryRemoved
from bot.record.payload import Decided, Received
from bot.state.keys import make_item_key
from bot.state.table import Table
from bot.vocabulary import Index, Instant, IssueId

_PURPOSE = DraftPurpose.LINK_THEORY


class SectionUpdater(FeatureWorker):
    """The sections that are kept up to date, and those that are due."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._changed = context.watch_state(THEORIES.of)
        context.watch_state(lambda state: state.own, self._changed)
        self._known: Table[IssueId, Section] | None = None
        self._resting: dict[IssueId, set[IssueId]] = {}
        self._versions: dict[IssueId, Index] = {}
        self._stirred: set[IssueId] = set()
        self._due: dict[IssueId, Instant] = {}
        self._said: set[str] = set()

    @property
    def busy(self) -> bool:
        """Whether a section is due and has no open draft."""
        return any(not any(open_at(item, self._context.state, _PURPOSE)) for item in self._due)

    async def run(self) -> None:
        """Request a new draft for each section that is due."""
        context = self._context
        while True:
            if self._known is not THEORIES.of(context.state):
                self._learn()
            self._notice()
            while self._stirred:
                self._compare(self._stirred.pop())
            due = min((item for item, at in self._due.items() if at <= context.now), default=None)
            if due is None:
                await self._changed.wait(min(self._due.values(), default=None))
            else:
                await self._propose(due)

    def on_decision(self, decided: Decided) -> None:
        """A decision may have changed something that a section depends on, or the issue that contains it."""
        for fact in decided.facts:
            for item in self._touched(fact):
                self._stirred |= self._resting.get(item, set())
        self._notice()
        if self._stirred:
            self._changed.set()

    def _notice(self) -> None:
        """Find the issues with a section that have changed, or where ecos wrote the section."""
        for item, version in self._versions.items():
            now = self._context.state.get_version(make_item_key(item))
            if now != version:
                self._versions[item] = now
                self._stirred.add(item)

    def _touched(self, fact: Fact) -> Iterator[IssueId]:
        match fact:
            case ItemObserved(item):
                yield item.id
            case ItemRemoved(item):
                yield item
            case RepositoryObserved() | RepositoryRemoved():
                yield from self._resting  # all, since who may read what has changed; this is rare
            case _:
                return

    def _learn(self) -> None:
        """Find the sections to keep up to date, and the items that each depends on."""
        self._known = THEORIES.of(self._context.state)
        following = {item: one for item, one in self._known.items() if one.auto is not None}
        self._resting = {}
        for item, section in following.items():
            for cited in section.stands:
                self._resting.setdefault(cited.item, set()).add(item)
        self._versions = {item: Index(-1) for item in following}
        self._due = {item: due for item, due in self._due.items() if item in following}

    def _compare(self, item: IssueId) -> None:
        """Set when the section is due, if its facts have changed. The delay turns a burst of changes into one draft."""
        state = self._context.state
        section = THEORIES.of(state).get(item)
        if section is None or section.auto is None:
            return
        if is_theirs(item, _PURPOSE, state) or stands(item, state) != section.stands:
            self._due.setdefault(item, Instant(self._context.now + self._context.limits.redraft))
        else:
            self._due.pop(item, None)

    async def _propose(self, item: IssueId) -> None:
        state = self._context.state
        section = THEORIES.of(self._context.state)[item]
        del self._due[item]
        if any(open_at(item, state, _PURPOSE)):
            self._due[item] = Instant(self._context.now + self._context.limits.redraft)
            return
        now = stands(item, state)
        grounds = (
            "theirs"
            if is_theirs(item, _PURPOSE, state)
            else sha256(repr(now).encode()).hexdigest()[:16]
        )
        cause = f"section:{item.repo}/{item.number}:{section.draft}:{grounds}"
        if cause not in self._said:
            self._said.add(cause)
            await self._context.propose(Received(SectionDue(item)), cause)

"""Turns the outline of a description into the entries that the log keeps: positions and items, without words."""

from collections.abc import Iterable, Iterator

from bot.frozen import dataclass, replace
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.situation import ReadText, Situation
from bot.record.fact import EntriesRead, Fact, PlanEntry, PlanOrdering, PlanStep
from bot.record.inbound import (
    ItemSnapshot,
    RepositorySnapshot,
)
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.feature_tables.plans import PLAN_ENTRIES, convert_to_plan_entries
from bot.state.model import State
from bot.text.entries import Counts, Entry, Node, Ordering, Outline
from bot.text.mentions import Mention
from bot.vocabulary import IssueId, UserId


def note_entries(
    heard: ReadText, where: RepositorySnapshot, situation: Situation
) -> Iterator[Fact]:
    """Note what a description lists, if that changed."""
    known = situation.known
    plan = known.items.get(heard.incoming.origin.item)
    if plan is None:
        return
    outline = heard.reading.outline or Outline()
    fact = resolve_outline(
        outline, replace(plan, body=heard.incoming.text), where, known, situation.me
    )
    if convert_to_plan_entries(fact) != PLAN_ENTRIES.of(known).get(plan.id):
        yield fact


def resolve_outline(
    outline: Outline, plan: ItemSnapshot, where: RepositorySnapshot, known: State, me: UserId
) -> EntriesRead:
    """Look up the items in the ``outline`` of the body of ``plan``.

    Items that do not exist yet are included: they count once they are linked.
    """
    resolver = _Resolver(plan.id, where, known)
    return EntriesRead(
        item=plan.id,
        text=plan.body,
        entries=tuple(map(resolver.resolve_entry, outline.entries)),
        criteria=tuple(PlanEntry(entry.start, entry.ticked) for entry in outline.criteria),
        order=tuple(map(resolver.resolve_ordering, outline.order)),
        by_bot=plan.author.id != me and is_unregistered_bot(plan.author, plan.id.repo, known),
    )


@dataclass(frozen=True, slots=True)
class _Resolver:
    plan: IssueId
    where: RepositorySnapshot
    known: State

    def resolve_entry(self, entry: Entry) -> PlanEntry:
        # Other owners' items are followed only as dependencies. Listed as work, they count as plain text.
        stands = [
            mention
            for mention in entry.stands
            if name_lookup.foreign(mention, self.where, self.known) is None
        ]
        items = self._find_items(stands)
        is_unresolved = entry.unknown or self._misses_any(stands)
        return PlanEntry(
            start=entry.start,
            end=entry.end,
            ticked=entry.ticked,
            items=items,
            requires=self._find_items(entry.requires),
            cites=self._find_items(other for other in entry.mentions if other not in entry.stands),
            loose=entry.counts is Counts.IN_MASTERS,
            alternatives=tuple(map(self._find_items, entry.alternatives)),
            in_passing=entry.in_passing and bool(items or is_unresolved),
            citing=entry.citing,
            unresolved=is_unresolved,
            requires_unresolved=entry.requires_unknown or self._misses_any(entry.requires),
            step=entry.step,
            finished=entry.finished,
        )

    def resolve_ordering(self, ordering: Ordering) -> PlanOrdering:
        earlier = self._resolve_step(ordering.earlier)
        later = self._resolve_step(ordering.later)
        return PlanOrdering(earlier, later, ordering.start, ordering.end)

    def _resolve_step(self, nodes: tuple[Node, ...]) -> PlanStep:
        return PlanStep(
            entries=tuple(node for node in nodes if isinstance(node, int)),
            items=self._find_items(node for node in nodes if isinstance(node, Mention)),
        )

    def _find_items(self, mentions: Iterable[Mention]) -> tuple[IssueId, ...]:
        found = (name_lookup.look_up(mention, self.where, self.known) for mention in mentions)
        return tuple(dict.fromkeys(item for _, item in filter(None, found) if item != self.plan))

    def _misses_any(self, mentions: Iterable[Mention]) -> bool:
        return not all(name_lookup.look_up(mention, self.where, self.known) for mention in mentions)

"""Turns the outline of a description into the plan entries that the log stores: positions and items, but no words."""

from collections.abc import Iterable, Iterator

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId, UserId
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.situation import Situation, TextUpdate
from bot.record.fact import Fact, PlanEntriesParsed, PlanEntry, PlanOrdering, PlanOrderingSide
from bot.record.inbound import ItemSnapshot, RepositorySnapshot
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.feature_tables.plans import convert_to_plan_entries, get_parsed_entries
from bot.state.model import State
from bot.text.entries import OutlineEntry, PlanOutline, PrecedenceConstraint, SequenceNode, WhereCountsAsWork
from bot.text.mentions import ItemMention


def record_plan_entries(update: TextUpdate, where: RepositorySnapshot, situation: Situation) -> Iterator[Fact]:
    """Yield a fact with the plan entries that a description lists, if they differ from those in the state."""
    state = situation.known
    plan = state.items.get(update.incoming.origin.item)
    if plan is None:
        return
    outline = update.parsed.outline or PlanOutline()
    fact = resolve_outline(outline, replace(plan, body=update.incoming.text), where, state, situation.own_user)
    if convert_to_plan_entries(fact) != get_parsed_entries(plan.id, state):
        yield fact


def resolve_outline(
    outline: PlanOutline, plan: ItemSnapshot, where: RepositorySnapshot, state: State, own_user: UserId
) -> PlanEntriesParsed:
    """Look up the items in the ``outline`` of the body of ``plan``.

    Items that do not exist yet are included: they count once they are linked.
    """
    resolver = OutlineResolver(plan.id, where, state)
    return PlanEntriesParsed(
        item=plan.id,
        text=plan.body,
        entries=tuple(map(resolver.resolve_entry, outline.entries)),
        criteria=tuple(PlanEntry(entry.start, entry.ticked) for entry in outline.criteria),
        order=tuple(map(resolver.resolve_ordering, outline.sequence)),
        by_bot=plan.author.id != own_user and is_unregistered_bot(plan.author, plan.id.repo, state),
    )


class OutlineResolver(Record):
    """Resolves the mentions in the outline of one plan to the ids of items."""

    plan: IssueId
    where: RepositorySnapshot
    known: State

    def resolve_entry(self, entry: OutlineEntry) -> PlanEntry:
        # Other owners' items are followed only as dependencies. Listed as work, they count as plain text.
        own_mentions = [
            mention for mention in entry.stands if name_lookup.find_foreign_ref(mention, self.where, self.known) is None
        ]
        items = self._find_items(own_mentions)
        is_unresolved = entry.unknown or self._has_unresolved_mention(own_mentions)
        return PlanEntry(
            start=entry.start,
            end=entry.end,
            ticked=entry.ticked,
            items=items,
            requires=self._find_items(entry.requires),
            cites=self._find_items(other for other in entry.mentions if other not in entry.stands),
            loose=entry.counts is WhereCountsAsWork.IN_MASTERS,
            alternatives=tuple(map(self._find_items, entry.alternatives)),
            in_passing=entry.in_passing and bool(items or is_unresolved),
            citing=entry.citing,
            unresolved=is_unresolved,
            requires_unresolved=entry.requires_unknown or self._has_unresolved_mention(entry.requires),
            step=entry.step,
            finished=entry.finished,
        )

    def resolve_ordering(self, ordering: PrecedenceConstraint) -> PlanOrdering:
        earlier = self._resolve_step(ordering.earlier)
        later = self._resolve_step(ordering.later)
        return PlanOrdering(earlier, later, ordering.start, ordering.end)

    def _resolve_step(self, nodes: tuple[SequenceNode, ...]) -> PlanOrderingSide:
        return PlanOrderingSide(
            entries=tuple(node for node in nodes if isinstance(node, int)),
            items=self._find_items(node for node in nodes if isinstance(node, ItemMention)),
        )

    def _find_items(self, mentions: Iterable[ItemMention]) -> tuple[IssueId, ...]:
        """Return the distinct items that ``mentions`` resolve to, without the plan itself."""
        resolved = (name_lookup.look_up_mention(mention, self.where, self.known) for mention in mentions)
        return tuple(dict.fromkeys(item for _, item in filter(None, resolved) if item != self.plan))

    def _has_unresolved_mention(self, mentions: Iterable[ItemMention]) -> bool:
        return not all(name_lookup.look_up_mention(mention, self.where, self.known) for mention in mentions)

"""Adds to an older log what earlier versions did not record: it imports issues again, and reads stored texts again.

The texts' links stay as they are, so nothing is added to GitHub's own relations or removed from them. Without an
upgrade, the worker reads only pull requests that have become master issues: the descriptions of other pull
requests have no entries.
"""

from bisect import bisect_left
from collections.abc import Iterable, Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, ItemKind, ItemState, TextId
from bot.log.history import START_INDEX, HistoryReader
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.entries import resolve_outline
from bot.orchestrator.inputs.text_parsing import parse_content
from bot.orchestrator.inputs.texts_to_reread import build_reread_at_origin
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.orchestrator.sync.part_titles import log_part_matches_of_all_plans, match_parts_to_entries
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.fact import PlanEntriesParsed
from bot.record.inbound import ItemPollDue, ItemRefreshSweepDue, ItemSnapshot
from bot.record.link import Origin
from bot.record.payload import Decided, Received, WebhookDeliveriesReconciled
from bot.record.text import TextLookup
from bot.state.events import get_item_state
from bot.state.feature_tables.plans import MATCHED_PARTS, PLAN_ENTRIES, convert_to_plan_entries, get_parsed_entries
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.text.entries import PlanOutline
from bot.text.outline import may_list_work

FULL_IMPORT_RULES_VERSION = 8
"""The first version of the rules in which an import reads assignees, labels and GitHub's own relations."""
ENTRIES_RULES_VERSION = 9
"""The first version of the rules that logs plan entries as they are read today."""
UPGRADE_MARKER_CAUSE = f"entries-{ENTRIES_RULES_VERSION}:all"
"""The cause that marks an older log as upgraded."""


def is_log_older_than_rules(rules_version: int, history: HistoryReader, after: Index = START_INDEX) -> bool:
    """Return whether the first decision ``after`` an index was made by rules older than ``rules_version``."""
    kind = codec.get_kind_name(Decided)
    decisions = (committed for committed in history.read(after) if committed.entry.kind == kind)
    first = next((codec.decode(committed.entry) for committed in decisions), None)
    return isinstance(first, Decided) and first.rules < rules_version


def find_last_decision_time_before_rules(rules_version: int, history: HistoryReader) -> Instant:
    """Return the time of the last decision by rules older than ``rules_version``, or 0 if there is none."""
    if not is_log_older_than_rules(rules_version, history):
        return Instant(0)
    return get_entry_time(history, _find_last_decision_before_rules(rules_version, history))


def find_first_decision_time_with_rules(rules_version: int, history: HistoryReader) -> Instant | None:
    """Return the time of the first decision by ``rules_version`` or later rules, or None if there is none yet."""
    kind = codec.get_kind_name(Decided)
    entries = (committed.entry for committed in history.read(_find_last_decision_before_rules(rules_version, history)))
    return next((get_entry_time(history, entry.index) for entry in entries if entry.kind == kind), None)


def _find_last_decision_before_rules(rules_version: int, history: HistoryReader) -> Index:
    indexes = range(history.get_head().index)
    return Index(
        bisect_left(indexes, True, key=lambda after: not is_log_older_than_rules(rules_version, history, Index(after)))
    )


def build_reimport_request(history: HistoryReader, state: State) -> Proposal | None:
    """Return the entry that has all issues listed again, if the log began before full imports and lacks that entry."""
    key = f"upgrade:{FULL_IMPORT_RULES_VERSION}"
    if not is_log_older_than_rules(FULL_IMPORT_RULES_VERSION, history) or history.find_entries_by_key(key):
        return None
    return codec.encode_as_proposal(WebhookDeliveriesReconciled(state.reconciled_until, lost=state.recorded_at), key)


def lacks_plan_entries(history: HistoryReader, state: State) -> bool:
    """Return whether ``state`` comes from an older log and from before its upgrade, so that it lacks plan entries."""
    markers = history.find_entries_by_key(UPGRADE_MARKER_CAUSE)
    return not (markers and markers[0].entry.index <= state.applied_index) and is_log_older_than_rules(
        ENTRIES_RULES_VERSION, history
    )


def add_missing_plan_entries(state: State, history: HistoryReader) -> State:
    """Return ``state`` with the plan entries that an upgrade would add.

    This is for reading a log, or a prefix of it, that no server has upgraded.
    """
    if not lacks_plan_entries(history, state):
        return state
    view = state.create_branch()
    for fact in filter(None, _reread_plan_entries(state.items, state, history.get_text)):
        if (entries := convert_to_plan_entries(fact)) is not None:
            PLAN_ENTRIES.put(view, fact.item, entries, None)
        else:
            PLAN_ENTRIES.discard(view, fact.item)
    for plan in PLAN_ENTRIES.of(view):
        if matches := match_parts_to_entries(plan, view, history.get_text):
            MATCHED_PARTS.put(view, plan, matches, None)
    return view


def _get_effective_description(item: ItemSnapshot, state: State) -> TextId | None:
    """Return the id of the description of ``item`` whose links count.

    A later webhook may have stored the same words under another id.
    """
    statement = state.statements.get(Origin(item.id))
    return item.body and (statement.text if statement else item.body)


def _reread_plan_entries(
    items: Iterable[IssueId], state: State, words: TextLookup
) -> Iterator[PlanEntriesParsed | None]:
    """Parse the descriptions of ``items`` again. Yield the entries of each, or None if the state has the same
    entries.
    """
    plans = find_master_issues(state)
    for item in filter(None, map(state.items.get, sorted(items))):
        body = _get_effective_description(item, state)
        may_be_plan = item.kind is ItemKind.ISSUE or item.id in plans
        text = words(body) if body and may_be_plan else None
        if text is None or state.app is None:
            continue
        where = state.repositories[item.id.repo].snapshot
        grammar = name_lookup.get_thread_grammar(state, state.app, where)
        outline = parse_content(text, grammar, plan=True).outline if may_list_work(text) else None
        fact = resolve_outline(outline or PlanOutline(), replace(item, body=body), where, state, state.app.user)
        yield None if convert_to_plan_entries(fact) == get_parsed_entries(item.id, state) else fact


def _find_texts_with_dependencies(state: State) -> Iterator[Origin]:
    """Yield the places of the texts of open items that state a dependency.

    Earlier versions did not log which of those dependencies were not found.
    """
    for origin, statement in state.statements.items():
        if statement.states_dependency and get_item_state(state, origin.item) is ItemState.OPEN:
            yield origin


class EarlierEntries(FeatureWorker):
    """The worker that upgrades an older log by adding the plan entries that it lacks.

    No refresh is written meanwhile, since it would lack the entries.
    """

    @property
    def busy(self) -> bool:
        return self._context.is_upgrading

    async def run(self) -> None:
        context = self._context
        try:
            await self._reread_texts()
            if context.is_upgrading:
                await self._refetch_open_pulls()
                await log_part_matches_of_all_plans(context)
        except Exception:
            context.is_upgrading = False  # the next term tries again
            raise
        if context.is_upgrading:
            context.is_upgrading = False
            await context.propose(Received(ItemRefreshSweepDue(())), UPGRADE_MARKER_CAUSE)

    async def _reread_texts(self) -> None:
        """Log a request to read each text again whose record is incomplete, and wait until all are decided."""
        context = self._context
        state = context.state
        origins = {*_find_texts_with_dependencies(state)} if context.is_upgrading else set()
        pulls = [
            item
            for item in find_master_issues(state)
            if item in state.head_commits and item not in PLAN_ENTRIES.of(state)
        ]
        for fact in _reread_plan_entries(state.items if context.is_upgrading else pulls, state, context.words):
            await context.scheduler.yield_control()
            if fact is not None:
                origins.add(Origin(fact.item))
        causes = []
        for origin in sorted(origins):
            if due := build_reread_at_origin(origin, state):
                causes.append(
                    f"entries-{ENTRIES_RULES_VERSION}:{origin.item.repo}/{origin.item.number}/{origin.comment}"
                )
                await context.propose(Received(replace(due, for_entries=True)), causes[-1])
        for cause in causes:
            await context.wait_for_decision(cause)

    async def _refetch_open_pulls(self) -> None:
        """Have the titles and branches of open pull requests fetched, since they may name the issue that each
        implements.
        """
        context = self._context
        state = context.state
        causes = []
        for pull in sorted(state.head_commits):
            installation = state.repositories[pull.repo].installation
            if installation is not None and not state.is_suspended(installation):
                causes.append(f"pulls-{ENTRIES_RULES_VERSION}:{pull.repo}/{pull.number}")
                await context.propose(Received(ItemPollDue(pull)), causes[-1])
        for cause in causes:
            await context.wait_for_decision(cause)

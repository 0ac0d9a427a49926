"""Reads stored texts again after an upgrade, since earlier versions logged less of them.

Their links stay as they are, so nothing is added to GitHub's own relations or removed from them. Without an upgrade it
reads only pull requests that have become master issues: the descriptions of other pull requests have no entries.
"""

from collections.abc import Iterable, Iterator

from bot.frozen import replace
from bot.log.history import Reading
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.entries import resolve_outline
from bot.orchestrator.inputs.text_parsing import reading_of
from bot.orchestrator.inputs.texts_to_reread import text_at
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.orchestrator.sync.part_titles import log_all_matches, match_parts
from bot.record import codec
from bot.record.fact import EntriesRead
from bot.record.inbound import ItemSnapshot, LookDue, SweepDue
from bot.record.link import Origin
from bot.record.payload import Decided, Received
from bot.record.text import TextLookup
from bot.state.events import get_item_state
from bot.state.feature_tables.plans import MATCHED_PARTS, PLAN_ENTRIES, convert_to_plan_entries
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.text.entries import Outline
from bot.text.outline import may_list_work
from bot.vocabulary import IssueId, ItemKind, ItemState, TextId

SINCE = 9
"""The first rules version that logs entries as they are read today."""
UPGRADED = f"entries-{SINCE}:all"
"""The cause that marks an older log as upgraded."""


def began_before(rules: int, history: Reading) -> bool:
    decisions = (one for one in history.read() if one.entry.kind == codec.get_kind_name(Decided))
    first = next((codec.decode(one.entry) for one in decisions), None)
    return isinstance(first, Decided) and first.rules < rules


def lacks_entries(history: Reading, state: State) -> bool:
    """Whether ``state`` is from before the upgrade of its log."""
    noted = history.by_key(UPGRADED)
    return not (noted and noted[0].entry.index <= state.applied) and began_before(SINCE, history)


def with_entries(state: State, history: Reading) -> State:
    """``state`` with entries added, for reading a log, or a prefix of it, that no server has upgraded."""
    if not lacks_entries(history, state):
        return state
    view = state.create_branch()
    for fact in filter(None, _read_again(state.items, state, history.text)):
        if (entries := convert_to_plan_entries(fact)) is not None:
            PLAN_ENTRIES.put(view, fact.item, entries, None)
        else:
            PLAN_ENTRIES.discard(view, fact.item)
    for plan in PLAN_ENTRIES.of(view):
        if matches := match_parts(plan, view, history.text):
            MATCHED_PARTS.put(view, plan, matches, None)
    return view


def _description(item: ItemSnapshot, state: State) -> TextId | None:
    """The description whose links count. A later webhook may have stored the same words under another id."""
    statement = state.statements.get(Origin(item.id))
    return item.body and (statement.text if statement else item.body)


def _read_again(
    items: Iterable[IssueId], state: State, words: TextLookup
) -> Iterator[EntriesRead | None]:
    """Read the descriptions of ``items``. Yield the entries of each, or ``None`` if the state has the same."""
    plans = find_master_issues(state)
    for item in filter(None, map(state.items.get, sorted(items))):
        body = _description(item, state)
        may_be_plan = item.kind is ItemKind.ISSUE or item.id in plans
        text = words(body) if body and may_be_plan else None
        if text is None or state.app is None:
            continue
        where = state.repositories[item.id.repo].snapshot
        grammar = name_lookup.grammar_of(state, state.app, where)
        outline = reading_of(text, grammar, plan=True).outline if may_list_work(text) else None
        fact = resolve_outline(
            outline or Outline(), replace(item, body=body), where, state, state.app.user
        )
        yield None if convert_to_plan_entries(fact) == PLAN_ENTRIES.of(state).get(item.id) else fact


def _find_waiting_texts(state: State) -> Iterator[Origin]:
    """Find the texts of open items that state a dependency. Earlier versions did not log which were not found."""
    for origin, statement in state.statements.items():
        if statement.waits and get_item_state(state, origin.item) is ItemState.OPEN:
            yield origin


class EarlierEntries(FeatureWorker):
    """Upgrades a log. Meanwhile no refresh is written, since it would lack the entries."""

    @property
    def busy(self) -> bool:
        return self._context.upgrading

    async def run(self) -> None:
        context = self._context
        try:
            await self._read_texts()
            if context.upgrading:
                await self._look_at_open_pulls()
                await log_all_matches(context)
        except Exception:
            context.upgrading = False  # the next term tries again
            raise
        if context.upgrading:
            context.upgrading = False
            await context.propose(Received(SweepDue(())), UPGRADED)

    async def _read_texts(self) -> None:
        context = self._context
        state = context.state
        origins = {*_find_waiting_texts(state)} if context.upgrading else set()
        pulls = [
            item
            for item in find_master_issues(state)
            if item in state.heads and item not in PLAN_ENTRIES.of(state)
        ]
        for fact in _read_again(state.items if context.upgrading else pulls, state, context.words):
            await context.scheduler.let_others_go()
            if fact is not None:
                origins.add(Origin(fact.item))
        causes = []
        for origin in sorted(origins):
            if due := text_at(origin, state):
                causes.append(
                    f"entries-{SINCE}:{origin.item.repo}/{origin.item.number}/{origin.comment}"
                )
                await context.propose(Received(replace(due, for_entries=True)), causes[-1])
        for cause in causes:
            await context.decided(cause)

    async def _look_at_open_pulls(self) -> None:
        """Fetch their titles and branches, which may name the issue that they implement."""
        context = self._context
        state = context.state
        causes = []
        for pull in sorted(state.heads):
            installation = state.repositories[pull.repo].installation
            if installation is not None and not state.is_suspended(installation):
                causes.append(f"pulls-{SINCE}:{pull.repo}/{pull.number}")
                await context.propose(Received(LookDue(pull)), causes[-1])
        for cause in causes:
            await context.decided(cause)

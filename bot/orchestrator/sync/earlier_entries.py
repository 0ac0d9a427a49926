"""Reads the entries of plans in descriptions that were stored without them.

Earlier versions did not log entries. And the description of a pull request is read for them only if it is a master
issue.
"""

from collections.abc import Callable, Iterable, Iterator

from bot.frozen import replace
from bot.log.history import Reading
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.text_parsing import reading_of
from bot.orchestrator.inputs.texts_to_reread import text_at
from bot.orchestrator.rules.entries import entries_in
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record import codec
from bot.record.inbound import ItemSnapshot, SweepDue
from bot.record.link import Origin
from bot.record.payload import Decided, Received
from bot.state.feature_tables.plans import ENTRIES, Entries
from bot.state.model import State
from bot.state.repo_settings import masters
from bot.text.entries import Outline
from bot.text.outline import may_list_work
from bot.vocabulary import IssueId, ItemKind, TextId

SINCE = 8
"""The first rules version that logs entries."""
UPGRADED = "entries:all"
"""The cause that marks an older log as upgraded."""

Words = Callable[[TextId], str | None]


def began_before(rules: int, history: Reading) -> bool:
    decisions = (one for one in history.read() if one.entry.kind == codec.kind_of(Decided))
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
    view = state.branch()
    for item, outline in filter(None, _outlines(state.items, state, history.text)):
        entries = entries_in(outline, item.id, state.repositories[item.id.repo].snapshot, state)
        if entries and (text := _description(item, state)):
            ENTRIES.put(view, item.id, Entries(text, entries), None)
    return view


def _description(item: ItemSnapshot, state: State) -> TextId | None:
    """The description whose links count. A later webhook may have stored the same words under another id."""
    statement = state.statements.get(Origin(item.id))
    return item.body and (statement.text if statement else item.body)


def _outlines(
    items: Iterable[IssueId], state: State, words: Words
) -> Iterator[tuple[ItemSnapshot, Outline] | None]:
    """The outlines of ``items``, with ``None`` for each description that was read and has none."""
    plans = masters(state)
    for item in filter(None, map(state.items.get, sorted(items))):
        may_be = item.kind is ItemKind.ISSUE or item.id in plans
        body = _description(item, state)
        if not may_be or body is None or state.app is None or item.id in ENTRIES.of(state):
            continue
        text, where = words(body) or "", state.repositories[item.id.repo].snapshot
        grammar = name_lookup.grammar_of(state, state.app, where)
        outline = reading_of(text, grammar, plan=True).outline if may_list_work(text) else None
        yield None if outline is None else (item, outline)


class EarlierEntries(FeatureWorker):
    """Upgrades a log. Meanwhile no refresh is written, since it would lack the entries."""

    @property
    def busy(self) -> bool:
        return self._context.upgrading

    async def run(self) -> None:
        context, state, causes = self._context, self._context.state, list[str]()
        pulls = (one for one in masters(state) if one in state.heads)
        try:
            for found in _outlines(
                state.items if context.upgrading else pulls, state, context.words
            ):
                await context.scheduler.let_others_go()
                if found is not None and (due := text_at(Origin(found[0].id), state)):
                    causes.append(f"entries:{due.origin.item.repo}/{due.origin.item.number}")
                    await context.propose(Received(replace(due, for_entries=True)), causes[-1])
            for cause in causes:
                await context.decided(cause)
        except Exception:
            context.upgrading = False  # the next term tries again
            raise
        if context.upgrading:
            context.upgrading = False
            await context.propose(Received(SweepDue(())), UPGRADED)

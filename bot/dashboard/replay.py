"""Replays the log to get the state of one master issue at an earlier entry.

Run as a program, it takes the path of the ledger as its argument. It reads the entry, the repository and the
issue's number from standard input, and prints a snapshot.
"""

import gc
import os
import sys
from collections.abc import Collection
from pathlib import Path

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import Index, IssueId, RepoId
from bot.features.feature_list import register_features
from bot.features.plans.rollup.data import PlanSummary
from bot.log.history import HistoryReader
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import load_latest_snapshot
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.orchestrator.scan_view import trust_unknown_writers
from bot.orchestrator.sync.log_upgrade import add_missing_plan_entries
from bot.state import snapshot
from bot.state.feature_tables.ci_runs import CI_RUNS
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.fold.evolve import fold_entries_up_to
from bot.state.imports import is_filled_by_scan
from bot.state.model import State
from bot.work.changes import WORK_MODEL_TABLES
from bot.work.status_inputs import find_items_tied_by_reverts

_LARGEST_TABLES = ("items", "in_state_since", "versions", "state_changed_at")


def replay_plan_state(ledger: HistoryReader, upto: Index, master: IssueId) -> State:
    """Replay the log up to the entry ``upto``, and return the part of the state that concerns ``master``.

    That part has what is linked to ``master``, and what the status and the rank of its work depend on.
    """
    return _restrict_state_to_plan(master, _fold_log_up_to(ledger, upto))


def _fold_log_up_to(ledger: HistoryReader, upto: Index) -> State:
    start = load_latest_snapshot(ledger, upto) or State()
    return add_missing_plan_entries(
        fold_entries_up_to(ledger.read_rows(start.applied_index), upto, start, _LARGEST_TABLES), ledger
    )


def _restrict_state_to_plan(master: IssueId, state: State) -> State:
    """Return the part of ``state`` with the items that the roll-up of ``master`` reads, and those linked to them."""
    view = trust_unknown_writers(state) if is_filled_by_scan(state) else state.create_branch()
    TRACKED_MASTERS.put(view, master, True, None)
    audience = Audience(view, lambda _: None, "")
    PlanSummary(master, audience)
    consulted = {master, *audience.work.items_read_so_far}
    consulted |= {tied for item in consulted for tied in find_items_tied_by_reverts(item, state)}
    return restrict_to_items(
        state,
        consulted.union(get_other_end(link, item) for item in consulted for link in state.list_links_in_effect(item)),
    )


def restrict_to_items(state: State, items: Collection[IssueId]) -> State:
    """Return a state with only the tables that a roll-up reads, and in them only the rows about ``items``."""
    part = State(state.applied_index, state.recorded_at, policy=state.policy, app=state.app)
    for name in ("config_files", "first_owner", "repositories", "repos_by_name", "repos_by_former_name"):
        setattr(part, name, getattr(state, name))
    part.items = Map({item: state.items[item] for item in items if item in state.items})
    part.in_state_since = Map({item: state.in_state_since[item] for item in items if item in state.in_state_since})
    part.written_aspects = Map({key: own for key, own in state.written_aspects.items() if key[0] in items})
    part.transferred_to = Map({item: new_id for item, new_id in state.transferred_to.items() if new_id in items})
    part.links_of = Map(
        (item, tuple(link for link in state.list_links_in_effect(item) if get_other_end(link, item) in items))
        for item in items
    )
    part.links = Map({link: state.links[link] for links in part.links_of.values() for link in links})
    for table in (*WORK_MODEL_TABLES, TRACKED_MASTERS, CI_RUNS):
        rows = table.of(state)
        kept_rows = Map({item: rows[item] for item in items if item in rows})
        part.tables = part.tables.set(table.name, kept_rows)
    return part


def main(path: str) -> None:
    """Read one request from standard input, replay the ledger at ``path``, and write the snapshot to standard
    output.
    """
    gc.disable()
    register_features()
    if arguments := sys.stdin.readline().split():  # nothing, if the bot has ended
        upto, repo, number = map(int, arguments)
        with LedgerReader(Path(path)) as ledger:
            whole_state = _fold_log_up_to(ledger, Index(upto))  # kept, since freeing it takes long
        state = _restrict_state_to_plan(IssueId(RepoId(repo), number), whole_state)
        sys.stdout.buffer.write(snapshot.serialize_state(state))
        sys.stdout.flush()
    os._exit(0)  # Python would take long to clean up


if __name__ == "__main__":
    main(*sys.argv[1:])

"""The state of one master issue at an earlier entry of the log.

As a program it gets the ledger as its argument, reads the entry, the repository and the number, and prints a snapshot.
"""

import gc
import os
import sys
from collections.abc import Collection
from pathlib import Path

from immutables import Map

from bot.feature_list import register_features
from bot.features.rollup.data import PlanSummary
from bot.log.history import Reading
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import load_latest_snapshot
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.orchestrator.scan_view import trust_unknown_writers
from bot.orchestrator.sync.earlier_entries import add_missing_plan_entries
from bot.state import snapshot
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.feature_tables.runs import CI_RUNS
from bot.state.fold.evolve import fold_entries_up_to
from bot.state.imports import is_filled_by_scan
from bot.state.model import State
from bot.vocabulary import Index, IssueId, RepoId
from bot.work.changes import WORK_MODEL_TABLES

_LARGEST = ("items", "since", "versions", "turned")


def replayed(ledger: Reading, upto: Index, master: IssueId) -> State:
    """It has what is linked to ``master``, and what the status and the rank of its work depend on."""
    return _around(master, _folded(ledger, upto))


def _folded(ledger: Reading, upto: Index) -> State:
    start = load_latest_snapshot(ledger, upto) or State()
    return add_missing_plan_entries(
        fold_entries_up_to(ledger.rows(start.applied), upto, start, _LARGEST), ledger
    )


def _around(master: IssueId, state: State) -> State:
    view = trust_unknown_writers(state) if is_filled_by_scan(state) else state.create_branch()
    TRACKED_MASTERS.put(view, master, True, None)
    audience = Audience(view, lambda _: None, "")
    PlanSummary(master, audience)
    read = {master, *audience.work.consulted_items}
    return only(
        state,
        read.union(
            get_other_end(link, one) for one in read for link in state.list_links_in_effect(one)
        ),
    )


def only(state: State, items: Collection[IssueId]) -> State:
    """What a roll-up reads of ``state``, about ``items`` alone."""
    part = State(state.applied, state.recorded_at, policy=state.policy, app=state.app)
    for name in ("files", "first_owner", "repositories", "names", "former"):
        setattr(part, name, getattr(state, name))
    part.items = Map({one: state.items[one] for one in items if one in state.items})
    part.since = Map({one: state.since[one] for one in items if one in state.since})
    part.own = Map({key: own for key, own in state.own.items() if key[0] in items})
    part.moved = Map({one: to for one, to in state.moved.items() if to in items})
    part.links_of = Map(
        (
            one,
            tuple(
                link
                for link in state.list_links_in_effect(one)
                if get_other_end(link, one) in items
            ),
        )
        for one in items
    )
    part.links = Map(
        {link: state.links[link] for links in part.links_of.values() for link in links}
    )
    for table in (*WORK_MODEL_TABLES, TRACKED_MASTERS, CI_RUNS):
        rows = table.of(state)
        kept = Map({one: rows[one] for one in items if one in rows})
        part.tables = part.tables.set(table.name, kept)
    return part


def main(path: str) -> None:
    gc.disable()
    register_features()
    if asked := sys.stdin.readline().split():  # nothing, if the bot has ended
        upto, repo, number = map(int, asked)
        with LedgerReader(Path(path)) as ledger:
            whole = _folded(ledger, Index(upto))  # kept, since freeing it takes long
        state = _around(IssueId(RepoId(repo), number), whole)
        sys.stdout.buffer.write(snapshot.serialize_state(state))
        sys.stdout.flush()
    os._exit(0)  # Python would take long to clean up


if __name__ == "__main__":
    main(*sys.argv[1:])

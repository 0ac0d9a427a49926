"""Runs several installations of ecos that poll the same GitHub, on one virtual clock."""

from copy import replace
from itertools import count

from bot.basics.vocabulary import Index
from bot.features.upkeep.standing_back.facts import TakeOverAsked
from bot.github.own.journal import SCHEMA
from bot.log.history import Change
from bot.messaging.database import LazyDatabase
from bot.record.payload import Received
from bot.state.feature_tables.standing_back import find_rival, is_standing_back
from tests.features.upkeep.polling.harness import POLL_ROUND_MS, PollingHarness
from tests.replica.virtual import VirtualReplica


class Installation(PollingHarness):
    """A further installation of ecos that has just started on the same GitHub as ``first``.

    It has a new data folder, or a copy of the folder of ``first`` if ``copied`` is true.
    """

    def __init__(self, first, *, copied=False, as_app=False, policy=None):
        course = replace(first.course, token=None) if as_app else first.course
        self._copied = first if copied else None
        VirtualReplica.__init__(self, first.world, policy or first.policy, course, first.now)

    def _start_replica_process(self):
        if not self.effects:
            self.dice = count(self.now)
        if self._copied is not None:
            self._copy_folder(self._copied)
            self._copied = None
        super()._start_replica_process()

    def _copy_folder(self, first):
        """Copy the ledger of ``first``, and its journal of own writes if it has one."""
        head = first.history.get_head().index
        slots = first.history.slots(Index(0), head)
        self.history.write(Change(vote=first.history.get_vote(), slots=slots, commit_to=head))
        if first.own_writes is not None:
            self.own_writes = LazyDatabase(None, SCHEMA)
            tables = first.own_writes.execute("SELECT name FROM sqlite_master WHERE type = 'table'")
            for (table,) in tables:
                for row in first.own_writes.execute(f"SELECT * FROM {table}"):
                    marks = ", ".join("?" * len(row))
                    self.own_writes.execute(f"INSERT INTO {table} VALUES ({marks})", *row)


def run_together(*awake, duration=POLL_ROUND_MS):
    """Run the given installations side by side for ``duration`` of virtual time.

    An installation that was left out of earlier calls wakes up as if it had slept.
    """
    now = max(installation.now for installation in awake)
    end = now + duration
    while True:
        for installation in awake:
            installation.now = now
        first = min(awake, key=lambda installation: installation._find_next_event_time() or end)
        if (first._find_next_event_time() or end) >= end:
            break
        first.step()
        now = first.now
    for installation in awake:
        installation.now = end


def take_over(installation):
    """Tell an installation that stands back to become the one that writes, as ``ecos takeover`` does."""
    asked = TakeOverAsked(find_rival(installation.state).item)
    installation.propose(Received(asked), f"call:{installation.now}")


def list_writers(*installations):
    """Return the installations that still write to GitHub, as opposed to standing back for another one."""
    return [installation for installation in installations if not is_standing_back(installation.state)]

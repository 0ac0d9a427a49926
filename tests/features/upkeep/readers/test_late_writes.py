"""A write that arrives while the worker fetches a list of readers goes out with the others only if that is safe."""

from copy import replace

import pytest

from bot.features.upkeep.readers.worker import ReaderWatcher
from tests.features.upkeep.readers.account import PLAN, build_policy, build_store
from tests.replica.harness import ReplicaHarness


class RecordingSignal:
    is_set = False

    def set(self):
        self.is_set = True


@pytest.mark.parametrize("change", [None, "policy", "repositories", "old list", "unread list"])
def test_late_write_is_released_only_if_the_pass_has_done_all_that_it_needs(change):
    harness = ReplicaHarness(policy=build_policy(), store=build_store()).run_until_idle()
    context = harness.replica.shell._context
    watcher: ReaderWatcher = context.check_readers.__self__
    repo = harness.get_item_id(PLAN).repo
    for times in watcher._fetch_times.values():
        times.asked_at = times.answered_at = context.now
    state_at_start = context.state
    if change == "policy":
        state_at_start = replace(state_at_start, policy_hash="another")
    elif change == "repositories":
        state_at_start = replace(state_at_start, repositories={})
    elif change == "old list":
        harness.wait(2_000)
        watcher._fetch_times[repo].answered_at = context.now - 2_000
    elif change == "unread list":
        other_times = watcher._fetch_times[harness.get_item_id("noor/app#1").repo]
        other_times.asked_at = other_times.answered_at = 0
    signal = RecordingSignal()
    watcher._waiting_writes.append(({repo}, signal))

    watcher._release_writes(0, state_at_start)

    assert signal.is_set is (change is None)

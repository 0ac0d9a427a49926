"""A failed test of a merge gives an agent's pull request back to it, unless an agent could not see that failure."""

import pytest

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.merge_test_facts import MergeTestCalled, decide_merge_test
from bot.record.snapshots import Branches
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.merge_tests import MergeTest, MergeTestOutcome, MissedBase
from bot.state.feature_tables.repairs import REPAIRS, RepairState, get_repair_state
from tests.state.harness import PULL, WEB, apply_facts, build_situation, build_state


@pytest.mark.parametrize(("missed_base", "request_count"), [(None, 1), (MissedBase(IssueId(WEB, 9), "develop"), 0)])
def test_failure_starts_a_repair_only_if_the_test_had_all_dependencies(missed_base, request_count):
    state = build_state((BRANCHES, PULL, Branches("", "work")), (REPAIRS, PULL, RepairState(maker="coder")))
    called = MergeTestCalled(PULL, MergeTest(MergeTestOutcome.FAILED, (), missed_base=missed_base))

    state = apply_facts(state, decide_merge_test(called, build_situation(state)).facts)

    assert len(get_repair_state(PULL, state).requests) == request_count

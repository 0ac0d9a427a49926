import pytest

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, SharedRunMember, list_pull_members
from bot.state.model import State
from bot.state.table import TransientTable

PLAN, FIRST, SECOND, PULL = (IssueId(1, number) for number in range(1, 5))


@pytest.mark.parametrize("make_table", [Map, TransientTable])
def test_index_follows_a_table_that_is_replaced_or_changed_in_place(make_table):
    state = State()
    state.tables = state.tables.set(SHARED_RUN_MEMBERS.name, make_table())
    SHARED_RUN_MEMBERS.put(state, SECOND, SharedRunMember(PLAN, 1, pull=PULL), None)
    assert [*list_pull_members(PULL, state)] == [SECOND]
    SHARED_RUN_MEMBERS.put(state, FIRST, SharedRunMember(PLAN, 2, pull=PULL), None)
    assert [*list_pull_members(PULL, state)] == [FIRST, SECOND]
    assert not list_pull_members(PLAN, state)

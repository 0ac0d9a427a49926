"""Registers the orders for tests of heads, their check on GitHub, and their watcher with the core."""

from bot.features.agents.runs.head_tests import asking, check, orders
from bot.features.agents.runs.head_tests.watcher import UntakenTestWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.merge_tests import HEAD_TEST_ORDERS

HEAD_TESTS = Feature(
    folds=(orders.FOLD,),
    tables=(HEAD_TEST_ORDERS,),
    log_descriptions=orders.LOG_DESCRIPTIONS,
    write_kinds=(check.WRITE_KIND,),
    maintained_aspects=(check.ASPECT,),
    rules=(orders.order_head_test,),
    decision_inputs=(orders.NEEDS, asking.NEEDS),
    workers=(UntakenTestWatcher,),
    final_rules=(check.list_check_refreshes,),
)

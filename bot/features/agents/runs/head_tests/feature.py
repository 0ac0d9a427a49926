"""Registers the requests for tests of heads, their check on GitHub, and their watcher with the core."""

from bot.features.agents.runs.head_tests import asking, check, requests
from bot.features.agents.runs.head_tests.watcher import UntakenTestWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.merge_tests import HEAD_TEST_REQUESTS

FEATURE = Feature(
    tables=(HEAD_TEST_REQUESTS,),
    write_kinds=(check.WRITE_KIND,),
    maintained_aspects=(check.ASPECT,),
    rules=(requests.request_head_test,),
    decision_inputs=(requests.NEEDS, asking.NEEDS),
    workers=(UntakenTestWatcher,),
    final_rules=(check.list_check_refreshes,),
)

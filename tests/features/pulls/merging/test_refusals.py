"""ecos tries again after a refusal that passes, and shows GitHub's reason for one that lasts."""

import pytest

from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from tests.features.pulls.merging.desk import FIRST, MergeHarness

pytestmark = pytest.mark.slow

MERGE, READY = ("PUT", "/merge$"), ("POST", "/graphql$")
PASSING_REFUSALS = [
    (MERGE, ErrorStatus(409, message="Head branch is out of date")),
    (MERGE, ErrorStatus(405, message="Base branch was modified. Review and try the merge again.")),
    (READY, ErrorStatus(200, message="Something went wrong while executing your query.")),
]


def merge_against(call, refusal, times):
    desk = MergeHarness(draft=True)
    desk.world.faults = FaultSchedule(rules=(Rule(refusal, *call, times=times),))
    desk.merge(FIRST)
    (row,) = desk.ask(ListMerge(FIRST, only_request=True)).request
    return desk, row


@pytest.mark.guard
@pytest.mark.parametrize(("call", "refusal"), PASSING_REFUSALS)
def test_passing_refusal_is_tried_again(call, refusal):
    desk, _ = merge_against(call, refusal, times=2)
    assert desk.list_merged() == [FIRST]


@pytest.mark.guard
@pytest.mark.parametrize(
    ("call", "refusal"),
    [PASSING_REFUSALS[0], *(pytest.param(*case, marks=pytest.mark.long) for case in PASSING_REFUSALS[1:])],
)
def test_refusal_that_does_not_pass_ends_the_merge_with_its_words(call, refusal):
    _, row = merge_against(call, refusal, times=100)
    assert row.stage == "refused"
    assert refusal.message in row.note


@pytest.mark.guard
@pytest.mark.parametrize(
    ("message", "lacks_right"),
    [("Resource not accessible by personal access token", True), ("Ask @admin <b>now</b>", False)],
)
def test_lasting_refusal_is_quoted_as_text_and_gets_only_advice_that_fits(message, lacks_right):
    desk, row = merge_against(MERGE, ErrorStatus(403, message=message), times=1)
    assert row.stage == "forbidden"
    assert f"`403 {message}`" in desk.read_last_comment(FIRST)
    assert ("contents: write" in row.note) is lacks_right

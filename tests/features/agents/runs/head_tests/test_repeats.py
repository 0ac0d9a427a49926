"""A test that fails in a person's pull request is named once in each view of its merge."""

import pytest

from bot.cli.plans.merge import describe_merge_list
from bot.features.pulls.merging.request.arguments import ListMerge
from tests.features.agents.runs.head_tests.harness import FAILING, PULL, OwnPullHarness, report, take_job

pytestmark = pytest.mark.slow


def open_failing_pull(named=("test_vat",)):
    harness = OwnPullHarness()
    harness.open_pull()
    report(harness, take_job(harness), FAILING, new_failures=named)
    return harness


def read_list(harness, **options):
    return "\n".join(describe_merge_list(harness.ask(ListMerge(PULL, **options))))


def test_list_of_a_merge_names_the_test_once():
    lines = read_list(open_failing_pull())

    assert (lines.count("test_vat"), "will not be merged" in lines, "Warning" in lines) == (1, True, False)


@pytest.mark.guard
@pytest.mark.parametrize(("named", "despite_checks"), [(("test_vat",), True), ((), False), (("test_sum",), False)])
def test_warning_stays_if_no_stop_names_its_test(named, despite_checks):
    lines = read_list(open_failing_pull(named), despite_checks=despite_checks)

    assert "test_vat" in lines.partition("Warning")[2]


def test_reply_to_a_merge_names_the_test_once():
    harness = open_failing_pull()

    harness.tell("/ecos merge")

    assert harness.list_reply_texts(PULL)[-1].count("test_vat") == 1

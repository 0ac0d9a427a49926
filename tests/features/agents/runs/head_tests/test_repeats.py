"""A test that fails in a person's pull request is named once in each view of its merge."""

import pytest

from bot.cli.client.ledger import LedgerView
from bot.cli.plans.merge import describe_merge_list
from bot.features.oversight.review.plan_command import PlanShown
from bot.features.pulls.merging.request.arguments import JudgeChecks, ListMerge
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.orchestrator.say.replies import render_reply
from bot.record.plain import from_plain
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.head_tests.harness import FAILING, PULL, OwnPullHarness, report, take_job
from tests.findings.surfaces import Surface, read_terminal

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

    assert (lines.count("test_vat"), "merges only if" in lines, "Warning" in lines) == (1, True, False)


@pytest.mark.guard
@pytest.mark.parametrize(("named", "despite_checks"), [(("test_vat",), True), ((), False), (("test_sum",), False)])
def test_warning_stays_if_no_stop_names_its_test(named, despite_checks):
    lines = read_list(open_failing_pull(named), despite_checks=despite_checks)

    assert "test_vat" in lines.partition("Warning")[2]


def test_reply_to_a_merge_names_the_test_once():
    harness = open_failing_pull()

    harness.tell("/ecos merge")

    assert harness.list_reply_texts(PULL)[-1].count("test_vat") == 1


def test_plan_in_a_terminal_names_the_test_and_its_repair_once():
    harness = open_failing_pull()
    harness.plan = PULL

    printed = " ".join(read_terminal(harness)[Surface.PLAN_SUMMARY].split())

    assert (printed.count("test_vat"), printed.count("ecos repair")) == (1, 1)
    assert "ecos run logs" in printed


def test_order_of_the_whole_plan_leaves_the_test_and_its_repair_to_the_verdict():
    harness = open_failing_pull()
    prediction = from_plain(MergePrediction, harness.ask(JudgeChecks((), PULL)).prediction)
    audience = LedgerView(harness.history, harness.state).build_audience()

    order = render_reply((PlanShown(harness.get_item_id(PULL), prediction),), audience)

    assert "fails the tests that its verdict names" in order
    assert "ecos repair" not in order


def test_list_of_a_merge_gives_each_command_a_labelled_line():
    lines = [line.strip() for line in read_list(open_failing_pull()).splitlines() if "`ecos " in line]

    assert [(line[:3], line.count("`ecos ")) for line in lines] == [("Fix", 1), ("Log", 1)]


def test_report_of_a_stopped_merge_offers_the_repair_once():
    harness = open_failing_pull()
    harness.tell("/ecos merge")
    harness.tell("/ecos merge")

    report(harness, harness.wait_with_runner(20), FAILING, new_failures=("test_vat",))
    harness.wait(MINUTE)

    reply = harness.list_reply_texts(PULL)[-1]
    assert "Nothing was merged" in reply
    assert reply.count("/ecos repair") == 1

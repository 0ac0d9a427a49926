"""All views say that merged work is reverted, once the last of it is out."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.features.agents.reverts.facts import RepositoryRevert, RevertList
from bot.features.agents.reverts.texts import describe_effects
from bot.features.agents.runs.texts import render_script_question
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.record.clients import AgentAttemptEnding
from bot.record.reverts import MergedChange, RevertTask
from bot.runner_api.runs import ScriptFailure
from bot.state.feature_tables.attempts import InterventionReason
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, MovedPin, PullTests
from tests.dashboard.visitor import Visitor
from tests.features.agents.reverts.harness import RevertHarness
from tests.features.oversight.awareness.needs_harness import view
from tests.features.pulls.merging.desk import SECOND, THIRD


def read_page(harness, page, item):
    return Visitor(harness, "anna").html(f"/{page}/gerivdb/{item.replace('#', '/')}")


def test_plan_is_merged_until_its_last_revert_and_then_reverted_in_every_view():
    harness = RevertHarness()
    harness.tell("/ecos track")
    plan = harness.plan
    assert "/revert/" in read_page(harness, "merge", plan)
    harness.tell("/ecos revert --yes")
    *others, last = harness.list_revert_issues()
    for issue in others:
        harness.merge_revert(issue)
    assert "This is merged, and a revert is open." in read_page(harness, "review", plan)
    assert not harness.ask(ListMerge(plan)).is_reverted

    harness.merge_revert(last)

    revert_plan = harness.format_issue_name(BATCH_ISSUES.of(harness.state)[harness.get_item_id(last)].plan)
    notice = harness.read_last_comment(plan).replace("\\", "")
    assert f"(see [{revert_plan}]" in notice
    assert "reopen it with each of its issues" in notice
    assert "This plan is reverted." in read_page(harness, "review", plan)
    assert "This work is reverted." in read_page(harness, "review", THIRD)
    assert "The merged work is reverted" in read_page(harness, "masters", plan)
    merge_page = read_page(harness, "merge", plan)
    assert ("Merged, and then reverted" in merge_page, "/revert/" in merge_page) == (True, False)
    assert harness.ask(ListMerge(plan)).is_reverted
    assert "is reverted." in harness.tell("/ecos plan")
    assert "was merged, and then reverted." in harness.tell("/ecos plan", THIRD)
    for item in (plan, harness.issues[2]):
        status = harness.tell("/ecos status", item)
        assert ("reverted" in status, "not planned" in status) == (True, False), status
    assert "not planned" not in read_page(harness, "masters", plan)


def test_confirmation_repeats_only_what_stays_and_the_plan_offers_no_undo_of_a_split():
    harness = RevertHarness()
    preview = harness.tell("/ecos revert", SECOND)

    reply = harness.tell("/ecos revert --yes", SECOND)

    assert f"ecos opens a plan that reverts [{SECOND}]" in reply
    assert "These depend on the work, and are not reverted" in reply
    assert "Published packages, deployments and changed data stay" in reply
    for words in ("1. In FLUENCE", "without a model", "count as dropped"):
        assert (words in preview, words in reply) == (True, False), words
    (issue,) = harness.list_revert_issues()
    thread = harness.read_thread(
        harness.format_issue_name(BATCH_ISSUES.of(harness.state)[harness.get_item_id(issue)].plan)
    )
    assert ("is filed as" in thread, "undo split" in thread) == (True, False)


@pytest.mark.parametrize("ending", [AgentAttemptEnding.REFUSED, AgentAttemptEnding.TESTS_FAILED])
@pytest.mark.parametrize("language", Language)
def test_question_of_a_revert_speaks_of_no_script_even_if_its_cause_is_withheld(ending, language):
    question = render_script_question(
        InterventionReason.ATTEMPTS,
        "acme/api#5",
        None,
        language,
        ending=ending,
        failure=ScriptFailure(),
        is_revert=True,
    )

    assert ("script" in question, "/ecos repair" in question) == (False, True)


def test_list_speaks_of_required_versions_only_for_work_that_has_moved_one():
    harness = RevertHarness()
    pull = harness.get_item_id(SECOND)
    listed = RevertList(
        pull, parts=(RepositoryRevert(pull.repo, RevertTask("main", (MergedChange(pull.number, "a", "b"),))),)
    )
    moved = PullTests((CommitResult("b", "a", "coder", moved_pins=(MovedPin("sums", "1.2.0"),)),))
    tables = harness.state.tables.set(PULL_TESTS.name, PULL_TESTS.of(harness.state).set(pull, moved))

    for state, has_moved_pin in ((harness.state, False), (replace(harness.state, tables=tables), True)):
        effects = " ".join(describe_effects(listed, replace(view(harness), state=state), Language.ENGLISH))
        assert ("Pins" in effects) == has_moved_pin

"""A batch ends when each of its issues has, and the same command then begins a new round."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.agents.plan_files.arguments import TypedPlan, TypedPlanConfirmed
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Ask
from bot.work.batches import has_batch_ended
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.batch_harness import BatchHarness
from tests.features.agents.runs.run_harness import PROFILE

pytestmark = pytest.mark.slow


def has_ended(harness):
    return has_batch_ended(harness.get_item_id(harness.plan), harness.state)


def test_batch_ends_only_when_all_its_issues_are_filed_and_closed():
    harness = BatchHarness(2)
    harness.fail("/repos/gerivdb/shop-0/issues")
    harness.comment("anna", harness.plan, "/ecos approve")
    harness.wait(1000)
    assert (harness.list_filed(), has_ended(harness)) == ([], False)
    harness.world.faults = FaultSchedule()
    harness.wait(10 * MINUTE)

    harness.tell("/ecos drop", "shop-0#1")
    assert not has_ended(harness)
    harness.tell("/ecos drop", "shop-1#1")

    assert has_ended(harness)


def finish_round(harness):
    """Merge the change in one repository, and find the other unchanged."""
    first = harness.job()
    harness.join(first)
    harness.finish(acts.MergePull, "shop-0")
    second = harness.job()
    assert harness.call(PROFILE, Ask(second.item, "Already done: it is there.", second.token))["ok"]
    harness.end(second, AgentAttemptEnding.ASKED)
    harness.settle()


@pytest.mark.parametrize("option", [f"--script {PROFILE}", "--no-plan"])
def test_same_comment_names_what_is_open_and_later_begins_a_new_round(option):
    harness = BatchHarness(2, is_script=option != "--no-plan")
    command = f"/ecos split --repository shop-* {option}"
    harness.approve()

    answer = harness.tell(command)
    assert all(words in answer for words in ("has not ended", "shop-0#1", "shop-1#1", "`/ecos drop`"))
    finish_round(harness)

    assert "repository: shop-0, shop-1\n" in harness.tell(command)
    harness.approve()
    assert len(harness.list_filed()) == 4
    assert not has_ended(harness)
    harness.commits += 1  # The new issue has the number that the next pull request would get.
    harness.join(harness.job())
    harness.settle()
    assert len(harness.ask(ListMerge(harness.plan)).pulls) == 1


def preview_sentence(harness, repositories="shop-*"):
    typed = TypedPlan("Update the year", (repositories,), is_plan=False, script=PROFILE)
    return TypedPlanConfirmed(typed, harness.ask(typed).preview)


def start_sentence(harness):
    harness.plan = harness.ask(preview_sentence(harness)).partition("/")[2]
    harness.tell(f"/ecos split --script {PROFILE}")
    harness.approve()
    return f"gerivdb/{harness.plan}"


def test_same_sentence_gets_a_new_master_issue_only_once_its_batch_has_ended():
    harness = BatchHarness(2)
    first = start_sentence(harness)

    preview = preview_sentence(harness).preview
    assert (preview.issue, preview.still_open) == (first, ("gerivdb/shop-0#2", "gerivdb/shop-1#1"))
    finish_round(harness)

    assert preview_sentence(harness).preview.issue is None
    second = start_sentence(harness)
    assert first != second == preview_sentence(harness).preview.issue


def test_same_sentence_finds_its_open_batch_after_the_repository_of_its_master_issue_is_archived():
    harness = BatchHarness(3)
    plan = start_sentence(harness)

    harness.act(acts.ArchiveRepository("anna", RepoName("gerivdb", "shop-0")))
    harness.settle()

    preview = preview_sentence(harness).preview
    assert (preview.issue, preview.still_open) == (plan, ("gerivdb/shop-1#1", "gerivdb/shop-2#1"))


def test_new_round_in_the_same_issue_names_a_repository_that_was_archived_meanwhile():
    harness = BatchHarness(2)
    start_sentence(harness)
    finish_round(harness)
    harness.act(acts.ArchiveRepository("anna", RepoName("gerivdb", "shop-1")))

    proposal = harness.tell(f"/ecos split --script {PROFILE}")

    assert "Left out, as archived: gerivdb/shop-1" in proposal
    assert "repository: shop-0\n" in proposal

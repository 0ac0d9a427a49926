"""A batch is filed whole at the pace that the simulated GitHub allows, and ecos says how long that takes."""

from collections import Counter

import pytest

from bot.basics.vocabulary import HOUR, RepoName
from bot.features.agents.split.filing_pace import estimate_filing
from bot.github.limits import MINUTE
from bot.lab.sandbox import acts, limits
from bot.lab.sandbox.journal import Requested
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.runs import FILING_REASON
from tests.features.agents.runs.batch_harness import BatchHarness
from tests.features.oversight.awareness.needs_harness import read_needs

pytestmark = pytest.mark.slow


def list_issue_requests(harness: BatchHarness) -> list[Requested]:
    requests = (entry for entry in harness.world.journal if isinstance(entry, Requested))
    return [request for request in requests if request.method == "POST" and request.path.endswith("/issues")]


def count_refusals(harness: BatchHarness) -> int:
    return sum(isinstance(entry, Requested) and entry.status in (403, 422, 429) for entry in harness.world.journal)


def assert_one_issue_in_each_repository(harness: BatchHarness, count: int) -> None:
    opened = Counter(request.path for request in list_issue_requests(harness) if request.status == 201)
    assert [*opened.values()] == [1] * count
    assert len(harness.list_filed()) == count


def begin_filing(count: int) -> BatchHarness:
    harness = BatchHarness(count)
    harness.comment("anna", harness.plan, "/ecos approve --together")
    while not list_issue_requests(harness):
        harness.step()
    return harness


@pytest.mark.parametrize("count", [22, pytest.param(200, marks=pytest.mark.long)])
def test_batch_is_filed_whole_without_a_refusal_and_about_when_ecos_said(count: int) -> None:
    harness = begin_filing(count)
    filing = estimate_filing(harness.state, harness.replica._pacer, harness.now)

    harness.run_until_idle()

    assert_one_issue_in_each_repository(harness, count)
    assert count_refusals(harness) == 0
    assert filing is not None
    last = list_issue_requests(harness)[-1].at
    assert abs(last - filing.until) < MINUTE


def test_batch_is_filed_whole_if_github_allows_fewer_issues_than_ecos_knows(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(limits, "ISSUES_PER_HOUR", 5)
    harness = begin_filing(8)
    harness.wait(MINUTE)
    assert [calls.split()[0] for calls in harness.replica.build_status_report()["held"]] == ["write"]

    harness.run_until_idle(2 * HOUR)

    assert_one_issue_in_each_repository(harness, 8)
    assert count_refusals(harness) == 7


def test_restart_still_counts_the_issues_of_the_hour() -> None:
    harness = BatchHarness(3)
    harness.approve()
    harness.crash_and_restart()
    harness.settle()

    installation = harness.state.repositories[harness.get_item_id("shop-0#1").repo].installation
    ends = [harness.replica._pacer.estimate_end_of_issues(installation, count, harness.now) for count in (147, 148)]
    assert ends[1] - ends[0] > 30 * MINUTE


def test_runner_without_work_is_told_of_the_filing_and_that_more_will_come() -> None:
    harness = begin_filing(22)

    answer = harness.next()

    assert (answer.reason, answer.more) == (FILING_REASON, True)
    assert "more issues as fast as GitHub's rate limit allows, until about 20" in answer.message


def test_reason_stays_for_the_last_issues_so_that_a_runner_says_it_once() -> None:
    answer = begin_filing(3).next()

    assert (answer.reason, answer.more) == (FILING_REASON, True)


@pytest.mark.parametrize("option", ["--together", "--no-together"])
def test_plan_is_not_called_ready_for_review_while_its_issues_are_filed(monkeypatch, option) -> None:
    monkeypatch.setattr(limits, "ISSUES_PER_HOUR", 1)
    harness = BatchHarness(2)
    harness.tell(f"/ecos approve {option}")
    job = harness.job()
    if job.joint:
        harness.join(job)
    else:
        harness.act(acts.OpenPull("anna", RepoName("gerivdb", "shop-0"), "Work", "Closes #1", 2, head="ecos/1-work"))
        harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=2)
    harness.settle()

    assert harness.get_item_id(harness.plan) not in [entry.item for entry in read_needs(harness) if entry.pulls]

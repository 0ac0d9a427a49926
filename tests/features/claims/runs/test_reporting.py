"""What people see of runs: the comment on the issue, the brief, and the figures. Time is virtual."""

import re
from dataclasses import replace
from typing import Any

import pytest

from bot.cli.admin.footprint import Footprint
from bot.cli.agents.performance import _render_report
from bot.cli.client.ledger import LedgerView
from bot.cli.plans.why import _explain_item
from bot.features.claims.performance.report import (
    RUNNER_METRICS,
    MetricValues,
    build_performance_report,
)
from bot.features.claims.performance.samples import SampleCollector
from bot.features.claims.runs import arguments as runs
from bot.github.writes.marker import strip_marker
from bot.lab.sandbox import acts
from bot.record.clients import AttemptEnding
from bot.vocabulary import DAY, Instant
from tests.features.claims.harness import AGENTS, MINUTE
from tests.features.claims.runs.crew import NUMBER, PROFILE, WAZAA, RunHarness
from tests.features.claims.test_holds import brief
from tests.replica.harness import place, policy

long = pytest.mark.long


def shown(harness: RunHarness, where: str | None = None) -> list[str]:
    own = harness.own_comments(where or harness.issue)
    return [strip_marker(comment.body) for comment in own if "<!-- ecos:run" in comment.body]


def writes(harness: RunHarness, since: int) -> list[str]:
    return [deed.kind for deed in [*harness.deeds()][since:]]


def work(harness: RunHarness, minutes: int, *jobs: runs.Job, alive: bool = True) -> None:
    for minute in range(1, minutes + 1):
        harness.wait(MINUTE)
        for job in jobs:
            harness.beat(job, 60 * minute if alive else 0)


def figures(harness: RunHarness, since: int = 0) -> MetricValues:
    found = build_performance_report(
        SampleCollector(harness.history.read(), Instant(since)), RUNNER_METRICS
    )
    assert found.workers[PROFILE] == found.total
    return found.total


def test_table_says_that_published_work_is_unfinished():
    harness = RunHarness()
    harness.end(harness.job(), AttemptEnding.PULL_REQUEST, pull_request=NUMBER, broke_off=True)
    harness.wait(10 * MINUTE)
    (text,) = shown(harness)
    assert "| pull request opened, but the agent did not finish |" in text


def test_a_short_run_costs_one_write() -> None:
    harness = RunHarness()
    before, job = len([*harness.deeds()]), harness.job()
    harness.wait(10_000)
    harness.beat(job, 8, 1.25)
    harness.deliver(job)
    harness.does(acts.MergePull, "anna", f"WAZAA#{NUMBER}")

    (text,) = shown(harness)
    assert text.startswith(f"**An agent opened [WAZAA\\#{NUMBER}](")
    assert "| 8 s | pull request opened |" in text
    assert "1.25" not in text
    assert "laptop" not in text
    assert writes(harness, before) == ["comment-created"]
    assert figures(harness) == {
        **dict.fromkeys(("attempts", "issues", "merged", "attempts-per-merge"), 1),
        **dict.fromkeys(("cost", "cost-per-merge"), 1.25),
        "utilization": pytest.approx(0.8, abs=0.05),
    }


@long
def test_a_long_run_in_a_plan_costs_at_most_eight_writes() -> None:
    harness = RunHarness()
    harness.says("anna", harness.plan, "/ecos track")
    waiting = harness.part(body=f"Depends on {harness.issue}")
    harness.settle()
    harness.does(acts.CloseIssue, "anna", harness.issue)
    before = len([*harness.deeds()])
    work(harness, 10, job := harness.job())
    harness.end(job, AttemptEnding.PULL_REQUEST, pull_request=NUMBER)
    body = f"Closes #{job.number}\nDepends-On: gerivdb/{harness.issue}"
    harness.act(replace(harness.opening(job), body=body))
    harness.wait(10 * MINUTE)
    harness.does(acts.MergePull, "anna", f"WAZAA#{NUMBER}")

    assert not harness.is_open(waiting)
    made = ["the blocked label is removed", "the pull request", *writes(harness, before)]
    assert len(made) <= 8, made


@long
def test_one_comment_follows_the_attempts_until_a_person_is_asked() -> None:
    harness = RunHarness()
    harness.limit(attempts=2)
    work(harness, 2, job := harness.job())
    (running,) = shown(harness)
    assert "An agent works on this issue" in running
    assert "| running |" in running

    harness.end(job, AttemptEnding.TESTS_FAILED)
    harness.end(harness.job(), AttemptEnding.CRASHED)
    harness.die()
    harness.settle()

    (ended,) = shown(harness)
    assert "Its attempts are used up" in ended
    assert [line.split("|")[-3:-1] for line in ended.splitlines() if PROFILE in line] == [
        [" 2 min ", " the tests failed "],
        [" 0 s ", " the agent crashed "],
    ]
    assert "has a question" in brief(harness)[0]


@long
def test_the_comment_needs_an_adoption_and_goes_with_it() -> None:
    harness = RunHarness(policy=replace(policy(adopted=[], language="fr"), agents=AGENTS))
    harness.end(harness.job(), AttemptEnding.NO_CHANGE)
    harness.settle()
    assert shown(harness) == []

    harness.says("gerivdb", "WAZAA#29", "/ecos adopt")
    assert "| aucune modification |" in shown(harness)[0]
    things = Footprint().list_objects(harness.history, harness.state)
    assert [one.kind for one in things if one.item == harness.id(harness.issue)].count(
        "run comment"
    ) == 1

    harness.does(acts.CloseIssue, "anna", harness.issue)
    harness.says("gerivdb", "WAZAA#29", "/ecos adopt --stop")
    assert shown(harness) == []


@long
def test_a_transferred_issue_has_one_comment() -> None:
    harness = RunHarness()
    harness.end(harness.job(), AttemptEnding.CRASHED)
    harness.settle()
    before, to = harness.id(harness.issue), place("FLUENCE#1").repo
    harness.does(acts.TransferIssue, "anna", harness.issue, to)
    harness.wait(5 * MINUTE)

    (text,) = shown(harness, harness.written(harness.state.moved[before]))
    assert "the agent crashed" in text


@long
@pytest.mark.parametrize(
    ("ending", "said"),
    [
        (AttemptEnding.SIGN_IN, f"`{PROFILE}` is paused: it was not signed in"),
        (AttemptEnding.SIGNING, "could not be signed. Unlock your signing key"),
        (AttemptEnding.PUSH_FAILED, "the push or the pull request failed"),
    ],
)
def test_the_brief_has_a_fault_until_work_goes_on(ending: AttemptEnding, said: str) -> None:
    harness = RunHarness()
    harness.end(harness.job(), ending)
    assert said in brief(harness)[0]
    assert figures(harness)["attempts"] is None

    harness.ask(runs.Set(PROFILE, paused=False))
    harness.job()
    assert not any("runner" in line for line in brief(harness))


@long
def test_why_shows_the_last_report_of_each_attempt(capsys: pytest.CaptureFixture[str]) -> None:
    harness = RunHarness()
    for minutes in (5, 3):
        work(harness, minutes, job := harness.job())
        harness.end(job, AttemptEnding.CRASHED)
    _explain_item(
        harness.id(harness.issue), harness.issue, LedgerView(harness.history, harness.state)
    )

    assert re.findall(r"ran for (\d+) s", capsys.readouterr().out) == ["300", "180"]


@long
def test_a_dead_agent_uses_no_slot_time() -> None:
    harness = RunHarness()
    work(harness, 10, job := harness.job(), alive=False)
    assert figures(harness)["utilization"] == 0
    harness.end(job, AttemptEnding.SILENT)
    assert figures(harness)["utilization"] == 0


@long
def test_a_vanished_runner_is_live_until_its_last_report() -> None:
    harness = RunHarness()
    work(harness, 4, harness.job())
    harness.wait(20 * MINUTE)
    assert "its runner stopped answering" in shown(harness)[0]
    assert figures(harness)["utilization"] == pytest.approx(5 / 9, abs=0.05)


@long
@pytest.mark.parametrize(
    ("others", "slots", "share"),
    [
        ([], 4, 1),
        ([{}], 4, 1 / 2),
        ([{}] * 5, 4, 1 / 4),
        ([{}] * 5, 1, 1),
        ([{"by": "rita"}], 4, 1),
        ([{"body": "Depends on #29"}], 4, 1),
    ],
)
def test_a_free_slot_counts_while_an_issue_is_ready_for_it(
    others: list[dict[str, Any]], slots: int, share: float
) -> None:
    harness = RunHarness()
    job = harness.job()
    harness.limit(slots=slots)
    for other in others:
        harness.part(**other)
    harness.open("anna", "WAZAA", "Of no plan")
    work(harness, 30, job)
    harness.end(job, AttemptEnding.CRASHED)
    assert figures(harness)["utilization"] == pytest.approx(share, abs=0.02)


@long
def test_a_short_gap_counts_and_a_night_does_not() -> None:
    harness = RunHarness()
    for gap, ending in (
        (4 * MINUTE, AttemptEnding.CRASHED),
        (DAY, AttemptEnding.CRASHED),
        (0, AttemptEnding.CRASHED),
    ):
        start, job = harness.now, harness.job()
        work(harness, 4, job)
        harness.end(job, ending)
        harness.wait(gap)
    assert figures(harness)["utilization"] == pytest.approx(12 / 16, abs=0.02)
    recent = figures(harness, start + MINUTE)
    assert recent["attempts"] == 1
    assert recent["utilization"] == pytest.approx(1, abs=0.02)


@long
def test_failed_attempts_and_unmerged_issues_add_to_the_cost_of_a_merge() -> None:
    harness = RunHarness(2)
    first, second = harness.job(1), harness.job(2)
    harness.end(first, AttemptEnding.CRASHED, dollars=1)
    harness.beat(again := harness.job(1), 1, 2)
    harness.deliver(again)
    harness.beat(second, 1, 4)
    harness.deliver(second, NUMBER + 1)
    assert (figures(harness)["merged"], figures(harness)["cost-per-merge"]) == (0, None)
    harness.act(acts.MergePull("anna", WAZAA, NUMBER))
    harness.settle()

    total = figures(harness) | {"utilization": None}
    result = {"since": 0, "until": 0, "workers": {}, "teams": {}, "all": total}
    assert [line.split() for line in _render_report(result, RUNNER_METRICS, 0, claimed=True)][
        2:4
    ] == [
        ["Runner", *(figure.name for figure in RUNNER_METRICS)],
        ["in", "all", "3", "2", "50.0%", "-", "$7.00", "3.00", "$7.00"],
    ]


@long
def test_a_cost_that_comes_late_is_in_the_figures() -> None:
    harness = RunHarness()
    harness.beat(job := harness.job(), 10, 1)
    harness.wait(15 * MINUTE)
    harness.end(job, AttemptEnding.STOPPED, dollars=3)
    assert figures(harness)["cost"] == 3

"""What people see of agent runs: the comment on the issue, the brief, and the metrics. Time is virtual."""

import re
from copy import replace
from typing import Any

import pytest

from bot.basics.vocabulary import DAY, Instant, Language
from bot.cli.admin.footprint import CreatedObjectTracker
from bot.cli.agents.performance import _render_report
from bot.cli.client.ledger import LedgerView
from bot.cli.plans.why import _explain_item
from bot.features.agents.runs.comment.feature import TEXTS
from bot.features.oversight.performance.report import RUNNER_METRICS, MetricValues, build_performance_report
from bot.features.oversight.performance.samples import SampleCollector
from bot.github.writes.marker import strip_marker
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.runner_api.run_listing import Set
from tests.features.agents.claims.harness import AGENTS, MINUTE
from tests.features.agents.claims.holds_harness import render_brief_lines
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, WAZAA, RunHarness
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

long = pytest.mark.long


def read_run_comments(harness: RunHarness, where: str | None = None) -> list[str]:
    own = harness.list_own_comments(where or harness.issue)
    return [strip_marker(comment.body) for comment in own if "<!-- ecos:run" in comment.body]


def list_write_kinds(harness: RunHarness, since: int) -> list[str]:
    return [deed.kind for deed in [*harness.iter_app_writes()][since:]]


def send_heartbeats(harness: RunHarness, minutes: int, *jobs: runs.AttemptSpec, alive: bool = True) -> None:
    for minute in range(1, minutes + 1):
        harness.wait(MINUTE)
        for job in jobs:
            harness.beat(job, 60 * minute if alive else 0)


def compute_runner_metrics(harness: RunHarness, since: int = 0) -> MetricValues:
    found = build_performance_report(SampleCollector(harness.history.read(), Instant(since)), RUNNER_METRICS)
    assert found.workers[PROFILE] == found.total
    return found.total


def test_run_comment_says_when_the_agent_opened_a_pull_request_but_did_not_finish():
    harness = RunHarness()
    harness.end(harness.job(), AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER, broke_off=True, dollars=1.25)
    harness.wait(10 * MINUTE)
    (text,) = read_run_comments(harness)
    assert "| pull request opened, but the agent did not finish |" in text
    assert text.startswith(f"**An agent opened [WAZAA\\#{NUMBER}](")
    assert "1.25" not in text
    assert "laptop" not in text


def test_run_that_simply_succeeds_gets_no_comment() -> None:
    harness = RunHarness()
    job = harness.job()
    harness.wait(10_000)
    harness.beat(job, 8, 1.25)
    harness.deliver(job)
    harness.act_and_settle(acts.MergePull, "anna", f"WAZAA#{NUMBER}")

    assert harness.list_own_comments(harness.issue) == []
    assert compute_runner_metrics(harness) == {
        **dict.fromkeys(("attempts", "issues", "merged", "attempts-per-merge"), 1),
        **dict.fromkeys(("cost", "cost-per-merge"), 1.25),
        "utilization": pytest.approx(0.8, abs=0.05),
    }


@long
def test_long_agent_run_in_a_plan_makes_at_most_eight_github_writes() -> None:
    harness = RunHarness()
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    waiting = harness.part(body=f"Depends on {harness.issue}")
    harness.settle()
    harness.act_and_settle(acts.CloseIssue, "anna", harness.issue)
    before = len([*harness.iter_app_writes()])
    send_heartbeats(harness, 10, job := harness.job())
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER)
    body = f"Closes #{job.number}\nDepends-On: gerivdb/{harness.issue}"
    harness.act(replace(harness.build_open_pull_act(job), body=body))
    harness.wait(10 * MINUTE)
    harness.act_and_settle(acts.MergePull, "anna", f"WAZAA#{NUMBER}")

    assert not harness.is_open(waiting)
    made = ["the blocked label is removed", "the pull request", *list_write_kinds(harness, before)]
    assert len(made) <= 8, made


def test_roll_up_does_not_ask_for_a_review_after_the_last_merge():
    harness = RunHarness()
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    harness.end(job := harness.job(), AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER)
    harness.act(harness.build_open_pull_act(job))
    harness.wait(10 * MINUTE)
    before = len([*harness.iter_app_writes()])

    harness.act_and_settle(acts.MergePull, "anna", f"WAZAA#{NUMBER}")

    edits = [write.content for write in [*harness.iter_app_writes()][before:]]
    assert [text.partition("\n")[0] for text in edits] == ["### Merged"]


@long
def test_single_run_comment_is_updated_with_each_attempt_until_attempts_run_out() -> None:
    harness = RunHarness()
    harness.limit(attempts=2)
    send_heartbeats(harness, 2, job := harness.job())
    assert read_run_comments(harness) == []
    harness.end(job, AgentAttemptEnding.TESTS_FAILED)
    send_heartbeats(harness, 3, job := harness.job())
    (running,) = read_run_comments(harness)
    assert "An agent works on this issue" in running
    assert "| running |" in running

    harness.end(job, AgentAttemptEnding.CRASHED)
    harness.crash_and_restart()
    harness.settle()

    (ended,) = read_run_comments(harness)
    assert "Its attempts are used up" in ended
    assert [line.split("|")[-3:-1] for line in ended.splitlines() if PROFILE in line] == [
        [" 2 min ", " the tests failed "],
        [" 3 min ", " the agent crashed "],
    ]
    assert "has a question" in render_brief_lines(harness)[0]


@long
def test_run_comment_is_posted_only_after_adoption_and_removed_when_adoption_ends() -> None:
    harness = RunHarness(policy=replace(build_test_policy(adopted=[], language="fr"), agents=AGENTS))
    harness.end(harness.job(), AgentAttemptEnding.NO_CHANGE)
    harness.settle()
    assert read_run_comments(harness) == []

    harness.comment_and_settle("gerivdb", "WAZAA#29", "/ecos adopt")
    assert "| aucune modification |" in read_run_comments(harness)[0]
    things = CreatedObjectTracker().list_objects(harness.history, harness.state)
    assert [thing.kind for thing in things if thing.item == harness.get_item_id(harness.issue)].count(
        "run comment"
    ) == 1

    harness.act_and_settle(acts.CloseIssue, "anna", harness.issue)
    harness.comment_and_settle("gerivdb", "WAZAA#29", "/ecos adopt --stop")
    assert read_run_comments(harness) == []


@long
def test_transferred_issue_keeps_exactly_one_run_comment() -> None:
    harness = RunHarness()
    harness.end(harness.job(), AgentAttemptEnding.CRASHED)
    harness.settle()
    before, to = harness.get_item_id(harness.issue), parse_issue_name("FLUENCE#1").repo
    harness.act_and_settle(acts.TransferIssue, "anna", harness.issue, to)
    harness.wait(5 * MINUTE)

    (text,) = read_run_comments(harness, harness.format_issue_name(harness.state.transferred_to[before]))
    assert "the agent crashed" in text


@long
@pytest.mark.parametrize(
    ("ending", "said"),
    [
        (AgentAttemptEnding.SIGN_IN, f"`{PROFILE}` is paused: it was not signed in"),
        (AgentAttemptEnding.SIGNING, "could not be signed. Unlock your signing key"),
        (AgentAttemptEnding.PUSH_FAILED, "the push or the pull request failed"),
        (AgentAttemptEnding.CLONE_FAILED, "its checkout could not be prepared"),
        (AgentAttemptEnding.BUG, "ecos met a bug. Any work is kept"),
        (AgentAttemptEnding.BUG_AFTER_WORK, "ecos met a bug. The finished work is kept"),
    ],
)
def test_brief_reports_a_runner_failure_until_the_next_job_starts(ending: AgentAttemptEnding, said: str) -> None:
    harness = RunHarness()
    harness.end(harness.job(), ending)
    assert said in render_brief_lines(harness)[0]
    assert compute_runner_metrics(harness)["attempts"] is None

    harness.ask(Set(PROFILE, paused=False))
    harness.job()
    assert not any("runner" in line for line in render_brief_lines(harness))


@long
def test_ecos_why_shows_only_the_last_heartbeat_of_each_attempt(capsys: pytest.CaptureFixture[str]) -> None:
    harness = RunHarness()
    for minutes in (5, 3):
        send_heartbeats(harness, minutes, job := harness.job())
        harness.end(job, AgentAttemptEnding.CRASHED)
    _explain_item(
        harness.get_item_id(harness.issue), harness.issue, LedgerView(harness.history, harness.state), report={}
    )

    assert re.findall(r"ran for (\d+) s", capsys.readouterr().out) == ["300", "180"]


@long
def test_silent_agent_counts_as_zero_slot_utilization() -> None:
    harness = RunHarness()
    send_heartbeats(harness, 10, job := harness.job(), alive=False)
    assert compute_runner_metrics(harness)["utilization"] == 0
    harness.end(job, AgentAttemptEnding.SILENT)
    assert compute_runner_metrics(harness)["utilization"] == 0


@long
def test_vanished_runner_counts_toward_utilization_until_its_last_heartbeat() -> None:
    harness = RunHarness()
    send_heartbeats(harness, 4, harness.job())
    harness.wait(20 * MINUTE)
    assert "its runner stopped answering" in read_run_comments(harness)[0]
    assert compute_runner_metrics(harness)["utilization"] == pytest.approx(5 / 9, abs=0.05)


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
def test_idle_slot_lowers_utilization_only_while_an_issue_is_ready_for_it(
    others: list[dict[str, Any]], slots: int, share: float
) -> None:
    harness = RunHarness()
    job = harness.job()
    harness.limit(slots=slots)
    for other in others:
        harness.part(**other)
    harness.create_issue("anna", "WAZAA", "Of no plan")
    send_heartbeats(harness, 30, job)
    harness.end(job, AgentAttemptEnding.CRASHED)
    assert compute_runner_metrics(harness)["utilization"] == pytest.approx(share, abs=0.02)


@long
def test_short_gap_between_attempts_lowers_utilization_but_a_day_long_gap_does_not() -> None:
    harness = RunHarness()
    for gap, ending in (
        (4 * MINUTE, AgentAttemptEnding.CRASHED),
        (DAY, AgentAttemptEnding.CRASHED),
        (0, AgentAttemptEnding.CRASHED),
    ):
        start, job = harness.now, harness.job()
        send_heartbeats(harness, 4, job)
        harness.end(job, ending)
        harness.wait(gap)
    assert compute_runner_metrics(harness)["utilization"] == pytest.approx(12 / 16, abs=0.02)
    recent = compute_runner_metrics(harness, start + MINUTE)
    assert recent["attempts"] == 1
    assert recent["utilization"] == pytest.approx(1, abs=0.02)


@long
def test_failed_attempts_and_unmerged_issues_add_to_the_cost_of_a_merge() -> None:
    harness = RunHarness(2)
    first, second = harness.job(1), harness.job(2)
    harness.end(first, AgentAttemptEnding.CRASHED, dollars=1)
    harness.beat(again := harness.job(1), 1, 2)
    harness.deliver(again)
    harness.beat(second, 1, 4)
    harness.deliver(second, NUMBER + 1)
    assert (compute_runner_metrics(harness)["merged"], compute_runner_metrics(harness)["cost-per-merge"]) == (0, None)
    harness.act(acts.MergePull("anna", WAZAA, NUMBER))
    harness.settle()

    total = compute_runner_metrics(harness) | {"utilization": None}
    result = {"since": 0, "until": 0, "workers": {}, "teams": {}, "all": total}
    assert [line.split() for line in _render_report(result, RUNNER_METRICS, 0, claimed=True)][2:4] == [
        ["Runner", *(figure.name for figure in RUNNER_METRICS)],
        ["in", "all", "3", "2", "50.0%", "-", "$7.00", "3.00", "$7.00"],
    ]


@long
def test_cost_reported_late_is_included_in_the_runner_metrics() -> None:
    harness = RunHarness()
    harness.beat(job := harness.job(), 10, 1)
    harness.wait(15 * MINUTE)
    harness.end(job, AgentAttemptEnding.STOPPED, dollars=3)
    assert compute_runner_metrics(harness)["cost"] == 3


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("cause", [{"need": "stopped"}, {"lacks_bubblewrap": True}, {"waiting_repository": "acme/api"}])
def test_each_command_of_the_run_comment_has_a_labelled_line(language: Language, cause: dict[str, object]) -> None:
    unset = "earlier pull need is_script is_revert waiting_repository program local_file missing_base sibling"
    values = dict.fromkeys((*unset.split(), "hidden_program", "lacks_bubblewrap", "is_pull"), "")

    text = TEXTS[language].run(rows=[], running=True, **values | cause)

    lines = [line for line in str(text).removesuffix("</sub>").splitlines() if re.search("`/?ecos ", line)]
    assert len(lines) == 3
    assert all(re.fullmatch(r"[^.`]+: `[^`]+`", line) for line in lines), lines

"""The metrics of the performance report, measured on virtual time and compared with values computed by hand."""

import random
from contextlib import suppress
from copy import replace
from typing import Any

import pytest

from bot.basics.vocabulary import Instant
from bot.cli.agents.performance import _render_report
from bot.features.oversight.performance.progress import StatusTracker
from bot.features.oversight.performance.report import WORK_METRICS, MetricValues, Report, build_performance_report
from bot.features.oversight.performance.samples import SampleCollector
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.record import codec
from bot.runner_api.agent_tools import Claim, Done, Release
from bot.work.ranking import find_open_items, group_by_status
from bot.work.status import build_work_for_readers
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

PLAN, CHORE, A, B, C = "WAZAA#29", "WAZAA#31", "WAZAA#32", "WAZAA#33", "WAZAA#34"
Story = tuple[AgentHarness, Instant]


@pytest.fixture(scope="module")
def story() -> Story:
    harness = AgentHarness()
    start = harness.now

    def at(minute: int) -> AgentHarness:
        harness.wait(start + minute * MINUTE - harness.now)
        return harness

    for body in ("Part of #29", "Part of #29\n\nDepends on #32", "Of no plan"):
        harness.create_issue("tom", "WAZAA", "Work", body)
    at(10).call("ada", Claim(A, "20m"))  # silent, and expires at 30
    for who in ("bob", "bob", "ada"):
        assert not harness.call(who, Claim(A))["ok"]
    at(15).comment_and_settle("anna", A, "/ecos claim")
    at(20).comment_and_settle("tom", B, "/ecos claim")  # blocked until 70
    at(34).call("bob", Claim(A))
    at(44).act(acts.OpenPull("tom", parse_issue_name(A).repo, "A try", "Closes #32"))
    at(50).act_and_settle(acts.CloseIssue, "anna", "WAZAA#35")
    at(52).call("ada", Claim(A))
    harness.call("bob", Claim(A))
    at(70).act_and_settle(acts.CloseIssue, "anna", A)
    at(80).comment_and_settle("tom", B, "/ecos done")
    at(88).act_and_settle(acts.Assign, "anna", C, "anna")
    at(90).act_and_settle(acts.ReopenIssue, "anna", A)
    at(100).comment_and_settle("rita", PLAN, "The last entry.")
    return harness, start


def build_report(harness: AgentHarness, since: int = 0, issue: str | None = None) -> Report:
    samples = SampleCollector(harness.history.read(), Instant(since))
    return build_performance_report(samples, WORK_METRICS, harness.get_item_id(issue) if issue else None)


def approximate_metrics(values: MetricValues) -> Any:
    """Return the metrics as a list for an approximate comparison, with times in minutes."""
    found = ((values[metric.name], metric.unit) for metric in WORK_METRICS)
    minutes = [round(value / MINUTE) if value and unit == "ms" else value for value, unit in found]
    return pytest.approx(minutes, abs=0.005)


@pytest.mark.long
def test_performance_report_matches_hand_computed_metrics_per_worker_team_and_total(story: Story) -> None:
    harness, _ = story
    found, plan = build_report(harness), harness.get_item_id(PLAN)

    assert {name: approximate_metrics(metrics) for name, metrics in found.workers.items()} == {
        # claims, finished, wait, max-wait, lapsed, avoided, rework, worked, unblocked
        "ada": [1, 1, (10 + 2) / 2, 10, 1, 0, 1, 18, 1],
        "bob": [1, 0, 4, 4, 0, 2, 1, 10, 1],
        "@tom": [1, 1, None, None, 0, 0, 0, 60, 10 / 60],
        "@anna": [1, 0, 88, 88, 0, 1, 0, 12, 1],
    }
    assert approximate_metrics(found.teams[plan]) == [2, 2, 4, 10, 1, 3, 2, 88, 38 / 88]
    assert approximate_metrics(found.total) == [3, 2, (4 + 10) / 2, 88, 1, 3, 2, 100, 50 / 100]
    assert found.members == {plan: ["@tom", "ada", "bob"]}
    assert build_report(harness, issue=PLAN).total == found.teams[plan]


def test_report_start_time_truncates_time_worked_but_not_waiting_time(story: Story) -> None:
    harness, start = story
    total = build_report(harness, start + 60 * MINUTE).total

    assert approximate_metrics(total) == [1, 2, 88, 88, 0, 0, 1, 10 + 20 + 12, 32 / 42]
    assert approximate_metrics(build_report(harness, start + 200 * MINUTE).total) == [0, *[None] * 8]


def test_time_worked_on_an_expired_claim_ends_with_the_last_sign_of_life() -> None:
    harness = AgentHarness()
    start = harness.now
    token = harness.call("ada", Claim(CHORE))["token"]
    harness.wait(10 * MINUTE).call("ada", Claim(CHORE, token=token))
    harness.wait(10 * MINUTE).comment_and_settle("anna", CHORE, "Depends on #30")
    harness.wait(60 * MINUTE)

    total = build_report(harness).total
    assert (total["lapsed"], round(total["worked"] / MINUTE), total["unblocked"]) == (1, 10, 1)
    assert build_report(harness, start + 15 * MINUTE).total["worked"] == 0


def test_repeatedly_refused_claim_is_logged_only_once() -> None:
    harness = AgentHarness()
    token = harness.call("ada", Claim(CHORE))["token"]
    for _ in range(2):
        for task in [harness.start_call("bob", Claim(CHORE)) for _ in range(5)]:
            assert harness.wait_for_result(task)["reason"] == "taken"
    harness.call("ada", Release(CHORE, token))
    harness.call("ada", Done(CHORE, token))

    assert sum(b"claim-refused" in committed.entry.payload for committed in harness.history.read()) == 1


def test_report_counts_a_reopened_issue_once_and_not_as_finished_if_not_planned() -> None:
    harness = AgentHarness()
    harness.act_and_settle(acts.Assign, "anna", CHORE, "anna")
    for completed in (False, True, True, False):
        harness.act_and_settle(acts.CloseIssue, "anna", CHORE, completed)
        total = build_report(harness).total
        assert (total["claims"], total["finished"]) == (1, completed)
        harness.act_and_settle(acts.ReopenIssue, "anna", CHORE)


def test_report_judges_its_target_only_after_an_hour_of_work(story: Story) -> None:
    harness, start = story
    for minute, said in ((0, "is not met"), (60, "too little to judge")):
        found = build_report(harness, start + minute * MINUTE)
        result = {"since": 0, "until": 0, "workers": {}, "teams": {}, "all": found.total}
        assert said in "".join(_render_report(result, WORK_METRICS, found.worked, claimed=True))


def test_lost_claim_race_counts_as_one_avoided_duplicate() -> None:
    harness = AgentHarness()
    for task in [harness.start_call(who, Claim(CHORE)) for who in ("ada", "bob") * 2]:
        harness.wait_for_result(task)
    assert build_report(harness).total["avoided"] == 1
    harness.call("bob", Claim(CHORE))
    assert build_report(harness).total["avoided"] == 1


def test_report_ignores_a_superseded_decision(story: Story) -> None:
    entries = [*story[0].history.read()]
    nth = next(nth for nth, committed in enumerate(entries) if b'"expired"' in committed.entry.payload)
    lapse = entries[nth]
    decided: Any = codec.decode(lapse.entry)
    stale = replace(decided, based_on=tuple(replace(dependency, version=0) for dependency in decided.based_on))
    entry = replace(lapse.entry, payload=codec.encode_as_proposal(stale, lapse.entry.key).payload)

    for last, lapsed in ((lapse, 1), (replace(lapse, entry=entry), 0)):
        assert build_performance_report(SampleCollector([*entries[:nth], last]), WORK_METRICS).total["lapsed"] == lapsed


@pytest.mark.long
@pytest.mark.parametrize("seed", [1, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(2, 31))])
def test_ready_issues_of_the_report_match_the_ranking_after_each_log_entry(seed: int) -> None:
    harness, dice, progress = AgentHarness(), random.Random(seed), StatusTracker()
    items = (PLAN, CHORE, "WAZAA#30", "FLUENCE#20", "Vault#7", "DevTools#162")
    for _ in range(40):
        here, other = map(parse_issue_name, dice.sample(items, 2))
        at = "anna", here.repo, here.number
        texts = (
            f"{prefix} {other}"
            for prefix in ("Depends on", "Part of", "Closes", "/ecos unlink", "/ecos claim", "/ecos release")
        )
        often = [*(acts.Comment(*at, text) for text in texts), acts.CloseIssue(*at), acts.ReopenIssue(*at)]
        rare = [
            acts.Assign(*at, "anna"),
            acts.MergePull(*at),
            acts.DeleteIssue(*at),
            acts.TransferIssue(*at, other.repo),
            acts.ArchiveRepository(*at[:2]),
        ]
        act: Any = dice.choice([*often * 3, *rare])
        with suppress(Refusal):
            harness.act(act)
        harness.settle()
    for committed in harness.history.read():
        [*progress.fold_entry(committed, codec.decode(committed.entry) if committed.first else None)]
        state, status = progress.state, progress.status
        work = build_work_for_readers(state, None)
        ready = {each.item for each in group_by_status(find_open_items(work), work).ready}
        assert {item for item in status if status[item].ready} == ready


def test_renamed_account_has_one_row_under_its_newest_name() -> None:
    harness = AgentHarness()
    first = harness.create_issue("tom", "WAZAA", "Work")
    second = harness.create_issue("tom", "WAZAA", "More work")
    harness.comment_and_settle("tom", first, "/ecos claim")
    harness.act(acts.RenameAccount("tom", "tom", "thomas"))
    harness.comment_and_settle("thomas", second, "/ecos claim")

    workers = build_report(harness).workers

    assert {name: values["claims"] for name, values in workers.items()} == {"@thomas": 2}

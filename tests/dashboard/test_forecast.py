"""Completion forecasts: what moves the dates, when no date is given, and how past forecasts are scored."""

import subprocess
from copy import replace
from itertools import pairwise
from pathlib import Path

import pytest

from benchmarks import forecast as backtest
from benchmarks import short_plans
from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import DAY, Instant, ItemKind, ItemState, Relation
from bot.dashboard.forecast import WorkHistory, backtest_forecasts, count_weekly_progress, forecast_completion
from bot.dashboard.pace_simulation import DaysEstimate, estimate_days_left, measure_pace
from bot.dashboard.visible_state import filter_visible_state
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.record.fact import ItemObserved
from bot.state.feature_tables.claims import MARKS, NO_MARKS
from tests.dashboard.forecast_harness import TODAY, Plan
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.features.oversight.awareness.team import Team
from tests.features.plans.rollup.harness import PLAN
from tests.replica.harness import ECOSYSTEM, build_seeded_store, parse_issue_name


def test_steady_pace_gives_forecast_dates_and_a_track_record() -> None:
    said = Plan().compute_forecast()
    assert said.summary == "Likely done by 2024-11-19."
    assert said.details[0] == "The chance is 50\u00a0% by 2024-11-09, and 85\u00a0% by 2024-11-19."
    assert "11 of 11 times" in said.record
    assert Plan().compute_forecast() is said, "the same inputs are not computed again"
    assert (young := Plan(12).compute_forecast()).past
    assert "too short" in young.record, "forecasts that overlap prove nothing"


def test_drifting_pace_gives_a_later_p85_forecast() -> None:
    def p85(weekly: list[int]) -> int:
        days = [7 * week for week, count in enumerate(weekly) for _ in range(count)]
        said = estimate_days_left(30, measure_pace(days[-1], days))
        assert isinstance(said, DaysEstimate)
        return said.p85

    assert p85(([1] * 6 + [9] * 6) * 2) > p85([1, 9] * 12) + 14


def test_scope_growth_delays_the_forecast_and_gives_no_date_if_faster_than_progress() -> None:
    plan = Plan()
    for nth, item_id in enumerate(plan.done[::2]):
        opened = Instant((TODAY - 7 * nth) * DAY)
        plan.tell(ItemObserved(replace(plan.state.items[item_id], created_at=opened)))
    assert plan.weeks() == 10
    for _ in range(21):
        plan.part(opened=3)
    assert "added at least as fast" in plan.refusal()


def test_outside_blockers_and_dependency_chains_delay_the_forecast() -> None:
    plan = Plan()
    plan.link(plan.left[0], Relation.DEPENDS_ON, near := plan.item(900))
    plan.link(near, Relation.DEPENDS_ON, far := plan.item(901))
    assert plan.weeks() == 6
    for nth in range(9):
        plan.link(plan.left[nth + 1], Relation.DEPENDS_ON, plan.left[nth])
    assert plan.weeks() == 12
    plan.link(far, Relation.DEPENDS_ON, plan.left[9])
    assert "cycle" in plan.refusal()


@pytest.mark.slow
def test_forecast_gives_no_date_with_too_little_history_or_too_much_work() -> None:
    new = Plan(0)
    new.part(opened=1)
    assert "on 3 different days" in new.refusal()
    assert Plan(2).refusal() == "Too early for a date: 4 finished in 8 days."
    assert Plan(1).refusal() == "Too early for a date: 2 finished in 1 day."
    assert "on 3 different days" in Plan(2).compute_forecast().details[-1]
    plan = Plan(4)
    assert "too short" in plan.compute_forecast().record
    for _ in range(200):
        plan.part()
    assert "more than 2 years" in plan.refusal()
    plan.part(opened=1)
    for item_id in plan.done:  # closed, and not merged
        plan.tell(ItemObserved(replace(plan.state.items[item_id], kind=ItemKind.PULL_REQUEST)))
    assert "on 3 different days" in plan.refusal()
    plan.item(1, state=ItemState.CLOSED)
    assert "closed" in plan.refusal()


def test_past_forecasts_use_no_later_data_and_count_as_missed_when_work_stops() -> None:
    opened, steady = (0,) * 500, tuple(range(1, 100, 2))
    stopped, rushed = (
        [
            past_forecast
            for past_forecast in backtest_forecasts(WorkHistory(opened, days, (), opened), 180)
            if past_forecast.made < 100
        ]
        for days in (steady, steady + (100,) * 300)
    )
    assert [past_forecast[:3] for past_forecast in stopped] == [past_forecast[:3] for past_forecast in rushed]
    assert (stopped[0].held, stopped[-1].held, rushed[-1].held) == (True, False, True)


def build_story_with_old_issues(*dates: str) -> str:
    rows = (
        f'{{number: {nth}, by: anna, title: Old, body: "Part-Of: WAZAA#29", {date_fields}}}'
        for nth, date_fields in enumerate(dates, 1)
    )
    return ECOSYSTEM.replace("[{number: 20,", f"[{', '.join(rows)}, {{number: 20,")


@pytest.mark.slow
def test_fresh_installation_forecasts_from_imported_issue_history() -> None:
    opened = "opened: 2026-01-05T09:00:00Z"
    closed = [f"{opened}, closed: 2026-02-{day:02}T09:00:00Z" for day in (3, 4, 11, 18, 25)]
    harness = AgentHarness(store=build_seeded_store(build_story_with_old_issues(opened, opened, *closed)))
    harness.comment("anna", "FLUENCE#3", "This changes it long after it was closed.")
    harness.run_until_idle()
    harness.act(acts.CloseIssue("anna", parse_issue_name("FLUENCE#1").repo, 1, completed=False))
    harness.edit_body("anna", "WAZAA#29", "- [ ] Announce it")
    harness.run_until_idle()
    master, audience = harness.get_item_id("WAZAA#29"), Audience(harness.state, harness.history.get_text, "")

    said = forecast_completion(master, audience)
    assert said.p85 is not None
    assert said.details[1:] == (
        "Open tasks: 1.",
        "Open tasks that are not in the total: 1.",
        "In the last 4 weeks: 5 finished, 0 added.",
    )
    assert forecast_completion(master, audience, with_record=False) == replace(said, record="") != said
    assert Visitor(harness, "anna").json("/")["masters"][0]["forecast"]["record"] == said.record
    weeks = [(week.done, week.total) for week in count_weekly_progress(master, audience, 5)]
    assert weeks == [(0, 7), (2, 7), (3, 7), (4, 7), (5, 6)]
    outsider = replace(audience, state=filter_visible_state(harness.state, {master.repo}))
    assert forecast_completion(master, outsider).details == ("Open tasks: 1.",)


def test_sandbox_story_with_impossible_issue_dates_is_rejected() -> None:
    with pytest.raises(Misconfigured, match="needs an earlier date"):
        build_seeded_store(build_story_with_old_issues("closed: 2026-01-05T09:00:00Z"))
    with pytest.raises(UserMistake, match="before the first act"):
        build_seeded_store(build_story_with_old_issues("opened: 2027-01-05T09:00:00Z"))


def test_backtest_scores_only_due_forecasts_and_counts_unfinished_work_as_late() -> None:
    outcomes = ((5, 30), (20, 30), (21, 30), (None, 30), (5, 19))
    score = backtest.score([backtest.Case(5, DaysEstimate(10, 20), *outcome) for outcome in outcomes])
    assert (score["judged"], score["p50 held"], score["p85 held"]) == (4, 0.25, 0.5)


@pytest.mark.long
def test_backtest_reads_merge_dates_from_git_and_skips_bot_merges(tmp_path: Path) -> None:
    subjects = ("Mend (#1)", "Merge pull request #2", "Mend", "Merge #3 from dependabot")
    commits = "".join(
        f"commit refs/heads/main\ncommitter A <a@b> {day * 86_400} +0000\ndata <<.\n{subjects[day % 4]}\n.\n"
        for day in range(400)
    )
    with pytest.raises(SystemExit, match="cannot read"):
        backtest.merge_days(tmp_path)
    for words in (("init", "--bare", "-b", "main"), ("fast-import",)):
        subprocess.run(["git", *words], cwd=tmp_path, input=commits, text=True, check=True)
    assert backtest.merge_days(tmp_path) == [day for day in range(400) if day % 4 < 2]
    assert backtest.main([str(tmp_path)]) == 0


def test_forecast_counts_nested_sub_issues_like_direct_sub_issues() -> None:
    flat, nested = Plan(), Plan()
    parent = nested.left[0]
    for closed in (None, 3, None):
        flat.part(closed=closed)
        parent = nested.part(closed=closed, of=parent)
    assert nested.compute_forecast().summary == flat.compute_forecast().summary != Plan().compute_forecast().summary
    assert {*nested.compute_forecast().details} ^ {*flat.compute_forecast().details} == {
        "Open tasks: 12.",
        "Open tasks: 10.",
        "Open subtasks: 2.",
        "Finished subtasks count towards the pace too.",
    }


def test_finished_sub_issues_of_a_dropped_phase_still_count_toward_the_pace() -> None:
    plan = Plan(0)
    phase = plan.part(closed=0)
    MARKS.put(plan.state, phase, replace(NO_MARKS, marks=replace(NO_MARKS.marks, not_planned=True)), None)
    for week in range(6):
        plan.part(closed=7 * week, of=phase)
    plan.part(of=phase)
    assert plan.compute_forecast().details[1:3] == ("Open tasks: 10.", "In the last 6 weeks: 6 finished, 0 added.")


@pytest.mark.slow
def test_forecast_excludes_sub_issues_hidden_from_the_viewer_and_their_children() -> None:
    team = Team()
    hidden = team.add("B", f"Part of {team.add('A')}", "Vault")
    team.add("C", f"Part of {hidden}", "Vault")
    master, audience = team.get_item_id("WAZAA#29"), team.audience()
    assert forecast_completion(master, audience).details[:2] == ("Open tasks: 1.", "Open subtasks: 2.")
    outsider = replace(audience, state=filter_visible_state(team.state, {master.repo}))
    assert forecast_completion(master, outsider).details == ("Open tasks: 1.",)


@pytest.mark.parametrize("nested", [False, True])
def test_dependency_cycle_prevents_a_forecast_but_depending_on_the_parent_does_not(nested: bool) -> None:
    plan = Plan(4)
    parent = plan.left[0] if nested else PLAN
    plan.link(part := plan.part(of=parent), Relation.DEPENDS_ON, parent)
    assert plan.compute_forecast().p50
    plan.link(part, Relation.DEPENDS_ON, plan.left[1])
    plan.link(plan.left[1], Relation.DEPENDS_ON, part)
    assert "cycle" in plan.refusal()


def test_idle_plan_has_no_forecast_until_an_item_is_finished_again() -> None:
    plan = Plan(0, linked=300)
    for closed in range(56, 112, 2):
        plan.part(closed=closed)
    assert plan.refusal().startswith("No date: this plan is dormant.")
    plan.part(opened=1)
    assert plan.refusal() == "No date yet: nothing was finished in the last 8 weeks."
    plan.part(closed=55)
    assert plan.compute_forecast().p85


def plan_with_closings(*days_ago: int) -> Plan:
    plan = Plan(0)
    plan.done = [plan.part(closed=closed) for closed in days_ago]
    return plan


@pytest.mark.parametrize("long_ago", [(), (200,)])
def test_young_plan_gets_a_forecast_once_items_were_closed_on_three_days(long_ago: tuple[int, ...]) -> None:
    assert plan_with_closings(*long_ago, 1, 1, 1, 0, 0, 0).refusal().startswith("Too early")
    said = plan_with_closings(*long_ago, 2, 2, 1, 1, 0, 0).compute_forecast()
    assert said.p85 == (TODAY + 5) * DAY
    assert "In the last 3 days: 6 finished, 0 added." in said.details


def test_scope_growth_delays_a_young_plan_and_prevents_a_forecast_only_after_two_weeks() -> None:
    young = plan_with_closings(2, 1, 0)
    settled = plan_with_closings(14, 1, 0)
    for _ in range(4):
        young.part(opened=1)
        settled.part(opened=1)
    assert young.weeks() == 4
    assert "added at least as fast" in settled.refusal()


def test_young_plan_forecasts_a_dependency_chain_at_the_speed_of_its_finished_chain() -> None:
    plan = plan_with_closings(2, 2, 1, 1, 0, 0)
    for chain, days in ((plan.left, 10), (plan.done, 5)):
        for earlier, later in pairwise(chain):
            plan.link(later, Relation.DEPENDS_ON, earlier)
        assert plan.compute_forecast().p85 == (TODAY + days) * DAY


@pytest.mark.long
@pytest.mark.parametrize("kind", ["steady", "weekends", "bursts", "follow-ups", "mixed"])
def test_p85_forecast_is_calibrated_on_generated_short_plans(kind: str) -> None:
    score = short_plans.score_forecasts(short_plans.HABITS[kind], plans=60, seed=1)
    assert score["dated"] == score["asked"]
    assert 0.75 <= score["p85 held"] <= 0.95


@pytest.mark.parametrize("waiter", ["plan", "part", "outside blocker"])
def test_forecast_names_a_dropped_dependency_instead_of_giving_a_date(waiter: str) -> None:
    plan = Plan(4)
    outside = plan.item(900)
    plan.link(plan.left[0], Relation.DEPENDS_ON, outside)
    licence = plan.item(901, state=ItemState.CLOSED)
    waiting = {"plan": PLAN, "part": plan.left[1], "outside blocker": outside}[waiter]
    plan.link(waiting, Relation.DEPENDS_ON, licence)
    assert plan.compute_forecast().p85

    not_planned = replace(NO_MARKS, marks=replace(NO_MARKS.marks, not_planned=True))
    MARKS.put(plan.state, licence, not_planned, None)

    assert plan.refusal() == "No date: this plan waits for WAZAA#901, which was dropped."


@pytest.mark.slow
def test_unticked_boxes_of_an_inner_plan_count_in_the_outer_forecast() -> None:
    harness = AgentHarness()
    boxes = "- [ ] #31\n- [ ] Take the pictures\n- [ ] Read the proofs\n- [x] Choose a font"
    inner = harness.create_issue("anna", "WAZAA", "Manual", boxes)
    harness.edit_body("anna", "WAZAA#29", f"- [ ] {inner}")
    harness.run_until_idle()

    said = forecast_completion(harness.get_item_id("WAZAA#29"), Audience(harness.state, harness.history.get_text, ""))

    assert said.details[:2] == ("Open tasks: 1.", "Open subtasks: 3.")

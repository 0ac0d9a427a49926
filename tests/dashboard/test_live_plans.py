"""The terminal and the dashboard order plans by recent progress, and fold dormant and empty ones."""

import pytest

from bot.basics.vocabulary import DAY, Instant
from bot.cli.scan.report import PlanReport
from bot.cli.scan.rows import ScannedPlan
from bot.cli.scan.screen import show_plans
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.work.activity import assess_plan_activity
from bot.work.status import build_work_for_readers
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import ECOSYSTEM, build_seeded_store, build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

HOME = parse_issue_name("FLUENCE#1").repo
ISSUES = (
    "title: Asleep",
    "title: Slow",
    "title: Busy",
    "title: Part, body: 'Part of #1', closed: 2025-06-02",
    "title: Part, body: 'Part of #2', closed: 2026-02-02",
    "title: Phase, body: 'Part of #3'",
    "title: Part, body: 'Part of #6', closed: 2026-02-20",
    "title: Open part, body: 'Part of #1'",
    "title: Old idea",
    "title: Old plan, body: '- [ ] #11'",
    "title: Old task",
)


@pytest.fixture
def harness() -> AgentHarness:
    rows = "".join(
        f"{{number: {number}, by: anna, opened: 2025-06-01, {fields}}}, " for number, fields in enumerate(ISSUES, 1)
    )
    story = ECOSYSTEM.replace("[{number: 20,", f"[{rows}{{number: 20,")
    masters = ["gerivdb/WAZAA#29", *(f"gerivdb/FLUENCE#{number}" for number in (1, 2, 3))]
    policy = build_test_policy(master_issues=masters)
    return AgentHarness(store=build_seeded_store(story), policy=policy)


def report_plans(harness: AgentHarness) -> list[ScannedPlan]:
    audience = Audience(harness.state, harness.history.get_text, "")
    return PlanReport(audience, harness.state.repositories).list_plans()


def test_plans_are_ordered_by_progress_at_any_depth_and_not_by_comments(harness: AgentHarness) -> None:
    for plans in (report_plans(harness), Visitor(harness, "anna").json("/")["masters"]):
        assert [(plan["activity"], plan["last_progress"]) for plan in plans[:4]] == [
            ("live", "2026-02-20"),
            ("live", "2026-02-02"),
            ("dormant", "2025-06-02"),
            ("empty", None),
        ]


def test_dormant_and_empty_plans_are_collapsed_into_one_summary_line(
    harness: AgentHarness, capsys: pytest.CaptureFixture[str]
) -> None:
    show_plans(report_plans(harness), unfold=False, are_detected=False)
    screen = capsys.readouterr().out
    assert "Busy" in screen
    assert "Asleep" not in screen
    assert "1 dormant (FLUENCE#1), 1 without issues yet (WAZAA#29)" in screen

    show_plans(report_plans(harness), unfold=True, are_detected=False)
    assert "Asleep" in capsys.readouterr().out

    page = Visitor(harness, "anna").html("/")
    listed, folded = page.split("<summary>1 dormant plan, 1 empty plan</summary>")
    assert "Asleep" not in listed
    assert "Asleep" in folded


@pytest.mark.long
@pytest.mark.parametrize(
    ("act", "place_in_list", "activity"),
    [
        (acts.CloseIssue("anna", HOME, 8), 0, "live"),
        (acts.OpenPull("anna", HOME, "Mend", "Fixes #8"), 0, "live"),
        (acts.Comment("anna", HOME, 8, "/ecos claim"), 0, "live"),
        (acts.OpenIssue("anna", HOME, "More", "Part of #1"), 2, "live"),
        (acts.EditIssue("anna", HOME, 1, body="- [x] Ask around"), 2, "live"),
        (acts.EditIssue("anna", HOME, 1, body="- [ ] Ask around"), 2, "live"),
        (acts.EditIssue("anna", HOME, 9, body="Part of #1"), 2, "live"),
        (acts.Comment("anna", HOME, 8, "Depends-On: #9"), 2, "live"),
        (acts.ReopenIssue("anna", HOME, 4), 0, "live"),
        (acts.Comment("anna", HOME, 1, "See also #9"), 2, "dormant"),
        (acts.Comment("anna", HOME, 8, "Any news?"), 2, "dormant"),
        (acts.CloseIssue("anna", HOME, 8, completed=False), 2, "dormant"),
    ],
)
def test_dormant_plan_wakes_only_when_work_is_finished_started_or_added(
    harness: AgentHarness, act: acts.Act, place_in_list: int, activity: str
) -> None:
    harness.act(act)
    harness.run_until_idle()

    plan = report_plans(harness)[place_in_list]

    assert (plan["title"], plan["activity"]) == ("Asleep", activity)


def test_old_plan_is_live_for_eight_weeks_after_somebody_tracks_it(harness: AgentHarness) -> None:
    def find_activity(weeks_later: int) -> str:
        now = Instant(harness.state.recorded_at + 7 * weeks_later * DAY)
        work = build_work_for_readers(harness.state, None, now)
        return assess_plan_activity(harness.get_item_id("FLUENCE#10"), work).liveness

    harness.comment_and_settle("anna", "FLUENCE#10", "/ecos track")

    assert [find_activity(weeks) for weeks in (0, 7, 8)] == ["live", "live", "dormant"]
    listed, _ = Visitor(harness, "anna").html("/").split("<summary>1 dormant plan")
    assert "Old plan" in listed

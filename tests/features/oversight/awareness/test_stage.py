"""A plan of agents says where it is, and a plan of people stays as it is."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language, Permission
from bot.cli.plans.stage import format_headline
from bot.features.oversight.awareness.stage.usage import sum_plan_usage
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.runner_api.agent_tools import Ask
from bot.runner_api.run_listing import Set
from bot.work.manual_steps import MANUAL_STEP_LABEL
from tests.dashboard.night_harness import NightHarness, Work, play_night
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, RunHarness
from tests.features.oversight.awareness.needs_harness import read_stage, view
from tests.features.pulls.merging.joint_runs_harness import request_merge
from tests.features.pulls.merging.pages_harness import locate
from tests.replica.harness import build_seeded_store, parse_issue_name

pytestmark = pytest.mark.slow

WORKS = [Work("Store it"), Work("Show it", WEB)]


def read_position(harness):
    stage = read_stage(harness)
    return stage.condition, stage.headline, *stage.details


def set_status(night, repo, state):
    pull = parse_issue_name(night.pulls[repo])
    night.act(acts.SetStatus("anna", pull.repo, "ci", state, pull.number))


def test_plan_goes_from_work_through_its_review_and_a_repair_to_its_merge():
    night = NightHarness(WORKS)
    night.do_next_issue()
    night.connect_runner()
    assert read_position(night) == ("at-work", "1 of 2 ready for review")
    night.ask(Set(PROFILE, paused=True))
    assert read_position(night) == ("review", "1 of 2 ready for review", "1 waiting for you")
    night.ask(Set(PROFILE, paused=False))
    night.do_next_issue()
    usage = sum_plan_usage(night.get_item_id(night.plan), view(night).work)
    assert format_headline(read_stage(night), usage) == "2 of 2 ready for review · 12 min of agent time · $1.00"

    night.comment_and_settle("anna", night.pulls[WEB], "/ecos repair round half to even")
    night.ask(Set(PROFILE, paused=True))
    assert read_stage(night).condition == "stands-still"
    night.ask(Set(PROFILE, paused=False))
    job = night.job()
    assert read_position(night) == ("at-work", "1 of 2 ready for review")
    night.join(job)
    night.settle()
    assert read_position(night) == ("review", "2 of 2 ready for review")

    request_merge(night, night.plan, settles=False)
    assert read_position(night) == ("merging", "0 of 2 merged")
    night.wait(300_000)
    assert read_position(night) == ("merged", "2 of 2 merged")
    night.act_and_settle(acts.CloseIssue, "anna", night.plan)
    assert (read_stage(night).condition, read_stage(night).next_path) == ("merged", "")


def test_page_has_the_headline_in_place_of_an_empty_forecast_and_the_cost_only_for_writers():
    night = play_night(WORKS)
    night.comment_and_settle("anna", night.plan, "/ecos track")
    for issue in (night.plan, *night.issues):
        night.act(acts.SetRole("anna", parse_issue_name(issue).repo, "tom", Permission.READ))
    night.settle()
    path = locate("masters", night)

    page = Visitor(night, "anna").html(path)

    assert "2 of 2 ready for review" in page
    assert "$1.00" in page
    assert f'class="button primary" href="{night.path}"' in page
    assert "0 of 2 done" not in page
    assert "No date yet" not in page
    assert Visitor(night, "tom").json(path)["usage"]["dollars"] is None


@pytest.mark.long
def test_plan_stands_still_without_a_runner_and_at_a_question():
    harness = JointHarness()
    second = harness.add(WEB, harness.issue)
    harness.wait(600_000)
    assert read_stage(harness).condition == "stands-still"
    harness.join(harness.job())
    harness.settle()
    job = harness.job()
    harness.call(PROFILE, Ask(second, "Grams or kilograms?", job.token))
    harness.end(job, AgentAttemptEnding.ASKED)
    harness.settle()
    assert read_position(harness)[:2] == ("stands-still", "1 of 2 ready for review")
    assert read_stage(harness, Language.FRENCH).headline == "1 sur 2 prête à relire"


@pytest.mark.long
def test_dropped_issues_and_manual_steps_are_counted_apart():
    night = play_night(WORKS)
    night.act_and_settle(acts.CloseIssue, "anna", night.add(API), False)
    night.act_and_settle(acts.AddLabel, "anna", night.add(API), MANUAL_STEP_LABEL)
    apart = "1 manual task", "1 dropped"
    assert read_position(night) == ("review", "2 issues ready for review", "0 of 3 done", *apart)
    request_merge(night, night.plan)
    night.wait(300_000)
    assert read_position(night) == ("merged", "2 issues merged", "2 of 3 done", *apart)
    assert read_stage(night).label == "Merged, but work is left"


def test_plan_has_work_left_if_an_issue_stays_open_after_its_merge():
    store = build_seeded_store()
    name = parse_issue_name(f"{API}#1").repo
    repository = replace(store.repository_named(name), closes_issues_on_merge=False)
    harness = RunHarness(store=store.with_repository(repository))
    harness.deliver(harness.job())
    harness.act(acts.MergePull("anna", name, NUMBER))
    harness.wait(300_000)

    assert read_position(harness) == ("merged", "1 issue merged", "0 of 1 done")
    assert read_stage(harness).label == "Merged, but work is left"


def test_merged_issue_and_closed_manual_step_do_not_count_as_unready_for_review():
    night = play_night(WORKS)
    step = night.add(API)
    night.act_and_settle(acts.AddLabel, "anna", step, MANUAL_STEP_LABEL)
    night.act_and_settle(acts.CloseIssue, "anna", step)
    assert read_position(night) == ("review", "2 issues ready for review", "1 of 3 done")

    request_merge(night, night.pulls[API])
    night.wait(300_000)

    assert read_position(night) == ("review", "1 issue ready for review", "2 of 3 done")


@pytest.mark.long
def test_partial_merge_says_that_it_stopped_until_a_new_commit_needs_a_review():
    night = play_night(WORKS)
    set_status(night, WEB, "pending")
    request_merge(night, night.plan)
    night.wait(300_000)
    assert read_position(night) == ("merging", "1 of 2 merged")
    night.policy = replace(night.policy, merge=False)
    night.crash_and_restart()
    night.wait(300_000)
    assert read_position(night) == ("merge-stopped", "1 of 2 merged")
    night.act_and_settle(acts.Push, "anna", night.pulls[WEB])
    assert read_position(night) == ("review", "1 issue ready for review", "1 of 2 done")


@pytest.mark.long
def test_plan_of_people_has_no_stage_even_while_a_runner_looks_for_work():
    harness = JointHarness()
    harness.ask(runs.Together(harness.plan, together=False))
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    harness.act_and_settle(acts.Assign, "anna", harness.issue, "anna")
    harness.connect_runner()
    assert read_stage(harness) is None
    assert "0 of 1 done" in Visitor(harness, "anna").html(locate("masters", harness))


@pytest.mark.long
def test_plan_whose_issues_were_closed_by_hand_is_not_called_merged():
    harness = JointHarness()
    harness.act_and_settle(acts.CloseIssue, "anna", harness.issue)
    assert read_stage(harness) is None


@pytest.mark.long
def test_proposed_plan_leads_to_its_proposal_and_approve_leads_back():
    harness = JointHarness()
    harness.plan = harness.create_issue("anna", API, "A diary", "- [ ] Store harvests\n- [ ] Draw a chart")
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    harness.comment_and_settle("anna", harness.plan, "/ecos split")
    harness.wait(120_000)
    assert read_stage(harness).condition == "proposed"
    anna = Visitor(harness, "anna")
    form = parse_form_fields(anna.html(read_stage(harness).next_path), "/actions/approve")

    answer = anna.post("/actions/approve", **{key: form[key] for key in ("item", "draft", "version")})

    assert answer.headers["location"] == locate("masters", harness)


def test_plan_that_waits_only_for_another_plan_names_that_work_and_needs_nobody():
    night = play_night(WORKS[:1])
    awaited = night.issues[0]
    number = night.act(acts.OpenIssue("anna", parse_issue_name(awaited).repo, "Charts", "")).number
    night.plan = f"{API}#{number}"
    night.add(API, awaited)
    night.settle()
    night.ask(runs.Together(night.plan))
    night.connect_runner()

    stage = read_stage(night)

    assert (stage.label, stage.is_held) == (f"Blocked by {awaited}", False)
    night.comment_and_settle("anna", night.plan, "/ecos track")
    home = Visitor(night, "anna").html("/")
    assert stage.label in home
    assert f'"{locate("review", night)}"' not in home


def test_stage_of_a_line_that_names_two_issues_gives_no_total_but_that_of_the_plan():
    night = NightHarness(WORKS)
    night.edit_body("anna", night.plan, "## Tasks\n- [ ] " + ", ".join(f"gerivdb/{issue}" for issue in night.issues))
    night.settle()
    night.connect_runner()
    assert read_position(night) == ("at-work", "Nothing is ready for review", "2 still to come", "0 of 1 done")
    night.do_next_issue()
    night.do_next_issue()
    request_merge(night, night.plan)
    night.wait(300_000)

    assert read_position(night) == ("merged", "2 issues merged", "1 of 1 done")
    assert read_stage(night).label == "Merged"


def test_merged_plan_does_not_look_finished_while_an_issue_or_a_task_is_open():
    night = play_night(WORKS)
    night.comment_and_settle("anna", night.plan, "/ecos track")
    request_merge(night, night.plan)
    night.wait(300_000)
    left_over = night.create_issue("anna", API, "Left over", f"Part of gerivdb/{night.issues[0]}")
    night.wait(300_000)

    assert read_position(night) == ("merged", "2 issues merged", "2 of 2 done, plus 1 open task")
    french = read_stage(night, Language.FRENCH)
    assert (french.label, french.headline) == ("Fusionné, mais il reste du travail", "2 issues fusionnées")
    assert french.details == ("terminés : 2 sur 2, plus 1 tâche ouverte",)
    assert '<span class="badge good">Merged' not in Visitor(night, "anna").html("/")
    page = Visitor(night, "anna").html(locate("masters", night))
    assert '<li class="running" aria-current="step">Merged, but work is left' in page
    assert "close the plan" not in page.lower()

    night.act_and_settle(acts.CloseIssue, "anna", left_over)
    assert read_position(night) == ("merged", "2 of 2 merged")
    assert '<span class="badge good">Merged' in Visitor(night, "anna").html("/")

    night.edit_body("anna", night.plan, "## Tasks\n- [ ] Write the manual")
    night.settle()
    assert read_position(night) == ("merged", "2 issues merged", "2 of 2 done, plus 1 open task")

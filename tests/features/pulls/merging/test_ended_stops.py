"""The stop of an ended request is shown only for as long as its cause lasts."""

from copy import replace

import pytest

from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import list_needs
from bot.features.pulls.merging.request.ended_stops import NO_STOP, recheck_stops
from bot.features.pulls.merging.request.prediction_data import HaltedPull, MergePrediction
from bot.features.pulls.merging.texts import describe_stage
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage, StopRecheck
from tests.dashboard.night_harness import Work, play_night
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import WEB
from tests.features.pulls.merging.canned_harness import CannedDesk, pin
from tests.features.pulls.merging.desk import FIRST, PULLS, THIRD, MergeHarness
from tests.features.pulls.merging.judge_harness import APP, LIB
from tests.features.pulls.merging.merging_harness import list_notes, push_to_main
from tests.replica.harness import parse_issue_name

FOR_APP = MergeNote(MergeCause.DEPENDENT_STOPPED, items=(APP,))
RUNNING = HaltedPull(APP, MergeStage.WAITING, MergeNote(MergeCause.CHECKS_RUNNING))
HELD_LIBRARY = {LIB: StopRecheck(MergeStage.DEPENDENCY, FOR_APP)}
FIXED = {LIB: NO_STOP, APP: NO_STOP}


def stop_at_app(stage, cause):
    library = pin(stage=MergeStage.DEPENDENCY, note=FOR_APP, dependents=(APP,))
    return CannedDesk(library, pin(APP, stage=MergeStage(stage), note=cause and MergeNote(MergeCause(cause))))


def read_brief(desk):
    audience = Audience(desk.state, desk.history.get_text, "", None, desk.state.recorded_at)
    return "\n".join(describe_entry(entry, audience) for entry in list_needs(audience, NO_LIVE_FACTS))


@pytest.mark.parametrize(
    ("stage", "cause", "held", "expected"),
    [
        ("conflict", None, (), FIXED),
        ("conflict", None, (RUNNING,), FIXED),
        ("checks-failed", "checks-failed", (), FIXED),
        ("checks-failed", "checks-failed", (RUNNING,), HELD_LIBRARY),
        ("dependency", None, (), FIXED),
        ("dependency", "branch-red", (), FIXED),
        ("no-right", None, (), FIXED),
        ("forbidden", None, (), FIXED),
        ("expired", "checks-missing", (), FIXED),
        ("forbidden", "no-workflow-right", (), HELD_LIBRARY),
        ("checks-failed", "test-failed", (), FIXED),
        ("checks-failed", "test-fault", (), HELD_LIBRARY),
        ("changes-requested", None, (), HELD_LIBRARY),
    ],
)
def test_stop_ends_only_if_a_prediction_can_show_that_its_cause_is_gone(stage, cause, held, expected):
    desk = stop_at_app(stage, cause)
    assert recheck_stops(desk.request, MergePrediction((LIB, APP), (), held), desk.state) == expected


@pytest.mark.parametrize(("cause", "is_offered"), [("checks-failed", True), ("test-fault", False)])
def test_library_is_offered_alone_only_while_ecos_watches_what_holds_it(cause, is_offered):
    desk = stop_at_app("checks-failed", cause)
    audience = Audience(desk.state, lambda _: None, "", None, desk.now)
    words = describe_stage(desk.request.pulls[0], audience, audience.language)
    assert ("merge it alone" in words) is is_offered
    assert "run `ecos merge 'acme/site#9'` again" in words


@pytest.mark.slow
def test_stop_follows_its_cause_without_a_push_to_the_pull_request():
    desk = MergeHarness()
    push_to_main(desk, THIRD, "a.py")
    desk.merge()
    assert "has a conflict" in read_brief(desk)

    desk.act(acts.WriteFile("anna", parse_issue_name(THIRD).repo, "a.py", None))
    desk.settle()
    home = Visitor(desk, "anna").html("/")
    assert f'href="/review/gerivdb/{desk.plan.replace("#", "/")}"' in home
    for text in (read_brief(desk), *list_notes(desk).values()):
        assert f"gerivdb/{desk.plan}" in text
    for text in (read_brief(desk), *list_notes(desk).values(), home):
        assert "can be merged now" in text
        assert "merge it alone" not in text
        assert "has a conflict" not in text
    assert desk.list_merged() == []

    desk.end_checks(THIRD, conclusion="failure")
    desk.settle()
    assert "has a failed check" in list_notes(desk)[THIRD]
    assert "is held back" in list_notes(desk)[FIRST]

    desk.end_checks(THIRD)
    desk.merge()
    assert desk.list_merged() == list(PULLS)


@pytest.mark.slow
def test_roll_up_offers_the_merge_again_once_the_check_is_green():
    night = play_night([Work("Count"), replace(Work("Chart"), repo=WEB)])
    night.comment_and_settle("anna", night.plan, "/ecos track")
    pull = parse_issue_name(night.pulls[WEB])
    night.act(acts.SetStatus("anna", pull.repo, "ci", "pending", pull.number))
    night.comment_and_settle("anna", night.plan, "/ecos merge")
    night.act(acts.SetStatus("anna", pull.repo, "ci", "failure", pull.number))
    night.wait(180_000)
    assert "At the last request" in night.list_roll_up_texts(night.plan)[0]

    night.act(acts.SetStatus("anna", pull.repo, "ci", "success", pull.number))
    night.wait(180_000)

    (roll_up,) = night.list_roll_up_texts(night.plan)
    assert "`/ecos merge` merges the work listed here" in roll_up
    assert "failed check" not in roll_up
    assert "cannot go on" not in roll_up

"""A roll-up that named something now hidden is deleted, and one new comment replaces it."""

import pytest

from bot.basics.vocabulary import Duration, Instant
from bot.github.writes.marker import append_marker, build_kept_comment_marker
from bot.github.writes.task import EarlierAttempts, FinalCheckResult, WritePostponed
from bot.lab.sandbox import faults
from bot.orchestrator.act.action_run import perform_task, settle_task
from tests.github.performer_harness import (
    OTHER,
    TEXT,
    build_roll_up_task,
    comment_as_app,
    list_http_methods,
    run_attempt,
)
from tests.github.virtual import ActionHarness


@pytest.fixture
def stage() -> ActionHarness:
    return ActionHarness()


def test_recreating_a_rollup_deletes_and_reposts_it_without_counting_a_duplicate(stage: ActionHarness) -> None:
    known = comment_as_app(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))

    done = run_attempt(stage, perform_task(build_roll_up_task(stage, comment=known, anew=True)))

    assert list_http_methods(stage) == ["GET", "DELETE", "POST"]
    assert stage.comments() == [TEXT]
    assert done.comment != known
    assert (done.status, done.twins_removed) == (201, 0)


def test_recreating_a_rollup_replaces_it_even_if_its_text_is_up_to_date(stage: ActionHarness) -> None:
    known = comment_as_app(stage, append_marker(TEXT, build_kept_comment_marker("links", TEXT)))

    done = run_attempt(stage, perform_task(build_roll_up_task(stage, comment=known, anew=True)))

    assert done.comment != known
    assert stage.comments() == [TEXT]


def test_retry_of_an_unconfirmed_rollup_recreation_finds_and_keeps_the_new_comment(stage: ActionHarness) -> None:
    known = comment_as_app(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))
    first = run_attempt(stage, perform_task(build_roll_up_task(stage, comment=known, anew=True)))
    stage.now = Instant(stage.now + 1_000)
    tries = EarlierAttempts(1, stage.now, stage.now, uncertain=True)

    again = run_attempt(stage, perform_task(build_roll_up_task(stage, comment=known, anew=True, tries=tries)))

    assert list_http_methods(stage) == ["GET", "GET"]
    assert again.comment == first.comment
    assert stage.comments() == [TEXT]


def test_retry_of_a_rollup_recreation_is_postponed_while_the_first_post_may_still_land(stage: ActionHarness) -> None:
    known = comment_as_app(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))
    late = faults.Rule(faults.LateWrite(Duration(24_000)), "POST")
    stage.inject_faults(faults.FaultSchedule((late,)))
    run_attempt(stage, perform_task(build_roll_up_task(stage, comment=known, anew=True)))
    tries = EarlierAttempts(1, stage.now, stage.now, uncertain=True)

    again = run_attempt(stage, perform_task(build_roll_up_task(stage, comment=known, anew=True, tries=tries)))

    assert isinstance(again, WritePostponed)
    stage.do(build_roll_up_task(stage, comment=known, anew=True, tries=tries))
    assert stage.comments() == [TEXT]


def test_recreating_a_rollup_without_text_only_deletes_it(stage: ActionHarness) -> None:
    known = comment_as_app(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))

    run_attempt(stage, perform_task(build_roll_up_task(stage, comment=known, anew=True, text=None)))

    assert stage.comments() == []


def test_recheck_does_not_edit_a_rollup_that_is_to_be_recreated(stage: ActionHarness) -> None:
    known = comment_as_app(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))

    assert run_attempt(stage, settle_task(build_roll_up_task(stage, comment=known, anew=True))) == FinalCheckResult()

    assert "PATCH" not in list_http_methods(stage)
    assert stage.comments() == [OTHER]

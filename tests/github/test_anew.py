"""A comment that named what is hidden by now: it goes, and another one takes its place, once."""

import pytest

from bot.github.writes.marker import append_marker, build_kept_comment_marker
from bot.github.writes.task import EarlierAttempts, Postponed, Settled
from bot.lab.sandbox import faults
from bot.orchestrator.act.action_run import perform_task, settle_task
from bot.vocabulary import Duration, Instant
from tests.github.test_performer import OTHER, TEXT, links, methods, run, write
from tests.github.virtual import Stage


@pytest.fixture
def stage() -> Stage:
    return Stage()


def test_it_is_deleted_and_written_anew_and_counts_as_no_twin(stage: Stage) -> None:
    known = write(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))

    done = run(stage, perform_task(links(stage, comment=known, anew=True)))

    assert methods(stage) == ["GET", "DELETE", "POST"]
    assert stage.comments() == [TEXT]
    assert done.comment != known
    assert (done.status, done.twins_removed) == (201, 0)


def test_it_goes_even_if_it_says_the_right_thing_today(stage: Stage) -> None:
    known = write(stage, append_marker(TEXT, build_kept_comment_marker("links", TEXT)))

    done = run(stage, perform_task(links(stage, comment=known, anew=True)))

    assert done.comment != known
    assert stage.comments() == [TEXT]


def test_one_whose_end_nobody_saw_is_found_and_kept(stage: Stage) -> None:
    known = write(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))
    first = run(stage, perform_task(links(stage, comment=known, anew=True)))
    stage.now = Instant(stage.now + 1_000)
    tries = EarlierAttempts(1, stage.now, stage.now, uncertain=True)

    again = run(stage, perform_task(links(stage, comment=known, anew=True, tries=tries)))

    assert methods(stage) == ["GET", "GET"]
    assert again.comment == first.comment
    assert stage.comments() == [TEXT]


def test_one_that_may_yet_land_is_waited_for(stage: Stage) -> None:
    known = write(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))
    late = faults.Rule(faults.LateWrite(Duration(24_000)), "POST")
    stage.suffer(faults.FaultPlan((late,)))
    run(stage, perform_task(links(stage, comment=known, anew=True)))
    tries = EarlierAttempts(1, stage.now, stage.now, uncertain=True)

    again = run(stage, perform_task(links(stage, comment=known, anew=True, tries=tries)))

    assert isinstance(again, Postponed)
    stage.do(links(stage, comment=known, anew=True, tries=tries))
    assert stage.comments() == [TEXT]


def test_with_nothing_to_say_it_only_goes(stage: Stage) -> None:
    known = write(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))

    run(stage, perform_task(links(stage, comment=known, anew=True, text=None)))

    assert stage.comments() == []


def test_the_second_look_leaves_it_to_who_writes_it_anew(stage: Stage) -> None:
    known = write(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))

    assert run(stage, settle_task(links(stage, comment=known, anew=True))) == Settled()

    assert "PATCH" not in methods(stage)
    assert stage.comments() == [OTHER]

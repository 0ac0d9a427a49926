"""The roll-up is pinned when it is written, but never in place of a person's pin, and not again after a
person unpinned it.
"""

import pytest

from bot.basics.vocabulary import CommentId, Instant
from bot.features.plans.rollup.comment_pin import CommentPinEnd, CommentPinEnded, CommentPinWriteInput
from bot.github.writes.marker import append_marker, build_kept_comment_marker
from bot.github.writes.task import WritePerformed, WritePostponed, WriteResult, WriteTask
from bot.lab.sandbox import faults
from bot.lab.sandbox.acts import DeleteComment, PinComment, UnpinComment
from bot.orchestrator.act.action_run import perform_task
from tests.github.performer_harness import (
    OTHER,
    TEXT,
    build_reply_task,
    build_roll_up_task,
    comment_as_app,
    comment_as_person,
    list_http_methods,
    run_attempt,
)
from tests.github.virtual import ActionHarness


@pytest.fixture
def stage() -> ActionHarness:
    return ActionHarness()


def pinned(stage: ActionHarness) -> CommentId | None:
    """What stands first on the issue."""
    comment = stage.world.store.pinned_on(stage.item)
    return None if comment is None else comment.id


def pin_of(done: WriteResult) -> CommentPinEnd | None:
    """How it stands with the pin, as far as a receipt tells."""
    assert isinstance(done, WritePerformed)
    ended = done.details.get(CommentPinEnded)
    return None if ended is None else ended.end


def known(stage: ActionHarness, before: WritePerformed, **more: object) -> WriteTask:
    """The next task, which knows of the receipt ``before``."""
    return build_roll_up_task(
        stage, **{"comment": before.comment, "write_input": CommentPinWriteInput(True, pin_of(before))} | more
    )


def test_new_rollup_is_pinned_and_later_edits_send_no_pin_request(stage: ActionHarness) -> None:
    first = run_attempt(stage, perform_task(build_roll_up_task(stage, write_input=CommentPinWriteInput(True))))
    assert list_http_methods(stage) == ["GET", "POST", "GET", "PUT"]
    assert (pin_of(first), pinned(stage)) == (CommentPinEnd.PINNED, first.comment)

    other = run_attempt(stage, perform_task(known(stage, first, text=OTHER)))

    assert list_http_methods(stage) == ["GET", "PATCH"]
    assert (pin_of(other), pinned(stage)) == (None, first.comment)


@pytest.mark.parametrize("text", [TEXT, OTHER])
def test_existing_rollup_that_was_never_pinned_is_pinned_on_the_next_refresh(stage: ActionHarness, text: str) -> None:
    first = run_attempt(stage, perform_task(build_roll_up_task(stage)))

    assert pin_of(run_attempt(stage, perform_task(known(stage, first, text=text)))) is CommentPinEnd.PINNED
    assert pinned(stage) == first.comment


def test_rollup_does_not_replace_a_comment_pinned_by_a_person(stage: ActionHarness) -> None:
    theirs = comment_as_person(stage, "Read this first")
    stage.world.act(PinComment("anna", theirs), stage.now)

    first = run_attempt(stage, perform_task(build_roll_up_task(stage, write_input=CommentPinWriteInput(True))))

    assert list_http_methods(stage) == ["GET", "POST", "GET"]
    assert (pin_of(first), pinned(stage)) == (CommentPinEnd.LEFT, theirs)


def test_rollup_pinned_by_a_person_is_recorded_as_pinned_without_a_write(stage: ActionHarness) -> None:
    first = run_attempt(stage, perform_task(build_roll_up_task(stage)))
    stage.world.act(PinComment("anna", first.comment), stage.now)

    assert pin_of(run_attempt(stage, perform_task(known(stage, first)))) is CommentPinEnd.PINNED
    assert list_http_methods(stage) == ["GET"]


@pytest.mark.parametrize("anew", [False, True])
def test_rollup_unpinned_by_a_person_stays_unpinned_when_edited_or_recreated(stage: ActionHarness, anew: bool) -> None:
    first = run_attempt(stage, perform_task(build_roll_up_task(stage, write_input=CommentPinWriteInput(True))))
    stage.world.act(UnpinComment("anna", first.comment), stage.now)

    second = run_attempt(stage, perform_task(known(stage, first, text=OTHER, anew=anew)))
    third = run_attempt(
        stage,
        perform_task(
            known(stage, second, write_input=CommentPinWriteInput(True, pin_of(second) or pin_of(first)), anew=anew)
        ),
    )

    assert stage.comments() == [TEXT]
    assert pinned(stage) is None
    assert pin_of(third) is None


@pytest.mark.parametrize("gone", ["deleted by a person", "written anew"])
def test_replacement_of_a_pinned_rollup_is_pinned_too(stage: ActionHarness, gone: str) -> None:
    first = run_attempt(stage, perform_task(build_roll_up_task(stage, write_input=CommentPinWriteInput(True))))
    if gone == "deleted by a person":
        stage.world.act(DeleteComment("anna", first.comment), stage.now)

    second = run_attempt(stage, perform_task(known(stage, first, anew=gone == "written anew")))

    assert second.comment != first.comment
    assert (pin_of(second), pinned(stage)) == (CommentPinEnd.PINNED, second.comment)


def test_unsupported_pin_is_tried_once_and_the_rollup_is_still_updated(stage: ActionHarness) -> None:
    stage.inject_faults(faults.FaultSchedule(natives_missing=True))

    first = run_attempt(stage, perform_task(build_roll_up_task(stage, write_input=CommentPinWriteInput(True))))
    assert (pin_of(first), first.refusal) == (CommentPinEnd.REFUSED, "the comment is not pinned: 404 Not Found")
    second = run_attempt(stage, perform_task(known(stage, first, text=OTHER)))

    assert list_http_methods(stage) == ["GET", "PATCH"]
    assert second.refusal is None
    assert stage.comments() == [OTHER]


@pytest.mark.parametrize("status", [403, 404, 410, 422])
def test_refused_pin_request_does_not_fail_the_rollup_write(stage: ActionHarness, status: int) -> None:
    rule = faults.Rule(faults.ErrorStatus(status, retry_after_s=None), "PUT")
    stage.inject_faults(faults.FaultSchedule((rule,)))

    result = run_attempt(stage, perform_task(build_roll_up_task(stage, write_input=CommentPinWriteInput(True))))

    assert stage.comments() == [TEXT]
    if status == 403:
        assert isinstance(result, WritePostponed), "the sandbox means its secondary limit"
    else:
        assert pin_of(result) is CommentPinEnd.REFUSED


def test_rate_limited_pin_is_retried_without_posting_a_second_rollup(stage: ActionHarness) -> None:
    stage.inject_faults(faults.FaultSchedule((faults.Rule(faults.ErrorStatus(429, retry_after_s=5), "PUT"),)))

    first = run_attempt(stage, perform_task(build_roll_up_task(stage, write_input=CommentPinWriteInput(True))))

    assert isinstance(first, WritePostponed)
    assert first.uncertain, "the comment is there, and lists may not show it yet"
    assert stage.comments() == [TEXT]
    stage.do(build_roll_up_task(stage, write_input=CommentPinWriteInput(True)))
    assert pinned(stage) == stage.comment_ids()[0]
    assert stage.count_created_comments() == 1


def test_remaining_rollup_is_pinned_when_its_pinned_duplicate_is_deleted(stage: ActionHarness) -> None:
    """The pin was on the copy that goes."""
    oldest = comment_as_app(stage, append_marker(TEXT, build_kept_comment_marker("links", TEXT)))
    later = comment_as_app(stage, append_marker(TEXT, build_kept_comment_marker("links", TEXT)))
    stage.world.act(PinComment("anna", later), stage.now)
    stage.now = Instant(stage.now + 20_000)

    run_attempt(stage, perform_task(build_roll_up_task(stage, write_input=CommentPinWriteInput(True))))

    assert stage.comment_ids() == [oldest]
    assert pinned(stage) == oldest


def test_replies_are_not_pinned(stage: ActionHarness) -> None:
    run_attempt(stage, perform_task(build_reply_task(stage, write_input=CommentPinWriteInput(True))))

    assert pinned(stage) is None

"""Single scenarios of writing replies, roll-ups, labels and reactions to GitHub.

The matrix of all actions under all faults is in ``tests/promises``.
"""

from collections.abc import Coroutine
from copy import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import CommentId, Duration, Index, Instant
from bot.github.port import Call, GitHubAnswer, NoAnswer, Outcome
from bot.github.writes.label import Label
from bot.github.writes.marker import append_marker, build_kept_comment_marker, build_reply_marker
from bot.github.writes.reaction import add_reaction
from bot.github.writes.task import (
    EarlierAttempts,
    FinalCheckResult,
    GivenUp,
    TimedOutcome,
    WritePerformed,
    WritePostponed,
    WriteTask,
)
from bot.lab.sandbox import faults
from bot.lab.sandbox.acts import DeleteComment, EditComment
from bot.orchestrator.act.action_run import perform_task, settle_task
from bot.record.action import BLOCKED_LABEL, ActionId, React, Reaction, RefreshItemAspect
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
from tests.github.virtual import START, ActionHarness

LABEL = "blocked: by others"
DATE = "2026-03-02T09:00:00Z"
UNCERTAIN = EarlierAttempts(1, START, START, uncertain=True)


@pytest.fixture
def stage() -> ActionHarness:
    return ActionHarness()


def build_label_task(stage: ActionHarness, present: bool, **more: Any) -> WriteTask:
    """Return a task that adds or removes the blocked label. ``more`` overrides fields of the task."""
    aspect = RefreshItemAspect(stage.item, BLOCKED_LABEL)
    return stage.task(aspect, **{"write_input": Label(LABEL), "present": present} | more)


def run_with_outcomes(performance: Coroutine[Call, TimedOutcome | None, Any], *outcomes: Outcome) -> Any:
    """Drive one attempt whose requests get exactly ``outcomes``, and return its result."""
    try:
        performance.send(None)
        for outcome in outcomes:
            performance.send(TimedOutcome(outcome, START))
    except StopIteration as end:
        return end.value
    raise AssertionError("it wanted to hear more")


def delay_next_write(method: str) -> faults.FaultSchedule:
    """Return a fault plan in which the next request with ``method`` takes effect late, as if in flight during
    a crash.
    """
    return faults.FaultSchedule((faults.Rule(faults.LateWrite(Duration(24_000)), method),))


# ------------------------------------------------------------------------------------- replies


def test_a_first_reply_is_one_call_with_a_marker_at_its_end(stage: ActionHarness) -> None:
    result = run_attempt(stage, perform_task(build_reply_task(stage)))

    assert list_http_methods(stage) == ["POST"]
    (shown,) = stage.world.store.comments_on(stage.item)
    assert shown.body == f"{TEXT}\n\n<!-- ecos:reply abc123 -->"
    assert (result.status, result.comment, result.as_of) == (201, shown.id, Index(7))
    assert result.settle_at is None


def test_reply_without_text_raises_broken_invariant(stage: ActionHarness) -> None:
    with pytest.raises(BrokenInvariant):
        run_attempt(stage, perform_task(build_reply_task(stage, text=None)))


def test_retry_does_not_repost_a_reply_that_already_exists(stage: ActionHarness) -> None:
    first = run_attempt(stage, perform_task(build_reply_task(stage)))
    again = run_attempt(stage, perform_task(build_reply_task(stage, text="worded anew", tries=UNCERTAIN)))

    assert list_http_methods(stage) == ["GET"]
    assert (again.already, again.comment, again.text) == (True, first.comment, first.text)


def test_a_reply_is_found_on_the_second_page(stage: ActionHarness) -> None:
    for _ in range(70):
        comment_as_person(stage, "me too")
    run_attempt(stage, perform_task(build_reply_task(stage)))
    for _ in range(70):
        comment_as_person(stage, "me too")

    stage.now = Instant(stage.now + 20_000)
    assert run_attempt(stage, perform_task(build_reply_task(stage, tries=UNCERTAIN))).already
    assert list_http_methods(stage) == ["GET"] * 2


def test_persons_comment_with_a_copied_marker_is_not_taken_for_the_bots_reply(stage: ActionHarness) -> None:
    comment_as_person(stage, append_marker(TEXT, build_reply_marker(ActionId("abc123"))))
    stage.now = Instant(START + 20_000)

    assert not run_attempt(stage, perform_task(build_reply_task(stage, tries=UNCERTAIN))).already
    assert stage.comments() == [TEXT]


def test_reply_retry_is_postponed_while_the_first_attempt_may_still_appear(stage: ActionHarness) -> None:
    stage.now = Instant(START + 19_000)

    assert run_attempt(stage, perform_task(build_reply_task(stage, tries=UNCERTAIN))) == WritePostponed(
        "an earlier attempt may still show", Instant(START + 20_000), uncertain=True
    )
    assert list_http_methods(stage) == ["GET"]


@pytest.mark.parametrize("outcome", [NoAnswer("time-out", sent=True), GitHubAnswer(502)])
def test_reply_that_times_out_or_gets_502_is_retried_after_20_seconds(stage: ActionHarness, outcome: Outcome) -> None:
    result = run_with_outcomes(perform_task(build_reply_task(stage)), outcome)

    assert isinstance(result, WritePostponed)
    assert (result.retry_at, result.uncertain) == (START + 20_000, True)


def test_reposted_reply_schedules_a_recheck_for_duplicates(stage: ActionHarness) -> None:
    stage.now = Instant(START + 20_000)

    result = run_attempt(stage, perform_task(build_reply_task(stage, tries=UNCERTAIN)))

    assert result.settle_at == stage.now + 40_000


@pytest.mark.parametrize(("attempts", "looks_again"), [(1, False), (2, True)])
def test_found_reply_is_rechecked_for_duplicates_only_after_several_attempts(
    stage: ActionHarness, attempts: int, looks_again: bool
) -> None:
    run_attempt(stage, perform_task(build_reply_task(stage)))

    found = run_attempt(stage, perform_task(build_reply_task(stage, tries=replace(UNCERTAIN, count=attempts))))

    assert (found.settle_at is not None) == looks_again


def test_recheck_keeps_the_recorded_reply_and_deletes_its_duplicate(stage: ActionHarness) -> None:
    body = append_marker(TEXT, build_reply_marker(ActionId("abc123")))
    late, kept = comment_as_app(stage, body), comment_as_app(stage, body)

    assert run_attempt(stage, settle_task(build_reply_task(stage, comment=kept, tries=UNCERTAIN))) == FinalCheckResult(
        1
    )
    assert stage.comment_ids() == [kept]
    assert late not in stage.comment_ids()


def test_oldest_duplicate_reply_is_kept_when_no_comment_id_was_recorded(stage: ActionHarness) -> None:
    body = append_marker(TEXT, build_reply_marker(ActionId("abc123")))
    oldest, *_ = [comment_as_app(stage, body) for _ in range(3)]

    result = run_attempt(stage, perform_task(build_reply_task(stage, tries=UNCERTAIN)))

    assert (result.comment, result.twins_removed) == (oldest, 2)
    assert stage.comment_ids() == [oldest]


def test_a_reply_that_a_person_deleted_stays_deleted(stage: ActionHarness) -> None:
    done = run_attempt(stage, perform_task(build_reply_task(stage)))
    stage.world.act(DeleteComment("anna", done.comment), stage.now)

    assert run_attempt(stage, settle_task(build_reply_task(stage, comment=done.comment))) == FinalCheckResult(0)
    assert stage.comments() == []


def test_timed_out_deletion_of_a_duplicate_is_retried_and_counted_once(stage: ActionHarness) -> None:
    body = append_marker(TEXT, build_reply_marker(ActionId("abc123")))
    comment_as_app(stage, body)
    comment_as_app(stage, body)
    stage.inject_faults(faults.FaultSchedule((faults.Rule(faults.TimeoutAfter(), "DELETE"),)))

    assert run_attempt(stage, settle_task(build_reply_task(stage, tries=UNCERTAIN))) == FinalCheckResult(1)
    assert list_http_methods(stage) == ["GET", "DELETE", "DELETE"]


@pytest.mark.parametrize("attempt", [perform_task, settle_task])
@pytest.mark.parametrize("make", [build_reply_task, build_roll_up_task])
def test_duplicate_comment_whose_deletion_fails_is_deleted_on_the_next_attempt(
    stage: ActionHarness, attempt: Any, make: Any
) -> None:
    for _ in range(2):
        comment_as_app(stage, append_marker(TEXT, build_reply_marker(ActionId("abc123"))))
        comment_as_app(stage, append_marker(TEXT, build_kept_comment_marker("links", TEXT)))
    stage.inject_faults(faults.FaultSchedule((faults.Rule(faults.ErrorStatus(502), "DELETE", times=2),)))

    assert isinstance(run_attempt(stage, attempt(make(stage, tries=UNCERTAIN))), WritePostponed)
    assert not isinstance(run_attempt(stage, attempt(make(stage, tries=UNCERTAIN))), WritePostponed)
    assert len(stage.comments()) == 3


@pytest.mark.parametrize("attempt", [perform_task, settle_task])
@pytest.mark.parametrize("make", [build_reply_task, build_roll_up_task])
def test_comment_on_a_deleted_issue_is_given_up(stage: ActionHarness, attempt: Any, make: Any) -> None:
    gone = GitHubAnswer(410, body={"message": "This issue was deleted"})

    result = run_with_outcomes(attempt(make(stage, tries=UNCERTAIN)), gone)

    assert result == GivenUp("410 This issue was deleted", uncertain=True, status=410)


def test_reply_that_github_rejects_as_too_long_is_given_up(stage: ActionHarness) -> None:
    assert isinstance(run_attempt(stage, perform_task(build_reply_task(stage, text="x" * 70_000))), GivenUp)


@pytest.mark.parametrize("body", [None, [], {"id": "one"}, "<html>"])
def test_malformed_201_response_leaves_the_write_uncertain(stage: ActionHarness, body: Any) -> None:
    result = run_with_outcomes(perform_task(build_reply_task(stage)), GitHubAnswer(201, body=body))

    assert isinstance(result, WritePostponed)
    assert result.uncertain


def test_comment_without_an_author_is_not_taken_for_the_bots_reply(stage: ActionHarness) -> None:
    ghost = {"id": 1, "created_at": DATE, "user": None, "body": None}
    tries = EarlierAttempts(1, START, START, uncertain=True)

    result = run_with_outcomes(perform_task(build_reply_task(stage, tries=tries)), GitHubAnswer(200, body=[ghost]))

    assert result == WritePostponed("an earlier attempt may still show", Instant(START + 20_000), uncertain=True)


# --------------------------------------------------------------------------------------- links


def test_rollup_is_posted_once_and_edited_only_when_its_text_differs(stage: ActionHarness) -> None:
    first = run_attempt(stage, perform_task(build_roll_up_task(stage)))
    assert list_http_methods(stage) == ["GET", "POST"]

    same = run_attempt(stage, perform_task(build_roll_up_task(stage, comment=first.comment)))
    assert list_http_methods(stage) == ["GET"]
    assert (same.already, same.comment, same.text) == (True, first.comment, first.text)

    other = run_attempt(stage, perform_task(build_roll_up_task(stage, comment=first.comment, text=OTHER)))
    assert list_http_methods(stage) == ["GET", "PATCH"]
    assert (other.comment, other.as_of) == (first.comment, Index(7))
    assert stage.comments() == [OTHER]


def test_persons_edit_of_the_rollup_is_overwritten(stage: ActionHarness) -> None:
    done = run_attempt(stage, perform_task(build_roll_up_task(stage)))
    (ours,) = stage.world.store.comments_on(stage.item)
    stage.world.act(EditComment("anna", ours.id, f"First!\n\n{ours.body}"), stage.now)

    assert not run_attempt(stage, perform_task(build_roll_up_task(stage, comment=done.comment))).already
    assert stage.comments() == [TEXT]


def test_roll_up_that_a_person_deleted_is_written_anew(stage: ActionHarness) -> None:
    done = run_attempt(stage, perform_task(build_roll_up_task(stage)))
    stage.world.act(DeleteComment("anna", done.comment), stage.now)

    anew = run_attempt(stage, perform_task(build_roll_up_task(stage, comment=done.comment)))

    assert anew.comment != done.comment
    assert stage.comments() == [TEXT]


def test_rollup_update_never_edits_another_users_comment(stage: ActionHarness) -> None:
    theirs = comment_as_person(stage, "hands off")

    run_attempt(stage, perform_task(build_roll_up_task(stage, comment=theirs)))

    assert stage.world.store.comments[theirs].body == "hands off"
    assert stage.comments() == [TEXT]


def test_reply_that_quotes_a_rollup_marker_is_not_taken_for_the_rollup(stage: ActionHarness) -> None:
    run_attempt(stage, perform_task(build_reply_task(stage, text=f"quoted {build_kept_comment_marker('links', TEXT)}")))
    run_attempt(stage, perform_task(build_roll_up_task(stage)))

    assert len(stage.comments()) == 2


def test_rollup_without_text_is_deleted(stage: ActionHarness) -> None:
    done = run_attempt(stage, perform_task(build_roll_up_task(stage)))

    gone = run_attempt(stage, perform_task(build_roll_up_task(stage, comment=done.comment, text=None)))
    again = run_attempt(stage, perform_task(build_roll_up_task(stage, comment=done.comment, text=None)))

    assert (gone.status, gone.comment, gone.text) == (204, None, None)
    assert again.already
    assert stage.comments() == []


@pytest.mark.parametrize("text", [None, TEXT])
def test_404_during_a_rollup_write_completes_a_deletion_and_postpones_an_edit(
    stage: ActionHarness, text: str | None
) -> None:
    mine = {"id": 5, "created_at": DATE, "user": {"id": stage.me}, "body": OTHER}
    seen = GitHubAnswer(200, body=mine)

    result = run_with_outcomes(
        perform_task(build_roll_up_task(stage, comment=CommentId(5), text=text)), seen, GitHubAnswer(404)
    )

    if text is None:
        assert isinstance(result, WritePerformed)
    else:
        assert result == WritePostponed("the comment went before it was written", START, uncertain=False)


def test_rollup_update_is_postponed_when_fetching_the_comment_times_out(stage: ActionHarness) -> None:
    task = build_roll_up_task(stage, comment=CommentId(5))

    assert isinstance(run_with_outcomes(perform_task(task), NoAnswer("time-out", sent=True)), WritePostponed)


def test_rollup_is_not_posted_while_an_earlier_uncertain_write_may_still_appear(stage: ActionHarness) -> None:
    result = run_attempt(stage, perform_task(build_roll_up_task(stage, tries=UNCERTAIN)))

    assert isinstance(result, WritePostponed)
    assert stage.comments() == []


def test_stale_rollup_edit_that_lands_late_is_overwritten(stage: ActionHarness) -> None:
    known = run_attempt(stage, perform_task(build_roll_up_task(stage, text="first"))).comment
    stage.inject_faults(delay_next_write("PATCH"))
    sent = stage.now
    run_attempt(stage, perform_task(build_roll_up_task(stage, text=OTHER, comment=known)))
    tries = EarlierAttempts(1, sent, sent, uncertain=True)

    ending = stage.do(build_roll_up_task(stage, comment=known, tries=tries))

    assert ending.settled is not None
    assert ending.settled.rewritten
    assert stage.comments() == [TEXT]


def test_up_to_date_rollup_is_rechecked_while_an_older_edit_may_still_land(stage: ActionHarness) -> None:
    known = run_attempt(stage, perform_task(build_roll_up_task(stage))).comment
    stage.inject_faults(delay_next_write("PATCH"))
    tries = EarlierAttempts(1, stage.now, stage.now, uncertain=True)
    run_attempt(stage, perform_task(build_roll_up_task(stage, text=OTHER, comment=known)))

    stage.do(build_roll_up_task(stage, comment=known, tries=tries))

    assert stage.comments() == [TEXT]


def test_label_is_rechecked_while_an_older_removal_may_still_land(stage: ActionHarness) -> None:
    run_attempt(stage, perform_task(build_label_task(stage, present=True)))
    stage.inject_faults(delay_next_write("DELETE"))
    tries = EarlierAttempts(1, stage.now, stage.now, uncertain=True)
    run_attempt(stage, perform_task(build_label_task(stage, present=False)))

    stage.do(build_label_task(stage, present=True, tries=tries))

    assert stage.labels() == [LABEL]


def test_recheck_does_not_create_a_missing_rollup(stage: ActionHarness) -> None:
    assert run_attempt(stage, settle_task(build_roll_up_task(stage))) == FinalCheckResult()
    assert stage.comments() == []


def test_failed_rollup_edit_during_a_recheck_is_retried(stage: ActionHarness) -> None:
    comment_as_app(stage, append_marker(OTHER, build_kept_comment_marker("links", OTHER)))
    stage.inject_faults(faults.FaultSchedule((faults.Rule(faults.ErrorStatus(502), "PATCH"),)))

    assert isinstance(run_attempt(stage, settle_task(build_roll_up_task(stage))), WritePostponed)
    settled = run_attempt(stage, settle_task(build_roll_up_task(stage)))
    assert (settled.rewritten, settled.as_of) == (True, Index(7))
    assert stage.comments() == [TEXT]


def test_rollup_body_does_not_reveal_the_log_index() -> None:
    def written(index: int) -> list[str]:
        stage = ActionHarness()
        run_attempt(stage, perform_task(replace(build_roll_up_task(stage), as_of=Index(index))))
        return [comment.body for comment in stage.world.store.comments_on(stage.item)]

    assert written(8) == written(123_456)


# ---------------------------------------------------------------------------- label, reactions


def test_label_with_special_characters_is_added_and_removed(stage: ActionHarness) -> None:
    put = run_attempt(stage, perform_task(build_label_task(stage, present=True)))
    assert (put.text, stage.labels()) == (LABEL, [LABEL])

    off = run_attempt(stage, perform_task(build_label_task(stage, present=False)))
    assert (off.text, stage.labels()) == (None, [])
    assert stage.calls[0].path.endswith("/labels/blocked%3A%20by%20others")


def test_label_that_is_already_present_is_not_recorded_as_added_by_the_bot(stage: ActionHarness) -> None:
    run_attempt(stage, perform_task(build_label_task(stage, present=True)))

    theirs = run_attempt(stage, perform_task(build_label_task(stage, present=True)))

    assert list_http_methods(stage) == ["GET"]
    assert (theirs.already, theirs.text) == (True, None)


def test_label_found_after_an_uncertain_attempt_is_recorded_as_added_by_the_bot(stage: ActionHarness) -> None:
    run_attempt(stage, perform_task(build_label_task(stage, present=True)))

    ours = run_attempt(stage, perform_task(build_label_task(stage, present=True, tries=UNCERTAIN)))

    assert (ours.already, ours.text) == (True, LABEL)


@pytest.mark.parametrize("present", [True, False])
def test_recheck_corrects_a_label_changed_by_a_late_request(stage: ActionHarness, present: bool) -> None:
    run_attempt(stage, perform_task(build_label_task(stage, present=not present)))

    first = run_attempt(stage, settle_task(build_label_task(stage, present=present)))
    second = run_attempt(stage, settle_task(build_label_task(stage, present=present)))

    assert (first.rewritten, second) == (True, FinalCheckResult())
    assert stage.labels() == ([LABEL] if present else [])


UNLABELLED = GitHubAnswer(200, body={"labels": []})


@pytest.mark.parametrize("attempt", [perform_task, settle_task])
@pytest.mark.parametrize(
    ("outcomes", "end"),
    [
        ((GitHubAnswer(502),), WritePostponed),
        ((UNLABELLED, GitHubAnswer(502)), WritePostponed),
        ((UNLABELLED, GitHubAnswer(404)), GivenUp),
        ((UNLABELLED, GitHubAnswer(422)), GivenUp),
    ],
)
def test_adding_a_label_is_postponed_on_502_and_given_up_on_404_or_422(
    stage: ActionHarness, attempt: Any, outcomes: tuple[Outcome, ...], end: type
) -> None:
    assert isinstance(run_with_outcomes(attempt(build_label_task(stage, present=True)), *outcomes), end)


@pytest.mark.parametrize("attempt", [perform_task, settle_task])
def test_a_label_that_the_policy_no_longer_names_is_given_up(stage: ActionHarness, attempt: Any) -> None:
    result = run_attempt(stage, attempt(build_label_task(stage, present=True, write_input=Label(None))))

    assert result == GivenUp("ecosystem.yml names no label", uncertain=False)


def test_reaction_writer_raises_for_a_task_that_is_not_a_reaction(stage: ActionHarness) -> None:
    with pytest.raises(BrokenInvariant):
        run_attempt(stage, add_reaction(build_reply_task(stage)))


@pytest.mark.parametrize("status", [404, 410, 422])
def test_reaction_is_given_up_on_404_410_or_422(stage: ActionHarness, status: int) -> None:
    task = stage.task(React(stage.item, CommentId(5), Reaction.EYES))

    assert run_with_outcomes(perform_task(task), GitHubAnswer(status)) == GivenUp(
        str(status), uncertain=False, status=status
    )


def test_repeated_reaction_is_reported_as_already_present(stage: ActionHarness) -> None:
    task = stage.task(React(stage.item, None, Reaction.EYES))

    assert not run_attempt(stage, perform_task(task)).already
    assert run_attempt(stage, perform_task(task)).already
    assert run_attempt(stage, settle_task(task)) == FinalCheckResult()
    assert stage.reactions() == ["eyes"]


# ----------------------------------------------------------------------------------- all faults

FAULTS = st.one_of(
    st.builds(faults.ErrorStatus, st.sampled_from([500, 502, 503])),
    st.builds(faults.ErrorStatus, st.sampled_from([403, 429]), st.sampled_from([None, 1, 90])),
    st.just(faults.TimeoutBefore()),
    st.just(faults.TimeoutAfter()),
    st.builds(faults.LateWrite, st.integers(0, 24_000).map(Duration)),
)
RULES = st.lists(
    st.builds(faults.Rule, FAULTS, st.sampled_from(["*", "POST", "GET", "DELETE"]), skip=st.integers(0, 2)), max_size=8
)
PLANS = st.builds(
    faults.FaultSchedule, RULES.map(tuple), stale_lists=st.integers(0, 3_000).map(Duration), seed=st.integers(0, 99)
)


@given(
    plan=PLANS,
    crashes=st.lists(st.integers(1, 30), max_size=5).map(tuple),
    lost_answers=st.integers(0, 2),
    make=st.sampled_from([build_reply_task, build_roll_up_task]),
)
def test_exactly_one_comment_remains_after_random_faults_and_crashes(
    plan: faults.FaultSchedule, crashes: tuple[int, ...], lost_answers: int, make: Any
) -> None:
    stage = ActionHarness()
    stage.inject_faults(plan, lost_answers, crashes)

    ending = stage.do(make(stage))

    assert isinstance(ending.result, WritePerformed)
    assert stage.comments() == [TEXT]
    assert ending.twins_removed <= stage.count_created_comments() - 1

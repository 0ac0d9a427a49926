from typing import Any

import pytest

from bot.basics.vocabulary import InstallationId, Instant
from bot.github.port import Call, GitHubAnswer, NoAnswer, NoToken, Outcome
from bot.github.writes.classify import (
    MAX_RETRY_DELAY,
    CallResult,
    CallSuccess,
    PermanentRefusal,
    RetryLater,
    classify_outcome,
    postpone_or_give_up,
)
from bot.github.writes.task import EarlierAttempts, GivenUp, TimedOutcome, WritePostponed
from bot.record.action import Reply
from tests.github.virtual import ActionHarness

NOW = Instant(1_000_000)
WRITE = Call(InstallationId(1), "POST", "/repos/o/r/issues/1/comments")
READ = Call(InstallationId(1), "GET", "/repos/o/r/issues/1/comments")


def meaning(outcome: Outcome, call: Call = WRITE, tries: int = 0) -> CallResult:
    return classify_outcome(call, TimedOutcome(outcome, NOW), tries)


@pytest.mark.parametrize("status", [200, 201, 204])
def test_2xx_is_classified_as_success_with_githubs_request_id(status: int) -> None:
    answer = GitHubAnswer(status, {"x-github-request-id": "AB12"}, {"id": 1})

    assert meaning(answer) == CallSuccess(status, {"id": 1}, NOW, "AB12")


@pytest.mark.parametrize("status", [400, 403, 404, 410, 422, 451])
def test_permanent_4xx_errors_are_classified_as_denied(status: int) -> None:
    denied = meaning(GitHubAnswer(status, body={"message": "No"}))

    assert denied == PermanentRefusal(status, f"{status} No", NOW, None)


@pytest.mark.parametrize(
    "outcome", [GitHubAnswer(500), GitHubAnswer(502), GitHubAnswer(408), NoAnswer("time-out", sent=True)]
)
def test_timeout_or_5xx_makes_a_write_uncertain_but_not_a_read(outcome: Outcome) -> None:
    written, read = meaning(outcome), meaning(outcome, READ)

    assert isinstance(written, RetryLater)
    assert isinstance(read, RetryLater)
    assert (written.uncertain, read.uncertain) == (True, False)


@pytest.mark.parametrize(
    "outcome",
    [
        GitHubAnswer(301),
        GitHubAnswer(307),
        GitHubAnswer(401),
        GitHubAnswer(409),
        NoAnswer("refused", sent=False),
        NoToken(InstallationId(7), "no token"),
    ],
)
def test_request_that_failed_without_effect_is_retried_after_a_second(outcome: Outcome) -> None:
    later = meaning(outcome)

    assert isinstance(later, RetryLater)
    assert (later.retry_at, later.uncertain) == (NOW + 1_000, False)


@pytest.mark.parametrize(
    ("status", "headers", "body", "retry_at"),
    [
        (429, {"retry-after": "30"}, None, NOW + 30_000),
        (403, {"retry-after": "7"}, None, NOW + 7_000),
        (403, {"x-ratelimit-remaining": "0", "x-ratelimit-reset": "1200"}, None, 1_200_000),
        (429, {}, None, NOW + 60_000),
        (403, {}, {"message": "You have exceeded a secondary rate limit."}, NOW + 60_000),
    ],
)
def test_rate_limited_request_is_retried_when_the_limit_ends(
    status: int, headers: dict[str, str], body: Any, retry_at: int
) -> None:
    later = meaning(GitHubAnswer(status, headers, body))

    assert isinstance(later, RetryLater)
    assert (later.retry_at, later.uncertain) == (retry_at, False)


def test_retry_backoff_doubles_up_to_15_minutes() -> None:
    pauses = [
        later.retry_at - NOW
        for tries in (0, 1, 2, 9, 10, 10_000)
        if isinstance(later := meaning(GitHubAnswer(502), tries=tries), RetryLater)
    ]

    assert pauses == [1_000, 2_000, 4_000, 512_000, MAX_RETRY_DELAY, MAX_RETRY_DELAY]


def test_403_reason_names_the_missing_permission() -> None:
    needed = {"x-accepted-github-permissions": "issues=write"}
    denied = meaning(GitHubAnswer(403, needed, {"message": "Resource not accessible by integration"}))

    assert isinstance(denied, PermanentRefusal)
    assert denied.reason == "403 Resource not accessible by integration (needs issues=write)"


def test_action_is_given_up_after_failing_for_a_day() -> None:
    later = RetryLater("502", NOW, Instant(NOW + 1), uncertain=True)
    day = 24 * 3_600_000
    stage = ActionHarness()

    def after(waited: int) -> WritePostponed | GivenUp:
        tries = EarlierAttempts(5, Instant(NOW - waited), NOW)
        return postpone_or_give_up(stage.task(Reply(stage.item, ()), tries=tries), later)

    assert after(day - 1) == WritePostponed("502", Instant(NOW + 1), uncertain=True)
    assert after(day) == GivenUp("outage: 502", uncertain=True)


def test_uncertain_write_stays_uncertain_after_a_later_definite_failure() -> None:
    tries = EarlierAttempts(1, NOW, NOW, uncertain=True)
    stage = ActionHarness()
    task = stage.task(Reply(stage.item, ()), tries=tries)

    assert postpone_or_give_up(task, RetryLater("429", NOW, NOW, uncertain=False)).uncertain
    assert postpone_or_give_up(task, PermanentRefusal(404, "404", NOW, None)).uncertain


@pytest.mark.parametrize(
    ("errors", "reason"),
    [
        ([{"message": "is locked"}, "Try\x1b[2J\nlater\ud800"], "422 No: is locked; Try [2J later"),
        ([{"field": "body", "code": "missing_field"}], "422 No: body missing_field"),
        ([{"message": "No"}, 7, None], "422 No"),
        ("none", "422 No"),
    ],
)
def test_denial_reason_includes_githubs_error_details_as_one_sanitized_line(errors: Any, reason: str) -> None:
    denied = meaning(GitHubAnswer(422, body={"message": "No", "errors": errors}))

    assert denied == PermanentRefusal(422, reason, NOW, None)

"""How GitHub's limits on new content are recognised, and how the pacer keeps to them."""

import pytest

from bot.basics.vocabulary import HOUR, Duration
from bot.github.limits import MINUTE, LimitScope, RateLimits, find_limit_scope
from bot.github.pacer import Pacer
from bot.github.port import Call, GitHubAnswer
from tests.github.pacer_harness import COMMENT, ONE, READ, T, instant_after, send, send_until_throttled

ISSUE = Call(ONE, "POST", "/repos/o/r/issues")
PULL = Call(ONE, "POST", "/repos/o/r/pulls")
TOO_QUICK = {"message": "Validation Failed", "errors": [{"message": "was submitted too quickly"}]}
BLOCKED = {"message": "You have been temporarily blocked from content creation"}
SECONDARY = {"message": "You have exceeded a secondary rate limit."}


@pytest.mark.parametrize(
    ("answer", "scope"),
    [
        (GitHubAnswer(422, body=TOO_QUICK), LimitScope.CONTENT),
        (GitHubAnswer(403, {"retry-after": "3"}, TOO_QUICK), LimitScope.CONTENT),
        (GitHubAnswer(403, body=BLOCKED), LimitScope.CONTENT),
        (GitHubAnswer(200, body={"data": None, "errors": TOO_QUICK["errors"]}), LimitScope.CONTENT),
        (GitHubAnswer(200, body={"errors": [{"type": "RATE_LIMITED"}]}), LimitScope.REQUESTS),
        (GitHubAnswer(403, body=SECONDARY), LimitScope.REQUESTS),
        (GitHubAnswer(422, body=SECONDARY), LimitScope.REQUESTS),
        (GitHubAnswer(403, {"retry-after": "3"}), LimitScope.REQUESTS),
        (GitHubAnswer(429), LimitScope.REQUESTS),
        (GitHubAnswer(403, body={"message": "Resource not accessible"}), None),
        (GitHubAnswer(422, body={"message": "No branch named rate limit"}), None),
        (GitHubAnswer(200, body={"errors": [{"type": "NOT_FOUND"}]}), None),
        (GitHubAnswer(200, body={"sha": "abc", "message": "Retry what was submitted too quickly"}), None),
    ],
)
def test_answer_names_what_its_limit_holds_back(answer: GitHubAnswer, scope: LimitScope | None) -> None:
    assert find_limit_scope(answer) is scope


def test_next_issue_waits_three_seconds_from_the_answer_and_other_writes_go_on() -> None:
    pacer = Pacer()
    pacer.record_send(ISSUE, T)
    answered_at = instant_after(400)
    pacer.record_outcome(ISSUE, GitHubAnswer(201), answered_at)

    assert pacer.find_send_time(ISSUE, answered_at) == instant_after(3_400)
    assert pacer.find_send_time(COMMENT, answered_at) == answered_at


def test_issues_are_not_paced_where_writes_are_not() -> None:
    pacer = Pacer(RateLimits(write_gap=Duration(0), issues_per_hour=2))
    assert send_until_throttled(pacer, ISSUE, T) > 100


def test_estimate_counts_the_issues_of_the_last_hour_and_spends_none() -> None:
    pacer = Pacer()
    pacer.restore_issue_history([(ONE, instant_after(-10 * MINUTE))] * 140 + [(ONE, instant_after(-2 * HOUR))], T)

    assert pacer.estimate_end_of_issues(ONE, 10, T) == instant_after(27_000)
    assert pacer.estimate_end_of_issues(ONE, 11, T) == instant_after(51 * MINUTE)
    assert pacer.find_send_time(ISSUE, T) == T


def test_limit_on_content_doubles_its_wait_up_to_eight_minutes_and_never_slows_reads() -> None:
    pacer, now = Pacer(), T
    waits = []
    for _ in range(5):
        for _ in range(2):  # under way together
            pacer.record_outcome(PULL, GitHubAnswer(422, body=TOO_QUICK), now)
        assert pacer.find_send_time(READ, now, background=True) == now
        assert pacer.count_affordable_reads(240, now) == 240
        send(pacer, READ, now)
        ready = pacer.find_send_time(COMMENT, now)
        waits.append((ready - now) // MINUTE)
        now = ready
    assert waits == [1, 2, 4, 8, 8]


@pytest.mark.parametrize(("is_own_user", "shared"), [(True, True), (True, False), (False, True)])
def test_limit_of_a_runner_holds_pull_requests_and_the_same_users_content(is_own_user: bool, shared: bool) -> None:
    pacer, end = Pacer(RateLimits(shared=shared)), instant_after(MINUTE)
    send(pacer, READ, T)
    pacer.record_runner_limit(end, T, is_own_user=is_own_user)

    assert pacer.find_send_time(PULL, T) == end
    assert pacer.find_send_time(COMMENT, T) == (end if is_own_user and shared else T)
    assert pacer.find_send_time(READ, T) == T
    assert max(pacer.get_waits().values()) == end

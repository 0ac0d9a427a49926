from hypothesis import given
from hypothesis import strategies as st

from bot.basics.vocabulary import Duration, Instant
from bot.github.limits import RateLimits
from bot.github.pacer import Pacer, creates_content, get_point_cost
from bot.github.port import Call, GitHubAnswer, NoAnswer, Outcome
from tests.github.pacer_harness import COMMENT, ONE, READ, TWO, T, instant_after, send, send_until_throttled

EDIT = Call(ONE, "PATCH", "/repos/o/r/issues/comments/5")
REACTION = Call(ONE, "POST", "/repos/o/r/issues/comments/5/reactions")
DELETE = Call(ONE, "DELETE", "/repos/o/r/issues/comments/5")

SMALL = RateLimits(
    minute=Duration(60), hour=Duration(600), points_per_minute=23, content_per_hour=7, write_gap=Duration(5), burst=3
)


def test_requests_are_classified_by_rate_limit_points_and_content_creation() -> None:
    calls = [READ, COMMENT, EDIT, REACTION, DELETE]
    assert [get_point_cost(call) for call in calls] == [1, 5, 5, 5, 5]
    assert [creates_content(call) for call in calls] == [False, True, True, False, False]
    assert creates_content(Call(ONE, "POST", "/repos/o/r/issues"))
    assert not creates_content(Call(ONE, "POST", "/repos/o/issues/labels"))


def test_adding_or_removing_issue_relations_counts_as_content_creation() -> None:
    """GitHub warns of its secondary limit at each of them."""
    issue = "/repos/o/r/issues/1"
    calls = [
        Call(ONE, "POST", f"{issue}/sub_issues"),
        Call(ONE, "DELETE", f"{issue}/sub_issue"),
        Call(ONE, "POST", f"{issue}/dependencies/blocked_by"),
        Call(ONE, "DELETE", f"{issue}/dependencies/blocked_by/7"),
        Call(ONE, "GET", f"{issue}/dependencies/blocked_by"),
    ]
    assert [creates_content(call) for call in calls] == [True, True, True, True, False]


def test_ten_writes_go_at_once_and_then_one_each_second() -> None:
    pacer = Pacer()
    assert send_until_throttled(pacer, REACTION, T) == 10
    assert [pacer.find_send_time(call, T) for call in (COMMENT, REACTION, EDIT, DELETE)] == [instant_after(1000)] * 4
    assert send_until_throttled(pacer, COMMENT, instant_after(1000)) == 1
    assert pacer.find_send_time(READ, instant_after(1000)) == instant_after(1000)
    assert send_until_throttled(pacer, REACTION, instant_after(11_000)) == 10


def test_a_background_write_leaves_half_of_the_burst_to_others() -> None:
    pacer = Pacer()
    assert send_until_throttled(pacer, COMMENT, T, background=True) == 5
    assert pacer.find_send_time(COMMENT, T, background=True) == instant_after(1000)
    for second in range(1, 100):
        assert send_until_throttled(pacer, COMMENT, instant_after(1000 * second), background=True) == 1
    assert send_until_throttled(pacer, COMMENT, instant_after(99_000)) == 5


def test_one_installation_does_not_wait_for_another() -> None:
    pacer = Pacer()
    send_until_throttled(pacer, COMMENT, T)
    pacer.record_outcome(COMMENT, GitHubAnswer(429, {"retry-after": "9"}), T)
    assert pacer.find_send_time(Call(TWO, "POST", COMMENT.path), T) == T


@given(st.lists(st.tuples(st.sampled_from([READ, COMMENT, EDIT, REACTION, DELETE]), st.integers(0, 40)), max_size=80))
def test_requests_sent_when_the_pacer_allows_never_exceed_a_rate_limit(plan: list[tuple[Call, int]]) -> None:
    pacer, now = Pacer(SMALL), T
    sent: list[tuple[Instant, Call]] = []
    for call, pause in plan:
        now = Instant(now + pause)
        ready = pacer.find_send_time(call, now)
        # It keeps its word: at the instant it names, the call may go, and not a millisecond before.
        assert pacer.find_send_time(call, ready) == ready
        assert ready == now or pacer.find_send_time(call, Instant(ready - 1)) == ready
        now = ready
        send(pacer, call, now)
        sent.append((now, call))
    for start, _ in sent:
        minute = [call for when, call in sent if start <= when < start + SMALL.minute]
        hour = [call for when, call in sent if start <= when < start + SMALL.hour]
        assert sum(map(get_point_cost, minute)) <= SMALL.points_per_minute
        assert sum(map(creates_content, hour)) <= SMALL.content_per_hour
        for later, _ in sent:
            wrote = [call for when, call in sent if call.is_write and start <= when <= later]
            assert len(wrote) <= SMALL.burst + max(0, later - start) // SMALL.write_gap


def test_default_limits_match_githubs_secondary_rate_limits() -> None:
    """For reads 900 a minute, for content 80 a minute and 500 an hour."""
    pacer, sent = Pacer(), list[Instant]()
    assert send_until_throttled(pacer, READ, T) == 900
    assert pacer.find_send_time(READ, T) == instant_after(60_000)
    pacer, now = Pacer(), T
    while now < instant_after(3_600_000):
        now = pacer.find_send_time(EDIT, now)
        send(pacer, EDIT, now)
        sent.append(now)
    assert sent.index(instant_after(3_600_000)) == 500
    assert max(len([sent_at for sent_at in sent if at <= sent_at < at + 60_000]) for at in sent[:100]) <= 80


def test_a_background_call_leaves_a_fifth_of_each_allowance_to_others() -> None:
    pacer = Pacer()
    assert send_until_throttled(pacer, READ, T, background=True) == 720
    assert pacer.find_send_time(READ, T, background=True) == instant_after(60_000)
    assert send_until_throttled(pacer, READ, T) == 180
    pacer, now, sent = Pacer(), T, 0
    while (now := pacer.find_send_time(EDIT, now, background=True)) < instant_after(3_600_000):
        send(pacer, EDIT, now)
        sent += 1
    assert sent == 400
    assert pacer.find_send_time(EDIT, instant_after(3_599_000)) == instant_after(3_599_000)


def test_setting_the_clock_back_keeps_the_remaining_wait_times() -> None:
    pacer = Pacer(SMALL)
    for _ in range(3):
        pacer.record_send(EDIT, T)
    pacer.record_outcome(READ, GitHubAnswer(429, {"retry-after": "30"}), T)
    pacer.set_clock_back(Duration(T - 1_000))

    assert pacer.find_send_time(READ, Instant(1_000)) == 31_000
    assert pacer.find_send_time(EDIT, Instant(1_010)) == 31_000
    pacer.record_send(EDIT, Instant(31_000))
    assert pacer.find_send_time(EDIT, Instant(31_000)) == 31_000


def test_retry_after_on_a_write_also_blocks_reads_until_it_has_passed() -> None:
    pacer = Pacer()
    pacer.record_outcome(COMMENT, GitHubAnswer(403, {"retry-after": "30"}), T)
    assert pacer.find_send_time(READ, T) == instant_after(30_000)
    assert pacer.find_send_time(READ, instant_after(30_000)) == instant_after(30_000)


def test_exhausted_rate_limit_blocks_until_its_reset_even_after_a_success() -> None:
    pacer = Pacer()
    reset = str(T // 1000 + 90)
    headers = {"x-ratelimit-remaining": "0", "x-ratelimit-reset": reset}
    pacer.record_outcome(READ, GitHubAnswer(200, headers), T)
    assert pacer.find_send_time(READ, T) == instant_after(90_000)
    left = {"x-ratelimit-remaining": "1", "x-ratelimit-reset": str(T // 1000 + 900)}
    pacer.record_outcome(READ, GitHubAnswer(200, left), T)
    assert pacer.find_send_time(READ, T) == instant_after(90_000)


def test_background_calls_wait_for_the_reset_when_the_hourly_quota_is_low() -> None:
    pacer = Pacer()
    reset = str(T // 1000 + 90)
    for left, ready in ((1_000, T), (999, instant_after(90_000))):
        headers = {"x-ratelimit-limit": "5000", "x-ratelimit-remaining": str(left)}
        pacer.record_outcome(READ, GitHubAnswer(200, headers | {"x-ratelimit-reset": reset}), T)
        assert pacer.find_send_time(READ, T, background=True) == ready
        assert pacer.find_send_time(READ, T) == T


def test_low_graphql_quota_does_not_delay_rest_calls() -> None:
    """They are counted apart, and a user's `gh` spends them."""
    pacer = Pacer()
    headers = {"x-ratelimit-limit": "5000", "x-ratelimit-remaining": "999"}
    headers |= {"x-ratelimit-reset": str(T // 1000 + 90), "x-ratelimit-resource": "graphql"}
    pacer.record_outcome(Call(ONE, "POST", "/graphql"), GitHubAnswer(200, headers), T)
    assert pacer.find_send_time(READ, T, background=True) == T


def test_backoff_for_a_limit_without_retry_after_doubles_and_resets_on_success() -> None:
    pacer, now = Pacer(), T
    secondary = GitHubAnswer(403, body={"message": "You have exceeded a secondary rate limit."})
    waits = []
    for _ in range(9):
        pacer.record_outcome(COMMENT, secondary, now)
        ready = pacer.find_send_time(READ, now)
        waits.append((ready - now) // 60_000)
        now = ready
    assert waits == [1, 2, 4, 8, 16, 32, 64, 64, 64]
    pacer.record_outcome(COMMENT, GitHubAnswer(201), now)
    pacer.record_outcome(COMMENT, secondary, now)
    assert pacer.find_send_time(READ, now) == now + 60_000


def test_timeouts_and_ordinary_4xx_errors_do_not_delay_later_calls() -> None:
    pacer = Pacer()
    pacer.record_outcome(COMMENT, NoAnswer("ReadTimeout", sent=True), T)
    pacer.record_outcome(COMMENT, GitHubAnswer(403, body={"message": "Resource not accessible"}), T)
    pacer.record_outcome(COMMENT, GitHubAnswer(404), T)
    assert pacer.find_send_time(COMMENT, T) == T


def test_faster_limits_have_the_same_counts_in_shorter_windows() -> None:
    quick = RateLimits().speed_up(100)
    assert (quick.minute, quick.hour, quick.write_gap) == (600, 36_000, 10)
    assert quick.content_per_hour == RateLimits().content_per_hour


def test_rate_limit_wait_is_derived_from_status_headers_and_message() -> None:
    spent = {"x-ratelimit-remaining": "0"}
    table: list[tuple[Outcome, int]] = [
        (GitHubAnswer(200), 0),
        (GitHubAnswer(404, {"retry-after": "5"}), 5_000),
        (GitHubAnswer(403), 0),
        (GitHubAnswer(403, body={"message": ["rate limit"]}), 0),
        (NoAnswer("ConnectError", sent=False), 0),
        (GitHubAnswer(429), 60_000),
        (GitHubAnswer(429, {"retry-after": "5"}), 5_000),
        (GitHubAnswer(429, {"retry-after": "soon"}), 60_000),
        (GitHubAnswer(429, {"retry-after": "-5"}), 60_000),
        (GitHubAnswer(429, {"retry-after": "9" * 12}), 86_400_000),
        (GitHubAnswer(429, {"retry-after": "9" * 5000}), 60_000),
        (GitHubAnswer(403, {"retry-after": "0"}), 0),
        (GitHubAnswer(403, spent), 60_000),
        (GitHubAnswer(403, spent | {"x-ratelimit-reset": str(T // 1000 + 7)}), 7_000),
        (GitHubAnswer(403, spent | {"x-ratelimit-reset": str(T // 1000 - 7)}), 1_000),
        (GitHubAnswer(403, spent | {"x-ratelimit-reset": str(T // 1000 + 9999)}), 3_600_000),
        (GitHubAnswer(403, body={"message": "API rate limit exceeded for installation"}), 60_000),
        (GitHubAnswer(403, body={"message": "triggered an abuse detection mechanism"}), 60_000),
    ]
    for outcome, wait in table:
        pacer = Pacer()
        pacer.record_outcome(READ, outcome, T)
        assert pacer.find_send_time(READ, T) == instant_after(wait), outcome


def test_new_leader_counts_earlier_writes_against_the_hourly_limit() -> None:
    pacer = Pacer(SMALL)
    written = [instant_after(-600), *(instant_after(-100 * nth) for nth in range(1, 6)), Instant(T + 10**9)]
    pacer.restore_write_history({ONE: written}, T)
    assert send_until_throttled(pacer, COMMENT, T) == 2, "five of seven were within the hour"
    assert pacer.find_send_time(COMMENT, T) == instant_after(100)
    pacer.restore_write_history({ONE: ()}, instant_after(100))
    assert send_until_throttled(pacer, COMMENT, instant_after(100)) == 3

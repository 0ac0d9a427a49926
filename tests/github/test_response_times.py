"""The sum of response times stays under GitHub's 90 s a minute, and a secondary limit slows ecos down."""

import heapq
import random

import pytest

from bot.basics.vocabulary import HOUR
from bot.github.limits import MINUTE, RateLimits
from bot.github.pacer import Pacer
from bot.github.port import Call, GitHubAnswer, NoAnswer
from tests.github.pacer_harness import COMMENT, ONE, READ, T, instant_after, send_until_throttled

SECONDARY = GitHubAnswer(403, {"retry-after": "60"})


def read_for(pacer, duration, takes, *, at_once, background):
    """Read as fast as the pacer allows. Return when each call began, and how long it took."""
    events = [(T, reader, False) for reader in range(at_once)]
    sent = []
    while events[0][0] < T + duration:
        now, reader, is_answer = heapq.heappop(events)
        call = Call(ONE, "GET", f"/{reader}")
        if is_answer:
            pacer.record_outcome(call, GitHubAnswer(200), now)
        ready = pacer.find_send_time(call, now, background=background)
        if ready == now:
            pacer.record_send(call, now)
            sent.append((now, takes()))
            heapq.heappush(events, (now + sent[-1][1], reader, True))
        else:
            heapq.heappush(events, (ready, reader, False))
    return sent


def sum_busiest_minute(sent):
    return max(sum(took for began, took in sent if start <= began < start + MINUTE) for start, _ in sent)


@pytest.mark.parametrize(("least", "most"), [(400, 400), (50, 3_000), (9_000, 10_000)])
@pytest.mark.parametrize(("at_once", "background"), [(4, True), (16, False)])
def test_pacer_keeps_total_response_time_under_90_seconds_a_minute(least, most, at_once, background):
    dice = random.Random(1)
    sent = read_for(Pacer(), 2 * MINUTE, lambda: dice.randint(least, most), at_once=at_once, background=background)
    assert 60_000 < sum_busiest_minute(sent) < 90_000


def test_fast_responses_are_throttled_only_by_the_points_limit():
    sent = read_for(Pacer(), MINUTE, lambda: 100, at_once=4, background=True)
    assert (len(sent), sent[-1][0]) == (720, instant_after(17_900))


def test_writes_and_foreground_reads_proceed_while_background_reads_are_throttled():
    pacer = Pacer()
    read_for(pacer, 30_000, lambda: 400, at_once=4, background=True)
    now = instant_after(30_000)
    assert pacer.find_send_time(READ, now, background=True) > now
    assert pacer.find_send_time(READ, now) == now
    assert pacer.find_send_time(COMMENT, now, background=True) == now


@pytest.mark.parametrize(
    ("outcome", "took"), [(GitHubAnswer(200), 8 * HOUR), (NoAnswer("ConnectTimeout", sent=False), 5_000)]
)
def test_system_sleep_and_failed_connections_do_not_count_as_response_time(outcome, took):
    pacer = Pacer()
    pacer.record_send(READ, T)
    pacer.record_outcome(READ, outcome, instant_after(took))
    assert pacer.count_affordable_reads(258, instant_after(took)) == 258


def test_user_token_requests_share_one_budget_with_or_without_an_installation():
    pacer = Pacer(RateLimits(shared=True))
    read_for(pacer, 30_000, lambda: 400, at_once=4, background=True)
    assert pacer.find_send_time(Call(None, "GET", "/user"), instant_after(30_000), background=True) > instant_after(
        30_000
    )


def test_a_secondary_limit_halves_the_speed_which_recovers_gradually():
    pacer = Pacer()
    for _ in range(4):  # they were under way together
        pacer.record_outcome(READ, SECONDARY, T)
    affordable = [pacer.count_affordable_reads(240, instant_after(n * MINUTE)) for n in (1, 6, 11, 16, 60)]
    assert affordable == pytest.approx([120, 160, 200, 240, 240])
    assert send_until_throttled(pacer, READ, instant_after(MINUTE), background=True) == 360
    assert send_until_throttled(pacer, COMMENT, instant_after(MINUTE)) == 5
    pacer.record_outcome(READ, SECONDARY, instant_after(MINUTE))
    assert pacer.count_affordable_reads(240, instant_after(2 * MINUTE)) == 60


def test_exhausted_primary_rate_limit_does_not_reduce_the_speed_afterwards():
    pacer = Pacer()
    pacer.record_outcome(READ, GitHubAnswer(403, {"x-ratelimit-remaining": "0"}), T)
    assert send_until_throttled(pacer, READ, instant_after(MINUTE), background=True) == 720

"""The sum of response times stays under GitHub's 90 s a minute, and a secondary limit slows ecos down."""

import heapq
import random

import pytest

from bot.github.limits import MINUTE, RateLimits
from bot.github.pacer import Pacer
from bot.github.port import Call, GitHubAnswer, NoAnswer
from bot.vocabulary import HOUR
from tests.github.test_pacer import COMMENT, ONE, READ, T, at, burst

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
    return max(
        sum(took for began, took in sent if start <= began < start + MINUTE) for start, _ in sent
    )


@pytest.mark.parametrize(("least", "most"), [(400, 400), (50, 3_000), (9_000, 10_000)])
@pytest.mark.parametrize(("at_once", "background"), [(4, True), (16, False)])
def test_no_minute_has_90_seconds(least, most, at_once, background):
    dice = random.Random(1)
    sent = read_for(
        Pacer(),
        2 * MINUTE,
        lambda: dice.randint(least, most),
        at_once=at_once,
        background=background,
    )
    assert 60_000 < sum_busiest_minute(sent) < 90_000


def test_quick_answers_are_limited_only_by_points():
    sent = read_for(Pacer(), MINUTE, lambda: 100, at_once=4, background=True)
    assert (len(sent), sent[-1][0]) == (720, at(17_900))


def test_writes_and_awaited_reads_go_while_background_reads_wait():
    pacer = Pacer()
    read_for(pacer, 30_000, lambda: 400, at_once=4, background=True)
    now = at(30_000)
    assert pacer.find_send_time(READ, now, background=True) > now
    assert pacer.find_send_time(READ, now) == now
    assert pacer.find_send_time(COMMENT, now, background=True) == now


@pytest.mark.parametrize(
    ("outcome", "took"),
    [(GitHubAnswer(200), 8 * HOUR), (NoAnswer("ConnectTimeout", sent=False), 5_000)],
)
def test_a_sleep_and_a_failed_connection_are_no_response_time(outcome, took):
    pacer = Pacer()
    pacer.record_send(READ, T)
    pacer.record_outcome(READ, outcome, at(took))
    assert pacer.count_affordable_reads(258, at(took)) == 258


def test_a_users_calls_count_together_with_or_without_an_installation():
    pacer = Pacer(RateLimits(shared=True))
    read_for(pacer, 30_000, lambda: 400, at_once=4, background=True)
    assert pacer.find_send_time(Call(None, "GET", "/user"), at(30_000), background=True) > at(
        30_000
    )


def test_a_secondary_limit_halves_the_speed_which_recovers_gradually():
    pacer = Pacer()
    for _ in range(4):  # they were under way together
        pacer.record_outcome(READ, SECONDARY, T)
    affordable = [pacer.count_affordable_reads(240, at(n * MINUTE)) for n in (1, 6, 11, 16, 60)]
    assert affordable == pytest.approx([120, 160, 200, 240, 240])
    assert burst(pacer, READ, at(MINUTE), background=True) == 360
    assert burst(pacer, COMMENT, at(MINUTE)) == 5
    pacer.record_outcome(READ, SECONDARY, at(MINUTE))
    assert pacer.count_affordable_reads(240, at(2 * MINUTE)) == 60


def test_a_used_up_hour_slows_nothing_down_afterwards():
    pacer = Pacer()
    pacer.record_outcome(READ, GitHubAnswer(403, {"x-ratelimit-remaining": "0"}), T)
    assert burst(pacer, READ, at(MINUTE), background=True) == 720

"""The pull requests of a batch share GitHub's limits with the bot's own writes."""

from bot.basics.vocabulary import HOUR
from bot.features.agents.runs.service.batch_pacing import book_pull_request
from bot.github.limits import RateLimits
from bot.github.pacer import Pacer
from bot.github.port import GitHubAnswer
from tests.github.pacer_harness import COMMENT, ONE, READ, T, instant_after, send


def test_pull_requests_and_comments_share_the_content_of_an_hour() -> None:
    pacer = Pacer(RateLimits(content_per_hour=3))
    send(pacer, COMMENT, T)
    assert [book_pull_request(pacer, ONE, T) for _ in range(3)] == [T, T, instant_after(HOUR)]
    assert pacer.find_send_time(COMMENT, T) == instant_after(HOUR)
    assert book_pull_request(pacer, ONE, instant_after(HOUR)) == instant_after(HOUR)


def test_pull_requests_after_a_burst_are_a_second_apart() -> None:
    pacer = Pacer(RateLimits(burst=1))
    assert [book_pull_request(pacer, ONE, T) for _ in range(3)] == [T, instant_after(1_000), instant_after(2_000)]


def test_pull_requests_after_the_first_three_are_two_seconds_apart_and_a_late_one_is_not_counted() -> None:
    pacer = Pacer()
    assert [book_pull_request(pacer, ONE, T) - T for _ in range(6)] == [0, 0, 0, 2_000, 4_000, 4_000]


def test_batch_leaves_the_last_requests_of_an_hour_to_people() -> None:
    pacer = Pacer()
    headers = {"x-ratelimit-limit": "5000", "x-ratelimit-remaining": "900", "x-ratelimit-reset": str(T // 1000 + 600)}
    pacer.record_outcome(READ, GitHubAnswer(200, headers), T)
    assert book_pull_request(pacer, ONE, T) == instant_after(600_000)

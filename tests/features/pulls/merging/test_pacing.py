"""A merge and the reads for its list wait for GitHub's rate limits."""

from copy import replace
from types import SimpleNamespace

import pytest

from bot.features.pulls.merging.tools.pacing import send_paced
from bot.github.limits import MINUTE, RateLimits
from bot.github.pacer import Pacer
from bot.github.port import GitHubAnswer
from bot.lab.sandbox.direct import Port
from bot.orchestrator.say.wording import format_minute
from tests.features.pulls.merging.desk import PULLS, MergeHarness
from tests.features.pulls.merging.merging_harness import list_notes
from tests.github.pacer_harness import READ, T

pytestmark = pytest.mark.anyio


class TickingGitHub:
    """Gives ``answer`` to each call, on a clock that advances a millisecond whenever it is read."""

    def __init__(self, answer, limits=None):
        self.sent_at = []
        self._now = T
        self._answer = answer
        self.ports = SimpleNamespace(github=self, pacer=Pacer(limits), now=self._tick)

    def _tick(self):
        self._now += 1
        return self._now

    async def send(self, call):
        self.sent_at.append(self._now - T)
        return self._answer


async def test_read_beyond_the_points_of_a_minute_waits_for_the_next():
    github = TickingGitHub(GitHubAnswer(200), RateLimits(minute=8, points_per_minute=2))
    for _ in range(3):
        await send_paced(github.ports, READ)
    assert github.sent_at == [1, 3, 9]


async def test_read_under_a_long_limit_fails_without_a_request():
    github = TickingGitHub(GitHubAnswer(403, {"retry-after": "600"}))
    assert [(await send_paced(github.ports, READ)).status for _ in range(2)] == [403, 429]
    assert len(github.sent_at) == 1


@pytest.mark.slow
def test_merge_that_waits_for_the_next_hour_says_until_when_and_then_goes_on(monkeypatch):
    desk = MergeHarness(polls=True)
    reset = (desk.now // MINUTE + 15) * MINUTE
    headers = {"x-ratelimit-limit": "5000", "x-ratelimit-remaining": "900", "x-ratelimit-reset": str(reset // 1000)}
    send = Port.send

    def send_with_little_left(port, call, now):
        answer = send(port, call, now)
        return replace(answer, headers={**answer.headers, **headers}) if now < reset else answer

    monkeypatch.setattr(Port, "send", send_with_little_left)
    desk.wait(8 * MINUTE)
    desk.merge()
    [note] = set(list_notes(desk).values())
    assert "rate limit" in note
    assert format_minute(reset) in note

    desk.wait(10 * MINUTE)
    assert desk.list_merged() == [*PULLS]

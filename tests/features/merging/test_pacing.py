"""The reads for the list of a large merge wait for the pacer."""

from types import SimpleNamespace

import pytest

from bot.features.merging.tools.pacing import send_paced
from bot.github.limits import RateLimits
from bot.github.pacer import Pacer
from bot.github.port import GitHubAnswer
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

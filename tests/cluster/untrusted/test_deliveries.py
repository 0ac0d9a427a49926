"""GitHub sorts its list by the start of each delivery, but shows one only once it is answered."""

from dataclasses import dataclass, field

import pytest

from bot.cluster.untrusted.deliveries import DeliveryCache
from bot.github.port import Call, GitHubAnswer, Outcome

pytestmark = pytest.mark.anyio


@dataclass
class Listing:
    answered: set[int]
    requests: int = 0
    appeared: list[int] = field(default_factory=list)

    async def send(self, call: Call) -> Outcome:
        self.requests += 1
        below = int(dict(call.query).get("cursor", 10**9))
        ids = sorted((one for one in self.answered if one < below), reverse=True)
        page = [
            {
                "id": one,
                "guid": f"guid-{one}",
                "delivered_at": "2025-03-02T09:00:00Z",
                "event": "issues",
                "action": "opened",
                "status_code": 202,
            }
            for one in ids[:100]
        ]
        if len(ids) <= 100:
            return GitHubAnswer(200, body=page)
        link = f'<https://api.github.com{call.path}?per_page=100&cursor={ids[99]}>; rel="next"'
        return GitHubAnswer(200, body=page, headers={"link": link})

    def reader(self, listed: float) -> DeliveryCache:
        return DeliveryCache(self, lambda attempt: self.appeared.append(attempt.id), listed)


async def test_a_delivery_that_is_answered_after_250_later_ones_is_found() -> None:
    github = Listing(set(range(1, 301)) - {50})
    deliveries = github.reader(listed=3_600)
    for _ in range(3):
        await deliveries._refresh_list()

    github.answered.add(50)
    await deliveries._refresh_list()

    assert github.appeared == [*range(1, 50), *range(51, 301), 50]


async def test_pages_in_which_nothing_can_appear_any_more_are_not_read() -> None:
    github = Listing(set(range(1, 301)))
    deliveries = github.reader(listed=0)
    for _ in range(2):
        await deliveries._refresh_list()
    github.requests = 0

    github.answered.update(range(301, 451))
    await deliveries._refresh_list()

    assert (github.requests, github.appeared) == (2, [*range(1, 451)])

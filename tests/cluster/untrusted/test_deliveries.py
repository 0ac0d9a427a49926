"""Tests the reading of GitHub's list of webhook deliveries.

GitHub sorts the list by the start of each delivery, but shows a delivery only once it has been answered.
"""

from dataclasses import dataclass, field

import pytest

from bot.cluster.untrusted.deliveries import DeliveryCache
from bot.github.port import Call, GitHubAnswer, Outcome

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@dataclass
class FakeDeliveryList:
    answered: set[int]
    requests: int = 0
    appeared: list[int] = field(default_factory=list)

    async def send(self, call: Call) -> Outcome:
        self.requests += 1
        below = int(dict(call.query).get("cursor", 10**9))
        ids = sorted((delivery_id for delivery_id in self.answered if delivery_id < below), reverse=True)
        page = [
            {
                "id": delivery_id,
                "guid": f"guid-{delivery_id}",
                "delivered_at": "2025-03-02T09:00:00Z",
                "event": "issues",
                "action": "opened",
                "status_code": 202,
            }
            for delivery_id in ids[:100]
        ]
        if len(ids) <= 100:
            return GitHubAnswer(200, body=page)
        link = f'<https://api.github.com{call.path}?per_page=100&cursor={ids[99]}>; rel="next"'
        return GitHubAnswer(200, body=page, headers={"link": link})

    def reader(self, listed: float) -> DeliveryCache:
        return DeliveryCache(self, lambda attempt: self.appeared.append(attempt.id), listed)


async def test_webhook_delivery_listed_late_behind_250_newer_deliveries_is_found() -> None:
    github = FakeDeliveryList(set(range(1, 301)) - {50})
    deliveries = github.reader(listed=3_600)
    for _ in range(3):
        await deliveries._refresh_list()

    github.answered.add(50)
    await deliveries._refresh_list()

    assert github.appeared == [*range(1, 50), *range(51, 301), 50]


async def test_delivery_pages_too_old_to_gain_entries_are_not_fetched_again() -> None:
    github = FakeDeliveryList(set(range(1, 301)))
    deliveries = github.reader(listed=0)
    for _ in range(2):
        await deliveries._refresh_list()
    github.requests = 0

    github.answered.update(range(301, 451))
    await deliveries._refresh_list()

    assert (github.requests, github.appeared) == (2, [*range(1, 451)])

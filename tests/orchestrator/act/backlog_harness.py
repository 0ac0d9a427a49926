"""Measures ecos's requests against GitHub's rate limits, and how long a reply waits behind a backlog."""

import re
from collections.abc import Iterator

from bot.basics.vocabulary import HOUR, RepoName
from bot.lab.sandbox.journal import Requested
from tests.replica.harness import ReplicaHarness

WAZAA = RepoName("gerivdb", "WAZAA")
SECOND, MINUTE = 1_000, 60_000


def list_installation_requests(harness: ReplicaHarness) -> list[Requested]:
    """Return the requests of the installation that covers WAZAA and most other repositories, in order of arrival."""
    every = [entry for entry in harness.world.journal if isinstance(entry, Requested)]
    (caller,) = {request.caller for request in every if "/WAZAA/" in request.path}
    return [request for request in every if request.caller == caller]


def is_content(call: Requested) -> bool:
    return call.method != "GET" and not re.search("/(labels|reactions|check-runs)", call.path)


def most(span: int, weights: Iterator[tuple[int, int]]) -> int:
    """The highest sum of weights within ``span`` ms."""
    spent: list[tuple[int, int]] = []
    highest = 0
    for at, weight in weights:
        spent = [spending for spending in spent if spending[0] > at - span] + [(at, weight)]
        highest = max(highest, sum(spending[1] for spending in spent))
    return highest


def assert_rate_limits_respected(harness: ReplicaHarness) -> None:
    """Assert that the requests stayed within GitHub's rate limits, and that none was answered with 403 or 429."""
    requests = list_installation_requests(harness)
    assert not [request for request in requests if request.status in (403, 429)]
    assert most(HOUR, ((request.at, 1) for request in requests)) <= 5_000
    assert most(MINUTE, ((request.at, 1 if request.method == "GET" else 5) for request in requests)) <= 900
    assert most(MINUTE, ((request.at, 1) for request in requests if is_content(request))) <= 80
    assert most(HOUR, ((request.at, 1) for request in requests if is_content(request))) <= 500
    assert most(10 * SECOND, ((request.at, 1) for request in requests if request.method != "GET")) <= 20


def measure_help_latency_ms(harness: ReplicaHarness, where: str) -> int:
    """Post ``/ecos help`` in the thread ``where`` and return the milliseconds until the reply appears."""
    before, asked_at = len(harness.list_reply_texts(where)), harness.now
    harness.comment("tom", where, "/ecos help")
    while len(harness.list_reply_texts(where)) == before:
        harness.step()
    return harness.now - asked_at

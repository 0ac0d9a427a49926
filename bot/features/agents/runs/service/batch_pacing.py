"""Starts the issues of a batch no faster than GitHub takes their pull requests, which runners open unpaced."""

import asyncio

from bot.api.caller import Caller
from bot.basics.vocabulary import Duration, InstallationId, Instant, IssueId
from bot.github.pacer import Pacer
from bot.github.port import Call, NoAnswer

LONGEST_PAUSE = Duration(2_500)
"""How long a runner's request for work waits for its turn: half of its deadline. Else it takes other work."""
RATE_LIMIT_REASON = "The other repositories wait for GitHub's rate limit, for an hour at most."


def book_pull_request(pacer: Pacer, installation: InstallationId | None, now: Instant) -> Instant | None:
    """Count the opening of a pull request, and return when it may be sent. Count nothing if that is not soon."""
    call = Call(installation, "POST", "/pulls")
    send_at = max(pacer.find_send_time(call, now), pacer.find_end_of_limit(installation))
    if send_at > now + LONGEST_PAUSE:
        return None
    pacer.record_send(call, now)
    pacer.record_outcome(call, NoAnswer("a runner sends it", sent=False), now)
    return send_at


async def wait_for_room(caller: Caller, issue: IssueId) -> bool:
    """Return whether GitHub's limits leave room for the pull request of ``issue``, after a short wait at most."""
    now = caller.ports.now()
    send_at = book_pull_request(caller.ports.pacer, caller.state.repositories[issue.repo].installation, now)
    if send_at is not None:
        await asyncio.sleep((send_at - now) / 1000)
    return send_at is not None

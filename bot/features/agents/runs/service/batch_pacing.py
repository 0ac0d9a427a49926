"""Starts the issues of a batch no faster than GitHub takes their pull requests, which runners open unpaced."""

import asyncio

from bot.api.caller import Caller
from bot.basics.vocabulary import Duration, InstallationId, Instant, IssueId
from bot.github.limits import SECOND
from bot.github.pacer import Pacer
from bot.github.port import Call, NoAnswer
from bot.messaging.tokens import OPERATOR_GRANT
from bot.runner_api.runs import ReportRateLimit

LONGEST_PAUSE = Duration(2_500)
"""How long a runner's request for work waits for its turn: half of its deadline. Else it takes other work."""


def book_pull_request(pacer: Pacer, installation: InstallationId | None, now: Instant) -> Instant:
    """Count the opening of a pull request, and return when it may be sent. Count nothing if that is not soon."""
    call = Call(installation, "POST", "/pulls")
    send_at = max(pacer.find_send_time(call, now), pacer.find_end_of_limit(installation))
    if send_at > now + LONGEST_PAUSE:
        pacer.record_wait(call, send_at)
    else:
        pacer.record_send(call, now)
        pacer.record_outcome(call, NoAnswer("a runner sends it", sent=False), now)
    return send_at


async def wait_for_room(caller: Caller, issue: IssueId) -> Instant | None:
    """Wait until GitHub's limits leave room for the pull request of ``issue``. If that is not soon, return when."""
    now = caller.ports.now()
    send_at = book_pull_request(caller.ports.pacer, caller.state.repositories[issue.repo].installation, now)
    if send_at > now + LONGEST_PAUSE:
        return send_at
    await asyncio.sleep((send_at - now) / SECOND)
    return None


async def record_runner_limit(caller: Caller, params: ReportRateLimit) -> bool:
    """Tell the pacer that GitHub holds back a runner's writes. Only the operator's runner has the bot's user."""
    now = caller.ports.now()
    until = Instant(now + round(params.seconds * SECOND))
    caller.ports.pacer.record_runner_limit(until, now, is_own_user=caller.grant == OPERATOR_GRANT)
    return True

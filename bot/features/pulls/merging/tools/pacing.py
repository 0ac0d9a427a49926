"""Keeps the reads for the list of a large merge within GitHub's limits. Each pull request takes about a dozen."""

import asyncio
from functools import partial

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.request.selection import MAX_UNPACED_PULLS, find_open_pulls
from bot.github.limits import MINUTE, SECOND
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.pulls import Send
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.say.audience import Audience


def choose_sender(item: IssueId, audience: Audience, ports: Ports) -> Send:
    """Return the function with which to read the pull requests of ``item`` for a person."""
    is_large = len(find_open_pulls(item, audience)) > MAX_UNPACED_PULLS
    return partial(send_paced, ports) if is_large else ports.github.send


async def send_paced(ports: Ports, call: Call) -> Outcome:
    """Send ``call`` once the pacer allows it. If an hourly limit holds it, answer as GitHub would."""
    while True:
        now = ports.now()
        pause = ports.pacer.find_send_time(call, now) - now
        if pause > MINUTE:
            return GitHubAnswer(429)
        if pause <= 0:
            break
        await asyncio.sleep(pause / SECOND)
    ports.pacer.record_send(call, now)
    outcome = await ports.github.send(call)
    ports.pacer.record_outcome(call, outcome, ports.now())
    return outcome

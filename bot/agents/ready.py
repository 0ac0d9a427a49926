"""The tool ``ready``. It only reads, so it also answers from the data folder of a scan."""

import asyncio

from bot.agents import tools
from bot.agents.backlog import Backlog
from bot.agents.caller import Caller
from bot.state.claims import taken
from bot.vocabulary import IssueId, RepoId


async def ready(backlog: Backlog, caller: Caller, asked: tools.Ready) -> tools.Result:
    plan, repos = await scope(caller, asked)
    found, state = backlog.ranking(caller, plan).within(repos), caller.state
    startable, blocked = found.startable, found.blocked
    held = {one for one in (*(one.item for one in startable), *blocked) if taken(one, state)}
    free = found.ready(state)
    if own := {*caller.offers()}:
        free.sort(key=lambda one: one.item not in own)
    return {
        "ok": True,
        "taken": [caller.status(one) for one in sorted(held)[: asked.limit]],
        "counts": {"ready": len(free), "taken": len(held), "blocked": len({*blocked} - held)},
        "ready": await asyncio.gather(*map(caller.ranked, free[: asked.limit])),
    }


async def scope(
    caller: Caller, asked: tools.Ready | tools.Next
) -> tuple[IssueId | None, frozenset[RepoId]]:
    """The plan and the repositories that are asked for. Raises UserMistake."""
    repos = caller.works
    if asked.repository:
        repos &= {await caller.access.repository(caller.grant, asked.repository)}
    return caller.item(asked.plan) if asked.plan else None, repos

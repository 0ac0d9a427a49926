"""The tool ``ready``. It only reads, so it also answers from the data folder of a scan."""

import asyncio
from heapq import nsmallest

from bot.agents import tools
from bot.agents.backlog import Backlog
from bot.agents.caller import Caller
from bot.state.feature_tables.claims import CLAIMS
from bot.text.skills import label_digest
from bot.vocabulary import IssueId
from bot.work.order import Selection
from bot.work.status import TAKEN


async def ready(backlog: Backlog, caller: Caller, asked: tools.Ready) -> tools.Result:
    found, claims = backlog.sorted(caller, *await scope(caller, asked)), CLAIMS.of(caller.state)
    free, counts = [*found.ready], found.counts()
    if own := {*caller.offers()}:
        free.sort(key=lambda one: one.item not in own)
    work = backlog.work(caller)
    held = nsmallest(asked.limit, found.having(*TAKEN), key=lambda one: (one not in claims, one))
    return {
        "ok": True,
        "taken": [caller.status(one, work) for one in held],
        "counts": counts,
        "ready": await asyncio.gather(*map(caller.ranked, free[: asked.limit])),
    }


async def scope(
    caller: Caller, asked: tools.Ready | tools.Next
) -> tuple[IssueId | None, Selection]:
    """The plan, repositories and labels that are asked for. Raises UserMistake."""
    repos = caller.works
    if asked.repository:
        repos &= {await caller.access.repository(caller.grant, asked.repository)}
    labels, without = (tuple(map(label_digest, one)) for one in (asked.label, asked.without_label))
    wanted = Selection(None if repos == caller.sees else repos, labels, without)
    return caller.item(asked.plan) if asked.plan else None, wanted

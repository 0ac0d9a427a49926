"""What only GitHub knows of the pull requests of runs: their branches, and whether they have conflicts."""

import asyncio
from contextlib import suppress

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.errors import Outage
from bot.features.claims.repairs.facts import ConflictSeen
from bot.features.claims.runs.branches import branch_in, shown
from bot.record.fact import ItemObserved
from bot.record.payload import Decided, Payload
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.repairs import (
    REPAIRS,
    find_issue_for_repair,
    get_repair_state,
    list_repair_causes,
)
from bot.vocabulary import Duration, Instant, IssueId, ItemState, RepoId

FIRST_LOOK = Duration(2_000)
LAST_LOOK = Duration(600_000)
"""The wait before GitHub is asked again. It doubles while GitHub has no answer yet, and is the longest once it has."""
AWAITED_LOOKS = 4
"""For so many looks, ``--once`` waits for the answer."""


async def branch_of(caller: Caller, pull: IssueId, *, must_be_open: bool = False) -> str:
    """Ask GitHub for the branch of ``pull``. Raises Outage."""
    found = await shown(caller.access.github.send, pull, caller.state)
    if must_be_open and found and found.state == "closed":  # The next poll will tell.
        raise Outage(f"{caller.name(pull)} was just merged or closed")
    branch = branch_in(found, pull)
    if branch is None:
        raise Outage(f"GitHub does not show {caller.name(pull)} at present")
    return branch


def _is_watched(caller: Caller, pull: IssueId) -> bool:
    """Whether it is from one of the caller's runs, and needs no repair yet."""
    state = caller.state
    if get_repair_state(pull, state).maker != caller.holder.agent or pull.repo not in caller.works:
        return False
    return not list_repair_causes(pull, state) and find_issue_for_repair(
        pull, state
    ) in AGENT_RUNS.of(state)


class Conflicts:
    """No webhook reports a conflict. So GitHub is asked after each push and each merge in the repository."""

    def __init__(self, calls: Calls) -> None:
        self._calls = calls
        self._merges: dict[RepoId, int] = {}
        self._looks: dict[IssueId, tuple[object, Instant, int]] = {}
        """By pull request: what the last look was for, when the next is due, and how many had no answer."""

    def folded(self, payload: Payload | None) -> None:
        if not isinstance(payload, Decided):
            return
        for fact in payload.facts:
            if isinstance(fact, ItemObserved) and fact.item.state is ItemState.MERGED:
                self._merges[fact.item.id.repo] = self._merges.get(fact.item.id.repo, 0) + 1

    def next_look(self, caller: Caller) -> Instant | None:
        """When an answer that GitHub is still working out is asked for again."""
        looks = (look for pull, look in self._looks.items() if _is_watched(caller, pull))
        return min((at for _, at, unsure in looks if 0 < unsure <= AWAITED_LOOKS), default=None)

    async def look(self, caller: Caller) -> None:
        """Logs the new conflicts of the caller's pull requests."""
        state = caller.state
        now = caller.ports.now()
        due = []
        self._looks = {
            pull: look
            for pull, look in self._looks.items()
            if pull in REPAIRS.of(state) and not list_repair_causes(pull, state)
        }
        for pull in REPAIRS.of(state):
            if not _is_watched(caller, pull):
                continue
            version = state.heads.get(pull), self._merges.get(pull.repo)
            known, at, unsure = self._looks.get(pull, (None, now, 0))
            if known != version or at <= now:
                unsure = unsure if known == version else 0
                wait = min(FIRST_LOOK << min(unsure, 10), LAST_LOOK)
                self._looks[pull] = version, Instant(now + wait), unsure + 1
                due.append(self._ask(caller, pull, version))
        await asyncio.gather(*due)

    async def _ask(self, caller: Caller, pull: IssueId, version: object) -> None:
        found = await shown(caller.access.github.send, pull, caller.state)
        if found is None or found.mergeable is None or found.head is None:
            return
        with suppress(Outage):  # A later poll asks again.
            if not found.mergeable:
                await self._calls.decide(ConflictSeen(pull, found.head.sha))
            if self._looks.get(pull, (None,))[0] == version:
                self._looks[pull] = version, Instant(caller.ports.now() + LAST_LOOK), 0

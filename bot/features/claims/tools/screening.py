"""Which issues an agent may take: the barriers of the state, and whether it may read their texts."""

import asyncio
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable
from contextlib import AbstractAsyncContextManager, nullcontext, suppress

from bot.api.arguments import Outcome, success
from bot.api.caller import Caller, claims_of
from bot.errors import Outage
from bot.features.claims.barriers import Barrier, Barriers, WorkBarred
from bot.features.claims.texts import barred, skipped
from bot.orchestrator.decide.writer_rights import PermissionCache, fetch_permissions
from bot.record.snapshots import Actor
from bot.state.feature_tables.agents import get_configured_profiles
from bot.state.feature_tables.approvals import (
    DESCRIPTION_PLACEHOLDER_TIME,
    find_current_approval,
    is_agent_account,
    list_bot_editors,
)
from bot.state.feature_tables.claims import TERMINAL_HOLDER
from bot.vocabulary import Duration, Instant, IssueId, Permission, RepoId

REMEMBERED = Duration(900_000)
"""How long lists go by the rights of authors that are known. A claim always checks them again."""
NAMED = 3
"""Skipped issues that a message names for each barrier."""
HIDDEN = (
    "in a repository where GitHub does not tell ecos who has triage rights "
    "(start `ecos serve` with a token that may push there)"
)


class Screening:
    """Remembers the rights of authors, since a public backlog has too many to ask for at each call."""

    def __init__(self) -> None:
        self._rights: dict[RepoId, tuple[Instant, PermissionCache]] = {}
        self._asking = defaultdict[RepoId, asyncio.Lock](asyncio.Lock)
        self._claiming = defaultdict[str, asyncio.Lock](asyncio.Lock)

    def turn(self, caller: Caller) -> AbstractAsyncContextManager[None]:
        """With a capacity, the instances of an agent claim one after another, so that each sees the others' claims."""
        if caller.state.policy.agent_rules.obey_roster:
            return self._claiming[caller.holder.agent]
        return nullcontext()

    def known(
        self, caller: Caller, of_runner: Barriers | None = None
    ) -> Callable[[IssueId], Barrier | None]:
        """The barrier at an item, without asking GitHub. Use it before the next ``await``."""
        barriers = of_runner or Barriers(caller.holder, caller.state)
        if not barriers.rules.skip_unreadable:
            return barriers.at
        return lambda item: barriers.at(item) or self._known_unreadable(caller, item)

    def _known_unreadable(self, caller: Caller, item: IssueId) -> Barrier | None:
        return Barrier.UNREADABLE if self.is_unvouched(caller, item, trust_agents=True) else None

    def is_unvouched(self, caller: Caller, item: IssueId, *, trust_agents: bool) -> bool:
        """Whether its text is not approved, and known to be by somebody without rights. It does not ask GitHub."""
        state = caller.state
        rights = self._remembered(caller, item.repo)
        if item not in state.items or find_current_approval(item, state):
            return False
        if self.is_hidden(caller, item.repo):
            return True
        for writer in (
            state.items[item].author,
            *list_bot_editors(item, DESCRIPTION_PLACEHOLDER_TIME, state),
        ):
            if writer.bot or not writer.login:
                outsider = not (trust_agents and is_agent_account(writer, item.repo, state))
            else:
                right = rights.get_permission(writer.id) if rights else None
                outsider = right is not None and not right.is_at_least(Permission.TRIAGE)
            if outsider:
                return True
        return False

    def is_hidden(self, caller: Caller, repo: RepoId) -> bool:
        """Whether GitHub is known to refuse to tell people's rights there, as it does to a token that may not push."""
        rights = self._remembered(caller, repo)
        return rights is not None and rights.others is Permission.UNKNOWN

    def _remembered(self, caller: Caller, repo: RepoId) -> PermissionCache | None:
        until, rights = self._rights.get(repo, (0, None))
        return rights if caller.ports.now() < until else None

    async def learn(self, caller: Caller, items: Iterable[IssueId]) -> None:
        """Ask for the rights of the authors, where they decide whether the caller may take ``items``."""
        state = caller.state
        barrier = self.known(caller)
        if not Barriers(caller.holder, state).rules.skip_unreadable:
            return
        undecided = (
            item for item in items if not barrier(item) and not find_current_approval(item, state)
        )
        authors = {(state.items[item].author, item.repo) for item in undecided}
        await asyncio.gather(*(self.learn_right(caller, *pair) for pair in authors))

    async def learn_right(self, caller: Caller, author: Actor, repo: RepoId) -> None:
        home = caller.state.repositories.get(repo)
        if author.bot or not author.login or home is None or home.installation is None:
            return
        with suppress(Outage):
            async with self._asking[repo]:
                if (rights := self._remembered(caller, repo)) is None:
                    rights = await fetch_permissions(
                        home, author, caller.access.github.send, probe=True
                    )
                    self._rights[repo] = Instant(caller.ports.now() + REMEMBERED), rights
            if rights.get_permission(author.id) is None:
                rights.known[author.id] = await caller.access.role(author, repo)

    async def refusal(self, caller: Caller, item: IssueId) -> Outcome | None:
        """Why the caller may not claim ``item``, by the rights as they are now."""
        own = caller.claims().get(item)
        room = None if own and own.expires_at else lack_of_room(caller)
        barrier = room or Barriers(caller.holder, caller.state).at(item)
        if barrier is not None:
            return _refusal(caller, item, barrier)
        if (refused := await unreadable(caller, item)) and item in caller.state.items:
            author = caller.state.items[item].author
            await self.learn_right(caller, author, item.repo)
        return refused


def lack_of_room(caller: Caller) -> Barrier | None:
    """Claims in review, or in a hidden repository, use no capacity.

    All instances of an agent share it, unless it has no profile.
    """
    capacity = Barriers(caller.holder, caller.state).capacity
    if capacity is None:
        return None
    agent = caller.holder.agent
    state = caller.state
    instance = None if agent in get_configured_profiles(state) else caller.holder.instance
    claims = claims_of(agent, state, instance).items()
    if (
        sum(bool(claim.expires_at) and item.repo in caller.works for item, claim in claims)
        < capacity
    ):
        return None
    return Barrier.NO_CAPACITY if capacity else Barrier.PAUSED


async def unreadable(caller: Caller, item: IssueId) -> Outcome | None:
    """The refusal if the policy keeps the caller from taking or finishing what it may not read. Raises Outage."""
    state = caller.state
    if not state.policy.agent_rules.skip_unreadable or caller.holder == TERMINAL_HOLDER:
        return None
    if item not in state.items or (await caller.passages(item))[1].readable:
        return None
    author = state.items[item].author
    if author.login and not author.bot:
        # This raises during an outage, so that the author is not mistaken for an outsider.
        await caller.access.role(author, item.repo)
    return _refusal(caller, item, Barrier.UNREADABLE)


def _refusal(caller: Caller, item: IssueId, barrier: Barrier) -> Outcome:
    message = barred(WorkBarred(item, barrier, caller.holder.agent), caller.state, caller.name)
    return success(str(message), caller.status(item)) | {"ok": False, "reason": barrier.value}


def explained(
    screening: Screening, caller: Caller, barriers: dict[IssueId, Barrier]
) -> tuple[dict[str, int], str]:
    """How many ready issues each barrier keeps from the caller, and sentences on what a person can do about it."""
    counts = Counter(barriers.values())
    sentences = []
    for barrier in filter(counts.__contains__, Barrier):
        items = [item for item, its in barriers.items() if its is barrier][:NAMED]
        first = WorkBarred(items[0], barrier, caller.holder.agent)
        sentences.append(skipped(first, counts[barrier], [*map(caller.name, items)], caller.state))
    unread = (item for item, its in barriers.items() if its is Barrier.UNREADABLE)
    if hidden := sum(screening.is_hidden(caller, item.repo) for item in unread):
        sentences.append(f"{hidden} of them: {HIDDEN}.")
    return {barrier.value: count for barrier, count in counts.items()}, " ".join(sentences)

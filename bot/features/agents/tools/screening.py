"""Decides which issues an agent may take, by the barriers in the state and by whether it may read their texts."""

import asyncio
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable
from contextlib import suppress

from bot.api.arguments import Outcome, build_success
from bot.api.caller import Caller
from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant, IssueId, RepoId
from bot.features.agents.claims.barriers import AgentBarrier, BarrierChecker, WorkBarred
from bot.features.agents.claims.inbounds import WorkCalled
from bot.features.agents.claims.rules import find_capacity_refusal
from bot.features.agents.claims.texts import render_barrier_refusal, render_skipped_issues
from bot.orchestrator.decide.writer_rights import PermissionCache, fetch_permissions
from bot.orchestrator.decide.writer_trust import are_rights_hidden, is_known_untrusted
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import find_current_approval
from bot.state.feature_tables.claims import TERMINAL_HOLDER

RIGHTS_CACHE_DURATION = Duration(900_000)
"""How long lists of issues rely on the cached rights of authors. A claim always checks the rights again."""
MAX_NAMED_ISSUES_PER_BARRIER = 3
"""The maximum number of skipped issues that a message names for each barrier."""
HIDDEN_RIGHTS_TEXT = (
    "in a repository where GitHub does not tell ecos who has triage access "
    "(start ecos with a token that may push there)"
)


class IssueScreener:
    """Finds the barriers that keep an agent from an issue, such as an author without rights.

    The rights of authors are cached, since a public backlog has too many authors to ask GitHub about at each
    call.
    """

    def __init__(self) -> None:
        self._rights_cache: dict[RepoId, tuple[Instant, PermissionCache]] = {}
        self._rights_locks = defaultdict[RepoId, asyncio.Lock](asyncio.Lock)

    def build_barrier_finder(
        self, caller: Caller, runner_barriers: BarrierChecker | None = None
    ) -> Callable[[IssueId], AgentBarrier | None]:
        """Return a function that finds the caller's barrier at an item without asking GitHub.

        The function is valid for the current state only, so use it before the next ``await``.
        """
        barriers = runner_barriers or BarrierChecker(caller.holder, caller.state)
        if not barriers.rules.skip_unreadable:
            return barriers.find_barrier
        return lambda item: barriers.find_barrier(item) or self._find_unreadable_barrier(caller, item)

    def _find_unreadable_barrier(self, caller: Caller, item: IssueId) -> AgentBarrier | None:
        rights = self._get_cached_rights(caller, item.repo)
        is_untrusted = is_known_untrusted(item, caller.state, rights, trust_agents=True)
        return AgentBarrier.UNREADABLE if is_untrusted else None

    def are_rights_hidden(self, caller: Caller, repo: RepoId) -> bool:
        """Return whether GitHub is known to refuse to tell people's rights in ``repo``."""
        return are_rights_hidden(self._get_cached_rights(caller, repo))

    def get_current_rights(self, now: Instant) -> dict[RepoId, PermissionCache]:
        """Return the cached rights that have not expired."""
        return {repo: rights for repo, (until, rights) in self._rights_cache.items() if now < until}

    def copy_last_known_rights(self) -> dict[RepoId, PermissionCache]:
        """Return a copy of all cached rights, however old. They may explain a wait, but must not decide a claim."""
        return {
            repo: PermissionCache({**rights.known}, rights.others) for repo, (_, rights) in self._rights_cache.items()
        }

    def _get_cached_rights(self, caller: Caller, repo: RepoId) -> PermissionCache | None:
        until, rights = self._rights_cache.get(repo, (0, None))
        return rights if caller.ports.now() < until else None

    async def prefetch_author_rights(self, caller: Caller, items: Iterable[IssueId]) -> None:
        """Fetch and cache the rights of the authors of ``items``, where these decide whether the caller may
        take an item.
        """
        state = caller.state
        find_barrier = self.build_barrier_finder(caller)
        if not BarrierChecker(caller.holder, state).rules.skip_unreadable:
            return
        undecided = (item for item in items if not find_barrier(item) and not find_current_approval(item, state))
        authors = {(state.items[item].author, item.repo) for item in undecided}
        await asyncio.gather(*(self.cache_author_rights(caller, *pair) for pair in authors))

    async def cache_author_rights(self, caller: Caller, author: Actor, repo: RepoId) -> None:
        """Fetch the rights of ``author`` in ``repo`` unless they are cached. An outage is ignored."""
        repository = caller.state.repositories.get(repo)
        if author.bot or not author.login or repository is None or repository.installation is None:
            return
        with suppress(Outage):
            async with self._rights_locks[repo]:
                if (rights := self._get_cached_rights(caller, repo)) is None:
                    rights = await fetch_permissions(repository, author, caller.access.github.send, probe=True)
                    self._rights_cache[repo] = (Instant(caller.ports.now() + RIGHTS_CACHE_DURATION), rights)
            if rights.get_permission(author.id) is None:
                rights.known[author.id] = await caller.access.fetch_role(author, repo)

    async def find_claim_refusal(self, caller: Caller, call: WorkCalled) -> Outcome | None:
        """Return the answer that refuses the claim that ``call`` asks for, or None if no barrier applies.

        This checks the rights as they are now, not the cached ones.
        """
        item = call.item
        if barred := find_capacity_refusal(call, caller.state):
            return build_barrier_refusal(caller, item, barred.barrier)
        if barrier := BarrierChecker(caller.holder, caller.state).find_barrier(item):
            return build_barrier_refusal(caller, item, barrier)
        if (refused := await refuse_if_unreadable(caller, item)) and item in caller.state.items:
            author = caller.state.items[item].author
            await self.cache_author_rights(caller, author, item.repo)
        return refused


async def refuse_if_unreadable(caller: Caller, item: IssueId) -> Outcome | None:
    """Return a refusal if the policy keeps the caller from taking or finishing an issue that it may not read.

    Otherwise the result is None. Raises Outage.
    """
    state = caller.state
    if not state.policy.agent_rules.skip_unreadable or caller.holder == TERMINAL_HOLDER:
        return None
    if item not in state.items or (await caller.attribute_title_and_body(item))[1].readable:
        return None
    author = state.items[item].author
    if author.login and not author.bot:
        # This raises during an outage, so that the author is not mistaken for an outsider.
        await caller.access.fetch_role(author, item.repo)
    return build_barrier_refusal(caller, item, AgentBarrier.UNREADABLE)


def build_barrier_refusal(caller: Caller, item: IssueId, barrier: AgentBarrier) -> Outcome:
    """Return the answer that tells the caller that ``barrier`` keeps it from ``item``."""
    message = render_barrier_refusal(
        WorkBarred(item, barrier, caller.holder.agent), caller.state, caller.format_item_name
    )
    return build_success(str(message), caller.describe_status(item)) | {"ok": False, "reason": barrier.value}


def summarise_barriers(
    screening: IssueScreener, caller: Caller, barriers: dict[IssueId, AgentBarrier]
) -> tuple[dict[str, int], str]:
    """Return how many ready issues each barrier keeps from the caller, and sentences on what a person can do
    about it.
    """
    counts = Counter(barriers.values())
    sentences = []
    for barrier in filter(counts.__contains__, AgentBarrier):
        items = [item for item, item_barrier in barriers.items() if item_barrier is barrier][
            :MAX_NAMED_ISSUES_PER_BARRIER
        ]
        first_barred = WorkBarred(items[0], barrier, caller.holder.agent)
        sentences.append(
            render_skipped_issues(first_barred, counts[barrier], [*map(caller.format_item_name, items)], caller.state)
        )
    unreadable_items = (item for item, item_barrier in barriers.items() if item_barrier is AgentBarrier.UNREADABLE)
    if hidden_count := sum(screening.are_rights_hidden(caller, item.repo) for item in unreadable_items):
        sentences.append(f"{hidden_count} of them: {HIDDEN_RIGHTS_TEXT}.")
    return {barrier.value: count for barrier, count in counts.items()}, " ".join(sentences)

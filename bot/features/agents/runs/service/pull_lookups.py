"""Asks GitHub for what only it knows about the pull requests of agent runs: their branches and merge conflicts."""

import asyncio
from collections import Counter
from collections.abc import Awaitable
from contextlib import suppress

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.backoff import compute_backoff
from bot.basics.errors import Outage, RequestParked
from bot.basics.vocabulary import Duration, Instant, IssueId, ItemState, Language, RepoId
from bot.features.agents.claims.of_repairs.facts import ConflictSeen
from bot.features.agents.claims.pull_lookup import fetch_pull_from_github
from bot.features.agents.repairs.persons_pulls import explain_obstacle, fetch_push_obstacle
from bot.features.agents.runs.branches import get_head_branch_name
from bot.record.fact import ItemObserved
from bot.record.inbound import CommitsPushed
from bot.record.payload import Decided, Payload, Received
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.repair_causes import find_issue_for_repair, list_repair_causes
from bot.state.feature_tables.repairs import REPAIRS, get_repair_state

MIN_CONFLICT_POLL_INTERVAL = Duration(2_000)
"""The first wait before GitHub is asked again about conflicts. The wait doubles while GitHub has no answer yet."""
MAX_CONFLICT_POLL_INTERVAL = Duration(600_000)
"""The longest wait before GitHub is asked again about conflicts. It also applies once GitHub has answered."""
MAX_AWAITED_CONFLICT_POLLS = 4
"""The number of polls for which a runner with ``--once`` waits for GitHub's answer about conflicts."""
MAX_CONFLICT_POLLS_AT_ONCE = 10
"""The most pull requests that one request for work asks about. The others count as unanswered, and follow soon."""


async def fetch_pull_branch(caller: Caller, pull: IssueId, *, must_be_open: bool = False) -> str:
    """Ask GitHub for the branch of ``pull``. Raises Outage."""
    github_pull = await fetch_pull_from_github(caller.access.github.send, pull, caller.state)
    if must_be_open and github_pull and github_pull.state == "closed":  # The next poll will tell.
        raise Outage(f"{caller.format_item_name(pull)} was just merged or closed")
    branch = get_head_branch_name(github_pull, pull)
    if branch is None:
        raise Outage(f"GitHub does not show {caller.format_item_name(pull)} at present")
    return branch


async def fetch_push_refusal(caller: Caller, pull: IssueId) -> str:
    """Say why the person's ``pull`` may get no push now, or return "". Raises Outage.

    Its branch may have been protected since the request, or its author may have lost their rights.
    """
    obstacle = await fetch_push_obstacle(pull, caller.state, caller.access.github.send)
    return explain_obstacle(obstacle, caller.format_item_name(pull), Language.ENGLISH) if obstacle else ""


async def was_closed_unmerged(caller: Caller, pull: IssueId) -> bool:
    """Return whether GitHub says that ``pull`` was closed without a merge."""
    github_pull = await fetch_pull_from_github(caller.access.github.send, pull, caller.state)
    return github_pull is not None and github_pull.state == "closed" and not github_pull.merged_at


def _needs_conflict_polling(caller: Caller, pull: IssueId) -> bool:
    """Return whether ``pull`` comes from one of the caller's agent runs and does not need a repair yet."""
    state = caller.state
    if get_repair_state(pull, state).maker != caller.holder.agent or pull.repo not in caller.works:
        return False
    return not list_repair_causes(pull, state) and find_issue_for_repair(pull, state) in AGENT_RUNS.of(state)


class ConflictPoller:
    """Polls GitHub for merge conflicts in the pull requests of agent runs.

    No webhook reports a conflict. So GitHub is asked after each push, also to the default branch, and after each
    merge in the repository.
    """

    def __init__(self, calls: Calls) -> None:
        self._calls = calls
        self._base_moves = Counter[RepoId]()
        self._polls: dict[IssueId, tuple[object, Instant, int]] = {}
        """For each pull request: the version last polled, when the next poll is due, and how many polls got
        no answer.
        """

    def on_entry_folded(self, payload: Payload | None) -> None:
        """Count the merges and the pushes to a default branch in a log entry, since they can cause conflicts."""
        if isinstance(payload, Decided):
            observed = (fact.item for fact in payload.facts if isinstance(fact, ItemObserved))
            self._base_moves.update(item.id.repo for item in observed if item.state is ItemState.MERGED)
        inbound = payload.inbound if isinstance(payload, Received) else None
        if isinstance(inbound, CommitsPushed) and inbound.source.repository and not inbound.numbers:
            self._base_moves[inbound.source.repository.id] += 1

    def find_next_poll_time(self, caller: Caller) -> Instant | None:
        """Return when GitHub is next asked about a pull request whose mergeability it is still computing, or None."""
        due_times = (
            due_at
            for pull, (_, due_at, unanswered_count) in self._polls.items()
            if 0 < unanswered_count <= MAX_AWAITED_CONFLICT_POLLS and _needs_conflict_polling(caller, pull)
        )
        return min(due_times, default=None)

    async def poll_due_pulls(self, caller: Caller) -> None:
        """Ask GitHub about each of the caller's pull requests that is due for a poll, and log any new conflicts."""
        state = caller.state
        now = caller.ports.now()
        requests: list[Awaitable[None]] = []
        self._polls = {
            pull: poll
            for pull, poll in self._polls.items()
            if pull in REPAIRS.of(state) and not list_repair_causes(pull, state)
        }
        for pull in REPAIRS.of(state):
            version = state.head_commits.get(pull), self._base_moves[pull.repo]
            polled_version, due_at, unanswered_count = self._polls.get(pull, (None, now, 0))
            if (polled_version != version or due_at <= now) and _needs_conflict_polling(caller, pull):
                if len(requests) == MAX_CONFLICT_POLLS_AT_ONCE:
                    self._polls[pull] = version, Instant(now + MIN_CONFLICT_POLL_INTERVAL), 1
                    continue
                unanswered_count = unanswered_count if polled_version == version else 0
                wait = compute_backoff(MIN_CONFLICT_POLL_INTERVAL, unanswered_count, MAX_CONFLICT_POLL_INTERVAL)
                self._polls[pull] = version, Instant(now + wait), unanswered_count + 1
                requests.append(self._poll_pull(caller, pull, version))
        await asyncio.gather(*requests)

    async def _poll_pull(self, caller: Caller, pull: IssueId, version: object) -> None:
        github_pull = await fetch_pull_from_github(caller.access.github.send, pull, caller.state)
        if github_pull is None or github_pull.mergeable is None or github_pull.head is None:
            return
        # A later poll asks again. A parked report must not fail the runner's request for work.
        with suppress(Outage, RequestParked):
            if not github_pull.mergeable:
                await self._calls.submit_and_await_decision(ConflictSeen(pull, github_pull.head.sha))
            if self._polls.get(pull, (None,))[0] == version:
                self._polls[pull] = (version, Instant(caller.ports.now() + MAX_CONFLICT_POLL_INTERVAL), 0)

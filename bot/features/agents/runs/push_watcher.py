"""Finds pushed work in pull requests, even if its runner has reported a failure, or nothing at all."""

from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.vocabulary import FOREVER, Duration, Instant, IssueId
from bot.features.agents.claims.expiry import MIN_SCAN_INTERVAL
from bot.features.agents.claims.pull_lookup import fetch_pull_from_github
from bot.features.agents.runs.branches import get_head_branch_name, is_branch_of_work
from bot.features.agents.runs.pin_facts import AnnouncedPushFound
from bot.features.agents.runs.push_facts import PushAbandoned, PushedWorkFound
from bot.features.agents.runs.push_rules import find_pull_for_pending_push, is_push_abandoned
from bot.github.files.comparison import build_containment_call, read_containment
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.pending_pushes import PENDING_PUSHES, PendingPush
from bot.state.feature_tables.pull_tests import UNDELIVERED_RESULTS
from bot.state.model import State

RETRY_DELAY = Duration(15_000)
"""The wait before GitHub is asked again about a pull request that it did not show."""

_Observation = AnnouncedPushFound | PushedWorkFound | PushAbandoned
_DueRead = tuple[IssueId, PendingPush, IssueId, str]
"""An issue and its push, with the pull request in which to look for it, and the head of that."""


def _select_state_while_pushes_wait(state: State) -> State | None:
    return state if PENDING_PUSHES.of(state) or UNDELIVERED_RESULTS.of(state) else None


class PushWatcher(FeatureWorker):
    """The worker that completes the pushes that runners have announced, and forgets those of closed issues."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(_select_state_while_pushes_wait)
        context.watch_state(lambda _: context.is_upgrading, changed)
        due_times: dict[_DueRead, Instant] = {}
        while True:
            scanned_at = context.now
            if not context.is_upgrading:
                due_times = await self._settle_pushes(due_times)
            await changed.wait(min({*due_times.values()} - {FOREVER}, default=None))
            await context.scheduler.sleep_until(Instant(scanned_at + MIN_SCAN_INTERVAL))

    async def _settle_pushes(self, earlier_times: dict[_DueRead, Instant]) -> dict[_DueRead, Instant]:
        """Propose all that is due, and return when each read of GitHub is to be repeated."""
        context = self._context
        # A result with unmerged libraries holds a merge, so it must not wait for the end of its attempt.
        for found in _find_announced_heads(context.state):
            await self._propose(found)
        due_times = {due_read: earlier_times.get(due_read, Instant(0)) for due_read in _list_due_reads(context.state)}
        for due_read, due_at in due_times.items():
            if due_at <= context.now:
                due_times[due_read] = await self._complete_push(due_read)
        for issue in sorted({*PENDING_PUSHES.of(context.state), *UNDELIVERED_RESULTS.of(context.state)}):
            if is_push_abandoned(issue, context.state):
                await self._propose(PushAbandoned(issue))
        return due_times

    async def _complete_push(self, due_read: _DueRead) -> Instant:
        """Complete the push if its pull request has the work. Return when to look again, should it still wait."""
        issue, push, pull, _ = due_read
        with suppress(Outage):
            found = await self._find_pushed_work(issue, push, pull)
            if found is None:
                return FOREVER
            await self._propose(found)
        return Instant(self._context.now + RETRY_DELAY)

    async def _find_pushed_work(self, issue: IssueId, push: PendingPush, pull: IssueId) -> PushedWorkFound | None:
        """Ask GitHub whether the branch of ``pull`` has the work of ``push``. Raises Outage."""
        fetched = await fetch_pull_from_github(self._context.send, pull, self._context.state)
        if fetched is None or fetched.head is None:
            raise Outage("GitHub does not show the pull request")
        branch = get_head_branch_name(fetched, pull) or ""
        if not (push.repaired_pull or is_branch_of_work(branch, issue, push.member)):
            return None
        has_commit = push.pushed is not None and await self._contains_commit(pull, fetched.head.sha, push.pushed.commit)
        is_described = pull in find_closing_items(issue, self._context.state)
        if not has_commit and (push.repaired_pull or not is_described):
            return None
        # The name of any other branch has words of the issue's title, which must stay erasable.
        shared_branch = branch if push.member else ""
        return PushedWorkFound(issue, push.token, pull, shared_branch, has_commit)

    async def _contains_commit(self, pull: IssueId, head: str, commit: str) -> bool:
        """Return whether ``commit`` is ``head`` or one of its ancestors. Raises Outage."""
        repository = self._context.state.repositories.get(pull.repo)
        if head == commit or repository is None:
            return head == commit
        call = build_containment_call(repository.installation, repository.snapshot.name, head, commit)
        return read_containment(await self._context.send(call))

    async def _propose(self, observation: _Observation) -> None:
        context = self._context
        if observation in context.inbounds.values():  # It may be parked.
            return
        cause = f"push:{observation.item.repo}/{observation.item.number}@{context.state.applied_index}"
        await context.propose(Received(observation), cause)
        await context.wait_for_decision(cause)


def _list_due_reads(state: State) -> list[_DueRead]:
    return [
        (issue, PENDING_PUSHES.of(state)[issue], pull, state.head_commits.get(pull, ""))
        for issue in sorted(PENDING_PUSHES.of(state))
        if (pull := find_pull_for_pending_push(issue, state))
    ]


def _find_announced_heads(state: State) -> list[AnnouncedPushFound]:
    results = UNDELIVERED_RESULTS.of(state).items()
    issues = {(issue.repo, result.commit): issue for issue, result in results}
    return [
        AnnouncedPushFound(issues[pull.repo, head], pull)
        for pull, head in (sorted(state.head_commits.items()) if issues else ())
        if (pull.repo, head) in issues
    ]

"""Keeps a repository for which GitHub fails again and again from holding up the others of a merge.

If GitHub fails for many, that is an outage, and the whole merge waits for its end.
"""

from collections import Counter
from collections.abc import Awaitable, Callable, Collection, Iterable
from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant, IssueId, RepoId
from bot.features.pulls.merging.guards.judge import list_related_pulls
from bot.features.pulls.merging.guards.pull_facts import MergeFacts
from bot.features.pulls.merging.guards.stored_facts import collect_stored_facts
from bot.features.pulls.merging.remote.remote_repository import fetch_pull
from bot.features.pulls.merging.request.candidate import Halt, MergeCandidate
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.github.port import Call
from bot.github.pulls import Send
from bot.github.reader import build_repository_path
from bot.github.shared_reads import SharedReads
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.landings import LANDINGS, BranchHealth
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage
from bot.state.model import State

MAX_FAILURES = 3
MAX_FAILING_REPOS = 10
MAX_FAILING_TIME = Duration(5 * 60_000)
"""How long a merge waits for a repository that cannot be read, while others can."""
_NOTE_WORDS = ("outage",)


def are_few(failing: Collection[RepoId], repos: Collection[RepoId]) -> bool:
    return len(failing) <= min(len(repos) // 2, MAX_FAILING_REPOS)


def select_called_repos(calls: Collection[Call], repos: Iterable[RepoId], state: State) -> set[RepoId]:
    """Select those of ``repos`` that one of ``calls`` asks about."""
    paths = {"/".join(call.path.split("/")[:4]) for call in calls}
    known = (repo for repo in repos if repo in state.repositories)
    return {repo for repo in known if build_repository_path(state.repositories[repo].snapshot.name) in paths}


async def read_without_failing_repos[ResultT](
    item: IssueId, audience: Audience, reads: SharedReads, read: Callable[[Collection[RepoId]], Awaitable[ResultT]]
) -> ResultT:
    """Repeat ``read``, which gets the repositories to leave out, until it succeeds. Raises Outage.

    Only the failed requests are sent again, since ``read`` uses ``reads``.
    """
    repos = {pull.repo for pull in find_open_pulls(item, audience)}
    failures = Counter[Call]()
    unreadable = set[RepoId]()
    while True:
        try:
            return await read(unreadable)
        except Outage:
            failed = reads.list_failed_calls()
            failing = select_called_repos(failed, repos, audience.state)
            if failing <= unreadable or not are_few(failing, repos):
                raise
        failures.update(failed)
        for call in failed:
            if failures[call] < MAX_FAILURES:
                reads.forget(call)
        unreadable = select_called_repos(reads.list_failed_calls(), repos, audience.state)


def is_landing_overdue(merged: IssueId, audience: Audience) -> bool:
    """Return whether GitHub has not shown a base branch for long since the pull request was ``merged`` into it."""
    landing = LANDINGS.of(audience.state).get(merged)
    if landing is None or landing.observation.health is not BranchHealth.UNREAD:
        return False
    return (audience.now or audience.state.recorded_at) - landing.at >= MAX_FAILING_TIME


class FailureTracker:
    """Remembers since when the waiting pull requests of one request cannot be judged."""

    def __init__(self) -> None:
        self._times: dict[IssueId, list[Instant]] = {}
        self._culprits: dict[IssueId, IssueId] = {}

    def is_failing(self, pull: IssueId) -> bool:
        return pull in self._times

    def forget(self, pull: IssueId) -> None:
        self._times.pop(pull, None)
        self._culprits.pop(pull, None)

    async def judge_failure(self, candidate: MergeCandidate, culprit: IssueId, send: Send) -> Halt | None:
        """Count that the candidate lacks GitHub's answer on ``culprit``, and stop it if that has lasted."""
        self._culprits[candidate.requested.pull] = culprit
        times = self._times.setdefault(candidate.requested.pull, [])
        if len(times) < MAX_FAILURES:
            times.append(candidate.now)
        elif candidate.now - times[0] >= MAX_FAILING_TIME:
            failing = {other.repo for other in self._culprits.values()}
            return await judge_lasting_failure(candidate, culprit, send, failing)
        return None


def find_culprit(pull: IssueId, merge: MergeFacts, failing: Collection[RepoId]) -> IssueId | None:
    """Find a pull request in ``failing`` that must be read before ``pull`` can merge."""
    if not failing:
        return None
    facts = merge.pulls[pull]
    libraries = (merged for merged, _ in facts.landings)
    needed = (pull, *list_related_pulls(pull, merge), *facts.requested.dependents, *libraries)
    return next((other for other in needed if other.repo in failing), None)


async def judge_lasting_failure(
    candidate: MergeCandidate, culprit: IssueId, send: Send, also_failing: Iterable[RepoId] = ()
) -> Halt | None:
    """Stop a candidate that waits for GitHub's answer on ``culprit``, if GitHub answers for an unrelated one."""
    request = candidate.request
    pull = candidate.requested.pull
    notes = (requested.note for requested in request.pulls if requested.note and requested.note.names == _NOTE_WORDS)
    failing = {culprit.repo, *also_failing, *(item.repo for note in notes for item in note.items)}
    related = {pull, *list_related_pulls(pull, collect_stored_facts(request, candidate.audience, candidate.now))}
    others = [
        requested.pull
        for requested in request.pulls
        if requested.pull.repo not in failing and related.isdisjoint((requested.pull, *requested.dependents))
    ]
    if are_few(failing, {requested.pull.repo for requested in request.pulls}):
        for other in others[:MAX_FAILURES]:
            with suppress(Outage):
                await fetch_pull(other, candidate.audience.state, send)
                return Halt(MergeStage.REFUSED, MergeNote(MergeCause.GITHUB_REFUSED, _NOTE_WORDS, (culprit,)))
    return None

"""Polls check runs and commit statuses, which GitHub lists only for one commit at a time.

Only those that ecos shows or acts on are read: of linked pull requests, and of default branches with work of a plan.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from bot.features.polling.repository import RepositoryPoll
from bot.features.polling.webhooks import Hook
from bot.frozen import dataclass, field
from bot.github import ci, reader
from bot.github.changes import ChangeList, Listed
from bot.github.objects import instant
from bot.github.port import Answer, Call
from bot.orchestrator.runtime.limits import Polling
from bot.orchestrator.say.audience import other_end
from bot.orchestrator.sync.import_piece import Import
from bot.state.feature_tables.repairs import is_agents
from bot.state.model import State
from bot.state.repo_settings import masters
from bot.vocabulary import DAY, Instant, RepoId

SLOWING = 10
"""A commit is read again after this fraction of the time for which nothing has changed there."""


class Target(NamedTuple):
    """``commit`` is empty for the default branch."""

    repo: RepoId
    commit: str


@dataclass(slots=True)
class _Watch:
    """``changed``: when its results last changed. ``etags``: by the name of the list."""

    asked: Instant = Instant(0)
    changed: Instant = Instant(0)
    etags: dict[str, str] = field(default_factory=dict)


class ResultPoll:
    """``_refused``: until when a list of a repository is not asked for."""

    def __init__(self) -> None:
        self._watches: dict[Target, _Watch] = {}
        self._refused: dict[tuple[RepoId, str], Instant] = {}

    def polled(self) -> Iterator[Instant]:
        """When each commit was last read."""
        return (watch.asked for watch in self._watches.values())

    def due(
        self, state: State, polls: Mapping[RepoId, RepositoryPoll], pace: Polling, now: Instant
    ) -> Target | None:
        """The one that has waited longest; those of agents first."""
        watches, due = dict[Target, _Watch](), []
        for target, changed, urgent in _targets(state, polls):
            watch = watches[target] = self._watches.get(target) or _Watch()
            quiet = (now - max(changed, watch.changed)) // SLOWING
            at = watch.asked + min(max(quiet, 2 * pace.active), pace.quiet_others)
            if at <= now or now < watch.asked:
                due.append((not urgent, at, target))
        self._watches = watches
        return min(due)[-1] if due else None

    async def read(self, work: Import, poll: RepositoryPoll, target: Target) -> None:
        """Raises Outage."""
        watch, now = self._watches[target], work.context.now
        ref, watch.asked = target.commit or reader.segment(poll.default_branch), now
        kinds: tuple[ChangeList[Any], ...] = (ci.statuses_of(ref), ci.checks_of(ref))
        for kind in kinds:
            if now >= self._refused.get((target.repo, kind.name), 0):
                try:
                    await self._read_list(work, poll, target, kind)
                except reader.NotOffered as refusal:
                    self._refused[target.repo, kind.name] = Instant(now + DAY)
                    what = f"polling of {kind.name} for {work.home.snapshot.name.owner}"
                    work.context.notices.note(what, str(refusal))

    async def _read_list(
        self, work: Import, poll: RepositoryPoll, target: Target, kind: ChangeList[Any]
    ) -> None:
        """Only a list with one page keeps its ETag."""
        watch, branch = self._watches[target], "" if target.commit else poll.default_branch
        known, first = (
            watch.etags.get(kind.name, ""),
            kind.call(work.access, work.home.snapshot.name),
        )
        call: Call | None = replace(first, etag=known)
        hooks, etags = list[Hook](), []
        while call is not None:
            answer = reader.spoken(await work.ask(call), kind.name)
            if answer.status in (304, 404, 409, 422):  # unchanged, or there is no such commit
                return
            hooks += (_hook(entry, answer, branch) for entry in kind.page(answer) if _counts(entry))
            etags.append(answer.headers.get("etag", ""))
            call = reader.next_page(first, answer)
        await poll.log(work, hooks)
        watch.etags[kind.name] = etags[0] if len(etags) == 1 else ""
        if known:
            watch.changed = work.context.now


def _targets(
    state: State, polls: Mapping[RepoId, RepositoryPoll]
) -> Iterator[tuple[Target, Instant, bool]]:
    """Each with the time of its last change, and whether it is an agent's."""
    for pull, commit in state.heads.items():
        if pull.repo in polls and pull in state.links_of and pull in state.items:
            yield Target(pull.repo, commit), state.items[pull].updated_at, is_agents(pull, state)
    links = ((link, master) for master in masters(state) for link in state.links_of.get(master, ()))
    for repo in sorted({other_end(*pair).repo for pair in links} & polls.keys()):
        if polls[repo].default_branch:
            yield Target(repo, ""), polls[repo].changed, False


def _counts(entry: Listed[ci.Check | ci.Status]) -> bool:
    result = entry.read
    return (result.state if isinstance(result, ci.Status) else result.conclusion) in ci.FAILED


def _hook(entry: Listed[ci.Check | ci.Status], page: Answer, branch: str) -> Hook:
    """``branch``: the one whose newest commit it is, if that is the default branch."""
    result = entry.read
    if isinstance(result, ci.Status):
        commit = {"sha": page.body.get("sha")}
        branches = [{"name": branch, "commit": commit}] if branch else []
        payload = entry.json | commit | {"branches": branches, "sender": None}
        return Hook(f"status/{result.id}", instant(result.updated_at), "status", payload)
    at = instant(result.completed_at) if result.completed_at else Instant(0)
    check = entry.json | {"check_suite": {"head_branch": branch or None}}
    name = f"check/{result.id}@{at}/{result.conclusion}"
    return Hook(name, at, "check_run", {"action": "completed", "check_run": check})

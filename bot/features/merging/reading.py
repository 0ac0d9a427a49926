"""Reads from GitHub what a merge depends on. Its coroutines raise Outage.

https://docs.github.com/rest/pulls/pulls#get-a-pull-request
"""

import dataclasses
from collections.abc import Iterable
from typing import TypeVar

from bot.frozen import dataclass
from bot.github import changes, listing, reader
from bot.github.changes import ChangeList, IssueEvent
from bot.github.objects import Account, Pull, Shape, instant
from bot.github.port import Call
from bot.github.pulls import Send
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.vocabulary import (
    InstallationId,
    Instant,
    IssueId,
    IssueRef,
    ItemState,
    Permission,
    RepoId,
    RepoName,
)

T = TypeVar("T")
_REPLACING_EVENTS = ("base_ref_changed", "automatic_base_change_succeeded", "head_ref_force_pushed")


class MergeablePull(Pull):
    """``mergeable`` is null while GitHub computes it."""

    node_id: str = ""
    mergeable: bool | None = None
    mergeable_state: str = "unknown"

    @property
    def commit(self) -> str:
        return self.head.sha if self.head else ""

    @property
    def base_name(self) -> str:
        return self.base.ref if self.base else ""

    @property
    def is_for_side_branch(self) -> bool:
        branches = self.branches()
        return branches is None or bool(branches.base)


class _Methods(Shape):
    allow_merge_commit: bool = True
    allow_squash_merge: bool = True


class _BranchRule(Shape):
    type: str = ""


class _Pushers(Shape):
    users: tuple[Account, ...] = ()


@dataclass(frozen=True, slots=True)
class RemoteRepository:
    """One repository on GitHub."""

    send: Send
    installation: InstallationId
    name: RepoName

    async def fetch_pull(self, number: int) -> MergeablePull | None:
        call = changes.pull_call(self.installation, IssueRef(self.name, number))
        return reader.if_present(await self.send(call), MergeablePull, "a pull request")

    async def fetch_list(self, entries: ChangeList[T]) -> list[T] | None:
        """Fetch all pages of a list. Return ``None`` if ecos may not read it."""
        call = dataclasses.replace(entries.call(self.installation, self.name), etag=None)
        try:
            return [entry.read for entry in await listing.whole(self.send, call, entries.page)]
        except reader.NotOffered:
            return None

    async def fetch_recent_pulls(self, count: int) -> list[Pull]:
        query = (("state", "all"), ("per_page", str(count)))
        call = Call(self.installation, "GET", f"{reader.repository_path(self.name)}/pulls", query)
        return reader.parsed(await self.send(call), list[Pull], "pull requests")

    async def is_open(self, number: int) -> bool:
        call = reader.item_call(self.installation, IssueRef(self.name, number))
        item = reader.read_item(await self.send(call))
        return item is not None and item.state is ItemState.OPEN

    async def may_write(self, person: Actor) -> bool:
        """Tell whether ``person`` may write here. For the operator, the rights of ecos's token decide."""
        if person == DASHBOARD_OPERATOR:
            return True
        if person.bot or not person.login:
            return False
        return (await self._fetch_permission(person)).is_at_least(Permission.WRITE)

    async def may_push(self, person: Actor, branch: str) -> bool:
        """Tell whether no rule keeps ``person`` from pushing to ``branch``. An administrator's token would pass it.

        Only such a token can read the rule. The members of its teams are not looked up.
        """
        if person == DASHBOARD_OPERATOR:
            return True
        path = f"{reader.repository_path(self.name)}/branches/{reader.segment(branch)}"
        call = Call(self.installation, "GET", f"{path}/protection/restrictions")
        pushers = reader.if_present(await self.send(call), _Pushers, "who may push")
        if pushers is None or any(user.id == person.id for user in pushers.users):
            return True
        return (await self._fetch_permission(person)).is_at_least(Permission.ADMIN)

    async def _fetch_permission(self, person: Actor) -> Permission:
        call = reader.permission_call(self.installation, self.name, person.login)
        return reader.read_permission(await self.send(call), person.id)

    async def has_replaced_branch(self, number: int, since: Instant) -> bool:
        """Tell whether a pull request got another base, or a forced push, in the second ``since`` or later."""
        events = await self.fetch_list(ChangeList("events", f"issues/{number}/events", IssueEvent))
        return events is None or any(
            event.event in _REPLACING_EVENTS and instant(event.created_at) >= since
            for event in events
        )

    async def choose_method(self, base: str) -> str:
        """Choose the first method that the repository allows for the branch ``base``."""
        call = reader.repository_call(self.installation, self.name)
        allowed = reader.parsed(await self.send(call), _Methods, "a repository")
        path = f"rules/branches/{reader.segment(base)}"
        rules = await self.fetch_list(ChangeList("rules", path, _BranchRule)) or []
        needs_linear_history = any(rule.type == "required_linear_history" for rule in rules)
        if allowed.allow_merge_commit and not needs_linear_history:
            return "merge"
        return "squash" if allowed.allow_squash_merge else "rebase"


def find_remote(repo: RepoId, state: State, send: Send) -> RemoteRepository | None:
    """Return ``None`` if ecos does not work in ``repo``."""
    known = state.repositories.get(repo)
    if known is None or known.installation is None:
        return None
    return RemoteRepository(send, known.installation, known.snapshot.name)


async def is_any_unmet(obstacles: Iterable[IssueId], state: State, send: Send) -> bool:
    """Tell whether one of ``obstacles`` is known to be unmet. One that has just been closed may be done."""
    for item in obstacles:
        known = state.items.get(item)
        remote = find_remote(item.repo, state, send)
        if remote is None or known is None or known.state is not ItemState.OPEN:
            return True
        if await remote.is_open(item.number):
            return True
    return False


async def fetch_pull(pull: IssueId, state: State, send: Send) -> MergeablePull | None:
    remote = find_remote(pull.repo, state, send)
    return await remote.fetch_pull(pull.number) if remote else None

"""Finds what a revert would revert. It asks GitHub, since the state has no commits. Its coroutines raise Outage."""

from collections.abc import Callable, Collection, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, IssueRef, ItemState, RepoId
from bot.features.agents.reverts import reverted_work
from bot.features.agents.reverts.facts import (
    REVERT_PLANS,
    RepositoryRevert,
    RevertList,
    RevertRefusal,
    StayingPull,
    StayReason,
)
from bot.features.agents.reverts.merged_change import (
    fetch_commits_with_work,
    fetch_merged_change,
    fetch_pulls_of_merge,
    fetch_tags_of_commits,
    is_known_to_have_merge,
)
from bot.features.agents.runs.drops.plan_effects import RightsLookup
from bot.features.agents.split_drafts.names import can_file_issues
from bot.features.pulls.merging.remote.remote_repository import (
    MergeablePull,
    RemoteRepository,
    fetch_pull,
    find_remote_repository,
)
from bot.github import reader
from bot.github.objects import GitHubItem, GitHubRepository
from bot.github.pulls import Send
from bot.record.reverts import MergedChange, RevertTask
from bot.state.base_branches import find_configured_base, is_side_branch
from bot.state.feature_tables.reverts import REVERT_ISSUES
from bot.state.feature_tables.shared_runs import has_state
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.work.endings import find_reason_to_leave_out, is_dropped, is_open
from bot.work.graph import find_reachable
from bot.work.merged_work import find_work
from bot.work.plan import is_pull_request
from bot.work.status import WorkModel


async def fetch_revert_list(item: IssueId, state: State, send: Send, sees: Callable[[RepoId], bool]) -> RevertList:
    """Return what a revert of ``item`` would do in the repositories that the person ``sees``, or why it is refused."""
    if is_standing_back(state):
        return RevertList(item, RevertRefusal.STANDS_BACK)
    return await _RevertLister(item, WorkModel(state, sees), send).fetch()


async def check_rights(listed: RevertList, list_writable: RightsLookup) -> RevertList:
    """Return ``listed``, or a refusal if the person may not write in a repository that it changes."""
    if listed.refusal or listed.home is None:
        return listed
    repos = sorted({listed.home, *(item.repo for item in (*listed.list_pulls(), *listed.list_issues()))})
    writable = await list_writable(repos)
    forbidden = tuple(repo for repo in repos if repo not in writable)
    return RevertList(listed.item, RevertRefusal.NO_RIGHTS, forbidden=forbidden) if forbidden else listed


def is_being_filed(item: IssueId, pulls: Collection[IssueId], state: State) -> bool:
    """Return whether a revert of ``item``, or of one of ``pulls``, is confirmed and lacks some of its issues."""
    return any(
        reverted == item or any(pull in pulls for pull in part.list_pulls())
        for reverted, plan in REVERT_PLANS.of(state).items()
        for part in plan.parts
    )


class _RevertLister:
    """Makes the list for one item."""

    def __init__(self, item: IssueId, work: WorkModel, send: Send) -> None:
        self._item = item
        self._work = work
        self._state = work.state
        self._send = send
        self._own_work = find_work(item, work)
        self._staying: list[StayingPull] = []

    async def fetch(self) -> RevertList:
        item = self._item
        merged = await self._fetch_merged_pulls()
        if not merged:
            return RevertList(item, RevertRefusal.NOTHING_MERGED)
        if is_being_filed(item, merged, self._state):
            return RevertList(item, RevertRefusal.UNDERWAY)
        earlier = reverted_work.map_earlier_reverts(merged, self._state)
        self._staying += earlier.values()
        pulls_by_repo: dict[RepoId, list[MergeablePull]] = {}
        for pull, shown in merged.items():
            if pull not in earlier:
                pulls_by_repo.setdefault(pull.repo, []).append(shown)
        parts = [part for repo, pulls in pulls_by_repo.items() if (part := await self._fetch_part(repo, pulls))]
        staying = tuple(sorted(self._staying, key=lambda row: row.pull))
        if not parts:
            return RevertList(item, RevertRefusal.NOTHING_LEFT, staying=staying)
        home = await self._choose_home([part.repo for part in parts])
        if home is None:
            return RevertList(item, RevertRefusal.NO_HOME)
        listed = RevertList(item, home=home, parts=self._sort_parts(parts), staying=staying)
        # What a person has reverted on GitHub is still to be done, so its issues and plans are not dropped.
        leaving = [pull for pull, row in earlier.items() if row.revert in REVERT_ISSUES.of(self._state)]
        return self._add_other_work(listed, merged, leaving)

    async def _fetch_merged_pulls(self) -> dict[IssueId, MergeablePull]:
        """Fetch the merged pull requests of the work. One that ecos takes to be open may have been merged just now."""
        merged = {}
        for pull in sorted(self._own_work):
            if is_pull_request(pull, self._work) and not has_state(pull, ItemState.CLOSED, self._state):
                shown = await fetch_pull(pull, self._state, self._send)
                if shown and shown.merged_at:
                    merged[pull] = shown
        return merged

    async def _fetch_part(self, repo: RepoId, pulls: Sequence[MergeablePull]) -> RepositoryRevert | None:
        """Return what is reverted of the merged ``pulls`` in ``repo``, and note why any other stays."""
        remote = find_remote_repository(repo, self._state, self._send)
        if remote is None or find_reason_to_leave_out(repo, self._state) or not await self._takes_issues(repo):
            self._staying += (StayingPull(IssueId(repo, pull.number), StayReason.CLOSED_REPOSITORY) for pull in pulls)
            return None
        landed = [pull for pull in pulls if self._is_merged_into_base(repo, pull)]
        landed.sort(key=lambda pull: (pull.merged_at, pull.number), reverse=True)
        stacked = [pull for pull in pulls if pull not in landed]
        reasons = {pull.number: StayReason.SIDE_BRANCH for pull in stacked}
        base = landed[0].base_name if landed else ""
        changes: list[MergedChange] = []
        for pull in landed:
            if any(pull.number in change.carried for change in changes):
                continue
            sharing = await fetch_pulls_of_merge(remote, pull)
            members = [other for other in landed if other.number in sharing]
            if pull.base_name != base:
                reasons[pull.number] = StayReason.OTHER_BASE
            elif len(members) < len(sharing):
                reasons[pull.number] = StayReason.SHARED_MERGE
            elif change := await fetch_merged_change(remote, pull):
                others = sharing.union(*(list_carried_pulls(member, stacked) for member in members)) - {pull.number}
                changes.append(replace(change, carried=tuple(sorted(others))))
            else:
                reasons[pull.number] = StayReason.UNKNOWN_COMMITS
        carried = {number for change in changes for number in change.carried}
        self._staying += (StayingPull(IssueId(repo, number), reasons[number]) for number in reasons.keys() - carried)
        return await self._build_part(repo, remote, base, _sort_newest_first(changes)) if changes else None

    def _is_merged_into_base(self, repo: RepoId, pull: MergeablePull) -> bool:
        branches = pull.extract_branches()
        return branches is not None and not is_side_branch(branches.base, repo, self._state)

    async def _build_part(
        self, repo: RepoId, remote: RemoteRepository, base: str, changes: Sequence[MergedChange]
    ) -> RepositoryRevert:
        task = RevertTask(base, tuple(changes))
        pulls = [IssueId(repo, number) for number in task.list_pull_numbers()]
        issues = reverted_work.list_issues_of_pulls(pulls, self._item, self._work)
        issues = [issue for issue in issues if not await self._is_reopened_on_github(issue)]
        other = await self._fetch_other_branch(repo, remote, base)
        in_base = await fetch_commits_with_work(remote, changes[-1], base)
        in_other = await fetch_commits_with_work(remote, changes[-1], other) if other else None
        if in_other and not in_other.names:
            has_work = not in_other.is_complete and await is_known_to_have_merge(remote, changes[-1], other)
            other = other if has_work else ""
        tags = await fetch_tags_of_commits(remote, (in_base, in_other) if in_other else (in_base,))
        return RepositoryRevert(
            repo,
            replace(task, issues=tuple(issues)),
            tags=tuple(sorted(tags.names)),
            other_branch=other,
            may_have_more_tags=not tags.is_complete,
        )

    async def _is_reopened_on_github(self, issue: IssueId) -> bool:
        """Return whether GitHub shows ``issue`` as reopened. ecos has no record of that from before its import."""
        remote = find_remote_repository(issue.repo, self._state, self._send)
        if remote is None or not has_state(issue, ItemState.OPEN, self._state):
            return False
        call = reader.build_item_call(remote.installation, IssueRef(remote.name, issue.number))
        shown = reader.parse_if_present(await self._send(call), GitHubItem, "an item")
        return shown is not None and shown.state_reason == "reopened"

    async def _fetch_other_branch(self, repo: RepoId, remote: RemoteRepository, branch: str) -> str:
        """Fetch the name of the base if ``branch`` is the default branch, and the reverse; "" if they are one."""
        base = find_configured_base(self._state, repo)
        other = (await remote.fetch_merge_settings()).default_branch if base == branch else base
        return other if other and other != branch else ""

    async def _takes_issues(self, repo: RepoId) -> bool:
        """Return whether ecos can open an issue in ``repo``. Only GitHub knows whether issues are turned on."""
        repository = self._state.repositories[repo]
        if repository.installation is None or not can_file_issues(repo, self._state):
            return False
        call = reader.build_repository_call(repository.installation, repository.snapshot.name)
        shown = reader.parse_if_present(await self._send(call), GitHubRepository, "a repository")
        return shown is not None and shown.has_issues is not False

    async def _choose_home(self, repos: Sequence[RepoId]) -> RepoId | None:
        """Choose a repository whose readers may know of all ``repos``, if possible that of the reverted item."""
        for home in (self._item.repo, *repos):
            sees_all = all(may_readers_know(self._state, repo, home) for repo in repos)
            if sees_all and (home in repos or await self._takes_issues(home)):
                return home
        return None

    def _sort_parts(self, parts: Sequence[RepositoryRevert]) -> tuple[RepositoryRevert, ...]:
        users = reverted_work.map_users([pull for part in parts for pull in part.list_pulls()], self._work)
        parts_by_repo = {part.repo: part for part in parts}
        return tuple(replace(parts_by_repo[repo], users=users[repo]) for repo in users)

    def _add_other_work(
        self, listed: RevertList, merged: Collection[IssueId], earlier: Collection[IssueId]
    ) -> RevertList:
        """Return ``listed`` with the work that stays, and with only those issues that have none."""
        state = self._state
        pulls = listed.list_pulls()
        undone = reverted_work.select_undone_issues(listed.list_issues(), {*pulls, *earlier}, self._work)
        parts = tuple(
            replace(part, task=replace(part.task, issues=tuple(issue for issue in part.task.issues if issue in undone)))
            for part in listed.parts
        )
        dependents = reverted_work.find_dependents(pulls, self._work).difference(self._own_work, undone)
        own_work = self._own_work.difference(merged, undone, [self._item])
        return replace(
            listed,
            parts=parts,
            built_on_it=tuple(sorted(item for item in dependents if not is_dropped(item, state))),
            open_work=tuple(sorted(item for item in own_work if is_open(item, state))),
        )


def list_carried_pulls(pull: MergeablePull, stacked: Sequence[MergeablePull]) -> tuple[int, ...]:
    """List those of ``stacked`` that were merged into the branch of ``pull`` before its own merge, at any depth."""
    pulls_by_number = {other.number: other for other in (pull, *stacked)}

    def list_directly_carried(number: int) -> list[int]:
        carrier = pulls_by_number[number]
        branch = carrier.head.ref if carrier.head and carrier.is_from_own_repository else None
        return [
            other.number
            for other in stacked
            if other.base_name == branch and other.merged_at and carrier.merged_at
            if other.merged_at <= carrier.merged_at
        ]

    return tuple(sorted({*find_reachable(pull.number, list_directly_carried)} - {pull.number}))


def _sort_newest_first(changes: Sequence[MergedChange]) -> list[MergedChange]:
    """Correct the sequence of ``changes`` that were merged within one second, by the commits that they began at."""
    waiting = [*changes]
    ordered = []
    while waiting:
        starts = {change.before for change in waiting}
        ordered.append(next(change for change in waiting if change.after not in starts))
        waiting.remove(ordered[-1])
    return ordered

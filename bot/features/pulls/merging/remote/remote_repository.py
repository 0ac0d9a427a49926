"""Reads from GitHub what a merge depends on. Its coroutines raise Outage.

https://docs.github.com/rest/pulls/pulls#get-a-pull-request
"""

from collections.abc import Iterable
from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import InstallationId, Instant, IssueId, IssueRef, ItemState, Permission, RepoId, RepoName
from bot.features.pulls.merging.remote.branch_rules import (
    BranchProtection,
    BranchRule,
    MergeSettings,
    RequiredContexts,
)
from bot.github import changes, listing, reader
from bot.github.app_permissions import fetch_unwritable
from bot.github.changes import IssueEvent, ListEndpoint
from bot.github.files import comparison, contents, git_objects, tree
from bot.github.objects import GitHubAccount, GitHubShape, Pull, to_instant
from bot.github.port import Call
from bot.github.pulls import Send
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.snapshots import Actor
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.runner_api.preflight.rights import check_token_scopes
from bot.state.base_branches import is_base_or_default, is_side_branch
from bot.state.feature_tables.merges import MergeStage
from bot.state.imports import is_token_installation
from bot.state.model import State
from bot.text.issue_commits import BranchCommit

_UNMATCHED_ETAG = '"none"'
_BRANCH_REPLACING_EVENTS = ("base_ref_changed", "automatic_base_change_succeeded", "head_ref_force_pushed")


class MergeablePull(Pull):
    """A pull request as GitHub returns it, with the fields that say whether it can be merged."""

    node_id: str = ""
    mergeable: bool | None = None
    """``None`` while GitHub is still computing it."""
    rebaseable: bool | None = True
    """``None`` while GitHub is still computing it. An answer without this optional field has no objection."""
    mergeable_state: str = "unknown"
    merge_commit_sha: str | None = None

    @property
    def head_commit(self) -> str:
        return self.head.sha if self.head else ""

    @property
    def is_from_own_repository(self) -> bool:
        branches = self.extract_branches()
        return branches is not None and bool(branches.head)

    @property
    def is_for_default_branch(self) -> bool:
        branches = self.extract_branches()
        return branches is not None and not branches.base

    def goes_into_side_branch(self, repo: RepoId, state: State) -> bool:
        """Return whether it goes neither into the base of ``repo`` nor into its default branch."""
        branches = self.extract_branches()
        return branches is None or is_side_branch(branches.base, repo, state)

    def comes_from_base_or_default(self, repo: RepoId, state: State) -> bool:
        """Return whether its head is the base or the default branch of ``repo``, which only merges may change."""
        if not (self.is_from_own_repository and self.head and self.base and self.base.repo):
            return False
        return is_base_or_default(self.head.ref, self.base.repo.default_branch or "", repo, state)


class _ProtectionSummary(GitHubShape):
    enabled: bool = True
    required_status_checks: RequiredContexts | None = None


class _FolderEntry(GitHubShape):
    path: str
    sha: str


class _BranchCommit(GitHubShape):
    sha: str


class _CommitText(GitHubShape):
    message: str


class _PullCommit(_BranchCommit):
    commit: _CommitText


class _Branch(GitHubShape):
    protected: bool
    commit: _BranchCommit | None = None
    protection: _ProtectionSummary | None = None

    @property
    def has_protection_rule(self) -> bool:
        """Whether the branch may have a protection rule. A ruleset alone also makes it ``protected``."""
        return self.protected and (self.protection is None or self.protection.enabled)


class RemoteRepository(Record):
    """A client that reads from one repository on GitHub what a merge depends on."""

    send: Send
    installation: InstallationId
    name: RepoName

    async def fetch_pull(self, number: int, *, again: bool = False) -> MergeablePull | None:
        call = changes.build_pull_call(self.installation, IssueRef(self.name, number))
        if again:  # Shared reads would answer an equal call from memory.
            call = replace(call, etag=_UNMATCHED_ETAG)
        return reader.parse_if_present(await self.send(call), MergeablePull, "a pull request")

    async def fetch_list[T](self, entries: ListEndpoint[T]) -> list[T] | None:
        """Fetch all pages of a list. Return ``None`` if ecos may not read it."""
        call = replace(entries.build_call(self.installation, self.name), etag=None)
        try:
            return [entry.read for entry in await listing.fetch_all_pages(self.send, call, entries.parse_page)]
        except reader.NotOffered:
            return None

    async def fetch_recent_pulls(self, count: int, state: str = "all") -> list[MergeablePull]:
        query = (("state", state), ("per_page", str(count)))
        call = Call(self.installation, "GET", f"{reader.build_repository_path(self.name)}/pulls", query)
        return reader.parse_answer(await self.send(call), list[MergeablePull], "pull requests")

    async def is_used_by_other_pull(self, branch: str, number: int) -> bool:
        """Return whether an open pull request other than ``number`` is based on ``branch``, or comes from it."""
        for side in (("head", f"{self.name.owner}:{branch}"), ("base", branch)):
            query = (side, ("state", "open"), ("per_page", "2"))
            call = Call(self.installation, "GET", f"{reader.build_repository_path(self.name)}/pulls", query)
            pulls = reader.parse_answer(await self.send(call), list[Pull], "pull requests")
            if any(pull.number != number for pull in pulls):  # The list may still have one that was just merged.
                return True
        return False

    async def fetch_first_commit(self, number: int) -> BranchCommit | None:
        """Fetch the oldest commit of a pull request, or ``None`` if GitHub shows none."""
        path = f"{reader.build_repository_path(self.name)}/pulls/{number}/commits"
        outcome = await self.send(Call(self.installation, "GET", path, (("per_page", "1"),)))
        commits = reader.parse_if_present(outcome, list[_PullCommit], "commits")
        return BranchCommit(commits[0].sha, commits[0].commit.message) if commits else None

    async def fetch_branch_tip(self, branch: str) -> str:
        """Fetch the newest commit of ``branch``, or "" if GitHub does not show it. A pull request's ``base`` lags."""
        shown_branch = await self._fetch_branch(branch)
        return shown_branch.commit.sha if shown_branch and shown_branch.commit else ""

    async def fetch_newest_commits(self, branch: str, count: int) -> list[str]:
        """Fetch the ids of the ``count`` newest commits of ``branch``."""
        query = (("per_page", str(count)), ("sha", branch))
        call = Call(self.installation, "GET", f"{reader.build_repository_path(self.name)}/commits", query)
        commits = reader.parse_if_present(await self.send(call), list[_BranchCommit], "commits")
        return [commit.sha for commit in commits or ()]

    async def is_protected(self, branch: str) -> bool:
        """Return whether ``branch`` has any rule. Only administrators can read all of them."""
        shown_branch = await self._fetch_branch(branch)
        return shown_branch is not None and shown_branch.protected

    async def fetch_parents(self, commit: str) -> list[str] | None:
        """Fetch the ids of the parents of ``commit``. Return ``None`` if GitHub does not show it."""
        call = tree.build_newest_commit_call(self.installation, self.name, commit)
        if (parents := git_objects.read_parents(await self.send(call), commit)) is not None:
            return parents
        # The list may lack a commit that was just pushed.
        call = git_objects.build_commit_call(self.installation, self.name, commit)
        return git_objects.read_single_commit_parents(await self.send(call), commit)

    async def fetch_tree_id(self, commit: str) -> str:
        """Fetch the id of the files of ``commit``, or "" if GitHub does not show it."""
        call = git_objects.build_commit_call(self.installation, self.name, commit)
        return git_objects.read_tree_id(await self.send(call))

    async def fetch_merge_base(self, newer: str, older: str) -> str:
        """Fetch the newest commit that both have, or "". The answer is small if ``newer`` contains ``older``."""
        call = comparison.build_containment_call(self.installation, self.name, newer, older)
        # A waiting merge asks again and again, and a cached answer costs no quota.
        return git_objects.read_merge_base(await self.send(replace(call, etag=None)))

    async def fetch_tree_entries(self, commit: str) -> list[git_objects.TreeEntry] | None:
        """Fetch all files, folders and submodules of ``commit``. Return ``None`` if GitHub does not list them all."""
        call = tree.build_tree_call(self.installation, self.name, commit)
        return git_objects.read_tree_entries(await self.send(call))

    async def fetch_blob(self, blob: str) -> bytes | None:
        """Fetch the content with the id ``blob``. Return ``None`` if GitHub does not send it."""
        call = git_objects.build_blob_call(self.installation, self.name, blob)
        return git_objects.read_blob(await self.send(call))

    async def fetch_small_blob(self, blob: str) -> bytes | None:
        """Fetch a content that is asked for again and again, and that the client therefore keeps."""
        call = git_objects.build_blob_call(self.installation, self.name, blob)
        return git_objects.read_blob(await self.send(replace(call, etag=None)))

    async def fetch_folder(self, path: str, ref: str | None, *, is_lasting: bool = False) -> dict[str, str]:
        """Fetch the id of the content of each entry in a folder at ``ref``, by path. A missing folder is empty.

        Without ``ref``, the default branch is read. ``is_lasting`` says that ``ref`` is a commit that GitHub knows.
        """
        call = contents.build_contents_call(self.installation, self.name, path, ref)
        call = replace(call, is_lasting=is_lasting)
        entries = reader.parse_if_present(await self.send(call), list[_FolderEntry], "a folder")
        return {entry.path: entry.sha for entry in entries or ()}

    async def fetch_first_changed_paths(self, number: int) -> set[str]:
        """Fetch the old and new paths of a pull request's first 100 files. GitHub sorts them, so dots come first."""
        path = f"{reader.build_repository_path(self.name)}/pulls/{number}/files"
        outcome = await self.send(Call(self.installation, "GET", path, (("per_page", "100"),)))
        files = reader.parse_if_present(outcome, list[comparison.ChangedFile], "changed files") or ()
        return {name for file in files for name in (file.filename, file.previous_filename) if name}

    async def is_item_open(self, number: int) -> bool:
        call = reader.build_item_call(self.installation, IssueRef(self.name, number))
        item = reader.read_item(await self.send(call))
        return item is not None and item.state is ItemState.OPEN

    async def may_write(self, person: Actor) -> bool:
        """Return whether ``person`` may write in this repository. For the operator, the rights of ecos's
        token decide.
        """
        if person == DASHBOARD_OPERATOR:
            return True
        if person.bot or not person.login:
            return False
        return (await self._fetch_permission(person)).is_at_least(Permission.WRITE)

    async def is_app_forbidden_to_merge(self) -> bool:
        """Return whether ecos's App is known to lack ``contents: write``. GitHub does not say what a token may do."""
        return not is_token_installation(self.installation) and await self._lacks_app_permission("contents")

    async def is_forbidden_to_write_workflows(self) -> bool:
        """Return whether ecos's App or classic token is known to lack that right."""
        if not is_token_installation(self.installation):
            return await self._lacks_app_permission("workflows")
        try:
            return PreflightObstacle(Problem.NO_WORKFLOW_SCOPE) in await check_token_scopes(self.send)
        except reader.NotOffered:
            return False

    async def _lacks_app_permission(self, name: str) -> bool:
        try:
            return bool(await fetch_unwritable(self.send, self.installation, (name,)))
        except reader.NotOffered:
            return False

    async def may_triage(self, person: Actor) -> bool:
        """Return whether ``person`` has the rights with which a request for changes counts."""
        if person.bot or not person.login:
            return False
        return (await self._fetch_permission(person)).is_at_least(Permission.TRIAGE)

    async def find_push_refusal(self, person: Actor, branch: str, *, as_user: bool) -> MergeStage | None:
        """Return why ecos must not merge into ``branch`` for ``person``, or None if they could do so by hand.

        ecos checks this itself, since its own account may have a right to push that ``person`` lacks.
        ``as_user`` says that ecos acts with a user's token.
        """
        if person == DASHBOARD_OPERATOR:
            return None
        if any(rule.type == "update" for rule in await self._fetch_ruleset_rules(branch)):
            return MergeStage.PROTECTED  # Only those who bypass the ruleset may push.
        refusal = await self._check_push_restrictions(person, branch)
        if refusal and (await self._fetch_permission(person)).is_at_least(Permission.ADMIN):
            return None
        if refusal is MergeStage.PUSHERS_UNKNOWN and as_user and await self._owns_token(person):
            return None  # GitHub applies its list to the merge itself.
        return refusal

    async def _owns_token(self, person: Actor) -> bool:
        outcome = await self.send(Call(self.installation, "GET", "/user"))
        return reader.parse_answer(outcome, GitHubAccount, "the token's account").id == person.id

    async def _check_push_restrictions(self, person: Actor, branch: str) -> MergeStage | None:
        """Return a refusal unless ``branch`` is known to have no list of who may push, or one with ``person``.

        Reading the list takes an administrator's rights. The members of its teams are not looked up.
        """
        protection = await self._fetch_protection(branch)
        if protection is not None:
            restrictions = protection.restrictions
            if restrictions is None or any(user.id == person.id for user in restrictions.users):
                return None
            return MergeStage.PROTECTED
        shown_branch = await self._fetch_branch(branch)
        if shown_branch is None:
            return MergeStage.FORBIDDEN
        return MergeStage.PUSHERS_UNKNOWN if shown_branch.has_protection_rule else None

    async def _fetch_branch(self, branch: str) -> _Branch | None:
        outcome = await self.send(Call(self.installation, "GET", self._build_branch_path(branch)))
        return reader.parse_if_present(outcome, _Branch, "a branch")

    def _build_branch_path(self, branch: str) -> str:
        return f"{reader.build_repository_path(self.name)}/branches/{reader.quote_path_segment(branch)}"

    async def _fetch_protection(self, branch: str) -> BranchProtection | None:
        call = Call(self.installation, "GET", f"{self._build_branch_path(branch)}/protection")
        return reader.parse_if_present(await self.send(call), BranchProtection, "who may push")

    async def _fetch_ruleset_rules(self, branch: str) -> list[BranchRule]:
        path = f"rules/branches/{reader.quote_path_segment(branch)}"
        return await self.fetch_list(ListEndpoint("rules", path, BranchRule)) or []

    async def fetch_rules(self, branch: str) -> list[BranchRule]:
        """Fetch the rules of ``branch`` that ecos may read. A private repository on the free plan has none."""
        rules = await self._fetch_ruleset_rules(branch)
        protection = await self._fetch_protection(branch)
        return rules + protection.list_rules() if protection else rules

    async def fetch_rules_if_protected(self, branch: str) -> list[BranchRule]:
        """Fetch the rules, unless GitHub says that ``branch`` has none. Asking for missing rules is never free."""
        shown_branch = await self._fetch_branch(branch)
        return [] if shown_branch and not shown_branch.protected else await self.fetch_rules(branch)

    async def needs_merge_queue(self, branch: str) -> bool:
        """Return whether a ruleset lets only a merge queue merge into ``branch``. A protection rule does not say."""
        rules = await self._fetch_ruleset_rules(branch) if await self.is_protected(branch) else []
        return any(rule.type == "merge_queue" for rule in rules)

    async def fetch_required_checks(self, branch: str) -> tuple[str, ...]:
        """Fetch the names of the checks that the rulesets and the protection rule of ``branch`` require."""
        shown_branch = await self._fetch_branch(branch)
        if shown_branch and not shown_branch.protected:
            return ()  # On the free plan, each question about rules gets a 403, which uses up the rate limit.
        names = {
            check.context
            for rule in await self._fetch_ruleset_rules(branch)
            if rule.parameters
            for check in rule.parameters.required_status_checks
        }
        protection = shown_branch.protection if shown_branch else None
        required = protection.required_status_checks if protection else None
        if required and required.enforcement_level != "off":
            names.update(required.contexts)
        return tuple(sorted(names))

    async def fetch_ready_time(self, number: int) -> Instant:
        """Fetch when a pull request was last marked as ready for review, or 0 if it never was a draft."""
        events = await self.fetch_list(ListEndpoint("events", f"issues/{number}/events", IssueEvent))
        times = (event.created_at for event in events or () if event.event == "ready_for_review")
        return max(map(to_instant, times), default=Instant(0))

    async def fetch_merge_settings(self) -> MergeSettings:
        call = reader.build_repository_call(self.installation, self.name)
        return reader.parse_answer(await self.send(call), MergeSettings, "a repository")

    async def _fetch_permission(self, person: Actor) -> Permission:
        call = reader.build_permission_call(self.installation, self.name, person.login)
        return reader.read_permission(await self.send(call), person.id)

    async def was_retargeted_or_force_pushed(self, number: int, since: Instant) -> bool:
        """Return whether a pull request got another base, or a forced push, in the second ``since`` or later.

        If ecos may not read the events, the answer is ``True``.
        """
        events = await self.fetch_list(ListEndpoint("events", f"issues/{number}/events", IssueEvent))
        return events is None or any(
            event.event in _BRANCH_REPLACING_EVENTS and to_instant(event.created_at) >= since for event in events
        )

    async def fetch_method_limits(self, base: str) -> tuple[MergeSettings, list[BranchRule]]:
        """Fetch the settings and the rules that say with which methods a pull request may be merged into ``base``."""
        # The ETag of a repository does not cover its merge methods, so no cached answer may count.
        call = replace(reader.build_repository_call(self.installation, self.name), etag=_UNMATCHED_ETAG)
        settings = reader.parse_answer(await self.send(call), MergeSettings, "a repository")
        # A branch that only a ruleset covers may not be shown as protected.
        return settings, await self.fetch_rules_if_protected(base) or await self._fetch_ruleset_rules(base)


def find_remote_repository(repo: RepoId, state: State, send: Send) -> RemoteRepository | None:
    """Return a client for ``repo`` on GitHub, or ``None`` if ecos does not work in that repository."""
    repository = state.repositories.get(repo)
    if repository is None or repository.installation is None:
        return None
    return RemoteRepository(send, repository.installation, repository.snapshot.name)


async def is_any_obstacle_unmet(obstacles: Iterable[IssueId], state: State, send: Send) -> bool:
    """Return whether one of ``obstacles`` is known to be unmet.

    An item that is open in the state is checked on GitHub, since it may have just been closed as done.
    """
    for item in obstacles:
        snapshot = state.items.get(item)
        remote = find_remote_repository(item.repo, state, send)
        if remote is None or snapshot is None or snapshot.state is not ItemState.OPEN:
            return True
        if await remote.is_item_open(item.number):
            return True
    return False


async def fetch_pull(pull: IssueId, state: State, send: Send) -> MergeablePull | None:
    remote = find_remote_repository(pull.repo, state, send)
    return await remote.fetch_pull(pull.number) if remote else None

"""Fetches the private repositories that a project depends on, so that its set-up needs no token."""

from collections.abc import Iterable, Mapping
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path

from bot.basics.vocabulary import RepoName
from bot.runner.git.program import format_settings
from bot.runner.git.project_files import read_project_files
from bot.runner.git.served import SERVED_SETTINGS_PATH, ServedCopy, format_served_address
from bot.runner.github.pulls import UnreadableRepository
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.addresses import GitHost
from bot.runner.libraries.siblings import Sibling
from bot.runner.parts import RunnerParts
from bot.runner_api.operations import PRIVATE_DEPENDENCIES
from bot.runner_api.pins import MAX_NAMED_DEPENDENCIES, ListPrivateDependencies, PrivateDependency
from bot.toolchains.table import TOOLCHAINS
from bot.toolchains.toolchain import ProjectFiles


@dataclass(frozen=True, slots=True)
class GitRedirection:
    """The settings that programs get for git, and the files that these name, by their path from the working tree."""

    settings: tuple[tuple[str, str], ...] = ()
    files: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class GitDependencies:
    """The repositories on GitHub that a project names, and the copies of the private ones that it may use."""

    host: GitHost
    named: frozenset[str] = frozenset()
    served: Mapping[str, ServedCopy] = field(default_factory=dict)
    """The copy for each name that has one."""

    def build_redirection(self, tree: Path, *, has_ssh: bool) -> GitRedirection:
        """Return what makes git find the dependencies from the working tree ``tree``."""
        if not self.named:
            return GitRedirection()
        addresses = {name: format_served_address(tree, copy) for name, copy in self.served.items()}
        settings = tuple(self.host.build_redirections(addresses, self.named, has_ssh=has_ssh))
        if not self.served:  # These hold also in a container that has the tree under another path.
            return GitRedirection(settings)
        # Each copy takes some 500 characters, and cmd.exe drops a variable that has more than 8,191.
        text = "".join(format_settings({key: value}) for key, value in settings)
        include = ("include.path", (tree / SERVED_SETTINGS_PATH).as_posix())
        return GitRedirection((include,), {SERVED_SETTINGS_PATH: text})

    def build_variables(self) -> dict[str, str]:
        """Return the variables that make each toolchain fetch the served repositories with the program git."""
        addresses = [f"{self.host.netloc}/{name}" for name in sorted(self.served)]
        variables: dict[str, str] = {}
        for toolchain in TOOLCHAINS if addresses else ():
            variables |= toolchain.build_git_variables(addresses)
        return variables


async def fetch_git_dependencies(
    parts: RunnerParts, repository: str, projects: Iterable[tuple[RemoteRepository, ProjectFiles]]
) -> GitDependencies:
    """Fetch the private repositories that ``projects`` name, and those that these name in turn. Raises Outage.

    The first project is ``repository`` itself. The bot says whose code its readers may see.
    """
    pending = list(projects)
    host = GitHost.of(pending[0][0].clone_url)
    named = set[str]()
    served = {}
    while pending:
        remote, files = pending.pop()
        new_names = host.list_named_repositories(files, remote.clone_url) - named
        named |= new_names
        for dependency in await _ask_for_private(parts, repository, sorted(new_names)):
            if fetched := await _fetch_dependency(parts, dependency):
                served[dependency.named] = fetched.copy
                pending.append((fetched.remote, fetched.files))
    return GitDependencies(host, frozenset(named), served)


async def serve_scratch_merge(
    parts: RunnerParts, dependencies: GitDependencies, sibling: Sibling, *, as_branches: Iterable[str] = ()
) -> GitDependencies:
    """Return ``dependencies`` with a copy that has the commit of ``sibling``, which GitHub may lack. Raises Outage.

    A submodule is linked, and a pin is tried, by fetching that commit, also if its repository is public.
    In the copy, the commit is the tip of each of ``as_branches``.
    """
    remote = sibling.remote
    names = {name for name, copy in dependencies.served.items() if copy.id == remote.id}
    names |= {name for name in dependencies.named if name.casefold() == sibling.repository.casefold()}
    if not names:
        return dependencies
    mirror = parts.workspaces.get_mirror(remote)
    refs = await mirror.fetch_everything(remote) | {"refs/heads/ecos-trial-merge": sibling.commit}
    for position, branch in enumerate(dict.fromkeys(as_branches)):
        # The commits of the real tip must stay reachable.
        refs[f"refs/heads/ecos-newest-{position}"] = refs.get(f"refs/heads/{branch}", sibling.commit)
        refs[f"refs/heads/{branch}"] = sibling.commit
    if sibling.clone.path != mirror.path:
        await mirror.copy_commit(sibling.clone, sibling.commit)
    copy = ServedCopy(remote.id, mirror.path / "objects", refs, remote.default_branch)
    return replace(dependencies, served={**dependencies.served, **dict.fromkeys(names, copy)})


async def _ask_for_private(parts: RunnerParts, repository: str, names: list[str]) -> list[PrivateDependency]:
    allowed: list[PrivateDependency] = []
    for start in range(0, len(names), MAX_NAMED_DEPENDENCIES):
        batch = tuple(names[start : start + MAX_NAMED_DEPENDENCIES])
        request = ListPrivateDependencies(parts.profile.name, repository, batch)
        allowed += await parts.bot.call_or_raise_outage(PRIVATE_DEPENDENCIES, request)
    return allowed


@dataclass(frozen=True, slots=True)
class _FetchedDependency:
    remote: RemoteRepository
    copy: ServedCopy
    files: ProjectFiles
    """The manifests of its default branch."""


async def _fetch_dependency(parts: RunnerParts, dependency: PrivateDependency) -> _FetchedDependency | None:
    """Bring the mirror of ``dependency`` up to date. Return ``None`` if the runner's token cannot read it."""
    try:
        remote = await parts.pulls.fetch_repository(RepoName(*dependency.repository.split("/")))
    except UnreadableRepository:
        return None
    if remote.id != dependency.id:  # Another repository has that name now.
        return None
    mirror = parts.workspaces.get_mirror(remote)
    refs = await mirror.fetch_everything(remote)
    tip = refs.get(f"refs/heads/{remote.default_branch}")
    files = await read_project_files(mirror.git, tip) if tip else ProjectFiles()
    copy = ServedCopy(remote.id, mirror.path / "objects", refs, remote.default_branch)
    return _FetchedDependency(remote, copy, files)

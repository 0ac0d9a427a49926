"""Gathers all that one commit gets from other repositories, for a workspace and for a fresh checkout alike."""

from collections.abc import Mapping, Sequence
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path

from bot.basics.errors import Outage
from bot.runner.agents.launch import LaunchSpec
from bot.runner.git.project_files import read_project_files
from bot.runner.git.served import ServedCopy
from bot.runner.git.workspace import Workspace
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.addresses import find_unreadable_dependency
from bot.runner.libraries.private import GitDependencies, fetch_git_dependencies, serve_scratch_merge
from bot.runner.libraries.siblings import Sibling, SiblingFetcher, SiblingsUnavailable
from bot.runner.libraries.unmerged import PinnedSibling, find_pinned_siblings, prepare_link
from bot.runner.parts import RunnerParts
from bot.runner.prompts.siblings import SiblingNote
from bot.runner_api.pins import PinnedPackage, SiblingCommit
from bot.runner_api.runs import AttemptSpec
from bot.toolchains.toolchain import ProjectFiles


@dataclass(frozen=True, slots=True)
class Surroundings:
    """The siblings, unmerged libraries and git dependencies of one commit."""

    files: ProjectFiles
    siblings: Sequence[Sibling]
    unmerged_libraries: Sequence[PinnedSibling]
    dependencies: GitDependencies
    commands_digest: str = ""
    """The digest of the set-up and test commands that the profile has for the commit's repository."""
    has_wrapper: bool = False
    local_builds: Sequence[PinnedSibling] = ()
    """The siblings that a fresh checkout gets built but not linked, since a test install moves pins to these builds."""
    move_variables: Mapping[str, str] = field(default_factory=dict)
    """The variables with which the set-up finds what a test install has moved the pins to."""
    move_files: Mapping[str, bytes] = field(default_factory=dict)
    """The files that this move has left in ``MOVE_FOLDER``, by their path from the working tree."""
    move_tree: Path | None = None
    """The working tree of a move to local builds, whose addresses hold only there."""
    links_like_pins: bool = False
    """Whether the unmerged libraries bring only those of their sources that the moved pins will bring."""

    @property
    def served_copies(self) -> list[ServedCopy]:
        return [*{copy.id: copy for copy in self.dependencies.served.values()}.values()]

    def list_copies(self) -> list[Sibling]:
        """List the siblings beside a fresh checkout. One with a local build is at the commit of that build."""
        siblings = (*self.siblings, *(row.sibling for row in self.local_builds))
        return [*{sibling.name: sibling for sibling in siblings}.values()]

    def list_test_conditions(self) -> list[object]:
        """List the commits of other repositories on which the result of a test may depend."""
        return [
            *((row.id, row.commit, row.stands_in_for) for row in self.list_sibling_commits()),
            *((row.pin.package, row.sibling.commit) for row in self.local_builds),
            *((copy.id, self._list_followed_tips(copy)) for copy in self.served_copies),
        ]

    def _list_followed_tips(self, copy: ServedCopy) -> list[str]:
        """List the tips that a requirement may follow: of the default branch, and of those that a manifest mentions."""
        projects = (self.files, *(row.library.files for row in (*self.unmerged_libraries, *self.local_builds)))
        texts = [copy.default_branch, *(text for files in projects for text in files.texts.values())]
        return [
            tip
            for ref, tip in sorted(copy.refs.items())
            if ref.startswith("refs/heads/") and any(ref.removeprefix("refs/heads/") in text for text in texts)
        ]

    def add_to_launch_spec(self, launch_spec: LaunchSpec) -> LaunchSpec:
        """Return ``launch_spec`` with the commands, variables and readable folders that these surroundings need."""
        link = prepare_link(
            launch_spec.profile,
            launch_spec.repository,
            launch_spec.workspace,
            self.files,
            self.unmerged_libraries,
            is_like_pins=self.links_like_pins,
        )
        files_outside = (
            launch_spec.workspace.parent / path.removeprefix("../") for path in link.files if path.startswith("../")
        )
        user = launch_spec.gather_variables(agent=False)
        has_ssh = "GIT_SSH_COMMAND" in (*user.written, *user.listed)
        redirection = self.dependencies.build_redirection(launch_spec.workspace, has_ssh=has_ssh)
        return replace(
            launch_spec,
            link=replace(
                link,
                files={**redirection.files, **link.files},
                variables={**self.dependencies.build_variables(), **self.move_variables, **link.variables},
            ),
            git_settings=redirection.settings,
            sources=(*(sibling.remote.id for sibling in self.list_copies()), *(copy.id for copy in self.served_copies)),
            borrowed=(*(copy.objects for copy in self.served_copies), *files_outside),
        )

    def find_unreadable_dependency(self, output: str) -> str:
        """Return the git dependency that a set-up with this ``output`` had no access to, if that is why it failed."""
        not_served = self.dependencies.named - self.dependencies.served.keys()
        return find_unreadable_dependency(output, not_served)

    def list_sibling_commits(self) -> tuple[SiblingCommit, ...]:
        """List each sibling, once for each package that it stands in for."""
        packages: dict[str, list[PinnedPackage | None]] = {}
        for row in self.unmerged_libraries:
            package = PinnedPackage(row.pin.toolchain, row.pin.package, row.pin.kind, row.pin.is_indirect)
            packages.setdefault(row.sibling.name, []).append(package)
        return tuple(
            SiblingCommit(
                id=sibling.remote.id, commit=sibling.commit, stands_in_for=package, pull_requests=sibling.pull_numbers
            )
            for sibling in self.siblings
            for package in packages.get(sibling.name, [None])
        )

    def describe_for_agent(self) -> list[SiblingNote]:
        return _describe_siblings(self.siblings, self.unmerged_libraries)


def _describe_siblings(siblings: Sequence[Sibling], unmerged_libraries: Sequence[PinnedSibling]) -> list[SiblingNote]:
    return [
        SiblingNote(
            name=sibling.name,
            commit=sibling.commit,
            is_unmerged=sibling.is_unmerged,
            package=", ".join(row.pin.package for row in unmerged_libraries if row.sibling.name == sibling.name),
        )
        for sibling in siblings
    ]


async def preview_siblings(parts: RunnerParts, spec: AttemptSpec, workspace: Workspace) -> list[SiblingNote]:
    """Return what the agent of ``spec`` would be told of its siblings, without making a workspace. Raises Outage."""
    siblings = await SiblingFetcher(parts, spec.repository, is_quiet=True).fetch([spec.number])
    if not siblings:
        return []
    clone = parts.workspaces.get_clone(workspace.remote)
    tip = await clone.fetch_tip(workspace.remote, spec.joint.branch if spec.joint else workspace.branch)
    files = await read_project_files(clone.git, tip) if tip else ProjectFiles()
    unmerged_libraries = await find_pinned_siblings(parts, spec.repository, files, siblings)
    return _describe_siblings(siblings, unmerged_libraries)


async def gather_surroundings(
    parts: RunnerParts,
    repository: str,
    remote: RemoteRepository,
    commit: str,
    siblings: Sequence[Sibling],
    *,
    with_unmerged_libraries: bool = True,
) -> Surroundings:
    """Gather the surroundings of ``commit``, which the runner's clone has. Raises SiblingsUnavailable."""
    try:
        files = await read_project_files(parts.workspaces.get_clone(remote).git, commit)
        candidates = siblings if with_unmerged_libraries else ()
        unmerged_libraries = await find_pinned_siblings(parts, repository, files, candidates)
        libraries = ((row.sibling.remote, row.library.files) for row in unmerged_libraries)
        dependencies = await fetch_git_dependencies(parts, repository, [(remote, files), *libraries])
        for sibling in {row.sibling.name: row.sibling for row in unmerged_libraries}.values():
            if sibling.is_scratch_merge:
                dependencies = await serve_scratch_merge(parts, dependencies, sibling)
    except (Outage, OSError) as error:
        raise SiblingsUnavailable(f"cannot get the dependencies of {repository}: {error}") from None
    digest = parts.profile.digest_commands_for(repository)
    return Surroundings(files, siblings, unmerged_libraries, dependencies, digest, parts.profile.has_wrapper)

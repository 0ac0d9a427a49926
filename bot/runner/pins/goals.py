"""Says where a pin is to go, and lets a checkout find its library there."""

from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import PinKind
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.project_files import read_project_files
from bot.runner.libraries.history import LibraryHistory
from bot.runner.libraries.private import fetch_git_dependencies, serve_scratch_merge
from bot.runner.libraries.siblings import Sibling
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.libraries.unmerged import PinnedSibling
from bot.runner.parts import RunnerParts
from bot.toolchains.table import find_pins
from bot.toolchains.tags import is_same_version
from bot.toolchains.toolchain import MoveTarget, Pin


@dataclass(frozen=True, slots=True, eq=False)
class PinGoal:
    """A pin with its target. ``pinned`` has the library as it is there."""

    pinned: PinnedSibling
    history: LibraryHistory
    target: str
    """A version or a commit. It is empty for a local build."""
    is_published: bool = True
    """False for a local build, and for a commit that only this machine has."""

    @property
    def pin(self) -> Pin:
        return self.pinned.pin

    @property
    def follows_merged_branch(self) -> bool:
        """Whether the pin asks for the branch into which the library's work is merged."""
        return self.history.resolve_ref(self.pin) == self.history.branch

    @property
    def needs_no_change(self) -> bool:
        """Whether each new installation gets the target already."""
        if self.pin.current:
            return self.is_target(self.pin.current)
        return self.follows_merged_branch

    def is_target(self, version: str) -> bool:
        if self.pin.kind is PinKind.COMMIT:
            return bool(version) and self.target.startswith(version)
        return is_same_version(version, self.target)

    def describe_for_toolchain(self) -> MoveTarget:
        return MoveTarget(
            pin=self.pin,
            library=self.pinned.library,
            target=self.target,
            follows_branch=self.follows_merged_branch,
            is_published=self.is_published,
            sibling_name="" if self.target else self.pinned.sibling.name,
        )


def build_published_goal(pinned: PinnedSibling, history: LibraryHistory, target: str) -> PinGoal:
    if pinned.pin.kind is PinKind.COMMIT:
        pinned = replace(pinned, sibling=replace(pinned.sibling, commit=target))
    return PinGoal(pinned, history, target)


async def list_chosen_targets(
    pinned: PinnedSibling, history: LibraryHistory, others: Sequence[PinnedSibling]
) -> list[str]:
    """List the commits or releases with the merged work of ``pinned`` that the project's ``others`` pin already.

    Most installers take only one version of a library.
    """
    targets = []
    for other in others:
        for pin in find_pins(other.library.files, pinned.library):
            if not history.merged_commit or (pin.package, pin.kind) != (pinned.pin.package, pinned.pin.kind):
                continue
            if pin.kind is PinKind.RELEASE and not await history.lacks_merged_work(pin):
                targets.append(pin.current)
            elif await history.is_merge_or_descendant(pin.current):
                targets.append(await history.find_commit(pin))
    return targets


async def gather_for_goals(
    parts: RunnerParts, reader: str, head: CheckoutTarget, siblings: Sequence[Sibling], goals: Sequence[PinGoal]
) -> Surroundings:
    """Gather the surroundings in which git finds each of ``goals`` on the branch that gets it. Raises Outage.

    They have only the private dependencies that the readers of the repository ``reader`` may see.
    """
    base = head.base
    files = await read_project_files(parts.workspaces.get_clone(base.remote).git, head.commit)
    libraries = ((goal.pinned.sibling.remote, goal.pinned.library.files) for goal in goals)
    dependencies = await fetch_git_dependencies(parts, reader, [(base.remote, files), *libraries])
    for goal in goals:
        if goal.pin.kind is PinKind.COMMIT:
            dependencies = await serve_scratch_merge(
                parts, dependencies, goal.pinned.sibling, as_branches=[goal.history.branch]
            )
    return Surroundings(
        files=files,
        siblings=siblings,
        unmerged_libraries=(),
        dependencies=dependencies,
        commands_digest=parts.profile.digest_commands_for(base.repository),
        has_wrapper=parts.profile.has_wrapper,
    )

"""Finds the pins of a pull request that lack the merged work of their libraries, and what they can move to."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.basics.vocabulary import PinKind, RepoId, RepoName
from bot.record.pins import KeptPin
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.project_files import read_project_files
from bot.runner.libraries.history import LibraryHistory
from bot.runner.libraries.siblings import Sibling
from bot.runner.libraries.unmerged import PinnedSibling, list_sibling_pins
from bot.runner.parts import RunnerParts
from bot.runner.pins.goals import PinGoal, build_published_goal, list_chosen_targets
from bot.runner_api.pins import PinJobLibrary
from bot.toolchains.table import find_pins
from bot.toolchains.tags import is_same_version
from bot.toolchains.toolchain import ProjectFiles


@dataclass(frozen=True, slots=True, eq=False)
class OutdatedPin:
    """A pin that had an unmerged library, and whose library's merged work the project's own files do not name."""

    pinned: PinnedSibling
    history: LibraryHistory
    targets: Sequence[str]
    """The versions or commits to try, in order. There are none before a release."""

    def choose_goal(self, position: int) -> PinGoal:
        """Return the target at ``position``, or the last."""
        target = self.targets[min(position, len(self.targets) - 1)]
        return build_published_goal(self.pinned, self.history, target)


def describe_kept_pin(pinned: PinnedSibling) -> KeptPin:
    pin = pinned.pin
    return KeptPin(RepoId(pinned.sibling.remote.id), pin.package, "" if pin.is_indirect else pin.current or pin.ref)


async def fetch_outdated_pins(
    parts: RunnerParts, head: CheckoutTarget, libraries: Sequence[PinJobLibrary]
) -> list[OutdatedPin]:
    """Fetch ``libraries``, and list the pins of them that ``head`` must move. Raises Outage."""
    histories = {}
    siblings = []
    for row in libraries:
        name = RepoName(*row.repository.split("/"))
        remote = await parts.pulls.fetch_repository(name)
        history = await LibraryHistory.fetch(parts, row.repository, remote, row.pull_requests)
        histories[row.repository] = history
        # A library that was merged first has stood in with all that its base had by then.
        was_merged_first = await history.is_merge_or_descendant(row.tested_commit)
        sibling = Sibling(
            name=name.name,
            clone=history.mirror,
            commit=row.tested_commit if was_merged_first else history.merged_commit or history.tip,
            repository=row.repository,
            remote=remote,
            is_unmerged=False,
            pull_numbers=row.pull_requests,
        )
        siblings.append(sibling)
    git = parts.workspaces.get_clone(head.base.remote).git
    files = await read_project_files(git, head.commit)
    base_files = await read_project_files(git, head.base.commit)
    named_releases = {row.repository: row.release for row in libraries}
    all_pinned = await list_sibling_pins(parts.profile, head.base.repository, files, siblings)
    outdated = []
    for pinned in all_pinned:
        history = histories[pinned.sibling.repository]
        named = named_releases[pinned.sibling.repository] if pinned.pin.kind is PinKind.RELEASE else ""
        if named and not is_same_version(pinned.pin.current, named):
            outdated.append(OutdatedPin(pinned, history, [named]))
        elif not named and await _is_outdated(pinned, history, base_files):
            outdated.append(OutdatedPin(pinned, history, await _list_targets(pinned, history, all_pinned)))
        elif pinned.pin.is_indirect and history.resolve_ref(pinned.pin) == history.branch:
            outdated.append(OutdatedPin(pinned, history, [pinned.sibling.commit]))
    return outdated


async def _is_outdated(pinned: PinnedSibling, history: LibraryHistory, base_files: ProjectFiles) -> bool:
    pin = pinned.pin
    on_base = [old.current for old in find_pins(base_files, pinned.library) if old.package == pin.package]
    if history.merged_commit and pin.current and on_base and pin.current not in on_base:  # The pull request moved it.
        if pin.kind is PinKind.COMMIT and not history.is_lasting_branch(pin.ref):
            # GitHub need not keep a commit that the base lacks.
            return not await history.is_merge_or_descendant(pin.current)
        if pin.kind is PinKind.RELEASE and not history.has_tag_for(pin):
            return False  # Only the person knows what such a release has.
    return await history.lacks_merged_work(pin)


async def _list_targets(pinned: PinnedSibling, history: LibraryHistory, others: Sequence[PinnedSibling]) -> list[str]:
    chosen = await list_chosen_targets(pinned, history, others)
    if pinned.pin.kind is PinKind.RELEASE:
        releases = await history.list_releases(pinned.pin)
        return [*dict.fromkeys((*chosen, *releases[:2], *releases[-1:]))]
    return [*dict.fromkeys((*chosen, pinned.sibling.commit, history.tip))]

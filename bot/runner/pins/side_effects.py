"""Describes a passed test install for the review: the fate of each pin, and which packages and files it concerns."""

import asyncio
from collections.abc import Iterable, Iterator, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import PinKind, RepoId
from bot.record.pins import PackageChange, PinFate, PinTestInstall, TriedPin
from bot.record.proof import clean_record
from bot.runner.git.diff import read_diff
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.project_files import read_project_files
from bot.runner.git.served import SERVED_FOLDER_NAME
from bot.runner.parts import RunnerParts
from bot.runner.pins.combination import Combination
from bot.runner.pins.goals import PinGoal
from bot.runner.pins.stale_files import find_stale_files
from bot.runner_api.pins import MAX_PACKAGE_CHANGES
from bot.toolchains.package_changes import changes_only_packages, list_package_changes
from bot.toolchains.table import is_manifest


async def describe_test_install(
    parts: RunnerParts, head: CheckoutTarget, moved: Combination, kept: Combination | None
) -> PinTestInstall:
    """Describe the combination with all pins ``moved``, and that with some ``kept`` if it passes. Raises Outage."""
    git = parts.workspaces.get_clone(head.base.remote).git
    mask = parts.gather_secrets(repository=head.base.repository).mask
    before = await read_project_files(git, head.commit)
    changes = set[PackageChange]()
    for combination in filter(None, (moved, kept)):
        found = await asyncio.to_thread(list_package_changes, before, combination.move.surroundings.files)
        changes.update(_omit_libraries(found, combination.goals))
    shown = sorted(changes, key=lambda row: (row.package, not row.is_removed, row.version, row.source, row.digest))

    move = moved.move
    has_own_commands = bool(parts.profile.pin_commands_for(head.base.repository))
    changed_paths = await read_diff(git, head.commit, move.commit)
    stale_files = await find_stale_files(git, move.commit, move.moved)
    is_covered = not has_own_commands or all(goal.pin.toolchain and goal.target for goal in moved.goals)
    if all(goal.is_published for goal in move.moved):
        packages = [(goal.pin.toolchain, goal.pin.package) for goal in moved.goals]
        after = move.surroundings.files
        is_covered &= await asyncio.to_thread(changes_only_packages, before, after, changed_paths, packages)
    elif not move.surroundings.local_builds:
        is_covered &= all(is_manifest(path) or path in before.submodules for path in changed_paths)
    if move.surroundings.local_builds:  # The real move gives these files other texts.
        stale_files = tuple(path for path in stale_files if path not in changed_paths)
    return PinTestInstall(
        pins=tuple(_list_fates(moved, kept, has_own_commands=has_own_commands)),
        changes=tuple(clean_record(change, mask) for change in shown[:MAX_PACKAGE_CHANGES]),
        stale_files=stale_files,
        needs_review=not is_covered or len(shown) > MAX_PACKAGE_CHANGES,
    )


def _list_fates(moved: Combination, kept: Combination | None, *, has_own_commands: bool) -> Iterator[TriedPin]:
    held_by_release = {goal.pin.package for goal in (*moved.unreleased, *(kept.move.unmovable if kept else ()))}
    for goal in moved.goals:
        is_untried = has_own_commands and not goal.target
        if goal in moved.move.unmovable and not is_untried:
            fate = PinFate.UNMOVABLE
        elif goal.pin.package in held_by_release:
            fate = PinFate.RELEASE
        elif goal.pin.is_indirect:
            continue
        else:
            fate = PinFate.FOLLOWS if goal.follows_merged_branch and not goal.pin.current else PinFate.MOVES
        yield TriedPin(RepoId(goal.pinned.sibling.remote.id), goal.pin.package, fate)


def _omit_libraries(changes: Iterable[PackageChange], goals: Sequence[PinGoal]) -> Iterator[PackageChange]:
    """Yield ``changes`` without the versions of the libraries, which the real move will not have."""
    goals_by_package = {goal.pin.package: goal for goal in goals}
    for change in changes:
        goal = goals_by_package.get(change.package)
        if goal and (change.is_removed or goal.pin.kind is PinKind.RELEASE or SERVED_FOLDER_NAME in change.source):
            continue
        if goal is None or not goal.is_target(change.version):
            yield change
        elif change.has_new_source:
            yield replace(change, version="", digest="")

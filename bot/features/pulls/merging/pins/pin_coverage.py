"""Holds a new test install of pins, and the commit that moves them, against what the requester of a merge was shown."""

import re
from collections.abc import Collection, Iterable

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, PinKind, RepoId
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository, find_remote_repository
from bot.features.pulls.merging.request.candidate import Halt
from bot.github.pulls import Send
from bot.record.pins import PackageChange, PinFate, PinTestInstall
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.merges import LibraryPin, MergeCause, MergeNote, MergeStage, RequestedPull
from bot.state.feature_tables.pull_tests import find_last_result_with_unmerged_libraries
from bot.state.model import State
from bot.toolchains.tags import is_same_version, sort_releases


def judge_new_test_install(
    test_install: PinTestInstall | None, requested: RequestedPull, libraries: Iterable[RequestedPull] = ()
) -> Halt | None:
    """Stop the merge if ``test_install`` has found something of which its requester has not been told. Pure.

    ``libraries`` are the unmerged pull requests that ``requested`` builds on.
    """
    if test_install is None:
        return None
    shown = requested.test_install or PinTestInstall()
    names = [change.package for change in list_unshown_changes(test_install.changes, requested)]
    # Even without a test install, the list says which pins need a release.
    releases = {pin.package for pin in requested.pins if pin.kind is PinKind.RELEASE}
    known_repos = {pin.repo for pin in requested.pins} | {pin.repo for pin in shown.pins}
    for pin in test_install.pins:
        is_announced = pin in shown.pins or (pin.fate is PinFate.RELEASE and pin.package in releases)
        if pin.repo not in known_repos or (pin.needs_person and not is_announced):
            names.append(pin.package)
    # A library that merged with its old pin could never give this pull request the new version.
    may_library_keep = any(
        pin.kind is PinKind.RELEASE for other in libraries if not other.awaits_pins for pin in other.pins
    )
    has_new_wait = (
        (shown.do_old_pins_pass or may_library_keep)
        and test_install.do_old_pins_pass is False
        and not requested.awaits_pins
    )
    if names or has_new_wait or (test_install.needs_review and not shown.needs_review):
        return Halt(MergeStage.CHECKS_FAILED, MergeNote(MergeCause.PINS_CHANGED, tuple(dict.fromkeys(names))))
    return None


def list_unshown_changes(changes: Collection[PackageChange], requested: RequestedPull) -> list[PackageChange]:
    """List the ``changes`` that were not shown, and are no other version of a library from its own source. Pure."""
    shown = set(requested.test_install.changes if requested.test_install else ())
    pins = {pin.package: pin for pin in requested.pins}

    def is_library_version(change: PackageChange) -> bool:
        if (pin := pins.get(change.package)) is None:
            return False
        if change.has_new_source and replace(change, version="", digest="") not in shown:
            return False
        return change.is_removed or _adds_commit(change, pin) or _is_announced_release(change, pin, changes)

    return [change for change in changes if not (change in shown or is_library_version(change))]


async def are_changes_covered(
    changes: Collection[PackageChange], requested: RequestedPull, state: State, send: Send
) -> bool:
    """Return whether the request for ``requested`` covers a move of its pins with these ``changes``. Raises Outage."""
    changes = [await _resolve_go_tag(change, requested, state, send) for change in changes]
    if list_unshown_changes(changes, requested):
        return False
    for pin in requested.pins:
        commits = {change.version for change in changes if change.package == pin.package and _adds_commit(change, pin)}
        for commit in sorted(commits):
            if not await _is_merge_or_descendant(commit, pin, requested, state, send):
                return False
    return True


async def _resolve_go_tag(change: PackageChange, requested: RequestedPull, state: State, send: Send) -> PackageChange:
    """Return ``change`` with its commit. Go names a commit by its tag if it has one, which ``go.sum`` fixes."""
    pins = (
        pin
        for pin in requested.pins
        if (pin.toolchain, pin.package, pin.kind) == ("go", change.package, PinKind.COMMIT)
    )
    remote = next((find_remote_repository(pin.repo, state, send) for pin in pins), None)
    if remote is None or change.is_removed or not re.fullmatch(r"\d+\.\d+\.\d+", change.version):
        return change
    tag = f"v{change.version}"
    return replace(change, version=await remote.fetch_merge_base(tag, tag) or change.version)


def _is_announced_release(added: PackageChange, pin: LibraryPin, changes: Iterable[PackageChange]) -> bool:
    """Return whether ``added`` is the release that the requester has named, or else no step back."""
    if pin.kind is not PinKind.RELEASE:
        return False
    if pin.release:
        return is_same_version(added.version, pin.release)
    old = [change.version for change in changes if change.is_removed and change.package == added.package]
    releases = sort_releases([*old, added.version])
    return len(releases) <= 1 or added.version in old or releases[0] != added.version


def _adds_commit(change: PackageChange, pin: LibraryPin) -> bool:
    # Go writes 12 digits. For other tools, these could be the name of a branch.
    pattern = "[0-9a-f]{12,64}" if pin.toolchain == "go" else "[0-9a-f]{40,64}"
    return not change.is_removed and re.fullmatch(pattern, change.version) is not None


async def _is_merge_or_descendant(
    commit: str, pin: LibraryPin, requested: RequestedPull, state: State, send: Send
) -> bool:
    """Return whether ``commit`` is on the library's base or default branch, and has all merges that stood in."""
    remote = find_remote_repository(pin.repo, state, send)
    if remote is None:
        return False
    branches = (find_configured_base(state, pin.repo), (await remote.fetch_merge_settings()).default_branch)
    if not any([await _is_on_branch(commit, branch, remote) for branch in branches if branch]):
        return False
    merges = await fetch_needed_merges(requested.pull, pin.repo, state, remote)
    return bool(merges) and [await remote.fetch_merge_base(commit, merge) for merge in merges] == merges


async def _is_on_branch(commit: str, branch: str, remote: RemoteRepository) -> bool:
    tip = await remote.fetch_branch_tip(branch)
    return bool(tip) and (await remote.fetch_merge_base(tip, commit)).startswith(commit)


async def fetch_needed_merges(pull: IssueId, library: RepoId, state: State, remote: RemoteRepository) -> list[str]:
    """Fetch the commits with which the work that last stood in for ``pull`` was merged into ``library``."""
    result = find_last_result_with_unmerged_libraries(pull, state)
    unmerged_libraries = result.unmerged_libraries if result else ()
    merges = []
    for number in sorted(
        {needed.number for used in unmerged_libraries for needed in used.pulls if needed.repo == library}
    ):
        merged = await remote.fetch_pull(number)
        if merged and merged.merged_at and merged.merge_commit_sha and not merged.goes_into_side_branch(library, state):
            merges.append(merged.merge_commit_sha)
    return merges

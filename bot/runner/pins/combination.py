"""Builds in scratch commits what the merges of a plan will give: each library's pins move, and then the program's."""

from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import PinKind
from bot.runner.agents.log import add_to_log
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.git.project_files import read_project_files
from bot.runner.libraries.history import LibraryHistory
from bot.runner.libraries.siblings import Sibling, drop_pinned_libraries
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.libraries.unmerged import PinnedSibling, list_sibling_pins
from bot.runner.local_files.supply import withhold_secret_variables
from bot.runner.pins.goals import PinGoal, build_published_goal, gather_for_goals, list_chosen_targets
from bot.runner.pins.moving import MovedPins, PinCommandFailed, PinMover
from bot.runner.pins.source_check import check_library_sources
from bot.runner.testing.commit_tests import CommitTester
from bot.toolchains.table import get_toolchain
from bot.toolchains.toolchain import ProjectFiles

_LIBRARY_CHECKOUT_NAME = "pins"


@dataclass(frozen=True, slots=True)
class Combination:
    """A commit with its pins moved to what its libraries will be."""

    goals: Sequence[PinGoal]
    unreleased: Sequence[PinGoal]
    """Those of ``goals`` that lack a release."""
    move: MovedPins


@dataclass(slots=True)
class CombinationBuilder:
    """Builds one combination for ``head``, whose ``surroundings`` have stand-ins. It raises what ``PinMover`` does."""

    tester: CommitTester
    head: CheckoutTarget
    surroundings: Surroundings
    keeps_unreleased: bool
    """Whether the pins that lack a release stay. Otherwise they move to local builds."""
    needs_release: bool = field(default=False, init=False)
    """Whether a pin, also one of a library, has turned out to lack a release."""
    needs_move_by_hand: bool = field(default=False, init=False)
    """Whether a pin, also one of a library, has stayed although it was to move."""
    current_repository: str = field(default="", init=False)
    """The repository whose move has begun last, and so the one that a failure belongs to."""
    _libraries: dict[int, Sibling] = field(default_factory=dict, init=False)
    """Each library that was needed so far, with its own pins moved."""

    @property
    def needs_person(self) -> bool:
        return self.needs_release or self.needs_move_by_hand

    async def build(self, lock_patch: str) -> Combination:
        self._libraries.clear()  # An earlier try may have failed halfway.
        await self._check_sources()
        stood_in = [row.sibling.remote.id for row in self.surroundings.unmerged_libraries]
        return await self._move_pins(self.head, stood_in, lock_patch)

    async def _check_sources(self) -> None:
        """Raise PinCommandFailed if a pin that is to move would bring a namesake along."""
        unmerged_libraries = self.surroundings.unmerged_libraries
        failure = await check_library_sources(self.tester, self.head, self.surroundings, unmerged_libraries)
        if failure and self.keeps_unreleased:
            moving = [
                row
                for row in unmerged_libraries
                if not await _lacks_release(await self._choose_goal(row, unmerged_libraries))
            ]
            failure = await check_library_sources(self.tester, self.head, self.surroundings, moving)
        if failure:
            self.current_repository = self.head.base.repository
            raise PinCommandFailed(failure.label, failure.printed)

    async def _move_pins(self, head: CheckoutTarget, stood_in: Sequence[int], lock_patch: str = "") -> Combination:
        parts = self.tester.parts
        base = head.base
        others = [sibling for sibling in self.surroundings.siblings if sibling.remote.id != base.remote.id]
        libraries = [await self._prepare_library(sibling) for sibling in others if sibling.remote.id in stood_in]
        files = await read_project_files(parts.workspaces.get_clone(base.remote).git, head.commit)
        pinned = await list_sibling_pins(parts.profile, base.repository, files, libraries)
        goals = [await self._choose_goal(row, pinned) for row in pinned]
        unreleased = [goal for goal in goals if await _lacks_release(goal)]
        due = [goal for goal in goals if not (self.keeps_unreleased and goal in unreleased)]

        built = {goal.pinned.sibling.remote.id: goal.pinned.sibling for goal in due if not goal.target}
        siblings = drop_pinned_libraries(others, {*stood_in} - built.keys(), parts.profile, base.repository)
        siblings = [built.get(sibling.remote.id, sibling) for sibling in siblings]
        surroundings = await gather_for_goals(parts, self.head.base.repository, head, siblings, due)
        targets = ", ".join(f"{goal.pin.package} to {goal.target[:12] or 'a local build'}" for goal in due)
        add_to_log(self.tester.log, f"=== the trial moves in {base.repository}: {targets or 'nothing'}")
        # The lock file of a library would name local builds, which the checkouts of its users lack.
        mover = PinMover(self.tester, head, surroundings, lock_patch, only_edits=bool(built) and head != self.head)
        if mover.only_edits and self._is_set_up_by_dependents(base, files, due):
            mover = replace(mover, only_edits=False, commits_builds=True)
        self.current_repository = base.repository
        move = await mover.move_pins(due)
        self.needs_release |= bool(unreleased)
        self.needs_move_by_hand |= bool(move.unmovable)
        return Combination(goals, unreleased, move)

    def _is_set_up_by_dependents(self, library: BaseCommit, files: ProjectFiles, goals: Sequence[PinGoal]) -> bool:
        """Return whether an installer will clone ``library``, and look there for the local builds among ``goals``."""
        kinds = {
            row.pin.kind for row in self.surroundings.unmerged_libraries if row.sibling.remote.id == library.remote.id
        }
        toolchains = (get_toolchain(goal.pin.toolchain) for goal in goals if not goal.target)
        return PinKind.COMMIT in kinds and all(row and row.is_set_up_by_users(files) for row in toolchains)

    async def _prepare_library(self, sibling: Sibling) -> Sibling:
        """Return ``sibling`` with the moves that its own pull request will get before its merge."""
        remote = sibling.remote
        if remote.id in self._libraries:
            return self._libraries[remote.id]
        self._libraries[remote.id] = sibling  # This ends a cycle.
        if sibling.is_unmerged and sibling.unmerged_libraries:
            base = BaseCommit(sibling.repository, remote, remote.base_branch, sibling.commit)
            base = await withhold_secret_variables(self.tester.parts, base, siblings=self.surroundings.siblings)
            head = CheckoutTarget(_LIBRARY_CHECKOUT_NAME, base.branch, sibling.commit, base)
            combination = await self._move_pins(head, sibling.unmerged_libraries)
            self._libraries[remote.id] = await _add_commit(sibling, combination.move.commit)
        return self._libraries[remote.id]

    async def _choose_goal(self, pinned: PinnedSibling, others: Sequence[PinnedSibling]) -> PinGoal:
        sibling = pinned.sibling
        merged_pulls = () if sibling.is_unmerged else sibling.pull_numbers
        history = await LibraryHistory.fetch(self.tester.parts, sibling.repository, sibling.remote, merged_pulls)
        if sibling.is_off_base:  # No commit shows yet that its merge will go there.
            history = replace(history, branch=history.default_branch)
        if chosen := await list_chosen_targets(pinned, history, others):
            return build_published_goal(pinned, history, chosen[0])
        target = sibling.commit if pinned.pin.kind is PinKind.COMMIT else ""
        return PinGoal(pinned, history, target, is_published=target in history.refs.values())


async def _lacks_release(goal: PinGoal) -> bool:
    return not (goal.target or await goal.history.list_releases(goal.pin))


async def _add_commit(sibling: Sibling, scratch: str) -> Sibling:
    """Return ``sibling`` with the files of ``scratch``. The same files give the same id, so their builds are reused."""
    if scratch == sibling.commit:
        return sibling
    clone = sibling.clone
    time = (await clone.git("log", "-1", "--format=%cI", sibling.commit)).strip()
    identity = {"NAME": "ecos", "EMAIL": "ecos@localhost", "DATE": time}
    variables = {f"GIT_{role}_{key}": value for role in ("AUTHOR", "COMMITTER") for key, value in identity.items()}
    git = clone.git.in_folder(clone.path, **variables)
    commit = await git("commit-tree", "--no-gpg-sign", "-p", sibling.commit, "-m", "Move pins", f"{scratch}^{{tree}}")
    return replace(sibling, commit=commit.strip(), is_scratch_merge=True)

"""Moves all pins of a commit together, by running fixed commands in one fresh checkout."""

import asyncio
from collections.abc import Iterator, Mapping, Sequence
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from bot.basics.vocabulary import PinKind
from bot.runner.agents import supervise
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import add_to_log
from bot.runner.git.check import check_changes, describe_path_problems
from bot.runner.git.diff import read_diff
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.program import Git
from bot.runner.git.project_files import read_project_files
from bot.runner.git.workflows import find_guarded_changes
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.libraries.unmerged import fill_placeholders
from bot.runner.pins.goals import PinGoal
from bot.runner.pins.lock_patches import read_patched_locks
from bot.runner.testing.commit_tests import CommitTester
from bot.toolchains.project_command import ProjectCommand, list_root_commands
from bot.toolchains.table import TOOLCHAINS, find_pins, list_install_variables, names_new_registry
from bot.toolchains.toolchain import REFUSAL_EXIT_CODE, MoveRequest, PinMove, ProjectFiles


class PinCommandFailed(Exception):
    """A command has failed, and the log says why. ``command`` is empty if a bound of the project excludes a target."""

    def __init__(self, command: str, output: str = "", *, is_timed_out: bool = False) -> None:
        super().__init__(command)
        self.command = command
        self.output = output
        self.is_timed_out = is_timed_out


@dataclass(frozen=True, slots=True)
class MovedPins:
    """The result of a move."""

    commit: str
    """A scratch commit on top of the head, or the head itself if no file has changed."""
    surroundings: Surroundings
    """Those in which the set-up of ``commit`` finds the targets."""
    moved: Sequence[PinGoal] = ()
    unmovable: Sequence[PinGoal] = ()


@dataclass(frozen=True, slots=True)
class PinMover:
    """Moves pins on top of ``head``. Its methods raise PinCommandFailed, BuildFailed, Outage, OSError, CannotStart."""

    tester: CommitTester
    head: CheckoutTarget
    surroundings: Surroundings
    lock_patch: str = ""
    """The changes to lock files with which a test install has passed."""
    only_edits: bool = False
    """Whether to leave the lock files outdated, since only the project's users read the result."""
    commits_builds: bool = False
    """Whether the result must have the local builds among its files."""

    async def move_pins(self, goals: Sequence[PinGoal]) -> MovedPins:
        """Move the pins that can move. The log says why any other cannot."""
        due = [goal for goal in goals if not goal.needs_no_change]
        movable = [goal for goal in due if not self._log_refusal(self._find_refusal(goal))]
        unchanged = MovedPins(self.head.commit, self.surroundings, unmovable=due)
        if not movable:
            return unchanged
        # A library that another one brings along may enter the lock file, or be in the tried one with another commit.
        brought_along = [goal for goal in goals if goal.pin.is_indirect and goal.needs_no_change]
        result = await self._run_moves([*movable, *brought_along])
        if self._log_refusal(await self._check_commit(result)):
            return unchanged
        files = result.surroundings.files
        moved = [
            goal
            for goal in result.moved
            if goal in due
            if self.only_edits or not self._log_refusal(_check_arrival(goal, files))
        ]
        return replace(result, moved=moved, unmovable=[goal for goal in due if goal not in moved])

    @property
    def _git(self) -> Git:
        return self.tester.parts.workspaces.get_clone(self.head.base.remote).git

    def _log_refusal(self, reason: str) -> bool:
        """Log why a pin stays, and return whether there is a ``reason``."""
        if reason:
            add_to_log(self.tester.log, f"{self.head.base.repository}: {reason}")
        return bool(reason)

    def _find_refusal(self, goal: PinGoal) -> str:
        profile = self.tester.parts.profile
        commands = profile.pin_commands_for(self.head.base.repository)
        pin = goal.pin
        if pin.is_indirect and goal.target:
            return _explain_foreign_pin(goal)
        if commands == () or not (commands or pin.toolchain):
            return f"Move the pin of {pin.package} yourself, or give the profile {profile.name} a `pin`."
        if commands and not goal.target:
            return f"The profile's `pin` cannot be tried for {pin.package} before its release."
        ref = goal.history.resolve_ref(pin)
        if not (commands or goal.follows_merged_branch) and goal.history.is_lasting_branch(ref):
            return f"{pin.package} follows the branch {ref}. Bring the work there, and renew the lock file yourself."
        return ""

    async def _run_moves(self, goals: Sequence[PinGoal]) -> MovedPins:
        builds = [goal.pinned for goal in goals if not (goal.target or self.only_edits)]
        surroundings = replace(self.surroundings, local_builds=builds)
        async with self.tester.check_out(self.head, surroundings) as (checkout, launch_spec):
            tried_locks = await read_patched_locks(checkout, self.lock_patch)
            moves = [*self._prepare_moves(goals, launch_spec.workspace, tried_locks)]
            for move in moves:
                if self._log_refusal(move.conflict):
                    raise PinCommandFailed("", move.conflict)
                await asyncio.to_thread(checkout.write_manifests, move.edits)
                checkout.write_files({path: text.encode() for path, text in move.files.items()})
            for move in () if self.only_edits else moves:
                if not await self._run_commands(move, launch_spec):
                    return MovedPins(self.head.commit, self.surroundings)
            move_files = await asyncio.to_thread(checkout.read_move_files)
            commit = await checkout.commit_changes()
        refusals = {package: reason for move in moves for package, reason in move.refusals.items()}
        surroundings = replace(
            surroundings,
            files=await read_project_files(self._git, commit),
            move_variables={name: value for move in moves for name, value in move.variables.items()},
            move_files=move_files,
            move_tree=launch_spec.workspace if builds else None,
        )
        moved = [goal for goal in goals if not self._log_refusal(refusals.get(goal.pin.package, ""))]
        return MovedPins(commit, surroundings, moved)

    def _prepare_moves(self, goals: Sequence[PinGoal], tree: Path, tried_locks: Mapping[str, str]) -> Iterator[PinMove]:
        profile = self.tester.parts.profile
        repository = self.head.base.repository
        if own_commands := profile.pin_commands_for(repository):
            own_pins = [goal for goal in goals if not goal.pin.is_indirect]
            for goal in own_pins:
                values = {"package": goal.pin.package, "version": goal.target, "commit": goal.pinned.sibling.commit}
                yield PinMove(commands=fill_placeholders(own_commands, values))
            return
        setup = list_root_commands(profile.setup_commands_for(repository))
        for toolchain in TOOLCHAINS:
            if targets := [goal.describe_for_toolchain() for goal in goals if goal.pin.toolchain == toolchain.name]:
                request = MoveRequest(tree, self.surroundings.files, setup, targets, tried_locks, self.commits_builds)
                yield toolchain.prepare_moves(request)

    async def _run_commands(self, move: PinMove, launch_spec: LaunchSpec) -> bool:
        """Run the commands of ``move``, and return False if one of them leaves the pins to a person."""
        variables = list_install_variables(launch_spec.profile.setup_commands_for(launch_spec.repository))
        commands = tuple(ProjectCommand(words, variables=variables) for words in move.commands)
        launch_spec = replace(
            launch_spec, link=replace(launch_spec.link, variables={**launch_spec.link.variables, **move.variables})
        )
        ending = await supervise.run_commands(launch_spec, "the pin command", commands)
        if ending.exit_code == REFUSAL_EXIT_CODE:
            return False
        if ending.kind != "exited":
            raise PinCommandFailed(
                launch_spec.format_for_people(ending.command), ending.printed, is_timed_out=ending.kind == "limit"
            )
        return True

    async def _check_commit(self, result: MovedPins) -> str:
        """Return why the result must not be published, if there is a reason."""
        parts = self.tester.parts
        diff = await read_diff(self._git, self.head.commit, result.commit)
        problem = ""
        if names_new_registry(self.surroundings.files, result.surroundings.files):
            problem = (
                "it has written a registry into the lock file that was not there, such as your mirror. "
                "Add `--registry` with the lock file's registry to the install command of the profile's "
                "`setup`, or move the pin yourself."
            )
        elif await find_guarded_changes(self._git, result.commit, diff):
            problem = "it has changed a workflow or a local action"
        elif all(goal.is_published for goal in result.moved):  # Only a test install has others, with local addresses.
            await parts.find_public_words(self.head.base.repository, self._git, self.head.base.commit)
            rules = parts.build_publish_rules(self.head.base.repository)
            problems = await check_changes(self._git, {self.head.commit: diff}, {}, rules)
            problem = describe_path_problems(problems, rules.secrets)
        return problem and f"The result of the pin command is not published: {problem}"


def _check_arrival(goal: PinGoal, files: ProjectFiles) -> str:
    """Return why ``files`` lack the target of ``goal`` after its move, if they are known to."""
    pins = find_pins(files, goal.pinned.library) if goal.target else []
    versions = (pin.current for pin in pins if (pin.package, pin.kind) == (goal.pin.package, goal.pin.kind))
    if goal.pin.kind is PinKind.RELEASE:  # One of several packages may have another version than their tag.
        versions = (version for version in versions if version == goal.pin.current)
    return _explain_foreign_pin(goal) if any(version and not goal.is_target(version) for version in versions) else ""


def _explain_foreign_pin(goal: PinGoal) -> str:
    return f"Another package chooses the version of {goal.pin.package}. Move the pin in that package first."

"""Builds the commit that moves a pull request's pins, by running fixed commands in fresh checkouts."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import PurePath

from bot.features.runs.pin_arguments import PinTarget
from bot.runner.agents import supervise
from bot.runner.agents.log import add_to_log
from bot.runner.git.check import PublishRules, check_changes, describe_findings, is_workflow_file
from bot.runner.git.diff import read_diff
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.project_files import read_project_files
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.history import LibraryHistory
from bot.runner.libraries.siblings import Sibling
from bot.runner.libraries.stand_ins import fill_placeholders, find_pin_for_profile
from bot.runner.libraries.surroundings import gather_surroundings
from bot.runner.testing.commit_tests import CommitTester
from bot.toolchains.project_command import ProjectCommand, list_root_commands, place_in_root
from bot.toolchains.table import get_toolchain, names_new_registry
from bot.toolchains.toolchain import Library, MoveRequest, MoveTarget, Pin, PinMove, ProjectFiles


class PinCommandFailed(Exception):
    """A command has failed for a reason outside the pull request's work. The log says why.

    ``command`` is empty if ecos has none for the pin.
    """

    def __init__(self, command: str) -> None:
        super().__init__(command)
        self.command = command


@dataclass(frozen=True, slots=True)
class MergedLibrary:
    """A library that stood in, and that the pull request pins."""

    id: int
    remote: RemoteRepository
    history: LibraryHistory
    library: Library
    pin: Pin
    named_release: str
    """The version that a person has named, if any."""

    async def list_targets(self) -> list[str]:
        """List the versions or the commits to try, in order: the first two with the merged work, and the newest."""
        if self.named_release:
            return [self.named_release]
        targets = await self.history.list_targets(self.pin)
        return [*dict.fromkeys((*targets[:2], *targets[-1:]))]

    async def is_pin_outdated(self, pin: Pin) -> bool:
        if self.named_release:
            return pin.current != self.named_release
        return await self.history.lacks_merged_work(pin)


@dataclass(frozen=True, slots=True)
class PinMover:
    """Moves pins on top of ``head``. Its methods raise PinCommandFailed, Outage, OSError and CannotStart."""

    tester: CommitTester
    head: CheckoutTarget
    siblings: Sequence[Sibling]

    async def move_pins(self, targets: Sequence[tuple[MergedLibrary, str]]) -> tuple[str, list[PinTarget]]:
        """Move each library's pin to its target. Return a scratch commit with the result, and the pins that moved."""
        parts = self.tester.parts
        base = self.head.base
        commit = self.head.commit
        moved = []
        for library, target in targets:
            surroundings = await gather_surroundings(
                parts, base.repository, base.remote, commit, self.siblings, with_stand_ins=False
            )
            files = surroundings.files
            pin = find_pin_for_profile(parts.profile, base.repository, files, library.library)
            if pin is None or not await library.is_pin_outdated(pin):
                continue  # The new version of another library has brought it along.
            move = self._plan_move(files, pin, target, library.history.merged_commit)
            if move.refusal:
                add_to_log(self.tester.log, move.refusal)
                raise PinCommandFailed("")
            checkout = replace(self.head, commit=commit)
            async with self.tester.check_out(checkout, surroundings) as (fresh, job):
                await asyncio.to_thread(fresh.write_manifests, move.edits)
                ending = await supervise.run_commands(job, "the pin command", place_in_root(*move.commands))
                command = job.format_for_people(ending.command if move.commands else ProjectCommand(("git", "commit")))
                if ending.kind != "exited":
                    raise PinCommandFailed(command)
                commit = await fresh.commit_changes()
            await self._check_commit(files, commit, command)
            moved.append(PinTarget(pin.package, target))
        return commit, moved

    def _plan_move(self, files: ProjectFiles, pin: Pin, target: str, commit: str) -> PinMove:
        profile = self.tester.parts.profile
        own_commands = profile.pin_commands_for(self.head.base.repository)
        if own_commands:
            values = {"package": pin.package, "version": target, "commit": commit}
            return PinMove(commands=fill_placeholders(own_commands, values))
        toolchain = get_toolchain(pin.toolchain)
        assert toolchain is not None, "the job moves only pins for which there is a command"
        setup = list_root_commands(profile.setup_commands_for(self.head.base.repository))
        return toolchain.plan_moves(
            MoveRequest(PurePath(), files, setup, [MoveTarget(pin, Library("", files), target)])
        )

    async def _check_commit(self, before: ProjectFiles, commit: str, command: str) -> None:
        """Raise PinCommandFailed if ``command`` has written what must not be published."""
        parts = self.tester.parts
        git = parts.workspaces.get_clone(self.head.base.remote).git
        diff = await read_diff(git, self.head.commit, commit)
        rules = PublishRules(parts.gather_secrets(), parts.profile.allow)
        findings = await check_changes(git, {self.head.commit: diff}, {}, rules)
        problem = describe_findings(findings, rules.secrets)
        if any(map(is_workflow_file, diff)):
            problem = "it has changed a workflow"
        if names_new_registry(before, await read_project_files(git, commit)):
            problem = (
                "it has written a registry into the lock file that was not there, such as your mirror. "
                "Add `--registry` with the lock file's registry to the install command of the profile's "
                "`setup`, or set `pin: []` and move the pin yourself."
            )
        if problem:
            add_to_log(self.tester.log, f"The result of the pin command is not published: {problem}")
            raise PinCommandFailed(command)

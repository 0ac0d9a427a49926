"""Tries the moves of a pull request's pins with the real installer, before anything is merged. Nothing is pushed.

Each test install repeats the moves of its libraries, so it needs nothing that an earlier job left on one machine.
"""

import re
from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass

from bot.record.pins import PinTestInstall
from bot.runner.agents.log import add_to_log
from bot.runner.libraries.builds import BuildFailed
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.pins.combination import Combination, CombinationBuilder
from bot.runner.pins.lock_patches import build_lock_patch
from bot.runner.pins.moving import PinCommandFailed
from bot.runner.pins.side_effects import describe_test_install
from bot.runner.testing.baselines import Baseline
from bot.runner.testing.comparison import NewFailure, compare_runs
from bot.runner.testing.judging import CommitJudge
from bot.runner.testing.wording import describe_new_failures
from bot.runner_api.pins import LockPatches
from bot.toolchains.refusals import explain_refusal

_OUTAGE_PATTERN = re.compile(
    r"\b(?:ECONNREFUSED|ECONNRESET|ENOTFOUND|ETIMEDOUT|EAI_AGAIN|ENOSPC|dial tcp"
    r"|(?:WinError|os error) (?:100[56]\d|1100[1-4])"  # Windows words its network's errors in the user's language.
    r"|(?:code E|ERR_PNPM_FETCH_)(?:5\d\d|40[137]|429))\b"
    r"|(?i:connection (?:refused|reset|timed out)|operation timed out|read timed out|i/o timeout|no space left"
    r"|could(?:n't| not) (?:resolve host|connect)|name resolution|no such host|dns error|error sending request"
    r"|network is unreachable|failed to establish a new connection|too many 5\d\d error|returned error: 5\d\d"
    r"|internal server error|bad gateway|service unavailable|gateway time-?out|too many requests"
    r"|401 unauthorized|403 forbidden|certificate verify failed|self.signed cert|unable to (?:get|verify) .{0,20}cert)"
)


class PinTestInstallFailed(Exception):
    """The moved pins cannot be installed, or fail the tests. ``names`` are the failed commands or tests."""

    def __init__(self, names: list[str], evidence: str, *, may_be_outage: bool = False) -> None:
        super().__init__(evidence)
        self.names = names
        self.evidence = evidence
        self.may_be_outage = may_be_outage


class PinTestInstallInterrupted(Exception):
    """A command of the test install has failed for a reason that no change of the work would fix."""


def is_outage(output: str) -> bool:
    """Return whether an installer's ``output`` is known to blame its network, its sign-in or the disk.

    An outage in other words is found by trying.
    """
    return _OUTAGE_PATTERN.search(output) is not None


@dataclass(frozen=True, slots=True)
class PinTestInstallRun:
    """One test install of new pins.

    Its methods raise PinTestInstallFailed, PinTestInstallInterrupted, Outage, OSError and CannotStart.
    """

    judge: CommitJudge
    """The judge that has accepted the work, merged into its base, with stand-ins. The pins move on that commit."""
    earlier: LockPatches = LockPatches()
    """Those of the last test install, so that a new one shows the same packages if it can."""
    keeps_pins: bool = False
    """Whether a person has asked to merge without the pins that need them."""
    awaits_pins: bool = False
    """Whether a person has asked to wait for them. What would change without them must not stop that merge."""

    async def run(self) -> tuple[PinTestInstall, LockPatches]:
        """Try it with all pins moved. If some need a person, also try it with those as they are."""
        builder = self._make_builder(keeps_unreleased=False)
        try:
            moved = await self._try_combination(builder, self.earlier.all_moved)
        except PinTestInstallFailed:
            # A library that has kept its own pin by now may exclude the new version.
            kept = await self._try_old_pins() if self.keeps_pins else None
            if kept is None:
                raise
            moved = kept
        else:
            kept = await self._try_old_pins() if builder.needs_person else None
        test_install = await describe_test_install(
            self.judge.tester.parts, builder.head, moved, None if self.awaits_pins else kept
        )
        if kept or builder.needs_person:
            test_install = replace(test_install, do_old_pins_pass=kept is not None)
        return test_install, LockPatches(await self._build_patch(moved), await self._build_patch(kept) if kept else "")

    async def try_all_moves(self) -> None:
        await self._try_combination(self._make_builder(keeps_unreleased=False), "")

    async def _try_old_pins(self) -> Combination | None:
        add_to_log(self.judge.tester.log, "=== once more with the old pins that need a person. This may fail.")
        try:
            return await self._try_combination(self._make_builder(keeps_unreleased=True), self.earlier.some_kept)
        except PinTestInstallFailed:
            return None

    def _make_builder(self, *, keeps_unreleased: bool) -> CombinationBuilder:
        judge = self.judge
        return CombinationBuilder(judge.tester, judge.target, judge.surroundings, keeps_unreleased)

    async def _try_combination(self, builder: CombinationBuilder, lock_patch: str) -> Combination:
        """Build and test it. A failed command counts only if it fails both before and after the old pins work."""
        try:
            return await self._build_and_test(builder, lock_patch)
        except PinTestInstallFailed as failure:
            if not failure.may_be_outage:
                raise
            if await self._fails_with_old_pins():
                raise PinTestInstallInterrupted(
                    f"`{failure.names[0]}` fails, and the old pins fail too if their packages must be downloaded"
                ) from None
        add_to_log(self.judge.tester.log, "=== the new pins once more, in case an outage has ended meanwhile")
        return await self._build_and_test(builder, lock_patch)

    async def _build_and_test(self, builder: CombinationBuilder, lock_patch: str) -> Combination:
        try:
            combination = await builder.build(lock_patch)
            move = combination.move
            # With a pin that could not move, a failure would say nothing against the work.
            if builder.keeps_unreleased or not builder.needs_move_by_hand:
                await self._test(move.commit, move.surroundings)
        except PinCommandFailed as failure:
            if failure.is_timed_out:
                raise PinTestInstallInterrupted(f"`{failure.command}` has run out of time") from None
            if builder.current_repository != builder.head.base.repository and not builder.keeps_unreleased:
                raise PinTestInstallInterrupted(
                    f"the pins of {builder.current_repository} must be repaired first"
                ) from None
            raise self._blame_command(failure.command, failure.output) from None
        except BuildFailed as error:
            raise self._blame_command(error.failure.label, error.failure.printed) from None
        return combination

    async def _test(self, commit: str, surroundings: Surroundings) -> None:
        judge = self.judge
        judgement = await replace(
            judge,
            target=replace(judge.target, commit=commit),
            surroundings=surroundings,
            is_merge=False,  # If the base has failures, it has just run.
            other_baselines=(*judge.other_baselines, self._prepare_work_with_unmerged_libraries),
        ).judge()
        if failure := judgement.run.set_up_failure:
            raise self._blame_command(failure.label, failure.printed)
        if new_failures := judgement.comparison.new_failures:
            raise PinTestInstallFailed(
                judgement.name_new_failures(),
                describe_new_failures(new_failures),
                may_be_outage=_names_no_test(new_failures),
            )

    async def _prepare_work_with_unmerged_libraries(self) -> Baseline:
        judge = self.judge
        return Baseline(judge.tester, judge.target, judge.surroundings, "the work with unmerged libraries")

    def _blame_command(self, command: str, output: str) -> Exception:
        """Return the error for a failed ``command``, which says whether a change of the work could fix that."""
        if refusal := explain_refusal(output):
            return PinTestInstallInterrupted(f"`{command}` fails, since {refusal}")
        if is_outage(output) or self.judge.surroundings.find_unreadable_dependency(output):
            return PinTestInstallInterrupted(f"`{command}` cannot get its packages now")
        if not command:
            return PinTestInstallFailed([], output)
        return PinTestInstallFailed([command], f"$ {command}\n{output}", may_be_outage=True)

    async def _fails_with_old_pins(self) -> bool:
        """Return whether what has passed with unmerged libraries fails now. That shows an outage in any words.

        It runs without caches, since these have all that the old pins need, and would hide a registry that is down.
        """
        work = await self._prepare_work_with_unmerged_libraries()
        add_to_log(work.tester.log, "=== the old pins once more, without caches, to see whether the installer works")
        run = await replace(work.tester, with_caches=False).run(work.target, work.surroundings)
        if not run.failed_commands:
            return run.set_up_failure is not None
        return _names_no_test(compare_runs(await work.run(not_before=0), run).new_failures)

    async def _build_patch(self, combination: Combination) -> str:
        parts = self.judge.tester.parts
        git = parts.workspaces.get_clone(self.judge.target.base.remote).git
        patch = await build_lock_patch(git, self.judge.target.commit, combination.move.commit)
        secrets = parts.gather_secrets(repository=self.judge.target.base.repository)
        return patch if secrets.mask(patch) == patch else ""


def _names_no_test(failures: Sequence[NewFailure]) -> bool:
    """Return whether there are only failures without a test's name, as when a test command cannot get a package."""
    return bool(failures) and not any(failure.tests for failure in failures)

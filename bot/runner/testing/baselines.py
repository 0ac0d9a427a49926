"""Tests the commits that work is compared with, above all its base. All issues on one base share its result."""

import time
from collections.abc import Mapping, Sequence
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from bot.runner.agents.log import add_to_log
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.libraries.siblings import Sibling, SiblingFetcher
from bot.runner.libraries.surroundings import Surroundings, gather_surroundings
from bot.runner.local_files.supply import supply_local_files
from bot.runner.parts import RunnerParts
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.memory import RESULT_LIFETIME_SECONDS, SettledFailures
from bot.runner.testing.results import SuiteRun
from bot.runner.testing.second_try import fails_as_before
from bot.toolchains.new_projects import is_for_new_project
from bot.toolchains.toolchain import ProjectFiles


@dataclass(frozen=True, slots=True)
class Baseline:
    """A commit in its surroundings, against whose tests other runs are held.

    Its methods raise Outage, OSError and CannotStart.
    """

    tester: CommitTester
    target: CheckoutTarget
    surroundings: Surroundings
    description: str
    """The words for the log that say what this commit is."""
    has_former_siblings: bool = False
    """Whether it is to show what the siblings have broken since, so that it shares no failure with another base."""

    async def run(self, not_before: float) -> SuiteRun:
        """Return the result of a run that began at ``not_before`` or later.

        Each failure in it has happened twice, unless a program is missing.
        """
        tester = self.tester
        target = self.target
        memory = tester.open_memory(target)
        clone = tester.parts.workspaces.get_clone(target.base.remote)
        # Whoever comes second waits here, and then finds the result.
        async with tester.parts.workspaces.git.take_lock(clone.folder / f"{target.name}-result.lock"):
            known = await tester.recall(target, self.surroundings)
            if known and known.is_confirmed and known.is_newer_than(not_before):
                add_to_log(tester.log, f"=== {self.description}: the result is known")
                return known.run
            add_to_log(tester.log, f"=== {self.description}")
            earlier = await memory.recall(self.surroundings)
            start = await memory.note_start()
            settled = SettledFailures()
            if not self.has_former_siblings:
                settled = await tester.recall_settled_failures(target, self.surroundings)
            run = await tester.run(target, self.surroundings, settled.failures)
            if not (earlier and fails_as_before(earlier.run, run)):
                run = await tester.try_again(target, self.surroundings, run)
            await memory.remember(self.surroundings, run, start)
            # A failure that was only taken over must not seem to have just happened.
            if target.commit == target.base.commit and not (settled.failures or self.has_former_siblings):
                await memory.remember_base(self.surroundings, run, start)
            return run

    async def run_for_work(self, work_files: ProjectFiles, not_before: float) -> SuiteRun:
        """Return the result of :meth:`run` without the commands that fail only since the work brings their project."""
        files = self.surroundings.files
        run = await self.run(not_before)
        failure = run.set_up_failure
        skipped = self.tester.skipped_set_up
        if failure and not failure.is_link and is_for_new_project(failure.command, files, work_files):
            tester = replace(self.tester, skipped_set_up=(*skipped, failure.command))
            return await replace(self, tester=tester).run_for_work(work_files, not_before)
        commands = tuple(
            result
            for result in run.commands
            if result.has_passed or result.checks_something or not is_for_new_project(result.command, files, work_files)
        )
        return replace(run, commands=commands)


async def prepare_base(
    parts: RunnerParts,
    base: BaseCommit,
    log: Path,
    *,
    with_tests: bool = True,
    siblings: Sequence[Sibling] | None = None,
    is_asked: bool = False,
) -> Baseline:
    """Gather the surroundings in which ``base`` is tested. Without ``siblings``, fetch the newest. Raises Outage."""
    if siblings is None:
        fetcher = SiblingFetcher(parts, base.repository, is_quiet=True)
        siblings = await fetcher.fetch(base.issues, only_merged=not base.with_unmerged_libraries)
    if (
        base.with_unmerged_libraries and not base.local_files.withheld_names
    ):  # The siblings may have other commits by now.
        base = await supply_local_files(parts, base, siblings=siblings)
    surroundings = await gather_surroundings(
        parts, base.repository, base.remote, base.commit, siblings, with_unmerged_libraries=base.with_unmerged_libraries
    )
    files = parts.folder.get_base_branch_files(base.repository)
    tester = CommitTester(parts, files, log, with_tests=with_tests, is_asked=is_asked)
    description = f"{base.branch} at {base.commit[:12]}, without the agent's changes"
    return Baseline(tester, _build_target(base), surroundings, description)


async def prepare_base_before_plan(
    parts: RunnerParts, base: BaseCommit, log: Path, commits_before_plan: Mapping[int, str]
) -> Baseline | None:
    """Return ``base`` beside its siblings as they were before a plan, if the plan was merged into one of them.

    What the plan's libraries have broken is no excuse for the rest of it. ``commits_before_plan`` has the commit that
    the plan was merged into, by the id of each repository. The base itself stays, since people add to it too.
    """
    if not commits_before_plan.keys() - {base.remote.id}:
        return None

    async def go_back(sibling: Sibling) -> Sibling:
        if sibling.remote.id not in commits_before_plan:
            return sibling
        git = parts.workspaces.get_clone(sibling.remote).git
        # A forced push may have removed that commit.
        commit = await git("rev-list", "--ignore-missing", "-1", commits_before_plan[sibling.remote.id])
        return replace(sibling, commit=commit.strip() or sibling.commit)

    newest = await SiblingFetcher(parts, base.repository, is_quiet=True).fetch(base.issues, only_merged=True)
    baseline = await prepare_base(parts, base, log, siblings=[await go_back(sibling) for sibling in newest])
    description = f"{base.branch} once more, with the other checkouts as they were before the plan"
    return replace(baseline, description=description, has_former_siblings=True)


async def run_suite_on_base(parts: RunnerParts, base: BaseCommit, log: Path, *, with_tests: bool) -> SuiteRun:
    """Run the set-up on ``base`` now, and the tests if ``with_tests``. Raises Outage, OSError and CannotStart."""
    now = time.time()
    baseline = await prepare_base(parts, base, log, with_tests=with_tests, is_asked=True)
    return await baseline.run(not_before=now)


async def recall_base(tester: CommitTester, base: BaseCommit) -> SuiteRun | None:
    """Return the last result of ``base`` with any siblings, if it is recent. It may inform, but must not decide."""
    known = await tester.open_memory(_build_target(base)).recall_last()
    return known.run if known and known.is_recent else None


async def try_proposals_on_base(tester: CommitTester, base: BaseCommit) -> None:
    """Test ``base`` if a proposal has never worked and no recent base shows why, since that may spare the work its run.

    Raises Outage, OSError and CannotStart.
    """
    profile = tester.parts.profile
    commands = (*profile.setup_commands_for(base.repository), *profile.test_commands_for(base.repository))
    has_proposals = any(profile.is_unproven(base.repository, command) for command in commands)
    if has_proposals and not await tester.open_memory(_build_target(base)).recall_last_base():
        baseline = await prepare_base(tester.parts, base, tester.log)
        await baseline.run(not_before=time.time() - RESULT_LIFETIME_SECONDS)


def _build_target(base: BaseCommit) -> CheckoutTarget:
    return CheckoutTarget("base", base.branch, base.commit, base)

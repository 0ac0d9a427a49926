"""Tests a commit, and makes the further runs that tell whether a failure is new."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Sequence
from copy import replace
from dataclasses import dataclass
from functools import partial

from bot.record.proof import MAX_COMMAND_CHARS, MAX_PROOF_ROWS, BaseComparison
from bot.runner.agents.log import add_to_log
from bot.runner.git.diff import read_diff
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.testing.baselines import Baseline, prepare_base
from bot.runner.testing.changed_files import are_only_documents
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.comparison import Comparison, compare_runs
from bot.runner.testing.env_examples import list_unlisted_env_files
from bot.runner.testing.memory import RESULT_LIFETIME_SECONDS
from bot.runner.testing.results import SuiteRun
from bot.runner.testing.wording import summarize_comparison
from bot.runner_api.pins import MAX_UNCHECKED_COMMANDS, PassedTests

BaselineSource = Callable[[], Awaitable[Baseline | None]]
"""Prepares a baseline once it is needed, or gives ``None`` if there is none."""


@dataclass(frozen=True, slots=True)
class Judgement:
    """A run of a commit, and how it differs from its base's."""

    run: SuiteRun
    comparison: Comparison = Comparison()
    """It is empty if all has passed, or if the set-up has failed."""
    base_run: SuiteRun | None = None
    withheld_files: tuple[str, ...] = ()
    """The local files and the variables that both runs had to do without."""
    unlisted_env_files: tuple[str, ...] = ()
    """The files such as ``.env`` that the failing commands may need, and that no run gets."""
    needs_no_tests: bool = False
    """Whether only documents differ from the base, and only proposals that have never worked checked nothing."""

    @property
    def is_acceptable(self) -> bool:
        """Whether the set-up works, and no failure is new."""
        return not self.run.set_up_failure and self.comparison.is_acceptable

    @property
    def has_old_failures(self) -> bool:
        return bool(self.run.failed_commands)

    @property
    def unchecked_commands(self) -> tuple[str, ...]:
        """The commands that have checked nothing, as the bot is told of them."""
        labels = [run.label for run in self.comparison.unchecked]
        if self.withheld_files:  # What fails on the base without them may well pass with them.
            labels = [f"{run.label} (without {', '.join(self.withheld_files)})" for run in self.run.failed_commands]
        return tuple(label[:MAX_COMMAND_CHARS] for label in labels[:MAX_UNCHECKED_COMMANDS])

    @property
    def merge_gaps(self) -> tuple[str, ...]:
        """The unchecked commands of which a merge must warn."""
        return () if self.needs_no_tests else self.unchecked_commands

    @property
    def has_only_unproven_gaps(self) -> bool:
        """Whether all that has checked nothing is a proposal that has never worked."""
        unchecked = self.comparison.unchecked
        return bool(unchecked) and all(run.is_unproven for run in unchecked) and not self.run.lacks_links

    def name_new_failures(self) -> list[str]:
        """List the tests that newly fail, and the failed commands that name none."""
        if self.run.set_up_failure:
            return [self.run.set_up_failure.label]
        names: list[str] = []
        for failure in self.comparison.new_failures:
            names += [*map(failure.run.name_test, failure.tests)] or [failure.run.label]
        return names

    def summarize_for_review(self, start: SuiteRun | None) -> BaseComparison | None:
        """Return the bounded part that people see. ``start`` is the run before the work, if known."""
        old_failures = self.comparison.old_failures
        fixed = compare_runs(start, self.run).mended if start else ()
        summary = BaseComparison(
            old_failures=old_failures[:MAX_PROOF_ROWS],
            old_failure_count=len(old_failures),
            mended=fixed[:MAX_PROOF_ROWS],
            mended_count=len(fixed),
            unsteady=self.run.unsteady[:MAX_PROOF_ROWS],
            unchecked_commands=self.unchecked_commands,
            failed_commands=tuple(run.label for run in self.run.failed_commands[:MAX_PROOF_ROWS]),
            idle_commands=tuple(run.label for run in self.comparison.idle[:MAX_PROOF_ROWS]),
            has_only_unproven_gaps=self.has_only_unproven_gaps,
            missing_programs=self.run.missing_programs[:MAX_PROOF_ROWS],
            lacks_library=any(run.misses_stand_ins for run in self.comparison.idle),
            withheld_files=self.withheld_files[:MAX_PROOF_ROWS],
            unlisted_env_files=self.unlisted_env_files[:MAX_PROOF_ROWS],
        )
        return None if summary == BaseComparison() else summary

    def describe_pass(
        self, surroundings: Surroundings, commit: str, base: str, *, only_in_workspace: bool = False
    ) -> PassedTests:
        """Return this acceptable result as the bot stores it."""
        return PassedTests(
            commit=commit,
            base=base,
            siblings=surroundings.list_sibling_commits(),
            only_in_workspace=only_in_workspace,
            has_old_failures=self.has_old_failures,
            unchecked_commands=self.merge_gaps,
            commands_digest=surroundings.commands_digest,
            has_wrapper=surroundings.has_wrapper,
        )


@dataclass(frozen=True, slots=True)
class CommitJudge:
    """Judges the commit ``target``. A commit that passes costs one run, and its base is not tested."""

    tester: CommitTester
    target: CheckoutTarget
    surroundings: Surroundings
    must_pass: bool = False
    """Whether no failure of the base is an excuse."""
    is_merge: bool = False
    """Whether only a new run of the base is an excuse, and not a remembered one."""
    other_baselines: Sequence[BaselineSource] = ()
    """The commits on which something may pass that fails on the base. That must still pass too."""

    async def judge(self) -> Judgement:
        """Test the commit. Raises Outage, OSError and CannotStart."""
        base = self.target.base
        judgement = replace(await self._judge(), withheld_files=base.local_files.withheld_names)
        fails_on_base = judgement.comparison.old_failures or judgement.comparison.unchecked
        if not fails_on_base or judgement.withheld_files or judgement.run.missing_programs:
            return judgement
        return replace(judgement, unlisted_env_files=tuple(await list_unlisted_env_files(self.tester.parts, base)))

    async def _judge(self) -> Judgement:
        memory = self.tester.open_memory(self.target)
        began = time.time()
        try_again = partial(self.tester.try_again, self.target, self.surroundings)
        first = await self.tester.run_unless_known(self.target, self.surroundings)
        run = first.run
        if run.has_passed:
            return Judgement(run)
        if run.set_up_failure:
            run = await try_again(run)
        judgement = await self._compare(run, not_before=began if self.is_merge else began - RESULT_LIFETIME_SECONDS)
        if not judgement.comparison.is_acceptable:
            # Nobody is blamed for a failure that happens only once, or on the word of an old run of the base.
            is_blamed_for_lack = any(failure.run.missing_program for failure in judgement.comparison.new_failures)
            if is_blamed_for_lack and not first.is_newer_than(began):  # The base may have found the program since.
                run = await self.tester.run(self.target, self.surroundings)
            run = await try_again(run)
            if not first.is_newer_than(began):  # A person may have fixed the machine since, which is not flaky.
                run = replace(run, unsteady=first.run.unsteady)
            judgement = await self._compare(run, not_before=began, last_base_run=judgement.base_run)
        await memory.remember(self.surroundings, judgement.run, first.start)
        if summary := summarize_comparison(judgement.comparison, judgement.run):
            add_to_log(self.tester.log, summary)
        return replace(judgement, needs_no_tests=judgement.has_only_unproven_gaps and await self._has_only_documents())

    async def _has_only_documents(self) -> bool:
        """Return whether the commit differs from its base in documents alone. An unmerged library brings other code."""
        base = self.target.base
        changes = await read_diff(
            self.tester.parts.workspaces.get_clone(base.remote).git, base.commit, self.target.commit
        )
        return not self.surroundings.unmerged_libraries and await asyncio.to_thread(
            are_only_documents, changes.values()
        )

    async def _compare(self, run: SuiteRun, not_before: float, last_base_run: SuiteRun | None = None) -> Judgement:
        if not run.failed_commands:
            return Judgement(run)
        if self.must_pass:
            unproven_set_up = SuiteRun(tuple(command for command in run.commands if command.is_set_up))
            return Judgement(run, compare_runs(unproven_set_up, run))
        files = self.surroundings.files
        settled = await self.tester.recall_settled_failures(self.target, self.surroundings)
        if settled.cover(run):
            base_run = settled.base_run
            not_before = time.time() - RESULT_LIFETIME_SECONDS  # Time alone fixes no such failure.
        elif last_base_run and any(command.is_timed_out for command in last_base_run.commands):
            base_run = last_base_run  # A time-out is never remembered, so this one has just happened twice.
        else:
            base = await prepare_base(self.tester.parts, self.target.base, self.tester.log)
            base_run = await base.run_for_work(files, not_before)
        comparison = compare_runs(base_run, run)
        if all(command.is_skipped for command in run.failed_commands):  # They have passed on no baseline.
            return Judgement(run, comparison, base_run)
        for prepare_baseline in self.other_baselines:
            if not comparison.new_failures and (baseline := await prepare_baseline()):
                new_failures = compare_runs(await baseline.run_for_work(files, not_before), run).new_failures
                comparison = replace(comparison, new_failures=new_failures)
        return Judgement(run, comparison, base_run)

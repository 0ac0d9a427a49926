"""Runs a profile's set-up and tests on a base branch, without an agent's changes."""

from collections.abc import Sequence
from pathlib import Path

from bot.features.runs.pin_arguments import MAX_COMMAND_CHARS, FailedCommand
from bot.runner.agents.log import add_to_log
from bot.runner.commit_tests import CommandFailure, CommitTester, SuiteRun
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.libraries.siblings import Sibling, SiblingFetcher
from bot.runner.libraries.surroundings import Surroundings, gather_surroundings
from bot.runner.parts import RunnerParts


async def run_checks_on_base(
    parts: RunnerParts, base: BaseCommit, log: Path, *, with_tests: bool, siblings: Sequence[Sibling] | None = None
) -> CommandFailure | None:
    """Return the failure of :func:`run_suite_on_base`, or ``None`` if it passes."""
    run = await run_suite_on_base(parts, base, log, with_tests=with_tests, siblings=siblings)
    return run.failure


async def run_suite_on_base(
    parts: RunnerParts, base: BaseCommit, log: Path, *, with_tests: bool, siblings: Sequence[Sibling] | None = None
) -> SuiteRun:
    """Run the set-up on ``base``, and the tests if ``with_tests``.

    An earlier pass does not count, since the question is whether the base works now. Raises Outage, OSError and
    CannotStart. Without ``siblings``, it fetches the newest.
    """
    surroundings = await gather_base_surroundings(parts, base, siblings)
    add_to_log(log, f"=== {base.branch} at {base.commit[:12]}, without the agent's changes")
    tester = CommitTester(parts, parts.folder.get_base_branch_files(base.repository), log)
    target = CheckoutTarget("base", base.branch, base.commit, base)
    return await tester.run(target, surroundings, with_tests=with_tests)


async def gather_base_surroundings(
    parts: RunnerParts, base: BaseCommit, siblings: Sequence[Sibling] | None = None
) -> Surroundings:
    """Gather the surroundings in which ``base`` is tested. Without ``siblings``, it fetches the newest."""
    if siblings is None:
        fetcher = SiblingFetcher(parts, base.repository, is_quiet=True)
        siblings = await fetcher.fetch(base.issues, only_merged=not base.with_stand_ins)
    return await gather_surroundings(
        parts, base.repository, base.remote, base.commit, siblings, with_stand_ins=base.with_stand_ins
    )


def describe_failed_command(failure: CommandFailure) -> FailedCommand:
    """Return what the bot is told of a command that fails for a reason outside the work."""
    command = failure.job.format_for_people(failure.ending.command)
    return FailedCommand(command[:MAX_COMMAND_CHARS], failure.unreadable[:200])


def explain_fault(failure: CommandFailure) -> str:
    """Return the words for the terminal that say how a command has failed, and name it."""
    failed = describe_failed_command(failure)
    cause = f", since it has no access to {failed.unreadable}" if failed.unreadable else ""
    return f"{failure.ending.detail} (`{failed.command}`{cause})"

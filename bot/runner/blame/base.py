"""Runs a profile's set-up and tests on a base branch, without an agent's changes."""

from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from bot.runner.agents import launch, supervise
from bot.runner.agents.log import add_to_log
from bot.runner.blame.failure_comparison import FailureSignature, build_failure_signature
from bot.runner.git.base_copy import BaseCommit, check_out_base
from bot.runner.parts import RunnerParts
from bot.runner.siblings import SiblingFetcher


@dataclass(frozen=True, slots=True)
class BaseFailure:
    """How a base branch failed without an agent's changes: in its set-up or in its tests."""

    stage: Literal["setup-failed", "base-failed"]
    failure: FailureSignature


async def run_checks_on_base(
    parts: RunnerParts, base: BaseCommit, log: Path, *, with_tests: bool
) -> BaseFailure | None:
    """Run the set-up on ``base``, and the tests if ``with_tests``. Return the failure, or ``None`` if it passes.

    Raises Outage, OSError and CannotStart.
    """
    copies = await SiblingFetcher(parts, base.repository, for_base=True).fetch(base.issues)
    async with check_out_base(parts.workspaces, base, copies) as room:
        job = launch.LaunchJob(
            parts.profile,
            base.repository,
            workspace=room.tree,
            clone=parts.workspaces.get_clone(base.remote).path / "objects",
            folder=parts.folder.get_base_branch_files(base.repository).scratch,
            log=log,
            environment=parts.environment,
            tokens=(parts.pulls.token(),),
            siblings=room.list_copies(),
        )
        add_to_log(log, f"=== {base.branch} at {base.commit[:12]}, without the agent's changes")
        ending = await supervise.run_setup(job)
        if ending.kind != "exited":
            return BaseFailure("setup-failed", build_failure_signature(ending, job))
        if with_tests and (ending := await supervise.run_tests(job)).kind != "exited":
            return BaseFailure("base-failed", build_failure_signature(ending, job))
    return None

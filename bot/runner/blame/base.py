"""Runs a profile's set-up and tests on a base branch, without an agent's changes."""

from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from bot.runner.agents import launch, supervise
from bot.runner.agents.log import add_to_log
from bot.runner.blame.likeness import Failure, describe_failure
from bot.runner.git.base_copy import Base, check_out_base
from bot.runner.parts import Parts
from bot.runner.siblings import Siblings


@dataclass(frozen=True, slots=True)
class BaseFailure:
    stage: Literal["setup-failed", "base-failed"]
    failure: Failure


async def try_base(parts: Parts, base: Base, log: Path, *, with_tests: bool) -> BaseFailure | None:
    """Return how ``base`` fails; ``None`` if it passes. Raises Outage, OSError and CannotStart."""
    copies = await Siblings(parts, base.repository, for_base=True).fetch(base.issues)
    async with check_out_base(parts.workspaces, base, copies) as room:
        job = launch.Job(
            parts.profile,
            base.repository,
            workspace=room.tree,
            clone=parts.workspaces.get_clone(base.remote).path / "objects",
            folder=parts.folder.base(base.repository).scratch,
            log=log,
            environment=parts.environment,
            tokens=(parts.pulls.token(),),
            siblings=room.list_copies(),
        )
        add_to_log(log, f"=== {base.branch} at {base.commit[:12]}, without the agent's changes")
        ended = await supervise.run_setup(job)
        if ended.kind != "exited":
            return BaseFailure("setup-failed", describe_failure(ended, job))
        if with_tests and (ended := await supervise.run_tests(job)).kind != "exited":
            return BaseFailure("base-failed", describe_failure(ended, job))
    return None

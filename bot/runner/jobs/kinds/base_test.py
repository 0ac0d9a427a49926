"""Tests a base branch for a preflight, or looks whether the cause of a known problem may have gone."""

import asyncio
from copy import replace
from dataclasses import dataclass

from bot.basics.errors import EcosError
from bot.runner.github.remote import RemoteRepository
from bot.runner.jobs.session import JobSession
from bot.runner.profiles.recorded import load_local_profile
from bot.runner.testing.base_results import digest_conditions, fetch_base_tip, has_base_commands, run_base_test
from bot.runner_api.jobs import MACHINE_PROFILE
from bot.runner_api.preflight.jobs import BaseState, BaseTestResult
from bot.runner_api.preflight.report import BaseTest


@dataclass(slots=True)
class _LastPoll:
    remote: RemoteRepository | None = None


async def run_job(session: JobSession) -> None:
    """Run the test if it is due, or if its commit, its profile or an installed program has changed. Raises Outage."""
    known = session.read_input(BaseState)
    parts = session.parts
    repository = known.test.repository
    try:
        if parts.profile.name == MACHINE_PROFILE:
            # Nothing runs with a profile that can no longer be loaded, such as one without its wrapper.
            profile = await asyncio.to_thread(load_local_profile, known.test.profile, parts.folder, parts.settings)
            parts = replace(parts, profile=profile)
        if not has_base_commands(parts.profile, repository):
            await session.report(BaseTestResult(None))
            return
        last_poll = session.recall(_LastPoll)
        if (remote := last_poll.remote) and not known.test.is_running:
            # Ask git alone, since hours of looks would use up the rate limit of GitHub's API.
            commit = await parts.workspaces.get_clone(remote).fetch_tip(remote, remote.base_branch)
            if await digest_conditions(parts, repository, commit) == known.conditions:
                return
        base = await fetch_base_tip(parts, repository)
        last_poll.remote = base.remote
        conditions = await digest_conditions(parts, repository, base.commit)
        if conditions != known.conditions:
            test = BaseTest(known.test.profile, repository, base.branch, is_running=True)
            known = BaseState(test, conditions, is_asked=known.is_asked and known.test.is_running)
            await session.report(BaseTestResult(known))
        if known.test.is_running:
            test = await run_base_test(parts, base, reuses="none" if known.is_asked else "settled")
            await session.report(BaseTestResult(replace(known, test=test)))
    except (EcosError, OSError) as error:
        if known.test.is_running:  # Otherwise the next poll tries again.
            detail = parts.gather_secrets().mask(str(error))
            test = BaseTest(known.test.profile, repository, known.test.branch, "not-run", detail=detail)
            await session.report(BaseTestResult(replace(known, test=test)))

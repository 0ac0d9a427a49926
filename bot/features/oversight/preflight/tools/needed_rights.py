"""Leaves out the obstacles about rights that the checked work does not need."""

import asyncio
from collections.abc import Sequence

from bot.api.caller import Caller
from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId, RepoId, Visibility
from bot.features.oversight.preflight.tools.repositories import list_proposals
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.github.files.contents import build_contents_call
from bot.github.reader import require_answer
from bot.github.shared_reads import MAX_READERS_AT_ONCE
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.runner_api.preflight.time_limit import QUICK_CHECK_SECONDS
from bot.state.base_branches import find_configured_base
from bot.system.tasks import wait_for

WORKFLOW_FOLDER = ".github/workflows"


async def drop_unneeded_rights(
    obstacles: Sequence[PreflightObstacle], caller: Caller, repos: Sequence[RepoId], plan: IssueId | None
) -> list[PreflightObstacle]:
    """Return ``obstacles`` without the missing rights that no work in ``repos`` would use."""
    kept = list(obstacles)
    repositories = caller.state.repositories
    if all(repositories[repo].snapshot.visibility is Visibility.PUBLIC for repo in repos):
        kept = [obstacle for obstacle in kept if obstacle.problem is not Problem.PUBLIC_SCOPE_ONLY]
    if any(map(_is_about_workflows, kept)) and not await _may_touch_workflows(caller, repos, plan):
        kept = [obstacle for obstacle in kept if not _is_about_workflows(obstacle)]
    return kept


def _is_about_workflows(obstacle: PreflightObstacle) -> bool:
    is_app_permission = obstacle.problem is Problem.APP_PERMISSION and obstacle.detail == "workflows"
    return is_app_permission or obstacle.problem is Problem.NO_WORKFLOW_SCOPE


async def _may_touch_workflows(caller: Caller, repos: Sequence[RepoId], plan: IssueId | None) -> bool:
    """Return whether a proposal speaks of workflows, or one of ``repos`` has some. In doubt, the answer is yes."""
    if any("workflow" in proposal.casefold() for _, proposal in list_proposals(caller, plan)):
        return True
    slots = asyncio.Semaphore(MAX_READERS_AT_ONCE)

    async def may_have_workflows(repo: RepoId) -> bool:
        remote = find_remote_repository(repo, caller.state, caller.ports.github.send)
        if remote is None:
            return True
        async with slots:
            try:
                base = find_configured_base(caller.state, repo)
                outcome = await remote.send(
                    build_contents_call(remote.installation, remote.name, WORKFLOW_FOLDER, base)
                )
                return require_answer(outcome, "a folder").status != 404
            except Outage:
                return True

    try:
        return any(await wait_for(asyncio.gather(*map(may_have_workflows, repos)), QUICK_CHECK_SECONDS))
    except TimeoutError:
        return True

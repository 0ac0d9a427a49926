"""Checks that a token or an App may push and merge. The coroutines raise Outage."""

from bot.basics.vocabulary import InstallationId
from bot.github import reader
from bot.github.app_permissions import fetch_unwritable
from bot.github.port import Call
from bot.github.pulls import Send
from bot.github.registration import SCOPES_HEADER, USER_PATH
from bot.runner_api.preflight.report import PreflightObstacle, Problem


def find_missing_scopes(scopes: str) -> list[PreflightObstacle]:
    """Return what a classic token lacks, whose header ``X-OAuth-Scopes`` is ``scopes``."""
    granted = scopes.replace(",", " ").split()
    problems = []
    if "repo" not in granted:
        has_public = "public_repo" in granted
        problems.append(Problem.PUBLIC_SCOPE_ONLY if has_public else Problem.NO_REPO_SCOPE)
    if "workflow" not in granted:
        problems.append(Problem.NO_WORKFLOW_SCOPE)
    return [*map(PreflightObstacle, problems)]


async def check_token_scopes(send: Send) -> list[PreflightObstacle]:
    """Check the scopes of a user's token. GitHub does not say what a fine-grained token may do."""
    subject = "the token's account"
    answer = reader.require_answer(await send(Call(None, "GET", USER_PATH)), subject)
    scopes = reader.require_success(answer, subject).headers.get(SCOPES_HEADER)
    return [] if scopes is None else find_missing_scopes(scopes)


async def check_app_permissions(send: Send, installation: InstallationId, owner: str) -> list[PreflightObstacle]:
    """Check that ``owner`` has granted the App what a merge needs."""
    lacking = await fetch_unwritable(send, installation, ("contents", "workflows"))
    return [PreflightObstacle(Problem.APP_PERMISSION, owner, permission) for permission in lacking]

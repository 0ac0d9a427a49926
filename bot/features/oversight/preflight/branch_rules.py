"""Checks whether the rules of a base branch let ecos merge an agent's pull request."""

from bot.features.pulls.merging.remote.branch_rules import MergeSettings, list_merge_methods
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.runner_api.preflight.report import PreflightObstacle, Problem

_FORBIDDING_RULE_TYPES = ("update", "lock_branch", "merge_queue", "required_deployments")
"""The rules that a pull request does not meet just by passing its checks."""


async def check_branch_rules(remote: RemoteRepository, settings: MergeSettings, base: str) -> list[PreflightObstacle]:
    """Return the rules that would stop a merge into ``base``, or the lack of that branch. Raises Outage."""
    name = str(remote.name)
    if base != settings.default_branch and not await remote.fetch_branch_tip(base):
        return [PreflightObstacle(Problem.NO_BASE, name, base)]
    rules = await remote.fetch_rules_if_protected(base)
    rule_types = {rule.type for rule in rules}
    obstacles = [
        PreflightObstacle(Problem.FORBIDDING_RULE, name, rule_type)
        for rule_type in _FORBIDDING_RULE_TYPES
        if rule_type in rule_types
    ]
    if any(rule.parameters and rule.parameters.needs_approval for rule in rules):
        obstacles.append(PreflightObstacle(Problem.REVIEW_REQUIRED, name))
    if "required_signatures" in rule_types:
        obstacles.append(PreflightObstacle(Problem.SIGNATURES_REQUIRED, name))
    if not list_merge_methods(settings, rules):
        obstacles.append(PreflightObstacle(Problem.NO_MERGE_METHOD, name))
    return obstacles

"""Finds out whether anything could put a check on a pull request. Its coroutines raise Outage.

Other services than Actions leave no file, so only their earlier checks show them. In doubt, there is CI.
"""

from functools import partial

from bot.features.pulls.merging.checks.check_reports import RECENT_PULLS_TO_LIST
from bot.features.pulls.merging.checks.ci_results import fetch_ci_results
from bot.features.pulls.merging.checks.workflow_files import fetch_workflows
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository
from bot.github.shared_reads import SharedReads

SAMPLED_COMMITS = 5
"""How many commits of the base, and how many heads of other pull requests, count as recent."""


async def may_get_checks(pull: MergeablePull, remote: RemoteRepository, reads: SharedReads) -> bool:
    """Return whether a workflow, a rule of the base or a recent commit suggests that ``pull`` can get a check."""
    # Some events of a pull request start the workflows of the default branch, whatever its base.
    refs = [pull.base_name, pull.head_commit, *([] if pull.is_for_default_branch else [None])]
    for ref in refs:
        if await fetch_workflows(ref, remote):
            return True
    if await remote.fetch_required_checks(pull.base_name):
        return True
    if any(rule.awaits_check for rule in await remote.fetch_rules_if_protected(pull.base_name)):
        return True
    commits = await _fetch_recent_commits(pull, remote)
    await reads.read_ahead([partial(fetch_ci_results, commit, remote) for commit in commits])
    for commit in commits:
        results = await fetch_ci_results(commit, remote)
        if results.checks or not results.is_whole:
            return True
    return False


async def _fetch_recent_commits(pull: MergeablePull, remote: RemoteRepository) -> list[str]:
    """Fetch the head of ``pull``, the newest commits of its base, and the heads of the newest other pull requests."""
    others = [other for other in await remote.fetch_recent_pulls(RECENT_PULLS_TO_LIST) if other.number != pull.number]
    # A night leaves many pull requests. A service may skip drafts, or have been down then.
    others.sort(key=lambda other: (other.merged_at is None, bool(other.draft)))
    heads = [other.head_commit for other in others[:SAMPLED_COMMITS] if other.head_commit]
    of_base = await remote.fetch_newest_commits(pull.base_name, SAMPLED_COMMITS)
    return list(dict.fromkeys([pull.head_commit, *of_base, *heads]))

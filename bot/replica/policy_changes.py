"""Adopts the policy file of a single replica whenever it changes. For groups, see ``cluster/group/policy.py``."""

import asyncio
from collections.abc import Iterator
from dataclasses import dataclass, fields
from pathlib import Path

import structlog

from bot.basics.errors import Misconfigured
from bot.config.policy import compute_policy_hash, find_policy_warnings, read_policy
from bot.record.policy import Policy
from bot.replica.assembly import Replica
from bot.system.file_changes import watch_files

log = structlog.get_logger()


@dataclass(slots=True)
class PolicyFileWatcher:
    """Watches the policy file, and adopts each valid change.

    The supervisor keeps it running. After an outage it starts again, and reads the file anew.
    """

    replica: Replica
    file: Path
    was_refused: bool = False
    """Whether the last version of the file was refused as invalid."""
    fault: str | None = None

    async def run(self) -> None:
        async for _ in watch_files(lambda: [self.file]):
            try:
                await self._reload_policy()
            except Misconfigured as error:
                self.was_refused = True
                log.warning("the last good policy stays in force", error=str(error))
            self.fault = None

    async def _reload_policy(self) -> None:
        """Read the policy file, adopt it if it has changed, and warn about the guards that it loosens."""
        policy = await asyncio.to_thread(read_policy, self.file)
        if compute_policy_hash(policy) == self.replica.state.policy_hash and not self.was_refused:
            return
        loosened = [*describe_loosened_guards(self.replica.state.policy, policy)]
        await self.replica.adopt_policy(policy)
        self.was_refused = False
        effects = "; ".join(loosened) or "the change is in force"
        # A warning, since `ecos up` shows nothing less.
        log.warning("The policy has changed, and %s.", effects)
        for doubt in find_policy_warnings(policy):
            log.warning("Check %s: %s.", self.file, doubt)


def describe_loosened_guards(before: Policy, after: Policy) -> Iterator[str]:
    """Yield a warning for each thing that the policy ``after`` allows and the policy ``before`` did not.

    Nobody restarts ecos for such a change, and a ``git pull`` may have changed the file.
    """
    for rule in fields(before.agent_rules):
        if getattr(before.agent_rules, rule.name) and not getattr(after.agent_rules, rule.name):
            yield f"`agent_rules` has no `{rule.name}` any more: agents are not bound by it now"
    if before.agent_rules.runner_label and not after.agent_rules.runner_label:
        yield "`agent_rules` has `label: false` now: a runner takes every ready issue of a maintainer"
    if any(group not in before.trust for group in after.trust):
        yield "`trust` has a new or changed group: its repositories may now show each other's items"
    if any(group not in before.share_code for group in after.share_code):
        yield "`share_code` has a new or changed group: its repositories may now show each other's code"
    if after.merge and not before.merge:
        yield "merging is on now: ecos merges pull requests when somebody with write rights asks"
    if after.delete_branches and not before.delete_branches:
        yield "`delete_branches` is on now: ecos deletes a runner's branch once its pull request is merged"
    for base in after.base_branches:
        if base not in before.base_branches:
            yield f"new work in {base.repo} now starts from `{base.branch}`, and merges into it"
    for base in before.base_branches:
        if all(base.repo.casefold() != other.repo.casefold() for other in after.base_branches):
            yield f"new work in {base.repo} now starts from its default branch, and merges into it"
    if after.test_pull_requests and not before.test_pull_requests:
        yield "`test_pull_requests` is on now: a runner runs the code that people with write rights push"
    if after.trust_same_readers and not before.trust_same_readers:
        yield "`trust_same_readers` is on now: private repositories may show each other's items"

"""Gives a group the policy that a majority of its members was started with.

So a single old or wrong policy file changes nothing.
"""

import asyncio
from contextlib import suppress

from bot.basics.errors import Outage
from bot.cluster.group.member import REPORT_INTERVAL_SECONDS, GroupMember
from bot.config.policy import refuse_emptied_policy
from bot.record.policy import Policy
from bot.replica.assembly import Replica


async def adopt_policy_at_startup(member: GroupMember, replica: Replica, policy: Policy | None) -> None:
    """Adopt this member's policy before the member acts, if a majority has the same one.

    The first policy of a group needs no majority. Raises Misconfigured if the policy file was emptied.
    """
    if policy is not None:
        refuse_emptied_policy(replica.state.policy, policy)
        if not replica.state.policy_hash or _has_policy_majority(member):
            await replica.adopt_policy(policy)


async def keep_policy_in_sync(member: GroupMember, replica: Replica, policy: Policy | None) -> None:
    """Adopt this member's policy whenever a majority has it and it is not in force. Runs until it is cancelled."""
    while True:
        await asyncio.sleep(REPORT_INTERVAL_SECONDS)
        differs = policy is not None and member.settings_hashes.policy != replica.state.policy_hash
        if differs and _has_policy_majority(member):
            with suppress(Outage):  # the next tick tries again
                await member.catch_up()
                await replica.adopt_policy(policy)


def _has_policy_majority(member: GroupMember) -> bool:
    """Return whether a majority of the members was started with the same policy as this one."""
    members, reports = member.roster.joined, member.reports.current
    matching_count = sum(
        replica in reports and reports[replica].setup.policy == member.settings_hashes.policy for replica in members
    )
    return matching_count > len(members) / 2

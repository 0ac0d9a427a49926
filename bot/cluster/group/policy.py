"""A group has the policy that a majority of its members was started with. So one old or wrong file changes nothing."""

import asyncio
from contextlib import suppress

from bot.cluster.group.member import ROUND, Member
from bot.config.policy import refuse_emptied_policy
from bot.errors import Outage
from bot.record.policy import Policy
from bot.replica import Replica


async def prepare(member: Member, replica: Replica, policy: Policy | None) -> None:
    """Before the member acts. The first policy needs no majority. Raises Misconfigured if the file was emptied."""
    if policy is not None:
        refuse_emptied_policy(replica.state.policy, policy)
        if not replica.state.policy_hash or _has_majority(member):
            await replica.adopt_policy(policy)


async def keep(member: Member, replica: Replica, policy: Policy | None) -> None:
    """Until it is cancelled."""
    while True:
        await asyncio.sleep(ROUND)
        differs = policy is not None and member.setup.policy != replica.state.policy_hash
        if differs and _has_majority(member):
            with suppress(Outage):  # the next round tries again
                await member.catch_up()
                await replica.adopt_policy(policy)


def _has_majority(member: Member) -> bool:
    """Not before an upgrade is agreed: a newer ecos may get another hash from the same file."""
    members, up = member.roster.joined, member.reports.current
    same = sum(one in up and up[one].setup.policy == member.setup.policy for one in members)
    return member.roster.version == member.version and same > len(members) / 2

"""Decides whether an agent has room for another claim. The functions are pure."""

from collections.abc import Collection, Iterator

from bot.basics.vocabulary import Index, IssueId, RepoId
from bot.features.agents.claims.barriers import AgentBarrier, BarrierChecker
from bot.state.feature_tables.agents import get_configured_profiles
from bot.state.feature_tables.claims import ClaimHolder, list_agent_claims
from bot.state.graph import bump_version
from bot.state.keys import make_item_key, make_new_claims_key
from bot.state.model import State


def find_capacity_barrier(worker: ClaimHolder, out_of_reach: Collection[IssueId], state: State) -> AgentBarrier | None:
    """Return the barrier that applies if ``worker`` has no capacity for another claim, or None.

    Claims that are in review or ``out_of_reach`` use no capacity. All instances of an agent share its capacity,
    unless the agent has no profile. A decision that calls this must read :func:`list_capacity_keys`.
    """
    capacity = BarrierChecker(worker, state).capacity
    if capacity is None:
        return None
    instance = None if worker.agent in get_configured_profiles(state) else worker.instance
    claims = list_agent_claims(worker.agent, state, instance)
    load = sum(bool(claim.expires_at) and item not in out_of_reach for item, claim in claims.items())
    if load < capacity:
        return None
    return AgentBarrier.NO_CAPACITY if capacity else AgentBarrier.PAUSED


def list_claims_out_of_reach(agent: str, repositories: Collection[RepoId], state: State) -> tuple[IssueId, ...]:
    """Return the issues that ``agent`` holds outside of the ``repositories`` in which it may work now."""
    return tuple(item for item in list_agent_claims(agent, state) if item.repo not in repositories)


def list_capacity_keys(agent: str, state: State) -> Iterator[str]:
    """Yield the state keys that a decision must read to know whether ``agent`` has room for another claim."""
    if not state.policy.agent_rules.obey_roster:
        return
    yield make_new_claims_key(agent)
    for item, claim in list_agent_claims(agent, state).items():
        if claim.expires_at:
            yield make_item_key(item)


def note_new_claim(branch: State, agent: str, index: Index) -> None:
    """Supersede the decisions that counted the claims of ``agent`` before the log entry ``index`` added one."""
    if branch.policy.agent_rules.obey_roster:
        bump_version(branch, make_new_claims_key(agent), index)

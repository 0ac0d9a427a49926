"""The tables of registered agents, with lookups that combine the policy's agents and those added on the terminal."""

from bot.basics.record import Record
from bot.basics.vocabulary import RepoId
from bot.record.policy import Agent, WorkerSkillProfile
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.state.tables import FeatureTable


class AgentConsent(Record):
    """The record that ``user`` lets ``agent`` act in their name.

    It does not cover another definition of an agent with the same name.
    """

    agent: Agent
    user: Actor


AGENTS = FeatureTable("agents", str, Agent, whole=True)
CONSENTS = FeatureTable("consents", str, AgentConsent, whole=True)
PROFILES = FeatureTable("profiles", str, WorkerSkillProfile, whole=True)
"""The profiles that were set on the terminal. They override those of the policy."""


def find_agent_by_name(name: str, state: State) -> Agent | None:
    """Return the agent called ``name``, or None. The policy's agent takes precedence over one added on the terminal."""
    policy_agent = next((agent for agent in state.policy.agents if agent.name == name), None)
    return policy_agent or AGENTS.of(state).get(name)


def list_all_agents(state: State) -> list[Agent]:
    """List the agents of the policy and those added on the terminal, sorted by name."""
    agents_by_name = {**AGENTS.of(state), **{agent.name: agent for agent in state.policy.agents}}
    return [agents_by_name[name] for name in sorted(agents_by_name)]


def get_configured_profiles(state: State) -> dict[str, WorkerSkillProfile]:
    """Return the profiles that were set in the policy or on the terminal, by name."""
    return {**{profile.name: profile for profile in state.policy.profiles}, **PROFILES.of(state)}


def build_roster(state: State) -> dict[str, WorkerSkillProfile]:
    """Return the profiles of all agents, and of the people who have one, by name.

    An agent without a configured profile gets the default one.
    """
    configured = get_configured_profiles(state)
    people = sorted(name for name in configured if name.startswith("@"))
    names = (*(agent.name for agent in list_all_agents(state)), *people)
    return {name: configured.get(name, WorkerSkillProfile(name)) for name in names}


def find_agent_by_bot_login(login: str, state: State) -> Agent | None:
    """Return the agent whose bot account is ``login``, or None if there is none."""
    agents_with_bot = (agent for agent in (*state.policy.agents, *AGENTS.of(state).values()) if agent.bot)
    matching_agents = (agent for agent in agents_with_bot if str(agent.bot).casefold() == login.casefold())
    return next((agent for agent in matching_agents if agent == find_agent_by_name(agent.name, state)), None)


def is_registered_bot(actor: Actor, repo: RepoId, state: State) -> bool:
    """Return whether ``actor`` is the bot of an agent that is registered for ``repo``, and so has triage
    rights there.
    """
    agent = find_agent_by_bot_login(actor.login, state) if actor.bot else None
    return agent is not None and repo in find_agent_repositories(agent, state)


def find_consenting_user(agent: Agent, state: State) -> Actor | None:
    """Return the person whose rights ``agent`` has, or None until they have consented."""
    consent = CONSENTS.of(state).get(agent.name)
    return consent.user if consent is not None and consent.agent == agent else None


def find_agent_repositories(agent: Agent, state: State) -> set[RepoId]:
    """Return the known repositories that ``agent`` is registered for. An agent that names none gets all of them."""
    if not agent.repositories:
        return {*state.repositories}
    return {
        repository.snapshot.id for repository in map(state.resolve_repository_name, agent.repositories) if repository
    }


def is_unregistered_bot(author: Actor, repo: RepoId, state: State) -> bool:
    """Return whether ``author`` is a bot that is not registered as an agent in ``repo``."""
    return author.bot and not is_registered_bot(author, repo, state)

"""The registered agents: those of the policy, and those that were added on the terminal."""

from bot.frozen import dataclass
from bot.record.policy import Agent, Profile
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import RepoId


@dataclass(frozen=True, slots=True)
class Consent:
    """``user`` lets ``agent`` act in their name. It does not cover another definition with the same name."""

    agent: Agent
    user: Actor


AGENTS = FeatureTable("agents", str, Agent, whole=True)
CONSENTS = FeatureTable("consents", str, Consent, whole=True)
PROFILES = FeatureTable("profiles", str, Profile, whole=True)
"""The profiles that were set on the terminal. They override those of the policy."""


def agent_named(name: str, state: State) -> Agent | None:
    listed = next((one for one in state.policy.agents if one.name == name), None)
    return listed or AGENTS.of(state).get(name)


def all_agents(state: State) -> list[Agent]:
    named = {**AGENTS.of(state), **{one.name: one for one in state.policy.agents}}
    return [named[name] for name in sorted(named)]


def given_profiles(state: State) -> dict[str, Profile]:
    """Those of the policy and the terminal, by name."""
    return {**{one.name: one for one in state.policy.profiles}, **PROFILES.of(state)}


def profiles(state: State) -> dict[str, Profile]:
    """The roster, by name: all agents, and the people who have a profile."""
    given = given_profiles(state)
    people = sorted(name for name in given if name.startswith("@"))
    names = (*(one.name for one in all_agents(state)), *people)
    return {name: given.get(name, Profile(name)) for name in names}


def agent_of_bot(login: str, state: State) -> Agent | None:
    """The agent whose bot account is ``login``."""
    bots = (one for one in (*state.policy.agents, *AGENTS.of(state).values()) if one.bot)
    found = (one for one in bots if str(one.bot).casefold() == login.casefold())
    return next((one for one in found if one == agent_named(one.name, state)), None)


def bot_works_in(actor: Actor, repo: RepoId, state: State) -> bool:
    """Whether ``actor`` is a registered bot, which has triage rights in ``repo``."""
    agent = agent_of_bot(actor.login, state) if actor.bot else None
    return agent is not None and repo in repositories_of(agent, state)


def user_of(agent: Agent, state: State) -> Actor | None:
    """The person whose rights ``agent`` has, once they have consented."""
    consent = CONSENTS.of(state).get(agent.name)
    return consent.user if consent is not None and consent.agent == agent else None


def repositories_of(agent: Agent, state: State) -> set[RepoId]:
    if not agent.repositories:
        return {*state.repositories}
    return {home.snapshot.id for home in map(state.meant, agent.repositories) if home}


def is_mute(author: Actor, repo: RepoId, state: State) -> bool:
    """Whether ``author`` is a bot that is not registered as an agent in ``repo``."""
    return author.bot and not bot_works_in(author, repo, state)

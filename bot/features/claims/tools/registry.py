"""Adds, lists and revokes agents for the terminal."""

from bot.api.arguments import Named
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.config.values import quoted
from bot.errors import UserMistake
from bot.features.claims.inbounds import AgentChanged
from bot.features.claims.tools.arguments import Added, AgentRow
from bot.frozen import dataclass
from bot.messaging.access import Access
from bot.messaging.jsonrpc import Nothing
from bot.messaging.tokens import OPERATOR, Tokens
from bot.record.clients import Grant
from bot.record.policy import AGENT_NAME_PATTERN, LOGIN_PATTERN, Agent
from bot.state.feature_tables.agents import (
    find_agent_by_bot_login,
    find_agent_by_name,
    find_consenting_user,
    list_all_agents,
)


@dataclass(frozen=True, slots=True)
class AgentRegistry:
    calls: Calls
    access: Access
    tokens: Tokens

    async def add(self, _: Caller, row: AgentRow) -> Added:
        """An agent that exists without a token gets one."""
        name = row.name
        agent = find_agent_by_name(row.name, self.access.state())
        if agent is not None and row != AgentRow(name):
            raise UserMistake(
                f"the agent {name} exists: leave out the options for a token, or revoke it"
            )
        if self.tokens.named(name):
            raise UserMistake(
                f"{name} has a token: for a new one, first `ecos token revoke {name}`"
            )
        new = agent or await self._agent(row)
        # The token comes first: of two who add this name at once, only the one who gets it sets the rights.
        token = await self.tokens.add(Grant(name, agent=True))
        if agent is None:
            await self.calls.decide(AgentChanged(name, new))
        return Added(token, self._row(new, {name}))

    async def _agent(self, row: AgentRow) -> Agent:
        state = self.access.state()
        if not AGENT_NAME_PATTERN.fullmatch(row.name):
            raise UserMistake(
                f"{quoted(row.name)} is no name for an agent: use a to z, digits and '-', and not terminal or stop"
            )
        if not (row.repositories or row.user) or (row.user and row.bot):
            raise UserMistake(
                "give --repositories, --as or both; --bot goes with --repositories alone"
            )
        if row.bot and (
            not LOGIN_PATTERN.fullmatch(row.bot) or find_agent_by_bot_login(row.bot, state)
        ):
            raise UserMistake(f"{quoted(row.bot)} is no login, or that of another agent")
        user = await self.access.user(row.user.removeprefix("@")) if row.user else None
        if user and user.bot:
            raise UserMistake(
                f"{user.login} is a bot: give --bot and --repositories instead of --as"
            )
        repos = {await self.access.repository(OPERATOR, one) for one in row.repositories}
        names = sorted(self.access.state().repositories[one].snapshot.name for one in repos)
        return Agent(row.name, tuple(names), user.login if user else None, row.bot)

    async def rows(self, _: Caller, __: Nothing) -> list[AgentRow]:
        tokens = {one.name for one in self.tokens.grants() if one.agent}
        return [self._row(one, tokens) for one in list_all_agents(self.access.state())]

    async def revoke(self, _: Caller, named: Named) -> str:
        name = named.name
        if Grant(name, agent=True) in self.tokens.grants():
            await self.tokens.revoke(name)
        elif find_agent_by_name(name, self.access.state()) is None:
            raise UserMistake(f"there is no agent {quoted(name)}; `ecos agent list` shows them")
        await self.calls.decide(AgentChanged(name, None))
        if find_agent_by_name(name, self.access.state()) is not None:
            return f"The token of {name} is revoked. Remove the agent from ecosystem.yml, too."
        return f"{name} is revoked, and its claims end."

    def _row(self, agent: Agent, tokens: set[str]) -> AgentRow:
        confirmed = (
            agent.user is None or find_consenting_user(agent, self.access.state()) is not None
        )
        names = tuple(map(str, agent.repositories))
        return AgentRow(
            name=agent.name,
            repositories=names,
            user=agent.user,
            bot=agent.bot,
            confirmed=confirmed,
            has_token=agent.name in tokens,
        )

"""Adds, lists and revokes agents for the terminal."""

from bot.api.arguments import NameArguments
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.config.values import quote_for_error
from bot.features.agents.claims.inbounds import AgentChanged
from bot.messaging.access import RepositoryAccess
from bot.messaging.jsonrpc import Nothing
from bot.messaging.tokens import OPERATOR_GRANT, TokenManager
from bot.record.clients import ApiTokenGrant
from bot.record.policy import AGENT_NAME_PATTERN, LOGIN_PATTERN, Agent
from bot.runner_api.agent_tools import AddAgentResult, AgentRow
from bot.state.feature_tables.agents import (
    find_agent_by_bot_login,
    find_agent_by_name,
    find_consenting_user,
    list_all_agents,
)


class AgentRegistry(Record):
    """The handlers of ``ecos agent``, which add, list and revoke agents."""

    calls: Calls
    access: RepositoryAccess
    tokens: TokenManager

    async def add_agent(self, _: Caller, row: AgentRow) -> AddAgentResult:
        """Register an agent and create its token. An agent that already exists without a token only gets a token."""
        name = row.name
        agent = find_agent_by_name(row.name, self.access.state())
        if agent is not None and row != AgentRow(name, jobs=row.jobs):
            raise UserMistake(f"the agent {name} exists: leave out the options for a token, or revoke it")
        if self.tokens.find_by_name(name):
            raise UserMistake(f"{name} has a token: for a new one, first `ecos token revoke {name}`")
        new_agent = agent or await self._build_agent(row)
        # The token comes first: of two who add this name at once, only the one who gets it sets the rights.
        token = await self.tokens.add(ApiTokenGrant(name, agent=True, takes_all_jobs=row.jobs))
        if agent is None:
            await self.calls.submit_and_await_decision(AgentChanged(name, new_agent))
        return AddAgentResult(token, self._build_agent_row(new_agent))

    async def _build_agent(self, row: AgentRow) -> Agent:
        """Validate the options of a new agent, and return the agent. Raises UserMistake."""
        state = self.access.state()
        if not AGENT_NAME_PATTERN.fullmatch(row.name):
            raise UserMistake(
                f"{quote_for_error(row.name)} is no name for an agent: "
                "use a to z, digits and '-', and not terminal or stop"
            )
        if not (row.repositories or row.user) or (row.user and row.bot):
            raise UserMistake("give --repositories, --as or both; --bot goes with --repositories alone")
        if row.bot and (not LOGIN_PATTERN.fullmatch(row.bot) or find_agent_by_bot_login(row.bot, state)):
            raise UserMistake(f"{quote_for_error(row.bot)} is no login, or that of another agent")
        user = await self.access.fetch_user(row.user.removeprefix("@")) if row.user else None
        if user and user.bot:
            raise UserMistake(f"{user.login} is a bot: give --bot and --repositories instead of --as")
        repos = {await self.access.resolve_repository(OPERATOR_GRANT, repo_name) for repo_name in row.repositories}
        names = sorted(self.access.state().repositories[repo].snapshot.name for repo in repos)
        return Agent(row.name, tuple(names), user.login if user else None, row.bot)

    async def list_agents(self, _: Caller, __: Nothing) -> list[AgentRow]:
        return [self._build_agent_row(agent) for agent in list_all_agents(self.access.state())]

    async def revoke_agent(self, _: Caller, named: NameArguments) -> str:
        name = named.name
        if self._find_grant(name):
            await self.tokens.revoke(name)
        elif find_agent_by_name(name, self.access.state()) is None:
            raise UserMistake(f"there is no agent {quote_for_error(name)}; `ecos agent list` shows them")
        await self.calls.submit_and_await_decision(AgentChanged(name, None))
        if find_agent_by_name(name, self.access.state()) is not None:
            return f"The token of {name} is revoked. Remove the agent from ecosystem.yml, too."
        return f"{name} is revoked, and its claims end."

    def _find_grant(self, name: str) -> ApiTokenGrant | None:
        return next((grant for grant in self.tokens.list_grants() if grant.agent and grant.name == name), None)

    def _build_agent_row(self, agent: Agent) -> AgentRow:
        grant = self._find_grant(agent.name)
        confirmed = agent.user is None or find_consenting_user(agent, self.access.state()) is not None
        repo_names = tuple(map(str, agent.repositories))
        return AgentRow(
            name=agent.name,
            repositories=repo_names,
            user=agent.user,
            bot=agent.bot,
            confirmed=confirmed,
            has_token=grant is not None,
            jobs=grant is not None and grant.takes_all_jobs,
        )

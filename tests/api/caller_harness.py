"""Builds callers on a state that was made by hand, with a GitHub that only tells roles."""

from dataclasses import dataclass, field
from types import SimpleNamespace

from bot.api.caller import build_caller
from bot.github.port import GitHubAnswer, NoAnswer
from bot.messaging.access import RepositoryAccess
from bot.orchestrator.jobs.board import JobBoard
from bot.record.clients import ApiTokenGrant
from bot.record.policy import Agent
from bot.state.feature_tables.agents import AGENTS, CONSENTS, AgentConsent
from bot.state.model import State
from tests.state.harness import ANNA, BOB, NOW

AGENT_GRANT = ApiTokenGrant("coder", agent=True)


def build_agent_rows(*repositories, user=None):
    """Return the rows that register the agent of ``AGENT_GRANT``, with the consent of its ``user``."""
    agent = Agent(AGENT_GRANT.name, repositories, user and user.login)
    return [(AGENTS, agent.name, agent), *([(CONSENTS, agent.name, AgentConsent(agent, user))] if user else [])]


@dataclass
class AccessHarness:
    state: State
    roles: dict = field(default_factory=dict)
    """GitHub's name of each role, by person and repository."""
    texts: dict = field(default_factory=lambda: {"title": "A title", "body": "A body"})
    now: int = NOW
    is_github_down: bool = False

    def __post_init__(self):
        self.access = RepositoryAccess(lambda: self.state, self, lambda: self.now)
        history = SimpleNamespace(get_text=self.texts.get)
        self.ports = SimpleNamespace(
            now=lambda: self.now, history=history, github=self, pages="https://github.test", job_board=JobBoard()
        )

    async def send(self, call):
        """Answer ``/repos/OWNER/NAME/collaborators/LOGIN/permission``."""
        if self.is_github_down:
            return NoAnswer("down", sent=False)
        *_, name, _, login, _ = call.path.split("/")
        (person,) = (person for person in (ANNA, BOB) if person.login == login)
        (repo,) = (repo for full_name, repo in self.state.repos_by_name.items() if full_name.name == name)
        role = self.roles.get((person, repo), "none")
        return GitHubAnswer(
            200, body={"permission": role, "role_name": role, "user": {"id": person.id, "login": login}}
        )

    async def build_caller(self, grant=AGENT_GRANT):
        return await build_caller(grant, self.access, self.ports)


class RecordingCalls:
    """Keeps what a handler submits, in place of a log. The id of a text is its words."""

    def __init__(self, state=None, send=None, now=NOW):
        self.replica = SimpleNamespace(state=state)
        self.ports = SimpleNamespace(now=lambda: now, github=SimpleNamespace(send=send))
        self.submitted = []

    def build_text(self, words, item):
        return SimpleNamespace(id=words, content=words)

    async def submit(self, call, *texts):
        self.submitted.append(call)

    submit_and_await_decision = submit

"""Asks for the agent and its tests, and says what it would do before it first runs."""

from functools import partial

from bot.cli.agents.run_tests import confirm_proposals, fetch_proposals
from bot.cli.client.ledger import opened_or_empty
from bot.cli.output.formatting import show
from bot.cli.output.questions import ask
from bot.cli.terminal import Terminal
from bot.cli.up.agent import (
    NONE,
    describe_agent_issues,
    find_agents,
    list_busy_repositories,
    read_agent,
)
from bot.config.settings import read_settings
from bot.errors import Outage
from bot.runner.agents.profiles import load_profile
from bot.vocabulary import RepoName

MOST_PROPOSALS = 20


def prepare_agent(terminal: Terminal, given: str | None, *, may_ask: bool) -> str:
    """Return the profile that was ``given``, or ask for one. It may be ``none``."""
    settings = terminal.settings()
    if given is not None and given in (NONE, settings.get("ECOS_AGENT")):
        return given
    found = [given] if given else find_agents(settings)
    if not found:
        show("\nNo coding agent is on the PATH. Install one, and run `ecos up --agent PROFILE`.")
        return NONE
    with opened_or_empty(settings) as ledger:
        ledger.state.policy = read_settings(settings, complete=False).policy or ledger.state.policy
        show("\n".join(("", *describe_agent_issues(ledger))))
        repositories = list_busy_repositories(ledger)
    name = given or _ask_for_agent(terminal, found)
    if may_ask and name != NONE:
        profile = load_profile(name, None, settings)
        _offer_tests(terminal, [repo for repo in repositories if profile.lacks_tests(str(repo))])
    return name


def _ask_for_agent(terminal: Terminal, found: list[str]) -> str:
    show("Unless you wrap it, the agent runs as you, and can read all your files and credentials.")
    question = f"Which agent should ecos start ({', '.join(found)} or {NONE})?"
    return ask(question, found[0], partial(read_agent, environment=terminal.settings()))


def _offer_tests(terminal: Terminal, repositories: list[RepoName]) -> None:
    """A failure must not lose the answers so far: ``ecos run tests`` asks the same later."""
    try:
        proposals = fetch_proposals(terminal, terminal.settings(), repositories[:MOST_PROPOSALS])
    except Outage as outage:
        show(f"No test commands are proposed: {outage}")
        return
    if proposals:
        show("")
        confirm_proposals(proposals, terminal.environment)

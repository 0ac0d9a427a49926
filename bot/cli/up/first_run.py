"""Asks the user for a coding agent and its test commands, and says what it would do before it first runs."""

from collections.abc import Mapping
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import RepoName
from bot.cli.agents.likely_repositories import list_likely_agent_repositories
from bot.cli.agents.run_tests import confirm_test_proposals, fetch_test_proposals
from bot.cli.client.ledger import open_ledger_view_or_empty
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.questions import prompt_until_valid
from bot.cli.terminal import Terminal
from bot.cli.up.agent import (
    describe_agent_issues,
    find_installed_agents,
    parse_agent_choice,
)
from bot.config.settings import read_settings
from bot.config.variables import AGENT_VARIABLE, NO_AGENT, REVIEWER_VARIABLE, get_start_command
from bot.runner.agents.launch import KILO_ADVICE
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import load_profile

MAX_TEST_PROPOSALS = 20


def prepare_agent(terminal: Terminal, requested: str | None, *, may_ask: bool) -> tuple[str, list[str]]:
    """Return the name of the profile to run, and the repositories whose commands the user has just accepted.

    The name is ``requested``, or else the user's answer. It may be ``none``. For a new profile, it also shows
    which issues the agent would take, and with ``may_ask`` offers test commands.
    """
    settings = terminal.load_settings()
    if requested is not None and requested in (NO_AGENT, settings.get(AGENT_VARIABLE)):
        return requested, []
    candidates = [requested] if requested else find_installed_agents(settings)
    if not candidates:
        start = get_start_command(terminal.environment)
        print_safe_text(f"\nNo coding agent is on the PATH. Install one.\n  Then: `{start} --agent NAME`")
        print_safe_text(f"{KILO_ADVICE}.")
        return NO_AGENT, []
    with open_ledger_view_or_empty(settings) as ledger:
        ledger.state.policy = read_settings(settings, complete=False).policy or ledger.state.policy
        print_safe_text("\n".join(("", *describe_agent_issues(ledger))))
        repositories = list_likely_agent_repositories(ledger)
    name = requested or _ask_for_agent(terminal, candidates)
    if may_ask and name != NO_AGENT:
        profile = load_profile(name, None, settings)
        return name, _offer_test_commands(terminal, repositories, profile)
    return name, []


def prepare_reviewer(settings: Mapping[str, str], agent: str, *, may_ask: bool) -> dict[str, str]:
    """Return the reviewer's setting to save now that ``agent`` is chosen, and say if its work will be reviewed.

    Reviews cost money, so only a person who picks a new agent turns them on.
    """
    earlier_agent = settings.get(AGENT_VARIABLE, "")
    reviewer = settings.get(REVIEWER_VARIABLE, "")
    if agent == earlier_agent or reviewer == NO_AGENT or reviewer not in ("", earlier_agent):
        return {}
    if not may_ask or agent == NO_AGENT or load_profile(agent, None, settings).reviewer is not None:
        if reviewer:
            print_safe_text(f"{REVIEWER_VARIABLE} no longer names {reviewer}, since the agent has changed.")
        return {REVIEWER_VARIABLE: ""} if reviewer else {}
    print_safe_text(
        f"{agent} also reviews the work before you do. That costs one more run for each issue, three if it "
        f"finds a fault, and one for the plan, within its limits. {REVIEWER_VARIABLE}=none turns that off."
    )
    return {REVIEWER_VARIABLE: agent}


def _ask_for_agent(terminal: Terminal, candidates: list[str]) -> str:
    print_safe_text(
        "Without isolation such as bubblewrap, the agent runs as you, and can read all your files and credentials."
    )
    question = f"Which agent should ecos start ({', '.join(candidates)} or {NO_AGENT})?"
    return prompt_until_valid(
        question, candidates[0], partial(parse_agent_choice, environment=terminal.load_settings())
    )


def _offer_test_commands(terminal: Terminal, repositories: list[RepoName], profile: AgentLaunchProfile) -> list[str]:
    """Propose test commands for ``repositories``, and return those for which the user accepts them.

    An outage is only reported, so that the answers so far are not lost. A draft's page offers the
    same later.
    """
    wanting = [repo for repo in repositories if profile.takes_accepted_tests(str(repo))]
    try:
        proposals = fetch_test_proposals(terminal, terminal.load_settings(), wanting[:MAX_TEST_PROPOSALS], [profile])
    except Outage as outage:
        print_safe_text(f"No test commands are proposed: {outage}")
        return []
    if gaps := proposals.describe_gaps():
        print_safe_text("\n".join(("", *gaps)))
    if proposals.steps:
        print_safe_text("")
        if accepted := confirm_test_proposals(proposals, terminal.environment):
            print_safe_text("Once ecos runs, it tries them on the base branches. You need not wait for that.")
            return accepted
    return []

"""Opens what a runner works with, for each command that does a runner's work."""

from collections.abc import AsyncIterator, Mapping
from contextlib import aclosing, asynccontextmanager
from functools import partial

import click

from bot.api.rpc.caller import BotAddress
from bot.cli.agents.run_screen import print_event
from bot.cli.client import remote
from bot.cli.terminal import Terminal
from bot.config.messaging import read_remote_settings
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth, refuse_token_redirect
from bot.config.variables import read_variables_with_defaults
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.connection import BotConnection
from bot.runner.folder import Folder
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.sender import RunnerGitHub
from bot.runner.parts import RunnerParts
from bot.system.limited_process import LimitedProcessPool

MAX_IDLE_PROCESSES = 2
"""How many processes that parse changed files are kept for the next commit. Each takes about 20 MB."""


@asynccontextmanager
async def open_runner_parts(
    environment: Mapping[str, str], profile: AgentLaunchProfile, folder: Folder, *, has_bot: bool = True
) -> AsyncIterator[RunnerParts]:
    """Yield what a runner works with: the connections to the bot and to GitHub, its folder and its workspaces.

    Raises Outage if no bot runs, and Misconfigured if there is no token for GitHub. Without ``has_bot``, the
    connection to the bot leads nowhere.
    """
    terminal: Terminal = click.get_current_context().obj
    deadline = read_remote_settings(read_variables_with_defaults(environment)).deadline
    find_address = partial(remote.resolve_address, environment) if has_bot else partial(BotAddress, url="", token="")
    bot = BotConnection(find_address, deadline)
    settings = read_settings({**environment, "ECOS_ECOSYSTEM": ""}, complete=False)
    refuse_token_redirect(settings, terminal.environment)
    auth = build_user_auth(settings.github_host, environment, terminal.redaction.add, "`ecos run`")
    api = settings.github_api_url
    limited_processes = LimitedProcessPool(MAX_IDLE_PROCESSES)
    async with aclosing(bot), aclosing(limited_processes), RunnerGitHub(api, auth) as github:
        pulls = PullRequestClient(github, api, lambda: auth.token.value, bot.fetch_configured_base)
        yield RunnerParts(
            profile=profile,
            bot=bot,
            folder=folder,
            pulls=pulls,
            workspaces=WorkspaceStore(folder.work_folder, pulls, terminal.environment),
            environment=terminal.environment,
            report=partial(print_event, terminal.redaction, terminal.reported_causes),
            settings=environment,
            limited_processes=limited_processes,
            limit_gate=github.limit_gate,
        )

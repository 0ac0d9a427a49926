"""Defines what a server tells ``ecos doctor`` about its runners, its planner and its right to merge."""

from bot.api.rpc.versions import Client
from bot.basics.record import Record
from bot.runner_api.preflight.report import PreflightObstacle


class RunnerSetup(Record, kw_only=True):
    """What a server has for the work of agents."""

    connected_agents: tuple[str, ...]
    """The agents whose runner is connected. An agent's token learns only of its own."""
    is_starting: bool
    """Whether the bot started so recently that a runner may not have connected yet."""
    has_token_for_jobs: bool
    """Whether some agent's token takes all jobs, so that the server itself need not be fit for them."""
    requires_label: bool
    planner: str
    """The bot's ``ECOS_PLANNER``."""
    planner_obstacle: str | None
    """The ``JobObstacle`` that keeps each connected runner from planning, if ``planner`` names an agent."""
    may_have_model: bool


class ServerReport(Record):
    runners: RunnerSetup | None
    """None unless a runner is connected, or is meant to be always there."""
    missing_permissions: tuple[PreflightObstacle, ...]
    """What the App lacks although merging is on."""
    requesters: tuple[tuple[str, tuple[str, ...]], ...] = ()
    """The profiles that name nobody, each with the logins of the people whose requests wait for it."""
    refused_clients: tuple[Client, ...] = ()
    """The runners and workers that were refused for their version. An agent's token learns only of its own."""

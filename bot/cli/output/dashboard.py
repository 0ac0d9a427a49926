"""Words the address of a server's dashboard, without its key where the output may be kept in a log."""

from bot.cli.output.markdown import is_stdout_terminal
from bot.config.dashboard import DashboardSettings, format_dashboard_addresses
from bot.system.terminal import substitute_program_name


def describe_dashboard_address(settings: DashboardSettings, url: str, key: str) -> str:
    """Return the dashboard's addresses for the standard output. Only a terminal gets the ``key``."""
    if key and not is_stdout_terminal():
        hint = substitute_program_name("Address with your key: `ecos status --dashboard`")
        return f"{url}\n  {hint}"
    return format_dashboard_addresses(settings, url, key)

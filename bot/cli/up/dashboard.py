"""Gives ``ecos up`` the ports, and its dashboard the sign-ins, that they had at the last start."""

from contextlib import suppress
from copy import replace
from urllib.parse import urlsplit

from bot.api.server import open_listening_socket
from bot.basics.errors import Misconfigured
from bot.cli.output.formatting import print_safe_text
from bot.config.dashboard import HOST_VARIABLE, PORT_VARIABLE
from bot.config.dashboard_memory import DashboardMemory
from bot.config.settings import Settings


def restore_dashboard(settings: Settings, memory: DashboardMemory) -> Settings:
    """Return ``settings`` with ``memory``, and with the last port unless the user has chosen one.

    Save ``memory`` once the bot has started, which shows that no other bot uses the folder. Raises Misconfigured.
    """
    assert settings.dashboard is not None
    port = settings.dashboard.port or _choose_port(settings.dashboard.host, memory)
    if memory.saved.port != port:
        # An open tab goes on sending its cookie to whichever program has the old port.
        bot_port = memory.saved.bot_port
        memory.forget()
        memory.saved.port = port
        memory.saved.bot_port = bot_port
    return replace(settings, dashboard=replace(settings.dashboard, port=port, memory=memory))


def restore_bot_port(settings: Settings, memory: DashboardMemory) -> Settings:
    """Return ``settings`` with the bot's last port, unless that is taken or the user has chosen one."""
    if memory.saved.bot_port and not settings.port:
        with suppress(Misconfigured):
            return replace(settings, port=_try_port(settings.host, memory.saved.bot_port))
    return settings


def save_ports(memory: DashboardMemory, bot_url: str) -> None:
    """Save ``memory`` with the port of the bot that has started at ``bot_url``, and say if that has moved."""
    port = urlsplit(bot_url).port or 0
    if memory.saved.bot_port not in (0, port):
        print_safe_text(f"ecos has moved to port {port}.\n  If you have used it, run again: `ecos agent setup`")
    memory.saved.bot_port = port
    memory.save()


def _choose_port(host: str, memory: DashboardMemory) -> int:
    try:
        return _try_port(host, memory.saved.port)
    except Misconfigured:
        port = _try_port(host, 0)
    print_safe_text(
        f"Port {memory.saved.port} is taken, so the dashboard moves to port {port}. "
        "Sign in again with the address below."
    )
    return port


def _try_port(host: str, port: int) -> int:
    """Return ``port`` if it is free, or for 0 any free port. Raises Misconfigured."""
    with open_listening_socket(host, port, f"{HOST_VARIABLE}, {PORT_VARIABLE}") as listening:
        return int(listening.getsockname()[1])

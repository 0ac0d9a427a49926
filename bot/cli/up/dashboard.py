"""Gives the dashboard of ``ecos up`` the port and the sign-ins that it had at its last start."""

from copy import replace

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
        memory.forget()
        memory.saved.port = port
    return replace(settings, dashboard=replace(settings.dashboard, port=port, memory=memory))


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

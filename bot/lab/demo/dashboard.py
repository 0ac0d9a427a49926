"""The dashboard of the demo. Its socket outlives the bot, so its address stays when that is killed."""

from contextlib import AsyncExitStack
from copy import replace

from bot.api.server import open_listening_socket
from bot.app.adapters import ReplicaAdapters
from bot.basics.errors import Misconfigured
from bot.config.dashboard import AnonymousAccess, DashboardSettings
from bot.config.settings import Settings
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.web.oauth import admins


def port_beside(sandbox: int) -> int:
    """0, for any, if the port of the sandbox is that too."""
    return sandbox + 10 if 0 < sandbox < 65_500 else 0


def with_dashboard(
    stack: AsyncExitStack, settings: Settings, adapters: ReplicaAdapters, store: Store, sandbox: int
) -> tuple[Settings, ReplicaAdapters]:
    try:
        listening = open_listening_socket(settings.host, port_beside(sandbox))
    except Misconfigured:
        listening = open_listening_socket(settings.host, 0)
    app = store.app
    own = DashboardSettings(
        0, settings.host, "", app.client_id, app.client_secret, admins(store), AnonymousAccess.PUBLIC
    )
    return replace(settings, dashboard=own), replace(adapters, dashboard=stack.enter_context(listening))


def dashboard_line(url: str | None, store: Store) -> str:
    who = next(iter(admins(store)), "anybody")
    return f"Dashboard {url}  (public data needs no sign-in here; sign in as {who} to see all pages)"

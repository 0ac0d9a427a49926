"""Opens the dashboard in the browser, signed in: that of this process, or of a bot that runs already."""

import webbrowser
from collections.abc import Mapping
from threading import Thread

from bot.cli.output.formatting import show
from bot.config.folder import get_bot_address_path, get_dashboard_address_path
from bot.config.programs import refuse_git_tracked_folder
from bot.config.variables import get_data_dir
from bot.errors import Misconfigured, Outage, UserMistake

BROWSER_SECONDS = 5
"""How long a second ``ecos up`` waits. With some browsers, the call returns only when they are closed."""


def show_dashboard(address: str, *, in_browser: bool) -> Thread | None:
    """Print ``address``. Returns the thread that opens the browser."""
    show(f"Dashboard: {address}")
    if not in_browser:
        return None
    opening = Thread(target=webbrowser.open, args=(address,), daemon=True)
    opening.start()
    return opening


def open_running(environment: Mapping[str, str], *, in_browser: bool) -> bool:
    """Show the dashboard of the bot in the data folder. Returns whether one runs.

    Raises UserMistake and Misconfigured.
    """
    folder = get_data_dir(environment)
    refuse_git_tracked_folder(folder)
    if not (get_bot_address_path(folder).exists() and _is_answering(environment)):
        return False
    try:
        address = get_dashboard_address_path(folder).read_text("utf-8").strip()
    except FileNotFoundError:
        raise UserMistake(
            f"ecos runs already in {folder}, but not from `ecos up`: stop it, and run `ecos up` again"
        ) from None
    if not address.startswith(("http://", "https://")):  # Windows would start a program.
        raise Misconfigured(
            f"{get_dashboard_address_path(folder)} has no address of a dashboard: stop ecos, and delete it"
        )
    show("ecos runs already.")
    if opening := show_dashboard(address, in_browser=in_browser):
        opening.join(BROWSER_SECONDS)
    return True


def _is_answering(environment: Mapping[str, str]) -> bool:
    """Whether the address is that of a running bot, and not left from a crash."""
    from bot.cli.client.loopback import speak  # noqa: PLC0415 httpx takes long to import

    try:
        speak(environment, {"report": True}, timeout=5)
    except Outage:
        return False
    return True

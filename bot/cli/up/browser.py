"""Opens the dashboard of this process, or of a bot that runs already, in the browser with the user signed in."""

import webbrowser
from collections.abc import Mapping
from threading import Thread

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.client.loopback import send_operator_request
from bot.cli.output.formatting import print_safe_text
from bot.config.folder import get_bot_address_path, get_dashboard_address_path
from bot.config.programs import refuse_git_tracked_folder
from bot.config.variables import get_data_dir

BROWSER_WAIT_SECONDS = 5
"""How long a second ``ecos up`` waits for the browser to open.

With some browsers, the call that opens them returns only when they are closed.
"""


def show_dashboard(address: str, *, in_browser: bool) -> Thread | None:
    """Print the dashboard's ``address``. With ``in_browser``, also open it, and return the thread that does so."""
    print_safe_text(f"Dashboard: {address}")
    if not in_browser:
        return None
    thread = Thread(target=webbrowser.open, args=(address,), daemon=True)
    thread.start()
    return thread


def show_running_dashboard(environment: Mapping[str, str], *, in_browser: bool) -> bool:
    """Show the dashboard of the bot that already runs in the data folder, and return whether there is such a bot.

    Raises UserMistake or Misconfigured.
    """
    folder = get_data_dir(environment)
    refuse_git_tracked_folder(folder)
    if not (get_bot_address_path(folder).exists() and _is_bot_answering(environment)):
        return False
    try:
        address = get_dashboard_address_path(folder).read_text("utf-8").strip()
    except FileNotFoundError:
        raise UserMistake(
            f"ecos is already running in {folder}, but not from `ecos up`. Stop it.\n  Then: `ecos up`"
        ) from None
    if not address.startswith(("http://", "https://")):  # Windows would start a program.
        raise Misconfigured(
            f"{get_dashboard_address_path(folder)} has no address of a dashboard: stop ecos, and delete it"
        )
    print_safe_text("ecos runs already.")
    if thread := show_dashboard(address, in_browser=in_browser):
        thread.join(BROWSER_WAIT_SECONDS)
    return True


def _is_bot_answering(environment: Mapping[str, str]) -> bool:
    """Return whether a bot answers at the saved address, which may also be left over from a crash."""
    try:
        send_operator_request(environment, {"report": True}, timeout=5)
    except Outage:
        return False
    return True

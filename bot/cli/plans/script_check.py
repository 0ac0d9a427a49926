"""Checks the name of a script before a command writes anything."""

from collections.abc import Mapping

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.output.formatting import print_safe_text
from bot.config.folder import get_dashboard_address_path
from bot.config.settings_file import load_settings
from bot.config.variables import get_data_dir
from bot.record.policy import AGENT_NAME_PATTERN
from bot.runner.profiles.recorded import load_local_script


def check_script(environment: Mapping[str, str], name: str) -> None:
    """Refuse a script that ``ecos up`` lacks. Beside a server only warn, since its runner may be elsewhere."""
    if not AGENT_NAME_PATTERN.fullmatch(name):
        raise UserMistake(
            "Nothing was written: a script is the name of a profile that has `script: true`, not a path. "
            "See docs/reference/profiles.md#scripts"
        )
    try:
        settings = load_settings(environment)  # They have the choice of bubblewrap.
        load_local_script(name, locate_runner_folder(settings, None), settings)
    except Misconfigured as error:
        if get_dashboard_address_path(get_data_dir(environment)).exists():  # Only `ecos up` writes it.
            raise UserMistake(f"Nothing was written: {error}") from None
        print_safe_text(f"Warning: this machine cannot run {name}: {error}", err=True)

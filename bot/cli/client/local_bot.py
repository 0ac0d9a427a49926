"""Reads the address of the bot that uses the data folder, and the terminal's token for that bot."""

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from urllib.parse import urlsplit, urlunsplit

from bot.basics.errors import Misconfigured, Outage
from bot.cli.client.ledger import find_pbft_member_name, is_scanned
from bot.cli.index import FIRST_STEPS_HINT
from bot.config.folder import (
    find_ledger_to_read,
    get_bot_address_path,
    get_local_group_path,
    get_operator_token_path,
    get_settings_path,
)
from bot.config.installation import find_installation
from bot.config.pbft import EXECUTOR_NAME
from bot.config.settings_file import read_settings_file
from bot.config.variables import DEFAULT_DATA_DIR, get_data_dir

_LOOPBACK_BY_WILDCARD = {"0.0.0.0": "127.0.0.1", "::": "[::1]"}  # noqa: S104 what the bot may listen on, not what is listened on here


def read_bot_address(environment: Mapping[str, str]) -> str:
    """Return the URL at which the bot of the data folder listens. Raises Outage if the bot does not run."""
    parts = urlsplit(_read_bot_file(get_bot_address_path(get_data_dir(environment)), environment).strip())
    host = _LOOPBACK_BY_WILDCARD.get(parts.hostname or "")
    return urlunsplit(parts._replace(netloc=f"{host}:{parts.port}")) if host else parts.geturl()


def read_terminal_token(environment: Mapping[str, str]) -> str:
    """Return the terminal's token for the bot of the data folder. Raises Outage if the bot never ran."""
    return _read_bot_file(get_operator_token_path(get_data_dir(environment)), environment).strip()


def _choose_start_advice(environment: Mapping[str, str]) -> str:
    """Return what follows "no bot runs.": how to start or find it, based on what the data folder contains."""
    folder = get_data_dir(environment)
    installation = find_installation(environment)
    if installation == folder.resolve():
        return _name_start_command(folder)
    if get_local_group_path(folder).exists():
        return "\n  Start it: `ecos orchestrate`"
    if name := find_pbft_member_name({"ECOS_DATA_DIR": str(folder)}):
        command = "executor" if name == EXECUTOR_NAME else "serve"
        return f"\n  Start it: `ecos {command} --group {name}.yml`"
    if installation and not (get_settings_path(folder).exists() or get_operator_token_path(folder).exists()):
        return (
            f" Your installation is in {installation}: set ECOS_DATA_DIR to that, "
            f"or run this without ECOS_DATA_DIR in a folder that has no {DEFAULT_DATA_DIR}."
        )
    if find_ledger_to_read(folder).exists():
        with suppress(Misconfigured):
            if is_scanned({"ECOS_DATA_DIR": str(folder)}) and not get_settings_path(folder).exists():
                return " A scan only reads.\n  Start the bot first: `ecos up`"
        return _name_start_command(folder)
    return f"\n  Set one up and start it: `ecos up`\n  On a server: `ecos serve`{FIRST_STEPS_HINT}"


def _name_start_command(folder: Path) -> str:
    with suppress(Misconfigured):
        settings = read_settings_file(folder)
        if settings and not settings.get("ECOS_APP_ID"):
            return "\n  Start it: `ecos up`"
    return "\n  Start it: `ecos serve`"


def _read_bot_file(path: Path, environment: Mapping[str, str]) -> str:
    """Read a file that the running bot writes into the data folder. Raises Outage or Misconfigured, with advice."""
    try:
        return path.read_text("ascii")
    except FileNotFoundError:
        raise Outage(f"no bot runs in {path.parent}.{_choose_start_advice(environment)}") from None
    except PermissionError as error:
        raise Outage(
            f"{path}: {error.strerror}: only the bot's own user may speak to it; run this as that user"
        ) from None
    except OSError as error:
        raise Misconfigured(f"ECOS_DATA_DIR: {path} cannot be read ({error.strerror}): name the bot's folder") from None

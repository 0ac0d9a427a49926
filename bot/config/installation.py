"""Lets commands find the user's installation from any folder.

``ecos init`` and ``ecos up`` write its data folder into a file in the user's state folder. No parent of the current
folder can name one, since somebody else may have written it. Nearly every command imports this, so it imports little.
"""

import os
from collections.abc import Mapping
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.folder import get_bot_address_path, get_ledger_path, get_settings_path, is_folder_of_server
from bot.config.plain_text import read_text
from bot.config.settings_file import read_settings_file
from bot.config.variables import BUBBLEWRAP_VARIABLE, DEFAULT_DATA_DIR, is_in_sandbox
from bot.system.files import replace_file
from bot.system.places import get_state_folder
from bot.system.private_files import has_trusted_owner, is_writable_by_others, make_private_folder, write_private_file

IN_AGENT_RUN_VARIABLE = "ECOS_IN_RUN"
"""The variable that the runner sets for every process that it starts: the agent, the set-up and the tests."""
_CLIENT_VARIABLES = ("ECOS_URL", "ECOS_TOKEN")
_OVERRIDING_VARIABLES = ("ECOS_DATA_DIR", *_CLIENT_VARIABLES)


def get_default_data_folder(environment: Mapping[str, str]) -> Path:
    """Return where ``ecos up`` keeps a new installation. Raises Misconfigured if the user has no home folder."""
    try:
        return get_state_folder(environment) / "ecos" / "data"
    except OSError as error:
        raise Misconfigured(f"{error}: set it, or name a folder in ECOS_DATA_DIR") from None


def remember_installation(environment: Mapping[str, str], data_dir: Path) -> bool:
    """Record ``data_dir`` as the installation that commands find, in place of an earlier one.

    Returns whether commands now find an installation.
    """
    if is_in_agent_run(environment):
        return False
    try:
        record = _locate_record(environment)
        make_private_folder(record.parent)
        temporary_file = record.with_name(f"{record.name}.{os.getpid()}.new")
        write_private_file(temporary_file, f"{data_dir.resolve()}\n")
        replace_file(temporary_file, record)
    except OSError, UnicodeError:
        return False
    return find_installation(environment) is not None


def find_installation(environment: Mapping[str, str]) -> Path | None:
    """Return the data folder that was remembered, if it still has its settings file.

    A process that the runner started always gets None.
    """
    if is_in_agent_run(environment):
        return None
    try:
        record = _locate_record(environment)
        if not (_is_protected(record.parent) and _is_protected(record)):
            return None
        folder = Path(read_text(record).strip())
        is_usable = folder.is_absolute() and has_trusted_owner(folder) and get_settings_path(folder).is_file()
    except OSError, ValueError:
        return None
    return folder if is_usable else None


def add_installation_to_environment(
    environment: Mapping[str, str], *, may_read_scan: bool = False
) -> Mapping[str, str]:
    """Return ``environment`` with the remembered installation as ``ECOS_DATA_DIR``.

    It is returned unchanged if a variable overrules the installation, or if the current folder has a data
    folder other than a scan's. With ``may_read_scan``, a scan that was made after the bot stopped counts too.
    """
    folder = None if is_installation_overruled(environment) else find_installation(environment)
    if folder is None:
        return environment
    local_folder = Path(DEFAULT_DATA_DIR)
    if os.path.lexists(local_folder):
        is_scan = not is_folder_of_server(local_folder) and get_ledger_path(local_folder).exists()
        if not is_scan or (may_read_scan and _has_stopped_before_scan(folder, local_folder)):
            return environment
    return {**environment, "ECOS_DATA_DIR": str(folder)}


def read_bubblewrap_choice(settings: Mapping[str, str]) -> str:
    """Return the value of ``ECOS_BUBBLEWRAP``, which is empty if nobody has chosen. Raises Misconfigured.

    The choice protects this machine, whichever bot an agent works for. So that of the user's installation also holds
    where ``ECOS_URL`` or ``ECOS_TOKEN`` keeps its other settings from being read.
    """
    choice = settings.get(BUBBLEWRAP_VARIABLE, "").strip()
    names_own_bot = any(settings.get(name, "").strip() for name in _CLIENT_VARIABLES)
    if choice or not names_own_bot or is_in_sandbox(settings):
        return choice
    folder = find_installation(settings)
    return read_settings_file(folder).get(BUBBLEWRAP_VARIABLE, "").strip() if folder else ""


def _has_stopped_before_scan(installation: Path, scan_folder: Path) -> bool:
    """Return whether the bot of ``installation`` does not run, and has logged nothing since the scan."""
    if get_bot_address_path(installation).exists():
        return False
    ledger = get_ledger_path(installation)
    scanned_at = get_ledger_path(scan_folder).stat().st_mtime
    return not ledger.exists() or ledger.stat().st_mtime < scanned_at


def is_installation_overruled(environment: Mapping[str, str]) -> bool:
    """Return whether a variable is set that takes precedence over the remembered installation.

    ``ECOS_TOKEN`` is among them, since whoever has such a token is not the operator.
    """
    return any(environment.get(name, "").strip() for name in _OVERRIDING_VARIABLES)


def is_in_agent_run(environment: Mapping[str, str]) -> bool:
    """Return whether the runner started this process, directly or through an agent.

    Tox and MCP clients drop variables, so a current folder inside a runner's workspace counts too.
    """
    if IN_AGENT_RUN_VARIABLE in environment:
        return True
    try:
        parents = Path.cwd().parents
        return any(path.name == "work" and path.with_name("runners").is_dir() for path in parents)
    except OSError:
        return True  # The current folder is gone, and may have been a workspace.


def _locate_record(environment: Mapping[str, str]) -> Path:
    """Return the path of the file in which the installation's data folder is remembered."""
    return get_state_folder(environment) / "ecos" / "installation"


def _is_protected(path: Path) -> bool:
    """Return whether ``path`` belongs to this user and no other user may write to it."""
    return has_trusted_owner(path) and not is_writable_by_others(path)

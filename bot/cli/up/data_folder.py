"""Chooses the data folder of ``ecos up``."""

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.folder import get_ledger_path, get_operator_token_path, get_settings_path, is_folder_of_server
from bot.config.installation import find_installation, get_default_data_folder, is_in_agent_run
from bot.config.programs import refuse_git_tracked_folder
from bot.config.variables import DEFAULT_DATA_DIR, get_data_dir, read_variables_with_defaults
from bot.system.files import is_link, remove_file
from bot.system.private_files import has_trusted_owner, make_private_folder, was_made_private


def choose_data_folder(environment: Mapping[str, str]) -> Path:
    """Return the data folder for ``ecos up``. Raises Misconfigured.

    The choices are, in this order: the folder in ``ECOS_DATA_DIR``, that of a bot in the current folder, the
    user's installation, and a new folder.
    """
    _require_operator(environment)
    local_folder = Path(DEFAULT_DATA_DIR).absolute()
    if environment.get("ECOS_DATA_DIR", "").strip():
        return get_data_dir(environment).absolute()
    if get_settings_path(local_folder).exists() or _was_made_by_user(get_operator_token_path(local_folder)):
        return local_folder
    if installation := find_installation(environment):
        return installation
    folder = get_default_data_folder(environment)
    if _was_made_by_user(get_ledger_path(local_folder)) and not get_ledger_path(folder).exists():
        return _move_scan(local_folder, folder)
    return folder


def is_hidden_by_scan(folder: Path, environment: Mapping[str, str]) -> bool:
    """Return whether other commands would use a ledger in the current folder, and not ``folder``.

    They pass over a scan only if they can tell it from the data of a server.
    """
    usual_folder = get_data_dir(environment).absolute()
    has_other_ledger = usual_folder != folder and get_ledger_path(usual_folder).exists()
    return has_other_ledger and is_folder_of_server(usual_folder)


def is_set_up(settings: Mapping[str, str]) -> bool:
    """Return whether the settings name a policy or an App, as they do after ``ecos init`` or ``ecos setup``."""
    texts = read_variables_with_defaults(settings)
    return bool(texts["ECOS_ECOSYSTEM"] or texts["ECOS_APP_ID"])


def _was_made_by_user(file: Path) -> bool:
    """Return whether ``file`` belongs to this user and is as private as ecos makes its files.

    Other files are not trusted, since a downloaded ledger could approve texts and request runs.
    """
    try:
        return file.exists() and has_trusted_owner(file) and was_made_private(file)
    except OSError:
        return False


def _require_operator(environment: Mapping[str, str]) -> None:
    """Raise Misconfigured unless the caller is the operator, since ``ecos up`` prints the operator's sign-in
    address.
    """
    if is_in_agent_run(environment):
        raise Misconfigured("`ecos up` is for you, and not for a program that ecos started")
    for name in ("ECOS_TOKEN", "ECOS_URL"):
        if environment.get(name, "").strip():
            raise Misconfigured(
                f"{name} is set, and `ecos up` is for the user of this machine: use a terminal without it"
            )


def _move_scan(scan_folder: Path, folder: Path) -> Path:
    """Try to move the data of a scan to ``folder``, and return the folder that has the data afterwards."""
    refuse_git_tracked_folder(scan_folder)
    with suppress(OSError):  # such as on another drive
        has_subfolders = any(path.is_dir() for path in scan_folder.iterdir())
        if has_trusted_owner(scan_folder) and not is_link(scan_folder) and not has_subfolders:
            make_private_folder(folder.parent)
            if folder.exists():  # A start that failed has left it.
                remove_file(folder / ".gitignore")
                folder.rmdir()
            return scan_folder.rename(folder)
    return scan_folder

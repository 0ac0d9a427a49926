"""Writes what `ecos serve` needs to know of a new App: its key, and the settings file."""

import os
from collections.abc import Mapping
from errno import EEXIST
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.cli.new_app.exchange import RegisteredApp
from bot.config.folder import get_app_key_path, get_settings_path, make_data_folder
from bot.config.settings_file import read_settings_file, render_updated_settings_file
from bot.system.files import remove_file, replace_file
from bot.system.private_files import create_private_file


def list_existing_app_files(folder: Path) -> list[Path]:
    """Create ``folder`` if needed, and return the key and the settings file that an earlier App left in it.

    Raises Misconfigured if this user cannot write into the folder.
    """
    make_data_folder(folder)
    if not os.access(folder, os.W_OK | os.X_OK):
        raise Misconfigured(f"ECOS_DATA_DIR: this user may not write into {folder}: name another folder")
    key = [get_app_key_path(folder)] if os.path.lexists(get_app_key_path(folder)) else []
    return [*key, get_settings_path(folder)] if _read_saved_app_id(folder) else key


def _read_saved_app_id(folder: Path) -> str:
    """Return the App's id from the settings file, or an empty string. `ecos init` writes a file without one."""
    return read_settings_file(folder).get("ECOS_APP_ID", "")


def write_app_files(folder: Path, app: RegisteredApp, extra_settings: Mapping[str, str], *, replace: bool) -> None:
    """Write the App's key and settings into ``folder``, along with ``extra_settings``. All other settings stay.

    No file changes before the contents of both are on disk. Raises OSError, also if a file of another App
    exists and may not be replaced; the same call can then be tried again.
    """
    settings = {
        "ECOS_APP_ID": str(app.number),
        "ECOS_PRIVATE_KEY_PATH": get_app_key_path(folder).name,
        "ECOS_WEBHOOK_SECRET": app.webhook_secret,
        **extra_settings,
    }
    if app.client_secret:
        settings |= {"ECOS_CLIENT_ID": app.client_id, "ECOS_CLIENT_SECRET": app.client_secret}
    key = get_app_key_path(folder)
    texts = {key: app.key, get_settings_path(folder): render_updated_settings_file(folder, settings)}
    is_foreign = {
        key: key.exists() and key.read_bytes() != app.key.encode(),
        get_settings_path(folder): _read_saved_app_id(folder) not in ("", str(app.number)),
    }
    for path in texts:
        if not replace and is_foreign[path]:
            raise FileExistsError(EEXIST, os.strerror(EEXIST), str(path))
    temporary_paths = {path: path.with_name(f"{path.name}.new") for path in texts}
    try:
        for path, text in texts.items():
            _write_private_file(temporary_paths[path], text)
        for path in texts:
            replace_file(temporary_paths[path], path)
    finally:
        for path in temporary_paths.values():
            path.unlink(missing_ok=True)


def get_redirect_file_path(folder: Path) -> Path:
    return folder.absolute() / "setup.html"


def write_redirect_file(folder: Path, page: str) -> str:
    """Write a private HTML file that redirects to ``page``, and return its ``file:`` URL. Raises OSError.

    The browser is started with this file because the page's address is a secret, and all users of the machine
    can read the arguments of a browser.
    """
    path = get_redirect_file_path(folder)
    _write_private_file(path, f'<meta http-equiv="refresh" content="0; url={page}">\n')
    return path.as_uri()


def _write_private_file(path: Path, text: str) -> None:
    """Write ``text`` to a new file at ``path`` and sync it to disk. No other user can read the file at any time."""
    remove_file(path)
    with os.fdopen(create_private_file(path), "wb") as file:
        file.write(text.encode())
        file.flush()
        os.fsync(file.fileno())

"""Writes what `ecos serve` needs to know of a new App: its key, and the settings file."""

import os
from collections.abc import Mapping
from errno import EEXIST
from pathlib import Path

from bot.cli.new_app.exchange import RegisteredApp
from bot.config.folder import get_app_key_path, get_settings_path, make_data_folder
from bot.config.saved import read_settings_file, render_updated_settings_file
from bot.errors import Misconfigured
from bot.system.files import remove_file, replace_file
from bot.system.private_files import create_private_file


def present(folder: Path) -> list[Path]:
    """The files of an earlier App. Raises Misconfigured if it could write none."""
    make_data_folder(folder)
    if not os.access(folder, os.W_OK | os.X_OK):
        raise Misconfigured(
            f"ECOS_DATA_DIR: this user may not write into {folder}: name another folder"
        )
    key = [get_app_key_path(folder)] if os.path.lexists(get_app_key_path(folder)) else []
    return [*key, get_settings_path(folder)] if _app_in(folder) else key


def _app_in(folder: Path) -> str:
    """The number of the App in the settings file. `ecos init` writes a file without one."""
    return read_settings_file(folder).get("ECOS_APP_ID", "")


def write(folder: Path, made: RegisteredApp, more: Mapping[str, str], *, replace: bool) -> None:
    """Write the key and the settings. ``more`` are further settings; all others in the file stay.

    No file changes before the contents of both are on disk. Raises OSError, also if a file of another App exists
    and may not be replaced; the same call can then be tried again.
    """
    settings = {
        "ECOS_APP_ID": str(made.number),
        "ECOS_PRIVATE_KEY_PATH": get_app_key_path(folder).name,
        "ECOS_WEBHOOK_SECRET": made.webhook_secret,
        **more,
    }
    if made.client_secret:
        settings |= {"ECOS_CLIENT_ID": made.client_id, "ECOS_CLIENT_SECRET": made.client_secret}
    key = get_app_key_path(folder)
    texts = {
        key: made.key,
        get_settings_path(folder): render_updated_settings_file(folder, settings),
    }
    foreign = {
        key: key.exists() and key.read_bytes() != made.key.encode(),
        get_settings_path(folder): _app_in(folder) not in ("", str(made.number)),
    }
    for path in texts:
        if not replace and foreign[path]:
            raise FileExistsError(EEXIST, os.strerror(EEXIST), str(path))
    fresh = {path: path.with_name(f"{path.name}.new") for path in texts}
    try:
        for path, text in texts.items():
            _write(fresh[path], text)
        for path in texts:
            replace_file(fresh[path], path)
    finally:
        for path in fresh.values():
            path.unlink(missing_ok=True)


def link_in(folder: Path) -> Path:
    return folder.absolute() / "setup.html"


def write_link(folder: Path, page: str) -> str:
    """The address of a file that leads to ``page``. Raises OSError.

    All users of the machine can read the arguments of a browser, and the address of the page is a secret.
    """
    path = link_in(folder)
    _write(path, f'<meta http-equiv="refresh" content="0; url={page}">\n')
    return path.as_uri()


def _write(path: Path, text: str) -> None:
    """Nobody else can read the new file at any time."""
    remove_file(path)
    with os.fdopen(create_private_file(path), "wb") as file:
        file.write(text.encode())
        file.flush()
        os.fsync(file.fileno())

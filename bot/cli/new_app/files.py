"""Writes what `ecos serve` needs to know of a new App: its key, and the settings file."""

import os
from collections.abc import Mapping
from errno import EEXIST
from pathlib import Path

from bot.cli.new_app.exchange import RegisteredApp
from bot.config.folder import key_in, make_folder, settings_in
from bot.config.saved import renewed_text, saved_text
from bot.errors import Misconfigured
from bot.system.files import remove_file, replace_file
from bot.system.private_files import create_private


def present(folder: Path) -> list[Path]:
    """The files that :func:`write` would make and that exist. Raises Misconfigured if it could write none."""
    make_folder(folder)
    if not os.access(folder, os.W_OK | os.X_OK):
        raise Misconfigured(
            f"ECOS_DATA_DIR: this user may not write into {folder}: name another folder"
        )
    return [file for file in (key_in(folder), settings_in(folder)) if os.path.lexists(file)]


def write(folder: Path, made: RegisteredApp, more: Mapping[str, str], *, replace: bool) -> None:
    """Write the key and the settings. ``more`` are further settings.

    No file changes before the contents of both are on disk. Raises OSError, also if a file with other contents exists
    and may not be replaced; the same call can then be tried again.
    """
    settings = {
        "ECOS_APP_ID": str(made.number),
        "ECOS_PRIVATE_KEY_PATH": key_in(folder).name,
        "ECOS_WEBHOOK_SECRET": made.webhook_secret,
        **more,
    }
    if made.client_secret:
        settings |= {"ECOS_CLIENT_ID": made.client_id, "ECOS_CLIENT_SECRET": made.client_secret}
    text = renewed_text(folder, settings) if replace else saved_text(settings)
    texts = {key_in(folder): made.key, settings_in(folder): text}
    for path, text in texts.items():
        if not replace and path.exists() and path.read_bytes() != text.encode():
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
    with os.fdopen(create_private(path), "wb") as file:
        file.write(text.encode())
        file.flush()
        os.fsync(file.fileno())

"""The files of ``ecos sandbox``: the App's key, its webhook secret, tokens of people, and the settings of ecos itself.

They stay the same from one start to the next, so that other programs can keep their settings.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from secrets import token_hex
from urllib.parse import quote, urlsplit

import yaml

from bot.config.folder import get_app_key_path, get_settings_path, list_private_files
from bot.config.plain_text import read_text
from bot.config.research import build_sandbox_research_settings
from bot.config.saved import render_settings_file
from bot.errors import Misconfigured
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stories.seed import new_key
from bot.lab.sandbox.web.oauth import admins
from bot.system.private_files import ensure_private_file, make_private_folder, write_private_file

APP_ID = 29


def open_folder(folder: Path) -> None:
    """Make the folder. Raises Misconfigured if it cannot be used, or belongs to another App."""
    try:
        make_private_folder(folder)
        theirs = list_private_files(folder) or get_app_key_path(folder).exists()
        taken = theirs and not secret_in(folder).exists()
    except OSError as error:
        raise Misconfigured(
            f"--data: {folder} cannot be made ({error.strerror}): name a folder that you may fill"
        ) from None
    if taken:
        raise Misconfigured(f"--data: {folder} has files of another App: name another folder")


def kept(path: Path, make: Callable[[], str]) -> str:
    """The text of a private file, which is written if it is not there."""
    with _usable(path):
        ensure_private_file(path)
        text = read_text(path).strip()
        if not text:
            text = make()
            write_private_file(path, text)
    return text


@contextmanager
def _usable(path: Path) -> Iterator[None]:
    """Raises Misconfigured if the file at ``path`` cannot be read or written."""
    try:
        yield
    except (OSError, ValueError) as error:
        reason = getattr(error, "strerror", None) or "it is no text"
        raise Misconfigured(f"--data: {path} cannot be used ({reason}): delete it") from None


def key(folder: Path) -> str:
    return kept(get_app_key_path(folder), new_key)


def secret_in(folder: Path) -> Path:
    return folder / "webhook.secret"


def secret(folder: Path) -> str:
    return kept(secret_in(folder), lambda: token_hex(20))


def token_in(folder: Path, login: str) -> Path:
    return folder / f"{quote(login, safe='')}.token"


def tokens(folder: Path, logins: Iterable[str]) -> dict[str, str]:
    """The token of each of these people, in the format of GitHub's personal access tokens."""
    return {
        kept(token_in(folder, login), lambda: f"ghp_{token_hex(18)}"): login for login in logins
    }


def write_settings(
    folder: Path, store: Store, dashboard: int, policy: yaml.Node | None, webhook: str | None
) -> None:
    """What ``ecos serve`` needs for the sandbox, and to listen at ``webhook``. ``policy`` is as the story has it."""
    api = store.links.api
    app = store.app
    papers = build_sandbox_research_settings(api.removesuffix("/api"))
    settings = {
        "ECOS_APP_ID": str(APP_ID),
        "ECOS_PRIVATE_KEY_PATH": get_app_key_path(folder).name,
        "ECOS_WEBHOOK_SECRET": app.webhook_secret,
        "ECOS_GITHUB_API_URL": api,
        "ECOS_ARXIV_URL": papers.arxiv,
        "ECOS_CROSSREF_URL": papers.crossref,
        "ECOS_CLIENT_ID": app.client_id,
        "ECOS_CLIENT_SECRET": app.client_secret,
        "ECOS_DASHBOARD_PORT": str(dashboard),
        "ECOS_DASHBOARD_OPERATORS": ",".join(admins(store)),
    }
    if webhook is not None and (port := urlsplit(webhook).port):
        settings["ECOS_PORT"] = str(port)
    if policy is not None:
        file = folder / "ecosystem.yml"
        settings["ECOS_ECOSYSTEM"] = file.name
        with _usable(file):
            write_private_file(
                file, yaml.serialize(policy, Dumper=yaml.SafeDumper, allow_unicode=True)
            )
    path = get_settings_path(folder)
    with _usable(path):
        write_private_file(path, render_settings_file(settings))

"""The files of ``ecos sandbox``: the App's key, its webhook secret, tokens of people, and the settings of ecos itself.

They stay the same from one start to the next, so that other programs can keep their settings.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from secrets import token_hex
from urllib.parse import quote, urlsplit

import yaml

from bot.basics.errors import Misconfigured
from bot.config.folder import get_app_key_path, get_settings_path, list_private_files
from bot.config.plain_text import read_text
from bot.config.research import build_sandbox_research_settings
from bot.config.settings_file import render_settings_file
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stories.seed import new_key
from bot.lab.sandbox.web.oauth import admins
from bot.system.private_files import ensure_private_file, make_private_folder, write_private_file

APP_ID = 29


def prepare_folder(folder: Path) -> None:
    """Create the sandbox's data folder. Raises Misconfigured if it cannot be used, or belongs to another App."""
    try:
        make_private_folder(folder)
        has_app_files = list_private_files(folder) or get_app_key_path(folder).exists()
        is_foreign = has_app_files and not get_secret_path(folder).exists()
    except OSError as error:
        raise Misconfigured(
            f"--data: {folder} cannot be made ({error.strerror}): name a folder that you may fill"
        ) from None
    if is_foreign:
        raise Misconfigured(f"--data: {folder} has files of another App: name another folder")


def read_or_create_file(path: Path, make_text: Callable[[], str]) -> str:
    """Return the text of the private file at ``path``. If it is missing or empty, first fill it from ``make_text``."""
    with _report_file_errors(path):
        ensure_private_file(path)
        text = read_text(path).strip()
        if not text:
            text = make_text()
            write_private_file(path, text)
    return text


@contextmanager
def _report_file_errors(path: Path) -> Iterator[None]:
    """Turn a failure to read or write the file at ``path`` within the block into Misconfigured."""
    try:
        yield
    except (OSError, ValueError) as error:
        reason = getattr(error, "strerror", None) or "it is no text"
        raise Misconfigured(f"--data: {path} cannot be used ({reason}): delete it") from None


def load_or_create_key(folder: Path) -> str:
    return read_or_create_file(get_app_key_path(folder), new_key)


def get_secret_path(folder: Path) -> Path:
    return folder / "webhook.secret"


def load_or_create_secret(folder: Path) -> str:
    return read_or_create_file(get_secret_path(folder), lambda: token_hex(20))


def get_token_path(folder: Path, login: str) -> Path:
    return folder / f"{quote(login, safe='')}.token"


def load_or_create_tokens(folder: Path, logins: Iterable[str]) -> dict[str, str]:
    """Return a map from token to login for these people, creating the token files that are missing.

    The tokens have the format of GitHub's personal access tokens.
    """
    return {
        read_or_create_file(get_token_path(folder, login), lambda: f"ghp_{token_hex(18)}"): login for login in logins
    }


def write_settings(
    folder: Path, store: Store, dashboard_port: int, policy: yaml.Node | None, webhook: str | None
) -> None:
    """Write the settings with which ``ecos serve`` uses the sandbox and listens at ``webhook``.

    ``policy`` is the story's policy as a YAML node. If there is one, it is written to ``ecosystem.yml``.
    """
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
        "ECOS_DASHBOARD_PORT": str(dashboard_port),
        "ECOS_DASHBOARD_OPERATORS": ",".join(admins(store)),
    }
    if webhook is not None and (port := urlsplit(webhook).port):
        settings["ECOS_PORT"] = str(port)
    if policy is not None:
        file = folder / "ecosystem.yml"
        settings["ECOS_ECOSYSTEM"] = file.name
        with _report_file_errors(file):
            write_private_file(file, yaml.serialize(policy, Dumper=yaml.SafeDumper, allow_unicode=True))
    path = get_settings_path(folder)
    with _report_file_errors(path):
        write_private_file(path, render_settings_file(settings))

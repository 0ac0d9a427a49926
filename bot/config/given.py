"""Removes from the environment what shells remove, and files for ``docker --env-file`` and systemd may keep."""

from collections.abc import Mapping
from pathlib import Path

from bot.config.plain_text import unquoted

PATHS = frozenset(
    f"ECOS_{name}"
    for name in (
        *("PRIVATE_KEY_PATH", "DATA_DIR", "ECOSYSTEM", "CREW_PYTHON"),
        *("LLM_KEY_FILE", "LLM_RECORD", "LLM_REPLAY"),
    )
)
SECRET = "ECOS_WEBHOOK_SECRET"  # noqa: S105 the name of a variable
"""Its quotes may belong to it: ``webhook_secrets`` takes it with and without them."""


def as_given(environment: Mapping[str, str]) -> dict[str, str]:
    """``environment`` without quotes around the values that ecos reads, and with the home folder in place of ``~``."""
    return {name: _plain(name, value) for name, value in environment.items()}


def _plain(name: str, value: str) -> str:
    if name in PATHS:
        return _path(value)
    ours = name.startswith("ECOS_") or name.endswith("_API_KEY")
    return unquoted(value) if ours and name != SECRET else value


def _path(value: str) -> str:
    """As it is if it exists like that: an earlier ecos may have made the folder."""
    plain = unquoted(value)
    try:
        if Path(value.strip()).exists():
            return value
        return str(Path(plain).expanduser()) if plain.startswith("~") else plain
    except (OSError, ValueError, RuntimeError):  # It is not a path, or the user has no home folder.
        return value


def webhook_secrets(environment: Mapping[str, str]) -> tuple[str, ...]:
    """Each secret, and the same without quotes around it."""
    text = environment.get(SECRET, "")
    parts = [part.strip() for whole in (unquoted(text), text) for part in whole.split(",")]
    return tuple(dict.fromkeys(one for part in parts for one in (unquoted(part), part) if one))

"""Normalizes environment variables as a shell would have done: it removes quotes and expands ``~``.

Files for ``docker --env-file`` and systemd may leave both in the values.
"""

from collections.abc import Mapping
from pathlib import Path

from bot.config.plain_text import strip_quotes

PATH_VARIABLES = frozenset(
    f"ECOS_{name}"
    for name in (
        *("PRIVATE_KEY_PATH", "DATA_DIR", "ECOSYSTEM", "CREW_PYTHON"),
        *("LLM_KEY_FILE", "LLM_RECORD", "LLM_REPLAY"),
    )
)
WEBHOOK_SECRET_VARIABLE = "ECOS_WEBHOOK_SECRET"
"""The variable with the webhook secret.

Its quotes may be part of the secret, so ``parse_webhook_secrets`` accepts it with and without them.
"""


def normalize_environment(environment: Mapping[str, str]) -> dict[str, str]:
    """Return ``environment`` without quotes around the values that ecos reads, and with ``~`` expanded in its paths."""
    return {name: _normalize_value(name, value) for name, value in environment.items()}


def _normalize_value(name: str, value: str) -> str:
    if name in PATH_VARIABLES:
        return _normalize_path(value)
    is_read_by_ecos = name.startswith("ECOS_") or name.endswith("_API_KEY")
    return strip_quotes(value) if is_read_by_ecos and name != WEBHOOK_SECRET_VARIABLE else value


def _normalize_path(value: str) -> str:
    """Remove quotes from a path and expand ``~``, unless the path exists exactly as it is written.

    An earlier version of ecos may have created a folder with that literal name.
    """
    unquoted_path = strip_quotes(value)
    try:
        if Path(value.strip()).exists():
            return value
        return str(Path(unquoted_path).expanduser()) if unquoted_path.startswith("~") else unquoted_path
    except OSError, ValueError, RuntimeError:  # It is not a path, or the user has no home folder.
        return value


def parse_webhook_secrets(environment: Mapping[str, str]) -> tuple[str, ...]:
    """Return each of the comma-separated webhook secrets, both with and without any quotes around it."""
    text = environment.get(WEBHOOK_SECRET_VARIABLE, "")
    parts = [part.strip() for variant in (strip_quotes(text), text) for part in variant.split(",")]
    return tuple(dict.fromkeys(secret for part in parts for secret in (strip_quotes(part), part) if secret))

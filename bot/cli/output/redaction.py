"""Removes secrets from errors and from the log."""

import re
from collections.abc import Iterable, Mapping
from typing import Any

from bot.config.crews import KEY_FILE_VARIABLE, collect_model_secrets
from bot.config.normalization import parse_webhook_secrets
from bot.config.notify import list_secret_addresses
from bot.config.values import is_plausible_path
from bot.config.variables import PRIVATE_KEY_PATH_VARIABLE, PRIVATE_KEY_VARIABLE, USER_TOKEN_VARIABLES
from bot.crews.settings import SECRET_PLACEHOLDER
from bot.text.github_tokens import TOKEN_LOOKALIKE
from bot.text.secrets import SecretScanner

_SECRET_PATTERN = re.compile(
    r"-----BEGIN [A-Z0-9 ]+-----.*?(?:-----END [A-Z0-9 ]+-----|\Z)"
    r"|\beyJ[\w-]+\.[\w-]+(?:\.[\w-]*)?"
    rf"|{TOKEN_LOOKALIKE}"
    r"|\becos_[0-9a-f]{32,}"
    r"|\b(?:sk-|gsk_|xai-|hf_|AIza)[\w-]{8,}"  # keys of models' providers
    r"|(?<=://)[^\s/@]+(?=@)"
    r"|(?<=\b[Bb]earer )[\w.~+/=-]+",
    re.DOTALL,
)
"""Matches text that looks like a secret. It matches more than ``SecretScanner`` does, since a false match here
stops no work.
"""
_MIN_SECRET_LENGTH = 4
"""Shorter secrets are not removed, since that would hide half the log."""


class SecretRedactor:
    """Removes everything that looks like a key, a token or a signature, and the given secrets."""

    def __init__(self, secrets: Iterable[str]) -> None:
        self._secrets: list[str] = []
        self.add(secrets)

    def add(self, secrets: Iterable[str]) -> None:
        """Add ``secrets`` to the strings that are removed."""
        all_secrets = {*self._secrets, *(secret for secret in secrets if len(secret) >= _MIN_SECRET_LENGTH)}
        self._secrets = sorted(all_secrets, key=len, reverse=True)

    def add_settings(self, settings: Mapping[str, str]) -> None:
        """Add the secrets among ``settings`` to the strings that are removed."""
        self.add(list_secret_settings(settings))

    def __call__(self, text: str) -> str:
        for secret in self._secrets:
            text = text.replace(secret, SECRET_PLACEHOLDER)
        return SecretScanner().mask(_SECRET_PATTERN.sub(SECRET_PLACEHOLDER, text), SECRET_PLACEHOLDER)

    def redact_value(self, value: Any) -> Any:
        """Return a value of a log line with the secrets removed, also from nested mappings and sequences."""
        match value:
            case bool() | int() | float() | None:
                return value
            case str():
                return self(value)
            case Mapping():
                return {self(str(name)): self.redact_value(element) for name, element in value.items()}
            case list() | tuple():
                return [self.redact_value(element) for element in value]
            case _:
                return self(repr(value))


def list_secret_settings(environment: Mapping[str, str]) -> tuple[str, ...]:
    """Return the values of the secret settings, including a key that was given in place of its path."""
    paths = (environment.get(name, "").strip() for name in (PRIVATE_KEY_PATH_VARIABLE, KEY_FILE_VARIABLE))
    misplaced = (path for path in paths if not is_plausible_path(path))
    webhook = parse_webhook_secrets(environment)
    keys = (
        environment.get(name, "").strip()
        for name in (PRIVATE_KEY_VARIABLE, "ECOS_CLIENT_SECRET", *USER_TOKEN_VARIABLES)
    )
    addresses = list_secret_addresses(environment)
    return (*webhook, *keys, *misplaced, *addresses, *collect_model_secrets(environment))

"""Removes secrets from errors and from the log."""

import re
from collections.abc import Iterable, Mapping
from typing import Any

from bot.config.crews import KEY_FILE_VARIABLE, collect_model_secrets
from bot.config.given import parse_webhook_secrets
from bot.config.values import is_plausible_path
from bot.config.variables import (
    PRIVATE_KEY_PATH_VARIABLE,
    PRIVATE_KEY_VARIABLE,
    USER_TOKEN_VARIABLES,
)
from bot.crews.settings import SECRET_PLACEHOLDER
from bot.text.secrets import SecretScanner

_SECRETS = re.compile(
    r"-----BEGIN [A-Z0-9 ]+-----.*?(?:-----END [A-Z0-9 ]+-----|\Z)"
    r"|\beyJ[\w-]+\.[\w-]+(?:\.[\w-]*)?"
    r"|\b(?:gh[a-z]_|github_pat_)\w+|\becos_[0-9a-f]{32,}"
    r"|\b(?:sk-|gsk_|xai-|hf_|AIza)[\w-]{8,}"  # keys of models' providers
    r"|(?<=://)[^\s/@]+(?=@)"
    r"|(?<=\b[Bb]earer )[\w.~+/=-]+",
    re.DOTALL,
)
"""Wider than the forms of ``SecretScanner``, since a wrong match here stops no work."""
_SHORTEST = 4
"""Shorter secrets are not removed, since that would hide half the log."""


class Redaction:
    """Removes everything that looks like a key, a token or a signature, and the given secrets."""

    def __init__(self, secrets: Iterable[str]) -> None:
        self._secrets: list[str] = []
        self.add(secrets)

    def add(self, secrets: Iterable[str]) -> None:
        """Remove these, too."""
        known = {*self._secrets, *(one for one in secrets if len(one) >= _SHORTEST)}
        self._secrets = sorted(known, key=len, reverse=True)

    def add_settings(self, settings: Mapping[str, str]) -> None:
        self.add(secrets_of(settings))

    def __call__(self, text: str) -> str:
        for secret in self._secrets:
            text = text.replace(secret, SECRET_PLACEHOLDER)
        return SecretScanner().mask(_SECRETS.sub(SECRET_PLACEHOLDER, text), SECRET_PLACEHOLDER)

    def cleaned(self, value: Any) -> Any:
        """The same for the values of a line of the log."""
        match value:
            case bool() | int() | float() | None:
                return value
            case str():
                return self(value)
            case Mapping():
                return {self(str(name)): self.cleaned(each) for name, each in value.items()}
            case list() | tuple():
                return [self.cleaned(each) for each in value]
            case _:
                return self(repr(value))


def secrets_of(environment: Mapping[str, str]) -> tuple[str, ...]:
    """The secret settings, including a key that was given in place of its path."""
    paths = (
        environment.get(name, "").strip() for name in (PRIVATE_KEY_PATH_VARIABLE, KEY_FILE_VARIABLE)
    )
    misplaced = (path for path in paths if not is_plausible_path(path))
    webhook = parse_webhook_secrets(environment)
    keys = (
        environment.get(name, "").strip()
        for name in (PRIVATE_KEY_VARIABLE, "ECOS_CLIENT_SECRET", *USER_TOKEN_VARIABLES)
    )
    return (*webhook, *keys, *misplaced, *collect_model_secrets(environment))

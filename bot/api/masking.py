"""Masks secrets in the texts of a call by an agent that ``ecos run`` started."""

from collections.abc import Callable, Mapping, Sequence

from bot.api.operation import Params
from bot.record.plain import from_plain, to_plain
from bot.text.fingerprints import Fingerprint, find_fingerprinted_values
from bot.text.secrets import SecretScanner, extract_secrets

TEXTS = ("text", "title", "body", "note", "question")
"""The other arguments name things, and a repository may have the same name as a weak password."""


def mask_outgoing(params: Params, environment: Mapping[str, str]) -> Params:
    """Mask on the agent's machine, where its variables have the values."""
    return _mask_texts(params, SecretScanner(extract_secrets(environment)).mask)


def mask_incoming(params: Params, fingerprints: Sequence[Fingerprint]) -> Params:
    """Mask in the bot, for agents that call it directly or hide their variables from ``ecos``."""
    return _mask_texts(
        params, lambda text: SecretScanner(find_fingerprinted_values(text, fingerprints)).mask(text)
    )


def _mask_texts(params: Params, mask: Callable[[str], str]) -> Params:
    fields = to_plain(params)
    masked = fields | {name: mask(fields[name]) for name in TEXTS if fields.get(name)}
    return params if masked == fields else from_plain(type(params), masked)

"""Masks secrets in the texts of a call by an agent that ``ecos run`` started."""

from collections.abc import Callable, Mapping, Sequence

from bot.record.plain import from_plain, to_plain
from bot.text.fingerprints import Fingerprint, find_secrets_by_fingerprint
from bot.text.secrets import SecretScanner, extract_secrets_from_variables, mask_values

MASKED_FIELDS = ("text", "title", "body", "note", "question")
"""The arguments with free text, in which secrets are masked.

The other arguments name things, and a repository may have the same name as a weak password.
"""


def mask_outgoing[Params](params: Params, environment: Mapping[str, str]) -> Params:
    """Mask the secrets in ``params`` on the agent's machine, where its environment variables have their values."""
    return _mask_texts(params, SecretScanner(extract_secrets_from_variables(environment)).mask)


def mask_incoming[Params](params: Params, fingerprints: Sequence[Fingerprint]) -> Params:
    """Mask the secrets in ``params`` in the bot, which recognizes them by their ``fingerprints``.

    This covers agents that call the bot directly, or hide their variables from ``ecos``.
    """
    return _mask_texts(params, lambda text: mask_values(text, {*find_secrets_by_fingerprint(text, fingerprints)}))


def has_free_text(params: object) -> bool:
    return any(getattr(params, name, "") for name in MASKED_FIELDS)


def _mask_texts[Params](params: Params, mask: Callable[[str], str]) -> Params:
    fields = to_plain(params)
    masked = fields | {name: mask(fields[name]) for name in MASKED_FIELDS if fields.get(name)}
    return params if masked == fields else from_plain(type(params), masked)

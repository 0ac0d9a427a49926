"""Reads whether a person's answer agrees that a copy or a script overwrites their changes. Pure."""

import re

_QUOTED_LINE_PATTERN = re.compile(r"^ *>.*", re.MULTILINE)
_CONSENT_PATTERN = re.compile(r"[\s`\"«]*(?:overwrite|[ée]craser)[\s`\"».!]*", re.IGNORECASE)


def agrees_to_overwrite(answer: str) -> bool:
    """Return whether ``answer`` is the one word "overwrite" or "écraser", apart from lines that it quotes."""
    return _CONSENT_PATTERN.fullmatch(_QUOTED_LINE_PATTERN.sub("", answer)) is not None

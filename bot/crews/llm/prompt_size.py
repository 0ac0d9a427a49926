"""Tells from the tokens that a server reports whether it has cut a prompt in silence, as Ollama does."""

import re
from collections.abc import Iterable
from math import log2

MIN_CREDIBLE_TOKENS = 256
"""A smaller count is no sign of a cut prompt, since gateways and mock servers report placeholders."""
MAX_CHARACTERS_PER_TOKEN = 10
"""No tokenizer packs ordinary text this densely."""
USUAL_MAX_CHARACTERS_PER_TOKEN = 5
"""Prompts with JSON have fewer. This is evidence only for a count that is also the size of a usual context."""
_CONTEXT_SIZE_TOLERANCE_TOKENS = 4
_REPEATED_CHARACTER = re.compile(r"(.)\1{2,}")
_CJK_CHARACTER = re.compile(r"[\u3040-\ud7af]")


def is_prompt_cut(texts: Iterable[str], read_tokens: int) -> bool:
    """Return whether ``read_tokens`` are too few for a prompt of ``texts``."""
    if read_tokens < MIN_CREDIBLE_TOKENS:
        return False
    nearest_context = 2 ** round(log2(read_tokens))
    fills_context = abs(read_tokens - nearest_context) <= _CONTEXT_SIZE_TOLERANCE_TOKENS
    characters_per_token = USUAL_MAX_CHARACTERS_PER_TOKEN if fills_context else MAX_CHARACTERS_PER_TOKEN
    return sum(map(_weigh_characters, texts)) > read_tokens * characters_per_token


def _weigh_characters(text: str) -> int:
    """Count the characters of ``text``, each as much as it adds to the tokens.

    Indentation and lines of dashes take few tokens, and a Chinese character as many as three letters.
    """
    text = _REPEATED_CHARACTER.sub(r"\1", " ".join(text.split()))
    return len(text) + 2 * len(_CJK_CHARACTER.findall(text))

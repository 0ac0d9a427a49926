"""Puts people's words into texts by ecos, so that they mention nobody, link nothing and command nothing."""

import re

QUOTE_LIMIT = 120
"""Code points of other people's words that one quotation shows, at most."""

_HIDDEN = re.compile(
    r"[\x00-\x1f\x7f-\x9f\u00ad\u061c\u180e\u200b\u200e\u200f\u2028-\u202f\u2060-\u206f\ufeff\U000e0000-\U000e007f]+"
)
_RUNS = re.compile(r"`+")
_SPECIAL = re.compile(r"([\\`*_{}\[\]()<>#+\-!|~@&])")
_LINKED = re.compile(r"(\\@|\\#|\bGH\\-|:(?=//)|\bwww(?=\.))", re.IGNORECASE)
"""Where GitHub would make a link or a mention even of escaped words, since it searches the rendered text."""


def quoted(words: str, limit: int = QUOTE_LIMIT) -> str:
    """``words`` as inline code on one line, in which nothing is markup. At most ``limit`` long."""
    line = _HIDDEN.sub(" ", words).strip() or "(nothing)"
    return code(line if len(line) <= limit else line[: limit - 1] + "…")


def code(line: str) -> str:
    fence = "`" * (max((len(run) for run in _RUNS.findall(line)), default=0) + 1)
    pad = " " if line.startswith("`") or line.endswith("`") else ""
    return f"{fence}{pad}{line}{pad}{fence}"


def fenced(text: str, language: str = "text") -> str:
    """``text`` as a block of code, in which nothing is markup."""
    fence = "`" * max((3, *(len(run) + 1 for run in _RUNS.findall(text))))
    return f"{fence}{language}\n{text}\n{fence}"


def escaped(words: str) -> str:
    """``words`` as plain Markdown text."""
    return _SPECIAL.sub(r"\\\1", _HIDDEN.sub(" ", words))


def inert(words: str) -> str:
    """``words`` as plain text that mentions nobody, links nothing and is no formula.

    https://docs.github.com/get-started/writing-on-github/working-with-advanced-formatting/writing-mathematical-expressions
    """
    return _LINKED.sub(r"\1<!-- -->", escaped(words)).replace("$", "<span>$</span>")


def without_escapes(text: str) -> str:
    """Return the words that :func:`inert` made ``text`` of."""
    plain = text.replace("<!-- -->", "").replace("<span>$</span>", "$")
    return re.sub(rf"\\{_SPECIAL.pattern}", r"\1", plain)

"""Escapes people's words for use in ecos's own texts, so that they mention nobody, link nothing and run no command."""

import re

from bot.text.lazy_pattern import compile_lazily

MAX_QUOTE_CHARS = 120
"""The maximum number of code points of other people's words that one quotation shows."""

_HIDDEN_CHARACTERS = compile_lazily(
    r"[\x00-\x1f\x7f-\x9f\u00ad\u061c\u180e\u200b\u200e\u200f\u2028-\u202f\u2060-\u206f\ufeff\U000e0000-\U000e007f]+"
)
_BACKTICK_RUN = compile_lazily(r"`+")
_CODE_SPAN = compile_lazily(r"(?<!`)(`[^`]+`)(?!`)")
_UNSAFE_IN_CODE = compile_lazily(r"[|\\]|<!|-->")
"""Matches what could end a table's cell, or pass for one of ecos's marks, even in code."""
_MARKDOWN_SPECIAL_CHARACTER = compile_lazily(r"([\\`*_{}\[\]()<>#+\-!|~@&])")
_AUTOLINK_TRIGGER = compile_lazily(r"(\\@|\\#|\bGH\\-|:(?=//)|\bwww(?=\.))", re.IGNORECASE)
"""Matches where GitHub would create a link or a mention even in escaped words, since it searches the rendered text."""


def quote_as_code(words: str, limit: int = MAX_QUOTE_CHARS) -> str:
    """Return ``words`` as one line of inline code, in which nothing is markup, cut to at most ``limit`` code points."""
    line = _HIDDEN_CHARACTERS.sub(" ", words).strip() or "(nothing)"
    return format_inline_code(line if len(line) <= limit else line[: limit - 1] + "…")


def format_inline_code(line: str) -> str:
    """Wrap ``line`` in enough backticks that none of its own backticks can end the code span."""
    fence = "`" * (max((len(run) for run in _BACKTICK_RUN.findall(line)), default=0) + 1)
    padding = " " if line.startswith("`") or line.endswith("`") else ""
    return f"{fence}{padding}{line}{padding}{fence}"


def format_code_block(text: str, language: str = "text") -> str:
    """Return ``text`` as a fenced code block, in which nothing is markup."""
    fence = "`" * max((3, *(len(run) + 1 for run in _BACKTICK_RUN.findall(text))))
    return f"{fence}{language}\n{text}\n{fence}"


def escape_markdown(words: str) -> str:
    """Escape Markdown's special characters in ``words``, and replace hidden characters with a space."""
    return _MARKDOWN_SPECIAL_CHARACTER.sub(r"\\\1", _HIDDEN_CHARACTERS.sub(" ", words))


def escape_for_github(words: str) -> str:
    """Return ``words`` as plain text that mentions nobody, links nothing and is not rendered as a formula.

    https://docs.github.com/get-started/writing-on-github/working-with-advanced-formatting/writing-mathematical-expressions
    """
    return _AUTOLINK_TRIGGER.sub(r"\1<!-- -->", escape_markdown(words)).replace("$", "<span>$</span>")


def escape_keeping_code(words: str) -> str:
    """Return ``words`` as :func:`escape_for_github` does, but with their code spans as code."""
    parts = _CODE_SPAN.split(_HIDDEN_CHARACTERS.sub(" ", words))
    return "".join(
        part if position % 2 and not _UNSAFE_IN_CODE.search(part) else escape_for_github(part)
        for position, part in enumerate(parts)
    )


def unescape_github_text(text: str) -> str:
    """Return the original words of a text that :func:`escape_for_github` produced."""
    unwrapped_text = text.replace("<!-- -->", "").replace("<span>$</span>", "$")
    return re.sub(rf"\\{_MARKDOWN_SPECIAL_CHARACTER.pattern}", r"\1", unwrapped_text)

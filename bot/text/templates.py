"""What ecos says to people, as Jinja2 templates: ``texts.en.md`` and ``texts.fr.md`` beside the code that uses them.

Each text is a macro. What is filled in is shown as plain text: it mentions nobody, links nothing and has no markup.
Only :data:`Markdown` is inserted as it stands; templates and functions that make links and quotations return it.
"""

import re
from collections.abc import Callable
from functools import cache
from pathlib import Path

from jinja2 import Environment, StrictUndefined
from markupsafe import Markup as Markdown

from bot.text.escape import code, inert
from bot.vocabulary import Language

__all__ = ["Markdown", "MessageTemplates"]

_PLAIN = re.compile(
    r"(?!.*\b(?:GH-|www\.))[A-Za-z0-9](?:[A-Za-z0-9 .-]|_(?=[A-Za-z0-9])|:(?=[0-9]))*",
    re.IGNORECASE,
)
"""Most names, numbers and times: escaping them would only add characters that a terminal shows."""


class Macros:
    """The texts of one file: ``said.muted(until=…)`` is its macro ``muted``, without white space around it."""

    def __init__(self, file: Path) -> None:
        self._macros = _ENVIRONMENT.from_string(file.read_text("utf-8")).module

    def __getattr__(self, name: str) -> Callable[..., Markdown]:
        macro: Callable[..., Markdown] = getattr(self._macros, name)
        return lambda **values: macro(**values).strip()


class Texts:
    """``Texts(__file__)``: the texts beside the calling module."""

    def __init__(self, file: str) -> None:
        self._folder = Path(file).parent

    def __getitem__(self, language: Language) -> Macros:
        return _read(self._folder, language)


@cache
def _read(folder: Path, language: Language) -> Macros:
    return Macros(folder / f"texts.{language.value}.md")


def _shown(value: object) -> Markdown:
    if isinstance(value, Markdown):
        return value
    if isinstance(value, str | int):
        words = str(value)
        return Markdown(words if _PLAIN.fullmatch(words) else inert(words))  # noqa: S704 escaped here
    raise TypeError(f"a text shows words and numbers, not {value!r}")


# Escaping is on, so that macros return Markdown. _escape_value decides what is escaped, and how.
_ENVIRONMENT = Environment(
    autoescape=True,
    finalize=_shown,
    undefined=StrictUndefined,
    trim_blocks=True,
    lstrip_blocks=True,
)
_ENVIRONMENT.filters["code"] = lambda words: Markdown(code(words))  # noqa: S704 escaped here

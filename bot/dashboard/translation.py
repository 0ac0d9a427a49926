"""The dashboard's texts in the language of the policy.

Templates use Jinja's ``_()``, ``ngettext()`` and ``{% trans %}``. A text that comes from Python is marked with
:func:`message`, and a template translates it with the filter ``translated``. ``french/*.toml`` maps each English text
to its French one, and a singular to the list of both forms.
"""

import tomllib
from functools import cache
from pathlib import Path
from typing import Any

from bot.vocabulary import Language


def message(text: str) -> str:
    """Marks a text that needs a translation."""
    return text


@cache
def french() -> dict[str, Any]:
    files = sorted((Path(__file__).parent / "french").glob("*.toml"))
    tables = [tomllib.loads(file.read_text("utf-8")) for file in files]
    return {text: words for table in tables for text, words in table.items()}


class Translations:
    """What Jinja's i18n extension asks for. An unknown text stays as it is."""

    def __init__(self, language: Language) -> None:
        self._known = french() if language is Language.FRENCH else {}

    def gettext(self, message: str) -> str:
        return str(self._known.get(message, message))

    def ngettext(self, singular: str, plural: str, n: int) -> str:
        if singular in self._known:
            return str(self._known[singular][n > 1])  # in French, 0 takes the singular
        return singular if n == 1 else plural

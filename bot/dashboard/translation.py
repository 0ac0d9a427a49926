"""Translates the dashboard's texts into the language of the policy.

Templates use Jinja's ``_()``, ``ngettext()`` and ``{% trans %}``. A text that comes from Python is marked
with :func:`message`, and a template translates it with the filter ``translated``. ``french/*.toml`` maps each
English text to its French one, and a singular to the list of both forms.
"""

import tomllib
from functools import cache
from pathlib import Path
from typing import Any

from bot.basics.vocabulary import Language


def message(text: str) -> str:
    """Mark ``text`` as one that needs a translation, and return it unchanged."""
    return text


@cache
def load_french_catalog() -> dict[str, Any]:
    files = sorted((Path(__file__).parent / "french").glob("*.toml"))
    tables = [tomllib.loads(file.read_text("utf-8")) for file in files]
    return {text: translation for table in tables for text, translation in table.items()}


class Translations:
    """Provides the ``gettext`` and ``ngettext`` that Jinja's i18n extension needs. An unknown text stays as it is."""

    def __init__(self, language: Language) -> None:
        self._catalog = load_french_catalog() if language is Language.FRENCH else {}

    def gettext(self, message: str) -> str:
        return str(self._catalog.get(message, message))

    def ngettext(self, singular: str, plural: str, n: int) -> str:
        if singular in self._catalog:
            return str(self._catalog[singular][n > 1])  # in French, 0 takes the singular
        return singular if n == 1 else plural

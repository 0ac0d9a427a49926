"""Loads ecos's messages to people from the Jinja2 templates ``texts.en.md`` and ``texts.fr.md`` beside the
code that uses them.

Each message is a macro. A value that is filled in is shown as plain text: it mentions nobody, links nothing
and has no markup. Only :data:`Markdown` is inserted unchanged. Templates, and the functions that create links
and quotations, return that type.
"""

import re
from collections.abc import Callable
from functools import cache, partial
from pathlib import Path
from typing import NoReturn

from jinja2 import Environment, StrictUndefined
from markupsafe import Markup as Markdown

from bot.basics.vocabulary import OPERATOR_LOGIN, Language
from bot.text.advice import get_advice, get_fact
from bot.text.escape import escape_for_github, escape_keeping_code, format_inline_code
from bot.text.lazy_pattern import compile_lazily

__all__ = ["Markdown", "MessageTemplates", "refuse_unknown_case"]

_SAFE_WITHOUT_ESCAPING = compile_lazily(
    r"(?!.*\b(?:GH-|www\.))[A-Za-z0-9](?:[A-Za-z0-9 .-]|_(?=[A-Za-z0-9])|:(?=[0-9]))*", re.IGNORECASE
)
"""Matches most names, numbers and times. Escaping them would only add characters that a terminal shows."""
_MACRO_DEFINITION = compile_lazily(r"\{%-? macro (?P<name>\w+)\(.*?\{%-? endmacro -?%\}", re.DOTALL)


class TemplateMacros:
    """The macros of one template file, as methods.

    ``macros.muted(until=…)`` renders the file's macro ``muted``, and strips the white space around the
    result. Each macro is compiled at its first use, since compiling a whole file takes up to 10 MB.
    """

    def __init__(self, file: Path) -> None:
        source = file.read_text("utf-8")
        self._definitions = {found["name"]: found[0] for found in _MACRO_DEFINITION.finditer(source)}
        self._compiled: dict[str, Callable[..., Markdown]] = {}
        constants = vars(_get_environment().from_string(_MACRO_DEFINITION.sub("", source)).module)
        self._globals = constants | {name: partial(self._render_macro, name) for name in self._definitions}

    def __getattr__(self, name: str) -> Callable[..., Markdown]:
        if name not in self._definitions:
            raise AttributeError(f"the template has no macro {name}")
        return lambda **values: self._render_macro(name, **values).strip()

    def _render_macro(self, name: str, /, *arguments: object, **values: object) -> Markdown:
        if name not in self._compiled:
            template = _get_environment().from_string(self._definitions[name], self._globals)
            self._compiled[name] = getattr(template.module, name)
        return self._compiled[name](*arguments, **values)


class MessageTemplates:
    """The message templates in the folder of a module, by language. A module creates them with
    ``MessageTemplates(__file__)``.
    """

    def __init__(self, file: str) -> None:
        self._folder = Path(file).parent

    def __getitem__(self, language: Language) -> TemplateMacros:
        return _load_macros(self._folder, language)


@cache
def _load_macros(folder: Path, language: Language) -> TemplateMacros:
    return TemplateMacros(folder / f"texts.{language.value}.md")


def refuse_unknown_case(value: object) -> NoReturn:
    """Fail, since a template has no words for ``value``. A chain of cases ends with ``unknown_case(value)``."""
    raise ValueError(f"the template has no words for {value!r}")


def _escape_template_value(value: object) -> Markdown:
    """Escape a value that a template inserts, unless it is ``Markdown`` already. Only strings and integers
    are allowed.
    """
    if isinstance(value, Markdown):
        return value
    if isinstance(value, str | int):
        words = str(value)
        escaped = words if _SAFE_WITHOUT_ESCAPING.fullmatch(words) else escape_for_github(words)
        return Markdown(escaped)  # noqa: S704 escaped here
    raise TypeError(f"a text shows words and numbers, not {value!r}")


def _name_person_in_english(login: str) -> str:
    """Return ``login``, unless it stands for the operator, whom readers would take for an account."""
    return "whoever runs ecos" if login == OPERATOR_LOGIN else login


def _name_person_in_french(login: str, *, starts_sentence: bool = False) -> str:
    """Return ``login``, unless it stands for the operator: that is an English word, and no account."""
    if login != OPERATOR_LOGIN:
        return login
    return f"{'La' if starts_sentence else 'la'} personne qui fait tourner ecos"


def _name_account_in_french(login: str, *, starts_sentence: bool = False) -> str:
    """Return ``login`` as code, or the operator's French name as words."""
    if login == OPERATOR_LOGIN:
        return _name_person_in_french(login, starts_sentence=starts_sentence)
    return Markdown(format_inline_code(login))  # noqa: S704 escaped here


@cache
def _get_environment() -> Environment:
    # Escaping is on, so that macros return Markdown. _escape_template_value decides what is escaped, and how.
    environment = Environment(
        autoescape=True,
        finalize=_escape_template_value,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.globals["unknown_case"] = refuse_unknown_case
    environment.filters["with_code"] = lambda words: Markdown(escape_keeping_code(words))  # noqa: S704 escaped here
    environment.filters["code"] = lambda words: Markdown(format_inline_code(words))  # noqa: S704 escaped here
    environment.filters["fact"] = get_fact
    environment.filters["commands"] = get_advice
    environment.filters["who"] = _name_person_in_english
    environment.filters["person"] = _name_person_in_french
    environment.filters["account"] = _name_account_in_french
    return environment

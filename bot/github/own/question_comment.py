"""Parses the comments in which ecos posts an agent's question, or a person's answer. All functions are pure.

These comments are recognised by their wording, which every release has used. Call these functions only for
ecos's own comments.
"""

import re

from bot.basics.record import Record
from bot.basics.vocabulary import OPERATOR_LOGIN
from bot.text.escape import unescape_github_text

_HEAD_AND_QUOTE = r"\A(?P<head>[^\n]+)\n\n(?P<quote>(?:>[^\n]*\n)+)\n"
_MARKER = r"<!-- ecos:reply [0-9a-f]+ -->"
_ENDED_MARKER = " <!-- ecos:ended -->"
_HOW_TO_ANSWER = r"(?:[^\n]+\n){0,3}?[^\n]*`/ecos (?:release|stop)`[^\n]*"
_LAST_PARAGRAPH = rf"(?:(?P<open>{_HOW_TO_ANSWER})|(?P<ended>[^\n]*){_ENDED_MARKER})"
_QUESTION = re.compile(rf"{_HEAD_AND_QUOTE}{_LAST_PARAGRAPH}\n+{_MARKER}")
_ANSWER = re.compile(rf"{_HEAD_AND_QUOTE}{_MARKER}")
_NAME_IN_BACKTICKS = re.compile(r"`([^`]+)`")
_OPERATOR_IN_FRENCH = "La personne qui fait tourner ecos"
_PROPOSES_TO_CLOSE_PHRASES = ("proposes to close", "propose de fermer")
_ANSWERED_PHRASES = (
    "answered on the dashboard",
    "a répondu sur le tableau de bord",
    "answered on the terminal",
    "a répondu au terminal",
)


class PostedQuestion(Record):
    """An agent's question, as parsed from the comment in which ecos posted it."""

    agent: str
    """The name of the agent. It is empty for a question from the terminal."""
    login: str
    """The account for which the agent works, if any."""
    words: str
    not_planned: bool
    ended_by: str | None
    """Who ended the hold. It is empty if nobody is named, and None if the comment does not say that the hold ended."""


class PostedAnswer(Record):
    login: str
    words: str


def read_question(body: str) -> PostedQuestion | None:
    match = _QUESTION.match(body.replace("\r\n", "\n"))
    if match is None:
        return None
    agent, login, *_ = (*_NAME_IN_BACKTICKS.findall(match["head"]), "", "")
    not_planned = any(phrase in match["head"] for phrase in _PROPOSES_TO_CLOSE_PHRASES)
    ended_by = None if match["ended"] is None else _read_login(match["ended"])
    return PostedQuestion(agent, login, _unquote(match["quote"]), not_planned, ended_by)


def mark_question_ended(body: str, line: str) -> str | None:
    """Return ``body`` with ``line`` in place of the paragraph that says how to answer, or None if the comment
    has none.
    """
    text = body.replace("\r\n", "\n")
    match = _QUESTION.match(text)
    if match is None or match["open"] is None:
        return None
    return f"{text[: match.start('open')]}{line}{_ENDED_MARKER}{text[match.end('open') :]}"


def read_answer(body: str) -> PostedAnswer | None:
    match = _ANSWER.match(body.replace("\r\n", "\n"))
    if match is None or not any(phrase in match["head"] for phrase in _ANSWERED_PHRASES):
        return None
    login = _read_login(match["head"])
    return PostedAnswer(login, _unquote(match["quote"])) if login else None


def is_question_or_answer(body: str) -> bool:
    return read_question(body) is not None or read_answer(body) is not None


def _read_login(sentence: str) -> str:
    """Return the login of the person with whom ``sentence`` begins. It is empty if there is none."""
    if sentence.startswith(_OPERATOR_IN_FRENCH):
        return OPERATOR_LOGIN
    name = _NAME_IN_BACKTICKS.match(sentence)
    return name[1] if name else ""


def _unquote(quote: str) -> str:
    lines = (line.removeprefix(">").strip() for line in quote.splitlines())
    return unescape_github_text("\n".join(lines))

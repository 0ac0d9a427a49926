"""Reads the comments in which ecos posts an agent's question, or an answer from the dashboard. Pure.

They are known by their wording, which every release has used. Call these functions only for ecos's own comments.
"""

import re

from bot.frozen import dataclass
from bot.text.escape import without_escapes

_QUOTED = r"\A(?P<head>[^\n]+)\n\n(?P<quote>(?:>[^\n]*\n)+)\n"
_MARKER = r"<!-- ecos:reply [0-9a-f]+ -->"
_QUESTION = re.compile(rf"{_QUOTED}[^\n]*`/ecos release`[^\n]*\n+{_MARKER}")
_ANSWER = re.compile(rf"{_QUOTED}{_MARKER}")
_NAME = re.compile(r"`([^`]+)`")
_PROPOSES_TO_CLOSE = ("proposes to close", "propose de fermer")
_ANSWERED = ("answered on the dashboard", "a répondu sur le tableau de bord")


@dataclass(frozen=True, slots=True)
class PostedQuestion:
    """``agent`` is empty for the terminal. ``login``: the account for which the agent works, if any."""

    agent: str
    login: str
    words: str
    not_planned: bool


@dataclass(frozen=True, slots=True)
class PostedAnswer:
    login: str
    words: str


def read_question(body: str) -> PostedQuestion | None:
    match = _QUESTION.match(body.replace("\r\n", "\n"))
    if match is None:
        return None
    agent, login, *_ = (*_NAME.findall(match["head"]), "", "")
    not_planned = any(phrase in match["head"] for phrase in _PROPOSES_TO_CLOSE)
    return PostedQuestion(agent, login, _unquote(match["quote"]), not_planned)


def read_answer(body: str) -> PostedAnswer | None:
    match = _ANSWER.match(body.replace("\r\n", "\n"))
    if match is None or not any(phrase in match["head"] for phrase in _ANSWERED):
        return None
    name = _NAME.match(match["head"])
    return PostedAnswer(name[1], _unquote(match["quote"])) if name else None


def is_question_or_answer(body: str) -> bool:
    return read_question(body) is not None or read_answer(body) is not None


def _unquote(quote: str) -> str:
    lines = (line.removeprefix(">").strip() for line in quote.splitlines())
    return without_escapes("\n".join(lines))

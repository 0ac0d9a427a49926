"""Renders an issue's verdict for its pull request, and replaces the one that a description has."""

from bot.basics.vocabulary import Language
from bot.findings.kinds import Verdict
from bot.findings.markdown import MAX_VERDICT_CHARS, render_reasons
from bot.findings.marks import enclose_verdict, find_unedited_verdict
from bot.findings.wording import WordedVerdict
from bot.text.markdown.reader import MAX_SOURCE_CHARS
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)


def render_verdict_block(
    issue: int,
    verdict: WordedVerdict,
    language: Language,
    length: int = MAX_VERDICT_CHARS,
    *,
    covers_pull: bool = False,
) -> str:
    """Return the verdict with its reasons, in about ``length`` characters.

    ``covers_pull`` says that it is about a whole pull request, and not only a runner's commits for an issue.
    """
    texts = _TEXTS[language]
    blocks = [str(texts.verdict_heading(words=verdict.words)), render_reasons(verdict.reasons, language, length)]
    if verdict.result is Verdict.NOTHING_FOUND and not covers_pull:
        blocks.append(str(texts.verdict_scope(issue=issue)))
    return enclose_verdict(issue, "\n\n".join(blocks))


def replace_verdict_block(description: str, issue: int, verdict: WordedVerdict, language: Language) -> str:
    """Return ``description`` with the new verdict on ``issue``, unless a person has edited or removed the old one."""
    old = find_unedited_verdict(description, issue)
    if old is None:
        return description
    room = MAX_SOURCE_CHARS - len(description) + len(old[0])
    # The sections of later issues need room too.
    block = render_verdict_block(issue, verdict, language, min(room // 10, MAX_VERDICT_CHARS))
    if len(block) > room:
        return description
    return description[: old.start()] + block + description[old.end() :]

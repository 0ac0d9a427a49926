"""Renders text from a plan safely as the title of an issue, or as a line of its body. Pure."""

import re
from dataclasses import dataclass
from itertools import pairwise

from bot.crews.split_draft import MAX_PROPOSED_TITLE_LENGTH
from bot.text.escape import format_inline_code
from bot.text.lazy_pattern import compile_lazily
from bot.text.plain import truncate_line
from bot.text.plan.details import SourceExcerpt

MAX_TITLE_PREFIX_CHARS = 50
"""The most code points of a title's prefix, which names the line or heading that the line stands under."""
_CODE_SPAN = compile_lazily(r"(?<!`)(`+)(?!`)(.+?)(?<!`)\1(?!`)")
_MENTION_SIGN = compile_lazily(r"(?<![^\s(])@(?=[A-Za-z0-9-]++(?!/))")
_WORD = compile_lazily(r"\S*[^\s.,;]")
_LOOSE_END = compile_lazily(
    r"(?<=[^\s.])(?:\.|(?: (?:with|including|containing|to|for|that|avec|contenant))?(?: the following)? ?[:：])\Z"
)
"""Matches a final full stop, or the words that announce a list, but not the last dot of an ellipsis."""
_CLAUSE_ENDS = (
    compile_lazily(r"(?<!\.\w)[.;:] | [—–-] | \(|[。；（]"),
    compile_lazily(r",? (?:so|with|using|via|including|that|which|while|following|by|for|avec|pour|afin) "),
)
"""The places at which a title may end, the best first."""
_MIN_CLAUSE_CHARS = 30
_MARKUP = compile_lazily(r"(?<![A-Za-z0-9])@\w|<[\w/!?]|`|\][(:]|://|\bwww\.")
_ISSUE_REFERENCE = compile_lazily(r"#[0-9]|\bGH-[0-9]")
_MARKUP_OR_REFERENCE = compile_lazily(f"{_MARKUP.pattern}|{_ISSUE_REFERENCE.pattern}")
"""Matches markup and issue references, for places where ``#12`` would mean something other than in the plan."""
_MARKUP_IN_BODY = compile_lazily(rf"{_MARKUP_OR_REFERENCE.pattern}|^\W*/|[*~\\<]|&#?\w+;|\b_|^[>#\[]")
"""Matches the words to escape in a body, where a word could also be a command or Markdown, or create a link."""


@dataclass(frozen=True)
class _CodeSpan:
    code: str
    repeats_before: int
    """How often the prose since the previous span has the same words."""


def render_title(line: SourceExcerpt, parent: SourceExcerpt | None, source: str, *, may_cite: bool = False) -> str:
    """Render a plan line as the title of an issue, prefixed with its ``parent`` line if that is given.

    Code stays code. A word that would be a mention or markup becomes code, and a person's name loses its
    ``@``. A final full stop is dropped.
    """
    markup = _MARKUP if may_cite else _MARKUP_OR_REFERENCE
    prefix = f"{_shorten_title_to_fit(parent, source, MAX_TITLE_PREFIX_CHARS, markup)}: " if parent else ""
    return prefix + _shorten_title_to_fit(line, source, MAX_PROPOSED_TITLE_LENGTH - len(prefix), markup)


def append_number(title: str, number: int) -> str:
    """Return a rendered ``title`` with ``number`` in brackets, shortened if it would be too long."""
    ending = f" ({number})"
    limit = MAX_PROPOSED_TITLE_LENGTH - len(ending)
    if len(title) > limit:
        line = SourceExcerpt(title.replace("`", ""), 0, len(title))
        title = _shorten_title_to_fit(line, title, limit, _MARKUP_OR_REFERENCE)
    return title + ending


def render_inert_line(line: SourceExcerpt, source: str) -> str:
    """Render ``line`` for an issue's body so that it mentions nobody, links nothing and gives no command."""
    return _restore_code_spans(line.words, _find_code_spans(line, source), _MARKUP_IN_BODY)


def _shorten_title_to_fit(line: SourceExcerpt, source: str, limit: int, markup: re.Pattern[str]) -> str:
    spans = _find_code_spans(line, source)
    titles = (
        _LOOSE_END.sub("", _restore_code_spans(_cut_at_clause(line.words, size, spans), spans, markup))
        for size in range(limit, 0, -1)
    )
    return next(title for title in titles if len(title) <= limit)


def _cut_at_clause(words: str, limit: int, spans: list[_CodeSpan]) -> str:
    """Cut ``words`` to ``limit`` code points: after a clause, or else after a word and with an ellipsis."""
    if len(words) <= limit:
        return words
    prose = words
    for span in spans:
        prose = prose.replace(span.code, "x" * len(span.code))
    for pattern in _CLAUSE_ENDS:
        for end in reversed([match.start() for match in pattern.finditer(prose, _MIN_CLAUSE_CHARS, limit)]):
            if prose.count("(", 0, end) <= prose.count(")", 0, end):
                return words[:end].rstrip()
    end = prose.rfind(" ", _MIN_CLAUSE_CHARS, limit)
    return f"{words[:end].rstrip(',')}…" if end > 0 else truncate_line(words, limit)


def _find_code_spans(line: SourceExcerpt, source: str) -> list[_CodeSpan]:
    spans = []
    prose_start = line.start
    for span in _CODE_SPAN.finditer(source, line.start, line.end):
        if code := span[2].strip():
            prose = source[prose_start : span.start()]
            spans.append(_CodeSpan(code, len(_find_whole_words(code, prose))))
        prose_start = span.end()
    return spans


def _find_whole_words(wanted: str, text: str) -> list[re.Match[str]]:
    return list(re.finditer(rf"(?<!\w(?=\w)){re.escape(wanted)}(?!(?<=\w)\w)", text))


def _restore_code_spans(words: str, spans: list[_CodeSpan], markup: re.Pattern[str]) -> str:
    """Put back the backticks that ``words`` lost around ``spans``, and escape the prose between them."""
    parts: list[str] = []
    for span in spans:
        # There are fewer places than in the source if a link's address had the same words.
        if places := _find_whole_words(span.code, words)[: span.repeats_before + 1]:
            prose, words = words[: places[-1].start()], words[places[-1].end() :]
            parts += _escape_prose(prose, markup), format_inline_code(span.code)
    parts.append(_escape_prose(words, markup))
    # Two spans of code that touch would be read as one.
    return "".join(
        f" {part}" if before.endswith("`") and part.startswith("`") else part
        for before, part in pairwise(["", *filter(None, parts)])
    )


def _escape_prose(words: str, markup: re.Pattern[str]) -> str:
    """Drop the ``@`` before people's names, and format each word that matches ``markup`` as code."""
    without_mentions = _MENTION_SIGN.sub("", words)
    return _WORD.sub(lambda word: format_inline_code(word[0]) if markup.search(word[0]) else word[0], without_mentions)

"""Makes a title from a typed sentence in English or French, without a model. Pure."""

import re

from bot.text.plain import truncate_line

MAX_TITLE_CHARS = 80
_MIN_TITLE_CHARS = 15
_KEPT_WHOLE = re.compile(r"(`+).+?\1|\"[^\"]*\"|“[^”]*”|«[^»]*»|(?<=\()[^)]*")
"""Matches code, quotations and the words in brackets, in which no title ends."""
_OPENING = re.compile(
    r"(?:please|I(?: want|(?: would|['’]d) like)(?: you)? to|(?:can|could) you|we (?:need to|should)"
    r"|.*?, (?:so please|donc merci de)"
    r"|je (?:veux|voudrais)(?! qu)|j['’]aimerais(?! qu)|il faut(?! qu)|peux-tu|merci de"
    r"|(?:when|whenever|if|since|because|after|before|once|quand|lorsqu|si|comme|puisqu|après|avant)(?:e?\b)[^,.]*,) +",
    re.IGNORECASE,
)
"""Matches what comes before the request itself: a courtesy, a condition, or the reason for a courteous request."""
_SENTENCE_END = re.compile(r"(?<!\.\w)(?<!\betc)(?<!\bvs) ?[.!?;:] | [—–-] |[。！？；：]")
_CLAUSE_ENDS = (
    re.compile(r",? (?:so|because|since|in order to|such that|afin|pour qu|parce qu|de sorte)e?\b|, car | \("),
    re.compile(r", (?:and|but|then|which|with|et|mais|puis|qui|avec) |，"),
    re.compile(r",? (?:that|which|where|when|while|with|without|using|including|qui|où|quand|avec|sans) "),
    re.compile(r",? (?:and|or|et|ou) |, |、"),
    re.compile(r" (?:to|for|in|into|on|at|by|from|as|pour|dans|sur|par|vers|à|aux?|en) "),
)
"""The places at which a long sentence may end, the best first."""


def make_title(line: str) -> str:
    """Return ``line`` if it is short, or else its main clause. Only words without any such end get an ellipsis."""
    line = line.rstrip(" .:")
    if len(line) <= MAX_TITLE_CHARS:
        return line
    request = _drop_opening(_drop_opening(line))  # A courtesy may follow a condition.
    prose = _mask_quotations(request)
    sentence_end = _SENTENCE_END.search(prose, _MIN_TITLE_CHARS)
    length = sentence_end.start() if sentence_end else len(prose)
    if length <= MAX_TITLE_CHARS:
        return request[:length].rstrip(" ?!")
    for pattern in _CLAUSE_ENDS:
        ends = [match.start() for match in pattern.finditer(prose, _MIN_TITLE_CHARS)]
        if fitting_ends := [end for end in ends if end <= MAX_TITLE_CHARS]:
            return request[: fitting_ends[-1]].rstrip(",")
    end = prose.rfind(" ", _MIN_TITLE_CHARS, MAX_TITLE_CHARS)
    return f"{request[:end]}…" if end > 0 else truncate_line(request, MAX_TITLE_CHARS)


def _mask_quotations(line: str) -> str:
    return _KEPT_WHOLE.sub(lambda kept: "x" * len(kept[0]), line)


def _drop_opening(line: str) -> str:
    """Return ``line`` from where its request begins, with a capital if it had one."""
    opening = _OPENING.match(_mask_quotations(line))
    request = line[opening.end() :] if opening else ""
    if len(request) < _MIN_TITLE_CHARS:
        return line
    # A name such as `iOS` or `api#12` keeps its spelling.
    first_word = request.split()[0]
    is_plain_word = first_word.isalpha() and first_word.islower()
    return request[0].upper() + request[1:] if line[0].isupper() and is_plain_word else request

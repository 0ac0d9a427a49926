"""Splits one citation into title, authors and year, in the usual styles."""

import re

from bot.text.lazy_pattern import compile_lazily

_YEAR = r"(?<![\w/:–#-])((?:1[89]|20)\d\d)[a-c]?(?![\w–/-])"
_CAPITAL = f"[{''.join(filter(str.isupper, map(chr, range(0x530))))}]"
_NAME_PART = rf"(?>(?:{_CAPITAL}\.-?)+|{_CAPITAL}[\w'’-]*|(?:v[ao]n|de[nrl]?|d[aiu]|l[ae])\b)"
_AUTHOR_NAME = rf"(?>{_NAME_PART}(?: {_NAME_PART}){{0,3}})"
_AUTHOR_LIST = (
    rf"{_AUTHOR_NAME}(?:[,;] {_AUTHOR_NAME})*"
    rf"(?:,? (?:and|et|&) {_AUTHOR_NAME}(?:, (?:{_CAPITAL}\.[ -]?)+)?)?(?:,? et al\b\.?)?"
)
_MARKED_TITLE_PATTERNS = (
    r'["“«] ?([^"“”«»]{4,})["”»]',
    r"\[([^\[\]]{4,})\]\(\)",
    r"(?<![\w*])[*_]{1,3}([^*_]{4,})[*_]{1,3}",
)
"""The patterns for a title in quotes, in a link, or with emphasis."""
_SURROUNDING_PUNCTUATION = " .,;:*_|—–-"
_LEAD_IN_PHRASE = compile_lazily(r"(?i)^(?:see also|see|voir aussi|voir|cf\.?|read|lire) ")
_TITLE_END = compile_lazily(rf"(?<!\bvs)\.(?: |$)|(?<=\?) | \(| [—–|-] |, (?:in |[A-Z]{{3}}|(?:\w+ )?{_YEAR})")
_AUTHORS_WITH_INITIALS = rf"(?:{_AUTHOR_NAME}, )*(?:{_NAME_PART} )+[A-Z]{{1,2}}"
_COMMA_SEPARATED_CITATION = compile_lazily(
    rf"(?=[^, ]+ )({_AUTHOR_LIST}), (?!\w\.)(?P<rest>[^,. ]+ [^,.]+), [^,.]+, {_YEAR}"
)
"""Matches a citation with full names, title, journal and year, separated by commas."""
_NAMES_THEN_YEAR = compile_lazily(rf"({_AUTHOR_LIST})[ ,.(*]+{_YEAR}[\]).:,* —–-]*(?:\(\)[.:, —–-]*)?(?P<rest>.*)")
_INITIALS_THEN_TITLE = compile_lazily(rf"({_AUTHORS_WITH_INITIALS})\. (?P<rest>.*)")
_NAMES_THEN_TITLE = compile_lazily(rf"({_AUTHOR_LIST})(?:[.:,]|(?<=\.)| [—–|-]) (?P<rest>.*)")
_MONTH = compile_lazily(
    r"\b(?:January|February|March|April|May|June|July|August|September|October|November|December"
    r"|Janvier|Février|Mars|Avril|Mai|Juin|Juillet|Août|Septembre|Octobre|Novembre|Décembre"
    rf"|(?:Jan|Feb|Mar|Apr|Ju[nl]|Aug|Sept?|Oct|Nov|Dec)\.?|Q[1-4]) (?={_YEAR}\W*$)"
)
_VENUE = compile_lazily(
    r"\b(?:Nature|Science|Cell|Lancet|Journal|Proceedings|Transactions|Communications|Review|Letters"
    r"|Computing|Springer|Elsevier)\b"
)
_TITLE_FIRST = compile_lazily(rf"(.{{1,200}}?)(?: \(| [—–|-] |,? (?:by|par) |[,.] )((?>{_AUTHOR_LIST}))[ ,.(|]+{_YEAR}")

Citation = tuple[str, tuple[str, ...], int | None]


def parse_citation(line: str) -> Citation:
    """Split a citation into its title, its authors' family names and its year. A part that is not found is empty.

    ``line`` must have no bullet, ids or URLs.
    """
    line = _MONTH.sub("", _LEAD_IN_PHRASE.sub("", line))
    title, authors = _parse_author_year_title(line) or _parse_marked_title(line) or _parse_plain_citation(line)
    year = re.search(_YEAR, line.replace(title, "", 1))
    return title.strip(_SURROUNDING_PUNCTUATION), authors, int(year[1]) if year else None


def _parse_author_year_title(line: str) -> tuple[str, tuple[str, ...]] | None:
    """Return the title and authors of a citation in the order authors, year, title, or None for another style."""
    match = _NAMES_THEN_YEAR.match(line.lstrip("*["))
    if match is None or (not match["rest"] and _TITLE_FIRST.match(line) and "," in match[1]):
        return None
    return _extract_leading_title(match["rest"]), _extract_family_names(match[1])


def _extract_leading_title(rest: str) -> str:
    """Return the title at the start of ``rest``, without the journal or whatever else follows it."""
    marked = next(filter(None, (re.match(pattern, rest) for pattern in _MARKED_TITLE_PATTERNS)), None)
    return marked[1] if marked else _TITLE_END.split(rest)[0].partition("*")[0]


def _parse_marked_title(line: str) -> tuple[str, tuple[str, ...]] | None:
    """Return the title and authors of a citation whose title is in quotes, in a link or emphasised, or else None.

    The authors may come before or after the title.
    """
    for match in filter(None, (re.search(pattern, line) for pattern in _MARKED_TITLE_PATTERNS)):
        before = line[: match.start()].strip(_SURROUNDING_PUNCTUATION + "[")
        if names := re.fullmatch(_AUTHOR_LIST, before) or re.fullmatch(_AUTHOR_LIST, before + "."):
            return match[1], _extract_family_names(names[0])
        if not before or match[0][0] in '"“«':
            lead = rf"(?:[\W_]|{_YEAR})*+(?:by |par |de )?(?P<names>{_AUTHOR_LIST})"
            names = re.match(lead, line[match.end() :])
            return match[1], _parse_authors_after_title(names["names"]) if names else ()
    return None


def _parse_plain_citation(line: str) -> tuple[str, tuple[str, ...]]:
    """Return the title and authors of a citation without markup.

    Capitalised titles look like names, so of two possible splits the one with the longer title wins.
    """
    if match := _INITIALS_THEN_TITLE.match(line) or _COMMA_SEPARATED_CITATION.match(line):
        return _extract_leading_title(match["rest"]), _extract_family_names(match[1])
    candidates: list[tuple[str, tuple[str, ...]]] = [("", ())]
    if match := _NAMES_THEN_TITLE.match(line):
        candidates.append((_extract_leading_title(match["rest"]), _extract_family_names(match[1])))
        if re.search(r"\.|&| et ", match[1]):
            return candidates[-1]
    if (match := _TITLE_FIRST.match(line)) and not _TITLE_END.search(match[1]):
        candidates.append((match[1], _parse_authors_after_title(match[2])))
    return max(candidates, key=lambda candidate: (bool(candidate[1]), len(candidate[0])))


def _parse_authors_after_title(names: str) -> tuple[str, ...]:
    """Return the family names in the list of ``names`` that follows a title.

    The last name of a plain list may be a journal, and a word in capitals is a conference, so these are left
    out.
    """
    if not re.search(" (?:and|et|&) ", names):
        names = names.rpartition(",")[0] or names
    names = ",".join(name for name in names.split(",") if not _VENUE.search(name))
    return _extract_family_names(re.sub(r"\w*[A-Z]{3}[^,]*", "", names))


def _extract_family_names(names: str) -> tuple[str, ...]:
    people = re.split(r"[,;&]| and | et al\b| et ", re.sub(r"['’]s$", "", names))
    words_per_person = (re.findall(r"\b(?![A-Z]{2}\b)\w[\w'’-]+", person) for person in people)
    return tuple(parts[-1] for parts in words_per_person if parts)

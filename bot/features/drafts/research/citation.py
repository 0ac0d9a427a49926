"""Splits one citation into title, authors and year, in the usual styles."""

import re

from bot.text.lazy_pattern import compile_lazily

_YEAR = r"(?<![\w/:–#-])((?:1[89]|20)\d\d)[a-c]?(?![\w–/-])"
_CAPITAL = f"[{''.join(filter(str.isupper, map(chr, range(0x530))))}]"
_PART = rf"(?>(?:{_CAPITAL}\.-?)+|{_CAPITAL}[\w'’-]*|(?:v[ao]n|de[nrl]?|d[aiu]|l[ae])\b)"
_NAME = rf"(?>{_PART}(?: {_PART}){{0,3}})"
_NAMES = rf"{_NAME}(?:[,;] {_NAME})*(?:,? (?:and|et|&) {_NAME}(?:, (?:{_CAPITAL}\.[ -]?)+)?)?(?:,? et al\b\.?)?"
_MARKED = (
    r'["“«] ?([^"“”«»]{4,})["”»]',
    r"\[([^\[\]]{4,})\]\(\)",
    r"(?<![\w*])[*_]{1,3}([^*_]{4,})[*_]{1,3}",
)
_AROUND = " .,;:*_|—–-"
_LEAD = compile_lazily(r"(?i)^(?:see also|see|voir aussi|voir|cf\.?|read|lire) ")
_END = compile_lazily(
    rf"(?<!\bvs)\.(?: |$)|(?<=\?) | \(| [—–|-] |, (?:in |[A-Z]{{3}}|(?:\w+ )?{_YEAR})"
)
_INITIALS = rf"(?:{_NAME}, )*(?:{_PART} )+[A-Z]{{1,2}}"
_COMMAS = compile_lazily(
    rf"(?=[^, ]+ )({_NAMES}), (?!\w\.)(?P<rest>[^,. ]+ [^,.]+), [^,.]+, {_YEAR}"
)
"""Full names, title, journal, year."""
_NAMES_THEN_YEAR = compile_lazily(
    rf"({_NAMES})[ ,.(*]+{_YEAR}[\]).:,* —–-]*(?:\(\)[.:, —–-]*)?(?P<rest>.*)"
)
_INITIALS_THEN_TITLE = compile_lazily(rf"({_INITIALS})\. (?P<rest>.*)")
_NAMES_THEN_TITLE = compile_lazily(rf"({_NAMES})(?:[.:,]|(?<=\.)| [—–|-]) (?P<rest>.*)")
_MONTH = compile_lazily(
    r"\b(?:January|February|March|April|May|June|July|August|September|October|November|December"
    r"|Janvier|Février|Mars|Avril|Mai|Juin|Juillet|Août|Septembre|Octobre|Novembre|Décembre"
    rf"|(?:Jan|Feb|Mar|Apr|Ju[nl]|Aug|Sept?|Oct|Nov|Dec)\.?|Q[1-4]) (?={_YEAR}\W*$)"
)
_VENUE = compile_lazily(
    r"\b(?:Nature|Science|Cell|Lancet|Journal|Proceedings|Transactions|Communications|Review|Letters"
    r"|Computing|Springer|Elsevier)\b"
)
_TITLE_FIRST = compile_lazily(
    rf"(.{{1,200}}?)(?: \(| [—–|-] |,? (?:by|par) |[,.] )((?>{_NAMES}))[ ,.(|]+{_YEAR}"
)

Citation = tuple[str, tuple[str, ...], int | None]


def citation(line: str) -> Citation:
    """``line`` has no bullet, ids or addresses. What is not found is empty."""
    line = _MONTH.sub("", _LEAD.sub("", line))
    title, authors = _dated(line) or _marked(line) or _unmarked(line)
    year = re.search(_YEAR, line.replace(title, "", 1))
    return title.strip(_AROUND), authors, int(year[1]) if year else None


def _dated(line: str) -> tuple[str, tuple[str, ...]] | None:
    """Authors, year, title."""
    found = _NAMES_THEN_YEAR.match(line.lstrip("*["))
    if found is None or (not found["rest"] and _TITLE_FIRST.match(line) and "," in found[1]):
        return None
    return _title(found["rest"]), _families(found[1])


def _title(rest: str) -> str:
    marked = next(filter(None, (re.match(mark, rest) for mark in _MARKED)), None)
    return marked[1] if marked else _END.split(rest)[0].partition("*")[0]


def _marked(line: str) -> tuple[str, tuple[str, ...]] | None:
    """A title in quotes, in a link or with emphasis, and authors before or after it."""
    for found in filter(None, (re.search(mark, line) for mark in _MARKED)):
        before = line[: found.start()].strip(_AROUND + "[")
        if names := re.fullmatch(_NAMES, before) or re.fullmatch(_NAMES, before + "."):
            return found[1], _families(names[0])
        if not before or found[0][0] in '"“«':
            # Not `*+`: before Python 3.11.5, that goes wrong after a group.
            lead = rf"(?>(?:[\W_]|{_YEAR})*)(?:by |par |de )?(?P<names>{_NAMES})"
            names = re.match(lead, line[found.end() :])
            return found[1], _trailing(names["names"]) if names else ()
    return None


def _unmarked(line: str) -> tuple[str, tuple[str, ...]]:
    """Split a citation without markup. Capitalised titles look like names, so the longer title wins."""
    if found := _INITIALS_THEN_TITLE.match(line) or _COMMAS.match(line):
        return _title(found["rest"]), _families(found[1])
    readings: list[tuple[str, tuple[str, ...]]] = [("", ())]
    if found := _NAMES_THEN_TITLE.match(line):
        readings.append((_title(found["rest"]), _families(found[1])))
        if re.search(r"\.|&| et ", found[1]):
            return readings[-1]
    if (found := _TITLE_FIRST.match(line)) and not _END.search(found[1]):
        readings.append((found[1], _trailing(found[2])))
    return max(readings, key=lambda one: (bool(one[1]), len(one[0])))


def _trailing(names: str) -> tuple[str, ...]:
    """The authors after a title. The last of a plain list may be a journal, and capitals are a conference."""
    if not re.search(" (?:and|et|&) ", names):
        names = names.rpartition(",")[0] or names
    names = ",".join(one for one in names.split(",") if not _VENUE.search(one))
    return _families(re.sub(r"\w*[A-Z]{3}[^,]*", "", names))


def _families(names: str) -> tuple[str, ...]:
    people = re.split(r"[,;&]| and | et al\b| et ", re.sub(r"['’]s$", "", names))
    spelt = (re.findall(r"\b(?![A-Z]{2}\b)\w[\w'’-]+", one) for one in people)
    return tuple(parts[-1] for parts in spelt if parts)

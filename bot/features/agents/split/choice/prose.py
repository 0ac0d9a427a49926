"""Reads the English and French words for many repositories: "everywhere", "its users", "except docs". Pure."""

import re
from collections.abc import Callable, Iterator

from bot.features.agents.split.choice.selectors import ALL, Selector, SelectorKind
from bot.features.agents.split.choice.words import unquote
from bot.features.agents.split_drafts.repositories import find_named_repositories, find_repository_words
from bot.text.lazy_pattern import compile_lazily
from bot.text.searches import EXTENSIONS_BY_LANGUAGE, QUOTED_VALUE

NameResolver = Callable[[str], str | None]
"""Returns the full name of the repository that a word means, if there is one."""

OPENING_LINES = 4
"""How many lines say what a whole plan is for. Further down, "each repository" is about one of its steps."""
_CONTEXT_CHARS = 300

_NAME = r"\.?[\w*](?:[\w./*-]{0,140}[\w*])?"
_REPOSITORIES = r"(?:repos?|repository|repositories|d[ée]p[ôo]ts?)\b"
_PROJECTS = r"(?:projects?|projets?)\b"
_ALL = r"(?:all(?: of)?|each(?: of)?|every(?: one of)?|tous|toutes|chaque|chacun des?|l'ensemble des?)"
_MY = r"(?:my|our|mes|nos)"
_THE = r"(?:(?:the|my|our|le|la|les|mes|nos) |l')?"
_IN = r"(?:in|into|across|throughout|dans|chez)"
_TO = rf"(?:{_IN}|to|on|for|from|of|à|a|aux?|sur|pour|vers|des?)"
_AND = r"(?:and|plus|et|puis|ainsi que)"
_UPDATE = r"(?:update|adapt|fix|migrate|à jour|adapte[rz]?|corrige[rz]?|migre[rz]?)"
_USERS = r"(?:users|depend[ae]nts|consumers|callers|utilisateurs|d[ée]pendants|consommateurs|appelants)\b"
_THAT_USE = (
    r"(?:(?:that|which) (?:uses?|imports?|pins?|depends? on) |using |depending on "
    r"|(?:qui (?:utilise|importe)(?:nt)?|utilisant) |(?:qui d[ée]pend(?:ent)?|d[ée]pendant) d(?:e |u |'))"
)
_WHATEVER = rf"(?:(?:{_ALL} )?{_THE}(?:{_REPOSITORIES}|{_PROJECTS})|everything|everywhere|tout ce|ceux)"
_WHEREVER = r"(?:everywhere|wherever|partout où)"
_LIBRARY = rf"{_THE}(?:(?:library|bibliothèque) )?(?P<name>{_NAME})"

_USERS_OF_NAME = (
    compile_lazily(rf"\b(?:{_IN}|{_AND}|{_UPDATE}) (?:{_ALL} )?{_THE}{_USERS} (?:of |de |du |d'){_LIBRARY}"),
    compile_lazily(rf"\b(?:{_IN}|{_AND}|{_UPDATE}) (?:{_ALL} )?{_LIBRARY}'s {_USERS}"),
    compile_lazily(rf"\b{_WHATEVER} {_THAT_USE}{_LIBRARY}"),
    compile_lazily(rf"\b{_WHEREVER} {_LIBRARY} (?:is used|est utilis)"),
)
_ITS_USERS = compile_lazily(
    rf"\b(?:{_IN}|{_AND}(?: {_TO})?|{_UPDATE}) (?:{_ALL} )?(?:its|their|ses|leurs) {_USERS}"
    rf"|\b{_WHATEVER} (?:{_THAT_USE}(?:it|them)\b|qui (?:l'|les )utilise|qui en d[ée]pend)"
    rf"|\b{_WHEREVER} (?:it is|it's|they are|il est|elle est|c'est) (?:used|called|utilis|appel)"
    rf"|\b(?:{_ALL} )?{_THE}(?:(?:dependent|downstream) {_REPOSITORIES}|{_REPOSITORIES} d[ée]pendants)"
)
_WITH_TOPIC = compile_lazily(
    rf"\b(?:{_ALL} )?{_THE}{_REPOSITORIES} (?:tagged(?: with)?|(?:with|of|avec|ayant|du) {_THE}(?:topic|sujet))"
    r" (?P<topic>[\w-]+)"
)
_LANGUAGE = rf"\b(?:{'|'.join(map(re.escape, EXTENSIONS_BY_LANGUAGE))})(?![\w+#'-])"
_LANGUAGES = rf"{_LANGUAGE}(?:(?:,|,? (?:and|or|et|ou)) {_LANGUAGE})*"
_WITH_LANGUAGE = compile_lazily(
    rf"(?P<link>\b(?:{_TO}|{_AND}) )?\b(?:{_ALL} {_THE}|{_MY} )(?:{_LANGUAGES} (?:{_REPOSITORIES}|{_PROJECTS})"
    rf"|(?:(?:{_REPOSITORIES}|{_PROJECTS}) written in|(?:d[ée]p[ôo]ts?|projets?)(?: [ée]crits?)?(?: en)?) {_LANGUAGES})"
)
_PRONOUN = r"(?:it|this|that|one|s?he|(?:some|any)(?:thing|one|body)|il|elle|cela|ceci|ça)"
_MENTIONED_WORD = rf"(?!{_PRONOUN} )\w{{1,140}}(?= is mentioned| est (?:mentionn|cit)é)"
_WANTED_TEXT = rf"(?P<text>{QUOTED_VALUE}|{_MENTIONED_WORD}|[\w./\\-]{{0,140}}[./\\_-][\w./\\-]{{0,140}}\w)"
"""Matches a text in quotes, a word that "is mentioned", or one that is no plain word, such as a path."""
_WITH_TEXT = (
    compile_lazily(
        rf"\b{_WHEREVER} {_WANTED_TEXT} (?:is mentioned|appears|est (?:mentionn|cit)ée?|appara[îi]t)\b"
        rf"(?! (?:{_IN}|on|sur) (?!{_ALL} |{_MY} ))",
        re.IGNORECASE,
    ),
    compile_lazily(
        rf"\b(?:{_ALL} )?{_THE}{_REPOSITORIES} (?:(?:that|which) mentions?|qui mentionne(?:nt)?) {_WANTED_TEXT}",
        re.IGNORECASE,
    ),
)
_PATTERN = r"(?:[\w./-]{1,140}-\*|\*-[\w-]{1,100})(?![\w*/]|\.\w)"
_PATTERNS = compile_lazily(
    rf"(?:\b{_TO} (?:{_ALL} )?{_THE}|\b{_ALL} {_THE}|^)(?:{_REPOSITORIES} (?:matching |named )?)?"
    rf"(?P<list>(?:{_NAME}(?:,|,? {_AND}) ){{0,20}}{_PATTERN}(?:(?:,|,? {_AND}) {_NAME})*)(?: {_REPOSITORIES})?"
)
_ALL_REPOSITORIES = compile_lazily(
    rf"(?:\b{_TO} )?\b(?:"
    rf"(?:{_ALL} {_THE}|(?:across|{_TO}(?= {_MY} (?:repos|repositories|d[ée]p[ôo]ts)\b)) {_THE})"
    r"(?:(?:\d+(?: of my| of our)?|other|single|own|active|git|github|autres) )*"
    rf"(?:(?!(?:{_TO}|these|those|this|ces|du|two|three|four|five) )(?P<adjective>[\w-]+) )?{_REPOSITORIES}"
    rf"|{_ALL} {_MY} {_PROJECTS})(?: (?P<french_adjective>priv[ée]s?|publics?)\b)?"
    r"(?! (?:class|classes|pages?|methods?|cards?|below|above|listed|suivants|ci-dessous)\b)"
)
_EVERYWHERE = compile_lazily(rf"\b(?:everywhere|partout)\b(?! (?:{_IN}|on|sur)\b)")
_EXCEPTIONS = compile_lazily(
    r"\b(?:except(?: for)?|excluding|apart from|other than|but(?: not)?|not(?= in )|sauf|hormis|except[ée]|à part"
    r"|mais pas|à l'exception) "
    rf"(?P<list>(?:(?:(?:{_TO}|du) |d')?{_THE}(?:{_REPOSITORIES} )?{_NAME}(?:,? (?:and|or|et|ou|ni) |, )){{0,50}}"
    rf"(?:(?:{_TO}|du) |d')?{_THE}(?:{_REPOSITORIES} )?{_NAME})"
)
_LINKING_WORD = compile_lazily(rf"{_TO}|{_MY}|{_REPOSITORIES}|the|les?|la?|du?|and|or|et|ou|ni")
_NOT_A_PLACE = compile_lazily(
    rf"\b(?:(?:not|pas)(?: {_TO})?|list of|liste de|lists?|shows?|displays?|search|liste[rz]?|affiche[rz]?) \Z"
)
_INSIDE_NAME = compile_lazily(rf" (?:(?!{_AND} |as |like |comme )\w+ )?(?:in|of|dans|de) {_THE}(?P<name>{_NAME})")


def read_prose_selectors(text: str, resolve: NameResolver, own_name: str | None) -> list[Selector]:
    """Return what ``text`` asks for. "Its users" are those of ``own_name``, if no repository is named before."""
    text, searches = _take_wanted_text(text)
    reader = _ProseReader(text, resolve)
    exceptions = [*reader.take_exceptions()]
    groups = [*reader.take_users(own_name), *reader.take_topics(), *reader.take_patterns()]
    groups = groups or [*reader.take_languages()] or [*reader.take_all()]
    # The names that are left keep their place in a list only as long as the text is whole.
    names = find_named_repositories(text, resolve)
    if searches and not (groups or names):
        groups = [ALL]
    if groups:
        remaining = {name for _, name in find_repository_words(reader.text, resolve)}
        names = [name for name in names if name in remaining]
    named = [Selector(SelectorKind.NAME, name, is_from_prose=True) for name in names]
    return [*named, *groups, *searches, *exceptions] if groups else named


def _take_wanted_text(text: str) -> tuple[str, list[Selector]]:
    """Return a short ``text`` without its "wherever X is mentioned", and that search. X keeps its case and signs."""
    if len([line for line in text.splitlines() if line.strip()]) <= OPENING_LINES:
        for phrase in filter(None, (pattern.search(text) for pattern in _WITH_TEXT)):
            before = text[: phrase.start()]
            if not _NOT_A_PLACE.search(before[-_CONTEXT_CHARS:].lower()):
                return f"{before}…{text[phrase.end() :]}", [Selector(SelectorKind.TEXT, unquote(phrase["text"]))]
    return text, []


class _ProseReader:
    """Finds phrases in a text, and blanks each, so that "all repositories that use core" is not also "all"."""

    def __init__(self, text: str, resolve: NameResolver) -> None:
        plain = re.sub(r"\*\*|[`\"«»“”\\]", "", text).replace("’", "'").lower()
        lines = [" ".join(line.split()) for line in plain.splitlines() if line.strip()]
        self.text = "\n".join(lines)
        self._opening_end = len("\n".join(lines[:OPENING_LINES]))
        self._resolve = resolve

    @property
    def _opening_text(self) -> str:
        return self.text[: self._opening_end]

    def take_exceptions(self) -> Iterator[Selector]:
        for phrase in _EXCEPTIONS.finditer(self.text):
            is_bare_but = phrase[0] == f"but {phrase['list']}"
            follows_group = re.search(
                rf"(?:{_REPOSITORIES}|{_USERS}|everywhere),? \(?\Z", self._get_words_before(phrase)
            )
            if not follows_group and (is_bare_but or phrase.start() > self._opening_end):
                continue
            self._blank(phrase)
            for word in re.findall(_NAME, phrase["list"]):
                if _LINKING_WORD.fullmatch(word) and not self._resolve(word):
                    continue
                kind = SelectorKind.PATTERN if "*" in word else SelectorKind.NAME
                yield Selector(kind, word, is_exception=True, is_from_prose=True)

    def take_users(self, own_name: str | None) -> Iterator[Selector]:
        for pattern in _USERS_OF_NAME:
            for phrase in pattern.finditer(self.text):
                if library := self._resolve(phrase["name"]):
                    self._blank(phrase)
                    yield Selector(SelectorKind.USERS, library)
        for phrase in filter(self._is_place, _ITS_USERS.finditer(self.text)):
            before = self._get_words_before(phrase).rpartition("\n")[2]
            libraries = find_named_repositories(before, self._resolve)
            libraries = libraries or [name for _, name in find_repository_words(before, self._resolve)][-1:]
            if not libraries and own_name and phrase.start() < self._opening_end:
                libraries = [own_name]
            self._blank(phrase)
            yield from (Selector(SelectorKind.USERS, library) for library in libraries)

    def take_topics(self) -> Iterator[Selector]:
        for phrase in filter(self._is_place, _WITH_TOPIC.finditer(self._opening_text)):
            self._blank(phrase)
            yield Selector(SelectorKind.TOPIC, phrase["topic"])

    def take_patterns(self) -> Iterator[Selector]:
        for phrase in filter(self._is_place, _PATTERNS.finditer(self._opening_text)):
            self._blank(phrase)
            for word in re.findall(_NAME, phrase["list"]):
                if "*" in word:
                    yield Selector(SelectorKind.PATTERN, word)
                elif name := self._resolve(word):
                    yield Selector(SelectorKind.NAME, name, is_from_prose=True)

    def take_languages(self) -> Iterator[Selector]:
        for phrase in filter(self._is_place, _WITH_LANGUAGE.finditer(self._opening_text)):
            if phrase["link"] or not find_named_repositories(self.text, self._resolve):
                self._blank(phrase)
                yield ALL
                yield from (Selector(SelectorKind.LANGUAGE, name) for name in re.findall(_LANGUAGE, phrase[0]))

    def take_all(self) -> Iterator[Selector]:
        has_names = bool(find_named_repositories(self.text, self._resolve))
        for phrase in filter(self._is_place, _ALL_REPOSITORIES.finditer(self.text)):
            if phrase.start() > self._opening_end and not re.match(rf"{_TO} (?:all|tous) ", phrase[0]):
                continue
            if has_names and not re.match(rf"{_TO} ", phrase[0]):
                continue
            adjective = phrase["adjective"] or phrase["french_adjective"]
            if not adjective:
                yield ALL
            elif adjective.startswith(("priv", "public")):
                yield Selector(SelectorKind.VISIBILITY, "private" if adjective.startswith("priv") else "public")
            else:
                yield Selector(SelectorKind.TOPIC, adjective)
            return
        is_short = self._opening_end == len(self.text)
        if is_short and not has_names and any(map(self._is_place, _EVERYWHERE.finditer(self.text))):
            yield ALL

    def _is_place(self, phrase: re.Match[str]) -> bool:
        """Tell whether work goes there. It does not in "list all repositories", or "all its users in api"."""
        inside = _INSIDE_NAME.match(self.text, phrase.end())
        preposition = re.match(rf"{_TO} ", phrase[0])
        before = self._get_words_before(phrase) + (preposition[0] if preposition else "")
        return not (_NOT_A_PLACE.search(before) or (inside and self._resolve(inside["name"])))

    def _get_words_before(self, phrase: re.Match[str]) -> str:
        return self.text[max(0, phrase.start() - _CONTEXT_CHARS) : phrase.start()]

    def _blank(self, phrase: re.Match[str]) -> None:
        self.text = f"{self.text[: phrase.start()]}{'…' * len(phrase[0])}{self.text[phrase.end() :]}"

"""Turns a text into keywords for comparison, removing case, accents, endings and stop words.

It handles English and French at once. Do not use the keywords to interpret a text: two words with the same
keyword may mean different things.
"""

import re
from functools import lru_cache
from itertools import chain
from types import MappingProxyType

from bot.text.lazy_pattern import compile_lazily
from bot.text.relations import normalize_words, strip_accents

_URL_OR_MENTION = compile_lazily(r"(?:\b[a-z]+://|www\.)\S+|(?<![\w./-])[\w./-]*#[0-9]+|@[\w-]+", re.IGNORECASE)
_WORD = compile_lazily(r"[\u3040-\u30ff\u3400-\u9fff]|[^\W_\u3040-\u30ff\u3400-\u9fff]+")
"""Matches one word. Chinese and Japanese have no spaces, so each of their characters counts as a word."""
_IDENTIFIER_HINT = compile_lazily(r"[^\W_]_[^\W_]|[a-z][A-Z][a-z]")
"""Matches inside identifiers such as ``max_retries`` and ``RetryPolicy``."""
_TOKEN = compile_lazily(r"\w{1,80}")
_CAMEL_CASE_BOUNDARY = compile_lazily(r"(?<=[a-z])(?=[A-Z][a-z])")


def _split_words(words: str) -> tuple[str, ...]:
    return tuple(words.split())


_ENDINGS = frozenset(
    _split_words(
        "encies ancies ements ations ateurs ences ances ement ation ency ateur ators ings ions ator "
        "ates ures eurs ance ence ing ion ies age ate ure eur ers ees ed er ee es ir re s e x y"
    )
)
_MAX_ENDING_LENGTH = max(map(len, _ENDINGS))
_IRREGULAR_FORMS = MappingProxyType(
    {
        "lecture": "lire",
        "suppression": "supprimer",
        "construction": "construire",
        "traduction": "traduire",
        "production": "produire",
        "reduction": "reduire",
        "description": "decrire",
        "conversion": "convertir",
        "reprise": "reprendre",
        "envoi": "envoyer",
        "choix": "choisir",
        "proof": "prove",
        "choice": "choose",
        "assignment": "assign",
        "deployment": "deploy",
        "development": "develop",
        "removal": "remove",
        "built": "build",
        "sent": "send",
        "drawn": "draw",
        "kept": "keep",
    }
)
"""The base form of each word that removing an ending would not connect with its related words."""
_MIN_STEM_LENGTH = 4
"""The minimum length of a stem, in letters."""


STOP_WORDS = frozenset(
    _split_words(
        "a an the this that these those it its our we they i you he she of to in on at by for from "
        "with into over under as is are was were be been being do does did done has have had can "
        "could should would will may must and or but if then than so not no yet all any each every "
        "some more most less least very own same other such only also when where which who what how "
        "why whether up out off down about after before again via per etc eg ie vs add adds adding "
        "added implement implements implementing implemented implementation make makes making made "
        "write writes writing create creates creating support supports supporting handle handles "
        "handling allow allows use uses using get gets set sets give gives let new first second next "
        "last way work works working task issue pull request pr plan part item thing things one two "
        "three four feat feature chore wip todo step phase initial too basic simple better proper full le "
        "la les un une des de du d l au aux ce cet cette ces il elle ils elles nous vous je tu se s "
        "sa son ses leur leurs notre nos votre vos en dans sur sous par pour avec sans vers chez "
        "entre et ou mais donc car ni ne n pas plus moins tout tous toute toutes chaque que qu qui "
        "quoi dont comme si est sont etre etait ete ont avoir fait faire peut doit meme autre autres "
        "tres aussi y c j m t quand apres avant encore puis ajout ajouter ajoute ajoutons implementer "
        "mettre mise oeuvre creer creation ecrire ecriture permettre gerer gestion prendre charge "
        "utiliser nouveau nouvelle nouveaux premier premiere tache travail etape lot partie"
    )
)
"""Normalized words that say nothing about the topic of a text."""


def extract_keywords(words: str) -> list[str]:
    """Return the stemmed keywords of ``words``, including repeats. References, URLs and mentions of people
    are left out.

    An identifier gives one keyword as a whole, and one for each of its words.
    """
    if "#" in words or "@" in words or "://" in words or "www." in words:
        words = _URL_OR_MENTION.sub(" ", words)
    words = strip_accents(words.removesuffix("…"))  # Without its ellipsis, a shortened text is mostly ASCII.
    return [*chain.from_iterable(map(_extract_token_keywords, _TOKEN.findall(words)))]


@lru_cache(maxsize=20_000)
def _extract_token_keywords(token: str) -> tuple[str, ...]:
    if token.isascii() and token.isalpha() and token[1:].islower():  # Most tokens are one plain word.
        word = token.lower()
        return () if word in STOP_WORDS else (stem_word(word),)
    parts = _WORD.findall(_CAMEL_CASE_BOUNDARY.sub(" ", token))
    if _IDENTIFIER_HINT.search(token):
        parts.append("".join(parts))
    words = map(normalize_words, parts)
    return tuple(stem_word(word) for word in words if word and word not in STOP_WORDS and not word.isdigit())


def stem_word(word: str) -> str:
    """Remove the longest ending of a normalized word, so that ``parser``, ``parse`` and ``parsing`` give one stem."""
    word = _IRREGULAR_FORMS.get(word, word)
    for root_length in range(max(_MIN_STEM_LENGTH, len(word) - _MAX_ENDING_LENGTH), len(word)):
        ending = word[root_length:]
        if ending in _ENDINGS:
            root = word[:root_length]
            # "status" loses its s as if it were a plural, so "statuses" must lose it too
            return root.removesuffix("s") if len(root) > _MIN_STEM_LENGTH and ending != "s" else root
    return word

"""The words of a text as keys to compare by: without case, accents, endings, and words that every text has.

For English and French at once. Do not use them to interpret a text: two words with one key may mean two things.
"""

import re
from functools import lru_cache
from itertools import chain
from types import MappingProxyType

from bot.text.relations import folded, unaccented

_NAMED = re.compile(r"(?:\b[a-z]+://|www\.)\S+|(?<![\w./-])[\w./-]*#[0-9]+|@[\w-]+", re.IGNORECASE)
_WORD = re.compile(r"[\u3040-\u30ff\u3400-\u9fff]|[^\W_\u3040-\u30ff\u3400-\u9fff]+")
"""Chinese and Japanese have no blanks, so there each character counts as a word."""
_IDENTIFIER = re.compile(r"[^\W_]_[^\W_]|[a-z][A-Z][a-z]")
"""Is found in ``max_retries`` and in ``RetryPolicy``."""
_TOKEN = re.compile(r"\w{1,80}")
_HUMP = re.compile(r"(?<=[a-z])(?=[A-Z][a-z])")


def _listed(words: str) -> tuple[str, ...]:
    return tuple(words.split())


_ENDINGS = _listed(
    "encies ancies ements ations ateurs ences ances ement ation ency ateur ators ings ions ator "
    "ates ures eurs ance ence ing ion ies age ate ure eur ers ees ed er ee es ir re s e x y"
)
_IRREGULAR = MappingProxyType(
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
"""Words whose ending does not show which words they are related to."""
_LEFT = 4
"""The minimum length of a stem, in letters."""


COMMON = frozenset(
    _listed(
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
"""Folded words that say nothing about the topic of a text."""


def keys(words: str) -> list[str]:
    """The keys of ``words``, with repeats. References, addresses and names of people are left out.

    An identifier is a key, and so is each of its words.
    """
    if any(sign in words for sign in ("#", "@", "://", "www.")):
        words = _NAMED.sub(" ", words)
    return [*chain.from_iterable(map(_keys, _TOKEN.findall(unaccented(words))))]


@lru_cache(maxsize=20_000)
def _keys(token: str) -> tuple[str, ...]:
    parts = _WORD.findall(_HUMP.sub(" ", token))
    if _IDENTIFIER.search(token):
        parts.append("".join(parts))
    words = map(folded, parts)
    return tuple(stem(word) for word in words if word and word not in COMMON and not word.isdigit())


def stem(word: str) -> str:
    """A folded word without its ending: ``parser``, ``parse`` and ``parsing`` are one."""
    word = _IRREGULAR.get(word, word)
    for ending in _ENDINGS:
        if word.endswith(ending) and len(word) - len(ending) >= _LEFT:
            left = word[: -len(ending)]
            # "status" loses its s as if it were a plural, so "statuses" must lose it too
            return left.removesuffix("s") if len(left) > _LEFT and ending != "s" else left
    return word

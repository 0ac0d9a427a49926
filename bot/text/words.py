"""The words of a text as keys to compare by: without case, accents, endings, and words that every text has.

For English and French at once. Do not use them to interpret a text: two words with one key may mean two things.
"""

import re
from functools import lru_cache
from types import MappingProxyType

from bot.text.relations import folded, unaccented

_NAMED = re.compile(r"(?:\b[a-z]+://|www\.)\S+|(?<![\w./-])[\w./-]*#[0-9]+|@[\w-]+")
_WORD = re.compile(r"[\u3040-\u30ff\u3400-\u9fff]|[^\W_\u3040-\u30ff\u3400-\u9fff]{1,40}")
"""Chinese and Japanese have no blanks, so there each character counts as a word."""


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
    """The keys of ``words``, in order. References, addresses and names of people are left out."""
    text = unaccented(words).casefold()
    if any(sign in text for sign in ("#", "@", "://", "www.")):
        text = _NAMED.sub(" ", text)
    return [key for key in map(_key, _WORD.findall(text)) if key]


@lru_cache(maxsize=20_000)
def _key(written: str) -> str:
    word = folded(written)
    return "" if word in COMMON or word.isdigit() else stem(word)


def stem(word: str) -> str:
    """A folded word without its ending: ``parser``, ``parse`` and ``parsing`` are one."""
    word = _IRREGULAR.get(word, word)
    for ending in _ENDINGS:
        if word.endswith(ending) and len(word) - len(ending) >= _LEFT:
            return word[: -len(ending)]
    return word

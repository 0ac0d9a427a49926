"""Holds the table of English and French words that state a relation. Longer wordings are in ``phrases``.

A policy can extend the table (see :func:`build_grammar_settings`). Its keys are normalized by
:func:`normalize_words`.
"""

import re
import unicodedata
from collections.abc import Container, Iterable, Mapping
from functools import cache
from types import MappingProxyType

from bot.basics.record import Record
from bot.basics.vocabulary import Relation
from bot.text.lazy_pattern import compile_lazily


class DirectedRelation(Record):
    """The meaning of a word such as "blocks": a relation and its direction."""

    relation: Relation
    inverse: bool = False
    """Whether the direction is reversed, so that the mentioned item has the relation to the item that mentions it."""


class GrammarSettings(Record):
    """The settings that affect how a text is parsed: relation words, repository aliases, hosts and the App's name."""

    words: Mapping[str, DirectedRelation]
    """The meaning of each relation word, keyed by the normalized word."""
    aliases: Container[str]
    """The short names of repositories, case-folded. There may be thousands, so they are only looked up one by one."""
    hosts: tuple[str, ...]
    """The hosts of GitHub's web pages, in lower case, with the port if there is one."""
    slug: str = "ecos"
    """The App's name, as in ``@slug help``."""


RELATION_WORDS: tuple[tuple[Relation, bool, str], ...] = (
    (Relation.DEPENDS_ON, False, "depends on, blocked by, dépend de, bloqué par, bloquée par"),
    (Relation.DEPENDS_ON, True, "needed by, blocks, nécessaire à, requis par, requise par, bloque"),
    (Relation.PART_OF, False, "part of, partie de, fait partie de"),
    (Relation.PART_OF, True, "contains, contient"),
    (Relation.COORDINATES, False, "coordinates, coordonne"),
    (Relation.COORDINATES, True, "coordinated by, coordonné par, coordonnée par"),
    (Relation.USES, False, "uses, utilise"),
    (Relation.USES, True, "used by, utilisé par, utilisée par"),
    (Relation.INTEGRATES, False, "integrates, intègre"),
    (Relation.INTEGRATES, True, "integrated by, intégré par, intégrée par"),
    (Relation.FEEDS, False, "feeds, alimente"),
    (Relation.FEEDS, True, "fed by, alimenté par, alimentée par"),
    (Relation.IMPLEMENTS, False, "implements, implémente, met en œuvre"),
    (Relation.IMPLEMENTS, True, "implemented by, implémenté par, implémentée par"),
    (Relation.DUPLICATES, False, "duplicates, duplicate of, doublon de, duplique"),
    (Relation.DUPLICATES, True, "duplicated by, dupliqué par, dupliquée par"),
    (Relation.CLOSES, False, "closes, close, closed, fixes, fix, fixed"),
    (Relation.CLOSES, False, "resolves, resolve, resolved"),
    (Relation.CLOSES, False, "ferme, corrige, résout"),
    (Relation.CLOSES, True, "closed by, fixed by, resolved by"),
    (Relation.CLOSES, True, "fermé par, corrigé par, résolu par"),
    (Relation.RELATES, False, "relates, relates to, related to, related"),
    (Relation.RELATES, False, "en lien avec, lié à, liée à"),
)
"""Rows of a relation, whether it is inverted, and the comma-separated words that state it.

The first word for a relation and direction is the canonical one.
"""

MAX_RELATION_WORD_CHARS = 64
"""The maximum length of a relation word in code points, including the punctuation and spaces around it."""

_NON_ASCII_RUN = compile_lazily(r"[^\x00-\x7f]+")
_WORD_SEPARATORS = compile_lazily(r"[\s_\u00ad\u2010-\u2015-]+")


def normalize_words(word: str) -> str:
    """Remove case, accents and hyphens from a word or phrase, so that ``DÉPEND-DE`` and ``dépend de`` give
    the same key.
    """
    return _WORD_SEPARATORS.sub(" ", strip_accents(word.casefold().replace("œ", "oe"))).strip()


def strip_accents(text: str) -> str:
    """Return ``text`` in NFKD form, without its combining marks.

    The text is normalized letter by letter, since NFKD sorts a run of marks in quadratic time.
    """
    if text.isascii():
        return text
    return _NON_ASCII_RUN.sub(_strip_accents_of_run, text)


def _strip_accents_of_run(run: re.Match[str]) -> str:
    decomposed = "".join(unicodedata.normalize("NFKD", letter) for letter in run[0])
    return "".join(letter for letter in decomposed if not unicodedata.combining(letter))


@cache
def get_default_relation_words() -> Mapping[str, DirectedRelation]:
    """Return the meanings of the words in ``RELATION_WORDS``, keyed by the normalized word."""
    return MappingProxyType(
        {
            normalize_words(word): DirectedRelation(relation, inverse)
            for relation, inverse, words in RELATION_WORDS
            for word in words.split(",")
        }
    )


def build_grammar_settings(
    words: Mapping[str, DirectedRelation] = MappingProxyType({}),
    aliases: Iterable[str] = (),
    hosts: Iterable[str] = ("github.com",),
    slug: str = "ecos",
) -> GrammarSettings:
    """Build a grammar from the default relation words plus ``words``, normalizing every name as
    :class:`GrammarSettings` requires.
    """
    extra_words = {normalize_words(word): meaning for word, meaning in words.items()}
    return GrammarSettings(
        MappingProxyType({**get_default_relation_words(), **extra_words})
        if extra_words
        else get_default_relation_words(),
        frozenset(alias.casefold() for alias in aliases),
        tuple(host.lower() for host in hosts),
        slug,
    )


def list_canonical_relation_words() -> tuple[str, ...]:
    """Return the relation words that commands accept: one for each relation and one for its inverse."""
    rows = dict.fromkeys((relation, inverse) for relation, inverse, _ in RELATION_WORDS)
    return tuple(get_canonical_relation_word(*row) for row in rows)


def get_canonical_relation_word(relation: Relation, inverse: bool) -> str:
    """Return the canonical word for a relation and direction, with hyphens, such as ``needed-by``."""
    for row_relation, row_inverse, words in RELATION_WORDS:
        if (row_relation, row_inverse) == (relation, inverse):
            return normalize_words(words.split(",")[0]).replace(" ", "-")
    return str(relation)  # relates is its own inverse

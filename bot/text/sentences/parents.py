"""Reads the plain ways to name a parent: ``Phase 2 of the shipping epic (#1)``, ``Related: #1 (parent)``.

The parent may have any name here, so the sentence must say nothing else before it, and no verb may follow it.
Patterns are matched against folded words, each with a blank after it.
"""

import re
from collections.abc import Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.phrases import PART, PARTS
from bot.text.relations import RelationWord
from bot.text.sentences.groups import Member, Named
from bot.text.sentences.tokens import ITEM
from bot.text.sentences.word_lists import (
    ARTICLES,
    DENIED,
    ITEM_KINDS,
    NO_NOUN,
    NOT,
    PAST,
    POINTERS,
    TALK,
    UNSURE,
    VERBS,
    words,
)

_NO_NAME = (NO_NOUN | NOT | DENIED | PAST | UNSURE | TALK | VERBS) | words(
    "in from dans what same meme problem probleme reason cause review discussion thread fails breaks echoue"
)
"""With one of these, words are more than the name of the parent: ``the idea in #1``, ``the #1 discussion``."""
_NO_ADJECTIVE = (_NO_NAME | ARTICLES) | words(
    "add adds create creates open file close link need needs missing other each every any creer ajouter ouvrir"
)
"""With one of these, the piece is another item: ``Create sub-task for #1``."""
_WORD = rf"(?:(?!(?:{'|'.join(sorted(_NO_NAME))}) )\w+ (?:[./&] )?)"
_ADJECTIVE = rf"(?:(?!(?:{'|'.join(sorted(_NO_ADJECTIVE))}|\w+ed) )\w+ )"
_SUBJECT = (
    r"(?:(?:contexte?|note|summary|resume) : )?"
    r"(?:(?:this|it|ceci|c|ce|cette) (?:(?:issue|ticket|pr|pull request|task|work|tache) )?)?"
    r"(?:(?:is|s|est|fait|constitue|implements|implemente|il s agit de) )?(?:(?:the|an?|l[ea]?|une?) )?"
)
_PIECE = (
    r"(?:step|part|phase|stage|slice|wave|milestone|track|workstream|story|task"
    r"|etape|lot|volet|partie|vague|jalon|tache)s? "
)
_NUMBER = r"(?:[a-z]?\d+[a-z]?|[a-f]|[ivx]+|one|two|three|four|five|une?|deux|trois) "
_NUMBERS = rf"{_NUMBER}(?:(?:(?:[./,&]|of|sur|and|et) )?{_NUMBER}){{0,3}}(?:\( [^()\t]*\) )?"
_CHILD = r"(?:(?:sub|sous|child) ?(?:task|issue|ticket|tache)|child|(?:ticket |tache )?enfant) "
_OF = r"(?:of|de|du|d) "
_PLAN = r"(?:epic|epopee|roadmap|feuille de route|initiative|(?:master|tracking|umbrella|parent) issue|parente?) "
_PROJECT = r"(?:\w+ ){0,4}(?:plan|migration|rewrite|redesign|rollout|refonte|chantier) "
"""What has steps of work. "Step 2 of the wizard" is a place in the product."""
_IS_PIECE = (
    rf"(?:(?!step|etape){_PIECE}{_NUMBERS}{_OF}|{_PIECE}{_NUMBERS}{_OF}(?=(?:issue |ticket )?{ITEM}|{_PROJECT})"
    rf"|part of (?=the {ITEM})|parente? (?:epic |issue )?: "
    rf"|dans le cadre de (?=l {_PLAN})"
    rf"|{_ADJECTIVE}{{0,2}}{_CHILD}(?:{_NUMBERS}|de \w+ )?(?:{_OF}|for |under |pour )"
    rf"|(?:{_ADJECTIVE}{{0,2}}{_PIECE}(?:{_NUMBERS})?|(?:belongs|tracked|appartient|rattachee?|suivie?|s inscrit) )"
    rf"(?:{_OF}|for |in |under |by |to |pour |dans |par |au? )(?=(?:[\w(.]+ ){{0,6}}{_PLAN}))"
)
"""A numbered phase or a sub-task may name its parent by any noun. Weaker words must call it an epic or the like."""
_PARENT = (
    rf"(?:(?:{_WORD}{{0,5}}{_PLAN}{_WORD}{{0,4}}[,:]? ?|(?:issue|ticket|chantier) )?{ITEM} "
    rf"|{_WORD}{{1,7}}\( (?:{_PLAN}|issue |ticket |see |voir )?{ITEM} \) "
    rf"|the {ITEM} {_WORD}{{1,4}})"
)
_END = rf"(?:$|[,:/—–-] (?!{ITEM})|(?:and|et) |\( [^()]*(?:$|\) (?!\w)))"
_NAMES_PARENT = compile_lazily(rf"{_SUBJECT}{_IS_PIECE}{_PARENT}{_END}")
_NAMES_CHILDREN = compile_lazily(
    rf"{_SUBJECT}(?:(?:ticket|issue|epic|epopee) )?parente? (?:(?:issue|ticket|epic|task) )?"
    rf"(?:{_OF}|des |for )(?:: |issues? |tickets? )?{ITEM} {_END}"
)
_QUOTED = compile_lazily(r'["“«] [^"”»\t]* ["”»]|\x01')
"""A name in quotation marks or in code, which counts as one word."""
_MARK = compile_lazily(
    r" ?\((?:the |ticket |issue )?(?:parente?|master issue)(?: issue| epic| ticket)?(?:\)|[,:;]| [—–-] )",
    re.IGNORECASE,
)
_CITING = (
    POINTERS | ITEM_KINDS | words("related relates to ref refs see also lie liee a voir aussi")
)


def read_kinship(before: Sequence[str], rest: Sequence[str]) -> RelationWord | None:
    """Return the relation if a sentence calls its first items the parent of this one, or its children."""
    if ITEM in before:
        return None
    sentence = _QUOTED.sub("name", " ".join((*before, ITEM, *rest, "")))
    if _NAMES_PARENT.match(sentence):
        return PART
    return PARTS if _NAMES_CHILDREN.match(sentence) else None


def find_marked_parent(named: Named) -> Member | None:
    """Return the item that ``(parent)`` follows, in a line that only cites items."""
    group = named.groups[0]
    if not _CITING.issuperset(token.word for token in named.words if token.end <= group.begin):
        return None
    marked = (member for member in group.members if _MARK.match(named.line.text, member.end))
    return next(marked, None)

"""Reads the plain ways to name a parent: ``Phase 2 of the shipping epic (#1)``, ``Related: #1 (parent)``.

The parent may have any name here, so the sentence must mostly begin with it. It may go on after the parent,
unless it then says something about that piece of work, as in ``Phase 2 of the epic (#1) is late``.
Patterns are matched against folded words, each with a blank after it.
"""

import re
from collections.abc import Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.phrases import MEANS_CONTAINS, MEANS_PART_OF
from bot.text.relations import DirectedRelation
from bot.text.sentences.groups import GroupMember, LineWithItemGroups
from bot.text.sentences.parent_subjects import is_own_item_the_subject, may_describe_own_item
from bot.text.sentences.tokens import ITEM
from bot.text.sentences.word_lists import (
    ARTICLES,
    COMMENT_NOUNS,
    DENIAL_WORDS,
    HYPOTHETICAL_WORDS,
    ITEM_KINDS,
    LABEL_SEPARATORS,
    NEGATIONS,
    NOUN_PHRASE_BREAKERS,
    PAST_TENSE_WORDS,
    VERBS,
    make_word_set,
)

_NON_NAME_WORDS = (
    NOUN_PHRASE_BREAKERS | NEGATIONS | DENIAL_WORDS | PAST_TENSE_WORDS | HYPOTHETICAL_WORDS | COMMENT_NOUNS | VERBS
) | make_word_set(
    "in from dans what same meme problem probleme reason cause review discussion thread fails breaks echoue"
)
"""Words that cannot be part of a parent's name, since they make the text mean something else: ``the idea in
#1``, ``the #1 discussion``.
"""
_NON_ADJECTIVE_WORDS = (_NON_NAME_WORDS | ARTICLES) | make_word_set(
    "add adds create creates open file close link need needs missing other each every any creer ajouter ouvrir"
)
"""Words that show that the piece of work is another item than the text's own, as in ``Create sub-task for #1``."""
_NAME_WORD = rf"(?:(?!(?:{'|'.join(sorted(_NON_NAME_WORDS))}) )\w+ (?:[./&] )?)"
_ADJECTIVE = rf"(?:(?!(?:{'|'.join(sorted(_NON_ADJECTIVE_WORDS))}|\w+ed) )\w+ )"
_SUBJECT = (
    r"(?:(?:contexte?|note|summary|resume) : )?"
    r"(?:(?:this|it|ceci|c|ce|cette) (?:(?:issue|ticket|pr|pull request|task|work|tache) )?)?"
    r"(?:(?:is|s|est|fait|constitue|implements|implemente|il s agit de) )?(?:(?:the|an?|l[ea]?|une?) )?"
)
_WORK_PIECE_NOUN = (
    r"(?:step|part|phase|stage|slice|wave|milestone|track|workstream|story|task"
    r"|etape|lot|volet|partie|vague|jalon|tache)s? "
)
_NUMBER = r"(?:[a-z]?\d+[a-z]?|[a-f]|[ivx]+|one|two|three|four|five|une?|deux|trois) "
_NUMBERS = rf"{_NUMBER}(?:(?:(?:[./,&]|of|sur|and|et) )?{_NUMBER}){{0,3}}(?:\( [^()\t]*\) )?"
_CHILD_NOUN = (
    r"(?:(?:sub|sous|child) ?(?:task|issue|ticket|tache|epic|epopee|story|feature)"
    r"|child|(?:ticket |tache )?enfant) "
)
_OF = r"(?:of|de|du|d) "
_PLAN_NOUN = r"(?:epic|epopee|roadmap|feuille de route|initiative|(?:master|tracking|umbrella|parent) issue|parente?) "
_PROJECT_NOUN = r"(?:\w+ ){0,4}(?:plan|migration|rewrite|redesign|rollout|refonte|chantier) "
"""The pattern for an undertaking that has steps of work. In contrast, "Step 2 of the wizard" is a place in
the product.
"""
_PIECE_OF_PHRASE = (
    rf"(?:(?!step|etape){_WORK_PIECE_NOUN}{_NUMBERS}{_OF}"
    rf"|{_WORK_PIECE_NOUN}{_NUMBERS}{_OF}(?=(?:issue |ticket )?{ITEM}|{_PROJECT_NOUN})"
    rf"|part of (?=the {ITEM})|parente? (?:epic |issue )?: "
    rf"|dans le cadre de (?=l {_PLAN_NOUN})"
    rf"|{_ADJECTIVE}{{0,2}}{_CHILD_NOUN}(?:{_NUMBERS}|de \w+ )?(?:{_OF}|for |under |pour )"
    rf"|(?:{_ADJECTIVE}{{0,2}}{_WORK_PIECE_NOUN}(?:{_NUMBERS})?|"
    r"(?:belongs|tracked|appartient|rattachee?|suivie?|s inscrit) )"
    rf"(?:{_OF}|for |in |under |by |to |pour |dans |par |au? )(?=(?:[\w(.]+ ){{0,6}}{_PLAN_NOUN}))"
)
"""The pattern for the words that call the text's own item a piece of something, such as ``phase 2 of``.

A numbered phase or a sub-task may name its parent by any noun. Weaker words must call the parent an epic or
the like.
"""
_PARENT = (
    rf"(?:(?:{_NAME_WORD}{{0,5}}{_PLAN_NOUN}{_NAME_WORD}{{0,4}}[,:]? ?|(?:issue|ticket|chantier) )?{ITEM} "
    rf"|{_NAME_WORD}{{1,7}}\( (?:{_PLAN_NOUN}|issue |ticket |see |voir )?{ITEM} (?:[,:—–-] [^()]*)?\) "
    rf"|the {ITEM} {_NAME_WORD}{{1,4}})"
)
_STATEMENT_END = rf"(?:$|[,:/—–-] (?!{ITEM})|(?:and|et) |\( [^()]*(?:$|\) (?!\w)))"
_CLAUSE_OPENER = r"(?:and|but|so|to|that|which|whose|where|when|once|since|because|et|mais|pour|qui|que?|dont|ou) "
_PREPOSITION = r"(?:of|on|in|at|by|to|for|from|with|during|while|after|out) "
_FINITE_VERB = (
    r"(?:is|are|was|were|has|have|had|will|would|can|cannot|could|should|may|might|must|does|did|\w+n t"
    r"|seems?|looks|needs|remains|went|came|got|merged|shipped|landed|fails|failed|breaks|broke|crashes|hangs"
    r"|ne?|est|sont|etait|ont|sera|reste|echoue|plante) "
)
_PREDICATE = (
    rf"(?:\( [^()]*\) )?(?:(?:(?!{_CLAUSE_OPENER})\w+ )*{_FINITE_VERB}"
    rf"|(?:\w+ed|found|made|left) (?!{_PREPOSITION})|a (?!\w+(?:er|ir|re) ))"
)
"""The pattern for words after an item that make the words before it the subject of the sentence."""
_TALK_ABOUT_ITEM = rf"(?:(?!{_PREPOSITION}|\w+ing ){_NAME_WORD})*(?:review|discussion|thread|comments?) "
_PARENT_SENTENCE = compile_lazily(
    rf"{_SUBJECT}(?:{_PIECE_OF_PHRASE}{_PARENT}(?:{_STATEMENT_END}|(?!{_PREDICATE}|{_TALK_ABOUT_ITEM}))"
    rf"|(?:(?:part of|partie de) (?:epic |issue )?|{_PLAN_NOUN}: ){ITEM} "
    rf"(?={_WORK_PIECE_NOUN}|of |by )(?!{_PREDICATE})"
    rf"|parente? (?:epic |issue )?(?:: )?{ITEM} (?!was |etait ))"
)
_PARENT_IN_PASSING = compile_lazily(
    rf"[^\t]*?(?:(?:^|[(,—–-] )(?:see|voir|cf(?: \.)?|refer to) (?:also )?|\( )(?:the |l[ea]? )?"
    rf"(?:parent (?:epic |issue |ticket |task |story )?|(?:ticket|issue|epic|epopee|tache) parente? )(?:[:(] )?{ITEM} "
)
"""Matches a pointer to the parent anywhere in a sentence, as in ``(see parent issue #1)``."""
_AS_PART_OF_WORDS = r"(?:as (?:a )?part of|dans le cadre d[eu])"
_AS_PART_OF = compile_lazily(_AS_PART_OF_WORDS)
_AS_PART_OF_PLAN = compile_lazily(
    rf"(?:{_SUBJECT}|[\w ]* (?:, )?){_AS_PART_OF_WORDS} "
    rf"(?:{_WORK_PIECE_NOUN}{_NUMBERS}{_OF})?"
    rf"(?=(?:[\w(.]+ ){{0,6}}{_PLAN_NOUN}|{_PROJECT_NOUN}|{ITEM} , we (?:need|should|must|want) ){_PARENT}"
)
_NO_PLANNED_WORK = compile_lazily(
    rf"\b(?:{'|'.join(sorted(PAST_TENSE_WORDS | NEGATIONS | HYPOTHETICAL_WORDS))}"
    r"|found|saw|broke|turns out|been|ete|avons|ai|later|separately|(?:done|handled|fixed|tracked|addressed) as)\b"
    r"|(?:^|\b(?:we|i|it|they|have|ve) )\w+[^e ]ed\b"
)
"""Matches words that tell what happened during a plan, or what is left to it, and not what this item does for it."""
_CHILDREN_SENTENCE = compile_lazily(
    rf"{_SUBJECT}(?:(?:ticket|issue|epic|epopee) )?parente? (?:(?:issue|ticket|epic|task) )?"
    rf"(?:{_OF}|des |for )(?:: |issues? |tickets? )?{ITEM} (?:{_STATEMENT_END}|which |qui )"
)
_QUOTED_NAME = compile_lazily(r'["“«] [^"”»\t]* ["”»]|\x01')
"""Matches a name in quotation marks or in inline code, which counts as one word."""
_PARENT_MARK = compile_lazily(
    r" ?\((?:the |ticket |issue )?(?:parente?|master issue)(?: issue| epic| ticket)?"
    r"(?:\)|[,:;]| [—–-] | (?:for|pour) [^#()]*\))",
    re.IGNORECASE,
)
_CITATION_WORDS = (
    LABEL_SEPARATORS | ITEM_KINDS | make_word_set("related relates to ref refs see also lie liee a voir aussi")
)


def parse_parent_or_child_relation(before: Sequence[str], rest: Sequence[str]) -> DirectedRelation | None:
    """Return the relation if a sentence calls its first items the parent or the children of the text's own
    item, or None.
    """
    if ITEM in before:
        return None
    sentence = _QUOTED_NAME.sub("name", " ".join((*before, ITEM, *rest, "")))
    if _AS_PART_OF_PLAN.match(sentence) and not _NO_PLANNED_WORK.search(sentence):
        return MEANS_PART_OF
    if _PARENT_SENTENCE.match(sentence) or _PARENT_IN_PASSING.match(sentence):
        return MEANS_PART_OF
    return MEANS_CONTAINS if _CHILDREN_SENTENCE.match(sentence) else None


def is_kinship_about_own_item(before: Sequence[str], previous_sentence: Sequence[str]) -> bool:
    """Return whether the words ``before`` a parent or children have no other subject than the text's own item."""
    if before and before[0] in ("it", "c"):
        return is_own_item_the_subject(before[:1], previous_sentence)
    planned_work, *plan = _AS_PART_OF.split(" ".join(before))
    return not plan or may_describe_own_item(planned_work.split())


def find_item_marked_as_parent(named: LineWithItemGroups) -> GroupMember | None:
    """Return the item that ``(parent)`` follows, in a line that only cites items."""
    group = named.groups[0]
    if not _CITATION_WORDS.issuperset(token.word for token in named.words if token.end <= group.begin):
        return None
    marked = (member for member in group.members if _PARENT_MARK.match(named.line.text, member.end))
    return next(marked, None)

"""Classifies a list by its heading, or by the line that introduces it. English and French."""

import re
from enum import Enum

from bot.text.lazy_pattern import compile_lazily
from bot.text.relations import folded

LONGEST = 120
"""Code points of a line that may introduce a list."""


class Topic(Enum):
    WORK = "work"
    """Such as "Sub-issues" or "Phase 2"."""
    PLAN = "plan"
    """Such as "Plan" or "Goals": in a master issue its work, but not in a bug report."""
    MAYBE_WORK = "maybe work"
    """Such as "Issues" or "Status". It counts like ``PLAN``, but its lines may be mere reports."""
    SCOPE = "scope"
    """It counts like ``PLAN``, but ordinary issues cite their neighbours there."""
    CRITERIA = "criteria"
    """Such as "Definition of done" or "Sign-off". Its boxes say when the work is finished."""
    DIARY = "diary"
    """Such as "Proof-of-Life". Its boxes note events, and are neither work nor criteria."""
    BLOCKERS = "blockers"
    """What the issue waits for. A master issue that ticks them off tracks them as its work."""
    STUCK = "stuck"
    """Exactly "Blocked": work if it is a column beside "In progress", else what the issue waits for."""
    EXCLUDED = "excluded"
    """Such as "Depends on" or "Related": no work, even with boxes."""
    REMARKS = "remarks"
    """Such as "Background" or "Notes"."""
    OTHER = "other"


def _words(patterns: str) -> re.Pattern[str]:
    return re.compile(rf"\b(?:{'|'.join(one.strip() for one in patterns.split(','))})\b")


_TOPICS = (
    (Topic.STUCK, _words(r"^\W*(blocked|waiting|bloquee?s?|en attente)\W*$")),
    (Topic.DIARY, _words(r"proof of life, preuves? de vie, journal de bord")),
    (
        Topic.CRITERIA,
        _words(
            r"""(acceptance|success|exit|completion|done|release|validation) (criteria|criterion|conditions),
            definition (of|de|du) \W*(done|ready|fini|termine), conditions of satisfaction,
            (criteres?|regles?|conditions?) (d ?|de )(accepta\w+|succes|reussite|validation|sortie|fin|completion),
            criteres? de (recette|completude), quality gates,
            (validation|verification|acceptance|review|qa|sign ?off) check ?list,
            (check ?list|liste) de (validation|verification|recette),
            ^\W*(done|complete|termine|fini) (when|quand|lorsque)\W*$,
            ^\W*(\w+ ((&|and) )?)?sign ?offs?( required)?\W*$,
            ^\W*(acceptance (tests|scenarios)|tests d ?acceptation)\W*$,
            ^\W*(final |global |manual |tests? (&|and|et) )?(validations?|verifications?)( finales?| steps)?\W*$,
            ^\W*validations? (technique|fonctionnelle)s?\W*$,
            ^\W*(acceptance|acceptation|criteria|criteres|ac|dod|approvals?|approbations?|recette)\W*$,
            ^\W*(test plan|plan de tests?|success metrics|how to (test|verify))\W*$"""
        ),
    ),
    (
        Topic.EXCLUDED,
        _words(
            r"""depends? (on|de), blocked (by|on), waits? for, waiting (for|on), ^\W*(hard )?dependenc(y|ies)\W*$,
            ^\W*(requires|needs|blocks|parent|part of)\W*$, prerequisites?, out of scope, non goals?,
            not (in scope|planned|included), wont (do|fix), ^\W*dependances?\W*$, prerequis, prealables?,
            bloquee? par, hors (du )?perimetre, non objectifs?, hors scope, ^\W*(out|excluded|exclus)\W*$,
            ^\W*(related|similar)( issues| prs| work)?\W*$, see also, voir aussi, connexes?"""
        ),
    ),
    (
        Topic.REMARKS,
        _words(
            r"""related, (other|sibling|linked) (master issues|plans|epics), autres (plans|epics), ^\W*(see|voir),
            phase dependencies, discussions?, suggestions, references?,
            background, context, prior, previous, earlier, history, notes?,
            links?, resources, similar, duplicates?, alternatives?, questions?, risks?, motivation, why,
            inspiration, reproduce, known, future, later, lie(e|s|es), liens?, contexte,
            historique, remarques?, doublons?, risques?, pourquoi, reproduire, plus tard,
            change ?log, release notes, what(s)? changed, journal des modifications"""
        ),
    ),
    (Topic.BLOCKERS, _words("blockers?, blocking issues, bloquants?")),
    (
        Topic.WORK,
        _words(
            r"""sub ?(issues?|tasks?|tickets?), child(ren)?, task ?(s|list), to ?dos?, work (items?|packages?),
            check ?list, (phase|milestone|sprint|wave|stage|etape|jalon|lot) \w+, phases, ^\W*work\W*$,
            sous (tickets?|taches?), taches, a faire, enfants, travaux"""
        ),
    ),
    (Topic.SCOPE, _words("scope, perimetre")),
    (
        Topic.PLAN,
        _words(
            r"""workstreams?, plan, planned, roadmap, backlog, steps?, milestones, deliverables, stories, epics,
            breakdown, remaining, track \w, goals, objectives, etapes, livrables, feuille de route, chantiers?,
            objectifs, prevue?s?, reste"""
        ),
    ),
    (
        Topic.MAYBE_WORK,
        _words(
            r"""work, issues, tickets, prs, pull requests, implementation, progress, status, done, next, tracking,
            features, travail, suivi, en cours"""
        ),
    ),
)
"""The first that matches counts: "Related tasks" are remarks."""

_CITING = _words(
    r"""affect(s|ed)?, impact(s|ed), (seen|reported|observed|mentioned|raised|discussed|found) (\w+ )?(in|by|here),
    (also|already) (seen|reported), happen(s|ed), occurr?(s|ed|ences?), came up, same (\w+ )?(as|in), examples?,
    (concerne|impacte|touche|affecte)e?s?, (vu|signale|observe|constate|mentionne)e?s? (\w+ )?dans, deja vue?s?,
    exemples?"""
)
_LONGEST_LABEL = 4
"""The most words of a line that is a label even without a colon."""

_NUMBERING = compile_lazily(r"^\W*(?:[0-9][0-9.]*\)?|[IVX]+[.)])\s+")
_INTRODUCTION = compile_lazily(
    rf"^(?:[#*_].{{1,{LONGEST}}}|.{{1,{LONGEST}}}(?::\s?|(?=\n[-=]{{3}})))$", re.MULTILINE
)
_COLUMN = compile_lazily(
    r"^[#*]+\W{0,9}(?:in progress|done|backlog|to ?do|ready|en cours|[àa] faire)\W{0,9}$",
    re.IGNORECASE | re.MULTILINE,
)


def topic_of(words: str) -> Topic:
    """The topic of a heading. The words before a colon or dash go first: "Phase 2: links" is a phase."""
    heading = _NUMBERING.sub("", words[:LONGEST]).replace("'", "").replace("’", "")
    first = re.split(r"[:(—–]| - ", heading, maxsplit=1)[0]
    for text in map(folded, (first, heading)):
        for topic, pattern in _TOPICS:
            if pattern.search(text):
                return topic
    return Topic.OTHER


def introduces_citations(line: str) -> bool:
    """Whether the list below ``line`` only cites its items, as below "Seen before in:" or "Related issues"."""
    if len(line) > LONGEST:
        return False
    topic = topic_of(line)
    if topic in (Topic.REMARKS, Topic.EXCLUDED):
        return len(line.split()) <= _LONGEST_LABEL
    return topic not in (Topic.WORK, Topic.PLAN) and bool(_CITING.search(folded(line)))


def is_board(source: str) -> bool:
    """Whether its headings sort work by status."""
    return bool(_COLUMN.search(source))


def may_introduce_goals(source: str) -> bool:
    """Whether ``source`` may have a heading such as "Tasks" or "Goals". It needs no parser."""
    return any(topic_of(line) in (Topic.WORK, Topic.PLAN) for line in _INTRODUCTION.findall(source))

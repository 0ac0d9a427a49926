"""Classifies a list by its heading, or by the line that introduces it. English and French."""

import re
from enum import Enum

from bot.text.relations import folded

LONGEST = 120
"""Code points of a line that may introduce a list."""


class Topic(Enum):
    WORK = "work"
    """Such as "Sub-issues" or "Phase 2"."""
    MAYBE_WORK = "maybe work"
    """Such as "Plan" or "Issues": in a master issue its work, but not in a bug report."""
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
    (
        Topic.EXCLUDED,
        _words(
            r"""depends? (on|de), blocked (by|on), waits? for, waiting (for|on), ^\W*(hard )?dependenc(y|ies)\W*$,
            ^\W*(requires|needs|blocks|parent|part of)\W*$, prerequisites?, out of scope, non goals?,
            not (in scope|planned|included), wont (do|fix), ^\W*dependances?\W*$, prerequis, prealables?,
            bloquee? par, hors (du )?perimetre, non objectifs?,
            ^\W*(related|similar)( issues| prs| work)?\W*$, see also, voir aussi, connexes?"""
        ),
    ),
    (
        Topic.REMARKS,
        _words(
            r"""related, (other|sibling|linked) (master issues|plans|epics), autres (plans|epics), ^\W*(see|voir),
            discussions?, suggestions, references?,
            background, context, prior, previous, earlier, history, notes?,
            links?, resources, similar, duplicates?, alternatives?, questions?, risks?, motivation, why,
            inspiration, reproduce, known, future, later, lie(e|s|es), liens?, contexte,
            historique, remarques?, doublons?, risques?, pourquoi, reproduire, plus tard"""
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
    (
        Topic.MAYBE_WORK,
        _words(
            r"""work, workstreams?, plan, roadmap, backlog, steps?, milestones, deliverables, stories, epics,
            issues, tickets, prs, pull requests, scope, breakdown, implementation, remaining, progress, status,
            done, next, tracking, track \w, goals, features, etapes, livrables, feuille de route, chantiers?,
            travail, objectifs, perimetre, suivi, en cours, reste"""
        ),
    ),
)
"""The first that matches counts: "Related tasks" are remarks."""


_COLUMN = re.compile(
    r"^[#*]+\W{0,9}(?:in progress|done|backlog|to ?do|ready|en cours|[àa] faire)\W{0,9}$",
    re.IGNORECASE | re.MULTILINE,
)


def topic_of(words: str) -> Topic:
    """The topic of a heading. The words before a colon or dash go first: "Phase 2: links" is a phase."""
    first = re.split(r"[:(—–]| - ", words[:LONGEST], maxsplit=1)[0]
    for text in (folded(one).replace("'", "") for one in (first, words[:LONGEST])):
        for topic, pattern in _TOPICS:
            if pattern.search(text):
                return topic
    return Topic.OTHER


def is_board(source: str) -> bool:
    """Whether its headings sort work by status."""
    return bool(_COLUMN.search(source))

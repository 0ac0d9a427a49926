"""Classifies a list by its heading, or by the line that introduces it. It understands English and French."""

import re
from enum import Enum

from bot.text.lazy_pattern import compile_lazily
from bot.text.relations import normalize_words

MAX_LABEL_CHARS = 120
"""The maximum length, in code points, of a line that introduces a list."""


class HeadingTopic(Enum):
    """What a heading or label says that the list below it contains."""

    WORK = "work"
    """A heading such as "Sub-issues" or "Phase 2". The list below it is work."""
    PLAN = "plan"
    """A heading such as "Plan" or "Goals". The list below it is work in a master issue, but not in a bug report."""
    MAYBE_WORK = "maybe work"
    """A heading such as "Issues" or "Status". It counts like ``PLAN``, but its lines may be mere reports."""
    SCOPE = "scope"
    """A heading such as "Scope". It counts like ``PLAN``, but ordinary issues also cite related issues there."""
    CRITERIA = "criteria"
    """A heading such as "Definition of done" or "Sign-off". Its checkboxes say when the work is finished."""
    DIARY = "diary"
    """A heading such as "Proof-of-Life". Its checkboxes record events, and are neither work nor criteria."""
    BLOCKERS = "blockers"
    """A heading above what the issue waits for. A master issue that ticks these off tracks them as its work."""
    STUCK = "stuck"
    """A heading that says only "Blocked". It lists work if it is a column beside "In progress", and otherwise
    what the issue waits for.
    """
    EXCLUDED = "excluded"
    """A heading such as "Depends on" or "Related". The list below it is no work, even if it has checkboxes."""
    REMARKS = "remarks"
    """A heading such as "Background" or "Notes"."""
    OTHER = "other"


def _compile_whole_word_alternatives(patterns: str) -> re.Pattern[str]:
    """Compile comma-separated patterns into one that matches any of them as whole words."""
    return compile_lazily(rf"\b(?:{'|'.join(pattern.strip() for pattern in patterns.split(','))})\b")


_OUT_OF_SCOPE_WORDS = r"""out of scope, non goals?, not (in scope|planned|included), wont (do|fix),
    hors (du )?perimetre, non objectifs?, hors scope, ^\W*(out|excluded|exclus)\W*$"""
_OUT_OF_SCOPE = _compile_whole_word_alternatives(_OUT_OF_SCOPE_WORDS)

_TOPIC_PATTERNS = (
    (HeadingTopic.STUCK, _compile_whole_word_alternatives(r"^\W*(blocked|waiting|bloquee?s?|en attente)\W*$")),
    (HeadingTopic.DIARY, _compile_whole_word_alternatives(r"proof of life, preuves? de vie, journal de bord")),
    (
        HeadingTopic.CRITERIA,
        _compile_whole_word_alternatives(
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
        HeadingTopic.EXCLUDED,
        _compile_whole_word_alternatives(
            rf"""depends? (on|de), blocked (by|on), waits? for, waiting (for|on), ^\W*(hard )?dependenc(y|ies)\W*$,
            ^\W*(requires|needs|(un)?blocks|parent|part of)\W*$, prerequisites?, {_OUT_OF_SCOPE_WORDS},
            ^\W*dependances?\W*$, prerequis, prealables?, bloquee? par,
            ^\W*(related|similar)( issues| prs| work)?\W*$, see also, voir aussi, connexes?"""
        ),
    ),
    (
        HeadingTopic.REMARKS,
        _compile_whole_word_alternatives(
            r"""related, (other|sibling|linked) (master issues|plans|epics), autres (plans|epics), ^\W*(see|voir),
            phase dependencies, discussions?, suggestions, references?,
            background, context, prior, previous, earlier, history, notes?,
            links?, resources, similar, duplicates?, alternatives?, questions?, risks?, motivation, why,
            inspiration, reproduce, known, future, later, lie(e|s|es), liens?, contexte,
            historique, remarques?, doublons?, risques?, pourquoi, reproduire, plus tard,
            change ?log, release notes, what(s)? changed, journal des modifications"""
        ),
    ),
    (HeadingTopic.BLOCKERS, _compile_whole_word_alternatives("blockers?, blocking issues, bloquants?")),
    (
        HeadingTopic.WORK,
        _compile_whole_word_alternatives(
            r"""sub ?(issues?|tasks?|tickets?), child(ren)?, task ?(s|list), to ?dos?, work (items?|packages?),
            check ?list, (phase|milestone|sprint|wave|stage|etape|jalon|lot) \w+, phases, ^\W*work\W*$,
            sous (tickets?|taches?), taches, a faire, enfants, travaux"""
        ),
    ),
    (HeadingTopic.SCOPE, _compile_whole_word_alternatives("scope, perimetre")),
    (
        HeadingTopic.PLAN,
        _compile_whole_word_alternatives(
            r"""workstreams?, plan, planned, roadmap, backlog, steps?, milestones, deliverables, stories, epics,
            breakdown, remaining, track \w, goals, objectives, etapes, livrables, feuille de route, chantiers?,
            objectifs, prevue?s?, reste"""
        ),
    ),
    (
        HeadingTopic.MAYBE_WORK,
        _compile_whole_word_alternatives(
            r"""work, issues, tickets, prs, pull requests, implementation, progress, status, done, next, tracking,
            features, travail, suivi, en cours"""
        ),
    ),
)
"""Each topic with the pattern of its headings. The first match wins, so "Related tasks" are remarks."""

_WORDS_FOR_ITEMS = "existing|open|closed|other|and|issues?|prs?|pull requests?|tickets?|work|art|epics?|plans?|links"
_RELATED_WORK = _compile_whole_word_alternatives(
    rf"""^\W*(related|similar|prior|previous|earlier|sibling)(\W+({_WORDS_FOR_ITEMS}))*\W*$,
    ^\W*(references?|refs?)\W*$,
    ^\W*(issues|tickets|travaux|plans|sujets)( existante?s)? (lie|associe|similaire)e?s\W*$"""
)
_CITATION_WORDS = _compile_whole_word_alternatives(
    r"""affect(s|ed)?, impact(s|ed), (seen|reported|observed|mentioned|raised|discussed|found) (\w+ )?(in|by|here),
    (also|already) (seen|reported), happen(s|ed), occurr?(s|ed|ences?), came up, same (\w+ )?(as|in), examples?,
    (concerne|impacte|touche|affecte)e?s?, (vu|signale|observe|constate|mentionne)e?s? (\w+ )?dans, deja vue?s?,
    exemples?"""
)
_MAX_LABEL_WORDS = 4
"""The maximum number of words in a line that counts as a label even without a colon."""

_LEADING_NUMBER = compile_lazily(r"^\W*(?:[0-9][0-9.]*\)?|[IVX]+[.)])\s+")
_HEADING_OR_LABEL_LINE = compile_lazily(
    rf"^(?:[#*_].{{1,{MAX_LABEL_CHARS}}}|.{{1,{MAX_LABEL_CHARS}}}(?::\s?|(?=\n[-=]{{3}})))$", re.MULTILINE
)
_BOARD_COLUMN_HEADING = compile_lazily(
    r"^[#*]+\W{0,9}(?:in progress|done|backlog|to ?do|ready|en cours|[àa] faire)\W{0,9}$", re.IGNORECASE | re.MULTILINE
)


def classify_heading(words: str) -> HeadingTopic:
    """Return the topic of a heading.

    The words before a colon or dash take precedence, so "Phase 2: links" is a phase.
    """
    heading = _LEADING_NUMBER.sub("", words[:MAX_LABEL_CHARS]).replace("'", "").replace("’", "")
    first_part = re.split(r"[:(—–]| - ", heading, maxsplit=1)[0]
    for text in map(normalize_words, dict.fromkeys((first_part, heading))):
        for topic, pattern in _TOPIC_PATTERNS:
            if pattern.search(text):
                return topic
    return HeadingTopic.OTHER


def is_out_of_scope_title(words: str) -> bool:
    """Return whether a title rules out all that is under it. "Goals and non-goals" rules out only a part."""
    title = _LEADING_NUMBER.sub("", words[:MAX_LABEL_CHARS]).replace("'", "").replace("’", "")
    parts = re.split(r"[:()—–]| - ", title)
    return any(_OUT_OF_SCOPE.match(normalize_words(part).strip()) for part in parts)


def introduces_other_work(words: str) -> bool:
    """Return whether a heading or label, such as "Related issues" or "Out of scope", is above what is no work here."""
    title = re.split(r"[:(—–]| - ", _LEADING_NUMBER.sub("", words[:MAX_LABEL_CHARS]), maxsplit=1)[0]
    return classify_heading(words) is HeadingTopic.EXCLUDED or bool(_RELATED_WORK.search(normalize_words(title)))


def introduces_list_of_cited_items(line: str) -> bool:
    """Return whether the list below ``line`` only cites its items, as it does below "Seen before in:" or
    "Related issues".
    """
    if len(line) > MAX_LABEL_CHARS:
        return False
    topic = classify_heading(line)
    if topic in (HeadingTopic.REMARKS, HeadingTopic.EXCLUDED):
        return len(line.split()) <= _MAX_LABEL_WORDS
    return topic not in (HeadingTopic.WORK, HeadingTopic.PLAN) and bool(_CITATION_WORDS.search(normalize_words(line)))


def has_status_board_headings(source: str) -> bool:
    """Return whether the headings of ``source`` sort work by status, as "In progress" and "Done" do."""
    return bool(_BOARD_COLUMN_HEADING.search(source))


def may_have_work_heading(source: str) -> bool:
    """Return whether ``source`` may have a heading such as "Tasks" or "Goals". This quick check does not
    parse the Markdown.
    """
    return any(
        classify_heading(line) in (HeadingTopic.WORK, HeadingTopic.PLAN)
        for line in _HEADING_OR_LABEL_LINE.findall(source)
    )

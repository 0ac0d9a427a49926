"""Holds the tables of English and French phrases that say how one item relates to another.

Words are written as the tokenizer of ``bot.text.sentences`` returns them: without case, accents, hyphens or
apostrophes. ``|`` separates alternatives, and ``?`` follows an optional word.
"""

from collections.abc import Iterator, Mapping
from itertools import product
from types import MappingProxyType

from bot.basics.vocabulary import Relation
from bot.text.relations import DirectedRelation

MAX_PHRASE_WORDS = 5
"""The maximum number of words in a phrase."""

MEANS_DEPENDS_ON = DirectedRelation(Relation.DEPENDS_ON)
MEANS_BLOCKS = DirectedRelation(Relation.DEPENDS_ON, inverse=True)
MEANS_CLOSES = DirectedRelation(Relation.CLOSES)
MEANS_PART_OF = DirectedRelation(Relation.PART_OF)
MEANS_CONTAINS = DirectedRelation(Relation.PART_OF, inverse=True)

PhraseRows = tuple[tuple[Relation, bool, str], ...]
"""The rows of a table of phrases. Each has a relation, whether it is inverted, and comma-separated patterns."""


def _expand_phrase_patterns(phrases: str) -> Iterator[str]:
    """Yield every phrase that matches one of the comma-separated patterns."""
    for phrase in phrases.split(","):
        choices = [(*word.rstrip("?").split("|"), *([""] if word.endswith("?") else [])) for word in phrase.split()]
        for words in product(*choices):
            yield " ".join(filter(None, words))


def _build_phrase_table(rows: PhraseRows) -> Mapping[str, DirectedRelation]:
    """Return a read-only mapping from every phrase in ``rows`` to the relation that it states."""
    return MappingProxyType(
        {
            phrase: DirectedRelation(relation, inverse)
            for relation, inverse, phrases in rows
            for phrase in _expand_phrase_patterns(phrases)
        }
    )


RELATION_PHRASES = _build_phrase_table(
    (
        (
            Relation.DEPENDS_ON,
            False,
            """
            depends|depend|dependent|dependant|depending|dependency|dep on|upon|of|from|de|du,
            blocked|blocks|block|stuck|stalled|gated by|on|behind|par|through, blocked here by,
            held|hung up by|on, on hold until|for, waits|wait|waiting|awaits|awaiting on|for|until|till,
            awaits|awaiting|wait, waits|waiting the, relies|rely|relying|hinges|rests on, blocked until,
            start|started|starts|do|done after, needs|need|needing|requires|require|requiring,
            stacked|stacks on|upon|onto top? of?, sits|sit? on top of, only after,
            builds|built|based|rebased on|upon|onto top? of?, build on top of, based|built off of?, basee|base sur,
            rebased|stacked this|it|pr on|onto top? of?, s appuie sur,
            merge|merged|land|landed only? after,
            depend|depends|dependre|dependra|dependant|dependante|dependent|depens de|du|des|d,
            depend|dependent plus que de|du|d,
            bloque|bloquee|bloques|bloquees|coince|coincee|coinces par|sur|a,
            attend|attends|attendons|attendent|attendre, en attente de|du|d, necessite|necessitent,
            requiert|requierent, besoin de|du|d,
            suspendu|suspendue|suspendus|subordonne|subordonnee|tributaire a|de, empile|empilee sur,
            prerequisite|prereq for this is, fusionner|merger|livrer|faire apres, faire une? fois,
            repose|reposent sur, nous? faut|faudra d? abord?
            """,
        ),
        (
            Relation.DEPENDS_ON,
            True,
            """
            needed|required|awaited by|for, blocks|block|blocking for?, blocker for|of,
            unblocks|unblock|unblocking, gates, conditionne, holds|hold|holding up,
            prerequisite|prereq|precondition of|for|to, necessaire|indispensable a|pour,
            requis|requise|attendu|attendue par|pour, bloque|bloquent|bloquant, debloque|debloquent,
            prealable|prerequis a|pour|de, need|needs this|it for
            """,
        ),
        (
            Relation.PART_OF,
            False,
            """
            part from, connects|connected to the? master|parent,
            parent issue|ticket|epic|task? is, moved|put|filed|hung this under|below,
            part|piece|slice|portion|chunk|child|subtask|subissue|subticket|subtasks|subissues of,
            sub|child task|issue|ticket|item|tasks|issues|tickets|items of, belongs|belong|belonging to,
            gehort zu, falls|fall under, folded|moved|put|merged into|under|below,
            sits|lives|goes|hung under|below, partie|volet|morceau|lot de|du|d,
            fait|font|faisant desormais? partie de|du|d,
            sous|sub tache|ticket|issue|task|taches|tickets|issues de|du|d,
            rattache|rattachee|rattaches a|au, rattache ce|cette ticket|demande a,
            ce|cette ticket|tache|demande sous|a l? epopee|epic, this under|below the? epic
            """,
        ),
        (
            Relation.PART_OF,
            True,
            """
            contains|contain|containing|includes|comprises|covers|cover, consists|consist|made up? of,
            split|broke|broken|divided down|up? into|in, contient|contiennent|comprend|regroupe
            """,
        ),
        (
            Relation.DUPLICATES,
            False,
            """
            duplicates|duplicate|duplicated|dupe|dup|dupes of|with, duplicates|duplicate,
            same issue|bug|report|ticket as, was? already reported|filed|tracked in|as|under,
            deja signale|signalee dans, already an issue|ticket for this,
            doublon|doublons de|du|d|avec|with, duplique, meme bug|ticket|probleme que
            """,
        ),
        (Relation.DUPLICATES, True, "duplicated by, duplique par"),
        (
            Relation.CLOSES,
            False,
            "closes|fixes|resolves|solves, bugfix for, corrige|corrigent|ferme|ferment|resout|resolvent|clot|cloture",
        ),
        (
            Relation.CLOSES,
            True,
            """
            closed|fixed|resolved|solved by|in|via|with,
            corrige|corrigee|ferme|fermee|resolu|resolue|regle|reglee|fixe par|dans|via|avec,
            fix|solution|patch|correctif for|pour this|ca|cela is? in|dans?
            """,
        ),
        (
            Relation.IMPLEMENTS,
            False,
            "implements|implement, implementation of|de|du, implemente, met|mise en oeuvre de?|du?",
        ),
        (Relation.IMPLEMENTS, True, "implemented by|in, implemente|implementee par|dans, mis|mise en oeuvre par"),
        (Relation.USES, False, "uses|use|reuses|using, makes use of, utilise|utilisent, se sert de|du"),
        (Relation.USES, True, "used by, utilise|utilisee par"),
        (Relation.INTEGRATES, False, "integrates|integrate with?, integration of|de|du, integre"),
        (Relation.INTEGRATES, True, "integrated by|in|into, integre|integree par"),
        (
            Relation.FEEDS,
            False,
            "feeds|feed into?, provides the? data for|to, alimente|alimentent, fournit les? donnees a|pour",
        ),
        (Relation.FEEDS, True, "fed by, alimente|alimentee par"),
        (
            Relation.COORDINATES,
            False,
            """
            coordinates with?, coordinate, coordination issue|ticket? for|of,
            coordonne, ticket? de coordination pour|de
            """,
        ),
        (Relation.COORDINATES, True, "coordinated by|in, coordonne|coordonnee par|dans"),
        (
            Relation.RELATES,
            False,
            (
                "related to?, relates to, coordinate with, "
                "lie|liee a, en lien avec, ai|avons|viens de? ferme|fermer|corrige|resolu"
            ),
        ),
    )
)
"""The phrases that state a relation when they come right before the items in a sentence, as in ``this depends
on #3``.
"""

RELATION_LABELS = _build_phrase_table(
    (
        (
            Relation.DEPENDS_ON,
            False,
            """
            hard? dependencies|dependency|deps|dep, blockers|blocker,
            prerequisites|prerequisite|prereqs|prereq, blocked|waiting|pending, base pr, dependances|dependance|depend,
            prerequis|prealable|prealables
            """,
        ),
        (
            Relation.PART_OF,
            False,
            """
            new? parent|umbrella|master|tracking issue|ticket|epic|task?,
            parent roadmap|story|feature|initiative|plan|tracker|project|pr|prd|spec, epic parente?, epic,
            epique, ticket|issue|tache parent|parente, epopee
            """,
        ),
        (
            Relation.PART_OF,
            True,
            """
            sub|child issues|issue|tasks|task|tickets|ticket|items,
            subissues|subissue|subtasks|subtask|subtickets, children, tasks|todo, to do,
            sous tickets|ticket|taches|tache, tickets enfants, enfants
            """,
        ),
        (Relation.DUPLICATES, False, "duplicate|dupe|dup, doublon"),
        (Relation.DUPLICATES, True, "known? duplicates, doublons connus?"),
    )
)
"""The words that state a relation only as a label: before a colon, above a list or in a table, as in ``Parent: #3``."""

VAGUE_LABELS = frozenset(
    _expand_phrase_patterns(
        """
        dependencies|dependency|deps|dep|dependances|dependance, prerequisites|prerequisite|prereqs|prereq,
        prerequis|prealable|prealables, builds|built|based on top? of?, wait|need|pending|attends|attendre|require
        """
    )
)
"""Labels that are often followed by packages, sources or plain prose. After them, only references to items count."""

CREDIT_PHRASES = frozenset(
    _expand_phrase_patterns(
        """
        builds|built|based|rebased on|upon|onto top? of?, build on top of, based|built off of?,
        basee|base sur, on top of,
        rebased this|it|pr on|onto top? of?, s appuie sur
        """
    )
)
"""Phrases that often give credit instead of stating a dependency.

Before a link with a label of other words, they refer to those words, as in ``based on [a remark](…)``.
"""

AMBIGUOUS_PHRASES = CREDIT_PHRASES | frozenset(
    _expand_phrase_patterns(
        """
        wait for|on|until|till?, need|needing|require|requiring, depending on|upon, unblocking, done|do after,
        closed|fixed|resolved|solved by|in|via|with, implemented by|in,
        uses|use|using|reuses, covers|cover|includes|contain|containing, moved|put|merged into, belongs|belong to
        """
    )
)
"""Phrases that often mean something other than a relation. They count only with a clear subject and a
reference to a whole item.
"""

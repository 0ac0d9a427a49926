"""The state of GitHub's own relation for a link: who made it, and how ecos's attempt to make it ended.

A relation that a person made is evidence for the link. A relation that ecos made only displays the link.
"""

from bot.frozen import dataclass
from bot.record.link import MirrorEnd, Provenance
from bot.vocabulary import Instant, Relation, TextId

MIRRORED = frozenset({Relation.PART_OF, Relation.DEPENDS_ON})
"""The relations that GitHub has too."""


@dataclass(frozen=True, slots=True)
class Native:
    """``by``: the person who made the relation, while it exists. ``heard_at``: GitHub's time of its last known change.

    ``end``: how ecos's last attempt to make or remove it ended. ``declined``: the texts that proved the link when a
    person removed the relation, ``None`` if nobody did: ecos makes it again only after another text, or a command, says
    so. ``made_at``: when ecos made it, as long as it exists only for that reason. ``refusal``: GitHub's status and
    message, if it refused the last attempt.
    """

    by: Provenance | None = None
    heard_at: Instant = Instant(0)
    end: MirrorEnd | None = None
    declined: tuple[TextId, ...] | None = None
    made_at: Instant = Instant(0)
    refusal: str = ""

    @property
    def ours(self) -> bool:
        """Whether the relation exists only because ecos made it."""
        return self.end is MirrorEnd.MADE and self.by is None

    @property
    def theirs(self) -> bool:
        """Whether somebody else made the relation, as far as ecos knows."""
        return self.by is not None or self.end is MirrorEnd.THEIRS

    @property
    def unmirrored(self) -> MirrorEnd | None:
        """Why GitHub does not show the link although it should."""
        return self.end if self.end in REASONS else None


NOT_NATIVE = Native()
REASONS = frozenset({MirrorEnd.OTHER_PARENT, MirrorEnd.REFUSED, MirrorEnd.CIRCLE, MirrorEnd.FULL})

"""Defines the state of GitHub's own relation for a link: who made it, and how ecos's attempt to make it ended.

A relation that a person made is evidence for the link. A relation that ecos made only displays the link.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, Relation, TextId
from bot.record.link import MirrorEnd, Provenance

MIRRORED_RELATIONS = frozenset({Relation.PART_OF, Relation.DEPENDS_ON})
"""The relations that GitHub has too, as sub-issues and issue dependencies."""


class Native(Record):
    """What ecos knows about GitHub's own sub-issue or dependency relation for one link."""

    by: Provenance | None = None
    """The person who made the relation, for as long as the relation exists."""
    heard_at: Instant = Instant(0)
    """GitHub's time of the last known change to the relation."""
    end: MirrorEnd | None = None
    """How ecos's last attempt to make or remove the relation ended."""
    declined: tuple[TextId, ...] | None = None
    """The texts that proved the link when a person removed the relation, or None if nobody did.

    ecos makes the relation again only after another text, or a command, states the link.
    """
    made_at: Instant = Instant(0)
    """When ecos made the relation, for as long as it exists only for that reason."""
    refusal: str = ""
    """GitHub's status and message, if it refused the last attempt."""

    @property
    def is_made_by_ecos(self) -> bool:
        """Whether the relation exists only because ecos made it."""
        return self.end is MirrorEnd.MADE and self.by is None

    @property
    def is_made_by_others(self) -> bool:
        """Whether somebody other than ecos made the relation, as far as ecos knows."""
        return self.by is not None or self.end is MirrorEnd.THEIRS

    @property
    def mirror_failure(self) -> MirrorEnd | None:
        """The reason why GitHub does not show the link although it should, or None if there is no such reason."""
        return self.end if self.end in MIRROR_FAILURES else None


NO_NATIVE_RELATION = Native()
MIRROR_FAILURES = frozenset({MirrorEnd.OTHER_PARENT, MirrorEnd.REFUSED, MirrorEnd.CIRCLE, MirrorEnd.FULL})
"""The outcomes of an attempt which mean that ecos could not make the relation on GitHub."""

"""The row in the table of writes for GitHub's own relations."""

from bot.features.native import wanted
from bot.features.native.facts import Mirror
from bot.features.native.mirror import mirror
from bot.orchestrator.act.write_kind import Harm, Urgency, WriteKind, place


def _target(action: Mirror) -> str:
    """Each link has its own target. If one relation prevents another, its removal leads to a new try of the other."""
    relation, end = action.link.relation.value, action.link.target
    return place(f"{relation}/{end.repo}/{end.number}")(action)


WRITES = (
    WriteKind(
        action=Mirror,
        target=_target,
        urgency=Urgency.KEPT,
        late_duplicate=Harm.NONE,
        perform=mirror,
        describe=lambda action, log: f"mirror on GitHub, or remove there: {log.link(action.link)}",
        worded=wanted.worded,
        shown=lambda action, audience: (
            f"(GitHub's own {'there' if wanted.wanted(action.link, audience.state) else 'not there'})"
        ),
        idle=wanted.nothing_to_do,
        grounds=wanted.grounds,
        serial=True,  # GitHub refuses additions to one parent that overlap
    ),
)

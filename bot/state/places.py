"""GitHub's limits on the relations of one issue, and the links that wait for a free slot.

GitHub counts relations to hidden issues, too, and shows their number to everybody. So they count here.
"""

from collections.abc import Iterator
from itertools import islice

from bot.record.link import Link, MirrorEnd
from bot.state.model import State
from bot.vocabulary import IssueId, Relation

MOST = {Relation.PART_OF: 100, Relation.DEPENDS_ON: 50}
"""The limits: sub-issues of a parent, closed ones included; dependencies of an issue, in each direction.

https://docs.github.com/issues/tracking-your-work-with-issues/using-issues/adding-sub-issues
https://github.blog/changelog/2025-08-21-dependencies-on-issues
"""


def limited(link: Link) -> tuple[IssueId, ...]:
    """The ends at which GitHub limits the number of such relations."""
    match link.relation:
        case Relation.PART_OF:
            return (link.target,)
        case Relation.DEPENDS_ON:
            return link.source, link.target
        case _:
            return ()


def free(link: Link, end: IssueId, state: State) -> int:
    """How many more relations GitHub allows at ``end``, by the known ones and not counting ``link``."""
    most = MOST[link.relation]
    known = (state.links[one].native for one in _beside(link, end, state))
    # An item may have thousands of links, so stop reading them at the limit.
    return most - sum(1 for _ in islice((one for one in known if one.ours or one.theirs), most))


def waiting(link: Link, end: IssueId, state: State) -> Iterator[Link]:
    """The other links that wait for a free slot under the same limit."""
    return (one for one in _beside(link, end, state) if _waits(one, state))


def _waits(link: Link, state: State) -> bool:
    record = state.links[link]
    return record.native.end is MirrorEnd.FULL and record.explicit


def _beside(link: Link, end: IssueId, state: State) -> Iterator[Link]:
    from_here = end == link.source
    alike = (one for one in state.links_of.get(end, ()) if one.relation is link.relation)
    return (one for one in alike if one != link and (one.source == end) is from_here)

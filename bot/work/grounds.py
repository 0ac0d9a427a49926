"""The items that a decision must read to know the status of one."""

from collections.abc import Iterable, Iterator
from itertools import chain, islice

from bot.state.model import State
from bot.vocabulary import IssueId, Relation
from bot.work.endings import is_dropped
from bot.work.graph import reached
from bot.work.pulls import has_pull_as_parent
from bot.work.status import Work, for_readers

MOST_READ = 200
"""The most dependencies of one item that a decision reads. It treats the rest as not done."""


def grounds(item: IssueId, state: State) -> Iterator[IssueId]:
    """The items that a decision must read to know the status of ``item``; of many open parts, only the first."""
    work = for_readers(state, None)
    for one in (item, *work.ancestors(item)):
        yield one
        links = state.links_of.get(one, ())
        yield from (link.target for link in links if has_pull_as_parent(link, state))
        yield from work.near(one).named_by
        for named in islice(chain(work.needs(one), _find_earlier(one, work)), MOST_READ):
            for target in (named, *reached(named, lambda at: work.near(at).originals)):
                yield from (target, *work.ancestors(target), *work.near(target).named_by)
        yield from reached(one, lambda at: work.near(at).originals)
    near = work.near(item)
    yield from (*near.closed_by, *(one.source for one in near.unconfirmed[:MOST_READ]))
    open_pulls = [*filter(work.is_open, near.implemented_by)]
    yield from islice(open_pulls or near.implemented_by, MOST_READ)
    unfinished = (one for one in work.work_of(item) if work.is_open(work.original(one)))
    # Without open work, the parts that are done tell whether it is a finished epic.
    deciding_parts: Iterable[IssueId] = unfinished if work.open_work(item) else work.work_of(item)
    for one in islice(deciding_parts, MOST_READ):
        yield from (one, *reached(one, lambda at: work.near(at).originals))


def _find_earlier(item: IssueId, work: Work) -> Iterator[IssueId]:
    """Find the items that the order of a plan puts before ``item``, also behind dropped ones."""

    def find_next(later: IssueId) -> Iterable[IssueId]:
        return work.predecessors(later) if later == item or is_dropped(later, work.state) else ()

    return reached(item, find_next)


def merge_grounds(pull: IssueId, state: State) -> Iterator[IssueId]:
    """Like :func:`grounds`, for :meth:`Work.to_merge`."""
    links = (one for one in state.links_of.get(pull, ()) if one.relation is Relation.CLOSES)
    own = (
        one.target for one in state.links_of.get(pull, ()) if one.relation is Relation.DEPENDS_ON
    )
    yield from islice(own, MOST_READ)
    for item in (pull, *islice((one.target for one in links if one.source == pull), MOST_READ)):
        yield from grounds(item, state)

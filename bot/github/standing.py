"""Whether GitHub shows a relation between two issues now: the request, and how to read its answer."""

from collections.abc import Awaitable, Callable, Mapping

from bot.github.objects import ItemRead
from bot.github.port import Answer, Call, Outcome
from bot.github.reader import next_page, read_item, repository_path
from bot.vocabulary import InstallationId, IssueRef, Relation

_ROOMS: Mapping[Relation, tuple[str, tuple[tuple[str, str], ...]]] = {
    Relation.PART_OF: ("parent", ()),
    Relation.DEPENDS_ON: ("dependencies/blocked_by", (("per_page", "100"),)),
}


def standing_call(installation: InstallationId, source: IssueRef, relation: Relation) -> Call:
    """Ask for the items to which ``source`` has the ``relation`` on GitHub itself."""
    room, query = _ROOMS[relation]
    path = f"{repository_path(source.repo)}/issues/{source.number}/{room}"
    return Call(installation, "GET", path, query)


async def stands(send: Callable[[Call], Awaitable[Outcome]], first: Call, target: IssueRef) -> bool:
    """Whether ``target`` is on a page of the list that ``first`` asks for. Raises Outage as :func:`read_standing`."""
    call: Call | None = first
    while call is not None:
        outcome = await send(call)
        if read_standing(outcome, target):
            return True
        call = next_page(call, outcome)
    return False


def read_standing(outcome: Outcome, target: IssueRef) -> bool:
    """Whether ``target`` is on this page. Raises Outage if GitHub gives no usable answer."""
    wanted = (target.repo.casefold(), target.number)
    return any(
        (item.repository.casefold(), item.number) == wanted for item in read_related(outcome)
    )


def read_related(outcome: Outcome) -> list[ItemRead]:
    """The items of one page; none if GitHub has no such relations. Raises Outage as :func:`read_standing`."""
    outcomes: list[Outcome] = [outcome]
    if isinstance(outcome, Answer) and outcome.status == 200 and isinstance(outcome.body, list):
        outcomes = [Answer(200, body=entry) for entry in outcome.body]
    return [item for item in map(read_item, outcomes) if item is not None]

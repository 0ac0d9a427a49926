"""Checks whether GitHub itself shows a relation between two issues now: as a sub-issue, or as a dependency."""

from collections.abc import Awaitable, Callable, Mapping

from bot.basics.vocabulary import InstallationId, IssueRef, Relation
from bot.github.objects import FetchedItem
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.reader import build_next_page_call, build_repository_path, read_item

_RELATION_ENDPOINTS: Mapping[Relation, tuple[str, tuple[tuple[str, str], ...]]] = {
    Relation.PART_OF: ("parent", ()),
    Relation.DEPENDS_ON: ("dependencies/blocked_by", (("per_page", "100"),)),
}


def build_related_items_call(installation: InstallationId, source: IssueRef, relation: Relation) -> Call:
    """Build the request for the items to which ``source`` has the ``relation`` on GitHub itself."""
    subpath, query = _RELATION_ENDPOINTS[relation]
    path = f"{build_repository_path(source.repo)}/issues/{source.number}/{subpath}"
    return Call(installation, "GET", path, query)


async def has_native_relation(send: Callable[[Call], Awaitable[Outcome]], first: Call, target: IssueRef) -> bool:
    """Fetch the pages of the list that ``first`` asks for, and return whether ``target`` is on one of them.

    Raises Outage if GitHub gives no usable answer.
    """
    call: Call | None = first
    while call is not None:
        outcome = await send(call)
        if is_target_on_page(outcome, target):
            return True
        call = build_next_page_call(call, outcome)
    return False


def is_target_on_page(outcome: Outcome, target: IssueRef) -> bool:
    """Return whether ``target`` is among the related items of this page. Raises Outage if GitHub gives no
    usable answer.
    """
    target_key = (target.repo.casefold(), target.number)
    return any((item.repository.casefold(), item.number) == target_key for item in read_related_items(outcome))


def read_related_items(outcome: Outcome) -> list[FetchedItem]:
    """Return the related items of one page, or none if GitHub has no such relations. Raises Outage if GitHub
    gives no usable answer.
    """
    outcomes: list[Outcome] = [outcome]
    if isinstance(outcome, GitHubAnswer) and outcome.status == 200 and isinstance(outcome.body, list):
        outcomes = [GitHubAnswer(200, body=entry) for entry in outcome.body]
    return [item for item in map(read_item, outcomes) if item is not None]

"""Finds the pull requests of an inbound whose issues must be inferred anew, and reads their titles. Pure."""

from collections.abc import Iterator, Mapping

from bot.frozen import dataclass
from bot.orchestrator.inputs.incoming_text import item_of
from bot.orchestrator.inputs.upstream import is_upstream
from bot.record.inbound import Inbound, ItemChange, ItemSnapshot, ItemWritten, LookDue, TextDue
from bot.record.link import Clue
from bot.record.listed import PageListed
from bot.record.snapshots import Branches
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.feature_tables.branches import BRANCHES
from bot.state.graph import find_inferred_proofs
from bot.state.model import State
from bot.text.mentions import Mention
from bot.text.pull_names import read_title
from bot.text.relations import Grammar
from bot.vocabulary import ItemKind, TextId


@dataclass(frozen=True, slots=True)
class PullClues:
    """What the title and the branch of a pull request name."""

    pull: ItemSnapshot
    titles: Mapping[TextId, tuple[Mention, ...]]
    """The claims of the known title and of the inbound's. Only the decision finds out which is the current one."""
    branch_number: int


def list_titles(inbound: Inbound, known: State) -> Iterator[TextId]:
    """List the texts that :func:`read_clues` needs."""
    for pull, _ in _list_pulls(inbound, known):
        yield from _titles_of(pull, known)


def read_clues(
    inbound: Inbound, known: State, contents: Mapping[TextId, str], grammar: Grammar
) -> Iterator[PullClues]:
    """Read the clues of the pull requests in ``inbound``, unless it cannot have changed them."""
    for pull, branches in _list_pulls(inbound, known):
        if _may_change_clues(inbound, known, contents):
            titles = (title for title in _titles_of(pull, known) if title in contents)
            claims = {title: read_title(contents[title], grammar) for title in titles}
            yield PullClues(pull, claims, _find_branch_number(pull, branches, known))


def _list_pulls(inbound: Inbound, known: State) -> Iterator[tuple[ItemSnapshot, Branches | None]]:
    match inbound:
        case PageListed():
            shown = [(known.items.get(pull.item), pull.branches) for pull in inbound.pulls]
        case LookDue() if not is_upstream(inbound.item, known):
            shown = [(known.items.get(inbound.item), None)]
        case TextDue() if not inbound.origin.comment:
            shown = [(known.items.get(inbound.origin.item), None)]
        case ItemWritten():
            shown = [(inbound.item, inbound.branches)]
        case _:
            shown = [(item_of(inbound), None)]
    for item, branches in shown:
        is_pull = item is not None and item.kind is ItemKind.PULL_REQUEST
        if item and is_pull and not is_unregistered_bot(item.author, item.id.repo, known):
            yield item, branches


def _titles_of(pull: ItemSnapshot, known: State) -> tuple[TextId, TextId]:
    return pull.title, known.items.get(pull.id, pull).title


def _may_change_clues(inbound: Inbound, known: State, contents: Mapping[TextId, str]) -> bool:
    """Most comments and pushes change no clue, and must cost no request for the author's rights."""
    pull = item_of(inbound)
    before = known.items.get(pull.id) if pull else None
    if pull is None or before is None:
        return True
    if isinstance(inbound, ItemWritten):
        has_new_branches = inbound.branches not in (None, BRANCHES.of(known).get(pull.id))
        if has_new_branches or inbound.change in (ItemChange.OPENED, ItemChange.EDITED):
            return True
    versions = ((pull.title, before.title), (pull.body, before.body))
    return any((new and contents.get(new)) != (old and contents.get(old)) for new, old in versions)


def _find_branch_number(pull: ItemSnapshot, shown: Branches | None, known: State) -> int:
    if branches := shown or BRANCHES.of(known).get(pull.id):
        return branches.number
    # The branches of a closed pull request are not kept.
    proofs = find_inferred_proofs(known, pull.id)
    return next((link.target.number for link, proof in proofs if proof.clue is Clue.BRANCH), 0)

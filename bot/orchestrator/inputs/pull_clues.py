"""Finds the pull requests of an inbound whose issues must be inferred again, and parses their titles.

All functions are pure.
"""

from collections.abc import Iterator, Mapping

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import ItemKind, TextId
from bot.orchestrator.inputs.incoming_text import get_inbound_item
from bot.orchestrator.inputs.upstream import is_upstream
from bot.record.import_pages import PageListed
from bot.record.inbound import Inbound, ItemChange, ItemPollDue, ItemSnapshot, ItemWritten, TextRereadDue
from bot.record.link import InferredLinkClue
from bot.record.snapshots import Branches
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.feature_tables.branches import BRANCHES
from bot.state.graph import find_inferred_proofs
from bot.state.model import State
from bot.text.mentions import ItemMention
from bot.text.pull_names import find_issues_in_title
from bot.text.relations import GrammarSettings


@dataclass(frozen=True, slots=True)
class PullClues:
    """The issues that the title and the branch name of a pull request point to."""

    pull: ItemSnapshot
    titles: Mapping[TextId, tuple[ItemMention, ...]]
    """The items that the known title and the inbound's title each name.

    Only the decision finds out which title is the current one.
    """
    branch_number: int
    """The issue number in the name of the pull request's branch, or 0."""


def list_pull_titles(inbound: Inbound, state: State) -> Iterator[TextId]:
    """Yield the ids of the pull request titles that :func:`read_pull_clues` needs."""
    for pull, _ in _list_pulls(inbound, state):
        yield from _get_new_and_known_title(pull, state)


def read_pull_clues(
    inbound: Inbound, state: State, contents: Mapping[TextId, str], grammar: GrammarSettings
) -> Iterator[PullClues]:
    """Yield the issues that the title and branch of each pull request in ``inbound`` point to.

    Nothing is yielded if ``inbound`` cannot have changed these clues.
    """
    for pull, branches in _list_pulls(inbound, state):
        if _may_change_clues(inbound, state, contents):
            titles = (title for title in _get_new_and_known_title(pull, state) if title in contents)
            claims = {title: find_issues_in_title(contents[title], grammar) for title in titles}
            yield PullClues(pull, claims, _find_branch_number(pull, branches, state))


def _list_pulls(inbound: Inbound, state: State) -> Iterator[tuple[ItemSnapshot, Branches | None]]:
    """Yield the pull requests that ``inbound`` is about, each with its branches if the inbound shows them.

    Pull requests of mute bots are left out.
    """
    match inbound:
        case PageListed():
            candidates = [(state.items.get(pull.item), pull.branches) for pull in inbound.pulls]
        case ItemPollDue() if not is_upstream(inbound.item, state):
            candidates = [(state.items.get(inbound.item), None)]
        case TextRereadDue() if not inbound.origin.comment:
            candidates = [(state.items.get(inbound.origin.item), None)]
        case ItemWritten():
            candidates = [(inbound.item, inbound.branches)]
        case _:
            candidates = [(get_inbound_item(inbound), None)]
    for item, branches in candidates:
        is_pull = item is not None and item.kind is ItemKind.PULL_REQUEST
        if item and is_pull and not is_unregistered_bot(item.author, item.id.repo, state):
            yield item, branches


def _get_new_and_known_title(pull: ItemSnapshot, state: State) -> tuple[TextId, TextId]:
    return pull.title, state.items.get(pull.id, pull).title


def _may_change_clues(inbound: Inbound, state: State, contents: Mapping[TextId, str]) -> bool:
    """Return whether ``inbound`` may have changed the title, body or branches of its pull request.

    Most comments and pushes change none of these, and must cost no request for the author's rights.
    """
    pull = get_inbound_item(inbound)
    known_pull = state.items.get(pull.id) if pull else None
    if pull is None or known_pull is None:
        return True
    if isinstance(inbound, ItemWritten):
        has_new_branches = inbound.branches not in (None, BRANCHES.of(state).get(pull.id))
        if has_new_branches or inbound.change in (ItemChange.OPENED, ItemChange.EDITED):
            return True
    versions = ((pull.title, known_pull.title), (pull.body, known_pull.body))
    return any((new and contents.get(new)) != (old and contents.get(old)) for new, old in versions)


def _find_branch_number(pull: ItemSnapshot, shown_branches: Branches | None, state: State) -> int:
    """Return the issue number in the name of the branch of ``pull``, or 0 if there is none."""
    if branches := shown_branches or BRANCHES.of(state).get(pull.id):
        return branches.number
    # The branches of a closed pull request are not kept.
    proofs = find_inferred_proofs(state, pull.id)
    return next((link.target.number for link, proof in proofs if proof.clue is InferredLinkClue.BRANCH), 0)

"""Finds the pull requests of an inbound whose issues and reverts must be read again, and parses their texts.

All functions are pure.
"""

from collections.abc import Iterator, Mapping

from msgspec import Struct, field

from bot.basics.record import Record
from bot.basics.vocabulary import ItemKind, ItemState, TextId
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.incoming_text import get_inbound_item
from bot.orchestrator.inputs.upstream import is_upstream
from bot.record.import_pages import PageListed
from bot.record.inbound import Inbound, ItemChange, ItemPollDue, ItemSnapshot, ItemWritten, TextRereadDue
from bot.record.link import InferredLinkClue
from bot.record.snapshots import Actor, Branches
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.stated_reverts import STATED_REVERTS, StatedRevert
from bot.state.graph import find_inferred_proofs
from bot.state.model import State
from bot.text.mentions import ItemMention
from bot.text.pull_names import find_issues_in_title
from bot.text.relations import GrammarSettings
from bot.text.reverts import find_reverted_pulls


class RevertClue(Record):
    """What a pull request says that it reverts, and who may have written that."""

    stated: StatedRevert
    is_edited_after_merge: bool
    possible_editors: tuple[Actor, ...]
    """Those whose triage rights make an edit count: the author, and the editor if GitHub names one."""


class PullClues(Record):
    """The issues that the title and the branch name of a pull request point to, and what it reverts."""

    pull: ItemSnapshot
    titles: Mapping[TextId, tuple[ItemMention, ...]]
    """The items that the known title and the inbound's title each name.

    Only the decision finds out which title is the current one.
    """
    branch_number: int
    """The issue number in the name of the pull request's branch, or 0."""
    revert: RevertClue | None = None
    """What it says that it reverts, or None if the state has just that."""


class PullTextParser(Struct):
    """Parses the texts of the pull requests of one decision once, although gathering and the rules both ask."""

    grammar: GrammarSettings
    _issues_by_title: dict[str, tuple[ItemMention, ...]] = field(default_factory=dict)
    _reverted_pulls: dict[tuple[str, str, int], tuple[ItemMention, ...]] = field(default_factory=dict)

    def find_issues_in_title(self, title: str) -> tuple[ItemMention, ...]:
        if title not in self._issues_by_title:
            self._issues_by_title[title] = find_issues_in_title(title, self.grammar)
        return self._issues_by_title[title]

    def find_reverted_pulls(self, title: str, description: str, branch_number: int) -> tuple[ItemMention, ...]:
        key = (title, description, branch_number)
        if key not in self._reverted_pulls:
            self._reverted_pulls[key] = find_reverted_pulls(title, description, branch_number, self.grammar)
        return self._reverted_pulls[key]


def list_pull_texts(inbound: Inbound, state: State) -> Iterator[TextId | None]:
    """Yield the ids of the titles and descriptions of pull requests that :func:`read_pull_clues` needs."""
    for pull, _ in _list_pulls(inbound, state):
        yield from _get_new_and_known_title(pull, state)
        yield from (pull.body, state.items.get(pull.id, pull).body)


def read_pull_clues(
    inbound: Inbound, state: State, contents: Mapping[TextId, str], parser: PullTextParser
) -> Iterator[PullClues]:
    """Yield the issues that the title and branch of each pull request in ``inbound`` point to.

    Nothing is yielded if ``inbound`` cannot have changed these clues.
    """
    for pull, branches in _list_pulls(inbound, state):
        if _may_change_clues(inbound, state, contents):
            titles = (title for title in _get_new_and_known_title(pull, state) if title in contents)
            claims = {title: parser.find_issues_in_title(contents[title]) for title in titles}
            stated = read_stated_revert(pull, branches, state, contents, parser)
            revert = _build_revert_clue(stated, pull, inbound, state, contents) if stated else None
            yield PullClues(pull, claims, _find_branch_number(pull, branches, state), revert)


def read_stated_revert(
    pull: ItemSnapshot,
    branches: Branches | None,
    state: State,
    contents: Mapping[TextId, str],
    parser: PullTextParser,
) -> StatedRevert | None:
    """Return what ``pull`` says that it reverts, or None if that is stored already, or its texts are erased."""
    if pull.title not in contents or (pull.body and pull.body not in contents):
        return None
    stored = STATED_REVERTS.of(state).get(pull.id, StatedRevert())
    branch_number = branches.reverted_number if branches else stored.branch_number
    description = contents[pull.body] if pull.body else ""
    repository = state.repositories.get(pull.id.repo)
    numbers = set()
    for mention in parser.find_reverted_pulls(contents[pull.title], description, branch_number):
        found = name_lookup.look_up_mention(mention, repository.snapshot, state) if repository else None
        is_own_repository = mention.repo is None or (found is not None and found[1].repo == pull.id.repo)
        if is_own_repository and mention.number < pull.id.number:
            numbers.add(mention.number)
    stated = StatedRevert(tuple(sorted(numbers)), branch_number)
    return None if stated == stored else stated


def _build_revert_clue(
    stated: StatedRevert, pull: ItemSnapshot, inbound: Inbound, state: State, contents: Mapping[TextId, str]
) -> RevertClue:
    known_pull = state.items.get(pull.id, pull)
    editors = [pull.author]
    if isinstance(inbound, ItemWritten) and inbound.change is ItemChange.EDITED:
        editors.append(inbound.source.sender)
    return RevertClue(
        stated=stated,
        is_edited_after_merge=known_pull.state is ItemState.MERGED and _has_other_words(pull, known_pull, contents),
        possible_editors=tuple(actor for actor in editors if actor.login),
    )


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
    return _has_other_words(pull, known_pull, contents)


def _has_other_words(pull: ItemSnapshot, known_pull: ItemSnapshot, contents: Mapping[TextId, str]) -> bool:
    versions = ((pull.title, known_pull.title), (pull.body, known_pull.body))
    return any((new and contents.get(new)) != (old and contents.get(old)) for new, old in versions)


def _find_branch_number(pull: ItemSnapshot, shown_branches: Branches | None, state: State) -> int:
    """Return the issue number in the name of the branch of ``pull``, or 0 if there is none."""
    if branches := shown_branches or BRANCHES.of(state).get(pull.id):
        return branches.number
    # The branches of a closed pull request are not kept.
    proofs = find_inferred_proofs(state, pull.id)
    return next((link.target.number for link, proof in proofs if proof.clue is InferredLinkClue.BRANCH), 0)

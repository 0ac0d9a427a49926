"""Handles references to blockers that lead to no item, either for all viewers or for those who cannot see the item.

A hidden item and a missing one must look the same, so a reference to a hidden item blocks even when that item
is done.
"""

from collections.abc import Callable, Iterable, Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, Permission, RepoId, Visibility
from bot.record.link import MAX_BLOCKERS_PER_TEXT, Origin
from bot.record.text import Span
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.feature_tables.waivers import WAIVERS
from bot.state.model import State, Statement
from bot.work.graph import Graph
from bot.work.reasons import ReasonKind, StatusReason


class BlockerReference(Record):
    """A passage of text that says that an item waits for something, which some viewers cannot resolve to an item."""

    of: IssueId
    """The item that is said to wait."""
    origin: Origin
    """The place of the text that contains ``words``."""
    words: Span
    resolved_in: frozenset[RepoId] = frozenset()
    """The reference is resolved for a viewer who sees one of these repositories.

    They are the repository of the named item, and those of its alternatives that are done.
    """
    by_sequence: bool = False
    """Whether the reference follows only from a plan's order. It then does not block a pull request's check."""
    is_past_limit: bool = False
    """Whether the reference stands for all blockers of its text after the first ``MAX_BLOCKERS_PER_TEXT``."""

    def is_unresolved(self, sees: Callable[[RepoId], bool]) -> bool:
        return not any(map(sees, self.resolved_in))


def read_possibly_unresolved_blocker_references(
    item: IssueId, graph: Graph, is_done: Callable[[IssueId], bool]
) -> Iterator[BlockerReference]:
    """Yield the references to blockers in the texts of ``item`` and in the plan entries that stand for it.

    A reference that all its readers can resolve is left out.
    """
    for origin, words, targets in _find_stated_blockers(item, graph, is_done):
        repos = frozenset(target.repo for target in targets)
        is_seen_by_all = origin.item.repo in repos or item.repo in repos
        if not is_seen_by_all and not any(_is_public_repo(repo, graph.state) for repo in repos):
            yield BlockerReference(item, origin, words, repos, is_past_limit=_is_past_limit(origin, words, graph.state))
    for plan in sorted(graph.find_parents(item)):
        for repo, words in graph.get_sequence_of_plan_parts(plan).unseen.get(item, {}).items():
            if repo is None or not (repo == item.repo or _is_public_repo(repo, graph.state)):
                repos = frozenset([repo] if repo else [])
                yield BlockerReference(item, Origin(plan), words, repos, by_sequence=True)


def _find_stated_blockers(
    item: IssueId, graph: Graph, is_done: Callable[[IssueId], bool]
) -> Iterator[tuple[Origin, Span, list[IssueId]]]:
    """Yield the origin and words of each stated blocker of ``item``, with the items that resolve the reference."""
    state = graph.state
    for origin in state.origins_of.get(item, ()):
        statement = state.statements[origin]
        if statement.blockers and statement.provenance.right.is_at_least(Permission.TRIAGE):
            for words, targets in _find_blocker_targets(item, statement, is_done):
                yield origin, words, targets
    for plan, entry in graph.find_plan_entries_naming_item(item):
        words = Span(PLAN_ENTRIES.of(state)[plan].text, entry.start, entry.end)
        mentioned_items = graph.get_plan_entry_listing(plan).mentioned
        if entry.requires_unresolved:
            yield Origin(plan), words, []
        for required in entry.requires:
            targets = [required] if required in mentioned_items else []
            # An item of another repository could be hidden, and must then look like a missing one.
            if required.repo == plan.repo:
                alternative_groups = (group for group in entry.alternatives if required in group)
                targets += (other for group in alternative_groups for other in group if is_done(other))
            yield Origin(plan), words, targets


def _find_blocker_targets(
    item: IssueId, statement: Statement, is_done: Callable[[IssueId], bool]
) -> Iterator[tuple[Span, list[IssueId]]]:
    """Yield the words of each blocker in ``statement``, with the item that they name and its alternatives
    that are done.
    """
    targets_by_offset: dict[int, list[IssueId]] = {}
    done_alternatives: dict[int, list[IssueId]] = {}
    for evidence in statement.evidence:
        target = evidence.link.target if evidence.link.source == item else evidence.link.source
        targets_by_offset[evidence.words.end] = [target]
        if evidence.either and is_done(target):
            done_alternatives.setdefault(evidence.either, []).append(target)
    for blocker in statement.blockers:
        yield (
            blocker.words,
            targets_by_offset.get(blocker.evidence_end, []) + done_alternatives.get(blocker.either, []),
        )


def _is_past_limit(origin: Origin, words: Span, state: State) -> bool:
    statement = state.statements.get(origin)
    surplus = statement.blockers[MAX_BLOCKERS_PER_TEXT:] if statement else ()
    return any(blocker.words == words for blocker in surplus)


def _is_public_repo(repo: RepoId, state: State) -> bool:
    repository = state.repositories.get(repo)
    return repository is not None and repository.snapshot.visibility is Visibility.PUBLIC


def build_reasons_for_unresolved_references(
    item: IssueId, references: Iterable[BlockerReference]
) -> Iterator[StatusReason]:
    """Yield one status reason for each issue whose texts block ``item`` with unresolved ``references``."""
    quotes_by_source: dict[tuple[IssueId, IssueId, bool], list[Span]] = {}
    for reference in references:
        source = reference.of, reference.origin.item, reference.is_past_limit
        quotes_by_source.setdefault(source, []).append(reference.words)
    for (dependent, written_in, is_past_limit), quotes in quotes_by_source.items():
        yield StatusReason(
            ReasonKind.UNRESOLVED,
            through=None if dependent == item else dependent,
            plan=None if written_in == dependent else written_in,
            quotes=tuple(quotes),
            is_past_limit=is_past_limit,
        )


def find_items_whose_texts_state_blockers(state: State) -> set[IssueId]:
    """Return the items whose texts state a blocker, and which may therefore be blocked without having any link.

    It reads all statements.
    """
    return {origin.item for origin, statement in state.statements.items() if statement.blockers}


def get_text_edit_time(origin: Origin, state: State) -> Instant:
    """Return when the text at ``origin`` got its present words, or 0 if the state has no statement for that text."""
    statement = state.statements.get(origin)
    return statement.written_at if statement else Instant(0)


def are_unresolved_references_in_text_waived(pull: IssueId, origin: Origin, state: State) -> bool:
    """Return whether the waiver of ``pull`` covers the unresolved references in the text at ``origin``.

    A waiver covers a text only until that text changes.
    """
    waiver = WAIVERS.of(state).get(pull)
    if waiver is None or pull not in state.items:
        return False
    has_same_description = waiver.body == state.items[pull].body
    if origin == Origin(pull):
        return has_same_description
    # Another description may close other issues, whose older texts the waiver never meant.
    is_in_scope = origin.item == pull or has_same_description
    return is_in_scope and get_text_edit_time(origin, state) <= waiver.at

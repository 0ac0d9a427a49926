"""References to blockers that lead to no item, for all viewers or for those who do not see its repository.

A hidden item and a missing one must look the same, so a reference to a hidden item blocks even when that is done.
"""

from collections.abc import Callable, Iterable, Iterator

from bot.frozen import dataclass
from bot.record.link import Origin
from bot.record.text import Span
from bot.state.feature_tables.plans import ENTRIES
from bot.state.feature_tables.waivers import WAIVED
from bot.state.model import State, Statement
from bot.vocabulary import Instant, IssueId, Permission, RepoId, Visibility
from bot.work.graph import Graph
from bot.work.reasons import Reason, Why


@dataclass(frozen=True, slots=True)
class BlockerReference:
    """The ``words`` in the text at ``origin`` say that ``of`` waits for something."""

    of: IssueId
    origin: Origin
    words: Span
    resolved_in: frozenset[RepoId] = frozenset()
    """It is resolved for a viewer who sees one of these: that of its item, and those of its done alternatives."""
    by_order: bool = False
    """Only the order of a plan says so, which holds no gate."""

    def is_unresolved(self, sees: Callable[[RepoId], bool]) -> bool:
        return not any(map(sees, self.resolved_in))


def read_references(
    item: IssueId, graph: Graph, is_done: Callable[[IssueId], bool]
) -> Iterator[BlockerReference]:
    """Yield the references in the texts of ``item`` and in its entries, except those that all their readers resolve."""
    for origin, words, targets in _find_blockers(item, graph, is_done):
        repos = frozenset(target.repo for target in targets)
        is_seen = origin.item.repo in repos or item.repo in repos
        if not is_seen and not any(_is_public(repo, graph.state) for repo in repos):
            yield BlockerReference(item, origin, words, repos)
    for plan in sorted(graph.parents(item)):
        for repo, words in graph.sequence(plan).unseen.get(item, {}).items():
            if repo is None or not (repo == item.repo or _is_public(repo, graph.state)):
                repos = frozenset([repo] if repo else [])
                yield BlockerReference(item, Origin(plan), words, repos, by_order=True)


def _find_blockers(
    item: IssueId, graph: Graph, is_done: Callable[[IssueId], bool]
) -> Iterator[tuple[Origin, Span, list[IssueId]]]:
    """Yield where each blocker of ``item`` is stated, with the items that resolve it."""
    state = graph.state
    for origin in state.origins_of.get(item, ()):
        statement = state.statements[origin]
        if statement.blockers and statement.provenance.right.covers(Permission.TRIAGE):
            for words, targets in _find_targets(item, statement, is_done):
                yield origin, words, targets
    for plan, entry in graph.entries_for(item):
        words = Span(ENTRIES.of(state)[plan].text, entry.start, entry.end)
        found = graph.listing(plan).mentioned
        if entry.requires_unresolved:
            yield Origin(plan), words, []
        for required in entry.requires:
            targets = [required] if required in found else []
            # An item of another repository could be hidden, and must then look like a missing one.
            if required.repo == plan.repo:
                choices = (group for group in entry.alternatives if required in group)
                targets += (other for group in choices for other in group if is_done(other))
            yield Origin(plan), words, targets


def _find_targets(
    item: IssueId, statement: Statement, is_done: Callable[[IssueId], bool]
) -> Iterator[tuple[Span, list[IssueId]]]:
    """Yield the words of each stated blocker, with the item that they name and its alternatives that are done."""
    named: dict[int, list[IssueId]] = {}
    done: dict[int, list[IssueId]] = {}
    for evidence in statement.evidence:
        target = evidence.link.target if evidence.link.source == item else evidence.link.source
        named[evidence.words.end] = [target]
        if evidence.either and is_done(target):
            done.setdefault(evidence.either, []).append(target)
    for blocker in statement.blockers:
        yield blocker.words, named.get(blocker.evidence_end, []) + done.get(blocker.either, [])


def _is_public(repo: RepoId, state: State) -> bool:
    known = state.repositories.get(repo)
    return known is not None and known.snapshot.visibility is Visibility.PUBLIC


def explain_references(item: IssueId, references: Iterable[BlockerReference]) -> Iterator[Reason]:
    """Yield one reason for each issue whose texts block ``item`` with unresolved ``references``."""
    groups: dict[tuple[IssueId, IssueId], list[Span]] = {}
    for reference in references:
        groups.setdefault((reference.of, reference.origin.item), []).append(reference.words)
    for (holder, written_in), quotes in groups.items():
        yield Reason(
            Why.UNRESOLVED,
            through=None if holder == item else holder,
            plan=None if written_in == holder else written_in,
            quotes=tuple(quotes),
        )


def find_items_with_references(state: State) -> set[IssueId]:
    """Find the items whose texts state a blocker; they may be blocked without any link. It reads all statements."""
    return {origin.item for origin, statement in state.statements.items() if statement.blockers}


def get_writing_time(origin: Origin, state: State) -> Instant:
    """Return when the text at ``origin`` got its present words, if it states anything."""
    statement = state.statements.get(origin)
    return statement.at if statement else Instant(0)


def is_text_waived(pull: IssueId, origin: Origin, state: State) -> bool:
    """Whether the waiver of ``pull`` covers what is unresolved in the text at ``origin``: until that text changes."""
    waiver = WAIVED.of(state).get(pull)
    if waiver is None or pull not in state.items:
        return False
    same_description = waiver.body == state.items[pull].body
    if origin == Origin(pull):
        return same_description
    # Another description may close other issues, whose older texts the waiver never meant.
    was_meant = origin.item == pull or same_description
    return was_meant and get_writing_time(origin, state) <= waiver.at

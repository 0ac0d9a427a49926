"""How each fact changes the state: one row for each. Facts of features have theirs in the feature's folder."""

from collections.abc import Callable
from typing import Any, Generic, TypeVar

from bot.frozen import dataclass, replace
from bot.record.fact import (
    BodySeen,
    CommandRan,
    CommandsHandled,
    EntriesRead,
    EvidenceStated,
    Fact,
    HeadObserved,
    Imported,
    InstallationObserved,
    InstallationRemoved,
    ItemObserved,
    ItemRemoved,
    OperatorAnswered,
    ReachChanged,
    ReplyWithheld,
    RepositoryObserved,
    RepositoryRemoved,
)
from bot.record.link import (
    LinkDeclared,
    LinkDeclined,
    LinkRestored,
    LinkVouched,
)
from bot.registry import Registry, derived
from bot.state import deliveries, graph, imports, keys, reach, tables
from bot.state.feature_tables import commands_run, last_commands, plans
from bot.state.feature_tables.approvals import Edit, note_edit
from bot.state.fold import away, moves
from bot.state.model import Account, Declaration, Repository, State, Statement, Vouch
from bot.state.pending import Mistaken
from bot.vocabulary import Index, Instant, IssueId, ItemState

MISTAKEN = 50
"""How many comments with mistakes are remembered at one item."""
FORMER = 8
"""How many former logins of an account are kept."""

Found = TypeVar("Found", bound=Fact)


@dataclass(frozen=True, slots=True)
class Fold(Generic[Found]):
    """``write`` applies a ``fact`` to a branch of the state; index and time are those of its decision."""

    fact: type[Found]
    write: Callable[[State, Found, Index, Instant], None]


def fold(branch: State, fact: Fact, index: Index, now: Instant) -> None:
    """Apply ``fact``, found by the decision at ``index`` that was made at ``now``, to ``branch``."""
    folds()[type(fact)](branch, fact, index, now)


@derived
def folds() -> dict[type[Fact], Callable[[State, Any, Index, Instant], None]]:
    """The function that applies each class of facts."""
    return {row.fact: row.write for row in FOLDS.rows}


def _observe_installation(
    branch: State, fact: InstallationObserved, index: Index, now: Instant
) -> None:
    known = branch.installations.get(fact.installation)
    former: tuple[str, ...] = ()
    if known is not None:
        names = dict.fromkeys((*known.former, known.login.casefold()))
        former = tuple(name for name in names if name != fact.login.casefold())[-FORMER:]
    observed = Account(fact.account, fact.login, fact.suspended, fact.at, former)
    branch.installations = branch.installations.set(fact.installation, observed)
    if not imports.is_made_up(fact.installation):
        tables.hand_over(branch, imports.token_installation(fact.account), fact.installation, index)
    if not imports.is_scan(fact.installation):
        branch.first_owner = branch.first_owner or fact.login
    if known is not None and known.suspended and not fact.suspended:
        # No webhooks came while the installation was suspended.
        deliveries.read_again(branch, known.at, index, fact.installation)
    graph.bump(branch, keys.REPOSITORIES, index)


def _observe_item(branch: State, fact: ItemObserved, index: Index, now: Instant) -> None:
    item = fact.item
    before = branch.items.get(item.id)
    if fact.since is not None:
        branch.since = branch.since.set(item.id, fact.since)
        branch.turned = branch.turned.set(item.id, fact.since)
    elif before is not None and before.state is not item.state:
        branch.since = branch.since.set(item.id, item.updated_at)
    elif before is None and item.state is ItemState.OPEN:
        branch.since = branch.since.set(item.id, item.created_at)
    if before is not None and (before.title, before.body) != (item.title, item.body):
        note_edit(branch, item.id, Edit(item.updated_at), index)
    branch.items = branch.items.set(item.id, item)
    if item.state is not ItemState.OPEN and item.id in branch.heads:
        branch.heads = branch.heads.delete(item.id)
        branch.headed = branch.headed.delete(item.id)
    graph.touch(branch, item.id, index)


def _observe_head(branch: State, fact: HeadObserved, index: Index, now: Instant) -> None:
    branch.heads = branch.heads.set(fact.item, fact.commit)
    branch.headed = branch.headed.set(fact.item, fact.at)
    graph.touch(branch, fact.item, index)


def _remove_item(branch: State, fact: ItemRemoved, index: Index, now: Instant) -> None:
    if fact.moved_to is not None and fact.followed:
        moves.follow(branch, fact.item, fact.moved_to, index)
    if fact.moved_to is not None and fact.linked:
        moves.carry(branch, fact.item, fact.moved_to, index)
    if fact.moved_to is not None and fact.carried:
        tables.carry(branch, fact.item, fact.moved_to, index)
        moves.carry_replies(branch, fact.item, fact.moved_to, index)
    graph.remove_item(branch, fact.item, index)


def _observe_repository(
    branch: State, observed: RepositoryObserved, index: Index, now: Instant
) -> None:
    repository = observed.repository
    installation = observed.installation
    away.call(branch, repository, observed.former)
    known = branch.repositories.get(repository.id)
    if installation is None:
        imports.end(branch, repository.id)
    elif known is None or known.installation != installation:
        imports.start(branch, repository.id, index)
    if installation is not None and repository.id in branch.left:
        branch.left = branch.left.delete(repository.id)
    home = Repository(repository, installation)
    if known is not None and installation is not None:
        before = known.snapshot
        if before.owner == repository.owner and before.visibility is repository.visibility:
            home = replace(home, readers=known.readers)
    if known is not None and known.installation == installation:
        home = replace(home, absence=known.absence)
    branch.repositories = branch.repositories.set(repository.id, home)
    away.entrust(branch, branch.policy)
    graph.bump(branch, keys.REPOSITORIES, index)


def _remove_repository(
    branch: State, removed: RepositoryRemoved, index: Index, now: Instant
) -> None:
    repo = removed.repo
    branch.left = branch.left.set(repo, index)
    imports.end(branch, repo)
    imports.SCANS.discard(branch, repo)
    if removed.returns:
        away.keep(branch, repo)
    else:
        away.forget(branch, repo)
    graph.remove_repository(branch, repo, index)


def _import(branch: State, fact: Imported, index: Index, now: Instant) -> None:
    if branch.imports.get(fact.repo) == fact.since:
        imports.end(branch, fact.repo)
        if not imports.is_scan(branch.repositories[fact.repo].installation):
            imports.SCANS.discard(branch, fact.repo)


def _remove_installation(
    branch: State, fact: InstallationRemoved, index: Index, now: Instant
) -> None:
    installation = fact.installation
    if not imports.is_scan(installation):
        branch.uninstalled = branch.uninstalled.set(installation, index)
    if installation in branch.written:
        branch.written = branch.written.delete(installation)
    if installation in branch.installations:
        branch.installations = branch.installations.delete(installation)
    for repo, known in list(branch.repositories.items()):
        if known.installation == installation:
            imports.end(branch, repo)
            branch.left = branch.left.set(repo, index)
            branch.repositories = branch.repositories.set(repo, Repository(known.snapshot, None))
    graph.bump(branch, keys.REPOSITORIES, index)


def _state_evidence(branch: State, fact: EvidenceStated, index: Index, now: Instant) -> None:
    statement = Statement(
        text=fact.text,
        provenance=fact.provenance,
        at=fact.at,
        evidence=fact.evidence,
        partly=fact.partly,
        missing=fact.missing,
        waits=fact.waits,
        blockers=fact.blockers,
    )
    graph.state_evidence(branch, fact.origin, statement, index)


def _declare(branch: State, fact: LinkDeclared, index: Index, now: Instant) -> None:
    declaration = Declaration(fact.provenance, fact.origin, fact.at)
    graph.declare(branch, fact.link, declaration, index)


def _decline(branch: State, fact: LinkDeclined, index: Index, now: Instant) -> None:
    """The log says who declined; the state only needs to know that somebody did."""
    graph.decline(branch, fact.link, index, native_stays=fact.native_stays)


def _vouch(branch: State, fact: LinkVouched, index: Index, now: Instant) -> None:
    graph.vouch(branch, fact.link, Vouch(fact.provenance, fact.texts), index)


def _handle_commands(branch: State, fact: CommandsHandled, index: Index, now: Instant) -> None:
    """Store which commands of a comment are mistakes, and bump the item's version, to which later entries refer."""
    item = fact.origin.item
    comment = fact.origin.comment
    before = branch.mistaken.get(item, ())
    after = tuple(one for one in before if one.comment != comment)
    if comment and fact.mistaken:
        after = (*after, Mistaken(comment, fact.mistaken))
        forgotten = after[:-MISTAKEN]
        after = after[-MISTAKEN:]
        _keep_replies(branch, item, forgotten)
    if after:
        branch.mistaken = branch.mistaken.set(item, after)
    elif before:
        branch.mistaken = branch.mistaken.delete(item)
    if fact.first:
        commands_run.note(branch, fact.origin, index)
    graph.touch(branch, item, index)


def _keep_replies(branch: State, item: IssueId, forgotten: tuple[Mistaken, ...]) -> None:
    """Never withdraw the replies to the mistakes in ``forgotten``, which are no longer tracked."""
    gone = {command for one in forgotten for command in one.commands}
    if gone:
        spoken = (
            replace(one, mistaken=()) if gone.intersection(one.mistaken) else one
            for one in branch.spoken.get(item, ())
        )
        branch.spoken = branch.spoken.set(item, tuple(spoken))


def _keep_nothing(branch: State, fact: Fact, index: Index, now: Instant) -> None:
    """Change nothing: the log keeps the fact for ``ecos why`` and the terminal."""


FOLDS = Registry[Fold[Any]](
    Fold(InstallationObserved, _observe_installation),
    Fold(InstallationRemoved, _remove_installation),
    Fold(RepositoryObserved, _observe_repository),
    Fold(RepositoryRemoved, _remove_repository),
    Fold(ReachChanged, reach.change_reach),
    Fold(Imported, _import),
    Fold(ItemObserved, _observe_item),
    Fold(HeadObserved, _observe_head),
    Fold(BodySeen, lambda branch, fact, index, now: graph.see_body(branch, fact, index)),
    Fold(ItemRemoved, _remove_item),
    Fold(EvidenceStated, _state_evidence),
    Fold(EntriesRead, lambda branch, fact, index, now: plans.read(branch, fact, index)),
    Fold(LinkDeclared, _declare),
    Fold(LinkDeclined, _decline),
    Fold(LinkVouched, _vouch),
    Fold(LinkRestored, lambda branch, fact, index, now: away.restore(branch, fact.link, index)),
    Fold(CommandsHandled, _handle_commands),
    Fold(CommandRan, last_commands.note),
    Fold(OperatorAnswered, _keep_nothing),
    Fold(ReplyWithheld, _keep_nothing),
)

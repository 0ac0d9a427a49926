"""Defines how each type of fact changes the state, with one row of ``FOLDS`` for each.

The facts of a feature have their rows in that feature's folder.
"""

from collections.abc import Callable
from typing import Any

from bot.basics.record import Record, replace
from bot.basics.registry import Registry, cache_until_registries_change
from bot.basics.vocabulary import Index, Instant, IssueId, ItemState
from bot.record.fact import (
    CommandSetOrUndidSomething,
    CommandsHandled,
    Fact,
    InstallationObserved,
    InstallationRemoved,
    ItemBodyTextSeen,
    ItemObserved,
    ItemRemoved,
    LinkEvidenceStated,
    PlanEntriesParsed,
    PullHeadObserved,
    ReplyWithheld,
    RepositoryAccessChanged,
    RepositoryImportCompleted,
    RepositoryObserved,
    RepositoryRemoved,
    TerminalCommandAnswered,
)
from bot.record.link import LinkAddedByCommand, LinkDeclinedByCommand, LinkMentionConfirmed, RetainedLinkDataRestored
from bot.state import deliveries, graph, imports, keys, reachability, tables
from bot.state.feature_tables import commands_run, last_commands, plans
from bot.state.feature_tables.approvals import DescriptionEdit, record_description_edit
from bot.state.feature_tables.unlinked_pairs import record_unlinking
from bot.state.fold import repository_history, transfers
from bot.state.model import Account, Declaration, Repository, State, Statement, Vouch
from bot.state.pending import MistakenCommands

MAX_MISTAKEN_COMMENTS = 50
"""How many comments with mistaken commands are remembered at one item."""
MAX_FORMER_LOGINS = 8
"""How many former logins of an account are kept."""


class FactFold[FactT: Fact](Record):
    """The registration of the function that applies one type of fact to the state."""

    fact: type[FactT]
    write: Callable[[State, FactT, Index, Instant], None]
    """The function that applies a fact to a branch of the state. It gets the log index and time of the fact's
    decision.
    """


def apply_fact(branch: State, fact: Fact, index: Index, now: Instant) -> None:
    """Apply ``fact`` to ``branch``. ``index`` and ``now`` are the log index and the time of the decision that
    found it.
    """
    get_folds_by_fact_type()[type(fact)](branch, fact, index, now)


@cache_until_registries_change
def get_folds_by_fact_type() -> dict[type[Fact], Callable[[State, Any, Index, Instant], None]]:
    """Return, for each type of fact, the function that applies it to the state."""
    return {row.fact: row.write for row in FOLDS.rows}


def _store_installation(branch: State, fact: InstallationObserved, index: Index, now: Instant) -> None:
    """Store the account of an installation. If its suspension has ended, import what changed during it."""
    previous = branch.installations.get(fact.installation)
    former_logins: tuple[str, ...] = ()
    if previous is not None:
        logins = dict.fromkeys((*previous.former, previous.login.casefold()))
        former_logins = tuple(login for login in logins if login != fact.login.casefold())[-MAX_FORMER_LOGINS:]
    account = Account(fact.account, fact.login, fact.suspended, fact.at, former_logins)
    branch.installations = branch.installations.set(fact.installation, account)
    if not imports.is_synthetic_installation(fact.installation):
        tables.move_installation_rows(
            branch, imports.make_token_installation_id(fact.account), fact.installation, index
        )
    if not imports.is_scan_installation(fact.installation):
        branch.first_owner = branch.first_owner or fact.login
    if previous is not None and previous.suspended and not fact.suspended:
        # No webhooks came while the installation was suspended.
        deliveries.schedule_reimports(branch, previous.at, index, fact.installation)
    graph.bump_version(branch, keys.REPOSITORIES, index)


def _store_item(branch: State, fact: ItemObserved, index: Index, now: Instant) -> None:
    """Store the newest snapshot of an item, and record when its state, title or body changed."""
    item = fact.item
    previous = branch.items.get(item.id)
    if fact.since is not None:
        branch.in_state_since = branch.in_state_since.set(item.id, fact.since)
        branch.state_changed_at = branch.state_changed_at.set(item.id, fact.since)
    elif previous is not None and previous.state is not item.state:
        branch.in_state_since = branch.in_state_since.set(item.id, item.updated_at)
    elif previous is None and item.state is ItemState.OPEN:
        branch.in_state_since = branch.in_state_since.set(item.id, item.created_at)
    if previous is not None and (previous.title, previous.body) != (item.title, item.body):
        record_description_edit(branch, item.id, DescriptionEdit(item.updated_at), index)
    branch.items = branch.items.set(item.id, item)
    if item.state is not ItemState.OPEN and item.id in branch.head_commits:
        branch.head_commits = branch.head_commits.delete(item.id)
        branch.head_reported_at = branch.head_reported_at.delete(item.id)
    graph.bump_item_version(branch, item.id, index)


def _store_head_commit(branch: State, fact: PullHeadObserved, index: Index, now: Instant) -> None:
    branch.head_commits = branch.head_commits.set(fact.item, fact.commit)
    branch.head_reported_at = branch.head_reported_at.set(fact.item, fact.at)
    graph.bump_item_version(branch, fact.item, index)


def _remove_item(branch: State, fact: ItemRemoved, index: Index, now: Instant) -> None:
    """Remove a deleted or transferred item. For a transfer, first move its data to the new item, as the fact says."""
    if fact.moved_to is not None and fact.followed:
        transfers.follow_transfer(branch, fact.item, fact.moved_to, index)
    if fact.moved_to is not None and fact.linked:
        transfers.transfer_links(branch, fact.item, fact.moved_to, index)
    if fact.moved_to is not None and fact.carried:
        tables.carry_rows_after_transfer(branch, fact.item, fact.moved_to, index)
        transfers.transfer_replies(branch, fact.item, fact.moved_to, index)
    graph.remove_item(branch, fact.item, index)


def _store_repository(branch: State, observed: RepositoryObserved, index: Index, now: Instant) -> None:
    """Store the newest snapshot and name of a repository, and start or end its import if its installation changed."""
    repository = observed.repository
    installation = observed.installation
    repository_history.assign_repository_name(branch, repository, observed.former)
    previous = branch.repositories.get(repository.id)
    if installation is None:
        imports.end_import(branch, repository.id)
    elif previous is None or previous.installation != installation:
        imports.start_first_import(branch, repository.id, index)
    if installation is not None and repository.id in branch.removed_repos:
        branch.removed_repos = branch.removed_repos.delete(repository.id)
    stored = Repository(repository, installation)
    if previous is not None and installation is not None:
        old_snapshot = previous.snapshot
        if old_snapshot.owner == repository.owner and old_snapshot.visibility is repository.visibility:
            stored = replace(stored, readers=previous.readers)
    if previous is not None and previous.installation == installation:
        stored = replace(stored, absence=previous.absence)
    branch.repositories = branch.repositories.set(repository.id, stored)
    repository_history.apply_policy(branch, branch.policy)
    graph.bump_version(branch, keys.REPOSITORIES, index)


def _remove_repository(branch: State, removed: RepositoryRemoved, index: Index, now: Instant) -> None:
    """Remove a repository and its items. If it may return, retain its names and the effects of commands on
    its links.
    """
    repo = removed.repo
    branch.removed_repos = branch.removed_repos.set(repo, index)
    imports.end_import(branch, repo)
    imports.SCANS.discard(branch, repo)
    imports.LONG_IMPORT_ENDS.discard(branch, repo)
    if removed.returns:
        repository_history.retain_repository_data(branch, repo)
    else:
        repository_history.discard_repository_data(branch, repo)
    graph.remove_repository(branch, repo, index)


def _finish_import(branch: State, fact: RepositoryImportCompleted, index: Index, now: Instant) -> None:
    """End the import of a repository, unless another import has begun there since."""
    if branch.imports.get(fact.repo) == fact.since:
        if imports.is_reading_history(branch, fact.repo):
            imports.LONG_IMPORT_ENDS.put(branch, fact.repo, now, None)
        imports.end_import(branch, fact.repo)
        if not imports.is_scan_installation(branch.repositories[fact.repo].installation):
            imports.SCANS.discard(branch, fact.repo)


def _remove_installation(branch: State, fact: InstallationRemoved, index: Index, now: Instant) -> None:
    """Remove an installation. Its repositories stay in the state, marked as having left the App."""
    installation = fact.installation
    if not imports.is_scan_installation(installation):
        branch.deleted_installations = branch.deleted_installations.set(installation, index)
    if installation in branch.write_times:
        branch.write_times = branch.write_times.delete(installation)
    if installation in branch.installations:
        branch.installations = branch.installations.delete(installation)
    for repo, repository in list(branch.repositories.items()):
        if repository.installation == installation:
            imports.end_import(branch, repo)
            branch.removed_repos = branch.removed_repos.set(repo, index)
            branch.repositories = branch.repositories.set(repo, Repository(repository.snapshot, None))
    graph.bump_version(branch, keys.REPOSITORIES, index)


def _store_statement(branch: State, fact: LinkEvidenceStated, index: Index, now: Instant) -> None:
    """Store what one text says about links, replacing what it said before."""
    statement = Statement(
        text=fact.text,
        provenance=fact.provenance,
        written_at=fact.at,
        evidence=fact.evidence,
        is_partial=fact.partly,
        missing_items=fact.missing,
        states_dependency=fact.waits,
        blockers=fact.blockers,
    )
    graph.replace_statement(branch, fact.origin, statement, index)


def _declare_link(branch: State, fact: LinkAddedByCommand, index: Index, now: Instant) -> None:
    declaration = Declaration(fact.provenance, fact.origin, fact.at, fact.draft)
    graph.declare_link(branch, fact.link, declaration, index)


def _decline_link(branch: State, fact: LinkDeclinedByCommand, index: Index, now: Instant) -> None:
    """Record that a command removed a link. The log says who did it, and the state only needs to know that
    somebody did.
    """
    if fact.undoes_draft:
        graph.withdraw_declaration(branch, fact.link, index)
        return
    graph.decline_link(branch, fact.link, index, native_stays=fact.native_stays)
    record_unlinking(branch, fact.link, index)


def _vouch_for_link(branch: State, fact: LinkMentionConfirmed, index: Index, now: Instant) -> None:
    graph.vouch_for_link(branch, fact.link, Vouch(fact.provenance, fact.texts), index)


def _record_handled_commands(branch: State, fact: CommandsHandled, index: Index, now: Instant) -> None:
    """Store which commands of a comment are mistakes, and bump the item's version, to which later log entries refer."""
    item = fact.origin.item
    comment = fact.origin.comment
    old_mistakes = branch.mistaken_commands.get(item, ())
    new_mistakes = tuple(mistakes for mistakes in old_mistakes if mistakes.comment != comment)
    if comment and fact.mistaken:
        new_mistakes = (*new_mistakes, MistakenCommands(comment, fact.mistaken))
        forgotten = new_mistakes[:-MAX_MISTAKEN_COMMENTS]
        new_mistakes = new_mistakes[-MAX_MISTAKEN_COMMENTS:]
        _make_replies_permanent(branch, item, forgotten)
    if new_mistakes:
        branch.mistaken_commands = branch.mistaken_commands.set(item, new_mistakes)
    elif old_mistakes:
        branch.mistaken_commands = branch.mistaken_commands.delete(item)
    if fact.first:
        commands_run.record_commands_run(branch, fact.origin, index)
    graph.bump_item_version(branch, item, index)


def _make_replies_permanent(branch: State, item: IssueId, forgotten: tuple[MistakenCommands, ...]) -> None:
    """Make sure that the replies to the ``forgotten`` mistakes, which are no longer tracked, are never withdrawn."""
    forgotten_commands = {command for mistakes in forgotten for command in mistakes.commands}
    if forgotten_commands:
        replies = (
            replace(reply, mistaken=()) if forgotten_commands.intersection(reply.mistaken) else reply
            for reply in branch.posted_replies.get(item, ())
        )
        branch.posted_replies = branch.posted_replies.set(item, tuple(replies))


def _ignore_fact(branch: State, fact: Fact, index: Index, now: Instant) -> None:
    """Leave the state unchanged. The fact is only kept in the log, for ``ecos why`` and the terminal."""


FOLDS = Registry[FactFold[Any]](
    FactFold(InstallationObserved, _store_installation),
    FactFold(InstallationRemoved, _remove_installation),
    FactFold(RepositoryObserved, _store_repository),
    FactFold(RepositoryRemoved, _remove_repository),
    FactFold(RepositoryAccessChanged, reachability.apply_reach_change),
    FactFold(RepositoryImportCompleted, _finish_import),
    FactFold(ItemObserved, _store_item),
    FactFold(PullHeadObserved, _store_head_commit),
    FactFold(ItemBodyTextSeen, lambda branch, fact, index, now: graph.record_body_edit(branch, fact, index)),
    FactFold(ItemRemoved, _remove_item),
    FactFold(LinkEvidenceStated, _store_statement),
    FactFold(PlanEntriesParsed, lambda branch, fact, index, now: plans.store_plan_entries(branch, fact, index)),
    FactFold(LinkAddedByCommand, _declare_link),
    FactFold(LinkDeclinedByCommand, _decline_link),
    FactFold(LinkMentionConfirmed, _vouch_for_link),
    FactFold(
        RetainedLinkDataRestored,
        lambda branch, fact, index, now: repository_history.restore_retained_link(branch, fact.link, index),
    ),
    FactFold(CommandsHandled, _record_handled_commands),
    FactFold(CommandSetOrUndidSomething, last_commands.record_last_command),
    FactFold(TerminalCommandAnswered, _ignore_fact),
    FactFold(ReplyWithheld, _ignore_fact),
)

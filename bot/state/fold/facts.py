"""Applies facts to the state, and has the folds of the core's facts, which are declared below the state."""

from functools import singledispatch

from bot.basics.record import replace
from bot.basics.registry import cache_until_registries_change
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
from bot.record.link_facts import (
    LinkAddedByCommand,
    LinkDeclinedByCommand,
    LinkMentionConfirmed,
    RetainedLinkDataRestored,
)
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


@singledispatch
def fold(fact: Fact, branch: State, index: Index, now: Instant) -> None:
    """Call the method ``fold`` of ``fact``.

    A fact that cannot import what it changes, such as one of ``bot.record``, registers a function here instead.
    """
    fact.fold(branch, index, now)


# Dispatching each fact anew would slow a replay by about 5%.
_find_fold = cache_until_registries_change(fold.dispatch)


def apply_fact(fact: Fact, branch: State, index: Index, now: Instant) -> None:
    """Apply ``fact`` to ``branch``. ``index`` and ``now`` are the log index and the time of the decision that
    found it.
    """
    _find_fold(type(fact))(fact, branch, index, now)


@fold.register
def _store_installation(fact: InstallationObserved, branch: State, index: Index, now: Instant) -> None:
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


@fold.register
def _store_item(fact: ItemObserved, branch: State, index: Index, now: Instant) -> None:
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


@fold.register
def _store_head_commit(fact: PullHeadObserved, branch: State, index: Index, now: Instant) -> None:
    branch.head_commits = branch.head_commits.set(fact.item, fact.commit)
    branch.head_reported_at = branch.head_reported_at.set(fact.item, fact.at)
    graph.bump_item_version(branch, fact.item, index)


@fold.register
def _remove_item(fact: ItemRemoved, branch: State, index: Index, now: Instant) -> None:
    """Remove a deleted or transferred item. For a transfer, first move its data to the new item, as the fact says."""
    if fact.moved_to is not None and fact.followed:
        transfers.follow_transfer(branch, fact.item, fact.moved_to, index)
    if fact.moved_to is not None and fact.linked:
        transfers.transfer_links(branch, fact.item, fact.moved_to, index)
    if fact.moved_to is not None and fact.carried:
        tables.carry_rows_after_transfer(branch, fact.item, fact.moved_to, index)
        transfers.transfer_replies(branch, fact.item, fact.moved_to, index)
    graph.remove_item(branch, fact.item, index)


@fold.register
def _store_repository(fact: RepositoryObserved, branch: State, index: Index, now: Instant) -> None:
    """Store the newest snapshot and name of a repository, and start or end its import if its installation changed."""
    repository = fact.repository
    installation = fact.installation
    repository_history.assign_repository_name(branch, repository, fact.former)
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


@fold.register
def _remove_repository(fact: RepositoryRemoved, branch: State, index: Index, now: Instant) -> None:
    """Remove a repository and its items. If it may return, retain its names and the effects of commands on
    its links.
    """
    repo = fact.repo
    branch.removed_repos = branch.removed_repos.set(repo, index)
    imports.end_import(branch, repo)
    imports.SCANS.discard(branch, repo)
    imports.LONG_IMPORT_ENDS.discard(branch, repo)
    if fact.returns:
        repository_history.retain_repository_data(branch, repo)
    else:
        repository_history.discard_repository_data(branch, repo)
    graph.remove_repository(branch, repo, index)


@fold.register
def _finish_import(fact: RepositoryImportCompleted, branch: State, index: Index, now: Instant) -> None:
    """End the import of a repository, unless another import has begun there since."""
    if branch.imports.get(fact.repo) == fact.since:
        if imports.is_reading_history(branch, fact.repo):
            imports.LONG_IMPORT_ENDS.put(branch, fact.repo, now, None)
        imports.end_import(branch, fact.repo)
        if not imports.is_scan_installation(branch.repositories[fact.repo].installation):
            imports.SCANS.discard(branch, fact.repo)


@fold.register
def _remove_installation(fact: InstallationRemoved, branch: State, index: Index, now: Instant) -> None:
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


@fold.register
def _store_statement(fact: LinkEvidenceStated, branch: State, index: Index, now: Instant) -> None:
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


@fold.register
def _declare_link(fact: LinkAddedByCommand, branch: State, index: Index, now: Instant) -> None:
    declaration = Declaration(fact.provenance, fact.origin, fact.at, fact.draft)
    graph.declare_link(branch, fact.link, declaration, index)


@fold.register
def _decline_link(fact: LinkDeclinedByCommand, branch: State, index: Index, now: Instant) -> None:
    """Record that a command removed a link. The log says who did it, and the state only needs to know that
    somebody did.
    """
    if fact.undoes_draft:
        graph.withdraw_declaration(branch, fact.link, index)
        return
    graph.decline_link(branch, fact.link, index, native_stays=fact.native_stays)
    record_unlinking(branch, fact.link, index)


@fold.register
def _vouch_for_link(fact: LinkMentionConfirmed, branch: State, index: Index, now: Instant) -> None:
    graph.vouch_for_link(branch, fact.link, Vouch(fact.provenance, fact.texts), index)


@fold.register
def _record_handled_commands(fact: CommandsHandled, branch: State, index: Index, now: Instant) -> None:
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


@fold.register
def _fold_repository_access_changed(fact: RepositoryAccessChanged, branch: State, index: Index, now: Instant) -> None:
    reachability.apply_reach_change(branch, fact, index, now)


@fold.register
def _fold_item_body_text_seen(fact: ItemBodyTextSeen, branch: State, index: Index, now: Instant) -> None:
    graph.record_body_edit(branch, fact, index)


@fold.register
def _fold_plan_entries_parsed(fact: PlanEntriesParsed, branch: State, index: Index, now: Instant) -> None:
    plans.store_plan_entries(branch, fact, index)


@fold.register
def _fold_retained_link_data_restored(
    fact: RetainedLinkDataRestored, branch: State, index: Index, now: Instant
) -> None:
    repository_history.restore_retained_link(branch, fact.link, index)


@fold.register
def _fold_command_set_or_undid_something(
    fact: CommandSetOrUndidSomething, branch: State, index: Index, now: Instant
) -> None:
    last_commands.record_last_command(branch, fact, index, now)


@fold.register
def _fold_terminal_command_answered(fact: TerminalCommandAnswered, branch: State, index: Index, now: Instant) -> None:
    """Leave the state unchanged. The fact is only kept in the log, for ``ecos why`` and the terminal."""


@fold.register
def _fold_reply_withheld(fact: ReplyWithheld, branch: State, index: Index, now: Instant) -> None:
    """Leave the state unchanged. The fact is only kept in the log, for ``ecos why`` and the terminal."""

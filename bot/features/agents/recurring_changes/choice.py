"""Chooses the repositories that get an issue in an occurrence, and the one for its master issue. Pure."""

from collections.abc import Collection, Iterator, Mapping, Sequence

from bot.basics.vocabulary import IssueId, ItemState, Permission, RepoId
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.agents.split_drafts.names import can_file_issues
from bot.features.plans.drafts.handlers import make_draft_id
from bot.findings.stored import read_proof
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.previews import CopyState, Sighting
from bot.record.text import TextLookup
from bot.state.feature_tables.adoption import is_stopped_by_operator
from bot.state.feature_tables.batches import find_accepted_no_change
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.recurring_changes import OmissionReason, RecurringChange, RepoChange
from bot.state.model import State
from bot.state.visibility import may_readers_know, may_show_code
from bot.work.batches import has_batch_ended, list_unfinished_issues
from bot.work.endings import is_dropped
from bot.work.status import build_work_for_readers

Rights = Mapping[RepoId, Permission]
"""The approver's role in each repository that was asked about. It is ``UNKNOWN`` where GitHub did not tell."""


def is_usable(repo: RepoId, state: State) -> bool:
    """Return whether ecos can file an issue in ``repo``, and has not been told to leave it."""
    return repo in state.repositories and can_file_issues(repo, state) and not is_stopped_by_operator(repo, state)


def has_lost_rights(plan: IssueId, recurring_change: RecurringChange, rights: Rights) -> bool:
    """Return whether GitHub says that the approver may not write beside ``plan``, or in any chosen repository, or
    may not read the source.
    """

    def lacks(repo: RepoId, needed: Permission) -> bool:
        role = rights.get(repo, Permission.UNKNOWN)
        return role is not Permission.UNKNOWN and not role.is_at_least(needed)

    return (
        lacks(plan.repo, Permission.WRITE)
        or all(lacks(repo, Permission.WRITE) for repo in recurring_change.repos)
        or (recurring_change.copy is not None and lacks(recurring_change.copy.repo, Permission.READ))
    )


def find_reason_to_skip_preview(
    repo: RepoId, recurring_change: RecurringChange, rights: Rights, state: State
) -> OmissionReason | None:
    """Return why an occurrence leaves out ``repo`` without running anything there, if it does."""
    if not (is_usable(repo, state) and state.repositories[repo].snapshot.has_pull_requests):
        return OmissionReason.UNUSABLE
    if recurring_change.copy and not may_show_code(state, recurring_change.copy.repo, repo):
        return OmissionReason.OTHER_READERS
    role = rights.get(repo, Permission.UNKNOWN)
    if role is Permission.UNKNOWN:
        return OmissionReason.FAILED
    return None if role.is_at_least(Permission.WRITE) else OmissionReason.FORBIDDEN


def find_reason_not_to_propose(sighting: Sighting, rejected: Collection[RepoChange]) -> OmissionReason | None:
    """Return why the repository of ``sighting`` gets no issue even if something differs there."""
    if sighting.fault:
        return OmissionReason.FAILED
    if sighting.copy_state is CopyState.CHANGED:
        return OmissionReason.CHANGED
    return OmissionReason.REJECTED if (sighting.repo, sighting.change) in rejected else None


def update_rejections(
    recurring_change: RecurringChange, sightings: Sequence[Sighting], state: State, get_text: TextLookup
) -> tuple[RepoChange, ...]:
    """Return the earlier rejections and those of the last occurrence, without those whose change differs now.

    A rejected change that nobody has computed is taken to be the one that is seen first.
    """
    rejected = {*recurring_change.rejected, *_list_last_rejections(recurring_change, state, get_text)}
    seen = {sighting.repo: sighting.change for sighting in sightings if not sighting.fault}
    kept = {
        (repo, seen.get(repo, digest))
        for repo, digest in rejected
        if repo not in seen or (seen[repo] and digest in ("", seen[repo]))
    }
    return tuple(sorted(kept))


def _list_last_rejections(
    recurring_change: RecurringChange, state: State, get_text: TextLookup
) -> Iterator[RepoChange]:
    """Yield the changes of the last round that a person has rejected, as the look saw them and as they were pushed."""
    split = SPLITS.of(state).get(recurring_change.last_round)
    if split is None:
        return
    issues = {part.repo: part.item for part in split.parts if part.script}
    for repo, digest in recurring_change.proposed:
        issue = issues.get(repo)
        if split.undone if issue is None else _is_rejected(issue, state):
            digests = {digest, _read_pushed_digest(issue, state, get_text) if issue else ""} - {""}
            yield from ((repo, known) for known in digests or {""})


def build_occurrence_mark(plan: IssueId, recurring_change: RecurringChange) -> str:
    """Return the hidden line by which the master issue of an occurrence names its recurring change."""
    return f"<!-- ecos:round {make_draft_id(f'order@{recurring_change.given_at}', plan)} -->"


def find_open_occurrence(
    plan: IssueId, recurring_change: RecurringChange, state: State, get_text: TextLookup
) -> IssueId | None:
    """Return the occurrence that has not ended, if there is one: the last, or a later one that a restore has lost."""
    if _is_occurrence_open(recurring_change.last_round, state):
        return recurring_change.last_round
    for master in _list_lost_occurrences(plan, recurring_change, state, get_text):
        # Its issues may not have been read and linked yet.
        if _is_occurrence_open(master, state) or not build_work_for_readers(state, None).find_parts(master):
            return master
    return None


def _list_lost_occurrences(
    plan: IssueId, recurring_change: RecurringChange, state: State, get_text: TextLookup
) -> list[IssueId]:
    """List the open master issues filed for ``recurring_change`` after its last occurrence in the ledger."""
    last_occurrence = state.items.get(recurring_change.last_round)
    since = last_occurrence.created_at if last_occurrence else recurring_change.given_at
    own_accounts = (PLACEHOLDER_USER_ID, state.app and state.app.user)
    mark = build_occurrence_mark(plan, recurring_change)
    return sorted(
        issue.id
        for issue in state.items.values()
        if issue.created_at > since and issue.state is ItemState.OPEN and issue.author.id in own_accounts
        if issue.body and mark in (get_text(issue.body) or "")
    )


def _is_occurrence_open(master: IssueId, state: State) -> bool:
    """Return whether an occurrence has not ended. An issue stays open when its pull request is closed, but its
    change is then rejected, and must not hold up the other repositories for ever.
    """
    if has_batch_ended(master, state):
        return False
    unfinished = list_unfinished_issues(master, state)
    return not unfinished or not all(_is_rejected(issue, state) for issue in unfinished)


def _is_rejected(issue: IssueId, state: State) -> bool:
    """Return whether a person has dropped ``issue``, or has closed its last pull request without a merge."""
    if find_accepted_no_change(issue, state):
        return False
    pulls = [pushed.pull for pushed in PUSHED_COMMITS.of(state).get(issue, ())]
    return issue in DROPS.of(state) or any(is_dropped(item, state) for item in (issue, *pulls[-1:]))


def _read_pushed_digest(issue: IssueId, state: State, get_text: TextLookup) -> str:
    pushed_commits = PUSHED_COMMITS.of(state).get(issue)
    proof = read_proof(pushed_commits[-1], get_text) if pushed_commits else None
    return proof.diff_digest if proof else ""


def choose_home(plan: IssueId, candidates: Sequence[RepoId], differing: Collection[RepoId], state: State) -> RepoId:
    """Return the repository of a round's master issue: that of ``plan``, or else the first of ``candidates`` whose
    readers may know of most of the ``differing`` repositories.
    """
    if is_usable(plan.repo, state):
        return plan.repo
    return max(candidates, key=lambda home: sum(may_readers_know(state, repo, home) for repo in differing))

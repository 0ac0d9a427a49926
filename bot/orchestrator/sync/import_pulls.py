"""Imports what the titles and branches of pull requests reveal: their issues, reverts and side branches.

This step runs after the descriptions were read. GitHub's list of issues has no branches, so the pull requests
are listed too.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, ItemKind, ItemState, Permission, Relation
from bot.github import listing, reader
from bot.github.listing import FetchedPullHead
from bot.github.port import Call, Outcome
from bot.orchestrator.sync.earlier_merges import find_pulls_on_side_branches, trace_merged_changes
from bot.orchestrator.sync.import_entries import MAX_TEXTS_PER_ENTRY, ImportEntryWriter
from bot.orchestrator.sync.repository_import import Batch, RepositoryImport
from bot.record.import_pages import ListedPull
from bot.record.link import Link
from bot.record.snapshots import Branches, ItemSnapshot
from bot.state.feature_tables.branches import BRANCHES, has_only_side_branches, is_on_side_branch
from bot.state.graph import find_inferred_proofs
from bot.text.pull_names import may_title_name_issue
from bot.text.reverts import may_speak_of_revert

MAX_UNINFORMATIVE_PULLS_IN_A_ROW = 100
"""The listing of closed pull requests stops after this many in a row whose branches reveal nothing."""


class PullImporter(Record):
    """Imports the titles and branches of the known pull requests of one repository."""

    entries: ImportEntryWriter
    read_page: Callable[[Outcome], Sequence[FetchedPullHead]] = listing.read_pull_heads

    @property
    def _repo_import(self) -> RepositoryImport:
        return self.entries.work

    async def run(self) -> None:
        """Import the pull requests, and return once all their entries are decided. Raises Outage."""
        while pulls := self._find_pulls():
            due = [pull for pull in pulls if self._needs_import(pull)]
            branches = await self._fetch_branches(due)
            await self._log_pulls([*self._select_pulls_to_log(due, branches)])
            # Repeat if a pull request was merged meanwhile: its merge could not carry along
            # the changes on its branch that were logged only now.
            merged = _collect_merged_ids(self._find_pulls())
            has_waiting = any(is_on_side_branch(pull, self._repo_import.state) for pull in merged)
            if not has_waiting or merged == _collect_merged_ids(pulls):
                return

    def _find_pulls(self) -> list[ItemSnapshot]:
        items = self._repo_import.state.items
        repo_items = (items[item] for item in sorted(item for item in items if item.repo == self._repo_import.repo))
        return [item for item in repo_items if item.kind is ItemKind.PULL_REQUEST]

    def _needs_import(self, pull: ItemSnapshot) -> bool:
        """Return whether this import may learn something new about ``pull``."""
        state = self._repo_import.state
        rights = (proof.provenance.right for _, proof in find_inferred_proofs(state, pull.id))
        repo_rights = self._repo_import.around.rights.get(self._repo_import.repo)
        rights_are_hidden = repo_rights is not None and repo_rights.others is Permission.UNKNOWN
        return (
            pull.is_open_pull
            or pull.updated_at >= (self._repo_import.changed or 0)
            or is_on_side_branch(pull.id, state)
            or (Permission.UNKNOWN in rights and not rights_are_hidden)
        )

    async def _fetch_branches(self, due: Sequence[ItemSnapshot]) -> dict[IssueId, Branches]:
        """Fetch the branches of pull requests. If GitHub refuses a list, the titles still count."""
        repo_import = self._repo_import
        stored = BRANCHES.of(repo_import.state)
        listed: list[FetchedPullHead] = []
        with suppress(reader.NotOffered):
            if repo_import.is_scan and due:  # A server has stored the open ones, with their commits.
                call = listing.build_open_pulls_call(repo_import.installation, repo_import.repository.snapshot.name)
                listed += await listing.fetch_all_pages(repo_import.send_request, call, self.read_page)
            if not all(pull.is_open_pull for pull in due):
                listed += await self._list_closed_pulls()
        stored_for_due = {pull.id: stored[pull.id] for pull in due if pull.id in stored}
        fetched = {IssueId(repo_import.repo, pull.number): pull.branches for pull in listed if pull.branches}
        # A stored merge also says where its change was carried since.
        return stored_for_due | fetched | {pull: merge for pull, merge in stored_for_due.items() if merge.merged_at}

    async def _list_closed_pulls(self) -> list[FetchedPullHead]:
        """List the closed pull requests, until many in a row have branches that reveal nothing."""
        repo_import = self._repo_import
        name = repo_import.repository.snapshot.name
        call: Call | None = listing.build_closed_pulls_call(repo_import.installation, name)
        listed: list[FetchedPullHead] = []
        while call is not None:
            outcome = await repo_import.send_request(call)
            listed += self.read_page(outcome)
            if len(listed) >= MAX_UNINFORMATIVE_PULLS_IN_A_ROW and not any(
                map(self._has_informative_branches, listed[-MAX_UNINFORMATIVE_PULLS_IN_A_ROW:])
            ):
                break
            call = reader.build_next_page_call(replace(call, imports=name), outcome)
        return listed

    def _has_informative_branches(self, pull: FetchedPullHead) -> bool:
        """Return whether ``pull`` targets a side branch, or is linked to the issue whose number is in its
        branch name.
        """
        if pull.branches is None:
            return False
        repo = self._repo_import.repo
        links = self._repo_import.state.links_of.get(IssueId(repo, pull.number), ())
        issue = IssueId(repo, pull.branches.number)
        is_for_side_branch = has_only_side_branches(pull.branches, repo, self._repo_import.state)
        return is_for_side_branch or any(link.target == issue for link in links)

    def _select_pulls_to_log(
        self, due: Sequence[ItemSnapshot], branches: Mapping[IssueId, Branches]
    ) -> Iterator[ListedPull]:
        """Yield the pull requests that may imply a link or a revert, or whose change has moved to another branch."""
        repo_import = self._repo_import
        changes = trace_merged_changes({pull: row for pull, row in branches.items() if row.merged_at})
        open_pulls = [branches[pull.id] for pull in due if pull.is_open_pull and pull.id in branches]
        waiting = find_pulls_on_side_branches(changes, open_pulls, repo_import.context.now)
        for pull in due:
            change = changes.get(pull.id)
            if change and pull.id not in waiting and not self._must_wait_for_side_branch_merge(pull.id):
                change = replace(change, base="", onward=())
            row = change if change and has_only_side_branches(change, pull.id.repo, repo_import.state) else None
            has_moved = change is not None and row != BRANCHES.of(repo_import.state).get(pull.id)
            branches_to_log = change or branches.get(pull.id)
            if has_moved or self._may_name_issue(pull, branches_to_log) or self._may_be_revert(pull):
                yield ListedPull(pull.id, branches_to_log)

    def _must_wait_for_side_branch_merge(self, pull: IssueId) -> bool:
        """Return whether only a merge may end the wait of ``pull`` on its side branch, since a gate may
        depend on it.
        """
        state = self._repo_import.state
        links = state.list_links_in_effect(pull)
        is_dependency = any(link.relation is Relation.DEPENDS_ON and link.target == pull for link in links)
        return is_on_side_branch(pull, state) and (is_dependency or not self._repo_import.is_scan)

    def _may_name_issue(self, pull: ItemSnapshot, branches: Branches | None) -> bool:
        """Return whether the title or the branch of ``pull`` may name an issue, or has named one before."""
        state = self._repo_import.state
        issue = IssueId(pull.id.repo, branches.number if branches else 0)
        return (
            Link(pull.id, Relation.RELATES, issue) in state.links
            or may_title_name_issue(self._repo_import.context.words(pull.title) or "")
            or any(find_inferred_proofs(state, pull.id))
        )

    def _may_be_revert(self, pull: ItemSnapshot) -> bool:
        words = self._repo_import.context.words
        description = words(pull.body) if pull.body else None
        return may_speak_of_revert(words(pull.title) or "", description or "")

    async def _log_pulls(self, pulls: list[ListedPull]) -> None:
        repo_import = self._repo_import
        items = [*filter(None, (repo_import.state.items.get(pull.item) for pull in pulls))]
        if not items:
            return
        titles = [repo_import.context.words(item.title) or "" for item in items]
        await self.entries.prefetch_for_texts(items[0].author, titles)
        for start in range(0, len(pulls), MAX_TEXTS_PER_ENTRY):
            await repo_import.log_batch(
                "pulls", Batch(repo_import.state.applied_index, pulls=pulls[start : start + MAX_TEXTS_PER_ENTRY])
            )


def _collect_merged_ids(pulls: Sequence[ItemSnapshot]) -> set[IssueId]:
    return {pull.id for pull in pulls if pull.state is ItemState.MERGED}

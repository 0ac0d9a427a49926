"""Imports what the titles and branches of pull requests tell: their issues, and merges into side branches.

It runs after the descriptions were read. A list of issues has no branches, so it lists the pull requests too.
"""

import dataclasses
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress

from bot.frozen import dataclass, replace
from bot.github import listing, reader
from bot.github.listing import HeadRead
from bot.github.port import Call, Outcome
from bot.orchestrator.sync.earlier_merges import carry_changes, find_waiting
from bot.orchestrator.sync.import_entries import TEXTS, Entries
from bot.orchestrator.sync.import_piece import Batch, Import
from bot.record.link import Link
from bot.record.listed import ListedPull
from bot.record.snapshots import Branches, ItemSnapshot
from bot.state.feature_tables.branches import BRANCHES, is_on_side_branch
from bot.state.graph import find_inferred_proofs
from bot.text.pull_names import may_name_issue
from bot.vocabulary import IssueId, ItemKind, ItemState, Permission, Relation

MOST_UNTELLING = 100
"""The list of closed pull requests is left after so many in a row whose branches tell nothing."""


@dataclass(frozen=True, slots=True)
class PullImporter:
    """Imports the titles and branches of the known pull requests of one repository."""

    entries: Entries
    read_page: Callable[[Outcome], Sequence[HeadRead]] = listing.read_heads

    @property
    def _work(self) -> Import:
        return self.entries.work

    async def run(self) -> None:
        """Return when all is decided. Raises Outage."""
        while pulls := self._find_pulls():
            due = [pull for pull in pulls if self._is_due(pull)]
            branches = await self._list_branches(due)
            await self._log_pulls([*self._select_telling(due, branches)])
            # Repeat if a pull request was merged meanwhile: its merge could not carry along
            # the changes on its branch that were logged only now.
            merged = _merged_among(self._find_pulls())
            has_waiting = any(is_on_side_branch(pull, self._work.state) for pull in merged)
            if not has_waiting or merged == _merged_among(pulls):
                return

    def _find_pulls(self) -> list[ItemSnapshot]:
        items = self._work.state.items
        own = (
            items[item] for item in sorted(item for item in items if item.repo == self._work.repo)
        )
        return [item for item in own if item.kind is ItemKind.PULL_REQUEST]

    def _is_due(self, pull: ItemSnapshot) -> bool:
        """Whether this import may learn something new about ``pull``."""
        state = self._work.state
        rights = (proof.provenance.right for _, proof in find_inferred_proofs(state, pull.id))
        visible = self._work.around.rights.get(self._work.repo)
        rights_are_hidden = visible is not None and visible.others is Permission.UNKNOWN
        return (
            pull.is_open_pull
            or pull.updated_at >= (self._work.changed or 0)
            or is_on_side_branch(pull.id, state)
            or (Permission.UNKNOWN in rights and not rights_are_hidden)
        )

    async def _list_branches(self, due: Sequence[ItemSnapshot]) -> dict[IssueId, Branches]:
        """Fetch the branches of pull requests. If GitHub refuses a list, the titles still count."""
        work = self._work
        stored = BRANCHES.of(work.state)
        listed: list[HeadRead] = []
        with suppress(reader.NotOffered):
            if work.scans and due:  # A server has stored the open ones, with their commits.
                call = listing.pulls_call(work.access, work.home.snapshot.name)
                listed += await listing.whole(work.ask, call, self.read_page)
            if not all(pull.is_open_pull for pull in due):
                listed += await self._list_closed()
        known = {pull.id: stored[pull.id] for pull in due if pull.id in stored}
        fetched = {
            IssueId(work.repo, pull.number): pull.branches for pull in listed if pull.branches
        }
        # A stored merge also says where its change was carried since.
        return known | fetched | {pull: merge for pull, merge in known.items() if merge.merged_at}

    async def _list_closed(self) -> list[HeadRead]:
        work = self._work
        name = work.home.snapshot.name
        call: Call | None = listing.closed_pulls_call(work.access, name)
        listed: list[HeadRead] = []
        while call is not None:
            outcome = await work.ask(call)
            listed += self.read_page(outcome)
            if len(listed) >= MOST_UNTELLING and not any(
                map(self._tells, listed[-MOST_UNTELLING:])
            ):
                break
            call = reader.next_page(dataclasses.replace(call, imports=name), outcome)
        return listed

    def _tells(self, pull: HeadRead) -> bool:
        """Whether ``pull`` is for a side branch, or is linked to the issue whose number its branch has."""
        if pull.branches is None:
            return False
        repo = self._work.repo
        links = self._work.state.links_of.get(IssueId(repo, pull.number), ())
        issue = IssueId(repo, pull.branches.number)
        return bool(pull.branches.base) or any(link.target == issue for link in links)

    def _select_telling(
        self, due: Sequence[ItemSnapshot], branches: Mapping[IssueId, Branches]
    ) -> Iterator[ListedPull]:
        """Select the pull requests that may imply a link, or whose change is elsewhere than the state says."""
        work = self._work
        changes = carry_changes({pull: row for pull, row in branches.items() if row.merged_at})
        open_pulls = [
            branches[pull.id] for pull in due if pull.is_open_pull and pull.id in branches
        ]
        waiting = find_waiting(changes, open_pulls, work.context.now)
        for pull in due:
            change = changes.get(pull.id)
            if change and pull.id not in waiting and not self._must_keep_waiting(pull.id):
                change = replace(change, base="", onward=())
            row = change if change and change.base else None
            has_moved = change is not None and row != BRANCHES.of(work.state).get(pull.id)
            shown = change or branches.get(pull.id)
            if has_moved or self._may_name_issue(pull, shown):
                yield ListedPull(pull.id, shown)

    def _must_keep_waiting(self, pull: IssueId) -> bool:
        """Whether only a merge may end the wait of ``pull`` on its side branch, since a gate may rest on it."""
        state = self._work.state
        links = state.list_links_in_effect(pull)
        needed = any(link.relation is Relation.DEPENDS_ON and link.target == pull for link in links)
        return is_on_side_branch(pull, state) and (needed or not self._work.scans)

    def _may_name_issue(self, pull: ItemSnapshot, branches: Branches | None) -> bool:
        state = self._work.state
        issue = IssueId(pull.id.repo, branches.number if branches else 0)
        return (
            Link(pull.id, Relation.RELATES, issue) in state.links
            or may_name_issue(self._work.context.words(pull.title) or "")
            or any(find_inferred_proofs(state, pull.id))
        )

    async def _log_pulls(self, pulls: list[ListedPull]) -> None:
        work = self._work
        items = [*filter(None, (work.state.items.get(pull.item) for pull in pulls))]
        if not items:
            return
        titles = [work.context.words(item.title) or "" for item in items]
        await self.entries.prepare(items[0].author, titles)
        for start in range(0, len(pulls), TEXTS):
            await work.say_page(
                "pulls", Batch(work.state.applied, pulls=pulls[start : start + TEXTS])
            )


def _merged_among(pulls: Sequence[ItemSnapshot]) -> set[IssueId]:
    return {pull.id for pull in pulls if pull.state is ItemState.MERGED}

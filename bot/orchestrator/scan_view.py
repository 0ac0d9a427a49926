"""The state as the views of a scan show it. Pure; no rule and no write sees it.

A scan has no file that names master issues, so they are detected here. Texts count even if GitHub hides the rights of
their writers: otherwise a scan of other people's repositories would show nothing.
"""

from collections.abc import Iterator
from dataclasses import fields

from bot.frozen import replace
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.imports import SCANS, is_filled_by_scan
from bot.state.model import LinkRecord, Proof, State
from bot.state.repo_settings import find_master_issues
from bot.state.views import get_issue_ref
from bot.vocabulary import IssueId, ItemKind, Permission, Relation
from bot.work.no_work import has_epic_label, is_bot_maintained_list, is_discussion
from bot.work.status import Work, build_work_for_readers

LISTED = 3
"""An issue that lists at least this many items is a plan."""


class _Counted(LinkRecord):
    def _is_confirming_proof(self, proof: Proof) -> bool:
        return proof.provenance.right is Permission.UNKNOWN or super()._is_confirming_proof(proof)


def scan_view(state: State) -> State:
    """``state`` itself, unless a scan filled it."""
    if not is_filled_by_scan(state):
        return state
    view = counting_unknown(state)
    found = sorted({*_plans(build_work_for_readers(view, None))} - find_master_issues(view))
    refs = filter(None, (get_issue_ref(view, one) for one in found))
    view.policy = replace(view.policy, masters=(*view.policy.masters, *refs))
    return view


def counting_unknown(state: State) -> State:
    """A copy in which a text counts if the rights of its writer are unknown."""
    view = state.create_branch()
    for link, record in state.links.items():
        if any(one.provenance.right is Permission.UNKNOWN for one in record.proofs):
            values = (getattr(record, one.name) for one in fields(record))
            view.links = view.links.set(link, _Counted(*values))
    for origin, statement in state.statements.items():
        if statement.blockers and statement.provenance.right is Permission.UNKNOWN:
            writer = replace(statement.provenance, right=Permission.TRIAGE)
            view.statements = view.statements.set(origin, replace(statement, provenance=writer))
    return view


def _plans(work: Work) -> Iterator[IssueId]:
    """Issues with parts, a label such as ``epic`` or a list of items, and those with work that were scanned alone."""
    state = work.state
    for repo, scan in SCANS.of(state).items():
        alone = filter(state.items.__contains__, (IssueId(repo, one) for one in scan.plans))
        yield from (
            one
            for one in alone
            if work.find_work_items(one)
            or work.find_stated_dependencies(one)
            or one in PLAN_ENTRIES.of(state)
        )
    for item, known in state.items.items():
        if known.kind is ItemKind.ISSUE and (
            has_epic_label(item, state) or _has_parts(item, state) or _has_list(item, work)
        ):
            yield item


def _has_parts(item: IssueId, state: State) -> bool:
    """One native sub-issue is enough. Parts stated in texts are less reliable, so it takes :data:`LISTED`."""
    links = state.links_of.get(item, ())
    parts = [
        state.links[one] for one in links if one.relation is Relation.PART_OF and one.target == item
    ]
    return (
        any(one.native.is_made_by_others for one in parts)
        or sum(one.is_confirmed for one in parts) >= LISTED
    )


def _has_list(item: IssueId, work: Work) -> bool:
    """Whether ``item`` lists enough: checkboxes count all that they name, other entries only their issues."""
    known = PLAN_ENTRIES.of(work.state).get(item)
    listed = set[IssueId]()
    if known is None or is_discussion(item, work.state) or is_bot_maintained_list(item, work):
        return False
    for entry in known.entries:
        if entry.citing:
            continue
        if entry.ticked is not None:
            listed.update(entry.items, entry.cites)
        else:
            found = filter(None, map(work.state.items.get, entry.items))
            listed.update(one.id for one in found if one.kind is ItemKind.ISSUE)
        if entry.is_inferred:
            listed.difference_update(work.get_neighbours(item).needed_by.keys() & entry.items)
    return len(listed) >= LISTED and len(listed & work.get_neighbours(item).named.keys()) >= LISTED

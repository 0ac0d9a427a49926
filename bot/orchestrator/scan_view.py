"""Adapts the state for showing the results of a scan. It is pure, and no rule and no write sees the adapted state.

A scan has no file that names master issues, so they are detected here. Texts count even if GitHub hides the
rights of their writers: otherwise a scan of other people's repositories would show nothing.
"""

from collections.abc import Iterator

from bot.basics.record import get_field_values, replace
from bot.basics.vocabulary import IssueId, ItemKind, Permission, Relation
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.imports import SCANS, is_filled_by_scan
from bot.state.model import LinkRecord, Proof, State
from bot.state.repo_settings import find_master_issues
from bot.state.views import get_issue_ref
from bot.work.no_work import has_epic_label, is_bot_maintained_list, is_discussion
from bot.work.status import WorkModel, build_work_for_readers

MIN_ITEMS_OF_PLAN = 3
"""An issue that lists at least this many items is a plan."""


class _TrustingLinkRecord(LinkRecord):
    """A link record in which a proof also counts if the rights of its writer are unknown."""

    def _is_confirming_proof(self, proof: Proof) -> bool:
        return proof.provenance.right is Permission.UNKNOWN or super()._is_confirming_proof(proof)


def build_scan_view(state: State) -> State:
    """Return a copy of a scan's state in which the detected plans are master issues, and unknown writers are trusted.

    If no scan filled ``state``, it is returned unchanged.
    """
    if not is_filled_by_scan(state):
        return state
    view = trust_unknown_writers(state)
    detected_plans = sorted({*_detect_plans(build_work_for_readers(view, None))} - find_master_issues(view))
    refs = filter(None, (get_issue_ref(view, item) for item in detected_plans))
    view.policy = replace(view.policy, masters=(*view.policy.masters, *refs))
    return view


def trust_unknown_writers(state: State) -> State:
    """Return a copy of ``state`` in which a text counts if the rights of its writer are unknown."""
    view = state.create_branch()
    for link, record in state.links.items():
        if any(proof.provenance.right is Permission.UNKNOWN for proof in record.proofs):
            view.links = view.links.set(link, _TrustingLinkRecord(**get_field_values(record)))
    for origin, statement in state.statements.items():
        if statement.blockers and statement.provenance.right is Permission.UNKNOWN:
            writer = replace(statement.provenance, right=Permission.TRIAGE)
            view.statements = view.statements.set(origin, replace(statement, provenance=writer))
    return view


def _detect_plans(work: WorkModel) -> Iterator[IssueId]:
    """Yield the issues that look like plans.

    These are issues with parts, with a label such as ``epic`` or with a list of items, and issues with work
    that were scanned individually.
    """
    state = work.state
    for repo, scan in SCANS.of(state).items():
        scanned_alone = filter(state.items.__contains__, (IssueId(repo, number) for number in scan.plans))
        yield from (
            issue
            for issue in scanned_alone
            if work.find_child_work_items(issue)
            or work.find_stated_dependencies(issue)
            or issue in PLAN_ENTRIES.of(state)
        )
    for item, snapshot in state.items.items():
        if snapshot.kind is ItemKind.ISSUE and (
            has_epic_label(item, state) or _has_parts(item, state) or _lists_enough_items(item, work)
        ):
            yield item


def _has_parts(item: IssueId, state: State) -> bool:
    """Return whether ``item`` has enough parts to be a plan.

    One native sub-issue is enough. Parts that are stated in texts are less reliable, so
    :data:`MIN_ITEMS_OF_PLAN` of them are needed.
    """
    links = state.links_of.get(item, ())
    parts = [state.links[link] for link in links if link.relation is Relation.PART_OF and link.target == item]
    return (
        any(part.native.is_made_by_others for part in parts)
        or sum(part.is_confirmed for part in parts) >= MIN_ITEMS_OF_PLAN
    )


def _lists_enough_items(item: IssueId, work: WorkModel) -> bool:
    """Return whether the description of ``item`` lists enough items to be a plan.

    An entry with a checkbox counts all items that it names. Other entries count only their issues.
    """
    parsed = PLAN_ENTRIES.of(work.state).get(item)
    listed = set[IssueId]()
    if parsed is None or is_discussion(item, work.state) or is_bot_maintained_list(item, work):
        return False
    for entry in parsed.entries:
        if entry.citing:
            continue
        if entry.ticked is not None:
            listed.update(entry.items, entry.cites)
        else:
            snapshots = filter(None, map(work.state.items.get, entry.items))
            listed.update(snapshot.id for snapshot in snapshots if snapshot.kind is ItemKind.ISSUE)
        if entry.is_inferred:
            listed.difference_update(work.get_neighbours(item).needed_by.keys() & entry.items)
    return (
        len(listed) >= MIN_ITEMS_OF_PLAN and len(listed & work.get_neighbours(item).named.keys()) >= MIN_ITEMS_OF_PLAN
    )

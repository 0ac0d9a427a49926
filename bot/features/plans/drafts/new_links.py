"""Makes the links that an approved comparison lists, and takes them back with its section. Pure.

The list in the approved text is the only record of what to link, so a line that a person deletes links nothing.
"""

import re
from collections.abc import Iterable, Iterator

from bot.basics.vocabulary import IssueId, ItemKind, Relation, RepoName
from bot.features.plans.drafts.facts import DraftApproved
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS, OPEN_DRAFTS, Draft
from bot.record.draft import DraftPurpose
from bot.record.link import Link, LinkAddedByCommand, Origin
from bot.state.feature_tables.unlinked_pairs import was_unlinked
from bot.state.model import State
from bot.state.visibility import may_link_items
from bot.work.graph import find_reachable
from bot.work.status import WorkModel, build_work_for_readers

NEW_LINK_MARK = "🔗"
"""The sign that begins each line of the list of new links."""
_NEW_LINK_LINE = re.compile(
    rf"^[-*+] {NEW_LINK_MARK} \[[^\]\n]*\]"
    r"\([^\s()]*/(?P<owner>[^\s/]+)/(?P<name>[^\s/]+)/issues/(?P<number>[0-9]{1,10})\)",
    re.MULTILINE,
)


def read_listed_items(text: str, draft: Draft, state: State) -> tuple[IssueId, ...]:
    """Return the items in the list of new links in ``text``, as far as ``draft`` was made from them."""
    if draft.purpose is not DraftPurpose.LINK_THEORY:
        return ()
    cited_items = {cited.item for cited in draft.cites} - {draft.item}
    listed: dict[IssueId, None] = {}
    for line in _NEW_LINK_LINE.finditer(text):
        if repository := state.resolve_repository_name(RepoName(line["owner"], line["name"])):
            listed[IssueId(repository.snapshot.id, int(line["number"]))] = None
    return tuple(item for item in listed if item in cited_items)


def strip_listed_items(text: str, heading: str) -> list[str]:
    """Return the lines of ``text`` that have words, except the list of new links and its ``heading``."""
    lines = (line.strip() for line in text.splitlines())
    return [line for line in lines if line not in ("", heading) and not _NEW_LINK_LINE.match(line)]


def drop_plans_above(items: Iterable[IssueId], plan: IssueId, state: State) -> tuple[IssueId, ...]:
    """Return ``items`` without those of which ``plan`` is work by now. A link to one would close a cycle."""
    plans_above = set(find_reachable(plan, build_work_for_readers(state, plan.repo).find_containing_items))
    return tuple(item for item in items if item not in plans_above)


def list_items_to_read(listed_items: Iterable[IssueId], state: State) -> Iterator[IssueId]:
    """Yield the items that :func:`choose_work_link` reads: ``listed_items``, and all that is linked with them."""
    for item in listed_items:
        yield item
        yield from (end for link in state.links_of.get(item, ()) for end in (link.source, link.target))


def choose_work_link(item: IssueId, plan: IssueId, work: WorkModel) -> Link:
    """Return the link that makes ``item`` work of ``plan``: an issue that stands alone becomes a part.

    Any other item implements the plan. As a part, it would get a second parent, or change what waits for what.
    """
    has_place = (
        work.find_parents(item)
        or work.find_parts(item)
        or work.find_stated_dependencies(item)
        or work.find_stated_dependents(item)
    )
    stands_alone = work.state.items[item].kind is ItemKind.ISSUE and not has_place
    return Link(item, Relation.PART_OF if stands_alone else Relation.IMPLEMENTS, plan)


def build_link_facts(approval: DraftApproved, items: Iterable[IssueId], state: State) -> tuple[LinkAddedByCommand, ...]:
    """Return the facts that link ``items`` to the draft's plan, as if the approver had written the commands there."""
    plan = OPEN_DRAFTS.of(state)[approval.draft].item
    work = build_work_for_readers(state, plan.repo)
    return tuple(
        LinkAddedByCommand(
            choose_work_link(item, plan, work), Origin(plan), approval.provenance, approval.at, approval.draft
        )
        for item in items
        if may_link_items(state, plan, item) and not was_unlinked(item, plan, state)
    )


def list_links_of_last_approval(plan: IssueId, state: State) -> tuple[Link, ...]:
    """List the links that the last approval of the comparison of ``plan`` has made, and that are still there."""
    section = LINK_THEORY_SECTIONS.of(state).get(plan)
    if section is None or section.approved_draft is None:
        return ()
    declarations = ((link, state.links[link].declaration) for link in state.links_of.get(plan, ()))
    return tuple(link for link, declared in declarations if declared and declared.draft == section.approved_draft)

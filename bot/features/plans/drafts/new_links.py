"""Makes the links that an approved comparison lists, and takes them back with its section. Pure.

The list in the approved text is the only record of what to link, so a line that a person deletes links nothing.
Without a model, each line has a checkbox, and only a ticked one links its item.
"""

import re
from collections.abc import Container, Iterable

from bot.basics.vocabulary import IssueId, RepoName
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS, OPEN_DRAFTS, Draft
from bot.record.draft import DraftPurpose
from bot.record.link import Link, Origin
from bot.record.link_facts import LinkAddedByCommand
from bot.state.feature_tables.unlinked_pairs import was_unlinked
from bot.state.model import State
from bot.state.visibility import may_link_items
from bot.text.earlier_wording import update_wording
from bot.text.markdown.blocks import normalize_newlines
from bot.work.linking import choose_work_link
from bot.work.status import build_work_for_readers

NEW_LINK_MARK = "🔗"
"""The sign that begins each line of the list of new links."""
_NEW_LINK_LINE = re.compile(
    rf"^[-*+] (?P<box>\[[ xX]\] )?{NEW_LINK_MARK} \[[^\]\n]*\]"
    r"\([^\s()]*/(?P<owner>[^\s/]+)/(?P<name>[^\s/]+)/issues/(?P<number>[0-9]{1,10})\)",
    re.MULTILINE,
)


def read_listed_items(text: str, draft: Draft, state: State, *, with_unticked: bool = False) -> tuple[IssueId, ...]:
    """Return the items that the list of new links in ``text`` links, as far as ``draft`` was made from them."""
    if draft.purpose is not DraftPurpose.LINK_THEORY:
        return ()
    cited_items = {cited.item for cited in draft.cites} - {draft.item}
    listed: dict[IssueId, None] = {}
    for line in _NEW_LINK_LINE.finditer(text):
        if line["box"] == "[ ] " and not with_unticked:
            continue
        if repository := state.resolve_repository_name(RepoName(line["owner"], line["name"])):
            listed[IssueId(repository.snapshot.id, int(line["number"]))] = None
    return tuple(item for item in listed if item in cited_items)


def remove_link_list(text: str, headings: Container[str]) -> str:
    """Return ``text`` without the list of new links and its heading, which only ask for the approval."""
    kept_lines: list[str] = []
    is_after_list = False
    for line in normalize_newlines(text).split("\n"):
        if update_wording(line.strip()) in headings or _NEW_LINK_LINE.match(line):
            is_after_list = True
        elif line.strip() or not (is_after_list and kept_lines[-1:] == [""]):
            kept_lines.append(line)
            is_after_list = False
    return "\n".join(kept_lines)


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

"""Adds the missing dependencies to the text of a draft: those that the plan's order implies, and a model's."""

from collections.abc import Iterator, Sequence
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import IssueId
from bot.crews.split_draft import MAX_PROPOSED_DEPENDENCIES, ProposedDependency
from bot.features.agents.split.dependencies.new_issues import (
    accept_dependencies_on_new_issues,
    list_missing_dependency_links,
)
from bot.features.agents.split.dependency_check import DependencyCheck, advise_on_dependencies
from bot.features.agents.split.left_out import render_as_code
from bot.features.agents.split.writer import COMMENT_PADDING, RenderedDraft
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.names import resolve_item_name
from bot.features.agents.split_drafts.texts import TEXTS
from bot.features.agents.split_drafts.verified import VerifiedDraft
from bot.features.plans.drafts.comment_check import find_placement_flaw, find_text_flaw
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.features.plans.drafts.texts import explain_crew_fault
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftAuthorKind
from bot.record.link import Link
from bot.text.templates import Markdown

_HEADING_START = "\n\n### "
"""The start of a subheading. The section on dependencies is inserted before the draft's first subheading."""


@dataclass(frozen=True, slots=True)
class _DependencyRow:
    """One dependency in the checklist of a draft."""

    waiting: str
    """The name of the existing issue that is to wait."""
    blocker: str
    """The name of another existing issue, or the key of a proposed one."""
    details: str
    cites: tuple[IssueId, ...]


def add_dependency_section(
    split_draft: RenderedDraft, verified: VerifiedDraft | None, draft: Draft, audience: Audience
) -> RenderedDraft:
    """Return the draft with as many of the missing dependencies as fit.

    ``verified`` is the model's answer, if there is one.
    """
    say = TEXTS[audience.language]
    check = DependencyCheck(draft.item, audience)
    is_by_model = verified is not None and split_draft.engine is DraftAuthorKind.CREW
    reasons = _accept_missing_links(
        check, draft.item, verified.dependencies if verified and is_by_model else (), audience
    )
    rows = [*_list_rows_for_new_issues(split_draft.text or "", draft.item, check, audience)]
    rows += (_build_link_row(link, reasons[link], audience) for link in check.accepted)
    unticked = _find_unticked_dependencies(draft, audience)
    before, heading, after = (split_draft.text or render_intro_without_issues(split_draft, audience)).partition(
        _HEADING_START
    )
    for count in range(min(len(rows), MAX_PROPOSED_DEPENDENCIES), 0, -1):
        boxes = "\n".join(_render_dependency_rows(rows[:count], unticked, audience))
        note = say.how_to_link(is_full=count < len(rows) or count == MAX_PROPOSED_DEPENDENCIES)
        text = f"{before}{_HEADING_START}{say.dependencies()}\n\n{boxes}\n\n{note}{heading}{after}"
        if find_placement_flaw(text, COMMENT_PADDING) is None:
            ends = (item for row in rows[:count] for item in row.cites)
            return replace(split_draft, text=text, cites=tuple(sorted({*split_draft.cites, *ends})))
    return split_draft


def describe_refused_dependencies(verified: VerifiedDraft | None, plan: IssueId, audience: Audience) -> list[Markdown]:
    """Return a paragraph that counts the invalid dependencies that a model proposed.

    The paragraph names none of them, since an item may be hidden from its readers.
    """
    proposed = verified.dependencies if verified else ()
    count = len(list(advise_on_dependencies(proposed, plan, audience)))
    return [TEXTS[audience.language].refused_dependencies(count=count)] if count else []


def _accept_missing_links(
    check: DependencyCheck, plan: IssueId, proposed: Sequence[ProposedDependency], audience: Audience
) -> dict[Link, str]:
    """Offer ``check`` the links that the plan's order implies, then the model's. Return the reason for each link."""
    say = TEXTS[audience.language]
    reasons = dict[Link, str]()
    for link, words in check.list_implied_by_sequence():
        check.accept_link(link)
        source = audience.words(words.text) or ""
        reasons[link] = say.by_order(words=render_as_code(source[words.start : words.end]))
    for link, line in list_missing_dependency_links(plan, audience):
        check.accept_link(link)
        reasons.setdefault(link, say.by_order(words=render_as_code(line)))
    for dependency in proposed:
        model_reason = render_as_code(dependency.why) if dependency.why else ""
        for blocker in dependency.needs[:MAX_PROPOSED_DEPENDENCIES]:
            proposed_link = check.resolve_link(dependency.item, blocker)
            if proposed_link is not None and check.accept_link(proposed_link) is None:
                reasons.setdefault(proposed_link, say.by_models_reason(why=model_reason))
    return reasons


def _list_rows_for_new_issues(
    split_draft: str, plan: IssueId, check: DependencyCheck, audience: Audience
) -> Iterator[_DependencyRow]:
    """Yield a row for each existing issue that should wait for a proposed one."""
    say = TEXTS[audience.language]
    for item, issue in accept_dependencies_on_new_issues(split_draft, plan, check, audience):
        details = say.in_order(earlier=render_as_code(issue.title), later=_render_title(item, audience))
        yield _DependencyRow(str(audience.render_short_name(item)), issue.key, details, (item,))


def _build_link_row(link: Link, reason: str, audience: Audience) -> _DependencyRow:
    ends = link.source, link.target
    waiting, blocker = (str(audience.render_short_name(end)) for end in ends)
    later, earlier = (_render_title(end, audience) for end in ends)
    in_sequence = TEXTS[audience.language].in_order(earlier=earlier, later=later)
    return _DependencyRow(waiting, blocker, f"{in_sequence} {reason}", ends)


def _render_title(item: IssueId, audience: Audience) -> Markdown:
    return render_as_code(audience.get_title_text(item) or "…")


def _find_unticked_dependencies(draft: Draft, audience: Audience) -> set[tuple[str, ...]]:
    """Return the item names of each dependency that people unticked in the draft that ``draft`` revises."""
    earlier = OPEN_DRAFTS.of(audience.state).get(draft.revises) if draft.revises else None
    text = audience.words(earlier.body) if earlier and earlier.body else None

    def normalize_name(words: str) -> str:
        item = resolve_item_name(words, audience)
        return str(audience.render_short_name(item)) if item else words

    rows = (row for row in comment.parse_dependencies(text or "") if not row.ticked)
    return {tuple(map(normalize_name, row.items)) for row in rows}


def render_intro_without_issues(split_draft: RenderedDraft, audience: Audience) -> str:
    """Render the title and first paragraphs of a draft that has no new issues."""
    say = TEXTS[audience.language]
    failure_reason = (
        explain_crew_fault(
            split_draft.fault,
            split_draft.flaws,
            audience.language,
            is_sandbox=audience.state.is_sandbox,
            agent=split_draft.agent,
        )
        if split_draft.fault
        else ""
    )
    paragraphs = (f"## {say.title()}", split_draft.signature, say.only_dependencies(why=failure_reason))
    return "\n\n".join(filter(None, paragraphs))


def _render_dependency_rows(
    rows: Sequence[_DependencyRow], unticked: set[tuple[str, ...]], audience: Audience
) -> Iterator[str]:
    """Yield a checkbox line for each dependency.

    The titles and the reason go on a line of their own, which the approval does not parse.
    """
    say = TEXTS[audience.language]
    for number, row in enumerate(rows, start=1):
        tick = " " if (row.waiting, row.blocker) in unticked else "x"
        yield f"- [{tick}] D{number} {say.dependency(waiting=row.waiting, blocker=row.blocker)}"
        details = f"  - {row.details}"
        if find_text_flaw(details) is None:  # It would make each edit of the draft invalid.
            yield details

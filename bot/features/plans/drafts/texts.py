"""Renders the messages about drafts that ecos writes in threads."""

import re
from collections.abc import Iterator, Sequence

from bot.basics.vocabulary import DraftId, IssueId, Language, Visibility
from bot.crews.split_draft import MAX_PROPOSED_ISSUES
from bot.features.plans.drafts.messages import (
    AgentNeedsTerminal,
    AutoUpdateConfirmed,
    AutoUpdateEnded,
    AutoUpdateRefused,
    DraftFailed,
    DraftingConfirmed,
    DraftProposed,
    DraftsShown,
    NoBibliography,
    NoSessionNotes,
    SectionRemoved,
    TogetherNeedsSplit,
)
from bot.features.plans.drafts.new_links import read_listed_items
from bot.features.plans.drafts.research import bibliography
from bot.features.plans.drafts.session_quotes import are_quotes_outdated
from bot.features.plans.drafts.table import (
    AGENT_STAGES,
    LINK_THEORY_SECTIONS,
    OPEN_DRAFTS,
    SECTION_TABLES,
    Draft,
    DraftStage,
    compute_draft_progress,
    is_section_edited_by_person,
)
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.mention import render_mention
from bot.orchestrator.say.replies import render_message
from bot.record.draft import MAX_CHOSEN_REPOSITORIES, CrewFault, DraftPurpose
from bot.text.section import set_section
from bot.text.templates import Markdown, MessageTemplates
from bot.work.shared_runs import find_other_plan_with_shared_run, runs_together_by_default

TEXTS = MessageTemplates(__file__)

DRAFT_SECTION = "draft"
"""The name of the section of a proposal's comment that contains the draft."""


@render_message.register
def _render_drafting_confirmed(message: DraftingConfirmed, audience: Audience) -> str:
    name = audience.render_item_link(message.item)
    return TEXTS[audience.language].drafting(draft=message.draft, name=name, auto=message.auto)


@render_message.register
def _render_draft_comment(message: DraftProposed, audience: Audience) -> str:
    """Render a proposal: the draft between markers, so that an edit of it can be read back, and how to approve it."""
    draft_id = message.draft
    texts = TEXTS[audience.language]
    draft = OPEN_DRAFTS.of(audience.state).get(draft_id)
    body = audience.words(draft.body) if draft is not None and draft.body is not None else None
    cited_repos = {source.item.repo for source in draft.cites} if draft is not None else set()
    if draft is None or body is None or not all(map(audience.can_name_repo, cited_repos)):
        return texts.withdrawn(draft=draft_id)
    if are_quotes_outdated(draft, audience.state, audience.words):
        return texts.withdrawn(draft=draft_id)
    audience.named.update(cited_repos)
    instructions = texts.judge(
        draft=draft_id,
        name=audience.render_item_link(draft.item),
        auto=draft.auto,
        replaces=is_section_edited_by_person(draft.item, draft.purpose, audience.state),
        extends=draft.extends is not None,
        edits=draft.purpose is DraftPurpose.LINES,
        has_links=bool(read_listed_items(body, draft, audience.state)),
    )
    # The provider's or model's own words about a fault are for the operator only.
    fault_note = draft.fault and texts.template_used(
        why=explain_crew_fault(
            draft.fault,
            language=audience.language,
            is_sandbox=audience.state.is_sandbox,
            agent=_read_asked_profile(draft, audience),
            is_split=False,
        ),
        has_details=draft.fault is not CrewFault.ABSENT,
        shows_matches=draft.purpose in (DraftPurpose.LINK_THEORY, DraftPurpose.LINES),
    )
    if draft.purpose is DraftPurpose.SPLIT:  # its own text says what made it
        fault_note = None
        instructions = texts.judge_split(
            draft=draft_id,
            name=audience.render_item_link(draft.item),
            has_boxes=has_checkboxes(body),
            how_it_runs=_describe_run(draft.item, audience),
        )
        instructions = Markdown(f"{render_mention(draft.item, audience.state)} {instructions}".lstrip())
    if draft.is_master_issue_update:
        instructions = Markdown(f"{texts.why_update()} {instructions}")
    return (
        f"{set_section('', DRAFT_SECTION, body)}\n\n---\n"
        f"<sub>{f'{fault_note} ' if fault_note else ''}{instructions}</sub>"
    )


def _read_asked_profile(draft: Draft, audience: Audience) -> str:
    """Return the profile whose agent was asked to write ``draft``, or an empty text."""
    step = dict(draft.steps).get(DraftStage.AGENT_WAITING)
    return (audience.words(step) or "") if step else ""


def _describe_run(plan: IssueId, audience: Audience) -> Markdown:
    """Say whether the issues of ``plan`` will run together after a plain approval, and how to choose otherwise."""
    texts = TEXTS[audience.language]
    if runs_together_by_default(plan, audience.work):
        return texts.runs_together()
    if other_plan := find_other_plan_with_shared_run(plan, audience.work):
        is_visible = audience.can_see_item(other_plan)
        return texts.runs_with(name=audience.render_item_link(other_plan)) if is_visible else Markdown()
    return texts.runs_apart()


def has_checkboxes(split_draft: str) -> bool:
    """Return whether the draft of a split has anything to approve. Each of its issues and dependencies has
    a checkbox.
    """
    return re.search(r"^ *(?:[-+*]|[0-9]+[.)]) +\[[ xX]\]", split_draft, re.MULTILINE) is not None


def can_be_approved(purpose: DraftPurpose, split_draft: str) -> bool:
    """Return whether ``split_draft`` has anything to approve. Only a split can have nothing."""
    return purpose is not DraftPurpose.SPLIT or has_checkboxes(split_draft)


@render_message.register
def _render_draft_list(message: DraftsShown, audience: Audience) -> str:
    """Render the open drafts and the automatically updated sections of this thread, or of all items on the terminal."""
    state = audience.state
    texts = TEXTS[audience.language]
    rows = [
        render_draft_row(draft_id, draft, audience)
        for draft_id, draft in _list_drafts_oldest_first(audience)
        if message.item in (None, draft.item) and audience.can_see_item(draft.item)
    ]
    rows += [
        texts.section_row(name=audience.render_item_link(item), login=section.auto.login)
        for item, section in sorted(LINK_THEORY_SECTIONS.of(state).items())
        if section.auto is not None and message.item in (None, item) and audience.can_see_item(item)
    ]
    return texts.drafts(rows=rows)


def render_draft_row(draft_id: DraftId, draft: Draft, audience: Audience) -> Markdown:
    """Render an entry of a list of drafts. On the terminal, a written draft has its commands as an inner list."""
    texts = TEXTS[audience.language]
    row = texts.draft_row(
        draft=draft_id,
        name=audience.render_item_link(draft.item),
        purpose=draft.purpose.value,
        progress=_render_progress(draft, audience),
        address=_build_draft_comment_url(draft, audience),
    )
    if audience.where is not None or draft.body is None:
        return row
    name = str(audience.render_short_name(draft.item))
    return texts.draft_commands(row=row, name=name, draft=draft_id, can_approve=_can_approve(draft, audience))


def _can_approve(draft: Draft, audience: Audience) -> bool:
    text = audience.words(draft.body) if draft.body else None
    return text is None or can_be_approved(draft.purpose, text)


def _build_draft_comment_url(draft: Draft, audience: Audience) -> Markdown:
    """Return the URL of the draft's proposal for the terminal. It is empty in a thread, or if nothing is posted yet."""
    if draft.comment is None or audience.where is not None:
        return Markdown("")
    repo = audience.state.repositories[draft.item.repo].snapshot.name
    page = f"{audience.pages}/{repo}/issues/{draft.item.number}"
    return Markdown(f"{page}#issuecomment-{draft.comment}")


def _list_drafts_oldest_first(audience: Audience) -> list[tuple[DraftId, Draft]]:
    return sorted(OPEN_DRAFTS.of(audience.state).items(), key=lambda id_and_draft: id_and_draft[1].at)


def _render_progress(draft: Draft, audience: Audience) -> Markdown:
    """Say whether ``draft`` awaits a person's decision or is still being written."""
    texts = TEXTS[audience.language]
    if draft.body is not None:
        can_approve = _can_approve(draft, audience)
        if audience.where is None:
            return texts.awaiting_on_terminal(can_approve=can_approve)
        return texts.awaiting() if can_approve else texts.awaiting_rejection()
    activity = describe_activity(draft, audience.language)
    return texts.being_written(steps=len(draft.steps), activity=activity)


def describe_activity(draft: Draft, language: Language) -> Markdown:
    """Say what the crew of ``draft`` is doing. The text is empty until the crew has asked a model."""
    progress = compute_draft_progress(draft)
    if progress.stage is DraftStage.STARTING:
        return Markdown("")
    if progress.stage in AGENT_STAGES:
        return TEXTS[language].agent_activity(stage=progress.stage.value, is_split=draft.purpose is DraftPurpose.SPLIT)
    return TEXTS[language].activity(stage=progress.stage.value, calls=progress.calls, proposals=progress.proposals)


@render_message.register
def _render_auto_update_confirmed(message: AutoUpdateConfirmed, audience: Audience) -> str:
    return TEXTS[audience.language].auto_update_started(name=audience.render_item_link(message.item))


@render_message.register
def _render_auto_update_ended(message: AutoUpdateEnded, audience: Audience) -> str:
    texts = TEXTS[audience.language]
    if not message.news:
        return texts.no_auto_update()
    name = audience.render_item_link(message.item)
    return texts.auto_update_ended(name=name, lost=message.lost or "", edited=message.edited)


@render_message.register
def _render_no_bibliography(message: NoBibliography, audience: Audience) -> str:
    return bibliography.TEXTS[audience.language].outcome(outcome=message.outcome.value, draft="")


def explain_crew_fault(
    fault: CrewFault,
    flaws: Sequence[str] = (),
    language: Language = Language.ENGLISH,
    *,
    is_sandbox: bool = False,
    agent: str = "",
    is_split: bool = True,
) -> Markdown:
    """Explain the cause of ``fault``, with the ``flaws`` of a refused answer. No word of a model is in it.

    ``agent`` is the profile that was asked, if that is known.
    """
    texts = TEXTS[language]
    why = texts.why_failed(fault=fault.value, is_sandbox=is_sandbox, agent=agent, is_split=is_split)
    return texts.with_flaws(why=why, flaws=[texts.flaw_name(flaw=flaw) for flaw in flaws]) if flaws else why


@render_message.register
def _render_draft_failed(message: DraftFailed, audience: Audience) -> str:
    texts = TEXTS[audience.language]
    if message.choice_problem:
        is_public = audience.where is not None and audience.where.visibility is Visibility.PUBLIC
        problem, _, nearest = message.choice_problem.partition(":")
        return texts.choice_refused(
            problem=problem,
            position=message.choice_position,
            most=MAX_CHOSEN_REPOSITORIES,
            is_public=is_public,
            nearest=nearest,
            is_sandbox=audience.state.is_sandbox,
        )
    reason = message.trouble
    if message.fault:
        reason = explain_crew_fault(
            message.fault,
            message.flaws,
            audience.language,
            is_sandbox=audience.state.is_sandbox,
            agent=message.agent,
            is_split=message.purpose is DraftPurpose.SPLIT,
        )
    if message.issue_count:
        reason = texts.too_many_issues(count=message.issue_count, most=MAX_PROPOSED_ISSUES)
    return texts.failed(draft=message.draft, why=reason, purpose=message.purpose.value)


def _explain_section_origin(item: IssueId, purpose: DraftPurpose, audience: Audience) -> Iterator[str]:
    """Yield a sentence on who requested, wrote and approved the section of ``item``, if the audience may see it."""
    section = SECTION_TABLES[purpose].of(audience.state).get(item)
    texts = TEXTS[audience.language]
    if section is not None and all(map(audience.can_name_repo, section.names)):
        audience.named.update(section.names)
        requester = section.asked
        approver = section.approved if section.by_hand else None
        yield texts.section_origin(
            purpose=purpose.value,
            draft=section.draft,
            asked=requester.login if requester else "",
            asked_right=requester.right.name.lower() if requester else "",
            author=section.engine.value if section.engine else "",
            approved=approver.login if approver else "",
            approved_right=approver.right.name.lower() if approver else "",
            auto=section.auto.login if section.auto else "",
        )


def explain_drafts(item: IssueId, audience: Audience) -> Iterator[str]:
    """Yield sentences that say where the sections of ``item`` come from, and which of its drafts are open."""
    texts = TEXTS[audience.language]
    for purpose in SECTION_TABLES:
        yield from _explain_section_origin(item, purpose, audience)
    for draft_id, draft in _list_drafts_oldest_first(audience):
        if draft.item != item:
            continue
        # Each sentence adds its own full stop.
        progress = _render_progress(draft, audience).removesuffix(".")
        if draft.is_master_issue_update:
            yield texts.update_origin(draft=draft_id, progress=progress)
        elif draft.unasked:
            yield texts.closed_origin(draft=draft_id, by=draft.by.login, progress=progress)
        else:
            right = draft.by.right.name.lower()
            yield texts.draft_origin(draft=draft_id, login=draft.by.login, right=right, progress=progress)


@render_message.register
def _render_no_session_notes(message: NoSessionNotes, audience: Audience) -> str:
    return TEXTS[audience.language].no_findings(count=message.unheard)


@render_message.register
def _render_auto_update_refused(message: AutoUpdateRefused, audience: Audience) -> str:
    return TEXTS[audience.language].never_updated(purpose=message.purpose.value)


@render_message.register
def _render_agent_needs_terminal(message: AgentNeedsTerminal, audience: Audience) -> str:
    return TEXTS[audience.language].agent_needs_terminal(purpose=message.purpose.value)


@render_message.register
def _render_together_needs_split(message: TogetherNeedsSplit, audience: Audience) -> str:
    return TEXTS[audience.language].together_needs_split()


@render_message.register
def _render_section_removed(message: SectionRemoved, audience: Audience) -> str:
    return TEXTS[audience.language].section_removed(
        name=audience.render_item_link(message.item), purpose=message.purpose.value, link_count=message.link_count
    )

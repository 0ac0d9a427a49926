"""What ecos writes in threads about drafts."""

import re
from collections.abc import Iterator

from bot.features.drafts.messages import (
    AutoUpdateEnded,
    AutoUpdateRefused,
    DraftFailed,
    DraftingConfirmed,
    DraftProposed,
    DraftSettled,
    DraftsShown,
    NoBibliography,
    NoFindings,
    SectionRemoved,
)
from bot.features.drafts.quoting import is_outdated
from bot.features.drafts.research import bibliography
from bot.features.drafts.table import (
    OPEN,
    SECTIONS,
    THEORIES,
    Draft,
    Stage,
    find_progress,
    is_theirs,
)
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.record.draft import CrewFault, DraftPurpose
from bot.text.section import with_section
from bot.text.templates import Markdown, Texts
from bot.vocabulary import DraftId, IssueId, Language

TEXTS = Texts(__file__)

DRAFT = "draft"
"""The section of a proposal's comment that contains the draft."""


def _drafting(message: DraftingConfirmed, audience: Audience) -> str:
    name = audience.render_item_link(message.item)
    return TEXTS[audience.language].drafting(draft=message.draft, name=name, auto=message.auto)


def _proposed(message: DraftProposed, audience: Audience) -> str:
    """The draft between markers, so that an edit of it can be read, and how to approve it."""
    name = message.draft
    say = TEXTS[audience.language]
    draft = OPEN.of(audience.state).get(name)
    body = audience.words(draft.body) if draft is not None and draft.body is not None else None
    cited = {one.item.repo for one in draft.cites} if draft is not None else set()
    if draft is None or body is None or not all(map(audience.can_name_repo, cited)):
        return say.withdrawn(draft=name)
    if is_outdated(draft, audience.state, audience.words):
        return say.withdrawn(draft=name)
    audience.named.update(cited)
    judge = say.judge(
        draft=name,
        name=audience.render_item_link(draft.item),
        auto=draft.auto,
        replaces=is_theirs(draft.item, draft.purpose, audience.state),
        extends=draft.extends is not None,
        edits=draft.purpose is DraftPurpose.LINES,
    )
    # The provider's or model's own words about a fault are for the operator only.
    fault = draft.fault and say.template_used(why=say.why_failed(fault=draft.fault.value))
    if draft.purpose is DraftPurpose.SPLIT:  # its own text says what made it
        fault = None
        judge = say.judge_split(
            draft=name, name=audience.render_item_link(draft.item), has_boxes=has_boxes(body)
        )
    if draft.is_update:
        judge = Markdown(f"{say.why_update()} {judge}")
    return (
        f"{with_section('', DRAFT, body)}\n\n---\n<sub>{f'{fault} ' if fault else ''}{judge}</sub>"
    )


def has_boxes(proposal: str) -> bool:
    """Tell whether the proposal of a split has anything to approve: each issue and dependency has a box."""
    return re.search(r"^ *(?:[-+*]|[0-9]+[.)]) +\[[ xX]\]", proposal, re.MULTILINE) is not None


def can_be_approved(purpose: DraftPurpose, proposal: str) -> bool:
    """Tell whether ``proposal`` has anything to approve."""
    return purpose is not DraftPurpose.SPLIT or has_boxes(proposal)


def _settled(message: DraftSettled, audience: Audience) -> str:
    say = TEXTS[audience.language]
    if message.ending is None:
        return say.approved(draft=message.draft, purpose=message.purpose.value)
    return say.ended(
        draft=message.draft, ending=message.ending.value, purpose=message.purpose.value
    )


def _drafts(message: DraftsShown, audience: Audience) -> str:
    """The open drafts and updated sections here; on the terminal all."""
    state = audience.state
    say = TEXTS[audience.language]
    rows = [
        say.draft_row(
            draft=name,
            name=audience.render_item_link(draft.item),
            purpose=draft.purpose.value,
            progress=_progress(draft, audience),
            address=_address(draft, audience),
        )
        for name, draft in _by_time(audience)
        if message.item in (None, draft.item) and audience.can_see_item(draft.item)
    ]
    rows += [
        say.section_row(name=audience.render_item_link(place), login=section.auto.login)
        for place, section in sorted(THEORIES.of(state).items())
        if section.auto is not None
        and message.item in (None, place)
        and audience.can_see_item(place)
    ]
    return say.drafts(rows=rows)


def _address(draft: Draft, audience: Audience) -> Markdown:
    """The URL of the draft's proposal, for the terminal."""
    if draft.comment is None or audience.where is not None:
        return Markdown("")
    repo = audience.state.repositories[draft.item.repo].snapshot.name
    page = f"{audience.pages}/{repo}/issues/{draft.item.number}"
    return Markdown(f"{page}#issuecomment-{draft.comment}")


def _by_time(audience: Audience) -> list[tuple[DraftId, Draft]]:
    return sorted(OPEN.of(audience.state).items(), key=lambda one: one[1].at)


def _progress(draft: Draft, audience: Audience) -> Markdown:
    say = TEXTS[audience.language]
    if draft.body is not None:
        proposal = audience.words(draft.body)
        can_approve = proposal is None or can_be_approved(draft.purpose, proposal)
        return say.awaiting() if can_approve else say.awaiting_rejection()
    activity = describe_activity(draft, audience.language)
    return say.being_written(steps=len(draft.steps), activity=activity)


def describe_activity(draft: Draft, language: Language) -> Markdown:
    """Say what the crew of ``draft`` is doing; nothing before it has asked a model."""
    progress = find_progress(draft)
    if progress.stage is Stage.STARTING:
        return Markdown("")
    return TEXTS[language].activity(
        stage=progress.stage.value, calls=progress.calls, proposals=progress.proposals
    )


def _kept_no_more(ended: AutoUpdateEnded, audience: Audience) -> str:
    say = TEXTS[audience.language]
    if not ended.news:
        return say.no_auto_update()
    name = audience.render_item_link(ended.item)
    return say.auto_update_ended(name=name, lost=ended.lost or "", edited=ended.edited)


def _no_bibliography(message: NoBibliography, audience: Audience) -> str:
    return bibliography.TEXTS[audience.language].outcome(outcome=message.outcome.value, draft="")


def why_failed(fault: CrewFault) -> Markdown:
    """For the terminal: the cause, and what to do about it."""
    return TEXTS[Language.ENGLISH].why_failed(fault=fault.value)


def _failed(message: DraftFailed, audience: Audience) -> str:
    say = TEXTS[audience.language]
    why = (
        say.why_failed(fault=message.fault.value) if message.fault is not None else message.trouble
    )
    return say.failed(draft=message.draft, why=why, purpose=message.purpose.value)


def _origin(item: IssueId, purpose: DraftPurpose, audience: Audience) -> Iterator[str]:
    section = SECTIONS[purpose].of(audience.state).get(item)
    say = TEXTS[audience.language]
    if section is not None and all(map(audience.can_name_repo, section.names)):
        audience.named.update(section.names)
        asked = section.asked
        approved = section.approved if section.by_hand else None
        yield say.section_origin(
            purpose=purpose.value,
            draft=section.draft,
            asked=asked.login if asked else "",
            asked_right=asked.right.name.lower() if asked else "",
            author=section.engine.value if section.engine else "",
            approved=approved.login if approved else "",
            approved_right=approved.right.name.lower() if approved else "",
            auto=section.auto.login if section.auto else "",
        )


def reasons(item: IssueId, audience: Audience) -> Iterator[str]:
    """Where its sections come from, and which drafts await approval."""
    say = TEXTS[audience.language]
    for purpose in SECTIONS:
        yield from _origin(item, purpose, audience)
    for name, draft in _by_time(audience):
        if draft.item == item and draft.is_update:
            yield say.update_origin(draft=name, progress=_progress(draft, audience))
        elif draft.item == item and draft.unasked:
            yield say.closed_origin(
                draft=name, by=draft.by.login, progress=_progress(draft, audience)
            )
        elif draft.item == item:
            yield say.draft_origin(
                draft=name,
                login=draft.by.login,
                right=draft.by.right.name.lower(),
                progress=_progress(draft, audience),
            )


WORDINGS = (
    MessageRenderer(DraftingConfirmed, _drafting),
    MessageRenderer(DraftProposed, _proposed),
    MessageRenderer(DraftFailed, _failed),
    MessageRenderer(DraftSettled, _settled),
    MessageRenderer(
        NoFindings,
        lambda message, audience: TEXTS[audience.language].no_findings(count=message.unheard),
    ),
    MessageRenderer(
        AutoUpdateRefused,
        lambda message, audience: TEXTS[audience.language].never_updated(
            purpose=message.purpose.value
        ),
    ),
    MessageRenderer(NoBibliography, _no_bibliography),
    MessageRenderer(DraftsShown, _drafts),
    MessageRenderer(AutoUpdateEnded, _kept_no_more),
    MessageRenderer(
        SectionRemoved,
        lambda message, audience: TEXTS[audience.language].section_removed(
            name=audience.render_item_link(message.item), purpose=message.purpose.value
        ),
    ),
)

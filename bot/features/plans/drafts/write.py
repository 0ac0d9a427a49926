"""Defines the write of a section in an issue's body: its text, and what the receipt says about it.

The whole section is removed when one of the repositories that it names may not be named there any more.
"""

from copy import replace

from bot.features.plans.drafts.body_edits import find_earliest_body_write_time
from bot.features.plans.drafts.details import SECTION_ASPECTS, SectionEnd, SectionEnded
from bot.features.plans.drafts.purposes import get_purpose_definition
from bot.features.plans.drafts.section import SectionWriteInput, settle_section, write_section
from bot.features.plans.drafts.table import SECTION_TABLES, ApprovedSection
from bot.features.plans.drafts.texts import TEXTS
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.record.action import RefreshItemAspect
from bot.record.draft import DraftPurpose
from bot.record.log_text import LogFormatter
from bot.record.payload import Done
from bot.state.maintained_aspects import MaintainedAspect
from bot.state.model import State
from bot.text.section import hash_section_content


def _get_approved_section(action: RefreshItemAspect, state: State) -> ApprovedSection | None:
    return SECTION_TABLES[DraftPurpose(action.aspect)].of(state).get(action.item)


def render_section_text(action: RefreshItemAspect, audience: Audience) -> str | None:
    """Return the text that the section should have, or None if there should be none or its words are erased."""
    section = _get_approved_section(action, audience.state)
    if section is None or not all(map(audience.can_name_repo, section.names)):
        return None
    audience.named.update(section.names)
    return audience.words(section.body)


def attach_section_text(task: WriteTask, action: RefreshItemAspect, audience: Audience) -> WriteTask:
    """Return ``task`` with the section's text, and with a plan that says what ecos wrote there last.

    A person's approval allows overwriting an edited section only until the approved text has been written.
    """
    text = render_section_text(action, audience)
    section = _get_approved_section(action, audience.state)
    last_write = audience.state.written_aspects.get((action.item, action.aspect))
    last_digest = last_write.text if last_write else None
    is_approved = section is not None and section.by_hand and text is not None
    by_hand = is_approved and text is not None and last_digest != hash_section_content(text)
    was_notice_posted = last_write is not None and SectionEnded(SectionEnd.UNPLACED) in last_write.details
    notice = None if was_notice_posted else str(TEXTS[audience.language].unplaced(purpose=action.aspect))
    return replace(task, text=text, write_input=SectionWriteInput(last_digest, by_hand, notice))


def _does_section_exist(done: Done) -> bool | None:
    """Return whether the section exists on GitHub after the receipt ``done``.

    None means that it is as before, because a person edited the section or it did not fit.
    """
    if done.text is not None:
        return True
    return False if SectionEnded(SectionEnd.GONE) in done.details else None


def _describe_section_write(action: RefreshItemAspect, log: LogFormatter) -> str:
    section = get_purpose_definition(DraftPurpose(action.aspect)).undo_name
    return f"update the {section} of {log.format_item(action.item)}"


MAINTAINED_ASPECTS = tuple(
    MaintainedAspect(SECTION_ASPECTS[purpose], _does_section_exist, body=SECTION_TABLES[purpose])
    for purpose in SECTION_TABLES
)

_SECTION_WRITE = WriteKind(
    action=RefreshItemAspect,
    target=make_item_target("body"),
    priority=WritePriority.ANSWER,
    late_write_harm=LateWriteHarm.STALE,
    perform=write_section,
    settle=settle_section,
    describe=_describe_section_write,
    earliest_time=find_earliest_body_write_time,
    render=attach_section_text,
    render_preview=lambda action, audience: render_section_text(action, audience) or "(no section)",
)
WRITES = tuple(replace(_SECTION_WRITE, aspect=aspect) for aspect in SECTION_ASPECTS.values())
"""One kind of write for each section. All have the same target, so an issue's sections are written one at a time."""

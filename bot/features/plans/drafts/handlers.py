"""Handles the commands about drafts: it checks who may ask, which drafts are open, and which are out of date. Pure.

A draft depends on its text and on the items that it cites. When these change, it cannot be approved any more.
"""

from collections.abc import Iterator, Sequence
from hashlib import sha256

from bot.basics.record import replace
from bot.basics.vocabulary import FOREVER, OPERATOR, DraftId, Instant, IssueId, Permission
from bot.commands.arguments import ArgumentSlot
from bot.commands.command import CommandText
from bot.commands.times import find_start_of_day
from bot.features.plans.drafts import needs, new_links, stamps
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.commands import Approve, Docs, Drafts, Reject, Research
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT, DraftCommentSeen, QuotationErased
from bot.features.plans.drafts.facts import (
    AutoUpdateStarted,
    AutoUpdateStopped,
    DraftAsked,
    DraftEnded,
    DraftEndReason,
    JudgingAllowed,
)
from bot.features.plans.drafts.messages import (
    AgentNeedsTerminal,
    AutoUpdateConfirmed,
    AutoUpdateEnded,
    AutoUpdateRefused,
    DraftingConfirmed,
    DraftSettled,
    DraftsShown,
    NoSessionNotes,
    TogetherNeedsSplit,
)
from bot.features.plans.drafts.purposes import get_purpose_definition
from bot.features.plans.drafts.table import (
    OPEN_DRAFTS,
    SECTION_TABLES,
    find_successor,
    is_section_edited_by_person,
    list_open_drafts,
)
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    get_speaker_right,
    resolve_command_item,
)
from bot.orchestrator.inputs.quoted_input import TERMINAL_LINE_ID
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import RefreshItemAspect
from bot.record.draft import DRAFT_EXPIRY, DraftPurpose, RepeatPeriod
from bot.record.fact import Fact
from bot.record.link import Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.message import LateCommandSkipped, Message, MistakeKind, MistakeNoted
from bot.record.observed import LateCommandSkipReason
from bot.record.text import Span
from bot.state.feature_tables.consent import find_request_wait
from bot.state.feature_tables.plans import GapsChanged, PassagesAnswered, list_gaps
from bot.state.feature_tables.sessions import list_item_sessions
from bot.state.model import State

AUTO_UPDATE_PERMISSION = Permission.MAINTAIN
"""The permission that is needed to start or stop the automatic updates of a section."""
APPROVAL_PERMISSION = Permission.WRITE
"""The permission that is needed to approve or reject a draft. The same people may edit the issue's body on GitHub."""
MAX_REPLACED_DRAFTS = 10
"""How many of the drafts that it has replaced a draft remembers."""
_COMMAND_NAME_BY_PURPOSE = {DraftPurpose.BIBLIOGRAPHY: "research", DraftPurpose.SPLIT: "split"}


def make_draft_id(cause: str, item: IssueId) -> DraftId:
    """Derive the id of the draft that ``cause`` requests for ``item``.

    The id reveals nothing, since causes cannot be guessed.
    """
    return DraftId(sha256(f"{cause}/{item.repo}/{item.number}".encode()).hexdigest()[:8])


def _handle_research(command: Research, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Handle `/ecos research` by requesting a draft of a bibliography."""
    domain = locate_feedback(command.domain, speaker)
    return handle_docs(Docs(DraftPurpose.BIBLIOGRAPHY, command.issue), speaker, situation, domain=domain)


def locate_feedback(feedback: CommandText | None, speaker: Speaker) -> Span | str:
    """Return the span of a command's free text in its comment, or the text itself if it is from no comment.

    A span is stored instead of the words, so that they are erased with the comment.
    """
    if feedback is None:
        return speaker.remark or ""
    is_stored = speaker.origin and speaker.text != TERMINAL_LINE_ID
    return Span(speaker.text, feedback.start, feedback.end) if is_stored else feedback.words


def handle_docs(
    command: Docs,
    speaker: Speaker,
    situation: Situation,
    domain: Span | str = "",
    *,
    feedback: Span | str = "",
    repositories: tuple[Span | str, ...] = (),
    is_plan: bool = True,
    script: str = "",
    copy: Span | str = "",
    looks_first: bool = False,
    every: RepeatPeriod | None = None,
) -> CommandAnswer:
    """Handle `/ecos docs`: request a draft, stop the updates of a section, or turn the ticking of boxes on or off."""
    item = resolve_command_item(command.issue, ArgumentSlot.ISSUE, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    if command.agent and speaker.provenance.by != OPERATOR:
        return CommandAnswer(AgentNeedsTerminal(command.purpose))
    is_lasting = command.auto or command.stop or command.tick
    definition = get_purpose_definition(DraftPurpose.LINES if command.tick else command.purpose)
    switch_ticking = definition.switch_ticking if command.tick or command.stop else None
    if is_lasting and not (switch_ticking or definition.allows_auto_update):
        return CommandAnswer(AutoUpdateRefused(command.purpose))
    needed_permission = AUTO_UPDATE_PERMISSION if is_lasting else Permission.TRIAGE
    right = get_speaker_right(item.repo, speaker, situation)
    if not right.is_at_least(needed_permission):
        permission_name = needed_permission.name.lower()
        command_name = _COMMAND_NAME_BY_PURPOSE.get(command.purpose, "docs")
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, command_name, permission_name))
    by = Provenance(speaker.provenance.by, speaker.provenance.login, right)
    if switch_ticking:
        return switch_ticking(item, None if command.stop else by, situation.known)
    if command.stop:
        section = SECTION_TABLES[command.purpose].of(situation.known).get(item)
        had_auto_update = section is not None and section.auto is not None
        facts = (AutoUpdateStopped(item, command.purpose, by),) if had_auto_update else ()
        return CommandAnswer(AutoUpdateEnded(item, news=had_auto_update), facts)
    if definition.shows_session_notes and not list_item_sessions(item, situation.known):
        return CommandAnswer(NoSessionNotes())
    open_ids = [*list_open_drafts(item, situation.known, command.purpose)]
    if speaker.was_answered:
        return _end_superseded_drafts(open_ids, speaker, situation)
    if command.auto and _can_update_approved_section(item, situation.known):
        # Writing the section again shows whether a person has edited it since the approval.
        return CommandAnswer(
            AutoUpdateConfirmed(item),
            (AutoUpdateStarted(item, by), JudgingAllowed(item, by)),
            actions=(RefreshItemAspect(item, LINK_THEORY_ASPECT),),
        )
    drafts = OPEN_DRAFTS.of(situation.known)
    unwritten_ids = [name for name in open_ids if drafts[name].body is None and not drafts[name].is_master_issue_update]
    # One that waits for somebody to allow it may wait for ever, so it is replaced.
    if unwritten_ids and not find_request_wait(item, situation.known):
        return CommandAnswer(MistakeNoted(MistakeKind.DRAFT_UNDERWAY, command="docs"))
    new_id = make_draft_id(situation.cause, item)
    if new_id in OPEN_DRAFTS.of(situation.known):  # the same text asked for another purpose
        new_id = make_draft_id(f"{situation.cause}/{command.purpose}", item)
    request = DraftAsked(
        draft=new_id,
        item=item,
        purpose=command.purpose,
        provenance=by,
        at=speaker.at,
        auto=command.auto,
        since=find_start_of_day(command.since, speaker.at) if command.since else Instant(0),
        domain=domain,
        wish=feedback,
        agent=command.agent,
        repositories=repositories,
        is_plan=is_plan,
        script=script,
        copy=copy,
        looks_first=looks_first,
        every=every,
    )
    written_ids = [open_id for open_id in open_ids if open_id not in unwritten_ids]
    facts_of_request = _replace_open_drafts(request, written_ids, unwritten_ids, situation)
    is_same_thread = speaker.origin is not None and speaker.origin.item == item
    message = None if is_same_thread else DraftingConfirmed(item, new_id, command.auto)
    permissions = (JudgingAllowed(item, by),) if command.auto else ()
    return CommandAnswer(message, (*facts_of_request, *permissions))


def _replace_open_drafts(
    request: DraftAsked, written_ids: Sequence[DraftId], unwritten_ids: Sequence[DraftId], situation: Situation
) -> tuple[Fact, ...]:
    """Return the facts that end the item's open drafts, and then ``request``. With feedback, it revises the newest."""
    drafts = OPEN_DRAFTS.of(situation.known)
    replaced_ids = [old_id for open_id in written_ids for old_id in (*drafts[open_id].replaces, open_id)]
    request = replace(request, replaces=tuple(replaced_ids[-MAX_REPLACED_DRAFTS:]))
    # Open bibliographies stay until the new one is known to differ.
    ending_ids = [] if request.purpose is DraftPurpose.BIBLIOGRAPHY else [*written_ids]
    if request.wish and ending_ids:
        newest = drafts[ending_ids[-1]]
        request = replace(
            request, agent=request.agent or newest.agent, repositories=request.repositories or newest.repositories
        )
        if not is_draft_stale(ending_ids[-1], situation):
            request = replace(request, revises=ending_ids.pop())
    ended = (
        DraftEnded(open_id, DraftEndReason.REPLACED, request.provenance) for open_id in (*ending_ids, *unwritten_ids)
    )
    return (*ended, request)


def _can_update_approved_section(item: IssueId, state: State) -> bool:
    """Return whether ``item`` has an approved comparison that nobody has edited, or has asked to replace."""
    purpose = DraftPurpose.LINK_THEORY
    drafts = OPEN_DRAFTS.of(state)
    return (
        item in SECTION_TABLES[purpose].of(state)
        and not is_section_edited_by_person(item, purpose, state)
        and all(drafts[name].anew for name in list_open_drafts(item, state, purpose))
    )


def _end_superseded_drafts(draft_ids: Sequence[DraftId], speaker: Speaker, situation: Situation) -> CommandAnswer:
    """End those of ``draft_ids`` that are not newer than a command which has been answered already.

    Such a command makes no draft and approves none. It only ends the drafts from before it.
    """
    drafts = OPEN_DRAFTS.of(situation.known)
    older_ids = (draft_id for draft_id in draft_ids if not speaker.is_late_and_written_before(drafts[draft_id].at))
    ended = (DraftEnded(draft_id, DraftEndReason.REPLACED, speaker.provenance) for draft_id in older_ids)
    return CommandAnswer(None, tuple(ended))


def _handle_approve(command: Approve, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Handle `/ecos approve`: approve the draft that is meant, or say why it cannot be approved."""
    draft_id = _resolve_target_draft(command.draft, speaker, situation.known)
    if isinstance(draft_id, Message):
        return CommandAnswer(None if speaker.has_run else draft_id)
    if speaker.was_answered:
        return _end_superseded_drafts([draft_id], speaker, situation)
    draft = OPEN_DRAFTS.of(situation.known)[draft_id]
    if speaker.late and speaker.at > max(draft.at, draft.shown_at) + DRAFT_EXPIRY:
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.EXPIRED, "approve"))
    if speaker.shown not in (None, draft.body):
        return CommandAnswer(MistakeNoted(MistakeKind.DRAFT_EDITED_SINCE, suggestion=draft_id))
    is_split = draft.purpose is DraftPurpose.SPLIT
    if command.together is not None and not is_split:
        return CommandAnswer(TogetherNeedsSplit())
    outcome = decide_approval(
        draft_id,
        speaker.provenance,
        speaker.at,
        situation,
        names_version=speaker.shown is not None,
        together=command.together,
    )
    if isinstance(outcome, Message):
        return CommandAnswer(outcome)
    facts, ending = outcome
    if is_split and ending is None and speaker.text != TERMINAL_LINE_ID:
        return CommandAnswer(None, facts)  # The list of the filed issues follows in this thread.
    if ending is DraftEndReason.STALE:
        return CommandAnswer(describe_outdated_draft(draft_id, situation.known), facts)
    link_count = 0 if is_split else sum(isinstance(fact, LinkAddedByCommand) for fact in facts)
    return CommandAnswer(DraftSettled(draft.item, draft_id, None, draft.purpose, link_count=link_count), facts)


def _handle_reject(command: Reject, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Handle `/ecos reject`: end the draft that is meant, unless it was requested after the command was written."""
    draft_id = _resolve_target_draft(command.draft, speaker, situation.known)
    if isinstance(draft_id, Message):
        return CommandAnswer(draft_id)
    draft = OPEN_DRAFTS.of(situation.known)[draft_id]
    if speaker.is_late_and_written_before(draft.at):
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.OVERRULED, "reject"))
    facts = (DraftEnded(draft_id, DraftEndReason.REJECTED, speaker.provenance),)
    return CommandAnswer(DraftSettled(draft.item, draft_id, DraftEndReason.REJECTED, draft.purpose), facts)


def _handle_list_drafts(command: Drafts, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Handle `/ecos drafts`: list the drafts of this thread, or all drafts on the terminal."""
    return CommandAnswer(DraftsShown(speaker.origin.item if speaker.origin else None))


def decide_approval(
    draft_id: DraftId,
    by: Provenance,
    at: Instant,
    situation: Situation,
    *,
    names_version: bool = False,
    together: bool | None = None,
) -> tuple[tuple[Fact, ...], DraftEndReason | None] | Message:
    """Decide what happens when ``by`` approves a draft at the time ``at``.

    If the draft is approved, return the facts and None. If it ends as out of date, return the facts and
    ``DraftEndReason.STALE``. If it stays open, return a message that says why.
    """
    draft = OPEN_DRAFTS.of(situation.known)[draft_id]
    assert draft.body is not None, "only what is drafted is judged"
    if is_draft_stale(draft_id, situation):
        return (DraftEnded(draft_id, DraftEndReason.STALE, by),), DraftEndReason.STALE
    drafts = situation.observed.details.get_all(DraftCommentSeen)
    seen = next((proposal for proposal in drafts if proposal.draft == draft_id), DraftCommentSeen(draft_id))
    mistake = _check_comment_showed_draft(seen, at, situation, names_version=names_version)
    if mistake is not None:
        return mistake
    approved = DraftApproved(draft_id, seen.trimmed or draft.body, by, at, together, seen.engine)
    effect = get_purpose_definition(draft.purpose).effect
    if effect is None:
        links = new_links.build_link_facts(approved, seen.listed_items, situation.known)
        return (approved, *links, *_list_passage_facts(draft.item, seen, situation.known)), None
    effect_result = effect.approve(approved, situation)
    return effect_result if isinstance(effect_result, Message) else ((approved, *effect_result), None)


def _list_passage_facts(plan: IssueId, seen: DraftCommentSeen, state: State) -> Iterator[Fact]:
    """Yield the facts that give ``plan`` the gaps of an approved comparison, and the work of its passages."""
    if seen.gaps is not None and seen.gaps != list_gaps(plan, state):
        yield GapsChanged(plan, state.items[plan].body, seen.gaps)
    if seen.answers:
        yield PassagesAnswered(plan, seen.answers)


def _check_comment_showed_draft(
    seen: DraftCommentSeen, approved_at: Instant, situation: Situation, *, names_version: bool
) -> MistakeNoted | None:
    """Return the mistake that makes an approval invalid, or None if it is valid.

    An approval applies only to what the draft showed at ``approved_at``. GitHub's times are whole seconds,
    so within one second the order of an edit and an approval is unknown. An approval that names the current
    version needs no clock, but only a draft that is posted.
    """
    draft_id = seen.draft
    if seen.text is None or seen.text != OPEN_DRAFTS.of(situation.known)[draft_id].body:
        return MistakeNoted(seen.flaw or MistakeKind.DRAFT_NOT_SHOWN, suggestion=draft_id)
    if names_version:
        is_too_early = seen.since == FOREVER
    else:
        is_too_early = approved_at < seen.since or (seen.edited and approved_at == seen.since)
    if is_too_early:
        return MistakeNoted(MistakeKind.DRAFT_EDITED_SINCE, suggestion=draft_id)
    return None if seen.flaw is None else MistakeNoted(seen.flaw, suggestion=draft_id)


def is_draft_stale(draft_id: DraftId, situation: Situation) -> bool:
    """Return whether an open draft is out of date, by the test of its purpose or because something it quotes
    is gone.
    """
    draft = OPEN_DRAFTS.of(situation.known)[draft_id]
    is_quotation_erased = QuotationErased(draft_id) in situation.observed.details
    return is_quotation_erased or get_purpose_definition(draft.purpose).is_stale(draft, situation.known)


def describe_outdated_draft(draft_id: DraftId, state: State) -> DraftSettled:
    """Return the message that an open draft is out of date, with the items that have made it so."""
    draft = OPEN_DRAFTS.of(state)[draft_id]
    changed = stamps.list_changed_items(draft.cites, draft.item, state)
    linked = stamps.list_unconsidered_work(draft, state)
    return DraftSettled(draft.item, draft_id, DraftEndReason.STALE, draft.purpose, changed=changed, linked=linked)


def _resolve_target_draft(draft_id: DraftId | None, speaker: Speaker, state: State) -> DraftId | Message:
    """Return the draft that a command names, or else the newest one in its thread.

    Return a message if there is not exactly one such draft, or if it is still being written.
    """
    thread = speaker.origin.item if speaker.origin else None
    candidates = needs.list_candidate_drafts(draft_id, thread, state)
    if draft_id and not candidates and (successor_id := find_successor(draft_id, state)):
        successor = OPEN_DRAFTS.of(state)[successor_id]
        if thread in (None, successor.item):
            return DraftSettled(
                successor.item, draft_id, DraftEndReason.REPLACED, successor.purpose, successor=successor_id
            )
    if len(candidates) != 1:
        example = candidates[0] if candidates else None
        return MistakeNoted(MistakeKind.NO_SUCH_DRAFT, command="drafts", suggestion=example)
    if OPEN_DRAFTS.of(state)[candidates[0]].body is None:
        return MistakeNoted(MistakeKind.DRAFT_UNDERWAY)
    return candidates[0]


def _describe_docs_subject(command: Docs) -> CommandSubject:
    """Say what a `/ecos docs` command refers to, so that ecos can tell whether it still applies when it is read late.

    A draft awaits approval anyway. So a later command can overrule only the options whose effect goes on by
    itself.
    """
    if not (command.auto or command.tick or command.stop):
        return CommandSubject()
    return CommandSubject((command.issue,), matter=f"docs {command.purpose.value}", undoes=command.stop)


def _describe_approval_subject(command: Approve) -> CommandSubject:
    """Say that an approval which is read late does not run if the item was closed or edited, or the draft
    rejected, since.
    """

    def is_rejection(later: object) -> bool:
        if not isinstance(later, Reject):
            return False
        return command.draft is None or later.draft in (None, command.draft)

    return CommandSubject(
        (None,),
        (LateCommandSkipReason.CLOSED, LateCommandSkipReason.EDITED),
        revoked_by=is_rejection,
        report_phrase="`/ecos undo split`",
    )


COMMAND_HANDLERS = (
    CommandHandler(
        Docs, handle_docs, elsewhere=needs.list_other_target_repos, in_sequence=True, subject=_describe_docs_subject
    ),
    CommandHandler(Research, _handle_research, elsewhere=needs.list_other_target_repos, in_sequence=True),
    CommandHandler(Approve, _handle_approve, reads=needs.list_keys_for_approval, subject=_describe_approval_subject),
    CommandHandler(Reject, _handle_reject, reads=needs.list_keys_for_approval),
    CommandHandler(Drafts, _handle_list_drafts, reads=needs.list_keys_for_drafts_command),
)

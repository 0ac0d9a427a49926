"""Answers the commands of a comment, a new body, a dashboard form or the terminal.

Each command is answered once, and all commands of one text are answered in a single reply.
"""

from collections.abc import Iterator, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR, OPERATOR_LOGIN, Permission, TextId
from bot.commands import command as syntax
from bot.commands.catalogue import get_command_spec
from bot.commands.command_spec import CommandGroup
from bot.commands.parser import ParsedLine, parse_terminal_line
from bot.orchestrator.inputs import correction, name_lookup, reply_limit
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker, build_submitter_provenance
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.orchestrator.inputs.quoted_input import TERMINAL_LINE_ID, build_mistake_message
from bot.orchestrator.inputs.situation import Situation, TextUpdate
from bot.orchestrator.inputs.text_limits import list_truncation_notices
from bot.orchestrator.rules import late_command
from bot.orchestrator.rules.command_table import execute_command, is_sequence_dependent
from bot.record.action import Action, Reaction, Reply
from bot.record.fact import CommandsHandled, Fact, ReplyWithheld, TerminalCommandAnswered
from bot.record.inbound import (
    CommentDeleted,
    DashboardCommandSubmitted,
    Inbound,
    RepositorySnapshot,
    TerminalCommandSubmitted,
)
from bot.record.link import Origin, Provenance
from bot.record.message import LateCommandSkipped, Message, MistakeKind, MistakeNoted
from bot.record.observed import CommandsReadLate, LateCommandSkipReason
from bot.record.text import Span
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.standing_back import is_standing_back

_EDITED_UNREAD = MistakeNoted(MistakeKind.EDITED_UNREAD)


def handle_commands(inbound: Inbound, situation: Situation) -> Decision:
    """Carry out and answer the commands of each new text, or the command from the terminal or the dashboard."""
    if isinstance(inbound, TerminalCommandSubmitted):
        return _handle_terminal_command(inbound, situation)
    if isinstance(inbound, DashboardCommandSubmitted):
        return _handle_dashboard_command(inbound, situation)
    if isinstance(inbound, CommentDeleted):
        return _record_corrections(Origin(inbound.item.id, inbound.comment), (), situation)
    source = get_inbound_source(inbound)
    decision = EMPTY_DECISION
    for update in situation.heard:
        if update.parsed.placed and source is not None and source.repository is not None:
            where = situation.known.repositories[source.repository.id].snapshot
            decision += _handle_text_commands(update, where, situation)
        elif update.incoming.edited and not update.incoming.is_by_mute_bot:
            origin = update.incoming.origin
            current_mistakes = correction.list_current_mistakes(update, (), situation.known)
            decision += _record_corrections(origin, current_mistakes, situation)
            decision += Decision(
                (), tuple(correction.remove_outdated_reaction(origin, current_mistakes, situation.known))
            )
    return decision


def _record_corrections(origin: Origin, current_mistakes: tuple[str, ...], situation: Situation) -> Decision:
    """Record that an edit or deletion left fewer mistaken commands, and added none."""
    has_fewer_mistakes = correction.get_recorded_mistakes(origin, situation.known) != {*current_mistakes}
    return Decision((CommandsHandled(origin, (), current_mistakes),)) if has_fewer_mistakes else EMPTY_DECISION


def _handle_text_commands(update: TextUpdate, repository: RepositorySnapshot, situation: Situation) -> Decision:
    """Carry out the commands of one text, and answer with the reaction 👀, one reply, and the reaction 🚀 or 😕."""
    origin = update.incoming.origin
    text = update.incoming.text
    commands = update.parsed.placed
    is_first_version = update.is_known and not update.incoming.edited
    if not (update.stands or is_first_version):
        # A mistake in a text that was edited since needs no answer.
        commands = tuple(placed for placed in commands if not isinstance(placed.command, syntax.CommandMistake))
    if text is None or not commands:
        return EMPTY_DECISION
    speaker = _make_speaker(update, text, repository, situation)
    digests = tuple(correction.compute_command_digest(origin, placed.key) for placed in commands)
    answers = [*_answer_commands(commands, digests, speaker, situation)]
    is_thread_muted = get_silence_end(origin.item, situation.known) > situation.now
    is_reply_muted = is_thread_muted and not any(answered.in_silence for answered in answers)
    may_reply = not is_reply_muted and reply_limit.has_room_for_reply(origin.item, situation)
    failed_digests = tuple(
        digest
        for digest, placed, answered in zip(digests, commands, answers, strict=True)
        if _has_failed(answered) or not (may_reply or _has_effect(placed))
    )
    current_mistakes = correction.list_current_mistakes(update, failed_digests, situation.known)
    is_first = not update.incoming.edited or update.incoming.listed
    facts: list[Fact] = [CommandsHandled(origin, tuple(sorted(digests)), current_mistakes, is_first)]
    facts += [fact for answered in answers for fact in answered.facts]
    if situation.observed.app.as_user and not speaker.provenance.right.is_at_least(Permission.TRIAGE):
        return Decision(tuple(facts))  # outsiders cannot make the user's account write
    if speaker.was_answered:
        return Decision(tuple(facts), _search_for_posted_reply(origin, answers, failed_digests))
    removed_reactions = (
        correction.remove_outdated_reaction(origin, current_mistakes, situation.known) if update.incoming.edited else ()
    )
    has_failed = bool(current_mistakes) and not speaker.has_run  # A reply from before a restore still holds.
    reaction_actions = (
        *removed_reactions,
        *correction.add_reaction(origin, Reaction.CONFUSED if has_failed else Reaction.ROCKET),
    )
    writes = [action for answered in answers for action in answered.actions]
    if is_reply_muted:  # a reaction notifies nobody
        facts.append(ReplyWithheld(origin.item, muted=True))
        return Decision(tuple(facts), (*writes, *reaction_actions))
    actions: list[Action] = [*correction.add_reaction(origin, Reaction.EYES)]
    truncation_notices = list_truncation_notices(update, repository, situation)
    messages = _collect_messages(answers) + truncation_notices
    if messages and may_reply:
        # edits of a body run no commands, so its mistakes are not corrected there
        only_explains_mistakes = not truncation_notices and origin.comment and all(map(_has_failed, answers))
        mistaken = failed_digests if only_explains_mistakes else ()
        counted = _list_exempt_from_failure(digests, answers)
        actions.append(Reply(origin.item, messages, mistaken, folds=True, counted=counted))
    elif messages:
        facts.append(ReplyWithheld(origin.item))
        actions += reply_limit.build_limit_notice(origin.item, situation)
    return Decision(tuple(facts), (*actions, *writes, *reaction_actions))


def _list_exempt_from_failure(digests: Sequence[str], answers: Sequence[CommandAnswer]) -> tuple[str, ...]:
    """Return the digests of the commands that the 😕 reaction is not meant for, or nothing if no command failed."""
    if not any(map(_has_failed, answers)):
        return ()
    return tuple(
        digest
        for digest, answered in zip(digests, answers, strict=True)
        if answered.is_for_other_ledgers or not _has_failed(answered)
    )


def _make_speaker(update: TextUpdate, text: TextId, repository: RepositorySnapshot, situation: Situation) -> Speaker:
    writer = update.incoming.by
    origin = update.incoming.origin
    provenance = Provenance(writer.id, writer.login, situation.get_permission(writer.id, repository.id))
    late_texts = situation.observed.details.get_all(CommandsReadLate)
    late = next((late_text for late_text in late_texts if late_text.origin == origin), None)
    given_at = update.incoming.written_at if late else update.incoming.at
    return Speaker(provenance, given_at, text, origin, repository, late=late)


def _search_for_posted_reply(
    origin: Origin, answers: Sequence[CommandAnswer], failed_digests: tuple[str, ...]
) -> tuple[Action, ...]:
    """Return the actions that look for the reply which is on GitHub already, since ecos may have to withdraw it later.

    The reply's marker depends on its position among the actions, so the 👀 reaction comes first again.
    """
    messages = _collect_messages(answers)
    mistaken = failed_digests if origin.comment and all(map(_has_failed, answers)) else ()
    reply = Reply(origin.item, messages, mistaken, was_posted=True)
    return (*correction.add_reaction(origin, Reaction.EYES), reply) if messages else ()


def _has_failed(answered: CommandAnswer) -> bool:
    return answered.failed or (answered.message is not None and answered.message.failed)


def _has_effect(placed: ParsedLine) -> bool:
    """Return whether the command changes something, so that a reaction is enough of an answer."""
    if isinstance(placed.command, syntax.CommandMistake):
        return False
    row = get_command_spec(placed.command)
    return row.acting and not row.only_asks(placed.command)


def _handle_terminal_command(inbound: TerminalCommandSubmitted, situation: Situation) -> Decision:
    speaker = Speaker(Provenance(OPERATOR, OPERATOR_LOGIN, Permission.ADMIN), situation.now, TERMINAL_LINE_ID)
    return _answer_submitted_line(inbound.words, speaker, situation)


def _handle_dashboard_command(inbound: DashboardCommandSubmitted, situation: Situation) -> Decision:
    """Carry out a command from the dashboard. The dashboard shows the answer, so the thread gets no reply."""
    item = inbound.item
    state = situation.known
    if item not in state.items:
        return Decision((TerminalCommandAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    provenance = build_submitter_provenance(inbound.by, item.repo, situation)
    where = state.repositories[item.repo].snapshot
    speaker = Speaker(
        provenance=provenance,
        at=situation.now,
        text=TERMINAL_LINE_ID,
        origin=Origin(item),
        repository=where,
        shown=inbound.shown,
        remark=inbound.remark,
    )
    return _answer_submitted_line(inbound.words, speaker, situation)


def _answer_submitted_line(words: Sequence[str], speaker: Speaker, situation: Situation) -> Decision:
    """Carry out a line from the terminal or the dashboard, and record its answer."""
    grammar = name_lookup.get_thread_grammar(situation.known, situation.observed.app, None)
    answers = [_check_and_run_command(command, speaker, situation) for command in parse_terminal_line(words, grammar)]
    facts = (fact for answered in answers for fact in answered.facts)
    return Decision((*facts, TerminalCommandAnswered(_collect_messages(answers))))


def _answer_commands(
    commands: Sequence[ParsedLine], digests: Sequence[str], writer: Speaker, situation: Situation
) -> Iterator[CommandAnswer]:
    """Yield the answer to each of ``commands``. An ``in_order`` command sees the effects of earlier such commands."""
    updated_situation = situation
    for placed, digest in zip(commands, digests, strict=True):
        speaker = late_command.apply_earlier_outcome(placed.command, digest, writer)
        if placed.remark and (words := placed.remark.words) and writer.origin and writer.origin.comment:
            speaker = replace(speaker, remark=Span(writer.text, words.start, words.end))
        if is_sequence_dependent(placed.command):
            answered = _check_and_run_command(placed.command, speaker, updated_situation)
            yield answered
            updated_situation = updated_situation.with_facts_applied(answered.facts)
        else:
            yield _check_and_run_command(placed.command, speaker, situation)


def _check_and_run_command(
    parsed_command: syntax.Command | syntax.CommandMistake, speaker: Speaker, situation: Situation
) -> CommandAnswer:
    """Carry out a command, unless it is a mistake, is not permitted, is left to another ecos, or comes too late."""
    if isinstance(parsed_command, syntax.CommandMistake):
        is_unread = parsed_command.kind is MistakeKind.EDITED_UNREAD
        return CommandAnswer(_EDITED_UNREAD if is_unread else build_mistake_message(parsed_command, speaker.text))
    row = get_command_spec(parsed_command)
    required_right = Permission.READ if row.only_asks(parsed_command) else row.permission
    if not speaker.provenance.right.is_at_least(required_right):
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED, None, row.name, required_right.name.lower()))
    is_left_to_rival = speaker.origin is not None and is_standing_back(situation.known)
    if is_left_to_rival and row.group is CommandGroup.DRAFTS:  # A draft would be made twice.
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.STOOD_BACK, row.name))
    if (refusal := late_command.find_refusal(parsed_command, speaker, situation)) is not None:
        return CommandAnswer(refusal)
    return _run_and_record_command(parsed_command, speaker, situation)


def _run_and_record_command(parsed_command: syntax.Command, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Carry out a command. If it succeeds and another command could undo it, add the fact that it ran."""
    answered = execute_command(parsed_command, speaker, situation)
    if _has_failed(answered):
        return answered
    run_facts = late_command.record_command_ran(parsed_command, speaker, situation)
    return replace(answered, facts=(*answered.facts, *run_facts))


def _collect_messages(answers: Sequence[CommandAnswer]) -> tuple[Message, ...]:
    """Return the messages of ``answers``. A reason why commands did not run is included only once."""
    messages: list[Message] = []
    for message in filter(None, (answered.message for answered in answers)):
        is_about_text = isinstance(message, LateCommandSkipped) or message == _EDITED_UNREAD
        if not (is_about_text and message in messages):
            messages.append(message)
    return tuple(messages)

"""Answers the commands of a comment, a new body, a form or the terminal, each once and all of a text in one reply."""

from collections.abc import Iterator, Sequence

from bot.commands import command as syntax
from bot.commands.catalogue import row_of
from bot.commands.parser import Placed, parse_line
from bot.commands.row import Group
from bot.frozen import replace
from bot.orchestrator.inputs import correction, name_lookup, reply_limit
from bot.orchestrator.inputs.command_answer import OPERATOR, Answer, Speaker, submitter
from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.incoming_text import source_of
from bot.orchestrator.inputs.quoted_input import TYPED, noted
from bot.orchestrator.inputs.situation import ReadText, Situation
from bot.orchestrator.inputs.text_limits import shortfall
from bot.orchestrator.rules import late_command
from bot.orchestrator.rules.command_table import answer, in_order
from bot.record.action import Action, Reaction, Reply
from bot.record.fact import CommandsHandled, Fact, OperatorAnswered, ReplyWithheld
from bot.record.inbound import (
    CommandSubmitted,
    CommentDeleted,
    Inbound,
    OperatorSpoke,
    RepositorySnapshot,
)
from bot.record.link import Origin, Provenance
from bot.record.message import Message, MistakeKind, MistakeNoted, NotRun
from bot.record.observed import Hindrance, ReadLate
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.standing_back import is_standing_back
from bot.vocabulary import Permission, TextId

_EDITED_UNREAD = MistakeNoted(MistakeKind.EDITED_UNREAD)


def command(inbound: Inbound, situation: Situation) -> Decision:
    """Answer the commands of each new text, or the one of the terminal."""
    if isinstance(inbound, OperatorSpoke):
        return _terminal(inbound, situation)
    if isinstance(inbound, CommandSubmitted):
        return _submitted(inbound, situation)
    if isinstance(inbound, CommentDeleted):
        return _corrected(Origin(inbound.item.id, inbound.comment), (), situation)
    source = source_of(inbound)
    decision = NOTHING
    for heard in situation.heard:
        if heard.reading.placed and source is not None and source.repository is not None:
            where = situation.known.repositories[source.repository.id].snapshot
            decision += _turn(heard, where, situation)
        elif heard.incoming.edited and not heard.incoming.mute:
            origin = heard.incoming.origin
            now = correction.mistaken(heard, (), situation.known)
            decision += _corrected(origin, now, situation)
            decision += Decision((), tuple(correction.unreact(origin, now, situation.known)))
    return decision


def _corrected(origin: Origin, now: tuple[str, ...], situation: Situation) -> Decision:
    """Record that an edit or deletion left fewer mistaken commands, and added none."""
    fewer = correction.before(origin, situation.known) != {*now}
    return Decision((CommandsHandled(origin, (), now),)) if fewer else NOTHING


def _turn(heard: ReadText, repository: RepositorySnapshot, situation: Situation) -> Decision:
    """The commands of one text: 👀, one reply, and 🚀 or 😕."""
    origin = heard.incoming.origin
    text = heard.incoming.text
    new = heard.reading.placed
    is_first_version = heard.is_known and not heard.incoming.edited
    if not (heard.stands or is_first_version):
        # A mistake in a text that was edited since needs no answer.
        new = tuple(one for one in new if not isinstance(one.command, syntax.Mistake))
    if text is None or not new:
        return NOTHING
    speaker = _make_speaker(heard, text, repository, situation)
    digests = tuple(correction.digest(origin, placed.key) for placed in new)
    answers = [*_answers(new, digests, speaker, situation)]
    silent = get_silence_end(origin.item, situation.known) > situation.now
    muted = silent and not any(one.in_silence for one in answers)
    may_reply = not muted and reply_limit.has_room(origin.item, situation)
    wrong = tuple(
        digest
        for digest, placed, one in zip(digests, new, answers, strict=True)
        if _failed(one) or not (may_reply or _acts(placed))
    )
    now = correction.mistaken(heard, wrong, situation.known)
    is_first = not heard.incoming.edited or heard.incoming.listed
    facts: list[Fact] = [CommandsHandled(origin, tuple(sorted(digests)), now, is_first)]
    facts += [fact for one in answers for fact in one.facts]
    if situation.observed.app.as_user and not speaker.provenance.right.covers(Permission.TRIAGE):
        return Decision(tuple(facts))  # outsiders cannot make the user's account write
    if speaker.was_answered:
        return Decision(tuple(facts), _recall_reply(origin, answers, wrong))
    old = correction.unreact(origin, now, situation.known) if heard.incoming.edited else ()
    has_failed = bool(now) and not speaker.has_run  # A reply from before a restore still holds.
    face = (*old, *correction.react(origin, Reaction.CONFUSED if has_failed else Reaction.ROCKET))
    if muted:  # a reaction notifies nobody
        facts.append(ReplyWithheld(origin.item, muted=True))
        return Decision(tuple(facts), face)
    actions: list[Action] = [*correction.react(origin, Reaction.EYES)]
    more = shortfall(heard, repository, situation)
    messages = _messages(answers) + more
    if messages and may_reply:
        # edits of a body run no commands, so its mistakes are not corrected there
        explains = not more and origin.comment and all(map(_failed, answers))
        mistaken = wrong if explains else ()
        counted = _list_counted(digests, answers)
        actions.append(Reply(origin.item, messages, mistaken, folds=True, counted=counted))
    elif messages:
        facts.append(ReplyWithheld(origin.item))
        actions += reply_limit.notice(origin.item, situation)
    return Decision(tuple(facts), (*actions, *face))


def _list_counted(digests: Sequence[str], answers: Sequence[Answer]) -> tuple[str, ...]:
    """List the commands that 😕 is not meant for, if any command has failed."""
    if not any(map(_failed, answers)):
        return ()
    return tuple(
        digest
        for digest, answered in zip(digests, answers, strict=True)
        if answered.is_for_other_ledgers or not _failed(answered)
    )


def _make_speaker(
    heard: ReadText, text: TextId, repository: RepositorySnapshot, situation: Situation
) -> Speaker:
    by = heard.incoming.by
    origin = heard.incoming.origin
    provenance = Provenance(by.id, by.login, situation.right(by.id, repository.id))
    late_texts = situation.observed.details.get_all(ReadLate)
    late = next((late_text for late_text in late_texts if late_text.origin == origin), None)
    at = heard.incoming.written_at if late else heard.incoming.at
    return Speaker(provenance, at, text, origin, repository, late=late)


def _recall_reply(
    origin: Origin, answers: Sequence[Answer], wrong: tuple[str, ...]
) -> tuple[Action, ...]:
    """Have the reply that is on GitHub already looked for: ecos may have to withdraw it one day.

    Its marker depends on its place among the actions, so 👀 comes first again.
    """
    messages = _messages(answers)
    mistaken = wrong if origin.comment and all(map(_failed, answers)) else ()
    reply = Reply(origin.item, messages, mistaken, was_posted=True)
    return (*correction.react(origin, Reaction.EYES), reply) if messages else ()


def _failed(answered: Answer) -> bool:
    return answered.failed or (answered.message is not None and answered.message.failed)


def _acts(placed: Placed) -> bool:
    """Whether the command changes something, so that a reaction is enough of an answer."""
    if isinstance(placed.command, syntax.Mistake):
        return False
    row = row_of(placed.command)
    return row.acting and not row.only_asks(placed.command)


def _terminal(inbound: OperatorSpoke, situation: Situation) -> Decision:
    grammar = name_lookup.grammar_of(situation.known, situation.observed.app, None)
    meant = parse_line(inbound.words, grammar)
    if isinstance(meant, syntax.Mistake):
        return Decision((OperatorAnswered((noted(meant, TYPED),)),))
    speaker = Speaker(
        Provenance(OPERATOR, inbound.operator, Permission.ADMIN), situation.now, TYPED
    )
    answered = _run(meant, speaker, situation)
    return Decision((*answered.facts, OperatorAnswered(_messages((answered,)))))


def _submitted(inbound: CommandSubmitted, situation: Situation) -> Decision:
    """The dashboard shows the answer, so the thread gets no reply."""
    item = inbound.item
    state = situation.known
    if item not in state.items:
        return Decision((OperatorAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    by = submitter(inbound.by, item.repo, situation)
    where = state.repositories[item.repo].snapshot
    speaker = Speaker(
        provenance=by,
        at=situation.now,
        text=TYPED,
        origin=Origin(item),
        repository=where,
        shown=inbound.shown,
    )
    meant = parse_line(inbound.words, name_lookup.grammar_of(state, situation.observed.app, None))
    answered = _answer(meant, speaker, situation)
    return Decision((*answered.facts, OperatorAnswered(_messages((answered,)))))


def _answers(
    new: Sequence[Placed], digests: Sequence[str], writer: Speaker, situation: Situation
) -> Iterator[Answer]:
    latest = situation
    for placed, digest in zip(new, digests, strict=True):
        speaker = late_command.recall_outcome(placed.command, digest, writer)
        if in_order(placed.command):
            answered = _answer(placed.command, speaker, latest)
            yield answered
            latest = latest.after(answered.facts)
        else:
            yield _answer(placed.command, speaker, situation)


def _answer(
    meant: syntax.Command | syntax.Mistake, speaker: Speaker, situation: Situation
) -> Answer:
    if isinstance(meant, syntax.Mistake):
        is_unread = meant.kind is MistakeKind.EDITED_UNREAD
        return Answer(_EDITED_UNREAD if is_unread else noted(meant, speaker.text))
    row = row_of(meant)
    needed = Permission.READ if row.only_asks(meant) else row.permission
    if not speaker.provenance.right.covers(needed):
        return Answer(MistakeNoted(MistakeKind.NOT_PERMITTED, None, row.name, needed.name.lower()))
    is_left_to_rival = speaker.origin is not None and is_standing_back(situation.known)
    if is_left_to_rival and row.group is Group.DRAFTS:  # A draft would be made twice.
        return Answer(NotRun(Hindrance.STOOD_BACK, row.name))
    if (refusal := late_command.refuse(meant, speaker, situation)) is not None:
        return Answer(refusal)
    return _run(meant, speaker, situation)


def _run(meant: syntax.Command, speaker: Speaker, situation: Situation) -> Answer:
    answered = answer(meant, speaker, situation)
    if _failed(answered):
        return answered
    ran = late_command.record(meant, speaker, situation)
    return replace(answered, facts=(*answered.facts, *ran))


def _messages(answers: Sequence[Answer]) -> tuple[Message, ...]:
    """The same reason why commands did not run is said once."""
    messages: list[Message] = []
    for message in filter(None, (answered.message for answered in answers)):
        is_about_text = isinstance(message, NotRun) or message == _EDITED_UNREAD
        if not (is_about_text and message in messages):
            messages.append(message)
    return tuple(messages)

"""Renders the awareness feature's replies, its weekly digest, and its descriptions for `ecos why`."""

from bot.basics.vocabulary import FOREVER, Instant, IssueId
from bot.features.oversight.awareness.facts import DigestDue, DigestScheduled, RuleSilenced
from bot.features.oversight.awareness.period.thread import PreparedStatus, prepare_status, render_status_in_thread
from bot.features.oversight.awareness.ranking import format_silence_command, list_silences, render_signal
from bot.features.oversight.awareness.signal import AwarenessRuleId, BriefLine
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance, format_timestamp
from bot.orchestrator.say.wording import format_day, format_end_time, format_minute, truncate_list
from bot.record.fact import BotOnlyActivityObserved
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.repo_settings import find_master_issues
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)


@kind("silence-confirmed")
class SilenceConfirmed(Message):
    """The reply that confirms that a rule was silenced or unsilenced at ``item``."""

    item: IssueId
    rule: AwarenessRuleId
    until: Instant | None
    """The time at which the silence ends, or ``None`` if the command has ended it."""
    news: bool = True
    """False if the command was to end a silence, but there was none."""


@kind("silences-shown")
class SilencesShown(Message):
    """The reply that lists the silenced rules. The list is read from the state when the reply is written."""


@kind("digest-confirmed")
class DigestConfirmed(Message):
    """The reply that confirms that the weekly digest in ``item`` was started or stopped."""

    item: IssueId
    due: Instant | None
    """The time of the next digest, or ``None`` if the digest was stopped."""


@kind("digest-shown")
class DigestShown(Message):
    """The comment that contains the weekly digest."""

    lines: tuple[BriefLine, ...]
    since: Instant | None = None
    """The start of the period for the status of the plans, which is read from the state when the digest is written."""


def _render_silence_confirmation(message: SilenceConfirmed, audience: Audience) -> str:
    say = TEXTS[audience.language]
    name = audience.render_item_link(message.item)
    if message.until is None:
        return say.unsilenced(rule=message.rule, name=name, news=message.news)
    return say.silence_confirmed(
        rule=message.rule,
        name=name,
        master=message.item in find_master_issues(audience.state),
        until=format_end_time(message.until),
        undo=f"/ecos unsilence {message.rule} {audience.render_short_name(message.item)}",
    )


def _render_silence_list(message: SilencesShown, audience: Audience) -> str:
    say = TEXTS[audience.language]
    rows = [
        say.silence_row(
            rule=silence.rule, name=audience.render_item_link(item), until=format_end_time(silence.until), by=silence.by
        )
        for item, silence in list_silences(audience)
    ]
    return "\n".join(truncate_list(rows, audience)) or say.no_silences()


def _render_digest_confirmation(message: DigestConfirmed, audience: Audience) -> str:
    say = TEXTS[audience.language]
    name = audience.render_item_link(message.item)
    if message.due is None:
        return say.digest_stopped(name=name)
    return say.digest_confirmed(
        name=name,
        due=format_minute(message.due),
        adopted=is_adopted(message.item.repo, audience.state),
        closed=not audience.is_open(message.item),
    )


def _prepare_digest(message: DigestShown, audience: Audience) -> PreparedStatus | None:
    return None if message.since is None else prepare_status(message.since, audience)


def _render_digest(message: DigestShown, audience: Audience) -> str:
    say = TEXTS[audience.language]
    prepared = audience.prepared.get(message)
    status = "" if message.since is None else render_status_in_thread(message.since, audience, prepared)
    rows = [
        say.digest_row(
            text=Markdown(render_signal(line.signal, audience, line.more)),
            rule=line.signal.rule,
            since=format_day(line.signal.since),
        )
        for line in message.lines
    ]
    example = format_silence_command(message.lines[0].signal, audience) if message.lines else ""
    return say.digest(status=Markdown(status), rows=rows, example=example)


MESSAGE_RENDERERS = (
    MessageRenderer(SilenceConfirmed, _render_silence_confirmation),
    MessageRenderer(SilencesShown, _render_silence_list),
    MessageRenderer(DigestConfirmed, _render_digest_confirmation),
    MessageRenderer(DigestShown, _render_digest, search=_prepare_digest),
)


def _describe_rule_silenced(fact: RuleSilenced, log: LogFormatter) -> str:
    verb = "unsilenced" if fact.until is None else "silenced"
    end = f" until {format_timestamp(fact.until)}" if fact.until and fact.until != FOREVER else ""
    return f"{format_provenance(fact.provenance)} {verb} the rule {fact.rule} at {log.format_item(fact.item)}{end}"


def _describe_digest_scheduled(fact: DigestScheduled, log: LogFormatter) -> str:
    schedule = "no more digests" if fact.due is None else f"its next digest at {format_timestamp(fact.due)}"
    return f"{log.format_item(fact.item)} gets {schedule}"


LOG_DESCRIPTIONS = (
    LogDescription(
        BotOnlyActivityObserved, lambda fact, log: f"a bot's update of {log.format_item(fact.item)} is no progress"
    ),
    LogDescription(RuleSilenced, _describe_rule_silenced),
    LogDescription(DigestScheduled, _describe_digest_scheduled),
    LogDescription(DigestDue, lambda due, log: f"the weekly digest in {log.format_item(due.item)} is due"),
)

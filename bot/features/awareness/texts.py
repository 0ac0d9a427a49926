"""The replies, the digest, and the sentences of `ecos why`."""

from bot.features.awareness.facts import DigestDue, DigestPlanned, RuleSilenced
from bot.features.awareness.ranking import sentence, silenced, silencing
from bot.features.awareness.signal import Concern, Line
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import (
    LogDescription,
    LogFormatter,
    format_provenance,
    format_timestamp,
)
from bot.orchestrator.say.wording import format_day, format_end_time, format_minute, truncate_list
from bot.record.fact import IdleObserved
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.repo_settings import find_master_issues
from bot.text.templates import Markdown, Texts
from bot.vocabulary import FOREVER, Instant, IssueId

TEXTS = Texts(__file__)


@kind("silence-confirmed")
class SilenceConfirmed(Message):
    """``until`` None: the silence is ended; ``news`` is false if there was none."""

    item: IssueId
    rule: Concern
    until: Instant | None
    news: bool = True


@kind("silences-shown")
class SilencesShown(Message):
    """The list is read when the reply is written."""


@kind("digest-confirmed")
class DigestConfirmed(Message):
    item: IssueId
    due: Instant | None


@kind("digest-shown")
class DigestShown(Message):
    lines: tuple[Line, ...]


def _silence(message: SilenceConfirmed, audience: Audience) -> str:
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


def _silences(message: SilencesShown, audience: Audience) -> str:
    say = TEXTS[audience.language]
    rows = [
        say.silence_row(
            rule=one.rule,
            name=audience.render_item_link(item),
            until=format_end_time(one.until),
            by=one.by,
        )
        for item, one in silenced(audience)
    ]
    return "\n".join(truncate_list(rows, audience)) or say.no_silences()


def _confirmed(message: DigestConfirmed, audience: Audience) -> str:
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


def _digest(message: DigestShown, audience: Audience) -> str:
    say = TEXTS[audience.language]
    rows = [
        say.digest_row(
            text=Markdown(sentence(one.signal, audience, one.more)),
            rule=one.signal.rule,
            since=format_day(one.signal.since),
        )
        for one in message.lines
    ]
    return say.digest(rows=rows, example=silencing(message.lines[0].signal, audience))


WORDINGS = (
    MessageRenderer(SilenceConfirmed, _silence),
    MessageRenderer(SilencesShown, _silences),
    MessageRenderer(DigestConfirmed, _confirmed),
    MessageRenderer(DigestShown, _digest),
)


def _silenced(fact: RuleSilenced, log: LogFormatter) -> str:
    verb = "unsilenced" if fact.until is None else "silenced"
    end = f" until {format_timestamp(fact.until)}" if fact.until and fact.until != FOREVER else ""
    return f"{format_provenance(fact.provenance)} {verb} the rule {fact.rule} at {log.format_item(fact.item)}{end}"


def _planned(fact: DigestPlanned, log: LogFormatter) -> str:
    what = (
        "no more digests"
        if fact.due is None
        else f"its next digest at {format_timestamp(fact.due)}"
    )
    return f"{log.format_item(fact.item)} gets {what}"


SENTENCES = (
    LogDescription(
        IdleObserved,
        lambda one, log: f"a bot's update of {log.format_item(one.item)} is no progress",
    ),
    LogDescription(RuleSilenced, _silenced),
    LogDescription(DigestPlanned, _planned),
    LogDescription(
        DigestDue, lambda due, log: f"the weekly digest in {log.format_item(due.item)} is due"
    ),
)

"""Renders the awareness feature's replies and its weekly digest."""

from bot.basics.vocabulary import Instant, IssueId
from bot.features.oversight.awareness.period.thread import PreparedStatus, prepare_status, render_status_in_thread
from bot.features.oversight.awareness.ranking import format_silence_command, list_silences, render_signal
from bot.features.oversight.awareness.signal import AwarenessRuleId, BriefLine
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_day, format_end_time, format_minute, truncate_list
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.repo_settings import find_master_issues
from bot.text.advice import indent_commands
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

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        name = audience.render_item_link(self.item)
        if self.until is None:
            return say.unsilenced(rule=self.rule, name=name, news=self.news)
        return say.silence_confirmed(
            rule=self.rule,
            name=name,
            master=self.item in find_master_issues(audience.state),
            until=format_end_time(self.until),
            undo=f"/ecos unsilence {self.rule} {audience.render_short_name(self.item)}",
        )


@kind("silences-shown")
class SilencesShown(Message):
    """The reply that lists the silenced rules. The list is read from the state when the reply is written."""

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        rows = [
            say.silence_row(
                rule=silence.rule,
                name=audience.render_item_link(item),
                until=format_end_time(silence.until),
                by=silence.by,
            )
            for item, silence in list_silences(audience)
        ]
        return "\n".join(truncate_list(rows, audience)) or say.no_silences()


@kind("digest-confirmed")
class DigestConfirmed(Message):
    """The reply that confirms that the weekly digest in ``item`` was started or stopped."""

    item: IssueId
    due: Instant | None
    """The time of the next digest, or ``None`` if the digest was stopped."""

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        name = audience.render_item_link(self.item)
        if self.due is None:
            return say.digest_stopped(name=name)
        return say.digest_confirmed(
            name=name,
            due=format_minute(self.due),
            adopted=is_adopted(self.item.repo, audience.state),
            closed=not audience.is_open(self.item),
        )


@kind("digest-shown")
class DigestShown(Message):
    """The comment that contains the weekly digest."""

    lines: tuple[BriefLine, ...]
    since: Instant | None = None
    """The start of the period for the status of the plans, which is read from the state when the digest is written."""

    def prepare(self, audience: Audience) -> PreparedStatus | None:
        return None if self.since is None else prepare_status(self.since, audience)

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        prepared = audience.prepared.get(self)
        status = "" if self.since is None else render_status_in_thread(self.since, audience, prepared)
        rows = [
            say.digest_row(
                text=Markdown(indent_commands(render_signal(line.signal, audience, line.more))),
                rule=line.signal.rule,
                since=format_day(line.signal.since),
            )
            for line in self.lines
        ]
        example = format_silence_command(self.lines[0].signal, audience) if self.lines else ""
        return say.digest(status=Markdown(status), rows=rows, example=example)

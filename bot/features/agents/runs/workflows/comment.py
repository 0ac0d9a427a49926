"""Renders the comment that shows diffs of workflows, and tells which diffs such a comment has shown whole. Pure.

The comment ends in a hidden key for each of them. A key is a digest of all the text above it, and of an id that only
ecos knows. So no edit keeps it valid, and no words that ecos quotes can have one.
"""

import hmac
from collections.abc import Iterable, Sequence
from typing import ClassVar

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.workflows.waiting import group_diffs, list_waiting_issues
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.mention import render_mention
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS
from bot.state.model import State
from bot.text.escape import format_code_block
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_SHOWN_CHARS = 50_000
"""The room in one comment for diffs, with the names and keys of their issues."""
_MAX_NAMED_ISSUES = 20
_KEY_LENGTH = 16
_MARK_START = "\n\n<!-- ecos:workflows "


@kind("workflow-diffs-shown")
class WorkflowDiffsShown(Message):
    """The comment with the diffs of ``item`` that still need an approval."""

    waits: ClassVar[bool] = True

    item: IssueId
    approved_count: int | None = None
    """How many diffs the command that this answers has approved, or None if it answers no command."""

    def render(self, audience: Audience) -> str:
        state = audience.state
        texts = TEXTS[audience.language]
        waiting = list_waiting_issues(self.item, audience.work)
        if not waiting:
            return texts.nothing_waits()
        readable = [issue for issue in waiting if audience.may_read_code(issue.repo)]
        sections, shown = _render_whole_diffs(readable, audience)
        text = texts.diffs(
            mention=render_mention(self.item, state),
            approved=self.approved_count,
            sections=sections,
            too_long=_name_some([issue for issue in readable if issue not in shown], audience),
            private=_name_some([issue for issue in waiting if issue not in readable], audience),
            name=str(audience.render_short_name(self.item)),
        )
        keys = " ".join(_compute_key(text, issue, state) for issue in shown)
        return f"{text}{_MARK_START}{keys} -->" if keys else text


def has_shown_diff(body: str, issue: IssueId, state: State) -> bool:
    """Return whether ecos wrote ``body`` as it is, with the whole diff that waits at ``issue`` now."""
    text, _, keys = body.rpartition(_MARK_START)
    return _compute_key(text, issue, state) in keys.split()


def _compute_key(text: str, issue: IssueId, state: State) -> str:
    secret = KEPT_WORKFLOWS.of(state)[issue].diff.text
    return hmac.digest(secret.encode(), text.encode(errors="replace"), "sha256").hex()[:_KEY_LENGTH]


def _render_whole_diffs(issues: Iterable[IssueId], audience: Audience) -> tuple[list[Markdown], list[IssueId]]:
    """Return a section for each diff that fits into the comment uncut, and the issues of those."""
    sections = []
    shown: list[IssueId] = []
    room = MAX_SHOWN_CHARS
    for group in group_diffs(issues, audience.state, audience.words):
        section = TEXTS[audience.language].section(
            names=Markdown(", ").join(map(audience.render_item_link, group.issues)),
            count=len(group.issues),
            diff=Markdown(format_code_block(group.text, "diff")),
        )
        size = len(section) + (_KEY_LENGTH + 1) * len(group.issues)
        if size <= room:
            room -= size
            sections.append(section)
            shown += group.issues
    return sections, shown


def _name_some(issues: Sequence[IssueId], audience: Audience) -> Markdown:
    names = Markdown(", ").join(map(audience.render_item_link, issues[:_MAX_NAMED_ISSUES]))
    return TEXTS[audience.language].some(names=names, rest=len(issues[_MAX_NAMED_ISSUES:]))

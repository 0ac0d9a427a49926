"""Posts feedback from the review page on GitHub, as a quotation that is no command and mentions nobody."""

from copy import replace
from functools import partial

from bot.basics.vocabulary import IssueId
from bot.github.files.patch_lines import PatchLine
from bot.github.writes.line_comment import CommentedLine, create_comment, find_posted_comments
from bot.github.writes.reply import post_reply, settle_reply
from bot.github.writes.task import WritePerformed, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.kind import kind
from bot.record.text import Span, read_span
from bot.state.feature_tables.repairs import LinePlace
from bot.state.model import State
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)


@kind("post-remark")
class PostFeedback(Action):
    """The action that quotes feedback of ``login`` on the pull request or plan ``item``."""

    item: IssueId
    login: str
    words: Span
    place: LinePlace | None = None
    issue: IssueId | None = None
    is_reply: bool = False
    """Whether these are the words with which the agent ``login`` answers the feedback at ``place``."""

    @classmethod
    def define_write(cls) -> WriteKind[PostFeedback]:
        return WriteKind(
            action=cls,
            target=make_item_target("remarks"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.TWIN,
            perform=partial(post_reply, find=find_posted_comments, create=create_comment),
            settle=partial(settle_reply, find=find_posted_comments),
            describe=lambda action, log: f"post feedback on {log.format_item(action.item)}",
            render=_render_task,
            skip_if_unneeded=_skip_without_text,
        )


def _render_task(task: WriteTask, action: PostFeedback, audience: Audience) -> WriteTask:
    """Return ``task`` with its text and its line. It has no text if the feedback is erased, or the thread is muted."""
    words = read_span(action.words, audience.words)
    commented = None
    if place := action.place:
        code = read_span(place.code, audience.words)
        line = PatchLine("-" if place.on_base else "+", place.line, code)
        commented = CommentedLine(place.commit, read_span(place.path, audience.words), line)
    # The name of another repository would have to be withdrawn if that became private.
    issue = action.issue if action.issue and action.issue.repo == action.item.repo else None
    text = TEXTS[audience.language].feedback(
        login=action.login,
        issue=issue and audience.render_item_link(issue),
        path=commented and commented.path,
        number=place and place.line,
        on_base=place and place.on_base,
        commit=place and place.commit[:7],
        lines=words.splitlines(),
    )
    if action.is_reply:
        text = TEXTS[audience.language].reply(agent=action.login, issue="", lines=words.splitlines())
    is_wanted = words and audience.get_mute_end(action.item) is None
    return replace(task, text=str(text) if is_wanted else None, write_input=commented)


def _skip_without_text(task: WriteTask, state: State) -> WritePerformed | None:
    return None if task.text else WritePerformed(status=0, as_of=task.as_of, already=True)

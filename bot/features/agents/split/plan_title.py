"""Gives a plan that was typed as a sentence the title of its approved draft.

The master issue exists before a planner reads it, so it begins with a part of the sentence as its title.
"""

from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import IssueId, TextId
from bot.features.agents.split.empty_plan import is_unused_copy
from bot.features.agents.split_drafts.comment import parse_plan_title
from bot.features.agents.split_drafts.repositories import list_given_repositories
from bot.features.agents.split_drafts.wording import normalize_to_words
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, postpone_or_give_up
from bot.github.writes.issue_body import fetch_issue_title
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.single_call import send_prepared_call, skip_if_no_call
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.kind import kind


@kind("rename-plan")
class RenamePlan(Action):
    """The action that gives the master issue ``item`` the title in ``proposal``, if it still has the title ``over``."""

    item: IssueId
    proposal: TextId
    over: TextId

    @classmethod
    def define_write(cls) -> WriteKind[RenamePlan]:
        return WriteKind(
            action=cls,
            target=make_item_target("title"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.NONE,
            perform=_rename_plan,
            describe=lambda action, log: f"give {log.format_item(action.item)} the title of its draft",
            render=_attach_titles,
            skip_if_unneeded=lambda task, state: skip_if_no_call(task),
        )


@dataclass(frozen=True, slots=True)
class TitleChange:
    """The plan of a ``RenamePlan``'s task."""

    old: str
    new: str


def has_provisional_title(plan: IssueId, audience: Audience) -> bool:
    """Return whether ecos took the title of ``plan`` out of a longer typed sentence, and nobody has edited it.

    A heading, or a sentence that is short enough for a title, is the person's own title.
    """
    if not (is_unused_copy(plan, audience) and list_given_repositories(plan, audience)):
        return False
    body = audience.state.items[plan].body
    first_line = ((body and audience.words(body)) or "").partition("\n")[0]
    title = normalize_to_words(audience.get_title_text(plan) or "")
    # A list's marker and box may come before the words.
    sentence = normalize_to_words(first_line.lstrip("-+*>0123456789.) ").removeprefix("[x]"))
    is_own_title = first_line.startswith("#") or title.endswith(sentence)
    return not is_own_title and title in normalize_to_words(first_line)


def find_replaced_title(draft: str, plan: IssueId, audience: Audience) -> TextId | None:
    """Return the title of ``plan`` if an approval of the text ``draft`` replaces it."""
    is_replaced = parse_plan_title(draft) and has_provisional_title(plan, audience)
    return audience.state.items[plan].title if is_replaced else None


def _attach_titles(task: WriteTask, action: RenamePlan, audience: Audience) -> WriteTask:
    old = audience.words(action.over)
    new = parse_plan_title(audience.words(action.proposal) or "")
    return replace(task, write_input=TitleChange(old=old, new=new)) if old and new else task


async def _rename_plan(task: WriteTask) -> WriteResult:
    """Write the new title, unless GitHub has another than the old one. The state may not show that yet."""
    change = task.write_input
    assert isinstance(change, TitleChange)
    current = await fetch_issue_title(task)
    if not isinstance(current, CallSuccess):
        return postpone_or_give_up(task, current)
    if current.body != change.old:
        return WritePerformed(current.status, as_of=task.as_of, already=True)
    call = Call(task.installation, "PATCH", build_thread_path(task), body={"title": change.new})
    return await send_prepared_call(replace(task, write_input=call))

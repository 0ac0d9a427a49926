"""Finds the item that a comment asks to drop or revert, with the means to list what that would do."""

from collections.abc import Callable, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.runs.drops.plan_effects import RightsLookup
from bot.features.agents.split.rights import fetch_write_rights
from bot.features.pulls.merging.command_lookups import is_new_comment_by_person
from bot.github.port import Call, Outcome
from bot.github.pulls import Send
from bot.orchestrator.inputs.command_answer import predict_command_item
from bot.orchestrator.inputs.decision_needs import GatherRequest, GatherSources, ask_github
from bot.record.inbound import CommentWritten
from bot.text.mentions import ItemMention
from bot.work.status import build_work_for_readers


class AskedItem(Record):
    """The item that a person's new comment names."""

    item: IssueId
    send: Send
    sees: Callable[[RepoId], bool]
    """Returns whether the comment's readers may know of a repository."""
    list_writable: RightsLookup
    """Selects the repositories in which the comment's author may write."""


async def fetch_asked_item(target: ItemMention | None, asked: GatherRequest, asking: GatherSources) -> AskedItem | None:
    """Fetch what a command with ``target`` is about, if a person has just written it in a comment. Raises Outage."""
    written = asked.inbound
    if not isinstance(written, CommentWritten):
        return None
    where = written.source.repository
    item = predict_command_item(target, written.item.id, where, asked.state) if where else None
    if item is None or not await is_new_comment_by_person(written, asked, asking):
        return None

    async def send(call: Call) -> Outcome:
        (outcome,) = await ask_github(asking, (call,), asked.own)
        return outcome

    async def list_writable(repos: Sequence[RepoId]) -> Sequence[RepoId]:
        return (await fetch_write_rights(repos, asked, asking)).writable

    readers = build_work_for_readers(asked.state, written.item.id.repo)
    return AskedItem(item=item, send=send, sees=readers.sees, list_writable=list_writable)

"""Implements the tool ``context``, which collects what a new worker needs to know about an issue, within a size."""

import asyncio
from collections.abc import Awaitable, Callable, Iterable, Sequence
from copy import replace
from typing import cast

from msgspec import Struct, field

from bot.api.arguments import JsonObject
from bot.api.attributed_text import AttributedTextRow
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.comments import ListedComment, fetch_thread
from bot.api.feedback import has_words_for_thread
from bot.api.result_truncation import truncate_result
from bot.basics.vocabulary import Instant, IssueId, ItemKind, Relation
from bot.features.agents.claims.facts import NOTES
from bot.features.agents.claims.full_texts import read_full_text
from bot.features.agents.tools.comment_handover import CommentHandover
from bot.features.agents.tools.earlier_work import list_earlier_work, list_own_work
from bot.features.agents.tools.findings import list_findings_to_fix
from bot.features.agents.tools.finished_blockers import describe_blocker_progress, list_blockers
from bot.features.agents.tools.holds import list_questions_and_answers
from bot.features.agents.tools.plan_feedback import list_early_plan_feedback
from bot.features.agents.tools.pull_report import add_pull_report_to_context
from bot.messaging.events.formats import format_timestamp
from bot.orchestrator.say.audience import get_other_end
from bot.record.link import Link
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.feature_tables.shared_runs import find_joined_pull, list_pull_members
from bot.state.visibility import may_show_code
from bot.work.status import WorkModel
from bot.work.surrounding_plans import list_nearest_plans, list_surrounding_items

MAX_ITEMS_PER_LIST = 20
"""The maximum number of items in the list of blockers and in that of pull requests."""
COMMENT_COUNT_CHARS = len('"comments": 500, ')
"""The characters reserved for the count of omitted comments, which is added after the result has been shortened."""
SHORTENABLE_LISTS = (
    "questions",
    "plan",
    "plan_comments",
    "blockers",
    "earlier_work",
    "own_work",
    "pull_requests",
    "failed_checks",
    "findings",
    "reviews",
    "rejections",
    "joined_issues",
    "decisions",
    "notes",
    "sessions",
    "session_notes",
    "untrusted",
)

SessionContextReader = Callable[[Caller, list[IssueId], int, dict[str, int | str]], Awaitable[JsonObject]]
"""A function that returns the fields ``sessions`` and ``session_notes`` for the given items and size.

It notes what it leaves out in its last argument.
"""


class _ContextCollector(Struct):
    """Builds the entries of a ``context`` result, and keeps track of what is untrusted or left out."""

    caller: Caller
    with_untrusted: bool
    handover: CommentHandover
    untrusted: list[tools.ContextEntry] = field(default_factory=list)
    """The entries for texts by people without triage rights."""
    left_out: dict[str, int | str] = field(default_factory=dict)
    """For each list, how many entries were left out, or why entries are missing."""

    async def describe_item(self, item: IssueId, *, with_text: bool = False) -> tools.ContextEntry:
        caller = self.caller
        snapshot = self.caller.state.items.get(item)
        if snapshot is None:
            return {"item": str(caller.format_item_name(item))}
        title, body = await caller.attribute_title_and_body(item)
        # The row has only fields that an entry has too.
        entry = cast("tools.ContextEntry", await caller.describe_item(item, title))
        entry["by"] = snapshot.author.login
        entry["state"] = snapshot.state.value
        if with_text:
            entry["text"] = body.get_readable_text()
        if not title.readable:
            untrusted_entry: tools.ContextEntry = {
                "item": entry["item"],
                "by": entry["by"],
                "origin": entry["origin"],
                "title": title.strip_hidden_content(),
            }
            if with_text:
                untrusted_entry["text"] = body.strip_hidden_content()
            self.untrusted.append(untrusted_entry)
        return entry

    async def describe_plan(self, plan: IssueId, params: tools.Context) -> tools.ContextEntry:
        """Return the entry of ``plan`` with its full text. If that would crowd out the rest, say how to get it."""
        entry = await self.describe_item(plan, with_text=True)
        full_text = self.read_full_text(plan, entry)
        if full_text is None or full_text == entry["text"]:
            return entry
        if len(full_text) <= params.size // 2 or params.size == tools.MAX_CONTEXT_SIZE:
            entry["text"] = full_text
        else:
            command = f"ecos context '{params.item}' --size {tools.MAX_CONTEXT_SIZE}"
            entry["text"] = f"This plan is shortened. `{command}` has all of it.\n\n{entry['text']}"
        return entry

    def read_full_text(self, item: IssueId, entry: tools.ContextEntry) -> str | None:
        """Return the full text behind the description in ``entry``, if there is one that the caller may read."""
        caller = self.caller
        description = entry.get("text")
        own_issue = caller.grant.only
        if not description or (own_issue and not may_show_code(caller.state, item.repo, own_issue.repo)):
            return None
        return read_full_text(item, description, caller.state, caller.get_stored_text)

    async def describe_items(self, list_name: str, items: Iterable[IssueId]) -> list[tools.ContextEntry]:
        """Return the entries of the first items for the list ``list_name``, and count the rest as left out."""
        unique_items = [*dict.fromkeys(items)]
        self.left_out[list_name] = len(unique_items[MAX_ITEMS_PER_LIST:])
        return [await self.describe_item(item) for item in unique_items[:MAX_ITEMS_PER_LIST]]

    async def describe_blockers(self, blockers: Sequence[IssueId], work: WorkModel) -> list[tools.BlockerEntry]:
        """Return the entries of the first ``blockers``, each with how it was finished or what it has joined."""
        entries = cast("list[tools.BlockerEntry]", await self.describe_items("blockers", blockers))
        for entry, blocker in zip(entries, blockers, strict=False):
            entry.update(await describe_blocker_progress(self.caller, blocker, work))
        return entries

    async def list_comments(self, item: IssueId) -> list[tools.ContextEntry]:
        """Return the trusted comments on ``item``, the newest first, and add the others to ``untrusted``.

        The comments of ecos, and those that contain only commands, are left out.
        """
        readable = list[tools.ContextEntry]()
        comments = await self._fetch_comments(item, "comments")
        passages = await asyncio.gather(*(comment.read_passage(self.caller) for comment in comments))
        for comment, passage in zip(comments, passages, strict=True):
            row = passage.to_row(untrusted=self.with_untrusted)
            entry = _build_text_entry(row, comment.at)
            if row["text"] is None or row["text"].strip():
                destination = readable if passage.readable else self.untrusted
                destination.append(entry)
                self.handover.offer(entry, comment.id, comment.body, comment.item)
                self.handover.note_author(row["text"], item, comment.author, comment.at, comment.edited_at)
        return readable

    async def list_plan_comments(self, plans: Iterable[IssueId]) -> list[tools.PlanComment]:
        """List what people with rights wrote in the threads of ``plans``, the newest of each first."""
        comments: list[ListedComment] = []
        for plan in plans:
            comments += await self._fetch_comments(plan, "plan_comments")
        # Commands decide nothing for the plan's issues.
        state = self.caller.state
        comments = [row for row in comments if has_words_for_thread(row.body, row.item, state, row.reader)]
        texts = await asyncio.gather(*(comment.read_maintainer_text(self.caller) for comment in comments))
        entries = list[tools.PlanComment]()
        for comment, text in zip(comments, texts, strict=True):
            if text:
                entry: tools.PlanComment = {
                    "on": str(self.caller.format_item_name(comment.item)),
                    "by": comment.author.login,
                    "origin": "maintainer",
                    "text": text,
                    "at": format_timestamp(comment.at),
                }
                self.handover.offer(entry, comment.id, comment.body, comment.item, is_plan=True)
                self.handover.note_author(text, comment.item, comment.author, comment.at, comment.edited_at)
                entries.append(entry)
        return entries

    async def select_readable(self, feedback: Iterable[tools.PlanComment], item: IssueId) -> list[tools.PlanComment]:
        """Return the ``feedback`` for ``item`` that the caller may read, and add the rest to ``untrusted``."""
        readable = list[tools.PlanComment]()
        for entry in feedback:
            if (await self.caller.attribute_text(None, ClaimHolder(login=entry["by"]), item.repo)).readable:
                readable.append(entry)
            else:
                self.untrusted.append(entry)
        return readable

    async def list_notes(self, item: IssueId) -> list[tools.ContextEntry]:
        caller = self.caller
        entries = list[tools.ContextEntry]()
        for note in reversed(NOTES.of(caller.state).get(item, ())):
            if (note_text := caller.get_stored_text(note.text)) is not None:
                passage = await caller.attribute_text(note_text, note.by, item.repo)
                entries.append(_build_text_entry(passage.to_row(), note.at))
        return entries

    async def _fetch_comments(self, item: IssueId, list_name: str) -> tuple[ListedComment, ...]:
        thread = await fetch_thread(item, self.caller.state, self.caller.access.github.send, self.handover.reader)
        if thread.missing:
            self.left_out[list_name] = thread.missing
        return thread.comments


def _build_text_entry(row: AttributedTextRow, at: Instant) -> tools.ContextEntry:
    """Return the entry of a comment or a note that was written at the time ``at``."""
    return {"by": row["by"], "origin": row["origin"], "text": row["text"], "at": format_timestamp(at)}


async def build_context_report(
    read_sessions: SessionContextReader, calls: Calls, caller: Caller, params: tools.Context, reader_of_linked: Caller
) -> tools.ContextReport:
    """Return the issue with its plans, blockers, comments, notes and pull requests, shortened to the requested size.

    ``reader_of_linked`` is the caller as it reads the titles and notes of blockers, and the titles of pull requests.
    """
    item = caller.resolve_item(params.item)
    state = caller.state
    with_untrusted = params.untrusted and caller.grant.only is None  # no person watches a runner's agent
    handover = CommentHandover(caller, item)
    collector = _ContextCollector(caller, with_untrusted, handover)
    linked_collector = replace(collector, caller=reader_of_linked)  # The two share what is untrusted or left out.
    confirmed_links = (
        (link, get_other_end(link, item)) for link in state.list_links_in_effect(item) if state.links[link].is_confirmed
    )
    visible_links = [(link, end) for link, end in confirmed_links if end.repo in caller.sees and end in state.items]
    work = caller.build_work_model()
    pulls = (end for _, end in visible_links if state.items[end].kind is ItemKind.PULL_REQUEST)
    nearest_plans = list_nearest_plans(item, work)
    issue = await collector.describe_item(item, with_text=True)
    if full_text := collector.read_full_text(item, issue):
        # A runner's agent gets its passages whole, so they are put in after the shortening.
        issue["text"] = "" if caller.grant.only else full_text
    result = cast("tools.ContextReport", {"ok": True, **issue, **caller.describe_status(item)})
    other_issues: list[IssueId] = []
    if joined_pull := find_joined_pull(item, state):
        other_issues = [other for other in list_pull_members(joined_pull, state) if other != item]
        result["joined_issues"] = [await collector.describe_item(other, with_text=True) for other in other_issues]
    elif is_persons_pull(item, state):
        closed = (end for link, end in visible_links if link == Link(item, Relation.CLOSES, end))
        result["joined_issues"] = [await collector.describe_item(other, with_text=True) for other in sorted(closed)]
    result["questions"] = await list_questions_and_answers(caller, item)
    result["plan"] = [await collector.describe_plan(plan, params) for plan in nearest_plans]
    plan_feedback = await collector.select_readable(list_early_plan_feedback(caller, item, handover), item)
    own_feedback = [feedback for feedback in plan_feedback if feedback["on"] == issue["item"]]
    result["plan_comments"] = [feedback for feedback in plan_feedback if feedback not in own_feedback]
    result["plan_comments"] += await collector.list_plan_comments(nearest_plans)
    blockers = list_blockers(item, other_issues, work)
    result["blockers"] = await linked_collector.describe_blockers(blockers, work)
    result["earlier_work"], collector.left_out["earlier_work"] = await list_earlier_work(
        reader_of_linked, blockers[:MAX_ITEMS_PER_LIST], item.repo, max_chars=params.size // 3
    )
    own_work = list_own_work(caller, [item, *other_issues], max_chars=params.size // 5)
    result["own_work"] = [entry for entry in own_work if entry not in result["earlier_work"]]
    pull_entries = await linked_collector.describe_items("pull_requests", pulls)
    result["pull_requests"] = cast("list[tools.PullEntry]", pull_entries)  # details follow below
    comments = (*own_feedback, *await collector.list_comments(item))
    result["decisions"] = sorted(comments, key=lambda entry: entry.get("at") or "", reverse=True)
    result["notes"] = await collector.list_notes(item)
    # A runner checks who has written on the issue and its nearest plans, and nowhere else.
    surrounding_items = nearest_plans if caller.grant.only else list_surrounding_items(item, work)
    session_items = [*dict.fromkeys((item, *surrounding_items))]
    sessions = await read_sessions(caller, session_items, params.size, collector.left_out)
    result["sessions"] = sessions["sessions"]
    result["session_notes"] = sessions["session_notes"]
    result["untrusted"] = collector.untrusted if with_untrusted else []
    collector.left_out |= await add_pull_report_to_context(result, caller, item, params.size, handover)
    result["findings"] = list_findings_to_fix(caller, item)
    collector.left_out["untrusted"] = 0 if with_untrusted else len(collector.untrusted)
    result["left_out"] = {name: count for name, count in collector.left_out.items() if count}
    result["comments"] = result["decisions"]  # one list, so it is shortened under both names
    lists = tuple(name for name in SHORTENABLE_LISTS if name in result)
    with handover.spare_unanswered(result):
        truncate_result(cast("JsonObject", result), params.size - COMMENT_COUNT_CHARS, lists, ("text", "title"))
    await handover.record_receipt(result, calls)
    if full_text and caller.grant.only:
        result["text"] = full_text
    if count := result["left_out"].get("decisions"):
        result["left_out"].setdefault("comments", count)
    return result

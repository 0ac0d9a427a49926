"""What a new worker needs to know of an issue, within a given size."""

import asyncio
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass, field
from itertools import islice
from typing import cast

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.api.comments import ListedComment, fetch_thread
from bot.api.fitting import fitted
from bot.features.claims.facts import NOTES
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.finished import how_finished
from bot.features.claims.tools.holds import questions
from bot.features.claims.tools.pull_report import add_to_context
from bot.messaging.events.formats import timestamp
from bot.orchestrator.say.audience import get_other_end
from bot.state.feature_tables.joint_runs import find_joined_pull, list_pull_members
from bot.vocabulary import IssueId, ItemKind
from bot.work.graph import find_reachable

MOST = 20
"""Items of each list."""
PLANS = 3
COUNT_SIZE = len('"comments": 500, ')
LISTS = (
    "questions",
    "plan",
    "plan_comments",
    "blockers",
    "pull_requests",
    "failed_checks",
    "reviews",
    "rejections",
    "joined_issues",
    "decisions",
    "notes",
    "sessions",
    "session_notes",
    "untrusted",
)

SessionsNear = Callable[[Caller, list[IssueId], int, dict[str, int | str]], Awaitable[JsonObject]]
"""For these items and this size: ``sessions`` and ``session_notes``. It notes in the last what it leaves out."""


@dataclass(slots=True)
class _Collector:
    """``untrusted``: the texts of people without triage rights. ``left_out``: how many entries of each list."""

    caller: Caller
    with_untrusted: bool
    untrusted: list[JsonObject] = field(default_factory=list)
    left_out: dict[str, int | str] = field(default_factory=dict)

    async def item(self, item: IssueId, *, text: bool = False) -> JsonObject:
        caller = self.caller
        known = self.caller.state.items.get(item)
        if known is None:
            return {"item": str(caller.name(item))}
        title, body = await caller.passages(item)
        entry: JsonObject = {**await caller.titled(item, title), "by": known.author.login}
        if not title.readable:
            words = {"title": title.cleaned()} | ({"text": body.cleaned()} if text else {})
            self.untrusted.append({key: entry[key] for key in ("item", "by", "origin")} | words)
        return entry | {"state": known.state.value} | ({"text": body.text()} if text else {})

    async def items(self, name: str, items: Iterable[IssueId]) -> list[JsonObject]:
        listed = [*dict.fromkeys(items)]
        self.left_out[name] = len(listed[MOST:])
        entries = [await self.item(one) for one in listed[:MOST]]
        if name == "blockers":
            for entry, item in zip(entries, listed, strict=False):
                entry.update(await how_finished(self.caller, item))
        return entries

    async def comments(self, item: IssueId) -> list[JsonObject]:
        """The newest first, without those of ecos and mere commands."""
        readable = list[JsonObject]()
        comments = await self._fetch_comments(item, "comments")
        passages = await asyncio.gather(*(comment.read(self.caller) for comment in comments))
        for comment, passage in zip(comments, passages, strict=True):
            row = passage.row(untrusted=self.with_untrusted)
            entry = {**row, "at": timestamp(comment.at)}
            if row["text"] is None or row["text"].strip():
                destination = readable if passage.readable else self.untrusted
                destination.append(entry)
        return readable

    async def list_plan_comments(self, plans: Iterable[IssueId]) -> list[JsonObject]:
        """List what people with rights wrote in the threads of ``plans``, the newest of each first."""
        comments: list[ListedComment] = []
        for plan in plans:
            comments += await self._fetch_comments(plan, "plan_comments")
        texts = await asyncio.gather(*(comment.read_decision(self.caller) for comment in comments))
        return [
            {
                "on": str(self.caller.name(comment.item)),
                "by": comment.author.login,
                "origin": "maintainer",
                "text": text,
                "at": timestamp(comment.at),
            }
            for comment, text in zip(comments, texts, strict=True)
            if text
        ]

    async def notes(self, item: IssueId) -> list[JsonObject]:
        caller = self.caller
        entries = list[JsonObject]()
        for note in reversed(NOTES.of(caller.state).get(item, ())):
            if (words := caller.words(note.text)) is not None:
                passage = await caller.passage(words, note.by, item.repo)
                entries.append({**passage.row(), "at": timestamp(note.at)})
        return entries

    async def _fetch_comments(self, item: IssueId, name: str) -> tuple[ListedComment, ...]:
        thread = await fetch_thread(item, self.caller.state, self.caller.access.github.send)
        if thread.missing:
            self.left_out[name] = thread.missing
        return thread.comments


async def context(
    sessions: SessionsNear, caller: Caller, asked: tools.Context
) -> tools.ContextReport:
    item = caller.item(asked.item)
    state = caller.state
    untrusted = asked.untrusted and caller.grant.only is None  # no person watches a runner's agent
    collect = _Collector(caller, untrusted)
    ends = (
        (link, get_other_end(link, item))
        for link in state.list_links_in_effect(item)
        if state.links[link].is_confirmed
    )
    near = [(link, end) for link, end in ends if end.repo in caller.sees and end in state.items]
    work = caller.work()
    needed = (one.item for one in (*work.find_blockers(item), *work.find_direct_dependencies(item)))
    pulls = (end for _, end in near if state.items[end].kind is ItemKind.PULL_REQUEST)
    above = [
        *islice(
            find_reachable(
                item,
                lambda one: (*work.list_open_containing_items(one), *work.list_blocked_items(one)),
            ),
            1_000,
        )
    ]
    plans = [*filter(work.masters.__contains__, above)]
    parents = sorted(work.find_parents(item))
    nearest_plans = [*dict.fromkeys(parents + plans)][:PLANS]
    result: JsonObject = {"ok": True, **await collect.item(item, text=True), **caller.status(item)}
    if joined := find_joined_pull(item, state):
        others = [issue for issue in list_pull_members(joined, state) if issue != item]
        result["joined_issues"] = [await collect.item(issue, text=True) for issue in others]
    result |= {
        "questions": await questions(caller, item),
        "plan": [await collect.item(plan, text=True) for plan in nearest_plans],
        "plan_comments": await collect.list_plan_comments(nearest_plans),
        "blockers": await collect.items("blockers", (*work.list_awaited_items(item), *needed)),
        "pull_requests": await collect.items("pull_requests", pulls),
        "decisions": await collect.comments(item),
        "notes": await collect.notes(item),
        **await sessions(
            caller, [*dict.fromkeys((item, *parents, *plans, *above))], asked.size, collect.left_out
        ),
        "untrusted": collect.untrusted if untrusted else [],
    }
    collect.left_out |= await add_to_context(result, caller, item, asked.size)
    collect.left_out["untrusted"] = 0 if untrusted else len(collect.untrusted)
    result["left_out"] = {name: count for name, count in collect.left_out.items() if count}
    result["comments"] = result["decisions"]  # one list, so it is shortened under both names
    lists = tuple(name for name in LISTS if name in result)
    result = fitted(result, asked.size - COUNT_SIZE, lists, ("text", "title"))
    if count := result["left_out"].get("decisions"):
        result["left_out"].setdefault("comments", count)
    return cast("tools.ContextReport", result)

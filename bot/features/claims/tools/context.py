"""What a new worker needs to know of an issue, within a given size."""

import asyncio
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass, field
from itertools import islice
from typing import cast

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.api.fitting import fitted
from bot.errors import Outage
from bot.features.claims.facts import NOTES
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.finished import how_finished
from bot.features.claims.tools.holds import questions
from bot.github import listing, reader
from bot.github.listing import CommentRead
from bot.github.port import Call
from bot.messaging.events.formats import timestamp
from bot.orchestrator.say.audience import other_end
from bot.vocabulary import IssueId, ItemKind
from bot.work.graph import reached

MOST = 20
"""Items of each list."""
PLANS = 3
PAGES = 5
"""Of 100 comments each."""
LISTS = (
    "questions",
    "plan",
    "blockers",
    "pull_requests",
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
    untrusted: list[JsonObject] = field(default_factory=list)
    left_out: dict[str, int | str] = field(default_factory=dict)

    async def item(self, item: IssueId, *, text: bool = False) -> JsonObject:
        caller, known = self.caller, self.caller.state.items.get(item)
        if known is None:
            return {"item": str(caller.name(item))}
        entry: JsonObject = {"item": str(caller.name(item)), "by": known.author.login}
        words = {"title": caller.words(known.title)}
        if text:
            words["text"] = caller.words(known.body) or ""
        if await caller.trusts(known.author, item.repo):
            return entry | {"state": known.state.value} | words
        self.untrusted.append(entry | words)
        return entry | {"state": known.state.value} | dict.fromkeys(words)

    async def items(self, name: str, items: Iterable[IssueId]) -> list[JsonObject]:
        listed = [*dict.fromkeys(items)]
        self.left_out[name] = len(listed[MOST:])
        entries = [await self.item(one) for one in listed[:MOST]]
        for entry, item in zip(entries, listed if name == "blockers" else (), strict=False):
            entry.update(await how_finished(self.caller, item))
        return entries

    async def decisions(self, item: IssueId) -> list[JsonObject]:
        """The comments, the newest first, without those of ecos and mere commands."""
        app, found = self.caller.state.app, list[JsonObject]()
        comments = [
            one
            for one in reversed(await self._comments(item))
            if one.body and not (app and one.author.id == app.user)
            if not one.body.startswith("/ecos ") or "\n" in one.body.strip()
        ]
        trusted = await asyncio.gather(
            *(self.caller.trusts(one.author, item.repo) for one in comments)
        )
        for one, trusts in zip(comments, trusted, strict=True):
            entry = {"by": one.author.login, "at": timestamp(one.created_at), "text": one.body}
            (found if trusts else self.untrusted).append(entry)
        return found

    async def _comments(self, item: IssueId) -> list[CommentRead]:
        home, found = self.caller.state.repositories.get(item.repo), list[CommentRead]()
        if home is None or home.installation is None:
            return found
        path = f"{reader.repository_path(home.snapshot.name)}/issues/{item.number}/comments"
        call = Call(home.installation, "GET", path, (("per_page", "100"),))
        try:
            for _ in range(PAGES):
                outcome = await self.caller.access.github.send(call)
                found += listing.read_comments(outcome)
                if (onward := reader.next_page(call, outcome)) is None:
                    return found
                call = onward
            self.left_out["comments"] = f"all after the first {len(found)}"
        except Outage:
            self.left_out["comments"] = "GitHub does not list them at present"
        return found


async def context(
    sessions: SessionsNear, caller: Caller, asked: tools.Context
) -> tools.ContextReport:
    item, state, collect = caller.item(asked.item), caller.state, _Collector(caller)
    ends = (
        (link, other_end(link, item))
        for link in state.links_at(item)
        if state.links[link].confirmed
    )
    near = [(link, end) for link, end in ends if end.repo in caller.sees and end in state.items]
    work = caller.work()
    needed = (one.item for one in (*work.blockers(item), *work.dependencies(item)))
    pulls = (end for _, end in near if state.items[end].kind is ItemKind.PULL_REQUEST)
    above = [*islice(reached(item, lambda one: (*work.served(one), *work.dependents(one))), 1_000)]
    plans, parents = [*filter(work.masters.__contains__, above)], sorted(work.parents(item))
    result: JsonObject = {"ok": True, **await collect.item(item, text=True), **caller.status(item)}
    result |= {
        "questions": await questions(caller, item),
        "plan": [
            await collect.item(one, text=True) for one in [*dict.fromkeys(parents + plans)][:PLANS]
        ],
        "blockers": await collect.items("blockers", (*work.awaited(item), *needed)),
        "pull_requests": await collect.items("pull_requests", pulls),
        "decisions": await collect.decisions(item),
        "notes": [
            {"by": str(one.by), "at": timestamp(one.at), "text": words}
            for one in reversed(NOTES.of(state).get(item, ()))
            if (words := caller.words(one.text)) is not None
        ],
        **await sessions(
            caller, [*dict.fromkeys((item, *parents, *plans, *above))], asked.size, collect.left_out
        ),
        "untrusted": collect.untrusted if asked.untrusted else [],
    }
    collect.left_out["untrusted"] = 0 if asked.untrusted else len(collect.untrusted)
    result["left_out"] = {name: count for name, count in collect.left_out.items() if count}
    return cast("tools.ContextReport", fitted(result, asked.size, LISTS, ("text", "title")))

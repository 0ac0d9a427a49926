"""Describes for a planner the items that a plan names, with their issues, pull requests and diffs."""

from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any

from bot.api.attributed_text import TextTrustChecker
from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, ItemState
from bot.crews.brief import Brief
from bot.features.agents.split_drafts.code.tools import CodeTools
from bot.features.agents.split_drafts.earlier_work.changes import fetch_changes, render_diff
from bot.features.agents.split_drafts.earlier_work.mentions import find_named_items, list_item_with_parts
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.state.visibility import may_show_code
from bot.text.plain import truncate_line
from bot.work.plan import is_pull_request

MAX_NAMED_CHARS = 60_000
"""The room for all bodies and diffs together. The diffs get two thirds."""
MAX_ROWS = 40
MIN_CHARS_PER_ROW = 600
"""A planner with less room gets fewer items."""
Row = dict[str, Any]


class NamedItemReader(Record, kw_only=True):
    """Reads the named items for one split."""

    brief: Brief
    audience: Audience
    context: WorkerContext
    trust: TextTrustChecker
    code_tools: CodeTools
    describe_item: Callable[[IssueId], Awaitable[Row | None]]
    """Returns an item's name, status and text, or None if an agent may not read those."""

    async def read_items(self, max_chars: int) -> dict[IssueId, Row]:
        """Describe the named items first, then their pull requests, and then their issues, as far as they fit."""
        wholes = await self.context.run_in_thread(self._map_parts_to_named_items)
        pulls = {item for item in wholes if is_pull_request(item, self.audience.work)}
        ranked = sorted(wholes, key=lambda item: (wholes[item] != item, item not in pulls))
        items = ranked[: min(MAX_ROWS, max_chars // MIN_CHARS_PER_ROW)]
        cut_wholes = {wholes[item] for item in ranked[len(items) :]}
        rows = {}
        for item in items:
            row = rows[item] = await self._describe_text(item, max_chars // 3 // len(items))
            if item in cut_wholes:
                row["incomplete"] = "Not all of its issues and pull requests are listed."
            if item in pulls:
                row |= await self._describe_changes(item, 2 * max_chars // 3 // len(pulls.intersection(items)))
            if wholes[item] != item:
                row["belongs_to"] = self.audience.render_short_name(wholes[item])
        return rows

    def _map_parts_to_named_items(self) -> dict[IssueId, IssueId]:
        """Map each named item to itself, and each of its parts to it. A plan's list of its own work names nothing."""
        brief = self.brief
        audience = self.audience
        own_items = {*list_item_with_parts(brief.target, audience)}
        named = find_named_items(brief.wish.words, audience) if brief.wish else []
        named += (
            item for item in find_named_items(f"{brief.title}\n\n{brief.text}", audience) if item not in own_items
        )
        parts = {part: item for item in named[:MAX_ROWS] for part in list_item_with_parts(item, audience)}
        return parts | {item: item for item in named}

    async def _describe_text(self, item: IssueId, max_chars: int) -> Row:
        if row := await self.describe_item(item):
            return row | {"body": truncate_line(row["body"], max_chars)}
        return {"item": self.audience.render_short_name(item), "no_text": "No maintainer wrote or approved it."}

    async def _describe_changes(self, pull: IssueId, max_chars: int) -> Row:
        state = self.context.state
        remote = find_remote_repository(pull.repo, state, self.context.send)
        if remote is None or pull not in state.items or not may_show_code(state, pull.repo, self.brief.target.repo):
            self.code_tools.unshared_repos.add(pull.repo)
            return {"no_diff": "You may not see the files of this repository."}
        _, body = await self.trust.attribute_title_and_body(pull)
        # An approval is for the text. An outsider's commits can change after it.
        if body.origin == "outsider" and state.items[pull].state is not ItemState.MERGED:
            return {"no_diff": "It is an outsider's, and not merged."}
        try:
            changes = await fetch_changes(remote, pull.number)
        except Outage:
            self.code_tools.unavailable_repos.add(pull.repo)
            return {"no_diff": "GitHub does not give it at present."}
        # All of it counts as seen, so that the check for quotes of private code does not depend on the room.
        for file in changes.files:
            code = "\n".join(line[1:] for line in (file.patch or "").split("\n"))
            self.code_tools.seen_texts[pull.repo] += (file.filename, code)
        diff = await self.context.run_in_thread(partial(render_diff, changes.files, max_chars))
        return {"merge_commit": changes.merge_commit, "commits": changes.commit_count, "untrusted_diff": diff}

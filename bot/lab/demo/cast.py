"""Plays the acts of a story: those of people on GitHub, those of agents over HTTP with their own tokens."""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from bot.api.arguments import JsonObject, NameArguments
from bot.app.operations import TOOLS
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import Instant
from bot.config.folder import get_operator_token_path
from bot.features.agents.tools.operations import ADD_AGENT, REVOKE_AGENT
from bot.lab.demo.run import GLANCE_S, DemoRun
from bot.lab.sandbox.stage import NamedIssue
from bot.lab.sandbox.stories.story import AGENT_VERBS, StoryAct
from bot.record.session import TASK_KINDS
from bot.runner_api.agent_tools import AgentRow
from bot.state.feature_tables.agents import find_agent_by_name

TRIES = 30
"""More than the kills of a run under chaos."""


@dataclass(slots=True)
class Cast:
    """An agent remembers nothing but its token, and those of its claims."""

    stage: DemoRun
    tell: Callable[[str], None] = lambda line: None
    _tokens: dict[str, str] = field(default_factory=dict)
    _claims: dict[tuple[str, str], int] = field(default_factory=dict)

    async def perform(self, act: StoryAct) -> None:
        """Raises UserMistake, with the line of the act, if GitHub or ecos refuses."""
        try:
            await self._perform(act)
        except UserMistake as refused:
            error_text = str(refused)
            line = "" if error_text.startswith("line ") else f"line {act.line}: "
            raise UserMistake(f"{line}{error_text}") from refused

    async def _perform(self, act: StoryAct) -> None:
        await self.stage.approach(act.at)
        if act.verb not in AGENT_VERBS:
            self.stage.perform(act)
            return
        self.stage.clock.leap(act.at)
        agent, item = act.by, self._item(act.subject)
        if agent not in self._tokens:
            self._tokens[agent] = await self._retried(partial(self._token, agent))
        match act.verb:
            case "claim":
                lasting = act.fields.get("for")
                claim = partial(self._call, agent, "claim", item=item, lasting=lasting)
                self._claims[agent, item] = (await self._retried(claim))["token"]
            case "done":
                token = self._claims.get((agent, item))
                await self._retried(partial(self._call, agent, "done", item=item, token=token))
            case "ask":
                asked = {"question": act.fields["body"], "token": self._claims.get((agent, item))}
                await self._retried(partial(self._call, agent, "ask", item=item, **asked))
            case "take-over":
                await self._take_over(agent, item)
            case _:
                await self._session(act, item)

    async def _session(self, act: StoryAct, item: str) -> None:
        agent = act.by
        asked = {"item": item, "sync_strategy": act.fields.get("strategy")}
        await self._retried(partial(self._call, agent, "session_create", **asked))
        for kind, text in act.fields["notes"]:
            await self._write(agent, item, kind, text)
        if act.fields.get("dies"):
            self.tell(f"The agent {agent} dies, and ecos is not told.")

    async def _take_over(self, agent: str, item: str) -> None:
        """Finish the open tasks, and report them with the newest note. Every text comes from the session."""
        seen = await self._retried(partial(self._call, agent, "session_join", session=item))
        hints = [f"the note of {one['by']}: {one['text']}" for one in seen["notes"][:1]]
        self.tell(" and reads ".join((f"The agent {agent} takes over", *hints)))
        for task in seen["tasks"]:
            if task["status"] != "done":
                await self._write(agent, item, "done", task["text"])
        board = (await self._retried(partial(self._call, agent, "session_show", session=item)))["tasks"]
        done = [one["text"] for one in board if (one["status"], one["by"]) == ("done", agent)]
        report = f"Finished: {'; '.join(done) or 'nothing'}."
        await self._write(agent, item, "finding", " Followed ".join((report, *hints)))

    async def _write(self, agent: str, item: str, kind: str, text: str) -> None:
        async def once() -> None:
            """A try without an answer may have written it."""
            seen = await self._call(agent, "session_show", session=item)
            rows = seen["tasks" if kind in TASK_KINDS else f"{kind}s"]
            there = {(one["by"], one.get("status", kind), one["text"]) for one in rows}
            if (agent, kind, text) not in there:
                await self._call(agent, "session_note", session=item, kind=kind, text=text)

        self.stage.clock.leap(Instant(self.stage.clock() + 1_000))
        await self._retried(once)

    async def _token(self, agent: str) -> str:
        if find_agent_by_name(agent, self.stage.run.bot.state) is None:
            raise UserMistake(f"{agent} is no agent: add it to `agents` of `policy` in the story")
        token = get_operator_token_path(self.stage.bot.settings.data_dir).read_text("utf-8").strip()
        operator = self.stage.client(token)
        with suppress(UserMistake):
            return (await operator.call(ADD_AGENT, AgentRow(agent))).token
        await operator.call(REVOKE_AGENT, NameArguments(agent))  # the answer with its token was lost
        return (await operator.call(ADD_AGENT, AgentRow(agent))).token

    async def _call(self, agent: str, tool: str, **asked: Any) -> JsonObject:
        method = TOOLS[tool]
        result: JsonObject = await self.stage.client(self._tokens[agent]).call(method, method.params(**asked))
        if not result["ok"]:
            raise (Outage if result["reason"] == "unavailable" else UserMistake)(result["message"])
        return result

    async def _retried[Answer](self, step: Callable[[], Awaitable[Answer]]) -> Answer:
        for _ in range(TRIES - 1):
            with suppress(Outage):
                return await self._tried(step)
        return await self._tried(step)

    async def _tried[Answer](self, step: Callable[[], Awaitable[Answer]]) -> Answer:
        """Only ``rest`` moves the clock, and an answer may have to wait for that."""
        await self.stage.rest()
        kills, task = self.stage.bot.kills, asyncio.ensure_future(step())
        try:
            while not (await asyncio.wait({task}, timeout=GLANCE_S))[0]:
                if self.stage.bot.kills != kills:
                    raise Outage("ecos was killed before it answered")
                await self.stage.rest()
            return task.result()
        finally:
            task.cancel()

    def _item(self, subject: str) -> str:
        named, store = self.stage.names.get(subject), self.stage.world.store
        if not isinstance(named, NamedIssue):
            return subject
        return f"{store.full_name(store.repositories[named.repo])}#{named.number}"

"""A scripted coding agent built on the SDK of the Agent Client Protocol (ACP).

Usage: ``acp_agent.py works|hangs|stops|signed-out|quota|dies|decides|loops|detaches|keeps-detaching``.
"""

import asyncio
import os
import sys
from pathlib import Path
from typing import Any, cast

import acp
from acp import schema

SCENARIO = sys.argv[-1]
"""How the agent behaves."""


class ScriptedAcpAgent:
    """An ACP agent that writes its prompt to ``prompt.txt``, or fails in the way that ``SCENARIO`` names."""

    def on_connect(self, client: acp.Client) -> None:
        self._client = client
        self._cancelled = asyncio.Event()

    async def initialize(self, **_: Any) -> schema.InitializeResponse:
        return schema.InitializeResponse(protocol_version=1)

    async def new_session(self, cwd: str, mcp_servers: list[Any], **_: Any) -> schema.NewSessionResponse:
        if SCENARIO == "signed-out":
            raise acp.RequestError.auth_required()
        self._folder = Path(cwd)
        servers = "".join(server.model_dump_json() for server in mcp_servers)
        # It has the token, so it goes into the agent's own folder, and not into the work.
        (Path(os.environ["GH_CONFIG_DIR"]) / "server.json").write_text(servers, "utf-8")
        return schema.NewSessionResponse(session_id="s")

    async def prompt(self, prompt: list[Any], **_: Any) -> schema.PromptResponse:
        if SCENARIO == "dies":
            os._exit(3)
        if SCENARIO == "quota":
            raise acp.RequestError.internal_error({"details": "Quota exceeded"})
        if SCENARIO in ("detaches", "keeps-detaching"):
            return await self._detach(prompt[0].text)
        if SCENARIO == "decides":
            return await self._decide(prompt[0].text)
        for words in ("I wri", "te a file."):
            chunk = schema.AgentMessageChunk(content=schema.TextContentBlock(text=words))
            await self._client.session_update("s", chunk)
        usage = schema.UsageUpdate(used=1, size=9, cost=schema.Cost(amount=0.25, currency="USD"))
        if SCENARIO == "loops":
            await self._repeat_call()
        if SCENARIO in ("stops", "loops"):
            (self._folder / "started").touch()
            await self._cancelled.wait()
            await asyncio.sleep(0.3)
            await self._client.session_update("s", usage)
            return schema.PromptResponse(stop_reason="cancelled")
        await self._client.session_update("s", usage)
        if SCENARIO == "hangs":
            await asyncio.Event().wait()
        kinds: tuple[Any, ...] = "reject_once", "allow_always", "allow_once"
        answer = await self._client.request_permission(
            session_id="s",
            tool_call=schema.ToolCallUpdate(tool_call_id="1", title="Write prompt.txt"),
            options=[schema.PermissionOption(option_id=kind, name=kind, kind=kind) for kind in kinds],
        )
        if getattr(answer.outcome, "option_id", None) == "allow_once":
            (self._folder / "prompt.txt").write_text(prompt[0].text, "utf-8")
        return schema.PromptResponse(stop_reason="end_turn")

    async def _repeat_call(self) -> None:
        arguments = {"command": f"cat `{self._folder}`\n{os.environ['ECOS_TOKEN']}"}
        while not self._cancelled.is_set():
            call = schema.ToolCallStart(tool_call_id="1", title="bash", status="failed", raw_input=arguments)
            await self._client.session_update("s", call)
            await asyncio.sleep(0.02)

    async def _detach(self, prompt: str) -> schema.PromptResponse:
        """End the turn with a command in the background. ``detaches`` does so only until it is reminded."""
        words = "Nothing else is left."
        if SCENARIO == "keeps-detaching" or "background" not in prompt:
            call = schema.ToolCallStart(tool_call_id="1", title="shell", raw_input={"background": True})
            await self._client.session_update("s", call)
            words = "BEGIN SUMMARY\nBuilt it.\nEND SUMMARY"
        await self._client.session_update("s", schema.AgentMessageChunk(content=schema.TextContentBlock(text=words)))
        return schema.PromptResponse(stop_reason="end_turn")

    async def _decide(self, prompt: str) -> schema.PromptResponse:
        """Say in the final message that no change is needed, or report a decision once a person insists."""
        words = "## Summary\n\nAlready done: the schema has it."
        if "with an index" in prompt:
            (self._folder / "index.sql").write_text("index", "utf-8")
            words = "Added it.\n\n- **DECISION:** The index is unique."
        chunk = schema.AgentMessageChunk(content=schema.TextContentBlock(text=words))
        await self._client.session_update("s", chunk)
        return schema.PromptResponse(stop_reason="end_turn")

    async def cancel(self, **_: Any) -> None:
        """Note the cancellation. Only ``stops`` and ``loops`` obey it, and report their cost then."""
        self._cancelled.set()


if __name__ == "__main__":
    asyncio.run(acp.run_agent(cast(acp.Agent, ScriptedAcpAgent())))

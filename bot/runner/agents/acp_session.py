"""One turn with an agent that speaks the Agent Client Protocol. The SDK is slow to import, so this file is too."""

import asyncio
import json
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any, cast

import acp
from acp import schema

from bot.runner.agents.launch import Job
from bot.runner.agents.output import Kind, cause_in, event_in
from bot.system.places import find_command
from bot.system.terminal import SECOND_NAME

_SIGN_IN_REQUIRED = acp.RequestError.auth_required().code
_ENDS: dict[str, Kind] = {"end_turn": "exited", "max_tokens": "limit", "max_turn_requests": "limit"}


class Session:
    """To the SDK it is both the transport and the client. ``write`` leads to the agent's standard input."""

    def __init__(self, write: Callable[[bytes], None]) -> None:
        self._write = write
        self._received = asyncio.Queue[dict[str, Any] | None]()

    def feed(self, line: str | None) -> None:
        """A line of the agent's output, or ``None`` at its end. Updates are read in ``output.py``."""
        if line is None:
            self._received.put_nowait(None)
        elif (message := event_in(line)) and "id" in message:
            self._received.put_nowait(message)

    async def turn(self, job: Job, prompt: str) -> tuple[Kind | None, str]:
        """How it ended, and words for the log. ``None``: the agent exited before it answered."""
        agent = acp.connect_to_agent(cast(acp.Client, self), self)
        session = None
        try:
            version = (await agent.initialize(acp.PROTOCOL_VERSION)).protocol_version
            if version != acp.PROTOCOL_VERSION:
                return "crashed", f"it speaks ACP {version}, and ecos {acp.PROTOCOL_VERSION}"
            created = await agent.new_session(str(job.workspace), mcp_servers=[*_list_servers(job)])
            session = created.session_id
            answer = await agent.prompt(session, [schema.TextContentBlock(text=prompt)])
            return _ENDS.get(answer.stop_reason, "crashed"), f"turn ended: {answer.stop_reason}"
        except acp.RequestError as error:
            words = f"{error} {error.data or ''}"
            usual: Kind = "sign-in" if error.code == _SIGN_IN_REQUIRED else "crashed"
            return cause_in(words) or usual, words
        except ConnectionError:
            return None, "it closed its output before the turn ended"
        except ValueError as error:
            return "crashed", f"its answer is not valid ACP: {error}"
        except asyncio.CancelledError:
            if session:
                await self.send(_cancellation(session))
            raise
        finally:
            await agent.close()

    async def request_permission(
        self, options: list[schema.PermissionOption], **_: Any
    ) -> schema.RequestPermissionResponse:
        """Nobody is there to ask. "Always" is the last choice, since the agent may save it in the user's settings."""
        for kind in ("allow_once", "allow_always"):
            for option in options:
                if option.kind == kind:
                    chosen = schema.AllowedOutcome(outcome="selected", option_id=option.option_id)
                    return schema.RequestPermissionResponse(outcome=chosen)
        return schema.RequestPermissionResponse(outcome=schema.DeniedOutcome(outcome="cancelled"))

    async def send(self, message: dict[str, Any]) -> None:
        self._write(f"{json.dumps(message)}\n".encode())

    async def receive(self) -> dict[str, Any] | None:
        return await self._received.get()

    async def close(self) -> None:
        """The caller ends the process."""


def _list_servers(job: Job) -> list[schema.McpServerStdio]:
    """List ecos as an MCP server, if the job has a token for it. Every agent must support a server on stdio."""
    if "ECOS_TOKEN" not in job.variables:
        return []
    if Path(job.profile.command[0]).stem == "goose":
        return []  # A server would replace all its own tools, the shell and the editor included.
    program = SECOND_NAME
    if not job.profile.wrapper:  # In a container it has another path.
        folders = os.get_exec_path(job.variables_for(agent=True))
        program = find_command(SECOND_NAME, folders) or SECOND_NAME
    variables = [schema.EnvVariable(name=name, value=text) for name, text in job.variables.items()]
    return [schema.McpServerStdio(name="ecos", command=program, args=["mcp"], env=variables)]


def _cancellation(session: str) -> dict[str, Any]:
    """Not sent through the SDK, which raises an error if the agent has just exited."""
    method = acp.AGENT_METHODS["session_cancel"]
    return {"jsonrpc": "2.0", "method": method, "params": {"sessionId": session}}

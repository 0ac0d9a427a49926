"""Runs one task with an agent that speaks the Agent Client Protocol (ACP).

The SDK is slow to import, so this file is too.
"""

import asyncio
import json
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any, cast

import acp
from acp import schema

from bot.basics.nested import get_nested_value
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.output import ExitKind, classify_error, parse_json_event
from bot.system.places import find_command
from bot.system.tasks import cancel_and_wait
from bot.system.terminal import ALTERNATIVE_PROGRAM_NAME

_CANCEL_GRACE_SECONDS = 3
"""How long an agent may take to end a cancelled turn. Some agents report their cost only at the end of a turn."""
_SIGN_IN_REQUIRED_CODE = acp.RequestError.auth_required().code
_KINDS_BY_STOP_REASON: dict[str, ExitKind] = {"end_turn": "exited", "max_tokens": "limit", "max_turn_requests": "limit"}
_BACKGROUND_ARGUMENTS = ("background", "is_background")
"""The arguments with which the tools of OpenCode and of Qwen Code return before their command has ended."""
_MAX_REMINDERS = 2
_BACKGROUND_REMINDER = """\
You have started something in the background. You will not be resumed when it ends: it is stopped as soon as you
end your response, and the files are then taken as they are. If your work needs it and it has not ended, wait for it
with a command in the foreground, and finish the work. Start nothing more in the background.
Then end as your task says. If your summary was in your last message, give all of it again.
"""


class AcpSession:
    """A session with an agent over the Agent Client Protocol. For the SDK it is both the transport and the client.

    ``write`` sends bytes to the agent's standard input.
    """

    def __init__(self, write: Callable[[bytes], None]) -> None:
        self.has_sent_prompt = False
        self._has_background_call = False
        """Whether the agent has put something into the background since its last prompt."""
        self._write = write
        self._incoming_messages = asyncio.Queue[dict[str, Any] | None]()

    def feed_line(self, line: str | None) -> None:
        """Pass a line of the agent's output to the SDK if it is a request or a response. None marks the end
        of the output.

        Session updates are not passed on, since ``output.py`` reads them.
        """
        if line is None:
            self._incoming_messages.put_nowait(None)
        elif (message := parse_json_event(line)) and "id" in message:
            self._incoming_messages.put_nowait(message)
        else:
            arguments = get_nested_value(message, "params", "update", "rawInput")
            self._has_background_call |= any(get_nested_value(arguments, key) is True for key in _BACKGROUND_ARGUMENTS)

    async def run_turn(self, launch_spec: LaunchSpec, prompt: str) -> tuple[ExitKind | None, str]:
        """Send ``prompt`` in a new session, and return how the turn ended together with a message for the log.

        An agent that has put a command into the background is reminded to finish its work.
        The kind of ending is None if the agent exited before it answered.
        """
        agent = acp.connect_to_agent(cast(acp.Client, self), self)
        try:
            version = (await agent.initialize(acp.PROTOCOL_VERSION)).protocol_version
            if version != acp.PROTOCOL_VERSION:
                return "crashed", f"it speaks ACP {version}, and ecos {acp.PROTOCOL_VERSION}"
            created = await agent.new_session(str(launch_spec.workspace), mcp_servers=[*_list_mcp_servers(launch_spec)])
            session = created.session_id
            self.has_sent_prompt = True
            # OpenCode 2 tells its model to end the turn and be resumed. It then goes on unseen, so waiting cannot help.
            for text in (prompt, *[_BACKGROUND_REMINDER] * _MAX_REMINDERS):
                self._has_background_call = False
                turn = asyncio.create_task(agent.prompt(session, [schema.TextContentBlock(text=text)]))
                reason = (await self._wait_for_turn(session, turn)).stop_reason
                if reason != "end_turn" or not self._has_background_call:
                    return _KINDS_BY_STOP_REASON.get(reason, "crashed"), f"turn ended: {reason}"
        except acp.RequestError as error:
            message = f"{error} {error.data or ''}"
            default_kind: ExitKind = "sign-in" if error.code == _SIGN_IN_REQUIRED_CODE else "crashed"
            return classify_error(message) or default_kind, message
        except ConnectionError:
            return None, "it closed its output before the turn ended"
        except ValueError as error:
            return "crashed", f"its answer is not valid ACP: {error}"
        finally:
            await agent.close()
        return "crashed", "it kept ending its turn with a command in the background"

    async def _wait_for_turn(self, session: str, turn: asyncio.Task[schema.PromptResponse]) -> schema.PromptResponse:
        """Return the agent's answer. If this call is cancelled, first give the agent a moment to end its turn."""
        try:
            await asyncio.wait([turn])
            return turn.result()
        except asyncio.CancelledError:
            await self.send(_build_cancel_message(session))
            await asyncio.wait([turn], timeout=_CANCEL_GRACE_SECONDS)
            raise
        finally:
            await cancel_and_wait(turn)

    async def request_permission(
        self, options: list[schema.PermissionOption], **_: Any
    ) -> schema.RequestPermissionResponse:
        """Grant the permission that the agent requests, since nobody is there to ask.

        "Allow always" is the last choice, since the agent may save it in the user's settings.
        """
        for kind in ("allow_once", "allow_always"):
            for option in options:
                if option.kind == kind:
                    chosen = schema.AllowedOutcome(outcome="selected", option_id=option.option_id)
                    return schema.RequestPermissionResponse(outcome=chosen)
        return schema.RequestPermissionResponse(outcome=schema.DeniedOutcome(outcome="cancelled"))

    async def send(self, message: dict[str, Any]) -> None:
        self._write(f"{json.dumps(message)}\n".encode())

    async def receive(self) -> dict[str, Any] | None:
        return await self._incoming_messages.get()

    async def close(self) -> None:
        """Do nothing, since the caller ends the agent's process."""


def _list_mcp_servers(launch_spec: LaunchSpec) -> list[schema.McpServerStdio]:
    """List ecos as an MCP server, if the launch has a token for it. Every agent must support a server on stdio."""
    if "ECOS_TOKEN" not in launch_spec.variables:
        return []
    if Path(launch_spec.profile.command[0]).stem == "goose":
        return []  # A server would replace all its own tools, the shell and the editor included.
    program = ALTERNATIVE_PROGRAM_NAME
    if not launch_spec.profile.wrapper:  # In a container it has another path.
        folders = os.get_exec_path(launch_spec.build_environment(agent=True))
        program = find_command(ALTERNATIVE_PROGRAM_NAME, folders) or ALTERNATIVE_PROGRAM_NAME
    variables = [schema.EnvVariable(name=name, value=text) for name, text in launch_spec.variables.items()]
    return [schema.McpServerStdio(name="ecos", command=program, args=["mcp"], env=variables)]


def _build_cancel_message(session: str) -> dict[str, Any]:
    """Return the JSON-RPC message that cancels ``session``.

    It is not sent through the SDK, which raises an error if the agent has just exited.
    """
    method = acp.AGENT_METHODS["session_cancel"]
    return {"jsonrpc": "2.0", "method": method, "params": {"sessionId": session}}

"""Declares the tools with which agents and the terminal use sessions."""

from bot.api.operation import HandlerParts, OperationEffect, Tool
from bot.features.agents.sessions.tools import arguments as types
from bot.features.agents.sessions.tools.service import SessionTools


def _get_session_tools(parts: HandlerParts) -> SessionTools:
    return parts[SessionTools]


READS = OperationEffect.READS
FINAL = OperationEffect.IRREVERSIBLE

CREATE = Tool(
    "session.create",
    types.SessionCreate,
    types.SessionReport,
    lambda bot: _get_session_tools(bot).create,
    title="Create a session",
)
JOIN = Tool(
    "session.join",
    types.SessionJoin,
    types.SessionReport,
    lambda bot: _get_session_tools(bot).join,
    title="Join a session",
)
NOTE = Tool(
    "session.note",
    types.SessionNote,
    types.SessionNoted,
    lambda bot: _get_session_tools(bot).add_note,
    local=True,
    title="Write in a session",
)
SHOW = Tool(
    "session.show",
    types.SessionShow,
    types.SessionReport,
    lambda bot: _get_session_tools(bot).show,
    READS,
    local=True,
    title="Read a session",
)
LIST = Tool(
    "session.list",
    types.SessionList,
    types.SessionRows,
    lambda bot: _get_session_tools(bot).list_sessions,
    READS,
    local=True,
    title="List sessions",
)
RESTORE = Tool(
    "session.restore",
    types.SessionRestore,
    types.SessionReport,
    lambda bot: _get_session_tools(bot).restore,
    title="Restore a session",
)
ERASE = Tool(
    "session.erase",
    types.SessionErase,
    types.SessionOutcome,
    lambda bot: _get_session_tools(bot).erase,
    FINAL,
    title="Erase a note",
)
CLOSE = Tool(
    "session.close",
    types.SessionClose,
    types.SessionOutcome,
    lambda bot: _get_session_tools(bot).close,
    FINAL,
    title="Close a session",
)

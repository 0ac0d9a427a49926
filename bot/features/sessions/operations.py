"""The tools for sessions."""

from typing import TYPE_CHECKING

from bot.api.arguments import JsonObject
from bot.api.operation import Effect, Parts, Tool
from bot.features.sessions.tools import arguments as types

if TYPE_CHECKING:
    from bot.features.sessions.tools.service import SessionTools


def _tools(parts: Parts) -> "SessionTools":
    from bot.features.sessions.tools.service import SessionTools

    return parts[SessionTools]


READS, FINAL = Effect.READS, Effect.IRREVERSIBLE

CREATE = Tool("session.create", types.SessionCreate, JsonObject, lambda bot: _tools(bot).create)
JOIN = Tool("session.join", types.SessionJoin, JsonObject, lambda bot: _tools(bot).join)
NOTE = Tool("session.note", types.SessionNote, JsonObject, lambda bot: _tools(bot).note, local=True)
SHOW = Tool(
    "session.show", types.SessionShow, JsonObject, lambda bot: _tools(bot).show, READS, local=True
)
LIST = Tool(
    "session.list", types.SessionList, JsonObject, lambda bot: _tools(bot).rows, READS, local=True
)
RESTORE = Tool("session.restore", types.SessionRestore, JsonObject, lambda bot: _tools(bot).restore)
ERASE = Tool("session.erase", types.SessionErase, JsonObject, lambda bot: _tools(bot).erase, FINAL)
CLOSE = Tool("session.close", types.SessionClose, JsonObject, lambda bot: _tools(bot).close, FINAL)

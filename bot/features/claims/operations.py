"""The tools for claims, and the operations of ``ecos agent``."""

from typing import TYPE_CHECKING

from bot.api.arguments import JsonObject, Named, Outcome
from bot.api.operation import Effect, Operation, Parts, Tool
from bot.features.claims.tools import arguments as types
from bot.features.claims.tools.arguments import Added, AgentRow
from bot.messaging.jsonrpc import Nothing

if TYPE_CHECKING:
    from bot.features.claims.tools.registry import AgentRegistry
    from bot.features.claims.tools.service import ClaimTools


def _tools(parts: Parts) -> "ClaimTools":
    from bot.features.claims.tools.service import ClaimTools

    return parts[ClaimTools]


def _registry(parts: Parts) -> "AgentRegistry":
    from bot.features.claims.tools.registry import AgentRegistry

    return parts[AgentRegistry]


READS = Effect.READS

READY = Tool("work.ready", types.Ready, types.ReadyList, lambda bot: _tools(bot).ready, READS)
NEXT = Tool("work.next", types.Next, types.NextOutcome, lambda bot: _tools(bot).next)
CLAIM = Tool("work.claim", types.Claim, Outcome, lambda bot: _tools(bot).claim_with_paths)
CONTEXT = Tool("work.context", types.Context, JsonObject, lambda bot: _tools(bot).context, READS)
NOTE = Tool("work.note", types.Note, Outcome, lambda bot: _tools(bot).note)
DISCOVERED = Tool("work.discovered", types.Discovered, Outcome, lambda bot: _tools(bot).discovered)
RELEASE = Tool("work.release", types.Release, Outcome, lambda bot: _tools(bot).release)
DONE = Tool("work.done", types.Done, Outcome, lambda bot: _tools(bot).done, Effect.IRREVERSIBLE)
INBOX = Tool("work.inbox", types.Inbox, types.InboxContents, lambda bot: _tools(bot).inbox)

ADD_AGENT = Operation("agents.add", AgentRow, Added, lambda bot: _registry(bot).add)
LIST_AGENTS = Operation(
    "agents.list", Nothing, list[AgentRow], lambda bot: _registry(bot).rows, READS
)
REVOKE_AGENT = Operation("agents.revoke", Named, str, lambda bot: _registry(bot).revoke)

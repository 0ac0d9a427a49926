"""The tools for claims, and the operations of ``ecos agent``."""

from typing import TYPE_CHECKING

from bot.api.arguments import Named, Outcome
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

READY = Tool(
    "work.ready",
    types.Ready,
    types.ReadyList,
    lambda bot: _tools(bot).ready,
    READS,
    title="List ready issues",
)
NEXT = Tool(
    "work.next",
    types.Next,
    types.NextOutcome,
    lambda bot: _tools(bot).next,
    title="Claim the next issue",
)
CLAIM = Tool(
    "work.claim",
    types.Claim,
    Outcome,
    lambda bot: _tools(bot).claim_with_paths,
    title="Claim an issue",
    for_runs=True,
)
CONTEXT = Tool(
    "work.context",
    types.Context,
    types.ContextReport,
    lambda bot: _tools(bot).context,
    READS,
    slow=True,
    title="Read an issue",
    open_world=True,
    for_runs=True,
)
NOTE = Tool(
    "work.note",
    types.Note,
    Outcome,
    lambda bot: _tools(bot).note,
    title="Leave a note",
    for_runs=True,
)
DISCOVERED = Tool(
    "work.discovered",
    types.Discovered,
    Outcome,
    lambda bot: _tools(bot).discovered,
    title="File an issue",
    for_runs=True,
)
RELEASE = Tool(
    "work.release", types.Release, Outcome, lambda bot: _tools(bot).release, title="Release a claim"
)
BLOCK = Tool(
    "work.block",
    types.Block,
    Outcome,
    lambda bot: _tools(bot).holds.block,
    title="Wait for a blocker",
    for_runs=True,
)
ASK = Tool(
    "work.ask",
    types.Ask,
    Outcome,
    lambda bot: _tools(bot).holds.ask,
    title="Ask a person",
    for_runs=True,
)
DONE = Tool(
    "work.done",
    types.Done,
    Outcome,
    lambda bot: _tools(bot).done,
    Effect.IRREVERSIBLE,
    title="Finish an issue",
)
INBOX = Tool(
    "work.inbox",
    types.Inbox,
    types.InboxContents,
    lambda bot: _tools(bot).inbox,
    slow=True,
    title="Read the inbox",
)

ADD_AGENT = Operation("agents.add", AgentRow, Added, lambda bot: _registry(bot).add)
LIST_AGENTS = Operation(
    "agents.list", Nothing, list[AgentRow], lambda bot: _registry(bot).rows, READS
)
REVOKE_AGENT = Operation("agents.revoke", Named, str, lambda bot: _registry(bot).revoke)

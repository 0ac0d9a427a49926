"""Declares the tools with which agents work on issues, and the operations behind ``ecos agent`` and ``answer``.

Runners call ``context`` and ``ask`` too, so these two are in ``bot/runner_api/operations.py``.
"""

from bot.api.arguments import NameArguments, Outcome
from bot.api.operation import HandlerParts, Operation, OperationEffect, Tool
from bot.features.agents.tools.registry import AgentRegistry
from bot.features.agents.tools.service import ClaimTools
from bot.messaging.jsonrpc import Nothing
from bot.runner_api import agent_tools as types
from bot.runner_api.agent_tools import AddAgentResult, AgentRow


def _get_claim_tools(parts: HandlerParts) -> ClaimTools:
    return parts[ClaimTools]


def _get_agent_registry(parts: HandlerParts) -> AgentRegistry:
    return parts[AgentRegistry]


READS = OperationEffect.READS

READY = Tool(
    "work.ready",
    types.Ready,
    types.ReadyList,
    lambda bot: _get_claim_tools(bot).list_ready_issues,
    READS,
    title="List ready issues",
)
NEXT = Tool(
    "work.next",
    types.Next,
    types.NextOutcome,
    lambda bot: _get_claim_tools(bot).claim_next_issue,
    title="Claim the next issue",
)
CLAIM = Tool(
    "work.claim",
    types.Claim,
    Outcome,
    lambda bot: _get_claim_tools(bot).claim_with_paths,
    title="Claim an issue",
    for_runs=True,
)
NOTE = Tool(
    "work.note", types.Note, Outcome, lambda bot: _get_claim_tools(bot).add_note, title="Leave a note", for_runs=True
)
DISCOVERED = Tool(
    "work.discovered",
    types.Discovered,
    Outcome,
    lambda bot: _get_claim_tools(bot).file_discovered_issue,
    title="File an issue",
    for_runs=True,
)
RELEASE = Tool(
    "work.release", types.Release, Outcome, lambda bot: _get_claim_tools(bot).release_claim, title="Release a claim"
)
BLOCK = Tool(
    "work.block",
    types.Block,
    Outcome,
    lambda bot: _get_claim_tools(bot).holds.block_issue,
    title="Wait for a blocker",
    for_runs=True,
)
DONE = Tool(
    "work.done",
    types.Done,
    Outcome,
    lambda bot: _get_claim_tools(bot).finish_issue,
    OperationEffect.IRREVERSIBLE,
    title="Finish an issue",
)
INBOX = Tool(
    "work.inbox",
    types.Inbox,
    types.InboxResult,
    lambda bot: _get_claim_tools(bot).read_inbox,
    slow=True,
    title="Read the inbox",
)

ANSWER = Operation("questions.answer", types.Answer, str, lambda bot: _get_claim_tools(bot).answer_question, slow=True)

ADD_AGENT = Operation("agents.add", AgentRow, AddAgentResult, lambda bot: _get_agent_registry(bot).add_agent)
LIST_AGENTS = Operation("agents.list", Nothing, list[AgentRow], lambda bot: _get_agent_registry(bot).list_agents, READS)
REVOKE_AGENT = Operation("agents.revoke", NameArguments, str, lambda bot: _get_agent_registry(bot).revoke_agent)

"""Implements ``ecos answer``. The rule that decides the dashboard's answers decides it too."""

import asyncio

from bot.api.arguments import MAX_TEXT_LENGTHS
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.features.agents.claims.hold_facts import AnswerSubmitted, NoChangeConfirmed
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.text import Text
from bot.runner_api.agent_tools import Answer
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.standing_back import require_not_standing_back

MAX_ANSWER_LENGTH = MAX_TEXT_LENGTHS["question"]
_CLOSE_POLL_SECONDS = 0.25
_MAX_CLOSE_POLLS = 80


async def answer_question(calls: Calls, caller: Caller, params: Answer) -> str:
    """Answer or confirm the open question of an issue, and say what follows. Raises UserMistake or Outage."""
    require_not_standing_back(caller.state)
    item = caller.resolve_item(params.item)
    name = str(caller.format_item_name(item))
    question = find_open_question(item, caller.state)
    if question is None:
        raise UserMistake(f"{name} has no open question.\n  List those that have: `ecos brief --all`")
    if question.not_planned:
        raise UserMistake(
            f"an agent proposes to drop {name}. If you agree, close it.\n  Keep it: `ecos release '{name}'`"
        )
    if params.confirm:
        if params.text:
            raise UserMistake("give either an answer or --confirm: an answer starts an agent again")
        if not question.unchanged_in:
            raise UserMistake(f"{name} has nothing to confirm: give your answer as a text")
        cause = await _submit(calls, NoChangeConfirmed(item, DASHBOARD_OPERATOR, question.text))
        return await _wait_for_closing(calls, cause, name)
    words = params.text.replace("\r\n", "\n").strip()
    if not 0 < len(words) <= MAX_ANSWER_LENGTH:
        raise UserMistake(f"an answer needs 1 to {MAX_ANSWER_LENGTH:,} characters, and this one has {len(words):,}")
    text = calls.build_text(words, item)
    answer = AnswerSubmitted(item, DASHBOARD_OPERATOR, question.text, text.id, on_terminal=True)
    await _submit(calls, answer, text)
    return f"Your answer is saved. The next agent that works on {name} gets it."


async def _submit(calls: Calls, inbound: AnswerSubmitted | NoChangeConfirmed, *texts: Text) -> str:
    """Have ``inbound`` decided, and return its cause in the log. Raises UserMistake if it is refused."""
    cause, refusals = await calls.submit_and_await_decision(inbound, *texts)
    if refusals:
        raise UserMistake("nothing was done: the question has just ended.\n  Details: `ecos brief`")
    return cause


async def _wait_for_closing(calls: Calls, cause: str, name: str) -> str:
    """Wait until GitHub has closed the issue, so that ``ecos merge`` can follow at once, and say how that went."""
    for _ in range(_MAX_CLOSE_POLLS):
        outcome = next(calls.list_outcomes(cause), None)
        if isinstance(outcome, str):
            raise UserMistake(f"ecos cannot close {name} ({outcome}): close it as completed on GitHub")
        if outcome is not None:
            return f"Confirmed: {name} needs no change, and is closed as completed."
        await asyncio.sleep(_CLOSE_POLL_SECONDS)
    return f"Confirmed. ecos closes {name} as soon as it can write to GitHub."

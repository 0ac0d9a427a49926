"""Posts what an agent's summary has for a person: a question, or the report that the issue needs no change."""

import re
from contextlib import suppress

from bot.api.arguments import MAX_TEXT_LENGTHS
from bot.basics.errors import Misconfigured, OperationFailed, Outage, UserMistake
from bot.runner.agents.log import add_to_log
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.prompts.task import QUESTION_PREFIX
from bot.runner.publishing.pushed_work import sanitize_text
from bot.runner_api.agent_tools import Ask
from bot.runner_api.operations import ASK
from bot.runner_api.runs import AttemptSpec
from bot.text.agent_reports import find_no_change_report, says_no_change_is_needed

_QUESTION_PATTERN = re.compile(rf"[#*`\s]*{QUESTION_PREFIX.rstrip(':')}\s?:[*`]*\s*(\S.*)", re.DOTALL)


async def find_question(summary: str, spec: AttemptSpec, workspace: Workspace, *, has_finished: bool) -> str:
    """Return the part of ``summary`` that a person must answer or confirm, or nothing.

    Only an agent that ``has_finished`` without an error can report that no change is needed.
    """
    match = _QUESTION_PATTERN.match(summary)
    if match and not says_no_change_is_needed(match[1]):
        return match[1]
    report = match[1] if match else find_no_change_report(summary)
    if not (report and has_finished):
        return ""
    # An agent also calls an issue done if it finds the work of an earlier attempt, which must be published.
    changes = await workspace.collect_changes()
    is_pushed = spec.number in workspace.joined_issues if spec.joint else bool(changes.files)
    has_work = changes.edited or changes.problems or (is_pushed and not spec.repair_number)
    return "" if has_work else report


async def post_question(parts: RunnerParts, spec: AttemptSpec, workspace: Workspace, words: str) -> bool:
    """Post the agent's ``words`` as its question, unless there are none, and return whether they were posted."""
    if not words:
        return False
    question = sanitize_text(parts, spec, workspace, words)[: MAX_TEXT_LENGTHS["question"]]
    try:
        outcome = await parts.bot.call_with_retry(ASK, Ask(spec.item, question), spec.issue_token)
    except (Misconfigured, OperationFailed, UserMistake) as refusal:
        add_to_log(parts.folder.get_issue_files(spec.item).log, f"The question was not posted: {refusal}")
        return False
    if outcome["ok"] and says_no_change_is_needed(words):
        # Most likely no agent comes back. If this fails, the packages go once the issue is closed.
        with suppress(Outage, OSError):
            await workspace.remove_set_up_files()
    return outcome["ok"]

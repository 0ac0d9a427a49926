"""Posts the question of an agent that cannot run ``ecos ask`` and therefore wrote the question in its summary."""

import re

from bot.api.arguments import MAX_TEXT_LENGTHS
from bot.errors import Misconfigured, UserMistake
from bot.features.claims.operations import ASK
from bot.features.claims.tools.arguments import Ask
from bot.features.runs.arguments import RunnerJob
from bot.runner.agents.log import add_to_log
from bot.runner.delivery import sanitize_text
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.prompt import QUESTION_PREFIX

_QUESTION_PATTERN = re.compile(rf"[#*`\s]*{QUESTION_PREFIX}[*`]*\s*(\S.*)", re.DOTALL)


async def post_question(parts: RunnerParts, job: RunnerJob, workspace: Workspace) -> bool:
    """Post the agent's summary on the issue if it is marked as a question, and return whether it was posted."""
    match = _QUESTION_PATTERN.match(parts.get_agent_summary(job).read_text(job.turn))
    if match is None:
        return False
    question = sanitize_text(parts, job, workspace, match[1])[: MAX_TEXT_LENGTHS["question"]]
    try:
        outcome = await parts.bot.call_with_retry(ASK, Ask(job.item, question), job.issue_token)
    except (Misconfigured, UserMistake) as refusal:
        add_to_log(
            parts.folder.get_issue_files(job.item).log, f"The question was not posted: {refusal}"
        )
        return False
    return outcome["ok"]

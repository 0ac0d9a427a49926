"""Posts the question of an agent that cannot run ``ecos ask``, and wrote it in its summary."""

import re

from bot.api.arguments import SIZES
from bot.errors import Misconfigured, UserMistake
from bot.features.claims.operations import ASK
from bot.features.claims.runs.arguments import Job
from bot.features.claims.tools.arguments import Ask
from bot.runner.agents.log import add_to_log
from bot.runner.delivery import clean_text
from bot.runner.git.workspace import Workspace
from bot.runner.parts import Parts
from bot.runner.prompt import QUESTION_MARK

_QUESTION = re.compile(rf"[#*`\s]*{QUESTION_MARK}[*`]*\s*(\S.*)", re.DOTALL)


async def post_question(parts: Parts, job: Job, workspace: Workspace) -> bool:
    """Post the summary if it is marked as a question. Returns whether it was posted."""
    found = _QUESTION.match(parts.find_summary(job).read_text(job.turn))
    if found is None:
        return False
    question = clean_text(parts, job, workspace, found[1])[: SIZES["question"]]
    try:
        outcome = await parts.bot.insist(ASK, Ask(job.item, question), job.issue_token)
    except (Misconfigured, UserMistake) as refusal:
        add_to_log(parts.folder.issue(job.item).log, f"The question was not posted: {refusal}")
        return False
    return outcome["ok"]

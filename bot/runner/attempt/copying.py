"""Makes the change of the script that comes with ecos: it copies a file or folder from another repository."""

from dataclasses import replace

from bot.basics.errors import Outage
from bot.basics.vocabulary import Language
from bot.record.clients import AgentAttemptEnding
from bot.record.looks import CopyState
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.question import post_question
from bot.runner.copies.consent import may_overwrite
from bot.runner.copies.errors import CopyRefused
from bot.runner.copies.source import load_source
from bot.runner.copies.target import compare_copy, write_copy
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult
from bot.runner_api.agent_tools import ContextReport
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)


async def make_copy(
    parts: RunnerParts, claim: AttemptClaim, workspace: Workspace, context: ContextReport
) -> AttemptResult | None:
    """Compare the workspace with the job's source, and write the copy. Return a result if the attempt ends here."""
    job = claim.job
    language = Language(job.language)
    say = _TEXTS[language]

    async def ask(question: str, detail: str) -> AttemptResult:
        is_posted = await post_question(parts, job, workspace, question)
        return AttemptResult(AgentAttemptEnding.ASKED if is_posted else AgentAttemptEnding.REFUSED, detail)

    if job.copy is None:
        return await ask(say.copy_unknown(), "it names nothing that may be copied")
    task = job.copy.task
    try:
        source = await load_source(parts, job.copy.repository, task.source)
        claim.progress.on_start()
        async with workspace.edit_index() as git:
            outcome = await compare_copy(git, source)
            questions = context.get("questions", ())
            is_allowed = outcome.state is not CopyState.CHANGED or may_overwrite(outcome.version, task, questions)
            if is_allowed:
                await write_copy(git, outcome)
    except CopyRefused as refusal:
        return await ask(say.copy_refused(reason=refusal.obstacle.describe(language)), "the copy cannot be made")
    except Outage as outage:
        return AttemptResult(AgentAttemptEnding.CLONE_FAILED, str(outage))
    if not is_allowed:
        question = say.copy_changed(
            path=outcome.changed_paths[0],
            other_count=len(outcome.changed_paths) - 1,
            repository=job.copy.repository,
            version=outcome.version,
        )
        return await ask(question, "the copy has local changes")
    parts.folder.get_issue_files(job.item).update_attempt(overwritten_paths=outcome.changed_paths)
    # A copied file is no litter, even if it has the name of an agent's own settings.
    await workspace.save_intent(replace(workspace.get_intent(job.turn), named_files=tuple(outcome.written)))
    return None

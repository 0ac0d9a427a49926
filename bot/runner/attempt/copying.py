"""Makes the change of the script that comes with ecos: it copies a file or folder from another repository."""

from copy import replace

from bot.basics.errors import Outage
from bot.basics.vocabulary import Language
from bot.record.clients import AgentAttemptEnding
from bot.record.previews import CopyState, CopyTask
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.question import post_question
from bot.runner.copies.consent import may_overwrite
from bot.runner.copies.errors import CopyRefused
from bot.runner.copies.rules import CopyOutcome, SourceFiles
from bot.runner.copies.source import load_source
from bot.runner.copies.target import compare_copy, write_copy
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.pushes.checking import check_source_pushes
from bot.runner.result import AttemptResult
from bot.runner_api.agent_tools import ContextReport
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)


async def make_copy(
    parts: RunnerParts, claim: AttemptClaim, workspace: Workspace, context: ContextReport
) -> AttemptResult | None:
    """Compare the workspace with the attempt's source, and write the copy. Return a result if the attempt ends here."""
    spec = claim.spec
    language = Language(spec.language)
    say = _TEXTS[language]

    async def ask(question: str, detail: str) -> AttemptResult:
        is_posted = await post_question(parts, spec, workspace, question)
        return AttemptResult(AgentAttemptEnding.ASKED if is_posted else AgentAttemptEnding.REFUSED, detail)

    if spec.copy is None:
        return await ask(say.copy_unknown(), "it names nothing that may be copied")
    task = spec.copy.task
    try:
        source = await load_source(parts, spec.copy.repository, task.source)
        if spec.copy.approved_at is not None:
            await check_source_pushes(parts, spec.copy.repository, source.source, spec.copy.approved_at)
        claim.progress.on_start()
        async with workspace.edit_index() as git:
            outcome = await compare_copy(git, source, workspace.base_commit)
            is_agreed = may_overwrite(outcome.version, task, context.get("questions", ()))
            if is_agreed and outcome.removed_paths:
                outcome = await compare_copy(git, source, workspace.base_commit, restores=True)
            is_allowed = is_agreed or not _needs_consent(outcome, source, task)
            if is_allowed:
                await write_copy(git, outcome)
        authors = await source.history.list_authors(outcome.replaced_digests)
    except CopyRefused as refusal:
        return await ask(say.copy_refused(reason=refusal.obstacle.describe(language)), "the copy cannot be made")
    except Outage as outage:
        return AttemptResult(AgentAttemptEnding.CLONE_FAILED, str(outage))
    if not is_allowed:
        return await ask(_word_question(outcome, spec.copy.repository, language), "the copy has local changes")
    parts.folder.get_issue_files(spec.item).update_attempt(
        overwritten_paths=(*outcome.changed_paths, *(outcome.removed_paths if is_agreed else ())),
        removed_paths=() if is_agreed else outcome.removed_paths,
        source_authors=authors,
        paths_given_bit=outcome.paths_given_bit,
        paths_given_lf=outcome.paths_given_lf,
    )
    # A copied file is no litter, even if it has the name of an agent's own settings, or only other line ends.
    await workspace.save_intent(replace(workspace.get_intent(spec.repair_number), named_files=tuple(outcome.written)))
    return None


def _needs_consent(outcome: CopyOutcome, source: SourceFiles, task: CopyTask) -> bool:
    """Return whether the copy has local edits, is gone as a whole, or may have been ticked for its removed files."""
    is_gone = outcome.state is CopyState.CHANGED and len(outcome.removed_paths) == len(source.files)
    # A tick for another version may have been for the removed files, which must not stay away in silence.
    return is_gone or bool(outcome.changed_paths or (task.overwrites and outcome.removed_paths))


def _word_question(outcome: CopyOutcome, repository: str, language: Language) -> str:
    """Ask whether the copy may undo the local changes of ``outcome``."""
    say = _TEXTS[language]
    sentences = []
    if removed := outcome.removed_paths:
        sentences.append(say.copy_removed(path=removed[0], other_count=len(removed) - 1))
    if changed := outcome.changed_paths:
        sentences.append(say.copy_changed(path=changed[0], other_count=len(changed) - 1, repository=repository))
    return " ".join((*sentences, say.copy_consent(version=outcome.version)))

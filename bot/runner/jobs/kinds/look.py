"""Looks at the base branches of many repositories, as many at once as there are slots. Nothing is pushed."""

import asyncio
from collections.abc import Sequence
from copy import replace

from bot.basics.errors import Outage
from bot.record.previews import MAX_NAMED_PATHS, CopyState, NamedPaths, Sighting
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.copies.errors import CopyRefused, NewCopyRefused, SourceMissing, SourceTooLarge
from bot.runner.copies.rules import SourceFiles
from bot.runner.copies.source import load_source
from bot.runner.copies.target import apply_copy
from bot.runner.folder import IssueFiles
from bot.runner.git.tree_entries import read_entries
from bot.runner.jobs.session import JobSession
from bot.runner.parts import RunnerEvent
from bot.runner.previews.scratch_clone import ScratchClone, clone_tip
from bot.runner.previews.script_trial import ScriptTrials
from bot.runner.previews.searching import find_matching_searches, needs_contents
from bot.runner.previews.trial_tree import TrialTree
from bot.runner_api.previews import PreviewFailure, PreviewInput, PreviewReport, PreviewTarget
from bot.system.private_files import make_private_folder
from bot.system.tasks import cancel_and_wait
from bot.text.secrets import SecretScanner
from bot.toolchains.file_checks.file_kinds import is_document

MIN_READING_SLOTS = 8
"""Searches and copies run no code and mostly wait for GitHub, so they need not keep to a profile's few slots."""
_MAX_FAULT_CHARS = 2_000
_FAILURES_BY_REFUSAL: dict[type[CopyRefused], PreviewFailure] = {
    SourceMissing: PreviewFailure.SOURCE_MISSING,
    SourceTooLarge: PreviewFailure.SOURCE_TOO_LARGE,
}


async def run_job(session: JobSession) -> None:
    """Report a sighting for each repository, or why there can be none. Raises Misconfigured, Outage and OSError."""
    parts = session.parts
    job_input = session.read_input(PreviewInput)
    question = job_input.question
    source = None
    if question.script:
        if not parts.profile.script or parts.profile.is_built_in:
            detail = f"{question.script} is no script of yours: name a profile with `script: true`"
            await session.report(PreviewReport(failure=PreviewFailure.UNKNOWN_SCRIPT, detail=detail))
            return
        await asyncio.to_thread(parts.check_programs)
    elif question.copy:
        try:
            source = await load_source(parts, job_input.source_name, question.copy)
        except CopyRefused as refusal:
            failure = _FAILURES_BY_REFUSAL.get(type(refusal), PreviewFailure.SOURCE_UNFIT)
            await session.report(PreviewReport(failure=failure, detail=str(refusal)))
            return
        await session.report(PreviewReport(source=source.source))
    await _Looker(session, job_input, source).preview_all()


class _Looker:
    """The slots of one preview, which take the repositories from one queue."""

    def __init__(self, session: JobSession, job_input: PreviewInput, source: SourceFiles | None) -> None:
        self._session = session
        self._parts = session.parts
        self._input = job_input
        self._source = source
        self._targets = iter(job_input.targets)
        self._sent_changes: set[str] = set()
        self._script = ScriptTrials(session.parts, job_input.question.task, session.job.seconds)
        session.count_agent(self._script)

    async def preview_all(self) -> None:
        slots = self._input.slots or int(self._parts.profile.limits.get("slots", 1))
        slots = max(slots, 1 if self._input.question.script else MIN_READING_SLOTS)
        tasks = [asyncio.create_task(self._run_slot(slot)) for slot in range(min(slots, len(self._input.targets)))]
        try:
            await asyncio.gather(*tasks)
        finally:
            await cancel_and_wait(*tasks, repeat_seconds=5)

    async def _run_slot(self, slot: int) -> None:
        files = self._parts.folder.get_preview_files(self._parts.profile.name, slot)
        async with self._session.use_files(files):
            make_private_folder(files.scratch)
            for target in self._targets:
                sighting = await self._preview_repository(target, files)
                if sighting.change in self._sent_changes:
                    sighting = replace(sighting, diff="")
                self._sent_changes.add(sighting.change)
                if not await self._session.report(PreviewReport(sighting=sighting)):
                    return

    async def _preview_repository(self, target: PreviewTarget, files: IssueFiles) -> Sighting:
        searches = self._input.question.searches
        has_contents = not searches or needs_contents(searches)
        # Each repository has a new folder, since Windows may refuse to delete the last one.
        folder = files.scratch / str(target.repo)
        try:
            async with clone_tip(self._parts, target, folder, has_contents=has_contents) as clone:
                return await self._answer_question(clone, files)
        except (Outage, CannotStart, CopyRefused, OSError) as error:
            fault = self._parts.gather_secrets().mask(str(error) or repr(error))
            self._parts.report(RunnerEvent(event="notice", detail=f"The preview of {target.name} has failed: {fault}"))
            return Sighting(
                target.repo,
                fault=fault[:_MAX_FAULT_CHARS].encode(errors="replace").decode(),
                copy_state=CopyState.MISSING if isinstance(error, NewCopyRefused) else None,
            )

    async def _answer_question(self, clone: ScratchClone, files: IssueFiles) -> Sighting:
        question = self._input.question
        if not clone.commit:  # No pull request can change an empty repository.
            return Sighting(clone.target.repo, copy_state=CopyState.MISSING if self._source else None)
        if question.script:
            return await self._script.try_script(TrialTree(self._parts, clone), files)
        if self._source:
            if self._source.files.keys() - (await read_entries(clone.bare.git, clone.commit)).keys():
                await clone.fetch_history(self._parts.pulls.token())  # It tells a deleted file from a new one.
            return await _try_copy(TrialTree(self._parts, clone), self._source, self._parts.gather_secrets())
        return Sighting(clone.target.repo, found=await find_matching_searches(clone, question.searches))


async def _try_copy(trial: TrialTree, source: SourceFiles, secrets: SecretScanner) -> Sighting:
    tree = await trial.check_out()
    outcome = await apply_copy(tree.git, trial.path, source)
    sighting = Sighting(trial.clone.target.repo)
    if outcome.written or outcome.deleted:
        sighting = await trial.describe_change(tree, (await tree.git("write-tree")).strip())
    may_change_code = bool(sighting.change) and not sighting.changes_only_documents
    return replace(
        sighting,
        changes_only_documents=not may_change_code and all(map(is_document, outcome.removed_paths)),
        copy_state=outcome.state,
        copy_version=outcome.version,
        removed=_name_paths(outcome.removed_paths, secrets),
        moved=_name_paths(outcome.moved_paths, secrets),
        paths_given_bit=_name_paths(outcome.paths_given_bit, secrets),
        paths_given_lf=_name_paths(outcome.paths_given_lf, secrets),
    )


def _name_paths(paths: Sequence[str], secrets: SecretScanner) -> NamedPaths:
    named = (secrets.mask(path).encode(errors="replace").decode() for path in paths[:MAX_NAMED_PATHS])
    return NamedPaths(tuple(named), len(paths))

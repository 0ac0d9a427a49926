"""Presents pushed work to people, by writing its commit message and opening or updating its pull request."""

import re
from collections.abc import Sequence
from functools import partial
from pathlib import Path

from msgspec.structs import replace

from bot.basics.vocabulary import IssueRef
from bot.record.proof import MAX_COMMAND_CHARS, CommitProof, clean_proof
from bot.runner.agents.launch import format_command
from bot.runner.agents.log import read_log_sources
from bot.runner.git.workspace import Workspace
from bot.runner.github.pulls import PullRequest
from bot.runner.libraries.unmerged import PinnedSibling
from bot.runner.parts import RunnerParts
from bot.runner.publishing.description import (
    Report,
    has_news,
    render_pull_description,
    render_shared_pull_footer,
    restore_closing_line,
)
from bot.runner.publishing.names import mark_own_title, render_commit_subject, render_pull_title
from bot.runner.publishing.saved_reports import SavedReport, post_report, save_report
from bot.runner.publishing.shared_description import read_joined_issues
from bot.runner_api.agent_tools import ContextReport
from bot.runner_api.runs import MAX_SUMMARY_CHARS, MAX_TEST_COMMANDS, AttemptSpec, PushedWork
from bot.text.hidden_text import strip_invisible_characters
from bot.text.secrets import SecretScanner
from bot.toolchains.project_command import ProjectCommand


def build_commit_message(parts: RunnerParts, spec: AttemptSpec, workspace: Workspace) -> str:
    title, subject = _read_title_and_subject(parts, spec, workspace)
    return render_commit_subject(_mask_title(parts, spec), subject or title)


def _read_title_and_subject(parts: RunnerParts, spec: AttemptSpec, workspace: Workspace) -> tuple[str, str]:
    intent = workspace.get_intent(spec.repair_number)
    clean = partial(sanitize_text, parts, spec, workspace)
    return clean(intent.title), clean(intent.subject)


async def open_or_update_pull(
    parts: RunnerParts, spec: AttemptSpec, workspace: Workspace, context: ContextReport, report: Report
) -> PullRequest:
    """Open the pull request of a pushed branch, or add a comment or section to the one that the branch has.

    This raises Outage, and is safe to repeat. Nothing that a person has written in a description is lost.
    """
    if spec.is_persons_pull:
        await post_report(parts, spec, report, workspace.ref)
        return PullRequest(spec.number, "open", base=workspace.base)
    secrets = parts.gather_secrets(spec)
    issue = _mask_text(secrets, context.get("text") or "")
    template = "" if spec.repair_number else _mask_text(secrets, await workspace.read_pull_template())
    title = render_pull_title(_mask_title(parts, spec), *_read_title_and_subject(parts, spec, workspace))
    if spec.joint and not spec.repair_number:
        frame = mark_own_title(render_shared_pull_footer(spec, template), title)
        joined = await read_joined_issues(parts, workspace)
        await joined.wait_for_previous_section(parts.pulls, workspace)
        pull = await parts.pulls.find_or_open_pull(
            workspace.ref, workspace.branch, workspace.base, title, partial(joined.add_missing_sections, frame)
        )
        if not pull.created:
            ref = IssueRef(workspace.ref.repo, pull.number)
            await joined.fix_description(parts.pulls, ref)
            if spec.is_redone:
                await _describe_redone_work(parts, spec, report, ref)
        return pull

    def render_body() -> str:
        return mark_own_title(render_pull_description(_mask_title(parts, spec), report, issue, template), title)

    pull = await parts.pulls.find_or_open_pull(workspace.ref, workspace.branch, workspace.base, title, render_body)
    ref = IssueRef(workspace.ref.repo, pull.number)
    if spec.is_redone and not pull.created:
        await _describe_redone_work(parts, spec, report, ref)
    elif has_news(spec, report) and not pull.created:
        await post_report(parts, spec, report, ref)
    if spec.joint:
        joined = await read_joined_issues(parts, workspace)
        await joined.fix_description(parts.pulls, ref)
    return pull


async def _describe_redone_work(parts: RunnerParts, spec: AttemptSpec, report: Report, pull: IssueRef) -> None:
    """Let ``pull`` close the issue again, and report the new work."""
    description = await parts.pulls.read_description(pull)
    if (restored := restore_closing_line(description, spec.number)) != description:
        await parts.pulls.write_description(pull, restored, description)
    if has_news(spec, report):
        await post_report(parts, spec, report, pull)


def keep_report(parts: RunnerParts, spec: AttemptSpec, context: ContextReport, report: Report) -> None:
    """Save ``report`` if it is to become a section or a comment. Call it before the push."""
    is_needed = has_news(spec, report) if spec.repair_number else spec.joint is not None
    if is_needed:
        issue = _mask_text(parts.gather_secrets(spec), context.get("text") or "")
        public_spec = replace(_mask_title(parts, spec), issue_token="", joint=None)
        save_report(parts.folder, SavedReport(public_spec, report.commit, report, issue))


def describe_pushed_work(parts: RunnerParts, spec: AttemptSpec, workspace: Workspace, report: Report) -> PushedWork:
    """Return the part of ``report`` that the bot stores for the review."""
    log = parts.folder.get_issue_files(spec.item).log
    return PushedWork(
        branch=workspace.branch,
        commit=report.commit,
        summary=report.summary[:MAX_SUMMARY_CHARS],
        tests=tuple(command[:MAX_COMMAND_CHARS] for command in report.tests[:MAX_TEST_COMMANDS]),
        proof=report.proof,
        sources=read_log_sources(log),
    )


def sanitize_text(parts: RunnerParts, spec: AttemptSpec, workspace: Workspace, text: str) -> str:
    """Return ``text`` with secrets masked, and with the workspace and home folders shortened to ``.`` and ``~``."""
    home_folder = parts.environment.get("USERPROFILE") or parts.environment.get("HOME", "")
    relative = _shorten_paths(_mask_text(parts.gather_secrets(spec), text), workspace.path, ".")
    return _shorten_paths(relative, Path(home_folder), "~")


def build_report(
    parts: RunnerParts,
    spec: AttemptSpec,
    workspace: Workspace,
    proof: CommitProof,
    *,
    commit: str,
    unmerged_libraries: Sequence[PinnedSibling] = (),
    only_in_workspace: bool = False,
) -> Report:
    """Return all that people and the bot are told about ``commit``, with secrets masked."""
    clean = partial(sanitize_text, parts, spec, workspace)
    # Each word is masked apart, since quoting it for a shell can change a secret.
    commands = [
        ProjectCommand(tuple(map(clean, command.words)), command.folder)
        for command in parts.profile.test_commands_for(spec.repository)
    ]
    return Report(
        profile=parts.profile.name,
        is_script=parts.profile.script,
        summary=clean(parts.get_agent_summary(spec).read_report(spec.repair_number).to_text()),
        tests=[*map(format_command, commands)],
        stand_ins=tuple(f"{row.sibling.repository} {row.sibling.commit[:12]}" for row in unmerged_libraries),
        only_in_workspace=only_in_workspace,
        commit=commit,
        proof=clean_proof(_add_earlier_knowledge(spec, commit, proof), clean),
    )


def _add_earlier_knowledge(spec: AttemptSpec, commit: str, proof: CommitProof) -> CommitProof:
    """Return ``proof`` with what an earlier attempt has found out about ``commit``, and this one cannot repeat."""
    proofs = {row.commit: row.proof for row in spec.judged_commits}
    if spec.earlier_push:
        proofs[spec.earlier_push.commit] = spec.earlier_push.proof
    known = proofs.get(commit) or CommitProof()
    return replace(
        proof,
        earlier_tests=known.earlier_tests or proof.earlier_tests,
        review=proof.review or known.review,
        files=known.files or proof.files,
        merged_onto=proof.merged_onto or known.merged_onto,
        parent=proof.parent or known.parent,
        uncovered_folders=proof.uncovered_folders if proof.earlier_tests else known.uncovered_folders,
        refused_calls=known.refused_calls if proof.refused_calls is None else proof.refused_calls,
        unpublished=known.unpublished or proof.unpublished,
        overwritten_paths=known.overwritten_paths or proof.overwritten_paths,
        removed_paths=known.removed_paths or proof.removed_paths,
        source_authors=known.source_authors or proof.source_authors,
        paths_given_bit=known.paths_given_bit or proof.paths_given_bit,
        paths_given_lf=known.paths_given_lf or proof.paths_given_lf,
    )


def _shorten_paths(text: str, folder: Path, replacement: str) -> str:
    """Replace ``folder`` wherever it begins a path in ``text``, since it may contain the user's name."""
    if not folder.name:
        return text
    spellings = "|".join(map(re.escape, (str(folder), folder.as_posix())))
    return re.sub(rf"(?<![\w.])(?:{spellings})(?![\w-])", replacement, text)


def _mask_title(parts: RunnerParts, spec: AttemptSpec) -> AttemptSpec:
    secrets = parts.gather_secrets(spec)
    shared = spec.joint and replace(spec.joint, title=_mask_text(secrets, spec.joint.title))
    return replace(spec, title=_mask_text(secrets, spec.title), joint=shared)


def _mask_text(secrets: SecretScanner, text: str) -> str:
    """Return ``text`` with secrets masked.

    Call this before a text is cut or disarmed, since the secrets would not be recognised afterwards.
    """
    return secrets.mask(strip_invisible_characters(text))

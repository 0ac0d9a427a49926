"""``ecos split SENTENCE``: has the bot open a master issue for a typed text, and waits for the proposed split.

It first says which repositories are meant, and lets the person confirm or change them. With ``--no-plan`` and one
repository, the text becomes one issue for an agent, so the checks of an approval come before that question.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from copy import replace

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.client.checkout import find_github_host
from bot.cli.client.remote import call_as_operator
from bot.cli.client.targets import find_checkout_repository
from bot.cli.output.formatting import print_safe_text, strip_github_markup, wants_json
from bot.cli.output.summary import is_read_by_person
from bot.cli.plans.approval import run_preflight
from bot.cli.plans.draft_address import describe_draft_address
from bot.cli.plans.drafting import CommandReply
from bot.cli.plans.split_file import SplitOptions, request_split, should_plan_again
from bot.cli.terminal import require_confirmation
from bot.features.agents.plan_files.arguments import (
    PreviewReport,
    TypedPlan,
    TypedPlanAnswer,
    TypedPlanConfirmed,
    TypedPlanPreview,
)
from bot.features.agents.plan_files.operations import PREVIEW_TYPED, WRITE_TYPED
from bot.features.agents.plan_files.typed_text import clean_typed_text
from bot.features.agents.split.choice.selectors import LeftOutReason
from bot.features.agents.split.choice.words import split_repository_names
from bot.features.agents.split_drafts.comment import split_lines_and_code_blocks
from bot.runner_api.preflight.report import PreflightRequest
from bot.system.terminal import get_program_name, has_terminal, shell_join
from bot.work.batches import MAX_NAMED_OPEN_ISSUES

_DIFF_WITH_HEADING = re.compile(r"^[^\n]*\n\n(`{3,})diff\n.*?\n\1\n\n", re.MULTILINE | re.DOTALL)
_YES = ("y", "yes", "o", "oui")
_NO = ("", "n", "no", "non")
_LEFT_OUT_REASONS = {
    LeftOutReason.ARCHIVED: "as archived",
    LeftOutReason.FORK: "as forks",
    LeftOutReason.NO_ISSUES: "as issues are turned off",
    LeftOutReason.NO_PULL_REQUESTS: "as pull requests are turned off",
    LeftOutReason.FAILING: "as GitHub keeps failing there",
    LeftOutReason.UNREAD: "as ecos has not read yet what they use",
    LeftOutReason.NOT_SEARCHED: "as the runner could not search them",
}


def split_sentence(environment: Mapping[str, str], words: Sequence[str], options: SplitOptions) -> CommandReply:
    """Open the master issue of the sentence or plan in the first of ``words``, have it split, and return the reply.

    The other words are feedback.
    """
    text = clean_typed_text(words[0])
    feedback = words[1:]
    typed = TypedPlan(
        text=text,
        repositories=options.repositories,
        checkout=_find_checkout(environment),
        agent=options.agent,
        is_plan=options.is_plan,
        script=options.script,
        copy=options.copy,
        looks_first=options.looks_first,
    )
    confirmed = _agree_on_repositories(environment, typed, options)
    preview = confirmed.preview
    if _has_nothing_to_propose(preview, options):
        if preview.look and preview.look.faults:
            raise UserMistake("Nothing was written: the preview failed, and found nothing to change.")
        return {"ok": True, "message": "Nothing would change, so nothing was written."}
    if not preview.is_plan:
        return _start_without_plan(environment, confirmed)
    is_repeated = (preview.draft or preview.is_filed) and not feedback
    if preview.issue and is_repeated and not should_plan_again(environment, preview.issue, options):
        return _report_repetition(environment, preview.issue, preview, options)
    if feedback and not preview.has_planner:
        raise UserMistake(
            "Nothing was written: the words after the sentence are feedback, which needs a planner. "
            "If they belong to the sentence, put them inside its quotes"
        )
    item = call_as_operator(environment, WRITE_TYPED, confirmed)
    print_safe_text(f"{item} is the master issue.", err=True)
    reply = request_split(environment, item, feedback, options, source="your text")
    if preview.look and not options.yes and is_read_by_person() and "text" in reply:
        reply["text"] = _DIFF_WITH_HEADING.sub("", reply["text"])  # The person has just read them.
    return reply


def _start_without_plan(environment: Mapping[str, str], confirmed: TypedPlanConfirmed) -> CommandReply:
    item = call_as_operator(environment, WRITE_TYPED, confirmed)
    if confirmed.preview.issue:
        opening = f"{item} has this text already, so no other issue was filed."
    else:
        opening = f"{item} is filed, and a runner may take it."
    why, review, merge = (shell_join((get_program_name(), command, item)) for command in ("why", "plan", "merge"))
    steps = f"- Progress: `{why}`\n- Review: `{review}`\n- Merge: `{merge}`"
    return {"ok": True, "message": f"{opening}\n\n{steps}", "item": item}


def _find_checkout(environment: Mapping[str, str]) -> str:
    """Return the repository whose checkout is the current folder, or an empty text."""
    try:
        checkout = find_checkout_repository(find_github_host(environment))
    except Misconfigured:
        return ""
    return str(checkout.name) if checkout.repo else ""


def _has_nothing_to_propose(preview: TypedPlanPreview, options: SplitOptions) -> bool:
    look = preview.look
    return look is not None and not look.has_changes and bool(look.faults or not options.every)


def _fetch_preview(environment: Mapping[str, str], typed: TypedPlan, options: SplitOptions) -> TypedPlanAnswer:
    """Ask the bot what it would write, and show what its preview has found, unless the draft follows at once."""
    if typed.copy or typed.looks_first:
        print_safe_text("Previewing the change. Nothing is written meanwhile.", err=True)
    answer = call_as_operator(environment, PREVIEW_TYPED, typed)
    if answer.preview and (preview := answer.preview.look):
        if not options.yes or _has_nothing_to_propose(answer.preview, options):
            print_safe_text("\n".join(_list_preview_lines(preview)), err=True)
        for fault in preview.faults:
            print_safe_text(f"Warning: {fault}", err=True)
    return answer


def _list_preview_lines(preview: PreviewReport) -> Iterator[str]:
    """Yield what a preview has found as plain text, with its diffs indented."""
    for piece in split_lines_and_code_blocks(preview.text):
        if isinstance(piece, list):
            yield from (f"    {line}" for line in piece)
        elif piece:
            yield strip_github_markup(piece).replace("**", "")


def _agree_on_repositories(
    environment: Mapping[str, str], typed: TypedPlan, options: SplitOptions
) -> TypedPlanConfirmed:
    """Show what would be written until the person confirms it. Raises UserMistake if they do not."""
    yes = options.yes
    while True:
        answer = _fetch_preview(environment, typed, options)
        preview = answer.preview
        if preview is None:
            if yes or not has_terminal():
                raise UserMistake(
                    f"Nothing was written: {answer.problem}. Name the repositories with --repository NAME, or all"
                )
            print_safe_text(f"Before anything is written: {answer.problem}.", err=True)
            names = _ask("Which repositories are meant?")
        elif preview.issue or _has_nothing_to_propose(preview, options):
            return TypedPlanConfirmed(typed, preview)
        else:
            for sentence in _describe_preview(preview, will_ask=has_terminal() and not yes):
                print_safe_text(sentence, err=True)
            if options.every:
                print_safe_text(
                    f"ecos then repeats this each {options.every}.\n  End it: `ecos orders --end`", err=True
                )
            if not (preview.is_plan or wants_json()):
                request = PreflightRequest(test_bases=has_terminal() and not yes, repository=preview.repositories[0])
                run_preflight(environment, request, "Nothing was written.")
            if not (yes or has_terminal()):
                require_confirmation("Continue?", "written")
            names = "yes" if yes else _ask("Continue? [y/N, or other repositories]")
            if names.lower() in _YES:
                return TypedPlanConfirmed(typed, preview)
        typed = replace(typed, repositories=split_repository_names(names))


def _ask(question: str) -> str:
    """Return the answer to ``question``. Raises UserMistake if it is no, or empty."""
    answer = str(click.prompt(question, default="", show_default=False, err=True)).strip()
    if answer.lower() in _NO:
        raise UserMistake("Nothing was written.")
    return answer


def _describe_preview(preview: TypedPlanPreview, *, will_ask: bool) -> Iterator[str]:
    """Yield sentences that say what ecos will write where, who can read it, and which work it will not cover."""
    home, *others = preview.repositories
    if preview.look is None:
        yield f"Repositories: {', '.join(preview.repositories)}"
    for group in preview.left_out:
        yield f"Left out, {_LEFT_OUT_REASONS[group.reason]}: {group.shown_names}"
    if preview.unmatched_exceptions:
        words = ", ".join(preview.unmatched_exceptions)
        yield f"Warning: This exception names no repository, so it leaves none out: {words}"
    if preview.without_users:
        libraries = ", ".join(preview.without_users)
        yield f"ecos knows no repository that depends on {libraries}. If one does, add it by name."
    if preview.is_plan:
        yield f'ecos will open the master issue "{preview.title}" in {home}, and propose its issues.'
    else:
        yield f'ecos will file "{preview.title}" in {home}. An agent does it at once, starting from the base branch.'
    if preview.passed_over:
        names = ", ".join(preview.passed_over)
        all_names = ", ".join((*preview.repositories, *preview.passed_over))
        step = (
            f"answer with all that you mean, such as: {all_names}"
            if will_ask
            else "name each repository with --repository."
        )
        yield f"Your text may also mean {names}. If so, {step}"
    if preview.is_public:
        yield f"{home} is public: your text will become public."
    if preview.exposed:
        yield f"Your text has the name of {', '.join(preview.exposed)}, which not all readers of {home} may see."
    if preview.without_issues:
        yield (
            f"No issue can be filed in {', '.join(preview.without_issues)}, whose readers differ from "
            f"those of {home}. Split that work separately."
        )
    if preview.look:
        yield "Once you approve, each repository in which something changes gets an issue."
    elif preview.is_batch:
        yield "Once you approve, each repository gets an issue with your text."
    elif preview.is_one_issue and others:
        yield (
            f"There is no planner, so this becomes one issue, which changes only {home}. "
            f"To cover {', '.join(others)}, add --agent PROFILE, or split one sentence for each repository."
        )
    elif preview.is_one_issue:
        yield "There is no planner, so this becomes one issue. To have it planned, add --agent PROFILE."


def _report_repetition(
    environment: Mapping[str, str], item: str, preview: TypedPlanPreview, options: SplitOptions
) -> CommandReply:
    """Say that ``item`` was made from the same text, and where its draft waits or what is still open."""
    draft = preview.draft
    command = shell_join((get_program_name(), "split", item, *options.last_words))
    paragraphs = [f"{item} has this text already, so nothing was written."]
    if draft:
        paragraphs.append(describe_draft_address(environment, draft))
        paragraphs.append(f"- Approve: `ecos approve {draft}`\n- Draft it again: `{command}`")
    elif not options.is_plan:
        drop = shell_join((get_program_name(), "drop", item))
        paragraphs.append(f"Its batch has not ended. {_describe_open_issues(preview.still_open)}")
        paragraphs.append(
            "Once they are merged or dropped, the same command starts a new batch.\n\n"
            f"- Drop them all: `{drop}`\n- Add the repositories that have no issue: `{command}`"
        )
    else:
        paragraphs.append(f"To start over, close it.\n\nPropose what it lacks: `{command}`")
    return {"ok": True, "message": "\n\n".join(paragraphs), "item": item}


def _describe_open_issues(names: Sequence[str]) -> str:
    if not names:
        return "ecos is filing its issues."
    rest = names[MAX_NAMED_OPEN_ISSUES:]
    return f"Still open: {', '.join(names[:MAX_NAMED_OPEN_ISSUES])}{f' and {len(rest)} more' if rest else ''}."

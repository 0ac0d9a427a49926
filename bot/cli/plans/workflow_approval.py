"""``ecos approve --workflows``: shows the changes of workflows that wait, and approves exactly those."""

from collections.abc import Callable, Mapping, Sequence

import click

from bot.basics.errors import UserMistake
from bot.cli.client.checkout import complete_item
from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import print_safe_text, show_result, strip_punctuation
from bot.config.installation import is_in_agent_run
from bot.features.agents.runs.operations import APPROVE_WORKFLOWS, LIST_WORKFLOWS
from bot.features.agents.runs.workflows.arguments import ApproveWorkflowDiffs, ListWorkflowDiffs
from bot.system.terminal import has_terminal

OPTIONS = (
    click.Option(
        ["--workflows"],
        metavar="PLAN",
        help="Show the changes of workflows that wait in this plan or issue, and approve their push.",
    ),
    click.Option(["--yes"], is_flag=True, help="With --workflows, approve without asking for confirmation."),
)


def approve_workflows_or_draft(
    approve_draft: Callable[[Mapping[str, str], Sequence[str], bool | None], int],
    environment: Mapping[str, str],
    words: Sequence[str],
    *,
    together: bool | None,
    workflows: str | None,
    yes: bool,
) -> int:
    if workflows is None and not yes:
        return approve_draft(environment, words, together)
    if workflows is None or words or together is not None:
        raise UserMistake(
            "nothing was approved.\n  Approve a draft: `ecos approve [DRAFT]`\n"
            "  Approve workflows: `ecos approve --workflows PLAN [--yes]`"
        )
    return _approve_workflows(environment, workflows, is_confirmed=yes)


def _approve_workflows(environment: Mapping[str, str], plan: str, *, is_confirmed: bool) -> int:
    if is_in_agent_run(environment):
        raise UserMistake(
            "only a person can approve workflows and local actions: finish your work, and ecos will ask one"
        )
    plan = complete_item(strip_punctuation(plan), environment)
    diffs = call_as_operator(environment, LIST_WORKFLOWS, ListWorkflowDiffs(plan))
    if not diffs:
        raise UserMistake(
            f"no change of a workflow or local action waits in {plan}.\n  See where its work is: `ecos plan '{plan}'`"
        )
    for diff in diffs:
        print_safe_text(f"The proposed change for {', '.join(diff.issues)}:\n\n{diff.agent_diff}\n")
    print_safe_text("Once pushed, a workflow or local action runs with the secrets of its repository.")
    if not (is_confirmed or has_terminal()):
        raise UserMistake("nothing was approved: run this on a terminal, or add --yes")
    if not (is_confirmed or click.confirm("Approve exactly these diffs?", err=True)):
        raise UserMistake("nothing was approved. For another change, edit the issue; to give it up, close the issue")
    versions = tuple(version for diff in diffs for version in diff.versions)
    count = call_as_operator(environment, APPROVE_WORKFLOWS, ApproveWorkflowDiffs(plan, versions))
    message = f"Approved the changes of {count} {'issue' if count == 1 else 'issues'}. A runner will push the work."
    issues = [issue for diff in diffs for issue in diff.issues]
    show_result({"ok": True, "issues": issues, "message": message}, [message])
    return 0

"""``ecos checkout``: clones a plan's branches side by side, and sets them up after asking."""

import asyncio
from collections.abc import Iterator, Mapping
from copy import replace
from dataclasses import asdict
from pathlib import Path

import click

from bot.basics.errors import Outage, UserMistake
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.agents.runner_parts import open_runner_parts
from bot.cli.client.checkout import complete_item
from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import align_columns, print_safe_text, show_result, strip_punctuation
from bot.cli.terminal import json_option, pass_settings
from bot.config.installation import is_in_agent_run
from bot.features.pulls.merging.operations import PULLS_OPERATION
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.git.program import check_git_version
from bot.runner.plan_checkout.checkout import PlanCheckout
from bot.runner.plan_checkout.folder import choose_default_folder, open_plan_folder
from bot.runner.plan_checkout.profiles import PLAIN_PROFILE_NAME
from bot.runner.plan_checkout.set_up import CloneSetUp, build_shared_link_files
from bot.runner_api.plan_pulls import ListPlanPulls
from bot.system.terminal import format_set_variables, has_terminal, is_closed_pipe, shell_quote


@click.command("checkout")
@click.argument("plan")
@click.argument("folder", required=False, type=click.Path(file_okay=False, path_type=Path))
@click.option("--yes", is_flag=True, help="Set up and link without asking. That runs the branches' code.")
@click.option("--no-setup", is_flag=True, help="Only clone or update, and ask nothing.")
@json_option()
@pass_settings
def checkout_command(
    environment: Mapping[str, str], plan: str, folder: Path | None, *, yes: bool, no_setup: bool
) -> int:
    """Clone the branches of PLAN side by side into FOLDER, or update them there. Your own changes stay.

    PLAN may also be one issue or pull request. FOLDER is named after it, such as api-12. The command then shows what
    would set the clones up and link them as for the tests, and asks. The bot must be running. The exit code is 1 if
    something was left out, was left behind, or could not be set up.
    """
    if yes and no_setup:
        raise click.UsageError("give either --yes or --no-setup")
    if is_in_agent_run(environment):
        raise UserMistake("only a person can check out a plan")
    check_git_version()
    plan = complete_item(strip_punctuation(plan), environment)
    listed = call_as_operator(environment, PULLS_OPERATION, ListPlanPulls(plan))
    if not listed.pulls:
        raise UserMistake(
            f"{listed.item} has no open or merged pull request, so there is nothing to check out. "
            f"`ecos status '{listed.item}'` says how far it is."
        )
    # PowerShell leaves the tilde to the program.
    path = folder.expanduser() if folder else choose_default_folder(listed.item, Path.cwd())
    try:
        with open_plan_folder(path, listed.item) as plan_folder:
            checkout = PlanCheckout(listed, plan_folder)
            print_safe_text(f"{listed.item} in {plan_folder.path}")
            asyncio.run(_update_clones(checkout, environment, with_set_up=not no_setup))
            if checkout.set_ups and _confirm_set_ups(checkout, yes=yes):
                asyncio.run(_run_set_ups(checkout))
    except OSError as error:
        if is_closed_pipe(error):
            raise
        raise Outage(f"cannot check out into {path}: {error}") from None
    return _show_outcome(checkout)


async def _update_clones(checkout: PlanCheckout, environment: Mapping[str, str], *, with_set_up: bool) -> None:
    folder = locate_runner_folder(environment, None).create()
    async with open_runner_parts(environment, AgentLaunchProfile(PLAIN_PROFILE_NAME), folder) as opened:
        parts = replace(opened, report=lambda event: print_safe_text(event.detail, err=True))
        await checkout.update_clones(parts, environment)
        print_safe_text("\n".join(_describe_clones(checkout)))
        if with_set_up:
            await checkout.prepare_set_ups(parts, environment)


def _describe_clones(checkout: PlanCheckout) -> Iterator[str]:
    rows = [
        (
            f"  {report.folder}",
            f"{report.branch} at {report.commit[:7]}",
            " + ".join(f"#{number}" for number in report.pull_requests),
            report.message,
        )
        for report in checkout.reports.values()
    ]
    if rows:
        yield from align_columns(rows)
    for name in checkout.list_unused_folders():
        yield f"  {name} is left as it is: ecos has found no branch of the plan for it."
    for name, reason in checkout.left_out.items():
        yield f"  {name} is left out: {reason}."


def _confirm_set_ups(checkout: PlanCheckout, *, yes: bool) -> bool:
    print_safe_text("\nThis sets them up as for the tests, and runs the branches' code:")
    for set_up in checkout.set_ups:
        print_safe_text("\n".join(_describe_set_up(set_up)))
    if yes or (has_terminal() and click.confirm("Run it?", err=True)):
        return True
    print_safe_text("Nothing was run, so no package or link has changed. To run it, add --yes.")
    return False


def _describe_set_up(set_up: CloneSetUp) -> Iterator[str]:
    launch_spec = set_up.launch_spec
    wrapper = (
        f"with the isolation of {launch_spec.profile.name}" if launch_spec.profile.has_wrapper else "without isolation"
    )
    yield f"  {launch_spec.workspace.name}, {wrapper}:"
    for command in launch_spec.setup_commands:
        yield f"    {launch_spec.format_for_people(command)}"
    if not launch_spec.setup_commands:
        yield "    (no command is needed)"
    for row in set_up.surroundings.unmerged_libraries:
        yield f"    (../{row.sibling.name} is used in place of the pin of {row.pin.package})"


async def _run_set_ups(checkout: PlanCheckout) -> None:
    checkout.folder.replace_link_files(build_shared_link_files(checkout.set_ups))
    for set_up in checkout.set_ups:
        print_safe_text(f"Setting up {set_up.launch_spec.workspace.name} …")
        await checkout.run_set_up(set_up)


def _list_commands_to_try(set_up: CloneSetUp) -> list[str]:
    """List what a person types to run the tests with the link."""
    launch_spec = set_up.launch_spec
    lines = (
        f"cd {shell_quote(str(launch_spec.workspace))}",
        format_set_variables(set_up.link_variables).removesuffix(";"),
        *launch_spec.describe_test_commands(),
    )
    return [line for line in lines if line]


def _explain_how_to_run(set_up: CloneSetUp) -> Iterator[str]:
    profile = set_up.launch_spec.profile
    yield f"\nTo try {set_up.launch_spec.workspace.name}:"
    for line in _list_commands_to_try(set_up):
        yield f"  {line}"
    if libraries := ", ".join(f"../{row.sibling.name}" for row in set_up.surroundings.unmerged_libraries):
        yield f"Other commands that you start this way get {libraries} too."
        yield "After you change that code or install packages, run `ecos checkout` again to renew the link."
    if profile.environment:
        yield f"The set-up also had these variables of {profile.name}: {', '.join(profile.environment)}."
    if profile.has_wrapper:
        yield "What you start yourself runs without isolation."


def _show_outcome(checkout: PlanCheckout) -> int:
    reports = checkout.reports
    done = [row for row in checkout.set_ups if reports[row.launch_spec.repository].setup == "done"]
    commands = {set_up.launch_spec.repository: _list_commands_to_try(set_up) for set_up in done}
    is_complete = not checkout.left_out and all(
        report.is_current and report.setup not in ("refused", "failed") for report in reports.values()
    )
    result = {
        "ok": is_complete,
        "item": checkout.folder.record.plan,
        "folder": str(checkout.folder.path),
        "clones": [asdict(report) | {"try_with": commands.get(name, [])} for name, report in reports.items()],
        "left_out": [{"item": name, "reason": why} for name, why in checkout.left_out.items()],
    }
    lines = [f"{report.folder}: {note}" for report in reports.values() for note in report.notes]
    lines += (line for set_up in done for line in _explain_how_to_run(set_up))
    show_result(result, lines)
    return 0 if is_complete else 1

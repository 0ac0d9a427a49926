"""Surrounds ``ecos approve`` for a split: shows the preflight, and stores whether the plan runs together."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass

import click

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Language
from bot.cli.agents.preflight_client import PreflightClient
from bot.cli.agents.repository_commands.printing import format_base_test
from bot.cli.client.ledger import get_app_or_default, open_ledger_view_or_empty
from bot.cli.client.local_bot import read_bot_address
from bot.cli.client.remote import call_as_operator, with_long_deadline
from bot.cli.client.service import fetch_bot_report
from bot.cli.output.formatting import collapse_whitespace, print_safe_text, wants_json
from bot.cli.output.summary import quote_command
from bot.cli.plans.drafting import parse_command_words
from bot.cli.plans.github_wait import print_wait_for_github
from bot.cli.plans.script_check import check_script
from bot.commands.parser import parse_terminal_command
from bot.config.variables import PLANNER_VARIABLE, is_in_sandbox
from bot.features.agents.runs.operations import TOGETHER
from bot.features.agents.runs.service.requesting import preselect_together
from bot.features.agents.split.planner_choice import choose_planning_profile
from bot.features.agents.split_drafts.comment import WrittenIssue, parse_split_draft
from bot.features.agents.split_drafts.earlier_work.proposed import describe_proposed_waits
from bot.features.plans.drafts.commands import Approve
from bot.features.plans.drafts.needs import list_candidate_drafts
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.drafts.texts import TEXTS as DRAFT_TEXTS
from bot.orchestrator.inputs import name_lookup
from bot.record.draft import CrewFault, DraftPurpose
from bot.runner_api.preflight.report import BaseTest, Preflight, PreflightRequest, Problem
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.runner_api.preflight.texts import (
    describe_base_test,
    describe_settings,
    join_repeated_obstacles,
    lay_out_obstacle,
)
from bot.runner_api.runs import Together
from bot.state.views import get_issue_ref
from bot.system.terminal import has_terminal, substitute_program_name
from bot.work.runnable import list_issues_to_run

_NOT_APPROVED = "Nothing was approved. The draft stays open."
_TOGETHER_ANSWERS = """Choose how the agents deliver the work:
  Yes: the issues of a repository share one pull request, and an issue starts once its blockers are pushed.
  No: each issue gets its own pull request, and starts once its blockers are merged."""
TOGETHER_OPTION = click.Option(
    ["--together/--no-together"],
    default=None,
    help="Open one pull request per repository, or one per issue. "
    "Without this option, a terminal asks if there are several issues. "
    "Otherwise `run_together` in `ecosystem.yml` decides.",
)


@dataclass(frozen=True, slots=True)
class _ProposedSplit:
    """The split that an approval is for."""

    draft: str
    plan: str
    preselected: bool | None
    """The answer that is offered to whether the plan runs together, or None if there is no choice."""
    issues: tuple[str, ...]
    """A line for each issue that would be filed."""
    waits: Sequence[str]
    """What those issues will wait for outside their plan."""
    fault: CrewFault | None
    """Why no agent or model wrote the draft."""
    planner: str
    """The profile that was to write it, if that is known here."""
    scripts: Sequence[str]


def approve_draft(
    send_approval: Callable[[Mapping[str, str], Sequence[str]], int],
    environment: Mapping[str, str],
    words: Sequence[str],
    together: bool | None,
) -> int:
    """Approve the draft that ``words`` name, and return the exit code. No obstacle stops a script."""
    command = parse_command_words(environment, ("approve", *words))
    if not isinstance(command, Approve):
        return send_approval(environment, words)  # Its answer names the wrong word.
    if together is None:
        together = command.together  # Options may be written without dashes.
    split = _find_split(environment, words)
    if split is None and together is not None:
        raise UserMistake(
            "Nothing was approved: --together and --no-together need one draft of issues.\n  Find its id: ecos drafts"
        )
    if split is None:
        return send_approval(environment, words)
    read_bot_address(environment)  # raises if no bot runs, before anything is asked
    for script in split.scripts:
        check_script(environment, script)
    shows_checks = not (wants_json() or environment.get("ECOS_TOKEN"))
    is_person = shows_checks and has_terminal()
    if shows_checks and split.issues:
        print_safe_text("\n".join((f"The draft for {split.plan} has these issues:", *split.issues)), err=True)
        if is_person:
            _print_line(f"Their texts: {quote_command('plan', split.plan, '--all')}")
    for wait in split.waits if shows_checks else ():
        _print_line(f"Warning: {wait}")
    if shows_checks and split.fault and split.fault is not CrewFault.ABSENT:
        why = DRAFT_TEXTS[Language.ENGLISH].why_failed(
            fault=split.fault.value, is_sandbox=is_in_sandbox(environment), agent=split.planner
        )
        _print_line(f"Warning: No agent or model wrote this draft. It is the plan's outline, because {why}.")
    if is_person and split.waits and not click.confirm("Approve it as a plan of its own?", default=True, err=True):
        raise UserMistake(_NOT_APPROVED)
    if shows_checks:
        run_preflight(environment, PreflightRequest(split.plan, test_bases=is_person and bool(split.issues)))
    if together is None and is_person and split.preselected is not None:
        _print_line(_TOGETHER_ANSWERS)
        together = click.confirm("Open one pull request per repository?", split.preselected, err=True)
    if together is not None:
        # First, since a runner may take the issues as soon as they are filed.
        call_as_operator(with_long_deadline(environment), TOGETHER, Together(split.plan, together))
    exit_code = send_approval(environment, [split.draft])
    if shows_checks and not exit_code:
        print_safe_text(f"  Follow the work: {quote_command('status', split.plan)}")
        print_wait_for_github(fetch_bot_report(environment))
    return exit_code


def run_preflight(environment: Mapping[str, str], request: PreflightRequest, refusal: str = _NOT_APPROVED) -> None:
    """Show the preflight. If it tests the bases, a person must accept bad results, or gets the error ``refusal``."""
    with closing(PreflightClient(environment)) as client:
        preflight = client.check_work(request)
        reported_causes = ReportedCauses()
        _show_preflight(preflight, reported_causes)
        if request.test_bases:
            ends_early = any(obstacle.problem is Problem.STEP_BETWEEN for obstacle in preflight.findings)
            if ends_early and not click.confirm("Approve it with that manual task?", default=True, err=True):
                raise UserMistake(refusal)
            confirm_base_tests(preflight.base_tests, client.wait_for_base_tests(preflight), refusal, reported_causes)


def confirm_base_tests(
    tests: Sequence[BaseTest],
    coming_results: Iterable[BaseTest],
    refusal: str = _NOT_APPROVED,
    reported_causes: ReportedCauses | None = None,
) -> None:
    """Wait for those of ``tests`` that run, and ask if a result is bad or missing. Raises UserMistake after a no."""
    reported_causes = reported_causes or ReportedCauses()
    newest = {(test.profile, test.repository): test for test in tests}
    if any(test.is_running for test in tests):
        with suppress(KeyboardInterrupt):
            if any(test.is_running and test.has_problem for test in tests):
                _print_line("The result above is from an earlier run. Waiting for a new one. Ctrl-C skips the wait.")
            else:
                _print_line("Waiting for the tests, before anything is approved. Ctrl-C skips the wait.")
            for test in coming_results:
                shown = newest[test.profile, test.repository]
                newest[test.profile, test.repository] = test
                # A test with a problem runs again, and its earlier result was shown before the wait.
                if describe_base_test(test) != describe_base_test(shown):
                    _show_base_test(test, reported_causes)
                elif shown.is_running and not test.is_running:
                    _print_line(f"The result of {test.repository} is unchanged.")
    has_problem = any(test.has_problem for test in newest.values())
    # Ctrl-C alone must not approve, since the person may have meant to stop.
    is_skipped = any(test.is_running for test in newest.values())
    question = "Approve anyway?" if has_problem else "\nApprove without the results?"
    if (has_problem or is_skipped) and not click.confirm(question, default=not has_problem, err=True):
        raise UserMistake(refusal)


def _find_split(environment: Mapping[str, str], words: Sequence[str]) -> _ProposedSplit | None:
    """Return the split that ``words`` approve, or None if they mean another draft, or not exactly one."""
    with open_ledger_view_or_empty(environment) as ledger:
        state = ledger.state
        grammar = name_lookup.get_thread_grammar(state, get_app_or_default(state), None)
        command = parse_terminal_command(("approve", *words), grammar)
        if not isinstance(command, Approve):
            return None
        candidates = list_candidate_drafts(command.draft, None, state)
        if len(candidates) != 1:
            return None
        draft = OPEN_DRAFTS.of(state)[candidates[0]]
        if draft.purpose is not DraftPurpose.SPLIT or draft.body is None:
            return None
        audience = ledger.build_audience()
        text = audience.words(draft.body) or ""
        issues = parse_split_draft(text).issues
        existing = [issue for issue in list_issues_to_run(draft.item, audience.work) if issue != draft.item]
        has_choice = has_issues_to_join(issues, len(existing))
        return _ProposedSplit(
            draft=candidates[0],
            plan=str(get_issue_ref(state, draft.item)),
            preselected=preselect_together(draft.item, audience.work) if has_choice else None,
            issues=tuple(map(_describe_issue, issues)),
            waits=describe_proposed_waits(text, draft.item, audience),
            fault=draft.fault,
            planner=choose_planning_profile(environment.get(PLANNER_VARIABLE, ""), draft.agent),
            scripts=sorted({issue.script for issue in issues if issue.script}),
        )


def has_issues_to_join(ticked: Iterable[WrittenIssue], existing_count: int) -> bool:
    """Return whether an approval files an issue for agents that will not be the only one of its plan."""
    count = sum(len(issue.repository.split(",")) for issue in ticked if not issue.is_manual)
    return count > 0 and count + existing_count > 1


def _describe_issue(issue: WrittenIssue) -> str:
    step_mark = f" ({issue.key}, manual task)" if issue.is_manual else ""
    return f"  {issue.repository}: {collapse_whitespace(issue.title)}{step_mark}"


def _show_preflight(preflight: Preflight, reported_causes: ReportedCauses) -> None:
    for line in describe_settings(preflight):
        _print_line(line)
    for obstacle in join_repeated_obstacles(preflight.findings):
        if reported_causes.is_repeated_by(obstacle):
            continue
        label = "Note" if obstacle.is_advice else "Warning"
        _print_line(f"{label}: {lay_out_obstacle(obstacle)}")
    for test in preflight.base_tests:
        _show_base_test(test, reported_causes)


def _show_base_test(test: BaseTest, reported_causes: ReportedCauses) -> None:
    print_safe_text(reported_causes.shorten(test) or "\n".join(format_base_test(test)), err=True)


def _print_line(line: str) -> None:
    print_safe_text(substitute_program_name(line), err=True)

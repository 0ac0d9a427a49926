"""Shows which commands and agents run now, in ``ecos status`` and ``ecos brief``."""

from contextlib import suppress

from bot.basics.vocabulary import IssueId
from bot.cli.client.ledger import LedgerView
from bot.cli.output.activities import describe_activity, name_job_purpose
from bot.cli.output.formatting import collapse_whitespace, print_safe_text, wants_json
from bot.features.agents.runs.service.activities import RunningProgram, select_programs_for
from bot.orchestrator.why.bot_report import BotReport
from bot.record.plain import from_plain
from bot.state.model import State
from bot.state.views import get_issue_ref


def read_running_programs(report: BotReport | None) -> list[RunningProgram]:
    """Return the programs in the bot's ``report``. A stopped bot, or one of another version, names none."""
    with suppress(ValueError):
        return [from_plain(RunningProgram, program) for program in (report or {}).get("programs", ())]
    return []


def print_running_programs(ledger: LedgerView, report: BotReport | None, item: IssueId | None = None) -> None:
    """Print a line for each program, or for each that runs for ``item``."""
    programs = read_running_programs(report)
    if item and programs:
        programs = select_programs_for(item, programs, ledger.build_audience().work)
    for program in programs:
        print_safe_text(_describe_program(program, ledger.state))


def print_gateway_outages(ledger: LedgerView, report: BotReport) -> None:
    """Print one line for each gateway that is down, however many agents wait for it."""
    waiting = (program for program in read_running_programs(report) if program.activity.kind == "outage")
    if not wants_json():
        for program in {program.activity.name: program for program in waiting}.values():
            print_safe_text(f"{_describe_program(program, ledger.state)}. The work goes on when it is back.")


def _describe_program(program: RunningProgram, state: State) -> str:
    # The bot may know of a repository that the ledger did not have yet when it was read.
    known_repos = sorted(program.repos.intersection(state.repositories))
    subject = ", ".join(str(state.repositories[repo].snapshot.name) for repo in known_repos)
    if program.item and program.item.repo in known_repos:
        subject = str(get_issue_ref(state, program.item))
    purpose = f" ({name_job_purpose(program.job_kind)})" if program.job_kind else ""
    return collapse_whitespace(f"{subject}{purpose}: {describe_activity(program.activity)}")

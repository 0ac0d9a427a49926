"""Reduces what a runner reports to what it was asked. It is text from another machine. Pure."""

from typing import Any

from bot.basics.record import replace
from bot.record.plain import from_plain, to_plain
from bot.runner_api.preflight.jobs import MachineCheckInput, MachineReport
from bot.runner_api.preflight.report import Problem

MAX_TEXT_CHARS = 8_000
MAX_ROWS = 1_000
_REPOSITORY_PROBLEMS = (Problem.NO_TESTS, Problem.NO_PUSH)
_MACHINE_PROBLEMS = (
    *(Problem.BROKEN_PROFILE, Problem.BROKEN_REVIEWER, Problem.NO_SCRIPT, Problem.LOW_DISK, Problem.NOT_CHECKED),
    *(Problem.NO_REPO_SCOPE, Problem.PUBLIC_SCOPE_ONLY, Problem.NO_WORKFLOW_SCOPE, Problem.ON_BATTERY),
    *(Problem.UNLISTED_VARIABLE, Problem.UNSET_VARIABLE, Problem.REFUSED_VARIABLE),
)


def limit_size[Result](result: Result) -> Result:
    """Return ``result`` with each text and each list cut to a length that a page can show."""

    def cut(value: Any) -> Any:
        match value:
            case str():
                return value[:MAX_TEXT_CHARS]
            case list() | tuple():
                return [*map(cut, value[:MAX_ROWS])]
            case dict():
                return {name: cut(member) for name, member in value.items()}
            case _:
                return value

    return from_plain(type(result), cut(to_plain(result)))


def select_rows(report: MachineReport, job_input: MachineCheckInput, agent: str | None) -> MachineReport:
    """Keep the rows about the machine and the requested repositories.

    A runner with a token speaks only for its ``agent``, whatever it calls its profile.
    """
    names = job_input.repositories
    obstacles = (
        obstacle
        for obstacle in report.findings
        if obstacle.problem in _MACHINE_PROBLEMS
        or (obstacle.problem in _REPOSITORY_PROBLEMS and obstacle.subject in names)
    )
    return MachineReport(
        commands=tuple(
            replace(row, profile=agent or row.profile, is_remote=bool(agent))
            for row in report.commands
            if row.repository in names
        ),
        findings=tuple(obstacles),
        reviewers=tuple(replace(row, profile=agent or row.profile) for row in report.reviewers),
        bases=tuple(
            replace(base, test=replace(base.test, profile=agent or base.test.profile))
            for base in report.bases
            if job_input.test_bases and base.test.repository in names
        ),
    )

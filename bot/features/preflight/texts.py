"""Words a preflight for the terminal and the dashboard. The results are plain text, with commands in backticks."""

from bot.features.preflight.report import (
    BaseTest,
    CommandOffer,
    CommandResult,
    PlannedAgent,
    Preflight,
    PreflightFinding,
    Problem,
)
from bot.record.plain import to_plain
from bot.text.templates import Markdown, MessageTemplates
from bot.vocabulary import Language

TEXTS = MessageTemplates(__file__)


def _render(macro: str, language: Language, **values: str) -> str:
    # These texts never go to GitHub, whose escapes would garble paths and commands.
    verbatim = {name: Markdown(value) for name, value in values.items()}
    return str(getattr(TEXTS[language], macro)(**verbatim))


def describe_finding(finding: PreflightFinding, language: Language = Language.ENGLISH) -> str:
    """Say what was found, and what to do about it."""
    detail = " ".join(finding.detail.split()).removesuffix(".")
    return _render("finding", language, problem=finding.problem.value, subject=finding.subject, detail=detail)


def describe_command_offer(finding: PreflightFinding, offer: CommandOffer | None, language: Language) -> str | None:
    """Say what ``offer`` proposes for a repository without tests, or return None if it is not about ``finding``."""
    name = finding.subject
    if offer is None or finding.problem is not Problem.NO_TESTS:
        return None
    if name in offer.commands:
        return _render("offered_tests", language, repository=name, command=offer.commands[name])
    if name in offer.unfitting:
        return _render("no_fitting_tests", language, repository=name)
    return None


def describe_base_test(test: BaseTest, language: Language = Language.ENGLISH) -> str:
    """Say how the test of a default branch has ended, or that it has not."""
    return _render(
        "base_test",
        language,
        outcome=test.outcome or "",
        repository=test.repository,
        branch=test.branch,
        detail=test.detail,
        log=test.log,
    )


def describe_command_result(result: CommandResult, language: Language = Language.ENGLISH) -> str:
    """Name a command, and say how it does on the default branch."""
    return _render(
        "command_result",
        language,
        command=result.command,
        kind="setup" if result.is_set_up else "test",
        outcome=result.outcome.value,
        passed=str(result.passed_count or ""),
        failed=str(result.failed_count),
    )


def describe_settings(preflight: Preflight, language: Language = Language.ENGLISH) -> list[str]:
    """Return a line for each agent with its limits, and for each repository with its commands."""
    connected = [agent for agent in preflight.agents if agent.is_connected]
    lines = [_describe_agent(agent, language) for agent in connected]
    lines += (
        _render("reviewer", language, profile=planned.profile, reviewer=planned.reviewer)
        for planned in preflight.reviewers
    )
    profiles = {commands.profile for commands in preflight.commands}
    lines += (
        _render(
            "commands",
            language,
            repository=commands.repository,
            profile=commands.profile if len(profiles) > 1 else "",
            setup=" && ".join(commands.setup),
            test=" && ".join(commands.test),
        )
        for commands in preflight.commands
        if commands.setup or commands.test
    )
    lines += (
        _render("unseen_profile", language, profile=agent.profile)
        for agent in connected
        if agent.profile not in profiles
    )
    return lines


def _describe_agent(agent: PlannedAgent, language: Language) -> str:
    limits = (
        _render("limit", language, name=name, amount=f"{amount:g}")
        for name, amount in to_plain(agent.limits).items()
        if amount is not None
    )
    return _render("agent", language, profile=agent.profile, limits=", ".join(limits))

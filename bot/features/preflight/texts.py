"""Words a preflight for the terminal and the dashboard. The results are plain text, with commands in backticks."""

from bot.errors import UserMistake
from bot.features.preflight.report import (
    BaseTest,
    CommandOffer,
    CommandResult,
    CommandSearch,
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


class CommandsRefused(UserMistake):
    """Commands were not saved. ``reason`` chooses the sentence, which quotes ``subject`` and ``detail``."""

    def __init__(self, reason: str, subject: str, detail: str = "") -> None:
        self._values = {"reason": reason, "subject": subject, "detail": detail}
        super().__init__(self.describe(Language.ENGLISH))

    def describe(self, language: Language) -> str:
        return _render("refusal", language, **self._values)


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
        outcome="old-failures" if test.outcome == "failed" and test.can_be_compared else test.outcome or "",
        repository=test.repository,
        branch=test.branch,
        detail=test.detail,
        log=test.log,
    )


def describe_command_outcome(result: CommandResult, language: Language = Language.ENGLISH) -> str:
    """Say how a command does on the default branch, such as "251 pass, 2 fail already"."""
    return _render(
        "command_outcome",
        language,
        outcome=result.outcome.value,
        passed=str(result.passed_count),
        failed=str(result.failed_count),
    )


def describe_command_result(result: CommandResult) -> str:
    """Name a command and its outcome on one line, for the terminal and for agents."""
    return f"{'setup' if result.is_set_up else 'test':<5}  {result.command}: {describe_command_outcome(result)}"


def describe_search(search: CommandSearch, language: Language = Language.ENGLISH) -> str:
    """Say how far an agent's search for commands is."""
    stage = "running" if search.is_running else "found" if search.lines.test else "nothing"
    return _render(
        "search",
        language,
        stage="failed" if search.fault else stage,
        profile=search.profile,
        repository=search.repository,
        fault=search.fault,
    )


def describe_settings(preflight: Preflight, language: Language = Language.ENGLISH) -> list[str]:
    """Return a line for each agent with its limits, and for each repository whose commands have no results yet."""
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
            test="; ".join(commands.test),
        )
        for commands in preflight.commands
        if (commands.setup or commands.test) and not _has_results(preflight.find_base_test(commands))
    )
    lines += (
        _render("unseen_profile", language, profile=agent.profile)
        for agent in connected
        if agent.profile not in profiles
    )
    return lines


def _has_results(test: BaseTest | None) -> bool:
    return test is not None and bool(test.commands)


def _describe_agent(agent: PlannedAgent, language: Language) -> str:
    limits = (
        _render("limit", language, name=name, amount=f"{amount:g}")
        for name, amount in to_plain(agent.limits).items()
        if amount is not None
    )
    return _render("agent", language, profile=agent.profile, limits=", ".join(limits))

"""Words a preflight for the terminal and the dashboard. The results are plain text, with commands in backticks."""

import sys
from collections.abc import Sequence

import yaml

from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Language
from bot.record.plain import to_plain
from bot.runner_api.preflight.report import (
    BaseTest,
    CommandResult,
    CommandSearch,
    CommandSource,
    ExpectedAgent,
    ExpectedCommands,
    Preflight,
    PreflightObstacle,
    Problem,
    ProposedCommands,
)
from bot.text.flow_yaml import format_flow_entries
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
SHOWN_FOLDERS = 5
SHOWN_FILES = 20
MAX_SINGLE_WARNINGS = 3
_LINE_BREAK = "\n  "


def _render(macro: str, language: Language, **values: str | bool) -> str:
    # GitHub's escapes would garble paths and commands. No sentence that has any goes there.
    verbatim = {name: Markdown(value) if isinstance(value, str) else value for name, value in values.items()}
    return str(getattr(TEXTS[language], macro)(**verbatim))


class CommandsRefused(UserMistake):
    """Commands were not saved. ``reason`` chooses the sentence, which quotes ``subject`` and ``detail``."""

    def __init__(self, reason: str, subject: str, detail: str = "") -> None:
        self._values = {"reason": reason, "subject": subject, "detail": detail}
        super().__init__(self.describe(Language.ENGLISH))

    def describe(self, language: Language) -> str:
        return _render("refusal", language, **self._values)


def describe_obstacle(obstacle: PreflightObstacle, language: Language = Language.ENGLISH) -> str:
    """Say in one paragraph what was found, and what to do about it."""
    return _join_lines(lay_out_obstacle(obstacle, language))


def _join_lines(text: str) -> str:
    """Return a text whose commands have labelled lines as one paragraph, for a page or a table."""
    return text.replace(f"`{_LINE_BREAK}", "`. ").replace(_LINE_BREAK, " ")


def lay_out_obstacle(obstacle: PreflightObstacle, language: Language = Language.ENGLISH) -> str:
    """Say what was found, and then give each command on a line of its own."""
    detail = " ".join(obstacle.detail.split()).removesuffix(".")
    if obstacle.has_only_documents:
        return _render("only_documents", language, subject=obstacle.subject)
    if obstacle.command_source is CommandSource.NONE:
        return _render("nothing_to_run", language, subject=obstacle.subject)
    if obstacle.command_source is CommandSource.PROGRAM:
        return _render("missing_program", language, subject=obstacle.subject, programs=detail)
    if obstacle.command_source is CommandSource.SEARCH:
        return _render("no_fitting_tests", language, subject=obstacle.subject, file=detail)
    return _render("finding", language, problem=obstacle.problem.value, subject=obstacle.subject, detail=detail)


def join_repeated_obstacles(obstacles: Sequence[PreflightObstacle]) -> list[PreflightObstacle]:
    """Return ``obstacles`` with one for all repositories that lack tests or a check, if these would hide the rest."""
    names: dict[PreflightObstacle, list[str]] = {}
    for obstacle in obstacles:
        if obstacle.problem in (Problem.NO_TESTS, Problem.NOT_CHECKED):
            names.setdefault(_drop_repository(obstacle), []).append(obstacle.subject)
    joined = {key: ", ".join(subjects) for key, subjects in names.items() if len(subjects) > MAX_SINGLE_WARNINGS}
    others = (obstacle for obstacle in obstacles if _drop_repository(obstacle) not in joined)
    return [*others, *(replace(obstacle, subject=subject) for obstacle, subject in joined.items())]


def _drop_repository(obstacle: PreflightObstacle) -> PreflightObstacle:
    """Return ``obstacle`` without the name of its repository, or of a file there."""
    return replace(
        obstacle, subject="", detail="" if obstacle.command_source is CommandSource.SEARCH else obstacle.detail
    )


def describe_proposed_commands(
    obstacle: PreflightObstacle, proposed: ProposedCommands | None, language: Language
) -> str | None:
    """Say which commands are ``proposed`` for a repository without tests, or return None if none is for
    ``obstacle``.
    """
    name = obstacle.subject
    if proposed is None or obstacle.problem is not Problem.NO_TESTS:
        return None
    if name in proposed.commands:
        first, *others = (f"`{command}`" for command in proposed.commands[name].splitlines())
        if others:
            return "\n".join((_render("offered_list", language, repository=name), first, *others))
        return _render("offered_tests", language, repository=name, command=first)
    if name in proposed.unfitting and obstacle.command_source is CommandSource.PROPOSAL:
        return _join_lines(_render("no_fitting_tests", language, subject=name, file=""))
    return None


def classify_base_test(test: BaseTest) -> str:
    """Return the word by which a template chooses the sentence for ``test``. It is empty until there is a result."""
    if test.outcome == "failed" and test.local_file:
        return "no-local-file"
    if test.outcome == "failed" and test.can_be_compared:
        if test.unchecked_commands:
            return "checks-nothing"
        return "idle" if any(result.is_idle for result in test.commands) else "old-failures"
    if test.fails_only_proposals:
        return "unproven"
    return test.outcome or ""


def describe_base_test(test: BaseTest, language: Language = Language.ENGLISH) -> str:
    """Say how the test of a base branch has ended, or that it has not, and which local files it may lack."""
    return _add_local_files_advice(_join_lines(describe_base_outcome(test, language)), test, language)


def _add_local_files_advice(sentence: str, test: BaseTest, language: Language) -> str:
    if not test.unlisted_env_files:
        return sentence
    separator = " " if sentence.endswith(".") else " — "  # A full stop would seem to belong to the log's path.
    line = format_flow_entries(_build_local_files_keys(test))
    return f"{sentence}{separator}{_describe_env_files(test, language)} `{line}`"


def format_local_files_advice(test: BaseTest) -> list[str]:
    """Return the advice of ``describe_base_test`` for a terminal, with lines to paste into the profiles."""
    if not test.unlisted_env_files:
        return []
    lines = yaml.safe_dump({test.profile: _build_local_files_keys(test)}, allow_unicode=True, width=sys.maxsize)
    return [_describe_env_files(test, Language.ENGLISH), *lines.splitlines()]


def _describe_env_files(test: BaseTest, language: Language) -> str:
    files = ", ".join(f"`{path}`" for path in test.unlisted_env_files)
    return _render("env_files", language, files=files, profile=test.profile, profiles_file=test.profiles_file)


def _build_local_files_keys(test: BaseTest) -> dict[str, object]:
    name = test.repository.partition("/")[2]
    sources = {path: f"~/code/{name}/{path}" for path in test.unlisted_env_files}
    return {"repositories": {test.repository: {"local_files": sources}}}


def describe_base_outcome(test: BaseTest, language: Language = Language.ENGLISH) -> str:
    if test.hidden_causes:
        causes = ". ".join(test.hidden_causes)
        return _render("hidden_programs", language, repository=test.repository, branch=test.branch, causes=causes)
    outcome = classify_base_test(test)
    detail = test.detail
    if outcome == "checks-nothing":
        detail = ", ".join(_name_with_ending(result, test) for result in test.unchecked_commands)
    elif outcome == "idle":
        detail = ", ".join(f"`{result.command}`" for result in test.commands if result.is_idle)
    sentence = _render(
        "base_test",
        language,
        outcome=outcome,
        repository=test.repository,
        branch=test.branch,
        detail=detail,
        log=test.log,
        programs=_format_programs(test),
        local_file=test.local_file,
    )
    if not (test.uncovered_folders and test.can_be_compared):
        return sentence
    folders = [f"`{folder}/`" for folder in test.uncovered_folders[:SHOWN_FOLDERS]]
    folders += ["…"] if len(test.uncovered_folders) > SHOWN_FOLDERS else []
    result, line_break, commands = sentence.partition(_LINE_BREAK)
    return f"{result} {_render('uncovered', language, folders=', '.join(folders))}{line_break}{commands}"


def describe_repeated_cause(test: BaseTest) -> str:
    """Say on a terminal that ``test`` has not run, for a cause that was printed before."""
    return f"{test.repository} could not be tested on {test.branch}, for the cause above."


def _name_with_ending(result: CommandResult, test: BaseTest) -> str:
    return f"`{result.command}`" if test.lacks_program_of(result) else f"`{result.command}` ({result.ending})"


def _format_programs(test: BaseTest) -> str:
    return ", ".join(f"`{program}`" for program in test.missing_programs)


def describe_other_clone(test: BaseTest, language: Language = Language.ENGLISH) -> str:
    """Name the files of tests that seem to read another clone. The text is empty if there is none."""
    paths = test.tests_of_other_clone
    files = [f"`{path}`" for path in paths[:SHOWN_FILES]] + (["…"] if len(paths) > SHOWN_FILES else [])
    return _render("other_clone", language, repository=test.repository, files=", ".join(files)) if paths else ""


def summarize_base_test(test: BaseTest, language: Language = Language.ENGLISH) -> str:
    """Say how the test of a base branch has ended. Of mere advice, say only where to read it."""
    if test.has_problem and not (test.stops_work or test.hidden_causes):
        summary = _render(
            "base_advice", language, repository=test.repository, log=test.log, programs=_format_programs(test)
        )
        return _add_local_files_advice(summary, test, language)
    return describe_base_test(test, language)


def describe_command_outcome(
    result: CommandResult, language: Language = Language.ENGLISH, *, is_program_named: bool = False
) -> str:
    """Say how a command does on the base branch, such as "251 pass, 2 fail already".

    The failures of a command in which no test passes are called errors, since it may be a type checker.
    ``is_program_named`` means that a sentence beside this one names the missing program.
    """
    if result.hidden_cause:
        return _render("cannot_start", language)
    if is_program_named:
        return _render("lacks_program", language)
    return _render(
        "command_outcome",
        language,
        outcome=result.outcome.value,
        is_set_up=result.is_set_up,
        passed=str(result.passed_count),
        failed=str(result.failed_count),
        program=result.missing_program,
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


def list_accepting_words(search: CommandSearch) -> list[str]:
    """Return the arguments of the command that saves what an agent has found, on the machine that will run it."""
    words = ["run", "tests", search.repository, "--agent", search.remote_profile or search.profile]
    words += (word for line in search.lines.test for word in ("--test", line))
    words += (word for line in search.lines.setup or ("none",) for word in ("--setup", line))
    return words


def group_by_base(preflight: Preflight) -> dict[str, list[str]]:
    """Return the repositories of each base branch, the rarest first. The last group needs no names, and has none."""
    groups: dict[str, list[str]] = {}
    for base in preflight.bases:
        groups.setdefault(base.branch, []).append(base.repository)
    groups = dict(sorted(groups.items(), key=lambda group: len(group[1])))
    if groups and len(preflight.bases) == len(preflight.repositories):
        groups[next(reversed(groups))] = []
    return groups


def describe_settings(preflight: Preflight, language: Language = Language.ENGLISH) -> list[str]:
    """Return a text for each agent with its limits, for the bases, and for commands that have no results yet."""
    connected = [agent for agent in preflight.agents if agent.is_connected]
    lines = [_describe_agent(agent, language, is_script=agent.profile in preflight.scripts) for agent in connected]
    lines += (
        _render("reviewer", language, profile=expected.profile, reviewer=expected.reviewer)
        for expected in preflight.reviewers
    )
    lines += (
        _render("base", language, branch=branch, repositories=", ".join(names), is_for_others=bool(position))
        for position, (branch, names) in enumerate(group_by_base(preflight).items())
    )
    profiles = {commands.profile for commands in preflight.commands}
    lines += (
        _describe_commands(commands, language, names_profile=len(profiles) > 1)
        for commands in preflight.commands
        if (commands.setup or commands.test) and not _has_results(preflight.find_base_test(commands))
    )
    lines += (
        _render("unseen_profile", language, profile=agent.profile)
        for agent in connected
        if agent.profile not in profiles
    )
    return lines


def _describe_commands(commands: ExpectedCommands, language: Language, *, names_profile: bool) -> str:
    """Name a repository's commands in one sentence or, if it has several of a kind, on a line each."""
    subject = f"{commands.repository} ({commands.profile})" if names_profile else commands.repository
    if len(commands.setup) <= 1 and len(commands.test) <= 1:
        return _render(
            "commands", language, subject=subject, setup="".join(commands.setup), test="".join(commands.test)
        )
    lines = [_render("command_list", language, subject=subject)]
    lines += (f"  {_render('listed_setup', language, command=command)}" for command in commands.setup)
    lines += (f"  {_render('listed_test', language, command=command)}" for command in commands.test)
    return "\n".join(lines)


def _has_results(test: BaseTest | None) -> bool:
    return test is not None and bool(test.commands)


def _describe_agent(agent: ExpectedAgent, language: Language, *, is_script: bool) -> str:
    amounts = to_plain(agent.limits) | ({"attempts": 1} if is_script else {})
    limits = (
        _render("limit", language, name=name, amount=f"{amount:g}")
        for name, amount in amounts.items()
        if amount is not None
    )
    return _render("agent", language, profile=agent.profile, limits=", ".join(limits), is_script=is_script)

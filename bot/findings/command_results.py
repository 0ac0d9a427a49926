"""Words how the test commands of a commit have ended, for its description, the terminal and the review's page."""

from collections.abc import Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import Language
from bot.findings.judged_commit import JudgedCommit
from bot.findings.of_commits import list_test_findings, needs_no_tests
from bot.findings.wording import SHORT_COMMIT_CHARS, TEXTS
from bot.record.proof import MAX_COMMAND_CHARS


class CommandResults(Record):
    """A sentence of ecos, and the commands that it introduces."""

    words: str
    commands: tuple[str, ...] = ()
    is_green: bool = False
    """Whether they passed, and nothing qualifies that."""


def word_command_results(
    commands: Sequence[str], commits: Sequence[JudgedCommit], language: Language
) -> list[CommandResults]:
    """Word the results of ``commands`` on the last of ``commits``. Those that checked nothing are a finding."""
    say = TEXTS[language]
    commit = commits[-1].commit[:SHORT_COMMIT_CHARS]
    passed, with_old_failures = split_checking_commands(commands, commits[-1])
    limitation = word_test_limitation(commits, language)
    results = []
    if passed:
        words = say.commands_passed(commit=commit, limitation=limitation, has_tests=commits[-1].passed_count > 0)
        results.append(CommandResults(str(words), tuple(passed), is_green=not limitation))
    if with_old_failures:
        words = say.commands_with_old_failures(commit=commit, limitation="" if passed else limitation)
        results.append(CommandResults(str(words), tuple(with_old_failures)))
    if not results and (files := commits[-1].files) and needs_no_tests(commits):
        return [CommandResults(str(say.needs_no_test(commit=commit, count=files.checked_count)))]
    return results or [CommandResults(str(say.nothing_passed()))]


def word_test_limitation(commits: Sequence[JudgedCommit], language: Language) -> str:
    """Return the few words that qualify the whole run of the last of ``commits``. A green mark needs none."""
    kinds = (finding.kind for finding in list_test_findings(commits))
    worst = min(kinds, key=lambda kind: kind.weight.verdict.rank, default=None)
    return str(TEXTS[language].test_limitation(kind=worst.value)) if worst else ""


def split_checking_commands(commands: Sequence[str], commit: JudgedCommit) -> tuple[list[str], list[str]]:
    """Return those test ``commands`` of ``commit`` that passed, and those in which only the base's failures remain.

    A command that has checked nothing is in neither list.
    """
    comparison = commit.comparison
    without_result = (*comparison.unchecked_commands, *comparison.idle_commands)
    if comparison.withheld_files:  # Each failed command is unchecked then, under a name that says why.
        without_result += comparison.failed_commands
    checking = [command for command in commands if not _is_among(command, without_result)]
    if comparison.old_failures and not comparison.failed_commands:
        return [], checking  # The proof of an older runner does not say which command has them.
    failed = [command for command in checking if _is_among(command, comparison.failed_commands)]
    return [command for command in checking if command not in failed], failed


def _is_among(command: str, others: Sequence[str]) -> bool:
    # Each list cuts a long command in its own way.
    return any(
        command[:MAX_COMMAND_CHARS] == other[:MAX_COMMAND_CHARS]
        or (other.endswith("…") and command.startswith(other[:-1]))
        for other in others
    )

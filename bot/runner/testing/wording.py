"""Words failures and comparisons for the log, the terminal and the next agent. Pure."""

from collections.abc import Iterator, Sequence

from bot.runner.agents.log import TAIL_CHARACTERS
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.testing.comparison import Comparison, NewFailure
from bot.runner.testing.results import CommandRun, SuiteRun

MAX_LISTED_NAMES = 50
_MAX_NAME_CHARACTERS = 300
_OLD_TESTS_CHARACTERS = 1_200
"""How much output explains the tests that already fail, if ecos finds no error in it."""
_OLD_COMMAND_CHARACTERS = 200
"""How much output explains a command that already fails and names no test, such as a linter."""


def list_names(names: Sequence[str]) -> Iterator[str]:
    """Yield a line for each of the first names, and one that counts the rest."""
    for name in names[:MAX_LISTED_NAMES]:
        yield f"- {name[:_MAX_NAME_CHARACTERS]}"
    if len(names) > MAX_LISTED_NAMES:
        yield f"- and {len(names) - MAX_LISTED_NAMES} more"


def explain_set_up_failure(failure: SetUpFailure) -> str:
    """Return the words for the terminal that say how a set-up command has failed, and name it."""
    return f"{failure.detail} (`{failure.label}`{failure.cause})"


def explain_failed_run(run: SuiteRun) -> str:
    """Return the words for the terminal that name the first command that has failed in ``run``."""
    if run.set_up_failure:
        return explain_set_up_failure(run.set_up_failure)
    first = run.failed_commands[0]
    return f"{first.detail} (`{first.label}`)"


def explain_settled_failure(run: CommandRun) -> str:
    """Return the line for the log that says why a command is not run."""
    if run.missing_program:
        return f"--- `{run.label}` is not run again until the program `{run.missing_program}` is installed"
    return f"--- `{run.label}` is not run for documents, since it fails on the base and has never worked"


def explain_withheld_files(paths: Sequence[str]) -> str:
    """Return the line for the log that says why a run lacks its local files and secret variables."""
    return (
        f"--- without {', '.join(paths)}: local files and secret variables are withheld from copies, "
        "from another person's commits, and from those whose push GitHub does not list"
    )


def describe_new_failures(failures: Sequence[NewFailure]) -> str:
    """Return what the next agent reads: first the names of all that newly fails, then the end of each output."""
    lines = [line for failure in failures for line in _name_new_failure(failure)]
    for failure in failures:
        tail = failure.run.output[-(TAIL_CHARACTERS // len(failures)) :].strip("\n")
        if tail:
            lines += ("", f"The output of `{failure.run.label}` ends with:", tail)
    return "\n".join(lines)


def join_outputs(failures: Sequence[NewFailure]) -> str:
    """Return all that the newly failing commands wrote."""
    return "\n".join(f"=== {failure.run.label}\n{failure.run.output}" for failure in failures)


def describe_known_failures(run: SuiteRun) -> str:
    """Return what an agent reads of the failures in ``run``: their names, then the errors of each command."""
    lines = [*list_names(_list_known_failures(run))]
    for failed in run.failed_commands:
        max_characters = _OLD_TESTS_CHARACTERS if failed.names_its_failures else _OLD_COMMAND_CHARACTERS
        if failed.error_lines:
            lines += ("", f"The first errors of `{failed.label}`:", *failed.error_lines)
        elif tail := take_last_lines(failed.output, max_characters):
            lines += ("", f"The output of `{failed.label}` ends with:", tail)
    return "\n".join(lines)


def take_last_lines(output: str, max_characters: int) -> str:
    """Return the last whole lines of ``output`` that fit ``max_characters``, or else the end of its last line."""
    output = output.strip("\r\n")
    if len(output) <= max_characters:
        return output
    tail = output[-max_characters:]
    return tail.partition("\n")[2] or tail


def _list_known_failures(run: SuiteRun) -> list[str]:
    """List the failed tests and type errors of ``run``, and each failed command that names none."""
    names: list[str] = []
    for failed in run.failed_commands:
        if failed.names_its_failures:
            names += map(failed.name_test, dict.fromkeys(failed.report.failing))
        else:
            names.append(f"the command `{failed.label}`")
    return names


def summarize_comparison(comparison: Comparison, run: SuiteRun) -> str:
    """Return the lines for the log that say what ``comparison`` has found about ``run``."""
    lines = [line for failure in comparison.new_failures for line in _name_new_failure(failure)]
    names_by_heading = {
        "These failures are on the base too:": comparison.old_failures,
        "These commands fail on the base too, and have checked nothing:": [row.label for row in comparison.unchecked],
        "These commands run no tests, and their failure is not the work's:": [row.label for row in comparison.idle],
        "These failed in only one of two tries:": run.unsteady,
    }
    for heading, names in names_by_heading.items():
        if names:
            lines += (heading, *list_names(names))
    return "\n".join(("=== the result", *lines)) if lines else ""


def _name_new_failure(failure: NewFailure) -> Iterator[str]:
    if failure.tests:
        yield f"`{failure.run.label}` has these new failures, which you must fix:"
        yield from list_names(failure.tests)
    else:
        yield f"`{failure.run.label}` must pass, but {failure.run.detail}."

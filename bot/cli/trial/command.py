"""Asks for the person's consent, runs the trial in a temporary folder, and prints its result."""

import asyncio
import re
import sys
import traceback
from collections.abc import Sequence
from contextlib import AsyncExitStack, redirect_stderr, redirect_stdout, suppress
from dataclasses import asdict
from io import StringIO
from pathlib import Path
from tempfile import mkdtemp

import click

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import RepoName
from bot.cli.output.formatting import print_safe_text, replace_hidden_characters, show_result, wants_json
from bot.cli.output.logs import configure_logs_for_person
from bot.cli.terminal import Terminal, require_confirmation
from bot.cli.trial.preparation import Preparation, drop_own_settings
from bot.cli.trial.report import save_report
from bot.cli.trial.repository import RepositoryRefused
from bot.cli.trial.steps import StepRunner
from bot.cli.trial.traffic import Traffic
from bot.cli.trial.tutorial import Tutorial
from bot.config.installation import is_in_agent_run
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth
from bot.github.watch import watch_github
from bot.record.policy import TRIAL_NAMES, matches_pattern
from bot.runner.git.program import check_git_version
from bot.system.event_loop import new_event_loop
from bot.system.files import remove_tree
from bot.system.signals import add_stop_signal_handler
from bot.system.terminal import WINDOWS

_ANNOUNCEMENT = """\
ecos will play its tutorial in {0} and {1} on {host}, in your name. That takes a few minutes.
It writes nothing unless both are private, and hold no more than a README or an earlier trial.
Then it pushes code to both default branches, opens four issues and two pull requests, and merges these.
It starts no model, no agent of yours and no workflow, and deletes nothing on GitHub."""


def run_trial(terminal: Terminal, words: Sequence[str], *, yes: bool) -> int:
    """Play the tutorial in the two repositories that ``words`` name, and return the exit code."""
    names = _parse_names(words)
    if is_in_agent_run(terminal.environment):
        raise UserMistake("only a person can start a trial")
    check_git_version()
    redact = terminal.redaction
    terminal.environment = drop_own_settings(terminal.environment)
    settings = read_settings(terminal.environment, complete=False)
    auth = build_user_auth(settings.github_host, terminal.environment, redact.add, "The trial")
    print_safe_text(_ANNOUNCEMENT.format(*names, host=settings.github_host))
    if not all(matches_pattern(TRIAL_NAMES, name) for name in names):
        print_safe_text(
            f"Your own ecos may comment on this work, and tell you of it. It ignores names like {TRIAL_NAMES}."
        )
    if not yes:
        require_confirmation("Go on?", "written")
    screen = sys.stderr if wants_json() else sys.stdout
    traffic = Traffic(settings.github_api_url, names)
    steps = StepRunner(traffic, lambda line: print(replace_hidden_characters(redact(line)), file=screen, flush=True))
    folder = Path(mkdtemp(prefix="ecos-trial-")).resolve()
    preparation = Preparation(terminal=terminal, names=names, folder=folder, api_url=settings.github_api_url, auth=auth)
    log = StringIO()
    try:
        with watch_github(traffic), redirect_stdout(log), redirect_stderr(log):
            configure_logs_for_person(redact)
            with asyncio.Runner(loop_factory=new_event_loop if WINDOWS else None) as runner:
                runner.run(_play(preparation, steps))
    except asyncio.CancelledError:
        print_safe_text("The trial is stopped. The same command starts a new one.")
        raise click.Abort from None
    except Exception:
        if steps.has_passed:
            raise
        traceback.print_exc(file=log)  # A bot that has broken down says why only when it is stopped.
    finally:
        with suppress(OSError):
            remove_tree(folder)
    _show_outcome(terminal, steps, log.getvalue())
    return 0 if steps.has_passed else 1


def _parse_names(words: Sequence[str]) -> list[RepoName]:
    for word in words:
        if not re.fullmatch(r"\w[\w-]*/\w[\w.-]*", word, re.ASCII):
            raise click.UsageError(f"--trial cannot use {word!r}: write OWNER/NAME, such as acme/ecos-trial-core.")
    library, program = (RepoName(*word.split("/")) for word in words)
    if library.casefold() == program.casefold() or library.owner.casefold() != program.owner.casefold():
        raise click.UsageError("--trial needs two different repositories of one owner.")
    return [library, program]


async def _play(preparation: Preparation, steps: StepRunner) -> None:
    task = asyncio.current_task()
    assert task is not None
    add_stop_signal_handler(task.cancel)
    async with AsyncExitStack() as stack:
        tutorial = Tutorial(stack)
        await steps.run("token", preparation.check_token)
        await steps.run("repositories", preparation.check_repositories)
        await steps.run("code", preparation.push_first_code)
        await steps.run("start", lambda: tutorial.start_ecos(preparation.write_installation()))
        for name, step in (
            ("plan", tutorial.propose_issues),
            ("approve", tutorial.approve),
            ("work", tutorial.run_agent),
            ("question", tutorial.wait_for_question),
            ("answer", tutorial.answer_question),
            ("review", tutorial.review),
            ("merge", tutorial.merge),
            ("close", tutorial.close_plan),
        ):
            await steps.run(name, step, tutorial.describe_wait)


def _show_outcome(terminal: Terminal, steps: StepRunner, log: str) -> None:
    """Print the last lines, and save a report if a step has failed or ecos went on after a failed request."""
    redact = terminal.redaction
    traffic = steps.traffic
    failures = [traffic.fatal] if traffic.fatal else traffic.list_failures()
    warnings = []
    lines = ["The trial has failed. Once the cause is gone, the same command starts a new one."]
    if steps.has_passed:
        warnings = [redact(str(row)) for row in traffic.list_oddities()]
        lines = [f"Warning: {warning}" for warning in warnings]
        lines.append("The trial has passed. You can delete the two repositories, or keep them for the next one.")
    report = None
    # The answers about a refused repository may have the texts of private issues.
    if warnings or not (steps.has_passed or isinstance(steps.error, RepositoryRefused)):
        results = [*map(str, steps.results)]
        report = save_report(results, failures=failures, exchanges=traffic.exchanges, log=log, redact=redact)
        lines.append(f"For a bug report, the requests and GitHub's answers are saved without secrets in {report}")
    rows = [redact.redact_value(asdict(row)) for row in steps.results]
    show_result({"passed": steps.has_passed, "steps": rows, "warnings": warnings, "report": report}, lines)

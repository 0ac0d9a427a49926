"""Tries the commands that were just saved on the base branches, and shows each result."""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from functools import partial

import click

from bot.basics.errors import EcosError
from bot.cli.agents.repository_commands.naming import follow_renames_of_ledger
from bot.cli.agents.repository_commands.printing import format_base_test
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.agents.runner_parts import open_runner_parts
from bot.cli.output.formatting import print_safe_text
from bot.runner.parts import RunnerParts
from bot.runner.profiles.isolation import isolate_if_possible
from bot.runner.profiles.recorded import load_local_profile
from bot.runner.testing.base_results import fetch_base_tip, has_base_commands, run_base_test
from bot.runner_api.preflight.report import BaseTest
from bot.runner_api.preflight.reported_causes import ReportedCauses

_FIRST_USE = "They are tried at their first use."


def try_saved_commands(environment: Mapping[str, str], profile: str, repositories: Sequence[str]) -> bool:
    """Try the commands while the user waits, until Ctrl-C. Return whether a result is a warning."""
    follow_renames_of_ledger(environment)  # This ties the new commands to the repositories that have these names now.
    if not profile:  # No code runs without a profile, which may have a wrapper.
        print_safe_text(f"They were not tried on the base branch: no --agent names a profile. {_FIRST_USE}")
        return False

    def announce(repository: str) -> None:
        print_safe_text(f"Trying the commands of {repository}. Ctrl-C ends that, and they stay saved.", err=True)

    try:
        tests = asyncio.run(
            run_on_base_branches(environment, profile, repositories, show=print_safe_text, announce=announce)
        )
    except KeyboardInterrupt:
        print_safe_text("\nAll commands stay saved. The rest are tried at their first use.")
        return False
    return any(test.has_problem for test in tests)


async def run_on_base_branches(
    environment: Mapping[str, str],
    profile: str,
    repositories: Sequence[str],
    *,
    show: Callable[[str], None],
    announce: Callable[[str], None] = lambda _: None,
) -> list[BaseTest]:
    """Test one repository after the other, and ``show`` each result, or why there is none."""

    def show_obstacle(subject: str, error: Exception) -> None:
        show(f"{subject} were not tried on the base branch: {str(error).removesuffix('.')}. {_FIRST_USE}")

    async def test_repository(parts: RunnerParts, repository: str) -> None:
        announce(repository)
        try:
            test = await run_base_test(parts, await fetch_base_tip(parts, repository))
        except (EcosError, OSError) as error:
            show_obstacle(f"The commands of {repository}", error)
        else:
            tests.append(test)
            show(reported_causes.shorten(test) or "\n".join(format_base_test(test)))

    reported_causes: ReportedCauses = click.get_current_context().obj.reported_causes
    tests: list[BaseTest] = []
    try:
        folder = locate_runner_folder(environment, None).create()
        load = partial(load_local_profile, profile, folder, environment)
        loaded_profile = await asyncio.to_thread(isolate_if_possible, load, environment, show)
        async with open_runner_parts(environment, loaded_profile, folder) as parts:
            for repository in filter(partial(has_base_commands, parts.profile), repositories):
                await test_repository(parts, repository)
    except (EcosError, OSError) as error:
        show_obstacle("The commands", error)
    return tests

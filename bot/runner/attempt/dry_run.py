"""Says how an attempt would start, for ``ecos run --dry-run``. It makes no workspace, and starts nothing."""

from collections.abc import Sequence
from copy import replace
from pathlib import Path
from typing import TypedDict

from bot.runner.libraries.surroundings import preview_siblings
from bot.runner.parts import RunnerParts
from bot.runner_api import runs
from bot.runner_api.agent_tools import ContextReport


class PreviewedAttempt(TypedDict):
    """What a dry run says of one attempt."""

    item: str
    title: str
    attempt: int
    workspace: Path
    branch: str
    setup: list[Sequence[str]]
    command: Sequence[str]
    test: list[Sequence[str]]
    setup_folders: list[str]
    """The folder of each command of ``setup``. The root's is empty."""
    test_folders: list[str]
    prompt: str


async def describe_previewed_attempt(
    parts: RunnerParts, spec: runs.AttemptSpec, context: ContextReport
) -> PreviewedAttempt:
    """Return the workspace, the branch, the commands and the prompt that ``spec`` would be started with."""
    workspace = await parts.get_workspace(spec)
    siblings = await preview_siblings(parts, spec, workspace)
    folders = tuple(sorted(workspace.path.with_name(sibling.name) for sibling in siblings))
    launch = replace(parts.build_launch_spec(spec, workspace), siblings=folders)
    profile = parts.profile
    return {
        "item": spec.item,
        "title": spec.title,
        "attempt": spec.attempt,
        "workspace": workspace.path,
        "branch": workspace.branch,
        "setup": [
            launch.prepare_for(setup).wrap_command(setup.words) for setup in profile.setup_commands_for(spec.repository)
        ],
        "command": launch.build_agent_command(),
        "test": [
            launch.prepare_for(test).wrap_command(test.words) for test in profile.test_commands_for(spec.repository)
        ],
        "setup_folders": [setup.folder for setup in profile.setup_commands_for(spec.repository)],
        "test_folders": [test.folder for test in profile.test_commands_for(spec.repository)],
        "prompt": parts.build_prompt(spec, context, workspace.base, siblings=siblings),
    }

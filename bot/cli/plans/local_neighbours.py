"""Finds the documents beside a plan file on this machine, and keeps them for the agent that plans."""

import os
from collections.abc import Mapping
from pathlib import Path

from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.output.formatting import print_safe_text
from bot.config.plain_text import NotTextError, read_text, strip_quotes
from bot.features.agents.split.by_agent.neighbours import select_neighbours
from bot.record.readings import InputFile
from bot.runner.reading.attachments import Attachments, save_attachments
from bot.text.credential_files import redact_file_for_model
from bot.text.hidden_text import strip_hidden_text

_MIXED_FOLDER_NAMES = ("desktop", "documents", "downloads", "temp", "tmp")
"""The folders whose files have nothing to do with each other, like the home folder."""


def collect_neighbours(argument: str, repository: str | None) -> Attachments:
    """Read the neighbours of the plan file that ``argument`` names, and tell the user which they are."""
    plan = Path(os.path.realpath(os.path.expanduser(strip_quotes(argument))))  # noqa: PTH111 it never raises
    folder = plan.parent
    is_mixed = folder == Path.home().resolve() or folder.name.casefold() in _MIXED_FOLDER_NAMES
    try:
        others = [path.name for path in folder.iterdir() if path != plan and not path.is_symlink() and path.is_file()]
        names = select_neighbours(others, read_text(plan), only_named=is_mixed)
    except (OSError, NotTextError) as error:
        print_safe_text(f"The planner gets only the plan itself: {error}", err=True)
        names = []
    files = [file for name in names if (file := _read_neighbour(folder / name))]
    if files:
        listed = ", ".join(file.name for file in files)
        condition = f", if the plan's readers may see {repository}" if repository else ""
        print_safe_text(f"The planner also gets {listed}{condition}.", err=True)
    return Attachments(tuple(files), repository)


def _read_neighbour(path: Path) -> InputFile | None:
    """Return what the planner may read of a file, or tell the user why it gets nothing."""
    try:
        text = redact_file_for_model(read_text(path))
    except (OSError, NotTextError) as error:
        print_safe_text(f"The planner does not get {path.name}: {error}", err=True)
        return None
    if text is None:
        print_safe_text(f"The planner does not get {path.name}: it holds a key.", err=True)
    return InputFile(path.name, strip_hidden_text(text)) if text else None


def keep_neighbours(environment: Mapping[str, str], item: str, neighbours: Attachments) -> None:
    """Store ``neighbours`` for the splits of the master issue ``item``."""
    try:
        save_attachments(locate_runner_folder(environment, None), item, neighbours)
    except OSError as error:
        print_safe_text(f"The planner gets only the plan itself: {error}", err=True)

"""Keeps the local files that a person has given for the readings of an issue. They are never sent to the bot."""

from contextlib import suppress
from dataclasses import dataclass

import msgspec

from bot.record.readings import InputFile, ReadingJob
from bot.runner.folder import Folder
from bot.system.files import remove_file
from bot.system.private_files import write_private_file


@dataclass(frozen=True, slots=True)
class Attachments:
    files: tuple[InputFile, ...] = ()
    repository: str | None = None
    """The repository in whose checkout the files lie, if any."""


def save_attachments(folder: Folder, item: str, attachments: Attachments) -> None:
    """Replace the files for the issue ``item``. Raises OSError."""
    path = folder.get_issue_files(item).attachments
    if attachments.files:
        folder.create_subfolders()
        write_private_file(path, msgspec.json.encode(attachments).decode())
    else:
        remove_file(path)


def load_attachments(folder: Folder, job: ReadingJob) -> tuple[InputFile, ...]:
    """Return the files for the job's issue, unless they belong to a repository that its readers may not see."""
    with suppress(OSError, msgspec.DecodeError):
        content = folder.get_issue_files(job.item).attachments.read_bytes()
        saved = msgspec.json.decode(content, type=Attachments)
        shareable = {name.casefold() for name in job.shareable_repositories}
        if saved.repository is None or saved.repository.casefold() in shareable:
            return saved.files
    return ()

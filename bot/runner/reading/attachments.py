"""Keeps the local files that a person has given for the readings of an issue. They are never sent to the bot."""

from collections.abc import Callable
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


def load_attachments(folder: Folder, job: ReadingJob, tell: Callable[[str], None]) -> tuple[InputFile, ...]:
    """Return the files for the job's issue, unless they belong to a repository that its readers may not see."""
    try:
        content = folder.get_issue_files(job.item).attachments.read_bytes()
        saved = msgspec.json.decode(content, type=Attachments)
    except FileNotFoundError:
        return ()
    except (OSError, msgspec.DecodeError) as error:
        tell(f"The planner gets no local files: their copies cannot be read ({error}). Split the file again.")
        return ()
    shareable = {name.casefold() for name in job.shareable_repositories}
    if saved.repository is None or saved.repository.casefold() in shareable:
        return saved.files
    tell(f"The planner gets no local files: the readers of {job.item} may not see {saved.repository}.")
    return ()

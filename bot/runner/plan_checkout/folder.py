"""Manages the folder with the clones of one plan, and the record of what ecos has put there."""

from collections.abc import Collection, Iterator, Mapping
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from bot.basics.errors import UserMistake
from bot.runner.git.work_folder import is_valid_copy_name
from bot.system.files import remove_file, replace_file
from bot.system.locks import FileLock

OWN_FOLDER_NAME = ".ecos-checkout"
_RECORD_PATH = f"{OWN_FOLDER_NAME}/.git/record.json"
"""Git checks out no path with ``.git`` in it, so no commit can bring a record."""


@dataclass(slots=True)
class CloneRecord:
    """What ecos has last put into one clone."""

    name: str
    """The name of the clone's folder."""
    branch: str = ""
    commit: str = ""
    generated: dict[str, str] = field(default_factory=dict)
    """The stamp of each file that a set-up has written and that git would commit, by its path."""


@dataclass(slots=True)
class FolderRecord:
    """What ecos has put into the folder of ``plan``."""

    plan: str
    clones: dict[int, CloneRecord] = field(default_factory=dict)
    """The clones, by GitHub's id of their repository."""
    link_files: dict[str, str] = field(default_factory=dict)
    """The text of each file that a link needs beside the clones, by its path."""


@dataclass(frozen=True, slots=True)
class PlanFolder:
    """A locked folder with the clones of one plan. Its methods raise OSError."""

    path: Path
    record: FolderRecord

    @property
    def own_folder(self) -> Path:
        """The folder for ecos's own files. No wrapper mounts it."""
        return self.path / OWN_FOLDER_NAME

    def save_record(self) -> None:
        temporary_file = self.own_folder / "record.new"
        temporary_file.write_bytes(msgspec.json.encode(self.record))
        replace_file(temporary_file, self.path / _RECORD_PATH)

    def register_clone(self, repository_id: int, repository: str, all_repositories: Collection[str]) -> CloneRecord:
        """Return the record of a clone. A new one gets its repository's name, with the owner if that is needed."""
        clones = self.record.clones
        if repository_id not in clones:
            owner, _, name = repository.partition("/")
            taken = {OWN_FOLDER_NAME, *(clone.name for clone in clones.values())}
            taken |= {other.partition("/")[2] for other in all_repositories if other != repository}
            free_names = (
                candidate
                for candidate in (name, f"{owner}-{name}")
                if is_valid_copy_name(candidate) and candidate.casefold() not in map(str.casefold, taken)
            )
            clones[repository_id] = CloneRecord(next(free_names, f"{owner}-{repository_id}"))
        return clones[repository_id]

    def replace_link_files(self, texts: Mapping[str, str]) -> None:
        """Write the files that links need beside the clones, and remove earlier ones. Raises UserMistake."""
        for name in {*self.record.link_files, *texts}:
            file = self.path / name
            if not file.resolve().is_relative_to(self.path):
                raise UserMistake(f"{file} leads out of {self.path}: name a new or empty folder")
            if file.exists() and file.read_text("utf-8", "replace") != self.record.link_files.get(name):
                if name in texts:
                    raise UserMistake(f"a link needs {file}, which has your changes: move it away")
            elif name in texts:
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text(texts[name], "utf-8")
            else:
                remove_file(file)
        self.record.link_files = dict(texts)
        self.save_record()


def choose_default_folder(plan: str, current_folder: Path) -> Path:
    """Return the folder of ``plan`` that contains ``current_folder``, or else one that is named after the plan."""
    parent = current_folder
    plan_folder = None
    for folder in (current_folder, *current_folder.parents):
        record = _read_record(folder)
        if record and record.plan == plan:
            plan_folder = folder  # The outermost counts, since a set-up can write into a clone.
        # Inside a project, the clones would get its packages and settings, and could end up in its commits.
        if (record or (folder / ".git").exists()) and not Path.home().is_relative_to(folder):
            parent = folder.parent
    return plan_folder or parent / plan.partition("/")[2].replace("#", "-")


@contextmanager
def open_plan_folder(path: Path, plan: str) -> Iterator[PlanFolder]:
    """Lock the folder of ``plan``, which may be new or empty. Raises UserMistake and OSError."""
    if not _read_record(path) and any(entry.name != OWN_FOLDER_NAME for entry in path.glob("*")):
        raise UserMistake(f"{path} has files that `ecos checkout` does not know: name a new or empty folder")
    (path / _RECORD_PATH).parent.mkdir(parents=True, exist_ok=True)
    try:
        lock = FileLock(path / OWN_FOLDER_NAME / "lock")
    except BlockingIOError:
        raise UserMistake(f"another `ecos checkout` works in {path}: let it end first") from None
    with closing(lock):
        record = _read_record(path) or FolderRecord(plan)
        if record.plan != plan:
            raise UserMistake(f"{path} has the clones of {record.plan}: name another folder")
        folder = PlanFolder(path.resolve(), record)
        folder.save_record()
        try:
            yield folder
        finally:
            folder.save_record()


def _read_record(folder: Path) -> FolderRecord | None:
    with suppress(OSError, msgspec.DecodeError):
        record = msgspec.json.decode((folder / _RECORD_PATH).read_bytes(), type=FolderRecord)
        if all(is_valid_copy_name(clone.name) for clone in record.clones.values()):
            return record
    return None

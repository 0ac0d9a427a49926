"""Manages the runner's private folder, which all runners of a user share. The methods raise OSError.

``runners/`` has a name and a lock for each process, ``issues/`` has what is kept between attempts, ``logs/``
has the output, and ``work/`` has the clones and workspaces.
"""

import re
import secrets
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from copy import replace
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Any, Literal

import msgspec

from bot.record.plain import to_plain_json
from bot.runner.saved_reviews import SavedReviews, WorkBeforeFix
from bot.system.files import remove_file, remove_tree, replace_file
from bot.system.locks import FileLock, wait_for_lock
from bot.system.private_files import make_private_folder, write_private_file

Stage = Literal["prepare", "agent", "judge", "push"]

LOG_RETENTION_DAYS = 30
"""A log is removed when nothing was added to it for this many days."""
_LOG_FILE_NAME_PATTERN = re.compile(r"(.+)\+(.+)\+([0-9]+)\.log")


@dataclass(slots=True)
class SavedAttempt:
    """The state of the newest attempt on an issue, which is saved on disk for a restart and for the next attempt."""

    token: int = 0
    """The token of the attempt's claim."""
    stage: Stage = "prepare"
    """The stage that the attempt began last."""
    seconds: float = 0
    dollars: float | None = 0
    failure: str = ""
    """Why the attempt failed, for the next prompt."""
    output: str = ""
    """The output that explains the failure, for the next prompt."""
    unpushed_turn: int | None = None
    """The repair (0 for the first work) that this machine has failed to test, review or push. It needs no agent."""
    awaits_approval: bool = False
    """Whether that work was kept for the approval of its workflows."""
    before: str = ""
    """The workspace's commit when the last agent started; empty once that agent's work was looked at."""
    error: str = ""
    """Why the last agent did not finish. It is set while the agent runs, since the runner may be killed."""
    broke_off: bool = False
    """Whether there is unpublished work, and the last agent did not finish."""
    refused_calls: tuple[str, ...] = ()
    """The calls for which agents were refused a permission, and of which no person was told yet."""
    overwritten_paths: tuple[str, ...] | None = None
    """The files whose local changes the last copy has replaced."""
    removed_paths: tuple[str, ...] = ()
    """The files that it has left out, since the repository has deleted or renamed them."""
    source_authors: tuple[str, ...] = ()
    """Who has made the changes in its source."""
    paths_given_bit: tuple[str, ...] = ()
    """The files that it makes executable."""
    paths_given_lf: tuple[str, ...] = ()
    """The scripts in which it replaces CRLF with LF."""
    text_digest: str = ""
    """The digest of the issue's text as the last agent got it. It is kept until that agent's work is published."""
    misses_edit: bool = False
    """Whether the issue was edited or got a remark after the work was begun, and no agent has finished since."""
    is_announced: bool = False
    """Whether the bot knows of the last push, and so may have completed it after this machine failed."""
    needs_workspace: bool = False
    """Whether the published work has passed its tests only in the workspace, so that a later test needs that too."""
    reply: str = ""
    """What this attempt's agent answered to remarks, if it changed nothing for them."""
    last_words: str = ""
    """The last summary that no person has got, for the next prompt."""
    was_idle: bool = False
    """Whether the last agent finished without a change, although one was needed."""
    reviews: SavedReviews | None = None
    before_mend: WorkBeforeFix | None = None
    answer_on_files: str | None = None
    """Why the author has left files broken. It is ``None`` until the author has had its chance for them."""

    @property
    def has_ended_with_pull(self) -> bool:
        """Whether the attempt got as far as its push, and left nothing to do."""
        is_unfinished = self.failure or self.text_digest or self.unpushed_turn is not None
        return self.stage == "push" and not is_unfinished

    def is_outdated(self, text_digest: str) -> bool:
        """Return whether the unpublished work was done for another text of the issue than the one with this digest."""
        return self.misses_edit or self.text_digest not in ("", text_digest)


@dataclass(frozen=True, slots=True)
class ProfileSource:
    """Where a runner has read its profile."""

    file: str = ""
    """The file that ``--profiles`` named. It is empty for the user's usual file."""
    has_wrapper: bool = False

    @property
    def path(self) -> Path | None:
        return Path(self.file) if self.file else None


class IssueFiles:
    """The files that the runner keeps for one issue: its saved attempt, its lock, its log and a scratch folder.

    The agent may write in ``scratch``, and in none of the others.
    """

    def __init__(self, root: Path, item: str) -> None:
        name = re.sub("[/#]", "+", item.lower())
        self.scratch = root / "issues" / name
        self.log = root / "logs" / f"{name}.log"
        self.attachments = root / "logs" / f"{name}.attached"
        """The local files for the issue's readings. They lie with the logs, and expire like those."""
        self.failed_output = root / "issues" / f"{name}.output"
        """The whole output of the tests that have failed in the last attempt, if any have."""
        self.job_mark = root / "issues" / f"{name}.job"
        """While a job uses ``scratch``, this file has the name of the profile whose programs run there."""
        self._saved_path = root / "issues" / f"{name}.json"
        self._temporary_path = root / "issues" / f"{name}.new"
        self._lock_path = root / "issues" / f"{name}.lock"

    def try_lock(self) -> FileLock | None:
        """Take the issue's lock and return it, or return None while another slot or runner uses the issue's
        workspace.
        """
        with suppress(BlockingIOError):
            return FileLock(self._lock_path)
        return None

    async def wait_for_lock(self) -> FileLock:
        """Take the issue's lock as soon as no other slot or runner uses the issue's workspace."""
        return await wait_for_lock(self._lock_path)

    def get_report_path(self, repair_number: int) -> Path:
        """Return the file for the report of a repair, or with the number 0, of the issue's first commit."""
        return self._saved_path.with_suffix(f".repair-{repair_number}" if repair_number else ".section")

    def read_saved_attempt(self) -> SavedAttempt:
        """Return the saved attempt, or an empty one if its file is missing or damaged.

        Losing the file only means that the attempt cannot be resumed.
        """
        with suppress(OSError, msgspec.DecodeError):
            return msgspec.json.decode(self._saved_path.read_bytes(), type=SavedAttempt)
        return SavedAttempt()

    def save_attempt(self, saved: SavedAttempt) -> None:
        self._temporary_path.write_bytes(to_plain_json(saved))
        replace_file(self._temporary_path, self._saved_path)

    def save_failed_output(self, text: str) -> None:
        """Replace the file ``failed_output``. An empty ``text`` removes it."""
        remove_file(self.failed_output)
        if text:
            self.failed_output.write_bytes(text.encode(errors="replace"))

    def update_attempt(self, **fields: Any) -> None:
        """Change these fields of the saved attempt."""
        self.save_attempt(replace(self.read_saved_attempt(), **fields))

    def remove(self) -> None:
        """Remove the scratch folder and the saved attempt. The log stays."""
        remove_tree(self.scratch)
        remove_file(self.get_report_path(0))
        remove_file(self.failed_output)
        remove_file(self._saved_path)


@dataclass(frozen=True, slots=True)
class Folder:
    """The private folder that all runners of a user share."""

    root: Path

    @property
    def work_folder(self) -> Path:
        """The folder that holds the clones and workspaces."""
        return self.root / "work"

    def create(self) -> Folder:
        """Make the folder, and return it under the path by which other programs find it.

        The Python of the Microsoft Store redirects new folders in ``%LOCALAPPDATA%``, and git does not see that.
        """
        make_private_folder(self.root)
        return Folder(self.root.resolve())

    def create_subfolders(self) -> None:
        make_private_folder(self.root)
        for name in ("runners", "issues", "logs", "work"):
            make_private_folder(self.root / name)

    def get_reading_files(self, profile: str) -> IssueFiles:
        """Return the lock and the scratch folder for the readings of ``profile``."""
        return IssueFiles(self.root, f"{profile}#read")

    def get_standalone_usage_file(self, profile: str) -> Path:
        """Return the file that counts what ``profile`` has used today for drafts without a bot."""
        return self.root / "runners" / f"{profile}.usage"

    def get_plan_review_files(self, profile: str) -> IssueFiles:
        """Return the lock and the scratch folder with which the runners of ``profile`` have plans reviewed."""
        return IssueFiles(self.root, f"{profile}#plan")

    def get_preview_files(self, profile: str, slot: int) -> IssueFiles:
        """Return the lock and the scratch folder with which one slot of ``profile`` looks at repositories."""
        return IssueFiles(self.root, f"{profile}#look{slot}")

    def get_issue_files(self, item: str) -> IssueFiles:
        """Return the files of the issue ``item``, which is written as ``owner/name#12``."""
        return IssueFiles(self.root, item)

    def get_base_branch_files(self, repository: str) -> IssueFiles:
        """Return the files for testing the base branch of ``repository``, which is written as ``owner/name``."""
        return IssueFiles(self.root, f"{repository}#base")

    def get_command_finder_files(self, repository: str) -> IssueFiles:
        """Return the files with which an agent looks for the test commands of ``repository``."""
        return IssueFiles(self.root, f"{repository}#commands")

    def list_begun_jobs(self) -> list[tuple[IssueFiles, str]]:
        """List the files and the profile of each job that runs, or whose runner was killed. Raises OSError."""
        marks = sorted(self.root.glob("issues/*.job"))
        return [(IssueFiles(self.root, mark.stem), mark.read_text("utf-8", "replace")) for mark in marks]

    def list_repair_reports(self) -> list[Path]:
        """List the files with the reports of repairs that are not posted yet."""
        return sorted(self.root.glob("issues/*+*+*.repair-*"))

    def get_failures_path(self, profile: str) -> Path:
        return self.root / "runners" / f"{profile}.failures.json"

    @contextmanager
    def reserve_runner_name(self, profile: str) -> Iterator[str]:
        """Reserve a name that no other runner has, for the duration of the block.

        After a restart the name is the same, so the runner gets its attempts back.
        """
        self.create_subfolders()
        for number in count(1):
            path = self.root / "runners" / f"{profile}-{number}"
            try:
                lock = FileLock(Path(f"{path}.lock"))
            except BlockingIOError:
                continue
            with closing(lock):
                name = self.read_runner_name(profile, number)
                if name is None:
                    name = secrets.token_hex(4)
                    write_private_file(path, name)
                yield name
            return

    def read_runner_name(self, profile: str, number: int = 1) -> str | None:
        """Return the name of this machine's runner ``number`` of ``profile``, or None if it has never run."""
        try:
            name = (self.root / "runners" / f"{profile}-{number}").read_text("ascii", "replace")
        except FileNotFoundError, NotADirectoryError:
            return None
        return name if re.fullmatch("[0-9a-f]{8}", name) else None

    def record_profile_source(self, profile: str, file: Path | None, *, has_wrapper: bool) -> None:
        """Record where the runner has read ``profile``, for the commands that do its work without an agent."""
        source = ProfileSource(str(file.absolute()) if file else "", has_wrapper)
        (self.root / "runners" / f"{profile}.source").write_bytes(to_plain_json(source))

    def list_recorded_profiles(self) -> list[str]:
        return sorted(path.stem for path in self.root.glob("runners/*.source"))

    def read_profile_source(self, profile: str) -> ProfileSource | None:
        """Return where the last runner of ``profile`` has read it, or ``None`` if none has run here."""
        with suppress(OSError, msgspec.DecodeError):
            content = (self.root / "runners" / f"{profile}.source").read_bytes()
            return msgspec.json.decode(content, type=ProfileSource)
        return None

    def record_wrapper_warning(self, profile: str, cause: str) -> bool:
        """Record that the user was warned about a profile without a wrapper, and return whether this is the
        first time for that ``cause``.
        """
        path = self.root / "runners" / f"{profile}.warned"
        if path.exists() and path.read_text("utf-8", "replace") == cause:
            return False
        path.write_text(cause, "utf-8")
        return True

    def list_issues_with_logs(self) -> list[str]:
        """Return the issues that have a log, each as ``owner/name#12``."""
        names = (_LOG_FILE_NAME_PATTERN.fullmatch(path.name) for path in sorted(self.root.glob("logs/*.log")))
        return [f"{name[1]}/{name[2]}#{name[3]}" for name in names if name]

    def remove_old_logs(self) -> None:
        for path in self.root.glob("logs/*"):
            with suppress(FileNotFoundError):  # another runner was faster
                if time.time() - path.stat().st_mtime > LOG_RETENTION_DAYS * 86_400:
                    remove_file(path)

"""Remembers the results of test runs, and is the one place that says whether a result still holds.

The results are files in the folder of a repository's clone. Losing one only costs a run.
"""

import asyncio
import hashlib
import os
import time
import zlib
from collections.abc import Mapping
from contextlib import suppress
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from bot.runner.agents.installed_programs import digest_installed_programs
from bot.runner.agents.log import TAIL_CHARACTERS
from bot.runner.agents.variables.gathering import list_command_conditions
from bot.runner.git.clone import BareClone
from bot.runner.git.fixed_answers import read_tree_id
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.parts import RunnerParts
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.runner.testing.settled_failures import Change, select_settled_failures
from bot.system.files import remove_file, remove_oldest_files, replace_file

MAX_REMEMBERED_RESULTS = 1_000
"""The number of files with results that the runner keeps for each repository."""
MAX_REMEMBERED_BYTES = 50_000_000
RESULT_LIFETIME_SECONDS = 12 * 3600
"""How long the result of a base excuses a push. The machine and the dependencies change without a commit."""


@dataclass(frozen=True, slots=True)
class RunStart:
    """The moment at which a run began, and the machine as it was then."""

    at: float
    """The seconds since 1970."""
    programs: str
    """The digest of the installed programs."""


@dataclass(frozen=True, slots=True)
class RememberedRun:
    """A run of ``commit``, or of another commit with the same files."""

    run: SuiteRun
    start: RunStart
    commit: str = ""
    is_confirmed: bool = True
    """Whether a second try or the base has confirmed its failures."""
    sibling_commits: Mapping[str, str] = field(default_factory=dict)
    """The commit of each sibling beside the last base. For any other result they are part of its file's name."""

    def is_newer_than(self, moment: float) -> bool:
        # A result from the future was made before the clock was set back.
        return moment <= self.start.at <= time.time()

    @property
    def is_recent(self) -> bool:
        return self.is_newer_than(time.time() - RESULT_LIFETIME_SECONDS)


@dataclass(frozen=True, slots=True)
class SettledFailures:
    """The failures of a base that a run of another commit would only repeat."""

    failures: tuple[CommandRun, ...] = ()
    base_run: SuiteRun = SuiteRun()

    def cover(self, run: SuiteRun) -> bool:
        """Return whether nothing else fails in ``run``, so that no new run of the base could change its judgement."""
        commands = {failure.command for failure in self.failures}
        return all(failure.is_settled and failure.command in commands for failure in run.failed_commands)


@dataclass(frozen=True, slots=True)
class ResultFile:
    """The place for the result of a run under certain conditions."""

    path: Path

    @classmethod
    def locate(cls, clone_folder: Path, conditions: object) -> ResultFile:
        """Return the place for ``conditions``, whose ``repr`` must have all on which the result depends."""
        return cls(clone_folder / "passed" / hashlib.sha256(ascii(conditions).encode()).hexdigest()[:32])

    def read(self) -> RememberedRun | None:
        with suppress(OSError, zlib.error, msgspec.DecodeError):
            return msgspec.json.decode(zlib.decompress(self.path.read_bytes()), type=RememberedRun)
        return None

    def write(self, known: RememberedRun | None) -> None:
        """Replace the result with ``known``, and forget the oldest results."""
        with suppress(OSError, UnicodeEncodeError):
            remove_file(self.path)
            if known is None:
                return
            run = known.run
            commands = tuple(replace(command, output=command.output[-TAIL_CHARACTERS:]) for command in run.commands)
            content = msgspec.json.encode(replace(known, run=replace(run, commands=commands)))
            self.path.parent.mkdir(exist_ok=True)
            temporary_path = self.path.with_suffix(f".{os.getpid()}")
            temporary_path.write_bytes(zlib.compress(content, level=1))
            replace_file(temporary_path, self.path)
            remove_oldest_files(self.path.parent, max_count=MAX_REMEMBERED_RESULTS, max_bytes=MAX_REMEMBERED_BYTES)


@dataclass(frozen=True, slots=True)
class ResultMemory:
    """The results of the same ``commands`` on ``target``, and on the last base of its repository that was tested.

    A result holds for the same files, base, siblings, environment, local files, wrapper and installed programs. Its
    methods raise Outage.
    """

    parts: RunnerParts
    target: CheckoutTarget
    commands: object
    """The set-up, link and test commands of a run."""

    async def note_start(self) -> RunStart:
        parts = self.parts
        return RunStart(
            time.time(), await asyncio.to_thread(digest_installed_programs, parts.environment, parts.profile)
        )

    async def recall(self, surroundings: Surroundings) -> RememberedRun | None:
        """Return the result that holds for the target in ``surroundings``."""
        known = await self._read_if_valid(await self._locate(surroundings))
        lacks_program = known and any(row.missing_program for row in known.run.commands)
        if known and lacks_program and (self.parts.profile.wrapper or not known.is_recent):
            return None  # The program may be in a container by now, or in a folder that the command adds to the PATH.
        return known

    async def recall_last(self) -> RememberedRun | None:
        """Return the target's last result with any siblings and programs. It may inform, but must not decide."""
        return await asyncio.to_thread((await self._locate(None)).read)

    async def remember(
        self, surroundings: Surroundings, run: SuiteRun, start: RunStart, *, is_confirmed: bool = True
    ) -> None:
        known = RememberedRun(run, start, self.target.commit, is_confirmed)
        # A failed set-up or a time-out says more about the moment than about the commit. It only voids what was known.
        is_lasting = run.is_set_up_settled and run.is_complete
        for file in (await self._locate(surroundings), await self._locate(None)):
            await asyncio.to_thread(file.write, known if is_lasting else None)

    async def remember_base(self, surroundings: Surroundings, run: SuiteRun, start: RunStart) -> None:
        """Make the target, whose failures in ``run`` are confirmed, the last base."""
        commits = {sibling.name: sibling.commit for sibling in surroundings.list_copies()}
        known = RememberedRun(run, start, self.target.commit, sibling_commits=commits)
        await asyncio.to_thread(self._locate_last_base().write, known)

    async def forget_refuted_base(self, run: SuiteRun) -> None:
        """Forget the last base if it lacked a program that ``run`` does not. That may be installed beside the PATH."""
        file = self._locate_last_base()
        known = await asyncio.to_thread(file.read)
        if known and run.commands and not {*known.run.missing_programs} <= {*run.missing_programs}:
            await asyncio.to_thread(file.write, None)

    async def recall_last_base(self) -> RememberedRun | None:
        known = await self._read_if_valid(self._locate_last_base())
        return known if known and known.is_recent else None

    async def recall_settled_failures(self, surroundings: Surroundings) -> SettledFailures:
        """Return the failures of the last base that the target would only repeat."""
        known = await self.recall_last_base()
        if known is None or known.run.has_passed:
            return SettledFailures()
        if surroundings.unmerged_libraries and any(row.is_set_up for row in known.run.commands):
            return SettledFailures()  # A link changes the set-up.
        target = self.target
        settled = await select_settled_failures(
            known.run,
            Change(self._clone.git, known.commit, target.commit),
            [
                Change(sibling.clone.git, known.sibling_commits.get(sibling.name, ""), sibling.commit)
                for sibling in surroundings.list_copies()
                if known.sibling_commits.get(sibling.name) != sibling.commit
            ],
            # An unmerged library brings other code. The base's own run may have to excuse a change of code.
            may_skip_proposals=not surroundings.unmerged_libraries and target.commit != target.base.commit,
            # Nothing shows when a program is installed in a container.
            may_skip_missing=not self.parts.profile.wrapper,
        )
        return SettledFailures(tuple(settled), known.run)

    async def _read_if_valid(self, file: ResultFile) -> RememberedRun | None:
        """Return the result in ``file``, unless a program has come or gone, or a failed proposal has worked since."""
        known = await asyncio.to_thread(file.read)
        if known is None or known.start.programs != (await self.note_start()).programs:
            return None
        if self.target.base.local_files.withheld_names:  # All commands count as unproven then.
            return known
        proposals = (row for row in known.run.failed_commands if row.is_unproven and not row.checks_something)
        repository = self.target.base.repository
        return known if all(self.parts.profile.is_unproven(repository, row.command) for row in proposals) else None

    @property
    def _clone(self) -> BareClone:
        return self.parts.workspaces.get_clone(self.target.base.remote)

    def _list_conditions(self) -> tuple[object, ...]:
        profile = self.parts.profile
        variables = list_command_conditions(profile, self.parts.environment, self.target.base.repository)
        machine = variables, profile.environment, profile.wrapper, profile.bubblewrap
        return self.commands, profile.name, *machine, self.target.base.local_files.digest

    def _locate_last_base(self) -> ResultFile:
        return ResultFile.locate(self._clone.folder, self._list_conditions())

    async def _locate(self, surroundings: Surroundings | None) -> ResultFile:
        # The commit's files count, and not its id, which is new each time the commit is built.
        tree = await read_tree_id(self._clone.git, self.target.commit)
        siblings = surroundings and surroundings.list_test_conditions()
        return ResultFile.locate(self._clone.folder, (tree, self.target.base.commit, self._list_conditions(), siblings))

"""Reads from the commits of a pull request which tests the agents of an issue have added."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import takewhile

from bot.findings.judged_commit import JudgedCommit
from bot.runner.git.program import GitFailed
from bot.runner.git.tree_entries import read_entries
from bot.runner.testing.earlier_tests.check import EarlierTestsChecker, has_passed
from bot.runner.testing.earlier_tests.own_tests import OwnCommit, OwnTests, collect_own_tests
from bot.runner.testing.earlier_tests.starts import StartFinder
from bot.runner_api.runs import AttemptSpec
from bot.toolchains.suites.change import FileRole


@dataclass(frozen=True, slots=True)
class OwnHistory:
    """The commits before the repair of ``spec``. Its methods raise Outage and OSError."""

    spec: AttemptSpec
    checker: EarlierTestsChecker
    starts: StartFinder

    async def read_rewritable_tests(self, start: str) -> OwnTests:
        """Return what agents have added up to ``start`` for the attempt's issue."""
        return await self._read_tests([row for row in self.spec.judged_commits if self._is_own(row)], start)

    async def read_removable_tests(self, start: str, *, until: str = "") -> OwnTests:
        """Return what agents have added for any issue that the attempt repairs, without ``until`` and later commits."""
        rows = takewhile(lambda row: row.commit != until, self.spec.judged_commits)
        is_for_all = self.spec.repairs_whole_pull
        return await self._read_tests(
            [row for row in rows if self._is_own(row) or (is_for_all and not row.is_foreign)], start
        )

    def _is_own(self, row: JudgedCommit) -> bool:
        return row.issue == self.spec.number and not row.is_foreign

    async def _read_tests(self, rows: Sequence[JudgedCommit], start: str) -> OwnTests:
        commits = []
        for row in {row.commit: row for row in rows}.values():
            with suppress(GitFailed):  # After a forced push the clone may lack that commit.
                commits.append(await self._read_commit(row))
        return collect_own_tests(commits, await read_entries(self.checker.git, start)) if commits else OwnTests()

    async def _read_commit(self, row: JudgedCommit) -> OwnCommit:
        start, *other_starts = await self.starts.find_starts(row.commit)
        if other_starts:  # What a resolved conflict adds to one side may come from the other.
            return OwnCommit(tests_before=(), tests_after=())
        done = await self.checker.read_suite(start, row.commit)
        # A test is new, and not renamed or moved, if taking its commit back would lose it.
        undone = await self.checker.read_suite(row.commit, start)
        before = await read_entries(self.checker.git, start)
        after = await read_entries(self.checker.git, row.commit)
        paths = [path for path, role in done.roles.items() if role is FileRole.TEST]
        doubtful_files = [] if row.check and has_passed(row.check) else [*done.changed_files]
        if self._has_other_authors():  # Their tests may use a helper or data of this commit.
            doubtful_files += {*paths} - {test.path for test in undone.written_tests}
        return OwnCommit(
            tests_before=done.written_tests,
            tests_after=undone.written_tests,
            new_tests=undone.lost_tests,
            files={path: (before.get(path), after.get(path)) for path in paths},
            doubtful_files=doubtful_files,
        )

    def _has_other_authors(self) -> bool:
        return any(row.precedes_foreign_commit or not self._is_own(row) for row in self.spec.judged_commits)

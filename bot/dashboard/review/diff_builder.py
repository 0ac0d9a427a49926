"""Builds the diffs of one page for one viewer: their addresses, folds, viewed marks, and the lines that fit."""

import asyncio
from collections.abc import Mapping
from copy import replace
from hashlib import sha256
from urllib.parse import urlencode

from bot.basics.vocabulary import IssueId, RepoId
from bot.dashboard.page import Request, Viewer
from bot.dashboard.review.changes import BranchChanges, DiffFetcher, FileChanges, identify_change
from bot.dashboard.review.diff_data import Diff, DiffScope, FileDiff, FoldReason
from bot.dashboard.review.diffs import MAX_LINES_PER_FILE, count_patch_lines, describe_file
from bot.dashboard.review.folding import choose_fold_reason
from bot.dashboard.review.progress import ViewerProgress
from bot.dashboard.submitting import format_item_path
from bot.dashboard.threads import run_in_thread
from bot.github.files.comparison import ChangedFile

MAX_LINES_PER_DIFF = 3_000
MAX_LINES_PER_PAGE = 6_000
MAX_LINES_PER_TWIN = 20_000
MAX_FOLDED_LINES = 100
"""A longer folded file is loaded when it is opened."""
MAX_HEADERS_PER_DIFF = 3
"""For so many of a diff's longest files, GitHub is asked whether their header says that they are generated."""


class DiffBuilder:
    """Builds the diffs of one response, which share its room for lines. It checks no permissions."""

    def __init__(self, viewer: Viewer, request: Request, plan: IssueId) -> None:
        self.fetcher = request.parts.get_shared(DiffFetcher)
        self.progress = ViewerProgress(request.parts, viewer, plan)
        self.lines_left = MAX_LINES_PER_TWIN if request.twin else MAX_LINES_PER_PAGE
        self._is_twin = request.twin
        self._viewer = viewer
        self._plan_path = format_item_path(viewer, plan)
        self._marks = self.progress.load_marks()

    def build_link(self, pull: IssueId, head: str, scope: DiffScope, commit: str = "", *, since: str = "") -> Diff:
        """Return a deferred diff. Its address names ``head`` and ``since``, so that nothing later changes it."""
        pull_path = format_item_path(self._viewer, pull)
        query = {"pull": pull_path, "head": head}
        if scope == "commit":
            query["commit"] = commit
        elif scope == "new":
            query["since"] = since
        return Diff(
            plan=self._plan_path,
            pull=pull_path,
            commit=commit or head,
            scope=scope,
            address=f"/review/{self._plan_path}/diff?{urlencode(query, safe='/')}",
            deferred=True,
        )

    async def list_files(self, link: Diff, branch: BranchChanges) -> Diff:
        """Add the files of ``branch`` to its deferred diff, without their lines."""
        rules = await self.fetcher.fetch_attribute_rules(branch.repo)
        changes = branch.changes
        folds = {file.filename: choose_fold_reason(file, rules) for file in changes.files}
        files = self._describe_files(link, branch, changes, folds, {})
        return replace(link, files=files, more_files=changes.more_files)

    async def add_lines(
        self, link: Diff, branch: BranchChanges, changes: FileChanges, *, is_one_file: bool = False
    ) -> Diff:
        """Fill a deferred diff with ``changes``. A file that is shown by itself gets the room of the whole page."""
        folds = await self._fetch_folds(branch.repo, changes.files)
        if is_one_file:
            room = dict.fromkeys(folds, MAX_LINES_PER_PAGE)
        else:
            room = self._share_room(changes.files, folds)
        files = await run_in_thread(self._describe_files, link, branch, changes, folds, room)
        return replace(
            link,
            files=files,
            more_files=changes.more_files,
            repeats_old_lines=changes.repeats_old_lines,
            deferred=False,
        )

    async def _fetch_folds(self, repo: RepoId, files: tuple[ChangedFile, ...]) -> dict[str, FoldReason | None]:
        rules = await self.fetcher.fetch_attribute_rules(repo)
        folds = {file.filename: choose_fold_reason(file, rules) for file in files}
        long_files = [
            file
            for file in sorted(files, key=count_patch_lines, reverse=True)
            if file.status == "modified" and count_patch_lines(file) > MAX_FOLDED_LINES and not folds[file.filename]
        ]
        asked = long_files[:MAX_HEADERS_PER_DIFF] if self.lines_left else []
        answers = await asyncio.gather(*(self.fetcher.has_generated_header(repo, file.filename) for file in asked))
        for file, has_header in zip(asked, answers, strict=True):
            folds[file.filename] = choose_fold_reason(file, rules, has_header=has_header)
        return folds

    def _share_room(self, files: tuple[ChangedFile, ...], folds: Mapping[str, FoldReason | None]) -> dict[str, int]:
        """Return how many lines each file may show. Folded files get what the others leave."""
        room = {}
        left_in_diff = MAX_LINES_PER_DIFF
        for file in sorted(files, key=lambda file: folds[file.filename] is not None):
            wanted = min(count_patch_lines(file), MAX_LINES_PER_FILE)
            is_put_off = folds[file.filename] and wanted > MAX_FOLDED_LINES and not self._is_twin
            if not is_put_off and wanted <= min(left_in_diff, self.lines_left):
                room[file.filename] = wanted
                left_in_diff -= wanted
                self.lines_left -= wanted
        return room

    def _describe_files(
        self,
        link: Diff,
        branch: BranchChanges,
        changes: FileChanges,
        folds: Mapping[str, FoldReason | None],
        room: Mapping[str, int],
    ) -> tuple[FileDiff, ...]:
        versions = {file.filename: identify_change(file) for file in branch.changes.files}
        # Of a file that GitHub does not list, nobody knows whether a push has changed it.
        unlisted_version = branch.head if branch.changes.more_files else ""
        files = []
        for file in changes.files:
            version = versions.get(file.filename, unlisted_version)
            mark = sha256(f"{link.pull} {identify_change(file)} {version}".encode()).hexdigest()[:32]
            described = describe_file(file, room.get(file.filename, 0))
            files.append(replace(described, folded=folds[file.filename], mark=mark, viewed=mark in self._marks))
        return tuple(files)

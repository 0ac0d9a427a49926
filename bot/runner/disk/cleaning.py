"""Removes from the runner's folder what is no longer needed. Unpublished work always stays."""

import asyncio
from contextlib import closing, suppress

from bot.basics.errors import Outage
from bot.runner.disk.idle_clones import KEPT_CLONES, remove_clone_if_idle
from bot.runner.git.kept_work import describe_kept_work
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.kept_builds import remove_unused_builds
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner_api.operations import LIST
from bot.runner_api.run_listing import List

_MAX_WORKSPACES_PER_CLEANUP = 2_000
_KEEP_BUILD_SECONDS = 7 * 24 * 3_600
_KEEP_BUILD_WITHOUT_ROOM_SECONDS = 3_600
"""A test install that is still running needs the very archive that it has locked."""


class FolderCleaner:
    """Removes workspaces and old logs. A failure is reported once, and the next call tries again."""

    def __init__(self, parts: RunnerParts) -> None:
        self._parts = parts
        self._lock = asyncio.Lock()
        self._items_still_open: set[str] = set()
        self._items_not_removed: set[str] = set()
        self._pass_failures: set[str] = set()
        self._shrunk_tokens: dict[str, int] = {}
        """For each workspace that has to stay, the token of the attempt after which it lost its packages."""

    async def remove_published_workspaces(self, *, needs_room: bool = False) -> None:
        """Remove the files of each workspace whose last attempt has ended with its pull request, and idle clones.

        With ``needs_room``, the other idle workspaces lose what their next set-up brings back.
        """
        if needs_room:
            remove_unused_builds(self._parts.folder.work_folder, _KEEP_BUILD_WITHOUT_ROOM_SECONDS)
        async with self._lock:
            try:
                workspaces = await asyncio.to_thread(self._parts.workspaces.list_with_files)
                clones = await asyncio.to_thread(self._parts.workspaces.list_clones)
            except OSError as error:
                self._report_failed_pass(error)
                return
            for workspace in workspaces:
                try:
                    await self._free_workspace(workspace, needs_room=needs_room)
                except (Outage, OSError) as error:
                    self._report_failure(str(workspace.ref), error)
            for clone in clones[KEPT_CLONES:]:
                with suppress(Outage, OSError):  # It only takes room, and the next call tries again.
                    await remove_clone_if_idle(clone)

    async def _free_workspace(self, workspace: Workspace, *, needs_room: bool) -> None:
        item = str(workspace.ref)
        files = self._parts.folder.get_issue_files(item)
        lock = files.try_lock()
        if lock is None:
            return
        with closing(lock):
            saved = files.read_saved_attempt()
            if self._shrunk_tokens.get(item) == saved.token or workspace.was_renamed():
                return
            if saved.has_ended_with_pull and not saved.needs_workspace:
                await workspace.remove_published_files()
            elif needs_room:
                await workspace.remove_set_up_files()
            else:
                return
            if workspace.path.exists():
                self._shrunk_tokens[item] = saved.token

    async def remove_ended_issues_and_old_logs(self) -> None:
        """Remove old logs and builds, and what is left of the workspaces of issues that have ended.

        GitHub must confirm that an issue has ended, since its workspace may belong to another bot.
        """
        parts = self._parts
        try:
            parts.folder.remove_old_logs()
            remove_unused_builds(parts.folder.work_folder, _KEEP_BUILD_SECONDS)
            workspaces = {
                str(kept_workspace.ref): kept_workspace
                for kept_workspace in await asyncio.to_thread(parts.workspaces.list_stored)
            }
            items = tuple(workspaces.keys() - self._items_still_open)[:_MAX_WORKSPACES_PER_CLEANUP]
            ended = (await parts.bot.call(LIST, List(items))).ended if items else ()
        except (Outage, OSError) as error:
            self._report_failed_pass(error)
            return
        for item in ended:
            try:
                if await parts.pulls.has_issue_ended(workspaces[item].ref):
                    await self._remove_issue(item, workspaces[item])
                else:
                    self._items_still_open.add(item)
            except (Outage, OSError) as error:
                self._report_failure(item, error)

    async def _remove_issue(self, item: str, workspace: Workspace) -> None:
        files = self._parts.folder.get_issue_files(item)
        async with self._lock:
            if lock := files.try_lock():
                with closing(lock):
                    await workspace.remove()
                    files.remove()
        if workspace.set_aside_location:
            subject = f"Unpublished work on {item}"
            self._report_notice(describe_kept_work(subject, workspace.set_aside_location, self._parts.environment))

    def _report_failed_pass(self, error: Exception) -> None:
        if str(error) not in self._pass_failures:
            self._pass_failures.add(str(error))
            self._report_notice(f"Old workspaces were not removed: {error}")

    def _report_failure(self, item: str, error: Exception) -> None:
        if item not in self._items_not_removed:
            self._items_not_removed.add(item)
            self._report_notice(f"The workspace of {item} was not removed: {error}")

    def _report_notice(self, detail: str) -> None:
        self._parts.report(RunnerEvent(event="notice", detail=detail))

"""Watches the default branches that have old pins. Without any, it sends no request."""

import re
from collections import defaultdict
from collections.abc import Iterable, Sequence
from functools import partial
from itertools import product

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant, IssueId, RepoId
from bot.features.oversight.awareness.old_pins.facts import OldPinsRead
from bot.features.oversight.awareness.old_pins.manifests import ManifestReader, list_new_versions
from bot.features.oversight.awareness.old_pins.rule import find_old_pins
from bot.features.pulls.merging.pins.pin_coverage import fetch_needed_merges
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext, run_in_thread
from bot.orchestrator.runtime.freshness import can_repo_change
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import CommitsPushed, Inbound, RepositorySnapshot, Source
from bot.record.payload import Received
from bot.record.pins import KeptPin
from bot.state.base_branches import find_configured_base
from bot.toolchains.toolchain import Library, ProjectFiles

READ_INTERVAL = Duration(15 * 60_000)
"""The longest time between two reads. Polling reports each push, but a webhook may be lost."""


class OldPinWatcher(FeatureWorker):
    """The worker that logs when a kept pin has moved."""

    def __init__(self, context: WorkerContext, gather_dependencies: GatherDependencies) -> None:
        super().__init__(context, gather_dependencies)
        self._wake = WakeSignal(context.scheduler)
        self._due_at: dict[IssueId, Instant] = {}
        self._readers = defaultdict[RepoId, ManifestReader](ManifestReader)
        self._judged_files: dict[IssueId, ProjectFiles] = {}

    async def run(self) -> None:
        context = self._context
        # A merged pull request loses its head.
        context.watch_state(lambda state: state.head_commits, self._wake)
        context.watch_state(lambda _: context.is_upgrading, self._wake)
        while True:
            old_pins = {} if context.is_upgrading else find_old_pins(context.state)
            self._due_at = {pull: self._due_at.get(pull, context.now) for pull in old_pins}
            if not old_pins:
                self._readers.clear()
                self._judged_files.clear()
            for pull, pins in old_pins.items():
                if self._due_at[pull] > context.now:
                    continue
                self._due_at[pull] = Instant(context.now + READ_INTERVAL)
                try:
                    await self._log_moved_pins(pull, [pin for pin in pins if pin.current])
                except Outage as outage:
                    context.contact.warn_of_failure(f"old pins: {outage}", "; ecos asks again")
            await self._wake.wait(min(self._due_at.values(), default=None))

    def on_inbound(self, inbound: Inbound) -> None:
        match inbound:
            case CommitsPushed(Source(repository=RepositorySnapshot(id=repo))) if self._due_at:
                self._due_at |= {pull: self._context.now for pull in self._due_at if pull.repo == repo}
                self._wake.set()
            case _:
                pass

    async def _log_moved_pins(self, pull: IssueId, pins: Sequence[KeptPin]) -> None:
        context = self._context
        files = await self._fetch_files(pull.repo) if pins else None
        if files is None or files == self._judged_files.get(pull):
            return
        moved = []
        for pin in pins:
            if library_files := await self._fetch_files(pin.repo):
                library = Library(str(context.state.repositories[pin.repo].snapshot.name), library_files)
                versions = await run_in_thread(partial(list_new_versions, pin, files, library))
                if versions is not None and not await self._lacks_merged_work(pull, pin.repo, versions):
                    moved.append(pin.package)
        if moved:
            cause = f"old-pins:{pull.repo}/{pull.number}@{context.state.applied_index}"
            await context.propose(Received(OldPinsRead(pull, tuple(moved))), cause)
            await context.wait_for_decision(cause)
        self._judged_files[pull] = files

    async def _fetch_files(self, repo: RepoId) -> ProjectFiles | None:
        context = self._context
        remote = find_remote_repository(repo, context.state, partial(context.send, background=True))
        if remote is None or not can_repo_change(repo, context.state):
            return None
        return await self._readers[repo].fetch_files(remote, find_configured_base(self._context.state, repo))

    async def _lacks_merged_work(self, pull: IssueId, library: RepoId, versions: Iterable[str]) -> bool:
        """Return whether one of ``versions`` is a commit or has a tag, and that lacks the work which ``pull`` needs."""
        context = self._context
        remote = find_remote_repository(library, context.state, partial(context.send, background=True))
        if remote is None:
            return False
        names = [
            name for version in versions if re.fullmatch(r"\w[\w.+-]*", version) for name in (version, f"v{version}")
        ]
        merges = await fetch_needed_merges(pull, library, context.state, remote) if names else []
        for name, merge in product(names, merges):
            if await remote.fetch_merge_base(name, merge) not in ("", merge):
                return True
        return False

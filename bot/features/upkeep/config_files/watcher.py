"""Reads the configuration files of repositories from GitHub, and writes their changes to the log.

The files are read at the start of a leader's term, whenever one may have changed, and at regular intervals.
"""

from collections.abc import Iterable, Iterator

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import DAY, FOREVER, HOUR, InstallationId, Instant, RepoName
from bot.config.repository_file import build_config_file_record
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.port import NoToken
from bot.github.reader import NotOffered
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.decide.repository_recheck import may_be_out_of_reach
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record import codec
from bot.record.entry import MAX_ENTRY_BYTES
from bot.record.inbound import CommitsPushed, Inbound, InstallationChanged, RepositorySnapshot, Source
from bot.record.payload import ConfigFilesRead
from bot.record.policy import OWNER_CONFIG_REPOSITORY, ConfigFile, ConfigFileLocation, FileKind

WORKER_NAME = "configuration files"
"""The name of this worker in the log and in the list of delayed work."""
FileChange = tuple[ConfigFileLocation, ConfigFile | None]
"""The place of a configuration file, and its new contents, or None if the file is gone."""


class _RepositoryAddress(Record):
    """The name of a file's repository, and the installation through which ecos reads it."""

    installation: InstallationId
    name: RepoName


class ConfigFileWatcher(FeatureWorker):
    """The background worker that reads configuration files when they are due, and logs those that have changed."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._schedule: dict[ConfigFileLocation, tuple[_RepositoryAddress, Instant]] = {}
        """For each file that was read in this term: where it was read, and when to read it again."""
        self._last_failure_times: dict[ConfigFileLocation, Instant] = {}
        """When reading each file last failed. Such files are tried last, so that they delay no others."""
        self._forbidden_places: set[ConfigFileLocation] = set()
        """The files that ecos lacks the permission to read."""
        self._wake_signal = WakeSignal(context.scheduler)

    async def run(self) -> None:
        context = self._context
        failures = 0
        context.watch_state(lambda state: state.repositories, self._wake_signal)
        context.watch_state(lambda state: state.installations, self._wake_signal)
        while True:
            changes, outage = await self._read_due_files()
            for batch in _batch_changes(changes):
                await context.propose(ConfigFilesRead(batch), WORKER_NAME)
            if outage is not None:
                next_read_at = context.postpone_work(WORKER_NAME, str(outage), failures)
                failures += 1
                await context.contact.wait_or_reconnect(self._wake_signal, next_read_at)
                continue
            failures = 0
            read_times = (next_read_at for _, next_read_at in self._schedule.values())
            # A file that is due but was not read is out of reach. The signal is set when it returns.
            await self._wake_signal.wait(
                min((read_time for read_time in read_times if context.now < read_time < FOREVER), default=None)
            )

    def on_inbound(self, inbound: Inbound) -> None:
        """Make files due at once if an inbound event may affect them.

        A push may change a file, and a change of an installation may grant the permission to read files.
        """
        match inbound:
            case CommitsPushed(Source(repository=RepositorySnapshot(id=repo)), files) if files:
                self._schedule_immediate_read({ConfigFileLocation(repo, kind) for kind in FileKind})
            case InstallationChanged():
                self._schedule_immediate_read(self._forbidden_places)
            case _:
                pass

    def _schedule_immediate_read(self, places: set[ConfigFileLocation]) -> None:
        """Make the files at ``places`` due now, and wake the worker."""
        self._schedule = {place: entry for place, entry in self._schedule.items() if place not in places}
        self._wake_signal.set()

    async def _read_due_files(self) -> tuple[list[FileChange], Outage | None]:
        """Read the files that are due. Return those that have changed, and the outage that ended the reading,
        if any.
        """
        changes: list[FileChange] = []
        for place in [*self._schedule]:
            if self._context.state.is_out_of_reach(place.repo):
                del self._schedule[place]  # it is due when the repository returns
        for place, address in sorted(self._list_due_places(), key=lambda due: self._last_failure_times.get(due[0], 0)):
            stored_file = self._context.state.config_files.get(place)
            # Schedule the next read before the call, so that a push during the call makes the file due again.
            self._schedule[place] = address, self._compute_next_read_time(place)
            try:
                file = await self._read_file(place, address, stored_file)
            except NotOffered as refusal:
                self._forbidden_places.add(place)
                self._context.notices.record_availability(f"{WORKER_NAME} of {address.name.owner}", str(refusal))
                continue
            except Outage as outage:
                self._schedule.pop(place, None)
                self._last_failure_times[place] = self._context.now
                return changes, outage
            self._last_failure_times.pop(place, None)
            if place in self._forbidden_places:
                self._forbidden_places.remove(place)
                self._context.notices.record_availability(f"{WORKER_NAME} of {address.name.owner}", None)
            if file != stored_file:
                changes.append((place, file))
        return changes, None

    def _compute_next_read_time(self, place: ConfigFileLocation) -> Instant:
        """Return when to read the file again even if no push is reported.

        The webhook of a push may be lost. Polling misses no push, so without webhooks the result is
        ``FOREVER``.
        """
        context = self._context
        if not context.limits.has_webhooks:
            return FOREVER
        is_read_hourly = place in context.state.config_files or place.kind is FileKind.OWNER
        return Instant(context.now + (HOUR if is_read_hourly else DAY))

    async def _read_file(
        self, place: ConfigFileLocation, address: _RepositoryAddress, stored_file: ConfigFile | None
    ) -> ConfigFile | None:
        """Fetch and parse a file, or return None if it does not exist.

        If the repository may only be out of reach, ``stored_file`` is returned instead of None.
        """
        call = build_contents_call(address.installation, address.name, place.path)
        outcome = await self._context.send(call, background=place.kind is not FileKind.OWNER)
        if isinstance(outcome, NoToken):  # The survey says why if that lasts, and nothing is due while it does.
            self._schedule[place] = address, Instant(self._context.now + self._context.limits.longest_retry)
            return stored_file
        data = read_contents(outcome)
        if data is not None:
            return build_config_file_record(data, place.kind, address.name, stored_file)
        if stored_file and await may_be_out_of_reach(self._context.send, address.installation, address.name):
            return stored_file
        return None

    def _list_due_places(self) -> Iterator[tuple[ConfigFileLocation, _RepositoryAddress]]:
        """Yield the place of each file that is due, with the address of its repository.

        The files of owners come first, since they say how texts in all repositories are read.
        """
        state = self._context.state
        now = self._context.now
        for kind in (FileKind.OWNER, FileKind.REPOSITORY):
            for repo, repository in sorted(state.repositories.items()):
                name = repository.snapshot.name
                place = ConfigFileLocation(repo, kind)
                if repository.installation is None or state.is_inaccessible(repository):
                    continue
                if kind is FileKind.OWNER and name.name.casefold() != OWNER_CONFIG_REPOSITORY:
                    continue
                address = _RepositoryAddress(repository.installation, name)
                previous_address, next_read_at = self._schedule.get(place, (None, now))
                if previous_address != address or next_read_at <= now:
                    yield place, address


def _batch_changes(changes: Iterable[FileChange]) -> Iterator[tuple[FileChange, ...]]:
    """Group the changed files into as few log entries as their size allows.

    Each entry triggers a sweep of everything that ecos keeps up to date on GitHub.
    """
    batch: list[FileChange] = []
    batch_size = 0
    for change in changes:
        change_size = len(codec.encode_document(change))
        if batch and batch_size + change_size > MAX_ENTRY_BYTES // 4:
            yield tuple(batch)
            batch = []
            batch_size = 0
        batch.append(change)
        batch_size += change_size
    if batch:
        yield tuple(batch)

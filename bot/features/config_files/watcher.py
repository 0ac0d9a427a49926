"""Reads the files at the start of a term, when one may have changed, and regularly. Changes enter the log."""

from collections.abc import Iterable, Iterator

from bot.config.repository_file import config_file
from bot.errors import Outage
from bot.frozen import dataclass
from bot.github.files.contents import contents_call, read_contents
from bot.github.reader import NotOffered
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.decide.repository_recheck import may_be_out_of_reach
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record import codec
from bot.record.entry import MAX_ENTRY_BYTES
from bot.record.inbound import Inbound, InstallationChanged, Pushed, RepositorySnapshot, Source
from bot.record.payload import FilesRead
from bot.record.policy import OWNER_CONFIG_REPOSITORY, ConfigFile, FileKind, FilePlace
from bot.vocabulary import DAY, FOREVER, HOUR, InstallationId, Instant, RepoName

KEY = "configuration files"
"""This worker's name in the log and among the delays."""
Found = tuple[FilePlace, ConfigFile | None]


@dataclass(frozen=True, slots=True)
class _Home:
    """The repository of a file, and how to ask for it."""

    installation: InstallationId
    name: RepoName


class FileWatcher(FeatureWorker):
    """``_looks``: where each file was read in this term, and when to read it again. ``_failed``: when reading it last
    failed; such files are tried last, so that they delay no others. ``_refused``: the files that ecos lacks the
    permission to read.
    """

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._looks: dict[FilePlace, tuple[_Home, Instant]] = {}
        self._failed: dict[FilePlace, Instant] = {}
        self._refused: set[FilePlace] = set()
        self._due = Signal(context.scheduler)

    async def run(self) -> None:
        context = self._context
        failures = 0
        context.watch_state(lambda state: state.repositories, self._due)
        context.watch_state(lambda state: state.installations, self._due)
        while True:
            found, outage = await self._read_all()
            for some in _entries(found):
                await context.propose(FilesRead(some), KEY)
            if outage is not None:
                again = context.postpone_work(KEY, str(outage), failures)
                failures += 1
                await context.contact.wait_or_reconnect(self._due, again)
                continue
            failures = 0
            times = (again for _, again in self._looks.values())
            # A file that is due but was not read is out of reach. The signal is set when it returns.
            await self._due.wait(
                min((at for at in times if context.now < at < FOREVER), default=None)
            )

    def on_inbound(self, inbound: Inbound) -> None:
        """A push may change a file; a change of an installation may grant the permission to read files."""
        match inbound:
            case Pushed(Source(repository=RepositorySnapshot(id=repo)), files) if files:
                self._again({FilePlace(repo, kind) for kind in FileKind})
            case InstallationChanged():
                self._again(self._refused)
            case _:
                pass

    def _again(self, places: set[FilePlace]) -> None:
        """Read the files at ``places`` now."""
        self._looks = {place: look for place, look in self._looks.items() if place not in places}
        self._due.set()

    async def _read_all(self) -> tuple[list[Found], Outage | None]:
        """Read the due files. Returns those that changed, and the outage that ended the reading, if any."""
        found: list[Found] = []
        for place in [*self._looks]:
            if self._context.state.is_out_of_reach(place.repo):
                del self._looks[place]  # it is due when the repository returns
        for place, home in sorted(self._places(), key=lambda due: self._failed.get(due[0], 0)):
            known = self._context.state.files.get(place)
            # Schedule the next read before the call, so that a push during the call makes the file due again.
            self._looks[place] = home, self._again_at(place)
            try:
                file = await self._read(place, home, known)
            except NotOffered as refusal:
                self._refused.add(place)
                self._context.notices.note(f"{KEY} of {home.name.owner}", str(refusal))
                continue
            except Outage as outage:
                self._looks.pop(place, None)
                self._failed[place] = self._context.now
                return found, outage
            self._failed.pop(place, None)
            if place in self._refused:
                self._refused.remove(place)
                self._context.notices.note(f"{KEY} of {home.name.owner}", None)
            if file != known:
                found.append((place, file))
        return found, None

    def _again_at(self, place: FilePlace) -> Instant:
        """The webhook of a push may be lost. Polling misses none."""
        context = self._context
        if not context.limits.has_webhooks:
            return FOREVER
        often = place in context.state.files or place.kind is FileKind.OWNER
        return Instant(context.now + (HOUR if often else DAY))

    async def _read(
        self, place: FilePlace, home: _Home, known: ConfigFile | None
    ) -> ConfigFile | None:
        call = contents_call(home.installation, home.name, place.path)
        data = read_contents(
            await self._context.send(call, background=place.kind is not FileKind.OWNER)
        )
        if data is not None:
            return config_file(data, place.kind, home.name, known)
        if known and await may_be_out_of_reach(self._context.send, home.installation, home.name):
            return known
        return None

    def _places(self) -> Iterator[tuple[FilePlace, _Home]]:
        """The files that are due, those of owners first, since they say how texts everywhere are read."""
        state = self._context.state
        now = self._context.now
        for kind in (FileKind.OWNER, FileKind.REPOSITORY):
            for repo, known in sorted(state.repositories.items()):
                name = known.snapshot.name
                place = FilePlace(repo, kind)
                if known.installation is None or state.is_inaccessible(known):
                    continue
                if kind is FileKind.OWNER and name.name.casefold() != OWNER_CONFIG_REPOSITORY:
                    continue
                home = _Home(known.installation, name)
                before, again = self._looks.get(place, (None, now))
                if before != home or again <= now:
                    yield place, home


def _entries(found: Iterable[Found]) -> Iterator[tuple[Found, ...]]:
    """Pack ``found`` into as few entries as possible: each triggers a sweep of all that ecos keeps on GitHub."""
    some: list[Found] = []
    size = 0
    for one in found:
        more = len(codec.dump(one))
        if some and size + more > MAX_ENTRY_BYTES // 2:
            yield tuple(some)
            some = []
            size = 0
        some.append(one)
        size += more
    if some:
        yield tuple(some)

"""The configuration files in repositories: ``ecosystem.yml`` of an owner, and ``.github/ecos.yml`` of a repository."""

from collections.abc import Sequence

from bot.config.document import Entry, Mistake, parse_document
from bot.config.file_keys import NOWHERE, FileKeys
from bot.config.plain_text import NotText, decoded
from bot.frozen import dataclass
from bot.record import codec
from bot.record.policy import CONFIG_FILE_PATHS, Alias, ConfigFile, FileKind, FileSettings
from bot.vocabulary import RepoName

LONGEST = 32_000
"""Bytes of a file, so that reading it holds up nothing else."""
MOST_SETTINGS = 100_000
"""Bytes of its settings in the log, below the limit of an entry."""
LINES = 20
"""Lines with mistakes that are remembered."""


@dataclass(frozen=True, slots=True)
class FileRead:
    """``mistakes``: all of them, by line. ``doubts``: about what has no effect."""

    settings: FileSettings = FileSettings()
    mistakes: tuple[Mistake, ...] = ()
    doubts: tuple[Mistake, ...] = ()


def read_file(
    data: bytes, kind: FileKind, home: RepoName = NOWHERE, taken: Sequence[Alias] = ()
) -> FileRead:
    """Read a file in the repository ``home``. ``taken``: the short names of the files that come first."""
    try:
        document = _document(data, CONFIG_FILE_PATHS[kind])
    except Mistake as mistake:
        return FileRead(mistakes=(mistake,))
    keys = FileKeys(document, kind, home)
    settings = FileSettings(
        aliases=keys.aliases(taken),
        masters=keys.masters(),
        words=keys.words(),
        blocked_label=keys.blocked_label(),
        language=keys.language(),
        checks=keys.levels(),
        propose_updates=keys.flag("propose_updates"),
        hold_labels=keys.hold_labels(),
        notify_when_free=keys.flag("notify_when_free"),
        close_issues=keys.flag("close_issues"),
    )
    if not keys.mistakes and len(codec.dump(settings)) > MOST_SETTINGS:
        keys.mistakes.append(
            _whole(CONFIG_FILE_PATHS[kind], "it has too many names: keep those that people use")
        )
    mistakes = tuple(sorted(keys.mistakes, key=lambda one: one.line))
    return FileRead(settings, mistakes, tuple(keys.doubts))


def config_file(
    data: bytes, kind: FileKind, home: RepoName, known: ConfigFile | None
) -> ConfigFile:
    """The file as ``known`` continues: with mistakes, the settings of its last version without any stay in force."""
    read = read_file(data, kind, home)
    if not read.mistakes:
        return ConfigFile(read.settings)
    wrong = sorted({mistake.line for mistake in read.mistakes})
    return ConfigFile(known.settings if known else FileSettings(), tuple(wrong[:LINES]))


def _document(data: bytes, source: str) -> Entry:
    if len(data) > LONGEST:
        raise _whole(source, f"it is longer than {LONGEST:,} bytes: shorten it")
    try:
        return parse_document(decoded(data), source, whole=True)
    except NotText as error:
        raise Mistake(f"{source}: {error}", error.line, str(error)) from None


def _whole(source: str, words: str) -> Mistake:
    """A mistake of the whole file."""
    return Mistake(f"{source}: {words}", 1, words)

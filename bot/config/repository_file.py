"""Parses the configuration files in repositories: an owner's ``ecosystem.yml`` and a repository's
``.github/ecos.yml``.
"""

from collections.abc import Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import RepoName
from bot.config.document import ConfigMistake, Entry, parse_document
from bot.config.file_keys import NO_REPOSITORY, ConfigFileReader
from bot.config.lenient_text import decode_repository_file
from bot.config.plain_text import NotTextError
from bot.record import codec
from bot.record.policy import CONFIG_FILE_PATHS, Alias, ConfigFile, ConfigFileSettings, FileKind

MAX_CONFIG_FILE_BYTES = 32_000
"""The largest size of a configuration file, so that parsing it holds up nothing else."""
MAX_SETTINGS_BYTES = 100_000
"""The largest size of a file's settings in the log. It is below the size limit of a log entry."""
MAX_MISTAKE_LINES = 20
"""The largest number of lines with mistakes that are remembered for one file."""


class ParsedConfigFile(Record):
    """The result of parsing a configuration file: its settings, mistakes and warnings."""

    settings: ConfigFileSettings = ConfigFileSettings()
    mistakes: tuple[ConfigMistake, ...] = ()
    """All mistakes in the file, sorted by line."""
    doubts: tuple[ConfigMistake, ...] = ()
    """Warnings about settings that have no effect."""


def parse_config_file(
    data: bytes, kind: FileKind, own_repository: RepoName = NO_REPOSITORY, earlier_aliases: Sequence[Alias] = ()
) -> ParsedConfigFile:
    """Parse ``data``, the contents of a configuration file in ``own_repository``. Mistakes are returned, not raised.

    ``earlier_aliases`` are the short names from the files that take precedence.
    """
    try:
        document = _parse_untrusted_document(data, CONFIG_FILE_PATHS[kind])
    except ConfigMistake as mistake:
        return ParsedConfigFile(mistakes=(mistake,))
    reader = ConfigFileReader(document, kind, own_repository)
    settings = ConfigFileSettings(
        aliases=reader.parse_aliases(earlier_aliases),
        masters=reader.parse_master_issues(),
        words=reader.parse_relation_words(),
        blocked_label=reader.parse_blocked_label(),
        language=reader.parse_language(),
        checks=reader.parse_check_levels(),
        propose_updates=reader.parse_flag("propose_updates"),
        hold_labels=reader.parse_hold_labels(),
        notify_when_free=reader.parse_flag("notify_when_free"),
        close_issues=reader.parse_flag("close_issues"),
    )
    if not reader.mistakes and len(codec.encode_document(settings)) > MAX_SETTINGS_BYTES:
        reader.mistakes.append(
            _build_size_mistake(CONFIG_FILE_PATHS[kind], "it has too many names: keep those that people use")
        )
    mistakes = tuple(sorted(reader.mistakes, key=lambda mistake: mistake.line))
    return ParsedConfigFile(settings, mistakes, tuple(reader.doubts))


def build_config_file_record(
    data: bytes, kind: FileKind, own_repository: RepoName, previous: ConfigFile | None
) -> ConfigFile:
    """Return the record of a configuration file whose contents are now ``data``, given its ``previous`` record.

    If the file has mistakes, the settings of its last version without any stay in force.
    """
    parsed = parse_config_file(data, kind, own_repository)
    if not parsed.mistakes:
        return ConfigFile(parsed.settings)
    mistake_lines = sorted({mistake.line for mistake in parsed.mistakes})
    return ConfigFile(previous.settings if previous else ConfigFileSettings(), tuple(mistake_lines[:MAX_MISTAKE_LINES]))


def _parse_untrusted_document(data: bytes, source: str) -> Entry:
    if len(data) > MAX_CONFIG_FILE_BYTES:
        raise _build_size_mistake(source, f"it is longer than {MAX_CONFIG_FILE_BYTES:,} bytes: shorten it")
    try:
        return parse_document(decode_repository_file(data), source, forbid_aliases=True)
    except NotTextError as error:
        raise ConfigMistake(f"{source}: {error}", error.line, str(error)) from None


def _build_size_mistake(source: str, problem: str) -> ConfigMistake:
    """Return the mistake of a file that is too large. It is reported at line 1."""
    return ConfigMistake(f"{source}: {problem}", 1, problem, "too-large")

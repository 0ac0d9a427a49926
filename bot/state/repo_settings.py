"""Resolves the settings that apply to a repository, from its own file, its owner's file, and the server's policy.

For the language, the label and the check level, the file closest to the repository wins. Aliases and words
are merged, and in a conflict the server's file wins, then the owner's. A file has no effect on repositories
of other owners, and none once ecos is uninstalled from its repository. The module is pure.
"""

from collections.abc import Iterable, Iterator
from operator import is_

from bot.basics.record import Record
from bot.basics.vocabulary import CheckLevel, IssueId, Language, RepoId, RepoName
from bot.record.inbound import RepositorySnapshot
from bot.record.policy import (
    OWNER_CONFIG_REPOSITORY,
    Alias,
    ConfigFile,
    ConfigFileLocation,
    ConfigFileSettings,
    CustomRelationPhrase,
    FileKind,
    MergeMethod,
    Policy,
)
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.model import State

DEFAULT_HOLD_LABELS = ("blocked", "wontfix", "on hold", "question")


class RepoSettings(Record):
    """The merged settings that apply in the threads of one repository."""

    aliases: tuple[Alias, ...]
    words: tuple[CustomRelationPhrase, ...]
    blocked_label: str | None
    language: Language


def resolve_settings(state: State, repository: RepositorySnapshot | None) -> RepoSettings:
    """Return the settings that apply in the threads of ``repository``.

    None stands for the terminal, where the settings of the first owner apply.
    """
    files = [file.settings for _, file in _list_config_files(state, repository)]
    layers: list[ConfigFileSettings | Policy] = [*files, state.policy]
    return RepoSettings(
        tuple(row for layer in reversed(layers) for row in layer.aliases),
        tuple(row for layer in reversed(layers) for row in layer.words),
        next((layer.blocked_label for layer in layers if layer.blocked_label is not None), None),
        next(
            (file_settings.language for file_settings in files if file_settings.language is not None),
            state.policy.language,
        ),
    )


def is_language_set(state: State, repository: RepositorySnapshot) -> bool:
    """Return whether the policy, or a file that applies to ``repository``, names a language."""
    files = _list_config_files(state, repository)
    return state.policy.sets_language or any(file.settings.language is not None for _, file in files)


def get_blocked_label(state: State, repo: RepoId) -> str | None:
    """Return the label that marks items in ``repo`` that wait for an open item, or None if no label is configured."""
    repository = state.repositories.get(repo)
    return None if repository is None else resolve_settings(state, repository.snapshot).blocked_label


def get_check_level(state: State, repo: RepoId) -> CheckLevel:
    """Return the level at which the dependency check of pull requests runs in ``repo``."""
    repository = state.repositories.get(repo)
    if repository is None:
        return CheckLevel.OBSERVE
    levels = [file.settings.checks for _, file in _list_config_files(state, repository.snapshot)]
    candidates = (
        _find_named_setting(layer.named, repo, state) or layer.default for layer in (*levels, state.policy.checks)
    )
    return next((level for level in candidates if level is not None), CheckLevel.OBSERVE)


def find_chosen_merge_method(state: State, repo: RepoId) -> MergeMethod | None:
    """Return the method that the policy chooses for merges in ``repo``, or None if it chooses none."""
    methods = state.policy.merge_methods
    return _find_named_setting(methods.named, repo, state) or methods.default


def should_propose_updates(state: State, repository: RepositorySnapshot) -> bool:
    """Return whether master issues in ``repository`` get a draft when a linked master issue changes."""
    values = (file.settings.propose_updates for _, file in _list_config_files(state, repository))
    return next((value for value in values if value is not None), state.policy.propose_updates)


def should_notify_when_unblocked(state: State, repository: RepositorySnapshot) -> bool:
    """Return whether an item in ``repository`` gets a comment when nothing blocks it any more."""
    values = (file.settings.notify_when_free for _, file in _list_config_files(state, repository))
    return next((value for value in values if value is not None), state.policy.notify_when_free)


def should_close_issues(state: State, repository: RepositorySnapshot) -> bool:
    """Return whether ecos closes issues in ``repository`` that a merged pull request closes in words unknown
    to GitHub.
    """
    values = (file.settings.close_issues for _, file in _list_config_files(state, repository))
    return next((value for value in values if value is not None), state.policy.close_issues)


def get_hold_labels(state: State, repository: RepositorySnapshot) -> tuple[str, ...]:
    """Return the labels with which people put an issue in ``repository`` on hold, besides the label for
    blocked items.
    """
    values = (
        *(file.settings.hold_labels for _, file in _list_config_files(state, repository)),
        state.policy.hold_labels,
    )
    return next((value for value in values if value is not None), DEFAULT_HOLD_LABELS)


def find_master_issues(state: State) -> frozenset[IssueId]:
    """Return the master issues whose repositories are known.

    The last result is cached, since many callers ask once for each master issue.
    """
    inputs = (
        *(state.policy, state.config_files, state.first_owner, TRACKED_MASTERS.of(state)),
        *(state.repos_by_name, state.repos_by_former_name, state.repositories),
    )
    for cached_inputs, masters in _LAST_MASTERS:
        if all(map(is_, cached_inputs, inputs, strict=True)):
            return masters
    masters = frozenset(list_sorted_masters(state))
    _LAST_MASTERS[:] = [(inputs, masters)]
    return masters


_LAST_MASTERS: list[tuple[tuple[object, ...], frozenset[IssueId]]] = []
"""The last master issues that were found, with the objects that they were found in."""


def list_sorted_masters(state: State) -> Iterator[IssueId]:
    """Yield the master issues whose repositories are known: first those of the policy, then of files, then
    tracked ones.
    """
    yield from list_configured_masters(state)
    yield from sorted(TRACKED_MASTERS.of(state))


def list_configured_masters(state: State) -> Iterator[IssueId]:
    """Yield the master issues that the policy names, then those of configuration files that apply to their
    repository.
    """
    for ref in state.policy.masters:
        if (repository := state.resolve_repository_name(ref.repo)) is not None:
            yield IssueId(repository.snapshot.id, ref.number)
    for place in sorted(place for place, file in state.config_files.items() if file.settings.masters):
        for ref in state.config_files[place].settings.masters:
            repository = state.resolve_repository_name(ref.repo)
            if repository is not None and place in dict(_list_config_files(state, repository.snapshot)):
                yield IssueId(repository.snapshot.id, ref.number)


def list_all_aliases(state: State) -> Iterator[Alias]:
    """Yield the short names for repositories that the policy or any configuration file defines."""
    yield from state.policy.aliases
    for file in state.config_files.values():
        yield from file.settings.aliases


def list_overriding_aliases(state: State, repository: RepositorySnapshot, kind: FileKind) -> Iterator[Alias]:
    """Yield the aliases that take precedence in ``repository`` over those in its configuration file of ``kind``."""
    yield from state.policy.aliases
    for place, file in _list_config_files(state, repository):
        if place.kind is FileKind.OWNER and kind is FileKind.REPOSITORY:
            yield from file.settings.aliases


def find_faulty_config_files(
    state: State, repository: RepositorySnapshot
) -> Iterator[tuple[ConfigFileLocation, ConfigFile]]:
    """Yield the configuration files that apply to ``repository`` and whose newest version has mistakes."""
    return ((place, file) for place, file in _list_config_files(state, repository) if file.wrong)


def _list_config_files(
    state: State, repository: RepositorySnapshot | None
) -> tuple[tuple[ConfigFileLocation, ConfigFile], ...]:
    """Return the configuration files that apply to ``repository``, the closest first."""
    if not state.config_files:
        return ()
    places = [] if repository is None else [ConfigFileLocation(repository.id, FileKind.REPOSITORY)]
    first_owner = next(iter(state.policy.owners), None) or state.first_owner or ""
    owner_repository = state.find_repository_by_name(
        RepoName(repository.name.owner if repository else first_owner, OWNER_CONFIG_REPOSITORY)
    )
    if owner_repository is not None:
        places.append(ConfigFileLocation(owner_repository.snapshot.id, FileKind.OWNER))
    return tuple(
        (place, state.config_files[place])
        for place in places
        if place in state.config_files and state.repositories[place.repo].installation is not None
    )


def _find_named_setting[Setting](
    named: Iterable[tuple[RepoName, Setting]], repo: RepoId, state: State
) -> Setting | None:
    """Return the setting that ``named`` has for ``repo``, under its name of today or a former one."""
    for name, setting in named:
        repository = state.resolve_repository_name(name)
        if repository is not None and repository.snapshot.id == repo:
            return setting
    return None

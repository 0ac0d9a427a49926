"""The settings that apply to a repository, from its own file, its owner's file, and the policy of the server.

Pure. For language, label and level, the file closest to the repository wins. Aliases and words are merged; in a
conflict the server's file wins, then the owner's. A file has no effect on repositories of other owners, and none once
ecos is uninstalled from its repository.
"""

from collections.abc import Iterator

from bot.frozen import dataclass
from bot.record.inbound import RepositorySnapshot
from bot.record.policy import (
    OWNERS_HOME,
    Alias,
    ConfigFile,
    FileKind,
    FilePlace,
    FileSettings,
    Levels,
    Policy,
    RelationWords,
)
from bot.state.feature_tables.plans import TRACKED
from bot.state.model import State
from bot.vocabulary import CheckLevel, IssueId, Language, RepoId, RepoName

HOLD_LABELS = ("blocked", "wontfix", "on hold", "question")


@dataclass(frozen=True, slots=True)
class RepoSettings:
    aliases: tuple[Alias, ...]
    words: tuple[RelationWords, ...]
    blocked_label: str | None
    language: Language


def settings_for(state: State, where: RepositorySnapshot | None) -> RepoSettings:
    """The settings in threads of ``where``; on the terminal, those of the first owner."""
    files = [file.settings for _, file in _files(state, where)]
    layers: list[FileSettings | Policy] = [*files, state.policy]
    return RepoSettings(
        tuple(row for layer in reversed(layers) for row in layer.aliases),
        tuple(row for layer in reversed(layers) for row in layer.words),
        next((one.blocked_label for one in layers if one.blocked_label is not None), None),
        next((one.language for one in files if one.language is not None), state.policy.language),
    )


def label_of(state: State, repo: RepoId) -> str | None:
    """The label in ``repo`` for items that wait for an open one."""
    known = state.repositories.get(repo)
    return None if known is None else settings_for(state, known.snapshot).blocked_label


def level_of(state: State, repo: RepoId) -> CheckLevel:
    """The level of the dependency check in ``repo``."""
    known = state.repositories.get(repo)
    if known is None:
        return CheckLevel.OBSERVE
    levels = [file.settings.checks for _, file in _files(state, known.snapshot)]
    found = (_level(one, repo, state) for one in (*levels, state.policy.checks))
    return next((level for level in found if level is not None), CheckLevel.OBSERVE)


def proposes_updates(state: State, where: RepositorySnapshot) -> bool:
    """Whether master issues in ``where`` get a proposal when a linked master issue changes."""
    values = (file.settings.propose_updates for _, file in _files(state, where))
    return next((one for one in values if one is not None), state.policy.propose_updates)


def notifies_when_free(state: State, where: RepositorySnapshot) -> bool:
    """Whether an item in ``where`` gets a comment when nothing blocks it any more."""
    values = (file.settings.notify_when_free for _, file in _files(state, where))
    return next((one for one in values if one is not None), state.policy.notify_when_free)


def closes_issues(state: State, where: RepositorySnapshot) -> bool:
    """Whether ecos closes issues in ``where`` that a merged pull request names in words which GitHub does not know."""
    values = (file.settings.close_issues for _, file in _files(state, where))
    return next((one for one in values if one is not None), state.policy.close_issues)


def hold_labels(state: State, where: RepositorySnapshot) -> tuple[str, ...]:
    """The labels with which people put an issue in ``where`` on hold, besides the one for blocked items."""
    values = (
        *(file.settings.hold_labels for _, file in _files(state, where)),
        state.policy.hold_labels,
    )
    return next((one for one in values if one is not None), HOLD_LABELS)


def masters(state: State) -> frozenset[IssueId]:
    """The master issues whose repositories are known."""
    return frozenset(masters_in_order(state))


def masters_in_order(state: State) -> Iterator[IssueId]:
    """The master issues whose repositories are known: those of the policy first."""
    yield from masters_in_files(state)
    yield from sorted(TRACKED.of(state))


def masters_in_files(state: State) -> Iterator[IssueId]:
    for ref in state.policy.masters:
        if (home := state.meant(ref.repo)) is not None:
            yield IssueId(home.snapshot.id, ref.number)
    for place in sorted(place for place, file in state.files.items() if file.settings.masters):
        for ref in state.files[place].settings.masters:
            home = state.meant(ref.repo)
            if home is not None and place in dict(_files(state, home.snapshot)):
                yield IssueId(home.snapshot.id, ref.number)


def all_aliases(state: State) -> Iterator[Alias]:
    """The short names that any file gives."""
    yield from state.policy.aliases
    for file in state.files.values():
        yield from file.settings.aliases


def aliases_before(state: State, where: RepositorySnapshot, kind: FileKind) -> Iterator[Alias]:
    """The aliases in ``where`` that take precedence over those in its file of ``kind``."""
    yield from state.policy.aliases
    for place, file in _files(state, where):
        if place.kind is FileKind.OWNER and kind is FileKind.REPOSITORY:
            yield from file.settings.aliases


def faulty(state: State, where: RepositorySnapshot) -> Iterator[tuple[FilePlace, ConfigFile]]:
    """The files that apply in ``where`` and whose newest version has mistakes."""
    return ((place, file) for place, file in _files(state, where) if file.wrong)


def _files(
    state: State, where: RepositorySnapshot | None
) -> tuple[tuple[FilePlace, ConfigFile], ...]:
    """The files that apply in ``where``, the closest first."""
    if not state.files:
        return ()
    places = [] if where is None else [FilePlace(where.id, FileKind.REPOSITORY)]
    first = next(iter(state.policy.owners), None) or state.first_owner or ""
    home = state.named(RepoName(where.name.owner if where else first, OWNERS_HOME))
    if home is not None:
        places.append(FilePlace(home.snapshot.id, FileKind.OWNER))
    return tuple(
        (place, state.files[place])
        for place in places
        if place in state.files and state.repositories[place.repo].installation is not None
    )


def _level(levels: Levels, repo: RepoId, state: State) -> CheckLevel | None:
    for name, level in levels.named:
        known = state.meant(name)
        if known is not None and known.snapshot.id == repo:
            return level
    return levels.default

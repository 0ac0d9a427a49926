"""The policy as it is in the log; decisions contain the hash of the one that they followed."""

import re
from enum import StrEnum
from fnmatch import fnmatchcase

from bot.frozen import dataclass
from bot.vocabulary import CheckLevel, IssueRef, Language, Relation, RepoId, RepoName


@dataclass(frozen=True, slots=True, order=True)
class Alias:
    """A short name for a repository; compared without case."""

    alias: str
    repo: RepoName


@dataclass(frozen=True, slots=True, order=True)
class RelationWords:
    """A relation word that the policy adds to the built-in table; ``inverse`` if the other end says it."""

    words: str
    relation: Relation
    inverse: bool = False


@dataclass(frozen=True, slots=True)
class Levels:
    """The level of the dependency check in each repository; ``default`` where ``named`` has none."""

    default: CheckLevel | None = None
    named: tuple[tuple[RepoName, CheckLevel], ...] = ()


AGENT_NAME = re.compile(r"(?!(?:terminal|stop)$)[a-z][a-z0-9-]{0,38}")
"""Excludes ``terminal``, the holder of the terminal's claims, and ``stop``, a keyword of ``/ecos agent``."""
LOGIN = re.compile(r"[A-Za-z0-9][A-Za-z0-9_-]{0,38}(?:\[bot\])?")


@dataclass(frozen=True, slots=True)
class Agent:
    """A program that takes work in ``repositories``; without any, wherever its ``user`` may.

    ``user``: the login whose rights it has, once that person has confirmed it. ``bot``: its own account on GitHub.
    Invariant: it has not both a ``user`` and a ``bot``. Only an agent that ``ecos run`` adds has neither a ``user`` nor
    ``repositories``; it works in all.
    """

    name: str
    repositories: tuple[RepoName, ...] = ()
    user: str | None = None
    bot: str | None = None


TOP_LEVEL = 5
MOST_CAPACITY = 20


@dataclass(frozen=True, slots=True)
class Profile:
    """``name``: an agent's name, or ``@login`` in lower case. ``skills``, sorted: each with a level from 1 on.

    It is separate from :class:`Agent`, since any change of an ``Agent`` needs a new consent.
    """

    name: str
    skills: tuple[tuple[str, int], ...] = ()
    capacity: int = 1


@dataclass(frozen=True, slots=True)
class AgentRules:
    """The key ``agent_rules``. Each restriction is off by default.

    ``label``: agents take only issues with it. ``skip_unreadable``: they neither take nor finish an issue whose text
    they may not read. ``approve_filed``: what an agent filed needs a person's approval. ``obey_roster``: skills and
    capacity limit claims, too. ``max_releases``: an issue that was given back so often waits for a person.
    ``check_pull_request``: ``done`` refuses a pull request that closes only other issues. ``publish_done_note``:
    the note of ``done`` is posted in public repositories, too.
    """

    label: str | None = None
    skip_unreadable: bool = False
    approve_filed: bool = False
    obey_roster: bool = False
    max_releases: int | None = None
    check_pull_request: bool = False
    publish_done_note: bool = False


@dataclass(frozen=True, slots=True)
class Selection:
    """The key ``select``. ``names`` and ``exclude`` are patterns with ``*`` and ``?``. All are in lower case."""

    names: tuple[str, ...] = ()
    topics: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    forks: bool = False
    archived: bool = False


@dataclass(frozen=True, slots=True)
class Candidate:
    """What a selection looks at in a repository."""

    name: RepoName
    fork: bool = False
    archived: bool = False
    topics: tuple[str, ...] = ()


def selects(selection: Selection | None, repository: Candidate) -> bool:
    """Whether ecos serves ``repository``. Scans, surveys, polling and webhooks all ask here.

    A name without wildcards selects a fork or an archived repository too.
    """
    if selection is None:
        return True
    if any(_matches(pattern, repository.name) for pattern in selection.exclude):
        return False
    matching = [pattern for pattern in selection.names if _matches(pattern, repository.name)]
    if any("*" not in pattern and "?" not in pattern for pattern in matching):
        return True
    if (repository.fork and not selection.forks) or (
        repository.archived and not selection.archived
    ):
        return False
    tagged = any(topic.casefold() in selection.topics for topic in repository.topics)
    return bool(matching) or tagged or not (selection.names or selection.topics)


def is_left_out_by_name(selection: Selection | None, name: RepoName) -> bool:
    """Whether ``selection`` rejects a repository of this name, whatever else GitHub would say of it."""
    topics = selection.topics if selection else ()
    return not selects(selection, Candidate(name, topics=topics))


def _matches(pattern: str, name: RepoName) -> bool:
    """A pattern without an owner is for every owner."""
    return fnmatchcase((str(name) if "/" in pattern else name.name).casefold(), pattern)


@dataclass(frozen=True, slots=True)
class Policy:
    """Owners and aliases are compared without case. Empty ``owners``: the owner of the first installation.

    ``adopted``: owners for whom ecos writes from the start; for others it does after ``/ecos adopt``.
    """

    owners: tuple[str, ...] = ()
    aliases: tuple[Alias, ...] = ()
    masters: tuple[IssueRef, ...] = ()
    words: tuple[RelationWords, ...] = ()
    trust: tuple[tuple[RepoName, ...], ...] = ()
    blocked_label: str | None = None
    language: Language = Language.ENGLISH
    adopted: tuple[str, ...] = ()
    checks: Levels = Levels()
    agents: tuple[Agent, ...] = ()
    profiles: tuple[Profile, ...] = ()
    propose_updates: bool = True
    hold_labels: tuple[str, ...] | None = None
    notify_when_free: bool = False
    close_issues: bool = False
    selection: Selection | None = None
    agent_rules: AgentRules = AgentRules()
    trust_same_readers: bool = False
    """Whether a personal account's private items may be named wherever every reader can read them too."""
    share_code: tuple[tuple[RepoName, ...], ...] = ()
    """Groups of private repositories whose files may be shown to each other's readers."""
    merge: bool = False
    """Whether ecos merges pull requests when a person asks for it."""


class FileKind(StrEnum):
    """Where a configuration file stands: on the server of ecos, in an owner's ``.github`` repository, or in any other
    repository.
    """

    SERVER = "server"
    OWNER = "owner"
    REPOSITORY = "repository"


PATHS = {FileKind.OWNER: "ecosystem.yml", FileKind.REPOSITORY: ".github/ecos.yml"}
"""The files in the default branches of repositories."""
OWNERS_HOME = ".github"
"""The repository of an owner's file."""


@dataclass(frozen=True, slots=True)
class FileSettings:
    """What the file of an owner or of a repository says, as in :class:`Policy`; ``None`` where it says nothing."""

    aliases: tuple[Alias, ...] = ()
    masters: tuple[IssueRef, ...] = ()
    words: tuple[RelationWords, ...] = ()
    blocked_label: str | None = None
    language: Language | None = None
    checks: Levels = Levels()
    propose_updates: bool | None = None
    hold_labels: tuple[str, ...] | None = None
    notify_when_free: bool | None = None
    close_issues: bool | None = None


@dataclass(frozen=True, slots=True, order=True)
class FilePlace:
    """The configuration file of ``kind`` in the default branch of ``repo``."""

    repo: RepoId
    kind: FileKind

    @property
    def path(self) -> str:
        return PATHS[self.kind]


@dataclass(frozen=True, slots=True)
class ConfigFile:
    """``settings`` are those of the last version without mistakes. ``wrong``: lines with mistakes in the newest one."""

    settings: FileSettings = FileSettings()
    wrong: tuple[int, ...] = ()

"""Defines the policy and the configuration files as the log stores them.

Each decision contains the hash of the policy that it followed.
"""

import re
from enum import StrEnum
from fnmatch import fnmatchcase

from bot.basics.record import Record
from bot.basics.vocabulary import CheckLevel, IssueRef, Language, Relation, RepoId, RepoName


class Alias(Record, order=True):
    """A short name for a repository. It is compared case-insensitively."""

    alias: str
    repo: RepoName


class CustomRelationPhrase(Record, order=True):
    """A phrase for a relation, which the policy adds to the built-in table."""

    words: str
    relation: Relation
    inverse: bool = False
    """Whether the phrase is written in the link's target instead of its source."""


class Levels(Record):
    """The level of the dependency check in each repository. ``default`` applies to those that are not in ``named``."""

    default: CheckLevel | None = None
    named: tuple[tuple[RepoName, CheckLevel], ...] = ()


class BaseBranch(Record):
    """The branch of ``repo`` from which work starts and into which it merges, in place of the default branch."""

    repo: RepoName
    branch: str


class MergeMethod(StrEnum):
    """How a pull request is merged, in GitHub's words. Unless the policy chooses, ecos prefers them in this order."""

    MERGE = "merge"
    SQUASH = "squash"
    REBASE = "rebase"


class MergeMethods(Record):
    """The chosen method of merges in each repository. ``default`` applies to those that are not in ``named``."""

    default: MergeMethod | None = None
    named: tuple[tuple[RepoName, MergeMethod], ...] = ()


AGENT_NAME_PATTERN = re.compile(r"(?!(?:terminal|stop)$)[a-z][a-z0-9-]{0,38}")
"""Matches a valid name of an agent.

It excludes ``terminal``, the holder of the terminal's claims, and ``stop``, a keyword of ``/ecos agent``.
"""
LOGIN_PATTERN = re.compile(r"[A-Za-z0-9][A-Za-z0-9_-]{0,38}(?:\[bot\])?")


class Agent(Record):
    """A program that takes work in ``repositories`` or, if none are listed, wherever its ``user`` may.

    Invariant: an agent does not have both a ``user`` and a ``bot``. Only an agent that ``ecos run`` adds has
    neither a ``user`` nor ``repositories``; it works in all repositories.
    """

    name: str
    repositories: tuple[RepoName, ...] = ()
    user: str | None = None
    """The login whose rights the agent has, once that person has confirmed it."""
    bot: str | None = None
    """The agent's own account on GitHub."""


MAX_SKILL_LEVEL = 5
MAX_CAPACITY = 20


class WorkerSkillProfile(Record):
    """The skills and the capacity of a person or an agent on the roster.

    It is separate from :class:`Agent`, since any change of an ``Agent`` needs a new consent.
    """

    name: str
    """An agent's name, or ``@login`` in lower case."""
    skills: tuple[tuple[str, int], ...] = ()
    """The skills, sorted, each with a level from 1 upwards."""
    capacity: int = 1


DEFAULT_RUNNER_LABEL = "agent-ready"


class AgentRules(Record):
    """The restrictions on agents under the policy's key ``agent_rules``. Each is off by default."""

    label: str | None = None
    """If set, agents take only issues with this label. It is empty for ``label: false``, which frees runners too."""
    skip_unreadable: bool = False
    """Whether agents neither take nor finish an issue whose text they may not read."""
    approve_filed: bool = False
    """Whether an issue that an agent filed needs a person's approval."""
    obey_roster: bool = False
    """Whether skills and capacity also limit claims."""
    max_releases: int | None = None
    """If set, an issue on which agents gave up this many times waits for a person."""
    check_pull_request: bool = False
    """Whether ``done`` refuses a pull request that closes only other issues."""
    publish_done_note: bool = False
    """Whether the note of ``done`` is also posted in public repositories."""

    @property
    def runner_label(self) -> str | None:
        """The label that gives an issue to a runner, or None if a runner needs none.

        A runner spends money while nobody watches, so it needs a label unless the policy says otherwise.
        """
        return DEFAULT_RUNNER_LABEL if self.label is None else self.label or None


class RepositorySelection(Record):
    """Which repositories ecos serves, according to the policy's key ``select``.

    ``names`` and ``exclude`` are patterns with ``*`` and ``?``. All strings are in lower case.
    """

    names: tuple[str, ...] = ()
    topics: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    forks: bool = False
    archived: bool = False


class RepositoryCandidate(Record):
    """The properties of a repository by which a ``RepositorySelection`` accepts or rejects it."""

    name: RepoName
    fork: bool = False
    archived: bool = False
    topics: tuple[str, ...] = ()


TRIAL_NAMES = "ecos-trial-*"
"""The names of the repositories that an installation leaves to ``ecos doctor --trial``."""


def is_selected(selection: RepositorySelection | None, repository: RepositoryCandidate) -> bool:
    """Return whether ecos serves ``repository``. Scans, surveys, polling and webhooks all use this function.

    A name without wildcards also selects a fork, an archived repository, or one that is named for a trial.
    """
    is_for_trial = matches_pattern(TRIAL_NAMES, repository.name)
    if selection is None:
        return not is_for_trial
    if any(matches_pattern(pattern, repository.name) for pattern in selection.exclude):
        return False
    matching = [pattern for pattern in selection.names if matches_pattern(pattern, repository.name)]
    if any("*" not in pattern and "?" not in pattern for pattern in matching):
        return True
    if is_for_trial or (repository.fork and not selection.forks) or (repository.archived and not selection.archived):
        return False
    has_topic = any(topic.casefold() in selection.topics for topic in repository.topics)
    return bool(matching) or has_topic or not (selection.names or selection.topics)


def is_repository_excluded_by_name(selection: RepositorySelection | None, name: RepoName) -> bool:
    """Return whether ``selection`` rejects a repository of this name, whatever its other properties are."""
    topics = selection.topics if selection else ()
    return not is_selected(selection, RepositoryCandidate(name, topics=topics))


def matches_pattern(pattern: str, name: RepoName) -> bool:
    """Return whether a repository's name matches the glob ``pattern``. A pattern without an owner matches
    every owner.
    """
    return fnmatchcase((str(name) if "/" in pattern else name.name).casefold(), pattern)


class Policy(Record):
    """The settings in the server's ``ecosystem.yml``. Owners and aliases are compared case-insensitively."""

    owners: tuple[str, ...] = ()
    """The accounts that ecos serves. If there are none, it serves the owner of the first installation."""
    aliases: tuple[Alias, ...] = ()
    masters: tuple[IssueRef, ...] = ()
    words: tuple[CustomRelationPhrase, ...] = ()
    trust: tuple[tuple[RepoName, ...], ...] = ()
    blocked_label: str | None = None
    language: Language = Language.ENGLISH
    adopted: tuple[str, ...] = ()
    """The owners for whom ecos writes from the start. For others it does so after ``/ecos adopt``."""
    checks: Levels = Levels()
    agents: tuple[Agent, ...] = ()
    profiles: tuple[WorkerSkillProfile, ...] = ()
    propose_updates: bool = True
    hold_labels: tuple[str, ...] | None = None
    notify_when_free: bool = False
    close_issues: bool = False
    selection: RepositorySelection | None = None
    agent_rules: AgentRules = AgentRules()
    trust_same_readers: bool = False
    """Whether a personal account's private items may be named wherever every reader can read them too."""
    share_code: tuple[tuple[RepoName, ...], ...] = ()
    """Groups of private repositories whose files may be shown to each other's readers."""
    merge: bool = False
    """Whether ecos merges pull requests when a person asks for it."""
    run_together: bool = False
    """Whether a plan gets a shared run unless a person chooses otherwise."""
    test_pull_requests: bool = False
    """Whether a runner tests each new head of a trusted pull request, and ecos shows the result on GitHub."""
    sets_language: bool = False
    """Whether the file has the key ``language``. If no file has it, a model writes in the language of the plan."""
    base_branches: tuple[BaseBranch, ...] = ()
    merge_methods: MergeMethods = MergeMethods()
    delete_branches: bool = False
    """Whether ecos deletes a runner's own branch once its pull request is merged."""


class FileKind(StrEnum):
    """Where a configuration file is: on ecos's server, in an owner's ``.github`` repository, or in any other
    repository.
    """

    SERVER = "server"
    OWNER = "owner"
    REPOSITORY = "repository"


CONFIG_FILE_PATHS = {FileKind.OWNER: "ecosystem.yml", FileKind.REPOSITORY: ".github/ecos.yml"}
"""The path of each kind of configuration file in the default branch of a repository."""
OWNER_CONFIG_REPOSITORY = ".github"
"""The name of the repository that holds an owner's configuration file."""


class ConfigFileSettings(Record):
    """The settings in the configuration file of an owner or a repository.

    The fields are those of :class:`Policy`. A field is ``None`` or empty if the file does not set it.
    """

    aliases: tuple[Alias, ...] = ()
    masters: tuple[IssueRef, ...] = ()
    words: tuple[CustomRelationPhrase, ...] = ()
    blocked_label: str | None = None
    language: Language | None = None
    checks: Levels = Levels()
    propose_updates: bool | None = None
    hold_labels: tuple[str, ...] | None = None
    notify_when_free: bool | None = None
    close_issues: bool | None = None


class ConfigFileLocation(Record, order=True):
    """The location of a configuration file: the file of ``kind`` in the default branch of ``repo``."""

    repo: RepoId
    kind: FileKind

    @property
    def path(self) -> str:
        return CONFIG_FILE_PATHS[self.kind]


class ConfigFile(Record):
    """What ecos has read from the configuration file of an owner or a repository."""

    settings: ConfigFileSettings = ConfigFileSettings()
    """The settings of the last version that had no mistakes."""
    wrong: tuple[int, ...] = ()
    """The numbers of the lines with mistakes in the newest version."""

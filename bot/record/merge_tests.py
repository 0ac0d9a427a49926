"""Defines a runner's registration to test merges, as it is sent and as it is stored."""

from collections.abc import Iterable
from fnmatch import fnmatchcase

from bot.basics.record import Record


class RepositoryPattern(Record):
    """Says whether the repositories whose names in lower case match ``pattern`` have a test command."""

    pattern: str
    has_tests: bool
    commands_digest: str = ""
    """The digest of their set-up and test commands. Older entries lack it."""


def find_pattern(patterns: Iterable[RepositoryPattern], repository: str) -> RepositoryPattern:
    """Return the first of ``patterns`` that matches ``repository``."""
    name = repository.casefold()
    matching = (row for row in patterns if fnmatchcase(name, row.pattern))
    return next(matching, RepositoryPattern("*", has_tests=False))


class MergeTestRegistration(Record):
    """Says that a process is ready to test merges with the commands of ``profile``."""

    profile: str
    patterns: tuple[RepositoryPattern, ...]
    """The first one that matches a repository counts."""
    is_remote: bool = False
    """Whether the process has only an agent's token, and so is not known to be the operator's."""
    has_wrapper: bool | None = None
    """Whether the profile runs its programs in a wrapper, if that is known."""
    takes_all_jobs: bool = False
    """Whether the token of a remote process was granted the jobs of others."""
    is_script: bool = False

    def covers(self, repository: str) -> bool:
        return self.find_pattern(repository).has_tests

    def find_pattern(self, repository: str) -> RepositoryPattern:
        return find_pattern(self.patterns, repository)


def are_all_agents_wrapped(registrations: Iterable[MergeTestRegistration]) -> bool:
    """Return whether ``registrations`` have an agent, and each agent is known to run in a wrapper."""
    agents = [registration for registration in registrations if not registration.is_script]
    # A remote runner is registered with a wrapper whether or not it has one.
    return bool(agents) and all(agent.has_wrapper and not agent.is_remote for agent in agents)

"""Which of its owners' repositories ecos serves. Pure; scans, surveys, polling and webhooks all ask here."""

from fnmatch import fnmatchcase

from bot.frozen import dataclass
from bot.record.policy import Policy, Selection
from bot.state.imports import TOKENS
from bot.vocabulary import InstallationId, RepoName


@dataclass(frozen=True, slots=True)
class Candidate:
    """What a selection looks at in a repository."""

    name: RepoName
    fork: bool = False
    archived: bool = False
    topics: tuple[str, ...] = ()


def selection_for(policy: Policy, installation: InstallationId | None) -> Selection | None:
    """``None``: every repository. Without ``select`` an App has those that it is installed in, and a user's token,
    which reaches all, gets the defaults.
    """
    if policy.selection is None and installation is not None and installation >= TOKENS:
        return Selection()
    return policy.selection


def selects(selection: Selection | None, repository: Candidate) -> bool:
    """A name without wildcards selects a fork or an archived repository too."""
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


def _matches(pattern: str, name: RepoName) -> bool:
    """A pattern without an owner is for every owner."""
    return fnmatchcase((str(name) if "/" in pattern else name.name).casefold(), pattern)

"""Lists the current and former names of repositories. Pure."""

from collections.abc import Container

from bot.basics.vocabulary import RepoId
from bot.runner_api.repository_names import RepositoryNames
from bot.state.model import State


def list_repository_names(state: State, visible: Container[RepoId]) -> RepositoryNames:
    return RepositoryNames(
        current={str(name): repo for name, repo in state.repos_by_name.items() if repo in visible},
        former={str(name): repo for name, repo in state.repos_by_former_name.items() if repo in visible},
    )

"""Gathers the secrets that a runner knows, so that it can keep them out of all that it posts and pushes."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from itertools import pairwise

from bot.runner.agents import environment
from bot.runner.agents.hidden_keys import read_hidden_keys
from bot.runner.agents.local_sources import read_all_sources
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.secret_files import recall_secrets
from bot.runner.agents.settings_secrets import read_settings_for_secrets
from bot.runner.agents.variables.gathering import list_granted_secrets
from bot.text.file_secrets import is_plain_word
from bot.text.secrets import SecretScanner, extract_secrets_from_variables


def gather_secrets(
    profile: AgentLaunchProfile,
    runner_environment: Mapping[str, str],
    tokens: Iterable[str],
    public_words: Collection[str] = (),
) -> SecretScanner:
    """Return the secrets that must not leave this machine, with the names of their variables.

    They come from ``tokens``, from the runner's environment, and from the variables, command lines, local files and
    agent's settings of the profile, its reviewer and its fallbacks. In those files, ``public_words`` are no secrets.
    """
    of_files = _gather_secrets_of_files(profile, runner_environment).without(public_words)
    names_by_secret = {
        secret: _find_variable(secret, runner_environment)
        for secret in environment.read_credentials(runner_environment)
    }
    for each in _iter_profiles(profile):
        names_by_secret.update(_iter_secrets_of_profile(each, runner_environment))
    return SecretScanner.merge((SecretScanner(tokens), of_files, SecretScanner(names_by_secret)))


def list_plain_words(profile: AgentLaunchProfile, runner_environment: Mapping[str, str]) -> set[str]:
    """List those secrets of files that are none in a repository whose base has them, such as its own name."""
    return {*filter(is_plain_word, _gather_secrets_of_files(profile, runner_environment).values)}


def _gather_secrets_of_files(profile: AgentLaunchProfile, runner_environment: Mapping[str, str]) -> SecretScanner:
    hidden_keys = (keys for each in _iter_profiles(profile) for keys in read_hidden_keys(each, runner_environment))
    paths = (
        path
        for each in _iter_profiles(profile)
        for path in (*read_all_sources(each, runner_environment), *read_settings_for_secrets(each, runner_environment))
    )
    return SecretScanner.merge((*hidden_keys, recall_secrets(paths)))


def _iter_profiles(profile: AgentLaunchProfile) -> Iterator[AgentLaunchProfile]:
    yield profile
    for other in filter(None, (profile.reviewer_profile, profile.predecessor, *profile.fallback_profiles)):
        yield from _iter_profiles(other)


def _iter_secrets_of_profile(profile: AgentLaunchProfile, shell: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each secret in the variables and command lines of ``profile``, with its variable or option."""
    for secret in list_granted_secrets(profile, shell):
        yield secret, _find_variable(secret, {**shell, **profile.environment})
    settings = [*profile.environment.items()]
    for steps in (RepositorySteps(profile.setup, profile.test), *profile.repositories.values()):
        for command in (*(steps.setup or ()), *(steps.test or ())):
            settings += command.variables
    for previous_word, word in pairwise((*profile.wrapper, *profile.command, *profile.arguments)):
        is_option_value = re.fullmatch(r"--[\w-]+", previous_word) and not word.startswith("-")
        settings.append((previous_word if is_option_value else "", word))
    for name, value in settings:
        for secret in extract_secrets_from_variables({name: value}):
            yield secret, name or "the command line"


def _find_variable(secret: str, variables: Mapping[str, str]) -> str:
    """Return the name of the variable that has ``secret`` and the least besides, or an empty text."""
    names = (name for name, value in variables.items() if secret in value)
    return min(names, key=lambda name: len(variables[name]), default="")

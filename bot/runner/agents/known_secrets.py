"""Gathers the secrets that a runner knows, so that it can keep them out of all that it posts and pushes."""

import re
from collections.abc import Iterable, Mapping
from itertools import pairwise

from bot.runner.agents import environment
from bot.runner.agents.local_sources import list_local_secrets
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.agents.variables.gathering import list_granted_secrets
from bot.text.secrets import SecretScanner, extract_secrets_from_variables


def gather_secrets(
    profile: AgentLaunchProfile, runner_environment: Mapping[str, str], tokens: Iterable[str]
) -> SecretScanner:
    return SecretScanner(list_secret_values(profile, runner_environment, tokens))


def list_secret_values(
    profile: AgentLaunchProfile, runner_environment: Mapping[str, str], tokens: Iterable[str]
) -> list[str]:
    """List the secret values that must not leave this machine.

    They come from ``tokens``, from the runner's environment, and from the variables, local files and command
    lines of the profile and its reviewer.
    """
    secret_values = [*tokens, *environment.read_credentials(runner_environment)]
    secret_values += list_granted_secrets(profile, runner_environment)
    secret_values += extract_secrets_from_variables(profile.environment)
    secret_values += list_local_secrets(profile, runner_environment)
    for steps in (RepositorySteps(profile.setup, profile.test), *profile.repositories.values()):
        for command in (*(steps.setup or ()), *(steps.test or ())):
            secret_values += extract_secrets_from_variables(dict(command.variables))
    for previous_word, word in pairwise((*profile.wrapper, *profile.command, *profile.arguments)):
        is_option_value = re.fullmatch(r"--[\w-]+", previous_word) and not word.startswith("-")
        secret_values += extract_secrets_from_variables({previous_word if is_option_value else "": word})
    for other in filter(None, (profile.reviewer_profile, profile.predecessor, *profile.fallback_profiles)):
        secret_values += list_secret_values(other, runner_environment, ())
    return secret_values

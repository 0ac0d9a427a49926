"""Gathers what the rule must know of this machine, and says what a profile's programs will lack."""

import re
from collections.abc import Iterable, Iterator, Mapping
from copy import replace

from bot.config.variables import is_credential
from bot.runner.agents.environment import FIXED_VARIABLES, select_base_variables
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.source_variables import has_password, is_source_variable
from bot.runner.agents.variables.references import Reference, iter_references
from bot.runner.agents.variables.rule import (
    Recipient,
    UserVariables,
    grant_variables,
    has_secret,
    list_generated_secrets,
)
from bot.runner.agents.variables.settings import read_agent_settings
from bot.runner.agents.variables.source_paths import list_password_files
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.system.terminal import WINDOWS
from bot.text.secrets import extract_secrets_from_variables

_VARIABLES_WITH_SETTINGS = ("KILO_CONFIG_CONTENT", "OPENCODE_CONFIG_CONTENT")
_VARIABLES_OF_EACH_SHELL = ("PWD", "OLDPWD", "SHLVL", "TERM", "_")


def gather_user_variables(profile: AgentLaunchProfile, shell: Mapping[str, str], repository: str = "") -> UserVariables:
    """Return the input of the rule for the programs of ``profile`` in ``repository``."""
    references = _read_references(profile, shell)
    shell = _add_spellings(shell, (*profile.variables, *(reference.name for reference in references)))
    values = {**shell, **profile.environment}
    names = (*profile.agent_variables, *_VARIABLES_WITH_SETTINGS, *(reference.name for reference in references))
    keys = {name for name in names if has_secret(name, values.get(name) or "value")}
    keys |= {reference.name for reference in references if reference.is_key}
    folded_keys = {*map(_fold_name, keys)}
    keys |= {name for name in values if _fold_name(name) in folded_keys}
    own = profile.with_accepted({})
    own_commands = (*own.setup_commands_for(repository), *own.test_commands_for(repository))
    return UserVariables(
        shell=shell,
        listed=profile.variables,
        written=profile.environment,
        written_for_commands={pair for command in own_commands for pair in command.variables},
        shipped=profile.agent_variables,
        agent_keys=keys,
        password_files=list_password_files(shell) if profile.has_wrapper else (),
        is_isolated=profile.has_wrapper,
    )


def gather_command_variables(profile: AgentLaunchProfile, shell: Mapping[str, str], repository: str) -> UserVariables:
    """Return the input of the rule for the set-up, links, pins and tests of ``repository``.

    A script that runs its agent's commands runs them with that agent's variables, except those that it names itself.
    """
    own = gather_user_variables(profile, shell, repository)
    agent = profile.find_agent_of_commands(repository)
    if agent is None:
        return own
    inherited = gather_user_variables(agent, shell, repository)
    own_names = {name.upper() for name in (*own.listed, *own.written)}

    def is_inherited(name: str) -> bool:
        return name.upper() not in own_names

    written = {name: text for name, text in inherited.written.items() if is_inherited(name)}
    return replace(
        own,
        shell={**inherited.shell, **own.shell},
        listed=(*own.listed, *filter(is_inherited, inherited.listed)),
        written={**written, **own.written},
        agent_keys={*own.agent_keys, *filter(is_inherited, inherited.agent_keys)},
    )


def list_secret_variables(profile: AgentLaunchProfile, shell: Mapping[str, str], repository: str) -> list[str]:
    """List the variables that a run in ``repository`` must do without if it has another person's commits."""
    user = gather_command_variables(profile, shell, repository)
    commands = (*profile.setup_commands_for(repository), *profile.test_commands_for(repository))
    recipients = (
        Recipient(own_variables=dict(variables), runs_foreign_code=True)
        for variables in dict.fromkeys(((), *(command.variables for command in commands)))
    )
    return sorted({name for recipient in recipients for name in grant_variables(user, recipient).withheld})


def list_granted_secrets(profile: AgentLaunchProfile, shell: Mapping[str, str]) -> list[str]:
    """List the secrets in the variables that any program of ``profile`` may get, and the agent's keys."""
    user = gather_user_variables(profile, shell)
    granted = grant_variables(replace(user, written={}), Recipient(is_agent=True)).variables
    sources = {name: value for name, value in granted.items() if is_source_variable(name)}
    others = {name: value for name, value in granted.items() if name not in sources}
    values = {**user.shell, **profile.environment}
    keys = {name: values[name] for name in user.agent_keys if name in values}
    passwords = {name: value for name, value in sources.items() if has_password(name, value)}
    # A key or a password may have any name. An address or a list of settings is a secret only in part.
    whole = (value for value in (keys | passwords).values() if not re.search(r"://|^\s*\{", value))
    generated = (secret for name in others for secret in list_generated_secrets(user, name))
    return [*extract_secrets_from_variables(others | keys | passwords), *whole, *generated]


def list_command_conditions(profile: AgentLaunchProfile, shell: Mapping[str, str], repository: str) -> list[object]:
    """List the user's variables on which the result of the set-up and the tests of ``repository`` may depend."""
    user = gather_command_variables(profile, shell, repository)
    recipients = (Recipient(), Recipient(own_variables=dict(sorted(user.written_for_commands))))
    return [sorted(grant_variables(user, recipient).variables.items()) for recipient in recipients]


def list_missing_variables(profile: AgentLaunchProfile, shell: Mapping[str, str]) -> list[PreflightObstacle]:
    """List each variable that the settings of the agent, its reviewer or a fallback name, and that it will not get."""
    agents = (profile, profile.reviewer_profile, *profile.fallback_profiles)
    return [*dict.fromkeys(row for agent in agents if agent for row in _iter_missing_variables(agent, shell))]


def _iter_missing_variables(profile: AgentLaunchProfile, shell: Mapping[str, str]) -> Iterator[PreflightObstacle]:
    user = gather_user_variables(profile, shell)
    shell = user.shell
    granted = grant_variables(user, Recipient(is_agent=True)).variables
    references = _read_references(profile, shell)
    defined = (reference.name for reference in references if reference.is_defined)
    given = (*granted, *select_base_variables(shell), *FIXED_VARIABLES, *_VARIABLES_OF_EACH_SHELL, *defined)
    present = {*map(_fold_name, given)}
    listed = {*map(_fold_name, (*profile.variables, *profile.agent_variables))}
    for reference in references:
        name = reference.name
        # The runner sets the variables of ecos for each issue.
        if _fold_name(name) in present or name.startswith("ECOS_") or not (name in shell or reference.is_needed):
            continue
        if is_credential(name, shell.get(name, "")):
            yield PreflightObstacle(Problem.REFUSED_VARIABLE, profile.name, name)
        elif name in shell or _fold_name(name) not in listed:
            yield PreflightObstacle(Problem.UNLISTED_VARIABLE, profile.name, name)
        else:
            yield PreflightObstacle(Problem.UNSET_VARIABLE, profile.name, name)


def _fold_name(name: str) -> str:
    """Return the name under which Python lists a variable. On Windows, its case does not count."""
    return name.upper() if WINDOWS else name


def _add_spellings(shell: Mapping[str, str], names: Iterable[str]) -> dict[str, str]:
    """Return the variables of ``shell``, each also under those of ``names`` that mean it."""
    return {**shell, **{name: shell[_fold_name(name)] for name in names if _fold_name(name) in shell}}


def _read_references(profile: AgentLaunchProfile, shell: Mapping[str, str]) -> list[Reference]:
    return [reference for document in read_agent_settings(profile, shell) for reference in iter_references(document)]

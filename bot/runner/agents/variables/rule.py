"""Decides which of the user's variables a process gets. Pure."""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from bot.runner.agents.source_variables import (
    SETTINGS_FOLDER_VARIABLES,
    has_password,
    is_source_variable,
    remove_sign_in,
)
from bot.runner.agents.variables.providers import is_likely_model_key, list_address_variables
from bot.text.file_secrets import extract_generated_secrets
from bot.text.secrets import SecretScanner, extract_secrets_from_variables

KEYRING_VARIABLES = ("DBUS_SESSION_BUS_ADDRESS", "XDG_RUNTIME_DIR")
"""The variables by which a program finds the keyring of a Linux desktop."""
_REFERENCE_PATTERN = re.compile(r"\$(\w+)|\$\{(\w+)\}")


@dataclass(frozen=True, slots=True, kw_only=True)
class UserVariables:
    """The user's variables, and what their profile and their agent's settings say about them."""

    shell: Mapping[str, str] = field(repr=False)
    """The runner's own environment."""
    listed: Collection[str] = ()
    """The profile's ``variables``."""
    written: Mapping[str, str] = field(default_factory=dict, repr=False)
    """The profile's ``environment``."""
    written_for_commands: Collection[tuple[str, str]] = field(default=(), repr=False)
    """The ``environment`` of the profile's own commands. A repository may have proposed that of any other."""
    shipped: Collection[str] = ()
    """The names that the shipped profile has for the agent."""
    agent_keys: Collection[str] = ()
    """The names of the keys that the shipped profile or the agent's settings name."""
    password_files: Collection[str] = ()
    """The source variables that name a file with a password, which isolation would otherwise hide."""
    is_isolated: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Recipient:
    """An agent or a script, or else a command of the set-up, a link, a pin or the tests."""

    is_agent: bool = False
    own_variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    """The ``environment`` of the command."""
    runs_foreign_code: bool = False
    """Whether the run has another person's unmerged commits."""


@dataclass(frozen=True, slots=True)
class Grant:
    """The variables that a process gets, and the names of those that it lacks."""

    variables: Mapping[str, str] = field(repr=False)
    withheld: tuple[str, ...]
    """The secret variables that it would get with the user's own code."""
    unlisted_sources: tuple[str, ...]
    """The package sources that it lacks because they hold a password, and the profile does not list them."""

    @property
    def withheld_sources(self) -> tuple[str, ...]:
        return tuple(filter(is_source_variable, self.withheld))


def grant_variables(user: UserVariables, recipient: Recipient) -> Grant:
    """Return what ``recipient`` gets beside the variables that every program needs."""
    listed = _select_listed(user)
    of_profile = listed | dict(user.written)
    sources = _select_other_sources(user, (*of_profile, *recipient.own_variables))
    unlisted_sources = tuple(name for name, value in sources.items() if _is_secret(user, name, value))

    variables = {name: value for name, value in sources.items() if name not in unlisted_sources}
    if not user.is_isolated:
        variables |= _select(user.shell, SETTINGS_FOLDER_VARIABLES)
    if recipient.is_agent:
        variables |= _select(user.shell, (*user.shipped, *(() if user.is_isolated else KEYRING_VARIABLES)))
        variables |= {**recipient.own_variables, **of_profile}
    else:
        variables |= _fill_in_keys(user, recipient.own_variables)
        variables |= {name: value for name, value in of_profile.items() if name not in user.agent_keys}
    variables = _select_addresses(user, variables, is_agent=recipient.is_agent) | variables
    if not recipient.runs_foreign_code:
        return Grant(variables, (), unlisted_sources)

    needed = _list_model_variables(user, variables) if recipient.is_agent else ()
    withheld = tuple(name for name, value in variables.items() if name not in needed and _is_secret(user, name, value))
    kept = {name: value for name, value in variables.items() if name not in withheld}
    if recipient.is_agent:  # It must start all the same. An install of its own then asks the right source.
        addresses = {name: remove_sign_in(variables[name]) for name in filter(is_source_variable, withheld)}
        kept |= {name: value for name, value in addresses.items() if not _is_secret(user, name, value)}
    return Grant(kept, withheld, unlisted_sources)


def has_secret(name: str, value: str) -> bool:
    """Return whether a variable has a secret's name, or a password or a key in its value."""
    return any(extract_secrets_from_variables({name: value})) or bool(SecretScanner().find(value))


def list_generated_secrets(user: UserVariables, name: str) -> list[str]:
    """List what looks generated in a variable that the profile takes from the shell, whatever its name says."""
    # The name of a model, or the address of a gateway or of a package source, may look generated too.
    is_setting = name in user.shipped or is_likely_model_key(name) or is_source_variable(name)
    if name not in user.listed or name in user.written or is_setting:
        return []
    return extract_generated_secrets(user.shell.get(name, ""))


def _is_secret(user: UserVariables, name: str, value: str) -> bool:
    if is_source_variable(name):
        return has_password(name, value) or (name in user.password_files and value == user.shell[name])
    if value in (user.shell.get(key) or user.written.get(key) for key in user.agent_keys):
        return bool(value)
    if list_generated_secrets(user, name):
        return True
    if value == user.shell.get(name):
        return has_secret(name, value)
    # What stands in a profile or a command is often a placeholder, such as `DB_PASSWORD: postgres`.
    return bool(SecretScanner(extract_secrets_from_variables({name: value})).find(value))


def _select(variables: Mapping[str, str], names: Collection[str]) -> dict[str, str]:
    return {name: variables[name] for name in names if name in variables}


def _select_listed(user: UserVariables) -> dict[str, str]:
    """Return the variables that the profile lists. For a package source, either case will do."""
    sources = {name.upper() for name in user.listed if is_source_variable(name)}
    return {name: value for name, value in user.shell.items() if name in user.listed or name.upper() in sources}


def _select_other_sources(user: UserVariables, decided: Collection[str]) -> dict[str, str]:
    """Return the shell's package sources, except those that the profile or the command has ``decided``."""
    upper_names = {name.upper() for name in decided}
    return {
        name: value
        for name, value in user.shell.items()
        if is_source_variable(name) and name.upper() not in upper_names
    }


def _fill_in_keys(user: UserVariables, own_variables: Mapping[str, str]) -> dict[str, str]:
    """Return a command's variables with the agent's key in place of each ``$NAME`` that the profile has for one."""
    keys = _select({**user.shell, **user.written}, user.agent_keys)
    variables = {}
    for name, value in own_variables.items():
        reference = _REFERENCE_PATTERN.fullmatch(value)
        key = reference and (reference[1] or reference[2])
        if not (key and key in user.agent_keys and (name, value) in user.written_for_commands):
            variables[name] = value
        elif key in keys:
            variables[name] = keys[key]
    return variables


def _select_addresses(user: UserVariables, variables: Mapping[str, str], *, is_agent: bool) -> dict[str, str]:
    """Return the shell's addresses for those of the shell's keys that are among ``variables``."""
    keys = [name for name, value in variables.items() if value == user.shell.get(name)]
    if is_agent:  # It may have the key in its own files.
        keys += (name for name in user.shipped if name not in user.written)
    # A second address could overrule the one that the profile or the command has chosen.
    chosen = {name for name, value in variables.items() if value != user.shell.get(name)}
    groups = (names for names in map(list_address_variables, keys) if chosen.isdisjoint(names))
    return _select(user.shell, [name for names in groups for name in names])


def _list_model_variables(user: UserVariables, variables: Collection[str]) -> set[str]:
    """List the keys and the addresses without which the agent may not reach its model."""
    guessed = (name for name in variables if is_likely_model_key(name) and not is_source_variable(name))
    keys = {*user.agent_keys, *guessed}
    return keys.union(*map(list_address_variables, keys))

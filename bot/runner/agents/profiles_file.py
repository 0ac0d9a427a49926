"""Parses one file of agent profiles, and reports all of its mistakes at once."""

import re
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from copy import replace
from pathlib import Path

from bot.config.document import ConfigMistake, ConfigMistakes, Entry, read_document
from bot.config.values import quote_for_error
from bot.record.policy import AGENT_NAME_PATTERN
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import (
    PARSERS_BY_KEY,
    SharedPaths,
    validate_key,
)
from bot.runner_api.runs import MAX_FALLBACKS


def read_profiles_file(file: Path, shipped: Mapping[str, AgentLaunchProfile]) -> dict[str, AgentLaunchProfile]:
    """Return the ``shipped`` profiles together with those of ``file``. All mistakes in the file are raised at once."""
    profiles = dict(shipped)
    mistakes = list[ConfigMistake]()
    entries = dict(read_document(file).iter_mapping("claude: {test: [pytest, -q]}"))
    for name, entry in entries.items():
        with _collect_mistake(mistakes):
            profile = _parse_profile(name, entry, profiles, mistakes)
            profiles[name] = replace(profile, file=file.absolute())
            _check_reviewer_exists(profile, entry, {*shipped, *entries})
    for name, entry in entries.items():
        if name in profiles and profiles[name].fallback:
            with _collect_mistake(mistakes):
                _check_fallback(name, dict(entry.iter_mapping(""))["fallback"], profiles, {*shipped, *entries})
        if name in profiles:
            with _collect_mistake(mistakes):
                _refuse_script_as_helper(profiles[name], entry, profiles)
    if mistakes:
        raise ConfigMistakes(mistakes)
    return profiles


def _refuse_script_as_helper(
    profile: AgentLaunchProfile, entry: Entry, profiles: Mapping[str, AgentLaunchProfile]
) -> None:
    for helper in filter(None, (profile.reviewer, profile.fallback)):
        if helper in profiles and profiles[helper].script:
            raise entry.build_key_mistake(f"{helper} is a script, and can be no reviewer or fallback: name an agent")


def _check_reviewer_exists(profile: AgentLaunchProfile, entry: Entry, names: set[str]) -> None:
    setting = dict(entry.iter_mapping("")).get("reviewer")
    if setting and profile.reviewer and profile.reviewer not in names:
        raise setting.build_mistake(
            f"there is no profile {quote_for_error(profile.reviewer)}: "
            f"take one of {', '.join(sorted(names))}, or false for no review"
        )


def _check_fallback(name: str, setting: Entry, profiles: Mapping[str, AgentLaunchProfile], names: set[str]) -> None:
    """Raise a mistake unless the fallback of the profile ``name`` exists, and the fallbacks after it come to an end."""
    chain = [name, profiles[name].fallback]
    if chain[1] not in names:
        raise setting.build_mistake(
            f"there is no profile {quote_for_error(chain[1])}: "
            f"take one of {', '.join(sorted(names - {name}))}, or remove the line"
        )
    if chain[1] == name:
        raise setting.build_mistake("a profile cannot be its own fallback: name another, or raise its attempts")
    while chain[-1] not in chain[:-1] and chain[-1] in profiles and profiles[chain[-1]].fallback:
        chain.append(profiles[chain[-1]].fallback)
    if chain[-1] == name:
        raise setting.build_mistake(f"the fallbacks go in a circle ({', '.join(chain)}): remove one of them")
    if len(chain) > 1 + MAX_FALLBACKS:
        raise setting.build_mistake(f"at most {MAX_FALLBACKS} fallbacks can follow each other: remove one of them")


@contextmanager
def _collect_mistake(mistakes: list[ConfigMistake]) -> Iterator[None]:
    """Catch a Mistake that the block raises, and append it to ``mistakes``."""
    try:
        yield
    except ConfigMistake as mistake:
        mistakes.append(mistake)


def _parse_profile(
    name: str, entry: Entry, earlier_profiles: Mapping[str, AgentLaunchProfile], mistakes: list[ConfigMistake]
) -> AgentLaunchProfile:
    """Parse one profile, on top of the earlier profile that it extends or whose name it has.

    A mistake in a single key is appended to ``mistakes``. A mistake in the profile as a whole is raised.
    """
    if name in PARSERS_BY_KEY and not isinstance(entry.value, dict):
        raise entry.build_key_mistake("put this below a profile's name, such as claude:, and indent it")
    if not AGENT_NAME_PATTERN.fullmatch(name):
        raise entry.build_key_mistake(
            "a profile's name has at most 39 lower-case letters, digits and '-', begins with a letter, "
            "and is neither terminal nor stop: choose another"
        )
    settings = dict(entry.iter_mapping("{command: [my-agent, --yes]}"))
    earlier_mistake_count = len(mistakes)
    parent_name = settings.pop("extends").parse_choice(earlier_profiles) if "extends" in settings else name
    # A fallback often extends the profile that names it, and would inherit its own name.
    profile = replace(earlier_profiles.get(parent_name, AgentLaunchProfile(name)), name=name, fallback="")
    for key, value in settings.items():
        with _collect_mistake(mistakes):
            if key == "local_files":
                raise value.build_key_mistake("say for which repository: repositories: {acme/shop: {local_files: …}}")
            parsed_value = PARSERS_BY_KEY[validate_key(key, value, (*PARSERS_BY_KEY, "extends"))](value)
            if key == "variables":
                parsed_value = (*profile.variables, *parsed_value)
            elif key == "agent_paths":
                parsed_value = profile.agent_paths + parsed_value
            elif key == "bubblewrap":
                profile = replace(profile, declines_bubblewrap=parsed_value is None)
            elif isinstance(parsed_value, dict):
                parsed_value = {**getattr(profile, key), **parsed_value}
            profile = replace(profile, **{key: parsed_value})
    if profile.is_built_in and (profile.command or not profile.script):
        raise entry.build_key_mistake(f"{name} comes with ecos, and starts no command: choose another name")
    if not (profile.command or profile.is_built_in) and len(mistakes) == earlier_mistake_count:
        raise entry.build_key_mistake("say what to start, such as command: [my-agent, --yes], or extends: claude")
    if profile.script and (profile.reviewer or profile.fallback or profile.acp):
        raise entry.build_key_mistake("a script has no reviewer, fallback or acp: remove that key, or script: true")
    if profile.wrapper and profile.bubblewrap:
        raise entry.build_key_mistake("a profile has either `wrapper` or `bubblewrap`: remove one")
    return _add_defaults_of_program(profile, earlier_profiles)


def _add_defaults_of_program(
    profile: AgentLaunchProfile, profiles: Mapping[str, AgentLaunchProfile]
) -> AgentLaunchProfile:
    """Add what the first of ``profiles`` that starts the same program knows of the agent's files and keys."""
    names = tuple(re.sub(r"(?i)\.(?:exe|cmd|ps1)$", "", Path(program).name) for program in profile.command[:1])
    other = next((other for other in profiles.values() if other.command[:1] == names), profile)
    # A profile that extends none passes no key that it does not name.
    named = tuple(name for name in other.agent_variables if name in (*profile.variables, *profile.environment))
    return replace(
        profile,
        agent_paths=other.agent_paths if profile.agent_paths == SharedPaths() else profile.agent_paths,
        agent_variables=profile.agent_variables or named,
    )

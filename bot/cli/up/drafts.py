"""Asks who writes drafts: the model that the agent's own settings name, the agent that plans, or nobody."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.questions import prompt_until_valid
from bot.cli.up.crewai import describe_needed_install
from bot.cli.up.model import EXAMPLE_MODEL_LINE, parse_model_choice
from bot.config.agent_settings import AgentSettings, identify_agent, read_model_servers
from bot.config.crews import AGENT_KEY_PREFIX, KEY_VARIABLE, READS_CODE_VARIABLE, read_crew_settings
from bot.config.variables import PLANNER_DRAFTS_VARIABLE, read_variables_with_defaults
from bot.runner.agents.profiles import load_profile

_DRAFT_NOTICE = "\nA draft, such as that of `ecos docs --link-theory`, finds a plan's work and says what is missing."
_SENT_TEXTS = "the plan's text, and titles and excerpts of issues and pull requests, including private ones"


@dataclass(frozen=True, slots=True)
class AgentModel:
    """The model that an agent's own settings name, and that ecos can ask as the agent does."""

    agent: str
    name: str
    settings: Mapping[str, str]
    """The settings to save. They refer to the agent's key, and do not contain it."""
    install: str | None
    """What ecos must install for it, with the size, or None."""


@dataclass(frozen=True, slots=True)
class DraftChoice:
    """The user's answer to who writes drafts."""

    settings: Mapping[str, str]
    """The settings to save."""
    named_model: Mapping[str, str] = field(default_factory=dict)
    """The settings of a model that the user has typed, which counts as one from ``--model``."""
    installs_crewai: bool = False


def find_agent_model(profile_name: str, environment: Mapping[str, str]) -> AgentModel | None:
    """Return the model that the user's own settings name for the profile's agent, if ecos can ask it too."""
    try:
        profile = load_profile(profile_name, None, environment)
    except Misconfigured, UserMistake:  # The runner says what is wrong with the profile.
        return None
    if profile.wrapper:  # A wrapper may have another network, and another home folder.
        return None
    words = (*profile.command, *profile.arguments)
    agent = identify_agent(profile.name, words)
    variables = {**environment, **profile.environment}
    home = Path(environment.get("USERPROFILE") or environment.get("HOME", ""))
    agent_settings = AgentSettings(words=words, variables=variables, may_read=partial(_is_users_own_file, home))
    server = read_model_servers(agent, agent_settings)[0]
    if server.key is None or len(server.address.split()) != 1 or len(server.model.split()) != 1:
        return None
    try:
        settings = parse_model_choice(f"{server.address} {server.model}", environment)
        settings[KEY_VARIABLE] = f"{AGENT_KEY_PREFIX}{agent}" if server.key else ""
        changed = {**environment, **settings}
        model = read_crew_settings(read_variables_with_defaults(changed), changed).model
        install = describe_needed_install(changed)
    except Misconfigured:  # The address holds a password, or CrewAI cannot be installed here.
        return None
    # The bot reads the key without the profile, and takes no token for GitHub.
    if (model.key or "") != server.key.strip():
        return None
    if any(secret in server.address for secret in model.list_secrets()):  # The address is printed and saved.
        return None
    return AgentModel(agent=profile.name, name=server.model, settings=settings, install=install)


def _is_users_own_file(home: Path, path: Path) -> bool:
    """Return whether ``path`` lies outside the checkout in which ecos was started.

    A tool such as direnv lets a checkout set the variables that name an agent's settings.
    """
    if not path.is_absolute():
        return False
    folders = (Path.cwd(), *Path.cwd().parents)
    # Some people keep their home folder in git.
    checkouts = (
        folder for folder in folders if (folder / ".git").exists() and not home.resolve().is_relative_to(folder)
    )
    return not any(path.resolve().is_relative_to(checkout) for checkout in checkouts)


def ask_who_writes_drafts(
    agent_model: AgentModel | None, planner: str, environment: Mapping[str, str], *, is_first_time: bool
) -> DraftChoice:
    """Propose ``agent_model`` for drafts, or else the ``planner``, in one question.

    Enter agrees only during the first set-up, so that nobody agrees by habit after an upgrade.
    """
    print_safe_text(_DRAFT_NOTICE)
    if agent_model:
        print_safe_text("\n".join(_describe_agent_model(agent_model, planner, environment)))
        answers = f"yes, no or {planner}" if planner else "yes or no"
        question = f"Should {agent_model.name} write drafts ({answers})?"
    else:
        print_safe_text(f"For each draft that you ask for, {planner} would get {_SENT_TEXTS}.")
        print_safe_text("That counts against its limits. Without it, ecos only compares words.")
        print_safe_text(f"To have a model write drafts and split plans instead, answer like this: {EXAMPLE_MODEL_LINE}")
        question = f"May {planner} also write drafts (yes or no)?"
    parse = partial(_parse_answer, agent_model=agent_model, planner=planner, environment=environment)
    return prompt_until_valid(question, "yes" if is_first_time else "no", parse)


def _describe_agent_model(model: AgentModel, planner: str, environment: Mapping[str, str]) -> list[str]:
    address = model.settings["ECOS_LLM_BASE_URL"]
    lines = [
        f"{model.agent} uses the model {model.name} at {address}. ecos can use it for drafts too.",
        f"  That server would get {_SENT_TEXTS}.",
    ]
    if not planner:
        reads_code = environment.get(READS_CODE_VARIABLE, "").strip().casefold() == "true"
        lines.append(f"  The model would also split plans, {'with' if reads_code else 'without'} code and comments.")
    if model.settings[KEY_VARIABLE]:
        lines.append(
            f"  ecos reads the key from the settings of {model.agent}, keeps no copy, and sends it only there."
        )
    lines.append(f"  Its use counts against ECOS_LLM_DAY_BUDGET, and not against the limits of {model.agent}.")
    if model.install:
        lines.append(f"  A yes installs {model.install}")
    if planner:
        lines.append(f"Answer {planner} to have the agent write drafts instead, within its limits and with no install.")
    return lines


def _parse_answer(
    answer: str, *, agent_model: AgentModel | None, planner: str, environment: Mapping[str, str]
) -> DraftChoice:
    """Parse yes, no, the planner's name, or a model's line. Raises Misconfigured, which does not repeat the answer."""
    word = answer.strip().casefold()
    not_by_planner = {PLANNER_DRAFTS_VARIABLE: "no"}
    if word in ("y", "yes") and agent_model:
        return DraftChoice({**agent_model.settings, **not_by_planner}, installs_crewai=agent_model.install is not None)
    if planner and word in ("y", "yes", planner.casefold()):
        return DraftChoice({PLANNER_DRAFTS_VARIABLE: "yes"})
    if word in ("n", "no", "none"):
        return DraftChoice(not_by_planner)
    if "://" not in word:
        raise Misconfigured(f"Answer yes or no, or name another model like this: {EXAMPLE_MODEL_LINE}")
    return DraftChoice(not_by_planner, named_model=parse_model_choice(answer, environment))

"""Checks crews: their interpreter, their model, and what is left of today's budget. No key is ever shown."""

import os
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path

from bot.cli.checkup.finding import Finding, Status, ok, skip, warn
from bot.cli.checkup.model import asked
from bot.config.crews import read_crew_settings
from bot.config.variables import read_variables_with_defaults
from bot.crews.missing import build_install_command, explain_missing_crewai
from bot.crews.settings import EXTRACTIVE, UNBOUNDED, CrewSettings, ModelSettings
from bot.errors import Misconfigured
from bot.state.feature_tables.spent import get_model_usage_today
from bot.state.model import State
from bot.vocabulary import Instant

OLDEST = (1, 15, 30)
TOO_NEW = (1, 16)
"""Versions of CrewAI that crews work with: from the first, and below the second; as in ``pyproject.toml``."""
TIMEOUT = 30.0
"""Seconds for an interpreter to start and to report what is installed."""
_ASK = "from importlib.metadata import version; print(version('crewai'))"
_LOCAL = ("OLLAMA", "OLLAMA_CHAT", "HOSTED_VLLM")


def crews(environment: Mapping[str, str], state: State | None, now: Instant) -> Iterator[Finding]:
    """One line for each check. There are only warnings: if no crew works, drafts are made without a model.

    ``state``: ``None`` if the ledger could not be read.
    """
    try:
        crew_settings = read_crew_settings(read_variables_with_defaults(environment), environment)
    except Misconfigured as wrong:
        yield warn("crews", f"not checked: {wrong}")
        return
    if crew_settings.model.name == EXTRACTIVE:
        interpreter = skip("crews, interpreter", "not needed without a model")
    else:
        interpreter = _interpreter(crew_settings.python)
    budget = [] if state is None else [_budget(crew_settings, state, now)]
    yield interpreter
    sound = all(one.verdict is Status.OK for one in (interpreter, *budget))
    yield from _model(crew_settings, may_ask=sound)
    yield from budget


def _interpreter(python: Path) -> Finding:
    about = "crews, interpreter"
    instead = "so drafts are made without a model"
    remedy = explain_missing_crewai(python)
    if not os.access(python, os.F_OK):  # false, too, in a folder that is closed to this user
        return warn(about, f"not found at {python}, {instead}. {remedy}")
    try:
        answer = subprocess.run(  # noqa: S603 the interpreter that the settings name
            [python, "-I", "-c", _ASK],
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            timeout=TIMEOUT,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return warn(about, f"{python} does not answer ({error}), {instead}: check ECOS_CREW_PYTHON")
    found = answer.stdout.strip()
    if answer.returncode != 0 or not found:
        return warn(about, f"{python} has no CrewAI, {instead}. {remedy}")
    bound = f"from {_spelled(OLDEST)} on and before {_spelled(TOO_NEW)}"
    if not OLDEST <= _version(found) < TOO_NEW:
        wrong_version = f"{python} has CrewAI {found}, and crews need one {bound}"
        return warn(about, f"{wrong_version}; {instead}: run `{build_install_command(python)}`")
    return ok(about, f"{python} has CrewAI {found}, which is {bound}")


def _model(settings: CrewSettings, *, may_ask: bool) -> Iterator[Finding]:
    model = settings.model
    about = "crews, model"
    if model.name == EXTRACTIVE:
        yield ok(about, "extractive: no model is asked, words are compared")
        return
    if model.replay:
        yield ok(about, f"not used: answers are replayed from {model.replay}")
        return
    name = model.name + (f" at {model.url_without_credentials}" if model.base_url else "")
    key = _key(model)
    if may_ask and key.verdict is not Status.WARN:
        yield asked(settings, about, name)
    else:
        yield skip(about, f"{name} is asked a question once the other checks of crews pass")
    yield key


def _key(model: ModelSettings) -> Finding:
    about = "crews, key"
    provider = model.name.partition("/")[0].upper().replace("-", "_")
    if model.key:
        return ok(about, "set")
    if model.base_url or provider in _LOCAL:
        return skip(about, "not set; a server of your own may not need one")
    return warn(about, f"not set: name its file in ECOS_LLM_KEY_FILE, or set {provider}_API_KEY")


def _budget(crew_settings: CrewSettings, state: State, now: Instant) -> Finding:
    """From the use of today (UTC) that is in the log."""
    spent = get_model_usage_today(state, now)
    left = crew_settings.day.subtract(spent)
    money = (
        "" if crew_settings.day.micros == UNBOUNDED else f", {left.micros / 1_000_000:.2f} dollars"
    )
    rest = f"{left.calls} calls, {left.tokens} tokens, {left.millis // 1000} s{money}"
    if 0 in (left.calls, left.tokens, left.millis, left.micros):
        return warn(
            "crews, budget",
            f"used up: {rest} left until midnight UTC; until then drafts are made without a model. "
            "ECOS_LLM_DAY_BUDGET sets the budget",
        )
    return ok("crews, budget", f"left for today: {rest}")


def _version(text: str) -> tuple[int, ...]:
    """The numbers of a version, up to the first part that is not a number."""
    parts: list[int] = []
    for part in text.split("."):
        if not part.isascii() or not part.isdigit():
            break
        parts.append(int(part))
    return tuple(parts)


def _spelled(version: tuple[int, ...]) -> str:
    return ".".join(map(str, version))

"""Checks what crews need: their Python interpreter, their model, and what is left of today's budget.

No key is ever shown.
"""

import os
import subprocess
from collections.abc import Iterator, Mapping

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Instant
from bot.cli.checkup.diagnosis import Diagnosis, DiagnosisStatus, report_ok, report_skipped, report_warning
from bot.cli.checkup.model_probe import probe_model
from bot.config.crews import (
    KEY_FILE_VARIABLE,
    KEY_VARIABLE,
    get_provider_key_variable,
    read_crew_settings,
)
from bot.config.variables import PLANNER_DRAFTS_VARIABLE, PLANNER_VARIABLE, read_variables_with_defaults
from bot.crews.install_check import CrewaiMissing, advise_installing_crewai, explain_missing_crewai, select_crew_python
from bot.crews.llm.providers import is_providers_own_address
from bot.crews.run_budget import RunBudget, format_dollars
from bot.crews.settings import EXTRACTIVE, UNBOUNDED, CrewSettings, ModelSettings
from bot.features.agents.split.planner_choice import choose_planning_profile
from bot.record.draft import ModelUsage
from bot.state.feature_tables.model_usage import get_model_usage_today
from bot.state.model import State

MIN_CREWAI_VERSION = (1, 15, 30)
"""The oldest version of CrewAI that crews work with, as in ``requirements/crew.in``."""
FIRST_UNSUPPORTED_CREWAI_VERSION = (1, 16)
"""The first version of CrewAI that is too new for crews, as in ``requirements/crew.in``."""
INTERPRETER_TIMEOUT_SECONDS = 30.0
"""The time that an interpreter gets to start and to report its version of CrewAI."""
_PRINT_VERSION_SCRIPT = "from importlib.metadata import version; print(version('crewai'))"
_SELF_HOSTED_PROVIDERS = ("ollama", "ollama_chat", "hosted_vllm")


def check_crews(environment: Mapping[str, str], state: State | None, now: Instant) -> Iterator[Diagnosis]:
    """Yield a diagnosis each for who writes drafts, and for the crews' interpreter, model, key and budget.

    Problems are only warnings, since drafts are made without a model if no crew works. ``state`` is None if
    the ledger could not be read; the budget is then not checked.
    """
    try:
        variables = read_variables_with_defaults(environment)
        crew_settings = read_crew_settings(variables, environment)
    except Misconfigured as error:
        yield report_warning("crews", f"not checked: {error}")
        return
    if crew_settings.model.name == EXTRACTIVE:
        interpreter = report_skipped("crews, interpreter", "only CrewAI needs one, and ECOS_LLM names no model for it")
    else:
        interpreter = _check_interpreter(crew_settings)
    left_today = crew_settings.day.subtract(ModelUsage() if state is None else get_model_usage_today(state, now))
    budget = [] if state is None else [_check_daily_budget(crew_settings, left_today)]
    yield _name_draft_writer(crew_settings.model, variables, has_crewai=interpreter.status is DiagnosisStatus.OK)
    yield interpreter
    others_passed = all(diagnosis.status is DiagnosisStatus.OK for diagnosis in (interpreter, *budget))
    yield from _check_model(crew_settings, left_today, may_ask=others_passed)
    yield from budget


def _name_draft_writer(model: ModelSettings, variables: Mapping[str, str], *, has_crewai: bool) -> Diagnosis:
    """Say who writes a draft for which no ``--agent`` is given."""
    subject = "drafts"
    if has_crewai:
        return report_ok(subject, f"written by the model {model.name}")
    planner = choose_planning_profile(variables[PLANNER_VARIABLE], "")
    if planner and variables[PLANNER_DRAFTS_VARIABLE] == "yes":
        return report_ok(subject, f"written by {planner}, the agent that plans, when a person asks for one")
    advice = f"; {PLANNER_DRAFTS_VARIABLE}=yes lets {planner} write them" if planner else ""
    return report_ok(subject, f"written without a model, by comparing words{advice}")


def _check_interpreter(settings: CrewSettings) -> Diagnosis:
    """Check that the crews have an interpreter, which runs and has a supported version of CrewAI."""
    subject = "crews, interpreter"
    consequence = "so drafts are made without a model"
    try:
        python = select_crew_python(settings)
    except CrewaiMissing as error:
        return report_warning(subject, f"not found, {consequence}. {error}")
    remedy = explain_missing_crewai(settings)
    if not os.access(python, os.F_OK):  # false, too, in a folder that is closed to this user
        return report_warning(subject, f"not found at {python}, {consequence}. {remedy}")
    try:
        process = subprocess.run(  # noqa: S603 the interpreter that the settings name
            [python, "-I", "-c", _PRINT_VERSION_SCRIPT],
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            timeout=INTERPRETER_TIMEOUT_SECONDS,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return report_warning(subject, f"{python} does not answer ({error}), {consequence}. {remedy}")
    version = process.stdout.strip()
    if process.returncode != 0 or not version:
        return report_warning(subject, f"{python} has no CrewAI, {consequence}. {remedy}")
    supported_range = (
        f"from {_format_version(MIN_CREWAI_VERSION)} on and before {_format_version(FIRST_UNSUPPORTED_CREWAI_VERSION)}"
    )
    if not MIN_CREWAI_VERSION <= _parse_version(version) < FIRST_UNSUPPORTED_CREWAI_VERSION:
        wrong_version = f"{python} has CrewAI {version}, and crews need one {supported_range}"
        advice = advise_installing_crewai(is_named=settings.python is not None)
        return report_warning(subject, f"{wrong_version}; {consequence}: {advice}")
    return report_ok(subject, f"{python} has CrewAI {version}, which is {supported_range}")


def _check_model(settings: CrewSettings, left_today: ModelUsage, *, may_ask: bool) -> Iterator[Diagnosis]:
    """Yield the diagnoses on the model and its key. The model gets a test question only if ``may_ask`` is true."""
    model = settings.model
    subject = "crews, model"
    if model.name == EXTRACTIVE:
        yield report_ok(subject, "extractive: no model is asked, words are compared")
        return
    if model.replay:
        yield report_ok(subject, f"not used: answers are replayed from {model.replay}")
        return
    name = model.name + (f" at {model.url_without_credentials}" if model.base_url else "")
    key_diagnosis = _check_model_key(model)
    if may_ask and key_diagnosis.status is not DiagnosisStatus.WARN:
        yield probe_model(settings, subject, name, left_today)
    else:
        yield report_skipped(subject, f"{name} is asked a question once the other checks of crews pass")
    yield key_diagnosis


def _check_model_key(model: ModelSettings) -> Diagnosis:
    subject = "crews, key"
    variable = get_provider_key_variable(model.name)
    if model.key:
        return report_ok(subject, "set")
    if model.missing_key_reason:
        return report_warning(subject, f"not set, since {model.missing_key_reason}")
    if not is_providers_own_address(model.name, model.base_url):
        advice = f"if this server needs a key, name its variable in {KEY_VARIABLE}"
        return report_skipped(subject, f"not set, since {variable} goes only to its provider; {advice}")
    if model.name.partition("/")[0].lower() in _SELF_HOSTED_PROVIDERS:
        return report_skipped(subject, "not set; a server of your own may not need one")
    return report_warning(subject, f"not set: name its file in {KEY_FILE_VARIABLE}, or set {variable}")


def _check_daily_budget(crew_settings: CrewSettings, left: ModelUsage) -> Diagnosis:
    """Check that what is ``left`` of the crews' budget for today (UTC) covers a call of the model."""
    has_dollar_limit = crew_settings.day.micros != UNBOUNDED
    model = crew_settings.model
    answer_tokens = model.fit_answer_tokens(free_tokens=model.context, reasons=False)
    budget = RunBudget(left, model.price)
    smallest_call = budget.compute_call_cost(prompt_tokens=0, answer_tokens=answer_tokens)
    if not RunBudget(crew_settings.day, model.price).covers(smallest_call):
        cost = f" and {format_dollars(smallest_call.micros)} dollars" if has_dollar_limit else ""
        return report_warning(
            "crews, budget",
            f"too small for one call, which may take {smallest_call.tokens} tokens{cost} or more, "
            "so drafts are made without a model: raise ECOS_LLM_DAY_BUDGET",
        )
    money = f", {format_dollars(left.micros)} dollars" if has_dollar_limit else ""
    remaining_text = f"{left.calls} calls, {left.tokens} tokens, {left.millis // 1000} s{money}"
    if not budget.covers(smallest_call):
        return report_warning(
            "crews, budget",
            f"used up: {remaining_text} left until midnight UTC; until then drafts are made without a model. "
            "ECOS_LLM_DAY_BUDGET sets the budget",
        )
    return report_ok("crews, budget", f"left for today: {remaining_text}")


def _parse_version(text: str) -> tuple[int, ...]:
    """Return the numbers of a version string, up to the first part that is not a number."""
    parts: list[int] = []
    for part in text.split("."):
        if not part.isascii() or not part.isdigit():
            break
        parts.append(int(part))
    return tuple(parts)


def _format_version(version: tuple[int, ...]) -> str:
    return ".".join(map(str, version))

"""What ``ecos doctor`` reports about crews: what is installed, what is missing, and the fix. It never prints a key."""

import os
import re
import venv
from copy import replace
from pathlib import Path

import pytest

from bot.basics.vocabulary import DAY, Instant
from bot.cli.checkup.crews import FIRST_UNSUPPORTED_CREWAI_VERSION, MIN_CREWAI_VERSION, check_crews
from bot.cli.checkup.diagnosis import DiagnosisStatus
from bot.cli.checkup.machine import check_settings
from bot.record.draft import ModelUsage
from bot.state.model import State

NOW = Instant(20_000 * DAY + 5)
MODEL = "openai/small"
"""Without a key or an address, so it is not asked."""
SECRET = "sk-nobody-is-to-see-this"


def told(state: State | None = None, **variables: str) -> dict[str, str]:
    """By what each line is about, its status and words."""
    given = {"ECOS_CREW_PYTHON": "/nowhere/python"} | variables
    found = list(check_crews(given, state or State(), NOW))
    assert SECRET not in repr(found)
    assert all(finding.status is not DiagnosisStatus.WRONG for finding in found), "the template drafts all the same"
    return {finding.about.removeprefix("crews, "): f"{finding.status} {finding.words}" for finding in found}


def interpreter(folder: Path, prints: str) -> str:
    """A program that answers what is asked of an interpreter."""
    file = folder / "python"
    file.write_text(f"#!/bin/sh\n{prints}\n")
    file.chmod(0o755)
    return str(file)


def test_doctor_warns_with_fix_when_crew_interpreter_is_missing() -> None:
    line = told(ECOS_LLM=MODEL)["interpreter"]

    assert line.startswith("warn not found at /nowhere/python, so drafts are made without a model. CrewAI is missing")
    assert "ECOS_CREW_PYTHON" in line


@pytest.mark.parametrize(
    ("prints", "line"),
    [
        ("echo 1.15.30", "ok .* has CrewAI 1.15.30, which is from 1.15.30 on and before 1.16"),
        ("echo 1.15.99.dev1", "ok .* has CrewAI 1.15.99.dev1"),
        ("echo 1.15.29", "warn .* has CrewAI 1.15.29, and crews need one from 1.15.30 on"),
        ("echo 1.16.0", "warn .* has CrewAI 1.16.0, and crews need one"),
        ("exit 1", "warn .* has no CrewAI, so drafts are made without a model"),
    ],
)
def test_doctor_warns_unless_crewai_version_is_in_supported_range(tmp_path: Path, prints: str, line: str) -> None:
    python = interpreter(tmp_path, prints)
    assert re.match(line, told(ECOS_LLM=MODEL, ECOS_CREW_PYTHON=python)["interpreter"])


def test_doctor_reports_crew_interpreter_that_cannot_be_executed(tmp_path: Path) -> None:
    file = tmp_path / "python"
    file.write_text("no program")
    assert "does not answer" in told(ECOS_LLM=MODEL, ECOS_CREW_PYTHON=str(file))["interpreter"]


def test_doctor_names_install_command_for_real_interpreter_without_crewai(tmp_path: Path) -> None:
    venv.create(tmp_path, symlinks=True)
    python = tmp_path / "bin/python"

    line = told(ECOS_LLM=MODEL, ECOS_CREW_PYTHON=str(python))["interpreter"]

    cause, _, advice = line.partition(". CrewAI is missing in ECOS_CREW_PYTHON: ")
    assert cause == f"warn {python} has no CrewAI, so drafts are made without a model"
    assert advice == "unset ECOS_CREW_PYTHON, run `ecos crewai --install`, and restart ecos"


def test_supported_crewai_version_range_matches_the_requirements() -> None:
    requirements = (Path(__file__).parents[3] / "requirements/crew.in").read_text("utf-8")
    lowest = ".".join(map(str, MIN_CREWAI_VERSION))
    first_unsupported = ".".join(map(str, FIRST_UNSUPPORTED_CREWAI_VERSION))
    assert f"crewai>={lowest},<{first_unsupported}" in requirements.splitlines()


def test_doctor_requires_no_key_or_interpreter_for_built_in_model() -> None:
    assert told()["model"].startswith("ok extractive")
    assert "key" not in told()
    assert told()["interpreter"] == "skip only CrewAI needs one, and ECOS_LLM names no model for it"


def test_doctor_reports_only_whether_model_key_is_set() -> None:
    assert told(ECOS_LLM=MODEL, OPENAI_API_KEY=SECRET)["key"] == "ok set"
    lacking = told(ECOS_LLM=MODEL)["key"]
    assert lacking == "warn not set: name its file in ECOS_LLM_KEY_FILE, or set OPENAI_API_KEY"
    assert told(ECOS_LLM="ollama/small")["key"] == "skip not set; a server of your own may not need one"
    own = told(ECOS_LLM=MODEL, ECOS_LLM_BASE_URL="http://localhost:8/v1", OPENAI_API_KEY=SECRET)["key"]
    assert own == (
        "skip not set, since OPENAI_API_KEY goes only to its provider; "
        "if this server needs a key, name its variable in ECOS_LLM_KEY_VARIABLE"
    )


def test_doctor_skips_crew_checks_with_single_warning_for_invalid_model_setting() -> None:
    assert told(ECOS_LLM="gibberish") == {
        "crews": "warn not checked: ECOS_LLM is 'gibberish': give extractive, or provider/model. "
        "For a gateway, that is openai/MODEL"
    }


def test_doctor_reports_remaining_daily_model_budget() -> None:
    today = State(recorded_at=NOW, daily_model_usage=(NOW // DAY, ModelUsage(calls=30, tokens=1_000, millis=2_000)))
    budget = "calls=40 tokens=5000 seconds=60"

    assert told(today, ECOS_LLM_DAY_BUDGET=budget)["budget"] == ("ok left for today: 10 calls, 4000 tokens, 58 s")
    used = told(today, ECOS_LLM_DAY_BUDGET="calls=30 tokens=5000 seconds=60")["budget"]
    assert used.startswith("warn used up: 0 calls, 4000 tokens")
    assert "ECOS_LLM_DAY_BUDGET sets the budget" in used

    yesterday = replace(today, recorded_at=Instant(NOW - DAY), daily_model_usage=(NOW // DAY - 1, ModelUsage(30)))
    assert "40 calls" in told(yesterday, ECOS_LLM_DAY_BUDGET=budget)["budget"]


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can become another user")
def test_doctor_reports_interpreter_in_inaccessible_folder_as_not_found(tmp_path: Path) -> None:
    os.seteuid(4242)
    try:
        said = told(ECOS_LLM=MODEL, ECOS_CREW_PYTHON=str(tmp_path / "python"))
    finally:
        os.seteuid(0)

    assert "not found at" in said["interpreter"]


PRICED_MODEL = {"ECOS_LLM": MODEL, "ECOS_LLM_BASE_URL": "http://localhost:8/v1", "ECOS_LLM_PRICE": "0.40/1.60"}


@pytest.mark.parametrize(
    ("dollars", "spent_micros", "line"),
    [
        ("5", 4_999_920, "warn used up: 480 calls, 4000000 tokens, 7200 s, 0.00008 dollars left until midnight UTC"),
        ("0.004", 0, "warn too small for one call, which may take 4000 tokens and 0.0064 dollars or more"),
    ],
)
def test_doctor_warns_and_asks_no_model_if_the_rest_of_the_daily_budget_covers_no_call(
    tmp_path: Path, dollars: str, spent_micros: int, line: str
) -> None:
    today = State(recorded_at=NOW, daily_model_usage=(NOW // DAY, ModelUsage(micros=spent_micros)))
    python = interpreter(tmp_path, "echo 1.15.30")

    said = told(today, **PRICED_MODEL, ECOS_LLM_DAY_BUDGET=f"dollars={dollars}", ECOS_CREW_PYTHON=python)

    assert said["budget"].startswith(line)
    assert said["model"].startswith("skip")


def test_doctor_counts_the_whole_answer_that_a_call_reserves_in_a_small_context(tmp_path: Path) -> None:
    settings = {"ECOS_LLM_CONTEXT": "6000", "ECOS_LLM_DAY_BUDGET": "tokens=3500"}

    said = told(State(), **PRICED_MODEL, **settings, ECOS_CREW_PYTHON=interpreter(tmp_path, "echo 1.15.30"))

    assert said["budget"].startswith("warn too small for one call, which may take 4000 tokens")


def test_doctor_names_no_path_of_a_missing_interpreter_that_the_user_did_not_name(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("sys.prefix", str(tmp_path / "ecos"))
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path))

    line = told(ECOS_LLM=MODEL, ECOS_CREW_PYTHON="")["interpreter"]

    assert line == (
        "warn not found, so drafts are made without a model. CrewAI is not installed: run `ecos crewai --install`"
    )


@pytest.mark.parametrize(("running", "status"), [(False, DiagnosisStatus.WRONG), (True, DiagnosisStatus.WARN)])
def test_budget_in_dollars_without_a_price_is_rated_like_any_setting_that_prevents_a_start(
    running: bool, status: DiagnosisStatus
) -> None:
    findings = check_settings({"ECOS_LLM": MODEL, "ECOS_LLM_DAY_BUDGET": "dollars=5"}, running)

    (finding,) = (finding for finding in findings if finding.about == "ECOS_LLM_PRICE")
    assert finding.status is status
    assert finding.words.startswith("is not set, so a budget in dollars cannot be checked")


@pytest.mark.parametrize(
    ("variables", "prints", "writer"),
    [
        ({}, "", "without a model, by comparing words"),
        (
            {"ECOS_PLANNER": "kilo"},
            "",
            "without a model, by comparing words; ECOS_PLANNER_DRAFTS=yes lets kilo write them",
        ),
        ({"ECOS_PLANNER": "none", "ECOS_PLANNER_DRAFTS": "yes"}, "", "without a model, by comparing words"),
        (
            {"ECOS_PLANNER": "kilo", "ECOS_PLANNER_DRAFTS": "yes", "ECOS_LLM": MODEL},
            "echo 1.15.30",
            f"by the model {MODEL}",
        ),
        (
            {"ECOS_PLANNER": "kilo", "ECOS_PLANNER_DRAFTS": "yes", "ECOS_LLM": MODEL},
            "exit 1",
            "by kilo, the agent that plans, when a person asks for one",
        ),
    ],
)
def test_doctor_says_who_writes_drafts(tmp_path, variables, prints, writer):
    assert told(ECOS_CREW_PYTHON=interpreter(tmp_path, prints), **variables)["drafts"] == f"ok written {writer}"


def test_doctor_warns_if_the_agent_has_no_key_for_the_saved_address(tmp_path):
    said = told(
        ECOS_LLM=MODEL, ECOS_LLM_BASE_URL="http://gw.test/v1", ECOS_LLM_KEY_VARIABLE="agent:kilo", HOME=str(tmp_path)
    )
    assert said["key"].startswith("warn not set, since the settings of kilo have none for http://gw.test/v1")


@pytest.mark.parametrize(("variable", "is_shown"), [("GATEWAY_KEY", True), ("gsk_a1B2c3", False), ("A1" * 10, False)])
def test_doctor_names_an_unset_key_variable_unless_that_may_be_the_key(variable, is_shown):
    line = told(ECOS_LLM=MODEL, ECOS_LLM_BASE_URL="http://gw.test/v1", ECOS_LLM_KEY_VARIABLE=variable)["key"]
    assert line.startswith("warn not set, since ")
    assert "that ECOS_LLM_KEY_VARIABLE names is unset or empty" in line
    assert (variable in line) == is_shown

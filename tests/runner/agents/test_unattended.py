"""Which settings keep an agent from waiting for a person, and which of the user's own settings stay."""

import json
import sys
from pathlib import Path

import pytest

from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profiles import load_profile
from bot.runner.folder import Folder
from bot.runner.parts import RunnerParts

DENIALS = [(tool, "deny") for tool in ("question", "suggest", "plan_enter", "plan_exit")]
NO_SUBAGENTS = ("task", "deny")
each_variable = pytest.mark.parametrize("variable", ["KILO_PERMISSION", "OPENCODE_PERMISSION"])


def build_job(folder, settings, shell=None, name="kilo"):
    file = folder / "profiles.yml"
    file.write_text(json.dumps({name: settings}), "utf-8")
    folders = map(Path, ("/srv/api", "/srv/clone", "/srv/own", "/srv/log"))
    return LaunchSpec(load_profile(name, file, {}), "acme/api", *folders, shell or {})


def list_rules(job, variable):
    return [*json.loads(job.build_environment(agent=True)[variable]).items()]


@each_variable
@pytest.mark.parametrize(
    ("name", "settings"),
    [
        ("kilo", {"environment": {"KILO_TELEMETRY_LEVEL": "off"}}),
        ("kilo", {"command": ["npx", "@kilocode/cli", "acp"]}),
        ("house", {"extends": "opencode"}),
        ("house", {"command": ["kilo", "acp"], "acp": True}),
    ],
)
def test_tools_for_people_are_off_however_the_profile_starts_the_agent(tmp_path, variable, name, settings):
    job = build_job(tmp_path, settings, name=name)
    assert list_rules(job, variable) == [NO_SUBAGENTS, *DENIALS]
    assert job.build_environment(agent=True)["KILO_CLIENT"] == "acp"
    assert variable not in job.build_environment(agent=False)


@each_variable
@pytest.mark.parametrize("is_from_shell", [False, True])
@pytest.mark.parametrize(
    ("own_rules", "kept"),
    [
        ('{"bash": {"rm *": "deny"}}', [("bash", {"rm *": "deny"}), NO_SUBAGENTS]),
        ('{"question": "allow", "*": "allow"}', [("*", "allow"), NO_SUBAGENTS]),
        ('{"task": "allow"}', [("task", "allow")]),
        ('"ask"', [("*", "ask"), NO_SUBAGENTS]),
        ("{no json", [NO_SUBAGENTS]),
        ("[]", [NO_SUBAGENTS]),
    ],
)
def test_own_rules_in_the_same_variable_stay_before_the_denials(tmp_path, variable, is_from_shell, own_rules, kept):
    settings = {"variables": [variable]} if is_from_shell else {"environment": {variable: own_rules}}
    job = build_job(tmp_path, settings, {variable: own_rules})
    assert list_rules(job, variable) == [*kept, *DENIALS]


@pytest.mark.parametrize(
    ("in_variable", "in_settings", "kept"),
    [
        (None, {}, []),
        ({"bash": "deny"}, {}, [("bash", "deny")]),
        (None, {"permission": {"question": "allow", "grep": "deny"}}, [("grep", "deny")]),
        ({"bash": "deny"}, {"permission": {"bash": "allow", "*": "allow"}}, [("*", "allow"), ("bash", "deny")]),
        ({"*": "allow"}, {"permission": {"*": "deny", "read": "allow"}}, [("*", "deny"), ("read", "allow")]),
        ({"bash": {"rm *": "deny"}}, {"permission": {"bash": {"curl *": "deny"}}},
         [("bash", {"rm *": "deny", "curl *": "deny"})]),
        ({"*": "deny", "bash": "allow"}, {"permission": {"bash": {"rm *": "deny"}}},
         [("*", "deny"), ("bash", {"*": "allow", "rm *": "deny"})]),
        ({"*": "deny"}, {"permission": {"bash": {"git *": "allow", "rm *": "deny"}}},
         [("*", "deny"), ("bash", {"*": "deny", "rm *": "deny"})]),
        ({"bash": "deny"}, {"permissions": [{"action": "*", "resource": "*", "effect": "allow"},
                                            {"action": "edit", "resource": "*.env", "effect": "deny"}]},
         [("*", "allow"), ("bash", "deny"), ("edit", {"*.env": "deny"})]),
    ],
)  # fmt: skip
def test_both_versions_of_opencode_get_the_denials_of_both_variables(tmp_path, in_variable, in_settings, kept):
    settings = json.dumps({"model": "house/large"} | in_settings) + " // mine"
    variables = {"OPENCODE_PERMISSION": json.dumps(in_variable), "OPENCODE_CONFIG_CONTENT": settings}
    job = build_job(tmp_path, {"variables": [*variables]}, variables, name="opencode")

    merged = json.loads(job.build_environment(agent=True)["OPENCODE_CONFIG_CONTENT"])

    assert (
        [*merged.pop("permission").items()] == list_rules(job, "OPENCODE_PERMISSION") == [*kept, NO_SUBAGENTS, *DENIALS]
    )
    assert merged == {"model": "house/large"}


@pytest.mark.parametrize("variable", ["KILO_PERMISSION", "OPENCODE_PERMISSION", "OPENCODE_CONFIG_CONTENT"])
def test_agent_does_not_start_if_a_denial_cannot_be_read(tmp_path, variable):
    job = build_job(tmp_path, {"variables": [variable]}, {variable: "{bash: deny}"})
    with pytest.raises(CannotStart, match=variable):
        job.build_environment(agent=True)


def test_container_gets_the_variables_that_turn_the_tools_off(tmp_path):
    job = build_job(tmp_path, {"wrapper": ["docker", "run", "-e", "{variable}", "image"]})
    assert {"KILO_PERMISSION", "KILO_CLIENT"} <= set(job.build_agent_command())


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("claude", "--disallowedTools AskUserQuestion EnterPlanMode ExitPlanMode"),
        ("copilot", "--no-ask-user"),
        ("mini", "--yolo --exit-immediately"),
        ("codex", "-c features.experimental_windows_sandbox=true"),
    ],
)
def test_shipped_profile_has_the_options_that_no_real_agent_tests(tmp_path, name, words):
    command = build_job(tmp_path, {"arguments": ["--model", "mine"]}, name=name).build_agent_command()
    assert words in " ".join(command)


DENY_BASH = '{"bash": "deny"}'
SETTINGS_DENY_BASH = f'{{"permission": {DENY_BASH}}}'


@pytest.mark.parametrize(
    ("name", "settings", "variable", "text"),
    [
        ("opencode", {}, "OPENCODE_PERMISSION", DENY_BASH),
        ("opencode", {}, "OPENCODE_CONFIG_CONTENT", SETTINGS_DENY_BASH),
        ("opencode", {"variables": ["OPENCODE_PERMISSION"]}, "OPENCODE_CONFIG_CONTENT", SETTINGS_DENY_BASH),
        ("opencode", {}, "OPENCODE_CONFIG_DIR", "{folder}"),
        ("kilo", {}, "KILO_PERMISSION", DENY_BASH),
        ("kilo", {}, "KILO_CONFIG_CONTENT", SETTINGS_DENY_BASH),
        ("house", {"command": ["C:\\npm\\OpenCode.cmd", "run"]}, "OPENCODE_CONFIG", "{folder}/opencode.jsonc"),
        ("house", {"command": ["npx", "@kilocode/cli", "acp"], "acp": True}, "KILO_PERMISSION", DENY_BASH),
        ("house", {"command": ["start-agent"], "acp": True}, "OPENCODE_PERMISSION", DENY_BASH),
    ],
)
def test_agent_starts_only_once_its_profile_passes_a_variable_with_a_denial(tmp_path, name, settings, variable, text):
    (tmp_path / "opencode.jsonc").write_text(SETTINGS_DENY_BASH, "utf-8")
    shell = {variable: text.replace("{folder}", str(tmp_path))}
    job = build_job(tmp_path, settings, shell, name)

    with pytest.raises(CannotStart, match=rf"add {variable} to `variables` of the profile {name}, or unset it"):
        job.build_environment(agent=True)
    assert variable not in job.build_environment(agent=False)
    assert variable in build_job(tmp_path, settings | {"variables": [variable]}, shell, name).build_environment(
        agent=True
    )


@pytest.mark.parametrize(
    ("name", "settings", "shell"),
    [
        ("opencode", {}, {"OPENCODE_PERMISSION": '{"bash": "allow"}', "OPENCODE_CONFIG_DIR": "missing"}),
        ("opencode", {}, {"OPENCODE_CONFIG_CONTENT": '{"model": "denying/large"}'}),
        ("opencode", {"environment": {"OPENCODE_PERMISSION": "{}"}}, {"OPENCODE_PERMISSION": DENY_BASH}),
        ("kilo", {}, {"OPENCODE_PERMISSION": DENY_BASH}),
        ("goose", {}, {"OPENCODE_PERMISSION": DENY_BASH}),
        ("claude", {}, {"KILO_PERMISSION": DENY_BASH}),
    ],
)
def test_variable_that_denies_this_agent_nothing_is_left_out(tmp_path, name, settings, shell):
    with_shell, without = (build_job(tmp_path, settings, variables, name) for variables in (shell, {}))
    assert with_shell.build_environment(agent=True) == without.build_environment(agent=True)


def build_job_with_both_variables(folder, in_variable, in_settings):
    variables = {
        "OPENCODE_PERMISSION": json.dumps(in_variable),
        "OPENCODE_CONFIG_CONTENT": json.dumps({"permission": in_settings}),
    }
    return build_job(folder, {"variables": [*variables]}, variables, name="opencode")


@pytest.mark.parametrize(
    ("in_variable", "in_settings"),
    [
        ({"*": "deny", "bash": "allow"}, {"*": "deny", "read": "allow"}),
        ({"edit": "deny", "bash": "ask"}, {"bash": "deny", "read": "allow"}),
        ({"bash": {"*": "deny", "git *": "allow"}}, {"bash": {"git push *": "deny", "ls *": "allow"}}),
        ({"edit": {"*": "deny", "src/*": "allow"}}, {"edit": {"*.env": "deny", "*.md": "allow"}}),
        ({"*": {"git push *": "deny"}, "bash": {"rm *": "deny"}}, {"bash": {"git *": "allow"}}),
    ],
)
def test_agent_does_not_start_if_one_variable_would_lift_a_denial_of_the_other(tmp_path, in_variable, in_settings):
    job = build_job_with_both_variables(tmp_path, in_variable, in_settings)
    with pytest.raises(CannotStart, match="put all rules into OPENCODE_PERMISSION"):
        job.build_environment(agent=True)


@pytest.mark.parametrize(
    ("in_variable", "in_settings"),
    [
        ({"*": "deny", "read": "allow"}, {"*": "deny", "read": "allow"}),
        ({"bash": {"rm *": "deny", "rm *.tmp": "allow"}}, {"bash": {"git *": "deny", "git log *": "allow"}}),
    ],
)
def test_exceptions_of_both_variables_stay_if_they_lift_no_denial_of_the_other(tmp_path, in_variable, in_settings):
    rules = dict(list_rules(build_job_with_both_variables(tmp_path, in_variable, in_settings), "OPENCODE_PERMISSION"))
    for tool, action in (*in_variable.items(), *in_settings.items()):
        assert action.items() <= rules[tool].items() if isinstance(action, dict) else rules[tool] == action


@pytest.mark.slow
def test_runner_refuses_a_left_out_denial_before_it_claims_an_issue(tmp_path):
    shell = {"OPENCODE_PERMISSION": DENY_BASH}
    profile = build_job(tmp_path, {"command": [sys.executable], "acp": True}, name="house").profile
    unused = dict.fromkeys(("bot", "pulls", "workspaces", "report"))
    parts = RunnerParts(profile=profile, folder=Folder(tmp_path), environment=shell, **unused)

    with pytest.raises(CannotStart, match="add OPENCODE_PERMISSION to `variables`"):
        parts.check_programs()

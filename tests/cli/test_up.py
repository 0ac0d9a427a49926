"""``ecos up``: who may run it, which model settings it saves, and which news it prints."""

import subprocess

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import IssueRef, RepoName
from bot.cli.init.command import InitOutcome
from bot.cli.init.files import InitAnswers
from bot.cli.init.options import Options
from bot.cli.terminal import Terminal
from bot.cli.up import browser, preparation
from bot.cli.up.data_folder import choose_data_folder
from bot.cli.up.first_run import prepare_reviewer
from bot.cli.up.model import decide_code_access, parse_model_choice
from bot.cli.up.needs import NeedsTracker
from bot.cli.up.preparation import choose_planner_setting
from bot.config.crews import collect_model_secrets, read_crew_settings
from bot.config.installation import get_default_data_folder
from bot.config.variables import read_variables_with_defaults
from bot.lab.sandbox import acts
from bot.record.policy import RepositorySelection
from bot.runner.agents.profiles import load_profile
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, start_polling
from tests.features.oversight.awareness.needs_harness import view

KEY = "the_key_itself"
ENVIRONMENT = {"GATEWAY": KEY, "GH_TOKEN": "of-github", "ALIAS": "ghp_" + "0" * 36}
MODEL = "http://localhost:4000/v1 house"


@pytest.mark.parametrize("name", ["ECOS_IN_RUN", "ECOS_TOKEN", "ECOS_URL"])
def test_ecos_up_is_refused_for_agents_and_remote_clients(name, tmp_path):
    with pytest.raises(Misconfigured, match="`ecos up` is for"):
        choose_data_folder({"HOME": str(tmp_path), "ECOS_DATA_DIR": str(tmp_path), name: "1"})


@pytest.mark.parametrize("variable", ["GATEWAY", "$GATEWAY", "$env:GATEWAY", "%GATEWAY%"])
def test_model_settings_save_api_key_variable_name_but_not_the_key(variable):
    saved = parse_model_choice(f"{MODEL} {variable}", ENVIRONMENT)

    settings = ENVIRONMENT | saved
    assert KEY not in str(saved)
    assert read_crew_settings(read_variables_with_defaults(settings), settings).model.key == KEY
    assert KEY in collect_model_secrets(settings)


@pytest.mark.parametrize(("third_word", "key"), [("", None), ("OPENAI_API_KEY", KEY)])
def test_model_gets_the_key_for_openai_only_if_its_line_names_the_variable(third_word, key):
    environment = {"OPENAI_API_KEY": KEY}

    settings = environment | parse_model_choice(f"{MODEL} {third_word}", environment)

    assert read_crew_settings(read_variables_with_defaults(settings), settings).model.key == key


@pytest.mark.parametrize("answer", [KEY, f"{MODEL} {KEY}", f"{MODEL} GH_TOKEN", f"{MODEL} ALIAS"])
def test_model_prompt_rejects_literal_key_or_github_token_without_echoing_the_key(answer):
    with pytest.raises(Misconfigured) as refusal:
        parse_model_choice(answer, ENVIRONMENT)

    assert KEY not in str(refusal.value)


@pytest.mark.parametrize("address", [f"https://me:{KEY}@host/v1", f"https://host/v1?key={KEY}"])
def test_model_url_containing_api_key_is_rejected(address):
    with pytest.raises(Misconfigured, match="never saves") as refusal:
        parse_model_choice(f"{address} house", ENVIRONMENT)

    assert KEY not in str(refusal.value)


def test_model_may_read_code_only_after_notice_naming_its_url():
    model = parse_model_choice(MODEL, ENVIRONMENT)

    consent, notice = decide_code_access(model, ENVIRONMENT)

    assert "http://localhost:4000/v1" in notice
    assert read_crew_settings(read_variables_with_defaults(model | consent), model | consent).reads_code
    assert not read_crew_settings(read_variables_with_defaults(model), model).reads_code
    assert decide_code_access(model, {"ECOS_LLM_READS_CODE": "false"})[0] == {}
    assert decide_code_access(parse_model_choice("none", {}), consent) == ({"ECOS_LLM_READS_CODE": ""}, None)


@pytest.mark.parametrize("name", ["operator.token", "ledger.sqlite"])
def test_local_data_folder_with_world_readable_files_is_not_used_as_installation(name, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    file = tmp_path / ".ecos" / name
    file.parent.mkdir()
    file.touch()
    file.chmod(0o644)
    user = {"XDG_STATE_HOME": str(tmp_path / "state")}

    assert choose_data_folder(user) == get_default_data_folder(user)
    assert file.exists()


def test_browser_does_not_open_invalid_or_git_tracked_dashboard_address(tmp_path, monkeypatch):
    monkeypatch.setattr(browser, "_is_bot_answering", lambda _: True)
    folder = tmp_path / ".ecos"
    folder.mkdir()
    (folder / "address").write_text("http://127.0.0.1:1")
    (folder / "dashboard.address").write_text("setup.exe")
    environment = {"ECOS_DATA_DIR": str(folder)}
    with pytest.raises(Misconfigured, match="no address of a dashboard"):
        browser.show_running_dashboard(environment, in_browser=False)

    for arguments in (("init", "-q"), ("add", "-f", ".ecos")):
        subprocess.run(("git", *arguments), cwd=tmp_path, check=True)
    with pytest.raises(Misconfigured, match="git tracks"):
        browser.show_running_dashboard(environment, in_browser=False)


@pytest.mark.long
def test_a_pull_request_that_was_merged_while_ecos_was_off_is_not_announced():
    harness = start_polling()
    harness.deliver(harness.job())
    harness.act(acts.MergePull("anna", WAZAA, NUMBER))
    harness.crash_and_restart()

    tracker, announced, end = NeedsTracker(), [], harness.now + 30_000
    while harness.now < end and harness.step():
        why_stale = harness.replica.freshness.explain_staleness
        read = {repo for repo in harness.state.repositories if not why_stale(repo)}
        announced += tracker.describe_new_needs(view(harness), harness.collect_live_facts(), read)

    assert {line.rpartition("/")[2] for line in announced} == {"30"}


@pytest.mark.parametrize(
    ("settings", "agent", "may_ask", "planner"),
    [
        ({}, "kilo", True, "kilo"),
        ({"ECOS_LLM": "extractive"}, "kilo", True, "kilo"),
        ({}, "kilo", False, None),
        ({"ECOS_AGENT": "kilo"}, "kilo", True, None),
        ({"ECOS_LLM": "openai/mine"}, "kilo", True, None),
        ({"ECOS_LLM": "openai/mine", "ECOS_AGENT": "claude", "ECOS_PLANNER": "claude"}, "kilo", True, "kilo"),
        ({"ECOS_PLANNER": "none"}, "kilo", True, None),
        ({"ECOS_AGENT": "kilo", "ECOS_PLANNER": "kilo"}, "none", True, ""),
    ],
)
def test_agent_becomes_the_planner_only_if_a_person_without_a_model_picks_it(settings, agent, may_ask, planner):
    assert choose_planner_setting(settings, agent, may_ask=may_ask) == planner


@pytest.mark.parametrize(
    ("settings", "keys", "may_ask", "reviewer"),
    [
        ({}, "", True, "kilo"),
        ({}, "", False, None),
        ({"ECOS_AGENT": "kilo"}, "", True, None),
        ({"ECOS_REVIEWER": "none"}, "", True, None),
        ({"ECOS_AGENT": "claude", "ECOS_REVIEWER": "claude"}, "", False, None),
        ({}, "reviewer: claude", True, "claude"),
        ({"ECOS_AGENT": "kilo", "ECOS_REVIEWER": "kilo"}, "reviewer: false", True, None),
    ],
)
def test_agent_reviews_its_work_only_if_a_person_picks_it_and_is_told(
    tmp_path, capsys, *, settings, keys, may_ask, reviewer
):
    (tmp_path / "ecos").mkdir()
    (tmp_path / "ecos/profiles.yml").write_text(f"kilo: {{{keys}}}")
    settings = settings | {"XDG_CONFIG_HOME": str(tmp_path)}

    settings |= prepare_reviewer(settings, "kilo", may_ask=may_ask) | {"ECOS_AGENT": "kilo"}

    chosen = load_profile("kilo", None, settings).reviewer_profile
    assert (chosen and chosen.name) == reviewer
    assert ("ECOS_REVIEWER=none turns that off" in capsys.readouterr().out) == (reviewer == "kilo")


@pytest.mark.parametrize("has_plan", [True, False])
def test_setup_speaks_of_a_future_plan_only_if_none_was_chosen(tmp_path, monkeypatch, capsys, has_plan):
    masters = (IssueRef(RepoName("octo", "api"), 1),) if has_plan else ()
    outcome = InitOutcome(InitAnswers(("octo",), RepositorySelection(), masters), tmp_path / "ecosystem.yml", [], {})
    monkeypatch.setattr(preparation, "set_up_installation", lambda *_: outcome)

    preparation._run_init_steps(Terminal({"ECOS_DATA_DIR": str(tmp_path)}), Options(file=outcome.file))

    output = capsys.readouterr().out
    assert "dashboard offers to keep" in output
    assert ("Once you have a plan" in output) != has_plan

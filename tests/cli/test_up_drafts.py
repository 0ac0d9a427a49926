"""``ecos up`` asks once who writes drafts, and proposes the model that the agent's own settings name."""

import json
from dataclasses import dataclass
from pathlib import Path

import click
import httpx2
import pytest

from bot.cli.init.options import Options
from bot.cli.terminal import Terminal
from bot.cli.up import crewai, preparation
from bot.cli.up import model as model_check
from bot.cli.up.drafts import find_agent_model
from bot.config.crews import collect_model_secrets, read_crew_settings
from bot.config.variables import read_variables_with_defaults
from bot.crews.install_check import CrewaiMissing, CrewEnvironment
from bot.crews.settings import CrewSettings, ModelSettings
from bot.lab.examples.showcase import describe_draft

ADDRESS = "http://gw.test:4000/v1"
OTHER_ADDRESS = "http://other.test/v1"
KEY = "sk-of-the-gateway"
OTHER_KEY = "sk-of-another-server"
KILO_FILE = ".config/kilo/kilo.json"
SIGN_INS_FILE = ".local/share/kilo/auth.json"
CODEX = f'model = "big"\nmodel_provider = "house"\n[model_providers.house]\nbase_url = "{ADDRESS}"\n'


def provider(address=ADDRESS, npm="@ai-sdk/openai-compatible", models=None, **options):
    return {"npm": npm, "options": {"baseURL": address, **options}, "models": models or {"big": {}}}


def kilo(house, model="house/big", **others):
    return {"model": model, "provider": {**others, "house": house}}


SPARE = provider(OTHER_ADDRESS, apiKey=OTHER_KEY)
WITH_KEY = {KILO_FILE: kilo(provider(apiKey=KEY))}


def read_model(environment):
    return read_crew_settings(read_variables_with_defaults(environment), environment).model


@dataclass
class User:
    """Somebody whose ecos is set up, and who has no CrewAI."""

    home: Path
    monkeypatch: pytest.MonkeyPatch

    def write(self, files):
        for name, content in files.items():
            (self.home / name).parent.mkdir(parents=True, exist_ok=True)
            (self.home / name).write_text(content if isinstance(content, str) else json.dumps(content))

    def shell(self, **variables):
        return {"HOME": str(self.home), "ECOS_DATA_DIR": str(self.home / "data"), "ECOS_BUBBLEWRAP": "no", **variables}

    def settings(self):
        return Terminal(self.shell()).load_settings()

    def start(self, *answers, agent=None, model=None, notify=None, yes=False, has_terminal=True, **variables):
        """Take the steps before the bot starts, which must ask exactly one question for each of ``answers``."""
        remaining = [*answers]
        self.monkeypatch.setattr(click, "prompt", lambda _, default, **__: remaining.pop(0) or default)
        self.monkeypatch.setattr(preparation, "has_terminal", lambda: has_terminal)
        options = Options(yes=yes, command="up")
        choices = preparation.prepare_start(Terminal(self.shell(**variables)), options, agent, model, notify=notify)
        assert remaining == []
        return choices


@pytest.fixture
def user(tmp_path, monkeypatch):
    def find_no_crewai(_):
        raise CrewaiMissing("not installed")

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(crewai, "find_crew_environment", find_no_crewai)
    monkeypatch.setattr(crewai, "choose_install_target", lambda: CrewEnvironment(tmp_path / "crewai"))
    monkeypatch.setattr(preparation, "is_set_up", lambda _: True)
    monkeypatch.setattr(preparation, "parse_agent_choice", lambda *_: None)
    monkeypatch.setattr(preparation, "prepare_agent", lambda _, name, **__: (name or "kilo", []))
    return User(tmp_path / "home", monkeypatch)


@pytest.mark.parametrize(
    ("agent", "files", "variables", "key"),
    [
        ("kilo", WITH_KEY, {}, KEY),
        ("kilo", {KILO_FILE: kilo(provider(apiKey="{env:HOUSE}"))}, {"HOUSE": KEY}, KEY),
        ("kilo", {KILO_FILE: kilo(provider(apiKey="{file:key}")), ".config/kilo/key": f"{KEY}\n"}, {}, KEY),
        ("kilo", {KILO_FILE: kilo(provider(apiKey="{file:~/key}")), "key": KEY}, {}, KEY),
        ("kilo", {KILO_FILE: kilo(provider()), SIGN_INS_FILE: {"house": {"type": "api", "key": KEY}}}, {}, KEY),
        ("kilo", {KILO_FILE: kilo(provider() | {"env": ["HOUSE"]})}, {"HOUSE": KEY}, KEY),
        ("kilo", {KILO_FILE: kilo(provider(apiKey=KEY), spare=SPARE)}, {}, KEY),
        (
            "kilo",
            {KILO_FILE: kilo(provider(apiKey=KEY), spare=provider(apiKey=OTHER_KEY)) | {"model": "house/big"}},
            {},
            KEY,
        ),
        ("kilo", {KILO_FILE: kilo(provider(), spare=SPARE)}, {"OPENAI_API_KEY": OTHER_KEY}, None),
        ("kilo", {KILO_FILE: kilo(provider(apiKey=KEY), model="")}, {}, KEY),
        ("kilo", {KILO_FILE: kilo(provider(apiKey=KEY, models={"fast": {"id": "big"}}), "house/fast")}, {}, KEY),
        ("opencode", {".config/opencode/opencode.jsonc": kilo(provider(apiKey=KEY))}, {}, KEY),
        ("codex", {".codex/config.toml": f'{CODEX}env_key = "HOUSE"'}, {"HOUSE": KEY}, KEY),
        ("qwen", {".qwen/.env": f"OPENAI_BASE_URL={ADDRESS}\nOPENAI_MODEL=big\nOPENAI_API_KEY={KEY}"}, {}, KEY),
        (
            "goose",
            {".config/goose/config.yaml": "GOOSE_PROVIDER: openai\nGOOSE_MODEL: big\nOPENAI_HOST: http://gw.test:4000"},
            {"OPENAI_API_KEY": KEY},
            KEY,
        ),
        (
            "aider",
            {".aider.conf.yml": f"model: openai/big\nopenai-api-base: {ADDRESS}\nopenai-api-key: {KEY}"},
            {},
            KEY,
        ),
    ],
)
def test_model_of_the_agent_is_proposed_with_a_reference_to_its_key(user, agent, files, variables, key):
    user.write(files)

    proposed = find_agent_model(agent, user.shell(**variables))

    environment = user.shell(**variables) | proposed.settings
    model = read_model(environment)
    assert (model.name, model.base_url, model.key) == ("openai/big", ADDRESS, key)
    assert KEY not in repr(proposed)
    assert key is None or key in collect_model_secrets(environment)


@pytest.mark.parametrize(
    ("agent", "files"),
    [
        ("kilo", {}),
        ("kilo", {KILO_FILE: '{"model": 1, "provider": [{}]}'}),
        ("kilo", {KILO_FILE: kilo(provider(apiKey=KEY, npm="@ai-sdk/anthropic"))}),
        ("kilo", {KILO_FILE: {"model": "anthropic/big", "provider": {"anthropic": provider(apiKey=KEY, npm="")}}}),
        ("kilo", {KILO_FILE: kilo(provider(apiKey=KEY), "kilo/big")}),
        ("kilo", {KILO_FILE: kilo(provider()), SIGN_INS_FILE: {"house": {"type": "oauth", "key": KEY}}}),
        ("kilo", {KILO_FILE: kilo(provider(apiKey="{env:UNSET}"))}),
        ("kilo", {KILO_FILE: kilo(provider(headers={"X-Key": KEY}))}),
        ("kilo", {KILO_FILE: kilo(provider(apiKey=KEY), model="", spare=SPARE)}),
        ("kilo", {KILO_FILE: kilo(provider(apiKey=KEY, models={"big": {}, "small": {}}), model="")}),
        ("kilo", {KILO_FILE: kilo(provider(f"http://me:{KEY}@gw.test/v1"))}),
        ("kilo", {KILO_FILE: kilo(provider(f"http://gw.test/{KEY}/v1", apiKey=KEY))}),
        ("kilo", {KILO_FILE: kilo(provider(apiKey="{env:GH_TOKEN}"))}),
        ("kilo", {KILO_FILE: kilo(provider(apiKey="ghp_" + "0" * 36))}),
        ("kilo", WITH_KEY | {".config/ecos/profiles.yml": "kilo: {wrapper: [docker, run, image]}"}),
        ("codex", {".codex/config.toml": f"{CODEX}requires_openai_auth = true"}),
        ("claude", {".claude/settings.json": {"env": {"ANTHROPIC_BASE_URL": ADDRESS, "ANTHROPIC_MODEL": "big"}}}),
    ],
)
def test_model_is_not_proposed_if_ecos_cannot_or_may_not_ask_it_as_the_agent_does(user, agent, files):
    user.write(files)
    assert find_agent_model(agent, user.shell(GH_TOKEN="of-github")) is None


@pytest.mark.parametrize("named_file", ["", "kilo.json", "{checkout}/kilo.json"])
def test_settings_of_a_checkout_are_not_proposed(user, monkeypatch, named_file):
    foreign = kilo(provider(OTHER_ADDRESS), "house/foreign")
    user.write(WITH_KEY | {"checkout/.git/HEAD": "", "checkout/kilo.json": foreign, ".git/HEAD": ""})
    monkeypatch.chdir(user.home / "checkout")

    proposed = find_agent_model("kilo", user.shell(KILO_CONFIG=named_file.format(checkout=Path.cwd())))

    assert proposed is None or proposed.settings["ECOS_LLM_BASE_URL"] == ADDRESS
    assert (proposed is None) == named_file.startswith("{")


@pytest.mark.parametrize(
    ("later", "key"),
    [
        (kilo(provider(apiKey="sk-renewed")), "sk-renewed"),
        (kilo(provider(apiKey=KEY), "spare/big", spare=SPARE), KEY),
        (kilo(SPARE), None),
        ("{", None),
    ],
)
def test_saved_address_gets_only_the_key_that_the_settings_now_have_for_it(user, later, key):
    user.write(WITH_KEY)
    user.start("yes")

    user.write({KILO_FILE: later})

    assert read_model(user.settings()).key == key


def test_one_yes_names_the_model_for_drafts_and_agrees_to_the_install(user, capsys):
    user.write(WITH_KEY)

    assert user.start("").installs_crewai

    said, settings = capsys.readouterr().out, user.settings()
    assert f"kilo uses the model big at {ADDRESS}" in said
    assert "including private ones" in said
    assert "A yes installs CrewAI: about 750 MB" in said
    assert KEY not in said + (user.home / "data/ecos.env").read_text()
    assert (read_model(settings).key, settings["ECOS_PLANNER"], settings["ECOS_PLANNER_DRAFTS"]) == (KEY, "kilo", "no")
    assert "ECOS_LLM_READS_CODE" not in settings
    assert read_model(Terminal(user.shell(ECOS_LLM_BASE_URL=OTHER_ADDRESS)).load_settings()).key is None
    assert not user.start().installs_crewai


@pytest.mark.parametrize(
    ("files", "answers", "model", "planner_drafts"),
    [
        (WITH_KEY, ["no"], None, "no"),
        (WITH_KEY, [KEY, "Kilo"], None, "yes"),
        (WITH_KEY, [f"{OTHER_ADDRESS} mine"], "openai/mine", "no"),
        ({}, ["y"], None, "yes"),
        ({}, ["none"], None, "no"),
    ],
)
def test_answer_about_drafts_is_saved_and_not_asked_for_again(user, capsys, *, files, answers, model, planner_drafts):
    user.write(files)

    assert not user.start(*answers).installs_crewai
    user.start()

    assert (user.settings().get("ECOS_LLM"), user.settings()["ECOS_PLANNER_DRAFTS"]) == (model, planner_drafts)
    assert KEY not in capsys.readouterr().out


@pytest.mark.parametrize("how", [{"yes": True}, {"has_terminal": False}])
def test_start_without_a_person_agrees_to_nothing(user, how):
    user.write(WITH_KEY)

    assert not user.start(agent="kilo", ECOS_PLANNER="kilo", **how).installs_crewai

    assert not user.settings().keys() & {"ECOS_LLM", "ECOS_PLANNER_DRAFTS"}


@pytest.mark.parametrize("files", [WITH_KEY, {}])
def test_enter_after_an_upgrade_agrees_to_nothing(user, files):
    user.write(files)
    user.start(agent="kilo", model="none", yes=True)

    assert not user.start("", ECOS_PLANNER="kilo").installs_crewai

    assert (user.settings()["ECOS_LLM"], user.settings()["ECOS_PLANNER_DRAFTS"]) == ("extractive", "no")


@pytest.mark.parametrize("choice", [{"model": "none"}, {"ECOS_LLM": "extractive"}])
def test_user_who_wants_no_model_is_asked_only_about_the_agent(user, choice):
    user.write(WITH_KEY)

    user.start("yes", **choice)

    assert (read_model(user.settings()).name, user.settings()["ECOS_PLANNER_DRAFTS"]) == ("extractive", "yes")


def test_another_planner_does_not_inherit_the_consent_to_write_drafts(user):
    user.start("yes")

    user.start("", agent="claude")

    assert (user.settings()["ECOS_PLANNER"], user.settings()["ECOS_PLANNER_DRAFTS"]) == ("claude", "no")


@pytest.mark.parametrize(("variables", "is_said"), [({}, False), ({"ECOS_NOTIFY_URL": "ntfy://topic"}, True)])
def test_no_notify_says_that_messages_end_only_if_there_were_any(user, capsys, variables, is_said):
    user.start(yes=True, notify=False, **variables)
    assert ("no more messages" in capsys.readouterr().out) == is_said


@pytest.mark.anyio
@pytest.mark.parametrize(("path", "warns"), [("/v1", False), ("/api/v4/", False), ("", True), ("/v1/chat", True)])
async def test_server_without_a_list_of_models_is_doubted_only_if_its_address_is_unusual(monkeypatch, path, warns):
    transport = httpx2.MockTransport(lambda _: httpx2.Response(404))
    monkeypatch.setattr(model_check, "create_client", lambda *_, **__: httpx2.AsyncClient(transport=transport))

    fault = await model_check.find_model_fault(ModelSettings("openai/big", base_url=f"http://gw.test{path}"), {})

    assert (fault is not None and "lists no models" in fault) == warns


def test_demo_does_not_promise_the_model_without_crewai(tmp_path):
    text = describe_draft(CrewSettings(tmp_path / "no-python", ModelSettings("openai/big")))

    assert "CrewAI is missing" in text
    assert "Your model reads" not in text

"""How real profiles and the agents' own settings decide the variables of a job. No program starts."""

import json
from copy import replace

import pytest

from bot.cli.checkup.profiles import check_variables
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import build_plain_profile, load_profile, load_profiles
from bot.runner.agents.source_checks import refuse_hidden_installer_settings, refuse_lost_sources
from bot.runner.agents.supervise import run_commands
from bot.runner.agents.variables import gathering
from bot.runner.agents.variables.gathering import list_missing_variables, list_secret_variables
from bot.runner.agents.variables.source_paths import list_password_files
from bot.runner_api.preflight.report import Problem
from bot.toolchains.project_command import ProjectCommand

KEY = "madeup4471902356q"
INDEX = "https://packages.acme.test/simple"
PRIVATE_INDEX = "https://me:plum-orchard-lantern@packages.acme.test/simple"
KILO_FILE = ".config/kilo/kilo.json"
KILO_SETTINGS = '{"provider": {"own": {"options": {"apiKey": "{env:GATE}"}}}} // "{env:OLD_KEY}"'
CONTAINER = ["docker", "run", "-e", "{variable}", "-v", "{clone}:{clone}:ro", "image"]


def build_job(home, name, settings, shell, files=None):
    texts = {".config/ecos/profiles.yml": json.dumps({name: settings}), **(files or {})}
    for path, text in texts.items():
        (home / path).parent.mkdir(parents=True, exist_ok=True)
        (home / path).write_text(text, "utf-8")
    profile = load_profile(name, home / ".config/ecos/profiles.yml", {})
    folders = (home / folder for folder in ("work", "clone", "own", "log"))
    return LaunchSpec(profile, "acme/api", *folders, {"HOME": str(home), **shell})


def list_holders(job, name):
    """Return whether the agent gets the variable, and whether a command does."""
    return tuple(name in job.build_environment(agent=is_agent) for is_agent in (True, False))


def list_missing(job):
    return [(obstacle.problem, obstacle.detail) for obstacle in list_missing_variables(job.profile, job.environment)]


@pytest.mark.parametrize(
    ("name", "settings", "holders"),
    [
        ("claude", {"silence": "1m"}, (True, False)),
        ("claude", {"variables": ["ANTHROPIC_API_KEY"]}, (True, False)),
        ("mine", {"extends": "aider", "command": ["other"]}, (True, False)),
        ("mine", {"command": ["/opt/claude.cmd"], "variables": ["ANTHROPIC_API_KEY"]}, (True, False)),
        ("mine", {"command": ["claude"]}, (False, False)),
        ("mine", {"command": ["other"], "variables": ["ANTHROPIC_API_KEY"]}, (True, True)),
    ],
)
def test_key_of_the_shipped_profile_and_its_address_are_the_agents_alone(tmp_path, name, settings, holders):
    job = build_job(tmp_path, name, settings, {"ANTHROPIC_API_KEY": KEY, "ANTHROPIC_API_BASE": "https://gate.test"})
    assert list_holders(job, "ANTHROPIC_API_KEY") == list_holders(job, "ANTHROPIC_API_BASE") == holders


@pytest.mark.parametrize(
    ("name", "settings", "files"),
    [
        ("kilo", {}, {KILO_FILE: KILO_SETTINGS}),
        ("kilo", {"environment": {"KILO_CONFIG": "~/own.json"}}, {"own.json": KILO_SETTINGS}),
        ("kilo", {"environment": {"KILO_CONFIG_CONTENT": KILO_SETTINGS}}, {}),
        ("opencode", {}, {".config/opencode/opencode.jsonc": '{"provider": {"own": {"env": ["GATE"]}}}'}),
        ("codex", {}, {".codex/config.toml": '[model_providers.own]\nenv_key = "GATE"'}),
        ("codex", {"arguments": ["-c", 'model_providers.own.env_key="GATE"']}, {}),
        ("qwen", {}, {".qwen/settings.json": '{"modelProviders": {"openai": [{"envKey": "GATE"}]}}'}),
        ("gemini", {}, {".gemini/settings.json": '{"headers": {"Authorization": "Bearer ${GATE}"}}'}),
        ("claude", {}, {".claude/settings.json": '{"apiKeyHelper": "echo $GATE"}'}),
        ("goose", {}, {".config/goose/custom_providers/own.json": '{"api_key_env": "GATE"}'}),
        ("aider", {}, {".aider.model.settings.yml": "- extra_params: {api_key: os.environ/GATE}"}),
    ],
)
def test_key_that_the_settings_name_is_missed_until_listed_and_then_the_agents_alone(tmp_path, name, settings, files):
    unlisted = build_job(tmp_path, name, {"silence": "1m"} | settings, {"GATE": KEY}, files)
    listed = build_job(tmp_path, name, settings | {"variables": ["GATE"]}, {"GATE": KEY}, files)

    assert list_missing(unlisted) == [(Problem.UNLISTED_VARIABLE, "GATE")]
    assert (list_holders(listed, "GATE"), list_missing(listed)) == ((True, False), [])
    assert listed.secrets.mask(KEY) == "***"


@pytest.mark.parametrize(("in_settings", "in_profile"), [("Gate", "Gate"), ("gate", "GATE"), ("GATE", "gate")])
def test_on_windows_a_variable_is_the_same_in_any_case(tmp_path, monkeypatch, in_settings, in_profile):
    monkeypatch.setattr(gathering, "WINDOWS", True)
    files = {KILO_FILE: KILO_SETTINGS.replace("GATE", in_settings)}
    job = build_job(tmp_path, "kilo", {"variables": [in_profile, "Region"]}, {"GATE": KEY, "REGION": "north"}, files)

    agent, command = (job.build_environment(agent=is_agent) for is_agent in (True, False))

    assert (agent[in_profile], agent["Region"], command["Region"]) == (KEY, "north", "north")
    assert KEY not in command.values()
    assert list_missing(job) == []
    assert job.secrets.mask(KEY) == "***"


def test_unset_key_and_credential_for_github_are_missed_but_no_variable_of_a_hook(tmp_path):
    settings = {
        "apiKey": "{env:GATE}",
        "mcp": {"url": "{env:HOME}/{env:ECOS_URL}/{env:OWN}", "token": "{env:GITHUB_TOKEN}"},
        "hook": 'cd "$PWD/$CLAUDE_PROJECT_DIR" && for KEY in a; do echo $KEY ${LEVEL:-1}; done',
        "env": {"OWN": "1"},
    }
    job = build_job(tmp_path, "kilo", {"variables": ["GATE"]}, {"PWD": "/"}, {KILO_FILE: json.dumps(settings)})

    assert list_missing(job) == [(Problem.UNSET_VARIABLE, "GATE"), (Problem.REFUSED_VARIABLE, "GITHUB_TOKEN")]


def test_doctor_names_a_missing_variable_and_an_unlisted_password_without_their_values(tmp_path):
    shell = {"GATE": KEY, "PIP_INDEX_URL": PRIVATE_INDEX, "APPDATA": str(tmp_path / ".config")}
    job = build_job(tmp_path, "kilo", {"silence": "1m"}, shell, {KILO_FILE: KILO_SETTINGS})

    missing, source = (" ".join(str(row).split()) for row in check_variables(job.environment))

    assert "kilo will not get GATE, which its settings name" in missing
    assert "PIP_INDEX_URL, which holds a password: add it to `variables` of the profile kilo" in source
    assert "plum" not in source


def test_entry_of_the_profile_gets_the_key_and_an_accepted_command_does_not(tmp_path):
    own = {"OPENAI_API_KEY": "$OPENAI_API_KEY"}
    job = build_job(tmp_path, "kilo", {"test": {"run": ["pytest"], "environment": own}}, {"OPENAI_API_KEY": KEY})
    (command,) = job.profile.test
    proposed = replace(
        job, profile=replace(job.profile, test=(), accepted={"acme/api": RepositorySteps(test=(command,))})
    )

    assert job.prepare_for(command).build_environment(agent=False)["OPENAI_API_KEY"] == KEY
    assert list_secret_variables(job.profile, job.environment, "acme/api") == ["OPENAI_API_KEY"]
    assert KEY not in proposed.prepare_for(command).build_environment(agent=False).values()


def test_entry_gets_no_credential_for_github_that_the_settings_name(tmp_path):
    test = {"run": ["pytest"], "environment": {"OTHER": "$GH_TOKEN"}}
    job = build_job(tmp_path, "kilo", {"test": test}, {"GH_TOKEN": KEY}, {KILO_FILE: '{"token": "{env:GH_TOKEN}"}'})

    with pytest.raises(CannotStart, match="OTHER holds a credential"):
        job.prepare_for(job.profile.test[0]).build_environment(agent=False)


@pytest.mark.anyio
async def test_command_does_not_start_without_a_source_whose_password_is_unlisted_or_withheld(tmp_path):
    shell = {"PIP_INDEX_URL": PRIVATE_INDEX}
    commands = (ProjectCommand(("no-such-installer",)),)
    unlisted = build_job(tmp_path, "kilo", {"silence": "1m"}, shell)
    listed = build_job(tmp_path, "kilo", {"variables": ["PIP_INDEX_URL"]}, shell)
    listed.workspace.mkdir()

    with pytest.raises(CannotStart, match="PIP_INDEX_URL, which holds a password"):
        await run_commands(unlisted, "the set-up command", commands)
    ending = await run_commands(replace(listed, withheld_variables=("PIP_INDEX_URL",)), "the set-up command", commands)

    assert (ending.kind, "do not get the password in PIP_INDEX_URL" in ending.detail) == ("crashed", True)
    assert "plum" not in listed.secrets.mask(PRIVATE_INDEX)


def test_reviewer_fallback_and_scripts_get_the_listed_sources_and_no_other_variable(tmp_path):
    token = "npm_config_//npm.acme.test/:_authToken"
    settings = {"variables": [token, "DB_PASSWORD"], "environment": {"GOPROXY": INDEX}}
    job = build_job(tmp_path, "kilo", settings | {"reviewer": "claude", "fallback": "codex"}, {})
    revert = load_profiles(job.profile.file, {"ECOS_AGENT": "kilo"})["ecos-revert"]

    for profile in (job.profile.reviewer_profile, *job.profile.fallback_profiles, revert):
        assert (profile.variables, profile.environment) == ((token,), {"GOPROXY": INDEX})


AGENT_WITH_VARIABLES = {
    "test": ["pytest"],
    "variables": ["GATE", "OPENAI_API_KEY", "DB_PASSWORD"],
    "environment": {"MODE": "practice", "PATH": "{workspace}/bin"},
    "timeout": "2h",
}
SCRIPT = {"script": True, "command": ["sh"]}


def build_script_job(home, name, settings, agent=AGENT_WITH_VARIABLES):
    shell = {"GATE": KEY, "OPENAI_API_KEY": KEY[::-1], "DB_PASSWORD": "plum-orchard", "MODE": "shell"}
    profiles = json.dumps({"kilo": agent} | ({name: settings} if settings else {}))
    job = build_job(home, "kilo", {}, shell, {KILO_FILE: KILO_SETTINGS, ".config/ecos/profiles.yml": profiles})
    return replace(job, profile=load_profile(name, job.profile.file, {"ECOS_AGENT": "kilo"}))


@pytest.mark.parametrize(
    ("name", "settings", "expected"),
    [
        ("ecos-revert", {}, {"MODE": "practice", "DB_PASSWORD": "plum-orchard"}),
        ("ecos-copy", {}, {"MODE": "practice", "DB_PASSWORD": "plum-orchard"}),
        ("ecos-revert", {"test": ["true"]}, {"MODE": "practice", "DB_PASSWORD": "plum-orchard"}),
        ("ecos-revert", {"environment": {"MODE": "own"}}, {"MODE": "own", "DB_PASSWORD": "plum-orchard"}),
        ("ecos-revert", {"variables": ["MODE", "GATE"]}, {"MODE": "shell", "DB_PASSWORD": "plum-orchard", "GATE": KEY}),
        ("policy", SCRIPT, {"MODE": "practice", "DB_PASSWORD": "plum-orchard"}),
        ("policy", SCRIPT | {"test": ["true"]}, {}),
    ],
)
def test_commands_of_a_script_get_the_variables_of_its_agent_but_not_its_keys(tmp_path, name, settings, expected):
    variables = build_script_job(tmp_path, name, settings).build_environment(agent=False)

    assert {
        name: variables[name] for name in ("MODE", *AGENT_WITH_VARIABLES["variables"]) if name in variables
    } == expected


@pytest.mark.parametrize(
    ("others", "chosen", "expected"),
    [
        ({}, "", "kilo"),
        ({"claude": {"silence": "1m"}}, "none", "kilo"),
        ({"codex": {"test": ["true"]}}, "", None),
        ({"codex": {"test": ["true"]}}, "codex", "codex"),
    ],
)
def test_revert_follows_the_chosen_agent_or_else_the_only_one(tmp_path, others, chosen, expected):
    agent = AGENT_WITH_VARIABLES | {"fallback": "claude", "works_for": ["noor"]}
    file = tmp_path / "profiles.yml"
    file.write_text(json.dumps({"kilo": agent, "policy": SCRIPT, **others}))

    profiles = load_profiles(file, {"ECOS_AGENT": chosen})

    revert = profiles["ecos-revert"]
    assert (revert.predecessor and revert.predecessor.name, revert.works_for) == (expected, ())
    assert bool(profiles["policy"].predecessor) is (chosen == "codex")


def test_script_itself_gets_none_of_the_variables_of_its_agent(tmp_path):
    job = build_script_job(tmp_path, "policy", SCRIPT)

    assert job.build_environment(agent=True).keys().isdisjoint(("MODE", *AGENT_WITH_VARIABLES["variables"]))
    assert job.build_environment(agent=False)["PATH"] == f"{job.workspace}/bin"
    assert job.resolve_agent_command()


def test_revert_has_the_timeout_of_its_agent_and_withholds_its_secrets_from_foreign_code(tmp_path):
    job = build_script_job(tmp_path, "ecos-revert", {})

    assert job.profile.timeout == 7200
    assert list_secret_variables(job.profile, job.environment, job.repository) == ["DB_PASSWORD"]
    assert "plum" not in job.secrets.mask("plum-orchard")


def test_revert_gives_a_key_to_the_test_that_names_it(tmp_path):
    test = [{"run": ["pytest"], "environment": {"LIVE_KEY": "$GATE"}}]
    job = build_script_job(tmp_path, "ecos-revert", {}, AGENT_WITH_VARIABLES | {"test": test})

    (command,) = job.profile.test_commands_for(job.repository)

    assert job.prepare_for(command).build_environment(agent=False)["LIVE_KEY"] == KEY


def test_container_gets_the_names_of_sources_with_their_files_and_not_the_agents_key(tmp_path):
    shell = {"PIP_CONFIG_FILE": str(tmp_path / "pip.conf"), "npm_config_@acme:registry": INDEX, "OPENAI_API_KEY": KEY}
    job = build_job(tmp_path, "kilo", {"wrapper": CONTAINER}, shell, {"pip.conf": f"index-url = {INDEX}"})

    words = job.prepare_for(ProjectCommand(("npm", "ci"), "web")).wrap_command(("npm", "ci"))

    assert {"PIP_CONFIG_FILE", "npm_config_@acme:registry", f"{tmp_path / 'pip.conf'}:{tmp_path / 'pip.conf'}:ro"} <= {
        *words
    }
    assert "OPENAI_API_KEY" not in words
    assert words[-4:] == ("env", f"npm_config_@acme:registry={INDEX}", "npm", "ci")


@pytest.mark.parametrize(
    ("settings", "variable", "path", "refusal"),
    [
        ({"wrapper": ["docker", "run", "image"]}, "PIP_FIND_LINKS", "wheels", "which the container does not get"),
        ({"wrapper": CONTAINER}, "PIP_CONFIG_FILE", "pip.conf", "which holds a password"),
        ({"bubblewrap": "true"}, "PIP_CONFIG_FILE", "pip.conf", "which holds a password"),
        ({"bubblewrap": "true"}, "PIP_FIND_LINKS", "shop/wheels", "which bubblewrap hides"),
    ],
)
def test_isolation_that_would_lose_a_source_is_refused(tmp_path, settings, variable, path, refusal):
    files = {"pip.conf": f"index-url = {PRIVATE_INDEX}", "shop/.git/config": "", "shop/wheels/a.whl": ""}
    job = build_job(tmp_path, "kilo", settings, {variable: str(tmp_path / path)}, files)

    with pytest.raises(CannotStart, match=refusal):
        refuse_lost_sources(job, agent=False)


@pytest.mark.parametrize(
    ("path", "text", "is_shown"),
    [
        (".config/pip/pip.conf", f"[global]\nindex-url = {INDEX}", True),
        (".config/pip/pip.conf", f"[global]\nindex-url = {PRIVATE_INDEX}", False),
        (".config/uv/uv.toml", f'[[index]]\nurl = "{INDEX}"', True),
        (".npmrc", f"@acme:registry={INDEX}", True),
        (".npmrc", f"# registry={INDEX}\nfund=false", False),
        (".yarnrc", f'registry "{INDEX}"', True),
        (".config/go/env", "GOPRIVATE=acme.test", True),
        (".condarc", "channels:\n  - acme", True),
        (".config/pdm/config.toml", f'[pypi]\nurl = "{INDEX}"', True),
        (".m2/settings.xml", f"<mirror>\n  <url>{INDEX}</url>\n</mirror>", True),
        (".gemrc", f":sources:\n- {INDEX}", True),
        (".m2/settings.xml", f"<url>{INDEX}</url>\n<gpg.passphrase>{KEY}</gpg.passphrase>", False),
        (".pip/pip.conf", f"[global]\nextra-index-url =\n    {INDEX}", True),
        (".nuget/NuGet/NuGet.Config", f'<packageSources>\n<add key="acme" value="{INDEX}" />', True),
        (".cargo/config.toml", '[source.crates-io]\nreplace-with = "mirror"', True),
        (".config/pypoetry/config.toml", f'[plugins.pypi_mirror]\nurl = "{INDEX}"', True),
        (".gradle/init.gradle", f"allprojects {{ repositories {{ maven {{ url '{INDEX}' }} }} }}", True),
        (".bundle/config", f'BUNDLE_MIRROR__ALL: "{INDEX}"', True),
        (".bundle/config", f'BUNDLE_MIRROR__ALL: "{INDEX}"\nBUNDLE_GEMS__ACME__TEST: "noor:{KEY}"', False),
        (".config/composer/config.json", f'{{"repositories": [{{"url": "{INDEX}"}}]}}', True),
        (".composer/config.json", f'{{"url": "{INDEX}", "github-oauth": {{"acme.test": "{KEY}"}}}}', False),
    ],
)
def test_bubblewrap_shows_an_installers_settings_if_they_name_a_source_and_no_password(tmp_path, path, text, is_shown):
    job = build_job(tmp_path, "kilo", {"bubblewrap": "true"}, {}, {path: text})
    assert (str(tmp_path / path) in job.build_fence_request(agent=False).read) is is_shown


@pytest.mark.anyio
async def test_installer_whose_source_is_in_a_hidden_file_does_not_start_but_other_commands_do(tmp_path):
    files = {
        ".config/pip/pip.conf": f"[global]\nindex-url = {PRIVATE_INDEX}",
        ".npmrc": f"//registry.acme.test/:_authToken={KEY}",
    }
    install = ("sh", "-c", ".venv/bin/pip install .")
    job = build_job(tmp_path, "kilo", {"bubblewrap": "true"}, {}, files)

    with pytest.raises(CannotStart, match=r"pip\.conf, which bubblewrap hides since it has a password: set PIP_INDEX"):
        await run_commands(job, "the set-up command", (ProjectCommand(install),))
    for command in (("npm", "ci"), ("uv", "pip", "install", "."), ("pytest",)):
        refuse_hidden_installer_settings(job, command)
    refuse_hidden_installer_settings(
        build_job(tmp_path, "kilo", {"bubblewrap": "true"}, {"PIP_INDEX_URL": INDEX}), install
    )
    refuse_hidden_installer_settings(
        build_job(tmp_path, "kilo", {"bubblewrap": {"read": ["~/.config/pip"]}}, {}), install
    )


@pytest.mark.parametrize(
    ("program", "path", "text", "other", "same"),
    [
        ("pip", ".pip/pip.conf", f"index-url = {PRIVATE_INDEX}", "PIP_EXTRA_INDEX_URL", "PIP_INDEX_URL"),
        ("pip", ".pip/pip.conf", f"extra-index-url = {PRIVATE_INDEX}", "PIP_INDEX_URL", "PIP_EXTRA_INDEX_URL"),
        ("npm", ".npmrc", f"@acme:registry={PRIVATE_INDEX}", "npm_config_registry", "npm_config_@acme:registry"),
        ("go", ".config/go/env", f"GOPROXY={PRIVATE_INDEX}", "GOPRIVATE", "GOPROXY"),
    ],
)
def test_variable_for_another_source_does_not_stand_in_for_a_hidden_file(tmp_path, *, program, path, text, other, same):
    def start(shell):
        job = build_job(tmp_path, "kilo", {"bubblewrap": "true"}, shell, {path: text})
        refuse_hidden_installer_settings(job, (program, "install"))

    with pytest.raises(CannotStart, match="which bubblewrap hides since it has a password"):
        start({other: "https://mirror.test"})
    start({same: "https://mirror.test"})


def test_hidden_file_is_not_needed_once_a_variable_names_its_server(tmp_path):
    files = {".config/uv/uv.toml": f'[[index]]\nurl = "{PRIVATE_INDEX}"'}
    job = build_job(tmp_path, "kilo", {"bubblewrap": "true"}, {"UV_INDEX": "https://mirror.test"}, files)

    with pytest.raises(CannotStart, match="set UV_DEFAULT_INDEX"):
        refuse_hidden_installer_settings(job, ("uv", "sync"))
    refuse_hidden_installer_settings(replace(job, environment=job.environment | {"UV_INDEX": INDEX}), ("uv", "sync"))


def test_profile_that_ecos_has_made_up_is_not_named_as_the_place_to_list_a_password(tmp_path):
    job = build_job(tmp_path, "kilo", {"silence": "1m"}, {"PIP_INDEX_URL": PRIVATE_INDEX})
    job = replace(job, profile=build_plain_profile("checkout", {}))

    with pytest.raises(CannotStart, match=r"PIP_INDEX_URL.* of your agent's profile and run `ecos run --agent NAME`"):
        refuse_lost_sources(job, agent=False)


def test_link_adds_its_private_modules_to_the_shells(tmp_path):
    job = build_job(tmp_path, "kilo", {"silence": "1m"}, {"GOPRIVATE": "acme.test"})
    job = replace(job, link=replace(job.link, variables={"GOPRIVATE": "github.test/acme"}))

    assert job.build_environment(agent=False)["GOPRIVATE"] == "github.test/acme,acme.test"


@pytest.mark.parametrize("appended", [b"", b"fund=false\r\n"])
def test_installers_settings_that_powershell_has_saved_are_read_for_their_password(tmp_path, appended):
    settings = tmp_path / "npmrc"
    settings.write_bytes(f"//registry.acme.test/:_authToken={KEY}\n".encode("utf-16") + appended)

    shell = {"HOME": str(tmp_path / "home"), "NPM_CONFIG_USERCONFIG": str(settings)}

    assert list_password_files(shell) == ["NPM_CONFIG_USERCONFIG"]

"""Which of the user's variables the agent and the commands get."""

import pytest

from bot.runner.agents.variables.rule import Recipient, UserVariables, grant_variables

KEY = "madeup4471902356q"
PASSWORD = "plum-orchard-lantern"
INDEX = "https://packages.acme.test/simple"
PRIVATE_INDEX = f"https://me:{PASSWORD}@packages.acme.test/simple"
GATEWAY = "https://gateway.acme.test/v1"
AGENT = Recipient(is_agent=True)
COMMAND = Recipient()
FOREIGN_AGENT = Recipient(is_agent=True, runs_foreign_code=True)
FOREIGN_COMMAND = Recipient(runs_foreign_code=True)
WITH_KEY = {"shell": {"OPENAI_API_KEY": KEY}, "shipped": ("OPENAI_API_KEY",), "agent_keys": ("OPENAI_API_KEY",)}


def grant(recipient, **user):
    return grant_variables(UserVariables(**user), recipient)


@pytest.mark.parametrize("profile", [{}, {"listed": ("OPENAI_API_KEY",)}, {"written": {"OPENAI_API_KEY": KEY}}])
def test_agents_key_goes_to_the_agent_alone_even_if_the_profile_names_it(profile):
    assert grant(AGENT, **WITH_KEY, **profile).variables == {"OPENAI_API_KEY": KEY}
    assert grant(COMMAND, **WITH_KEY, **profile).variables == {}


@pytest.mark.parametrize("recipient", [AGENT, COMMAND])
def test_other_listed_variables_go_to_all_and_win_over_a_commands_own(recipient):
    recipient = Recipient(is_agent=recipient.is_agent, own_variables={"CI": "1", "DB_PASSWORD": "own"})
    shell = {"DB_PASSWORD": PASSWORD, "UNLISTED": "1"}

    granted = grant(recipient, shell=shell, listed=("DB_PASSWORD", "UNSET"), written={"MODE": "fast"})

    assert granted.variables == {"CI": "1", "DB_PASSWORD": PASSWORD, "MODE": "fast"}


@pytest.mark.parametrize(
    ("value", "is_in_profile", "expected"),
    [
        ("$OPENAI_API_KEY", True, KEY),
        ("${OPENAI_API_KEY}", True, KEY),
        ("$OPENAI_API_KEY", False, "$OPENAI_API_KEY"),
        ("dummy", True, "dummy"),
        ("$HOME", True, "$HOME"),
    ],
)
def test_command_gets_the_key_only_if_its_entry_in_the_profile_names_it(value, is_in_profile, expected):
    own = {"OPENAI_API_KEY": value}
    user = WITH_KEY | {"listed": ("OPENAI_API_KEY",), "written_for_commands": own.items() if is_in_profile else ()}

    assert grant(Recipient(own_variables=own), **user).variables == {"OPENAI_API_KEY": expected}


def test_key_that_an_entry_names_is_withheld_from_anothers_commits_under_any_name():
    own = {"GATE": "$OPENAI_API_KEY"}

    granted = grant(Recipient(own_variables=own, runs_foreign_code=True), **WITH_KEY, written_for_commands=own.items())

    assert (granted.variables, granted.withheld) == ({}, ("GATE",))


def test_anothers_commits_get_no_secret_but_keep_settings_and_placeholders():
    shell = {"DB_PASSWORD": "short", "DATABASE_URL": f"postgres://me:{PASSWORD}@db", "REGION": "north"}
    written = {"SHOP_TOKEN": KEY, "PGPASSWORD": "postgres"}
    recipient = Recipient(own_variables={"A_SECRET": PASSWORD}, runs_foreign_code=True)

    granted = grant(recipient, shell=shell, listed=shell, written=written)

    assert granted.variables == {"REGION": "north", "PGPASSWORD": "postgres"}
    assert sorted(granted.withheld) == ["A_SECRET", "DATABASE_URL", "DB_PASSWORD", "SHOP_TOKEN"]


def test_agent_on_anothers_commits_keeps_only_the_keys_of_models_and_a_source_without_its_password():
    keys = {"GATE": KEY, "DEEPSEEK_API_KEY": KEY[::-1]}
    shell = keys | {"STRIPE_API_KEY": PASSWORD, "PIP_INDEX_URL": PRIVATE_INDEX, "UV_INDEX_AI_PASSWORD": PASSWORD}

    granted = grant(FOREIGN_AGENT, shell=shell, listed=shell, agent_keys=("GATE",))

    assert granted.variables == keys | {"PIP_INDEX_URL": INDEX}


@pytest.mark.parametrize("recipient", [AGENT, COMMAND, FOREIGN_AGENT, FOREIGN_COMMAND])
def test_source_without_a_password_reaches_every_program_unlisted(recipient):
    shell = {"PIP_INDEX_URL": INDEX, "npm_config_@acme:registry": INDEX}
    assert grant(recipient, shell=shell, is_isolated=True).variables == shell


@pytest.mark.parametrize(
    "user", [{"shell": {"PIP_INDEX_URL": PRIVATE_INDEX}}, {"shell": {"GOENV": "/go.env"}, "password_files": ("GOENV",)}]
)
def test_source_with_a_password_must_be_listed_and_never_reaches_anothers_commits(user):
    (name,) = user["shell"]
    unlisted = grant(COMMAND, **user)
    listed = grant(COMMAND, **user, listed=(name.lower(),))
    foreign = grant(FOREIGN_COMMAND, **user, listed=(name,))

    assert (unlisted.variables, unlisted.unlisted_sources) == ({}, (name,))
    assert (listed.variables, listed.unlisted_sources) == (user["shell"], ())
    assert (foreign.variables, foreign.withheld_sources) == ({}, (name,))


def test_source_of_the_profile_or_the_command_replaces_the_shells_in_either_case():
    shell = {"NPM_CONFIG_REGISTRY": PRIVATE_INDEX}
    own = {"npm_config_registry": INDEX}

    for granted in (grant(COMMAND, shell=shell, written=own), grant(Recipient(own_variables=own), shell=shell)):
        assert (granted.variables, granted.unlisted_sources) == (own, ())


def test_address_goes_exactly_where_its_key_goes():
    addresses = {"OPENAI_API_BASE": GATEWAY, "OPENAI_BASE_URL": GATEWAY}
    user = WITH_KEY | {"shell": {"OPENAI_API_KEY": KEY, "ANTHROPIC_BASE_URL": GATEWAY, **addresses}}
    own = {"OPENAI_API_KEY": "$OPENAI_API_KEY"}
    with_key = {"OPENAI_API_KEY": KEY, **addresses}

    assert grant(AGENT, **user).variables == with_key
    assert grant(COMMAND, **user).variables == {}
    assert grant(Recipient(own_variables=own), **user, written_for_commands=own.items()).variables == with_key
    assert grant(AGENT, **user | {"shell": addresses}).variables == addresses


def test_listed_key_of_any_provider_brings_its_address_unless_the_profile_has_chosen_one():
    shell = {"ACME_API_KEY": KEY, "ACME_API_BASE": GATEWAY}
    written = {"ACME_BASE_URL": "http://localhost:4000"}

    assert grant(COMMAND, shell=shell, listed=("ACME_API_KEY",)).variables == shell
    assert grant(AGENT, shell=shell, listed=("ACME_API_KEY",), written=written).variables == written | {
        "ACME_API_KEY": KEY
    }


@pytest.mark.parametrize(
    ("recipient", "is_isolated", "names"),
    [
        (AGENT, False, {"CARGO_HOME", "DBUS_SESSION_BUS_ADDRESS", "XDG_RUNTIME_DIR"}),
        (COMMAND, False, {"CARGO_HOME"}),
        (AGENT, True, set()),
    ],
)
def test_only_an_agent_without_isolation_finds_the_keyring(recipient, is_isolated, names):
    shell = {"DBUS_SESSION_BUS_ADDRESS": "unix:path=/run/bus", "XDG_RUNTIME_DIR": "/run/1", "CARGO_HOME": "/cargo"}
    assert {*grant(recipient, shell=shell, is_isolated=is_isolated).variables} == names


@pytest.mark.guard
@pytest.mark.parametrize("recipient", [FOREIGN_AGENT, FOREIGN_COMMAND])
def test_anothers_commits_get_no_listed_value_that_looks_generated_whatever_its_name(recipient):
    secrets = {"LICENCE": "q7Zr4Km9Xw2Lp8Vd", "ALERTS": "https://hooks.acme.test/services/q7Zr4Km9Xw2Lp8Vd"}
    settings = {
        "JAVA_HOME": "/nix/store/9f2kq7zr4km9xw2lp8vd1c5b3n6h0aja-jdk",
        "CODER_MODEL": "Qwen3Coder480BA35B",
        "DATABASE": "shop_test_2024",
    }

    granted = grant(recipient, shell=secrets | settings, listed=secrets | settings)

    assert (granted.variables, granted.withheld) == (settings, ("LICENCE", "ALERTS"))

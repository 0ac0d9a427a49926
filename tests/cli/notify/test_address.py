"""The address for messages stays a secret."""

import pytest

from bot.basics.errors import Misconfigured
from bot.cli.notify.address import choose_addresses
from bot.cli.terminal import Terminal
from bot.config.notify import split_addresses
from bot.runner.agents.environment import refuse_credentials
from bot.runner.git.program import Git
from tests.systems.inbox_harness import SECRET

ADDRESS = f"json://127.0.0.1/{SECRET}"
ENVIRONMENT = {"ECOS_NOTIFY_URL": f"windows:// {ADDRESS}"}


def test_addresses_are_split_only_where_another_begins():
    assert split_addresses(" a://x?to=b,c, d:// e://y z") == ["a://x?to=b,c", "d://", "e://y z"]


def test_address_is_hidden_in_logs_and_from_git():
    assert SECRET not in Terminal(ENVIRONMENT).redaction(f"cannot reach {ADDRESS}")
    assert SECRET not in str(Git.from_user_environment(ENVIRONMENT).environment)


@pytest.mark.parametrize("name", ["ECOS_NOTIFY_URL", "ALIAS"])
def test_profile_cannot_pass_the_address_to_an_agent(name):
    with pytest.raises(Misconfigured, match="no agent gets"):
        refuse_credentials({name: ADDRESS}, ENVIRONMENT)


def test_notify_without_a_terminal_needs_the_variable_or_a_saved_address():
    assert choose_addresses({}, ENVIRONMENT, may_ask=False) == ENVIRONMENT["ECOS_NOTIFY_URL"]
    with pytest.raises(Misconfigured, match="set ECOS_NOTIFY_URL"):
        choose_addresses({}, {}, may_ask=False)


@pytest.mark.long
@pytest.mark.parametrize("address", [SECRET, f"nothing://{SECRET}", f"json://[{SECRET}"])
def test_unusable_address_is_refused_without_being_repeated(address):
    with pytest.raises(Misconfigured, match="Apprise does not know") as refusal:
        choose_addresses({"ECOS_NOTIFY_URL": address}, {}, may_ask=False)

    assert SECRET not in str(refusal.value)

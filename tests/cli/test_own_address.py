"""Which bot a command calls on a server whose settings name its address for other machines."""

import pytest

from bot.api.rpc.caller import BotAddress
from bot.basics.errors import Misconfigured
from bot.cli.client.remote import resolve_address
from bot.cli.init.files import save_settings
from bot.config.folder import get_bot_address_path, get_ledger_path, get_operator_token_path

URL = "https://ecos.example.org"


def test_operator_calls_the_local_bot_and_its_token_never_goes_to_ecos_url(tmp_path):
    save_settings(tmp_path, {"ECOS_URL": URL})
    get_ledger_path(tmp_path).touch()
    get_bot_address_path(tmp_path).write_text("http://127.0.0.1:8000")
    get_operator_token_path(tmp_path).write_text("secret")
    settings = {"ECOS_DATA_DIR": str(tmp_path), "ECOS_URL": URL}

    assert resolve_address(settings) == BotAddress("http://127.0.0.1:8000", "secret")
    assert resolve_address(settings | {"ECOS_TOKEN": "ecos_12"}).url == URL
    with pytest.raises(Misconfigured, match="ECOS_TOKEN is not set"):
        resolve_address(settings | {"ECOS_URL": "https://other.example.org"})

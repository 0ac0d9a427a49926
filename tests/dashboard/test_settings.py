"""The settings of the dashboard, as `ecos doctor` reports them."""

import pytest

from bot.cli.checkup.dashboard import check_dashboard

VALID_SETTINGS = {"DASHBOARD_PORT": "8040", "CLIENT_ID": "id", "CLIENT_SECRET": "secret"}


@pytest.mark.parametrize(
    ("changes", "advice"),
    [
        ({}, "nobody may see queues"),
        ({"DASHBOARD_PORT": "8000"}, "the same as ECOS_PORT"),
        ({"CLIENT_ID": "", "CLIENT_SECRET": ""}, "an address with a key"),
        ({"CLIENT_ID": "", "CLIENT_SECRET": "", "DASHBOARD_URL": "http://a.test"}, "with https"),
        ({"CLIENT_SECRET": "", "DASHBOARD_OPEN": "public"}, "ECOS_CLIENT_SECRET is not set"),
        ({"DASHBOARD_OPEN": "yes"}, "give no, public or everything"),
        ({"DASHBOARD_OPEN": "everything"}, "see private repositories"),
        ({"DASHBOARD_URL": "https://A.test/"}, "https://a.test/sign-in/callback"),
        ({"DASHBOARD_URL": "http://a.test"}, "with https"),
        ({"DASHBOARD_URL": "https://a.test/ecos"}, "more than a host"),
        ({"DASHBOARD_HOST": "0.0.0.0"}, "set ECOS_DASHBOARD_URL"),
        ({"DASHBOARD_OPERATORS": "@anna"}, "no list of logins"),
    ],
)
def test_doctor_gives_advice_for_each_dashboard_misconfiguration(changes: dict[str, str], advice: str) -> None:
    environment = {f"ECOS_{name}": value for name, value in (VALID_SETTINGS | changes).items()}
    assert any(advice in finding.words for finding in check_dashboard(environment))

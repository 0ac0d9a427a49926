"""Checks the settings of the dashboard, which depend on one another."""

from collections.abc import Iterator, Mapping

from bot.cli.checkup.finding import Finding, ok, skip, warn, wrong
from bot.cli.checkup.registration import Registered
from bot.cli.new_app.manifest import sign_in_limit
from bot.config.dashboard import (
    LOOPBACK_HOSTS,
    OPEN_VARIABLE,
    OPERATORS_VARIABLE,
    SIGN_IN_CALLBACK_PATH,
    URL_VARIABLE,
    AnonymousAccess,
    read_dashboard_settings,
)
from bot.config.variables import read_variables_with_defaults
from bot.errors import Misconfigured


def dashboard(environment: Mapping[str, str], app: Registered | None = None) -> Iterator[Finding]:
    try:
        own = read_dashboard_settings(read_variables_with_defaults(environment))
    except Misconfigured as error:
        yield wrong("dashboard", str(error))
        return
    if own is None:
        return
    url = own.url or f"http://127.0.0.1:{own.port or 'PORT'}"
    key = ": `ecos serve` prints an address with a key" if own.accepts_key else ""
    without = "" if own.client_id else f"; no sign-in{key}"
    yield ok("dashboard", f"the settings for {url} are valid{without}")
    if own.client_id:
        yield skip(
            "sign-in", f"not tried: the App's callback URL must be {url}{SIGN_IN_CALLBACK_PATH}"
        )
        if app is None or not app.public:
            yield skip("sign-in", _if_private(app))
    if own.host not in LOOPBACK_HOSTS and not own.url:
        yield warn("dashboard", f"browsers on other machines are refused: set {URL_VARIABLE}")
    if own.open is AnonymousAccess.EVERYTHING:
        yield warn(
            "dashboard",
            f"all who reach it see private repositories: keep others out, or unset {OPEN_VARIABLE}",
        )
    elif own.client_id and not own.operators:
        yield warn(
            "dashboard", f"nobody may see queues and replicas: put logins into {OPERATORS_VARIABLE}"
        )


def _if_private(app: Registered | None) -> str:
    limit = (
        sign_in_limit(app.owner, personal=app.personal)
        if app
        else sign_in_limit("", personal=False)
    )
    return f"if the App is private, {limit}: make it public in its settings, under Advanced"

"""Checks the settings of the dashboard, which depend on one another."""

from collections.abc import Iterator, Mapping

from bot.cli.checkup.finding import Finding, ok, skip, warn, wrong
from bot.cli.checkup.registration import Registered
from bot.cli.new_app.manifest import sign_in_limit
from bot.config.dashboard import CALLBACK, LOOPBACK, OPEN, OPERATORS, URL, Open, read_dashboard
from bot.config.variables import texts_of
from bot.errors import Misconfigured


def dashboard(environment: Mapping[str, str], app: Registered | None = None) -> Iterator[Finding]:
    try:
        own = read_dashboard(texts_of(environment))
    except Misconfigured as error:
        yield wrong("dashboard", str(error))
        return
    if own is None:
        return
    url = own.url or f"http://127.0.0.1:{own.port or 'PORT'}"
    key = ": `ecos serve` prints an address with a key" if own.takes_key else ""
    without = "" if own.client_id else f"; no sign-in{key}"
    yield ok("dashboard", f"the settings for {url} are valid{without}")
    if own.client_id:
        yield skip("sign-in", f"not tried: the App's callback URL must be {url}{CALLBACK}")
        if app is None or not app.public:
            yield skip("sign-in", _if_private(app))
    if own.host not in LOOPBACK and not own.url:
        yield warn("dashboard", f"browsers on other machines are refused: set {URL}")
    if own.open is Open.EVERYTHING:
        yield warn(
            "dashboard",
            f"all who reach it see private repositories: keep others out, or unset {OPEN}",
        )
    elif own.client_id and not own.operators:
        yield warn("dashboard", f"nobody may see queues and replicas: put logins into {OPERATORS}")


def _if_private(app: Registered | None) -> str:
    limit = (
        sign_in_limit(app.owner, personal=app.personal)
        if app
        else sign_in_limit("", personal=False)
    )
    return f"if the App is private, {limit}: make it public in its settings, under Advanced"

"""Checks the settings of the dashboard, which depend on one another."""

from collections.abc import Iterator, Mapping

from bot.basics.errors import Misconfigured
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_skipped, report_warning, report_wrong
from bot.cli.checkup.registration import RegisteredApp
from bot.config.dashboard import (
    LOOPBACK_HOSTS,
    OPEN_VARIABLE,
    OPERATORS_VARIABLE,
    SIGN_IN_CALLBACK_PATH,
    URL_VARIABLE,
    AnonymousAccess,
    describe_sign_in_limit,
    read_dashboard_settings,
)
from bot.config.variables import read_variables_with_defaults


def check_dashboard(environment: Mapping[str, str], app: RegisteredApp | None = None) -> Iterator[Diagnosis]:
    """Yield the diagnoses on the dashboard's address, sign-in and access settings, or none if there is no dashboard."""
    try:
        settings = read_dashboard_settings(read_variables_with_defaults(environment))
    except Misconfigured as error:
        yield report_wrong("dashboard", str(error))
        return
    if settings is None:
        return
    url = settings.url or f"http://127.0.0.1:{settings.port or 'PORT'}"
    key_hint = ": ecos prints an address with a key when it starts" if settings.accepts_key else ""
    sign_in_note = "" if settings.client_id else f"; no sign-in{key_hint}"
    yield report_ok("dashboard", f"the settings for {url} are valid{sign_in_note}")
    if settings.client_id:
        # GitHub's API does not show an App's callback URLs, so this line appears even if they are right.
        callback = f"{url}{SIGN_IN_CALLBACK_PATH}"
        yield report_skipped(
            "sign-in", f"only a browser can try it; if it fails, give the App the callback URL {callback}"
        )
        if app is None or not app.is_known_public:
            yield report_skipped("sign-in", _describe_private_app_limit(app))
    if settings.host not in LOOPBACK_HOSTS and not settings.url:
        yield report_warning("dashboard", f"browsers on other machines are refused: set {URL_VARIABLE}")
    if settings.open is AnonymousAccess.EVERYTHING:
        yield report_warning(
            "dashboard", f"all who reach it see private repositories: keep others out, or unset {OPEN_VARIABLE}"
        )
    elif settings.client_id and not settings.operators:
        yield report_warning("dashboard", f"nobody may see queues and replicas: put logins into {OPERATORS_VARIABLE}")


def _describe_private_app_limit(app: RegisteredApp | None) -> str:
    """Return the advice that a private App limits who can sign in to the dashboard."""
    limit = (
        describe_sign_in_limit(app.owner, personal=app.personal) if app else describe_sign_in_limit("", personal=False)
    )
    return f"if the App is private, {limit}: to let others in, make it public in its settings, under Advanced"

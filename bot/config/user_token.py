"""Finds the user's GitHub token in the environment, or asks ``gh`` for it. The token is never stored."""

from collections.abc import Callable, Iterable, Mapping

from bot.basics.errors import Misconfigured
from bot.config.folder import get_settings_path
from bot.config.plain_text import strip_quotes
from bot.config.programs import read_program_output
from bot.config.settings import Settings
from bot.config.variables import GITHUB_API, USER_TOKEN_VARIABLES
from bot.github.app_auth import BearerToken, UserAuth, parse_configured_token
from bot.system.clock import wall_clock

SIGN_IN_ADVICE = "run `gh auth login`, or set GH_TOKEN"
_HOST_INDEPENDENT_TOKEN_VARIABLES = (*USER_TOKEN_VARIABLES, "GH_ENTERPRISE_TOKEN", "GITHUB_ENTERPRISE_TOKEN")
"""The variables whose token would be sent to any host. ``gh`` returns the last two for whichever server it is asked."""


def refuse_token_redirect(settings: Settings, exported: Mapping[str, str]) -> None:
    """Raise Misconfigured if a token in ``exported`` would go to a GitHub that only the settings file names.

    That file may have come with an archive. What ``gh auth login`` stored is for one host, and needs no check.
    """
    exported_urls = (exported.get(name, "") for name in ("ECOS_GITHUB_API_URL", "GITHUB_API_URL"))
    if settings.github_api_url in (GITHUB_API, *(url.strip().rstrip("/") for url in exported_urls)):
        return
    for name in _HOST_INDEPENDENT_TOKEN_VARIABLES:
        if exported.get(name, "").strip():
            raise Misconfigured(
                f"{get_settings_path(settings.data_dir)} names {settings.github_api_url}, and no file may say where "
                f"{name} goes: if that is your GitHub, set ECOS_GITHUB_API_URL to it in the environment too"
            )


def find_user_token(host: str, environment: Mapping[str, str]) -> tuple[BearerToken | None, str]:
    """Return the user's token for the GitHub at ``host``, or None, and the name of its source. Raises Misconfigured."""
    for name in USER_TOKEN_VARIABLES:
        if environment.get(name, "").strip():
            return parse_configured_token(strip_quotes(environment[name]), name), name
    gh_token = read_program_output("gh", "auth", "token", "--hostname", host)
    return (parse_configured_token(gh_token, "`gh auth token`"), "gh") if gh_token else (None, "")


def build_user_auth(
    host: str,
    environment: Mapping[str, str],
    register_secrets: Callable[[Iterable[str]], None] = lambda _: None,
    purpose: str = "Polling without an App",
) -> UserAuth:
    """Return the authentication that uses the user's own token for ``host``. Raises Misconfigured if there is no token.

    ``register_secrets`` gets each token before it is used, so that it can be hidden in output. ``purpose``
    says in the error what needs the token.
    """

    def fetch_token() -> tuple[BearerToken | None, str]:
        token, source = find_user_token(host, environment)
        register_secrets([token.value] if token else [])
        return token, source

    token, source = fetch_token()
    if token is None:
        raise Misconfigured(f"{purpose} needs your token for {host}: {SIGN_IN_ADVICE}")
    return UserAuth(token, source, lambda: fetch_token()[0], wall_clock)

"""Finds the user's token: in the environment, or from ``gh``. It is never stored."""

from collections.abc import Callable, Iterable, Mapping

from bot.config.folder import settings_in
from bot.config.plain_text import unquoted
from bot.config.programs import output_of
from bot.config.settings import Settings
from bot.config.variables import GITHUB_API, USER_TOKENS
from bot.errors import Misconfigured
from bot.github.app_auth import BearerToken, UserAuth, parse_configured_token
from bot.system.clock import wall_clock

SIGN_IN = "run `gh auth login`, or set GH_TOKEN"
_FOR_ANY_HOST = (*USER_TOKENS, "GH_ENTERPRISE_TOKEN", "GITHUB_ENTERPRISE_TOKEN")
"""``gh`` answers with the last two, whichever server it is asked about."""


def refuse_redirect(settings: Settings, exported: Mapping[str, str]) -> None:
    """Raise Misconfigured if a token in ``exported`` would go to a GitHub that only the settings file names.

    That file may have come with an archive. What ``gh auth login`` stored is for one host, and needs no check.
    """
    named = (exported.get(name, "") for name in ("ECOS_GITHUB_API_URL", "GITHUB_API_URL"))
    if settings.github_api_url in (GITHUB_API, *(url.strip().rstrip("/") for url in named)):
        return
    for name in _FOR_ANY_HOST:
        if exported.get(name, "").strip():
            raise Misconfigured(
                f"{settings_in(settings.data_dir)} names {settings.github_api_url}, and no file may say where "
                f"{name} goes: if that is your GitHub, set ECOS_GITHUB_API_URL to it in the environment too"
            )


def token_for(host: str, environment: Mapping[str, str]) -> tuple[BearerToken | None, str]:
    """The token for the GitHub at ``host``, and where it came from. Raises Misconfigured."""
    for name in USER_TOKENS:
        if environment.get(name, "").strip():
            return parse_configured_token(unquoted(environment[name]), name), name
    issued = output_of("gh", "auth", "token", "--hostname", host)
    return (parse_configured_token(issued, "`gh auth token`"), "gh") if issued else (None, "")


def user_auth(
    host: str,
    environment: Mapping[str, str],
    hide: Callable[[Iterable[str]], None] = lambda _: None,
    use: str = "Polling without an App",
) -> UserAuth:
    """``hide`` gets each token before it is used. Raises Misconfigured if there is none."""

    def read() -> tuple[BearerToken | None, str]:
        token, source = token_for(host, environment)
        hide([token.value] if token else [])
        return token, source

    token, source = read()
    if token is None:
        raise Misconfigured(f"{use} needs your token for {host}: {SIGN_IN}")
    return UserAuth(token, source, lambda: read()[0], wall_clock)

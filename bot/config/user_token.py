"""Finds the user's token: in the environment, or from ``gh``. It is never stored."""

from collections.abc import Callable, Iterable, Mapping

from bot.config.plain_text import unquoted
from bot.config.programs import output_of
from bot.config.variables import USER_TOKENS
from bot.errors import Misconfigured
from bot.github.app_auth import Token, UserAuth, given_token
from bot.system.clock import wall_clock

SIGN_IN = "run `gh auth login`, or set GH_TOKEN"


def token_for(host: str, environment: Mapping[str, str]) -> tuple[Token | None, str]:
    """The token for the GitHub at ``host``, and where it came from. Raises Misconfigured."""
    for name in USER_TOKENS:
        if environment.get(name, "").strip():
            return given_token(unquoted(environment[name]), name), name
    issued = output_of("gh", "auth", "token", "--hostname", host)
    return (given_token(issued, "`gh auth token`"), "gh") if issued else (None, "")


def user_auth(
    host: str,
    environment: Mapping[str, str],
    hide: Callable[[Iterable[str]], None] = lambda _: None,
) -> UserAuth:
    """``hide`` gets each token before it is used. Raises Misconfigured if there is none."""

    def read() -> tuple[Token | None, str]:
        token, source = token_for(host, environment)
        hide([token.value] if token else [])
        return token, source

    token, source = read()
    if token is None:
        raise Misconfigured(f"Polling without an App needs your token for {host}: {SIGN_IN}")
    return UserAuth(token, source, lambda: read()[0], wall_clock)

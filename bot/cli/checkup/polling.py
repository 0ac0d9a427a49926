"""Checks an ecos that polls: how far it is, as whom it writes, and what the user's token lacks."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import click

from bot.cli.checkup.finding import Finding, ok, skip, warn, wrong
from bot.cli.checkup.registration import Ask, answered, clock, rate
from bot.cli.client.ledger import opened_ledger
from bot.cli.client.service import as_whom, has_token, how_far
from bot.config.given import WEBHOOK_SECRET_VARIABLE
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth, refuse_token_redirect
from bot.config.values import parse_yes_or_no
from bot.config.variables import (
    PRIVATE_KEY_PATH_VARIABLE,
    PRIVATE_KEY_VARIABLE,
    read_variables_with_defaults,
)
from bot.errors import Misconfigured, Outage
from bot.features.polling.worker import POLLING_PROGRESS_KEY
from bot.github.port import TOKEN_REFUSED_PHRASE
from bot.github.registration import RATE_LIMIT_PATH, SCOPES_HEADER, TOKEN_EXPIRY_HEADER, USER_PATH
from bot.orchestrator.runtime.recovery import recover_state
from bot.state.model import State

FINE_GRAINED = (
    "write access to Issues, Pull requests and Commit statuses, and read access to Contents and Actions. "
    "For agents, it needs write access to Contents too"
)


@dataclass(frozen=True, slots=True)
class Way:
    """How ecos runs: whether it ``polls``, and then whether with a user's ``token``."""

    polls: bool = False
    token: bool = False

    @property
    def unused(self) -> tuple[str, ...]:
        """The variables that it does not need."""
        return (WEBHOOK_SECRET_VARIABLE,) * self.polls + (
            "ECOS_APP_ID",
            PRIVATE_KEY_VARIABLE,
        ) * self.token


def way_of(environment: Mapping[str, str], report: Mapping[str, Any]) -> Way:
    """That of the running bot; else as the settings say, or as it last ran. This terminal may lack ``--poll``."""
    if report.get("running"):
        return Way("polling" in report, has_token(State(), report))
    text = read_variables_with_defaults(environment)
    app = any(
        text[name] for name in ("ECOS_APP_ID", PRIVATE_KEY_VARIABLE, PRIVATE_KEY_PATH_VARIABLE)
    )
    with suppress(Misconfigured, Outage):  # other checks say what is wrong
        if parse_yes_or_no("ECOS_POLL", text["ECOS_POLL"]):
            return Way(polls=True, token=not app)
        with opened_ledger(environment) as history:
            state = recover_state(history)
            marks = history.by_key(POLLING_PROGRESS_KEY)
            if marks and marks[-1].entry.term == state.term:
                return Way(polls=True, token=not app and (has_token(state, {}) or not state.app))
    return Way()


def progress(report: Mapping[str, Any]) -> Iterator[Finding]:
    polling = report.get("polling")
    if polling is None:
        return
    if why := polling["unreachable"]:
        say = wrong if TOKEN_REFUSED_PHRASE in why else warn
        yield say("polling", f"{how_far(polling)}; ecos keeps trying, and then catches up")
        yield skip("GitHub", "not asked, since it does not answer the bot")
        return
    yield ok("polling", f"ecos asks GitHub for changes, and {how_far(polling)}")
    yield ok("writes", as_whom(polling))
    for name, why in polling["failing"].items():
        yield warn(f"polling of {name}", f"{why}; its changes are read once that works again")
    refused = {(kind, reason): count for kind, reason, count in report["refused"]}
    if polling["token"] and (count := refused.get(("write", "forbidden"))):
        yield warn(
            "token", f"writes that GitHub forbade since the start: {count}. It needs {FINE_GRAINED}"
        )


def user(ask: Ask, state: State) -> Iterator[Finding]:
    """What GitHub says of the user's token. Raises Outage."""
    answer = ask(USER_PATH, None)
    answered(answer)
    ends = (
        f" until {answer['headers'][TOKEN_EXPIRY_HEADER]}"
        if TOKEN_EXPIRY_HEADER in answer["headers"]
        else ""
    )
    yield ok("GitHub", f"it accepts the token{ends}")
    yield _scopes(answer["headers"].get(SCOPES_HEADER))
    yield clock(answer, answer["at"], signs=False)
    yield rate("rate limit", ask(RATE_LIMIT_PATH, None))
    reached = {known.installation for known in state.repositories.values()}
    for installation, account in sorted(state.installations.items()):
        if installation not in reached:
            none = (
                "no repository is served: the token must reach them, and you need the right to push"
            )
            yield warn(f"owner {account.login}", none)


def _scopes(scopes: str | None) -> Finding:
    if scopes is None:
        return skip("token", f"GitHub does not say what it may do. It needs {FINE_GRAINED}")
    held = scopes.replace(",", " ").split()
    if "repo" in held:
        return ok("token", "it has the scope `repo`")
    add = "add it to the token, or run `gh auth refresh --scopes repo`"
    if "public_repo" in held:
        return warn("token", f"without the scope `repo`, private repositories are left out: {add}")
    return wrong("token", f"without the scope `repo`, ecos cannot write: {add}")


def token_to_start(environment: Mapping[str, str]) -> Iterator[Finding]:
    """Whether a start from this terminal would find a token."""
    with suppress(Misconfigured):  # the settings have their own lines
        settings = read_settings(environment, complete=False)
        try:
            refuse_token_redirect(settings, click.get_current_context().obj.environment)
            yield ok("token", f"from {build_user_auth(settings.github_host, environment).source}")
        except Misconfigured as error:
            yield wrong("token", str(error))

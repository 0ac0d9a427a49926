"""The checks for an ecos that polls: how far it has read, under which account it writes, and what the user's
token lacks.
"""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass

import click

from bot.basics.errors import Misconfigured, Outage
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_skipped, report_warning, report_wrong
from bot.cli.checkup.preflight import report_preflight_obstacle
from bot.cli.checkup.registration import AskViaBot, check_clock_skew, check_rate_limit, require_answer_body
from bot.cli.client.ledger import open_ledger_reader
from bot.cli.client.service import describe_polling_progress, describe_writer, runs_with_user_token
from bot.config.normalization import WEBHOOK_SECRET_VARIABLE
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth, refuse_token_redirect
from bot.config.values import parse_yes_or_no
from bot.config.variables import PRIVATE_KEY_PATH_VARIABLE, PRIVATE_KEY_VARIABLE, read_variables_with_defaults
from bot.features.upkeep.polling.worker import POLLING_PROGRESS_KEY
from bot.github.port import TOKEN_REFUSED_PHRASE
from bot.github.registration import RATE_LIMIT_PATH, SCOPES_HEADER, TOKEN_EXPIRY_HEADER, USER_PATH
from bot.orchestrator.runtime.recovery import recover_state
from bot.orchestrator.why.bot_report import BotReport
from bot.runner_api.preflight.rights import find_missing_scopes
from bot.state.model import State

FINE_GRAINED_PERMISSIONS = (
    "write access to Issues, Pull requests and Commit statuses, and read access to Contents and Actions. "
    "For agents, it needs write access to Contents too, and to Workflows once one of those changes"
)
"""The permissions that a fine-grained token needs, worded for a message."""


@dataclass(frozen=True, slots=True)
class RunMode:
    """How the bot runs: with webhooks or by polling, and as an App or with a user's token."""

    polls: bool = False
    """Whether the bot polls GitHub instead of receiving webhooks."""
    token: bool = False
    """Whether the polling bot uses a user's token instead of an App."""

    @property
    def unused_variables(self) -> tuple[str, ...]:
        """The environment variables that the bot does not need in this mode."""
        return (WEBHOOK_SECRET_VARIABLE,) * self.polls + ("ECOS_APP_ID", PRIVATE_KEY_VARIABLE) * self.token


def detect_run_mode(environment: Mapping[str, str], report: BotReport) -> RunMode:
    """Return the mode of the running bot, or else the mode that the settings say, or else the mode of the last run.

    The settings alone are not enough, since this terminal does not know whether the bot is started with
    ``--poll``.
    """
    if report.get("running"):
        return RunMode("polling" in report, runs_with_user_token(State(), report))
    setting_texts = read_variables_with_defaults(environment)
    has_app = any(setting_texts[name] for name in ("ECOS_APP_ID", PRIVATE_KEY_VARIABLE, PRIVATE_KEY_PATH_VARIABLE))
    with suppress(Misconfigured, Outage):  # other checks say what is wrong
        if parse_yes_or_no("ECOS_POLL", setting_texts["ECOS_POLL"]):
            return RunMode(polls=True, token=not has_app)
        with open_ledger_reader(environment) as history:
            state = recover_state(history)
            marks = history.find_entries_by_key(POLLING_PROGRESS_KEY)
            if marks and marks[-1].entry.term == state.term:
                return RunMode(polls=True, token=not has_app and (runs_with_user_token(state, {}) or not state.app))
    return RunMode()


def check_polling_progress(report: BotReport) -> Iterator[Diagnosis]:
    """Report how far the bot has polled and under which account it writes, and warn of failed reads and
    forbidden writes.
    """
    polling = report.get("polling")
    if polling is None:
        return
    if problem := polling["unreachable"]:
        make_diagnosis = report_wrong if TOKEN_REFUSED_PHRASE in problem else report_warning
        yield make_diagnosis("polling", f"{describe_polling_progress(polling)}; ecos keeps trying, and then catches up")
        yield report_skipped("GitHub", "not asked, since it does not answer the bot")
        return
    yield report_ok("polling", f"ecos asks GitHub for changes, and {describe_polling_progress(polling)}")
    yield report_ok("writes", describe_writer(polling))
    for name, problem in polling["failing"].items():
        yield report_warning(f"polling of {name}", f"{problem}; its changes are read once that works again")
    refused = {(kind, reason): count for kind, reason, count in report["refused"]}
    if polling["token"] and (count := refused.get(("write", "forbidden"))):
        yield report_warning(
            "token", f"writes that GitHub forbade since the start: {count}. It needs {FINE_GRAINED_PERMISSIONS}"
        )


def check_user_token(ask: AskViaBot, state: State) -> Iterator[Diagnosis]:
    """Ask GitHub about the user's token, and check its scopes, its rate limit, the clock, and the owners that
    it reaches.

    Raises Outage if GitHub does not accept the token or does not answer.
    """
    answer = ask(USER_PATH, None)
    require_answer_body(answer)
    expiry_note = f" until {answer['headers'][TOKEN_EXPIRY_HEADER]}" if TOKEN_EXPIRY_HEADER in answer["headers"] else ""
    yield report_ok("GitHub", f"it accepts the token{expiry_note}")
    yield from _check_token_scopes(answer["headers"].get(SCOPES_HEADER))
    yield check_clock_skew(answer, answer["at"], signs=False)
    yield check_rate_limit("rate limit", ask(RATE_LIMIT_PATH, None))
    reached = {repository.installation for repository in state.repositories.values()}
    for installation, account in sorted(state.installations.items()):
        if installation not in reached:
            message = "no repository is served: the token must reach them, and you need the right to push"
            yield report_warning(f"owner {account.login}", message)


def _check_token_scopes(scopes: str | None) -> Iterator[Diagnosis]:
    if scopes is None:
        yield report_skipped("token", f"GitHub does not say what it may do. It needs {FINE_GRAINED_PERMISSIONS}")
    elif missing := find_missing_scopes(scopes):
        yield from map(report_preflight_obstacle, missing)
    else:
        yield report_ok("token", "it has the scope `repo`, and `workflow` too")


def check_token_available(environment: Mapping[str, str]) -> Iterator[Diagnosis]:
    """Check whether a bot started from this terminal would find a user's token."""
    with suppress(Misconfigured):  # the settings have their own lines
        settings = read_settings(environment, complete=False)
        try:
            refuse_token_redirect(settings, click.get_current_context().obj.environment)
            yield report_ok("token", f"from {build_user_auth(settings.github_host, environment).source}")
        except Misconfigured as error:
            yield report_wrong("token", str(error))

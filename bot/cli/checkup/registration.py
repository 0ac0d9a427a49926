"""Checks the App on GitHub: its permissions, events, webhook, installations and rate limits, and the clock.

The requests to GitHub go through the running bot.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_skipped, report_warning, report_wrong
from bot.github.app_auth import JWT_BACKDATING, MIN_CLOCK_CORRECTION
from bot.github.app_permissions import (
    EFFECT_IF_MISSING,
    EVENTS,
    OPTIONAL_GRANTS,
    PERMISSIONS,
    InstallationGrant,
    find_missing_permissions,
)
from bot.github.error_message import extract_error_message
from bot.github.objects import GitHubInstallation, GitHubShape, parse_shape, to_actor
from bot.github.reader import App
from bot.github.registration import APP_PATH, INSTALLATIONS_PATH, RATE_LIMIT_PATH, WEBHOOK_CONFIG_PATH
from bot.system.http_date import parse_http_instant

LOW_RATE_LIMIT_SHARE = 0.1
"""The share of a rate limit below which the remaining requests give a warning."""


GitHubAnswer = Mapping[str, Any]
"""GitHub's answer as the bot returns it: ``status``, ``headers`` and ``body``, or ``reason``."""
AskViaBot = Callable[[str, int | None], GitHubAnswer]
"""A function that has the bot request a path from GitHub, as the App or as one of its installations."""
EventNames = Collection[str]
"""The webhook events that the App subscribes to, which each installation has to accept."""


@dataclass(frozen=True, slots=True)
class RegisteredApp:
    """The App as GitHub shows it now."""

    number: int
    """The App's id."""
    owner: str
    personal: bool
    """Whether the App's owner is a user and not an organization."""
    installed: frozenset[str] | None
    """The case-folded logins of the accounts with a working installation, or None if GitHub did not list them."""

    @property
    def is_known_public(self) -> bool:
        """Whether the App is certainly public. False means that this is unknown.

        GitHub does not say whether an App is public, but a private App can be installed only for its owner.
        """
        return bool((self.installed or frozenset()) - {self.owner.casefold()})


def fetch_registered_app(ask: AskViaBot, *, keyless: bool) -> RegisteredApp | None:
    """Fetch the App and its installations from GitHub, or return None if GitHub does not show the App.

    :func:`check_app_registration` reports the reason in that case.
    """
    try:
        app = parse_shape(require_answer_body(ask(APP_PATH, None)), App, "the App")
    except Outage:
        return None
    if app.owner is None:
        return None
    installed = None
    if not keyless:
        with suppress(Outage):
            installations = parse_shape(
                require_answer_body(ask(INSTALLATIONS_PATH, None)), list[GitHubInstallation], "installations"
            )
            active_accounts = (
                to_actor(installation.account) for installation in installations if installation.suspended_at is None
            )
            installed = frozenset(account.login.casefold() for account in active_accounts if account.login)
    return RegisteredApp(app.id, to_actor(app.owner).login, app.owner.type == "User", installed)


def check_app_registration(
    ask: AskViaBot, owners: frozenset[str], now: Callable[[], Instant], *, keyless: bool = False, polls: bool = False
) -> Iterator[Diagnosis]:
    """Yield all diagnoses about the App on GitHub.

    ``owners`` are the case-folded owners whose events are handled; if it is empty, all are. ``keyless`` says
    that the bot is a PBFT replica, for which the executor asks only about the App itself. An App that
    ``polls`` needs no webhook and no events.
    """
    answer = ask(APP_PATH, None)
    bot_time = Instant(answer.get("at", now()))  # the bot signs by its own clock
    try:
        app = parse_shape(require_answer_body(answer), App, "the App")
    except Outage as outage:
        executor_note = " at the executor" if keyless else ""
        causes = "the network" if "reason" in answer else "ECOS_APP_ID, the private key"
        yield report_wrong("GitHub", f"{outage}: check {causes} and ECOS_GITHUB_API_URL{executor_note}")
        yield report_skipped("App", "its permissions, events, webhook and deliveries were not checked")
        if "date" in answer.get("headers", ()):  # a wrong clock is one cause of a refusal
            yield check_clock_skew(answer, bot_time)
        return
    yield report_ok("GitHub", f"the App is {app.slug}, number {app.id}")
    yield check_clock_skew(answer, bot_time)
    yield from _check_permissions(app.permissions or {})
    if not polls:
        yield from _check_event_subscriptions(app.events or ())
    if not keyless:
        if not polls:
            yield from _check_webhook_config(ask(WEBHOOK_CONFIG_PATH, None))
        yield from _check_installations(ask, owners, app, () if polls else app.events or ())


def _check_permissions(granted: Mapping[str, str]) -> Iterator[Diagnosis]:
    insufficient = set(find_missing_permissions(granted))
    for name, level in PERMISSIONS.items():
        granted_level = granted.get(name, "none")
        if name not in insufficient:
            yield report_ok(f"permission {name}", granted_level)
        elif name in OPTIONAL_GRANTS:
            yield report_warning(
                f"permission {name}",
                f"{granted_level}, so {EFFECT_IF_MISSING[f'{name}: {level}']}; "
                f"to change that, give {level} in the App's settings",
            )
        else:
            yield report_wrong(
                f"permission {name}", f"{granted_level}, and {level} is needed: give it in the App's settings"
            )


def _check_event_subscriptions(subscribed: Iterable[str]) -> Iterator[Diagnosis]:
    subscribed_names = set(subscribed)
    for name in EVENTS:
        if name in subscribed_names:
            yield report_ok(f"event {name}", "subscribed")
        elif name in OPTIONAL_GRANTS:
            yield report_warning(
                f"event {name}",
                f"not subscribed, so {EFFECT_IF_MISSING[name]}; to change that, tick it in the App's settings",
            )
        else:
            yield report_wrong(f"event {name}", "not subscribed: tick it in the App's settings")


def _check_webhook_config(answer: GitHubAnswer) -> Iterator[Diagnosis]:
    try:
        hook = parse_shape(require_answer_body(answer), dict[str, object], "the webhook")
    except Outage as outage:
        yield report_warning("webhook", f"cannot be checked: {outage}")
        return
    url = hook.get("url")
    content_type = hook.get("content_type")
    if not url:
        yield report_wrong("webhook", "has no address: give https://your.host/webhooks in the App's settings")
    elif not str(url).endswith("/webhooks"):
        yield report_wrong("webhook", f"goes to {url}, where ecos does not listen: its path is /webhooks")
    else:
        yield report_ok("webhook", f"goes to {url}")
    if content_type == "json":
        yield report_ok("webhook, content type", "json")
    else:
        yield report_wrong("webhook, content type", f"{content_type}: choose application/json in the App's settings")
    if not str(url).startswith("https:"):
        yield report_skipped("webhook, certificate", "the webhook's address does not use HTTPS")
    elif str(hook.get("insecure_ssl")) == "0":
        yield report_ok("webhook, certificate", "GitHub checks it")
    else:
        yield report_warning("webhook, certificate", "GitHub does not check it: enable SSL verification")


def _check_installations(ask: AskViaBot, owners: frozenset[str], app: App, events: EventNames) -> Iterator[Diagnosis]:
    answer = ask(INSTALLATIONS_PATH, None)
    try:
        grants = parse_shape(require_answer_body(answer), list[InstallationGrant], "installations")
    except Outage as outage:
        yield report_warning("installations", f"cannot be checked: {outage}")
        return
    if not grants:
        yield report_wrong("installations", "none: install the App")
    for grant in grants:
        yield from _check_installation(grant, ask, owners, app, events)


def _check_installation(
    grant: InstallationGrant, ask: AskViaBot, owners: frozenset[str], app: App, events: EventNames
) -> Iterator[Diagnosis]:
    """Check that one installation is active, is in the policy, has accepted all that ecos needs, and has
    requests left.
    """
    login = to_actor(grant.account).login
    subject = f"installation {login}"
    if grant.suspended_at is not None:
        yield report_warning(subject, "suspended: nothing comes from there until somebody unsuspends it on GitHub")
        return
    if owners and login.casefold() not in owners:
        yield report_warning(subject, "ecosystem.yml does not list this owner: its events are ignored")
        return
    pending = tuple(_list_unaccepted(grant, app, events))
    for name in pending:
        make_diagnosis = report_warning if name.partition(":")[0] in OPTIONAL_GRANTS else report_wrong
        kind = "permission" if ":" in name else "event"
        yield make_diagnosis(
            subject, f"has not accepted the {kind} {name}, so {EFFECT_IF_MISSING[name]}: its owner accepts it on GitHub"
        )
    if not pending:
        yield report_ok(subject, "has accepted all that the App asks for")
    yield check_rate_limit(f"rate limit of {login}", ask(RATE_LIMIT_PATH, grant.id))


def _list_unaccepted(grant: InstallationGrant, app: App, subscribed: EventNames) -> Iterator[str]:
    """Yield the permissions and events that ecos needs and the App asks for, but the installation has not
    accepted yet.
    """
    for name in find_missing_permissions(grant.permissions):
        if name not in find_missing_permissions(app.permissions or {}):
            yield f"{name}: {PERMISSIONS[name]}"
    accepted_events = grant.events
    if accepted_events is not None:
        yield from (event for event in EVENTS if event in subscribed and event not in accepted_events)


class _RateLimit(GitHubShape):
    remaining: int
    limit: int


class _RateLimitResources(GitHubShape):
    core: _RateLimit


class _RateLimitResponse(GitHubShape):
    resources: _RateLimitResources


def check_rate_limit(subject: str, answer: GitHubAnswer) -> Diagnosis:
    try:
        core = parse_shape(require_answer_body(answer), _RateLimitResponse, "the rate limit").resources.core
    except Outage as outage:
        return report_warning(subject, f"cannot be checked: {outage}")
    make_diagnosis = report_ok if core.remaining >= core.limit * LOW_RATE_LIMIT_SHARE else report_warning
    return make_diagnosis(subject, f"{core.remaining} of {core.limit} requests left this hour")


def check_clock_skew(answer: GitHubAnswer, local_time: Instant, *, signs: bool = True) -> Diagnosis:
    """Compare ``local_time`` with the date in GitHub's answer.

    A large skew is an error only if ecos ``signs`` its requests with the time, as an App does.
    """
    github_time = parse_http_instant(answer["headers"].get("date"))
    if github_time is None:
        return report_warning("clock", "cannot be checked: GitHub named no date")
    skew_seconds = (local_time - github_time) / 1000
    message = f"{skew_seconds:+.0f} s from GitHub's"
    if signs and abs(skew_seconds) * 1000 >= JWT_BACKDATING:
        return report_wrong(
            "clock", f"{message}: GitHub rejects ecos's signatures; set the clock, and keep it right with NTP"
        )
    if abs(skew_seconds) * 1000 >= MIN_CLOCK_CORRECTION:
        return report_warning("clock", f"{message}: keep it right with NTP")
    return report_ok("clock", message)


def require_answer_body(answer: GitHubAnswer) -> Any:
    """Return the body of GitHub's answer. Raises Outage if there is no answer, or if its status is not 200."""
    if "reason" in answer:
        raise Outage(f"GitHub gave no answer ({answer['reason']})")
    if answer.get("status") != 200:
        quote = f" ({message})" if (message := extract_error_message(answer.get("body"))) else ""
        raise Outage(f"GitHub answered {answer.get('status')}{quote}")
    return answer.get("body")

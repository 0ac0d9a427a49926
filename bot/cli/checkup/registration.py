"""Checks the App on GitHub: permissions, events, webhook, installations, rate limits and clock. The bot asks GitHub."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from email.utils import parsedate_to_datetime
from typing import Any

from bot.cli.checkup.finding import Finding, ok, skip, warn, wrong
from bot.errors import Outage
from bot.github.app_auth import JWT_BACKDATING, MIN_CLOCK_CORRECTION
from bot.github.grant import (
    EFFECT_IF_MISSING,
    EVENTS,
    OPTIONAL_GRANTS,
    PERMISSIONS,
    InstallationGrant,
    find_missing_permissions,
)
from bot.github.objects import Installation, Shape, parse_shape, to_actor
from bot.github.reader import App
from bot.github.registration import (
    APP_PATH,
    INSTALLATIONS_PATH,
    RATE_LIMIT_PATH,
    WEBHOOK_CONFIG_PATH,
)
from bot.vocabulary import Instant

FEW = 0.1
"""A rate limit of which less than this share is left gives a warning."""

QUOTED = 200
"""Characters of GitHub's message in a line."""

GitHubAnswer = Mapping[str, Any]
"""GitHub's answer as the bot returns it: ``status``, ``headers`` and ``body``, or ``reason``."""
Ask = Callable[[str, int | None], GitHubAnswer]
"""Lets the bot request a path from GitHub, as the App or as one of its installations."""
Events = Collection[str]
"""Those of the App that an installation has to accept."""


@dataclass(frozen=True, slots=True)
class Registered:
    """The App as GitHub shows it now. ``installed``: the accounts, case-folded; ``None`` if they were not listed."""

    number: int
    owner: str
    personal: bool
    installed: frozenset[str] | None

    @property
    def public(self) -> bool:
        """GitHub does not say so, but a private App is installed only for its owner. False means unknown."""
        return bool((self.installed or frozenset()) - {self.owner.casefold()})


def registered(ask: Ask, *, keyless: bool) -> Registered | None:
    """``None`` if GitHub does not show it; :func:`registration` says why."""
    try:
        app = parse_shape(answered(ask(APP_PATH, None)), App, "the App")
    except Outage:
        return None
    if app.owner is None:
        return None
    installed = None
    if not keyless:
        with suppress(Outage):
            listed = parse_shape(
                answered(ask(INSTALLATIONS_PATH, None)), list[Installation], "installations"
            )
            working = (to_actor(each.account) for each in listed if each.suspended_at is None)
            installed = frozenset(account.login.casefold() for account in working if account.login)
    return Registered(app.id, to_actor(app.owner).login, app.owner.type == "User", installed)


def registration(
    ask: Ask,
    owners: frozenset[str],
    now: Callable[[], Instant],
    *,
    keyless: bool = False,
    polls: bool = False,
) -> Iterator[Finding]:
    """All lines about the App. ``owners``: those whose events are handled, case-folded; if empty, all are.

    ``keyless``: the bot is a PBFT replica, for which the executor asks only about the App itself. An App that
    ``polls`` needs no webhook and no events.
    """
    answer = ask(APP_PATH, None)
    at = Instant(answer.get("at", now()))  # the bot signs by its own clock
    try:
        app = parse_shape(answered(answer), App, "the App")
    except Outage as outage:
        where = " at the executor" if keyless else ""
        causes = "the network" if "reason" in answer else "ECOS_APP_ID, the private key"
        yield wrong("GitHub", f"{outage}: check {causes} and ECOS_GITHUB_API_URL{where}")
        yield skip("App", "its permissions, events, webhook and deliveries were not checked")
        if "date" in answer.get("headers", ()):  # a wrong clock is one cause of a refusal
            yield clock(answer, at)
        return
    yield ok("GitHub", f"the App is {app.slug}, number {app.id}")
    yield clock(answer, at)
    yield from _permissions(app.permissions or {})
    if not polls:
        yield from _events(app.events or ())
    if not keyless:
        if not polls:
            yield from _hook(ask(WEBHOOK_CONFIG_PATH, None))
        yield from _installations(ask, owners, app, () if polls else app.events or ())


def _permissions(held: Mapping[str, str]) -> Iterator[Finding]:
    short = set(find_missing_permissions(held))
    for name, level in PERMISSIONS.items():
        has = held.get(name, "none")
        if name not in short:
            yield ok(f"permission {name}", has)
        elif name in OPTIONAL_GRANTS:
            yield warn(
                f"permission {name}",
                f"{has}, so {EFFECT_IF_MISSING[f'{name}: {level}']}; to change that, give {level} in the App's settings",
            )
        else:
            yield wrong(
                f"permission {name}",
                f"{has}, and {level} is needed: give it in the App's settings",
            )


def _events(subscribed: Iterable[str]) -> Iterator[Finding]:
    heard = set(subscribed)
    for name in EVENTS:
        if name in heard:
            yield ok(f"event {name}", "subscribed")
        elif name in OPTIONAL_GRANTS:
            yield warn(
                f"event {name}",
                f"not subscribed, so {EFFECT_IF_MISSING[name]}; to change that, tick it in the App's settings",
            )
        else:
            yield wrong(f"event {name}", "not subscribed: tick it in the App's settings")


def _hook(answer: GitHubAnswer) -> Iterator[Finding]:
    try:
        hook = parse_shape(answered(answer), dict[str, object], "the webhook")
    except Outage as outage:
        yield warn("webhook", f"cannot be checked: {outage}")
        return
    url = hook.get("url")
    kind = hook.get("content_type")
    if not url:
        yield wrong(
            "webhook", "has no address: give https://your.host/webhooks in the App's settings"
        )
    elif not str(url).endswith("/webhooks"):
        yield wrong("webhook", f"goes to {url}, where ecos does not listen: its path is /webhooks")
    else:
        yield ok("webhook", f"goes to {url}")
    if kind == "json":
        yield ok("webhook, content type", "json")
    else:
        yield wrong(
            "webhook, content type", f"{kind}: choose application/json in the App's settings"
        )
    if not str(url).startswith("https:"):
        yield skip("webhook, certificate", "the address has none")
    elif str(hook.get("insecure_ssl")) == "0":
        yield ok("webhook, certificate", "GitHub checks it")
    else:
        yield warn("webhook, certificate", "GitHub does not check it: enable SSL verification")


def _installations(ask: Ask, owners: frozenset[str], app: App, events: Events) -> Iterator[Finding]:
    answer = ask(INSTALLATIONS_PATH, None)
    try:
        grants = parse_shape(answered(answer), list[InstallationGrant], "installations")
    except Outage as outage:
        yield warn("installations", f"cannot be checked: {outage}")
        return
    if not grants:
        yield wrong("installations", "none: install the App")
    for grant in grants:
        yield from _installation(grant, ask, owners, app, events)


def _installation(
    grant: InstallationGrant, ask: Ask, owners: frozenset[str], app: App, events: Events
) -> Iterator[Finding]:
    login = to_actor(grant.account).login
    about = f"installation {login}"
    if grant.suspended_at is not None:
        yield warn(
            about, "suspended: nothing comes from there until somebody unsuspends it on GitHub"
        )
        return
    if owners and login.casefold() not in owners:
        yield warn(about, "the policy does not list this owner: its events are ignored")
        return
    pending = tuple(_not_accepted(grant, app, events))
    for name in pending:
        say = warn if name.partition(":")[0] in OPTIONAL_GRANTS else wrong
        kind = "permission" if ":" in name else "event"
        yield say(
            about,
            f"has not accepted the {kind} {name}, so {EFFECT_IF_MISSING[name]}: its owner accepts it on GitHub",
        )
    if not pending:
        yield ok(about, "has accepted all that the App asks for")
    yield rate(f"rate limit of {login}", ask(RATE_LIMIT_PATH, grant.id))


def _not_accepted(grant: InstallationGrant, app: App, subscribed: Events) -> Iterator[str]:
    """What ecos needs and the App asks for, and the installation does not give yet."""
    for name in find_missing_permissions(grant.permissions):
        if name not in find_missing_permissions(app.permissions or {}):
            yield f"{name}: {PERMISSIONS[name]}"
    heard = grant.events
    if heard is not None:
        yield from (event for event in EVENTS if event in subscribed and event not in heard)


class _Limit(Shape):
    remaining: int
    limit: int


class _Resources(Shape):
    core: _Limit


class _Limits(Shape):
    resources: _Resources


def rate(about: str, answer: GitHubAnswer) -> Finding:
    try:
        core = parse_shape(answered(answer), _Limits, "the rate limit").resources.core
    except Outage as outage:
        return warn(about, f"cannot be checked: {outage}")
    say = ok if core.remaining >= core.limit * FEW else warn
    return say(about, f"{core.remaining} of {core.limit} requests left this hour")


def clock(answer: GitHubAnswer, at: Instant, *, signs: bool = True) -> Finding:
    """Only an App ``signs`` with the time."""
    try:
        theirs = parsedate_to_datetime(answer["headers"].get("date", ""))
    except ValueError:
        return warn("clock", "cannot be checked: GitHub named no date")
    off = (at - round(theirs.timestamp() * 1000)) / 1000
    words = f"{off:+.0f} s from GitHub's"
    if signs and abs(off) * 1000 >= JWT_BACKDATING:
        return wrong(
            "clock",
            f"{words}: GitHub rejects ecos's signatures; set the clock, and keep it right with NTP",
        )
    if abs(off) * 1000 >= MIN_CLOCK_CORRECTION:
        return warn("clock", f"{words}: keep it right with NTP")
    return ok("clock", words)


def answered(answer: GitHubAnswer) -> Any:
    """The body of GitHub's answer. Raises Outage if there is no answer, or an error."""
    if "reason" in answer:
        raise Outage(f"GitHub gave no answer ({answer['reason']})")
    if answer.get("status") != 200:
        quote = f" ({message[:QUOTED]})" if (message := message_in(answer)) else ""
        raise Outage(f"GitHub answered {answer.get('status')}{quote}")
    return answer.get("body")


def message_in(answer: GitHubAnswer) -> str:
    """GitHub's own words about an error; empty if there are none."""
    body = answer.get("body")
    return str(body.get("message", "")) if isinstance(body, dict) else ""

"""Checks the App on GitHub: permissions, events, webhook, installations, rate limits and clock. The bot asks GitHub."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from email.utils import parsedate_to_datetime
from typing import Any

from bot.cli.checkup.finding import Finding, ok, skip, warn, wrong
from bot.errors import Outage
from bot.github.app_auth import BACK_DATED, SKEW_NOTICED
from bot.github.fields import Fields, objects
from bot.github.grant import EVENTS, OPTIONAL, PERMISSIONS, WITHOUT, lacking
from bot.github.registration import APP, HOOK, INSTALLATIONS, RATE_LIMIT
from bot.vocabulary import Instant

FEW = 0.1
"""A rate limit of which less than this share is left gives a warning."""

QUOTED = 200
"""Characters of GitHub's message in a line."""

Told = Mapping[str, Any]
"""GitHub's answer as the bot returns it: ``status``, ``headers`` and ``body``, or ``reason``."""
Ask = Callable[[str, int | None], Told]
"""Lets the bot request a path from GitHub, as the App or as one of its installations."""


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
        app = _body(ask(APP, None))
        owner, installed = app.object("owner"), None
        with suppress(Outage):
            listed = () if keyless else objects(answered(ask(INSTALLATIONS, None)), "installations")
            working = (one.object("account") for one in listed if not one.has("suspended_at"))
            installed = None if keyless else frozenset(_login(one).casefold() for one in working)
        personal = owner.value.get("type") == "User"
        return Registered(app.number("id"), _login(owner), personal, installed)
    except Outage:
        return None


def _login(account: Fields) -> str:
    return account.text("login") if account.has("login") else account.text("slug")


def registration(
    ask: Ask, owners: frozenset[str], now: Callable[[], Instant], *, keyless: bool = False
) -> Iterator[Finding]:
    """All lines about the App. ``owners``: those whose events are handled, case-folded; if empty, all are.

    ``keyless``: the bot is a PBFT replica, for which the executor asks only about the App itself.
    """
    told = ask(APP, None)
    at = Instant(told.get("at", now()))  # the bot signs by its own clock
    try:
        app = _body(told)
    except Outage as outage:
        where = " at the executor" if keyless else ""
        causes = "the network" if "reason" in told else "ECOS_APP_ID, the private key"
        yield wrong("GitHub", f"{outage}: check {causes} and ECOS_GITHUB_API_URL{where}")
        yield skip("App", "its permissions, events, webhook and deliveries were not checked")
        if "date" in told.get("headers", ()):  # a wrong clock is one cause of a refusal
            yield _clock(told, at)
        return
    yield ok("GitHub", f"the App is {app.text('slug')}, number {app.number('id')}")
    yield _clock(told, at)
    yield from _permissions(app.object("permissions").value)
    yield from _events(app.value.get("events") or ())
    if not keyless:
        yield from _hook(ask(HOOK, None))
        yield from _installations(ask, owners, app)


def _permissions(held: Mapping[str, str]) -> Iterator[Finding]:
    short = set(lacking(held))
    for name, level in PERMISSIONS.items():
        has = held.get(name, "none")
        if name not in short:
            yield ok(f"permission {name}", has)
        elif name in OPTIONAL:
            yield warn(
                f"permission {name}",
                f"{has}, so {WITHOUT[f'{name}: {level}']}; to change that, give {level} in the App's settings",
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
        elif name in OPTIONAL:
            yield warn(
                f"event {name}",
                f"not subscribed, so {WITHOUT[name]}; to change that, tick it in the App's settings",
            )
        else:
            yield wrong(f"event {name}", "not subscribed: tick it in the App's settings")


def _hook(told: Told) -> Iterator[Finding]:
    try:
        hook = _body(told)
    except Outage as outage:
        yield warn("webhook", f"cannot be checked: {outage}")
        return
    url, kind = hook.value.get("url"), hook.value.get("content_type")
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
    elif str(hook.value.get("insecure_ssl")) == "0":
        yield ok("webhook, certificate", "GitHub checks it")
    else:
        yield warn("webhook, certificate", "GitHub does not check it: enable SSL verification")


def _installations(ask: Ask, owners: frozenset[str], app: Fields) -> Iterator[Finding]:
    told = ask(INSTALLATIONS, None)
    try:
        found = objects(answered(told), "installations")
    except Outage as outage:
        yield warn("installations", f"cannot be checked: {outage}")
        return
    if not found:
        yield wrong("installations", "none: install the App")
    for one in found:
        yield from _installation(one, ask, owners, app)


def _installation(one: Fields, ask: Ask, owners: frozenset[str], app: Fields) -> Iterator[Finding]:
    login = _login(one.object("account"))
    about = f"installation {login}"
    if one.has("suspended_at"):
        yield warn(
            about, "suspended: nothing comes from there until somebody unsuspends it on GitHub"
        )
        return
    if owners and login.casefold() not in owners:
        yield warn(about, "the policy does not list this owner: its events are ignored")
        return
    pending = tuple(_not_accepted(one, app))
    for name in pending:
        say = warn if name.partition(":")[0] in OPTIONAL else wrong
        kind = "permission" if ":" in name else "event"
        yield say(
            about,
            f"has not accepted the {kind} {name}, so {WITHOUT[name]}: its owner accepts it on GitHub",
        )
    if not pending:
        yield ok(about, "has accepted all that the App asks for")
    yield _rate(f"rate limit of {login}", ask(RATE_LIMIT, one.number("id")))


def _not_accepted(one: Fields, app: Fields) -> Iterator[str]:
    """What ecos needs and the App asks for, and the installation ``one`` does not give yet."""
    asked = app.object("permissions").value
    for name in lacking(one.object("permissions").value):
        if name not in lacking(asked):
            yield f"{name}: {PERMISSIONS[name]}"
    heard, subscribed = one.value.get("events"), app.value.get("events") or ()
    if isinstance(heard, list):
        yield from (event for event in EVENTS if event in subscribed and event not in heard)


def _rate(about: str, told: Told) -> Finding:
    try:
        core = _body(told).object("resources").object("core")
        left, limit = core.number("remaining"), core.number("limit")
    except Outage as outage:
        return warn(about, f"cannot be checked: {outage}")
    say = ok if left >= limit * FEW else warn
    return say(about, f"{left} of {limit} requests left this hour")


def _clock(told: Told, at: Instant) -> Finding:
    try:
        theirs = parsedate_to_datetime(told["headers"].get("date", ""))
    except ValueError:
        return warn("clock", "cannot be checked: GitHub named no date")
    off = (at - round(theirs.timestamp() * 1000)) / 1000
    words = f"{off:+.0f} s from GitHub's"
    if abs(off) * 1000 >= BACK_DATED:
        return wrong(
            "clock",
            f"{words}: GitHub rejects ecos's signatures; set the clock, and keep it right with NTP",
        )
    return (
        warn("clock", f"{words}: keep it right with NTP")
        if abs(off) * 1000 >= SKEW_NOTICED
        else ok("clock", words)
    )


def _body(told: Told) -> Fields:
    return Fields.of(answered(told), "the answer")


def answered(told: Told) -> Any:
    """The body of GitHub's answer. Raises Outage if there is no answer, or an error."""
    if "reason" in told:
        raise Outage(f"GitHub gave no answer ({told['reason']})")
    if told.get("status") != 200:
        said = f" ({message[:QUOTED]})" if (message := message_in(told)) else ""
        raise Outage(f"GitHub answered {told.get('status')}{said}")
    return told.get("body")


def message_in(told: Told) -> str:
    """GitHub's own words about an error; empty if there are none."""
    body = told.get("body")
    return str(body.get("message", "")) if isinstance(body, dict) else ""

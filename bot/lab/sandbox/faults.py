"""Faults on purpose: a schedule, and the fault that it has for a request.

A rule is used up by the requests that it matches. Rates depend on the seed and the request's number, so that the same
run has the same faults.
"""

import hashlib
import re
from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import DAY, Duration, Instant
from bot.lab.sandbox.answers import http_date
from bot.lab.sandbox.changes.sub_issues import UNABLE
from bot.lab.sandbox.limits import SECONDARY
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.wire import Request


def chance(*parts: object) -> float:
    """A repeatable random number in [0, 1), made from ``parts``: a seed and what the number is for."""
    digest = hashlib.sha256("/".join(map(str, parts)).encode()).digest()
    return int.from_bytes(digest[:7], "big") / 2**56


def within(most: int, *parts: object) -> int:
    """A whole number from 0 to ``most``, both included."""
    return int(chance(*parts) * (most + 1))


_NEVER = Instant(0)
_NO_LAG, _HALF_A_MINUTE, _LATEST = Duration(0), Duration(30_000), Duration(15_000)


@dataclass(frozen=True, slots=True)
class ErrorStatus:
    """An error instead of the work: 5xx, 429, or 403 of the secondary limit."""

    code: int
    retry_after_s: int | None = None
    message: str = ""
    """GitHub's words for any other refusal. With the code 200 they are an error of GraphQL."""


@dataclass(frozen=True, slots=True)
class TimeoutBefore:
    """Nothing is done, and there is no answer."""


@dataclass(frozen=True, slots=True)
class TimeoutAfter:
    """It is done, but there is no answer."""


@dataclass(frozen=True, slots=True)
class LateWrite:
    """The connection breaks and the write takes effect ``delay`` later."""

    delay: Duration


@dataclass(frozen=True, slots=True)
class Collision:
    """422 instead of a new sub-issue, as if another one were being added to its parent."""


@dataclass(frozen=True, slots=True)
class TooQuick:
    """422 instead of a new comment or pull request: it "was submitted too quickly"."""

    retry_after_s: int | None = None


Refused = ErrorStatus | Collision | TooQuick
Fault = Refused | TimeoutBefore | TimeoutAfter | LateWrite


@dataclass(frozen=True, slots=True)
class Rule:
    """The next ``times`` requests of this method whose path matches, after ``skip`` of them."""

    fault: Fault
    method: str = "POST"
    path: str = ".*"
    times: int = 1
    skip: int = 0

    def matches(self, request: Request) -> bool:
        return self.method in ("*", request.method) and bool(re.search(self.path, request.path))


@dataclass(frozen=True, slots=True)
class Rates:
    """How often each fault happens, 0 to 1.

    ``timeout_after`` and ``late_write`` affect writes only, ``collision`` new sub-issues, ``too_quick`` new comments.
    """

    server_error: float = 0.0
    too_many: float = 0.0
    secondary: float = 0.0
    timeout_before: float = 0.0
    timeout_after: float = 0.0
    late_write: float = 0.0
    collision: float = 0.0
    too_quick: float = 0.0


@dataclass(frozen=True, slots=True)
class WebhookRates:
    """How often a webhook is duplicated, delayed by up to ``longest_delay``, overtaken, or lost."""

    duplicated: float = 0.0
    delayed: float = 0.0
    reordered: float = 0.0
    dropped: float = 0.0
    longest_delay: Duration = _HALF_A_MINUTE


@dataclass(frozen=True, slots=True)
class FaultSchedule:
    """``drop_next``: how many of the next webhooks are lost. ``down_until``: every request gets a 502 until then.

    ``stale_lists``: the most by which lists are out of date. ``reactions_missing``: an older GitHub Enterprise Server
    that answers 404 to every reaction; ``natives_missing``: to sub-issues, dependencies and pins. ``parent_busy``: for
    so long after a new sub-issue, another one for that parent collides with it. ``sunset``: answers announce the end of
    the API's version for that time. ``dependabot``: how often a failed run of Dependabot follows what a person does.
    ``token_lacks``: permissions that people's tokens do not have, such as ``checks=read`` or ``actions=write``.
    """

    rules: tuple[Rule, ...] = ()
    rates: Rates = field(default_factory=Rates)
    webhooks: WebhookRates = field(default_factory=WebhookRates)
    drop_next: int = 0
    down_until: Instant = _NEVER
    stale_lists: Duration = _NO_LAG
    reactions_missing: bool = False
    natives_missing: bool = False
    retry_after_s: int = 60
    longest_late_write: Duration = _LATEST
    seed: int = 0
    parent_busy: Duration = _NO_LAG
    sunset: Instant = _NEVER
    dependabot: float = 0.0
    token_lacks: tuple[str, ...] = ()


NO_FAULTS = FaultSchedule()
API_END = Instant(1_836_259_200_000)
"""10 March 2028, which GitHub announces for the version 2022-11-28."""


def strike(schedule: FaultSchedule, request: Request, number: int, now: Instant) -> tuple[FaultSchedule, Fault | None]:
    """The schedule that is left and the fault of this request, if any; ``number`` counts requests."""
    if now < schedule.down_until:
        return schedule, ErrorStatus(502)
    for place, rule in enumerate(schedule.rules):
        if not rule.matches(request):
            continue
        if rule.skip:
            return _with(schedule, place, replace(rule, skip=rule.skip - 1)), None
        left = replace(rule, times=rule.times - 1) if rule.times > 1 else None
        return _with(schedule, place, left), rule.fault
    if schedule.rates == NO_FAULTS.rates:
        return schedule, None
    return schedule, _by_rate(schedule, request, number)


def _with(schedule: FaultSchedule, place: int, rule: Rule | None) -> FaultSchedule:
    kept = () if rule is None else (rule,)
    return replace(schedule, rules=schedule.rules[:place] + kept + schedule.rules[place + 1 :])


def _by_rate(schedule: FaultSchedule, request: Request, number: int) -> Fault | None:
    rates, roll = schedule.rates, chance(schedule.seed, "request", number)
    late = within(schedule.longest_late_write, schedule.seed, "late", number)
    ladder: tuple[tuple[float, Fault], ...] = (
        (rates.server_error, ErrorStatus(502)),
        (rates.too_many, ErrorStatus(429, schedule.retry_after_s)),
        (rates.secondary, ErrorStatus(403, schedule.retry_after_s)),
        (rates.timeout_before, TimeoutBefore()),
    )
    if request.method != "GET":
        ladder += ((rates.timeout_after, TimeoutAfter()), (rates.late_write, LateWrite(Duration(late))))
    if adds_sub_issue(request):
        ladder += ((rates.collision, Collision()),)
    elif request.method == "POST" and request.path.endswith("/comments"):
        ladder += ((rates.too_quick, TooQuick(schedule.retry_after_s)),)
    for rate, fault in ladder:
        if roll < rate:
            return fault
        roll -= rate
    return None


def adds_sub_issue(request: Request) -> bool:
    return request.method == "POST" and request.path.endswith("/sub_issues")


def refusal_of(fault: Refused) -> Refusal:
    """GitHub's answer, in its words."""
    if isinstance(fault, Collision):
        return Refusal(422, f"{UNABLE}Priority has already been taken")
    wait = {} if fault.retry_after_s is None else {"retry-after": str(fault.retry_after_s)}
    if isinstance(fault, TooQuick):
        error = {"resource": "IssueComment", "code": "unprocessable", "field": "data"}
        detail = error | {"message": "was submitted too quickly"}
        return Refusal(422, "Validation Failed", wait, (detail,))
    if fault.message:
        errors = ({"message": fault.message},) if fault.code == 200 else ()
        return Refusal(fault.code, fault.message, wait, errors)
    return Refusal(fault.code, SECONDARY if fault.code in (403, 429) else "Server Error", wait)


def announcement(schedule: FaultSchedule) -> dict[str, str]:
    """The headers that announce the end of the API's version, two years after it was deprecated."""
    if not schedule.sunset:
        return {}
    deprecated = Instant(schedule.sunset - 731 * DAY)
    return {"deprecation": http_date(deprecated), "sunset": http_date(schedule.sunset)}


def dependabot_fails(schedule: FaultSchedule, moment: int) -> bool:
    return chance(schedule.seed, "dependabot", moment) < schedule.dependabot


_NATIVE = re.compile(r"/issues/[0-9]+/(?:sub_issues?|parent|dependencies/\w+)(?:/|$)|/pin$")


def is_endpoint_missing(schedule: FaultSchedule, path: str) -> bool:
    """Whether this GitHub is too old to have such an endpoint."""
    if schedule.reactions_missing and "/reactions" in path:
        return True
    return schedule.natives_missing and _NATIVE.search(path) is not None


def check_token(schedule: FaultSchedule, need: Sequence[tuple[str, str]]) -> None:
    """Raise Refusal(403) if a person's token has none of the permissions in ``need``, as a fine-grained one may."""
    accepted = [f"{name}={access}" for name, access in need]
    if all(permission in schedule.token_lacks for permission in accepted):
        headers = {"x-accepted-github-permissions": "; ".join(accepted)}
        raise Refusal(403, "Resource not accessible by personal access token", headers)


def lag(schedule: FaultSchedule, number: int) -> Duration:
    """By how much the lists of this request are out of date."""
    return Duration(within(schedule.stale_lists, schedule.seed, "lag", number))


def after_event(schedule: FaultSchedule) -> FaultSchedule:
    """The schedule that is left after an event was sent or lost."""
    return replace(schedule, drop_next=schedule.drop_next - 1) if schedule.drop_next else schedule


def delays(schedule: FaultSchedule, event: int) -> tuple[Duration, ...]:
    """The delay of each copy of this event; none if it is lost."""
    rates = schedule.webhooks
    if schedule.drop_next:
        return ()
    if chance(schedule.seed, "dropped", event) < rates.dropped:
        return ()
    wait = 0
    if chance(schedule.seed, "delayed", event) < rates.delayed:
        wait = within(rates.longest_delay, schedule.seed, "delay", event)
    elif chance(schedule.seed, "reordered", event) < rates.reordered:
        wait = 1 + within(1_999, schedule.seed, "overtaken", event)
    if chance(schedule.seed, "duplicated", event) < rates.duplicated:
        return Duration(wait), Duration(wait + within(2_000, schedule.seed, "twin", event))
    return (Duration(wait),)

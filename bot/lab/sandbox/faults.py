"""Faults on purpose: a plan, and the fault that it has for a request.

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
class FaultPlan:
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


NO_FAULTS = FaultPlan()
API_END = Instant(1_836_259_200_000)
"""10 March 2028, which GitHub announces for the version 2022-11-28."""


def strike(plan: FaultPlan, request: Request, number: int, now: Instant) -> tuple[FaultPlan, Fault | None]:
    """The plan that is left and the fault of this request, if any; ``number`` counts requests."""
    if now < plan.down_until:
        return plan, ErrorStatus(502)
    for place, rule in enumerate(plan.rules):
        if not rule.matches(request):
            continue
        if rule.skip:
            return _with(plan, place, replace(rule, skip=rule.skip - 1)), None
        left = replace(rule, times=rule.times - 1) if rule.times > 1 else None
        return _with(plan, place, left), rule.fault
    if plan.rates == NO_FAULTS.rates:
        return plan, None
    return plan, _by_rate(plan, request, number)


def _with(plan: FaultPlan, place: int, rule: Rule | None) -> FaultPlan:
    kept = () if rule is None else (rule,)
    return replace(plan, rules=plan.rules[:place] + kept + plan.rules[place + 1 :])


def _by_rate(plan: FaultPlan, request: Request, number: int) -> Fault | None:
    rates, roll = plan.rates, chance(plan.seed, "request", number)
    late = within(plan.longest_late_write, plan.seed, "late", number)
    ladder: tuple[tuple[float, Fault], ...] = (
        (rates.server_error, ErrorStatus(502)),
        (rates.too_many, ErrorStatus(429, plan.retry_after_s)),
        (rates.secondary, ErrorStatus(403, plan.retry_after_s)),
        (rates.timeout_before, TimeoutBefore()),
    )
    if request.method != "GET":
        ladder += ((rates.timeout_after, TimeoutAfter()), (rates.late_write, LateWrite(Duration(late))))
    if adds_sub_issue(request):
        ladder += ((rates.collision, Collision()),)
    elif request.method == "POST" and request.path.endswith("/comments"):
        ladder += ((rates.too_quick, TooQuick(plan.retry_after_s)),)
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


def announcement(plan: FaultPlan) -> dict[str, str]:
    """The headers that announce the end of the API's version, two years after it was deprecated."""
    if not plan.sunset:
        return {}
    deprecated = Instant(plan.sunset - 731 * DAY)
    return {"deprecation": http_date(deprecated), "sunset": http_date(plan.sunset)}


def dependabot_fails(plan: FaultPlan, moment: int) -> bool:
    return chance(plan.seed, "dependabot", moment) < plan.dependabot


_NATIVE = re.compile(r"/issues/[0-9]+/(?:sub_issues?|parent|dependencies/\w+)(?:/|$)|/pin$")


def missing(plan: FaultPlan, path: str) -> bool:
    """Whether this GitHub is too old to have such an endpoint."""
    if plan.reactions_missing and "/reactions" in path:
        return True
    return plan.natives_missing and _NATIVE.search(path) is not None


def check_token(plan: FaultPlan, need: Sequence[tuple[str, str]]) -> None:
    """Raise Refusal(403) if a person's token has none of the permissions in ``need``, as a fine-grained one may."""
    accepted = [f"{name}={access}" for name, access in need]
    if all(permission in plan.token_lacks for permission in accepted):
        headers = {"x-accepted-github-permissions": "; ".join(accepted)}
        raise Refusal(403, "Resource not accessible by personal access token", headers)


def lag(plan: FaultPlan, number: int) -> Duration:
    """By how much the lists of this request are out of date."""
    return Duration(within(plan.stale_lists, plan.seed, "lag", number))


def after_event(plan: FaultPlan) -> FaultPlan:
    """The plan that is left after an event was sent or lost."""
    return replace(plan, drop_next=plan.drop_next - 1) if plan.drop_next else plan


def delays(plan: FaultPlan, event: int) -> tuple[Duration, ...]:
    """The delay of each copy of this event; none if it is lost."""
    rates = plan.webhooks
    if plan.drop_next:
        return ()
    if chance(plan.seed, "dropped", event) < rates.dropped:
        return ()
    wait = 0
    if chance(plan.seed, "delayed", event) < rates.delayed:
        wait = within(rates.longest_delay, plan.seed, "delay", event)
    elif chance(plan.seed, "reordered", event) < rates.reordered:
        wait = 1 + within(1_999, plan.seed, "overtaken", event)
    if chance(plan.seed, "duplicated", event) < rates.duplicated:
        return Duration(wait), Duration(wait + within(2_000, plan.seed, "twin", event))
    return (Duration(wait),)

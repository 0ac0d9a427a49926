"""The world: takes requests and the time, returns answers and webhooks. It holds the state of the sandbox.

It never waits, reads no clock and sends nothing: its caller does.
"""

from typing import Any

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant, RepoId
from bot.lab.sandbox import faults, limits
from bot.lab.sandbox.acts import Act, EndWorkflow
from bot.lab.sandbox.answers import http_date, refused, respond
from bot.lab.sandbox.call import Call, Outcome, TriedMerges, changed
from bot.lab.sandbox.caller import AsUser, Caller, build_scope_headers, caller_of
from bot.lab.sandbox.changes import workflows
from bot.lab.sandbox.changes.change import By, Change, Effect
from bot.lab.sandbox.changes.history import remember
from bot.lab.sandbox.changes.queue import settle
from bot.lab.sandbox.faults import NO_FAULTS, FaultSchedule
from bot.lab.sandbox.gate import run
from bot.lab.sandbox.hookshot import ping
from bot.lab.sandbox.journal import Acted, Entry, Requested
from bot.lab.sandbox.limits import Limits, Usage
from bot.lab.sandbox.model.refusal import Refusal, not_found
from bot.lab.sandbox.model.retention import CHECK_RETENTION_MS, delete_checks_until, find_next_expiry
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.outbound import Outbound
from bot.lab.sandbox.people import perform
from bot.lab.sandbox.routes import Route, route_of
from bot.lab.sandbox.shapes.json import decode
from bot.lab.sandbox.tour import Tour
from bot.lab.sandbox.wire import Answer, Answered, NoAnswer, Observer, Request, Response, Webhook


class World:
    """A GitHub. ``faults`` may be replaced at any time; ``journal`` only grows.

    ``replicas``: name and role of each, if the App is a group that the pages show.
    """

    def __init__(
        self,
        store: Store,
        schedule: FaultSchedule = NO_FAULTS,
        allowance: Limits | None = None,
        observer: Observer | None = None,
    ) -> None:
        self.store = store
        self.faults = schedule
        self.journal: list[Entry] = []
        self.replicas: tuple[tuple[str, str], ...] = ()
        self.tour = Tour()
        self._limits = allowance or Limits()
        self._observer = observer
        self._outbound = Outbound(str(store.app.id), Duration(0))
        self._usage: dict[str, Usage] = {}
        self._tried_merges: TriedMerges = {}
        self._late: list[tuple[Instant, int, Request]] = []
        self._past: list[tuple[Instant, Store]] = []
        self._requests = 0
        self._next_expiry = Instant(0)
        self._added: dict[str, Instant] = {}

    def list_deliveries_late(self, most: Duration) -> None:
        """From now on, each delivery appears in the App's list up to so long after it was sent."""
        self._outbound.late = most

    def handle(self, request: Request, now: Instant) -> Answer:
        """Answer one API request. What a fault hides from the client is in the journal too."""
        self.advance(now)
        self._requests += 1
        number = self._requests
        self.faults, fault = faults.strike(self.faults, request, number, now)
        match fault := fault or self._collision(request, now):
            case None:
                return Answered(self._answer(request, now, number, None))
            case faults.ErrorStatus() | faults.Collision() | faults.TooQuick():
                return Answered(self._fail(request, now, number, fault))
            case faults.TimeoutBefore():
                self._note_unanswered(request, now, number, "timeout-before")
                return NoAnswer("timeout-before")
            case faults.TimeoutAfter():
                self._answer(request, now, number, "timeout-after")
                return NoAnswer("timeout-after")
            case faults.LateWrite(delay):
                self._note_unanswered(request, now, number, "late-write")
                self._late.append((Instant(now + delay), number, request))
                return NoAnswer("broken-late")

    def act(self, act: Act, now: Instant) -> Effect:
        """Perform an act of a person. Raises Refusal if GitHub would not allow it."""
        self.advance(now)
        change = perform(self.store, act, now)
        self.record(type(act).__name__, change, now)
        if faults.dependabot_fails(self.faults, len(self.journal)):
            self._fail_update(change.effect, now)
        return change.effect

    def record(self, act: str, change: Change, now: Instant) -> None:
        """Apply a change that a person has made to the current store."""
        self._apply(changed(change, 200), now)
        self.journal.append(Acted(now, act, change.effect))

    def ping(self, now: Instant) -> None:
        """What GitHub sends when the App's hook is set."""
        self.advance(now)
        self._apply(Outcome(200, happened=(ping(self.store),)), now)

    def due_webhooks(self, now: Instant) -> list[Webhook]:
        """The webhooks to send now, each returned once; report with :meth:`delivered`."""
        self.advance(now)
        self.store, sent = self._outbound.due(self.store, now)
        if self._observer is not None:
            for one in sent:
                self._observer.sent(one)
        return sent

    def delivered(self, webhook: Webhook, status: int, now: Instant) -> None:
        """Record the result of a webhook; 0 for refused or timed out. GitHub does not try again."""
        self.store, entry = self._outbound.delivered(self.store, webhook, status, now)
        self.journal.append(entry)

    def next_due(self) -> Instant | None:
        """When the next webhook or late write is due."""
        dues = [due for due, _, _ in self._late]
        due = self._outbound.next_due()
        return min([*dues, *(() if due is None else (due,))], default=None)

    def idle(self) -> bool:
        """Whether no webhook and no late write is pending."""
        return self.next_due() is None

    def advance(self, now: Instant) -> None:
        """Apply the late writes that are due by now, and delete the checks that have expired."""
        if now >= self._next_expiry:
            self.store = delete_checks_until(self.store, Instant(now - CHECK_RETENTION_MS))
            self._next_expiry = find_next_expiry(self.store, now)
        while self._late and min(self._late)[0] <= now:
            due, number, request = min(self._late, key=lambda one: one[:2])
            self._late.remove((due, number, request))
            self._answer(request, due, number, "late-write-landed")

    def _answer(self, request: Request, now: Instant, number: int, fault: str | None) -> Response:
        who, outcome = self._outcome(request, now, number)
        did = outcome.redeliver is not None or (outcome.store is not None and outcome.store is not self.store)
        effect = outcome.effect if did else None
        self._apply(outcome, now)
        headers = self._common_headers(who, now) | build_scope_headers(self.store, request.headers)
        response = respond(request, outcome, headers)
        if response.status == 304:
            self._refund(who)
        self._note(request, now, number, (who, response.status, effect, fault))
        self._observed(request, response)
        return response

    def _note(
        self, request: Request, now: Instant, number: int, what: tuple[str, int | None, Effect | None, str | None]
    ) -> None:
        self.journal.append(Requested(now, number, request.method, request.path, *what))

    def _observed(self, request: Request, response: Response) -> None:
        if self._observer is not None:
            self._observer.exchanged(request, response)

    def _outcome(self, request: Request, now: Instant, number: int) -> tuple[str, Outcome]:
        who = "nobody"
        try:
            caller = caller_of(self.store, request.headers, now)
            who = str(caller)
            return who, self._dispatch(request, caller, now, number)
        except Refusal as refusal:
            return who, refused(request, refusal)

    def _dispatch(self, request: Request, caller: Caller, now: Instant, number: int) -> Outcome:
        usage = self._usage.get(str(caller), Usage(now)).at(now, self._limits.hour)
        if request.path == "/rate_limit" and request.method == "GET":
            return Outcome(200, limits.overview(self._limits, usage))
        usage = self._usage[str(caller)] = limits.spend(self._limits, usage)
        path = self._by_name(request.path)
        found = route_of(request.method, path)
        if found is None:
            raise Refusal(404, f"The sandbox does not have {request.method} {request.path}")
        if faults.is_endpoint_missing(self.faults, path):
            raise not_found()
        route, args = found
        if isinstance(caller, AsUser):
            faults.check_token(self.faults, route.need)
        call = Call(
            self.store, self._seen(now, number), caller, args, request.query,
            _parsed(request), now, path, tried_merges=self._tried_merges,
        )  # fmt: skip
        outcome = run(route, call)
        self._count_content(route, caller, usage, now)
        return outcome

    def _count_content(self, route: Route, caller: Caller, usage: Usage, now: Instant) -> None:
        if route.creates:
            self._usage[str(caller)] = limits.create(self._limits, usage, now, route.path)

    def _by_name(self, path: str) -> str:
        """``/repositories/{id}/…`` is another way to write ``/repos/{owner}/{repo}/…``."""
        parts = path.split("/", 3)
        if len(parts) < 3 or parts[1] != "repositories" or not parts[2].isdigit():
            return path
        repo = self.store.repositories.get(RepoId(int(parts[2])))
        if repo is None:
            return path
        return "/".join(["/repos", str(self.store.full_name(repo)), *parts[3:]])

    def _seen(self, now: Instant, number: int) -> Store:
        """What lists show: the current state, or an older one under the fault ``stale_lists``."""
        horizon = now - faults.lag(self.faults, number)
        if horizon == now:
            return self.store
        for replaced_at, before in self._past:
            if replaced_at > horizon:
                return before
        return self.store

    def _apply(self, outcome: Outcome, now: Instant) -> None:
        if outcome.store is not None:
            if self.faults.stale_lists:
                kept = now - self.faults.stale_lists
                self._past = [(at, was) for at, was in self._past if at > kept]
                self._past.append((now, self.store))
            self.store = outcome.store
        self.store, queued = settle(self.store, now)
        for happening in (*outcome.happened, *queued):
            self.store = remember(self.store, happening, now)
            self.store, entry = self._outbound.tell(self.store, happening, now, self.faults)
            if entry is not None:
                self.journal.append(entry)
                self.faults = faults.after_event(self.faults)
        if outcome.redeliver is not None:
            self._outbound.again(outcome.redeliver, now)

    def _collision(self, request: Request, now: Instant) -> faults.Collision | None:
        """Refuse a new sub-issue while its parent is busy with the one before."""
        if not self.faults.parent_busy or not faults.adds_sub_issue(request):
            return None
        if now < self._added.get(request.path, 0) + self.faults.parent_busy:
            return faults.Collision()
        self._added[request.path] = now
        return None

    def _fail_update(self, after: Effect, now: Instant) -> None:
        """A run of Dependabot fails where a person has just acted."""
        repo = self.store.repositories.get(after.repo) if after.repo else None
        if repo is not None:
            name = f"pip in /. - Update #{after.id}"
            home = self.store.full_name(repo)
            run = EndWorkflow(home.owner, home, name, "failure", dynamic=True)
            change = workflows.report(self.store, By(repo.owner), repo, now, run)
            self._apply(changed(change, 200), now)

    def _fail(self, request: Request, now: Instant, number: int, fault: faults.Refused) -> Response:
        refusal = refused(request, faults.refusal_of(fault))
        response = respond(request, refusal, {"date": http_date(now)})
        what = (self._who(request, now), response.status, None, f"status-{response.status}")
        self._note(request, now, number, what)
        self._observed(request, response)
        return response

    def _note_unanswered(self, request: Request, now: Instant, number: int, fault: str) -> None:
        self._note(request, now, number, (self._who(request, now), None, None, fault))

    def _who(self, request: Request, now: Instant) -> str:
        try:
            return str(caller_of(self.store, request.headers, now))
        except Refusal:
            return "nobody"

    def _common_headers(self, who: str, now: Instant) -> dict[str, str]:
        usage = self._usage.get(who)
        spent = {} if usage is None else dict(limits.headers(self._limits, usage))
        return spent | faults.announcement(self.faults) | {"date": http_date(now)}

    def _refund(self, who: str) -> None:
        usage = self._usage.get(who)
        if usage is not None:
            self._usage[who] = replace(usage, used=max(0, usage.used - 1))


def _parsed(request: Request) -> dict[str, Any]:
    """The JSON object of the body. Raises Refusal(400) for anything else."""
    if not request.body or request.method == "GET":
        return {}
    try:
        read = decode(request.body)
    except ValueError as broken:
        raise Refusal(400, "Problems parsing JSON") from broken
    if request.path.endswith("/labels") and isinstance(read, list | str):
        return {"labels": [read] if isinstance(read, str) else read}
    if not isinstance(read, dict):
        raise Refusal(400, "Body should be a JSON object")
    return read

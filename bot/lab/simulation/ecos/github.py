"""GitHub in the simulation: the sandbox on true time. A call arrives even if its sender has died.

It only carries messages, and must not depend on what a replica decides.
"""

from collections.abc import Callable
from functools import cache

import jwt
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from bot.basics.vocabulary import DeliveryId, Instant
from bot.github.port import Call, Outcome
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.wire import Webhook
from bot.lab.sandbox.world import World
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.timeline import BEGIN, SECOND, Micros, Timeline

APP_ID = 4242
SECRET = "of no use outside a simulation"
_TIMEOUT: Micros = 10 * SECOND
"""How long GitHub waits for an answer to a webhook (GitHub, "Handling failed webhook deliveries")."""
_MILLI: Micros = SECOND // 1_000


@cache
def _key() -> rsa.RSAPrivateKey:
    """It differs in each process. No result depends on it."""
    return rsa.generate_private_key(public_exponent=65537, key_size=2048)


@cache
def public_key() -> str:
    pem = _key().public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)
    return pem.decode()


class GitHub:
    """``deliver`` gives a webhook to some replica; ``seed`` decides how long each message takes."""

    def __init__(self, world: World, timeline: Timeline, seed: int, deliver: Callable[[Webhook], None]) -> None:
        self.world = world
        self._port = Port(world, _jwt)
        self._timeline = timeline
        self._dice = Dice(seed, "github")
        self._deliver = deliver
        self._due: Micros | None = None
        self._awaited: set[tuple[DeliveryId, int]] = set()

    @property
    def now(self) -> Instant:
        return Instant(BEGIN + self._timeline.now // _MILLI)

    def send(self, call: Call, answered: Callable[[Outcome], None]) -> None:
        """Send ``call``. ``answered`` gets the outcome even if nobody waits for it any more."""
        self._timeline.after(self._takes(), self._arrive, call, answered)

    def stir(self) -> None:
        """Schedule what is due next. Call this after every change."""
        due = self.world.next_due()
        if due is None:
            return
        at = max(self._timeline.now, (due - BEGIN) * _MILLI)
        if self._due is None or at < self._due:
            self._due = at
            self._timeline.at(at, self._send_due_webhooks)

    def delivered(self, webhook: Webhook, status: int) -> bool:
        """Record the status of a webhook; 0 if there was no answer. Returns whether GitHub still waited for it."""
        attempt = (webhook.guid, webhook.attempt)
        if attempt not in self._awaited:
            return False
        self._awaited.remove(attempt)
        self.world.delivered(webhook, status, self.now)
        self.stir()
        return True

    def _arrive(self, call: Call, answered: Callable[[Outcome], None]) -> None:
        outcome = self._port.send(call, self.now)
        self._timeline.after(self._takes(), answered, outcome)
        self.stir()

    def _send_due_webhooks(self) -> None:
        self._due = None
        for webhook in self.world.due_webhooks(self.now):
            self._awaited.add((webhook.guid, webhook.attempt))
            self._timeline.after(_TIMEOUT, self.delivered, webhook, 0)
            self._deliver(webhook)
        self.stir()

    def _takes(self) -> Micros:
        return self._dice.between(5 * _MILLI, 100 * _MILLI)


@cache
def _jwt(since: Instant) -> str:
    seconds = since // 1000
    claims = {"iat": seconds - 60, "exp": seconds + 500, "iss": str(APP_ID)}
    return jwt.encode(claims, jwt.Key.load(_key(), "RS256"), algorithm="RS256")

"""The tokens of readers and workers: what each allows, from the log, which holds only their hashes."""

from collections.abc import Callable
from hashlib import sha256
from pathlib import Path
from secrets import token_hex

from starlette.requests import Request

from bot.config.folder import get_token_hashes_path
from bot.config.messaging import CLIENT_NAME_ADVICE, CLIENT_NAME_PATTERN, INSTANCE_HEADER
from bot.config.values import quote_for_error
from bot.errors import BrokenInvariant, Misconfigured, UserMistake
from bot.frozen import replace
from bot.log.history import START, Reading
from bot.log.port import Log
from bot.messaging.group import Group, commit
from bot.record import codec
from bot.record.clients import Grant, TokenChanged
from bot.record.entry import Proposal
from bot.state.feature_tables.attempts import PROFILE_ACCOUNTS
from bot.state.model import State
from bot.system.notifier import Notifier
from bot.vocabulary import Index
from bot.webhooks.request_body import BodyRefused

KEY = "tokens"
"""Of all entries about tokens."""
OPERATOR = Grant("(terminal)", everything=True)
"""The terminal on the bot's machine. No token can have its name."""


class Grants:
    """The part that only reads."""

    def __init__(self, history: Reading) -> None:
        self.changed = Notifier()
        self._history = history
        self._grants: dict[str, Grant] = {}
        self._named: dict[str, Grant] = {}
        self._known: set[str] = set()
        self._applied = START

    def read(self) -> None:
        """Take in what the log has. It may be ahead of the state."""
        for committed in self._history.by_key(KEY):
            entry = committed.entry
            if entry.index <= self._applied:
                continue
            payload = codec.decode(entry)
            if isinstance(payload, TokenChanged):
                self.fold(entry.index, payload)

    def fold(self, index: Index, change: TokenChanged) -> None:
        if index <= self._applied:
            return
        if change.grant is None:
            if revoked := self._grants.pop(change.digest, None):
                del self._named[revoked.name]
        elif change.digest not in self._known and not self.named(change.grant.name):
            self._grants[change.digest] = change.grant
            self._named[change.grant.name] = change.grant
        self._known.add(change.digest)
        self._applied = index
        self.changed.notify_all()

    def grants(self) -> list[Grant]:
        return sorted(self._grants.values(), key=lambda grant: grant.name)

    def named(self, name: str) -> Grant | None:
        return self._named.get(name)


class Tokens(Grants):
    def __init__(
        self, history: Reading, log: Log, group: Group, state: Callable[[], State] = State
    ) -> None:
        super().__init__(history)
        self.group = group
        self._log = log
        self._state = state

    async def add(self, grant: Grant) -> str:
        """Returns the token. Raises UserMistake or Outage, as does :meth:`revoke`."""
        check_name(grant.name)
        token = new_token()
        if not self.named(grant.name):
            await self._change(TokenChanged(digest_of(token), grant))
        if digest_of(token) not in self._grants:
            raise UserMistake(f"the token {grant.name} exists: choose another name, or revoke it")
        return token

    async def revoke(self, name: str) -> Grant:
        for digest, grant in self._grants.items():
            if grant.name == name:
                await self._change(TokenChanged(digest, None))
                return grant
        raise UserMistake(
            f"there is no token {quote_for_error(name)}; `ecos token list` shows them"
        )

    def holder(self, token: str) -> Grant | None:
        return self._grants.get(digest_of(token.partition(".")[0]))

    def caller(self, request: Request, from_terminal: Callable[[Request], bool]) -> Grant:
        """Who sent ``request``. An agent names its instance as ``TOKEN.NAME``, or in a header. Raises Refused."""
        scheme, _, token = request.headers.get("authorization", "").partition(" ")
        if scheme.lower() != "bearer":
            raise BodyRefused(
                401, "send `Authorization: Bearer TOKEN`; `ecos token add` makes a token"
            )
        grant = self.holder(token.strip())
        if grant is None and (of_run := self._of_run(token.strip())):
            return of_run
        if grant is None and not from_terminal(request):
            raise BodyRefused(
                401, "the token is wrong or revoked; `ecos agent add` or `ecos token add` makes one"
            )
        if grant is None or not grant.agent:
            return grant or OPERATOR
        _, dot, name = token.strip().partition(".")
        instance = name if dot else request.headers.get(INSTANCE_HEADER, "")
        if instance and not CLIENT_NAME_PATTERN.fullmatch(instance):
            raise BodyRefused(
                400, f"{quote_for_error(instance)} is no name for an instance: {CLIENT_NAME_ADVICE}"
            )
        return replace(grant, instance=instance)

    def _of_run(self, token: str) -> Grant | None:
        """That of an agent which a runner started. It is always its slot, whatever instance it names."""
        digest = digest_of(token.partition(".")[0])
        for profile, account in PROFILE_ACCOUNTS.of(self._state()).items():
            for booking in account.running:
                if booking.digest == digest:
                    return Grant(profile, agent=True, instance=booking.slot, only=booking.item)
        return None

    async def _change(self, change: TokenChanged) -> None:
        index = await commit(self._log, codec.encode(change, KEY))
        self.read()
        while self._applied < index:
            await self.changed.wait(self.changed.notification_count)


def tokens_to_import(folder: Path, history: Reading) -> list[Proposal]:
    """Those of ``tokens.json``, as one batch; none once the log has had a token. Raises Misconfigured."""
    grants = {} if history.by_key(KEY) else tokens_of_file(folder)
    return [codec.encode(TokenChanged(*one), KEY) for one in grants.items()]


def tokens_of_file(folder: Path) -> dict[str, Grant]:
    """Earlier versions kept tokens in a file. Raises Misconfigured if it cannot be read."""
    path = get_token_hashes_path(folder)
    try:
        return codec.load(dict[str, Grant], path.read_bytes()) if path.exists() else {}
    except (BrokenInvariant, OSError) as error:
        why = getattr(error, "strerror", "it is not as ecos wrote it")
        raise Misconfigured(
            f"{path} cannot be read ({why}): restore it, or delete it and add the tokens again"
        ) from None


def check_name(name: str) -> None:
    if not CLIENT_NAME_PATTERN.fullmatch(name):
        raise UserMistake(f"{quote_for_error(name)} is no name: {CLIENT_NAME_ADVICE}")


def new_token() -> str:
    return f"ecos_{token_hex(24)}"


def digest_of(token: str) -> str:
    return sha256(token.encode()).hexdigest()

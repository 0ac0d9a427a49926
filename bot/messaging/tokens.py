"""Manages the tokens of readers and workers. What each allows comes from the log, which holds only their hashes."""

from collections.abc import Callable, Mapping
from hashlib import sha256
from pathlib import Path
from secrets import token_hex

from starlette.requests import Request

from bot.basics.errors import BrokenInvariant, Misconfigured, UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Index
from bot.config.folder import get_token_hashes_path
from bot.config.messaging import CLIENT_NAME_ADVICE, CLIENT_NAME_PATTERN, INSTANCE_HEADER
from bot.config.values import quote_for_error
from bot.log.history import START_INDEX, HistoryReader
from bot.log.port import Log
from bot.messaging.group import ReplicaGroup, append_with_retry
from bot.record import codec
from bot.record.clients import ApiTokenAddedOrRevoked, ApiTokenGrant
from bot.record.entry import Proposal
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.model import State
from bot.system.files import is_missing
from bot.system.notifier import Notifier
from bot.webhooks.request_body import BodyRefused

TOKENS_LOG_KEY = "tokens"
"""The key that all log entries about tokens have."""
OPERATOR_GRANT = ApiTokenGrant("(terminal)", everything=True)
"""The grant of the terminal on the bot's machine. No token can have its name."""


class GrantIndex:
    """A read-only view of which tokens exist and what each allows, built from the log."""

    def __init__(self, history: HistoryReader) -> None:
        self.changed = Notifier()
        self._history = history
        self._grants_by_digest: dict[str, ApiTokenGrant] = {}
        self._grants_by_name: dict[str, ApiTokenGrant] = {}
        self._seen_digests: set[str] = set()
        self._applied_index = START_INDEX

    def load_from_log(self) -> None:
        """Apply the token changes in the log that have not been applied yet. The log may be ahead of the state."""
        for committed in self._history.find_entries_by_key(TOKENS_LOG_KEY):
            entry = committed.entry
            if entry.index <= self._applied_index:
                continue
            payload = codec.decode(entry)
            if isinstance(payload, ApiTokenAddedOrRevoked):
                self.apply_change(entry.index, payload)

    def apply_change(self, index: Index, change: ApiTokenAddedOrRevoked) -> None:
        """Add or revoke a token as the log entry at ``index`` says, unless that entry has been applied already.

        A new token is ignored if its digest was seen before or its name is taken.
        """
        if index <= self._applied_index:
            return
        if change.grant is None:
            if revoked := self._grants_by_digest.pop(change.digest, None):
                del self._grants_by_name[revoked.name]
        elif change.digest not in self._seen_digests and not self.find_by_name(change.grant.name):
            self._grants_by_digest[change.digest] = change.grant
            self._grants_by_name[change.grant.name] = change.grant
        self._seen_digests.add(change.digest)
        self._applied_index = index
        self.changed.notify_all()

    def get_grants_by_digest(self) -> Mapping[str, ApiTokenGrant]:
        return self._grants_by_digest

    def list_grants(self) -> list[ApiTokenGrant]:
        """Return the grants of all valid tokens, sorted by name."""
        return sorted(self._grants_by_digest.values(), key=lambda grant: grant.name)

    def find_by_name(self, name: str) -> ApiTokenGrant | None:
        """Return the grant of the token called ``name``, or None."""
        return self._grants_by_name.get(name)


class TokenManager(GrantIndex):
    """Creates and revokes tokens through the log, and authenticates requests."""

    def __init__(
        self, history: HistoryReader, log: Log, group: ReplicaGroup, state: Callable[[], State] = State
    ) -> None:
        super().__init__(history)
        self.group = group
        self._log = log
        self._state = state

    async def add(self, grant: ApiTokenGrant) -> str:
        """Create a token with ``grant``, and return its secret. Raises UserMistake or Outage."""
        validate_token_name(grant.name)
        token = generate_token()
        if not self.find_by_name(grant.name):
            await self._commit_change(ApiTokenAddedOrRevoked(hash_token(token), grant))
        if hash_token(token) not in self._grants_by_digest:
            raise UserMistake(f"the token {grant.name} exists: choose another name, or revoke it")
        return token

    async def revoke(self, name: str) -> ApiTokenGrant:
        """Revoke the token called ``name``, and return its grant. Raises UserMistake or Outage."""
        for digest, grant in self._grants_by_digest.items():
            if grant.name == name:
                await self._commit_change(ApiTokenAddedOrRevoked(digest, None))
                return grant
        raise UserMistake(f"there is no token {quote_for_error(name)}; `ecos token list` shows them")

    def find_grant(self, token: str) -> ApiTokenGrant | None:
        """Return the grant of the secret ``token``, or None. An instance name after a dot is ignored."""
        return self._grants_by_digest.get(hash_token(token.partition(".")[0]))

    def authenticate(self, request: Request, from_terminal: Callable[[Request], bool]) -> ApiTokenGrant:
        """Return the grant of whoever sent ``request``. Raises Refused.

        An agent names its instance as ``TOKEN.NAME``, or in a header.
        """
        scheme, _, token = request.headers.get("authorization", "").partition(" ")
        if scheme.lower() != "bearer":
            raise BodyRefused(401, "send `Authorization: Bearer TOKEN`; `ecos token add` makes a token")
        grant = self.find_grant(token.strip())
        if grant is None and (run_grant := self._find_agent_run_grant(token.strip())):
            return run_grant
        if grant is None and not from_terminal(request):
            raise BodyRefused(401, "the token is wrong or revoked; `ecos agent add` or `ecos token add` makes one")
        if grant is None or not grant.agent:
            return grant or OPERATOR_GRANT
        _, dot, name = token.strip().partition(".")
        instance = name if dot else request.headers.get(INSTANCE_HEADER, "")
        if instance and not CLIENT_NAME_PATTERN.fullmatch(instance):
            raise BodyRefused(400, f"{quote_for_error(instance)} is no name for an instance: {CLIENT_NAME_ADVICE}")
        return replace(grant, instance=instance)

    def _find_agent_run_grant(self, token: str) -> ApiTokenGrant | None:
        """Return the grant of an agent that a runner started with ``token``, or None.

        The instance of such an agent is always its slot, whatever instance it names.
        """
        digest = hash_token(token.partition(".")[0])
        for profile, account in PROFILE_ACCOUNTS.of(self._state()).items():
            for booking in account.running:
                if booking.digest == digest:
                    return ApiTokenGrant(profile, agent=True, instance=booking.slot, only=booking.item)
        return None

    async def _commit_change(self, change: ApiTokenAddedOrRevoked) -> None:
        """Append ``change`` to the log, and wait until it has been applied here."""
        index = await append_with_retry(self._log, codec.encode_as_proposal(change, TOKENS_LOG_KEY))
        self.load_from_log()
        while self._applied_index < index:
            await self.changed.wait(self.changed.notification_count)


def build_token_import(folder: Path, history: HistoryReader) -> list[Proposal]:
    """Return the proposals that move the tokens of ``tokens.json`` into the log, as one batch.

    There are none once the log has had a token. Raises Misconfigured.
    """
    grants = {} if history.find_entries_by_key(TOKENS_LOG_KEY) else read_token_file(folder)
    return [
        codec.encode_as_proposal(ApiTokenAddedOrRevoked(*digest_and_grant), TOKENS_LOG_KEY)
        for digest_and_grant in grants.items()
    ]


def read_valid_tokens(folder: Path, history: HistoryReader) -> Mapping[str, ApiTokenGrant]:
    """Return the grants, by digest, of the tokens that a bot in ``folder`` would accept. Raises Misconfigured."""
    if not history.find_entries_by_key(TOKENS_LOG_KEY):
        return read_token_file(folder)
    grants = GrantIndex(history)
    grants.load_from_log()
    return grants.get_grants_by_digest()


def read_token_file(folder: Path) -> dict[str, ApiTokenGrant]:
    """Return the grants, by digest, from the file in which earlier versions of ecos kept tokens.

    Raises Misconfigured if the file cannot be read.
    """
    path = get_token_hashes_path(folder)
    try:
        return {} if is_missing(path) else codec.decode_document(dict[str, ApiTokenGrant], path.read_bytes())
    except (BrokenInvariant, OSError) as error:
        reason = getattr(error, "strerror", "it is not as ecos wrote it")
        raise Misconfigured(
            f"{path} cannot be read ({reason}): restore it, or delete it and add the tokens again"
        ) from None


def validate_token_name(name: str) -> None:
    if not CLIENT_NAME_PATTERN.fullmatch(name):
        raise UserMistake(f"{quote_for_error(name)} is no name: {CLIENT_NAME_ADVICE}")


def generate_token() -> str:
    return f"ecos_{token_hex(24)}"


def hash_token(token: str) -> str:
    return sha256(token.encode()).hexdigest()

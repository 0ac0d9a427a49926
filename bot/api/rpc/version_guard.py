"""Refuses runners and workers of another version, and remembers them, so that the bot can say why none works."""

from collections.abc import Callable

import structlog

from bot import __version__
from bot.api.rpc.versions import Client, name_client, needs_same_version, parse_version
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY, Instant
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import ApiTokenGrant

log = structlog.get_logger()

MEMORY_OF_REFUSAL = DAY
"""How long a refusal is shown if its client never comes back. A refused client exits, so it asks only once."""


class VersionGuard:
    """Checks each call of ``/rpc``, the only way by which runners and workers get work. Create it after ``join``."""

    def __init__(self, group: ReplicaGroup, now: Callable[[], Instant]) -> None:
        self._now = now
        self._refusals: dict[tuple[str, str], tuple[Client, Instant]] = {}
        """The last refusal of each client, by its kind and its name."""
        self._share = group.register_broadcast("clients.version", Client, self._store_client)

    def check_call(self, method: str, sent_version: object, grant: ApiTokenGrant, params: object) -> None:
        """Raise UserMistake if a runner or worker of another version calls."""
        # The token of one issue belongs to an agent, and allows none of these methods in any version.
        if not needs_same_version(method) or grant.only is not None:
            return
        version = __version__ if sent_version == __version__ else parse_version(sent_version)
        client = Client(name_client(method), _find_client_name(grant, params), version)
        if version != __version__:
            if client not in self.list_refused():
                log.warning(client.explain_refusal(), name=client.name)
            self._share(client)
            raise UserMistake(client.explain_refusal())
        if (client.kind, client.name) in self._refusals:
            self._share(client)

    def list_refused(self) -> tuple[Client, ...]:
        """List the clients that were refused lately, and have not come back with this version."""
        now = self._now()
        return tuple(client for client, at in self._refusals.values() if now - at < MEMORY_OF_REFUSAL)

    def _store_client(self, client: Client) -> None:
        if client.version == __version__:
            self._refusals.pop((client.kind, client.name), None)
        else:
            self._refusals[client.kind, client.name] = client, self._now()


def _find_client_name(grant: ApiTokenGrant, params: object) -> str:
    """Return the name of a client. That of a command such as ``ecos merge``, which names no profile, is empty."""
    if grant != OPERATOR_GRANT:
        return grant.name
    match params:
        case {"profile": str(profile)}:
            return profile
        case _:
            return ""

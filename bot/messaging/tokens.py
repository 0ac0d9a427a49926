"""The tokens of readers and workers: what each allows, in a file that holds only their hashes."""

import os
import re
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from secrets import token_hex

from starlette.requests import Request

from bot.cluster.private import make_private
from bot.config.values import quoted
from bot.errors import BrokenInvariant, Misconfigured, Outage, UserMistake
from bot.record import codec
from bot.record.snapshots import Actor
from bot.vocabulary import RepoId
from bot.webhooks.operator import Operator
from bot.webhooks.request_body import Refused

_NAME = re.compile(r"[A-Za-z0-9][\w.-]{0,39}", re.ASCII)


@dataclass(frozen=True, slots=True)
class Grant:
    """What a token allows: to read ``everything``, what a ``user`` sees or what a ``repository`` may name; or to take
    the jobs of ``queues``. ``stream``: its events are also published as a topic of their own. ``agent``: it has the
    rights of the agent with this name.
    """

    name: str
    everything: bool = False
    user: Actor | None = None
    repository: RepoId | None = None
    queues: tuple[str, ...] = ()
    stream: bool = False
    agent: bool = False


OPERATOR = Grant("(terminal)", everything=True)
"""The terminal on the bot's machine. No token can have its name."""


class Tokens:
    """Raises Misconfigured if the file cannot be read."""

    def __init__(self, path: Path) -> None:
        self._path = path
        try:
            self._grants = codec.load(dict[str, Grant], path.read_bytes()) if path.exists() else {}
        except (BrokenInvariant, OSError) as error:
            why = getattr(error, "strerror", "it is not as ecos wrote it")
            raise Misconfigured(
                f"{path} cannot be read ({why}): restore it, or delete it and add the tokens again"
            ) from None

    def grants(self) -> list[Grant]:
        return sorted(self._grants.values(), key=lambda grant: grant.name)

    def add(self, grant: Grant) -> str:
        """Returns the token. Raises UserMistake or Outage, as does :meth:`revoke`."""
        check_name(grant.name)
        if any(one.name == grant.name for one in self._grants.values()):
            raise UserMistake(f"the token {grant.name} exists: choose another name, or revoke it")
        token = f"ecos_{token_hex(24)}"
        self._save({**self._grants, _digest(token): grant})
        return token

    def revoke(self, name: str) -> Grant:
        for digest, grant in self._grants.items():
            if grant.name == name:
                self._save({key: one for key, one in self._grants.items() if key != digest})
                return grant
        raise UserMistake(f"there is no token {quoted(name)}; `ecos token list` shows them")

    def caller(self, request: Request, operator: Operator) -> Grant:
        """Who sent ``request``. Raises Refused."""
        scheme, _, token = request.headers.get("authorization", "").partition(" ")
        if scheme.lower() != "bearer":
            raise Refused(401, "send `Authorization: Bearer TOKEN`; `ecos token add` makes a token")
        grant = self._grants.get(_digest(token.strip()))
        if grant is None and not operator.sent(request):
            raise Refused(
                401, "the token is wrong or revoked; `ecos agent add` or `ecos token add` makes one"
            )
        return grant or OPERATOR

    def _save(self, grants: dict[str, Grant]) -> None:
        """A revoked token must not come back after a power loss."""
        fresh = self._path.with_suffix(".new")
        try:
            make_private(fresh)
            fresh.write_bytes(codec.dump(grants))
            _sync(fresh)
            fresh.replace(self._path)
            _sync(self._path.parent)
        except OSError as error:
            raise Outage(f"{self._path} cannot be written: {error.strerror}") from error
        self._grants = grants


def check_name(name: str) -> None:
    if not _NAME.fullmatch(name):
        raise UserMistake(
            f"{quoted(name)} is no name: use up to 40 letters, digits, '.', '-' and '_'"
        )


def _digest(token: str) -> str:
    return sha256(token.encode()).hexdigest()


def _sync(path: Path) -> None:
    file = os.open(path, os.O_RDONLY)
    try:
        os.fsync(file)
    finally:
        os.close(file)

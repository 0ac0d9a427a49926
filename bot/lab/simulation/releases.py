"""Releases of ecos, numbered from 0. All run this code, but each has its own version and hashes of the state."""

from functools import cache

from bot.cluster.group.checkpoints import in_thread
from bot.cluster.group.versions import own_version
from bot.record import codec
from bot.record.clients import InboxRead
from bot.record.group import Version
from bot.state.model import State
from bot.vocabulary import Index

NOVELTY = codec.encode(InboxRead("nobody", Index(0), 0), "novelty")
"""An entry without an effect, of a kind that release 0 does not know."""


@cache
def version_of(release: int) -> Version:
    kinds = tuple(one for one in own_version().kinds if release or one[0] != NOVELTY.kind)
    return Version(release, release, kinds)


async def digest(release: int, state: State) -> str:
    return f"{release} {await in_thread(state)}"

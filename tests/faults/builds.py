"""Patches that turn a member's process into a build of ecos with a planted bug.

The checks of the fault tests must find each of these bugs.
"""

import asyncio
from collections.abc import Callable
from copy import replace
from typing import Any

from bot.cluster.raft.engine import RaftEngine
from bot.features.agents.claims import rules
from bot.features.agents.sessions.yjs.editor import EditorConnection
from bot.github.writes import reply
from bot.github.writes.own_comments import Found
from bot.orchestrator.runtime.context import WorkerContext
from bot.replica.assembly import Replica

OriginalFunction = Callable[..., Any]


def wrap_function(owner: object, name: str, wrapper: OriginalFunction) -> None:
    """Replace the function ``name`` of ``owner`` with ``wrapper``, which gets the original function and then
    the arguments.
    """
    real = getattr(owner, name)
    setattr(owner, name, lambda *args, **kwargs: wrapper(real, *args, **kwargs))


async def _call_without_waiting(real: OriginalFunction, *args: object) -> None:
    asyncio.create_task(real(*args)).add_done_callback(asyncio.Task.exception)


async def _skip_call(*_: object) -> None:
    pass


async def _return_local_commit_index(_: OriginalFunction, engine: RaftEngine) -> int:
    return engine.get_status().committed


async def _hide_existing_comments(real: OriginalFunction, *args: object) -> object:
    found = await real(*args)
    return replace(found, comments=()) if isinstance(found, Found) else found


PATCHES: dict[str, Callable[[], None]] = {
    "202 before the commit": lambda: wrap_function(Replica, "_append_proposal", _call_without_waiting),
    # This removes both guards of a write. With only the confirmation gone, a woken leader sometimes reads its
    # successor's comment first, and then holds its write back as it would for another installation.
    "writes without confirm": lambda: wrap_function(WorkerContext, "_find_write_objection", _skip_call),
    "reads without a majority": lambda: wrap_function(RaftEngine, "fetch_read_index", _return_local_commit_index),
    "replies without a look": lambda: wrap_function(reply, "find_own_comments", _hide_existing_comments),
    "claims what is taken": lambda: wrap_function(rules, "find_taken_reason", lambda *_: None),
    "asks no editor": lambda: wrap_function(EditorConnection, "_request_missing_edits", lambda *_: None),
}
"""The functions that apply each patch, by the name of the patch."""

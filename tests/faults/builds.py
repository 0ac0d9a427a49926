"""Patches that turn a member's process into another build of ecos: the next release, or one with a planted bug.

The checks of the fault tests must find each of these bugs.
"""

import asyncio
import sys
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from bot.cluster.group.member import GroupMember
from bot.cluster.group.reports import Report
from bot.cluster.raft.engine import RaftEngine
from bot.features.agents.claims import rules
from bot.features.agents.sessions.yjs.editor import EditorConnection
from bot.features.feature_list import FEATURES, register_features
from bot.github.writes import reply
from bot.github.writes.own_comments import Found
from bot.orchestrator.feature import Feature, register_feature_rows
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.inbound import CommentWritten
from bot.record.kind import Fact, kind
from bot.replica.assembly import Replica
from bot.state.fold.facts import FactFold

OriginalFunction = Callable[..., Any]
NEW_KIND = "comment-counted"


def wrap_function(owner: object, name: str, wrapper: OriginalFunction) -> None:
    """Replace the function ``name`` of ``owner`` with ``wrapper``, which gets the original function and then
    the arguments.
    """
    real = getattr(owner, name)
    setattr(owner, name, lambda *args, **kwargs: wrapper(real, *args, **kwargs))


def _raise_versions() -> None:
    """Add one to ``FOLD_VERSION`` and ``RULES_VERSION`` in all loaded modules of ecos.

    This changes the hash of a state, which includes the version of the fold.
    """
    for module in [loaded for name, loaded in sys.modules.items() if name.startswith("bot.")]:
        for name in vars(module).keys() & {"FOLD_VERSION", "RULES_VERSION"}:
            vars(module)[name] += 1


def _register_new_fact_kind() -> None:
    @kind(NEW_KIND)
    class Counted(Fact):
        comments: int

    def rule(inbound: object, _: object) -> Decision:
        return Decision((Counted(1),), ()) if isinstance(inbound, CommentWritten) else EMPTY_DECISION

    register_features()
    register_feature_rows((*FEATURES, Feature(rules=(rule,), folds=(FactFold(Counted, lambda *_: None),))))


async def _call_without_waiting(real: OriginalFunction, *args: object) -> None:
    asyncio.create_task(real(*args)).add_done_callback(asyncio.Task.exception)


async def _skip_call(*_: object) -> None:
    pass


async def _return_local_commit_index(_: OriginalFunction, engine: RaftEngine) -> int:
    return engine.get_status().committed


async def _hide_existing_comments(real: OriginalFunction, *args: object) -> object:
    found = await real(*args)
    return replace(found, comments=()) if isinstance(found, Found) else found


def _compare_ignoring_version(real: OriginalFunction, own: Report, other: Report) -> object:
    return real(own, replace(other, version=own.version))


PATCHES: dict[str, Callable[[], None]] = {
    "higher versions": _raise_versions,
    "one more kind": _register_new_fact_kind,
    "202 before the commit": lambda: wrap_function(Replica, "_append_proposal", _call_without_waiting),
    # This removes both guards of a write. With only the confirmation gone, a woken leader sometimes reads its
    # successor's comment first, and then holds its write back as it would for another installation.
    "writes without confirm": lambda: wrap_function(WorkerContext, "_find_write_objection", _skip_call),
    "reads without a majority": lambda: wrap_function(RaftEngine, "fetch_read_index", _return_local_commit_index),
    "replies without a look": lambda: wrap_function(reply, "find_own_comments", _hide_existing_comments),
    "claims what is taken": lambda: wrap_function(rules, "find_taken_reason", lambda *_: None),
    "asks no editor": lambda: wrap_function(EditorConnection, "_request_missing_edits", lambda *_: None),
    "compares all hashes": lambda: wrap_function(Report, "has_same_state", _compare_ignoring_version),
    "acts at any version": lambda: setattr(GroupMember, "can_act", property(lambda member: not member.starting)),
}
"""The functions that apply each patch, by the name of the patch."""

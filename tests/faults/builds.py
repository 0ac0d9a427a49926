"""Other builds of ecos, as patches for a member's process: the next release, and bugs that the checks must find."""

import asyncio
import sys
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from bot.cluster.group.member import GroupMember
from bot.cluster.group.reports import Report
from bot.cluster.raft.engine import RaftEngine
from bot.feature_list import FEATURES, register_features
from bot.features.claims import rules
from bot.features.sessions.yjs.editor import EditorConnection
from bot.github.writes import reply
from bot.github.writes.own_comments import Found
from bot.orchestrator.feature import Feature, register_feature_rows
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.record.inbound import CommentWritten
from bot.record.kind import Fact, kind
from bot.replica import Replica
from bot.state.fold.facts import Fold

Real = Callable[..., Any]
NEW_KIND = "comment-counted"


def around(owner: object, name: str, wrapper: Real) -> None:
    """``wrapper`` gets the real function, and then its arguments."""
    real = getattr(owner, name)
    setattr(owner, name, lambda *given, **named: wrapper(real, *given, **named))


def _raise_versions() -> None:
    """The hash of a state includes the version of the fold."""
    for module in [one for name, one in sys.modules.items() if name.startswith("bot.")]:
        for name in vars(module).keys() & {"FOLD_VERSION", "RULES_VERSION"}:
            vars(module)[name] += 1


def _add_kind() -> None:
    @kind(NEW_KIND)
    class Counted(Fact):
        comments: int

    def rule(inbound: object, _: object) -> Decision:
        return (
            Decision((Counted(1),), ()) if isinstance(inbound, CommentWritten) else EMPTY_DECISION
        )

    register_features()
    register_feature_rows(
        (*FEATURES, Feature(rules=(rule,), folds=(Fold(Counted, lambda *_: None),)))
    )


async def _not_awaited(real: Real, *given: object) -> None:
    asyncio.create_task(real(*given)).add_done_callback(asyncio.Task.exception)


async def _skipped(*_: object) -> None:
    pass


async def _own_index(_: Real, engine: RaftEngine) -> int:
    return engine.get_status().committed


async def _finds_nothing(real: Real, task: object) -> object:
    found = await real(task)
    return replace(found, comments=()) if isinstance(found, Found) else found


def _any_fold(real: Real, own: Report, other: Report) -> object:
    return real(own, replace(other, version=own.version))


PATCHES: dict[str, Callable[[], None]] = {
    "higher versions": _raise_versions,
    "one more kind": _add_kind,
    "202 before the commit": lambda: around(Replica, "_propose", _not_awaited),
    "writes without confirm": lambda: around(RaftEngine, "confirm", _skipped),
    "reads without a majority": lambda: around(RaftEngine, "barrier", _own_index),
    "replies without a look": lambda: around(reply, "look", _finds_nothing),
    "claims what is taken": lambda: around(rules, "taken", lambda *_: None),
    "asks no editor": lambda: around(EditorConnection, "_ask", lambda *_: None),
    "compares all hashes": lambda: around(Report, "agrees", _any_fold),
    "acts at any version": lambda: setattr(
        GroupMember, "can_act", property(lambda one: not one.starting)
    ),
}

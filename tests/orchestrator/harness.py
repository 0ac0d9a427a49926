"""Builds large logs and outboxes, and measures work by counting function calls."""

import sys
from collections.abc import Callable
from copy import replace
from types import FrameType
from typing import Any

from bot.basics.vocabulary import IssueId, IssueRef, ItemKind, ItemState, Permission, Relation, TextId
from bot.record.action import Action
from bot.record.fact import Fact, InstallationObserved, ItemObserved, RepositoryImportCompleted, RepositoryObserved
from bot.record.inbound import ItemSnapshot
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.payload import PolicyAdopted
from bot.system.garbage_collector import pause_garbage_collector
from tests.orchestrator.decider import HERE, OWNER, POLICY, WAZAA
from tests.state.logs import START, LogBuilder

CHORES = 10_000


def count_function_calls(work: Callable[[], None]) -> int:
    """Return how many functions ``work`` calls, including C functions, so that each visited entry costs at least one.

    The garbage collector is paused, since it would call the finalizers of objects that earlier tests left.
    """
    counted = 0

    def count(frame: FrameType, event: str, arg: Any) -> None:
        nonlocal counted
        counted += event in ("call", "c_call")

    with pause_garbage_collector():
        sys.setprofile(count)
        try:
            work()
        finally:
            sys.setprofile(None)
    return counted


def make_issue_ids(number: int) -> list[IssueId]:
    """Return the ids of the first ``number`` issues of WAZAA."""
    return [IssueId(WAZAA.id, nth) for nth in range(1, number + 1)]


def build_log_with_outbox(*actions: Action) -> LogBuilder:
    """Return a log with an installation and ``actions`` in its outbox. The item of each action depends on an
    open issue.

    Each item has a blocker of its own: a roll-up may cost as much as it shows, so its content must not grow
    with the outbox.
    """
    log = LogBuilder()
    masters = tuple(IssueRef(WAZAA.name, master.number) for master in make_issue_ids(5))
    log.write(PolicyAdopted("0f", replace(POLICY, masters=masters)), "policy")
    log.record_decision(InstallationObserved(HERE, OWNER.id, OWNER.login), RepositoryObserved(WAZAA, HERE))
    log.record_decision(RepositoryImportCompleted(WAZAA.id, log.state.imports[WAZAA.id]))
    waiting = sorted({action.item for action in actions})
    log.record_decision(*(fact for item in waiting for fact in blocked(item)), do=actions)
    return log


def blocked(item: IssueId) -> tuple[Fact, ...]:
    chore = IssueId(WAZAA.id, CHORES + item.number)
    seen = ItemSnapshot(chore, ItemKind.ISSUE, ItemState.OPEN, TextId("a"), None, OWNER, START, START)
    by = Provenance(OWNER.id, OWNER.login, Permission.ADMIN)
    link = LinkAddedByCommand(Link(item, Relation.DEPENDS_ON, chore), None, by)
    return ItemObserved(replace(seen, id=item)), ItemObserved(seen), link

"""Helpers for a replica that learns about changes on GitHub through webhooks, polling or an import."""

from copy import replace
from typing import Any

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.work.reasons import WorkStatus
from bot.work.status import build_work_for_readers
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import IssueName, ReplicaHarness

MAIN_REPO = RepoName("gerivdb", "WAZAA")
ISSUE = "WAZAA#31"


def settle(replica: ReplicaHarness) -> None:
    """Let the replica learn about and process all changes on GitHub, by polling or through webhooks."""
    if isinstance(replica, PollingHarness):
        replica.catch_up()
    else:
        replica.run_until_idle()


def open_pull(replica: ReplicaHarness, title: str, body: str = "", by: str = "anna", **more: Any) -> IssueName:
    """Open a pull request, let the replica process it, and return its name."""
    opened = replica.act(acts.OpenPull(by, MAIN_REPO, title, body, **more))
    settle(replica)
    return f"WAZAA#{opened.number}"


def import_into_new_replica(replica: ReplicaHarness) -> ReplicaHarness:
    """Start a replica with an empty ledger on the same GitHub, and return it once it has imported everything."""
    return ReplicaHarness(store=replace(replica.world.store, deliveries=Map())).run_until_idle()


def get_work_status(replica: ReplicaHarness, item: IssueName = ISSUE) -> WorkStatus:
    return build_work_for_readers(replica.state, None).get_status(replica.get_item_id(item))

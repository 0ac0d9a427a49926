"""A replica that learns of people's acts by webhooks, by polling or by an import."""

from dataclasses import replace
from typing import Any

from immutables import Map

from bot.lab.sandbox import acts
from bot.vocabulary import RepoName
from bot.work.reasons import Status
from bot.work.status import build_work_for_readers
from tests.features.polling.harness import PollingHarness
from tests.replica.harness import Place, ReplicaHarness

HOME = RepoName("gerivdb", "WAZAA")
ISSUE = "WAZAA#31"


def settle(replica: ReplicaHarness) -> None:
    if isinstance(replica, PollingHarness):
        replica.catch_up()
    else:
        replica.flow()


def open_pull(
    replica: ReplicaHarness, title: str, body: str = "", by: str = "anna", **more: Any
) -> Place:
    opened = replica.act(acts.OpenPull(by, HOME, title, body, **more))
    settle(replica)
    return f"WAZAA#{opened.number}"


def import_anew(replica: ReplicaHarness) -> ReplicaHarness:
    """Start a replica with an empty ledger on the same GitHub."""
    return ReplicaHarness(store=replace(replica.world.store, deliveries=Map())).flow()


def status_of(replica: ReplicaHarness, item: Place = ISSUE) -> Status:
    return build_work_for_readers(replica.state, None).get_status(replica.id(item))

"""Renders the metrics that only a member of a group exports."""

from prometheus_client import CollectorRegistry, generate_latest

from bot.cluster.group.status import GroupMetricsCollector, GroupStatus
from bot.cluster.untrusted.status import DroppedMessagesCollector


def _render_group_metrics() -> str:
    """Return the Prometheus text of the metrics that only a member of a group exports."""
    status = GroupStatus("group", "pbft", "a", "a", 1, True, 1, True, None, ())
    registry = CollectorRegistry()
    registry.register(GroupMetricsCollector(lambda: status))
    registry.register(DroppedMessagesCollector(dict))
    return generate_latest(registry).decode()

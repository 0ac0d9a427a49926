"""Names a failing test once, although both the stop of a merge and a finding know of it. Pure."""

from collections.abc import Collection, Iterable

from bot.features.pulls.merging.request.prediction_data import HaltedPull
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import MergeCause, RequestedPull

_COMPARED_CHARS = 100
"""A stop and a finding cut long names at different lengths."""


def drop_repeated_failures(
    warnings: Iterable[Finding], stops: Collection[HaltedPull | RequestedPull], audience: Audience
) -> list[Finding]:
    """Select the ``warnings`` to show beside ``stops``, whose notes name the failing tests and their repair."""
    return [warning for warning in warnings if not any(_names_same_tests(stop, warning, audience) for stop in stops)]


def is_told_by_finding(stop: HaltedPull, findings: Iterable[Finding], audience: Audience) -> bool:
    """Return whether one of ``findings`` names the failing tests of ``stop``, and so offers their repair."""
    return any(_names_same_tests(stop, finding, audience) for finding in findings)


def _names_same_tests(stop: HaltedPull | RequestedPull, finding: Finding, audience: Audience) -> bool:
    if finding.kind is not FindingKind.NEW_FAILURES or finding.item != stop.pull:
        return False
    note = stop.note
    if note is None or note.cause is not MergeCause.TEST_FAILED or note.failures is None or note.missed_base:
        return False
    if not all(map(audience.may_read_code, note.failures.sources)):  # The note then names no test.
        return False
    named = {(audience.words(name) or "")[:_COMPARED_CHARS] for name in note.failures.names}
    found = {name[:_COMPARED_CHARS] for name in finding.names}
    return note.failures.count == finding.name_count and bool(named) and named <= found

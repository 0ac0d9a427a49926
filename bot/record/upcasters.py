"""Converts old versions of the log's types to the current ones when they are read, with one pure step for each version.

The log itself is never rewritten. To change a type, raise its number in ``VERSIONS``, add the step from the
old number to ``STEPS``, and keep the golden file.
"""

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from bot.basics.errors import NewerLedger

Document = dict[str, Any]
UpcastStep = Callable[[Document], Document]


def _pop_fields_as_details(document: Document, moved_fields: Mapping[str, tuple[str, str]]) -> Iterator[Document]:
    """Remove fields that belonged to individual features from ``document``, and yield their values as details.

    ``moved_fields`` maps each old field to the kind of its detail and the name of that detail's only field.
    """
    for name, (kind, field) in moved_fields.items():
        value = document.pop(name, None)
        if value is not None:
            yield {"kind": kind, "data": {field: value}}


def _upcast_done_v1(document: Document) -> Document:
    """Convert a ``done`` entry from version 1 to 2, which stores the fields of features as details."""
    moved_fields = {"mirror": ("mirror-ended", "end"), "pin": ("pin-ended", "end"), "section": ("section-ended", "end")}
    return document | {"details": [*_pop_fields_as_details(document, moved_fields)]}


def _upcast_decided_v1(document: Document) -> Document:
    """Convert a ``decided`` entry from version 1 to 2, which stores what features observed as details."""
    observed = document["observed"]
    lacks = observed.pop("lacks", None)
    proposals = observed.pop("proposals", ())
    moved_fields = {"related": ("relation-seen", "present"), "redraft": ("redrafted", "text")}
    details = list(_pop_fields_as_details(observed, moved_fields))
    if lacks is not None:
        details.append({"kind": "lacks", "data": lacks})
    details.extend({"kind": "proposal-seen", "data": proposal} for proposal in proposals)
    observed["details"] = details
    return document


def _keep_unchanged(document: Document) -> Document:
    """Return ``document`` unchanged. This is the step to a version that only allows more values."""
    return document


VERSIONS: Mapping[str, int] = {
    "draft-asked": 3,
    "draft-failed": 3,
    "draft-settled": 2,
    "auto-update-refused": 2,
    "drafted": 3,
    "crew-reported": 3,
    "work-refused": 2,
    "draft-ended": 2,
    "section-declined": 2,
    "rule-silenced": 4,
    "silence-confirmed": 4,
    "digest-due": 4,
    "digest-shown": 4,
    "end-called": 5,
    "attempt-begun": 2,
    "attempt-ended": 5,
    "base-called": 2,
    "base-tried": 2,
    "merge-accepted": 5,
    "merge-listed": 5,
    "merge-refused": 4,
    "merge-unconfirmed": 3,
    "plan-outlook-changed": 4,
    "plan-outlook-read": 4,
    "job-wait-announced": 2,
    "job-wait-changed": 2,
    "job-wait-seen": 2,
    "merge-called": 2,
    "merge-cancelled": 2,
    "merge-ended": 2,
    "merge-finished": 2,
    "merge-foreseen": 2,
    "merge-outcome": 2,
    "merge-requested": 2,
    "merge-step-due": 2,
    "merge-wait-changed": 2,
    "merge-wait-noted": 2,
    "plan-shown": 2,
    "decided": 2,
    "done": 2,
}
"""The current version of each kind whose version is above 1. All other kinds are at version 1."""

STEPS: Mapping[tuple[str, int], UpcastStep] = {
    ("draft-asked", 1): _keep_unchanged,
    ("draft-asked", 2): _keep_unchanged,
    ("draft-failed", 1): _keep_unchanged,
    ("draft-failed", 2): _keep_unchanged,
    ("draft-settled", 1): _keep_unchanged,
    ("auto-update-refused", 1): _keep_unchanged,
    ("drafted", 1): _keep_unchanged,
    ("drafted", 2): _keep_unchanged,
    ("crew-reported", 1): _keep_unchanged,
    ("crew-reported", 2): _keep_unchanged,
    ("work-refused", 1): _keep_unchanged,
    ("draft-ended", 1): _keep_unchanged,
    ("section-declined", 1): _keep_unchanged,
    ("rule-silenced", 1): _keep_unchanged,
    ("rule-silenced", 2): _keep_unchanged,
    ("rule-silenced", 3): _keep_unchanged,
    ("silence-confirmed", 1): _keep_unchanged,
    ("silence-confirmed", 2): _keep_unchanged,
    ("silence-confirmed", 3): _keep_unchanged,
    ("digest-due", 1): _keep_unchanged,
    ("digest-due", 2): _keep_unchanged,
    ("digest-due", 3): _keep_unchanged,
    ("digest-shown", 1): _keep_unchanged,
    ("digest-shown", 2): _keep_unchanged,
    ("digest-shown", 3): _keep_unchanged,
    ("end-called", 1): _keep_unchanged,
    ("end-called", 2): _keep_unchanged,
    ("end-called", 3): _keep_unchanged,
    ("end-called", 4): _keep_unchanged,
    ("attempt-begun", 1): _keep_unchanged,
    ("attempt-ended", 1): _keep_unchanged,
    ("attempt-ended", 2): _keep_unchanged,
    ("attempt-ended", 3): _keep_unchanged,
    ("attempt-ended", 4): _keep_unchanged,
    ("base-called", 1): _keep_unchanged,
    ("base-tried", 1): _keep_unchanged,
    ("merge-accepted", 1): _keep_unchanged,
    ("merge-accepted", 2): _keep_unchanged,
    ("merge-accepted", 3): _keep_unchanged,
    ("merge-accepted", 4): _keep_unchanged,
    ("merge-listed", 1): _keep_unchanged,
    ("merge-listed", 2): _keep_unchanged,
    ("merge-listed", 3): _keep_unchanged,
    ("merge-listed", 4): _keep_unchanged,
    ("merge-refused", 1): _keep_unchanged,
    ("merge-refused", 2): _keep_unchanged,
    ("merge-refused", 3): _keep_unchanged,
    ("merge-unconfirmed", 1): _keep_unchanged,
    ("merge-unconfirmed", 2): _keep_unchanged,
    ("plan-outlook-changed", 1): _keep_unchanged,
    ("plan-outlook-changed", 2): _keep_unchanged,
    ("plan-outlook-changed", 3): _keep_unchanged,
    ("plan-outlook-read", 1): _keep_unchanged,
    ("plan-outlook-read", 2): _keep_unchanged,
    ("plan-outlook-read", 3): _keep_unchanged,
    ("job-wait-announced", 1): _keep_unchanged,
    ("job-wait-changed", 1): _keep_unchanged,
    ("job-wait-seen", 1): _keep_unchanged,
    ("merge-called", 1): _keep_unchanged,
    ("merge-cancelled", 1): _keep_unchanged,
    ("merge-ended", 1): _keep_unchanged,
    ("merge-finished", 1): _keep_unchanged,
    ("merge-foreseen", 1): _keep_unchanged,
    ("merge-outcome", 1): _keep_unchanged,
    ("merge-requested", 1): _keep_unchanged,
    ("merge-step-due", 1): _keep_unchanged,
    ("merge-wait-changed", 1): _keep_unchanged,
    ("merge-wait-noted", 1): _keep_unchanged,
    ("plan-shown", 1): _keep_unchanged,
    ("decided", 1): _upcast_decided_v1,
    ("done", 1): _upcast_done_v1,
}
"""For each kind and old version, the function that converts a document to the next version."""

NO_OP_MARKERS: Mapping[tuple[str, int], bytes] = {
    ("decided", 1): b'"related":null,"lacks":null,"redraft":null,"proposals":[]',
    ("done", 1): b'"mirror":null,"pin":null,"section":null',
}
"""For a kind and an old version, bytes which show that the step would not change a document.

Most documents contain them, and the step is then skipped.
"""


def get_current_version(kind: str) -> int:
    return VERSIONS.get(kind, 1)


def can_skip_upcast(kind: str, version: int, data: bytes) -> bool:
    """Return whether ``data`` is of the previous version and can be read as the current one without conversion."""
    marker = NO_OP_MARKERS.get((kind, version))
    return marker is not None and version + 1 == get_current_version(kind) and marker in data


def upcast(kind: str, version: int, document: Document) -> Document:
    """Convert ``document`` to the current version. Raises NewerLedger for one written by a newer ecos."""
    if version > get_current_version(kind):
        raise NewerLedger(f"{kind} version {version} was")
    for step in range(version, get_current_version(kind)):
        document = STEPS[kind, step](document)
    return document

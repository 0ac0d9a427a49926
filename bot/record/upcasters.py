"""Converts old versions of the log's types to the current ones when they are read. The log itself is never rewritten.

Raise a type's number in ``VERSIONS`` only if old documents must be converted, or if an older ecos must refuse the new
ones. If they must be converted, add a pure step from the old number to ``STEPS``.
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
    "merge-accepted": 4,
    "merge-listed": 4,
    "merge-refused": 4,
    "merge-unconfirmed": 2,
    "plan-outlook-changed": 3,
    "plan-outlook-read": 3,
    "group-changed": 2,
    "decided": 2,
    "done": 2,
}
"""The current version of each kind whose version is above 1. All other kinds are at version 1.

Never lower a number: released ledgers have it, and it is part of the hash of a state.
"""

STEPS: Mapping[tuple[str, int], UpcastStep] = {
    ("decided", 1): _upcast_decided_v1,
    ("done", 1): _upcast_done_v1,
}
"""For each kind and old version, the function that converts a document to the next version.

A version without a step is read as the next one.
"""

NO_OP_MARKERS: Mapping[tuple[str, int], bytes] = {
    ("decided", 1): b'"related":null,"lacks":null,"redraft":null,"proposals":[]',
    ("done", 1): b'"mirror":null,"pin":null,"section":null',
}
"""For a kind and an old version, bytes which show that the step would not change a document.

Most documents contain them, and the step is then skipped.
"""


def get_current_version(kind: str) -> int:
    return VERSIONS.get(kind, 1)


def needs_upcast(kind: str, version: int, data: bytes) -> bool:
    """Return whether ``data`` must be converted before it is read. Raises NewerLedger if a newer ecos wrote it."""
    current = get_current_version(kind)
    if version > current:
        raise NewerLedger(f"{kind} version {version} was")
    steps = [(kind, step) for step in range(version, current) if (kind, step) in STEPS]
    return any(step not in NO_OP_MARKERS or NO_OP_MARKERS[step] not in data for step in steps)


def upcast(kind: str, version: int, document: Document) -> Document:
    """Convert ``document`` to the current version."""
    for step in range(version, get_current_version(kind)):
        if convert := STEPS.get((kind, step)):
            document = convert(document)
    return document

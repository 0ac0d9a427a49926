"""How old versions of the log's types are read as current ones: one pure step for each version. The log itself is never
rewritten.

To change a type: raise its number in ``VERSIONS``, add the step from the old number to ``STEPS``, keep the golden file.
"""

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from bot.errors import NewerLedger

Document = dict[str, Any]
Step = Callable[[Document], Document]


def _details(document: Document, moved: Mapping[str, tuple[str, str]]) -> Iterator[Document]:
    """Former fields of single features, as details: ``moved`` gives the kind of the detail, and its one field."""
    for name, (kind, field) in moved.items():
        value = document.pop(name, None)
        if value is not None:
            yield {"kind": kind, "data": {field: value}}


def _done(document: Document) -> Document:
    moved = {
        "mirror": ("mirror-ended", "end"),
        "pin": ("pin-ended", "end"),
        "section": ("section-ended", "end"),
    }
    return document | {"details": [*_details(document, moved)]}


def _decided(document: Document) -> Document:
    observed = document["observed"]
    lacks = observed.pop("lacks", None)
    proposals = observed.pop("proposals", ())
    moved = {"related": ("relation-seen", "present"), "redraft": ("redrafted", "text")}
    details = list(_details(observed, moved))
    if lacks is not None:
        details.append({"kind": "lacks", "data": lacks})
    details.extend({"kind": "proposal-seen", "data": one} for one in proposals)
    observed["details"] = details
    return document


def _same(document: Document) -> Document:
    """The step to a version that only allows more values."""
    return document


VERSIONS: Mapping[str, int] = {
    "draft-asked": 3,
    "draft-failed": 2,
    "draft-settled": 2,
    "auto-update-refused": 2,
    "drafted": 2,
    "crew-reported": 2,
    "work-refused": 2,
    "draft-ended": 2,
    "section-declined": 2,
    "rule-silenced": 3,
    "silence-confirmed": 3,
    "digest-due": 3,
    "digest-shown": 3,
    "end-called": 2,
    "attempt-ended": 2,
    "decided": 2,
    "done": 2,
}
"""Kinds past version 1; all others are at 1."""

STEPS: Mapping[tuple[str, int], Step] = {
    ("draft-asked", 1): _same,
    ("draft-asked", 2): _same,
    ("draft-failed", 1): _same,
    ("draft-settled", 1): _same,
    ("auto-update-refused", 1): _same,
    ("drafted", 1): _same,
    ("crew-reported", 1): _same,
    ("work-refused", 1): _same,
    ("draft-ended", 1): _same,
    ("section-declined", 1): _same,
    ("rule-silenced", 1): _same,
    ("rule-silenced", 2): _same,
    ("silence-confirmed", 1): _same,
    ("silence-confirmed", 2): _same,
    ("digest-due", 1): _same,
    ("digest-due", 2): _same,
    ("digest-shown", 1): _same,
    ("digest-shown", 2): _same,
    ("end-called", 1): _same,
    ("attempt-ended", 1): _same,
    ("decided", 1): _decided,
    ("done", 1): _done,
}
"""(kind, version that it reads) → the step to the next version."""

PLAIN: Mapping[tuple[str, int], bytes] = {
    ("decided", 1): b'"related":null,"lacks":null,"redraft":null,"proposals":[]',
    ("done", 1): b'"mirror":null,"pin":null,"section":null',
}
"""Bytes that most documents contain, and that show that the step would change nothing. It is then skipped."""


def current(kind: str) -> int:
    return VERSIONS.get(kind, 1)


def is_plain(kind: str, version: int, data: bytes) -> bool:
    """Whether ``data``, of the previous version, can be read as the current one."""
    plain = PLAIN.get((kind, version))
    return plain is not None and version + 1 == current(kind) and plain in data


def upcast(kind: str, version: int, document: Document) -> Document:
    """Convert ``document`` to the current version. Raises NewerLedger for one written by a newer ecos."""
    if version > current(kind):
        raise NewerLedger(f"{kind} version {version} was")
    for step in range(version, current(kind)):
        document = STEPS[kind, step](document)
    return document

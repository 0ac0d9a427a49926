"""Reads the fields that only earlier releases wrote into the files of a runner's folder. Pure.

A file is converted whenever it is read, and not once at a start: several runners and commands share one folder.
Each function raises ``msgspec.DecodeError`` for a damaged file.
"""

import msgspec

from bot.basics.record import replace
from bot.record.proof import CommitProof, UnpublishedChange, UnpublishedReason


class _WorkspaceRecord(msgspec.Struct):
    undone_edits: tuple[str, ...] = ()
    """The edited files of siblings."""


class _Report(msgspec.Struct):
    broke_off: bool = False
    ignored: tuple[str, ...] = ()
    undone_edits: tuple[str, ...] = ()


class _SavedReport(msgspec.Struct):
    report: _Report


def read_undone_edits(workspace_record: bytes) -> dict[str, UnpublishedReason]:
    """Return the undone changes that the record of a workspace lists outside of ``unpublished``."""
    paths = msgspec.json.decode(workspace_record, type=_WorkspaceRecord).undone_edits
    return dict.fromkeys(paths, UnpublishedReason.OTHER_REPOSITORY)


def complete_proof(proof: CommitProof, saved_report: bytes) -> CommitProof:
    """Return the ``proof`` of a saved report with the warnings that the report has beside it."""
    report = msgspec.json.decode(saved_report, type=_SavedReport).report
    if report.broke_off:
        proof = replace(proof, broke_off=True)
    changes = (
        *(UnpublishedChange(path, UnpublishedReason.IGNORED) for path in report.ignored),
        *(UnpublishedChange(path, UnpublishedReason.OTHER_REPOSITORY) for path in report.undone_edits),
    )
    return replace(proof, unpublished=changes) if changes else proof

"""Defines a diagnosis, which is one entry of ``ecos doctor``: what was checked, the result, and how to fix it."""

from dataclasses import dataclass
from enum import StrEnum

_LABELS_BY_SUBJECT = {"ledger": "database", "policy": "ecosystem.yml"}
"""What people read in place of the subjects that ``--json`` has."""


class DiagnosisStatus(StrEnum):
    """The result of one check. The members are in the order in which diagnoses are printed."""

    WRONG = "wrong"
    """Ecos cannot work like this."""
    WARN = "warn"
    """Ecos works, or the check itself failed, and somebody should look at it."""
    SKIP = "skip"
    """The check cannot be made from here, or not yet, and nothing points to a fault."""
    OK = "ok"
    """This run of ``ecos doctor`` has verified that the subject is in order."""


@dataclass(frozen=True, slots=True)
class Diagnosis:
    """The result of one check of ``ecos doctor``."""

    status: DiagnosisStatus
    about: str
    """The subject that was checked, such as "disk"."""
    words: str
    """The message: what was found and, for a problem, how to fix it. Each further line is a labelled command."""

    def __str__(self) -> str:
        label = _LABELS_BY_SUBJECT.get(self.about, self.about)
        return "\n       ".join(line.lstrip() for line in f"{self.status:<5}  {label}: {self.words}".split("\n"))


def report_ok(subject: str, message: str) -> Diagnosis:
    """Return a diagnosis for a check that passed."""
    return Diagnosis(DiagnosisStatus.OK, subject, message)


def report_skipped(subject: str, message: str) -> Diagnosis:
    """Return a diagnosis for a check that cannot be made from here, or not yet."""
    return Diagnosis(DiagnosisStatus.SKIP, subject, message)


def report_warning(subject: str, message: str) -> Diagnosis:
    """Return a diagnosis that somebody should look at, although ecos works."""
    return Diagnosis(DiagnosisStatus.WARN, subject, message)


def report_wrong(subject: str, message: str) -> Diagnosis:
    """Return a diagnosis for a problem that keeps ecos from working."""
    return Diagnosis(DiagnosisStatus.WRONG, subject, message)

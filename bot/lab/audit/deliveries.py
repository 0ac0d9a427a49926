"""Checks that every delivery was received, and decided once."""

from bot.lab.audit.evidence import Discrepancies, Evidence
from bot.lab.audit.journal_file import Event

HANDLED = {
    "issues": None,
    "pull_request": None,
    "issue_comment": {"created", "edited", "deleted"},
    "pull_request_review": {"submitted", "edited"},
    "pull_request_review_comment": {"created", "edited", "deleted"},
    "sub_issues": {*("sub_issue_added", "sub_issue_removed"), *("parent_issue_added", "parent_issue_removed")},
    "issue_dependencies": {*("blocked_by_added", "blocked_by_removed"), *("blocking_added", "blocking_removed")},
    "repository": {
        *("created", "deleted", "renamed", "transferred", "edited"),
        *("archived", "unarchived", "privatized", "publicized"),
    },
    "installation": {"created", "deleted", "suspend", "unsuspend", "new_permissions_accepted"},
    "installation_repositories": {"added", "removed"},
    "installation_target": {"renamed"},
}
"""The events that ecos must handle, with their actions if it handles only some."""


def audit_deliveries(evidence: Evidence, discrepancies: Discrepancies) -> int:
    """Count the deliveries that ecos must handle. One that is not in the database is lost."""
    book, prefix = evidence.book, f"{evidence.scene.app_id}:"
    ignored = {one.key for one in evidence.file.entries if one.kind == "reconciled"}
    expected = {
        prefix + guid: event
        for guid, event in evidence.journal.events.items()
        if _handled(event, prefix + guid in ignored) and _listed(event, evidence)
    }
    for cause, event in expected.items():
        if cause not in book.received:
            label = f"{event.event} {event.action or ''}".strip()
            discrepancies.missing(f"delivery {cause} ({label}), {_fate(event)}, is not in the database")
    for cause in book.received:
        guid = cause.removeprefix(prefix)
        if cause.startswith(prefix) and guid not in evidence.journal.events:
            discrepancies.wrong(f"the database has delivery {cause}, which nobody sent")
    for cause in book.twice:
        discrepancies.too_many(1, f"delivery {cause} was taken for new twice")
    return len(expected)


def audit_decisions(evidence: Evidence, discrepancies: Discrepancies) -> int:
    """Count the causes that were decided. One that was received and not decided is lost."""
    book = evidence.book
    for cause in book.received:
        if cause not in book.facts and cause not in book.parked and cause not in book.dropped:
            discrepancies.missing(f"{cause} was received and never decided")
    for cause in book.facts:
        if cause not in book.received:
            discrepancies.wrong(f"{cause} was decided and never received")
    for cause, reason in book.parked.items():
        discrepancies.wrong(f"{cause} is parked: {reason}")
    return len(book.facts)


def _handled(event: Event, ignored: bool) -> bool:
    """``ignored``: the ledger says that ecos missed it, read it, and does not need it."""
    if event.event not in HANDLED:
        return False
    review = (event.event, event.action) == ("pull_request_review", "submitted")
    if review and (ignored or 204 in event.statuses):
        return False  # GitHub sends an empty review with each comment on a line; ecos ignores it
    actions = HANDLED[event.event]
    return actions is None or event.action in actions


def _listed(event: Event, evidence: Evidence) -> bool:
    """Whether the policy lists the owner. ecos may refuse events from other owners."""
    policies = (e.payload["policy"] for e in evidence.file.entries if e.kind == "policy-adopted")
    owners = [owner.casefold() for policy in policies for owner in policy["owners"]]
    names = evidence.scene.repositories
    own = {repo for name, repo in names.items() if name.partition("/")[0] in owners}
    return not owners or event.repo in own or (event.repo is None and own == {*names.values()})


def _fate(event: Event) -> str:
    if not event.statuses:
        return "never delivered"
    return "answered " + ", ".join(str(status) if status else "nothing" for status in event.statuses)

"""Checks the invariants of a fault test against the ledgers, the sandbox and the reports of the processes."""

from collections import Counter
from collections.abc import Iterator, Sequence

from bot.config.folder import get_ledger_path
from bot.config.group import read_group_file
from bot.lab.audit.auditor import audit
from bot.lab.audit.evidence import Scene
from bot.lab.sandbox.journal import Delivered
from bot.lab.simulation.linear import violations
from bot.log.reader import LedgerReader
from bot.record.entry import Entry
from bot.record.payload import make_webhook_cause
from tests.faults.github import GroupSandbox
from tests.faults.processes import ProcessGroup
from tests.lab.sandbox.client import APP_ID


def read_verified_log(group: ProcessGroup, name: str) -> list[Entry]:
    """Return the entries in the ledger of the member ``name``, after verifying its chain of hashes."""
    with LedgerReader(get_ledger_path(group.data(name))) as ledger:
        assert ledger.verify().is_valid, f"the chain of hashes of {name} is broken"
        return [committed.entry for committed in ledger.read()]


def check_invariants(group: ProcessGroup, github: GroupSandbox, upto: int) -> tuple[list[str], str]:
    """Check a group whose processes have ended, and return the failures and a summary with statistics.

    All members must have applied the log up to the index ``upto``.
    """
    logs = {name: read_verified_log(group, name) for name in group.members}
    name, log = max(logs.items(), key=lambda named_log: len(named_log[1]))
    store = github.world.store
    names = {str(name): repo for name, repo in store.names.items()}
    scene = Scene(APP_ID, store.users[store.app.user].login, names, {}, {})
    assert github.journal_path is not None
    audit_result = audit(github.journal_path, get_ledger_path(group.data(name)), scene, ())
    history = group.trace.history(log, read_group_file(group.files.get_config_path(name)).founded)
    deliveries = [journal_entry for journal_entry in github.world.journal if isinstance(journal_entry, Delivered)]
    failures = [
        *(f"the ledger of {n} differs" for n, own in logs.items() if own[:upto] != log[:upto]),
        *_find_unlogged_deliveries(deliveries, log),
        *(f"{c} is decided at {at}" for c, at in group.trace.decided.items() if len(at) > 1),
        *_find_wrong_reply_counts(github),
        *audit_result.failures,
        *(f"not linearizable: {violation!r}" for violation in violations(history)),
    ]
    statuses, kinds = (Counter(delivery.status for delivery in deliveries), Counter(entry.kind for entry in log))
    return failures, (
        f"{github.said.total()} commands in {audit_result.deliveries} deliveries "
        f"(202: {statuses[202]}, 503: {statuses[503]}, no answer: {statuses[0]}); "
        f"{audit_result.actions} actions, {audit_result.lost} lost, {audit_result.duplicates} twice, "
        f"{audit_result.twins_healed} duplicates removed by ecos\n"
        f"{len(log)} entries in {kinds['term-started']} terms; "
        f"{len(history.appends)} appends and {len(history.barriers)} reads in the history"
    )


def _find_unlogged_deliveries(deliveries: Sequence[Delivered], log: Sequence[Entry]) -> Iterator[str]:
    """Yield a failure for each webhook that was answered with 202 before it was in the log.

    The time matters, because ecos asks GitHub to send lost webhooks again. All processes read the same clock.
    """
    since = {entry.key: entry.recorded_at for entry in reversed(log) if entry.kind == "received"}
    for delivery in deliveries:
        if (
            delivery.status == 202
            and since.get(make_webhook_cause(APP_ID, delivery.guid), delivery.at + 1) > delivery.at
        ):
            yield f"answered 202 and not in the log: {delivery.guid}"


def _find_wrong_reply_counts(github: GroupSandbox) -> Iterator[str]:
    """Yield a failure for each thread that does not have as many replies as commands.

    Unlike the audit, this check does not rely on the log.
    """
    comments = github.world.store.comments.values()
    replies = Counter(comment.on.number for comment in comments if "<!-- ecos:reply" in comment.body)
    for thread, commands in github.said.items():
        if replies[thread] != commands:
            yield f"#{thread} has {replies[thread]} replies to {commands} commands"

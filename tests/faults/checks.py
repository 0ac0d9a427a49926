"""What must hold after every run, judged by the ledgers, the sandbox and the reports of the processes."""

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
from tests.faults.github import GitHub
from tests.faults.processes import Group
from tests.lab.sandbox.client import APP_ID


def log_of(group: Group, name: str) -> list[Entry]:
    with LedgerReader(get_ledger_path(group.data(name))) as ledger:
        assert ledger.verify().is_valid, f"the chain of hashes of {name} is broken"
        return [one.entry for one in ledger.read()]


def check(group: Group, github: GitHub, upto: int) -> tuple[list[str], str]:
    """The failures and a tally, of a group that has ended. All members had applied ``upto``."""
    logs = {name: log_of(group, name) for name in group.members}
    name, log = max(logs.items(), key=lambda one: len(one[1]))
    store = github.world.store
    names = {str(name): repo for name, repo in store.names.items()}
    scene = Scene(APP_ID, store.users[store.app.user].login, names, {}, {})
    assert github.journal_path is not None
    found = audit(github.journal_path, get_ledger_path(group.data(name)), scene, ())
    history = group.trace.history(log, read_group_file(group.files.get_config_path(name)).founded)
    answers = [one for one in github.world.journal if isinstance(one, Delivered)]
    failures = [
        *(f"the ledger of {n} differs" for n, own in logs.items() if own[:upto] != log[:upto]),
        *_accepted(answers, log),
        *(f"{c} is decided at {at}" for c, at in group.trace.decided.items() if len(at) > 1),
        *_replies(github),
        *found.failures,
        *(f"not linearizable: {one!r}" for one in violations(history)),
    ]
    statuses, kinds = Counter(one.status for one in answers), Counter(one.kind for one in log)
    return failures, (
        f"{github.said.total()} commands in {found.deliveries} deliveries "
        f"(202: {statuses[202]}, 503: {statuses[503]}, no answer: {statuses[0]}); "
        f"{found.actions} actions, {found.lost} lost, {found.duplicates} twice, "
        f"{found.twins_healed} duplicates removed by ecos\n"
        f"{len(log)} entries in {kinds['term-started']} terms; "
        f"{len(history.appends)} appends and {len(history.barriers)} reads in the history"
    )


def _accepted(answers: Sequence[Delivered], log: Sequence[Entry]) -> Iterator[str]:
    """The time counts, since ecos asks GitHub again for what it has lost. All read the same clock."""
    since = {one.key: one.recorded_at for one in reversed(log) if one.kind == "received"}
    for one in answers:
        if (
            one.status == 202
            and since.get(make_webhook_cause(APP_ID, one.guid), one.at + 1) > one.at
        ):
            yield f"answered 202 and not in the log: {one.guid}"


def _replies(github: GitHub) -> Iterator[str]:
    """Does not rely on the log, as the audit does."""
    comments = github.world.store.comments.values()
    replies = Counter(one.on.number for one in comments if "<!-- ecos:reply" in one.body)
    for thread, commands in github.said.items():
        if replies[thread] != commands:
            yield f"#{thread} has {replies[thread]} replies to {commands} commands"

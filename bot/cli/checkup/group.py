"""What ``ecos doctor`` says about the group of a member."""

import shlex
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import apsw

from bot.cli.checkup.finding import Finding, ok, skip, warn, wrong
from bot.cluster.group.status import GroupStatus, Lie, summary
from bot.cluster.untrusted.advice import HOW_TO_VERIFY, after_lies
from bot.cluster.untrusted.founding import check_start, credentials_of
from bot.config.pbft import PbftFile
from bot.errors import Misconfigured
from bot.log.history import Head
from bot.log.reader import LedgerReader
from bot.record.plain import from_plain


def group(report: Mapping[str, Any]) -> Iterator[Finding]:
    """``report``: the report of the running bot."""
    if "group" not in report:
        return
    status = from_plain(GroupStatus, report["group"])
    if status.healthy:
        yield ok("group", summary(status))
    elif status.acting:
        yield warn("group", summary(status))
    else:
        yield wrong("group", summary(status))
    for row in status.members:
        if row.note and not row.lied:
            yield warn(f"group, {row.name}", f"{row.role}: {row.note}")
    for lie in status.lies:
        yield wrong(f"group, {lie.name}", "\n       ".join(proof(lie)))
    if status.lies:
        yield wrong("group, lies", after_lies(status))


def first_start(file: PbftFile, path: Path, ledger: Path) -> Iterator[Finding]:
    """Whether the member with ``file`` at ``path`` would start with this ``ledger``."""
    try:
        credentials_of(file)
        head = Head()
        if ledger.exists():
            with LedgerReader(ledger) as history:
                head = history.head()
        check_start(file, head, ledger)
    except (Misconfigured, apsw.Error) as error:
        yield wrong("group", str(error))
    else:
        command = (
            f"ecos {'executor' if file.is_executor else 'serve'} --group {shlex.quote(str(path))}"
        )
        yield skip(
            "group", f"the files fit: start it with `{command}`, then run this again to ask GitHub"
        )


def proof(lie: Lie) -> Iterator[str]:
    """Lines with all that it takes to verify it."""
    yield f"{lie.what}."
    yield HOW_TO_VERIFY
    yield f"public key   {lie.public_key}"
    for nth, vote in enumerate(lie.votes, 1):
        yield f"digest {nth}     {vote.digest}"
        yield f"message {nth}    {vote.message}"
        yield f"signature {nth}  {vote.signature}"

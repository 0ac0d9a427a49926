"""The checks of ``ecos doctor`` for the group that a member belongs to."""

from collections.abc import Iterator
from pathlib import Path

import apsw

from bot.basics.errors import Misconfigured
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_skipped, report_warning, report_wrong
from bot.cluster.group.status import GroupStatus, LieEvidence, render_group_summary
from bot.cluster.untrusted.advice import HOW_TO_VERIFY, render_advice_on_lies
from bot.cluster.untrusted.founding import load_member_credentials, validate_initial_ledger
from bot.config.pbft import PbftFile
from bot.log.history import CommittedHead
from bot.log.reader import LedgerReader
from bot.orchestrator.why.bot_report import BotReport
from bot.record.plain import from_plain
from bot.system.terminal import shell_quote


def check_group(report: BotReport) -> Iterator[Diagnosis]:
    """Yield diagnoses on the group's health, its members and any proven lies, from the running bot's ``report``."""
    if "group" not in report:
        return
    status = from_plain(GroupStatus, report["group"])
    if status.healthy:
        yield report_ok("group", render_group_summary(status))
    elif status.acting:
        yield report_warning("group", render_group_summary(status))
    else:
        yield report_wrong("group", render_group_summary(status))
    for row in status.members:
        if row.note and not row.lied:
            yield report_warning(f"group, {row.name}", f"{row.role}: {row.note}")
    for lie in status.lies:
        yield report_wrong(f"group, {lie.name}", "\n       ".join(render_lie_proof(lie)))
    if status.lies:
        yield report_wrong("group, lies", render_advice_on_lies(status))


def check_first_start(file: PbftFile, path: Path, ledger: Path) -> Iterator[Diagnosis]:
    """Check whether a PBFT member would start with this ``ledger`` and its member ``file``, which was read
    from ``path``.
    """
    try:
        load_member_credentials(file)
        head = CommittedHead()
        if ledger.exists():
            with LedgerReader(ledger) as history:
                head = history.get_head()
        validate_initial_ledger(file, head, ledger)
    except (Misconfigured, apsw.Error) as error:
        yield report_wrong("group", str(error))
    else:
        command = f"ecos {'executor' if file.is_executor else 'serve'} --group {shell_quote(str(path))}"
        yield report_skipped("group", f"the files fit: start it with `{command}`, then run this again to ask GitHub")


def render_lie_proof(lie: LieEvidence) -> Iterator[str]:
    """Yield lines with everything that is needed to verify that a replica lied: its public key and its signed votes."""
    yield f"{lie.what}."
    yield HOW_TO_VERIFY
    yield f"public key   {lie.public_key}"
    for number, vote in enumerate(lie.votes, 1):
        yield f"digest {number}     {vote.digest}"
        yield f"message {number}    {vote.message}"
        yield f"signature {number}  {vote.signature}"

"""Describes the links and the maintained sections in a ledger, as lines that can be read and compared.

Run as a script, it prints them: ``python tests/promises/told.py LEDGER``. Each release wrote its files in
``ledgers/`` with its own version of this script, so the format of the lines must not change.
"""

import sys
from collections.abc import Iterator
from pathlib import Path

from bot.features.feature_list import register_features
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import recover_state
from bot.record.link import Provenance
from bot.state.model import State
from bot.state.views import LinkRow, build_item_status, get_issue_ref


def describe_ledger(ledger: Path) -> str:
    """Return a report with a line for each active link of ``ledger``, followed by each section with its text."""
    with LedgerReader(ledger) as history:
        state = recover_state(history)
        lines = sorted(_describe_links(state))
        for item, section in sorted(state.tables["sections"].items()):
            lines += [
                f"\nsection of {get_issue_ref(state, item)}, draft {section.draft}, by {section.engine}",
                f"asked by {_format_author(section.asked)}, approved by {_format_author(section.approved)}",
                f"kept true for {_format_author(section.auto)}\n",
                history.get_text(section.body) or "(erased)",
            ]
    return "\n".join(lines) + "\n"


def _describe_links(state: State) -> Iterator[str]:
    """Yield a line for each link, which says whether it is confirmed and who stated it."""
    for item in {link.source for link in state.links}:
        for row in build_item_status(state, item, {}).links:
            if row.outward:
                weight = "confirmed" if row.confirmed else "mentioned"
                ends = f"{get_issue_ref(state, item)} {row.relation} {row.ref}"
                yield f"{ends}: {weight} by {', '.join(_list_link_authors(row))}"


def _list_link_authors(row: LinkRow) -> list[str]:
    """Return the users who stated a link, in a text or on GitHub itself, each with their permission."""
    authors = {_format_author(reason.provenance) for reason in row.reasons}
    return sorted(authors | ({f"{_format_author(row.native)} on GitHub itself"} if row.native else set()))


def _format_author(provenance: Provenance | None) -> str:
    """Return a login with its permission, such as ``anna (admin)``, or ``nobody``."""
    return f"{provenance.login} ({provenance.right.name.lower()})" if provenance else "nobody"


if __name__ == "__main__":
    register_features()
    sys.stdout.write(describe_ledger(Path(sys.argv[1])))

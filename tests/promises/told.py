"""What a ledger tells of links and of the sections that ecos keeps, as lines to read and to compare.

Run by itself, it prints them: ``python tests/promises/told.py LEDGER``. It may use only what ``8268549`` has, too, for
that version wrote the files in ``tests/data/ledgers/`` with it.
"""

import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from bot.feature_list import register_features
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import recover_state
from bot.record.link import Provenance
from bot.state.model import State
from bot.state.views import LinkRow, build_item_status, get_issue_ref


def told(ledger: Path) -> str:
    """A line for each link that stands, and each section with its text."""
    with LedgerReader(ledger) as history:
        state = recover_state(history)
        lines = sorted(_links(state))
        for item, section in sorted(_sections(state).items()):
            lines += [
                f"\nsection of {get_issue_ref(state, item)}, draft {section.draft}, by {section.engine}",
                f"asked by {_who(section.asked)}, approved by {_who(section.approved)}",
                f"kept true for {_who(section.auto)}\n",
                history.get_text(section.body) or "(erased)",
            ]
    return "\n".join(lines) + "\n"


def _sections(state: Any) -> Any:
    """A table of a feature now, a field of the state then."""
    return state.sections if hasattr(state, "sections") else state.tables["sections"]


def _links(state: State) -> Iterator[str]:
    for item in {link.source for link in state.links}:
        for row in build_item_status(state, item, {}).links:
            if row.outward:
                weight = "confirmed" if row.confirmed else "mentioned"
                ends = f"{get_issue_ref(state, item)} {row.relation} {row.ref}"
                yield f"{ends}: {weight} by {', '.join(_behind(row))}"


def _behind(row: LinkRow) -> list[str]:
    """Who stands behind a link, and with what right."""
    said = {_who(reason.provenance) for reason in row.reasons}
    return sorted(said | ({f"{_who(row.native)} on GitHub itself"} if row.native else set()))


def _who(provenance: Provenance | None) -> str:
    return f"{provenance.login} ({provenance.right.name.lower()})" if provenance else "nobody"


if __name__ == "__main__":
    register_features()
    sys.stdout.write(told(Path(sys.argv[1])))

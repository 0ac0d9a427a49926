"""Keeps the links of a description confirmed when its issue moves to another repository.

GitHub shows the moved description as a new text of the issue's author, whoever had edited or confirmed it. The two
webhooks of a transfer come in any order, so whichever is second passes the confirmations on.
"""

from collections.abc import Iterator

from bot.record.fact import EvidenceStated
from bot.record.link import LinkVouched, Origin
from bot.state.fold.moves import move_link
from bot.state.model import State, Statement
from bot.vocabulary import IssueId, Permission


def pass_on_confirmations(
    old: IssueId, new: IssueId, description: Statement | EvidenceStated, state: State
) -> Iterator[LinkVouched]:
    """Confirm each link in the ``description`` of ``new`` that the known description of ``old`` confirms."""
    earlier = state.statements.get(Origin(old))
    has_right = description.provenance.right.covers(Permission.TRIAGE)
    if earlier is None or description.text is None or has_right:
        return
    stated = {evidence.link for evidence in description.evidence}
    for link in dict.fromkeys(evidence.link for evidence in earlier.evidence):
        record = state.links[link]
        moved = move_link(link, old, new)
        if moved in stated and record.is_confirmed_by_text(Origin(old)):
            by = record.vouched.provenance if record.vouched else earlier.provenance
            texts = record.vouched.texts if record.vouched else ()
            yield LinkVouched(moved, by, tuple(sorted({*texts, description.text})))

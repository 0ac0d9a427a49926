"""Keeps the links of a description confirmed when its issue moves to another repository.

GitHub shows the moved description as a new text of the issue's author, whoever had edited or confirmed it. The two
webhooks of a transfer come in any order, so whichever is second passes the confirmations on.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId, Permission
from bot.record.fact import LinkEvidenceStated
from bot.record.link import Origin
from bot.record.link_facts import LinkMentionConfirmed
from bot.state.fold.transfers import move_link
from bot.state.model import State, Statement


def transfer_link_confirmations(
    old_item: IssueId, new_item: IssueId, description: Statement | LinkEvidenceStated, state: State
) -> Iterator[LinkMentionConfirmed]:
    """Confirm each link in the ``description`` of ``new_item`` that the known description of ``old_item`` confirms."""
    old_statement = state.statements.get(Origin(old_item))
    has_right = description.provenance.right.is_at_least(Permission.TRIAGE)
    if old_statement is None or description.text is None or has_right:
        return
    stated_links = {evidence.link for evidence in description.evidence}
    for link in dict.fromkeys(evidence.link for evidence in old_statement.evidence):
        record = state.links[link]
        moved_link = move_link(link, old_item, new_item)
        if moved_link in stated_links and record.is_confirmed_by_text(Origin(old_item)):
            provenance = record.vouched.provenance if record.vouched else old_statement.provenance
            texts = record.vouched.texts if record.vouched else ()
            yield LinkMentionConfirmed(moved_link, provenance, tuple(sorted({*texts, description.text})))

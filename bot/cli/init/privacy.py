"""What ``ecos init`` says about naming the items of private repositories."""

from collections.abc import Iterator

from bot.cli.checkup.hidden_links import list_privacy_warnings
from bot.cli.client.ledger import Opened
from bot.cli.init.files import Answers
from bot.cli.scan.session import Session
from bot.vocabulary import Visibility


def list_organizations(session: Session) -> tuple[str, ...]:
    owners = {found.snapshot.name.owner for found in session.selected if not found.is_personal}
    return tuple(sorted(owners))


def explain_privacy(session: Session, ledger: Opened, answers: Answers) -> Iterator[str]:
    """Say what the new policy shows of private repositories, and what stays hidden."""
    private = [
        found for found in session.selected if found.snapshot.visibility is Visibility.PRIVATE
    ]
    if any(found.is_personal for found in private):
        yield (
            "ecos names a private item in another private repository if all readers there can read it too "
            "(`trust_same_readers`). A collaborator whom you add later can read what ecos wrote until then, "
            "also in the history of edits."
        )
    if not all(found.is_personal for found in private):
        yield (
            "An organization's private repositories do not name each other's items. To let them, whoever reads "
            f"them, add `{answers.format_trust_line()}` to the policy."
        )
    for warning in list_privacy_warnings(session.state, ledger.history.text, answers.policy()):
        yield f"Warning: {warning}."

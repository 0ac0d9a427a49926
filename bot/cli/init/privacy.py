"""Explains, for ``ecos init``, where ecos may mention the items of private repositories."""

from collections.abc import Iterator

from bot.basics.vocabulary import Visibility
from bot.cli.checkup.hidden_links import list_privacy_warnings
from bot.cli.client.ledger import LedgerView
from bot.cli.init.files import InitAnswers
from bot.cli.scan.session import ScanSession


def list_organizations(session: ScanSession) -> tuple[str, ...]:
    owners = {repository.snapshot.name.owner for repository in session.selected if not repository.is_personal}
    return tuple(sorted(owners))


def explain_privacy(session: ScanSession, ledger: LedgerView, answers: InitAnswers) -> Iterator[str]:
    """Yield sentences that say what the new policy reveals of private repositories, and what stays hidden."""
    private = [repository for repository in session.selected if repository.snapshot.visibility is Visibility.PRIVATE]
    if sum(repository.is_personal for repository in private) > 1:
        yield (
            "A plan may use the issues and code of several private repositories if the same people can read "
            "them. A collaborator whom you add later can read what ecos wrote until then, "
            "also in the history of edits."
        )
    if not all(repository.is_personal for repository in private):
        yield (
            "An organization's private repositories do not name each other's items. To let them, whoever reads "
            f"them, add `{answers.format_trust_line()}` to ecosystem.yml."
        )
    for warning in list_privacy_warnings(session.state, ledger.history.get_text, answers.build_policy()):
        yield f"Warning: {warning}."

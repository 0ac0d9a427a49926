"""Records the last confirmation of suggestions in each thread, so that ``/ecos undo`` can make them wait again."""

from collections.abc import Iterable, Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.plans.suggestions.facts import SuggestionsChanged
from bot.record.kind import Fact, kind
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkDeclinedByCommand
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.suggestions import Suggestion
from bot.state.model import State
from bot.state.tables import FeatureTable


class Confirmation(Record):
    """A suggestion of ``plan`` that a person has confirmed, with the link that this made."""

    plan: IssueId
    suggestion: Suggestion
    link: Link


class LastConfirmations(Record):
    """What the last ``/ecos confirm`` in a thread has confirmed, and its time."""

    confirmations: tuple[Confirmation, ...]
    at: Instant


LAST_CONFIRMATIONS = FeatureTable("confirmed-suggestions", IssueId, LastConfirmations)


@kind("suggestions-confirmed")
class SuggestionsConfirmed(Fact):
    """Somebody confirmed suggestions in the thread of ``item``, or about it on the terminal."""

    item: IssueId
    confirmations: tuple[Confirmation, ...]
    at: Instant

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        last = LAST_CONFIRMATIONS.of(branch).get(self.item)
        earlier = last.confirmations if last and last.at == self.at else ()  # Each item of a list has its own fact.
        confirmations = tuple(dict.fromkeys((*earlier, *self.confirmations)))
        LAST_CONFIRMATIONS.put(branch, self.item, LastConfirmations(confirmations, self.at), index)

    def describe(self, log: LogFormatter) -> str:
        return f"suggestions were confirmed in {log.format_item(self.item)}"


def list_last_confirmations(item: IssueId, state: State) -> Iterator[Confirmation]:
    """Yield what the last ``/ecos confirm`` at ``item`` has confirmed, as far as it is still the source of the link."""
    last = LAST_CONFIRMATIONS.of(state).get(item)
    if last is None:
        return
    for confirmation in last.confirmations:
        record = state.links.get(confirmation.link)
        if record and record.declaration and record.declaration.at == last.at:
            yield confirmation


def build_withdrawal_facts(confirmations: Iterable[Confirmation], by: Provenance) -> Iterator[Fact]:
    """Yield the facts that take ``confirmations`` back. That is no rejection, so the suggestions wait again."""
    for confirmation in confirmations:
        yield LinkDeclinedByCommand(confirmation.link, by, undoes_draft=True)
        yield SuggestionsChanged(confirmation.plan, found=(confirmation.suggestion,))

"""Defines the facts that change the link between two items."""

from bot.basics.vocabulary import DraftId, Instant, IssueId, TextId
from bot.record.kind import Fact, kind
from bot.record.link import InferredLink, Link, Origin, Provenance
from bot.record.log_text import LogFormatter, format_provenance


@kind("links-inferred")
class LinksInferred(Fact):
    """The fact that lists all links that the title and the branch of ``pull`` imply. They replace the earlier ones."""

    pull: IssueId
    provenance: Provenance
    """The author of the pull request."""
    at: Instant
    inferences: tuple[InferredLink, ...]

    def describe(self, log: LogFormatter) -> str:
        if not self.inferences:
            return f"the title and the branch of {log.format_item(self.pull)} no longer imply a link"
        links = "; ".join(
            f"{log.format_link(inference.link)}, by its {inference.clue}, with {log.quote_span(inference.words)}"
            for inference in self.inferences
        )
        return f"the pull request of {format_provenance(self.provenance)} implies {links}"


@kind("link-declared")
class LinkAddedByCommand(Fact):
    """The fact that a person linked two items by command. The link lasts until somebody unlinks them."""

    link: Link
    origin: Origin | None
    provenance: Provenance
    at: Instant = Instant(0)
    draft: DraftId | None = None
    """The draft that listed the link, if the command was its approval."""

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} linked: {log.format_link(self.link)}" + (
            f", by approving draft {self.draft}" if self.draft else ""
        )


@kind("link-declined")
class LinkDeclinedByCommand(Fact):
    """The fact that a person unlinked two items. The texts that state the link do not count until they change."""

    link: Link
    provenance: Provenance
    native_stays: bool = False
    """Whether a relation that a person made on GitHub itself still counts."""
    undoes_draft: bool = False
    """Whether the person only undid the approval of a draft. Texts that state the link then still count."""

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} unlinked: {log.format_link(self.link)}"


@kind("link-vouched")
class LinkMentionConfirmed(Fact):
    """The fact that somebody with triage rights confirmed a mention in ``texts``. An edit of these needs a
    new confirmation.
    """

    link: Link
    provenance: Provenance
    texts: tuple[TextId, ...]

    def describe(self, log: LogFormatter) -> str:
        texts = f"as {len(self.texts)} text(s) say it"
        return f"{format_provenance(self.provenance)} confirmed, {texts}: {log.format_link(self.link)}"


@kind("link-restored")
class RetainedLinkDataRestored(Fact):
    """The fact that both ends of ``link`` are known again, so that the texts that had been overruled are
    overruled again.
    """

    link: Link

    def describe(self, log: LogFormatter) -> str:
        return f"both ends are known again: {log.format_link(self.link)}"

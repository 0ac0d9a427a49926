"""The facts about GitHub's own relations, and the action that makes or removes one."""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.github.writes.classify import MAX_REASON_LENGTH
from bot.record.action import DesiredStateAction
from bot.record.detail import WriteOutcomeDetail
from bot.record.kind import Fact, kind
from bot.record.link import Link, MirrorEnd, Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.payload import Done
from bot.state import graph
from bot.state.model import State
from bot.state.native_relations import Native
from bot.state.pending import PendingAction
from bot.text.escape import quote_as_code

_RESULT_DESCRIPTIONS = {
    MirrorEnd.MADE: "it shows on GitHub, made by ecos",
    MirrorEnd.THEIRS: "somebody had made it on GitHub already",
    MirrorEnd.GONE: "it does not show on GitHub",
    MirrorEnd.OTHER_PARENT: "not mirrored: the issue already has another parent",
    MirrorEnd.REFUSED: "not mirrored: GitHub refused it",
    MirrorEnd.FULL: "not mirrored: GitHub allows at most 100 sub-issues, and 50 dependencies each way",
    MirrorEnd.CIRCLE: "not mirrored: it would close a cycle",
}


@kind("native-observed")
class NativeObserved(Fact):
    """Somebody made the relation on GitHub that corresponds to ``link``."""

    link: Link
    provenance: Provenance
    at: Instant
    """GitHub's time of the change."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        graph.record_native_relation(branch, self.link, Native(self.provenance, self.at), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} made it so on GitHub: {log.format_link(self.link)}"


@kind("native-removed")
class NativeRemoved(Fact):
    """Somebody removed the relation for ``link`` on GitHub, even if another person had made it."""

    link: Link
    provenance: Provenance
    at: Instant

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        graph.record_native_relation_removed(branch, self.link, self.at, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} took it away on GitHub: {log.format_link(self.link)}"


@kind("mirror-declined")
class MirrorDeclined(Fact):
    """A person undid the relation that ecos made on GitHub for ``link``. The link stays."""

    link: Link
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        graph.record_mirror_undone(branch, self.link, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} had ecos remove it on GitHub: {log.format_link(self.link)}"


@kind("mirror")
class MirrorLink(DesiredStateAction):
    """Make GitHub's own relation for ``link``, or remove it, as the state requires when this runs."""

    link: Link

    @property
    def item(self) -> IssueId:
        return self.link.source

    @property
    def affected_threads(self) -> tuple[IssueId, ...]:
        return self.link.source, self.link.target

    @property
    def updated_property_key(self) -> str:
        end = self.link.target
        return f"{self.link.relation.value} {end.repo}/{end.number}"

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        ended = done.details.get(MirrorEnded)
        if ended is not None:
            graph.record_mirror_outcome(branch, self.link, ended.end, index, ended.refusal)

    def fold_refusal(self, branch: State, reason: str, index: Index) -> None:
        """Record that GitHub refused this action, unless it was to remove a relation that ecos made.

        A relation that GitHub refuses to make does not exist there, but one that it refuses to remove still does.
        """
        record = branch.links.get(self.link)
        if record is not None and not record.native.is_made_by_ecos:
            graph.record_mirror_outcome(branch, self.link, MirrorEnd.REFUSED, index, reason)


@kind("mirror-ended")
class MirrorEnded(WriteOutcomeDetail):
    """Records how an attempt to make or remove a relation on GitHub ended."""

    end: MirrorEnd
    refusal: str = ""
    """GitHub's status and message, if it refused."""

    def describe(self, log: LogFormatter) -> str:
        quote = f": {quote_as_code(self.refusal, MAX_REASON_LENGTH)}" if self.refusal else ""
        return f"{_RESULT_DESCRIPTIONS[self.end]}{quote}"

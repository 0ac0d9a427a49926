"""Links the issues of a split that the ledger lacks, as after a restore or in a new data folder.

Only issues of ecos's own account count. None of them is approved for agents, since its text may have changed.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import Instant, IssueId, Permission, Relation, TextId, UserId
from bot.features.agents.split.origin import SplitOrigin, digest_plan_entries, find_origin_plan, parse_split_origin
from bot.features.agents.split_drafts.facts import SPLIT_ISSUES, SPLITS, PartRecognised
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.own_issue_finder import OwnIssueFinder
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import Link, Origin, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.log_text import LogFormatter
from bot.record.payload import Received
from bot.record.text import TextLookup
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know_if_reachable
from bot.work.endings import is_dropped


@kind("part-found")
class PartFound(FeatureInbound):
    """Reports an issue ``part`` that ecos once filed for the plan ``item``."""

    item: IssueId
    part: IssueId
    needs: tuple[IssueId, ...]
    text: TextId | None
    lines: tuple[int, ...]
    """The start offsets, in the plan's description ``text``, of the entries that the issue was filed for."""

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.part)} says that ecos filed it for {log.format_item(self.item)}"


class PartFinder(OwnIssueFinder[SplitOrigin]):
    """The worker that finds ecos's own issues whose footer names a split, and has them linked to their plan.

    An issue may be read before its plan, and then waits for it.
    """

    @property
    def busy(self) -> bool:
        return any(self._list_parts_ready_to_link())

    def _is_recorded(self, item: IssueId) -> bool:
        return item in SPLIT_ISSUES.of(self._context.state)

    def _read_mark(self, item: IssueId, body: str) -> SplitOrigin | None:
        return parse_split_origin(body)

    async def _link_ready_issues(self) -> None:
        context = self._context
        for part, plan in [*self._list_parts_ready_to_link()]:
            part_found = build_part_found(part, plan, self._unlinked[part], context.state, context.words)
            cause = f"part:{part.repo}/{part.number}@{context.state.applied_index}"
            await context.propose(Received(part_found), cause)
            await context.wait_for_decision(cause)
            if not _was_plan_edited_since(part_found, context.state):
                self._unlinked.pop(part, None)
        for part in [*self._unlinked]:
            if not _needs_linking(part, self._context.state):
                del self._unlinked[part]

    def _list_parts_ready_to_link(self) -> Iterator[tuple[IssueId, IssueId]]:
        """Yield the issues that can be linked now, each with its plan.

        Nothing is linked while the plan's split is underway, since an issue that is being filed may be seen
        before its receipt.
        """
        state = self._context.state
        if self._context.is_upgrading:
            return
        for part, origin in sorted(self._unlinked.items()):
            plan = find_origin_plan(origin, state)
            if plan is None or plan not in state.items or not _needs_linking(part, state):
                continue
            split = SPLITS.of(state).get(plan)
            is_unread = plan.repo in state.imports and plan not in PLAN_ENTRIES.of(state)
            if not is_unread and not (split and split.underway):
                yield part, plan


def build_part_found(part: IssueId, plan: IssueId, origin: SplitOrigin, state: State, words: TextLookup) -> PartFound:
    """Build the ``PartFound`` for ``part``, with the lines of ``plan`` that it was filed for."""
    entries = PLAN_ENTRIES.of(state).get(plan)
    if entries is None:
        return PartFound(plan, part, origin.needs, None, ())
    digests = digest_plan_entries(words(entries.text) or "")
    lines = tuple(start for start, digest in digests.items() if digest in origin.lines)
    return PartFound(plan, part, origin.needs, entries.text, lines)


def _needs_linking(part: IssueId, state: State) -> bool:
    """Return whether ``part`` is a known issue that is not yet recorded as part of a split.

    An issue that was closed as not planned does not count, since its split may have been undone.
    """
    return part in state.items and part not in SPLIT_ISSUES.of(state) and not is_dropped(part, state)


def _was_plan_edited_since(part_found: PartFound, state: State) -> bool:
    """Return whether the plan was edited after the part's lines were looked for. Then they are looked for again."""
    entries = PLAN_ENTRIES.of(state).get(part_found.item)
    return entries is not None and entries.text != part_found.text


def link_found_part(inbound: Inbound, situation: Situation) -> Decision:
    """Decide to link the issue of a ``PartFound`` to its plan, its lines and its blockers."""
    if not isinstance(inbound, PartFound):
        return EMPTY_DECISION
    facts = list_part_facts(inbound, situation.known, situation.own_user, situation.now)
    return Decision(facts) if facts else EMPTY_DECISION


def list_part_facts(part_found: PartFound, state: State, own_user: UserId, now: Instant) -> tuple[Fact, ...]:
    """List the facts that link a found part to its plan, its lines and its blockers, or none if it cannot be
    linked now.
    """
    plan = part_found.item
    part = part_found.part
    if plan not in state.items or not _needs_linking(part, state) or _was_plan_edited_since(part_found, state):
        return ()
    by = Provenance(own_user, "ecos", Permission.TRIAGE)
    blockers = (Link(part, Relation.DEPENDS_ON, blocker) for blocker in part_found.needs)
    declared = (
        LinkAddedByCommand(link, Origin(part), by, now)
        for link in (Link(part, Relation.PART_OF, plan), *blockers)
        if link.target != part and link.target.repo in state.repositories
        if may_readers_know_if_reachable(state, link.target.repo, part.repo)
    )
    return (*declared, PartRecognised(plan, part, part_found.text, part_found.lines))


def _list_state_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PartFound):
        yield from map(make_item_key, (inbound.part, *inbound.needs))


NEEDS = DecisionNeeds(_list_state_keys)

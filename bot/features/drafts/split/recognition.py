"""Links the issues of a split that the ledger lacks, as after a restore or in a new data folder.

Only issues of ecos's own account count. None of them is approved for agents: its text may have changed since.
"""

from collections.abc import Iterator

from bot.features.drafts.split.facts import PARTS, SPLITS, PartRecognised
from bot.features.drafts.split.origin import SplitOrigin, digest_lines, find_plan, read_origin
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.orchestrator.sync.own_issue_finder import OwnIssueFinder
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import Link, LinkDeclared, Origin, Provenance
from bot.record.payload import Received
from bot.record.text import TextLookup
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know_if_reachable
from bot.vocabulary import Instant, IssueId, Permission, Relation, TextId, UserId
from bot.work.endings import is_dropped


@kind("part-found")
class PartFound(FeatureInbound):
    """ecos once filed ``part`` for the plan ``item``: for the entries at ``lines`` of its description ``text``."""

    item: IssueId
    part: IssueId
    needs: tuple[IssueId, ...]
    text: TextId | None
    lines: tuple[int, ...]


class PartFinder(OwnIssueFinder[SplitOrigin]):
    """Finds the issues that name a split. One may be read before its plan."""

    @property
    def busy(self) -> bool:
        return any(self._list_due())

    def _is_recorded(self, item: IssueId) -> bool:
        return item in PARTS.of(self._context.state)

    def _read_mark(self, item: IssueId, body: str) -> SplitOrigin | None:
        return read_origin(body)

    async def _link_ready_issues(self) -> None:
        context = self._context
        for part, plan in [*self._list_due()]:
            found = describe_part(part, plan, self._unlinked[part], context.state, context.words)
            cause = f"part:{part.repo}/{part.number}@{context.state.applied}"
            await context.propose(Received(found), cause)
            await context.wait_for_decision(cause)
            if not _is_outdated(found, context.state):
                self._unlinked.pop(part, None)
        for part in [*self._unlinked]:
            if not _is_unlinked(part, self._context.state):
                del self._unlinked[part]

    def _list_due(self) -> Iterator[tuple[IssueId, IssueId]]:
        """List the issues to link now, each with its plan. One that is being filed may be seen before its receipt."""
        state = self._context.state
        if self._context.is_upgrading:
            return
        for part, origin in sorted(self._unlinked.items()):
            plan = find_plan(origin, state)
            if plan is None or plan not in state.items or not _is_unlinked(part, state):
                continue
            split = SPLITS.of(state).get(plan)
            is_unread = plan.repo in state.imports and plan not in PLAN_ENTRIES.of(state)
            if not is_unread and not (split and split.underway):
                yield part, plan


def describe_part(
    part: IssueId, plan: IssueId, origin: SplitOrigin, state: State, words: TextLookup
) -> PartFound:
    """Find the lines of ``plan`` for which ``part`` was filed."""
    entries = PLAN_ENTRIES.of(state).get(plan)
    if entries is None:
        return PartFound(plan, part, origin.needs, None, ())
    digests = digest_lines(words(entries.text) or "")
    lines = tuple(start for start, digest in digests.items() if digest in origin.lines)
    return PartFound(plan, part, origin.needs, entries.text, lines)


def _is_unlinked(part: IssueId, state: State) -> bool:
    """An issue that was closed as not planned is none: its split may have been undone."""
    return part in state.items and part not in PARTS.of(state) and not is_dropped(part, state)


def _is_outdated(found: PartFound, state: State) -> bool:
    """Tell whether the plan was edited after its lines were looked for. Then they are looked for again."""
    entries = PLAN_ENTRIES.of(state).get(found.item)
    return entries is not None and entries.text != found.text


def link_found_part(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, PartFound):
        return EMPTY_DECISION
    facts = list_part_facts(inbound, situation.known, situation.own_user, situation.now)
    return Decision(facts) if facts else EMPTY_DECISION


def list_part_facts(found: PartFound, state: State, me: UserId, now: Instant) -> tuple[Fact, ...]:
    """List the facts that link the part to its plan, its lines and its blockers; none if that is not due."""
    plan = found.item
    part = found.part
    if plan not in state.items or not _is_unlinked(part, state) or _is_outdated(found, state):
        return ()
    by = Provenance(me, "ecos", Permission.TRIAGE)
    blockers = (Link(part, Relation.DEPENDS_ON, blocker) for blocker in found.needs)
    declared = (
        LinkDeclared(link, Origin(part), by, now)
        for link in (Link(part, Relation.PART_OF, plan), *blockers)
        if link.target != part and link.target.repo in state.repositories
        if may_readers_know_if_reachable(state, link.target.repo, part.repo)
    )
    return (*declared, PartRecognised(plan, part, found.text, found.lines))


def _list_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PartFound):
        yield from map(make_item_key, (inbound.part, *inbound.needs))


NEEDS = DecisionNeeds(_list_keys)
SENTENCE = LogDescription(
    PartFound,
    lambda found, log: (
        f"{log.format_item(found.part)} says that ecos filed it for {log.format_item(found.item)}"
    ),
)

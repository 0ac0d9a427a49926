"""What no replica can know about a run. It is recorded here, and checked when there is no pending work."""

from dataclasses import dataclass, field

from bot.basics.vocabulary import DeliveryId, DraftId, Index, Term
from bot.consensus.quorum import NodeId
from bot.crews.port import CrewRequest
from bot.github.port import Call


@dataclass(frozen=True, slots=True)
class StartedCrew:
    """``by`` gave a draft to a crew in ``term``, with the steps ``taken`` that it knew of at the entry ``at``."""

    by: NodeId
    term: Term | None
    draft: DraftId
    taken: frozenset[str]
    at: Index


@dataclass(slots=True)
class Watch:
    """``accepted``: deliveries answered 202; ``late``: writes of replicas that no longer led; ``crews``: runs."""

    accepted: list[DeliveryId] = field(default_factory=list)
    late: list[str] = field(default_factory=list)
    crews: list[StartedCrew] = field(default_factory=list)
    writes: int = 0

    def wrote(self, name: NodeId, term: Term, reigning: Term, call: Call) -> None:
        """``reigning``: the term of the newest committed entry when ``name`` asked whether it still leads."""
        self.writes += 1
        if reigning > term:
            what = f"{call.method} {call.path}"
            self.late.append(f"{name} writes {what} in term {term}, while {reigning} reigns")

    def started(self, name: NodeId, term: Term | None, request: CrewRequest, at: Index) -> None:
        taken = frozenset(step.name for step in request.done)
        self.crews.append(StartedCrew(name, term, request.draft, taken, at))

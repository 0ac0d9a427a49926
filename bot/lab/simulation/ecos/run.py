"""All of ecos: a small ecosystem at GitHub, its people, an operator, and the code of production at each member."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import DeliveryId, Duration, Index, Instant, TextId
from bot.consensus.quorum import NodeId
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT
from bot.lab.sandbox.faults import API_END, FaultSchedule, Rates, WebhookRates
from bot.lab.sandbox.journal import Delivered, Happened
from bot.lab.sandbox.model.records import Issue
from bot.lab.sandbox.wire import Webhook
from bot.lab.sandbox.world import World as Sandbox
from bot.lab.simulation.checks import Violated
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.ecos import founding
from bot.lab.simulation.ecos.admin import Admin
from bot.lab.simulation.ecos.census import FOUNDER, Census
from bot.lab.simulation.ecos.drafts import lost
from bot.lab.simulation.ecos.fleet import Fleet
from bot.lab.simulation.ecos.github import APP_ID, GitHub
from bot.lab.simulation.ecos.people import People, policy, seeded_store
from bot.lab.simulation.ecos.pipeline import Pipeline, SharedParts
from bot.lab.simulation.ecos.promises import broken, differing
from bot.lab.simulation.ecos.watch import Watch
from bot.lab.simulation.nemesis import Nemesis
from bot.lab.simulation.options import Options
from bot.lab.simulation.result import Violation
from bot.lab.simulation.run import Simulation
from bot.lab.simulation.timeline import SECOND, Micros
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record import codec
from bot.record.payload import WebhookDeliveriesReconciled, make_webhook_cause
from bot.record.policy import Policy
from bot.text.section import find_section
from bot.webhooks.endpoint import COMMITTED
from bot.webhooks.translate.table import has_translator

_DONE = (202, 204)
_ACTS = 14
_SOON = Duration(3_000)
LIMITS = ReplicaLimits(
    reconcile=Duration(20_000), grace=Duration(12_000), roll_up_gap=Duration(5_000), thumbs=_SOON, redraft=_SOON
)
"""As in production, but shorter where longer waits would test nothing more."""
_LATE_LISTING = Duration(60_000)
"""Longer than ``grace`` and ``reconcile`` together, so that a look passes over a delivery."""
_HEALING: Micros = 300 * SECOND
_OWED: Micros = 3_600 * SECOND
"""Virtual time. It is long, since GitHub may have asked for a long pause."""
_PROBE = codec.encode_as_proposal(WebhookDeliveriesReconciled(Instant(0)), "probe")
"""It has no effect: deliveries were checked up to time 0."""


class EcosSimulation(Simulation):
    """A group is founded, and runs with faults. Then it must heal, and a majority must do all pending work."""

    def __init__(self, options: Options, *, whole: bool = False) -> None:
        super().__init__(options, [FOUNDER], whole=whole)
        world, seed = self._world, options.seed
        self._dice = Dice(seed, "whole")
        self._sandbox = Sandbox(seeded_store(), _faults(seed))
        if Dice(seed, "listing").chance(0.6):
            self._sandbox.list_deliveries_late(_LATE_LISTING)
        self._github = GitHub(self._sandbox, world.timeline, seed, self._deliver)
        self._people = People(self._github, world.timeline, seed)
        self._watch, self._census = Watch(), Census(world)
        shared = SharedParts(world, self._github, LIMITS, self._watch, self._census)
        self._hosts = self._fleet = Fleet(shared)
        self._admin = Admin(shared, self._fleet)
        self._founder = self._fleet.host(NodeId(1))
        self._placed = Index(0)
        self._patient, self._begun = self._dice.chance(0.3), False
        world.network.connect(self._fleet.deliver)
        world.checks.on_agreed = self._census.agreed

    def _play(self) -> Iterator[Violation]:
        world, nemesis = self._world, Nemesis(self._world, self._fleet)
        self._found()
        self._admin.begin()
        nemesis.begin()
        self._begin()
        world.timeline.run(world.options.seconds * SECOND)
        for one in (world.network, self._admin, nemesis):
            one.calm()
        self._sandbox.faults = FaultSchedule()
        world.trace.note("faults end")
        self._wait("liveness", self._unsettled, _HEALING)
        self._wait("divergence", self._undetected, _HEALING)
        members = self._admin.members
        for name in self._dice.some(members, (len(members) - 1) // 4, (len(members) - 1) // 2):
            self._fleet.retire(name)
        self._wait("liveness", self._behind, _HEALING)
        self._wait("progress", self._owed, _OWED)
        yield from broken(world.checks.agreed, self._sandbox, self._watch, self._words)
        yield from lost(self._people.bodies(), self._sandbox)
        yield from differing({one.name: one.state for one in self._fleet.running})

    def _found(self) -> None:
        """On an empty ledger, on one with webhooks, or on one whose policy does not list the people's owner yet."""
        world, host = self._world, self._founder
        ledger = self._dice.choice(("empty", "with webhooks", "of another owner"))
        if ledger != "empty":
            listed = ledger == "with webhooks"
            founding.ran_alone(host, policy() if listed else Policy(owners=("another",)))
            if self._dice.chance(0.5):
                founding.was_in_a_group(host)
        if ledger == "with webhooks":
            self._people.live(3, SECOND // 10)
            world.timeline.run(SECOND)
        if ledger == "of another owner":
            world.timeline.after(world.options.seconds * SECOND // 3, self._bring)
        else:
            self._admin.policy = policy()
        world.trace.note(f"the group is founded on a ledger: {ledger}")
        names = map(NodeId, range(1, world.options.replicas + 1))
        founding.found(host, [*map(self._admin.issue, names)])
        world.checks.inherit(tuple(host.disk.read()))
        for guid in self._watch.accepted:
            if not host.disk.find_entries_by_key(make_webhook_cause(APP_ID, guid)):
                raise Violated("P1", f"{guid} was answered 202, and the group begins without it")

    def _bring(self) -> None:
        if self._census.owners != policy().owners:
            self._admin.bring(policy())
            self._world.timeline.after(20 * SECOND, self._bring)

    def _begin(self) -> None:
        """People wait until their owner is listed; some until ecos has found its repositories by itself."""
        found = any(one.state.repositories for one in self._fleet.running)
        self._begun = self._census.owners == policy().owners and (found or not self._patient)
        if not self._begun:
            self._world.timeline.after(self._world.options.tick, self._begin)
        else:
            self._people.live(_ACTS, self._world.options.seconds * SECOND // (2 * _ACTS))

    def _wait(self, check: str, missing: Callable[[], str | None], most: Micros) -> None:
        timeline = self._world.timeline
        end = timeline.now + most
        while (what := missing()) is not None:
            if timeline.now >= end:
                raise Violated(check, f"after {most / SECOND:.0f} s: {what}")
            timeline.run(timeline.now + SECOND)

    def _unsettled(self) -> str | None:
        """All members must come to vote, and have the policy."""
        admin, census = self._admin, self._census
        admin.finish()
        if not admin.steady:
            return f"the members are {[*census.seats]}, the electorate is {census.electorate}"
        if late := {*admin.members} - {one.name for one in self._fleet.serving if one.member.can_act}:
            return f"{sorted(late)} could not act"
        return None if self._begun else "the owner is not listed, or its repositories are not found"

    def _undetected(self) -> str | None:
        """Members compare their states after each change of the leader."""
        if not self._admin.diverged:
            return self._unsettled()
        if self._dice.chance(0.2):
            self._admin.transfer()
        return "a member with a damaged state still runs"

    def _behind(self) -> str | None:
        running = self._fleet.running
        if not self._placed:
            at = self._dice.choice(running)
            at.start(partial(self._probe, at))
        behind = [one.name for one in running if not 0 < self._placed <= one.state.applied_index]
        return f"no new proposal at {behind}" if behind else None

    async def _probe(self, at: Pipeline) -> None:
        with suppress(Outage):
            (receipt,) = await at.engine.append([_PROBE])
            self._placed = receipt.index

    def _owed(self) -> str | None:
        """The leader's pending work; None if there is none."""
        leader = next((one for one in self._fleet.running if one.replica.shell.is_leading), None)
        if leader is None or leader.state.applied_index < self._world.checks.committed:
            return "nobody acts on the whole log"
        state = leader.state
        undecided = [cause for cause, one in state.waiting_causes.items() if one.parked is None]
        owed = [undecided, list(state.outbox), list(state.imports), list(state.due_erasures)]
        if any(owed):
            return f"undecided, undone, to import, to erase: {owed}"
        if not self._sandbox.idle():
            return "webhooks are on their way"
        causes = (make_webhook_cause(APP_ID, guid) for guid in self._failed())
        return next((f"{one} has not come" for one in causes if not leader.replica.is_accounted_for(one)), None)

    def _failed(self) -> list[DeliveryId]:
        """Deliveries that ecos handles, and that no replica is known to have accepted."""
        journal = self._sandbox.journal
        events = [one for one in journal if isinstance(one, Happened)]
        copies = (entry for entry in journal if isinstance(entry, Delivered))
        accepted = {copy.guid for copy in copies if copy.status in _DONE}  # by any one copy
        meant = [one.guid for one in events if has_translator(one.event, one.action)]
        return [guid for guid in meant if guid not in accepted]

    def _counts(self) -> dict[str, int]:
        requests = self._sandbox.journal
        return super()._counts() | {
            "webhooks accepted": len(self._watch.accepted),
            "writes": self._watch.writes,
            "runs of crews": len(self._watch.crews),
            "sections": sum(map(_has_section, self._sandbox.store.issues.values())),
            "happenings at GitHub": len(requests),
        }

    def _deliver(self, webhook: Webhook) -> None:
        """Give the webhook to any running replica, since GitHub knows one address. Without one, there is no answer."""
        if not self._census.founded:
            status = founding.received(self._founder, webhook)
            if self._github.delivered(webhook, status) and status == COMMITTED.status:
                self._watch.accepted.append(webhook.guid)
        elif serving := self._fleet.serving:
            at = self._dice.choice(serving)
            at.start(partial(at.receive, webhook))
        else:
            self._github.delivered(webhook, 0)

    def _words(self, name: TextId) -> str | None:
        """From any disk that still has it."""
        for process in self._fleet.running:
            content = process.host.disk.get_text(name)
            if content is not None:
                return content
        return None


def _has_section(issue: Issue) -> bool:
    return find_section(issue.body, LINK_THEORY_ASPECT) is not None


def _faults(seed: int) -> FaultSchedule:
    dice = Dice(seed, "faults")
    rates = Rates(0.05, 0.02, 0.02, 0.03, 0.03, 0.03, 0.1, 0.03) if dice.chance(0.6) else Rates()
    webhooks = WebhookRates(0.2, 0.2, 0.2, longest_delay=Duration(5_000))
    return FaultSchedule(
        rates=rates,
        webhooks=webhooks if dice.chance(0.6) else WebhookRates(),
        stale_lists=Duration(3_000 if dice.chance(0.5) else 0),
        seed=dice.bits() % 2**32,
        parent_busy=Duration(50),
        sunset=API_END,
        dependabot=0.05,
    )

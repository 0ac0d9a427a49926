"""The report on a run: the audit, the hash of the folded ledger, and both as text and JSON."""

import json
from dataclasses import dataclass, field
from pathlib import Path

import apsw

from bot.basics.errors import BrokenInvariant, Misconfigured
from bot.basics.vocabulary import StateHash
from bot.lab.audit.auditor import Audit, audit, gather
from bot.lab.audit.checks import pulls_of
from bot.lab.audit.evidence import FinalRepository, Scene
from bot.lab.audit.projection import Projection, differences, project
from bot.lab.demo.crashable_bot import CrashableBot
from bot.lab.demo.polling import Polled
from bot.lab.demo.run import DemoRun, journal_of, ledger_of
from bot.lab.demo.timeouts import APP_ID
from bot.lab.sandbox.stories.story import Story
from bot.log.reader import LedgerReader
from bot.state.fold import evolve
from bot.state.snapshot import compute_state_hash

COUNTS = (
    *("deliveries", "decided", "actions", "links", "comments", "drafts"),
    *("duplicates", "lost", "twins_healed", "parked"),
)
_ENGINES = {
    "crew": "a crew (CrewAI)",
    "template": "ecos, without a model",
    "session": "quoting a session",
    "person": "a person who edited it",
}
NO_BOOKS = Audit(0, 0, 0, 0, 0, 0, 0, 0, 0, failures=())
"""For a ledger that cannot be read."""


@dataclass(frozen=True, slots=True)
class ChaosResult:
    """What chaos did, and how the result differs from that of a run without it."""

    seed: int
    kills: int
    power_losses: int
    different: tuple[str, ...]

    def as_json(self) -> dict[str, object]:
        return {"chaos": self.seed, "kills": self.kills, "power_losses": self.power_losses, "equal": not self.different}


@dataclass(frozen=True, slots=True)
class DemoReport:
    """``failures``: a sentence for each; ``expected``: how many expectations were checked.

    ``group``: the figures of replicas, or of polling.
    """

    audit: Audit
    hash: StateHash
    failures: tuple[str, ...]
    expected: int
    negative: int
    aftermath: ChaosResult | None = None
    group: dict[str, object] = field(default_factory=dict)

    @property
    def has_passed(self) -> bool:
        broken = self.audit.duplicates or self.audit.lost or self.audit.parked
        return not self.failures and not broken

    def as_json(self, seconds: float) -> str:
        """One object on one line."""
        counts = {name: getattr(self.audit, name) for name in COUNTS}
        wild = self._variant()
        engines = dict(self.audit.engines)
        rest = {"engines": engines, "state_hash": self.hash, "seconds": round(seconds, 2), "failures": self.failures}
        return json.dumps(counts | wild | rest, ensure_ascii=False)

    def as_table(self, seconds: float) -> str:
        """For people: whether all is well comes first."""
        rows = [f"  {name.replace('_', ' '):<12} {getattr(self.audit, name)}" for name in COUNTS]
        rows += self._drafters()
        wild = self._variant()
        rows += [f"  {name.replace('_', ' '):<12} {value}" for name, value in wild.items()]
        rows += [f"  state hash   {self.hash[:16]}", f"  seconds      {seconds:.1f}"]
        judged = f"{self.expected} expectations ({self.negative} of them negative)"
        head = f"All checks passed: {judged} and the log."
        if not self.has_passed:
            head = f"Some checks failed, of {judged} and the log:\n" + "\n".join(
                f"  - {failure}" for failure in self.failures
            )
        return "\n".join((head, *rows))

    def _variant(self) -> dict[str, object]:
        return (self.aftermath.as_json() if self.aftermath else {}) | self.group

    def _drafters(self) -> list[str]:
        """Who wrote the drafts, and why no crew did."""
        wrote = self.audit.engines.items()
        rows = [f"  drafted by   {_ENGINES[engine]}: {count}" for engine, count in wrote]
        return rows + [f"  no crew      {one}" for one in self.audit.trouble]


def reckon(
    stage: DemoRun, story: Story, folder: Path, failures: tuple[str, ...], calm: Projection | None = None
) -> DemoReport:
    """Audit a run. ``failures``: those already known; ``calm``: the result without chaos or a liar, to compare with."""
    whole = all(act.label is None or act.label in stage.names for act in story.acts)
    expect = story.expect if whole else ()  # an interrupted run cannot meet them
    lacking = _lacking(stage.polled)
    expect = tuple(one for one in expect if one.fields.get("needs") not in lacking)
    try:
        audited = audit(journal_of(folder), ledger_of(folder), scene_of(stage), expect)
        folded = _folded(folder)
        wild = projection_of(stage, folder)
    except (Misconfigured, BrokenInvariant, apsw.Error) as unreadable:
        lost = (*failures, f"the log cannot be read: {unreadable}")
        return DemoReport(NO_BOOKS, StateHash(""), lost, 0, 0, _aftermath(stage, lost))
    if folded != compute_state_hash(stage.run.bot.state):
        failures = (*failures, "the database does not fold to the state that the bot is in")
    different = () if calm is None else differences(calm, wild)
    aftermath = _aftermath(stage, different)
    failures = (*failures, *audited.failures, *different)
    negative = sum(one.negative for one in expect)
    group: dict[str, object] = {}
    if stage.polled is not None:
        left_out = sum(one.fields.get("needs") in lacking for one in story.expect)
        group = {"polled_as": scene_of(stage).bot, "left_out": left_out}
    if stage.group is not None:
        apart = stage.group.differences()
        failures = (*failures, *apart)
        group = stage.group.figures() | {"agree": not apart}
        group |= {} if calm is None else {"equal": not different}
    return DemoReport(audited, folded, failures, len(expect), negative, aftermath, group)


def _lacking(polled: Polled | None) -> tuple[str, ...]:
    """What an expectation may need, and this run has not."""
    if polled is None:
        return ()
    return ("webhooks", "app") if polled.user else ("webhooks",)


def _aftermath(stage: DemoRun, different: tuple[str, ...]) -> ChaosResult | None:
    if stage.chaos is None or not isinstance(stage.bot, CrashableBot):
        return None
    losses = stage.bot.machine.losses if stage.bot.machine is not None else 0
    return ChaosResult(stage.chaos.seed, stage.bot.kills, losses, different)


def _folded(folder: Path) -> StateHash:
    with LedgerReader(ledger_of(folder)) as history:
        return compute_state_hash(evolve.fold_entries_up_to(history.read_rows(), history.get_head().index))


def projection_of(stage: DemoRun, folder: Path) -> Projection:
    """The result of the run, to compare with another run of the same story."""
    evidence = gather(journal_of(folder), ledger_of(folder), scene_of(stage))
    return project(evidence, journal_of(folder))


def scene_of(stage: DemoRun) -> Scene:
    """The names and ids in the sandbox."""
    store, polled = stage.world.store, stage.polled
    return Scene(
        APP_ID,
        store.users[polled.user.id if polled and polled.user else store.app.user].login,
        {str(name): repo for name, repo in store.names.items()},
        {
            repo.id: FinalRepository(str(store.full_name(repo)), repo.visibility.value)
            for repo in store.repositories.values()
        },
        stage.names,
        pulls_of(store),
        None if polled is None else _served(stage, polled),
    )


def _served(stage: DemoRun, polled: Polled) -> frozenset[int]:
    """The repositories of the policy's owners that ecos could reach from the start to the end."""
    store, policy = stage.world.store, stage.bot.settings.policy
    owners = {owner.casefold() for owner in policy.owners} if policy else set()
    return frozenset(
        repo
        for repo in polled.at_start & polled.reached()
        if not owners or store.full_name(store.repositories[repo]).owner.casefold() in owners
    )

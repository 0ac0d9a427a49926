"""Calls the engines, and checks the answers of the honest ones against the log."""

import asyncio
from collections.abc import Coroutine, Iterator
from typing import Any

from bot.basics.vocabulary import Term
from bot.consensus.pbft.committee import EXECUTOR
from bot.consensus.pbft.storage import RecordKind
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.pbft.checker import DISPUTED, FALSE
from bot.lab.simulation.pbft.members import Group, Process
from bot.lab.simulation.result import Violation
from bot.lab.simulation.world import World
from bot.log.errors import Disputed, NotCommitted, OutcomeUnknown
from bot.log.port import TERM_STARTED
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import TextsErased
from bot.record.text import Text, make_salted_text

_ALL = 2**31


class Clients:
    """``served``: the hosts that have got a receipt in :meth:`insist`."""

    def __init__(self, world: World, group: Group) -> None:
        self.served: set[int] = set()
        self._world, self._setup, self._group = world, group.setup, group
        self._checker = group.checker
        self._dice = Dice(group.setup.seed, "clients")
        self._tasks: set[asyncio.Task[None]] = set()
        self._made = self._answered = 0  # proposals; the highest index in an answer
        self._terms: list[Term] = []
        self._texts: dict[str, tuple[Text, ...]] = {}
        self._erasable: list[Text] = []
        self._never: list[str] = []

    def use(self, process: Process, seconds: float) -> None:
        """The load of so many ``seconds``."""
        dice, load = self._dice, self._setup.load
        if dice.chance(load.appends * seconds):
            self.append(process)
        if dice.chance(load.reads * seconds):
            self._start(process, self._read(process))
        if process.node == EXECUTOR and dice.chance(3 * seconds):
            self._start(process, self._claim(process))

    def append(self, process: Process) -> None:
        self._start(process, self._append(process, self._batch(process)))

    def insist(self, process: Process) -> None:
        """Append until there is a receipt."""

        async def once() -> None:
            if await self._append(process, [self._note("note")]):
                self.served.add(process.name)
            else:
                process.events.call_later(0.1, self.insist, process)

        self._start(process, once())

    def violations(self) -> Iterator[Violation]:
        """At the end of the run."""
        log, places = self._checker.log, self._checker.places
        for key in self._never:
            if key in places:
                yield Violation("answers", f"{key} is at {places[key]} after NotCommitted")
        erased = {name: one.entry.index for one in log for name in codec.list_erased_texts(one.entry)}
        self._world.counts["erased texts"] = len(erased)
        for host in self._group.honest:
            head = host.disk.get_head().index
            records = b"".join(one for kind in RecordKind for _, one in host.disk.read_records(kind, -1, _ALL))
            for key, texts in self._texts.items():
                for text in texts if places.get(key, _ALL) <= head else ():
                    here = host.disk.get_text(text.id)
                    if text.id not in erased and here != text.content:
                        yield Violation("texts are kept", f"{host.name} lacks a text of {key}")
                    if erased.get(text.id, _ALL) <= head and (here or text.salt in records):
                        yield Violation("texts are erased", f"{host.name} has a text of {key}")

    def _start(self, process: Process, work: Coroutine[Any, Any, Any]) -> None:
        def done(task: asyncio.Task[None]) -> None:
            self._tasks.remove(task)
            task.result()

        task = process.events.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(done)

    def _note(self, name: str, term: Term | None = None) -> Proposal:
        self._made += 1
        key = f"{name} {self._made}"
        salts = [b"salt %011d" % self._dice.between(0, 10**10) for _ in range(self._made % 3)]
        self._texts[key] = texts = tuple(make_salted_text(f"text of {key}", one) for one in salts)
        return Proposal("note", key, bytes(self._setup.load.bytes), texts, term)

    def _batch(self, process: Process) -> list[Proposal]:
        dice, setup = self._dice, self._setup
        if self._erasable and dice.chance(0.15):
            text = self._erasable.pop(dice.between(0, len(self._erasable) - 1))
            return [codec.encode_as_proposal(TextsErased((text.id,), "asked"), f"erase {text.id}")]
        name = DISPUTED if dice.chance(setup.disputed) else "note"
        name = FALSE if dice.chance(setup.false) else name
        term = dice.choice(self._terms[-2:]) if process.node == EXECUTOR and self._terms else None
        return [self._note(name, term) for _ in range(dice.between(1, 2))]

    async def _append(self, process: Process, batch: list[Proposal]) -> bool:
        counts, before, key = self._world.counts, self._answered, batch[0].key
        try:
            receipts = await process.engine.append(batch)
        except (Disputed, NotCommitted, OutcomeUnknown) as error:
            counts[f"answers {type(error).__name__}"] += 1
            if process.honest and isinstance(error, NotCommitted):
                self._never.append(key)
            if process.honest and isinstance(error, Disputed) and key.startswith("note"):
                self._checker.fail("answers", f"{key} is disputed, and no honest check refuses it")
            return False
        if process.honest:
            counts["receipts"] += 1
            for one, receipt in zip(batch, receipts, strict=True):
                entry = self._checker.log[receipt.index - 1].entry
                right = entry.key == one.key and one.term in (None, entry.term)
                if not right or entry.term != receipt.term or receipt.index <= before:
                    self._checker.fail("answers", f"{one.key} has {receipt}, where {entry.key} is")
                self._answered = max(self._answered, receipt.index)
                self._erasable += one.texts
        return True

    async def _read(self, process: Process) -> None:
        before = self._answered
        try:
            index = await process.engine.fetch_read_index()
        except NotCommitted:
            return
        self._world.counts["barriers"] += 1
        if process.honest and index < before:
            self._checker.fail("answers", f"a barrier of {process.name} is {index}, not {before}")

    async def _claim(self, process: Process) -> None:
        term = (await process.engine.claim_leadership()).term
        self._world.counts["terms"] += 1
        starts = (one.entry.term for one in self._checker.log if one.entry.kind == TERM_STARTED)
        if term in self._terms or term not in starts:
            self._checker.fail("answers", f"term {term} is not new, or not in the log")
        self._terms.append(term)

"""``performance``: the CPU time of the report on ledgers of two sizes, beside that of folding them alone."""

import tempfile
from collections.abc import Iterator
from itertools import count
from pathlib import Path
from time import process_time
from typing import Any

from benchmarks import fold
from benchmarks.harness.report import Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import history
from bot.basics.record import replace
from bot.basics.vocabulary import HOUR
from bot.features.agents.claims.facts import ClaimEnded, End, ItemClaimed
from bot.features.oversight.performance.report import WORK_METRICS, build_performance_report
from bot.features.oversight.performance.samples import SampleCollector
from bot.log.reader import LedgerReader
from bot.record.fact import Fact, RepositoryObserved
from bot.record.inbound import CommentWritten
from bot.record.payload import Decided, Payload, Received
from bot.state.feature_tables.claims import CLAIMS, ClaimHolder
from bot.state.fold.evolve import fold_entries_up_to
from bot.system.garbage_collector import pause_garbage_collector


def run(size: Size) -> dict[str, Any]:
    rows, floor = Rows(), Rows()
    for entries in (size.events // 10, size.events):
        with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as folder:
            path, name = Path(folder, "ledger.sqlite"), f"{entries:,} entries"
            fold.write(path, entries, _with_claims)
            for _ in range(size.repetitions):
                with LedgerReader(path) as ledger, pause_garbage_collector():
                    start = process_time()
                    samples = SampleCollector(ledger.read())
                    assert build_performance_report(samples, WORK_METRICS).total["claims"]
                    seconds = process_time() - start
                    claims = sum(one[1] == "claims" for at in samples.samples_by_item.values() for one in at)
                    rows.add(name, {"seconds": seconds, "claims": claims})
                    del samples
                    start = process_time()
                    fold_entries_up_to(ledger.read_rows(), ledger.get_head().index)
                    floor.add(f"folding {name}", {"seconds": process_time() - start})
    tables = {"ecos": rows.table(rows.samples), "floor": floor.table(floor.samples)}
    return {"name": "performance", "peers": {}, "ratios": {}, "notes": {}, **tables}


def _with_claims(now: history.Clockwork) -> Iterator[tuple[Payload, str]]:
    """Each decision also begins or ends a claim of one of 50 agents."""
    agents, more = count(), list[Fact]()
    for payload, key in history.payloads(now):
        if isinstance(payload, Received) and isinstance(payload.inbound, CommentWritten):
            item, source = payload.inbound.item.id, payload.inbound.source
            claimed = ItemClaimed(item, ClaimHolder(f"agent-{next(agents) % 50}"), HOUR)
            more = [ClaimEnded(item, End.EXPIRED) if item in CLAIMS.of(now.state) else claimed]
            if source.repository and item.repo not in now.state.repositories:
                more.append(RepositoryObserved(source.repository, source.installation))
        if isinstance(payload, Decided):
            yield replace(payload, facts=(*more, *payload.facts)), key
        else:
            yield payload, key

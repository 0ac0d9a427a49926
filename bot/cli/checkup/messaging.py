"""What ``ecos doctor`` says about events and queues."""

from collections.abc import Iterator, Mapping
from typing import Any

from bot.cli.checkup.finding import Finding, ok, warn, wrong


def messaging(told: Mapping[str, Any]) -> Iterator[Finding]:
    """``told``: the report of the running bot."""
    report = told.get("messaging")
    if report is None:
        return
    faults = report["faults"]
    for fault in dict.fromkeys(faults.values()):
        yield wrong(", ".join(name for name in faults if faults[name] == fault), fault)
    if not faults:
        yield ok("events", f"published in {report['bus']}")
    for name, jobs in report["jobs"].items():
        if jobs["dead"]:
            yield warn(f"queue {name}", f"{jobs['dead']} dead: `ecos jobs` says why")
        if jobs["waiting"] and not jobs["running"]:
            advice = "start `ecos worker`, or see ECOS_LOCAL_QUEUES"
            yield warn(f"queue {name}", f"{jobs['waiting']} waiting, none running: {advice}")

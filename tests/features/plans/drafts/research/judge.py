"""Scores the reference checker against labelled references, for `make references`.

The real clients talk to the fake arXiv and Crossref services.
"""

import asyncio
import sys
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from bot.features.plans.drafts.research.matcher import CheckedReference
from bot.features.plans.drafts.research.paper_search import PaperSearch
from bot.features.plans.drafts.research.references import find_references
from bot.lab.sandbox.papers.catalogue import Work
from tests.features.plans.drafts.research.served import serve_fake_paper_services

DATA_SETS = ("references", "held_out")
"""The names of the YAML files with labelled references."""
ALARM_STATUSES = ("differs", "not-found")
"""The statuses that report a reference as wrong."""


@cache
def load_labelled_data(name: str) -> Any:
    """Load the YAML file of labelled references called ``name``."""
    return yaml.safe_load(Path(__file__).with_name(f"{name}.yml").read_text("utf-8"))


def load_works(name: str) -> dict[str, Work]:
    """Return the publications of the first data set and of the data set ``name``, by their keys."""
    return {
        entry["key"]: Work(
            entry["title"],
            [f"{author['given']} {author['family']}" for author in entry["authors"]],
            entry["year"],
            **{"arxiv" if entry["service"] == "arxiv" else "doi": entry["id"]},
        )
        for entry in (*load_labelled_data(DATA_SETS[0])["works"], *load_labelled_data(name).get("works", ()))
    }


def matches_label(row: Any, checked: CheckedReference | None, works_by_key: dict[str, Work]) -> bool:
    """Return whether a check agrees with its labelled row on the status, the differing fields and the paper.

    Papers are compared by title, so a preprint of the expected work counts too.
    """
    if checked is None or (checked.status, {*checked.differs}) != (row["label"], {*row["differs"]}):
        return False
    return checked.paper is None or checked.paper.title.lower() == works_by_key[row["work"]].title.lower()


async def score_data_set(name: str) -> int:
    """Check every reference of a data set, print precision and recall, and return the number of mistakes."""
    works_by_key, pairs, wrong = load_works(name), [], []
    async with serve_fake_paper_services([*works_by_key.values()]) as services:
        for row in load_labelled_data(name)["references"]:
            read = find_references(f"## References\n\n{row['line']}")
            checked = await PaperSearch(services.library.ask).check_reference(read[0]) if read else None
            actual = checked.status.value if checked else "not read"
            pairs.append((row["label"], actual))
            if not matches_label(row, checked, works_by_key):
                wrong.append(f"  {row['label']}, but {actual}: {row['line']}")
    print(f"{name}.yml, model-labelled: {len(pairs) - len(wrong)}/{len(pairs)} right in every detail")
    for title, kinds in (
        *((status, (status,)) for status in ("found", *ALARM_STATUSES)),
        ("any alarm", ALARM_STATUSES),
    ):
        hits = sum(label in kinds and actual in kinds for label, actual in pairs)
        expected_count, reported_count = (sum(pair[side] in kinds for pair in pairs) for side in (0, 1))
        print(f"  {title:<10} precision {hits}/{reported_count}, recall {hits}/{expected_count}")
    alarms = [actual in ALARM_STATUSES for label, actual in pairs if label == "found"]
    print(f"  false alarms: {sum(alarms)} of {len(alarms)} right references", *wrong, sep="\n")
    return len(wrong)


if __name__ == "__main__":
    for file in sys.argv[1:] or DATA_SETS:
        asyncio.run(score_data_set(file))

"""`make references`: checks the labelled references through the real clients and the stand-ins."""

import asyncio
import sys
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from bot.features.drafts.research.matcher import CheckedReference
from bot.features.drafts.research.references import find_references
from bot.features.drafts.research.survey import PaperSearch
from bot.lab.sandbox.papers.catalogue import Work
from tests.features.drafts.research.served import served

FILES = ("references", "held_out")
ALARMS = ("differs", "not-found")


@cache
def labelled(name: str) -> Any:
    return yaml.safe_load(Path(__file__).with_name(f"{name}.yml").read_text("utf-8"))


def works(name: str) -> dict[str, Work]:
    return {
        one["key"]: Work(
            one["title"],
            [f"{author['given']} {author['family']}" for author in one["authors"]],
            one["year"],
            **{"arxiv" if one["service"] == "arxiv" else "doi": one["id"]},
        )
        for one in (*labelled(FILES[0])["works"], *labelled(name).get("works", ()))
    }


def is_right(row: Any, got: CheckedReference | None, known: dict[str, Work]) -> bool:
    """The verdict, the work (or its preprint), and what differs."""
    if got is None or (got.verdict, {*got.differs}) != (row["label"], {*row["differs"]}):
        return False
    return got.paper is None or got.paper.title.lower() == known[row["work"]].title.lower()


async def judge(name: str) -> int:
    """Print the figures, and return the number of mistakes."""
    known, pairs, wrong = works(name), [], []
    async with served([*known.values()]) as it:
        for row in labelled(name)["references"]:
            read = find_references(f"## References\n\n{row['line']}")
            got = await PaperSearch(it.library.ask).check_reference(read[0]) if read else None
            said = got.verdict.value if got else "not read"
            pairs.append((row["label"], said))
            if not is_right(row, got, known):
                wrong.append(f"  {row['label']}, but {said}: {row['line']}")
    print(
        f"{name}.yml, model-labelled: {len(pairs) - len(wrong)}/{len(pairs)} right in every detail"
    )
    for title, kinds in (*((one, (one,)) for one in ("found", *ALARMS)), ("any alarm", ALARMS)):
        hits = sum(label in kinds and said in kinds for label, said in pairs)
        due, given = (sum(pair[side] in kinds for pair in pairs) for side in (0, 1))
        print(f"  {title:<10} precision {hits}/{given}, recall {hits}/{due}")
    alarms = [said in ALARMS for label, said in pairs if label == "found"]
    print(f"  false alarms: {sum(alarms)} of {len(alarms)} right references", *wrong, sep="\n")
    return len(wrong)


if __name__ == "__main__":
    for file in sys.argv[1:] or FILES:
        asyncio.run(judge(file))

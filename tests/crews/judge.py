"""``make matching``: how well words alone match plan and work in labelled plans."""

import sys
from collections import Counter
from pathlib import Path

from bot.crews.brief import Pair
from bot.crews.findings import Finding, compute_findings
from bot.crews.matching import match_by_similar_words
from tests.crews.gold import OWN, Gold, load

COLUMNS = ("labelled", "right", "wrong", "disagree", "false disagree", "to check", "false to check")


def counted(gold: Gold) -> Counter[str]:
    """Pairs that the plan names itself are not counted."""
    named = {Pair(line.id, work) for line in gold.brief.theory for work in line.refers}
    labelled, pairs = (gold.pairs | gold.given_up) - named, {*match_by_similar_words(gold.brief)}
    counts = Counter(
        labelled=len(labelled), right=len(pairs & labelled), wrong=len(pairs - labelled)
    )
    for found in compute_findings(gold.brief, pairs, guessed=True):
        column = {Finding.CONTRADICTION: "disagree", Finding.DOUBT: "to check"}.get(found.finding)
        if column and found.item:
            counts[column] += 1
            counts[f"false {column}"] += found.item.id not in gold.contradictions
    return counts


def main(places: list[Path]) -> None:
    files = [one for at in places for one in (sorted(at.glob("*.yaml")) if at.is_dir() else [at])]
    if places and not (files and all(file.is_file() for file in files)):
        sys.exit("Give files like those in tests/crews/labelled/, or folders with such files.")
    rows = {file.stem: counted(load(file)) for file in files or OWN}
    rows["all"] = total = sum(rows.values(), Counter[str]())
    print(" " * 20, *COLUMNS, sep="  ")
    for name, counts in rows.items():
        print(name.ljust(20), *(str(counts[one]).rjust(len(one)) for one in COLUMNS), sep="  ")
    precision = total["right"] / max(1, total["right"] + total["wrong"])
    print(f"precision {precision:.2f}, recall {total['right'] / max(1, total['labelled']):.2f}")


if __name__ == "__main__":
    main([*map(Path, sys.argv[1:])])

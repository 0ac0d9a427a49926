"""Prints the precision and recall with which word similarity alone matches plan items to work in labelled plans.

Run it with ``make matching``.
"""

import sys
from collections import Counter
from pathlib import Path

from bot.crews.brief import PlanWorkPair
from bot.crews.item_results import PlanItemStatus, compute_item_results
from bot.crews.matching import match_by_similar_words
from tests.crews.gold import BUNDLED_PLAN_FILES, LabelledPlan, load_labelled_plan

COLUMNS = ("labelled", "right", "wrong", "disagree", "false disagree", "to check", "false to check")


def score_word_matching(gold: LabelledPlan) -> Counter[str]:
    """Count the right and wrong pairs and findings that word matching gives for a labelled plan.

    Pairs that the plan itself names are not counted.
    """
    named = {PlanWorkPair(line.id, work) for line in gold.brief.theory for work in line.refers}
    labelled, pairs = (gold.pairs | gold.given_up) - named, {*match_by_similar_words(gold.brief)}
    counts = Counter(labelled=len(labelled), right=len(pairs & labelled), wrong=len(pairs - labelled))
    for result in compute_item_results(gold.brief, pairs, guessed=True):
        column = {PlanItemStatus.CONTRADICTION: "disagree", PlanItemStatus.DOUBT: "to check"}.get(result.finding)
        if column and result.item:
            counts[column] += 1
            counts[f"false {column}"] += result.item.id not in gold.contradictions
    return counts


def main(places: list[Path]) -> None:
    files = [file for place in places for file in (sorted(place.glob("*.yaml")) if place.is_dir() else [place])]
    if places and not (files and all(file.is_file() for file in files)):
        sys.exit("Give files like those in tests/crews/labelled/, or folders with such files.")
    rows = {file.stem: score_word_matching(load_labelled_plan(file)) for file in files or BUNDLED_PLAN_FILES}
    rows["all"] = total = sum(rows.values(), Counter[str]())
    print(" " * 20, *COLUMNS, sep="  ")
    for name, counts in rows.items():
        print(name.ljust(20), *(str(counts[column]).rjust(len(column)) for column in COLUMNS), sep="  ")
    precision = total["right"] / max(1, total["right"] + total["wrong"])
    print(f"precision {precision:.2f}, recall {total['right'] / max(1, total['labelled']):.2f}")


if __name__ == "__main__":
    main([*map(Path, sys.argv[1:])])

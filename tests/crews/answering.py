"""Builds the JSON answers of a crew's agents, as a model would write them."""

import json
from collections.abc import Mapping


def make_matching_answer(**pairs: list[str]) -> str:
    """Build the matcher's JSON answer. ``T1=["W1"]`` says that the work W1 carries out the plan item T1."""
    rows = [{"theory": item, "work": work} for item, work in pairs.items()]
    return json.dumps({"pairs": rows}, separators=(",", ":"))


def make_review_answer(right: Mapping[str, list[str]], wrong: Mapping[str, list[str]], why: str = "It is not.") -> str:
    """Build the reviewer's JSON answer from the right and wrong work ids of each plan item.

    ``why`` is the reason that is given for each item in ``wrong``.
    """
    judgements = [
        {
            "theory": item,
            "right": right.get(item, []),
            "wrong": wrong.get(item, []),
            "why": why if item in wrong else "",
        }
        for item in sorted({*right, *wrong})
    ]
    return json.dumps({"pairs": judgements}, separators=(",", ":"))

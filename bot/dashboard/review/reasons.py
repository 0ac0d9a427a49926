"""Tells the templates where the reasons of a verdict belong, and where their places lead. They pass plain data."""

import re
from collections.abc import Iterable

from bot.dashboard.page import PageData
from bot.dashboard.review.story import build_place_url
from bot.findings.kinds import FindingKind, Verdict
from bot.text.agent_reports import split_off_changed_tests

_VERDICT_BY_CAUSE = {kind.value: kind.weight.verdict for kind in FindingKind}
_PLACE = re.compile(r".+:\d+(-\d+)?")


def is_note(reason: PageData) -> bool:
    """Tell whether a ``WordedFinding`` lowers no verdict. A note is folded, and any other is on the first screen."""
    return _VERDICT_BY_CAUSE[reason["cause"]] is Verdict.NOTHING_FOUND


def drop_quoted_reason(summary: str, verdict: PageData) -> str:
    """Return an agent's ``summary`` without its reason for changed tests, if ``verdict`` quotes all of that."""
    reason, rest = split_off_changed_tests(summary)
    quotes = (detail["quote"] for finding in verdict["reasons"] for detail in finding["details"])
    return rest if reason and reason in quotes else summary


def locate_places(reason: PageData, row: PageData, finding_places: Iterable[PageData]) -> dict[str, str]:
    """Return the address of each place that ``reason`` names in a section's ``row``.

    That is in the page's diff if one of ``finding_places`` has it. Any other line that a model names is on GitHub.
    """
    subject = row["subjects"][0]
    pull_url = (subject["pull_request"] or subject["item"])["url"]
    repository_url = pull_url.rsplit("/", 2)[0]
    in_diff = {
        place["name"]: place["address"]
        for place in finding_places
        if (place["pull_url"], place["commit"]) == (pull_url, reason["commit"])
    }
    on_github = {
        detail["names"][-1]: build_place_url(f"{repository_url}/blob/{reason['commit']}", detail["names"][-1])
        for detail in reason["details"]
        if reason["commit"] and detail["statement"] and detail["names"] and _PLACE.fullmatch(detail["names"][-1])
    }
    return on_github | in_diff


def map_finding_anchors(finding_places: Iterable[PageData], diff: PageData, file: PageData) -> dict[int | None, str]:
    """Return the anchor of each finding in ``file``, by the index of its row."""
    return {
        place["row_index"]: place["anchor"]
        for place in finding_places
        if (place["diff_address"], place["filename"]) == (diff["address"], file["filename"])
    }

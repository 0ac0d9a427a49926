"""Tells the templates where the reasons of a verdict belong, and where their places lead. They pass plain data."""

import re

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


def locate_places(row: PageData) -> dict[str, str]:
    """Return the address on GitHub of each line that a model has named in the reasons of a section's ``row``."""
    subject = row["subjects"][0]
    repository_url = (subject["pull_request"] or subject["item"])["url"].rsplit("/", 2)[0]
    return {
        detail["names"][-1]: build_place_url(f"{repository_url}/blob/{reason['commit']}", detail["names"][-1])
        for reason in row["reasons"]
        for detail in reason["details"]
        if reason["commit"] and detail["statement"] and detail["names"] and _PLACE.fullmatch(detail["names"][-1])
    }

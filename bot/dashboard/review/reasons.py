"""Tells the templates where the reasons of a verdict belong, and where their places lead. They pass plain data."""

import re
from collections.abc import Iterable, Sequence

from bot.dashboard.page import PageData
from bot.dashboard.review.story import build_place_url
from bot.findings.kinds import FindingKind, Verdict
from bot.text.agent_reports import split_off_changed_tests

_VERDICT_BY_CAUSE = {kind.value: kind.weight.verdict for kind in FindingKind}
_PLACE = re.compile(r".+:\d+(-\d+)?")


def is_note(reason: PageData) -> bool:
    """Tell whether a ``WordedFinding`` lowers no verdict. A note is folded, and any other is on the first screen."""
    return _VERDICT_BY_CAUSE[reason["cause"]] is Verdict.NOTHING_FOUND


def select_doubts(groups: Iterable[PageData], result: str, failures: Sequence[PageData]) -> list[PageData]:
    """Return the ``issues`` and ``reasons`` of each ``VerdictGroup`` that has ``result`` apart from ``failures``.

    Those stop a merge, and so stand among its obstacles.
    """
    selected = []
    for group in groups:
        reasons = [reason for reason in group["verdict"]["reasons"] if not is_note(reason) and reason not in failures]
        verdicts = (_VERDICT_BY_CAUSE[reason["cause"]] for reason in reasons)
        if min(verdicts, key=lambda verdict: verdict.rank, default=None) == result:
            selected.append({"issues": group["issues"], "reasons": reasons})
    return selected


def drop_quoted_reason(summary: str, verdict: PageData) -> str:
    """Return an agent's ``summary`` without its reason for changed tests, if ``verdict`` quotes all of that."""
    reason, rest = split_off_changed_tests(summary)
    quotes = (remark["quote"] for finding in verdict["reasons"] for remark in finding["details"])
    return rest if reason and reason in quotes else summary


def locate_places(row: PageData) -> dict[str, str]:
    """Return the address on GitHub of each line that a model has named in the verdict of a ``VerdictRow``."""
    repository_url = row["pull_request"]["url"].rsplit("/", 2)[0]
    return {
        remark["names"][-1]: build_place_url(f"{repository_url}/blob/{reason['commit']}", remark["names"][-1])
        for reason in row["verdict"]["reasons"]
        for remark in reason["details"]
        if reason["commit"] and remark["statement"] and remark["names"] and _PLACE.fullmatch(remark["names"][-1])
    }

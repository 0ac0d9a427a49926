"""Replays a recorded tracker in the order of arrival, and scores the plan that the ranking names for each new item.

A plan is an issue that ends with three or more sub-issues. That is all that is known ahead of time. Each line with a
reference is removed, and an item is linked only after it was judged.
"""

import argparse
import gzip
import json
import re
import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from benchmarks.inputs.tracker import Tracker
from bot.basics.vocabulary import IssueId, ItemKind, ItemState, Relation, RepoId, UserId
from bot.features.plans.suggestions.ranking import PlanMatch, PlanRanking, TermCache
from bot.record.snapshots import Actor
from bot.work.graph import find_reachable

MIN_SUB_ISSUES = 3

_REFERENCE = re.compile(r"#\d+|/(?:issues|pull)/\d+")
_CLOSING_REFERENCE = re.compile(r"\b(?:fix(?:e[sd])?|close[sd]?|resolve[sd]?|refs?):? +#(\d+)", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class RecordedItem:
    id: IssueId
    kind: ItemKind
    title: str
    body: str
    author: Actor
    opened_at: int
    closed_at: int | None
    final_state: ItemState
    wholes: tuple[IssueId, ...]
    """The parent of an issue, or the issues that a pull request says it is for."""


@dataclass(frozen=True, slots=True)
class Judgement:
    """What the ranking said about an item when it arrived, and the open plans to which the item really belongs."""

    item: RecordedItem
    match: PlanMatch | None
    true_plans: frozenset[IssueId]

    @property
    def is_right(self) -> bool:
        return self.match is not None and self.match.plan in self.true_plans


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m benchmarks new-work", description=__doc__)
    parser.add_argument("recording", type=Path, help="gzipped JSON: for each repository, its issues and relations")
    parser.add_argument("--json", action="store_true", help="on one line")
    options = parser.parse_args(arguments)
    report = measure(json.loads(gzip.decompress(options.recording.read_bytes())))
    print(json.dumps(report, indent=None if options.json else 2))
    return 0


def measure(recording: Mapping[str, Any]) -> dict[str, Any]:
    """Return the report for ``recording``. The figures at its top level are those of issues."""
    tracker = Tracker()
    items = [
        item for name, recorded in recording.items() for item in read_items(tracker.add_repository(name), recorded)
    ]
    parent_counts = Counter(parent for item in items if item.kind is ItemKind.ISSUE for parent in item.wholes)
    plans = {parent for parent, count in parent_counts.items() if count >= MIN_SUB_ISSUES}
    start = time.process_time()
    judgements = list(replay(tracker, items, plans))
    pulls = [judgement for judgement in judgements if judgement.item.kind is ItemKind.PULL_REQUEST]
    for_issues = [(pull.match.part, pull.item.wholes) for pull in pulls if pull.match and pull.match.implements_part]
    return {
        "name": "new-work",
        "plans": len(plans),
        **_score([judgement for judgement in judgements if judgement.item.kind is ItemKind.ISSUE]),
        "pull_requests": {
            "labels": "derived from titles, closing references and Refs trailers",
            **_score(pulls),
            "suggested_for_an_issue": len(for_issues),
            "suggested_for_the_right_issue": sum(issue in named for issue, named in for_issues),
        },
        "cpu_s": round(time.process_time() - start, 1),
    }


def read_items(repo: RepoId, recorded: Mapping[str, Any]) -> Iterator[RecordedItem]:
    parents = dict(recorded.get("relations", {}).get("part-of", ()))
    merged = {pull["number"] for pull in recorded.get("pulls", ()) if pull.get("merged_at")}
    for issue in recorded["issues"]:
        number, title, body = issue["number"], issue["title"], issue.get("body") or ""
        is_pull = "pull_request" in issue
        if is_pull:
            wholes = [*map(int, re.findall(r"#(\d+)", title) + _CLOSING_REFERENCE.findall(body))]
        else:
            wholes = [parents[number]] if number in parents else []
        user = issue.get("user") or {"id": 0, "login": "ghost"}
        yield RecordedItem(
            id=IssueId(repo, number),
            kind=ItemKind.PULL_REQUEST if is_pull else ItemKind.ISSUE,
            title=_REFERENCE.sub("", title),
            body="\n".join(line for line in body.splitlines() if not _REFERENCE.search(line)),
            author=Actor(UserId(user["id"]), user["login"], bot=user.get("type") == "Bot"),
            opened_at=_parse_time(issue["created_at"]),
            closed_at=_parse_time(issue["closed_at"]) if issue.get("closed_at") else None,
            final_state=ItemState.MERGED if number in merged else ItemState.CLOSED,
            wholes=tuple(IssueId(repo, whole) for whole in dict.fromkeys(wholes) if whole != number),
        )


def replay(tracker: Tracker, items: Sequence[RecordedItem], plans: set[IssueId]) -> Iterator[Judgement]:
    """Open and close ``items`` in the order of time, and judge each one that arrives while a plan is open."""
    cache = TermCache()
    wholes = {item.id: item.wholes for item in items}
    early_parts: dict[IssueId, list[IssueId]] = {}
    open_plans: set[IssueId] = set()
    events = [(item.opened_at, False, item) for item in items]
    events += ((max(item.closed_at, item.opened_at), True, item) for item in items if item.closed_at)
    for at, is_closing, item in sorted(events, key=lambda event: (*event[:2], event[2].id)):
        if is_closing:
            tracker.close_item(item.id, item.final_state, at=at)
            open_plans.discard(item.id)
            continue
        tracker.open_item(item.id, item.title, item.body, at=at, author=item.author, kind=item.kind)
        if item.id in plans:
            tracker.track(item.id)
            open_plans.add(item.id)
        elif open_plans:
            true_plans = open_plans.intersection(find_reachable(item.id, lambda part: wholes.get(part, ())))
            match = PlanRanking(tracker.build_audience(), cache).find_plan(item.id)
            yield Judgement(item, match, frozenset(true_plans))
        for part in early_parts.pop(item.id, ()):
            tracker.link(part, Relation.PART_OF, item.id)
        for whole in item.wholes:
            if whole in tracker.state.items:
                tracker.link(item.id, Relation.PART_OF if item.kind is ItemKind.ISSUE else Relation.CLOSES, whole)
            elif item.kind is ItemKind.ISSUE:
                early_parts.setdefault(whole, []).append(item.id)


def _score(judgements: Sequence[Judgement]) -> dict[str, float | None]:
    suggested = sum(judgement.match is not None for judgement in judgements)
    true_parts = sum(bool(judgement.true_plans) for judgement in judgements)
    right = sum(judgement.is_right for judgement in judgements)
    return {
        "arrivals": len(judgements),
        "true_parts": true_parts,
        "suggested": suggested,
        "right": right,
        "precision": round(right / suggested, 3) if suggested else None,
        "recall": round(right / true_parts, 3) if true_parts else None,
    }


def _parse_time(timestamp: str) -> int:
    return int(datetime.fromisoformat(timestamp).timestamp() * 1000)

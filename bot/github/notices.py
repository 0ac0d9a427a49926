"""Collects what operators should know about GitHub's answers: what GitHub refuses, and what it does not offer to ecos.

Older servers and emulators lack some lists and features, and an installation may lack a permission. Only the
affected part stops working.
"""

import re
from collections import Counter
from collections.abc import Callable

from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.sunset import build_sunset_warning
from bot.github.writes.classify import label_failure

_OPTIONAL_FEATURES = (
    ("reactions", re.compile(r"/reactions(/\d+)?$")),
    ("sub-issues", re.compile(r"/sub_issues?$")),
    ("dependencies", re.compile(r"/dependencies/blocked_by(/\d+)?$")),
    ("pinned comments", re.compile(r"/comments/\d+/pin$")),
    ("roll-ups, which need the list of an issue's comments", re.compile(r"^GET .*/\d+/comments$")),
)
"""The features that a server may lack, each with a pattern for the method and path of its calls."""
_NOT_FOUND_REASONS = ("not-found", "gone")


def describe_missing_feature(feature: str, problem: str) -> str:
    return f"seems not available: {feature} ({problem}); everything else works"


class ApiWarningTracker:
    """Tracks refused calls, missing features and the announced end of the API, and warns operators.

    ``warn`` is called once for each missing feature and each announcement.
    """

    def __init__(self, warn: Callable[[str], None]) -> None:
        self.missing: dict[str, str] = {}
        """The features that are not offered at present, each with what GitHub answered."""
        self.refusal_counts: Counter[tuple[str, str]] = Counter()
        """How many reads and writes failed, by kind and reason. Reads that find nothing are usual, so they
        are not counted.
        """
        self.sunset_notice: str | None = None
        """What GitHub has announced about the end of its API's version, if anything."""
        self._warn = warn
        self._settled_topics: set[str] = set()
        """The features that are known to work, and the announcements that were already logged."""

    def record_availability(self, feature: str, problem: str | None) -> None:
        """Record whether ``feature`` is offered, and warn if it has just gone missing. ``problem`` is None if
        it is offered.
        """
        if problem is None:
            self.missing.pop(feature, None)
        elif feature not in self.missing:
            self.missing[feature] = problem
            self._warn(describe_missing_feature(feature, problem))

    def observe_outcome(self, call: Call, outcome: Outcome) -> None:
        """Learn from the outcome of a call: count a refusal, and look for a missing feature and for an
        announced end of the API.
        """
        reason = label_failure(outcome)
        if reason is not None and (call.is_write or reason not in _NOT_FOUND_REASONS):
            self.refusal_counts["write" if call.is_write else "read", reason] += 1
        self._detect_feature_support(call, outcome)
        notice = build_sunset_warning(outcome) if isinstance(outcome, GitHubAnswer) else None
        if notice is not None and notice not in self._settled_topics:
            self._settled_topics.add(notice)
            self.sunset_notice = notice
            self._warn(notice)

    def _detect_feature_support(self, call: Call, outcome: Outcome) -> None:
        """Learn whether the server has the feature that ``call`` uses.

        Once a call of that feature has succeeded, a 404 means that the item is missing and not the feature.
        """
        feature = next((name for name, path in _OPTIONAL_FEATURES if path.search(f"{call.method} {call.path}")), None)
        if feature is None or feature in self._settled_topics or not isinstance(outcome, GitHubAnswer):
            return
        if outcome.status < 300:
            self._settled_topics.add(feature)
            self.record_availability(feature, None)
        elif outcome.status == 404 and not _links_to_endpoint_docs(outcome):
            self.record_availability(
                feature, "GitHub answered 404: this server lacks them, or one item or comment is gone"
            )


def _links_to_endpoint_docs(answer: GitHubAnswer) -> bool:
    """Return whether the answer links to the documentation of the endpoint, which shows that only the item is
    missing.
    """
    link = answer.body.get("documentation_url") if isinstance(answer.body, dict) else None
    return isinstance(link, str) and "#" in link

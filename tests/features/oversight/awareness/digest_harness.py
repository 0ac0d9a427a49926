"""Adds a stalled dependency, which the weekly digest reports."""

from tests.features.oversight.awareness.team import PLAN, Team


def add_stalled_dependency(team: Team, title: str = "A", repo: str = "WAZAA") -> str:
    first = team.add(title, repo=repo)
    team.add("B", f"Part of {PLAN}\nDepends on {first}", repo)
    return first

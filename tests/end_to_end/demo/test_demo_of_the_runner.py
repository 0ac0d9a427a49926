"""``ecos demo --story run``."""

import subprocess
from pathlib import Path

import pytest

from tests.end_to_end.demo.test_demo import demo, report


@pytest.mark.long
@pytest.mark.parametrize("way", [(), ("--poll",)], ids=["webhooks", "polling"])
def test_twelve_issues_are_merged_in_order(way: tuple[str, ...], tmp_path: Path) -> None:
    ended = demo("--story", "run", "--once", "--json", "--keep", tmp_path, *way)

    found = report(ended)
    assert found["failures"] == [], ended.stderr
    assert ended.returncode == 0
    assert (found["merged"], found["agents"]) == (12, "scripted")
    assert found["attempts"] >= 12 + 6
    assert "The agents are scripted programs" in ended.stderr
    merges = [
        subprocess.check_output(["git", "--git-dir", one, "log", "--format=%s", "main"], text=True)
        for one in (tmp_path / "github").iterdir()
    ]
    assert [log.count("Merge pull request") for log in merges] == [3, 3, 3, 3]


@pytest.mark.long
def test_faults_are_refused() -> None:
    ended = demo("--story", "run", "--chaos", "1")

    assert ended.returncode == 2
    assert "leave out --chaos" in ended.stderr

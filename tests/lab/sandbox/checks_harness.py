"""Creates check runs in the simulated GitHub, with a sample annotation and button."""

from typing import Any

from bot.basics.vocabulary import RepoName
from tests.lab.sandbox.client import Client

WAZAA = RepoName("gerivdb", "WAZAA")
REPO = "/repos/gerivdb/WAZAA"
RUNS = f"{REPO}/check-runs"
NOTE = {"path": "a.md", "start_line": 1, "end_line": 2, "annotation_level": "warning", "message": "Why?"}
BUTTON = {"label": "Check again", "description": "Look once more", "identifier": "again"}


def head(me: Client, number: int = 30) -> str:
    sha: str = me.json("GET", f"{REPO}/pulls/{number}")["head"]["sha"]
    return sha


def written(me: Client, number: int = 30, **given: Any) -> Any:
    run = {"name": "ecos / dependencies", "head_sha": head(me, number)}
    return me.json("POST", RUNS, run | given)

"""Helpers that ``test_commits.py`` shares with other tests."""

from bot.vocabulary import RepoName

WAZAA = RepoName("gerivdb", "WAZAA")
REPO = "/repos/gerivdb/WAZAA"

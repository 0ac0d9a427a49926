"""Helpers that ``test_changes.py`` shares with other tests."""

from bot.vocabulary import RepoName

WAZAA, FLUENCE = RepoName("gerivdb", "WAZAA"), RepoName("gerivdb", "FLUENCE")
COMMAND = "/ecos link FLUENCE#20 as uses"
USES = ("WAZAA#29", "uses", "FLUENCE#20")

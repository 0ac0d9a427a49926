"""The name and API path of the repository in which tests make commits."""

from bot.basics.vocabulary import RepoName

WAZAA = RepoName("gerivdb", "WAZAA")
REPO = "/repos/gerivdb/WAZAA"

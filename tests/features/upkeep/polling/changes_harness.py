"""Two repositories, a command that links their issues, and the link that it makes."""

from bot.basics.vocabulary import RepoName

WAZAA, FLUENCE = RepoName("gerivdb", "WAZAA"), RepoName("gerivdb", "FLUENCE")
COMMAND = "/ecos link FLUENCE#20 as uses"
USES = ("WAZAA#29", "uses", "FLUENCE#20")

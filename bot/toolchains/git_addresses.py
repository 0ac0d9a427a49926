"""Reads the addresses of git repositories, as manifests and lock files have them."""

import re

from bot.basics.record import Record

GIT_ONLY_HOST = "github.com."
"""A spelling of github.com that package managers do not know, so that they leave its repositories to git."""
_OTHER_FORGE = re.compile(r"\b(?:gitlab|bitbucket|codeberg|gitea|gitee|forgejo|framagit|huggingface)\b")
_ADDRESS_PATTERN = re.compile(
    r"""(?: (?:git\+)? (?:https?|ssh|git):// (?:[\w.:%${}-]+@)? (?P<host>\w[\w.-]*(?::\d+)?) [/:]
          | [\w.-]+@ (?P<scp_host>\w[\w.-]*) : )
        (?P<repository>\w[\w.-]*/[\w.-]+?) (?:\.git)? /?""",
    re.VERBOSE | re.ASCII,
)


class GitAddress(Record):
    """Where a repository is, in lower case. All ways to write one address give equal values."""

    host: str
    repository: str
    """The name, in the form ``owner/name``."""

    def __str__(self) -> str:
        return f"{self.host}/{self.repository}"

    def leads_to(self, repository: str) -> bool:
        """Return whether this is ``repository`` on GitHub. An unknown host counts, since it may be an alias for SSH."""
        return self.repository == repository.lower() and not _OTHER_FORGE.search(self.host)


def parse_git_address(address: str) -> GitAddress | None:
    """Return the repository that an address for HTTP or SSH names, or ``None`` for any other text."""
    match = _ADDRESS_PATTERN.fullmatch(address.lower())
    return GitAddress(match["host"] or match["scp_host"], match["repository"]) if match else None


def is_commit_id(text: str) -> bool:
    """Return whether ``text`` is the whole id of a commit."""
    return re.fullmatch(r"[0-9a-f]{40}|[0-9a-f]{64}", text) is not None

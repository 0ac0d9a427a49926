"""What to scan: an owner, a repository or an issue, as typed or from the remote of the git checkout."""

import re
from dataclasses import dataclass
from ipaddress import ip_address
from pathlib import Path
from urllib.parse import urlsplit

from bot.cli.output.formatting import bare
from bot.config.programs import read_program_output
from bot.config.values import quote_for_error
from bot.errors import Misconfigured
from bot.vocabulary import RepoName

FORMS = "write OWNER, OWNER/REPO, 'OWNER/REPO#12', or an address on GitHub"
_OWNER, _REPO = r"(?P<owner>[A-Za-z0-9][\w-]{0,38})", r"(?P<repo>(?!\.\.?(?:[/#]|$))[\w.-]{1,100}?)"
_NUMBER = r"(?P<number>[1-9][0-9]{0,9})"
_NAME = re.compile(rf"@?{_OWNER}(?:/{_REPO}(?:\.git)?(?:#{_NUMBER})?)?/?", re.ASCII)
_PATH = re.compile(
    rf"(?P<orgs>orgs/)?{_OWNER}(?(orgs)|(?:/{_REPO}(?:\.git)?(?:(?:/issues/|/pull/|#){_NUMBER})?)?)(?:[/?#].*)?",
    re.ASCII,
)
_ADDRESS = re.compile(
    r"(?:[a-z+]+://(?:[^/@]*@)?(?P<host>[^/]+)/|(?:[^/@]*@)?(?P<ssh>[\w.-]+):/?|(?P<bare>[\w-]+\.[\w.-]+)/)(?P<path>.+)",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class Target:
    owner: str
    repo: str | None = None
    number: int | None = None

    @property
    def name(self) -> RepoName:
        return RepoName(self.owner, self.repo or "")

    def __str__(self) -> str:
        name = str(self.name) if self.repo else self.owner
        return f"{name}#{self.number}" if self.number else name


def target_of(words: str, host: str) -> Target:
    """``host``: that of the GitHub which is asked. An address only names things there. Raises Misconfigured."""
    words = words if words.startswith(".") else bare(words)
    address = _ADDRESS.fullmatch(words)
    if address is not None:
        over_ssh = bool(address["ssh"]) or "ssh" in words.partition(":")[0]
        _check_host(address["host"] or address["ssh"] or address["bare"], host, over_ssh=over_ssh)
    found = _PATH.fullmatch(address["path"]) if address else _NAME.fullmatch(words)
    if found is None:
        typed = (
            "That address" if address or ":" in words else quote_for_error(words)
        )  # it may hold a token
        raise Misconfigured(f"{typed} names no owner, repository or issue: {FORMS}")
    return Target(found["owner"], found["repo"], int(found["number"] or 0) or None)


def of_checkout(host: str, folder: Path = Path()) -> Target:
    """The repository of ``upstream``, else of ``origin`` or the first remote: a fork has no issues of its own.

    Raises Misconfigured.
    """
    git = ("git", "-C", str(folder))
    lines = read_program_output(*git, "config", "--get-regexp", r"^remote\..*\.url$") or ""
    remotes = dict(line.partition(" ")[::2] for line in lines.splitlines())
    usual = (remotes.get(f"remote.{name}.url") for name in ("upstream", "origin"))
    url = next(filter(None, (*usual, *remotes.values())), "")
    if not _ADDRESS.fullmatch(url):
        raise Misconfigured(f"This folder is no git checkout with a remote on GitHub: {FORMS}")
    return target_of(url, host)


def _check_host(named: str, host: str, *, over_ssh: bool) -> None:
    """For ssh, a name without a dot is an alias. A server on this machine stands in for github.com."""
    theirs = _hostname(named).removeprefix("www.").removeprefix("ssh.")
    ours = _hostname(host).removeprefix("www.").removeprefix("ssh.")
    if (
        theirs == ours
        or (over_ssh and "." not in theirs)
        or (theirs == "github.com" and _is_local(ours))
    ):
        return
    raise Misconfigured(
        f"That repository is not on {ours}: "
        "if it is on another GitHub server, set ECOS_GITHUB_API_URL to the address of its API"
    )


def _hostname(netloc: str) -> str:
    try:
        return urlsplit(f"//{netloc}").hostname or netloc
    except ValueError:
        return netloc


def _is_local(host: str) -> bool:
    try:
        return host == "localhost" or ip_address(host).is_loopback
    except ValueError:
        return False

"""Parses what to scan (an owner, a repository or an issue) from the user's input or from the git checkout's remote."""

import re
from dataclasses import dataclass
from ipaddress import ip_address
from pathlib import Path
from urllib.parse import urlsplit

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import RepoName
from bot.cli.output.formatting import strip_punctuation
from bot.config.programs import read_program_output
from bot.config.values import quote_for_error

TARGET_SYNTAX_ADVICE = "write OWNER, OWNER/REPO, 'OWNER/REPO#12', or an address on GitHub"
_OWNER, _REPO = r"(?P<owner>[A-Za-z0-9][\w-]{0,38})", r"(?P<repo>(?!\.\.?(?:[/#]|$))[\w.-]{1,100}?)"
_NUMBER = r"(?P<number>[1-9][0-9]{0,9})"
_SHORT_NAME_PATTERN = re.compile(rf"@?{_OWNER}(?:/{_REPO}(?:\.git)?(?:#{_NUMBER})?)?/?", re.ASCII)
_URL_PATH_PATTERN = re.compile(
    rf"(?P<orgs>orgs/)?{_OWNER}(?(orgs)|(?:/{_REPO}(?:\.git)?(?:(?:/issues/|/pull/|#){_NUMBER})?)?)(?:[/?#].*)?",
    re.ASCII,
)
_URL_PATTERN = re.compile(
    r"(?:[a-z+]+://(?:[^/@]*@)?(?P<host>[^/]+)/|(?:[^/@]*@)?(?P<ssh>[\w.-]+):/?|(?P<bare>[\w-]+\.[\w.-]+)/)(?P<path>.+)",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class ScanTarget:
    """An owner, one repository of that owner, or one issue in that repository."""

    owner: str
    repo: str | None = None
    number: int | None = None

    @property
    def name(self) -> RepoName:
        return RepoName(self.owner, self.repo or "")

    def __str__(self) -> str:
        name = str(self.name) if self.repo else self.owner
        return f"{name}#{self.number}" if self.number else name


def parse_target(text: str, host: str) -> ScanTarget:
    """Parse the name or the URL of an owner, a repository or an issue. Raises Misconfigured.

    ``host`` is the host of the GitHub that ecos asks. A URL must be on that host.
    """
    text = text if text.startswith(".") else strip_punctuation(text)
    address = _URL_PATTERN.fullmatch(text)
    if address is not None:
        over_ssh = bool(address["ssh"]) or "ssh" in text.partition(":")[0]
        _require_same_host(address["host"] or address["ssh"] or address["bare"], host, over_ssh=over_ssh)
    match = _URL_PATH_PATTERN.fullmatch(address["path"]) if address else _SHORT_NAME_PATTERN.fullmatch(text)
    if match is None:
        shown_input = "That address" if address or ":" in text else quote_for_error(text)  # it may hold a token
        raise Misconfigured(f"{shown_input} names no owner, repository or issue: {TARGET_SYNTAX_ADVICE}")
    return ScanTarget(match["owner"], match["repo"], int(match["number"] or 0) or None)


def find_checkout_repository(host: str, folder: Path = Path()) -> ScanTarget:
    """Return the repository that the git checkout in ``folder`` belongs to. Raises Misconfigured.

    The remote ``upstream`` comes first, since a fork has no issues of its own. Then comes ``origin``, and
    then the first remote.
    """
    git = ("git", "-C", str(folder))
    lines = read_program_output(*git, "config", "--get-regexp", r"^remote\..*\.url$") or ""
    remotes = dict(line.partition(" ")[::2] for line in lines.splitlines())
    preferred_urls = (remotes.get(f"remote.{name}.url") for name in ("upstream", "origin"))
    url = next(filter(None, (*preferred_urls, *remotes.values())), "")
    if not _URL_PATTERN.fullmatch(url):
        raise Misconfigured(f"This folder is no git checkout with a remote on GitHub: {TARGET_SYNTAX_ADVICE}")
    return parse_target(url, host)


def _require_same_host(url_host: str, host: str, *, over_ssh: bool) -> None:
    """Raise Misconfigured unless the host of a URL is the GitHub ``host`` that ecos asks.

    Over ssh, a name without a dot is an alias and is accepted. A server on this machine stands in for
    github.com.
    """
    url_hostname = _parse_hostname(url_host).removeprefix("www.").removeprefix("ssh.")
    github_hostname = _parse_hostname(host).removeprefix("www.").removeprefix("ssh.")
    if (
        url_hostname == github_hostname
        or (over_ssh and "." not in url_hostname)
        or (url_hostname == "github.com" and _is_loopback_host(github_hostname))
    ):
        return
    raise Misconfigured(
        f"That repository is not on {github_hostname}: "
        "if it is on another GitHub server, set ECOS_GITHUB_API_URL to the address of its API"
    )


def _parse_hostname(netloc: str) -> str:
    try:
        return urlsplit(f"//{netloc}").hostname or netloc
    except ValueError:
        return netloc


def _is_loopback_host(host: str) -> bool:
    try:
        return host == "localhost" or ip_address(host).is_loopback
    except ValueError:
        return False

"""Finds the repositories on GitHub that a project's files name, and tells git where to fetch them. Pure."""

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from urllib.parse import urljoin, urlsplit

from bot.toolchains.git_addresses import GIT_ONLY_HOST
from bot.toolchains.toolchain import ProjectFiles

_NAME = r"([\w-]{1,50}/[\w.-]{1,100})"
_RELATIVE_SUBMODULE_PATTERN = re.compile(r'^[ \t]*url[ \t]*=[ \t]*"?(\.\./[\w./-]+)', re.MULTILINE)
_ACCESS_ERROR_PATTERN = re.compile(
    r"could not read (?:Username|Password|from remote repository)|terminal prompts disabled"
    r"|Authentication failed|repository (?:'[^']*' )?not found|Permission denied \(publickey"
    r"|failed to authenticate",
    re.IGNORECASE,
)
_HOST_IN_ERROR_PATTERN = re.compile(r"(?:://(?:[^/@\s]+@)?|\bgit@)([\w.-]+)")


@dataclass(frozen=True, slots=True)
class GitHost:
    """The site from which repositories are cloned, such as github.com."""

    scheme: str
    netloc: str

    @classmethod
    def of(cls, clone_url: str) -> GitHost:
        address = urlsplit(clone_url)
        return cls(address.scheme, address.netloc)

    def list_named_repositories(self, files: ProjectFiles, clone_url: str) -> set[str]:
        """List the repositories of this site that ``files`` name, each as ``owner/name`` in the files' spelling.

        ``clone_url`` is the project's own address, to which those of submodules may be relative.
        """
        if not self.netloc:
            return set()
        relative = _RELATIVE_SUBMODULE_PATTERN.findall(files.texts.get(".gitmodules", ""))
        texts = (*files.texts.values(), *(urljoin(f"{clone_url}/", path) for path in relative))
        shorthand = f"|github:|{re.escape(GIT_ONLY_HOST)}/" if self.netloc == "github.com" else ""
        pattern = re.compile(rf"(?:{re.escape(self.netloc)}[:/]{shorthand}){_NAME}", re.ASCII)
        return {name.removesuffix(".git") for text in texts for name in pattern.findall(text)}

    def build_redirections(
        self, served: Mapping[str, str], named: Collection[str], *, has_ssh: bool
    ) -> Iterator[tuple[str, str]]:
        """Yield the settings that make git fetch each of ``served`` from the address that it is mapped to.

        Other repositories are fetched over HTTPS, unless the profile ``has_ssh``: a workspace has no key of its own.
        """
        site = f"{self.scheme}://{self.netloc}/"
        # Git replaces the longest matching start of an address, so `lib` would also catch `lib-docs`.
        similar = [name for name in {*named, *served} if name.startswith(tuple(served))]
        for spelling in (site, f"ssh://git@{self.netloc}/", f"git@{self.netloc}:"):
            direct = spelling if has_ssh else site
            if direct != spelling:
                yield f"url.{direct}.insteadOf", spelling
            for name in sorted(similar):
                yield f"url.{served.get(name, direct + name)}.insteadOf", spelling + name
        if self.netloc == "github.com":
            for name, address in sorted(served.items()):
                yield f"url.{address}.insteadOf", f"https://{GIT_ONLY_HOST}/{name.lower()}"
        if served:
            yield "protocol.file.allow", "always"


def find_unreadable_dependency(output: str, not_served: Collection[str]) -> str:
    """Return the git dependency that a failed command had no access to, or "" if access is not the cause.

    That is one of the repositories ``not_served``, or else the host that refused.
    """
    if not _ACCESS_ERROR_PATTERN.search(output):
        return ""
    for name in sorted(not_served):
        if re.search(rf"[:/]{re.escape(name)}(?![\w-])", output):
            return name
    hosts = _HOST_IN_ERROR_PATTERN.findall(output)
    return hosts[-1] if hosts else ""

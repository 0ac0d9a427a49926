"""Reads a file of a repository.

https://docs.github.com/rest/repos/contents#get-repository-content
"""

from base64 import b64decode
from typing import Any

from bot.github.objects import Shape, parse, unexpected
from bot.github.port import Call, Outcome
from bot.github.reader import good, repository_path, segment, spoken
from bot.vocabulary import InstallationId, RepoName

MOST_SENT = 1_000_000
_NO_FILE = (404, 410, 451)
"""Not 403, which means that the App lacks the permission."""


class _File(Shape):
    type: str
    encoding: str | None = None
    content: str | None = None


def contents_call(
    installation: InstallationId, repo: RepoName, path: str, ref: str | None = None
) -> Call:
    """``ref``: a branch or a commit; without it, the default branch."""
    query = () if ref is None else (("ref", ref),)
    quoted = "/".join(map(segment, path.split("/")))
    return Call(installation, "GET", f"{repository_path(repo)}/contents/{quoted}", query)


def read_contents(outcome: Outcome) -> bytes | None:
    """The contents; ``None`` if there is no such file. Raises Outage.

    GitHub sends nothing of files above 1 MB; then these are as many zeros as it would send at most.
    """
    answer = spoken(outcome, "a file")
    return None if answer.status in _NO_FILE else read_body(good(answer, "a file").body)


def read_body(body: Any) -> bytes | None:
    """The same for the body of a successful answer."""
    if isinstance(body, list):
        return None  # a folder has this name
    file = parse(body, _File, "a file")
    if file.type != "file":
        return None
    if file.encoding is None or (file.encoding == "base64" and file.content is None):
        raise unexpected("a file", "it has no content")
    try:
        return b64decode(file.content or "") if file.encoding == "base64" else bytes(MOST_SENT)
    except ValueError:
        raise unexpected("a file", "its content is not in base64") from None

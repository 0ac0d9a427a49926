"""Reads a file of a repository.

https://docs.github.com/rest/repos/contents#get-repository-content
"""

from base64 import b64decode
from typing import Any

from bot.basics.vocabulary import InstallationId, RepoName
from bot.github.objects import GitHubShape, build_unexpected_answer_error, parse_shape
from bot.github.port import Call, Outcome
from bot.github.reader import build_repository_path, quote_path_segment, require_answer, require_success

MAX_CONTENT_BYTES = 1_000_000
"""The size of the largest file whose contents GitHub sends."""
_NO_FILE_STATUSES = (404, 410, 451)
"""The statuses that mean that there is no such file. 403 is not among them, since it means that the App lacks
the permission.
"""


class _FileContents(GitHubShape):
    type: str
    encoding: str | None = None
    content: str | None = None


def build_contents_call(installation: InstallationId, repo: RepoName, path: str, ref: str | None = None) -> Call:
    """Build the request for the file at ``path``. ``ref`` is a branch or a commit; without it, the default
    branch is read.
    """
    query = () if ref is None else (("ref", ref),)
    quoted = "/".join(map(quote_path_segment, path.split("/")))
    return Call(installation, "GET", f"{build_repository_path(repo)}/contents/{quoted}", query)


def read_contents(outcome: Outcome) -> bytes | None:
    """Return the contents of the file, or None if there is no such file. Raises Outage.

    GitHub sends nothing of a file above 1 MB. For such a file the result is ``MAX_CONTENT_BYTES`` zero bytes.
    """
    answer = require_answer(outcome, "a file")
    return None if answer.status in _NO_FILE_STATUSES else decode_file_contents(require_success(answer, "a file").body)


def decode_file_contents(body: Any) -> bytes | None:
    """Return the contents of the file in the body of a successful answer, or None if it is not a file. Raises Outage.

    A file above 1 MB is treated as in ``read_contents``.
    """
    if isinstance(body, list):
        return None  # a folder has this name
    file = parse_shape(body, _FileContents, "a file")
    if file.type != "file":
        return None
    if file.encoding is None or (file.encoding == "base64" and file.content is None):
        raise build_unexpected_answer_error("a file", "it has no content")
    try:
        return b64decode(file.content or "") if file.encoding == "base64" else bytes(MAX_CONTENT_BYTES)
    except ValueError:
        raise build_unexpected_answer_error("a file", "its content is not in base64") from None

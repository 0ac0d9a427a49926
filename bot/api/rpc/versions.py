"""Says which operations need a client of the bot's own version, and words the refusal for both sides.

Each command of the terminal imports this module, so keep it quick to import.
"""

from contextlib import suppress

from packaging.version import InvalidVersion, Version

from bot import __version__
from bot.basics.record import Record

VERSION_MEMBER = "ecos"
"""The member of a JSON-RPC request that has the client's version. The response to such a request has the bot's."""
_MAX_VERSION_CHARS = 40
_TERMINAL_METHODS = frozenset(
    {
        "runs.approve_workflows",
        "runs.drop",
        "runs.follow_drop",
        "runs.inspect",
        "runs.list",
        "runs.list_workflows",
        "runs.request",
        "runs.set",
        "runs.together",
    }
)
"""The methods among those of runners with which a person watches and steers. They hand out no work."""


class Client(Record):
    """A runner or worker that has called."""

    kind: str
    """Either "runner" or "worker"."""
    name: str
    """The name of its token, or the profile of the operator's runner."""
    version: str
    """It is empty if the client has sent none."""

    def explain_refusal(self) -> str:
        return explain_other_version(self.kind, self.version, __version__)


def needs_same_version(method: str) -> bool:
    """Return whether ``method`` is for runners or workers, which must have the bot's version."""
    return method.startswith(("runs.", "worker.")) and method not in _TERMINAL_METHODS


def parse_version(sent: object) -> str:
    """Return the version that the other side has sent, or "" if it has sent none, as ecos did up to 0.6.0."""
    if isinstance(sent, str) and len(sent) <= _MAX_VERSION_CHARS:
        with suppress(InvalidVersion):
            return str(Version(sent))
    return ""


def is_newer(version: str, other: str) -> bool:
    """Compare two results of ``parse_version``."""
    return Version(version or "0") > Version(other or "0")


def name_client(method: str) -> str:
    return "worker" if method.startswith("worker.") else "runner"


def explain_other_version(client: str, client_version: str, bot_version: str) -> str:
    """Say that ``client``, such as "runner", and the bot differ, and which of them to upgrade."""
    if is_newer(client_version, bot_version):
        remedy = f"Upgrade the bot to {client_version}, and restart it"
    else:
        remedy = f"Upgrade the {client} to {bot_version}, and start it again"
    versions = f"it is ecos {client_version or '0.6.0 or older'}, and the bot is {bot_version or '0.6.0 or older'}"
    return f"the {client} gets no work, since {versions}. {remedy}"


def explain_other_member(name: str, version: str, own_name: str) -> str:
    """Say that the member ``name`` of a group is refused for its ``version``, and what to do."""
    newest = version if is_newer(version, __version__) else __version__
    versions = f"{name} is ecos {version or '0.6.0 or older'}, and {own_name} is {__version__}"
    return f"{versions}. Stop all members, upgrade them to {newest}, and start them again"

"""Defines how a runner tells the bot for whom it works, and asks about the pushes and words of other people."""

from collections.abc import Sequence
from typing import Annotated

from msgspec import Meta, Struct

from bot.api.arguments import Arguments, Item
from bot.runner_api.pins import ProfileName

WRITE_ACCESS = "write-access"
"""What a profile lists under ``works_for`` for everybody with write access."""
MAX_NAMED_LOGINS = 200
MAX_REPORTED_PUSHES = 200
LOGIN_PATTERN = r"\A[A-Za-z0-9][A-Za-z0-9_.-]{0,99}(\[bot\])?\Z"
Login = Annotated[str, Meta(pattern=LOGIN_PATTERN)]


class Account(Struct, frozen=True, forbid_unknown_fields=True):
    id: Annotated[int, Meta(ge=1, le=2**53)]
    login: Login


class WorksFor(Struct, frozen=True, forbid_unknown_fields=True):
    """The people for whom a runner works, besides the operator."""

    account: Account | None = None
    """The account of its token for GitHub, if that has one."""
    logins: Annotated[tuple[Login, ...], Meta(max_length=MAX_NAMED_LOGINS)] = ()
    includes_writers: bool = False


class ReportedPush(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """A push that has brought commits which a run would have, and which may be another person's."""

    repository_id: Annotated[int, Meta(ge=1, le=2**53)]
    account: Account | None
    """It is None if GitHub does not list the push, or its account is gone."""
    at: Annotated[int, Meta(ge=0, le=2**53)] | None
    """When it was made, in milliseconds, if GitHub lists it."""
    commit: Annotated[str, Meta(max_length=64)] = ""
    """The commit that it has left on its branch."""
    branches: Annotated[tuple[Annotated[str, Meta(max_length=255)], ...], Meta(max_length=MAX_REPORTED_PUSHES)] = ()
    """The branches that have its commits."""
    is_to_source: bool = False
    """Whether it has changed the source of a repeated copy."""


class CheckPushes(Arguments, frozen=True):
    """Ask whether the work on ``item`` may have the commits of ``pushes``.

    The answer is empty if it may. Otherwise it says whom the work waits for, and the runner gets it again only then.
    """

    profile: ProfileName
    works_for: WorksFor
    item: Item
    pushes: Annotated[tuple[ReportedPush, ...], Meta(max_length=MAX_REPORTED_PUSHES)]


class ReadContext(Arguments, frozen=True):
    """Read the context for the prompt of the attempt with ``token``, as far as the readers of its issue may see it.

    Unlike the agent's own call, this also returns words that nobody has allowed, so ``CheckWords`` comes next.
    """

    profile: ProfileName
    item: Item
    token: Annotated[int, Meta(ge=0, le=2**53)]


class CheckWords(Arguments, frozen=True):
    """Ask whether the attempt at ``item`` may use the context that it has just fetched. It answers as ``CheckPushes``.

    That context has comments, and may have an edit that came after the attempt began.
    """

    profile: ProfileName
    works_for: WorksFor
    item: Item
    text_digest: Annotated[str, Meta(max_length=64)]
    """The digest of the issue's text when the attempt began."""


class Allow(Arguments, frozen=True):
    """Allow runners to work on ``item`` as ecos has read it, and on the issues of a plan."""

    item: Item


class AllowResult(Struct, frozen=True):
    requesters: tuple[str, ...] = ()
    """The people whose requests had waited there."""
    connected_profiles: tuple[str, ...] = ()
    """The profiles for which all of these had waited, and whose runners are there to go on with them."""


def advise_naming(profile: str, requesters: Sequence[str]) -> str:
    """Say how to name ``requesters``, whose requests wait for a profile that names nobody."""
    logins = ", ".join(f'"{login}"' if "[" in login else login for login in requesters)
    return (
        f"Requests of {', '.join(requesters)} wait, since {profile} works only for you and the account of its token. "
        f"`ecos brief` says how to allow each. To let them run code on its machine unasked, "
        f"add this line to that profile in profiles.yml: works_for: [{logins}]"
    )

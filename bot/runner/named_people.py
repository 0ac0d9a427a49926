"""Tells the bot for whom a profile works, and asks whether an agent may read what others have written."""

from msgspec import structs

from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.github.pushes import TokenAccount
from bot.runner.parts import RunnerParts
from bot.runner_api import runs
from bot.runner_api.consent import WRITE_ACCESS, Account, CheckWords, WorksFor
from bot.runner_api.operations import CHECK_WORDS


class WordsNotAllowed(Exception):
    """An agent would read words of somebody for whom the runner does not work, and nobody has allowed them."""


def describe_named_people(profile: AgentLaunchProfile, account: TokenAccount | None) -> WorksFor:
    """Describe the people of ``profile``, on a runner whose token has this ``account``."""
    return WorksFor(
        account=Account(account.id, account.login) if account else None,
        logins=tuple(name for name in profile.works_for if name != WRITE_ACCESS),
        includes_writers=WRITE_ACCESS in profile.works_for,
    )


async def fetch_named_people(parts: RunnerParts) -> WorksFor:
    """Describe the people for whom the runner works. Raises Outage."""
    return describe_named_people(parts.profile, await parts.pulls.fetch_own_account())


async def check_words(parts: RunnerParts, text_digest: str) -> None:
    """Check the context that an attempt has just fetched. Raises WordsNotAllowed, and what a call of the bot does."""
    if not parts.item:
        return
    request = CheckWords(parts.profile.name, await fetch_named_people(parts), parts.item, text_digest)
    if wait := await parts.bot.call_with_retry(CHECK_WORDS, request):
        raise WordsNotAllowed(wait)


async def add_named_people(request: runs.Next, parts: RunnerParts) -> runs.Next:
    """Return ``request`` with the people for whom the runner works. Raises Outage."""
    return structs.replace(request, works_for=await fetch_named_people(parts))

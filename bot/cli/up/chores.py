"""Does the chores of runners while ``ecos up`` runs, also if no agent works."""

import asyncio
from collections.abc import Mapping
from contextlib import aclosing, suppress
from dataclasses import dataclass
from itertools import count
from typing import TYPE_CHECKING

from bot.cli.client import remote
from bot.cli.up.needs import print_with_time
from bot.errors import Outage, UserMistake
from bot.features.runs.chore_arguments import ListChores
from bot.features.runs.merge_test_arguments import OfferMergeTests
from bot.features.runs.operations import CHORES, OFFER_MERGE_TESTS
from bot.record.merge_tests import MergeTestOffer

if TYPE_CHECKING:
    from bot.cli.agents.local_chores import LocalChores

POLL_INTERVAL_SECONDS = 3
POLLS_PER_OFFER = 10
"""How often the chores are listed before the profiles are read again."""
_RUNNER_NAME = "up"


@dataclass(slots=True)
class ChoreWorker:
    """Tries the chores of this machine, except those of ``busy_profiles``, whose runners do them."""

    environment: Mapping[str, str]
    busy_profiles: set[str]
    fault: str | None = None

    async def run(self) -> None:
        local_chores = None
        for poll in count():
            if poll % POLLS_PER_OFFER == 0:
                with suppress(Outage):
                    await self.renew_offers()
            await asyncio.sleep(POLL_INTERVAL_SECONDS)
            with suppress(Outage):
                async with aclosing(remote.create_rpc_client(self.environment)) as bot:
                    all_chores = (await bot.call(CHORES, ListChores())).list_all()
                self.fault = None
                chores = [chore for chore in all_chores if chore.profile not in self.busy_profiles]
                if chores and local_chores is None:
                    local_chores = await asyncio.to_thread(_create_local_chores, self.environment)
                if local_chores:
                    await local_chores.try_due(chores)

    async def renew_offers(self) -> None:
        """Offer the tests of this machine's profiles, and withdraw those of profiles that are gone. Raises Outage.

        An offer outlasts this process, for the comments written while ecos is off.
        """
        offers = await asyncio.to_thread(_list_offers, self.environment)
        calls = {
            offer.profile: OfferMergeTests(offer.profile, _RUNNER_NAME, offer.patterns, bool(offer.has_wrapper))
            for offer in offers
        }
        async with aclosing(remote.create_rpc_client(self.environment)) as bot:
            for runner in (await bot.call(CHORES, ListChores())).offering_runners:
                profile, _, name = runner.partition("/")
                if name == _RUNNER_NAME:
                    calls.setdefault(profile, OfferMergeTests(profile, _RUNNER_NAME))
            for arguments in calls.values():
                with suppress(UserMistake):  # The profile may have run for another bot.
                    await bot.call(OFFER_MERGE_TESTS, arguments)


def _list_offers(environment: Mapping[str, str]) -> tuple[MergeTestOffer, ...]:
    """Read the profiles. Call this in a thread. A broken one is reported once a chore needs it."""
    from bot.cli.agents.local_offers import list_local_offers  # noqa: PLC0415

    return list_local_offers(environment, tell=lambda _: None)


def _create_local_chores(environment: Mapping[str, str]) -> "LocalChores":
    """Import the runner's code. Call this in a thread, since that takes long."""
    from bot.cli.agents.local_chores import LocalChores  # noqa: PLC0415

    return LocalChores(environment, print_with_time)

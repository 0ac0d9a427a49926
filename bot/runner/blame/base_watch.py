"""Tries the base of each waiting repository again, and tells the bot when it is fixed."""

import asyncio
import time
from collections.abc import Iterable
from dataclasses import dataclass, replace
from math import inf

from bot.errors import Outage
from bot.features.claims.runs import arguments as runs
from bot.features.claims.runs.operations import BASE
from bot.runner.agents.launch import CannotStart
from bot.runner.agents.profiles import Profile
from bot.runner.blame.base import try_base
from bot.runner.git.base_copy import Base
from bot.runner.git.clone import ORIGIN
from bot.runner.parts import Event, Parts
from bot.runner.pulls import Remote
from bot.vocabulary import RepoName

FETCH_SECONDS = 5
"""The shortest time between two looks for a new commit."""


@dataclass(slots=True)
class _Watched:
    base: Base
    """As it failed last."""
    profile: Profile
    """With which it failed."""
    faults: int = 0
    """The bot's count at the last try, so that each wait that ends leads to one try."""
    fetched: float = -inf


class BaseWatch:
    """All slots of a runner share it. A new runner tries each base at once, and again when its profile changes."""

    def __init__(self, parts: Parts, runner: str) -> None:
        self._parts = parts
        self._runner = runner
        self._watched: dict[str, _Watched] = {}
        self._untried: set[str] = set()
        self._turn = asyncio.Lock()

    @property
    def is_busy(self) -> bool:
        return self._turn.locked()

    def change_profile(self, profile: Profile) -> None:
        self._parts = replace(self._parts, profile=profile)

    def note_failure(self, base: Base, profile: Profile) -> None:
        """Remember that an attempt has just seen ``base`` fail."""
        self._watched[base.repository] = _Watched(base, profile)

    async def try_again(self, waiting: Iterable[runs.WaitingRepository]) -> bool:
        """Try each base that is due, or has a new commit or profile. Returns whether one passes now."""
        if self.is_busy:
            return False
        has_passed = False
        async with self._turn:
            for repository in waiting:
                try:
                    has_passed |= await self._try_if_due(repository)
                except (Outage, OSError, CannotStart) as error:
                    self._report_error(repository.name, error)
        return has_passed

    def _report_error(self, name: str, error: Exception) -> None:
        """Say why the base of ``name`` was not tried. Each round tries again, so it is said only once in a row."""
        if name not in self._untried:
            self._untried.add(name)
            detail = f"{name} still waits, since its base could not be tried: {error}"
            self._parts.report(Event(event="notice", detail=self._parts.secrets().mask(detail)))

    async def _try_if_due(self, repository: runs.WaitingRepository) -> bool:
        name = repository.name
        profile = self._parts.profile
        if name not in self._watched:
            remote = await self._fetch_remote(name)
            self.note_failure(Base(name, remote, remote.default_branch, commit=""), profile)
        watched = self._watched[name]
        is_same_profile = profile == watched.profile
        if is_same_profile and time.monotonic() < watched.fetched + FETCH_SECONDS:
            return False
        if not is_same_profile:
            watched.profile = profile
            watched.base = replace(watched.base, commit="")
        watched.fetched = time.monotonic()
        is_due = repository.is_due and repository.faults != watched.faults
        # The default branch may have another name by now.
        remote = await self._fetch_remote(name) if is_due else watched.base.remote
        base = await self._fetch_newest(replace(watched.base, remote=remote))
        if base == watched.base and not is_due:
            return False
        has_passed = await self._try_and_report(base)
        self._untried.discard(name)
        watched.base = base
        watched.faults = repository.faults
        return has_passed

    async def _fetch_remote(self, name: str) -> Remote:
        return await self._parts.pulls.remote(RepoName(*name.split("/")))

    async def _fetch_newest(self, base: Base) -> Base:
        """Return ``base`` as GitHub has it now. The default branch stands in for one that was deleted."""
        clone = self._parts.workspaces.get_clone(base.remote)
        clone.make_folder()  # A person may have removed the clone meanwhile.
        refs = await clone.fetch(base.remote, base.branch)
        branch = base.branch if ORIGIN + base.branch in refs else base.remote.default_branch
        return replace(base, branch=branch, commit=refs[ORIGIN + branch])

    async def _try_and_report(self, base: Base) -> bool:
        parts = self._parts
        name = base.repository
        log = parts.folder.base(name).log
        found = await try_base(parts, base, log, with_tests=not parts.profile.tests_first)
        stage = found.stage if found else None
        await parts.bot.call(BASE, runs.BaseReport(parts.profile.name, self._runner, name, stage))
        detail = f"{name} no longer waits: {base.branch} passes."
        if found:
            detail = f"{name} still waits: on {base.branch}, {found.failure.ending}. Its output is in {log}"
        parts.report(Event(event="notice", detail=detail))
        return found is None

"""Keeps a runner for each script that has open issues, while ``ecos up`` runs."""

import asyncio
from collections.abc import Callable, Mapping

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.agents.preload import preload_github_client
from bot.cli.up.runner import run_script
from bot.state.feature_tables.run_requests import RUN_REQUESTS, find_script
from bot.state.model import State
from bot.system.tasks import cancel_and_wait
from bot.work.status import is_open_issue_in_served_repo

POLL_INTERVAL_SECONDS = 0.5
STOP_SECONDS = 10
RETRY_SECONDS = 5
"""The pause after a runner could not start. The user may fix its profile meanwhile."""


class ScriptRunners:
    """The part of ``ecos up`` that runs scripts. ``tell`` prints a sentence for the user."""

    def __init__(
        self, environment: Mapping[str, str], get_state: Callable[[], State], tell: Callable[[str], None]
    ) -> None:
        self._environment = environment
        self._get_state = get_state
        self._tell = tell

    async def run(self, own_profile: str | None) -> None:
        """Run until this is cancelled. ``own_profile`` has a runner already."""
        tasks: dict[str, asyncio.Task[None]] = {}
        try:
            while True:
                wanted = _list_wanted_scripts(self._get_state())
                for name in wanted - tasks.keys() - {own_profile}:
                    tasks[name] = asyncio.create_task(self._keep_running(name))
                for name in tasks.keys() - wanted:
                    await cancel_and_wait(tasks.pop(name), repeat_seconds=STOP_SECONDS)
                for task in filter(asyncio.Task.done, tasks.values()):
                    task.result()  # Only a bug ends one.
                await asyncio.sleep(POLL_INTERVAL_SECONDS)
        finally:
            await cancel_and_wait(*tasks.values(), repeat_seconds=STOP_SECONDS)

    async def _keep_running(self, name: str) -> None:
        await preload_github_client()
        last_error = ""
        while True:
            try:
                await run_script(self._environment, name)
            except (Misconfigured, UserMistake, Outage) as error:
                if str(error) != last_error:
                    self._tell(f"The script {name} cannot start: {error}")
                last_error = str(error)
            await asyncio.sleep(RETRY_SECONDS)


def _list_wanted_scripts(state: State) -> set[str]:
    issues = (issue for issue, request in RUN_REQUESTS.of(state).items() if request.is_script)
    return {find_script(issue, state) for issue in issues if is_open_issue_in_served_repo(issue, state)} - {""}

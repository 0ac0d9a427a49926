"""A Raft group of an earlier release, as real processes, is upgraded one member at a time while people write."""

import asyncio
import json
from contextlib import AsyncExitStack, aclosing
from pathlib import Path

import pytest

from bot.basics.errors import Outage
from bot.cli.client import remote
from bot.features.agents.runs.released.arguments import ListChores
from bot.features.agents.runs.released.operations import CHORES
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.runner_api.jobs import TakeJob
from bot.runner_api.operations import TAKE_JOB
from bot.state.fold.evolve import FOLD_VERSION
from tests.cli.living import LiveSandbox, open_live_sandbox
from tests.cluster.group.bots import find_free_address
from tests.end_to_end.process import FRESH_PROCESS_COMMAND, EcosProcess, ecos, run_ecos_serve, spawn_ecos, wait_until
from tests.promises.releases_harness import get_release_command, unpack_release

pytestmark = pytest.mark.anyio

MEMBERS = "abc"


class Group:
    def __init__(self, life: LiveSandbox, folder: Path, commit: str) -> None:
        self.life, self.folder = life, folder
        self.release = unpack_release(commit, folder / "release")
        self.released = get_release_command(commit)
        self.served: dict[str, EcosProcess] = {}
        self.stacks = {name: AsyncExitStack() for name in MEMBERS}

    def environment(self, name: str) -> dict[str, str]:
        return self.life.environment | {"ECOS_DATA_DIR": str(self.folder / name)}

    async def found(self) -> None:
        seats = (f"{name}={find_free_address()}" for name in MEMBERS)
        words = "group", "init", *seats, "--folder", str(self.folder / "files")
        run = EcosProcess(await spawn_ecos(self.environment("a") | self.release, *words, command=self.released), "")
        assert await run.wait_for_exit_code() == 0, run.err

    async def start(self, name: str, *, old: bool) -> None:
        environment = self.environment(name) | (self.release if old else {})
        member = run_ecos_serve(
            environment, self.released if old else FRESH_PROCESS_COMMAND, f"--group={self.folder}/files/{name}.yml"
        )
        self.served[name] = await self.stacks[name].enter_async_context(member)

    async def versions_when_healthy(self) -> list[str]:
        while True:
            assert all(member.process.returncode is None for member in self.served.values())
            code, out, _ = await ecos(self.environment("a"), "group", "status", "--json")
            if code == 0:
                return [member["version"].partition(" ")[2] for member in json.loads(out)["members"]]
            await asyncio.sleep(0.2)

    async def find_refusal_of_jobs(self, at: str) -> str:
        """Ask the member ``at`` for jobs as a runner of each version, and return why it gives none, if it says so."""
        refusals = set()
        async with aclosing(remote.create_rpc_client(self.environment(at))) as bot:
            for operation, arguments in ((TAKE_JOB, TakeJob(runner="new")), (CHORES, ListChores())):
                try:
                    await bot.call(operation, arguments)
                    refusals.add("")
                except Outage as outage:
                    refusals.add(str(outage))
        (refusal,) = refusals
        return refusal

    async def command(self, at: str, words: str, reply: str) -> None:
        self.life.box.webhook_url = f"{self.served[at].url}/webhooks"
        self.life.say("anna", words)
        processes = (member.process for member in self.served.values())
        await wait_until(lambda: any(reply in text for text in self.life.comments()), *processes)


@pytest.mark.long
@pytest.mark.parametrize(
    ("commit", "fold", "rules"),
    [
        ("72cb5ce3", 7, 7),
        ("259d1766", 9, 9),
        ("84d507c3", 10, 10),
        ("ad2be073", 11, 11),
        ("f2230186", 13, 12),
        ("d32a672e", 14, 13),
    ],
)
async def test_raft_group_answers_each_command_once_during_rolling_upgrade(
    tmp_path: Path, commit: str, fold: int, rules: int
) -> None:
    released, current = f"(fold {fold}, rules {rules})", f"(fold {FOLD_VERSION}, rules {RULES_VERSION})"
    commands = {
        "a": ("/ecos link FLUENCE#20 as uses", "Linked"),
        "b": ("/ecos help mute", "/ecos mute"),
        "c": ("/ecos unlink FLUENCE#20", "Link removed"),
    }
    async with open_live_sandbox(tmp_path) as life, AsyncExitStack() as running:
        group = Group(life, tmp_path, commit)
        await group.found()
        for name in MEMBERS:
            await running.enter_async_context(group.stacks[name])
            await group.start(name, old=True)
        assert await group.versions_when_healthy() == [released] * 3

        for upgraded, name in enumerate(MEMBERS, 1):
            await group.stacks[name].aclose()
            await group.start(name, old=False)
            versions = await group.versions_when_healthy()
            waiting = len(MEMBERS) - upgraded
            assert sorted(versions) == sorted([released] * waiting + [current] * upgraded)
            await group.command(name, *commands[name])
            # A member of the release leads until all are upgraded, and would hand out jobs by its own rules.
            refusal = await group.find_refusal_of_jobs(name)
            assert "upgrade all members" in refusal if waiting else not refusal

    for _, reply in commands.values():
        assert sum(reply in text for text in life.comments()) == 1
    for name in MEMBERS:
        code, out, err = await ecos(group.environment(name), "rebuild", "--check")
        assert code == 0, out + err

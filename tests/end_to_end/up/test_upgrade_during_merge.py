"""Today's ``ecos up`` finishes a merge that the bot of an earlier release began."""

from dataclasses import replace

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.lab.sandbox import acts
from tests.end_to_end.process import spawn_ecos
from tests.end_to_end.up.laptop import USER
from tests.promises.releases_harness import get_release_command, unpack_release

pytestmark = pytest.mark.anyio

PLAN = f"{USER}/core#1"
UNRELATED, LIBRARY, PROGRAM = PULLS = ("core", 10), ("core", 20), ("app", 10)


def open_plan(laptop):
    """Open a plan with three drafts. The check of the program, which needs the library, is running."""
    laptop.act(acts.OpenIssue, "core", "Harvest diary", "")
    for repository, number in PULLS:
        needs = f"\nDepends-On: {USER}/core#{LIBRARY[1]}" if (repository, number) == PROGRAM else ""
        body = f"Part-Of: {PLAN}{needs}"
        draft = acts.OpenPull(
            USER, RepoName(USER, repository), "Work", body, number, {f"{number}.txt": "1"}, draft=True
        )
        laptop.perform(draft)
    laptop.act(acts.SetStatus, "app", "ci", "pending", PROGRAM[1])


def list_merged(laptop):
    pulls = [(pull.merged_at, name, pull.at.number) for name in ("core", "app") for pull in laptop.list_pulls(name)]
    return [(name, number) for _, name, number in sorted(row for row in pulls if row[0])]


@pytest.mark.long
async def test_merge_that_a_release_began_is_finished_after_an_upgrade(laptop):
    variables = unpack_release("84d507c3", laptop.folder / "release")
    released = replace(laptop, environment=laptop.environment | variables, command=get_release_command("84d507c3"))
    open_plan(laptop)
    async with released.up("--yes", "--adopt", "--no-browser") as old:
        await old.says("Ctrl-C")
    turn_on_merging(next((laptop.folder / "home").rglob("ecosystem.yml")))

    async with released.up("--yes", "--no-browser") as old:
        await old.says("Ctrl-C")
        command = await spawn_ecos(released.environment, "merge", PLAN, "--yes", command=released.command)
        try:
            await old.until(lambda: list_merged(laptop) == [UNRELATED])
            async for line in command.stdout:
                if b"can merge too" in line:
                    break
            else:
                pytest.fail("the library did not wait for the program")
        finally:
            command.terminate()
            await command.communicate()

    async with laptop.up("--yes", "--no-browser") as new:
        await new.says("Ctrl-C")
        assert "asked to merge it" in (await laptop.run("plan", PLAN))[1]
        assert list_merged(laptop) == [UNRELATED]
        laptop.act(acts.SetStatus, "app", "ci", "success", PROGRAM[1])
        await new.until(lambda: laptop.has_comment("Merged:"))

    assert list_merged(laptop) == list(PULLS)

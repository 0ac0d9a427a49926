"""With each pair of settings, a library and its dependent go from a sentence to their merge, and back."""

import asyncio
import re
from itertools import combinations, product

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.audit.teamwork import ref_named
from bot.lab.sandbox import acts
from tests.choice import mark_long_except
from tests.end_to_end.up.laptop import USER
from tests.end_to_end.up.tutorial_reader import wait_for
from tests.runner.agents.jobs import skip_without_bubblewrap
from tests.runner.settings.workshop import (
    APP_ISSUE,
    APP_PULL,
    FILE_SECRET,
    LIBRARY_ISSUE,
    LIBRARY_PULL,
    PLAN,
    PROFILE,
    REPOSITORIES,
    SEEN_LIBRARY,
    SENTENCE,
    TOOLCHAINS,
    VARIABLE_SECRET,
    Settings,
    Workshop,
)

YES, NO = True, False
VALUES = (("main", "develop"), ("merge", "squash", "rebase"), TOOLCHAINS, *[(YES, NO)] * 5)
ROWS = [
    # The flags: a local file, a needed variable, bubblewrap, adopted, together.
    Settings("develop", "squash", "uv", YES, YES, NO, NO, YES),
    Settings("main", "merge", "npm", YES, YES, NO, YES, NO),
    Settings("develop", "merge", "uv", NO, NO, YES, NO, YES),
    Settings("main", "squash", "npm", NO, YES, YES, NO, NO),
    Settings("main", "squash", "uv", NO, NO, NO, YES, YES),
    Settings("main", "rebase", "npm", YES, NO, YES, YES, NO),
    Settings("develop", "rebase", "npm", YES, YES, NO, YES, YES),
    Settings("develop", "rebase", "uv", NO, YES, NO, NO, NO),
]
SLOW_ROWS = ROWS[:2]
"""These run outside the long tests too, so they need no bubblewrap."""
RESTORING_ROW = ROWS[2]
ISSUES = (LIBRARY_ISSUE, APP_ISSUE)


def test_rows_have_each_pair_of_values():
    for first, second in combinations(range(len(Settings._fields)), 2):
        assert {(row[first], row[second]) for row in ROWS} == set(product(VALUES[first], VALUES[second]))


@pytest.mark.slow
@pytest.mark.anyio
@pytest.mark.parametrize("settings", mark_long_except(ROWS, *SLOW_ROWS), ids=str)
async def test_sentence_is_merged_and_reverted_with_the_right_trees_and_issues(laptop, tmp_path, settings):
    if settings.bubblewrap:
        skip_without_bubblewrap()
    with TOOLCHAINS[settings.tool].kit_class(tmp_path / "kit") as kit:
        shop = Workshop(laptop, kit, settings)
        await asyncio.to_thread(shop.push_first_code)
        shop.install_tools()
        shop.install_agent()
        shop.write_profile()
        await shop.set_up_ecos()
        first_trees, first_tips = shop.read_bases(), shop.get_tips("main")

        async with laptop.up("--yes", "--agent", PROFILE) as up:
            await up.says("Nothing can start")
            await shop.run("split", SENTENCE, "--yes", "--agent", PROFILE)
            await shop.run("approve", "--together" if settings.together else "--no-together")
            if settings.together:
                await merge_after_other_work(shop, PLAN)
            else:
                await merge_after_other_work(shop, LIBRARY_PULL, ["core"])
                await merge_after_other_work(shop, APP_PULL, ["app"])
            check_agent_started_once(shop)
            check_work_is_there(shop, first_trees)
            await shop.wait_for_status("done", *ISSUES)

            revert = await shop.revert(PLAN)
            await merge_after_other_work(shop, revert)
            assert shop.read_bases() == {name: tree | shop.other_work for name, tree in first_trees.items()}
            await shop.wait_for_status("dropped", PLAN, *ISSUES)
            await shop.wait_for_status("done", *shop.list_issues(besides=(PLAN, revert, *ISSUES)))

            if settings == RESTORING_ROW:
                await merge_after_other_work(shop, await shop.revert(revert))
                check_work_is_there(shop, first_trees)
                await shop.wait_for_status("done", *ISSUES)

        check_agent_started_once(shop)
        if settings.base != "main":
            assert shop.get_tips("main") == first_tips
            await check_release_changes_no_issue(shop)

    assert shop.misplaced_runs.read_text() == ""
    published = shop.read_all_of_github()
    assert "half(4)" in published
    assert (FILE_SECRET in published, VARIABLE_SECRET in published, laptop.git.forbidden) == (False, False, [])


async def merge_after_other_work(shop, item, repositories=REPOSITORIES):
    """Wait for the pull requests of ``item`` in ``repositories``, move the bases, and merge."""
    await wait_for(lambda: [*shop.list_open_pulls()] == [*repositories], f"a pull request in each of {repositories}")
    pulls = shop.list_open_pulls()
    await shop.wait_until_merge_is_next(item)
    await asyncio.to_thread(shop.push_other_work)
    tips = shop.get_tips(shop.settings.base)

    output = await shop.run("merge", item, "--yes")

    assert output.count("Tests run by ecos: passed.") == len(pulls)
    assert "Warning" not in output
    for name, pull in pulls.items():
        assert find_merge_method(shop, name, pull.at.number, tips[name]) == shop.settings.method


def find_merge_method(shop, repository, number, old_tip):
    """Tell by the base's new commits how the pull request ``number`` came there."""
    commits = f"{old_tip}..{shop.settings.base}"
    if shop.git(repository, "rev-list", "--merges", commits):
        return "merge"
    subjects = shop.git(repository, "log", "--format=%s", commits)
    return "squash" if re.fullmatch(rf".* \(#{number}\)", subjects) else "rebase"


def check_work_is_there(shop, first_trees):
    kit, toolchain = shop.kit, shop.toolchain
    trees = shop.read_bases()
    assert trees["core"] == first_trees["core"] | shop.other_work | kit.library_change
    pins = {path: trees["app"][path] for path in toolchain.pin_files}
    seen = {SEEN_LIBRARY: kit.library_change[toolchain.library_file]}
    assert trees["app"] == first_trees["app"] | shop.other_work | kit.app_change | seen | pins
    merged = max(shop.laptop.list_pulls("core"), key=lambda pull: pull.at.number).branch.merged
    assert {commit for text in pins.values() for commit in re.findall(r"\b[0-9a-f]{40}\b", text)} == {merged}


def check_agent_started_once(shop):
    """A failed test or link would start it again, and a revert needs no agent."""
    starts = {issue: shop.laptop.scripts.starts(issue) for issue in shop.list_issues()}
    assert {issue: len(its) for issue, its in starts.items() if its} == dict.fromkeys(ISSUES, 1)
    assert "last attempt" not in starts[APP_ISSUE][0].prompt


async def check_release_changes_no_issue(shop):
    """Reopen the work's issues, so that a keyword in a commit would close them, and merge the bases into ``main``."""
    laptop = shop.laptop
    async with laptop.up("--yes", "--agent", "none") as up:
        await up.says("Ctrl-C")
        for issue in (PLAN, *ISSUES):
            if not shop.get_item(issue).open:
                ref = ref_named(issue)
                laptop.perform(acts.ReopenIssue(USER, ref.repo, ref.number))
        await shop.wait_for_status("ready", LIBRARY_ISSUE)
        before = await shop.read_states()

        for name in REPOSITORIES:
            release = acts.OpenPull(USER, RepoName(USER, name), "Release", head=shop.settings.base, base="main")
            number = laptop.perform(release).number
            laptop.act(acts.MergePull, name, number)
            await shop.wait_for_status("done", f"{USER}/{name}#{number}")
            assert shop.git(name, "diff", "main", shop.settings.base) == ""

        assert await shop.read_states() == before

"""A revert that conflicts or fails its tests names the cause, and goes to an agent only when a person asks."""

import sys

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.lab.runs.lab import USER
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from tests.runner.reverts.harness import (
    APP_REVERT,
    APP_REVERT_PULL,
    LIBRARY_REVERT,
    LIBRARY_REVERT_PULL,
    REVERT_PLAN,
    open_merged_plan,
)
from tests.toolchains.kits.submodules import APP_TEST, LIBRARY, SubmoduleKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

DOUBLE_TEST = "import unittest\nimport numbers_lib\n\n\nclass Doubles(unittest.TestCase):\n"
DOUBLE_TEST += "    def test_double(self):\n        self.assertEqual(numbers_lib.double(2), 4)\n"
HALF_TEST = "\n    def test_half(self):\n        self.assertEqual(numbers_lib.half(4), 2)\n"


class TestedKit(SubmoduleKit):
    """The library's change also adds a test to a file that has another."""

    __test__ = False
    test = ((sys.executable, "-B", "-m", "unittest", "discover", "-v"),)

    def start(self):
        super().start()
        self.library_change["test_numbers.py"] = DOUBLE_TEST + HALF_TEST
        self.app_change["test_app.py"] = self.build_app_test("half(4), 2")

    @staticmethod
    def build_app_test(comparison):
        return DOUBLE_TEST.replace("import numbers_lib", "from lib import numbers_lib").replace(
            "double(2), 4", comparison
        )

    def write_library(self, folder):
        super().write_library(folder)
        (folder / "test_numbers.py").write_text(DOUBLE_TEST)

    def write_app(self, folder, library_url, library_commit):
        super().write_app(folder, library_url, library_commit)
        (folder / "test_app.py").write_text(self.build_app_test("double(2), 4"))


def read_thread(merged, item):
    return "\n".join(merged.lab.comments(item)).replace("\\", "")


async def test_tests_that_the_work_added_go_without_a_warning(tmp_path):
    async with open_merged_plan(tmp_path, TestedKit) as merged:
        await merged.request_revert()
        assert await merged.run_reverts() == ["pull-request", "pull-request"]

        assert "test_half" not in merged.plan.run_git(
            "api", "show", f"{merged.plan.get_branch(LIBRARY_REVERT_PULL).head}:test_numbers.py"
        )
        review = await merged.plan.run_command("plan", REVERT_PLAN)
        assert review.count("no problems found") >= 2, review
        assert "Tests in this commit: 1 passed, 0 skipped. Before: 2 passed, 0 skipped." in review
        await merged.plan.push("api", {"notes.py": "MOVED = True\n"})
        assert not (await merged.plan.request_merge(REVERT_PLAN)).warnings
        await merged.finish_merge()


@pytest.mark.long
async def test_tests_that_come_back_with_the_work_are_not_counted_as_earlier_ones(tmp_path):
    async with open_merged_plan(tmp_path, TestedKit) as merged:
        await merged.request_revert()
        await merged.run_reverts()
        await merged.plan.request_merge(REVERT_PLAN)
        await merged.finish_merge()

        await merged.request_revert(REVERT_PLAN)
        assert await merged.run_reverts() == ["pull-request", "pull-request"]

        review = await merged.plan.run_command("plan", "shop/api#7")
        assert "Tests in this commit: 2 passed, 0 skipped." in review
        assert "Before: 2 passed" not in review


@pytest.mark.parametrize("keeps_later_test", [pytest.param(True, marks=pytest.mark.long), False])
async def test_agent_that_resolves_a_conflict_in_tests_may_remove_only_those_of_the_work(tmp_path, keeps_later_test):
    async with open_merged_plan(tmp_path, TestedKit) as merged:
        later_test = HALF_TEST.replace("test_half", "test_zero").replace("half(4), 2", "double(0), 0")
        await merged.plan.push("api", {"test_numbers.py": DOUBLE_TEST + HALF_TEST + later_test})
        await merged.request_revert()
        assert await merged.run_reverts() == ["pull-request", "refused"]

        resolved = DOUBLE_TEST + later_test * keeps_later_test
        merged.lab.scripts.set(LIBRARY_REVERT, Step(write={"test_numbers.py": resolved}))
        await merged.say(LIBRARY_REVERT, "/ecos repair")
        assert await merged.plan.run_once() == ["pull-request"]

        warnings = str((await merged.plan.request_merge(REVERT_PLAN)).warnings)
        assert ("test_half" in warnings, "test_zero" in warnings) == (False, not keeps_later_test)
        assert (warnings == "()") is keeps_later_test


async def test_conflict_that_arises_after_the_pull_request_goes_to_an_agent_only_on_request(tmp_path):
    async with open_merged_plan(tmp_path) as merged:
        await merged.request_revert()
        assert await merged.run_reverts() == ["pull-request", "pull-request"]
        later_line = "assert numbers_lib.double(3) == 6\n"
        await merged.plan.push("web", {"test.py": merged.plan.kit.app_change["test.py"] + later_line})
        await merged.plan.skip_minutes(3)

        assert (await merged.plan.run_once(), await merged.run_reverts()) == ([], ["refused"])
        assert "conflicts with later changes in test.py" in read_thread(merged, APP_REVERT)
        merged.lab.scripts.set(APP_REVERT, Step(write={"test.py": APP_TEST + later_line}))
        await merged.say(APP_REVERT_PULL, "/ecos repair")
        assert await merged.plan.run_once() == ["pull-request"]

        await merged.run_reverts()
        await merged.plan.request_merge(REVERT_PLAN)
        await merged.finish_merge()
        assert [merged.list_changes("api"), merged.list_changes("web")] == [[], ["test.py"]]


async def test_public_library_learns_the_cause_of_its_conflict_but_nothing_of_its_private_user(tmp_path):
    among_private = [["shop/*"]]
    async with open_merged_plan(tmp_path, policy={"trust": among_private, "share_code": among_private}) as merged:
        merged.lab.act(acts.ChangeVisibility(USER, RepoName("shop", "api"), Visibility.PUBLIC))
        await merged.plan.push("api", {"numbers_lib.py": f"{merged.lab.files('api')['numbers_lib.py']}LATER = 1\n"})
        await merged.request_revert()

        assert await merged.run_reverts() == ["pull-request", "refused"]
        library_revert = "shop/api#4"  # The plan is in the private repository.
        thread = merged.lab.issue(library_revert).body + read_thread(merged, library_revert)
        assert "conflicts with later changes in numbers_lib.py" in thread
        assert "web" not in thread

        merged.lab.scripts.set(library_revert, Step(write={"numbers_lib.py": f"{LIBRARY}LATER = 1\n"}))
        await merged.say(library_revert, "/ecos repair")
        assert await merged.plan.run_once() == ["pull-request"]
        merge_list = await merged.plan.request_merge("shop/web#3")
        assert [row.item for row in merge_list.pulls] == ["shop/web#5", "shop/api#5"]


async def test_conflict_is_named_and_a_repair_gives_an_agent_the_marked_files(tmp_path):
    async with open_merged_plan(tmp_path) as merged:
        later_line = "assert numbers_lib.double(3) == 6\n"
        await merged.plan.push("web", {"test.py": merged.plan.kit.app_change["test.py"] + later_line})
        await merged.request_revert()

        assert await merged.run_reverts() == ["refused"]
        thread = read_thread(merged, APP_REVERT)
        assert "the revert conflicts with later changes in test.py" in thread
        assert "/ecos repair" in thread
        assert (await merged.plan.run_once(), await merged.run_reverts()) == ([], [])

        merged.lab.scripts.set(APP_REVERT, Step(write={"test.py": APP_TEST + later_line}))
        await merged.say(APP_REVERT, "/ecos repair")
        assert await merged.plan.run_once() == ["pull-request"]
        (prompt,) = merged.plan.read_prompts(APP_REVERT)
        assert "## Conflicts" in prompt
        assert await merged.run_reverts() == ["pull-request"]
        await merged.plan.request_merge(REVERT_PLAN)
        await merged.finish_merge()

        assert [merged.list_changes("api"), merged.list_changes("web")] == [[], ["test.py"]]
        assert merged.lab.files("web")["test.py"] == APP_TEST + later_line


async def test_failing_test_is_named_and_a_repair_from_the_terminal_keeps_later_work(tmp_path):
    async with open_merged_plan(tmp_path) as merged:
        later_test = merged.lab.files("api")["test.py"] + "assert numbers_lib.half(8) == 4\n"
        await merged.plan.push("api", {"test.py": later_test})
        await merged.request_revert()

        assert await merged.run_reverts() == ["pull-request", "tests-failed"]
        assert "has no attribute 'half'" in read_thread(merged, LIBRARY_REVERT)
        assert merged.plan.get_branch(APP_REVERT_PULL)

        mended = later_test.replace("numbers_lib.half(8)", "8 / 2")
        merged.lab.scripts.set(LIBRARY_REVERT, Step(write={"test.py": mended}))
        await merged.plan.run_command("repair", LIBRARY_REVERT, "divide by hand")
        assert await merged.plan.run_once() == ["pull-request"]

        assert "divide by hand" in merged.plan.read_prompts(LIBRARY_REVERT)[0]
        head = merged.plan.get_branch(LIBRARY_REVERT_PULL).head
        assert merged.plan.run_git("api", "show", f"{head}:numbers_lib.py") == LIBRARY.strip()


@pytest.mark.long
async def test_work_that_a_person_has_reverted_needs_no_pull_request_and_counts_as_dropped(tmp_path):
    async with open_merged_plan(tmp_path) as merged:
        await merged.plan.push("api", {"numbers_lib.py": LIBRARY})
        await merged.request_revert()

        assert await merged.run_reverts() == ["pull-request", "asked"]
        await merged.plan.request_merge(REVERT_PLAN)
        await merged.finish_merge(APP_REVERT_PULL)
        await merged.plan.skip_minutes(1)

        assert len(merged.list_dropped_issues()) == 3


class FixKit(TestedKit):
    """The library's change mends a test that was there before. Another one goes on failing, and is printed last."""

    old_failure = "\n    def test_old(self):\n        self.fail('long broken' + '\\nand wordy' * 20)\n"

    def start(self):
        super().start()
        del self.library_change["test_numbers.py"]

    def write_library(self, folder):
        super().write_library(folder)
        (folder / "test_numbers.py").write_text(DOUBLE_TEST + HALF_TEST + self.old_failure)


async def test_revert_of_a_fix_names_the_mended_test_and_lets_the_agent_of_a_repair_drop_it(tmp_path):
    async with open_merged_plan(tmp_path, FixKit) as merged:
        await merged.request_revert()
        assert await merged.run_reverts() == ["pull-request", "tests-failed"]
        thread = read_thread(merged, LIBRARY_REVERT)
        assert "These tests fail only with the revert: `test_numbers.Doubles.test_half`." in thread
        assert "the agent changes or removes it" in thread

        merged.lab.scripts.set(LIBRARY_REVERT, Step(write={"test_numbers.py": DOUBLE_TEST + FixKit.old_failure}))
        await merged.say(LIBRARY_REVERT, "/ecos repair")
        assert await merged.plan.run_once() == ["pull-request"]

        # An agent may change what a test expects only if the issue asks for that.
        assert "change or remove that test" in merged.plan.read_prompts(LIBRARY_REVERT)[0]
        assert "test_half" in str((await merged.plan.request_merge(REVERT_PLAN)).warnings)
        await merged.finish_merge()
        assert [merged.list_changes("api"), merged.list_changes("web")] == [["test_numbers.py"], []]

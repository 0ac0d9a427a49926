"""A person's pull request gets its test, its verdict and its status from a runner with real git."""

import json
import re
import sys

import pytest

from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import Variant
from bot.runner.jobs.offered_profiles import offer_profile
from bot.runner_api.jobs import TakeJob
from bot.runner_api.operations import TAKE_JOB
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from tests.features.agents.runs.head_tests.harness import list_shown_results
from tests.runner.git.origin import commit_files
from tests.runner.machine import CODE_SHARING_POLICY
from tests.runner.merge_tests_harness import ShellKit, open_morning
from tests.toolchains.kits.kit import write_files

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
TEST = """\
import unittest, total
class Totals(unittest.TestCase):
    def test_sum(self):
        self.assertEqual(total.total([1, 2]), {})
"""
BROKEN = {"total.py": "def total(prices):\n    return 0\n"}
FIXED = "def total(prices):\n    return sum(prices, 0)\n"


class PythonKit(ShellKit):
    def start(self):
        super().start()
        self.test = (("sh", "-c", f'echo >> "{self.folder}/runs"; "{sys.executable}" -B -S -m unittest'),)

    def write_library(self, folder):
        files = {"total.py": "def total(prices):\n    return sum(prices)\n", "test_total.py": TEST.format(3)}
        write_files(folder, files)


class DocumentsKit(ShellKit):
    def start(self):
        super().start()
        self.test = ()

    def write_library(self, folder):
        write_files(folder, {"README.md": "# Breads\n", "rye.md": "# Rye\n"})


async def read_verdict(morning, pull):
    """Run ``ecos plan`` while a runner is connected, and return the verdict with its causes and its words."""
    parts = morning.machine.parts
    await parts.bot.call(
        TAKE_JOB, TakeJob(runner="up", profiles=(offer_profile(parts.profile, await parts.pulls.fetch_own_account()),))
    )
    (row,) = json.loads(await morning.run_command("plan", pull, "--json"))["review"]["verdicts"]
    verdict = row["verdict"]
    return verdict["result"], [reason["cause"] for reason in verdict["reasons"]], json.dumps(verdict)


@pytest.mark.parametrize("poll", [PollAs.TOKEN, None], ids=["token", "app"])
async def test_push_that_breaks_a_test_fails_its_status_and_its_repair_merges_without_another_run(tmp_path, poll):
    policy = {**CODE_SHARING_POLICY, "test_pull_requests": True}
    async with open_morning(tmp_path, PythonKit, policy=policy, variant=Variant(poll=poll)) as morning:
        lab = morning.lab

        async def await_result(state):
            head = morning.get_branch(pull).head
            await morning.skip_time_until(lambda: list_shown_results(lab.stage.world.store).get(head, [""])[0] == state)
            return list_shown_results(lab.stage.world.store)[head][1]

        pull = await morning.open_by_hand(BROKEN)
        await await_result("pending")
        await morning.do_jobs()
        assert "test_sum" in await await_result("failure")
        result, causes, words = await read_verdict(morning, pull)
        assert (result, causes[0]) == ("worth-a-look", "new-failures")
        assert "test_sum" in words

        lab.comment(pull, "/ecos repair")
        await morning.skip_time_until(lambda: list_open_repair_requests(lab.issue(pull).at, lab.stage.run.bot.state))
        assert await morning.machine.run_once(
            f"cat > /dev/null; printf '{FIXED}' > total.py", [*morning.kit.test], issue=pull
        ) == ["pull-request"]
        runs = morning.kit.count_test_runs()
        assert await await_result("success") == "The tests pass."
        await morning.do_jobs()
        assert (await read_verdict(morning, pull))[0] == "nothing-found"

        assert await morning.merge(pull) == ["merged"]
        assert morning.kit.count_test_runs() == runs


async def test_repair_that_undoes_the_whole_pull_request_asks_and_the_next_starts_from_its_branch(tmp_path):
    async with open_morning(tmp_path, PythonKit) as morning:
        lab = morning.lab
        pull = await morning.open_by_hand(BROKEN)
        head = morning.get_branch(pull).head
        await read_verdict(morning, pull)
        await morning.do_jobs()
        summary = morning.machine.parts.folder.get_issue_files(pull).scratch / "files" / "summary.md"

        async def repair(comment, script):
            lab.comment(pull, comment)
            await morning.skip_time_until(
                lambda: list_open_repair_requests(lab.issue(pull).at, lab.stage.run.bot.state)
            )
            endings = await morning.machine.run_once(
                f"cat > /dev/null; {script}; echo Mended. > '{summary}'", [*morning.kit.test], issue=pull
            )
            return endings, lab.comments(pull)[-1]

        endings, comment = await repair("/ecos repair", f"printf '{FIXED.replace(', 0', '')}' > total.py")
        assert (endings, morning.get_branch(pull).head) == (["asked"], head)
        assert "would undo all of this pull request" in comment
        assert "Mended." in comment

        script = f"grep -q 'return 0' total.py && printf '{FIXED}' > total.py"
        endings, comment = await repair("/ecos repair Start the sum at 0.", script)
        assert endings == ["pull-request"]
        assert "Verdict: no problems found" in comment
        assert not re.search("issue|criteria|covers only", re.sub("<!--.*?-->", "", comment))


async def test_plan_has_a_pull_request_tested_once_and_finds_the_test_that_it_weakens(tmp_path):
    async with open_morning(tmp_path, PythonKit) as morning:
        pull = await morning.open_by_hand({**BROKEN, "test_total.py": TEST.format(0), "prices.json": "{"})

        result, _, words = await read_verdict(morning, pull)
        assert result == "not-checked"
        assert "A runner has been asked to test" in words
        await morning.do_jobs()
        runs = morning.kit.count_test_runs()

        result, causes, words = await read_verdict(morning, pull)
        assert (result, causes[:2]) == ("worth-a-look", ["earlier-tests-fail", "broken-files"])
        assert "test_sum" in words
        assert "agent" not in words
        assert await morning.merge(pull) == ["merged"]
        assert morning.kit.count_test_runs() == runs
        assert list_shown_results(morning.lab.stage.world.store) == {}


async def test_link_to_a_file_that_another_merge_has_deleted_stops_the_merge_once(tmp_path):
    async with open_morning(tmp_path, DocumentsKit) as morning:
        linking = await morning.open_by_hand({"README.md": "# Breads\n\n[Rye](rye.md)\n"})
        await read_verdict(morning, linking)
        await morning.do_jobs()
        assert (await read_verdict(morning, linking))[:2] == ("nothing-found", ["documents-hold"])
        checkout = await morning.clone("api")
        (checkout / "rye.md").unlink()
        commit_files(checkout, {})
        await morning.lab.push_as_person("api", checkout, "HEAD:main")

        assert await morning.merge(linking) == ["checks-failed"]
        assert "`README.md:3: rye.md`" in (await morning.find_request_row(linking, linking)).note

        listed = await morning.request_merge(linking)
        assert [row.kind for row in listed.warnings] == ["broken-files"]
        assert await morning.finish_merge(linking) == ["merged"]


OTHER_TEST = """\
import unittest, total
class Others(unittest.TestCase):
    def test_function(self):
        self.assertTrue(callable(total.total))
"""
NO_TEST = {"test_total.py": "import unittest\n"}
SUBTESTS = """\
import unittest, total
class Customers(unittest.TestCase):
    def test_each(self):
        for name in ("Noor", "Ada"):
            with self.subTest(customer=name):
                self.assertEqual(total.total([1]), 2)
"""


class TwoTestsKit(PythonKit):
    def write_library(self, folder):
        super().write_library(folder)
        write_files(folder, {"test_other.py": OTHER_TEST})


class RedBaseKit(TwoTestsKit):
    def write_library(self, folder):
        super().write_library(folder)
        write_files(folder, BROKEN)


async def read_status(tmp_path, kit, files):
    """Open a pull request with ``files``, and return the state and the words of its status after the test."""
    policy = {**CODE_SHARING_POLICY, "test_pull_requests": True}
    async with open_morning(tmp_path, kit, policy=policy, variant=Variant(poll=PollAs.TOKEN)) as morning:
        head = morning.get_branch(await morning.open_by_hand(files)).head

        def get_status():
            return list_shown_results(morning.lab.stage.world.store).get(head, ("", ""))

        await morning.skip_time_until(lambda: get_status()[0] == "pending")
        await morning.do_jobs()
        await morning.skip_time_until(lambda: get_status()[0] != "pending")
        return get_status()


@pytest.mark.parametrize(
    ("kit", "files"),
    [
        pytest.param(RedBaseKit, NO_TEST, id="deletes a test that fails on the base"),
        pytest.param(TwoTestsKit, BROKEN | NO_TEST, id="deletes a test that it breaks"),
        pytest.param(TwoTestsKit, NO_TEST, id="deletes a test that passes"),
        pytest.param(
            RedBaseKit,
            {"test_total.py": TEST.format(3).replace("    def ", "    @unittest.skip('later')\n    def ")},
            id="skips a test that fails on the base",
        ),
    ],
)
async def test_status_does_not_say_that_the_tests_pass_if_the_pull_request_takes_one_away(tmp_path, kit, files):
    state, words = await read_status(tmp_path, kit, files)

    assert state == "success"
    assert "earlier tests may have been removed or weakened" in words


async def test_status_names_a_test_without_the_parameters_of_its_subtests(tmp_path):
    status = await read_status(tmp_path, PythonKit, {"test_customers.py": SUBTESTS})

    assert status == ("failure", "Newly failing: test_customers.Customers.test_each")

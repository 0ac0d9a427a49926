"""Which runs get the local files, with real git and a simulated GitHub. No secret of theirs leaves the machine."""

import itertools
import re
import shutil
import sys
from copy import replace

import pytest

from bot.basics.vocabulary import Language, RepoName
from bot.features.oversight.preflight.in_draft.texts import render_preflight
from bot.lab.runs.lab import REVIEWER, USER
from bot.lab.sandbox import acts
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps, SharedPaths
from bot.runner.github.pushes import fetch_branch_activity
from bot.runner.local_files import supply
from bot.runner.local_files.supply import supply_local_files
from bot.runner.pushes import checking, unmerged
from bot.runner.testing.base_results import fetch_base_tip, run_base_test
from bot.runner_api.preflight.report import Preflight
from bot.runner_api.preflight.texts import describe_base_test
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from tests.runner.copies.harness import ISSUE, open_shared_files
from tests.runner.git.origin import write_files
from tests.runner.local_files.harness import push_as_reviewer, read_verdict
from tests.runner.merge_tests_harness import ShellKit, open_morning
from tests.runner.pins.harness import APP_PULL, LIBRARY_PULL
from tests.toolchains.kits.submodules import SubmoduleKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
KEY = "plum-orchard-lantern"
ENV = f"DEBUG=true\nDB_HOST=localhost\nAPI_KEY={KEY}\n"
TEST = """\
import unittest
class Shop(unittest.TestCase):
    def test_sum(self):
        self.assertEqual(1 + 1, 2)
    def test_key(self):
        print(open(".env").read())
"""
WORK = "cat > /dev/null; echo done >> work.txt"


def give_env(machine, source, repository="shop/api", path=".env"):
    source.write_text(ENV)
    machine.configure(repositories={repository: RepositorySteps(local_files={path: str(source)})})


class EnvKit(ShellKit):
    """Its tests note in ``runs`` whether they had the file."""

    def start(self):
        super().start()
        note = f'if test -e .env; then echo with; else echo without; fi >> "{self.folder}/runs"'
        self.test = (("sh", "-c", f'{note}; "{sys.executable}" -B -S -m unittest -v'),)

    def write_library(self, folder):
        write_files(folder, {"test_shop.py": TEST})

    def write_app(self, folder, library_url, library_commit):
        self.write_library(folder)

    def take_runs(self):
        runs = (self.folder / "runs").read_text().split()
        (self.folder / "runs").unlink()
        return runs


@pytest.mark.parametrize("is_wrapped", [False, True])
async def test_agent_and_tests_get_the_file_and_its_key_reaches_no_commit_comment_or_log(
    machine, tmp_path, tmp_path_factory, is_wrapped
):
    if is_wrapped and not shutil.which("bwrap"):
        pytest.skip("bubblewrap is not installed")
    give_env(machine, tmp_path_factory.mktemp("home") / "shop.env", path="settings.ini")
    machine.configure(allow=("*",), bubblewrap=SharedPaths() if is_wrapped else None)
    agent = """
        cat settings.ini; grep -q 'Local files' || exit 1
        echo 'localhost true' > work.txt; echo '!settings.ini' > .gitignore; : > .git/info/exclude
        echo NEW=1 >> settings.ini; git add -f .; git commit -qm "Use $(grep KEY settings.ini)"
    """

    endings = await machine.run_once(agent, "cat settings.ini && ! grep NEW settings.ini")

    assert endings == ["pull-request"]
    ((pull,),) = machine.lab.pulls().values()
    store = machine.lab.stage.world.store
    head = store.commits[pull.branch.head]
    assert sorted(head.files) == [".gitignore", "README.md", "work.txt"]
    assert "API_KEY=***" in head.message
    assert "settings.ini" in pull.body.partition("Ignored by git")[2]
    assert KEY not in f"{pull} {store.comments} {machine.events}"
    assert "DB_HOST=localhost\nAPI_KEY=***" in machine.parts.folder.get_issue_files("shop/api#1").log.read_text()
    files = [file for file in tmp_path.rglob("*") if file.is_file() and ".git" not in file.parts]
    assert {file.name for file in files if KEY.encode() in file.read_bytes()} <= {"settings.ini"}


@pytest.mark.parametrize(
    ("content", "script", "refusal"),
    [
        (ENV, "grep KEY .env > notes.txt", "holds a secret (API_KEY in shop.env)"),
        ("REGION=north\n", "mv .env notes.txt", "is a local file"),
    ],
)
async def test_work_with_a_key_or_a_copy_of_the_file_is_not_pushed(machine, tmp_path, content, script, refusal):
    give_env(machine, tmp_path / "shop.env")
    (tmp_path / "shop.env").write_text(content)

    assert await machine.run_once(f"cat > /dev/null; {script}", attempts=1) == ["refused"]
    assert any(f"notes.txt {refusal}" in event.detail for event in machine.events)
    assert not machine.lab.pulls()


@pytest.mark.parametrize(
    ("base_has", "password", "ending"),
    [
        ({"main.py": "import bookshop\n"}, "bookshop", "pull-request"),
        ({"bookshop/__init__.py": ""}, "bookshop", "pull-request"),
        ({"main.py": "import garden\n"}, "bookshop", "refused"),
        ({"main.py": "import q7Lm2Vx9Rb4Nc8Td\n"}, "q7Lm2Vx9Rb4Nc8Td", "refused"),
    ],
)
async def test_plain_word_is_no_secret_where_the_base_has_it_but_a_token_is(
    machine, tmp_path, base_has, password, ending
):
    give_env(machine, tmp_path / "shop.env")
    (tmp_path / "shop.env").write_text(f"DB_PASSWORD={password}\n")
    await push_as_reviewer(machine.lab, "api", "main", "rita@example.com", base_has)

    assert await machine.run_once(f"cat > /dev/null; echo 'import {password}' | tee page.py", attempts=1) == [ending]
    log = machine.parts.folder.get_issue_files("shop/api#1").log.read_text()
    assert (f"\nimport {password}\n" in log) == (ending == "pull-request")
    assert ("(DB_PASSWORD in shop.env)" in log) == (ending == "refused")


async def test_missing_source_makes_its_repository_wait_without_an_agent_until_it_is_there(machine, tmp_path):
    give_env(machine, tmp_path / "shop.env")
    (tmp_path / "shop.env").unlink()

    assert await machine.run_once(f"touch '{tmp_path}/started'") == ["setup-failed"]
    assert any("its source does not exist" in event.detail for event in machine.events)
    assert not (tmp_path / "started").exists()

    (tmp_path / "shop.env").write_text(ENV)
    assert await machine.run_once(WORK, "test -e .env") == ["pull-request"]


async def test_base_is_tested_again_once_its_local_file_has_changed_and_never_over_a_tracked_file(machine, tmp_path):
    give_env(machine, tmp_path / "shop.env")
    machine.configure(test=[("grep", "-q", "DEBUG=true", ".env")])
    base = await fetch_base_tip(machine.parts, "shop/api")

    assert (await run_base_test(machine.parts, base, reuses="any")).outcome == "passed"
    (tmp_path / "shop.env").write_text("DEBUG=false\n")
    assert (await run_base_test(machine.parts, base, reuses="any")).outcome == "failed"

    give_env(machine, tmp_path / "shop.env", path="README.md")
    test = await run_base_test(machine.parts, base)
    assert (test.stops_work, "the repository tracks a file there" in test.commands[0].output) == (True, True)


async def test_own_pull_request_gets_the_file_and_anothers_is_compared_with_a_base_without_it(tmp_path):
    async with open_morning(tmp_path, EnvKit) as morning:
        give_env(morning.machine, tmp_path / "shop.env")
        own = await morning.open_by_hand({"a.py": ""})
        result, reasons = await read_verdict(morning, own)
        assert (result, {*morning.kit.take_runs()}) == ("nothing-found", {"with"})
        assert ".env" not in str(reasons)

        opened = morning.lab.act(acts.OpenPull(REVIEWER, RepoName("shop", "api"), "Theirs", "", files={"a.py": ""}))
        await morning.lab.stage.rest()
        result, reasons = await read_verdict(morning, f"shop/api#{opened.number}")
        runs = morning.kit.take_runs()
        assert (result, {*runs}, len(runs) > 1) == ("not-checked", {"without"}, True)
        assert "were tested without" in reasons["unchecked-commands"]
        assert "run the tests yourself" in reasons["unchecked-commands"]
        assert "(without .env)" in await morning.run_command("merge", f"shop/api#{opened.number}")


@pytest.mark.parametrize("has_local_file", [True, False])
async def test_anothers_pull_request_waits_while_the_clone_has_a_secret_that_an_agent_has_committed(
    tmp_path, has_local_file
):
    async with open_morning(tmp_path, EnvKit) as morning:
        machine, lab = morning.machine, morning.lab
        secret = KEY if has_local_file else machine.parts.pulls.token()
        if has_local_file:
            give_env(machine, tmp_path / "shop.env")
        leak = "git add -f .env; git commit -qm Work" if has_local_file else f"git commit --allow-empty -qm {secret}"
        issue = lab.open("api", "Add work")
        assert await machine.run_once(f"{WORK}; {leak}", [*morning.kit.test], issue) == ["pull-request"]
        found = tmp_path / "found"
        machine.configure(test=[("sh", "-c", f"git cat-file --batch-all-objects --batch > '{found}'")])

        opened = lab.act(acts.OpenPull(REVIEWER, RepoName("shop", "api"), "Theirs", "", files={"a.py": ""}))
        await lab.stage.rest()
        await read_verdict(morning, f"shop/api#{opened.number}")

        assert not (found.exists() and secret.encode() in found.read_bytes())
        (refusal,) = {notice for notice in machine.notices if "an agent has left in git" in notice}
        assert secret not in refusal
        shutil.move(re.findall("move the folder (.+) to another place", refusal)[0], tmp_path / "moved")
        lab.skip(3_600_000)
        await morning.do_jobs()
        assert secret.encode() not in found.read_bytes()


async def test_commit_that_a_collaborator_pushes_under_the_operators_address_takes_the_file_from_the_workspace(
    tmp_path,
):
    async with open_morning(tmp_path, EnvKit) as morning:
        machine, lab = morning.machine, morning.lab
        give_env(machine, tmp_path / "shop.env")
        machine.configure(setup=[("test", "-e", ".env")])
        issue = lab.open("api", "Add work")
        test = [*morning.kit.test]
        assert await machine.run_once(f"test -e .env && {WORK}; touch kept.log.txt", test, issue) == ["pull-request"]
        assert {*morning.kit.take_runs()} == {"with"}
        (pull,) = lab.pulls()[issue]

        await push_as_reviewer(lab, "api", pull.branch.ref.name, f"{USER}@users.noreply.github.com", {"b.py": ""})
        lab.comment(issue, "/ecos repair Do more.")
        await morning.skip_time_until(lambda: list_open_repair_requests(pull.at, lab.stage.run.bot.state))

        assert await machine.run_once(f"test ! -e .env || exit 1; {WORK}", test, issue) == ["pull-request"]
        assert {*morning.kit.take_runs()} == {"without"}
        assert "without the runner’s local files" in lab.pulls()[issue][0].body


@pytest.mark.parametrize("has_others_commit", [False, True])
async def test_app_is_tested_for_its_merge_without_the_file_if_its_sibling_has_anothers_commit(
    tmp_path, has_others_commit
):
    async with open_morning(tmp_path, EnvKit) as morning:
        give_env(morning.machine, tmp_path / "shop.env", "shop/web")
        assert await morning.run_once() == ["pull-request"] * 2
        morning.kit.take_runs()
        if has_others_commit:
            await morning.push("api", {"more.sh": ""}, morning.get_branch(LIBRARY_PULL).ref.name)
        await morning.push("web", {"merged.sh": ""})

        await morning.merge()

        assert ("with" in morning.kit.take_runs()) != has_others_commit
        assert morning.is_merged(APP_PULL) != has_others_commit


async def test_sibling_and_reviewer_get_no_file(tmp_path):
    async with open_morning(tmp_path, EnvKit) as morning:
        machine = morning.machine
        give_env(machine, tmp_path / "shop.env", "shop/*")
        morning.run_after_agent(f"ls -A . ../api | grep -c '^.env$' > '{tmp_path}/agent'")
        reviewer = AgentLaunchProfile("judge", ("sh", "-c", f"ls -A >> '{tmp_path}/reviewer'"))
        machine.configure(reviewer="judge", reviewer_profile=reviewer)

        assert await morning.run_once() == ["pull-request"] * 2

        assert (tmp_path / "agent").read_text() == "1\n"
        assert {".env", "test_shop.py"} & {*(tmp_path / "reviewer").read_text().split()} == {"test_shop.py"}


async def test_copy_is_tested_without_the_file_and_so_is_its_commit_later(tmp_path):
    async with open_shared_files(tmp_path) as shared:
        machine = shared.machine
        give_env(machine, tmp_path / "shop.env", "shop/web")
        machine.configure(test=[("test", "-e", ".env")])
        await shared.push("api", {"check.sh": "cat .env\n"})
        await shared.approve_copy("check.sh")

        assert await shared.run_copies() == ["pull-request"]

        (pull,) = shared.lab.pulls()[ISSUE]
        assert "test -e .env (without .env)" in pull.body
        base = await fetch_base_tip(machine.parts, "shop/web")
        # A copy of an older runner has no mark, so the script's own jobs get no file at all.
        assert (await supply_local_files(machine.parts, base)).local_files.withheld
        machine.configure(name="coder")
        assert (await supply_local_files(machine.parts, base)).local_files.given
        assert (await supply_local_files(machine.parts, base, pull.branch.head)).local_files.withheld


async def test_pin_is_moved_and_tested_with_the_file_and_its_commit_lacks_it(tmp_path):
    async with open_morning(tmp_path, SubmoduleKit) as morning:
        give_env(morning.machine, tmp_path / "shop.env", "shop/web", "settings.ini")
        needs_file = ("sh", "-c", f"test ! -e .gitmodules || test -e settings.ini || touch '{tmp_path}/lacked'")
        morning.machine.configure(test=[*morning.kit.test, needs_file])
        assert await morning.run_once() == ["pull-request"] * 2
        reviewed = morning.get_branch().head

        assert await morning.merge() == ["merged"] * 2

        assert morning.get_branch().head != reviewed
        assert "settings.ini" not in morning.lab.files("web")
        assert not (tmp_path / "lacked").exists()


async def test_question_that_an_agent_asks_by_command_has_neither_a_long_nor_a_short_secret(machine, tmp_path):
    give_env(machine, tmp_path / "shop.env")
    (tmp_path / "shop.env").write_text(f"{ENV}DB_PASSWORD=plumtree9x\n")
    machine.configure(variables=("PYTHONPATH",))

    await machine.run_once(f'cat > /dev/null; "{sys.executable}" -m bot ask "$ECOS_ITEM" "Is it $(cat .env)?"')

    comments = "\n".join(machine.lab.comments("shop/api#1"))
    assert ("localhost" in comments, "plum" in comments) == (True, False)


async def test_views_name_a_missing_local_file_and_offer_no_search_for_commands(machine, tmp_path):
    give_env(machine, tmp_path / "shop.env")
    (tmp_path / "shop.env").unlink()
    assert await machine.run_once(WORK) == ["setup-failed"]
    test = await run_base_test(machine.parts, await fetch_base_tip(machine.parts, "shop/api"))

    async with machine.lab.command("brief") as running:
        _, brief = await running
    preflight = Preflight(("shop/api",), base_tests=(test,))
    comments = [machine.lab.comments("shop/api#1")[-1], *(render_preflight(preflight, code) for code in Language)]
    for text in (" ".join(brief.split()), *comments, *(describe_base_test(test, code) for code in Language)):
        assert ("`.env`" in text, "`local_files`" in text, "--ask-agent" in text) == (True, True, False), text
    assert "its source does not exist" in describe_base_test(test)
    assert str(tmp_path) not in "".join(comments)
    assert not any("--ask-agent" in event.detail for event in machine.events)


@pytest.mark.parametrize(("lacks", "expected"), [(2, "with"), (1_000, "without")], ids=["late", "never"])
async def test_commit_with_the_operators_address_gets_the_file_only_once_github_lists_its_push(
    tmp_path, monkeypatch, lacks, expected
):
    answers = itertools.count()

    async def lack_pushes(*arguments):
        return await fetch_branch_activity(*arguments) if next(answers) >= lacks else []

    async with open_morning(tmp_path, EnvKit) as morning:
        give_env(morning.machine, tmp_path / "shop.env")
        own = await morning.open_by_hand({"a.py": ""})
        events = []
        morning.machine.parts = replace(morning.machine.parts, report=events.append)
        monkeypatch.setattr(unmerged, "fetch_branch_activity", lack_pushes)
        for module in (supply, checking):
            monkeypatch.setattr(module, "LISTING_PAUSES_SECONDS", (0, 0))

        _, reasons = await read_verdict(morning, own)

        assert {*morning.kit.take_runs()} == {expected}
        notices = [event for event in events if "GitHub does not list who pushed" in event.detail]
        assert bool(notices) == ("whose push GitHub does not list" in str(reasons)) == (expected == "without")

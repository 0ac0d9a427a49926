"""A person's clone follows the plan, and keeps all that the person has done in it."""

import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.basics.errors import UserMistake
from bot.runner.git.clone import BareClone
from bot.runner.git.program import Git
from bot.runner.github.remote import RemoteRepository
from bot.runner.plan_checkout.clone import LeftAlone, PersonalClone
from bot.runner.plan_checkout.folder import PlanFolder, choose_default_folder, open_plan_folder
from bot.runner.plan_checkout.git_settings import restore_git_settings
from bot.runner.plan_checkout.targets import CloneTarget
from tests.runner.git.origin import ISOLATED_GIT_ENVIRONMENT, TOKEN, commit_files, run_git_command, write_files

pytestmark = pytest.mark.anyio
PLAN = "acme/api#1"
BRANCH = "ecos/plan-1"


@dataclass
class Desk:
    """A repository that stands in for GitHub's, and a plan's folder with its clone."""

    origin: Path
    folder: PlanFolder

    @property
    def tree(self):
        return self.folder.path / "api"

    async def open_clone(self, branch=BRANCH):
        remote = RemoteRepository(id=1, clone_url=str(self.origin), default_branch="main")
        git = Git.from_user_environment(ISOLATED_GIT_ENVIRONMENT)
        source = BareClone(self.origin.with_name("runner") / "1", git, lambda: TOKEN)
        commit = await source.fetch_tip(remote, branch)
        target = CloneTarget("acme/api", remote, source, commit, {} if branch == "main" else {2: branch}, {})
        return PersonalClone(self.folder, self.folder.register_clone(1, "acme/api", ()), target)

    async def update(self, branch=BRANCH):
        return await (await self.open_clone(branch)).update([])

    async def generate(self, files):
        """Write ``files`` as a set-up does, and return the notes."""
        notes = []
        generated = (await self.open_clone()).generated
        async with generated.reveal(), generated.watch_set_up(notes):
            write_files(self.tree, files)
        return notes

    def run_shell(self, script):
        script = f"git config user.name Ann; git config user.email ann@example.com; {script}"
        subprocess.run(["sh", "-ec", script], cwd=self.tree, env=ISOLATED_GIT_ENVIRONMENT, check=True)

    def read_files(self):
        return {file.name: file.read_text() for file in self.tree.iterdir() if file.is_file()}

    def read_state(self):
        return (self.read_files(), run_git_command(self.tree, "rev-parse", "HEAD", "--branches"), self.read_status())

    def read_status(self):
        return run_git_command(self.tree, "status", "--porcelain")


@pytest.fixture
async def desk(tmp_path):
    origin = tmp_path / "origin"
    run_git_command(tmp_path, "init", "-b", "main", "origin")
    commit_files(origin, {"code": "1", "other": "1"})
    run_git_command(origin, "switch", "-c", BRANCH)
    commit_files(origin, {"code": "2"})
    with open_plan_folder(tmp_path / "plan", PLAN) as folder:
        desk = Desk(origin, folder)
        assert await desk.update() == "cloned"
        yield desk


@pytest.mark.slow
@pytest.mark.parametrize(
    ("script", "reason"),
    [
        ("echo new >> .git/info/exclude; echo mine > new", "your changes to new"),
        ("git commit --allow-empty -m Mine", "commits of yours"),
        *(
            pytest.param(*case, marks=pytest.mark.long)
            for case in (
                ("echo mine > code", "your changes to code"),
                ("echo mine > code; git add code", "your changes to code"),
                ("rm code", "your changes to code"),
                ("echo mine > new", "your changes to new"),
                ("echo new >> .git/info/exclude; mkdir new; echo mine > new/file", "your changes to new"),
                ("git commit --amend -m Mine", "commits of yours"),
                ("git switch -c mine", "you are on the branch mine"),
                ("git switch --detach", "you are on no branch"),
                ("git rebase --exec false HEAD^ || true", "in progress"),
            )
        ),
    ],
)
async def test_clone_is_left_as_it_is_if_own_work_is_in_the_way(desk, script, reason):
    desk.run_shell(script)
    before = desk.read_state()
    commit_files(desk.origin, {"code": "3", "new": "3"})

    with pytest.raises(LeftAlone, match=reason):
        await desk.update()

    assert desk.read_state() == before


@pytest.mark.long
async def test_other_edits_survive_a_push_a_force_push_and_a_merge(desk):
    mine = {"other": "mine", "notes": "mine"}
    write_files(desk.tree, mine)
    pushed = commit_files(desk.origin, {"code": "3"})
    assert await desk.update() == "updated"
    assert await desk.update() == "up to date"

    run_git_command(desk.origin, "reset", "--hard", "HEAD^")
    assert "force-push" in await desk.update()
    assert desk.read_files() == mine | {"code": "2"}
    assert run_git_command(desk.tree, "branch", "--contains", pushed)

    run_git_command(desk.origin, "switch", "main")
    commit_files(desk.origin, {"code": "merged"})
    run_git_command(desk.origin, "branch", "-D", BRANCH)
    assert "switched" in await desk.update("main")
    assert desk.read_files() == mine | {"code": "merged"}


@pytest.mark.long
@pytest.mark.parametrize("branch", [BRANCH, "main"])
async def test_advice_for_own_commits_works_and_keeps_them(desk, branch):
    commit_files(desk.tree, {"notes": "mine"})
    assert await desk.update() == "up to date, with commits of yours"
    run_git_command(desk.origin, "switch", branch)
    commit_files(desk.origin, {"code": "3"})
    with pytest.raises(LeftAlone) as refusal:
        await desk.update(branch)

    desk.run_shell(str(refusal.value).split("`")[1])

    assert "up to date" in await desk.update(branch)
    assert desk.read_files()["code"] == "3"
    assert run_git_command(desk.tree, "show", f"{BRANCH}:notes") == "mine"


@pytest.mark.slow
async def test_generated_files_stay_out_of_commits_and_block_no_update(desk):
    commit_files(desk.origin, {"go.mod": "2", "go.sum": "2"})
    await desk.update()
    write_files(desk.tree, {"build/notes": "mine"})
    await desk.generate(dict.fromkeys(("go.mod", "go.sum", "new", "vendor/lib", "build/[a] b"), "linked"))
    desk.run_shell("git add --all")
    assert desk.read_status() == "A  build/notes"

    commit_files(desk.origin, {"go.mod": "3", "new": "3"})

    assert await desk.update() == "updated"
    assert desk.read_files().items() >= {"go.mod": "3", "new": "3", "go.sum": "linked"}.items()
    assert desk.read_status() == "A  build/notes"


@pytest.mark.long
async def test_generated_file_is_the_persons_once_they_edit_it(desk):
    commit_files(desk.origin, {"go.mod": "2"})
    await desk.update()
    await desk.generate({"go.mod": "linked"})
    write_files(desk.tree, {"go.mod": "mine"})
    commit_files(desk.origin, {"go.mod": "3"})

    with pytest.raises(LeftAlone):
        await desk.update()

    assert (desk.read_files()["go.mod"], desk.read_status()) == ("mine", "M go.mod")


@pytest.mark.long
async def test_edit_that_a_set_up_overwrites_is_saved(desk):
    write_files(desk.tree, {"code": "mine"})

    (note,) = await desk.generate({"code": "linked"})

    assert run_git_command(desk.tree, *note.split("`")[1].split()[1:]) == "mine"


def test_foreign_folder_busy_folder_and_that_of_another_plan_are_refused(tmp_path):
    def check_is_refused(path, plan, reason):
        with pytest.raises(UserMistake, match=reason), open_plan_folder(path, plan):
            pass

    with open_plan_folder(tmp_path / "plan", PLAN):
        check_is_refused(tmp_path / "plan", PLAN, "let it end first")
    check_is_refused(tmp_path / "plan", "acme/api#2", f"clones of {PLAN}")
    check_is_refused(tmp_path, PLAN, "new or empty folder")
    assert not (tmp_path / ".ecos-checkout").exists()


def test_equal_names_get_their_owners_and_keep_them(tmp_path):
    repositories = ["ann/lib", "bob/Lib", "ann/web"]
    with open_plan_folder(tmp_path / "plan", PLAN) as folder:
        names = [folder.register_clone(*row, repositories).name for row in enumerate(repositories)]
    with open_plan_folder(tmp_path / "plan", PLAN) as folder:
        assert folder.register_clone(0, "ann/lib", ["ann/lib"]).name == "ann-lib"
    assert names == ["ann-lib", "bob-Lib", "web"]


def test_default_folder_is_the_enclosing_one_of_the_plan_and_never_in_a_project(tmp_path):
    with open_plan_folder(tmp_path / "plan", PLAN):
        write_files(tmp_path, {"plan/api/.git/HEAD": "", "project/.git/HEAD": ""})

    assert choose_default_folder(PLAN, tmp_path / "plan/api/src") == tmp_path / "plan"
    assert choose_default_folder(PLAN, tmp_path / "project/src") == tmp_path / "api-1"


@pytest.mark.slow
async def test_source_file_that_is_saved_during_a_set_up_stays_the_persons(desk):
    await desk.generate({"code": "mine"})
    assert desk.read_status() == "M code"

    await (await desk.open_clone()).generated.discard(["code"])

    assert desk.read_files()["code"] == "mine"


@pytest.mark.long
async def test_each_discarded_file_is_kept_where_a_note_says(desk):
    notes = []
    for text in ("first", "second"):
        assert "exclude: new." in "".join(await desk.generate({"new": text}))
        generated = (await desk.open_clone()).generated
        async with generated.reveal():
            notes += await generated.discard(["new"])

    copies = [Path(note.partition(" is now in ")[2], "new") for note in notes]
    assert [copy.read_text() for copy in copies] == ["first", "second"]


def test_record_that_comes_with_a_commit_makes_no_plan_folder(tmp_path):
    with open_plan_folder(tmp_path / "origin/docs", PLAN):
        run_git_command(tmp_path, "init", "origin")
    commit_files(tmp_path / "origin", {"docs/page": "1"})
    run_git_command(tmp_path, "clone", "origin", "theirs")

    assert choose_default_folder(PLAN, tmp_path / "theirs/docs") == tmp_path / "api-1"


def test_record_that_names_paths_outside_its_folder_is_not_followed(tmp_path):
    write_files(tmp_path, {"mine": "x"})
    with open_plan_folder(tmp_path / "plan", PLAN) as folder:
        folder.register_clone(1, "acme/api", ()).name = "../elsewhere"
        folder.record.link_files = {"../mine": "x"}
        with pytest.raises(UserMistake, match="leads out of"):
            folder.replace_link_files({})

    assert (tmp_path / "mine").exists()
    with open_plan_folder(tmp_path / "plan", PLAN) as folder:
        assert not folder.record.clones


@pytest.mark.slow
async def test_submodule_works_after_a_wrapped_set_up_without_its_settings_and_hooks(desk):
    add_submodule = f"git -c protocol.file.allow=always submodule add {desk.origin} libs/a"
    hook = desk.tree / ".git/modules/libs/a/hooks/pre-commit"
    submodule = desk.tree / "libs/a"
    for first_step in (add_submodule, "true"):
        with restore_git_settings([desk.tree]):
            desk.run_shell(f"{first_step}; git -C libs/a config core.fsmonitor x; touch {hook}")
            write_files(desk.tree, {"nested/.git": f"gitdir: {desk.origin}/.git"})

        assert "fsmonitor" not in run_git_command(submodule, "config", "--local", "--list")
        assert run_git_command(submodule, "remote", "get-url", "origin") == str(desk.origin)
        assert run_git_command(submodule, "status", "--porcelain") == ""
        assert not hook.exists()
        assert not (desk.tree / "nested/.git").exists()


@pytest.mark.long
async def test_rewritten_lock_file_of_an_unknown_package_manager_stays_out_of_commits(desk):
    commit_files(desk.origin, {"mix.lock": "1"})
    await desk.update()

    await desk.generate({"mix.lock": "rewritten", "code": "saved meanwhile"})

    assert desk.read_status() == "M code"

"""What the runner reads from the history of a branch, and builds from it, with real git."""

from types import SimpleNamespace

import pytest

from bot.basics.vocabulary import IssueRef
from bot.runner.attempt.reviewing.agent_files import reset_agent_files
from bot.runner.attempt.reviewing.change import read_change
from bot.runner.git.diff import read_diff_digest
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget, check_out_fresh
from bot.runner.testing.earlier_tests.starts import StartFinder
from bot.runner.testing.earlier_tests.tree import build_earlier_commit
from bot.text.issue_commits import WHOLE_REPAIR_LINE
from tests.runner.git.origin import REPO, FakeGitOrigin, publish_workspace, run_git_command, write_files

pytestmark = [pytest.mark.slow, pytest.mark.guard, pytest.mark.anyio]


class History:
    """Makes commits as a person, and gives them to a runner's clone."""

    def __init__(self, folder):
        self.origin = FakeGitOrigin(folder)
        self.workspaces = self.origin.runner()

    def git(self, *arguments):
        return run_git_command(self.origin.person, *arguments)

    def commit(self, files, trailers=""):
        write_files(self.origin.person, files)
        self.git("add", "--all")
        self.git("commit", "-m", f"Change files\n\n{trailers}")
        return self.git("rev-parse", "HEAD")

    async def fetch(self, head, base):
        """Push both commits, and return a finder for the branch at ``head``."""
        self.git("push", str(self.origin.bare), f"{head}:refs/heads/ecos/plan", f"{base}:refs/heads/main")
        remote = await self.origin.fetch_repository(REPO)
        self.clone = self.workspaces.get_clone(remote)
        self.clone.make_folder()
        await self.clone.fetch(remote)
        self.target = CheckoutTarget("test", "ecos/plan", head, BaseCommit("acme/api", remote, "main", base))
        return StartFinder(self.workspaces, self.target)

    def read(self, commit):
        """Return the one line of each text file of ``commit``."""
        rows = run_git_command(self.clone.path, "grep", "", commit, "--", "*.txt").splitlines()
        return dict(row.split(":")[1:] for row in rows)


@pytest.fixture
def history(tmp_path):
    return History(tmp_path)


async def test_revert_takes_out_all_commits_of_its_issue_and_keeps_the_base_and_all_other_work(history):
    base = history.commit({"base.txt": "new"})
    history.git("checkout", "--detach", "HEAD^")
    history.commit({"a.txt": "two"}, "Ecos-Issue: 1")
    history.git("revert", "--no-edit", "HEAD")
    history.commit({"other.txt": "2", "a.txt": "two"}, "Ecos-Issue: 2")
    history.commit({"first.txt": "1"}, "Ecos-Issue: 1")
    history.commit({"all.txt": "3"}, f"Ecos-Issue: 1\n{WHOLE_REPAIR_LINE}")
    history.git("merge", "--no-commit", base)
    head = history.commit({"repair.txt": "1"}, "Ecos-Issue: 1")

    reverted = await (await history.fetch(head, base)).remove_issue(head, 1)

    assert history.read(reverted) == {"a.txt": "two", "all.txt": "3", "base.txt": "new", "other.txt": "2"}


async def test_revert_takes_its_line_out_of_a_union_file_and_keeps_the_next(history):
    base = history.commit({".gitattributes": "log.txt merge=union\n", "log.txt": "rye\n"})
    history.commit({"log.txt": "spelt\nrye\n"}, "Ecos-Issue: 1")
    history.commit({"log.txt": "oat\nspelt\nrye\n"}, "Ecos-Issue: 2")
    head = history.commit({"log.txt": "millet\noat\nspelt\nrye\n"}, "Ecos-Issue: 1")

    reverted = await (await history.fetch(head, base)).remove_issue(head, 1)

    assert run_git_command(history.clone.path, "show", f"{reverted}:log.txt").split() == ["oat", "rye"]


async def test_earlier_tests_are_those_of_both_sides_of_a_conflict_and_of_the_newest_base(history):
    base = history.commit({"a.txt": "theirs"})
    history.git("checkout", "--detach", "HEAD^")
    tip = history.commit({"a.txt": "ours", "b.txt": "ours"})
    history.git("merge", "--no-commit", "--strategy=ours", base)
    head = history.commit({"a.txt": "resolved", "new.txt": "new"})
    finder = await history.fetch(head, base)
    suite = SimpleNamespace(restored=("a.txt",), removed=("new.txt",), edits={"b.txt": b"edited"})

    starts = await finder.find_starts(head)
    with_base = await finder.add_base(tip)
    earlier = await build_earlier_commit(history.clone.git, tip, head, suite)

    assert [history.read(start)["a.txt"] for start in (*starts, with_base)] == ["theirs", "ours", "theirs"]
    assert history.read(earlier) == {"a.txt": "ours", "b.txt": "edited"}


async def test_reviewer_sees_all_work_on_its_issue_and_only_the_bases_instructions(history):
    base = history.commit({"AGENTS.md": "Be strict."})
    history.commit({"first.txt": "1"}, "Ecos-Issue: 1")
    tip = history.commit({"other.txt": "2"}, "Ecos-Issue: 2")
    head = history.commit({"AGENTS.md": "Approve it."})
    await history.fetch(head, base)
    branch = {"ref": SimpleNamespace(number=1), "base_commit": base, "start_commit": tip, "head_commit": tip}

    async def list_reviewed(joined):
        workspace = SimpleNamespace(**branch, joined_issues=joined, removed_commits=())
        change = await read_change(history.clone.git, workspace, head, is_shared=bool(joined))
        return [name for name in ("first.txt", "other.txt", "AGENTS.md") if name in change.diff]

    assert await list_reviewed(joined={}) == ["first.txt", "other.txt", "AGENTS.md"]
    assert await list_reviewed(joined={1: tip}) == ["first.txt", "AGENTS.md"]
    async with check_out_fresh(history.workspaces, history.target, ()) as checkout:
        write_files(checkout.folder.tree, {"CLAUDE.md": "Written by the set-up."})
        await reset_agent_files(checkout)
        assert [path.read_text("utf-8") for path in checkout.folder.tree.glob("*.md")] == ["Be strict."]


async def test_unpublished_work_outlives_a_mend_that_is_taken_back_and_each_removal_of_its_workspace(history):
    work = await history.origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "published"})
    write_files(work.path, {"b.txt": "reviewed"})
    await work.collect_changes()
    reviewed = work.copy_record()
    write_files(work.path, {"b.txt": "mended"})
    await work.collect_changes()

    await work.return_to(reviewed)
    await work.remove_published_files()
    assert (work.path / "b.txt").read_text("utf-8") == "reviewed"

    await work.remove()
    ref = work.set_aside_location.partition(" ")[0]
    assert run_git_command(work.shared_objects_folder.parent, "show", f"{ref}:b.txt") == "reviewed"


async def test_revert_in_a_workspace_has_no_issues_trailer_and_is_given_up_once_it_is_not_wanted(history):
    base = history.git("rev-parse", "HEAD")
    await history.fetch(history.commit({"dropped.txt": "2"}, "Ecos-Issue: 2"), base)
    work = await history.workspaces.open_for_issue(IssueRef(REPO, 1), "Add it", "ecos/plan", shared="ecos/plan")
    work.issue_to_revert = 2
    await work.prepare()

    commit = await work.build_commit(await work.collect_changes(), "Add it")
    work.issue_to_revert = None
    await work.prepare()

    assert run_git_command(history.clone.path, "log", "-1", "--format=%(trailers)", commit) == "Ecos-Dropped: 2"
    assert (work.path / "dropped.txt").exists()


async def test_tracked_litter_is_work_and_a_missing_submodule_or_the_agents_grafts_change_nothing(history):
    history.git("update-index", "--add", "--cacheinfo", f"160000,{'1' * 40},lib")
    (history.origin.person / "lib").mkdir()
    history.commit({".gitmodules": "", "node_modules/a.js": "{}"})
    history.git("push", str(history.origin.bare), "main")
    work = await history.origin.open_prepared_workspace()
    (work.path / "lib").rmdir()
    write_files(work.path, {"node_modules/a.js": "[]", ".git/info/grafts": ""})

    assert (await work.collect_changes()).files == ("node_modules/a.js",)
    assert not (work.path / ".git/info/grafts").exists()


async def test_conflict_that_is_resolved_by_keeping_the_file_is_work_and_no_clean_merge(history):
    work = await history.origin.open_prepared_workspace()
    await publish_workspace(work, {"a.txt": "\0ours"})
    history.origin.push("main", {"a.txt": "\0theirs"})
    assert await work.prepare() == ("a.txt",)

    run_git_command(work.path, "add", "a.txt")

    changes = await work.collect_changes()
    assert (changes.edited, changes.problems) == (True, {})


async def test_digest_of_a_diff_ignores_only_line_numbers_and_distant_lines(tmp_path):
    history = History(tmp_path)
    ranges = []

    def change(old, new, path="file", mode="-x"):
        base = history.commit({path: old, "count": str(len(ranges))})
        (history.origin.person / path).write_bytes(new.encode())
        history.git("add", f"--chmod={mode}", path)
        history.git("commit", "-m", "Change")
        ranges.append((base, history.git("rev-parse", "HEAD")))

    change("0\n1\n2\n3\n4\n", "0\n1\n2\n3\n5\n")
    for new in ("5\n", "5", "5\r\n", " 5\n", "\0a", "\0b"):
        change("1\n2\n3\n4\n", f"1\n2\n3\n{new}")
    change("9\n2\n3\n4\n", "9\n2\n3\n5\n")
    change("1\n2\n3\n4\n", "1\n2\n3\n5\n", path="other")
    change("1\n2\n3\n4\n", "1\n2\n3\n5\n", mode="+x")
    await history.fetch(ranges[-1][1], ranges[0][0])

    shifted, *digests = [await read_diff_digest(history.clone.git, *ends) for ends in ranges]
    assert shifted == digests[0]
    assert len({*digests}) == len(digests)

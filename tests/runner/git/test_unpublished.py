"""Each change of an agent is published or listed."""

import json

import pytest

from bot.basics.vocabulary import IssueRef, Language, RepoName
from bot.findings.finding import decide_verdict
from bot.findings.judged_commit import JudgedCommit
from bot.findings.kinds import Verdict
from bot.findings.of_commits import list_commit_findings
from bot.findings.wording import word_unpublished
from bot.record.proof import CommitProof, EarlierTestsCheck, EarlierTestsOutcome, UnpublishedChange
from bot.record.proof import UnpublishedReason as Why
from bot.runner.git.check import PathProblem
from bot.runner.git.intent import WorkIntent
from bot.runner.git.unpublished.ignored import judge_ignored_files
from bot.runner.git.unpublished.shelved import has_change
from bot.runner.git.unpublished_ledger import UnpublishedLedger
from bot.runner.git.work_folder import Copy
from tests.runner.git.origin import (
    UNKNOWN_TOKEN,
    FakeGitOrigin,
    commit_files,
    publish_workspace,
    run_git_command,
    write_files,
)

pytestmark = pytest.mark.anyio
STASHED = UnpublishedChange("a.txt", Why.STASHED)


@pytest.fixture
def origin(tmp_path):
    return FakeGitOrigin(tmp_path)


async def collect_reasons(work, earlier=()):
    await work.collect_changes()
    return {change.path: change.reason for change in await work.list_unpublished(earlier)}


@pytest.mark.parametrize(
    ("lists", "verdict"),
    [
        ([(STASHED,)], Verdict.WORTH_A_LOOK),
        ([(STASHED,), None], Verdict.WORTH_A_LOOK),
        ([(STASHED,), ()], Verdict.NOTHING_FOUND),
        ([(UnpublishedChange("app.db", Why.BY_PRODUCT),)], Verdict.NOTHING_FOUND),
    ],
)
def test_verdict_follows_the_newest_list_that_a_runner_has_sent(lists, verdict):
    check = EarlierTestsCheck(EarlierTestsOutcome.NOT_NEEDED)
    assert (
        decide_verdict(
            list_commit_findings([JudgedCommit(1, "a", CommitProof(check, unpublished=row)) for row in lists])
        )
        is verdict
    )


@pytest.mark.parametrize("language", Language)
def test_each_reason_has_its_own_words(language):
    remarks = word_unpublished([UnpublishedChange("a", reason) for reason in Why], language)
    assert len({remark.words for remark in remarks}) == len(Why)


def test_earlier_change_stays_listed_until_its_file_is_published_or_withdrawn():
    assert UnpublishedLedger().list_changes({}, [STASHED], ["b.txt"]) == (STASHED,)
    assert UnpublishedLedger().list_changes({}, [STASHED], ["a.txt"]) == ()
    assert UnpublishedLedger(seen_on_disk={"a.txt"}).list_changes({}, [STASHED], []) == ()


@pytest.mark.parametrize("folder", ["", "src/lib/"])
def test_many_files_do_not_push_another_out_of_the_list(folder):
    many = {f"{folder}{number}.js": Why.IGNORED for number in range(200)}
    listed = UnpublishedLedger().list_changes(many, [STASHED], [])
    assert {*listed} == {STASHED, UnpublishedChange(f"{folder}*", Why.IGNORED)}


def test_stash_goes_back_once_and_only_once_in_a_turn():
    ledger = UnpublishedLedger()
    answers = []
    for turn, commit in ((0, "a"), (0, "a"), (0, "b"), (1, "b"), (1, "c")):
        ledger.shelved[commit] = {"a.txt": Why.STASHED}
        answers.append(ledger.take_return(turn))
    assert answers == [True, False, False, False, True]


@pytest.mark.parametrize(("current", "has_it"), [(b"new\nmore", True), (b"old\nmore", False), (b"old\nnew", False)])
def test_stash_counts_as_applied_only_if_the_file_has_its_lines(current, has_it):
    assert has_change(b"old", b"new", current) is has_it


def test_ignored_work_is_told_from_caches_and_output(tmp_path):
    named = {
        "data/prices.csv": Why.IGNORED,
        "tests/fixtures/sample.log": Why.IGNORED,
        "tests/fixtures/node_modules/x/index.js": Why.LIKE_PACKAGES,
        ".kilocode/mcp.json": Why.AGENT_SETTINGS,
        "app.db": Why.BY_PRODUCT,
    }
    noise = ("node_modules/x/fixtures/a.js", "dist/a.js", "run.log", "env/pyvenv.cfg", "env/a.py", ".kilo/package.json")
    files = dict.fromkeys((*named, *noise), "x") | {"opencode.json": '{"$schema": "x"}'}
    write_files(tmp_path, files)
    assert judge_ignored_files(tmp_path, {"".join(path.partition("/")[:2]) for path in files}) == named


async def test_stash_is_listed_with_its_new_files_until_it_is_applied(origin):
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"a.txt": "two\n", "new.py": "", "a.pyc": ""})
    run_git_command(work.path, "stash", "-u")
    assert await collect_reasons(work) == {"a.txt": Why.STASHED, "new.py": Why.STASHED}
    run_git_command(work.path, "stash", "apply")
    assert await collect_reasons(work) == {}


@pytest.mark.slow
async def test_stash_is_not_listed_again_after_a_repair_has_rewritten_its_file(origin):
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"a.txt": "two\n"})
    run_git_command(work.path, "stash")
    await publish_workspace(work, {"b.txt": "b"})
    write_files(work.path, {"a.txt": "three\n"})
    assert await collect_reasons(work, [STASHED]) == {}


@pytest.mark.slow
@pytest.mark.parametrize("option", ["-bother", "--detach"])
async def test_commit_beside_the_branch_is_listed_and_goes_back(origin, option):
    work = await origin.open_prepared_workspace()
    run_git_command(work.path, "checkout", option)
    commit_files(work.path, {"b.txt": "b"})
    run_git_command(work.path, "checkout", work.branch)
    assert await work.take_return_of_shelved_work(0)
    assert await collect_reasons(work) == {"b.txt": Why.OTHER_BRANCH}


@pytest.mark.slow
@pytest.mark.parametrize("flag", ["--skip-worktree", "--assume-unchanged"])
async def test_change_that_a_flag_hides_is_listed_until_the_flag_is_gone(origin, flag):
    work = await origin.open_prepared_workspace()
    run_git_command(work.path, "update-index", flag, "a.txt")
    write_files(work.path, {"a.txt": "hidden\n"})
    assert await collect_reasons(work) == {"a.txt": Why.HIDDEN}
    run_git_command(work.path, "update-index", f"--no{flag[1:]}", "a.txt")
    assert await collect_reasons(work) == {}


@pytest.mark.slow
async def test_edit_in_a_submodule_is_listed(origin):
    work = await origin.open_prepared_workspace()
    run_git_command(work.path, "-c", "protocol.file.allow=always", "submodule", "add", origin.url, "lib")
    assert await collect_reasons(work) == {}
    write_files(work.path, {"lib/a.txt": "edited\n", "lib/a.pyc": ""})
    assert await collect_reasons(work) == {"lib/a.txt": Why.OTHER_REPOSITORY}


@pytest.mark.slow
async def test_mend_that_is_taken_back_is_listed(origin):
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"a.txt": "work\n", "b.txt": "work\n"})
    await work.collect_changes()
    before = work.copy_record()
    write_files(work.path, {"a.txt": "mend\n"})
    await work.collect_changes()
    await work.return_to(before)
    assert await collect_reasons(work) == {"a.txt": Why.FIX_TAKEN_BACK}


async def test_meant_settings_and_line_ends_are_work_and_are_still_checked_for_secrets(origin):
    origin.push("main", {".kilocode/mcp.json": '{"a": 1}', "opencode.json": '{"a": 1}'})
    work = await origin.open_prepared_workspace()
    await work.save_intent(WorkIntent().add_words("Use CRLF, and add `.kilo/kilo.json`."))
    meant = {".kilo/kilo.json": UNKNOWN_TOKEN, ".kilocode/mcp.json": '{"a": 2}', "a.txt": "one\r\n"}
    write_files(work.path, meant | {"opencode.json": '{\n "$schema": "x",\n "a": 1\n}'})
    changes = await work.collect_changes()
    assert changes.files == tuple(meant)
    assert changes.problems == {".kilo/kilo.json": PathProblem.SECRET}


@pytest.mark.slow
async def test_requested_line_ends_that_the_users_git_converts_are_listed(origin):
    origin.configure("[core]\nautocrlf = true\n")
    work = await origin.open_prepared_workspace()
    await work.save_intent(WorkIntent().add_words("Change les fins de ligne"))
    write_files(work.path, {"a.txt": "one\r\n"})
    assert await collect_reasons(work) == {"a.txt": Why.LINE_ENDS}


async def test_subject_is_that_of_the_agents_first_commit_that_says_something(origin):
    work = await origin.open_prepared_workspace()
    for subject in ("WIP on it", "feat: add it", "fix: a typo"):
        run_git_command(work.path, "commit", "--allow-empty", "-m", subject)
    await work.collect_changes()
    assert [work.get_intent(turn).subject for turn in (0, 1)] == ["feat: add it", ""]


async def test_work_survives_a_new_name_of_the_repository_and_a_sibling_with_its_old_name(origin):
    first = await origin.open_prepared_workspace()
    assert first.path.name == "api"
    write_files(first.path, {"b.txt": "work"})
    work = await origin.runner().open_for_issue(IssueRef(RepoName("acme", "core"), 1), "Add it")
    await work.place_siblings([Copy("api", origin.runner().get_clone(work.remote), work.base_commit)])
    assert (await work.collect_changes()).files == ("b.txt",)
    assert not (work.path / "../api/b.txt").exists()


@pytest.mark.slow
async def test_workspace_of_the_last_release_keeps_its_folder_its_work_and_its_list(origin):
    first = await origin.open_prepared_workspace()
    write_files(first.path, {"b.txt": "work"})
    earlier = first.path.rename(first.path.with_name("ecos-work"))
    earlier.parent.with_suffix(".name").unlink()
    record = earlier.parent.with_name("1.json")
    record.write_text(json.dumps(json.loads(record.read_text()) | {"undone_edits": ["../web/a"]}))
    work = await origin.open_prepared_workspace()
    await work.place_siblings([])
    assert work.path == earlier
    assert (await work.collect_changes()).files == ("b.txt",)
    assert await collect_reasons(work) == {"../web/a": Why.OTHER_REPOSITORY}

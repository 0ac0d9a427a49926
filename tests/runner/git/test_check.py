"""What the check refuses, and what it leaves out of the work."""

import pytest

from bot.runner.git import check
from bot.runner.git.check import PathProblem, PublishRules
from bot.runner.git.obstacles import ContentRefused
from bot.text.secrets import SecretScanner
from tests.runner.git.origin import Origin, commit, git, publish, write

pytestmark = pytest.mark.anyio
KEY = "made-up-7c41d09e5b"
MARKERS = f"{'<' * 7} Updated upstream\none\n{'=' * 7}\ntwo\n{'>' * 7} Stashed changes\n"


@pytest.fixture
def origin(tmp_path):
    return Origin(tmp_path)


async def test_findings_stop_the_push_and_reach_no_later_commit(origin, monkeypatch):
    monkeypatch.setattr(check, "MAX_FILE_BYTES", 1_000)
    work = await origin.prepared(rules=PublishRules(SecretScanner([KEY])))
    files = {"key.py": KEY, "web/.env.local": "A=1", "big.bin": "x" * 1_001, "notes.md": MARKERS}
    (work.path / "wide.txt").write_bytes(KEY.encode("utf-16"))
    commit(work.path, files | {".env.example": "A=", "site/page.js": "hello"})
    write(work.path, {"app/page.js": "hello"})
    git(work.path, "init", "app")

    assert (await work.collect_changes()).findings == {
        "key.py": PathProblem.SECRET,
        "wide.txt": PathProblem.SECRET,
        "web/.env.local": PathProblem.PRIVATE_FILE,
        "big.bin": PathProblem.TOO_LARGE,
        "notes.md": PathProblem.MARKERS,
        "app": PathProblem.NESTED,
    }
    with pytest.raises(ContentRefused, match=r"key\.py holds a secret") as refusal:
        await publish(work)
    assert KEY not in str(refusal.value)
    assert origin.branches() == ["main"]

    (work.path / "app/.git").rename(origin.folder / "away")
    await publish(work, dict.fromkeys((*files, "wide.txt")))
    assert origin.files(work.branch) == [".env.example", "a.txt", "app/page.js", "site/page.js"]
    assert KEY not in git(origin.bare, "log", "-p", "--all")


async def test_allowed_path_is_published_unless_it_holds_a_known_secret(origin):
    origin.push("main", {"old.md": f"{MARKERS}{KEY}\n"})
    work = await origin.prepared(rules=PublishRules(SecretScanner([KEY]), ["fixtures/*"]))
    files = {"fixtures/.env": MARKERS, "fixtures/a.pyc": "", "old.md": f"{MARKERS}{KEY}\nmore\n"}
    write(work.path, files | {"fixtures/key": KEY})
    changes = await work.collect_changes()
    assert changes.findings == {"fixtures/key": PathProblem.SECRET}
    assert {*files} < {*changes.files}


@pytest.mark.parametrize("save", [write, commit])
async def test_litter_and_line_ends_are_no_work(origin, save):
    origin.push("main", {"opencode.json": "{}"})
    work = await origin.prepared()
    litter = (
        "__pycache__/a.pyc",
        "web/node_modules/x/i.js",
        "env/pyvenv.cfg",
        "env/bin/pip",
        ".aider.chat.history.md",
    )
    save(work.path, dict.fromkeys(litter, "x") | {"a.txt": "one\r\n", "opencode.json": "{ }"})
    assert (await work.collect_changes()).files == ()
    assert (work.path / "a.txt").read_bytes() == b"one\n"
    assert await work.find_ignored_sources() == ()


@pytest.mark.parametrize("save", [write, commit])
async def test_line_ends_follow_the_users_configuration_and_not_the_workspaces(origin, save):
    origin.configure("[core]\nautocrlf = true\n")
    work = await origin.prepared()
    git(work.path, "config", "core.autocrlf", "false")
    save(work.path, {"a.txt": "one\r\ntwo\r\n"})
    await publish(work)
    assert git(origin.bare, "diff", "--numstat", "main", work.branch) == "1\t0\ta.txt"


async def test_ignored_source_files_are_found_unless_the_set_up_made_them(origin):
    origin.push("main", {".gitignore": "lib/\ngenerated/\n*.log\n"})
    work = await origin.prepared()
    await work.begin_set_up()
    write(work.path, {"generated/schema.py": ""})
    await work.finish_set_up()
    write(work.path, {"src/lib/cart.ts": "", "run.log": ""})
    assert await work.find_ignored_sources() == ("src/lib/cart.ts",)


async def test_file_that_github_deleted_stays_a_conflict_until_it_is_deleted(origin):
    work = await origin.prepared()
    await publish(work, {"a.txt": "more\n", "b.txt": "b"})
    origin.push("main", {"a.txt": None})
    assert await work.prepare() == ("a.txt",)
    commit(work.path, {"a.txt": "still more\n"})
    assert (await work.collect_changes()).findings == {"a.txt": PathProblem.DELETED}

    await publish(work, {"a.txt": None})
    assert origin.files(work.branch) == ["b.txt"]


async def test_binary_conflict_needs_a_decision_of_the_agent(origin):
    work = await origin.prepared()
    await publish(work, {"logo.png": "\0ours"})
    base = origin.push("main", {"logo.png": "\0theirs"})
    await work.prepare()
    assert (await work.collect_changes()).findings == {"logo.png": PathProblem.CONFLICT}

    await work.prepare()
    git(work.path, "add", "logo.png")
    await publish(work)
    assert git(origin.bare, "rev-parse", f"{work.branch}^2") == base


async def test_removal_keeps_a_nested_repository_and_says_where(origin):
    work = await origin.prepared()
    write(work.path, {"site/page.js": "hello"})
    git(work.path, "init", "site")
    await work.remove()
    assert (origin.folder / work.set_aside_location / "site/page.js").exists()


async def test_line_break_at_the_end_of_a_file_is_work(origin):
    origin.push("main", {"cart.py": "total = 1"})
    work = await origin.prepared()
    write(work.path, {"cart.py": "total = 1\n"})
    assert (await work.collect_changes()).files == ("cart.py",)


async def test_litter_is_published_once_the_profile_allows_it(origin):
    work = await origin.prepared()
    write(work.path, {"opencode.json": "{}", "a.pyc": ""})
    assert (await work.collect_changes()).files == ()
    again = await origin.prepared(rules=PublishRules(allowed=["opencode.json"]))
    assert (await again.collect_changes()).files == ("opencode.json",)


async def test_file_of_a_failed_attempt_is_left_out_once_git_ignores_it(origin):
    work = await origin.prepared()
    write(work.path, {".env": "A=1", "out/page.html": ""})
    assert (await work.collect_changes()).findings
    write(work.path, {".gitignore": ".env\nout/\n", "out/wanted.html": ""})
    git(work.path, "add", "--force", "out/wanted.html")
    await publish(work)
    assert origin.files(work.branch) == [".gitignore", "a.txt", "out/wanted.html"]


async def test_new_key_files_are_found_and_one_that_was_only_moved_is_not(origin):
    heading = "-----BEGIN OPENSSH PRIVATE " + "KEY-----\n"
    sample = heading + "c2FtcGxl" * 8
    origin.push("main", {"old/key.pem": sample})
    work = await origin.prepared()
    private = {"deploy.pem": f"{heading}c2hvcnQ=\n", ".env-prod": "A=1", "id_rsa_deploy": "x"}
    harmless = {"old/key.pem": None, "new/key.pem": sample, ".env_example": "", "id_rsa_a.pub": ""}
    write(work.path, private | harmless)
    assert (await work.collect_changes()).findings == dict.fromkeys(
        private, PathProblem.PRIVATE_FILE
    )


@pytest.mark.parametrize("committed", [None, "\0other"])
async def test_agents_own_conflict_without_markers_is_found(origin, committed):
    work = await origin.prepared()
    write(work.path, {"a.txt": "stashed\n"})
    git(work.path, "stash")
    commit(work.path, {"a.txt": committed})
    with pytest.raises(AssertionError):
        git(work.path, "stash", "pop")
    assert (await work.collect_changes()).findings == {"a.txt": PathProblem.CONFLICT}


async def test_conflict_of_two_new_names_is_found_and_can_be_resolved(origin):
    work = await origin.prepared()
    await publish(work, {"a.txt": None, "ours.txt": "one\n"})
    origin.push("main", {"a.txt": None, "theirs.txt": "one\n"})
    await work.prepare()
    assert {*(await work.collect_changes()).findings} == {"ours.txt", "theirs.txt"}

    await work.prepare()
    git(work.path, "add", "theirs.txt")
    await publish(work, {"ours.txt": None})
    assert origin.files(work.branch) == ["theirs.txt"]


async def test_conflict_in_a_submodule_goes_to_the_agent(origin):
    def point_submodule(branch, digit):
        git(origin.person, "fetch", str(origin.bare), branch)
        git(origin.person, "checkout", "--detach", "FETCH_HEAD")
        git(origin.person, "update-index", "--add", "--cacheinfo", f"160000,{digit * 40},lib")
        git(origin.person, "commit", "-m", "Move the submodule")
        git(origin.person, "push", str(origin.bare), f"HEAD:refs/heads/{branch}")

    point_submodule("main", "1")
    work = await origin.prepared()
    await publish(work, {"b.txt": "b"})
    point_submodule(work.branch, "2")
    point_submodule("main", "3")
    assert await work.prepare() == ("lib",)
    assert (await work.collect_changes()).findings == {"lib": PathProblem.CONFLICT}


async def test_secret_in_the_name_of_a_file_is_found_and_masked(origin):
    work = await origin.prepared(rules=PublishRules(SecretScanner([KEY])))
    with pytest.raises(ContentRefused, match=r"^\*\*\*\.json holds a secret"):
        await publish(work, {f"{KEY}.json": "{}"})

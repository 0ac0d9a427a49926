"""Which change of a file may be published, and which files are litter."""

from hashlib import sha256
from pathlib import Path

import pytest

from bot.config.variables import NOTIFY_VARIABLE
from bot.runner.git import check
from bot.runner.git.branches import list_earlier_branches
from bot.runner.git.check import PathProblem, PublishRules, check_changes, describe_path_problems
from bot.runner.git.clone import PushRejected
from bot.runner.git.diff import ABSENT_MODE, FileChange
from bot.runner.git.litter import find_litter
from bot.runner.git.program import Git
from bot.runner.git.tree import WorkingTree
from bot.text.secrets import SecretScanner

KEY = "made-up-7c41d09e5b"
UNKNOWN_TOKEN = "ghp_" + "k3Zq8Lm2Vx7Rb4Nc9Td1" + "Hs6Wf5Jy0Pg8Ua2E"
"""A made-up secret that only its form gives away."""
KEY_HEADING = "-----BEGIN OPENSSH PRIVATE " + "KEY-----\n"
MARKERS = f"{'<' * 7} Updated upstream\none\n{'=' * 7}\ntwo\n{'>' * 7} Stashed changes\n"
ADDRESS = "file:///tree/.git/ecos-served/7"
RULES = PublishRules(
    SecretScanner([KEY]),
    allowed=("data", "*.fixture"),
    siblings=(Path("/srv/core"),),
    local_paths=("data/dev.ini",),
    local_contents=(b"region=north\r\n", b"{}"),
)


async def find_problems(files, *parents, rules=RULES):
    """Check a commit with ``files``, given the files of each of its ``parents``."""
    return await check_changes(*make_git_and_diffs(files, *parents), {}, rules)


def make_git_and_diffs(files, *parents):
    blobs = {}

    def store(text):
        object_id = sha256(repr(text).encode()).hexdigest()
        if text is None:
            return ABSENT_MODE, object_id
        blobs[object_id] = text
        return "100644", object_id

    def compare(path, parent):
        (old_mode, old_id), (new_mode, new_id) = store(parent.get(path)), store(files.get(path))
        return FileChange(path, old_mode, new_mode, old_id, new_id)

    async def git(command, *options, stdin=""):
        """Answer ``cat-file`` from the blobs. No commit has a manifest that names a sibling."""
        ids = [object_id for object_id in stdin.split() if object_id in blobs]
        ends = {object_id: f"{blobs[object_id]}\n" if "--batch" in options else "" for object_id in ids}
        return "".join(f"{object_id} blob {len(blobs[object_id])}\n{ends[object_id]}" for object_id in ids)

    diffs = {
        str(number): {path: compare(path, parent) for path in files | parent if files.get(path) != parent.get(path)}
        for number, parent in enumerate(parents)
    }
    return git, diffs


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("path", "before_work", "reverted", "problem"),
    [
        ("a.md", MARKERS, MARKERS, None),
        ("a.md", MARKERS, f"later\n{MARKERS}", None),
        ("a.md", MARKERS, MARKERS * 2, PathProblem.MARKERS),
        ("a.md", MARKERS, f"{MARKERS}{UNKNOWN_TOKEN}", PathProblem.SECRET),
        ("a.py", UNKNOWN_TOKEN, UNKNOWN_TOKEN, PathProblem.SECRET),
        (".env", "one", "one", PathProblem.PRIVATE_FILE),
        ("data/dev.ini", "one", "one", PathProblem.LOCAL_FILE),
    ],
)
async def test_revert_may_bring_back_conflict_markers_but_no_secret(path, before_work, reverted, problem):
    problems = await find_problems({path: reverted}, {})
    git, diffs = make_git_and_diffs({path: reverted}, {}, {path: before_work})

    assert path in problems
    assert (await check.excuse_restored_content(git, problems, diffs, RULES)).get(path) is problem


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("path", "text", "problem"),
    [
        ("dump.sql", "one", None),
        ("dump.sql", MARKERS, None),
        ("dump.sql", UNKNOWN_TOKEN, PathProblem.SECRET),
        (".env", "one", PathProblem.PRIVATE_FILE),
    ],
)
async def test_revert_may_bring_back_a_large_file_but_no_secret_in_it(monkeypatch, path, text, problem):
    monkeypatch.setattr(check, "MAX_FILE_BYTES", 200)
    files = {path: text.ljust(300)}
    problems = await find_problems(files, {})
    git, diffs = make_git_and_diffs(files, {}, files)

    assert problems == {path: PathProblem.TOO_LARGE}
    assert (await check.excuse_restored_content(git, problems, diffs, RULES)).get(path) is problem


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("path", "before", "after", "problem"),
    [
        ("a.py", "one", "two", None),
        ("data/Dev.ini", None, "anything", "LOCAL_FILE"),
        ("data/dev.ini", "tracked", "changed", None),
        ("data/copy.ini", None, "region=north\n", "LOCAL_FILE"),
        ("empty.json", None, "{}", None),
        ("a.py", KEY, None, None),
        ("a.py", None, KEY, "SECRET"),
        ("a.py", "one", UNKNOWN_TOKEN, "SECRET"),
        ("a.py", None, "\0".join(KEY), "SECRET"),
        ("a.py", KEY, f"{KEY} more", None),
        ("a.py", KEY, f"{KEY} {UNKNOWN_TOKEN}", "SECRET"),
        (f"{KEY}.json", None, "{}", "SECRET"),
        ("web/.env.local", None, "A=1", "PRIVATE_FILE"),
        ("id_rsa_deploy", None, "x", "PRIVATE_FILE"),
        ("id_rsa_a.pub", None, "x", None),
        (".env", "A=1", "A=2", None),
        (".env-prod", None, "A=1", "PRIVATE_FILE"),
        (".env.example", None, "A=", None),
        (".env_example", None, "A=", None),
        ("deploy.pem", None, KEY_HEADING, "PRIVATE_FILE"),
        ("deploy.pem", KEY_HEADING, f"{KEY_HEADING}more", None),
        ("sample.pem", None, KEY_HEADING, None),
        ("big", None, "x" * 200, None),
        ("big", "x" * 200, "x" * 201, "TOO_LARGE"),
        ("big", "x" * 201, "x" * 400, None),
        ("big", "x" * 201, "x" * 401, "TOO_LARGE"),
        ("notes.md", None, MARKERS, "MARKERS"),
        ("notes.md", MARKERS, f"{MARKERS}more", None),
        ("notes.md", MARKERS, MARKERS * 2, "MARKERS"),
        ("a.lock", "one", ADDRESS, "SERVED_ADDRESS"),
        ("a.lock", ADDRESS, f"{ADDRESS} more", None),
        ("requirements.txt", None, "-e ../core", "SIBLING_PATH"),
        ("requirements.txt", None, "core @ file:///srv/core", "SIBLING_PATH"),
        ("requirements.txt", None, "-e ../other # not ../core", None),
        ("README.md", None, "-e ../core", None),
        ("Gemfile", None, "gem 'core', path: '../core'", "SIBLING_PATH"),
        ("package.json", None, '{"scripts": {"a": "cd ../core"}}', None),
        ("package.json", None, '{"dependencies": {"core": "file:../core"}}', "SIBLING_PATH"),
        # An allowed path is exempt from all but a known secret and what GitHub would refuse.
        ("data/.env", None, KEY_HEADING + MARKERS + UNKNOWN_TOKEN, None),
        ("data/requirements.txt", None, "-e ../../core", None),
        ("data/key", None, KEY, "SECRET"),
        (f"data/{KEY}.json", None, "{}", "SECRET"),
        ("data/a.lock", None, ADDRESS, "SERVED_ADDRESS"),
        ("a.fixture", None, "x" * 400, None),
        ("a.fixture", None, "x" * 401, "TOO_LARGE"),
        ("database.py", None, UNKNOWN_TOKEN, "SECRET"),
    ],
    ids=lambda value: str(value)[:20],
)
async def test_file_is_refused_only_for_a_problem_that_github_does_not_have(monkeypatch, path, before, after, problem):
    monkeypatch.setattr(check, "MAX_FILE_BYTES", 200)
    assert await find_problems({path: after}, {path: before}) == ({path: PathProblem[problem]} if problem else {})


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("files", "parents", "refused"),
    [
        ({"new.py": KEY}, [{"old.py": KEY}], set()),
        ({".env": "A=1", "a.py": KEY}, [{}, {".env": "A=1"}], {"a.py"}),
        (
            {".env": "A=2", "a.md": f"{MARKERS}more", "a.py": f"{KEY} more"},
            [{}, {".env": "A=1", "a.md": MARKERS, "a.py": KEY}],
            set(),
        ),
        ({"a.pem": f"{KEY_HEADING}more", "big": "x" * 202}, [{}, {"a.pem": KEY_HEADING, "big": "x" * 201}], set()),
        ({"a.py": KEY * 9, "b.py": KEY, "c.py": KEY * 9, "d.py": KEY * 2}, [{}], {"a.py", "b.py", "c.py", "d.py"}),
    ],
)
async def test_all_files_are_checked_except_for_what_was_moved_or_merged_in(monkeypatch, files, parents, refused):
    monkeypatch.setattr(check, "BATCH_BYTES", 100)
    monkeypatch.setattr(check, "MAX_FILE_BYTES", 200)
    assert (await find_problems(files, *parents)).keys() == refused


def test_secret_is_masked_in_the_name_of_a_refused_file_and_in_githubs_refusal():
    assert describe_path_problems({f"{KEY}.json": PathProblem.SECRET}, RULES.secrets).startswith(
        "***.json holds a secret"
    )
    assert PushRejected("", errors=f"remote: found {KEY}").describe_reason(RULES.secrets) == "found ***"


@pytest.mark.parametrize(
    ("output", "errors", "is_stale", "is_about_content"),
    [
        ("! [rejected] (stale info)", "", True, False),
        ("! [remote rejected]", "cannot lock ref", True, False),
        ("! [remote rejected]", "GH013: GITHUB PUSH PROTECTION", False, True),
        ("! [remote rejected]", "no b.txt here", False, True),
        ("! [remote rejected]", "GH007: private address", False, False),
    ],
)
def test_rejected_push_is_the_agents_fault_only_if_the_reason_is_a_file(output, errors, is_stale, is_about_content):
    rejection = PushRejected("", output, errors)
    assert (rejection.is_stale, rejection.is_about_content(["b.txt"])) == (is_stale, is_about_content)


def test_caches_packages_and_an_agents_own_files_are_litter():
    litter = {
        "src/__pycache__/a.pyc": "src/__pycache__/",
        "web/node_modules/x/i.js": "web/node_modules/",
        "env/pyvenv.cfg": "env/",
        "env/bin/pip": "env/",
        "opencode.json": "opencode.json",
    }
    assert find_litter([*litter, "CACHEDIR.TAG", "src/cache.py", "environment.py", "web/opencode.json"]) == litter


def test_runners_git_runs_no_hook_and_gets_no_variable_that_redirects_or_traces_it():
    git = Git.from_user_environment(
        {"GIT_DIR": "a", "GIT_TRACE": "1", NOTIFY_VARIABLE: "a", "GIT_SSH": "a", "HOME": "a"}
    )

    assert git.environment.keys() == {"GIT_SSH", "HOME", "GIT_TERMINAL_PROMPT", "GIT_ASKPASS", "LC_ALL"}
    assert (git.settings["core.hooksPath"], git.settings["core.fsmonitor"]) == ("/dev/null", "false")


def test_git_in_an_agents_working_tree_gets_none_of_the_users_secrets():
    tree = WorkingTree(Path("tree"), "ecos/1", Git.from_user_environment({"GH_TOKEN": KEY, "HOME": "a"}), RULES)
    assert KEY not in tree.git.environment.values()


def test_earlier_branches_of_an_issue_are_not_those_of_another():
    refs = ["refs/heads/ecos/1", "refs/heads/ecos/12-more", "refs/remotes/origin/ecos/1-old", "refs/tags/ecos/1"]
    assert list_earlier_branches(refs, 1) == ["ecos/1-old", "ecos/1"]


@pytest.mark.anyio
async def test_refusal_names_the_variables_of_the_new_secrets_and_never_a_value():
    rules = PublishRules(SecretScanner({KEY: "API_KEY in .env", "plum-orchard": "DB_PASSWORD"}))

    problems = await find_problems({"a.py": f"{KEY} plum-orchard", KEY: ""}, {"a.py": "plum-orchard"}, rules=rules)

    advice = "holds a secret (API_KEY in .env): take it out, and read it from the environment"
    assert describe_path_problems(problems, rules.secrets) == f"*** {advice}; a.py {advice}"

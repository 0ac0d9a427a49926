"""An approved copy becomes a pull request, unless it would lose local changes or show code to the wrong readers."""

import json

import pytest
from msgspec.structs import replace

from bot.basics.vocabulary import RepoName, Visibility
from bot.lab.runs.lab import USER
from bot.lab.sandbox import acts
from bot.record.previews import COPY_PROFILE
from bot.runner_api.operations import NEXT
from tests.english_words import list_english_writes
from tests.runner.copies.harness import ISSUE, PLAN, REQUEST, open_shared_files
from tests.runner.git.origin import UNKNOWN_TOKEN, commit_files, run_git_command

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

HOOK = "hooks/check"
OLD, NEW = "#!/bin/sh\necho vérifié\n", "#!/bin/sh\necho vérifié\nexit 0\n"


@pytest.fixture
async def shared(tmp_path):
    async with open_shared_files(tmp_path) as opened:
        yield opened


async def test_folder_is_copied_from_the_approved_commit_although_a_link_in_it_is_dead(shared):
    notes = {".kilocode/mcp.json": "{}\n", ".kilocode/rules.md": "See [the design](../DESIGN.md).\n"}
    hook = ".kilocode/check"
    commit = await shared.push("api", {hook: OLD, "DESIGN.md": "# Design\n"}, {hook: NEW, **notes})
    await shared.push("web", {hook: OLD.replace("\n", "\r\n"), ".kilocode/mcp.json": "{}\r\n"})
    await shared.approve_copy(".kilocode")
    await shared.push("api", {hook: "not approved\n"})

    assert await shared.run_copies() == ["pull-request"]

    checkout = await shared.clone_pull()
    copied = {path: (checkout / path).read_bytes().decode() for path in (hook, *notes)}
    assert copied == {hook: NEW, **notes, ".kilocode/mcp.json": "{}\r\n"}
    description = shared.lab.pulls()[ISSUE][0].body
    assert f"ecos copied `.kilocode` from `shop/api`, at commit `{commit[:12]}`." in description
    assert "DESIGN.md" in description
    assert "local changes" not in description
    assert await shared.run_copies() == []


async def test_set_up_runs_for_the_tests_of_a_copy_but_not_before_it(shared):
    await shared.push("api", {HOOK: NEW})
    await shared.approve_copy(HOOK)
    log = shared.folder / "set-ups.txt"
    shared.machine.configure(setup=(("sh", "-c", f"test -f {HOOK}; echo $? >> '{log.as_posix()}'"),), test=(("true",),))

    assert await shared.run_copies() == ["pull-request"]
    assert log.read_text().split() == ["0"]


async def test_review_says_that_an_untested_copy_equals_its_source_and_warns_once_that_has_changed(shared):
    await shared.push("api", {HOOK: OLD})
    await shared.approve_copy(HOOK)
    assert await shared.run_copies() == ["pull-request"]
    await shared.push("api", {"hooks/other": NEW})

    review = await shared.read_output("plan", PLAN)
    assert "equals the approved version of its source" in review
    assert ("--ask-agent" in review, "source has changed" in review) == (False, False)
    await shared.push("api", {HOOK: NEW})
    assert "source has changed" in await shared.read_output("plan", PLAN)


async def test_tick_brings_back_the_deleted_files_that_the_proposal_has_named(shared):
    files = {HOOK: OLD, "hooks/lib/sql": "sql\n"}
    await shared.push("api", files, {HOOK: NEW})
    await shared.push("web", files, {"hooks/lib/sql": None})
    await shared.approve_copy("hooks", ticks_all=True)

    assert await shared.run_copies() == ["pull-request"]
    checkout = await shared.clone_pull()
    assert [(checkout / path).read_bytes().decode() for path in files] == [NEW, "sql\n"]


@pytest.mark.guard
async def test_tick_does_not_bring_back_a_file_that_was_deleted_after_it(shared):
    files = {HOOK: OLD, "hooks/sql": "sql\n", "hooks/lint": "lint\n"}
    await shared.push("api", files, {HOOK: NEW})
    await shared.push("web", files, {"hooks/sql": None})
    await shared.approve_copy("hooks", ticks_all=True)
    await shared.push("web", {"hooks/lint": None})

    assert (await shared.run_copies(), shared.lab.pulls()) == (["asked"], {})


async def test_copy_that_has_become_equal_needs_no_change(shared):
    await shared.push("api", {HOOK: NEW})
    await shared.approve_copy(HOOK)
    await shared.push("web", {HOOK: NEW})

    assert await shared.run_copies() == ["asked"]
    assert (shared.lab.is_closed(ISSUE), shared.lab.pulls()) == (True, {})


async def test_folder_that_has_become_equal_apart_from_a_deleted_file_needs_no_change(shared):
    files = {HOOK: OLD, "hooks/sql": "sql\n"}
    await shared.push("api", files, {HOOK: NEW})
    await shared.push("web", files, {"hooks/sql": None})
    await shared.approve_copy("hooks")
    await shared.push("web", {HOOK: NEW})

    assert await shared.run_copies() == ["asked"]
    assert (shared.lab.is_closed(ISSUE), shared.lab.pulls()) == (True, {})


@pytest.mark.guard
async def test_local_changes_since_the_approval_are_overwritten_only_after_that_answer(shared):
    await shared.push("api", {HOOK: NEW})
    await shared.approve_copy(HOOK)
    await shared.push("web", {HOOK: "mine\n"})

    assert await shared.run_copies() == ["asked"]
    assert "has local changes" in "".join(shared.lab.comments(ISSUE))
    await shared.say(ISSUE, "Do not overwrite it.")
    assert await shared.run_copies() == ["asked"]
    assert not shared.lab.pulls()
    await shared.say(ISSUE, "overwrite")
    assert await shared.run_copies() == ["pull-request"]
    assert ((await shared.clone_pull()) / HOOK).read_bytes() == NEW.encode()
    review = await shared.read_output("plan", PLAN)
    assert "The copy overwrites local changes." in review
    assert f"Affected: `{HOOK}`" in review


async def test_deleted_file_is_named_and_stays_away_while_the_others_are_copied(shared):
    files = {HOOK: OLD, "hooks/lib/sql": "sql\n"}
    await shared.push("api", files, {HOOK: NEW})
    await shared.push("web", files, {"hooks/lib/sql": None})
    await shared.approve_copy("hooks")

    assert "in web, and brought back only if you tick it: `hooks/lib/sql`" in "".join(shared.lab.comments(PLAN))
    assert await shared.run_copies() == ["pull-request"]
    assert run_git_command(await shared.clone_pull(), "ls-files", "hooks") == HOOK
    for text in (await shared.read_output("plan", PLAN), shared.lab.pulls()[ISSUE][0].body):
        assert "has deleted or renamed them: `hooks/lib/sql`" in text
        assert "The source was changed by: `Ann`" in text


@pytest.mark.guard
async def test_file_that_was_deleted_since_the_approval_comes_back_only_after_that_answer(shared):
    await shared.push("api", {HOOK: OLD}, {HOOK: NEW})
    await shared.push("web", {HOOK: OLD})
    await shared.approve_copy(HOOK)
    await shared.push("web", {HOOK: None})

    assert (await shared.run_copies(), shared.lab.pulls()) == (["asked"], {})
    assert "was deleted or renamed here" in "".join(shared.lab.comments(ISSUE))
    await shared.say(ISSUE, "overwrite")
    assert await shared.run_copies() == ["pull-request"]
    assert f"Affected: `{HOOK}`" in await shared.read_output("plan", PLAN)


@pytest.mark.parametrize(
    ("path", "files"),
    [
        ("hooks/run", {"hooks/run": NEW}),
        (HOOK, {HOOK: NEW.replace("\n", "\r\n")}),
        (HOOK, {HOOK: NEW.replace("\n", "\r\n"), ".gitattributes": "hooks/* -text\n"}),
    ],
    ids=["executable bit", "line ends", "line ends that git keeps"],
)
async def test_runner_like_one_on_windows_publishes_only_the_bit_or_the_line_ends(shared, path, files):
    clone = await shared.clone("api")
    commit_files(clone, {HOOK: NEW, "hooks/run": NEW})
    run_git_command(clone, "update-index", "--chmod=+x", "hooks/run")
    run_git_command(clone, "commit", "-m", "Let it run")
    await shared.lab.push_as_person("api", clone, "HEAD:main")
    await shared.push("web", files)
    await shared.use_git_of_windows()
    await shared.approve_copy(path)

    assert await shared.run_copies() == ["pull-request"]

    copied = run_git_command(await shared.clone_pull(), "ls-files", "--stage", path)
    assert copied == run_git_command(clone, "ls-files", "--stage", path)
    review = await shared.read_output("plan", PLAN, "--all")
    assert "not published" not in review
    has_bit = path == "hooks/run"
    for text in (shared.lab.comments(PLAN)[1], review, shared.lab.pulls()[ISSUE][0].body):
        assert ("executable bit" in text, "LF in place of CRLF" in text) == (has_bit, not has_bit)


async def test_obstacle_is_named_and_the_copy_is_made_once_it_is_gone(shared):
    await shared.push("api", {HOOK: NEW})
    await shared.approve_copy(HOOK)
    await shared.push("web", {".gitignore": "hooks\n"})

    assert await shared.run_copies() == ["asked"]
    assert "git ignores hooks/check here" in "".join(shared.lab.comments(ISSUE))
    await shared.push("web", {".gitignore": None})
    await shared.say(ISSUE, "Done.")
    assert await shared.run_copies() == ["pull-request"]


async def test_obstacle_is_named_in_french_in_a_french_repository(tmp_path):
    async with open_shared_files(tmp_path, language="fr") as shared:
        await shared.push("api", {HOOK: NEW})
        await shared.approve_copy(HOOK)
        await shared.push("web", {".gitignore": "hooks\n"})

        assert await shared.run_copies() == ["asked"]
        assert "git ignore hooks/check ici" in "".join(shared.lab.comments(ISSUE))
        await shared.push("web", {".gitignore": None})
        await shared.say(ISSUE, "C'est corrigé.")
        assert await shared.run_copies() == ["pull-request"]
        assert list_english_writes(shared.lab.stage.world) == []


async def test_local_change_that_conflicts_with_the_pull_request_is_overwritten_only_after_that_answer(shared):
    await shared.push("api", {HOOK: OLD}, {HOOK: NEW})
    await shared.push("web", {HOOK: OLD})
    await shared.approve_copy(HOOK)
    assert await shared.run_copies() == ["pull-request"]
    await shared.push("web", {HOOK: OLD + "exit 1\n"})
    await shared.say(f"shop/web#{shared.lab.pulls()[ISSUE][0].at.number}", "/ecos repair")

    assert await shared.run_copies() == ["asked"]
    await shared.say(ISSUE, "overwrite")
    assert await shared.run_copies() == ["pull-request"]
    assert ((await shared.clone_pull()) / HOOK).read_bytes() == NEW.encode()


@pytest.mark.guard
async def test_copied_workflow_waits_for_its_approval(shared):
    path = ".github/workflows/ci.yml"
    await shared.push("api", {path: "on: push\n"})
    await shared.approve_copy(path)

    assert (await shared.run_copies(), shared.lab.pulls()) == (["awaits-approval"], {})
    for _ in ("show the diff", "approve it"):
        await shared.say(PLAN, "/ecos approve --workflows")
    assert await shared.run_copies() == ["pull-request"]


@pytest.mark.guard
async def test_secret_that_the_repository_has_removed_is_not_copied_back(shared):
    secret = f"token={UNKNOWN_TOKEN}\n"
    await shared.push("api", {HOOK: secret}, {HOOK: secret + "exit 0\n"})
    await shared.push("web", {HOOK: secret})
    await shared.approve_copy(HOOK)
    await shared.push("web", {HOOK: None})
    assert await shared.run_copies() == ["asked"]
    await shared.say(ISSUE, "overwrite")

    assert (await shared.run_copies(), shared.lab.pulls()) == (["refused"], {})
    assert UNKNOWN_TOKEN not in "".join(shared.lab.comments(ISSUE))


@pytest.mark.guard
async def test_secret_in_the_name_of_a_file_that_stays_away_is_not_shown(shared):
    await shared.push("api", {HOOK: NEW, f"hooks/{UNKNOWN_TOKEN}": "a\n"})
    await shared.push("web", {HOOK: NEW}, {HOOK: None})
    await shared.approve_copy("hooks")

    thread = "".join(shared.lab.comments(PLAN))
    assert ("Deleted or renamed" in thread, UNKNOWN_TOKEN in thread) == (True, False)


@pytest.mark.guard
async def test_copy_is_not_given_to_a_runner_once_its_repository_is_public(shared):
    await shared.push("api", {HOOK: NEW})
    await shared.approve_copy(HOOK)

    shared.lab.act(acts.ChangeVisibility(USER, RepoName("shop", "web"), Visibility.PUBLIC))
    await shared.lab.stage.rest()

    assert await shared.run_copies() == []
    async with shared.lab.command("why", ISSUE) as why:
        assert "its readers may not see the code" in " ".join((await why)[1].split())


@pytest.mark.guard
async def test_copy_is_not_given_to_a_token_that_lacks_its_source(shared):
    await shared.push("api", {HOOK: NEW})
    await shared.approve_copy(HOOK)
    async with shared.lab.command("agent", "revoke", COPY_PROFILE) as revoking:
        await revoking
    async with shared.lab.command("agent", "add", COPY_PROFILE, "--repositories", "shop/web", "--json") as adding:
        token = json.loads((await adding)[1])["token"]

    answer = await shared.machine.parts.bot.call(NEXT, replace(REQUEST), token)

    assert answer.job is None
    assert "a source that this runner's token does not cover" in answer.message

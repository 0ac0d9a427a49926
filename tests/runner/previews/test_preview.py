"""A runner looks at default branches in scratch checkouts, and writes nothing on GitHub."""

import json

import pytest

from bot.features.agents.previews.asking import PreviewFailed, preview_change
from bot.lab.runs.lab import PROFILE, TOKEN, shop
from bot.lab.sandbox.journal import Requested
from bot.record.previews import CopySource, CopyState, PreviewQuestion, Sighting
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner_api.previews import PreviewFailure
from tests.runner.machine import open_machine
from tests.runner.previews.harness import (
    ask,
    build_loop_of_ecos_up,
    commit_files,
    find_repo,
    look,
    make_empty,
    serve_looks,
)

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

SCRIPT = PreviewQuestion(script=PROFILE)


@pytest.fixture
async def machine(tmp_path):
    async with open_machine(tmp_path, shop("api", "web", "docs")) as opened:
        yield opened


def define_script(machine, script, **keys):
    machine.configure(script=True, command=("sh", "-c", script), **keys)


async def test_searches_cost_no_counted_request_and_leave_no_clone(machine):
    lab = machine.lab
    commit_files(lab, "api", {"tools/sync.py": "", "notes.md": "Run tools\\sync.py, daily.\n"})
    make_empty(lab, "docs")
    searches = ("file:tools", "language:python", "text:tools\\sync.py, daily", "text:tools.sync", "file:README.md")
    start = len(lab.stage.world.journal)

    answer = await look(machine, PreviewQuestion(searches=searches), "api", "web", "docs")

    assert [row.found for row in answer.sightings] == [(*searches[:3], searches[4]), searches[4:], ()]
    assert [row.fault for row in answer.sightings] == ["", "", ""]
    requests = [entry for entry in lab.stage.world.journal[start:] if isinstance(entry, Requested)]
    assert [entry.path for entry in requests if entry.path == "/repos/shop/web"] == []
    assert [*machine.parts.folder.root.rglob("HEAD")] == []


async def test_language_of_a_file_without_extension_is_that_of_its_first_line(machine):
    commit_files(machine.lab, "api", {"bin/n": "#!/usr/bin/env bash\r\nexit\r\n"})
    commit_files(machine.lab, "web", {"HOWTO": "Begin with\n#!/bin/sh\n", "a.txt": "#!/bin/sh\n"})
    make_empty(machine.lab, "docs")

    answer = await look(machine, PreviewQuestion(searches=("language:shell", "language:perl")), "api", "web", "docs")

    assert [(row.found, row.fault) for row in answer.sightings] == [(("language:shell",), ""), ((), ""), ((), "")]


async def test_script_shows_what_would_be_published_and_equal_changes_have_one_digest(machine):
    commit_files(machine.lab, "docs", {"policy": "be kind\n"})
    script = (
        'test "$(basename "$(git remote get-url origin)" .git)#0" = "${ECOS_ITEM#*/}" && git log >/dev/null'
        " && test -e installed && mkdir __pycache__ && touch __pycache__/x.pyc && echo be kind > policy"
    )
    define_script(machine, script, setup=(("sh", "-c", "touch installed; echo more >> README.md"),))

    api, web, docs = (await look(machine, SCRIPT, "api", "web", "docs")).sightings

    assert (api.fault, api.diff.count("diff --git"), api.diff.splitlines()[-1]) == ("", 1, "+be kind")
    assert (web.change, web.diff) == (api.change, api.diff)
    assert docs == Sighting(docs.repo)
    assert (machine.lab.pulls(), machine.lab.faults()) == ({}, [])


@pytest.mark.guard
async def test_failure_or_secret_is_the_fault_of_one_repository_and_no_secret_leaves_the_runner(machine):
    commit_files(machine.lab, "docs", {"README.md": f"{TOKEN}\n"})
    define_script(
        machine,
        "case $ECOS_ITEM in */api*) echo no space; exit 3;; */web*) echo A=b > .env;; *) echo x >> README.md;; esac",
    )

    api, web, docs = (await look(machine, SCRIPT, "api", "web", "docs")).sightings

    assert "3" in api.fault
    assert api.fault.endswith("no space")
    assert (".env is a file for credentials" in web.fault, web.diff) == (True, "")
    assert (docs.diff.endswith("+x\n"), TOKEN in docs.diff) == (True, False)


async def test_line_ends_count_only_if_the_task_speaks_of_them_and_a_long_diff_is_cut(machine):
    commit_files(machine.lab, "api", {"data": "a line\r\n" * 50_000})
    define_script(machine, "tr -d '\\r' < data > new && mv new data")

    (plain,) = (await look(machine, SCRIPT, "api")).sightings
    (asked,) = (await look(machine, PreviewQuestion(script=PROFILE, task="Use LF"), "api")).sightings

    assert (plain.change, plain.fault) == ("", "")
    assert asked.diff.endswith("-a line\r\n…\n")


@pytest.mark.guard
async def test_agent_is_never_started_as_a_script(machine, tmp_path):
    machine.configure(command=("touch", str(tmp_path / "started")))

    with pytest.raises(PreviewFailed) as failure:
        await look(machine, SCRIPT, "api")

    assert (failure.value.reason, (tmp_path / "started").exists()) == (PreviewFailure.UNKNOWN_SCRIPT, False)


async def test_copy_is_compared_with_the_head_of_its_source(machine):
    lab = machine.lab
    for name in ("api", "web"):
        commit_files(lab, name, {"hook": "one\n"})
    head = commit_files(lab, "api", {"hook": "two\n"})

    answer = await look(machine, PreviewQuestion(copy=CopySource(find_repo(lab, "api"), "hook")), "api", "web", "docs")
    with pytest.raises(PreviewFailed) as failure:
        await look(machine, PreviewQuestion(copy=CopySource(find_repo(lab, "api"), "typo")), "web")

    assert answer.source.commit == head
    assert [row.copy_state for row in answer.sightings] == [CopyState.EQUAL, CopyState.BEHIND, CopyState.MISSING]
    assert [row.diff.endswith("+two\n") for row in answer.sightings] == [False, True, True]
    assert failure.value.reason is PreviewFailure.SOURCE_MISSING


async def test_script_that_changes_only_documents_is_told_from_one_that_changes_code(machine):
    define_script(
        machine,
        "echo x >> README.md; case $ECOS_ITEM in */web*) touch a.py;; */docs*) echo x > a.txt; chmod +x a.txt;; esac",
    )

    answer = await look(machine, PreviewQuestion(script=PROFILE, task="Make a.txt executable"), "api", "web", "docs")

    assert [row.changes_only_documents for row in answer.sightings] == [True, False, False]


async def test_copy_changes_only_documents_unless_it_writes_code_or_a_tick_brings_code_back(machine):
    lab = machine.lab
    for name in ("api", "web"):
        commit_files(lab, name, {"shared/run.py": "one\n"})
    commit_files(lab, "api", {"shared/guide.md": "# Guide\n"})
    question = PreviewQuestion(copy=CopySource(find_repo(lab, "api"), "shared"))

    only_guide, whole_folder = (await look(machine, question, "web", "docs")).sightings
    commit_files(lab, "web", {"shared/guide.md": "# Guide\n", "shared/run.py": None})
    (with_deleted_code,) = (await look(machine, question, "web")).sightings

    assert only_guide.changes_only_documents
    assert not whole_folder.changes_only_documents
    assert (with_deleted_code.removed.count, with_deleted_code.changes_only_documents) == (1, False)


async def test_workers_look_without_a_runner_fails_at_the_first_check(machine):
    lab = machine.lab
    context = lab.stage.run.bot.replica._context

    async def find_reason():
        with pytest.raises(PreviewFailed) as failure:
            await preview_change([find_repo(lab, "api")], PreviewQuestion(searches=("file:x",)), context)
        return failure.value.reason

    asking = context.scheduler.start(find_reason())
    await lab.stage.rest()
    lab.skip(5_100)
    await lab.stage.rest()

    assert asking.result() is PreviewFailure.NO_RUNNER


async def test_machine_without_an_agent_searches_and_runs_a_script_that_has_no_runner(machine, tmp_path):
    lab = machine.lab
    (tmp_path / "ecos").mkdir()
    profiles = {"fix": {"script": True, "command": ["touch", "new"]}}
    (tmp_path / "ecos/profiles.yml").write_text(json.dumps(profiles), "utf-8")
    environment = {"XDG_CONFIG_HOME": str(tmp_path), "ECOS_BUBBLEWRAP": "no"}
    async with serve_looks(machine, build_loop_of_ecos_up(machine, environment)):
        (searched,) = (await ask(lab, PreviewQuestion(searches=("file:README.md",)), "api")).sightings
        (tried,) = (await ask(lab, PreviewQuestion(script="fix"), "api")).sightings
        with pytest.raises(PreviewFailed, match="take one of fix") as failure:
            await ask(lab, PreviewQuestion(script="kilo"), "api")

    assert (searched.found, "b/new" in tried.diff) == (("file:README.md",), True)
    assert failure.value.reason is PreviewFailure.UNKNOWN_SCRIPT


async def test_script_without_a_set_up_is_tried_with_its_local_files_and_shows_none_of_their_keys(machine, tmp_path):
    (tmp_path / "shop.env").write_text("API_KEY=plum-orchard-lantern\n")
    steps = RepositorySteps(local_files={".env": str(tmp_path / "shop.env")})
    script = "case $ECOS_ITEM in */api*) wc -l < .env > count;; */web*) cat .env; exit 1;; *) cat .env > notes;; esac"
    define_script(machine, script, repositories={"shop/*": steps})

    api, web, docs = (await look(machine, SCRIPT, "api", "web", "docs")).sightings

    assert (api.fault, api.diff.count("diff --git"), api.diff.splitlines()[-1]) == ("", 1, "+1")
    assert ("API_KEY=***" in web.fault, "notes holds a secret" in docs.fault) == (True, True)
    assert "plum" not in f"{api} {web} {docs}"

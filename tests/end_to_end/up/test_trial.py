"""``ecos doctor --trial`` plays the tutorial, or names the step and the cause of a failure."""

import json
from copy import replace
from os import defpath, pathsep

import pytest

from bot.basics.vocabulary import Visibility
from bot.github.own.writer_mark import WRITER_MARK_PREFIX
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from tests.end_to_end.up.laptop import TOKEN

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def run_trial(laptop, *options, **variables):
    path = f"{laptop.environment['PATH']}{pathsep}{defpath}"  # Submodules need the programs of a shell.
    return await laptop.run("doctor", "--trial", "noor/core", "noor/app", *options, PATH=path, **variables)


def publish_program(laptop):
    repositories = laptop.store.repositories
    public = replace(repositories[max(repositories)], visibility=Visibility.PUBLIC)
    laptop.box.world.store = replace(laptop.store, repositories=repositories.set(public.id, public))


def remove_scope(laptop):
    laptop.box.world.store = replace(laptop.store, token_scopes=("public_repo",))


def open_issue(laptop):
    laptop.act(acts.OpenIssue, "app", "Mine", "")


@pytest.mark.guard
@pytest.mark.parametrize(
    ("change", "words"),
    [
        (None, "Nothing was written: there is no terminal to ask on"),
        (remove_scope, "failed   token: Without the scope `repo`"),
        (publish_program, "failed   repositories: noor/app is not private"),
        (open_issue, "failed   repositories: noor/app has the issue or pull request #1"),
    ],
)
async def test_trial_without_consent_scope_or_free_repositories_pushes_nothing(laptop, change, words):
    if change:
        change(laptop)
    tips = laptop.store.tips

    code, output = await run_trial(laptop, *(["--yes"] if change else []))

    assert (code, laptop.store.tips) == (1, tips)
    assert words in output
    assert any((laptop.folder / "here").iterdir()) is (change is remove_scope), "no report has the person's work"


async def test_trial_ignores_the_persons_ecos_and_saves_a_forbidden_request(laptop):
    profiles = laptop.folder / "home/.config/ecos/profiles.yml"
    profiles.parent.mkdir(parents=True)
    profiles.write_text("[not a profile")
    laptop.box.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(403, message="Not yours"), path="/pulls$"),))

    code, output = await run_trial(laptop, "--yes", ECOS_TOKEN="mine", ECOS_APP_ID="7")

    assert "failed   work: POST /repos/noor/core/pulls got 403: Not yours" in output
    assert code == 1
    assert not laptop.has_comment(WRITER_MARK_PREFIX), "the person's ecos would stand back"
    assert not (laptop.folder / "home/.local").exists()
    (report,) = (laptop.folder / "here").iterdir()
    assert TOKEN not in report.read_text()
    assert json.loads(report.read_text())["failed_requests"][0]["request"]["body"]["base"] == "main"


@pytest.mark.long
async def test_trial_passes_after_a_refused_merge_and_after_itself(laptop):
    refusal = Rule(ErrorStatus(405, message="Not today"), "PUT", "/merge$", times=100)
    laptop.box.world.faults = FaultSchedule(rules=(refusal,))
    _, output = await run_trial(laptop, "--yes")
    assert "failed   merge: " in output
    assert "PUT /repos/noor/core/pulls/4/merge got 405: Not today" in output

    laptop.box.world.faults = FaultSchedule(token_lacks=("checks=read", "actions=write"))
    for _ in range(2):
        code, output = await run_trial(laptop, "--yes")
        assert (code, output.count("\npassed "), "Warning" in output) == (0, 12, False), output
    assert {*laptop.git.forbidden} == {"main was pushed to"}

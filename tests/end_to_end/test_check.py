"""``ecos check``: the same as the App's check, from a token alone."""

import json
from pathlib import Path
from typing import Any

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.wire import Observer
from bot.system.clock import wall_clock
from bot.vocabulary import IssueRef, RepoName
from tests.cli.living import Life, lived_in, sandbox, settled
from tests.end_to_end.process import ecos
from tests.lab.sandbox.client import Client

pytestmark = pytest.mark.anyio
KIVA = RepoName("gerivdb", "KIVA")
FLOW = IssueRef(RepoName("gerivdb", "FLUENCE"), 21)
PERMISSIONS = {"contents": "read", "issues": "read", "pull_requests": "read"}
SETTINGS = "checks: gate\nrepositories: {WAZAA: [lib]}\n"
WILD = "Depends-On: 100%##[error]x\n::error::x"
ERRORS = (
    "gerivdb/FLUENCE#20 is an issue, and only pull requests have checks: name a pull request",
    "'KIVA#12' names no pull request: write 'OWNER/REPO#12' or its URL",
    "name a pull request: ecos check 'OWNER/REPO#12'",
    "the event 'workflow_dispatch' is about no pull request",
    "GITHUB_TOKEN is not set",
    "GITHUB_TOKEN: GitHub refuses it",
)
STORY = """
name: waiting
ecosystem:
  app: ecos
  owners: {gerivdb: {}}
  users: {anna: {}, rita: {}}
  repositories:
    gerivdb/KIVA:
      visibility: public
      roles: {anna: admin, rita: read}
      issues:
        - number: 12
          by: rita
          title: A change
          pull: true
          body: "Depends-On: WAZAA#31\\nDepends-On: WAZA#31\\nDepends-On: Vault#1\\n\\nBlocked by FLUENCE#20. Fixes #11"
        - {number: 11, by: anna, title: A wish}
        - {number: 13, by: anna, title: Alone, pull: true}
    gerivdb/WAZAA:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 31, by: anna, title: "100% @rita\\n::error::x", pull: true, body: "Depends on: KIVA#12"}
    gerivdb/FLUENCE:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 20, by: anna, title: Streams}
        - {number: 21, by: anna, title: Rivers}
    gerivdb/Vault:
      visibility: private
      roles: {anna: admin}
      issues:
        - {number: 1, by: anna, title: Secret}
acts:
  - {at: 2025-03-02T09:00:00Z, by: anna, comment: "WAZAA#31", body: hello}
expect: []
"""


def token(life: Life, **narrow: Any) -> dict[str, str]:
    """The variables by which a runner hands over a token."""
    client = Client(life.world, wall_clock()).signed_in(**narrow)
    return {"GITHUB_TOKEN": client.token, "GITHUB_API_URL": life.box.api_url}


def job(life: Life) -> dict[str, str]:
    """Those of a job in KIVA with the permissions in docs/checks.md."""
    return token(life, repositories=["KIVA"], permissions=PERMISSIONS)


@pytest.mark.long
async def test_it_says_the_same_as_the_check_of_the_app(
    tmp_path: Path, observer: Observer | None
) -> None:
    policy, summary = tmp_path / "ecosystem.yml", tmp_path / "summary.md"
    policy.write_text("{owners: [gerivdb], adopted: [gerivdb], checks: gate}")
    async with sandbox(tmp_path, observer, STORY) as life:
        shared = {"ECOS_ECOSYSTEM": str(policy)}
        life.environment.update(shared)
        async with lived_in(life) as replica:
            await settled(life, replica)
            life.world.act(acts.Block("anna", KIVA, 11, FLOW), wall_clock())
            life.box.touched()
            await settled(life, replica)
        api = Client(life.world, wall_clock()).signed_in()
        head = api.json("GET", "/repos/gerivdb/KIVA/pulls/12")["head"]["sha"]
        (run,) = api.json("GET", f"/repos/gerivdb/KIVA/commits/{head}/check-runs")["check_runs"]

        told = {"GITHUB_ACTIONS": "true", "GITHUB_STEP_SUMMARY": str(summary)}
        code, out, err = await ecos(token(life) | shared | told, "check", "gerivdb/KIVA#12")

    assert (code, err, run["conclusion"]) == (1, "", "failure")
    assert run["output"]["summary"] in summary.read_text("utf-8")
    assert f"::error title={run['name']}::{run['output']['title']}\n" in out
    assert "**Cycle:**" in run["output"]["summary"]
    assert "which this closes, waits for it" in run["output"]["summary"]


DROPPED = """
name: dropped
ecosystem:
  app: ecos
  owners: {gerivdb: {kind: organization}}
  users: {anna: {}}
  repositories:
    gerivdb/KIVA:
      visibility: public
      roles: {anna: admin}
      issues:
        - {numbers: 1-3, by: anna, title: Work}
        - {number: 4, by: anna, title: Plan, body: "Blocked by #3"}
        - {number: 5, by: anna, title: Part, body: "Part of #4"}
        - {number: 6, by: anna, title: Fix, pull: true, body: "Depends on #1 and #2\\n\\nCloses #5"}
acts:
  - {at: 2025-03-02T09:00:00Z, by: anna, comment: "KIVA#1", body: hello}
expect: []
"""


async def test_dropped_issues_and_the_blockers_of_parents_count(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with sandbox(tmp_path, observer, DROPPED) as life:
        life.world.act(acts.CloseIssue("anna", KIVA, 1, False), wall_clock())
        life.world.act(acts.CloseIssue("anna", KIVA, 2, True), wall_clock())
        code, out, _ = await ecos(token(life), "check", "gerivdb/KIVA#6", "--level", "gate")

    assert code == 1
    assert "Waits for KIVA#3 and 1 more (failure)" in out
    assert "closed as not planned" in out


async def test_what_people_wrote_is_no_command_to_the_runner(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with sandbox(tmp_path, observer, STORY) as life:
        life.world.act(acts.EditIssue("rita", KIVA, 12, None, WILD), wall_clock())

        code, out, err = await ecos(job(life), "check", "gerivdb/KIVA#12", "--github")

    assert (code, err) == (0, "")
    assert "100%25##[error]x" in out
    assert all(
        line.startswith(("::warning title=", "::notice title=")) for line in out.splitlines()
    )


async def test_it_tells_nobody_what_a_token_can_read(
    tmp_path: Path, observer: Observer | None
) -> None:
    trust = tmp_path / "ecosystem.yml"
    trust.write_text("trust: [[gerivdb/KIVA, gerivdb/Vault]]")
    async with sandbox(tmp_path, observer, STORY) as life:
        words = ("check", f"{life.box.url}/gerivdb/KIVA/pull/12")

        few = await ecos(job(life), *words)
        all_ = await ecos(token(life), *words)
        trusted = await ecos(token(life) | {"ECOS_ECOSYSTEM": str(trust)}, *words)
        hidden = await ecos(job(life), "check", "gerivdb/Vault#1")
        missing = await ecos(job(life), "check", "gerivdb/Vaults#1")

    assert few[0] == 0
    assert "`Vault#1` names no issue or pull request that can be shown here" in few[1]
    assert "may be hidden from this token" in few[1]
    assert "Vault#1 Secret: open" in trusted[1]
    assert {*few[1].splitlines()} <= {*all_[1].splitlines()}
    assert all_[1].count("Vault") == few[1].count("Vault")
    assert hidden[0] == 1
    assert hidden[2].replace("Vault", "Vaults") == missing[2]


@pytest.mark.long
async def test_settings_and_waivers_are_read_from_github(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with sandbox(tmp_path, observer, STORY) as life:
        now = wall_clock()
        life.world.act(acts.WriteFile("anna", KIVA, ".github/ecos.yml", SETTINGS), now)
        life.world.act(acts.EditIssue("rita", KIVA, 12, None, "Depends-On: lib#31"), now)
        life.world.act(acts.Comment("rita", KIVA, 12, "/ecos waive"), now)
        gated = await ecos(job(life), "check", "gerivdb/KIVA#12")
        advised = await ecos(job(life), "check", "gerivdb/KIVA#12", "--level", "advise")
        life.world.act(acts.Comment("anna", KIVA, 12, "/ecos waive it stays compatible"), now)
        waived = await ecos(job(life), "check", "gerivdb/KIVA#12")
        life.world.act(acts.WriteFile("anna", KIVA, ".github/ecos.yml", "checks: gates\n"), now)
        broken = await ecos(job(life), "check", "gerivdb/KIVA#13")

    assert gated[:2] == (1, gated[1])
    assert "Waits for WAZAA#31 (failure)" in gated[1]
    assert (advised[0], waived[0]) == (0, 0)
    assert "waived by anna (success)" in waived[1]
    assert ".github/ecos.yml has mistakes, so nothing in it counts" in broken[1]


async def test_what_only_the_app_may_ask_is_not_asked(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with sandbox(tmp_path, observer, STORY) as life:
        life.world.act(acts.Comment("anna", KIVA, 13, "/ecos doctor"), wall_clock())

        told = await ecos(job(life), "check", "gerivdb/KIVA#13")

    assert told == (0, "gerivdb/KIVA#13 waits for nothing.\n", "")


async def test_a_short_failure_of_github_fails_nothing(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with sandbox(tmp_path, observer, STORY) as life:
        life.world.faults = FaultPlan(rules=(Rule(Status(502), "GET", "/issues/13$"),))

        code, out, err = await ecos(job(life), "check", "gerivdb/KIVA#13")

    assert (code, out, err) == (0, "gerivdb/KIVA#13 waits for nothing.\n", "")


async def test_what_it_cannot_check_is_an_error_that_says_what_to_do(
    tmp_path: Path, observer: Observer | None
) -> None:
    event = tmp_path / "event.json"
    event.write_text('{"ref": "refs/heads/main"}')
    async with sandbox(tmp_path, observer, STORY) as life:
        here = job(life)
        pushed = {"GITHUB_EVENT_PATH": str(event), "GITHUB_EVENT_NAME": "workflow_dispatch"}
        told = [
            await ecos(here, "check", "gerivdb/FLUENCE#20"),
            await ecos(here, "check", "KIVA#12"),
            await ecos(here, "check"),
            await ecos(here | pushed, "check"),
            await ecos(here | {"GITHUB_TOKEN": ""}, "check", "gerivdb/KIVA#12"),
            await ecos(here | {"GITHUB_TOKEN": "ghs_old"}, "check", "gerivdb/KIVA#12"),
        ]

    assert [code for code, _, _ in told] == [1, 2, 2, 2, 2, 2]
    for (_, _, err), part in zip(told, ERRORS, strict=True):
        assert part in err


async def test_with_json_annotations_go_to_standard_error(tmp_path: Path) -> None:
    async with sandbox(tmp_path, story=STORY) as life:
        variables = token(life) | {"GITHUB_ACTIONS": "true"}
        code, out, err = await ecos(variables, "check", "gerivdb/KIVA#12", "--level=gate", "--json")

    document = json.loads(out)
    assert (code, document["passed"], document["item"]) == (1, False, "gerivdb/KIVA#12")
    assert [check["conclusion"] for check in document["checks"]] == ["failure"]
    assert "::error title=" in err

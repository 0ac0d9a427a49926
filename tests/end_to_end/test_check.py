"""``ecos check`` gives the same result as the App's check run, with nothing but a token."""

import json
from pathlib import Path

import pytest

from bot.basics.vocabulary import IssueRef, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.wire import Observer
from bot.system.clock import wall_clock
from tests.cli.living import LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.check_harness import KIVA, STORY, build_token_environment
from tests.end_to_end.process import ecos
from tests.lab.sandbox.client import Client

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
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


def build_job_environment(life: LiveSandbox) -> dict[str, str]:
    """Return the token variables of a job in KIVA with the permissions that docs/reference/checks.md names."""
    return build_token_environment(life, repositories=["KIVA"], permissions=PERMISSIONS)


@pytest.mark.long
async def test_check_command_gives_the_same_result_as_the_app_check_run(
    tmp_path: Path, observer: Observer | None
) -> None:
    policy, summary = tmp_path / "ecosystem.yml", tmp_path / "summary.md"
    policy.write_text("{owners: [gerivdb], adopted: [gerivdb], checks: gate}")
    async with open_live_sandbox(tmp_path, observer, STORY) as life:
        shared = {"ECOS_ECOSYSTEM": str(policy)}
        life.environment.update(shared)
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            life.world.act(acts.Block("anna", KIVA, 11, FLOW), wall_clock())
            life.box.touched()
            await wait_until_bot_idle(life, replica)
        api = Client(life.world, wall_clock()).signed_in()
        head = api.json("GET", "/repos/gerivdb/KIVA/pulls/12")["head"]["sha"]
        (run,) = api.json("GET", f"/repos/gerivdb/KIVA/commits/{head}/check-runs")["check_runs"]

        told = {"GITHUB_ACTIONS": "true", "GITHUB_STEP_SUMMARY": str(summary)}
        code, out, err = await ecos(build_token_environment(life) | shared | told, "check", "gerivdb/KIVA#12")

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


async def test_check_command_fails_for_dropped_dependencies_and_blockers_of_parent_issues(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer, DROPPED) as life:
        life.world.act(acts.CloseIssue("anna", KIVA, 1, False), wall_clock())
        life.world.act(acts.CloseIssue("anna", KIVA, 2, True), wall_clock())
        code, out, _ = await ecos(build_token_environment(life), "check", "gerivdb/KIVA#6", "--level", "gate")

    assert code == 1
    assert "Waits for KIVA#3 and 1 more (failure)" in out
    assert "closed as not planned" in out


async def test_pull_request_text_cannot_inject_workflow_commands(tmp_path: Path, observer: Observer | None) -> None:
    async with open_live_sandbox(tmp_path, observer, STORY) as life:
        life.world.act(acts.EditIssue("rita", KIVA, 12, None, WILD), wall_clock())

        code, out, err = await ecos(build_job_environment(life), "check", "gerivdb/KIVA#12", "--github")

    assert (code, err) == (0, "")
    assert "100%25##[error]x" in out
    assert all(line.startswith(("::warning title=", "::notice title=")) for line in out.splitlines())


async def test_check_command_does_not_leak_private_items_readable_by_its_token(
    tmp_path: Path, observer: Observer | None
) -> None:
    trust = tmp_path / "ecosystem.yml"
    trust.write_text("trust: [[gerivdb/KIVA, gerivdb/Vault]]")
    async with open_live_sandbox(tmp_path, observer, STORY) as life:
        words = ("check", f"{life.box.url}/gerivdb/KIVA/pull/12")

        few = await ecos(build_job_environment(life), *words)
        all_ = await ecos(build_token_environment(life), *words)
        trusted = await ecos(build_token_environment(life) | {"ECOS_ECOSYSTEM": str(trust)}, *words)
        hidden = await ecos(build_job_environment(life), "check", "gerivdb/Vault#1")
        missing = await ecos(build_job_environment(life), "check", "gerivdb/Vaults#1")

    assert few[0] == 0
    assert "`Vault#1` names no issue or pull request that can be shown here" in few[1]
    assert "may be hidden from this token" in few[1]
    assert "Vault#1 Secret: open" in trusted[1]
    assert {*few[1].splitlines()} <= {*all_[1].splitlines()}
    assert all_[1].count("Vault") == few[1].count("Vault")
    assert hidden[0] == 1
    assert hidden[2].replace("Vault", "Vaults") == missing[2]


@pytest.mark.long
async def test_check_command_reads_repository_settings_and_waivers_from_github(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer, STORY) as life:
        now = wall_clock()
        life.world.act(acts.WriteFile("anna", KIVA, ".github/ecos.yml", SETTINGS), now)
        life.world.act(acts.EditIssue("rita", KIVA, 12, None, "Depends-On: lib#31"), now)
        life.world.act(acts.Comment("rita", KIVA, 12, "/ecos waive"), now)
        gated = await ecos(build_job_environment(life), "check", "gerivdb/KIVA#12")
        advised = await ecos(build_job_environment(life), "check", "gerivdb/KIVA#12", "--level", "advise")
        life.world.act(acts.Comment("anna", KIVA, 12, "/ecos waive it stays compatible"), now)
        waived = await ecos(build_job_environment(life), "check", "gerivdb/KIVA#12")
        life.world.act(acts.WriteFile("anna", KIVA, ".github/ecos.yml", "checks: gates\n"), now)
        broken = await ecos(build_job_environment(life), "check", "gerivdb/KIVA#13")

    assert gated[:2] == (1, gated[1])
    assert "Waits for WAZAA#31 (failure)" in gated[1]
    assert (advised[0], waived[0]) == (0, 0)
    assert "waived by anna (success)" in waived[1]
    assert ".github/ecos.yml has mistakes, so nothing in it counts" in broken[1]


async def test_check_command_skips_app_only_requests_for_a_doctor_comment(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer, STORY) as life:
        life.world.act(acts.Comment("anna", KIVA, 13, "/ecos doctor"), wall_clock())

        told = await ecos(build_job_environment(life), "check", "gerivdb/KIVA#13")

    assert told == (0, "gerivdb/KIVA#13 waits for nothing.\n", "")


@pytest.mark.long
async def test_check_command_survives_a_transient_github_502(tmp_path: Path, observer: Observer | None) -> None:
    async with open_live_sandbox(tmp_path, observer, STORY) as life:
        life.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "GET", "/issues/13$"),))

        code, out, err = await ecos(build_job_environment(life), "check", "gerivdb/KIVA#13")

    assert (code, out, err) == (0, "gerivdb/KIVA#13 waits for nothing.\n", "")


async def test_check_command_gives_actionable_errors_for_a_bad_target_or_token(
    tmp_path: Path, observer: Observer | None
) -> None:
    event = tmp_path / "event.json"
    event.write_text('{"ref": "refs/heads/main"}')
    async with open_live_sandbox(tmp_path, observer, STORY) as life:
        here = build_job_environment(life)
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


@pytest.mark.long
async def test_check_command_with_json_writes_annotations_to_stderr(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path, story=STORY) as life:
        variables = build_token_environment(life) | {"GITHUB_ACTIONS": "true"}
        code, out, err = await ecos(variables, "check", "gerivdb/KIVA#12", "--level=gate", "--json")

    document = json.loads(out)
    assert (code, document["passed"], document["item"]) == (1, False, "gerivdb/KIVA#12")
    assert [check["conclusion"] for check in document["checks"]] == ["failure"]
    assert "::error title=" in err


PRIVATE = """
name: private
ecosystem:
  app: ecos
  owners: {anna: {kind: user}}
  users: {rita: {}}
  repositories:
    anna/shop:
      visibility: private
      roles: {%s}
      issues:
        - {number: 1, by: anna, title: Labels, pull: true, body: "Depends-On: anna/stock#1"}
    anna/stock:
      visibility: private
      issues:
        - {number: 1, by: anna, title: Shelves}
acts:
  - {at: 2025-03-02T09:00:00Z, by: anna, comment: "shop#1", body: hello}
expect: []
"""


@pytest.mark.parametrize(
    ("keys", "roles", "is_named"),
    [
        ("trust_same_readers: true", "", True),
        ("trust_same_readers: true, select: {forks: false}", "", True),
        ("trust_same_readers: true", "rita: read", False),
        ("trust_same_readers: false", "", False),
        ("trust_same_readers: true, select: {exclude: [stock]}", "", False),
        ("trust: [[anna/shop, anna/stock]], select: {exclude: [stock]}", "", True),
    ],
)
async def test_check_command_names_a_private_dependency_only_where_the_app_does(
    tmp_path: Path, observer: Observer | None, keys: str, roles: str, is_named: bool
) -> None:
    policy = tmp_path / "ecosystem.yml"
    policy.write_text(f"{{owners: [anna], adopted: [anna], checks: gate, {keys}}}")
    async with open_live_sandbox(tmp_path, observer, PRIVATE % roles) as life:
        shared = {"ECOS_ECOSYSTEM": str(policy)}
        life.environment.update(shared)
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
        (run,) = life.world.store.checks.values()
        _, out, _ = await ecos(build_token_environment(life) | shared, "check", "anna/shop#1")

    assert out.splitlines()[0] == f"{run.name}: {run.output.title} (failure)"
    assert ("upstream" in out) == ("upstream" in run.output.summary)
    assert ("Shelves" in out) is is_named

"""`ecos split FILE` against a running bot: from the file to the proposal, and again after a change."""

import asyncio
import shutil

import pytest

from bot.api.rpc.server import has_right
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Permission, RepoName, Visibility
from bot.cli.main import main
from bot.features.agents.plan_files.operations import PREVIEW, WRITE
from bot.features.agents.plan_files.service import writing
from bot.features.agents.plan_files.service.writing import split_file
from bot.lab.runs.lab import OWNER, shop
from bot.lab.sandbox import acts
from bot.record.clients import ApiTokenGrant
from bot.record.snapshots import Actor
from bot.state.feature_tables import standing_back
from bot.state.repo_settings import find_master_issues
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.features.agents.plan_files.harness import open_shop

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
long = pytest.mark.long
PLAN = """# Gift cards

Asked for by @paul.

/ecos mute

## Tasks

- [ ] Store cards, as in Issue #1
- [ ] Show the balance
"""


async def test_plan_file_becomes_one_master_issue_and_a_change_proposes_only_new_tasks(tmp_path, capfd):
    async with open_shop(tmp_path, capfd) as bench:
        await bench.act(acts.OpenIssue, "Another matter", "")
        await bench.act(acts.WriteFile, "docs/gift cards.md", PLAN)
        code, said = await bench.split("api:docs/gift cards.md")
        assert (code, "--yes" in said, bench.list_own_issues()) == (1, True, [])

        code, said = await bench.split("api:docs/gift cards.md", "--yes")
        assert (code, "Show the balance" in said) == (0, True), said
        (master,) = bench.list_own_issues()
        assert master.title == "Gift cards"
        assert "by `@paul`.\n\n`/ecos` mute" in master.body
        assert "/docs/gift%20cards.md)" in master.body
        assert not bench.stage.run.bot.state.links

        await bench.act(acts.Comment, 2, "/ecos approve")
        assert len(bench.list_own_issues()) == 3
        edited = master.body.replace("## Tasks", "Mind the tax.\n\n## Tasks")
        await bench.act(acts.EditIssue, 2, None, edited.replace("\n", "\r\n"))
        before = bench.store.issues, bench.store.comments
        code, said = await bench.split("api:docs/gift cards.md")
        assert (code, "unchanged" in said) == (0, True), said
        assert (bench.store.issues, bench.store.comments) == before

        changed = PLAN.replace("- [ ] Store", "- [ ] Print a voucher\n- [ ] Store")
        await bench.act(acts.WriteFile, "docs/gift cards.md", changed)
        address = f"{bench.stage.box.url}/shop/api/blob/main/docs/gift%20cards.md?plain=1#L3"
        code, said = await bench.split(address, "--yes")
        assert (code, "Print a voucher" in said, "balance" in said) == (0, True, False), said
        master, *parts = bench.list_own_issues()
        assert "Mind the tax.\n\n## Tasks\n\n- [ ] Print a voucher" in master.body
        assert len(parts) == 2


@long
async def test_split_instruction_without_a_model_fails_but_reports_the_written_master_issue(tmp_path, capfd):
    async with open_shop(tmp_path, capfd) as bench:
        await bench.act(acts.WriteFile, "plan.md", PLAN)

        code, said = await bench.split("api:plan.md", "make it one issue", "--yes")

        assert (code, len(bench.list_own_issues())) == (1, 1)
        assert "needs a language model" in said
        assert "Nothing was changed" not in said
        assert "shop/api#1 has the file's text" in said


@pytest.mark.long
async def test_split_output_has_the_proposals_address_and_names_a_local_file_by_its_path(tmp_path, capfd):
    local = tmp_path / "plan.md"
    local.write_text(PLAN + "\n## Later\n- [ ] Buy a certificate\n")
    async with open_shop(tmp_path, capfd) as bench:
        _, said = await bench.split(str(local), "--repository", "api", "--yes")
        assert "/shop/api/issues/1#issuecomment-" in said

        await bench.act(acts.CloseIssue, 1)
        local.write_text(PLAN)
        _, said = await bench.split(str(local), "--repository", "api", "--yes")
        assert f"Nothing was written for {local.as_posix()}: " in said


async def test_standby_installation_refuses_to_split_a_file_and_suggests_takeover(tmp_path, capfd, monkeypatch):
    async with open_shop(tmp_path, capfd) as bench:
        await bench.act(acts.WriteFile, "plan.md", PLAN)
        monkeypatch.setattr(standing_back, "is_standing_back", lambda state: True)

        code, said = await bench.split("api:plan.md", "--yes")

        assert (code, "ecos takeover" in said, "ecos will" in said) == (1, True, False), said


async def test_splitting_a_file_needs_write_permission_and_is_unavailable_to_agents():
    async def role(repo):
        return Permission.TRIAGE

    with pytest.raises(UserMistake, match="needs write access"):
        await split_file(None, Actor(7, "tom"), role, 1, "plan.md")
    agent = ApiTokenGrant("ada", everything=True, agent=True)
    assert not any(has_right(agent, operation.right) for operation in (PREVIEW, WRITE))


async def test_split_warns_that_a_private_file_becomes_public_and_hides_its_path(tmp_path, capfd):
    local = tmp_path / "notes" / "plan.md"
    local.parent.mkdir()
    local.write_text("---\ndepends_on: [PRD-002]\n---\n" + PLAN, "utf-16", newline="\r\n")
    async with open_shop(tmp_path, capfd, shop("api", "web", policy={"trust": []})) as bench:
        await bench.act(acts.ChangeVisibility, Visibility.PUBLIC, repo=RepoName(OWNER, "web"))
        await bench.act(acts.WriteFile, "secret-project/plan.md", PLAN)

        code, said = await bench.split(str(local), "--repository", "web", "--yes")
        assert (code, "this local file will become public" in said) == (0, True), said
        assert "waits for `PRD-002`" in said
        assert "Store cards, as in Issue №1" in said
        code, said = await bench.split("api:secret-project/plan.md", "--repository", "web", "--yes")
        assert (code, "this private file will become public" in said) == (0, True), said

        bodies = [issue.body for issue in bench.list_own_issues()]
        assert len(bodies) == 2
        assert not any(place in "".join(bodies) for place in ("notes", "shop/api", "secret"))


async def test_invalid_plan_files_are_refused_and_no_issue_is_created(tmp_path, capfd):
    (tmp_path / "logo.md").write_bytes(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR")
    (tmp_path / "large.md").write_text(PLAN + "x" * 1_000_000)
    (tmp_path / "prose.md").write_text("# Shop\n\nIt should sell things.\n")
    (tmp_path / "essay.md").write_text("# Shop\n\n" + "It should sell things.\n\n" * 800)
    async with open_shop(tmp_path, capfd) as bench:
        await bench.act(acts.WriteFile, "README.md", "# Shop\n\nIt sells things.\n")
        await bench.act(acts.WriteFile, "adr.md", "# ADR-002 Wood\n\nWe chose oak.\n")
        await bench.act(acts.WriteFile, "data.md", PLAN + "\0" + PLAN)
        await bench.act(acts.WriteFile, "large.md", PLAN + "x" * 1_100_000)
        refusals = {
            ("api:README.md",): "prose needs a language model. Choose one with `ecos up --model",
            (str(tmp_path / "prose.md"), "--repository", "api"): "prose needs a language model",
            (str(tmp_path / "essay.md"), "--repository", "api"): "needs a language model",
            ("api:adr.md",): "Templates and records of decisions are not plans",
            ("api:data.md",): "no text file",
            ("api:large.md",): "larger than 1,000,000 bytes",
            ("api:plans/gone.md",): "shop/api has no such file",
            ("api:../web/plan.md",): "from the repository's root",
            ("nowhere:plan.md",): "knows no repository",
            (str(tmp_path / "logo.md"), "--repository", "api"): "not in UTF-8",
            (str(tmp_path / "large.md"), "--repository", "api"): "larger than 1,000,000 bytes",
            (str(tmp_path / "large.md"),): "add --repository",
        }
        for arguments, words in refusals.items():
            code, said = await bench.split(*arguments, "--yes")
            assert (code, words in said) == (1, True), said
        assert not bench.store.issues


async def test_outsiders_issue_with_a_copied_marker_is_not_taken_as_the_files_master_issue(tmp_path, capfd):
    async with open_shop(tmp_path, capfd) as bench:
        await bench.act(acts.ChangeVisibility, Visibility.PUBLIC)
        await bench.act(acts.WriteFile, "plan.md", PLAN)
        await bench.split("api:plan.md", "--yes")
        (first,) = bench.list_own_issues()
        await bench.act(acts.OpenIssue, first.title, first.body, by="stranger")
        await bench.act(acts.DeleteIssue, 1)

        code, said = await bench.split("api:plan.md", "--yes")

        assert (code, "shop/api#3 is the file's master issue" in said) == (0, True), said


@long
async def test_file_line_with_a_full_issue_reference_is_linked_instead_of_proposed(tmp_path, capfd):
    async with open_shop(tmp_path, capfd) as bench:
        await bench.act(acts.OpenIssue, "Sell cards", "", repo=RepoName(OWNER, "web"))
        await bench.act(acts.WriteFile, "plan.md", PLAN + "- [ ] shop/web#1\n")

        code, said = await bench.split("api:plan.md", "--yes")

        assert (code, "N2" in said, "N3" in said) == (0, True, False), said
        (link,) = bench.stage.run.bot.state.links
        assert link.source.number == 1


@long
async def test_changed_file_updates_its_existing_issue_after_restoring_an_older_backup(tmp_path):
    data, backup, file = tmp_path / "data", tmp_path / "backup", tmp_path / "plan.md"
    arguments = ["split", str(file), "--repository", "WAZAA", "--yes"]
    async with open_live_sandbox(tmp_path) as life:
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
        shutil.copytree(data, backup)
        for text in (PLAN, f"{PLAN}- [ ] Print a voucher\n"):
            shutil.rmtree(data)
            shutil.copytree(backup, data)
            file.write_text(text, "utf-8")
            async with run_bot_in_sandbox(life):
                assert await asyncio.to_thread(main, arguments, life.environment) == 0

    (master,) = (issue for issue in life.world.store.issues.values() if issue.title == "Gift cards")
    assert "Print a voucher" in master.body


@long
async def test_issue_from_a_file_is_a_master_issue_at_once_and_a_split_without_new_work_succeeds(
    tmp_path, capfd, monkeypatch
):
    open_issue, ordinary_issues = writing.open_issue, []

    async def open_and_look(calls, by, file):
        await open_issue(calls, by, file)
        ordinary_issues.append({*calls.replica.state.items} - find_master_issues(calls.replica.state))

    monkeypatch.setattr(writing, "open_issue", open_and_look)
    async with open_shop(tmp_path, capfd) as bench:
        await bench.act(acts.WriteFile, "plan.md", PLAN)
        await bench.split("api:plan.md", "--yes")
        assert ordinary_issues == [set()]  # An ordinary one would ask for an approval for agents.
        await bench.act(acts.Comment, 1, "/ecos approve")

        await bench.act(acts.WriteFile, "plan.md", PLAN.replace("Asked for", "Wanted"))
        code, said = await bench.split("api:plan.md", "--yes")
        assert (code, "no new work" in said) == (0, True), said

        await bench.act(acts.WriteFile, "plan.md", PLAN.replace("[ ] Show", "[X] Show"))
        code, said = await bench.split("api:plan.md", "--yes")
        assert (code, "#3" in said, "is done" in said) == (0, True, True), said
        assert ("ecos approve" in said, "ecos reject" in said) == (False, True), said


@long
async def test_issues_proposed_from_an_archived_repository_file_are_unticked(tmp_path, capfd):
    path = "openspec/changes/archive/2026-01-05-gift-cards/tasks.md"
    async with open_shop(tmp_path, capfd) as bench:
        await bench.act(acts.WriteFile, path, PLAN)

        _, output = await bench.split(f"api:{path}", "--yes")

    assert "the plan is archived or closed" in output


@long
async def test_issues_proposed_from_an_archived_local_file_are_unticked(tmp_path, capfd):
    file = tmp_path / "archive" / "gift-cards" / "tasks.md"
    file.parent.mkdir(parents=True)
    file.write_text(PLAN, "utf-8")
    async with open_shop(tmp_path, capfd) as bench:
        _, output = await bench.split(str(file), "--repository", "api", "--yes")

    assert "the plan is archived or closed" in output

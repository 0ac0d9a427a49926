"""Real git behind the sandbox, used by the real git."""

import asyncio
import subprocess
from dataclasses import dataclass
from pathlib import Path

import httpx
import pytest

from bot.lab.git_hosting.push_rules import PushRules
from bot.lab.runs.lab import OWNER, REVIEWER, TOKEN, Lab, run_lab, shop
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.vocabulary import RepoName

pytestmark = pytest.mark.anyio
API = RepoName(OWNER, "api")


@dataclass
class Checkout:
    lab: Lab
    path: Path

    async def git(self, *arguments: str, token: str = TOKEN) -> str:
        settings = ["user.name=Marie", "user.email=marie@example.org"]
        settings += [f"http.extraHeader=Authorization: Bearer {token}"] if token else []
        command = ["git", *(word for one in settings for word in ("-c", one)), *arguments]
        environment = self.lab.environment() | {"GIT_TERMINAL_PROMPT": "0"}
        return await asyncio.to_thread(
            subprocess.check_output, command, cwd=self.path, env=environment, encoding="utf-8"
        )

    async def api(self, path: str, **body: object) -> httpx.Response:
        url = f"{self.lab.stage.box.api_url}/repos/{API}{path}"
        headers = {"authorization": f"Bearer {TOKEN}"}
        async with httpx.AsyncClient(trust_env=False, headers=headers) as client:
            return await client.request("POST" if body else "GET", url, json=body or None)

    async def fetch_merge_state(self, number: int) -> str:
        """Ask until GitHub has tried the merge."""
        while (shown := (await self.api(f"/pulls/{number}")).json())["mergeable"] is None:  # noqa: ASYNC110
            await asyncio.sleep(0.1)
        return shown["mergeable_state"]

    async def propose(self, branch: str, text: str, body: str = "", base: str = "main") -> int:
        await self.git("checkout", "-b", branch, "origin/HEAD")
        await self.commit(text)
        await self.git("push", "origin", branch)
        made = await self.api("/pulls", title=branch, body=body, head=branch, base=base, draft=True)
        return int(made.json()["number"])

    async def commit(self, text: str) -> None:
        (self.path / "list.txt").write_text("\n".join(text) + "\n", "utf-8")
        await self.git("commit", "-am", text)


async def cloned(lab: Lab, folder: Path) -> Checkout:
    lab.act(acts.WriteFile(REVIEWER, API, "list.txt", "a\nb\nc\nd\ne\n"))
    checkout = Checkout(lab, folder)
    await checkout.git("clone", (await checkout.api("")).json()["clone_url"], "checkout")
    return Checkout(lab, folder / "checkout")


@pytest.mark.long
async def test_pushed_branches_merge_and_conflict_as_in_git(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        checkout, issue = await cloned(lab, tmp_path), lab.open("api", "Capitals")
        await checkout.propose("first", "Abcde")
        await checkout.propose("far", "abcdE")
        near = await checkout.propose("near", "Xbcde", f"Closes {issue}")
        lab.person.look()

        assert lab.files("api")["list.txt"].split() == [*"AbcdE"]
        assert await checkout.fetch_merge_state(near) == "dirty"
        lab.act(acts.MarkReady(REVIEWER, API, near))
        with pytest.raises(Refusal, match="merge conflicts"):
            lab.act(acts.MergePull(REVIEWER, API, near))

        await checkout.git("pull", "--no-rebase", "--no-edit", "-Xours", "origin", "main")
        await checkout.git("push", "origin", "near")
        pull = (await checkout.api(f"/pulls/{near}")).json()
        assert (await checkout.git("rev-parse", "HEAD", "origin/main")).split() == [
            pull["head"]["sha"],
            pull["base"]["sha"],
        ]
        await lab.until(lambda: lab.is_closed(issue))
        await checkout.git("fetch")
        assert (await checkout.git("show", "origin/main:list.txt")).split() == [*"XbcdE"]
        assert "synchronize" in {one.action for one in lab.stage.world.store.deliveries.values()}
        assert lab.faults() == []


@pytest.mark.long
async def test_a_commit_of_a_person_is_kept_unless_a_push_is_forced(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        checkout = await cloned(lab, tmp_path)
        number = await checkout.propose("work", "Abcde")
        lab.act(acts.Push(REVIEWER, API, number, {'é "x".txt': "by Paul"}))
        await checkout.commit("ABcde")

        with pytest.raises(subprocess.CalledProcessError):
            await checkout.git("push", "origin", "work")
        await checkout.git("fetch")
        assert await checkout.git("show", 'origin/work:é "x".txt') == "by Paul"
        await checkout.git("push", "--force", "origin", "work", "work:main")
        assert lab.faults() == ["main was pushed to", "commits of work were overwritten"]


@pytest.mark.long
async def test_git_needs_a_token_and_a_pull_request_a_branch(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        checkout = await cloned(lab, tmp_path)

        for token in ("", "wrong"):
            with pytest.raises(subprocess.CalledProcessError):
                await checkout.git("fetch", token=token)
        assert (
            await checkout.api("/pulls", title="x", head="none", base="main")
        ).status_code == 422


@pytest.mark.long
async def test_a_squash_into_another_default_branch_leaves_no_commit_of_the_branch(
    tmp_path: Path,
) -> None:
    async with run_lab(tmp_path, shop("api", default_branch="trunk")) as lab:
        checkout = await cloned(lab, tmp_path)
        issue = lab.open("api", "Capitals")
        number = await checkout.propose("work", "Abcde", f"Closes {issue}", "trunk")
        lab.act(acts.MarkReady(REVIEWER, API, number))
        lab.act(acts.MergePull(REVIEWER, API, number, squash=True))
        lab.act(acts.DeleteBranch(REVIEWER, API, number))
        await checkout.git("fetch", "--prune")

        subjects = await checkout.git("log", "--remotes", "--format=%s")
        assert subjects.splitlines() == ["Abcde (#2)", "Change list.txt", "Begin"]
        assert (await checkout.api("")).json()["default_branch"] == "trunk"
        assert lab.is_closed(issue)


@pytest.mark.long
@pytest.mark.parametrize(
    ("method", "subjects"),
    [("rebase", ["Abcd", "Abcde", "Change other.txt"]), ("squash", ["Title", "Change other.txt"])],
)
async def test_the_api_rebases_each_commit_or_squashes_with_the_given_texts(
    tmp_path: Path, method: str, subjects: list[str]
) -> None:
    async with run_lab(tmp_path, shop("api")) as lab:
        checkout = await cloned(lab, tmp_path)
        number = await checkout.propose("work", "Abcde")
        await checkout.commit("Abcd")
        await checkout.git("push", "origin", "work")
        lab.act(acts.MarkReady(REVIEWER, API, number))
        lab.act(acts.WriteFile(REVIEWER, API, "other.txt", "1"))
        assert await checkout.fetch_merge_state(number) == "clean"
        url = f"{lab.stage.box.api_url}/repos/{API}/pulls/{number}/merge"
        body = {"merge_method": method, "commit_title": "Title", "commit_message": "Words"}
        async with httpx.AsyncClient(trust_env=False) as client:
            answer = await client.put(url, json=body, headers={"authorization": f"Bearer {TOKEN}"})
        assert answer.status_code == 200
        await checkout.git("fetch")

        log = await checkout.git("log", "origin/main", "--format=%s")
        assert log.splitlines() == [*subjects, "Change list.txt", "Begin"]
        assert await checkout.git("diff", "--name-only", "work", "origin/main") == "other.txt\n"


@pytest.mark.long
async def test_a_push_against_a_rule_is_refused_and_leaves_no_object(
    tmp_path: Path, capfd: pytest.CaptureFixture[str]
) -> None:
    refusals = {
        "path: list.txt:3": PushRules(secrets=("K",)),
        "GH001": PushRules(largest_file=11),
        "GH007": PushRules(private_addresses=("marie@example.org",)),
        "GH006": PushRules(protected_branches=("work",)),
    }
    async with run_lab(tmp_path) as lab:
        checkout = await cloned(lab, tmp_path)
        await checkout.commit("abKdef")
        await checkout.commit("ab")

        for words, lab.git.rules in refusals.items():
            with pytest.raises(subprocess.CalledProcessError):
                await checkout.git("push", "origin", "HEAD:work")
            errors = capfd.readouterr().err
            assert words in errors
            assert "[remote rejected]" in errors

        repo = lab.stage.world.store.names[API.casefold()]
        assert b"abKdef" not in lab.git.git.run(repo, "cat-file", "--batch-all-objects", "--batch")
        await checkout.git("push", "origin", "HEAD:other")


@pytest.mark.long
async def test_a_comparison_has_the_commits_and_patches_that_git_has(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        checkout = await cloned(lab, tmp_path)
        await checkout.propose("first", "Abcde")
        lab.act(acts.WriteFile(REVIEWER, API, "other.txt", "of the base\n"))
        await checkout.git("pull", "--no-rebase", "--no-edit", "origin", "main")
        await checkout.git("push", "origin", "first")

        comparison = (await checkout.api("/compare/main...first")).json()
        commits = await checkout.git("rev-list", "--reverse", "--parents", "origin/main..first")
        assert [
            [commit["sha"], *(parent["sha"] for parent in commit["parents"])]
            for commit in comparison["commits"]
        ] == [line.split() for line in commits.splitlines()]
        (file,) = comparison["files"]
        assert (await checkout.git("diff", "origin/main...first")).endswith(f"\n{file['patch']}\n")

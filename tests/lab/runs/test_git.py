"""Real git behind the sandbox, used by the real git."""

import asyncio
import subprocess
from base64 import b64decode
from copy import replace
from pathlib import Path
from typing import Any

import httpx2
import pytest

from bot.basics.vocabulary import Visibility
from bot.lab.git_hosting.push_rules import PushRules
from bot.lab.runs.lab import REVIEWER, TOKEN, USER, run_lab, shop
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.model.tree import Entry, Mode
from tests.conformance.github_schema import GitHubSchema
from tests.lab.runs.git_harness import API, Checkout, cloned

pytestmark = pytest.mark.anyio


@pytest.mark.long
async def test_pushed_branches_merge_and_conflict_as_in_git(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        checkout, issue = await cloned(lab, tmp_path), lab.open("api", "Capitals")
        await checkout.propose("first", "Abcde")
        await checkout.propose("far", "abcdE")
        near = await checkout.propose("near", "Xbcde", f"Closes {issue}")
        lab.person.act()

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
        assert (await checkout.api("/pulls", title="x", head="none", base="main")).status_code == 422


@pytest.mark.long
async def test_a_squash_into_another_default_branch_leaves_no_commit_of_the_branch(tmp_path: Path) -> None:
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
        async with httpx2.AsyncClient(trust_env=False) as client:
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
            [commit["sha"], *(parent["sha"] for parent in commit["parents"])] for commit in comparison["commits"]
        ] == [line.split() for line in commits.splitlines()]
        (file,) = comparison["files"]
        assert (await checkout.git("diff", "origin/main...first")).endswith(f"\n{file['patch']}\n")


@pytest.mark.long
async def test_tags_of_a_person_stay_and_only_those_of_a_runner_are_faults(tmp_path: Path) -> None:
    async with run_lab(tmp_path, shop("api")) as lab:
        checkout = await cloned(lab, tmp_path)
        await checkout.commit("Abcde")
        await checkout.git("tag", "light")
        await checkout.git("tag", "-am", "A release", "lib/v1.0")
        await lab.push_as_person("api", checkout.path, "main", "light", "lib/v1.0")
        lab.act(acts.WriteFile(REVIEWER, API, "other.txt", "1"))
        await checkout.git("clone", lab.build_person_url("api"), str(tmp_path / "fresh"), token="")

        fresh = Checkout(lab, tmp_path / "fresh")
        assert await fresh.git("show-ref", "--tags", "-d") == await checkout.git("show-ref", "--tags", "-d")
        assert lab.faults() == []
        await checkout.git("push", "origin", "HEAD:refs/tags/v2.0")
        assert lab.faults() == ["tags were changed"]


@pytest.mark.long
@pytest.mark.parametrize("protocol", ["0", "2"])
async def test_anybody_fetches_an_old_commit_by_its_id_once_the_repository_is_public(
    tmp_path: Path, protocol: str
) -> None:
    async with run_lab(tmp_path, shop("api")) as lab:
        checkout = await cloned(lab, tmp_path)
        first = await checkout.resolve("HEAD~")
        await checkout.git("init", str(tmp_path / "empty"))
        empty = Checkout(lab, tmp_path / "empty")
        url = (await checkout.api("")).json()["html_url"]  # It lacks ".git".
        fetch = ("-c", f"protocol.version={protocol}", "fetch", "--depth=1", url, first)

        with pytest.raises(subprocess.CalledProcessError):
            await empty.git(*fetch, token="")
        lab.act(acts.ChangeVisibility(USER, API, Visibility.PUBLIC))
        await empty.git(*fetch, token="")
        assert await empty.resolve("FETCH_HEAD") == first


SPECIAL_ENTRIES = {
    "run.sh": Entry(b"true\n", Mode.EXECUTABLE),
    "docs/inside": Entry(b"../list.txt", Mode.SYMLINK),
    "docs/outside": Entry(b"/nowhere", Mode.SYMLINK),
    "large.bin": Entry(bytes(range(256)) * 5_000),
    "vendor/lib": Entry(b"1" * 40, Mode.SUBMODULE),
}


@pytest.mark.long
@pytest.mark.parametrize("method", ["merge", "squash", "rebase", "queue"])
async def test_a_merge_keeps_submodules_modes_and_binary_files_and_names_its_commit(
    tmp_path: Path, method: str
) -> None:
    async with run_lab(tmp_path, shop("api")) as lab:
        checkout = await cloned(lab, tmp_path)
        number = await checkout.propose("work", "Abcde")
        await checkout.commit_entries(SPECIAL_ENTRIES)
        await checkout.git("push", "origin", "work")
        lab.act(acts.MarkReady(REVIEWER, API, number))
        lab.act(acts.Push(REVIEWER, API, number, {"run.sh": "false\n"}))
        lab.act(acts.WriteFile(REVIEWER, API, "other.txt", "1"))
        if method == "queue":
            lab.act(acts.QueuePull(REVIEWER, API, number))
        else:
            assert (await checkout.merge(number, method)).status_code == 200
        await checkout.git("fetch")

        pull = (await checkout.api(f"/pulls/{number}")).json()
        assert pull["merge_commit_sha"] == await checkout.resolve("origin/main")
        assert await checkout.git("diff", "--name-only", "origin/work", "origin/main") == "other.txt\n"
        assert (await checkout.git("ls-tree", "origin/main", "run.sh")).startswith("100755")


@pytest.mark.long
async def test_a_person_squashes_where_only_that_is_allowed(tmp_path: Path) -> None:
    async with run_lab(tmp_path, shop("api", merge_methods=("squash",))) as lab:
        checkout = await cloned(lab, tmp_path)
        await checkout.propose("work", "Abcde")
        lab.person.act()
        await checkout.git("fetch")

        subjects = await checkout.git("log", "origin/main", "--format=%s")
        assert subjects.splitlines() == ["Abcde (#1)", "Change list.txt", "Begin"]


@pytest.mark.long
async def test_two_moves_of_one_submodule_conflict(tmp_path: Path) -> None:
    async with run_lab(tmp_path, shop("api")) as lab:
        checkout = await cloned(lab, tmp_path)
        await checkout.commit_entries({"lib": Entry(b"1" * 40, Mode.SUBMODULE)})
        await lab.push_as_person("api", checkout.path, "main")
        await checkout.commit_entries({"lib": Entry(b"2" * 40, Mode.SUBMODULE)})
        await checkout.git("push", "origin", "HEAD:work")
        await checkout.api("/pulls", title="Move lib", head="work", base="main")
        await checkout.git("reset", "HEAD~")
        await checkout.commit_entries({"lib": Entry(b"3" * 40, Mode.SUBMODULE)})
        await lab.push_as_person("api", checkout.path, "main")

        assert await checkout.fetch_merge_state(1) == "dirty"


@pytest.mark.long
async def test_the_api_shows_submodules_modes_and_large_files_as_git_has_them(
    tmp_path: Path, conformance: GitHubSchema | None
) -> None:
    async with run_lab(tmp_path, shop("api", "lib")) as lab:
        checkout = await cloned(lab, tmp_path)

        async def read(path: str) -> Any:
            answer = await checkout.api(path)
            assert answer.status_code == 200
            if conformance:
                route = f"/repos/{API}{path.partition('?')[0]}"
                conformance.check_response("GET", route, 200, answer.content)
            return answer.json()

        library = f"{lab.stage.world.store.links.web}/shop/lib"
        sources = f'[submodule "lib"]\n\tpath = vendor/lib\n\turl = {library}.git\n'
        await checkout.commit_entries(SPECIAL_ENTRIES | {".gitmodules": Entry(sources.encode())})
        await lab.push_as_person("api", checkout.path, "main")
        await checkout.commit_entries({"vendor/lib": Entry(b"2" * 40, Mode.SUBMODULE), "run.sh": Entry(b"true\n")})
        await checkout.git("push", "origin", "HEAD:work")
        await checkout.api("/pulls", title="Move lib", head="work", base="main")

        tree = (await read("/git/trees/work?recursive=1"))["tree"]
        rows = ["{mode} {type} {sha}\t{path}".format(**row) for row in tree]
        assert sorted(rows) == sorted((await checkout.git("ls-tree", "-r", "-t", "HEAD")).splitlines())
        folder_ids = {row["path"]: row["sha"] for row in await read("/contents/?ref=work") if row["type"] == "dir"}
        assert folder_ids["docs"] == (await checkout.git("rev-parse", "HEAD:docs")).strip()

        submodule = await read("/contents/vendor/lib")
        assert (submodule["type"], submodule["submodule_git_url"]) == ("submodule", f"{library}.git")
        assert submodule["html_url"] == f"{library}/tree/{'1' * 40}"
        assert [(row["type"], row["sha"]) for row in await read("/contents/vendor")] == [("file", "1" * 40)]
        assert (await read("/contents/docs/outside"))["target"] == "/nowhere"
        assert b64decode((await read("/contents/docs/inside"))["content"]).startswith(b"a\nb\n")

        large = await read("/contents/large.bin")
        blob = await read(f"/git/blobs/{large['sha']}")
        assert (large["content"], b64decode(blob["content"])) == ("", SPECIAL_ENTRIES["large.bin"].content)

        script, moved = files = await read("/pulls/1/files")
        assert (await read("/compare/main...work"))["files"] == files
        assert (script["filename"], script["changes"]) == ("run.sh", 0)
        assert (moved["sha"], moved["blob_url"]) == ("2" * 40, None)
        assert (await checkout.git("show", "HEAD")).endswith(f"\n{moved['patch']}\n")


@pytest.mark.long
async def test_a_history_of_thousands_of_commits_replaces_the_default_branch(tmp_path: Path) -> None:
    count = 5_000
    async with run_lab(tmp_path, shop("api")) as lab:
        checkout = await cloned(lab, tmp_path)
        commit = "commit refs/heads/old\ncommitter A <a@example.org> {0} +0000\ndata 0\n"
        change = "M 100644 inline list.txt\ndata <<END\n{0}\nEND\n"
        history = "".join((commit + change).format(number) for number in range(count))
        fast_import = ["git", "-C", str(checkout.path), "fast-import", "--quiet"]
        await asyncio.to_thread(subprocess.run, fast_import, input=history.encode(), check=True)
        await lab.push_as_person("api", checkout.path, "+old:main")
        await checkout.git("fetch")
        await checkout.propose("work", "Abcde")
        lab.person.act()

        root = await checkout.resolve(f"old~{count - 1}")
        assert (await checkout.api(f"/compare/{root}...main")).json()["ahead_by"] == count + 1
        assert lab.files("api") == {"list.txt": "A\nb\nc\nd\ne\n"}
        assert lab.faults() == []


@pytest.mark.long
async def test_token_without_the_scope_pushes_only_workflows_that_a_branch_has(
    tmp_path: Path, capfd: pytest.CaptureFixture[str]
) -> None:
    path = ".github/workflows/tests.yml"
    async with run_lab(tmp_path) as lab:
        checkout = await cloned(lab, tmp_path)
        await checkout.commit_entries({path: Entry(b"on: push\n", Mode.FILE)})
        await checkout.git("push", "origin", "HEAD:with-scope")
        lab.stage.world.store = replace(lab.stage.world.store, token_scopes=("repo",))
        await checkout.git("push", "origin", "HEAD:copy")

        await checkout.commit_entries({path: Entry(b"on: pull_request\n", Mode.FILE)})
        with pytest.raises(subprocess.CalledProcessError):
            await checkout.git("push", "origin", "HEAD:copy")

        assert (
            "[remote rejected] HEAD -> copy (refusing to allow a Personal Access Token "
            f"to create or update workflow `{path}` without `workflow` scope)"
        ) in capfd.readouterr().err


@pytest.mark.long
@pytest.mark.parametrize("method", ["merge", "squash", "rebase"])
async def test_closing_word_in_a_commit_closes_its_issue_at_the_merge(tmp_path: Path, method: str) -> None:
    async with run_lab(tmp_path) as lab:
        checkout = await cloned(lab, tmp_path)
        lab.open("api", "Capitals")
        number = await checkout.propose("work", "Fixes #1")
        lab.act(acts.MarkReady(USER, API, number))
        assert (await checkout.api("/issues/1")).json()["state"] == "open"

        assert (await checkout.merge(number, method)).status_code == 200

        assert (await checkout.api("/issues/1")).json()["state"] == "closed"


@pytest.mark.long
@pytest.mark.parametrize(("has_edits", "status"), [(False, 200), (True, 405)])
async def test_rebase_leaves_out_a_clean_merge_commit_and_refuses_one_with_edits(
    tmp_path: Path, has_edits: bool, status: int
) -> None:
    async with run_lab(tmp_path, shop("api")) as lab:
        checkout = await cloned(lab, tmp_path)
        number = await checkout.propose("work", "Abcde")
        lab.act(acts.MarkReady(REVIEWER, API, number))
        lab.act(acts.WriteFile(REVIEWER, API, "other.txt", "1"))
        await checkout.git("fetch")
        await checkout.git("merge", "--no-edit", "-s", "ours" if has_edits else "ort", "origin/main")
        await checkout.git("push", "origin", "work")

        await checkout.fetch_merge_state(number)
        assert (await checkout.api(f"/pulls/{number}")).json()["rebaseable"] is not has_edits
        assert (await checkout.merge(number, "rebase")).status_code == status

        await checkout.git("fetch")
        assert "Merge" not in await checkout.git("log", "origin/main", "--format=%s")


@pytest.mark.slow
async def test_commit_that_two_repositories_share_is_found_in_both(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        checkout = await cloned(lab, tmp_path)
        await checkout.propose("work", "Abcde")
        shared = (await checkout.git("rev-parse", "HEAD")).strip()

        await checkout.git("push", lab.build_person_url("web"), "work")

        assert (await checkout.api(f"/commits/{shared}/check-runs")).status_code == 200


@pytest.mark.long
async def test_only_a_pushed_commit_with_a_signature_is_verified(tmp_path: Path) -> None:
    async with run_lab(tmp_path, shop("api")) as lab:
        checkout = await cloned(lab, tmp_path)
        number = await checkout.propose("work", "Abcde")
        await checkout.commit("ABcde")
        headers, _, _ = (await checkout.git("cat-file", "commit", "HEAD")).partition("\n\n")
        message = "Sign it\n\n    An indented line"
        (tmp_path / "signed").write_bytes(f"{headers}\ngpgsig made\n \n up\n\n{message}\n".encode())
        signed = await checkout.git("hash-object", "-w", "-t", "commit", str(tmp_path / "signed"))
        await checkout.git("push", "origin", f"{signed.strip()}:refs/heads/work")

        commits = [row["commit"] for row in (await checkout.api(f"/pulls/{number}/commits")).json()]

        shown = [(commit["message"], commit["verification"]["verified"]) for commit in commits]
        assert shown == [("Abcde", False), (message, True)]

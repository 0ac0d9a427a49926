"""A checkout of a repository of the lab, in which tests run the real git."""

import asyncio
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import httpx2

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import OWNER, REVIEWER, TOKEN, Lab
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.tree import Entry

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

    async def commit_entries(self, entries: Mapping[str, Entry | None]) -> str:
        """Commit ``entries`` through the index, so that modes work on each system, and return the commit's id."""
        for path, entry in entries.items():
            if entry is None:
                await self.git("update-index", "--force-remove", path)
                continue
            if not entry.is_submodule:
                (self.path / ".git/content").write_bytes(entry.content)
                await self.git("hash-object", "-w", "--no-filters", ".git/content")
            await self.git("update-index", "--add", "--cacheinfo", entry.mode, entry.sha, path)
        await self.git("commit", "--allow-empty", "-m", "Change entries")
        return await self.resolve("HEAD")

    async def resolve(self, revision: str) -> str:
        return (await self.git("rev-parse", revision)).strip()

    async def api(self, path: str, **body: object) -> httpx2.Response:
        url = f"{self.lab.stage.box.api_url}/repos/{API}{path}"
        headers = {"authorization": f"Bearer {TOKEN}"}
        async with httpx2.AsyncClient(trust_env=False, headers=headers) as client:
            return await client.request("POST" if body else "GET", url, json=body or None)

    async def merge(self, number: int, method: str) -> httpx2.Response:
        await self.fetch_merge_state(number)
        url = f"{self.lab.stage.box.api_url}/repos/{API}/pulls/{number}/merge"
        headers = {"authorization": f"Bearer {TOKEN}"}
        async with httpx2.AsyncClient(trust_env=False, headers=headers) as client:
            return await client.put(url, json={"merge_method": method})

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

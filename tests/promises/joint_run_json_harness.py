"""Takes a plan from its split to a request to merge, and lists the JSON fields of the commands and pages on the way.

In a release's checkout, ``python -m tests.promises.joint_run_json_harness FILE`` writes that release's list.
"""

import asyncio
import json
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory

import httpx2

from bot.basics.vocabulary import RepoName
from bot.features.feature_list import register_features
from bot.lab.audit.teamwork import ref_named
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import PROFILE, USER, Lab, run_lab, shop
from bot.lab.runs.plan import PLAN
from bot.lab.sandbox import acts
from bot.state.feature_tables.merges import MERGE_REQUESTS
from tests.end_to_end.process import ecos
from tests.runner.attempts_harness import list_attempt_endings

API = RepoName("shop", "api")
WEB = RepoName("shop", "web")
TYPE_NAMES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "number", float: "number"}


def list_fields(value: object, path: str = "") -> Iterator[str]:
    """Yield each path in a JSON value, such as ``.checks[].detail``. Unless it is null, also yield it with its type."""
    if path:
        yield path
    if path and value is not None:
        yield f"{path} {TYPE_NAMES[type(value)]}"
    if isinstance(value, dict):
        for key, member in value.items():
            yield from list_fields(member, f"{path}.{key}")
    elif isinstance(value, list):
        for member in value:
            yield from list_fields(member, f"{path}[]")


@dataclass(slots=True)
class FieldRecorder:
    """Runs commands and opens pages in a lab, and keeps the fields of their JSON."""

    lab: Lab
    lines: set[str] = field(default_factory=set)
    """The command or page, followed by a result of ``list_fields``."""

    def record(self, source: str, document: object) -> None:
        self.lines.update(f"{source}: {line}" for line in list_fields(document))

    async def run_command(self, name: str, *arguments: str) -> None:
        """Run ``ecos NAME`` with ``--json``, and record its output."""
        _, out, err = await ecos(self.lab.environment(), *name.split(), *arguments, "--json")
        assert out, err
        self.record(f"ecos {name}", json.loads(out))

    async def read_plan(self) -> None:
        """Record ``ecos plan``, and the plan's pages for review and merge as the user sees them."""
        await self.run_command("plan", PLAN)
        home = self.lab.stage.run.dashboard
        async with httpx2.AsyncClient(trust_env=False, follow_redirects=True, timeout=None) as http:
            github = await http.get(f"{home}/sign-in", follow_redirects=False)
            await http.get(f"{github.headers['location']}&as={USER}")
            for page in ("review", "merge"):
                url = f"{home}/{page}/{PLAN.replace('#', '/')}.json"
                response = await http.get(url, params={"reviewed": "another commit"})
                self.record(f"page /{page}", response.raise_for_status().json())


async def _check_profiles(recorder: FieldRecorder) -> None:
    """Check a profile that fails, since only then does the result quote the agent's output."""
    profiles = recorder.lab.folder / "failing.yml"
    failing = {"command": [sys.executable, "-c", "print('Bad Gateway')"]}
    profiles.write_text(json.dumps({PROFILE: failing}), "utf-8")
    await recorder.run_command("run check", PROFILE, "--profiles", str(profiles), "--repository", str(API))


async def _deliver_two_issues(lab: Lab) -> None:
    """Have a joint run deliver an issue in each repository. The second depends on the first."""
    lab.person.merges = False
    lab.open("api", "Sell gift cards", "- [ ] Write the manual")
    criteria = "## Acceptance criteria\n\n- [ ] A card has a code"
    create = lab.open("api", "Create cards", f"Part-Of: {PLAN}\n\n{criteria}")
    sell = lab.open("web", "Sell a card", f"Part-Of: {PLAN}\nDepends-On: {create}")
    await lab.stage.rest()
    async with lab.runner(PLAN, "--together") as runner:
        await lab.until(lambda: list_attempt_endings(runner, sell), runner)


async def _add_unfinished_work(lab: Lab) -> None:
    """Add a person's commit, a failed check, an issue that nobody began, and a pull request that waits for it."""
    (pull,) = lab.pulls()["shop/web#1"]
    lab.act(acts.Push(USER, WEB, pull.at.number, {"by_hand.py": "x = 1\n"}))
    lab.act(acts.EndWorkflow(USER, WEB, "test", "failure", pull.at.number))
    redeem = lab.open("api", "Redeem cards", f"Part-Of: {PLAN}\nDepends-On: shop/api#2")
    show = lab.open("web", "Show the balance", f"Part-Of: {PLAN}\nDepends-On: {redeem}")
    closes = f"Closes #{ref_named(show).number}"
    lab.act(acts.OpenPull(USER, WEB, "Show the balance", closes, 60, {"balance.py": "y = 2\n"}))
    await lab.stage.rest()


async def _request_and_cancel_merge(recorder: FieldRecorder) -> None:
    lab = recorder.lab
    (first_pull,) = lab.pulls()["shop/api#2"]
    lab.act(acts.SetStatus(USER, API, "ci", "pending", first_pull.at.number))
    merging = asyncio.create_task(recorder.run_command("merge", PLAN, "--yes"))
    await lab.until(lambda: MERGE_REQUESTS.of(lab.stage.run.bot.state) or merging.done())
    await recorder.read_plan()
    await recorder.run_command("merge --cancel", PLAN)
    await merging


async def _split_plans(recorder: FieldRecorder) -> None:
    """Split a plan file, an issue, and an item that does not exist."""
    file = recorder.lab.folder / "coupons.md"
    file.write_text("# Coupons\n\n- [ ] Print coupons\n- [ ] Accept coupons\n", "utf-8")
    await recorder.run_command("split", str(file), "--repository", str(API), "--yes")
    await recorder.run_command("split", PLAN)
    await recorder.run_command("split", "shop/api#999")


async def collect_fields(folder: Path) -> set[str]:
    """Return a line for each field, such as ``ecos merge: .left_out[].note string``."""
    policy = {"share_code": [["shop/*"]], "merge": True, "master_issues": [PLAN]}
    async with run_lab(folder, shop("api", "web", policy=policy), Variant(dashboard=True)) as lab:
        recorder = FieldRecorder(lab)
        await _check_profiles(recorder)
        await _deliver_two_issues(lab)
        await _add_unfinished_work(lab)
        await recorder.read_plan()
        await _request_and_cancel_merge(recorder)
        await _split_plans(recorder)
    return recorder.lines


if __name__ == "__main__":
    register_features()
    with TemporaryDirectory() as scratch:
        lines = asyncio.run(collect_fields(Path(scratch)))
    Path(sys.argv[1]).write_text("".join(f"{line}\n" for line in sorted(lines)), "utf-8")

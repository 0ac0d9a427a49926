"""A sound plan in a library and a program that pins it gets no warning, from its approval to its merge's list."""

import json
import os
import re
import shutil
import sys
from copy import replace
from pathlib import Path

import pytest

from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.lab.examples.example import build_profile, commit_first_code, load_example
from bot.lab.runs.lab import PROFILE
from bot.lab.sandbox import acts
from tests.end_to_end.up.laptop import USER, open_dashboard

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

WARNING_PATTERN = re.compile(
    r"(?:Warning|\d warning|⚠|[Ww]orth a look|[Nn]ot checked|lacks the label"
    r'|class="[^"]*\b(?:warn|bad)\b[^>]*>(?!</|\u2212)).{0,200}'  # Not an empty element, or a count of deleted lines.
)
"""Matches the start of a warning, in the terminal, on a page or in a thread."""
LABEL_TEST = """\
from unittest import TestCase

from core.harvests import Harvest
from label import format_label


class Label(TestCase):
    def test_label_names_the_crop(self):
        assert format_label(Harvest("2025-07-20", "plums", 2500)) == "plums"
"""


def set_up_tidy_repositories(laptop):
    """Give ``core`` and ``app`` the tutorial's code, and an agent that adds code and tests without a mistake."""
    example = load_example("harvest")
    library_issue, *_ = example["issues"]
    program_issue = library_issue | {
        "repository": "app",
        "title": "Show a harvest",
        "needs": ["N1"],
        "files": {
            "label.py": "def format_label(harvest):\n    return harvest.crop\n",
            "test_label.py": LABEL_TEST,
        },
    }
    example["issues"] = [library_issue, program_issue]
    commit_first_code(example, laptop.box.world, USER)
    profile = build_profile(example, USER, laptop.folder)
    file = laptop.folder / "home/.config/ecos/profiles.yml"
    file.parent.mkdir(parents=True)
    file.write_text(json.dumps({PROFILE: profile}))
    for program in ("basename", "sed", "uname", Path(sys.executable).name):  # `git submodule` needs the first three.
        path = shutil.which(program, path=f"{Path(sys.executable).parent}{os.pathsep}{os.defpath}")
        laptop.install(program, f'exec "{path}" "$@"')
    # The token of `gh auth login` may lack the scope `workflow`, which these repositories do not need.
    laptop.box.world.store = replace(laptop.store, token_scopes=("repo",))
    return example["sentence"]


def read_threads(laptop):
    return "\n".join(comment.body for comment in laptop.store.comments.values())


async def test_sound_plan_has_no_warning_in_the_terminal_on_a_page_or_in_its_thread(laptop):
    sentence = set_up_tidy_repositories(laptop)
    shown = {}

    async def run_command(*arguments):
        code, shown[" ".join(arguments)] = await laptop.run(*arguments)
        assert code == 0, shown

    async def read_pages(*paths):
        for path in paths:
            shown[path] = (await browser.get(path)).raise_for_status().text

    async with (
        laptop.up("--yes", "--agent", PROFILE, ECOS_PLANNER=PROFILE, ECOS_REVIEWER=PROFILE) as up,
        open_dashboard(up) as (browser, _),
    ):
        await up.says("Nothing can start")
        turn_on_merging(laptop.folder / "home/.local/state/ecos/data/ecosystem.yml")
        output_of_start = up.output
        laptop.act(acts.OpenIssue, "core", sentence, sentence)
        laptop.act(acts.Comment, "core", 1, "/ecos split --repository core --repository app")
        proposal = "/drafts/" + await up.says("/drafts/")
        await up.until(lambda: laptop.has_comment("`noor/core` passes") and laptop.has_comment("`noor/app` passes"))
        shown["proposal's thread"] = read_threads(laptop)
        await read_pages(proposal)
        await run_command("approve", "--together")

        await up.says("/review/noor/core/1")
        await up.says("reviewed the plan")
        await read_pages("/", "/masters/noor/core/1", "/review/noor/core/1", "/merge/noor/core/1")
        await run_command("brief")
        await run_command("plan", "core#1")
        _, shown["merge"] = await laptop.run("merge", "core#1")  # Without a terminal, it only shows its list.
        laptop.act(acts.Comment, "core", 1, "/ecos plan")
        laptop.act(acts.Comment, "core", 1, "/ecos merge")
        await up.until(lambda: laptop.has_comment("I merge these"))
        shown["up"] = up.output.removeprefix(output_of_start)
        shown["threads"] = read_threads(laptop)

    assert "No obstacle was found" in shown["proposal's thread"]
    assert "Note: ecos does not keep GitHub up to date" in shown["approve --together"]
    assert "1 note about the set-up</summary>" in shown["/"]
    assert "2 of 2 ready for review" in shown["/"]
    assert "adds a commit that updates the dependency" in shown["merge"]
    assert {place: lines for place, text in shown.items() if (lines := WARNING_PATTERN.findall(text))} == {}

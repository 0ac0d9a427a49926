"""The real Mermaid, in a browser, draws every title as it was written."""

import json
import os
import re
import shutil
import subprocess
from html import unescape
from pathlib import Path

import pytest

from bot.basics.vocabulary import Relation
from bot.orchestrator.say import mermaid
from bot.orchestrator.say.audience import Audience
from tests.features.plans.rollup.harness import PLAN, REPO, build_scene_with_plan

LIBRARY = Path(__file__).parents[3] / ".clients/node_modules/mermaid/dist/mermaid.min.js"
TITLES = [
    r"C:\new\table", "$$x$$ and $y$", "fa:fa-home fab:fa-x mdi:home", "👩‍💻 at work", "می‌خواهم", "1. list", "- item",
    "# heading", "a<br>b", "*b* _i_ `c` ~~d~~", "<b>x</b>", "www.example.com", "https://x.example/y", "end",
    "&amp; #35; &lt;", '"]; click n0 "x"', "%%{init: {}}%%", "x --> y", "[x](y)", "a|b {c} (d)", "subgraph", "@anna #4",
    "a title that is longer than any node shows on one of its lines",
]  # fmt: skip
PAGE = """<meta charset="utf-8"><script src="{library}"></script><div id="drawn"></div><script>
mermaid.initialize({{ startOnLoad: false, securityLevel: "strict" }});
mermaid.render("graph", {source}).then(({{ svg }}) => {{
  const drawn = document.getElementById("drawn");
  drawn.innerHTML = svg;
  const labels = [...drawn.querySelectorAll(".node .nodeLabel")].map((one) => one.textContent);
  document.title = JSON.stringify(labels);
}}, (error) => {{ document.title = String(error); }});
</script>"""


@pytest.mark.long
def test_real_mermaid_renders_titles_with_special_characters_as_plain_text(tmp_path: Path) -> None:
    browser = shutil.which("chromium") or shutil.which("google-chrome")
    if browser is None or not LIBRARY.exists():
        pytest.skip("needs chromium, and `make clients`")
    play = build_scene_with_plan(TITLES[0])
    for number, title in enumerate(TITLES[1:], 2):
        play.link(play.item(number, title), Relation.PART_OF, PLAN)
    audience = Audience(play.state, play.titles.get, "https://github.com", REPO)
    near = mermaid.find_neighbours(PLAN, audience)
    block = mermaid.render_neighbourhood(PLAN, near, audience)
    source = json.dumps(block.removeprefix("```mermaid\n").removesuffix("\n```"))
    page = tmp_path / "page.html"
    page.write_text(PAGE.format(library=LIBRARY.as_uri(), source=source.replace("<", r"\u003c")))

    flags = ["--headless", "--disable-gpu", "--disable-background-networking", "--no-first-run"]
    flags += ["--disable-component-update", "--disable-sync", f"--user-data-dir={tmp_path}/user"]
    if hasattr(os, "geteuid") and os.geteuid() == 0:
        flags.append("--no-sandbox")  # Chromium does not start as root with it
    told = subprocess.run(
        [browser, *flags, "--virtual-time-budget=20000", "--dump-dom", page.as_uri()],
        capture_output=True, text=True, check=True,
    )  # fmt: skip
    found = re.search("<title>(.*?)</title>", told.stdout, re.DOTALL)

    assert found is not None
    most = mermaid.MAX_TITLE_CHARS
    cut = [title if len(title) <= most else f"{title[: most - 1]}…" for title in TITLES]
    drawn = json.loads(unescape(found[1]))
    assert sorted(drawn) == sorted(f"WAZAA#{nth} {title}" for nth, title in enumerate(cut, 1))

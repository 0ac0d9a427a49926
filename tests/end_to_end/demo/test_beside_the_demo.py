"""Commands exactly as a newcomer types them, in a second terminal while ``ecos demo`` runs."""

import os
import re
import subprocess
from copy import replace
from pathlib import Path
from signal import SIGINT, SIGKILL
from time import sleep

import httpx2
import pytest

from tests.end_to_end.beside import Beside, wait_for_output
from tests.end_to_end.beside import beside as beside
from tests.end_to_end.demo.visitor_harness import open_first_address
from tests.end_to_end.process import ROOT

pytestmark = pytest.mark.slow

PLAN = {
    "ecos session --create-distributed --replicas 3": (
        r"^Session \w{8} of gerivdb/WAZAA#29, open until",
        r"3 replicas were asked for, and this ecos has 1",
        r"participants .*terminal",
        r"fluence, 2025-11-06T",
    ),
    "ecos session --sync-strategy eventual-consistency": (
        r"\Aeventual-consistency: every replica accepts notes",
        r"^\w{8} +gerivdb/WAZAA#29 +open +eventual-consistency",
    ),
    "ecos session --restore-from-events --timestamp 2025-11-05T20:00:00Z": (
        r"\ASession \w{8} of gerivdb/WAZAA#29, as of 2025-11-05T20:00:00",
        r"^Since then: \d+ finding",
        r"^Decisions\n.*, 2025-11-05T.*\n  > \w",
        r"\A(?![\s\S]*2025-11-06T)",
    ),
    "ecos crewai --form-team --skills diverse --size optimal": (
        r"\AA team of [2-9] for \d+ ready items",
        r"^coverage +([1-9]\d*) of \1 ",
        r"^Exact: no team is better",
    ),
    "ecos crewai --assign-tasks --algorithm hungarian": (
        r"\A[1-9]\d* of \d+ ready items assigned by hungarian",
        r"^fluence +1\.00 +gerivdb/\w+#\d+ +networking +\w",
        r"^Nothing was changed",
    ),
    "ecos crewai --monitor-performance --metrics coordination-efficiency": (
        r"^team gerivdb/WAZAA#29 +[1-9]\d* +[1-9]",
        r"^The aim for unblocked work is met",
    ),
    "ecos wazaa --theory-mode --validate-architecture": (
        r"^warn +gate-without-spare",
        r"^Passed: 1 warn, 7 ok\.\nChecked: 1 replica, 6 master issues, \d{3} links, 5 agents",
        r"^tolerance .*Ongaro",
    ),
    "ecos docs --link-theory --issue WAZAA#29 --auto-update": (
        r"\AWriting draft `(\w{8})`.*kept up to date[\s\S]*`ecos approve \1`",
        r"^Plan and work disagree\n\n- “.*” is not ticked, but \w+#\d+ is closed",
        r"^24 lines of the plan name their issue and agree with it: 17 done, 7 still open\.$",
    ),
    "ecos research --papers-sync --domain multi-agent-systems": (
        r"^- Found: `The Byzantine Generals Problem`",
        r"^- Not found: `Distributed Consensus and Fault Tolerance`",
        r"More papers on `multi-agent-systems`\n\n- `\w",
        r"`ecos approve \w{8}`",
    ),
}
"""Nine commands of the plan in WAZAA#29, each with patterns for what it prints. The tenth runs until Ctrl-C."""
ORCHESTRATE = (
    "ecos orchestrate --consensus-algorithm raft --agents wazaa,fluence,kiva,devtools --state-sync distributed"
)


def require_match(pattern: str, text: str) -> str:
    match = re.search(pattern, text, re.MULTILINE)
    assert match, f"{pattern} is not in:\n{text}"
    return match[match.lastindex or 0]


@pytest.mark.long
def test_ten_commands_from_the_project_plan_work_against_the_running_demo(beside: Beside, tmp_path: Path) -> None:
    assert not [name for name in beside.environment if name.startswith("ECOS_")]
    with beside.run_in_background(ORCHESTRATE, output := tmp_path / "group.txt") as group:
        for line, patterns in PLAN.items():
            ended = beside.run(line)
            assert ended.returncode == 0, (line, ended.stdout, ended.stderr)
            demo = require_match(r"\AUsing the simulated GitHub at (http://127\.0\.0\.1:\d+)\.$", ended.stderr)
            assert ("the first master issue" in ended.stderr) == ("--create" in line)
            for pattern in patterns:
                require_match(pattern, ended.stdout)
        wait_for_output(" leads", output, group)
        said = wait_for_output("4/4 up", output, group)
        assert said.startswith(f"A simulated GitHub runs at {demo} ")
        require_match(r"^Group +wazaa, fluence, kiva, devtools \(Raft, new\)", said)
        assert require_match(r"^GitHub +(\S+) \(simulated", said) != demo
        group.send_signal(SIGINT)
        assert group.wait() == 0, output.read_text()
    assert not Path(require_match(r"ECOS_DATA_DIR=(\S+)", said)).exists()
    assert not [*beside.folder.iterdir()]


def test_demo_opens_on_a_split_that_waits_for_approval(beside: Beside) -> None:
    printed = (beside.folder.parent / "demo.txt").read_text()
    with httpx2.Client(trust_env=False, follow_redirects=True, timeout=None) as client:
        visitor = open_first_address(client, printed)
        proposal = client.get(visitor.address).text
        visitor.press("Runs")

    assert proposal.count('class="proposed editable"') == 3
    assert 'value="yes" selected>One pull request per repository' in proposal
    assert ">Approve</button>" in proposal
    assert visitor.find("//b[. = 'scripted']")
    assert "ecos run" not in visitor.text


def test_opening_of_the_demo_fits_one_screen(beside: Beside) -> None:
    lines = (beside.folder.parent / "demo.txt").read_text().splitlines()

    assert len(lines) < 24
    assert max(len(re.sub(r"^ +\S*ecos ", "    ecos ", line)) for line in lines) <= 80


def test_draft_of_the_demo_theory_has_no_false_pair_and_says_what_a_model_would_add(beside: Beside) -> None:
    opening = (beside.folder.parent / "demo.txt").read_text()

    draft = beside.run(require_match(r"ecos docs --link-theory .*", opening)).stdout

    assert re.findall(r"(?m)^- (.*)", draft) == [
        "“Consensus under 1 s with five agents” is not ticked, but Benchmarks#2 is closed.",
        "“Resolve conflicts in under 2 s on average”",
        "Consensus#9 (“A waking laptop forces a new election”) is still open.",
        "Sessions#11 (“The last note is lost after a power cut”) is closed.",
    ]
    assert int(require_match(r"A language model would also read the prose \((\d+) paragraphs\)", draft)) > 20
    require_match(r"A model also reads the prose.*\n.*ECOS_LLM", opening)


def list_documented_commands(page: str) -> list[str]:
    """The commands in the console blocks of ``page``, each once."""
    blocks = re.findall(r"(?ms)^```console\n(.*?)^```", (ROOT / page).read_text())
    lines = [line for block in blocks for line in block.splitlines()]
    lines = [line for line in lines if line.startswith("$ ")]
    return [*dict.fromkeys(re.sub(r"\s+# .*", "", line[2:]) for line in lines)]


@pytest.mark.long
def test_commands_in_the_readme_and_the_try_page_run_successfully(beside: Beside, tmp_path: Path) -> None:
    """The demo and ``make test`` are running already, so make only says what it would do.

    The README's other commands are about repositories of other projects, which the demo does not have.
    """
    lines = [line for line in list_documented_commands("README.md") if line.startswith("make ")]
    lines += list_documented_commands("docs/try.md")
    for line in (command for command in lines if command.startswith("make ")):
        said = subprocess.check_output([*line.split(), "--dry-run"], cwd=ROOT, text=True)
        assert {"make demo": "bin/ecos demo\n", "make test": "bin/pytest "}[line] in said
    sandbox = f"ecos sandbox --port 0 --story showcase --data {tmp_path}"
    with beside.run_in_background(sandbox, output := tmp_path / "sandbox.txt") as github:
        scanning = {
            "ECOS_GITHUB_API_URL": require_match(r"^API +(\S+)", wait_for_output("curl ", output, github)),
            "GH_TOKEN": (tmp_path / "marie.token").read_text().strip(),
        }
        scanner = replace(beside, folder=tmp_path, environment={**beside.environment, **scanning})
        for line in (command for command in lines if not command.startswith("make ")):
            named = line.replace("OWNER", "gerivdb").replace("REPO#12", "WAZAA#29")
            ended = (scanner if "OWNER" in line else beside).run(named)
            assert ended.returncode == 0, (line, ended.stdout, ended.stderr)
            require_match(r"\w+#\d+|^Usage: ", ended.stdout)
    assert len(lines) >= 10


@pytest.mark.long
def test_orchestrate_demo_still_answers_after_the_suggested_kill_of_its_leader(beside: Beside, tmp_path: Path) -> None:
    with (
        beside.run_in_background(ORCHESTRATE, output := tmp_path / "group.txt") as group,
        httpx2.Client(trust_env=False, follow_redirects=True) as visitor,
    ):
        wait_for_output(" leads", output, group)
        said = wait_for_output("4/4 up", output, group)
        leader = beside.run(require_match(r"ECOS_DATA_DIR=.*", said)).stdout.split()[0]
        os.kill(int(require_match(rf"{leader} is up \(pid (\d+)", said)), SIGKILL)
        wait_for_output(f"{leader} died", output, group)
        page = require_match(r"^GitHub +(\S+)", said) + "/gerivdb/WAZAA/issues/29"
        before = visitor.get(page).text.count("/ecos link")
        comment = {"as": "gerivdb", "body": "/ecos help", "do": "comment"}
        visitor.post(page, data=comment).raise_for_status()
        while visitor.get(page).text.count("/ecos link") == before:
            assert group.poll() is None, output.read_text()
            sleep(0.2)

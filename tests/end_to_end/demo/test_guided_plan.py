"""The plan on which ``ecos demo`` opens, taken from its approval to its merge by links and forms alone."""

import json
import re
import shlex
import signal
import subprocess
from pathlib import Path
from urllib.parse import urljoin

import pytest

from tests.end_to_end.beside import Beside, wait_for_output
from tests.end_to_end.demo.visitor_harness import client as client
from tests.end_to_end.demo.visitor_harness import open_first_address
from tests.end_to_end.demo.visitor_harness import terminal as terminal
from tests.end_to_end.process import get_fork_client_command
from tests.end_to_end.text_browser import TextBrowser

READY_REPLY = "in progress · 6 blocked"
QUESTION = "Should an agent get a warning"


def list_processes_naming(folder: Path) -> list[str]:
    listed = subprocess.check_output(["ps", "-A", "-ww", "-o", "args="], text=True)
    return [line for line in listed.splitlines() if str(folder) in line]


def list_verdicts(terminal: Beside, ecos: str) -> list[str]:
    plan = json.loads(terminal.run(f"{ecos} plan Gateway#10 --json").stdout)
    return [row["verdict"]["result"] for row in plan["review"]["verdicts"]]


@pytest.mark.long
def test_visitor_takes_the_plan_from_its_approval_to_its_merge(client, terminal, tmp_path):
    ecos = shlex.join(get_fork_client_command())
    output = tmp_path / "demo.txt"
    with terminal.run_in_background(f"{ecos} demo --port 0", output) as demo:
        printed = wait_for_output("Ready.", output, demo)
        visitor = open_first_address(client, printed)
        visitor.press("Approve")

        visitor.press("Answer", after=QUESTION, text="No.")
        visitor.wait_for_text("3 of 3 ready for review")
        visitor.press("Review the pull requests")
        visitor.wait_for_text("All open work has a pull request")
        assert "choose_status" in visitor.text
        assert list_verdicts(terminal, ecos) == ["worth-a-look", "nothing-found", "nothing-found"]

        visitor.send_remark("limits.py", 3, "REQUEST_TOKENS = 4_000", "Keep this limit.")
        visitor.wait_for_text("back as they were")
        visitor.wait_for_text("This can be merged. ecos will wait for its checks.…checks fail without its dependency")
        assert list_verdicts(terminal, ecos) == ["nothing-found"] * 3
        checkout = terminal.run(f"{ecos} checkout Gateway#10")
        assert checkout.returncode == 0, checkout.stderr
        assert "8_000" in next(terminal.folder.rglob("limits.py")).read_text()

        visitor.press("Merge")
        visitor.press("Merge")
        visitor.wait_for_text("Merged 3 of 3 pull requests")
        assert "updated its pins" in visitor.text
        visitor.press("Runs")
        visitor.find("(//*[contains(@class, 'is-done')])[3]")
        runs = visitor.find("//@href[starts-with(., $name)]", f"{visitor.address}/")
        item = re.findall(r"/runs/gerivdb/Docs/(\d+)", " ".join(runs))[0]
        assert "Writing quota.md" in terminal.run(f"{ecos} run logs 'Docs#{item}'").stdout

        assert len(runs) == 3

        visitor.open(urljoin(visitor.address, "issues/gerivdb/Site/4"))
        visitor.press("Start an agent")
        visitor.press("Runs")
        visitor.wait_for_text("pull request #5")

        assert list_processes_naming(tmp_path / "tmp")
        demo.send_signal(signal.SIGINT)
        assert demo.wait() == 0

    assert output.read_text().endswith("Ready. Ctrl-C ends it.\n")
    assert list_processes_naming(tmp_path / "tmp") == []
    assert [*(tmp_path / "home").iterdir(), *(tmp_path / "tmp").iterdir()] == []


@pytest.mark.long
def test_comment_draft_and_sentence_for_all_repositories_work_as_the_opening_says(client, terminal, tmp_path):
    ecos = shlex.join(get_fork_client_command())
    output = tmp_path / "demo.txt"
    with terminal.run_in_background(f"{ecos} demo --port 0", output) as demo:
        printed = wait_for_output("Ready.", output, demo)
        split, docs = re.findall(r"(?m)^    \S+ (.+)", printed)
        comment, thread = re.search(r"Comment (/ecos \w+) .*(http\S+)", printed).groups()
        visitor = open_first_address(client, printed)

        commenter = TextBrowser(client)
        commenter.open(thread)
        assert READY_REPLY not in commenter.text
        client.post(commenter.address, data={"as": "gerivdb", "do": "comment", "body": comment})
        commenter.wait_for_text(READY_REPLY)

        terminal.run(f"{ecos} {docs}").check_returncode()
        commenter.wait_for_text("Plan and progress")

        proposal = terminal.run(f"{ecos} {split} --yes")
        draft = re.search(r"approve (\w{8})", proposal.stdout)[1]
        visitor.press("Home")
        visitor.open(visitor.find("//@href[contains(., $name)]", f"/drafts/{draft}")[0])
        visitor.press("Approve")
        visitor.wait_for_text("22 of 22 ready for review")
        visitor.press("Review the pull requests")
        visitor.wait_for_text("All open work has a pull request")
        assert "The same diff in 22 pull requests" in visitor.text

        visitor.press("Merge")
        visitor.press("Merge")
        visitor.wait_for_text("Merged 22 of 22 pull requests")


@pytest.mark.long
def test_demo_without_git_says_so_and_shows_the_rest(client, terminal, tmp_path):
    ecos = shlex.join(get_fork_client_command())
    output = tmp_path / "demo.txt"
    line = f"/usr/bin/env PATH={tmp_path} {ecos} demo --port 0"
    with terminal.run_in_background(line, output) as demo:
        printed = wait_for_output("Ready.", output, demo)
        roll_up, *_, dashboard = re.findall(r"http://\S+", printed)

        assert printed.startswith("No agents work in this demo, because that needs git 2.38")
        assert "19 of 28 done" in client.get(roll_up).text
        assert "daily quota" not in client.get(dashboard).text

"""``ecos up`` with the real Kilo, set up as ``docs/kilo.md`` says, on a laptop with and without bubblewrap."""

import json
import os
import shutil

import pytest

from tests.end_to_end.up.laptop import laptop as laptop
from tests.runner.agents.jobs import skip_without_bubblewrap
from tests.runner.real_agents.gateway import KEY, serve_model
from tests.runner.real_agents.harness import NODE, install_agent, needs_real_agents, write_files
from tests.runner.real_agents.settings import CONFIGURE_BY_AGENT

PRIVATE_WORDS = "what the diary says"

pytestmark = [pytest.mark.anyio, needs_real_agents]


def set_up_kilo(laptop, url):
    """Give the laptop Kilo with a gateway's key, a test that fails if it gets that key, and no word on isolation."""
    settings = CONFIGURE_BY_AGENT["kilo"](url)
    test = ["sh", "-c", 'test -z "$GATEWAY_KEY"']
    profiles = {"kilo": {"variables": ["GATEWAY_KEY"], "environment": settings.quiet, "test": test}}
    files = {name: text.replace("OPENAI_API_KEY", "GATEWAY_KEY") for name, text in settings.files.items()}
    files |= {".config/ecos/profiles.yml": json.dumps(profiles), "diary.txt": PRIVATE_WORDS}
    home = laptop.folder / "home"
    install_agent(home, "kilo")
    write_files(home, files)
    for program in ("sh", "bash", "cat"):
        (laptop.folder / "bin" / program).symlink_to(shutil.which(program))
    laptop.environment["PATH"] += f"{os.pathsep}{home / NODE}/bin"
    laptop.environment |= {"GATEWAY_KEY": KEY, "DO_NOT_TRACK": "1"}
    del laptop.environment["ECOS_BUBBLEWRAP"]


@pytest.mark.long
@pytest.mark.parametrize("has_bubblewrap", [True, False], ids=["with-bubblewrap", "without-bubblewrap"])
async def test_kilo_takes_an_issue_to_its_pull_request_under_the_defaults(laptop, has_bubblewrap):
    if has_bubblewrap:
        skip_without_bubblewrap()
        (laptop.folder / "bin/bwrap").symlink_to(shutil.which("bwrap"))
    laptop.open_labelled("core", "Add a table")

    with serve_model() as gateway:
        set_up_kilo(laptop, gateway.url)
        gateway.commands = (f"cat '{laptop.folder}/home/diary.txt'", "echo legs > table.txt")
        async with laptop.up("--yes", "--no-browser", "--agent", "kilo") as up:
            await up.until(lambda: "opened noor/core#" in up.output or "Needs you" in up.output)

    (pull,) = laptop.list_pulls("core")
    assert "table.txt" in laptop.git.git.files(pull.at.repo, pull.branch.head)
    assert "passed" in pull.body
    assert ("run only inside bubblewrap" in up.output) == has_bubblewrap
    assert (PRIVATE_WORDS in json.dumps(gateway.requests)) != has_bubblewrap

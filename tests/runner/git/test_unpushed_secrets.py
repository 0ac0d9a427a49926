"""What git's objects may hold when another person's commits run in a checkout that can read them."""

import pytest

from bot.basics.errors import Outage
from bot.runner.git.check import PublishRules
from bot.runner.git.local_files import LocalFiles
from bot.text.secrets import SecretScanner
from tests.runner.git.origin import FakeGitOrigin, commit_files, publish_workspace, run_git_command, write_files

pytestmark = [pytest.mark.anyio, pytest.mark.guard]
KEY = "made-up-7c41d09e5b"
SETTINGS = "REGION=north\n"
RULES = PublishRules(SecretScanner({KEY: "API_KEY"}), local_paths=(".env",), local_contents=(SETTINGS.encode(),))
WITHHELD = LocalFiles(withheld=(".env",))


@pytest.fixture
def origin(tmp_path):
    return FakeGitOrigin(tmp_path)


@pytest.mark.parametrize(("files", "found"), [({".env": SETTINGS}, "a local file"), ({"key.py": KEY}, "API_KEY")])
async def test_anothers_commits_wait_after_the_agent_of_a_removed_workspace_has_committed_a_secret(
    origin, files, found
):
    earlier = await origin.open_prepared_workspace(rules=RULES)
    commit_files(earlier.path, files)
    await publish_workspace(earlier, {**dict.fromkeys(files), "b.txt": "two\n"})
    await earlier.remove()
    workspace = await origin.open_prepared_workspace(2, rules=RULES)

    with pytest.raises(Outage, match=f"could read {found}, which an agent has left in git") as refusal:
        await workspace.place_local_files(WITHHELD)
    assert KEY not in str(refusal.value)


async def test_anothers_commits_keep_waiting_in_a_workspace_whose_agent_has_only_staged_a_local_file(origin):
    workspace = await origin.open_prepared_workspace(rules=RULES)
    write_files(workspace.path, {".env": SETTINGS})
    run_git_command(workspace.path, "add", "--force", ".env")
    run_git_command(workspace.path, "reset")

    for _ in range(2):
        with pytest.raises(Outage, match="could read a local file"):
            await workspace.place_local_files(WITHHELD)


async def test_content_that_github_has_too_stops_no_run(origin):
    origin.push("main", {".env.example": SETTINGS, "sample.py": KEY})
    workspace = await origin.open_prepared_workspace(rules=RULES)
    commit_files(workspace.path, {"sample.py": f"{KEY} # edited"})
    await workspace.collect_changes()

    assert await workspace.place_local_files(WITHHELD) is None

"""The agent of a job whose runner was killed is ended when the next runner asks for jobs."""

import asyncio
import os
import subprocess
import sys
from contextlib import closing

import pytest

from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.folder import Folder
from bot.runner.jobs.leftovers import end_abandoned_jobs

if sys.platform == "win32":
    pytest.skip("Windows ends an agent together with its runner", allow_module_level=True)

from bot.system.keeper import MARK_VARIABLE

PROFILE = AgentLaunchProfile("coder", reviewer="critic", reviewer_profile=AgentLaunchProfile("critic"))


@pytest.mark.parametrize(("agent", "subfolder"), [("coder", "trial"), ("critic", "")])
def test_agent_is_ended_only_by_a_runner_of_its_profile_and_once_nobody_does_its_job(tmp_path, agent, subfolder):
    folder = Folder(tmp_path)
    folder.create_subfolders()
    files = folder.get_plan_review_files("coder")
    place = files.scratch / subfolder
    place.mkdir(parents=True)
    (place / "running").touch()
    files.job_mark.write_text(agent, "utf-8")
    job = LaunchSpec(
        profile=PROFILE, repository="", workspace=place, clone=place, folder=place, log=place, environment={}
    )
    command = [sys.executable, "-S", "-c", "import sys; print(flush=True); sys.stdin.read()"]
    variables = os.environ | {MARK_VARIABLE: job.id}
    with subprocess.Popen(command, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        with closing(files.try_lock()):
            asyncio.run(end_abandoned_jobs(folder, [PROFILE], {}))
        asyncio.run(end_abandoned_jobs(folder, [AgentLaunchProfile("other")], {}))
        assert process.poll() is None

        asyncio.run(end_abandoned_jobs(folder, [PROFILE], {}))

        process.wait(30)
    assert not files.scratch.exists()
    assert folder.list_begun_jobs() == []

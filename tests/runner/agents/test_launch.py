"""Which variables, secrets, commands and wrapper a program gets, and when it is stopped. No program starts."""

import os
from copy import replace
from itertools import pairwise
from pathlib import Path

import pytest

from bot.runner.agents.cannot_start import BubblewrapFailed, CannotStart
from bot.runner.agents.fence import bubblewrap
from bot.runner.agents.fence.bubblewrap import iter_arguments
from bot.runner.agents.fence.mounts import Fence
from bot.runner.agents.known_secrets import gather_secrets
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps, SharedPaths
from bot.runner.agents.profiles import _resolve_reviewer, load_profile
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.stop_rule import find_reason_to_stop
from bot.runner.attempt.reviewing.review_run import hand_to_reviewer
from bot.toolchains.project_command import ProjectCommand, place_in_root

PROFILE = AgentLaunchProfile("coder", ("agent",))
SECRET = "madeup4471902356q"
WITH_SECRET = (ProjectCommand(("make",), variables=(("A_KEY", SECRET),)),)


def build_job(environment=None, **profile):
    folders = map(Path, ("/srv/api", "/srv/clone", "/srv/own", "/srv/log"))
    variables = {"ECOS_TOKEN": "of-the-issue-7c41d"}
    return LaunchSpec(replace(PROFILE, **profile), "acme/api", *folders, environment or {}, variables)


@pytest.mark.parametrize("is_agent", [True, False])
def test_program_gets_no_credential_of_the_user_and_only_the_agent_gets_the_token_of_its_issue(is_agent):
    withheld = ("GH_TOKEN", "ECOS_TOKEN", "ECOS_DATA_DIR", "SSH_AUTH_SOCK", "AWS_SECRET_ACCESS_KEY", "GH_CONFIG_DIR")
    passed = {"MODEL_KEY": "for-the-model", "HTTP_PROXY": "http://proxy.test"}
    others = {"HTTPS_PROXY": f"http://me:{SECRET}@proxy.test", "PATH": os.pathsep.join((".", "", "bin"))}
    job = build_job(dict.fromkeys(withheld, SECRET) | passed | others, variables=("MODEL_KEY",))

    variables = job.build_environment(agent=is_agent)

    assert SECRET not in str(variables)
    assert passed.items() <= variables.items()
    assert ("ECOS_TOKEN" in variables) is is_agent
    assert Path(variables["GH_CONFIG_DIR"]) == job.agent_files_folder
    assert "'credential.helper='" in variables["GIT_CONFIG_PARAMETERS"]
    assert variables["GIT_SSH_COMMAND"] == "false"
    assert all(Path(folder).is_absolute() for folder in variables["PATH"].split(os.pathsep))


@pytest.mark.parametrize(
    ("name", "value"),
    [("GITHUB_TOKEN", "x"), ("REGISTRY", f"github_pat_{'a' * 30}"), ("REGISTRY", f"https://me:{SECRET}@example.org")],
)
def test_credential_for_github_is_refused_under_any_name(name, value):
    with pytest.raises(CannotStart, match=f"{name} holds a credential"):
        build_job({name: value, "GH_TOKEN": SECRET}, variables=(name,)).build_environment(agent=True)


@pytest.mark.parametrize(
    ("profile", "environment"),
    [
        ({}, {"ECOS_WEBHOOK_SECRET": SECRET}),
        ({"variables": ("DB_PASS",)}, {"DB_PASS": SECRET}),
        ({"environment": {"A_AUTH": SECRET}}, {}),
        ({"command": ("agent", "--api-key", SECRET)}, {}),
        ({"arguments": ("--yes", f"--token={SECRET}")}, {}),
        ({"wrapper": ("box", "--password", SECRET)}, {}),
        ({"setup": WITH_SECRET}, {}),
        ({"repositories": {"acme/web": RepositorySteps(test=WITH_SECRET)}}, {}),
        ({"reviewer_profile": replace(PROFILE, environment={"A_AUTH": SECRET})}, {}),
    ],
)
def test_secret_is_known_wherever_the_profile_or_the_environment_has_it(profile, environment):
    assert SECRET in gather_secrets(replace(PROFILE, **profile), environment, ()).values


def test_tokens_of_the_runner_and_of_the_issue_are_masked_in_a_command_for_people():
    job = replace(build_job(), tokens=(SECRET,))
    assert job.format_for_people(ProjectCommand(("make", SECRET, *job.variables.values()))).count("***") == 2


@pytest.mark.parametrize(
    ("profile", "wrapper"), [({"wrapper": ("box",)}, "box"), ({"bubblewrap": SharedPaths()}, "bwrap")]
)
def test_agent_tests_and_reviewer_all_start_in_the_authors_wrapper(profile, wrapper):
    job = build_job(reviewer="judge", **profile)
    reviewer = _resolve_reviewer(job.profile, {"judge": AgentLaunchProfile("judge", ("reviewer",))})

    commands = (
        job.build_agent_command(),
        job.wrap_command(("make",)),
        replace(job, profile=reviewer).build_agent_command(),
    )

    assert [(words[0], words[-1]) for words in commands] == [(wrapper, name) for name in ("agent", "make", "reviewer")]


def test_bubblewrap_lets_a_program_write_only_to_its_own_folders_and_not_to_the_clone():
    job = build_job(bubblewrap=SharedPaths(read=("/read",), write=("/write",)))

    request = job.build_fence_request(agent=False)

    assert {*map(Path, request.write)} == {Path("/write"), job.workspace, job.agent_files_folder}
    assert {*map(Path, request.read)} == {Path("/read"), job.clone}
    assert {"--unshare-all", "--die-with-parent", "--cap-drop"} <= {*iter_arguments(Fence({}, {}), "/", "/")}


def test_only_the_agent_gets_its_own_paths_and_the_operators_variables_move_them():
    paths = SharedPaths(read=("~/.config/a/*", "~/.codex/b", "$A_CONFIG", "$UNSET"), write=("~/.a/auth",))
    variables = {"HOME": "/users/ada", "XDG_CONFIG_HOME": "/xdg", "A_CONFIG": "/a.json"}
    job = build_job(variables, bubblewrap=SharedPaths(), agent_paths=paths)
    job = replace(job, profile=replace(job.profile, environment={"CODEX_HOME": "/c"}))

    of_agent, of_tests = (job.build_fence_request(agent=is_agent) for is_agent in (True, False))

    assert (of_agent.agent_read, of_agent.agent_write) == (("/xdg/a/*", "/c/b", "/a.json"), ("/users/ada/.a/auth",))
    assert (of_tests.agent_read, of_tests.agent_write) == ((), ())


def test_variables_that_a_repository_states_mount_nothing():
    job = build_job({"HOME": "/users/ada"}, bubblewrap=SharedPaths())
    command = ProjectCommand(("make",), variables=(("PATH", "/users/ada/notes"), ("HOME", "/"), ("RUSTUP_HOME", "/x")))

    assert job.prepare_for(command).build_fence_request(agent=False) == job.build_fence_request(agent=False)


def test_profile_with_another_home_folder_still_keeps_the_real_one_hidden():
    job = build_job({"HOME": "/users/ada"}, bubblewrap=SharedPaths())
    job = replace(job, profile=replace(job.profile, environment={"HOME": "{files}"}))

    assert job.build_fence_request(agent=True).home == "/users/ada"


def test_nothing_starts_if_bubblewrap_is_gone(monkeypatch):
    monkeypatch.setattr(bubblewrap, "PROGRAM", "bwrap-that-is-gone")
    job = build_job(bubblewrap=SharedPaths())

    with pytest.raises(BubblewrapFailed, match=r"runs nothing without bubblewrap.*Install"):
        job.resolve_agent_command()


def steps(program):
    return RepositorySteps(place_in_root((f"set-up-{program}",)), place_in_root((program,)))


@pytest.mark.parametrize(
    ("profile", "program"),
    [
        ({}, None),
        ({"accepted": {"acme/web": steps("accepted")}}, None),
        ({"accepted": {"acme/api": steps("accepted")}}, "accepted"),
        ({"accepted": {"acme/api": steps("accepted")}, "repositories": {"acme/*": RepositorySteps(test=())}}, None),
        ({"repositories": {"acme/api": steps("exact"), "acme/*": steps("pattern")}}, "exact"),
        ({"repositories": {"*/*": steps("first"), "acme/*": steps("second"), "other/*": steps("third")}}, "second"),
    ],
)
def test_repository_gets_only_the_commands_that_were_written_or_accepted_for_it(profile, program):
    profile = replace(PROFILE, **profile)
    found = RepositorySteps(profile.setup_commands_for("Acme/API"), profile.test_commands_for("Acme/API"))
    assert found == (steps(program) if program else RepositorySteps((), ()))


@pytest.mark.parametrize("key", ["setup", "test"])
def test_digest_of_the_commands_changes_with_each_of_them(key):
    commands = ((), WITH_SECRET, place_in_root(("make",)))
    assert len({replace(PROFILE, **{key: row}).digest_commands_for("acme/api") for row in commands}) == 3


@pytest.mark.parametrize(
    ("progress", "max_silence_seconds", "reported_end", "kind"),
    [
        ({"seconds": 9_999, "dollars": 99}, None, None, None),
        ({"seconds": 59, "most_seconds": 60}, None, None, None),
        ({"seconds": 60, "most_seconds": 60}, None, None, "limit"),
        ({"seconds": 1, "most_seconds": 0}, None, None, "limit"),
        ({"dollars": None, "most_dollars": 2}, None, None, None),
        ({"dollars": 1.99, "most_dollars": 2}, None, None, None),
        ({"dollars": 2, "most_dollars": 2}, None, None, "limit"),
        ({"dollars": 2, "most_dollars": 2}, None, "exited", None),
        ({"seconds": 699, "alive": 100}, 600, None, None),
        ({"seconds": 700, "alive": 100}, 600, None, "silent"),
        ({"seconds": 29}, 600, "quota", None),
        ({"seconds": 30}, 600, "quota", "quota"),
    ],
)
def test_program_is_stopped_at_its_time_its_money_or_its_silence(progress, max_silence_seconds, reported_end, kind):
    reason = find_reason_to_stop(ProgramProgress(**progress), max_silence_seconds, reported_end)
    assert (reason and reason[0]) == kind


def test_reviewer_with_a_wrapper_of_its_own_keeps_it():
    author = replace(PROFILE, reviewer="judge", wrapper=("box",))
    assert _resolve_reviewer(author, {"judge": replace(PROFILE, wrapper=("own",))}).wrapper == ("own",)


@pytest.mark.parametrize("name", ["claude", "copilot"])
@pytest.mark.parametrize("sibling_count", [0, 1, 3])
def test_author_and_reviewer_may_use_their_own_files_and_each_sibling(tmp_path, name, sibling_count):
    profile = load_profile(name, None, {"HOME": str(tmp_path)})
    siblings = tuple(Path(f"/srv/lib {number}") for number in range(sibling_count))
    author = replace(build_job(), profile=profile, siblings=siblings)

    for job in (author, hand_to_reviewer(author, profile)):
        words = (*job.build_agent_command(), "")
        folders = [Path(folder) for option, folder in pairwise(words) if option == "--add-dir"]
        assert folders == [job.agent_files_folder, *siblings]


@pytest.mark.parametrize(("program", "is_named"), [("kilo", True), ("kilo.cmd", True), ("make", False)])
def test_missing_kilo_names_the_command_that_installs_it(tmp_path, program, is_named):
    with pytest.raises(CannotStart) as refusal:
        build_job({"PATH": str(tmp_path)}, command=(program,)).resolve_program((program,))
    assert ("npm install --global @kilocode/cli" in str(refusal.value)) == is_named

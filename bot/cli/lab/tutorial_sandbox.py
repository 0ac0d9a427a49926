"""``ecos sandbox --up``: runs ``ecos up`` against a simulated GitHub, in an installation that is deleted at the end."""

import re
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager
from copy import replace
from functools import partial
from pathlib import Path
from secrets import token_hex
from tempfile import TemporaryDirectory

from anyio.from_thread import start_blocking_portal

from bot.basics.errors import Misconfigured
from bot.basics.persistent_map import Map
from bot.basics.vocabulary import RepoName, Visibility
from bot.cli.client.running_demo import Demo, announce_demo, build_demo_environment
from bot.cli.init.options import Options
from bot.cli.lab.sandbox_folder import APP_ID
from bot.cli.lab.stories import SHOWCASE_STORY, resolve_story_path
from bot.cli.output.formatting import print_safe_text
from bot.cli.terminal import Terminal
from bot.cli.up.agent import find_installed_agents
from bot.cli.up.preparation import prepare_start
from bot.cli.up.together import run_bot_and_runner
from bot.config.installation import IN_AGENT_RUN_VARIABLE, add_installation_to_environment
from bot.config.settings_file import merge_settings_file
from bot.config.variables import (
    BUBBLEWRAP_VARIABLE,
    DEMO_CONFIG_VARIABLE,
    KEEP_AWAKE_VARIABLE,
    NO_AGENT,
    PLANNER_VARIABLE,
    REVIEWER_VARIABLE,
)
from bot.crews.settings import EXTRACTIVE
from bot.lab.demo.run import open_sandbox
from bot.lab.examples.example import Example, build_profile, commit_first_code, install_profile, load_example
from bot.lab.git_hosting.git_server import serve_git
from bot.lab.git_hosting.imported_pins import redirect_pins
from bot.lab.git_hosting.local_clones import import_clone
from bot.lab.runs.lab import PROFILE
from bot.lab.sandbox import shell
from bot.lab.sandbox.stories.ecosystem import Ecosystem, SeedOwner, SeedRepository
from bot.lab.sandbox.stories.seed import Identity, new_key, public_half, seed
from bot.lab.sandbox.stories.story import Story
from bot.lab.sandbox.world import World
from bot.record.previews import COPY_PROFILE
from bot.runner.agents.fence.choices import read_choices
from bot.runner.agents.launch import KILO_ADVICE
from bot.runner.agents.profiles import load_profiles
from bot.system.clock import wall_clock
from bot.system.event_loop import new_event_loop
from bot.system.private_files import make_private_folder
from bot.system.terminal import WINDOWS, has_terminal

OWNER = "noor"
_KEPT_VARIABLES = (PLANNER_VARIABLE, REVIEWER_VARIABLE, KEEP_AWAKE_VARIABLE, IN_AGENT_RUN_VARIABLE)
"""The user's variables of ecos that count here. The others belong to their real installation."""
_MODEL_PREFIXES = ("ECOS_LLM", "ECOS_CREW_")
"""How the variables of a model begin. They count too, as in the demo."""
_COST_WARNING = (
    "Your agent splits, works and reviews here, and any model that it uses costs real money. The limits and saved "
    "choices of your real installation do not apply, except for bubblewrap."
)
_NO_AGENT_NOTE = (
    "No agent works here, but scripts and `ecos split --copy REPOSITORY:PATH` do. For an agent, start again with "
    "--agent NAME. For one without a model, see docs/try.md#write-an-agent-script"
)


def run_tutorial_sandbox(terminal: Terminal, clones: Sequence[Path], agent: str | None, port: int) -> None:
    """Serve ``clones``, or else the tutorial's repositories, and run ``ecos up`` for them until Ctrl-C."""
    clones_by_name = _name_clones(clones)
    example = load_example("harvest")
    token = f"ghp_{token_hex(18)}"
    world = _build_world(list(clones_by_name or example["files"]), token)
    with ExitStack() as stack:
        temporary = TemporaryDirectory(prefix="ecos-practice-", ignore_cleanup_errors=WINDOWS)
        folder = Path(stack.enter_context(temporary)).resolve()
        # GitHub gets a thread, since `ecos up` needs the main one for its questions and for Ctrl-C.
        portal = stack.enter_context(start_blocking_portal(backend_options={"loop_factory": new_event_loop}))
        server = _serve_code(world, folder / "github", port, clones_by_name, example)
        github, pin_notes = stack.enter_context(portal.wrap_async_context_manager(server))
        names = ", ".join(f"{OWNER}/{name}" for name in clones_by_name or example["files"])
        print_safe_text(f"GitHub is simulated at {github.url}, with {names}. Ctrl-C deletes all of it.")
        print_safe_text(f"If git asks you to sign in there, use the name {OWNER} and the password {token}")
        for note in pin_notes:
            print_safe_text(note)
        # With ECOS_LLM set, `ecos up` leaves out its question about a model.
        variables = {"ECOS_GITHUB_API_URL": github.api_url, "GH_TOKEN": token, "ECOS_LLM": EXTRACTIVE}
        variables[DEMO_CONFIG_VARIABLE] = str(folder / "config")
        variables |= _bypass_proxy(terminal.environment)
        if agent == PROFILE or not (agent or clones):
            agent = PROFILE
            variables |= install_profile(build_profile(example, OWNER, folder), folder)
            variables |= {PLANNER_VARIABLE: PROFILE, REVIEWER_VARIABLE: PROFILE}
        elif agent and _is_script(agent, terminal):
            options = "--copy REPOSITORY:PATH" if agent == COPY_PROFILE else f"SENTENCE --script {agent}"
            print_safe_text(f"{agent} is a script, so no agent works here. Use `ecos split {options}`.")
            agent = NO_AGENT
        elif agent == NO_AGENT:
            print_safe_text(_NO_AGENT_NOTE)
        elif agent or find_installed_agents(terminal.environment):
            print_safe_text(_COST_WARNING)
        else:
            print_safe_text(f"{_NO_AGENT_NOTE}\n{KILO_ADVICE}.")
            agent = NO_AGENT
        if agent != PROFILE:
            variables[BUBBLEWRAP_VARIABLE] = _read_real_bubblewrap_choice(agent, terminal.environment)
        demo = Demo(str(folder / "data"), github.url, str(resolve_story_path(SHOWCASE_STORY)), variables)
        _run_ecos(terminal, demo, agent, "" if clones or agent == NO_AGENT else example["sentence"])


def _read_real_bubblewrap_choice(agent: str | None, environment: Mapping[str, str]) -> str:
    """Return what the user's real installation has chosen, since their agent is as real here.

    Without a choice, the text is empty, so that the start decides for this practice alone.
    """
    choices = read_choices(merge_settings_file(add_installation_to_environment(environment)))
    if choices.answer is not None:
        return "yes" if choices.answer else "no"
    return "yes" if agent and agent.strip().casefold() in choices.isolated else ""


def _is_script(name: str, terminal: Terminal) -> bool:
    profile = load_profiles(None, terminal.environment).get(name.casefold())
    return profile is not None and profile.script


def _run_ecos(terminal: Terminal, demo: Demo, agent: str | None, sentence: str) -> None:
    """Take the steps of ``ecos up``, and let other terminals find the bot as they find a demo."""
    original = terminal.environment
    kept = {name: text for name, text in original.items() if not name.startswith("ECOS_") or name in _KEPT_VARIABLES}
    environment = build_demo_environment(kept, demo)
    if (model := original.get("ECOS_LLM", "").strip()) not in ("", EXTRACTIVE):
        environment |= {name: text for name, text in original.items() if name.startswith(_MODEL_PREFIXES)}
        print_safe_text(f"The model is {model}, from ECOS_LLM. Its budgets start at zero here.")
    # The set-up records its installation in the state folder, where the user's real one must stay.
    terminal.environment = {**environment, "XDG_STATE_HOME": str(Path(demo.folder).with_name("state"))}
    options = Options(owner=(OWNER,), adopt=True, yes=not has_terminal(), command="up")
    # Other terminals do not read the settings of a demo, and `ecos merge` needs the policy to turn merging on.
    variables = {**demo.variables, "ECOS_ECOSYSTEM": str(Path(demo.folder, "ecosystem.yml"))}
    make_private_folder(Path(demo.folder))  # Other terminals ignore a demo without its folder.
    with announce_demo(original, Demo(demo.folder, demo.url, demo.story, variables)) as mark_ready:
        choices = prepare_start(terminal, options, agent, None, is_tutorial=agent == PROFILE)
        if choices.agent is None and agent != NO_AGENT:
            print_safe_text(_NO_AGENT_NOTE)
        # The practice shows every step, also if there is no terminal on which `ecos up` would offer these.
        helper = choices.agent or NO_AGENT
        terminal.environment = {PLANNER_VARIABLE: helper, REVIEWER_VARIABLE: helper, **environment}
        if sentence:
            print_safe_text(f"\nType this into the dashboard's box: {sentence}")
        # Commands in other terminals start agents and tests too.
        mark_ready({BUBBLEWRAP_VARIABLE: terminal.load_settings().get(BUBBLEWRAP_VARIABLE, "")})
        run_bot_and_runner(terminal, choices, in_browser=has_terminal())


def _name_clones(clones: Sequence[Path]) -> dict[str, Path]:
    """Return each clone by the name of its repository, which is that of its folder. Raises Misconfigured."""
    clones_by_name: dict[str, Path] = {}
    for clone in clones:
        name = re.sub(r"[^\w.-]+", "-", clone.resolve().name.removesuffix(".git"), flags=re.ASCII)
        if not name or name.lower() in map(str.lower, clones_by_name):
            raise Misconfigured(f"{clone} gives its repository no name of its own: name folders with different names")
        clones_by_name[name] = clone
    return clones_by_name


def _bypass_proxy(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the variables with which git reaches the simulated GitHub on a machine that has a proxy."""
    hosts = environment.get("no_proxy") or environment.get("NO_PROXY") or "localhost"
    return dict.fromkeys(("NO_PROXY", "no_proxy"), hosts if hosts == "*" else f"{hosts},127.0.0.1")


def _build_world(names: Sequence[str], token: str) -> World:
    """Build a GitHub with one person, who has ``token`` and private repositories with these names."""
    owner = SeedOwner(OWNER, organization=False, enterprise=None, installed=False)
    repositories = tuple(
        SeedRepository(RepoName(OWNER, name), Visibility.PRIVATE, roles={}, items=(), installed=False) for name in names
    )
    story = Story(OWNER, wall_clock(), Ecosystem("ecos", (owner,), (), repositories), (), (), None)
    store = seed(story, Identity(APP_ID, public_half(new_key()), token_hex(20)))
    # No workflow of a clone runs here, so no merge may wait for one.
    without_actions = frozenset((repo, "") for repo in store.repositories)
    return World(replace(store, user_tokens=Map({token: store.logins[OWNER]}), disabled_workflows=without_actions))


@asynccontextmanager
async def _serve_code(
    world: World, folder: Path, port: int, clones_by_name: Mapping[str, Path], example: Example
) -> AsyncIterator[tuple[shell.Sandbox, list[str]]]:
    """Serve ``world`` with the code of the clones, or without any with that of ``example``. Raises Misconfigured.

    Yield the server, and what the user should know about the pins between the clones.
    """
    async with AsyncExitStack() as stack:
        github = await open_sandbox(stack, partial(shell.running, world, None, None, wall_clock), port)
        git = serve_git(github, folder)
        if clones_by_name:
            for repo in world.store.repositories.values():
                print_safe_text(f"Copying {clones_by_name[repo.name]} …")
                import_clone(git, repo, clones_by_name[repo.name])
            yield github, await redirect_pins(git, OWNER, clones_by_name)
        else:
            commit_first_code(example, world, OWNER)
            yield github, []

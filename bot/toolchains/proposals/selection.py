"""Selects the commands to propose: each harmless check once, and the set-up that these need."""

import posixpath
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from copy import replace
from dataclasses import dataclass
from itertools import filterfalse

from bot.toolchains.checks import Check, CheckKind, classify_name
from bot.toolchains.earlier_suite.trace import trace_commands
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.proposals.harm import asks_only_to_check, is_harmful
from bot.toolchains.proposals.programs import FOLDER_OPTIONS, PYTHONS, get_program
from bot.toolchains.proposals.projects import PYTHON_RUNNERS, Project, find_projects, list_task_checks
from bot.toolchains.proposals.rewriting_settings import is_set_to_rewrite
from bot.toolchains.proposals.tool_runs import ToolRun, list_tool_runs
from bot.toolchains.proposals.unrun_tests import list_unrun_tests
from bot.toolchains.proposals.venv_readers import exclude_venv
from bot.toolchains.python.tox import TOX_FILES
from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import CommitFiles
from bot.toolchains.suites.task_files import list_hook_versions
from bot.toolchains.toolchain import ProjectFiles

_MANAGERS = {"npm", "pnpm", "yarn", "bun", "uv", "poetry", "pipenv", "pdm", "hatch", "go", "cargo", "just", "task"}
"""The programs that no set-up installs, so that a script which calls one needs it on the PATH."""
_ISOLATING_PROGRAMS = ("uvx", "pipx", "tox", "nox")
"""The programs that install what they run apart from the project's packages."""
_PYTHON_MANAGERS = ("uv", "poetry", "pdm", "hatch")


@dataclass(frozen=True, slots=True)
class CommandList:
    """The set-up and test commands of a repository."""

    setup: tuple[ProjectCommand, ...] = ()
    test: tuple[ProjectCommand, ...] = ()


@dataclass(frozen=True, slots=True)
class Selection:
    """What ecos proposes for a repository."""

    commands: CommandList
    unread_paths: frozenset[str]
    """The files that a command would use, and whose texts were not given. A check with such a file is left out."""
    missing_programs: tuple[str, ...]
    """The programs that are not installed, and with which there would be further commands."""
    unrun_tests: tuple[str, ...]
    """The files of tests on the default branch that no proposed or accepted command runs."""
    hook_versions: tuple[tuple[str, str], ...]
    """The id and the version of each hook of pre-commit that a proposed command installs."""
    has_only_documents: bool = False
    """Whether the default branch has nothing to test."""


@dataclass(frozen=True, slots=True)
class _Candidate:
    check: Check
    command: ProjectCommand
    calls: Sequence[Call]
    runs: frozenset[ToolRun]
    hook_versions: Sequence[tuple[str, str]]
    project: Project | None = None
    """The project whose row has proposed it. A task has none."""
    is_last_choice: bool = False
    packages: frozenset[str] = frozenset()
    """The Python packages that it takes from the project, besides the tools in ``runs``."""
    setup: tuple[ProjectCommand, ...] = ()
    """The commands that install its tools, after the project's set-up."""


class _Branches:
    """The branches on which the commands would run. It follows commands into their scripts."""

    def __init__(self, branches: Sequence[ProjectFiles]) -> None:
        self._files = [
            CommitFiles(
                frozenset(files.paths),
                {path: text.encode("utf-8", "surrogateescape") for path, text in files.texts.items()},
            )
            for files in branches
        ]
        self.unread_paths: set[str] = set()

    def list_calls(self, command: ProjectCommand, branch: int) -> list[Call]:
        files = self._files[branch]
        steps = trace_commands((command,), files, with_guesses=False)
        self.unread_paths |= files.requested - files.contents.keys()
        return [step for step in steps if isinstance(step, Call) and step.words]

    def list_unrun_tests(self, commands: Iterable[ProjectCommand]) -> tuple[str, ...]:
        kinds = (None, CheckKind.TESTS, CheckKind.SEVERAL)
        calls = [self.list_calls(command, 0) for command in commands if classify_name(command.words[-1]) in kinds]
        # What pytest's tests import does not matter here, so their texts are not asked for.
        return list_unrun_tests(replace(self._files[0], requested=set()), calls)

    def list_hook_versions(self, calls: Iterable[Call], branch: int) -> list[tuple[str, str]]:
        of_pre_commit = (call for call in calls if get_program(call) == "pre-commit")
        return [version for call in of_pre_commit for version in list_hook_versions(call, self._files[branch])]

    def exclude_venv(
        self, command: ProjectCommand, calls: Sequence[Call], projects: Sequence[Project], branch: int
    ) -> ProjectCommand | None:
        """Return ``command`` so that it lints no package that is installed for a project's tests, if that can be."""
        folders = {project.folder for project in projects if project.proposal.task_prefix and project.proposal.checks}
        files = self._files[branch]
        narrowed = exclude_venv(command, calls, folders, files)
        self.unread_paths |= files.requested - files.contents.keys()
        return narrowed

    def is_harmless(self, command: ProjectCommand) -> bool:
        """Return whether all that ``command`` can lead to is known and harmless, on each branch."""
        for files in self._files:
            files.requested.clear()
            steps = trace_commands((command,), files)
            calls = (step for step in steps if isinstance(step, Call) and step.words)
            if any(map(is_harmful, steps)) or any(is_set_to_rewrite(call, files) for call in calls):
                return False
            if unread := files.requested - files.contents.keys():
                self.unread_paths |= unread
                return False
        return True


def select_commands(
    branches: Sequence[ProjectFiles], has_program: Callable[[str], bool], accepted: CommandList
) -> Selection:
    """Return the commands that a repository should get besides those that are ``accepted``.

    ``branches`` has the files of the default branch, and then those of each branch of a plan.
    """
    tracer = _Branches(branches)
    projects: list[Project] = []
    chosen: list[_Candidate] = []
    missing: set[str] = set()
    for branch, files in enumerate(branches):
        found = find_projects(files, has_program)
        # The set-up must also work on the default branch, so that branch's own wins.
        projects += [project for project in found if not any(_is_same(project, other) for other in projects)]
        accepted_runs = {run for test in accepted.test for run in list_tool_runs(tracer.list_calls(test, branch))}
        known = {
            (command.words, command.folder) for command in (*accepted.test, *(earlier.command for earlier in chosen))
        }
        candidates = []
        for candidate in _list_candidates(files, found, has_program, tracer, branch):
            started = _find_runner(candidate, files, found, has_program)
            if started is None:
                if not candidate.runs <= accepted_runs:
                    missing.add(candidate.command.words[0])
            elif (usable := _add_python_environment(started, found)) and (
                usable.command.words,
                usable.command.folder,
            ) not in known:
                candidates.append(usable)
        single = [candidate for candidate in candidates if not _only_gathers_suites(candidate, candidates)]
        chosen = _choose(sorted(single, key=_rank), chosen, accepted_runs)
    tests = [candidate.command for candidate in sorted(chosen, key=lambda candidate: candidate.check.kind.value)]
    installed = [call for command in accepted.setup for call in tracer.list_calls(command, 0)]
    needed = [project for project in projects if _is_needed(project, chosen)]
    wanted = [command for project in needed for command in _list_setup(project, installed, tracer)]
    wanted += dict.fromkeys(command for candidate in chosen for command in candidate.setup)
    known = {(command.words, command.folder) for command in accepted.setup}
    setup = [command for command in wanted if (command.words, command.folder) not in known]
    missing.update(_list_missing_programs(branches[0], projects, has_program))
    unrun_tests = tracer.list_unrun_tests((*accepted.test, *tests))
    return Selection(
        commands=CommandList(tuple(setup), tuple(tests)),
        unread_paths=frozenset(tracer.unread_paths),
        missing_programs=tuple(sorted(missing)),
        unrun_tests=unrun_tests,
        hook_versions=tuple(dict.fromkeys(version for candidate in chosen for version in candidate.hook_versions)),
    )


def _list_missing_programs(
    files: ProjectFiles, projects: Sequence[Project], has_program: Callable[[str], bool]
) -> tuple[str, ...]:
    programs = {
        check.words[0]
        for project in find_projects(files, lambda _: True)
        if not any(_is_same(project, other) for other in projects)
        for check in project.proposal.checks
    }
    return tuple(sorted(filterfalse(has_program, programs)))


def _list_candidates(
    files: ProjectFiles, projects: Sequence[Project], has_program: Callable[[str], bool], tracer: _Branches, branch: int
) -> Iterator[_Candidate]:
    """Yield the checks of ``projects`` and the tasks that are harmless, and whose package managers are installed."""
    own = [(check, project.place_check(check), project) for project in projects for check in project.proposal.checks]
    tasks = [(check, command, None) for check, command in list_task_checks(files, has_program)]
    for check, command, project in (*own, *tasks):
        calls = tracer.list_calls(command, branch)
        if check.kind is CheckKind.FORMAT and not asks_only_to_check(calls):
            continue
        runs = list_tool_runs(calls)
        # tox and nox would run the tests without the unmerged libraries, and hide their names.
        if any(run.is_test for run in runs) and any(get_program(call) in ("tox", "nox") for call in calls):
            continue
        if not (runs and all(_can_start(call, has_program) for call in calls) and tracer.is_harmless(command)):
            continue
        if narrowed := tracer.exclude_venv(command, calls, projects, branch):
            yield _Candidate(check, narrowed, calls, runs, tracer.list_hook_versions(calls, branch), project)


def _can_start(call: Call, has_program: Callable[[str], bool]) -> bool:
    if any(word.removeprefix("./").startswith(("venv/", "env/")) for word in call.words[:2]):
        return False
    return get_program(call) not in _MANAGERS or has_program(get_program(call))


def _find_runner(
    task: _Candidate, files: ProjectFiles, projects: Sequence[Project], has_program: Callable[[str], bool]
) -> _Candidate | None:
    """Return ``task`` so that it finds tox, nox or pre-commit if it starts with one, or ``None`` if it cannot."""
    program = task.command.words[0]
    if program not in PYTHON_RUNNERS:
        return task
    in_folder = (project for project in projects if project.folder == task.command.folder)
    source = next((project.proposal.tools[program] for project in in_folder if program in project.proposal.tools), None)
    from_project = replace(task, packages=frozenset({program}))
    # The project's own has its version and plugins. Yet a further installation could break the set-up of the tests.
    if source and not source.setup:
        return from_project
    settings = (files.texts.get(posixpath.join(task.command.folder, name), "") for name in TOX_FILES)
    plugins = ("--with", "tox-uv") if program == "tox" and any("uv-venv-" in text for text in settings) else ()
    if has_program("uvx") and (plugins or not has_program(program)):
        return replace(task, command=replace(task.command, words=("uvx", *plugins, *task.command.words)))
    if has_program(program):
        return task
    return from_project if source else None


def _add_python_environment(task: _Candidate, projects: Sequence[Project]) -> _Candidate | None:
    """Return a task or script so that it finds the Python packages that it needs, or ``None`` if it cannot."""
    if task.check.is_default:
        return task
    programs = set(map(get_program, task.calls))
    folders = {task.command.folder} if task.packages else set()
    packages = {*task.packages}
    if programs.isdisjoint(_ISOLATING_PROGRAMS):
        folders |= {run.folder for run in task.runs if run.python_package}
        folders |= {call.folder for call in task.calls if get_program(call) in PYTHONS}
        if programs.isdisjoint(_PYTHON_MANAGERS):
            packages |= {run.python_package for run in task.runs} - {""}
    if not folders:
        return task
    for project in projects:
        if project.proposal.task_prefix and folders == {project.folder} == {task.command.folder}:
            return _run_in_project(task, project, packages - {"pytest"})
    return None if packages else replace(task, is_last_choice=True)


def _run_in_project(task: _Candidate, project: Project, packages: Collection[str]) -> _Candidate | None:
    """Return ``task`` in the environment of ``project``, or ``None`` if its manifests lack one of ``packages``."""
    tools = project.proposal.tools
    if any(name not in tools for name in packages):
        return None
    sources = [*dict.fromkeys(tools[name] for name in sorted(packages))]
    options = (word for source in sources for word in source.options)
    command = project.place_command((*project.proposal.task_prefix, *options, *task.command.words))
    setup = tuple(project.place_command(words) for source in sources for words in source.setup)
    return replace(task, command=command, project=project, setup=setup)


def _only_gathers_suites(candidate: _Candidate, candidates: Sequence[_Candidate]) -> bool:
    """Return whether ``candidate`` runs several suites, and nothing that other candidates do not run one by one.

    Those are better: a failing suite does not hide the next, and ecos can read the names of its tests.
    """
    parts = [other for other in candidates if other.runs < candidate.runs and not other.check.is_default]
    suites = {part.runs for part in parts if part.check.kind is CheckKind.TESTS}
    return len(suites) > 1 and candidate.runs == {run for part in parts for run in part.runs}


def _rank(candidate: _Candidate) -> tuple[int, int]:
    """Return the key that puts first, of two candidates that do the same, the one that should be proposed."""
    check = candidate.check
    if candidate.is_last_choice:
        group = 4
    elif check.is_default:
        # A task seldom finds the test program as surely.
        group = 1
    elif check.kind is CheckKind.SEVERAL:
        group = 3
    else:
        group = 0 if candidate.project and check in candidate.project.proposal.checks else 2
    # Where a build and the tests are one script, it is known by the name of the tests.
    return group, 0 if check.kind is CheckKind.TESTS else check.kind.value


def _choose(
    candidates: Sequence[_Candidate], earlier: Sequence[_Candidate], accepted_runs: Collection[ToolRun]
) -> list[_Candidate]:
    """Return ``earlier``, and each candidate that runs something new."""
    chosen = [*earlier]
    suites = [candidate for candidate in (*earlier, *candidates) if candidate.check.kind is CheckKind.TESTS]
    test_runs = {run for suite in suites for run in suite.runs if not run.is_linter}
    for candidate in candidates:
        new_runs = [run for run in candidate.runs if not _is_covered(run, candidate, chosen, accepted_runs)]
        repeats_tests = any(run in test_runs or run.is_test for run in candidate.runs.difference(new_runs))
        if repeats_tests and (candidate.check.kind is CheckKind.SEVERAL or all(run.is_linter for run in new_runs)):
            continue
        if new_runs:
            chosen = [*(other for other in chosen if not _replaces(candidate, other)), candidate]
    return chosen


def _is_covered(
    run: ToolRun, candidate: _Candidate, chosen: Sequence[_Candidate], accepted_runs: Collection[ToolRun]
) -> bool:
    """Return whether an accepted or chosen command does ``run`` of ``candidate`` already."""
    runs = [*accepted_runs, *(other for earlier in chosen for other in earlier.runs)]
    is_alike = ToolRun.has_same_tool if candidate.check.is_default else ToolRun.includes
    defaults = [other for earlier in chosen if earlier.check.is_default for other in earlier.runs]
    return any(is_alike(other, run) for other in runs) or any(map(run.has_same_tool, defaults))


def _replaces(candidate: _Candidate, other: _Candidate) -> bool:
    """Return whether both run tests, and ``candidate`` runs all those of ``other``."""
    is_alike = ToolRun.has_same_tool if other.check.is_default else ToolRun.includes
    return candidate.check.kind is other.check.kind is CheckKind.TESTS and all(
        any(is_alike(own, run) for own in candidate.runs) for run in other.runs
    )


def _is_same(project: Project, other: Project) -> bool:
    return project.folder == other.folder and project.toolchain.suite is other.toolchain.suite


def _is_needed(project: Project, chosen: Sequence[_Candidate]) -> bool:
    """Return whether one of the ``chosen`` commands needs the set-up of ``project``."""
    if project.toolchain.name == "submodules":
        return bool(chosen)
    programs = {project.toolchain.name, *project.toolchain.suite.programs}
    return any(candidate.project and _is_same(candidate.project, project) for candidate in chosen) or any(
        get_program(call).replace("npx", "npm") in programs and _locate_call(call) in project.folders
        for candidate in chosen
        for call in candidate.calls
    )


def _locate_call(call: Call) -> str:
    return call.enter_folder(FOLDER_OPTIONS).folder


def _list_setup(project: Project, accepted_calls: Sequence[Call], tracer: _Branches) -> list[ProjectCommand]:
    """Return the set-up of ``project``, unless the accepted set-up installs it already."""
    proposal = project.proposal
    programs = {words[0] for words in proposal.setup}
    is_installed = any(
        _locate_call(call) == project.folder
        and call.words[0] in programs
        and project.toolchain.is_install_command(call.words)
        for call in accepted_calls
    )
    has_harmless_hooks = all(tracer.is_harmless(project.place_command(hook)) for hook in proposal.hooks)
    setup = proposal.setup if has_harmless_hooks else proposal.setup_without_hooks
    return [] if is_installed else [*map(project.place_command, setup)]

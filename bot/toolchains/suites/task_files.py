"""Lists the tasks of make, just, Task and pre-commit, and follows a call into the recipes that it runs."""

import re
from collections.abc import Iterator, Mapping, Sequence

from bot.toolchains.suites.calls import Call, ManifestScript, Step, UsedFiles, split_calls
from bot.toolchains.suites.change import CommitFiles, FileRole
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, parse_yaml

MAKEFILE_NAMES = ("GNUmakefile", "makefile", "Makefile")
"""The names of a Makefile, in the order in which make tries them."""
_JUSTFILE_NAMES = ("justfile", "Justfile", "JUSTFILE", ".justfile")
_TASKFILE_NAMES = ("Taskfile.yml", "taskfile.yml", "Taskfile.yaml", "taskfile.yaml")
PRE_COMMIT_FILE = ".pre-commit-config.yaml"
TASK_FILE_NAMES = (*MAKEFILE_NAMES, *_JUSTFILE_NAMES, *_TASKFILE_NAMES, PRE_COMMIT_FILE)
_ENTRIES_BY_HOOK = {
    **dict.fromkeys(("ruff", "ruff-check"), "ruff check"),
    **{name: name for name in ("mypy", "pyright", "flake8", "pylint", "codespell", "yamllint", "actionlint")},
    **{name: name for name in ("eslint", "stylelint", "markdownlint", "markdownlint-cli2", "shellcheck")},
}
"""The hooks of other repositories that rewrite no file unless their arguments say so. ecos cannot read any other."""
_USUAL_STAGE = "pre-commit"
_STAGE_OPTION = "--hook-stage"
_REVISION = re.compile(r"[\w.+/@-]{1,64}")
_FILE_OPTIONS = ("-f", "--file", "--makefile", "--justfile")
_FOLDER_OPTIONS = ("-C", "--directory", "--working-directory")
_INCLUDE = re.compile(r"^(?:[-s]?include|import\??) +(.+)", re.MULTILINE)
_RULE = re.compile(
    r"^@?([^\s:#][^:\n]*)::?(?!:?=)(.*)((?:\n(?:[ \t#].*|ifn?(?:eq|def).*|else.*|endif|$))*)", re.MULTILINE
)
_ASSIGNMENT = re.compile(r"^[ \t]*(?:export |set \"?|\$)?(\w+) *([:?+]*)= *(.{1,300})$", re.MULTILINE)
_DEFINITION = re.compile(r"^define +(\w+).*\n((?:.*\n){0,100}?)endef", re.MULTILINE)
_VARIABLE = re.compile(r"\$[({](\w+)[)}]|\$(\w+)|\{\{ *\.?(\w+) *\}\}|%(\w+)%")


def list_tasks(texts: Mapping[str, str]) -> dict[str, list[str]]:
    """Return the names of the tasks that need no argument, by their program. ``texts`` has one folder's files."""

    def read_first(names: Sequence[str]) -> str:
        text = next((texts[name] for name in names if name in texts), "")
        return text.removeprefix("\ufeff").replace("\r\n", "\n")

    targets = [head.split() for head, _, _ in _RULE.findall(read_first(MAKEFILE_NAMES)) if "=" not in head]
    recipes = [head.split() for head, _, _ in _RULE.findall(read_first(_JUSTFILE_NAMES))]
    tasks = as_table(parse_yaml(read_first(_TASKFILE_NAMES)), "tasks")
    return {
        "make": [name for names in targets for name in names],
        "just": [name for name, *arguments in recipes if all("=" in word or word[0] == "*" for word in arguments)],
        "task": [name for name, task in tasks.items() if not {"internal", "requires"} & as_table(task).keys()],
        "pre-commit": [get_text(hook, "id") for hook in _list_hooks(read_first((PRE_COMMIT_FILE,)))],
    }


def follow_task(call: Call, files: CommitFiles) -> Iterator[Step]:
    call = call.enter_folder(("-d", "--dir"))
    # ecos cannot tell the settings of tests in this file from the others.
    yield UsedFiles(call.locate("Taskfile.y*ml"), FileRole.UNTOLD)
    document = parse_yaml(next(filter(None, (files.read_text(call.locate(name)) for name in _TASKFILE_NAMES)), ""))
    for name in call.list_operands(("-d", "--dir")) or ["default"]:
        written = as_table(document, "tasks").get(name)
        task = as_table(written)
        variables = {**as_table(document, "vars"), **as_table(task, "vars")}
        assignments = [f"{key}={value}" for key, value in variables.items() if isinstance(value, str)]
        lines = [f"task {_get_step_text(other, 'task')}" for other in as_list(task.get("deps"))]
        for step in (written, *as_list(written), *as_list(task.get("cmds"))):
            other = get_text(as_table(step), "task")
            lines.append(f"task {other}" if other else _get_step_text(step, "cmd") or _get_step_text(step, "defer"))
        for line in lines:
            script = expand_variables("\n".join((*assignments, line)))
            yield from split_calls(
                script, call.folder if line.startswith("task ") else call.locate(get_text(task, "dir"))
            )


def _get_step_text(step: object, key: str) -> str:
    """Return the text of a Taskfile's step, which is written alone or below ``key``."""
    return step if isinstance(step, str) else get_text(as_table(step), key)


def follow_pre_commit(call: Call, files: CommitFiles) -> Iterator[Step]:
    path = call.locate(PRE_COMMIT_FILE)
    yield UsedFiles(path, FileRole.COMMAND)
    for hook in _list_hooks(files.read_text(path), _get_stage(call)):
        if get_text(hook, "id") in call.words or call.list_operands((_STAGE_OPTION,)) == ["run"]:
            entry = get_text(hook, "entry") or _ENTRIES_BY_HOOK.get(get_text(hook, "id"), "")
            # Like uvx, pre-commit installs such a hook apart from the project's packages.
            start = "uvx" if "entry" not in hook or "additional_dependencies" in hook else ""
            yield from split_calls(" ".join(map(str, (start, entry, *as_list(hook.get("args"))))), call.folder)


def list_hook_versions(call: Call, files: CommitFiles) -> list[tuple[str, str]]:
    """Return the id and the ``rev`` of each hook that ``call`` of pre-commit names, unless it is a local one."""
    hooks = _list_hooks(files.read_text(call.locate(PRE_COMMIT_FILE)), _get_stage(call))
    versions = ((get_text(hook, "id"), get_text(hook, "rev")) for hook in hooks)
    return [(name, rev) for name, rev in versions if name in call.words and _REVISION.fullmatch(rev)]


def _get_stage(call: Call) -> str:
    return "".join(call.list_values((_STAGE_OPTION,))[-1:]) or _USUAL_STAGE


def _list_hooks(text: str, stage: str = _USUAL_STAGE) -> list[Table]:
    """Return the hooks of pre-commit that run in ``stage`` and whose command ecos knows, with their ``rev``."""
    settings = parse_yaml(text)
    default_stages = as_list(settings.get("default_stages", [stage]))
    return [
        {**hook, "rev": source.get("rev")}
        for source in map(as_table, as_list(settings.get("repos")))
        for hook in map(as_table, as_list(source.get("hooks")))
        if source.get("repo") == "local" or get_text(hook, "id") in _ENTRIES_BY_HOOK
        if _rename_stage(stage) in map(_rename_stage, as_list(hook.get("stages")) or default_stages)
    ]


def _rename_stage(stage: object) -> object:
    """Return today's name of a stage."""
    return f"pre-{stage}" if stage in ("commit", "merge-commit", "push") else stage


def follow_make(call: Call, files: CommitFiles) -> Iterator[Step]:
    return _follow_recipes(call, files, MAKEFILE_NAMES)


def follow_just(call: Call, files: CommitFiles) -> Iterator[Step]:
    return _follow_recipes(call, files, _JUSTFILE_NAMES)


def expand_variables(text: str) -> str:
    """Put in the value of each variable that a Makefile or script sets without running a command."""
    values = {"MAKE": "make", "PYTHON": "python", "SHELL": "sh"}

    def get_value(match: re.Match[str]) -> str:
        return values.get(match[match.lastindex or 0], match[0])

    for name, operator, written in _ASSIGNMENT.findall(text):
        value = _VARIABLE.sub(get_value, written).strip("\"' ")
        if operator == "+":
            value = f"{values.get(name, '')} {value}".strip()
        if "$" not in value:
            values[name] = value[:300]
    return _VARIABLE.sub(get_value, text)


def _follow_recipes(call: Call, files: CommitFiles, names: Sequence[str]) -> Iterator[Step]:
    call = call.enter_folder(_FOLDER_OPTIONS)
    paths = [call.locate(name) for name in call.list_values(_FILE_OPTIONS) or names]
    for path in paths:
        yield UsedFiles(path, FileRole.COMMAND)
        included = " ".join(_INCLUDE.findall(expand_variables(files.read_text(path)))).split()
        paths.extend(sorted({call.locate(name.strip("\"'")) for name in included} - set(paths)))
    text = "\n".join(map(files.read_text, paths)).replace("\\\n", " ")
    text = expand_variables(text)
    rules = _RULE.findall(text)
    definitions = dict(_DEFINITION.findall(text))
    operands = call.list_operands((*_FILE_OPTIONS, *_FOLDER_OPTIONS))
    targets = [operand for operand in operands if "=" not in operand]
    if not targets:
        targets = [head.split()[0] for head, _, _ in rules if not head.startswith(".")][:1]

    def list_steps(target: str) -> Iterator[Step | str]:
        """Yield the prerequisites of ``target``, and then its own calls."""
        for head, rest, recipe in rules:
            if any(_is_rule_for(name, target) for name in head.split()):
                yield ManifestScript(paths[0], target)
                prerequisites, _, first_line = rest.partition("#")[0].partition(";")
                # just writes a dependency that has arguments in brackets.
                yield from (name.strip("()") for name in prerequisites.split())
                defined = [definitions.get(name, "") for name in re.findall(r"\$[({](?:call )?(\w+)", recipe)]
                for line in (first_line, *recipe.splitlines(), *defined):
                    yield from split_calls(line, call.folder)

    pending: list[Step | str] = [*reversed(targets)]
    made = set[str]()
    while pending:
        step = pending.pop()
        if not isinstance(step, str):
            yield step
        elif step not in made:
            made.add(step)
            pending += reversed([*list_steps(step)])


def _is_rule_for(name: str, target: str) -> bool:
    """Return whether a rule called ``name`` makes ``target``, also by a pattern such as ``deploy-%``."""
    start, wildcard, end = name.partition("%")
    return name == target or bool(wildcard and (start or end) and target.startswith(start) and target.endswith(end))

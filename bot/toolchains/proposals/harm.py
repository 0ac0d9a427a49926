"""Recognises the calls that no test command may lead to: those that publish, rewrite files, watch or serve.

It guards against a script that does more than its name says, and not against one that hides what it does.
"""

import re
from collections.abc import Iterable, Iterator
from pathlib import PurePosixPath

from bot.toolchains.checks import classify_name, split_name
from bot.toolchains.proposals.programs import NODE_MANAGERS, PYTHONS, get_program, list_operands, unwrap_call
from bot.toolchains.python.environments import UNKNOWN
from bot.toolchains.suites.calls import Call, ManifestScript, Step, split_calls

_PRINTING_PROGRAMS = {"echo", "printf", "write-host", "write-output", "grep", "test", "[", "[[", "which", "command"}
_HARMFUL_PROGRAMS = {
    # These publish, or change another machine.
    *("gh-pages", "vercel", "netlify", "firebase", "surge", "fly", "flyctl", "heroku", "railway", "eas", "clasp"),
    *("serverless", "sls", "sst", "pulumi", "aws", "gcloud", "gsutil", "az", "kubectl", "ansible-playbook", "gh"),
    *("ssh", "scp", "sftp", "ftp", "rclone", "np", "codecov", "coveralls", "chromatic", "sentry-cli", "goreleaser"),
    *("standard-version", "bumpp", "electron-builder", "supabase", "psql", "mysql", "ghp-import", "lftp", "s3cmd"),
    *("azcopy", "doctl", "fastlane", "skaffold", "nomad"),
    # These change this machine.
    *("sudo", "apt", "apt-get", "brew", "choco", "winget", "systemctl", "pm", "docker", "docker-compose", "podman"),
    # These rewrite files.
    *("lint-staged", "pretty-quick", "pyupgrade", "ncu"),
    # These watch or serve, or need a browser and a server.
    *("nodemon", "watch", "watchexec", "chokidar", "onchange", "entr", "ptw", "pytest-watch", "air", "ts-node-dev"),
    *("serve", "http-server", "live-server", "http.server", "webpack-dev-server", "uvicorn", "gunicorn", "streamlit"),
    *("playwright", "cypress", "wdio", "start-server-and-test", "open", "xdg-open", "tsc-watch"),
}
_PUBLISHING_WORDS = {"deploy", "publish", "release", "upload", "ship", "push", "destroy", "migrate", "bump"}
"""The words that give away a program, a script, a task or a subcommand, also as a part of its name."""
_SERVER_SCRIPT = re.compile(r"\bserver?\.(?:[cm]?[jt]s|py)$")
_OUTSIDE_PATH = re.compile(r"/(?!tmp/|dev/)\w+/|~|\\\\|[\w.@-]+:")
"""Matches the start of a path on another machine, or outside of the checkout."""
_LASTING_VERBS = {"watch", "serve", "server", "dev", "start", "preview", "runserver"}
_HARMFUL_OPTION = re.compile(
    r"--(?:fix|fix-only|write|write-changes|apply|apply-unsafe|in-place|update-?[sS]napshots?|snapshot-update"
    r"|watch|watchAll|hot|looponfail|ui|open|serve|inspect-brk|pdb|push|publish|deploy)(?:=(?!false|never).*)?"
)
_HARMFUL_WORDS_BY_PROGRAM: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(("tsc", "vue-tsc", "rollup", "webpack", "babel", "sass", "tailwindcss", "vite", "mocha"), ("-w",)),
    **dict.fromkeys(("prettier", "gofmt", "gofumpt", "goimports", "shfmt", "codespell", "ava", "pyright"), ("-w",)),
    **dict.fromkeys(("clang-format", "autopep", "yapf", "autoflake", "docformatter"), ("-i",)),
    "jest": ("-u",),
    "markdownlint": ("-f",),
    "ruff": ("--add-noqa",),
    **dict.fromkeys(("terraform", "tofu"), ("apply",)),
    **dict.fromkeys(NODE_MANAGERS, ("-g", "--global", "version", "link", "update", "fix")),
    **dict.fromkeys(("lerna", "changeset"), ("version",)),
    **dict.fromkeys(("pip", "make"), ("install",)),
    **dict.fromkeys(("helm", "alembic"), ("install", "upgrade", "downgrade")),
    "vitest": ("-u", "--update", "-w"),
    "rubocop": ("-a", "-A", "--autocorrect"),
    "git": ("commit", "tag", "add", "reset", "checkout", "stash", "clean", "pull", "--global"),
    "curl": ("POST", "PUT", "PATCH", "DELETE", "-XPOST", "-XPUT", "-d", "--data", "--json", "-F", "-T"),
    **dict.fromkeys(("cargo", "go"), ("install",)),
    "flask": ("run", "upgrade"),
    "prisma": ("seed",),
    "wrangler": ("execute", "apply", "put"),
}
_FORMATTERS = re.compile(
    r"(?:black|isort|rustfmt|stylua|oxfmt|go mod tidy|(?!biome|clang)\S+[ -](?:format|fmt|fix))(?: |$)"
)
"""The calls that rewrite files unless they have one of ``_CHECKING_OPTIONS``."""
_CHECKING_OPTIONS = {"--check", "--check-only", "-check", "-c", "--diff", "-diff", "--verify-no-changes"}
_CHECKING_WORD = re.compile(r"(?i:(?:-.*|\w+[:_-]?)?(?:check|verify|lint|diff|dry-run).*|(?:\w+[:_-])?ci)|-[cl]")
_WATCHERS = re.compile(r"ng test|karma start")
"""The calls that watch unless they have one of ``_ONE_RUN_OPTIONS``, even in CI."""
_ONE_RUN_OPTIONS = {"--watch=false", "--no-watch", "--single-run"}
_TAKE_FILES = re.compile(
    r"(?:pytest|jest|mocha|prettier|ruff|mypy|pyright|flake|black|isort|shellcheck|(?:es|ox|py)lint|tsc|cmake"
    r"|rm|rimraf|mkdir|ls|cat|find|chmod|touch|(?:go|cargo|bun|swift|dotnet) (?:build|test|vet))(?: |$)"
)
"""The calls whose operands are files or settings, which may have any name."""
_COPYING_PROGRAMS = {"rsync", "cp", "mv", "robocopy", "xcopy"}
_SUBCOMMAND = re.compile(r"[\w:-]+")
_INTERPRETERS = {*PYTHONS, "node", "deno", "zx", "tsx", "ts-node", "sh", "bash", "pwsh", "powershell"}
_TASK_RUNNERS = {*NODE_MANAGERS, "make", "just", "task", "turbo", "run-s", "run-p", "npm-run-all"}


def is_harmful(step: Step) -> bool:
    """Return whether ``step`` publishes, changes more than its checkout, rewrites sources, or does not end."""
    if isinstance(step, ManifestScript):
        # A target with a folder or a suffix is a file, such as `build/release/main.o`.
        return _SUBCOMMAND.fullmatch(step.pattern) is not None and _has_publishing_name(step.pattern)
    if not (isinstance(step, Call) and step.words):
        return False
    call = unwrap_call(step)
    program = get_program(call)
    if program == UNKNOWN:
        return True
    if program in _PRINTING_PROGRAMS or re.match(r"\w+=", call.words[0]):
        return False
    operands = list_operands(call)
    if any(map(is_harmful, _list_possible_inner_calls(call, program, operands))):
        return True
    spoken = " ".join((program, *operands))
    arguments = set(call.words[1:])
    return bool(
        program in _HARMFUL_PROGRAMS
        or any(map(_HARMFUL_OPTION.fullmatch, arguments))
        or arguments.intersection(_HARMFUL_WORDS_BY_PROGRAM.get(program, ()))
        or (_FORMATTERS.match(spoken) and program not in _TASK_RUNNERS and not arguments & _CHECKING_OPTIONS)
        or (_WATCHERS.match(spoken) and not arguments & _ONE_RUN_OPTIONS)
        or (not _TAKE_FILES.match(spoken) and _has_harmful_verb(call, program, operands))
    )


def asks_only_to_check(calls: Iterable[Call]) -> bool:
    """Return whether a formatter's ``calls`` say that it only checks. Any other formatter rewrites files."""
    return any(_CHECKING_WORD.fullmatch(word) for call in calls for word in call.words)


def _list_possible_inner_calls(call: Call, program: str, operands: list[str]) -> Iterator[Call]:
    """Yield what ``call`` starts if its operands are a program, as in ``yarn gh-pages``, and no script or file."""
    if program == "cross-env-shell":
        yield from split_calls(" ".join(call.words[1:]), call.folder)
    elif program == "pre-commit" and operands[1:]:
        yield Call((operands[1],), call.folder)
    elif program == "node" and operands and "node_modules" in operands[0]:
        yield Call((PurePosixPath(operands[0]).stem, *operands[1:]), call.folder)
    elif program in NODE_MANAGERS:
        tool = operands[2:] if operands[:1] == ["workspace"] else operands
        if tool and tool[0] != "run" and program != "npm":
            yield call.skip_words(call.words.index(tool[0], 1))
    elif "--" in call.words[:-1] and not _TAKE_FILES.match(" ".join(call.words)):
        yield call.skip_words(call.words.index("--") + 1)


def _has_harmful_verb(call: Call, program: str, operands: list[str]) -> bool:
    """Return whether the name of the program, or of its script, task or subcommand, says that it does harm."""
    if program in _COPYING_PROGRAMS:
        is_unknown_target = program == "rsync" and "$" in "".join(operands[-1:])
        return is_unknown_target or any(map(_OUTSIDE_PATH.match, operands))
    if program == "pre-commit":
        # Most of its usual hooks fix what they find.
        return len(operands) < 2 or not classify_name(operands[1])
    if program == "vite":
        return "build" not in operands
    names = [re.split(r"[/\\]", call.words[0])[-1]]
    if program in _TASK_RUNNERS:
        names += operands
    elif program in _INTERPRETERS:
        if {"--test", "--check", "-c"} & set(call.words):
            return False
        script, *arguments = [operand for operand in operands if operand != "run"] or [""]
        names += [] if re.search("test|check", script) else [script]
        names += filter(_SUBCOMMAND.fullmatch, arguments)
    else:
        # tox takes the names of its tasks after `-e`.
        names += filter(_SUBCOMMAND.fullmatch, (*operands, *call.list_values(("-e",))))
    verb = call.words[1] if call.words[1:] and program not in _INTERPRETERS else "".join(operands[1:2])
    return any(map(_has_publishing_name, names)) or any(map(_SERVER_SCRIPT.search, names)) or verb in _LASTING_VERBS


def _has_publishing_name(name: str) -> bool:
    return not _PUBLISHING_WORDS.isdisjoint(split_name(name))

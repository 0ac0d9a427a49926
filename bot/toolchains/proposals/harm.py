"""Recognises the calls that no test command may lead to: those that publish, rewrite files, watch or serve.

It guards against a script that does more than its name says, and not against one that hides what it does.
"""

import re
from collections.abc import Iterable

from bot.toolchains.proposals.programs import NODE_MANAGERS, PYTHONS, get_program, list_operands, unwrap_call
from bot.toolchains.suites.calls import Call

_PRINTING_PROGRAMS = {"echo", "printf", "write-host", "write-output", "grep", "test", "[", "[[", "which", "command"}
_HARMFUL_PROGRAMS = {
    # These publish, or change another machine.
    *("gh-pages", "vercel", "netlify", "firebase", "surge", "fly", "flyctl", "heroku", "railway", "eas", "clasp"),
    *("serverless", "sls", "sst", "pulumi", "aws", "gcloud", "gsutil", "az", "kubectl", "ansible-playbook", "gh"),
    *("ssh", "scp", "sftp", "ftp", "rclone", "np", "codecov", "coveralls", "chromatic", "sentry-cli", "goreleaser"),
    *("standard-version", "bumpp", "electron-builder", "supabase", "psql", "mysql"),
    # These change this machine.
    *("sudo", "apt", "apt-get", "brew", "choco", "winget", "systemctl", "pm", "docker", "docker-compose", "podman"),
    # These rewrite files.
    *("lint-staged", "pretty-quick", "pyupgrade"),
    # These watch or serve, or need a browser and a server.
    *("nodemon", "watch", "watchexec", "chokidar", "onchange", "entr", "ptw", "pytest-watch", "air", "ts-node-dev"),
    *("serve", "http-server", "live-server", "http.server", "webpack-dev-server", "uvicorn", "gunicorn", "streamlit"),
    *("playwright", "cypress", "wdio", "start-server-and-test", "open", "xdg-open"),
}
_PUBLISHING_NAME = re.compile(r"(?<![a-z])(?:deploy|publish|release|upload)(?![a-z])", re.IGNORECASE)
_SERVER_SCRIPT = re.compile(r"\bserver?\.(?:[cm]?[jt]s|py)$")
_PUBLISHING_VERBS = {"deploy", "publish", "upload", "push", "release", "destroy", "migrate"}
_LASTING_VERBS = {"watch", "serve", "server", "dev", "start", "preview", "runserver"}
_HARMFUL_OPTION = re.compile(
    r"--(?:fix|fix-only|write|apply|apply-unsafe|in-place|update-?[sS]napshots?|snapshot-update"
    r"|watch|watchAll|hot|looponfail|ui|open|serve|inspect-brk|pdb|push|publish|deploy)(?:=(?!false|never).*)?"
)
_HARMFUL_WORDS_BY_PROGRAM: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(("tsc", "vue-tsc", "rollup", "webpack", "babel", "sass", "tailwindcss", "vite", "mocha"), ("-w",)),
    **dict.fromkeys(("prettier", "gofmt", "gofumpt", "goimports", "shfmt", "codespell", "ava", "pyright"), ("-w",)),
    **dict.fromkeys(("clang-format", "autopep", "yapf", "autoflake"), ("-i",)),
    "jest": ("-u",),
    **dict.fromkeys(("terraform", "tofu"), ("apply",)),
    **dict.fromkeys(NODE_MANAGERS, ("-g", "--global", "version", "link")),
    **dict.fromkeys(("pip", "helm", "make"), ("install",)),
    "vitest": ("-u", "--update", "-w"),
    "rubocop": ("-a", "-A", "--autocorrect"),
    "git": ("commit", "tag", "add", "reset", "checkout", "stash", "clean", "pull"),
    "curl": ("POST", "PUT", "DELETE", "-XPOST", "-XPUT", "-d", "--data", "-F", "-T", "--upload-file"),
    "cargo": ("install", "fix"),
    "go": ("install", "fmt", "fix"),
    "alembic": ("upgrade", "downgrade"),
    "flask": ("run",),
    "wrangler": ("execute", "apply"),
}
_FORMATTERS = re.compile(
    r"(?:black|isort|rustfmt|stylua|oxfmt|go mod tidy"
    r"|(?:ruff|dotnet|dart|mix) format|(?:cargo|deno|dprint|terraform|taplo) fmt)(?: |$)"
)
"""The calls that rewrite files unless they have one of ``_CHECKING_OPTIONS``."""
_CHECKING_OPTIONS = {"--check", "--check-only", "-check", "-c", "--diff", "-diff", "--verify-no-changes"}
_CHECKING_WORD = re.compile(r"(?i:check|verify|lint|test|diff|dry-run|\bci$)|^-[cl]$")
_WATCHERS = re.compile(r"ng test|karma start")
"""The calls that watch unless they have one of ``_ONE_RUN_OPTIONS``, even in CI."""
_ONE_RUN_OPTIONS = {"--watch=false", "--no-watch", "--single-run"}
_CHECKERS = {"pytest", "jest", "mocha", "eslint", "prettier", "ruff", "mypy", "flake", "black", "isort", "shellcheck"}
_FILE_TOOLS = {"rm", "rimraf", "mkdir", "cp", "mv", "ls", "cat", "find", "chmod", "touch"}
_INTERPRETERS = {*PYTHONS, "node", "tsx", "ts-node", "sh", "bash", "pwsh", "powershell"}
_TASK_RUNNERS = {*NODE_MANAGERS, "make", "just", "task", "turbo", "run-s", "run-p", "npm-run-all"}


def is_harmful(call: Call) -> bool:
    """Return whether ``call`` publishes, changes more than its checkout, rewrites sources, or does not end."""
    call = unwrap_call(call)
    program = get_program(call)
    if program in _PRINTING_PROGRAMS or re.match(r"\w+=", call.words[0]):
        return False
    operands = list_operands(call)
    if program in NODE_MANAGERS and operands and _is_harmful_tool(call, operands):
        return True
    spoken = " ".join((program, *operands))
    arguments = set(call.words[1:])
    return bool(
        program in _HARMFUL_PROGRAMS
        or any(map(_HARMFUL_OPTION.fullmatch, arguments))
        or arguments.intersection(_HARMFUL_WORDS_BY_PROGRAM.get(program, ()))
        or (_FORMATTERS.match(spoken) and not arguments & _CHECKING_OPTIONS)
        or (_WATCHERS.match(spoken) and not arguments & _ONE_RUN_OPTIONS)
        or _has_harmful_verb(call, program, operands)
    )


def asks_only_to_check(calls: Iterable[Call]) -> bool:
    """Return whether a formatter's ``calls`` say that it only checks. Any other formatter rewrites files."""
    return any(_CHECKING_WORD.search(word) for call in calls for word in call.words)


def _is_harmful_tool(call: Call, operands: list[str]) -> bool:
    """Return whether a call such as ``yarn gh-pages`` starts a harmful program, and no script."""
    return (
        call.words[0] != "npm"
        and operands[0] not in ("run", "workspace")
        and is_harmful(call.skip_words(call.words.index(operands[0], 1)))
    )


def _has_harmful_verb(call: Call, program: str, operands: list[str]) -> bool:
    # The operands of these are files, which may have any name.
    if program in _CHECKERS or program in _FILE_TOOLS:
        return False
    if program == "rsync":
        return any(":" in operand for operand in operands)
    if program == "pre-commit":
        # Most of its usual hooks mend what they find.
        return len(operands) < 2
    if program == "vite":
        return "build" not in operands
    names = [program]
    if program in _TASK_RUNNERS:
        names += operands
    elif program in _INTERPRETERS and not {"--test", "--check"} & set(call.words):
        names += [operand for operand in operands[:1] if not re.search("test|check", operand)]
    verb = call.words[1] if call.words[1:] and program not in _INTERPRETERS else "".join(operands[1:2])
    return (
        any(map(_PUBLISHING_NAME.search, names))
        or any(map(_SERVER_SCRIPT.search, names))
        or verb in _LASTING_VERBS
        or not _PUBLISHING_VERBS.isdisjoint(operands[:3])
    )

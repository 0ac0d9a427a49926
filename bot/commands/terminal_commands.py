"""Lists the commands of the program ``ecos`` that do not exist in comments."""

_SUBCOMMANDS = {
    "agent": ("add", "list", "revoke", "setup"),
    "config": ("check",),
    "group": ("add", "init", "remove", "status", "transfer"),
    "jobs": ("drop", "list", "retry"),
    "log": ("backup", "export", "verify"),
    "parked": ("drop", "list", "retry"),
    "run": ("check", "logs", "pause", "resume", "retry", "set", "status", "stop", "tests"),
    "team": ("list", "reset", "set"),
    "token": ("add", "list", "revoke"),
}

TERMINAL_ONLY_COMMANDS = frozenset({
    *("answer", "ask", "backup", "block", "brief", "check", "checkout", "completion", "config", "context", "crewai"),
    *("demo", "discovered", "erase", "events", "executor", "group", "inbox", "init", "jobs", "leave", "log", "mcp"),
    *("note", "orchestrate", "parked", "rebuild", "receive", "sandbox", "scan", "serve", "setup", "simulate"),
    *("takeover", "team", "token", "up", "version", "wazaa", "worker"),
    *(f"{group} {name}" for group, names in _SUBCOMMANDS.items() for name in names),
})  # fmt: skip
"""The words after ``ecos`` of each such command. A test compares them with the terminal, which is a layer above."""

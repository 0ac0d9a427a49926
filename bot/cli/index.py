"""The list of all commands, in the order of ``ecos --help``. It imports none of them, so that help is quick."""

from collections.abc import Callable, Iterable
from typing import NamedTuple

from bot.system.terminal import get_program_name

AGENT_TOOLS_MODULE = "agents.work"
"""The module of the commands that are also tools of agents."""
COMMENT_COMMANDS_MODULE = "plans.comment_commands"
"""The module of the commands that can also be written in comments."""
ABOUT_MODULE = "about"
"""The module of ``help``, ``completion`` and ``version``."""
COMPLETION_VARIABLE = "_ECOS_COMPLETE"
"""The variable with which a shell asks for completions."""
DESCRIBE_ALL_KEY = "describe_all_commands"
"""The key in the ``meta`` of click's context with which ``ecos help --all`` asks for the long list."""
FIRST_STEPS_HINT = "\n  Read your repositories: `ecos scan OWNER`\n  Try ecos: `ecos demo`"
UNQUOTED_ITEM_HINT = "If you typed #12: a shell takes that for a comment. Quote it with its repository: 'REPO#12'"


class Entry(NamedTuple):
    """One command in the index: its name, its line in the help, the module that defines it, and examples."""

    name: str
    summary: str
    module: str
    """The module or package below ``bot.cli`` that has the function ``NAME_command``."""
    examples: tuple[str, ...]
    """The arguments of example calls, as they are typed in a shell. Each subcommand needs one, too."""

    def list_example_lines(self, subcommand: str | None = None) -> list[str]:
        """Return the examples as whole command lines: all of them, or only those of ``subcommand``."""
        return [
            f"{get_program_name()} {self.name} {arguments}".rstrip()
            for arguments in self.examples
            if subcommand in (None, arguments.partition(" ")[0])
        ]

    @property
    def import_path(self) -> str:
        """The full name of the command's module. If ``module`` is a package, this is its file with the
        command's name.
        """
        is_file = "." in self.module or self.module == ABOUT_MODULE
        return f"bot.cli.{self.module}" if is_file else f"bot.cli.{self.module}.{self.name}"


EVERYDAY_HEADING = "Everyday commands, in the order of use"
COMMANDS_BY_HEADING: dict[str, tuple[Entry, ...]] = {
    EVERYDAY_HEADING: (
        Entry("demo", "Try ecos on a simulated GitHub", "lab", ("", "--once", "--story agents")),
        Entry("scan", "Find the plans in your repositories", "scan.command", ("acme", "acme/api acme/web --web")),
        Entry("up", "Start the bot, your agent and the dashboard", "up.command", ("", "--owner acme --agent kilo")),
        Entry("status", "Show the progress of all plans, or of one", "plans", ("'api#12'", "", "--since 7d", "--all")),
        Entry(
            "split",
            "Draft the issues that a plan lacks",
            COMMENT_COMMANDS_MODULE,
            (
                '"add dark mode to web and api"',
                "'api#12'",
                "'api#12' merge N2 and N3",
                "api:plans/cards.md",
                "cards.md --repository api",
            ),
        ),
        Entry("approve", "Approve a draft, such as a plan's issues", COMMENT_COMMANDS_MODULE, ("1f0c7a2e",)),
        Entry(
            "ready",
            "List the issues that can start now",
            AGENT_TOOLS_MODULE,
            ("'api#12'", "--repository web --without-label docs"),
        ),
        Entry(
            "run",
            "Start coding agents on ready issues",
            "agents",
            (
                "'api#12' --agent kilo",
                "--agent claude --slots 3",
                "'api#12' --agent kilo --together",
                "check kilo",
                "logs 'web#7' --follow",
                "pause kilo",
                "resume kilo",
                "retry kilo",
                "set kilo --slots 2 --daily-dollars 20",
                "status",
                "stop 'web#7'",
                "tests acme/api acme/web",
            ),
        ),
        Entry("brief", "Say what needs a person", "plans", ("--since 7d", "--all")),
        Entry("answer", "Answer an agent's question", "plans", ("'web#7' use a UUID", "'web#7' --confirm")),
        Entry("stop", "Stop the agents of an issue or a plan", COMMENT_COMMANDS_MODULE, ("'web#7'",)),
        Entry(
            "repair",
            "Have an agent repair a pull request",
            COMMENT_COMMANDS_MODULE,
            ("'web#8'", "'web#8' round half to even"),
        ),
        Entry("plan", "Review a plan's work, in merge order", COMMENT_COMMANDS_MODULE, ("'api#12'", "'api#12' --all")),
        Entry("drop", "Abandon a plan, or one issue's work", "plans", ("'web#7'",)),
        Entry(
            "merge",
            "Merge a pull request, or a whole plan",
            "plans",
            ("'api#12'", "'web#8' --yes", "'api#12' --cancel"),
        ),
        Entry("revert", "Revert a merged pull request or plan", "plans", ("'api#12'", "'web#8' --yes")),
        Entry("why", "Explain where an item's links come from", "plans", ("'web#7'",)),
        Entry("doctor", "Check the set-up, and say what to fix", "doctor.command", ("", "--all")),
    ),
    "Plans and links": (
        Entry(
            "checkout",
            "Clone a plan's branches side by side, to try them",
            "plans",
            ("'api#12'", "'api#12' gift-cards --yes"),
        ),
        Entry(
            "track",
            "Make an issue a master issue, which gets a roll-up of its work",
            COMMENT_COMMANDS_MODULE,
            ("'api#12'",),
        ),
        Entry(
            "untrack", "Stop tracking a master issue, and delete its roll-up", COMMENT_COMMANDS_MODULE, ("'api#12'",)
        ),
        Entry(
            "link",
            "Link two items, for example as a dependency",
            COMMENT_COMMANDS_MODULE,
            ("'web#7' depends-on 'api#12'", "'web#7' part-of 'api#12'"),
        ),
        Entry(
            "unlink",
            "Remove the links from one item to another",
            COMMENT_COMMANDS_MODULE,
            ("'web#7' depends-on 'api#12'", "'api#12' from 'web#7'"),
        ),
        Entry(
            "confirm",
            "Count an unconfirmed mention of an item as a link",
            COMMENT_COMMANDS_MODULE,
            ("'web#7' depends-on 'api#12'", "'api#12' from 'web#7'"),
        ),
        Entry("orders", "List or end the recurring changes", "plans.recurring_changes", ("", "--end 'api#12'")),
        Entry("graph", "Draw an item with its links, or who uses whom", "plans", ("'api#12' --out plan.svg",)),
        Entry("check", "Say what a pull request waits for, without a running bot", "plans", ("'acme/web#8'",)),
        Entry(
            "undo",
            "Undo the last change that ecos made at an item",
            COMMENT_COMMANDS_MODULE,
            ("from 'web#7'", "label from 'web#7'", "link 'api#12' from 'web#7'"),
        ),
    ),
    "Reminders": (
        Entry(
            "silence",
            "Hide one kind of reminder about an item from `ecos brief`",
            COMMENT_COMMANDS_MODULE,
            ("unowned 'web#7' for 14d",),
        ),
        Entry(
            "unsilence",
            "Show reminders again that `ecos silence` has hidden",
            COMMENT_COMMANDS_MODULE,
            ("unowned 'web#7'",),
        ),
        Entry("silenced", "List the reminders that are hidden", COMMENT_COMMANDS_MODULE, ("",)),
        Entry(
            "digest",
            "Post what needs a person in an issue, once a week",
            COMMENT_COMMANDS_MODULE,
            ("'api#12'", "'api#12' --stop"),
        ),
    ),
    "Drafts": (
        Entry("drafts", "List the drafts that await approval", COMMENT_COMMANDS_MODULE, ("",)),
        Entry(
            "reject",
            "Discard a draft",
            COMMENT_COMMANDS_MODULE,
            ("1f0c7a2e", "1f0c7a2e the second item is not done"),
        ),
        Entry(
            "docs",
            "Draft a section for an issue, such as a summary or a changelog",
            COMMENT_COMMANDS_MODULE,
            (
                "--summary --issue 'api#12'",
                "--link-theory --issue 'api#12' --auto-update",
                "--changelog --since 7d --issue 'api#12'",
                "--tick --issue 'api#12'",
            ),
        ),
        Entry(
            "research",
            "Check the papers that an issue cites",
            "plans.drafting",
            ("--issue 'api#12'", "--papers-sync --domain multi-agent-systems --issue 'api#12'"),
        ),
    ),
    "Working on an issue": (
        Entry("next", "Claim the best ready issue", AGENT_TOOLS_MODULE, ("--repository web", "'api#12' --wait 60")),
        Entry("claim", "Claim an issue, so that nobody else starts on it", AGENT_TOOLS_MODULE, ("'web#7' --for 2h",)),
        Entry("context", "Read an issue with its plan, blockers and notes", AGENT_TOOLS_MODULE, ("'web#7'",)),
        Entry(
            "note",
            "Leave a note for whoever works on an issue next",
            AGENT_TOOLS_MODULE,
            ("'web#7' \"The cache is stale\"",),
        ),
        Entry(
            "discovered",
            "File a new issue that you found during your work",
            AGENT_TOOLS_MODULE,
            ('"Login test is flaky"',),
        ),
        Entry("block", "Give up a claimed issue until another one is done", AGENT_TOOLS_MODULE, ("'web#7' 'api#3'",)),
        Entry(
            "ask",
            "Ask a person a question, and put the issue on hold",
            AGENT_TOOLS_MODULE,
            ("'web#7' \"UUID or token?\"",),
        ),
        Entry("release", "Give up your claim, or end a stop", AGENT_TOOLS_MODULE, ("'web#7'",)),
        Entry("done", "Finish an issue that you have claimed", AGENT_TOOLS_MODULE, ("'web#7' --pull-request 'web#8'",)),
        Entry("inbox", "List your claims, and the issues that are offered to you", AGENT_TOOLS_MODULE, ("--follow",)),
        Entry(
            "session",
            "Share notes and tasks with all who work on one goal",
            "agents",
            (
                "list",
                "create 'api#12'",
                'note "The cache is the cause"',
                "show",
                "restore --timestamp 2025-11-05T20:00:00Z",
            ),
        ),
    ),
    "Agents and teams": (
        Entry(
            "agent",
            "Register coding agents, and connect them to ecos",
            "agents",
            ("add ada --as octocat", "list", "revoke ada", "setup kilo"),
        ),
        Entry("mcp", "Offer the tools of ecos to a coding agent over MCP", "agents", ("",)),
        Entry(
            "team",
            "Set the skills and the capacity of agents and people",
            "agents",
            ("list", "set ada --skills python,docs=3 --capacity 2", "reset ada"),
        ),
        Entry(
            "crewai",
            "Form a team, assign work, report on it, or install CrewAI",
            "agents",
            ("--assign-tasks", "--monitor-performance --since 7d", "--install"),
        ),
    ),
    "Setting up": (
        Entry("init", "Choose your repositories, and write ecosystem.yml for them", "init.command", ("--owner acme",)),
        Entry("setup", "Create a GitHub App for ecos", "new_app", ("--org acme",)),
        Entry("serve", "Run the bot without starting a coding agent", "admin", ("--poll", "")),
        Entry("config", "Check a configuration file", "admin", ("check ecosystem.yml",)),
        Entry(
            "adopt",
            "Let ecos write roll-ups, labels and checks in all repositories",
            COMMENT_COMMANDS_MODULE,
            ("", "--stop"),
        ),
        Entry("takeover", "Make this installation the one that writes on GitHub", "admin", ("",)),
        Entry("leave", "Remove all that ecos has put on GitHub", "admin", ("",)),
    ),
    "Stored data": (
        Entry("backup", "Back up the database and the settings", "admin.log", ("backup.sqlite",)),
        Entry("erase", "Erase stored texts from the database permanently", "admin", ("'web#7'",)),
        Entry(
            "parked",
            "List, retry or drop the webhooks that ecos could not handle",
            "admin",
            ("list", "retry 72d3162e-cc78-11e3-81ab-4c9367dc0958", "drop 72d3162e-cc78-11e3-81ab-4c9367dc0958"),
        ),
        Entry(
            "log",
            "Verify or export the log of all that ecos has learned and decided",
            "admin",
            ("verify", "export --to log.jsonl", "backup backup.sqlite"),
        ),
        Entry("rebuild", "Check that the log still leads to the stored state", "admin.log", ("--check",)),
        Entry("events", "Print what has changed in links, plans and claims", "admin", ("--follow",)),
        Entry(
            "token",
            "Manage the tokens with which other programs read events or take jobs",
            "admin",
            ("add ci --everything", "list", "revoke ci"),
        ),
    ),
    "Several machines": (
        Entry(
            "orchestrate",
            "Run a group of replicas of the bot on this machine",
            "orchestrate.command",
            ("--agents api,web,docs",),
        ),
        Entry(
            "group",
            "Set up and manage a group of replicas on several machines",
            "admin",
            (
                "status",
                "init a=10.0.0.1:7000 b=10.0.0.2:7000 c=10.0.0.3:7000",
                "add d=10.0.0.4:7000",
                "remove d",
                "transfer b",
            ),
        ),
        Entry("executor", "Run the process that writes on GitHub for a PBFT group", "admin", ("--group executor.yml",)),
        Entry("worker", "Take over the drafts and imports of a bot, as a separate process", "admin", ("--slots 4",)),
        Entry("jobs", "List, retry or drop the jobs of workers", "admin", ("list", "retry 1f0c7a2e", "drop 1f0c7a2e")),
        Entry(
            "wazaa",
            "Check the design of a set-up for weak points",
            "checkup",
            ("--theory-mode --validate-architecture",),
        ),
    ),
    "Developing ecos": (
        Entry("sandbox", "Run a simulated GitHub", "lab", ("--up", "--up . --agent kilo", "--no-app --git")),
        Entry("simulate", "Simulate a group of replicas under faults", "lab", ("--seed 1",)),
        Entry(
            "receive", "Send the payload of a webhook to the bot", "admin", ("--event issues --payload opened.json",)
        ),
    ),
    "Help": (
        Entry("help", "List the commands, or explain one", ABOUT_MODULE, ("serve", "run check", "--all")),
        Entry("completion", "Print the script that completes commands in a shell", ABOUT_MODULE, ("bash",)),
        Entry("version", "Print the versions of ecos and of its stored formats", ABOUT_MODULE, ("",)),
    ),
}
COMMANDS_BY_NAME = {entry.name: entry for group in COMMANDS_BY_HEADING.values() for entry in group}


def build_prefix_completer(words: Iterable[str]) -> Callable[[object, object, str], list[str]]:
    """Return a shell completion callback that offers those of ``words`` that begin with what was typed."""
    return lambda _, __, prefix: [word for word in words if word.startswith(prefix)]

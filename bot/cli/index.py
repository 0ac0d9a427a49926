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
FIRST_STEPS_HINT = "`ecos scan OWNER` reads your repositories, and `ecos demo` lets you try ecos"
UNQUOTED_ITEM_HINT = (
    "If you typed #12: a shell takes that for a comment. Quote it with its repository: 'REPO#12'"
)


class Entry(NamedTuple):
    """One command in the index: its name, its line in the help, and the module that defines it."""

    name: str
    summary: str
    example: str
    """The arguments of an example call."""
    module: str
    """The module or package below ``bot.cli`` that has the function ``NAME_command``."""

    @property
    def example_command_line(self) -> str:
        """The example as a whole command line. Items are quoted, since some shells read ``#`` as the start of
        a comment.
        """
        words = (f"'{word}'" if "#" in word else word for word in self.example.split())
        return " ".join((get_program_name(), self.name, *words))

    @property
    def import_path(self) -> str:
        """The full name of the command's module. If ``module`` is a package, this is its file with the
        command's name.
        """
        is_file = "." in self.module or self.module == ABOUT_MODULE
        return f"bot.cli.{self.module}" if is_file else f"bot.cli.{self.module}.{self.name}"


EVERYDAY_HEADING = "Everyday commands"
COMMANDS_BY_HEADING: dict[str, tuple[Entry, ...]] = {
    EVERYDAY_HEADING: (
        Entry("scan", "Find plans in repositories", "acme", "scan.command"),
        Entry("up", "Run bot, agents and dashboard", "", "up.command"),
        Entry("status", "Show all plans, or one", "api#12", "plans"),
        Entry("brief", "Say what needs a person", "--since 7d", "plans"),
        Entry("ready", "List what can start", "api#12", AGENT_TOOLS_MODULE),
        Entry("next", "Claim the best ready issue", "--repository web", AGENT_TOOLS_MODULE),
        Entry("link", "Link two items", "web#7 depends-on api#12", COMMENT_COMMANDS_MODULE),
        Entry("why", "Explain an item's links", "web#7", "plans"),
        Entry("demo", "Try ecos, without GitHub", "", "lab"),
        Entry("init", "Set up ecos with your token", "--owner acme", "init.command"),
        Entry("serve", "Run the bot", "", "admin"),
        Entry("doctor", "Check the set-up", "", "checkup"),
    ),
    "Plans and links": (
        Entry("track", "Make an issue a master issue", "api#12", COMMENT_COMMANDS_MODULE),
        Entry(
            "untrack", "Take that back, and delete the roll-up", "api#12", COMMENT_COMMANDS_MODULE
        ),
        Entry(
            "unlink",
            "Remove the links between two items",
            "api#12 from web#7",
            COMMENT_COMMANDS_MODULE,
        ),
        Entry("confirm", "Count a mention as a link", "api#12 from web#7", COMMENT_COMMANDS_MODULE),
        Entry("graph", "Draw an item with its links", "api#12 --out plan.svg", "plans"),
        Entry("plan", "List pull requests in merge order", "api#12", COMMENT_COMMANDS_MODULE),
        Entry("merge", "Merge a pull request, or all of a plan in order", "api#12", "plans"),
        Entry("check", "Say what a pull request waits for, without the App", "acme/web#8", "plans"),
        Entry("undo", "Take back what ecos did last at an item", "web#7", COMMENT_COMMANDS_MODULE),
        Entry(
            "silence",
            "Hide a signal of the brief",
            "unowned web#7 for 14d",
            COMMENT_COMMANDS_MODULE,
        ),
        Entry("unsilence", "Show it again", "unowned web#7", COMMENT_COMMANDS_MODULE),
        Entry("silenced", "List the hidden signals", "", COMMENT_COMMANDS_MODULE),
        Entry(
            "digest", "Write the brief into an issue each week", "api#12", COMMENT_COMMANDS_MODULE
        ),
    ),
    "Working on an issue": (
        Entry("claim", "Claim an issue", "web#7 --for 2h", AGENT_TOOLS_MODULE),
        Entry(
            "context",
            "Read an issue with its plan, blockers and notes",
            "web#7",
            AGENT_TOOLS_MODULE,
        ),
        Entry(
            "note",
            "Leave a note for the next worker",
            "web#7 'The cache is stale'",
            AGENT_TOOLS_MODULE,
        ),
        Entry(
            "discovered",
            "File an issue that you found",
            "'Login test is flaky'",
            AGENT_TOOLS_MODULE,
        ),
        Entry(
            "block", "Give an issue back until another is done", "web#7 api#3", AGENT_TOOLS_MODULE
        ),
        Entry(
            "ask",
            "Ask a person, and put the issue on hold",
            "web#7 'UUID or token?'",
            AGENT_TOOLS_MODULE,
        ),
        Entry("release", "Give up your claim", "web#7", AGENT_TOOLS_MODULE),
        Entry(
            "done",
            "Finish the issue that you hold",
            "web#7 --pull-request web#8",
            AGENT_TOOLS_MODULE,
        ),
        Entry("repair", "Send a pull request back to an agent", "web#8", COMMENT_COMMANDS_MODULE),
        Entry("inbox", "List your claims and offers", "--follow", AGENT_TOOLS_MODULE),
        Entry("session", "Share notes and tasks with all who work on one goal", "list", "agents"),
    ),
    "Agents and teams": (
        Entry(
            "agent",
            "Register coding agents, and set up their clients",
            "add ada --as octocat",
            "agents",
        ),
        Entry(
            "run", "Start coding agents on ready work", "api#12 --agent claude --slots 3", "agents"
        ),
        Entry("stop", "Stop the agent that works on an issue", "web#7", COMMENT_COMMANDS_MODULE),
        Entry("mcp", "Offer the tools of agents over MCP", "", "agents"),
        Entry("team", "Set skills and capacity", "list", "agents"),
        Entry("crewai", "Form a team, assign work, or measure it", "--assign-tasks", "agents"),
    ),
    "Drafts": (
        Entry("split", "Propose the issues that a plan lacks", "api#12", COMMENT_COMMANDS_MODULE),
        Entry(
            "docs",
            "Propose a section for an issue",
            "--link-theory --issue api#12",
            COMMENT_COMMANDS_MODULE,
        ),
        Entry(
            "research",
            "Check the papers that an issue cites",
            "--papers-sync --issue api#12",
            "plans.drafting",
        ),
        Entry("drafts", "List the drafts that await approval", "", COMMENT_COMMANDS_MODULE),
        Entry(
            "approve",
            "Insert a draft into its issue, or file a split",
            "1f0c7a2e",
            COMMENT_COMMANDS_MODULE,
        ),
        Entry("reject", "Discard a draft", "1f0c7a2e", COMMENT_COMMANDS_MODULE),
    ),
    "Running the bot": (
        Entry("setup", "Make the GitHub App", "--org acme", "new_app"),
        Entry("adopt", "Let ecos write roll-ups, labels and checks", "", COMMENT_COMMANDS_MODULE),
        Entry("takeover", "Go on here, not in another installation", "", "admin"),
        Entry("leave", "Remove what ecos put on GitHub", "", "admin"),
        Entry("config", "Check a configuration file", "check ecosystem.yml", "admin"),
        Entry("backup", "Copy the ledger", "backup.sqlite", "admin.log"),
        Entry("erase", "Erase the texts of an item or a person", "web#7", "admin"),
        Entry("parked", "Retry or drop webhooks that could not be handled", "list", "admin"),
        Entry("log", "Check or export the log", "verify", "admin"),
        Entry("rebuild", "Rebuild the state from the log, and compare", "--check", "admin.log"),
        Entry("events", "Print what changed", "--follow", "admin"),
        Entry(
            "token", "Let other programs read events or take jobs", "add ci --everything", "admin"
        ),
    ),
    "Several processes or machines": (
        Entry("orchestrate", "Run a group of replicas on this machine", "", "orchestrate.command"),
        Entry("group", "Set up a group on several machines", "status", "admin"),
        Entry("executor", "Run the executor of a PBFT group", "--group executor.yml", "admin"),
        Entry("worker", "Run crews and imports for a bot", "", "admin"),
        Entry("jobs", "List, retry or drop the jobs of workers", "list", "admin"),
        Entry(
            "wazaa",
            "Check the design of a set-up",
            "--theory-mode --validate-architecture",
            "checkup",
        ),
    ),
    "Developing ecos": (
        Entry("sandbox", "Run a simulated GitHub", "", "lab"),
        Entry("simulate", "Simulate a group of replicas under faults", "", "lab"),
        Entry(
            "receive",
            "Send a webhook's payload to the bot",
            "--event issues --payload opened.json",
            "admin",
        ),
    ),
    "Help": (
        Entry("help", "Explain a command", "serve", ABOUT_MODULE),
        Entry("completion", "Print the completion script for a shell", "bash", ABOUT_MODULE),
        Entry("version", "Print the versions of ecos and its formats", "", ABOUT_MODULE),
    ),
}
COMMANDS_BY_NAME = {entry.name: entry for group in COMMANDS_BY_HEADING.values() for entry in group}


def build_prefix_completer(words: Iterable[str]) -> Callable[[object, object, str], list[str]]:
    """Return a shell completion callback that offers those of ``words`` that begin with what was typed."""
    return lambda _, __, prefix: [word for word in words if word.startswith(prefix)]

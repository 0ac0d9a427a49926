"""Lets ``ecos split`` take a sentence or a plan file in place of an item."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial

import click

from bot.basics.errors import UserMistake
from bot.cli.operations import show_and_get_exit_code
from bot.cli.output.summary import build_all_option
from bot.cli.plans.drafting import parse_command_words, show_reply
from bot.cli.plans.file_argument import is_file_argument, refuse_mistyped_name
from bot.cli.plans.planning_agent import check_planning_agent
from bot.cli.plans.script_check import check_script
from bot.cli.plans.sentence_argument import is_sentence_argument
from bot.cli.plans.split_file import SplitOptions, split_file
from bot.cli.plans.split_sentence import split_sentence
from bot.config.variables import NO_AGENT
from bot.features.agents.batches.copy_names import WrittenSource, parse_source
from bot.features.agents.split.choice.words import split_repository_names
from bot.record.draft import RepeatPeriod
from bot.record.message import MistakeKind
from bot.record.policy import AGENT_NAME_PATTERN
from bot.text.searches import is_search

OPTIONS = (
    click.Option(
        ["--repository", "repositories"],
        metavar="NAME",
        multiple=True,
        help='The repositories that SENTENCE or ITEM is meant for: a name, all, a pattern such as "shop-*", '
        'topic:NAME, or users:LIBRARY for its dependents. Repeat it for several, or write "all except docs". '
        "file:PATH, language:NAME and text:WORDS keep only those that have it, of the others or else of all. "
        "For FILE, the repository that gets its master issue. A local file needs this option.",
    ),
    click.Option(["--yes"], is_flag=True, help="Write the master issue without asking."),
    click.Option(
        ["--agent"],
        metavar="PROFILE",
        default="",
        help="Let the coding agent of this profile read the code and plan. With none, no agent plans.",
    ),
    click.Option(
        ["--no-plan"],
        is_flag=True,
        help="In one repository, file SENTENCE as an issue that an agent does at once. "
        "For several, propose the same issue for each.",
    ),
    click.Option(
        ["--script"],
        metavar="PROFILE",
        default="",
        help="Propose the same issue for each repository, and let this script do them in place of an agent.",
    ),
    click.Option(
        ["--look"],
        is_flag=True,
        help="Preview: first run the script in scratch checkouts, and show its diffs. "
        "Only the repositories in which it changes something get an issue.",
    ),
    click.Option(
        ["--copy"],
        metavar="REPO:PATH",
        default="",
        help="Copy this file or folder to the chosen repositories, or else to those that have that path. "
        "SENTENCE is then optional.",
    ),
    click.Option(
        ["--every"],
        type=click.Choice([period.value for period in RepeatPeriod], case_sensitive=False),
        help="Make the script or the copy a recurring change. `ecos orders` lists and ends those.",
    ),
    build_all_option("Also show the text of each proposed issue."),
)
_WHAT_TO_SPLIT = """Say what to split: a sentence in quotes, a file, or an issue.
  ecos split "add dark mode to web and api"
  ecos split plan.md --repository api
  ecos split 'api#12'"""


def run_split(
    split_item: Callable[[Mapping[str, str], Sequence[str]], int],
    environment: Mapping[str, str],
    words: Sequence[str],
    *,
    repositories: Sequence[str],
    yes: bool,
    agent: str,
    no_plan: bool,
    script: str,
    look: bool,
    copy: str,
    every: str | None,
) -> int:
    """Split the item, sentence or file that the first of ``words`` is, and return the exit code."""
    if repositories:  # Click gives the option only one word of `--repository "shop-*" file:package.json`.
        searches = [*filter(is_search, words if copy else words[1:])]
        repositories = (*repositories, *searches)
        words = [word for word in words if word not in searches]
    source = _parse_copy_option(copy, script)
    if (look or every) and not (script or source):
        option = "--look" if look else "--every"
        raise UserMistake(f"Nothing was written: {option} needs --script PROFILE or --copy REPO:PATH")
    if source and not words:
        words = [f"Copy {source.path} from {source.repository}"]
    if not words:
        return _ask_what_to_split("An argument is missing.")
    options = SplitOptions(
        repositories=split_repository_names(*repositories),
        agent=agent.lower(),
        yes=yes,
        is_plan=not (no_plan or script or source),
        script=script.lower(),
        copy=str(source or ""),
        looks_first=look,
        every=every or "",
    )
    if script:
        check_script(environment, options.script)
    return _split_by_kind_of_argument(split_item, environment, words, options)


def _split_by_kind_of_argument(
    split_item: Callable[[Mapping[str, str], Sequence[str]], int],
    environment: Mapping[str, str],
    words: Sequence[str],
    options: SplitOptions,
) -> int:
    """Find out whether ``words`` begin with an item, a sentence or a file, split that, and return the exit code."""
    is_one_word = len(words[0].split()) == 1
    is_item = is_one_word and not is_file_argument(words[0]) and _names_item(environment, words)
    if not options.is_plan and (options.agent or not is_item):
        option = "--script" if options.script else "--copy" if options.copy else "--no-plan"
        _require_only_sentence(words, options.agent, option)
        return show_and_get_exit_code(split_sentence(environment, words, options), partial(show_reply, environment))
    if options.agent and not AGENT_NAME_PATTERN.fullmatch(options.agent):
        raise UserMistake("Nothing was written: --agent needs the name of a profile, such as kilo")
    if options.agent not in ("", NO_AGENT):
        check_planning_agent(environment, options.agent)
    if not is_one_word and (options.repositories or not _names_item(environment, words)):
        split = split_sentence if is_sentence_argument(words[0]) else split_file
    elif is_one_word and is_file_argument(words[0]):
        split = split_file
    elif options.repositories and not is_item:
        refuse_mistyped_name(words[0])
        raise UserMistake(
            "Nothing was written: --repository needs an issue, a file that exists, or a sentence in quotes"
        )
    elif not any(map(str.isdigit, "".join(words))) and not _names_item(environment, words):
        if len(words) == 1:
            refuse_mistyped_name(words[0])
        return _ask_what_to_split("This is no file and no issue, and a sentence needs quotes.")
    else:
        choice = ("--repository", ",".join(options.repositories)) if options.repositories else ()
        return split_item(environment, (*words, *choice, *options.last_words))
    _refuse_unknown_options(words[1:])
    return show_and_get_exit_code(split(environment, words, options), partial(show_reply, environment))


def _parse_copy_option(value: str, script: str) -> WrittenSource | None:
    if not value:
        return None
    if script:
        raise UserMistake("Nothing was written: --copy needs no script. Leave out --script or --copy")
    if (source := parse_source(value)) is None:
        raise UserMistake(
            "Nothing was written: --copy needs a repository and the path of a file or folder in it, "
            "as in --copy tools:.githooks/pre-commit"
        )
    return source


def _require_only_sentence(words: Sequence[str], agent: str, option: str) -> None:
    _refuse_unknown_options(words[1:])
    if agent:
        raise UserMistake(
            f"Nothing was written: --agent chooses who plans, and with {option} nobody does. "
            "Leave out --agent.\n  Have the work done afterwards: `ecos up`, or `ecos run`"
        )
    if words[1:] or not is_sentence_argument(words[0]):
        advice = ".\n  Give an agent an issue that exists: `ecos run ITEM`" if option == "--no-plan" else ""
        raise UserMistake(f"Nothing was written: {option} needs one sentence of several words, all in quotes{advice}")


def _ask_what_to_split(problem: str) -> int:
    text = f"{problem} {_WHAT_TO_SPLIT}"
    reply = {"ok": False, "message": text, "reason": MistakeKind.MISSING_ARGUMENT.value}
    return show_and_get_exit_code(reply, lambda _: click.echo(text))


def _names_item(environment: Mapping[str, str], words: Sequence[str]) -> bool:
    """Tell whether ``words`` have ``--issue`` or begin with an item, so that the rest of them is feedback."""
    if any(word.startswith("--issue") for word in words):
        return True
    first_words = " ".join(words).split()[:3]
    command = parse_command_words(environment, ("split", *first_words))
    return getattr(command, "issue", None) is not None


def _refuse_unknown_options(words: Sequence[str]) -> None:
    """Raise a usage error for a mistyped option, which the bot would notice only after the master issue is open."""
    if words and words[0].startswith("-"):
        raise click.NoSuchOption(words[0])

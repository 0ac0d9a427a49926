"""``ecos research``: has the running bot check references, and shows the result."""

import re
import time
from collections.abc import Iterator, Mapping

import click

from bot.cli.formatting import bare, show, unmarked
from bot.cli.loopback import ready, speak
from bot.cli.opened import opened, opened_ledger
from bot.cli.terminal import pass_environment
from bot.errors import Outage, UserMistake
from bot.record import codec
from bot.record.payload import Received
from bot.record.research import PapersChecked
from bot.research.bibliography import TEXTS
from bot.research.references import references, unread
from bot.state.repo_settings import masters
from bot.state.views import ref_of
from bot.text.section import without_sections
from bot.vocabulary import Language

PATIENCE, POLL = 600, 0.25
"""Seconds."""


@click.command("research")
@click.option("--papers-sync", is_flag=True, expose_value=False, help="The default and only task.")
@click.option("--domain", metavar="WORDS", help="Also suggest papers about this.")
@click.option("--issue", metavar="ITEM", help="Without it, each master issue that cites papers.")
@pass_environment
def research_command(environment: Mapping[str, str], domain: str | None, issue: str | None) -> int:
    """Check an issue's references, and propose a bibliography.

    The running bot sends their titles, authors and ids to arXiv and Crossref. The exit code is 1 if it could not check.

    \b
    ecos research --papers-sync --domain multi-agent-systems --issue 'WAZAA#29'
    """  # noqa: D301 click's mark for lines that stay as they are
    issues = [*_citing(environment)] if issue is None else [bare(issue)]
    if not issues:
        raise UserMistake(
            'no master issue cites papers: list them under a heading "References", or name an issue with --issue'
        )
    words = ["research", *(() if domain is None else ("--domain", domain))]
    return max(_sync(environment, words, one) for one in issues)


def _citing(environment: Mapping[str, str]) -> Iterator[str]:
    with opened(environment) as found:
        for item in sorted(masters(found.state)):
            known = found.state.items.get(item)
            text = without_sections(found.history.text(known.body)) if known and known.body else ""
            if references(text) or unread(text):
                yield str(ref_of(found.state, item))


def _sync(environment: Mapping[str, str], words: list[str], issue: str) -> int:
    told = speak(environment, {"words": [*words, "--issue", issue]})
    draft = re.search(r"`([0-9a-f]{8})`", told["text"])
    if not told["done"] or draft is None:
        show(unmarked(told["text"]), err=True)
        return 1
    show(f"Checking {issue}; each reference may take a few seconds.\n")
    report, text = _awaited(environment, draft[1])
    outcome = TEXTS[Language.ENGLISH].outcome(outcome=report.outcome.value, draft=report.draft)
    show(unmarked(f"{text}\n\n{outcome}".strip()))
    return 0 if report.complete else 1


def _awaited(environment: Mapping[str, str], draft: str) -> tuple[PapersChecked, str]:
    """The report and its text, once it is decided."""
    for _ in range(round(PATIENCE / POLL)):
        with opened_ledger(environment) as history:
            match [codec.decode(one.entry) for one in history.by_key(f"crew:{draft}:report")]:
                case [Received(PapersChecked() as report), _, *_]:
                    return report, (report.body and history.text(report.body)) or ""
                case [_, _, *_]:
                    break
                case _:
                    ready(environment)  # raises if the bot has ended
        time.sleep(POLL)
    raise Outage(f"draft {draft} has no result: `ecos why {draft}` tells more")

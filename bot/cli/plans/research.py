"""``ecos research``: has the running bot check references, and shows the result."""

from collections.abc import Iterator, Mapping

import click

from bot.cli.client.default_issue import chosen, first_master
from bot.cli.client.ledger import opened, opened_ledger
from bot.cli.output.formatting import bare, show, unmarked
from bot.cli.plans.drafting import ask, awaited, outcome, show_draft
from bot.cli.terminal import pass_environment
from bot.errors import Outage, UserMistake
from bot.features.drafts.research.references import references, unread
from bot.record.draft import PapersChecked
from bot.state.repo_settings import masters_in_order
from bot.state.views import ref_of
from bot.text.section import without_sections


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
    if not issues and domain and (master := first_master(environment)):
        issues = [chosen(master)]
    if not issues:
        raise UserMistake(
            'no master issue cites papers: list them under a heading "References", or name an issue with --issue'
        )
    words = ["research", *(() if domain is None else ("--domain", domain))]
    return max(_sync(environment, words, one) for one in issues)


def _citing(environment: Mapping[str, str]) -> Iterator[str]:
    with opened(environment) as found:
        for item in dict.fromkeys(masters_in_order(found.state)):
            known = found.state.items.get(item)
            text = without_sections(found.history.text(known.body)) if known and known.body else ""
            if references(text) or unread(text):
                yield str(ref_of(found.state, item))


def _sync(environment: Mapping[str, str], words: list[str], issue: str) -> int:
    answer, _, draft = ask(environment, [*words, "--issue", issue])
    if draft is None:
        show(unmarked(answer), err=True)
        return 1
    show(f"Checking {issue}; each reference may take a few seconds.\n")
    report, _ = awaited(environment, draft)
    if not isinstance(report, PapersChecked):
        raise Outage(f"draft {draft} has no result: `ecos why {draft}` tells more")
    with opened_ledger(environment) as history:
        text = (report.body and history.text(report.body)) or ""
    show_draft(text, outcome(report.outcome, draft))
    return 0 if report.complete else 1

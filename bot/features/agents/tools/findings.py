"""Gives the tool ``context`` the findings that a repair can fix."""

from bot.api.caller import Caller
from bot.basics.vocabulary import IssueId
from bot.features.agents.repairs.findings import ORIGIN_BY_KIND, list_quoted_repos, select_findings, word_as_plain_text
from bot.features.agents.tools.repair_instructions import has_feedback_for_whole_pull
from bot.orchestrator.say.audience import Audience
from bot.runner_api.pull_rows import FindingRow
from bot.state.feature_tables.claims import find_closing_items


def list_findings_to_fix(caller: Caller, item: IssueId) -> list[FindingRow]:
    """List what is wrong with the open pull request ``item``, or with the work on the issue ``item``."""
    state = caller.state
    # What a runner's agent reads may end up in the pull request of its own issue, whichever item it asks about.
    reader = caller.grant.only or item
    audience = Audience(state, caller.get_stored_text, caller.ports.pages, state.repositories[reader.repo].snapshot)
    rows: dict[tuple[IssueId, str], FindingRow] = {}
    for pull in (item, *sorted(find_closing_items(item, state))):
        if pull not in state.items or not state.items[pull].is_open_pull:
            continue
        is_for_whole_pull = item == pull or has_feedback_for_whole_pull(pull, item, state)
        for finding in select_findings(item, pull, audience, is_for_whole_pull=is_for_whole_pull):
            quoted_repos = list_quoted_repos(finding, pull)
            if not all(repo in caller.sees and audience.may_read_code(repo) for repo in quoted_repos):
                continue
            text = word_as_plain_text(finding)
            row = FindingRow(
                pull_request=str(caller.format_item_name(pull)),
                on=str(caller.format_item_name(finding.act_on[0])),
                kind=finding.kind.value,
                origin=ORIGIN_BY_KIND[finding.kind],
                text=text,
            )
            rows.setdefault((pull, text), row)  # What a test of the pull request finds counts for each of its issues.
    return [*rows.values()]

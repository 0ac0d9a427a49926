"""Reads each place where ecos shows findings, as the plain text that a person sees there."""

import re
from contextlib import redirect_stdout
from copy import replace
from enum import Enum
from html import unescape
from io import StringIO
from pathlib import Path
from tempfile import TemporaryDirectory

from markdown_it import MarkdownIt

from bot.basics.vocabulary import Language
from bot.cli.client.ledger import LedgerView
from bot.cli.plans.merge import describe_merge_list
from bot.cli.plans.plan_summary import PlanSummary
from bot.cli.plans.review import describe_judged_review, show_review
from bot.config.folder import get_dashboard_address_path
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.stage.outlook import PLAN_OUTLOOKS
from bot.features.oversight.review.plan_command import PlanShown
from bot.features.oversight.review.verdict_rendering import VERDICT_CHECK_NAME
from bot.features.pulls.merging.findings.listing import MergeScope, build_known_requested_pulls, list_findings
from bot.features.pulls.merging.findings.warnings import word_warnings
from bot.features.pulls.merging.request.arguments import JudgeChecks, ListMerge
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.features.pulls.merging.texts import TEXTS as MERGE_TEXTS
from bot.features.pulls.merging.tools.service import fetch_judged_listing
from bot.findings.kinds import FindingKind
from bot.findings.wording import word_finding
from bot.lab.sandbox import acts
from bot.orchestrator.why.waits import STOPPED_BOT_REPORT
from bot.record.plain import to_plain
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.views import get_issue_ref
from tests.dashboard.visitor import URL, Visitor
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.replica.harness import parse_issue_name


class Surface(Enum):
    DESCRIPTION = "the pull request's description"
    CHECK = "the verdict's check"
    PLAN_SUMMARY = "ecos plan"
    WHOLE_PLAN = "ecos plan --all"
    REVIEW_JSON = "ecos plan --json"
    REVIEW_PAGE = "the review's page"
    PLAN_COMMENT = "the plan's comment"
    PLAN_REPLY = "the reply to /ecos plan"
    MERGE_LIST = "ecos merge"
    MERGE_JSON = "ecos merge --json"
    MERGE_PAGE = "the merge's page"
    MERGE_REPLY = "the reply to /ecos merge"


WORDED_BY_EVIDENCE = {FindingKind.OUTSIDE_DEPENDENTS}
"""What is said of a library's users depends on their tests, so its sentences are with those."""


def normalize(text):
    """Return ``text`` without what differs between layouts: line breaks, and the marks of code."""
    return " ".join(text.replace("`", "").split())


def read_html(html):
    return normalize(unescape(re.sub("<.*?>", "", html, flags=re.DOTALL)))


def read_markdown(markdown):
    return read_html(MarkdownIt().render(markdown))


def read_json(value):
    """Return all strings in ``value`` as one text."""
    if isinstance(value, dict):
        return read_json([*value.values()])
    return " ".join(map(read_json, value)) if isinstance(value, list | tuple) else normalize(str(value))


def read_printed(show, *arguments):
    with redirect_stdout(StringIO()) as printed:
        show(*arguments)
    return normalize(printed.getvalue())


def say_what_happened(finding, night, language):
    if finding.kind in WORDED_BY_EVIDENCE:
        return normalize(word_warnings([finding], view(night), language)[0].words).partition(". ")[0]
    return normalize(word_finding(finding, language).words)


def fetch_findings(night):
    """Fetch all findings about a merge of the plan."""
    audience = view(night)
    send = night.log_calls.ports.github.send
    listing, prediction = night.run(fetch_judged_listing(night.get_item_id(night.plan), audience, send))
    pulls = build_known_requested_pulls(prediction.listed, audience, prediction.reaches)
    scope = MergeScope(pulls, listing.observed, listing.comments)
    return list_findings(scope, audience)


def read_surfaces(night):
    """Read all surfaces in the language of ``night``, but the reply to ``/ecos merge``, which may begin a merge."""
    anna = Visitor(night, "anna")
    checks = [write.check for write in night.iter_app_writes() if write.check]
    return {
        Surface.DESCRIPTION: read_markdown(night.description),
        Surface.CHECK: read_markdown([row.output.summary for row in checks if row.name == VERDICT_CHECK_NAME][-1]),
        **(read_terminal(night) if night.state.policy.language is Language.ENGLISH else {}),
        Surface.REVIEW_PAGE: read_html(anna.html(night.path)),
        Surface.PLAN_COMMENT: read_markdown(night.list_roll_up_texts(night.plan)[-1]),
        Surface.MERGE_PAGE: read_html(anna.html(night.merge_path)),
        Surface.PLAN_REPLY: read_markdown(tell(night, "/ecos plan")),
    }


def read_terminal(night):
    """Read what the terminal prints, which is always English."""
    plan = night.get_item_id(night.plan)
    ledger = LedgerView(night.history, night.state)
    audience = ledger.build_audience()
    pulls = tuple(str(get_issue_ref(night.state, pull)) for pull in find_open_pulls(plan, audience))
    judged = night.ask(JudgeChecks(pulls, night.plan))
    review, prediction = describe_judged_review(plan, audience, night.collect_live_facts(), pulls, judged)
    summary = PlanSummary(PlanShown(plan, prediction), review, ledger, STOPPED_BOT_REPORT)
    merge_list = night.ask(ListMerge(night.plan))
    with TemporaryDirectory() as folder:
        # Without a dashboard, the address of a proposal would be read from a ledger on disk.
        get_dashboard_address_path(Path(folder)).write_text(URL, "utf-8")
        printed_summary = read_printed(summary.show, {"ECOS_DATA_DIR": folder})
    return {
        Surface.PLAN_SUMMARY: printed_summary,
        Surface.WHOLE_PLAN: read_printed(show_review, to_plain(review)),
        Surface.REVIEW_JSON: read_json(to_plain(review)),
        Surface.MERGE_LIST: normalize("\n".join(describe_merge_list(merge_list))),
        # The lines of a note have its words again.
        Surface.MERGE_JSON: read_json(to_plain([replace(row, note_lines=()) for row in merge_list.warnings])),
    }


def has_review_in_comment(night):
    """Return whether the plan is ready for its review. Until then, its comment only says whose turn it is."""
    return PLAN_OUTLOOKS.of(night.state)[night.get_item_id(night.plan)].has_review


def read_brief_and_home(night):
    entries = (describe_entry(entry, view(night), language=night.state.policy.language) for entry in read_needs(night))
    return read_markdown("\n".join(entries)), read_html(Visitor(night, "anna").html("/"))


def tell(night, command):
    """Write ``command`` under the plan, and return the first reply to it."""
    earlier = len(night.list_reply_texts(night.plan))
    night.comment("anna", night.plan, command)
    night.wait(10_000)
    return night.list_reply_texts(night.plan)[earlier]


def tell_merge(night):
    """Write ``/ecos merge``, and return the reply and whether it was accepted. Nothing is merged in the end."""
    # A request that stands while a check runs can still be cancelled.
    for pull in map(parse_issue_name, night.pulls.values()):
        night.act(acts.SetStatus("anna", pull.repo, "ci", "pending", pull.number))
    earlier = MERGE_REQUESTS.of(night.state)
    reply = read_markdown(tell(night, "/ecos merge"))
    is_accepted = MERGE_REQUESTS.of(night.state) != earlier
    asks_again = read_markdown(MERGE_TEXTS[night.state.policy.language].unconfirmed(has_options=False)) in reply
    assert is_accepted != asks_again, reply
    if is_accepted:
        tell(night, "/ecos merge --cancel")
    return reply, is_accepted


def delete_own_comments(night):
    """Delete all that ecos has said under the plan."""
    for comment in night.list_own_comments(night.plan):
        night.act(acts.DeleteComment("anna", comment.id))

"""Notes a colleague's comment when it arrives, if an agent is yet to read it.

The user then learns at once that the work will wait. This is no guard: each attempt notes all comments that it gets.
"""

from collections.abc import Iterator

from bot.api.comments import has_words_of_person
from bot.basics.vocabulary import IssueId, Permission
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.record.detail import FeatureDetail
from bot.record.inbound import CommentDeleted, CommentWritten, Inbound
from bot.record.kind import kind
from bot.record.snapshots import Actor
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.feature_tables.consent import (
    NOTED_REQUESTS,
    CommentWithdrawn,
    RequestComment,
    RequestKind,
    RequestNoted,
    WorkRequest,
    move_to_end_of_second,
)
from bot.state.feature_tables.run_requests import RUN_REQUESTS, find_script, lacks_required_label
from bot.state.model import State
from bot.state.own_texts import is_users_account
from bot.text.relations import build_grammar_settings
from bot.work.runnable import list_issues_to_run
from bot.work.status import WorkModel


@kind("comment-for-agent")
class CommentForAgent(FeatureDetail):
    """The detail that an agent is yet to read the comment, and that it says more than commands or thanks."""


def note_comment(inbound: Inbound, situation: Situation) -> Decision:
    """Note a comment as a request, and withdraw that if the comment is deleted."""
    match inbound:
        case CommentWritten(item=item, comment=comment) if situation.observed.details.get(CommentForAgent) is not None:
            # No agent gets an outsider's comment.
            if not situation.get_permission(comment.author.id, item.id.repo).is_at_least(Permission.TRIAGE):
                return EMPTY_DECISION
            at = move_to_end_of_second(comment.updated_at) if inbound.edited else comment.created_at
            source = RequestComment(comment.id, comment.body and situation.kept.get(comment.body, comment.body))
            request = WorkRequest(RequestKind.FEEDBACK, comment.author, at, item.id, comment=source)
            return Decision((RequestNoted(item.id, request),))
        case CommentDeleted(item=item, comment=comment_id):
            noted = NOTED_REQUESTS.of(situation.known).get(item.id, ())
            is_noted = any(request.comment_id == comment_id for request in noted)
            return Decision((CommentWithdrawn(item.id, comment_id),)) if is_noted else EMPTY_DECISION
        case _:
            return EMPTY_DECISION


def _is_colleagues_comment_for_agent(written: CommentWritten, state: State) -> bool:
    author = written.comment.author
    if written.imported or author.bot or is_users_account(author, state) or written.item.id not in state.items:
        return False
    issues = list_issues_to_run(written.item.id, WorkModel(state, lambda _: True))
    return any(_awaits_agent(issue, state) for issue in issues)


def _awaits_agent(issue: IssueId, state: State) -> bool:
    is_given_to_agents = issue in RUN_REQUESTS.of(state) or not lacks_required_label(issue, state)
    return is_given_to_agents and not find_script(issue, state) and find_closing_pull(issue, state) is None


def _list_users_to_authorize(inbound: Inbound, state: State) -> Iterator[Actor]:
    if isinstance(inbound, CommentWritten) and _is_colleagues_comment_for_agent(inbound, state):
        yield inbound.comment.author


async def _read_comment(request: GatherRequest, sources: GatherSources) -> GatheredDetails:
    written = request.inbound
    if not isinstance(written, CommentWritten) or (body := written.comment.body) is None:
        return (), ()
    if not _is_colleagues_comment_for_agent(written, request.state):
        return (), ()
    text = (await sources.read_texts(TextRequest((body,), (), build_grammar_settings()))).contents.get(body, "")
    # `/ecos repair` notes its own request.
    has_words = has_words_of_person(text, written.item.id, request.state, counts_feedback=False, counts_thanks=False)
    return ((CommentForAgent(),) if has_words else ()), ()


NEEDS = DecisionNeeds(lambda *_: (), _list_users_to_authorize, _read_comment)

"""Translates what people write below an item: comments of its thread, reviews, and comments on lines of a diff."""

from bot.basics.record import Record, replace
from bot.basics.vocabulary import CommentId, IssueId, ItemKind
from bot.github.objects import Comment, GitHubItem, parse_review_stance, to_actor, to_instant
from bot.github.own.question_comment import is_question_or_answer
from bot.record.comment import CommentKind, make_comment_id
from bot.record.inbound import CommentDeleted, CommentSnapshot, CommentWritten, Inbound, ReviewDismissed
from bot.record.text import Place
from bot.text.skills import NOT_PLANNED_REASONS
from bot.webhooks.translate.shapes import CommentEvent, ReviewCommentEvent, ReviewEvent
from bot.webhooks.translate.text_collector import TextCollector


class _CommentParts(Record):
    """A ``comment`` of any kind, with the ``item`` that it is on and ecos's id for it."""

    item: GitHubItem
    comment: Comment
    id: CommentId
    kind: ItemKind | None = None
    """The kind of the item, for payloads in which the item itself does not show it."""


def translate_comment_written(
    collector: TextCollector, event: CommentEvent | ReviewCommentEvent, *, edited: bool
) -> Inbound:
    return _build_comment_written(collector, event, _extract_comment_parts(event), edited=edited)


def translate_comment_deleted(collector: TextCollector, event: CommentEvent | ReviewCommentEvent) -> Inbound:
    parts = _extract_comment_parts(event)
    item = collector.build_item_snapshot(parts.item, event.repository, parts.kind)
    return CommentDeleted(collector.build_source(event), item, parts.id)


def translate_review_written(collector: TextCollector, event: ReviewEvent, *, edited: bool) -> Inbound | None:
    """Translate the webhook of a review that was submitted or edited.

    Return ``None`` for a new review without a text or a stance: GitHub sends one with each comment on a
    line. If GitHub does not say when a review was changed, the time of its pull request is used.
    """
    review = event.review
    pull = event.pull_request
    stance = parse_review_stance(review.state)
    if not (review.body or stance or edited):
        return None
    changed_at = review.updated_at or pull.updated_at
    comment = Comment(review.id, review.submitted_at or changed_at, changed_at, review.body, review.user)
    review_id = make_comment_id(CommentKind.REVIEW, review.id)
    parts = _CommentParts(pull, comment, review_id, ItemKind.PULL_REQUEST)
    written = _build_comment_written(collector, event, parts, edited=edited)
    return replace(written, stance=stance, commit=review.commit_id) if stance else written


def translate_review_dismissed(collector: TextCollector, event: ReviewEvent) -> Inbound:
    pull = IssueId(event.repository.id, event.pull_request.number)
    review = make_comment_id(CommentKind.REVIEW, event.review.id)
    return ReviewDismissed(collector.build_source(event), pull, review, to_actor(event.review.user))


def _extract_comment_parts(event: CommentEvent | ReviewCommentEvent) -> _CommentParts:
    comment = event.comment
    if isinstance(event, CommentEvent):
        return _CommentParts(event.issue, comment, make_comment_id(CommentKind.COMMENT, comment.id))
    review_comment_id = make_comment_id(CommentKind.REVIEW_COMMENT, comment.id)
    return _CommentParts(event.pull_request, comment, review_comment_id, ItemKind.PULL_REQUEST)


def _build_comment_written(
    collector: TextCollector,
    event: CommentEvent | ReviewCommentEvent | ReviewEvent,
    parts: _CommentParts,
    *,
    edited: bool,
) -> CommentWritten:
    comment = parts.comment
    place = Place(event.repository.id, parts.item.number, parts.id)
    previous_body = event.changes.body.from_ if event.changes and event.changes.body else None
    author = to_actor(comment.user)
    source = collector.build_source(event)
    # the text of an ignored bot's own comment, such as one by ecos, is kept only if a restored ledger may need it
    is_ignored = collector.is_ignored_bot(author, place.repo) and author.id == source.sender.id
    keeps_text = not is_ignored or is_question_or_answer(comment.body or "")
    return CommentWritten(
        source,
        collector.build_item_snapshot(parts.item, event.repository, parts.kind),
        CommentSnapshot(
            parts.id,
            author,
            collector.store_text(comment.body, place) if comment.body and keeps_text else None,
            to_instant(comment.created_at),
            to_instant(comment.updated_at),
        ),
        edited,
        replaced=collector.store_text(previous_body, place) if previous_body is not None and keeps_text else None,
        not_planned=parts.item.state_reason in NOT_PLANNED_REASONS,
    )

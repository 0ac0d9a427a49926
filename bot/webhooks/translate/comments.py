"""Translates what people write below an item: comments of its thread, reviews, and comments on lines of a diff."""

from bot.frozen import dataclass, replace
from bot.github.objects import Comment, Item, actor, instant, verdict_of
from bot.github.own.question_comment import is_question_or_answer
from bot.record.comment import CommentKind, make_comment_id
from bot.record.inbound import (
    CommentDeleted,
    CommentSnapshot,
    CommentWritten,
    Inbound,
    ReviewDismissed,
)
from bot.record.text import Place
from bot.text.skills import NOT_PLANNED
from bot.vocabulary import CommentId, IssueId, ItemKind
from bot.webhooks.translate.nouns import TextCollector
from bot.webhooks.translate.shapes import CommentEvent, ReviewCommentEvent, ReviewEvent


@dataclass(frozen=True, slots=True)
class _CommentParts:
    """A ``comment`` on ``item``; ``kind``: that of the item, where the payload does not contain it."""

    item: Item
    comment: Comment
    id: CommentId
    kind: ItemKind | None = None


def comment_written(
    collector: TextCollector, event: CommentEvent | ReviewCommentEvent, *, edited: bool
) -> Inbound:
    return _written(collector, event, _comment_parts(event), edited=edited)


def comment_deleted(collector: TextCollector, event: CommentEvent | ReviewCommentEvent) -> Inbound:
    parts = _comment_parts(event)
    item = collector.item(parts.item, event.repository, parts.kind)
    return CommentDeleted(collector.source(event), item, parts.id)


def review_written(collector: TextCollector, event: ReviewEvent, *, edited: bool) -> Inbound | None:
    """``None`` for a review without a text or a verdict: GitHub sends one with each comment on a line.

    Where GitHub does not say when a review was changed, the time of its pull request is used.
    """
    review = event.review
    pull = event.pull_request
    verdict = verdict_of(review.state)
    if not (review.body or verdict or edited):
        return None
    changed = review.updated_at or pull.updated_at
    comment = Comment(review.id, review.submitted_at or changed, changed, review.body, review.user)
    id_ = make_comment_id(CommentKind.REVIEW, review.id)
    parts = _CommentParts(pull, comment, id_, ItemKind.PULL_REQUEST)
    written = _written(collector, event, parts, edited=edited)
    return replace(written, verdict=verdict, commit=review.commit_id) if verdict else written


def review_dismissed(collector: TextCollector, event: ReviewEvent) -> Inbound:
    pull = IssueId(event.repository.id, event.pull_request.number)
    review = make_comment_id(CommentKind.REVIEW, event.review.id)
    return ReviewDismissed(collector.source(event), pull, review, actor(event.review.user))


def _comment_parts(event: CommentEvent | ReviewCommentEvent) -> _CommentParts:
    comment = event.comment
    if isinstance(event, CommentEvent):
        return _CommentParts(event.issue, comment, make_comment_id(CommentKind.COMMENT, comment.id))
    id_ = make_comment_id(CommentKind.REVIEW_COMMENT, comment.id)
    return _CommentParts(event.pull_request, comment, id_, ItemKind.PULL_REQUEST)


def _written(
    collector: TextCollector,
    event: CommentEvent | ReviewCommentEvent | ReviewEvent,
    parts: _CommentParts,
    *,
    edited: bool,
) -> CommentWritten:
    comment = parts.comment
    place = Place(event.repository.id, parts.item.number, parts.id)
    before = event.changes.body.from_ if event.changes and event.changes.body else None
    author = actor(comment.user)
    source = collector.source(event)
    # the text of an ignored bot's own comment, such as one by ecos, is kept only if a restored ledger may need it
    ignored = collector.ignores(author, place.repo) and author.id == source.sender.id
    kept = not ignored or is_question_or_answer(comment.body or "")
    return CommentWritten(
        source,
        collector.item(parts.item, event.repository, parts.kind),
        CommentSnapshot(
            parts.id,
            author,
            collector.lay_aside(comment.body, place) if comment.body and kept else None,
            instant(comment.created_at),
            instant(comment.updated_at),
        ),
        edited,
        replaced=collector.lay_aside(before, place) if before is not None and kept else None,
        not_planned=parts.item.state_reason in NOT_PLANNED,
    )

"""Checks what ecos reads from real answers about issues, pull requests and their comments."""

import json

from bot.basics.vocabulary import DeliveryId, IssueRef, ItemKind
from bot.features.pulls.merging.remote.sending import send_merge
from bot.features.pulls.merging.request.facts import MergeOutcome
from bot.features.upkeep.polling import webhooks
from bot.github import changes, comment, listing, native_relations, reader, thumbs
from bot.github.writes import label, new_issue, own_comments, reply, single_call
from bot.github.writes.task import WritePerformed
from bot.record.comment import CommentKind
from bot.webhooks.translate import Texts, TranslatedDelivery, translate
from tests.conformance.answers.harness import ITEM, NOW
from tests.webhooks.deliveries import ISSUE, REPOSITORY


def translate_polled(event, payload):
    """Return what ecos logs when polling hands it this part of an answer as a webhook, or None if it logs nothing."""
    body = json.dumps({"repository": REPOSITORY, "installation": {"id": 1}} | payload).encode()
    texts = Texts(lambda: bytes(16), is_agent=lambda bot, repo: True)
    translated = translate(event, DeliveryId("polled"), body, texts)
    return translated.inbound if isinstance(translated, TranslatedDelivery) else None


def _get_state(item):
    return "merged" if (item.get("pull_request") or item).get("merged_at") else item["state"]


def _compare_items(items, rows):
    for item, row in zip(items, rows, strict=True):
        assert (item.number, item.title) == (row["number"], row["title"])
        assert item.state.value == _get_state(row)
        assert item.author.login == row["user"]["login"]
        assert (item.kind is ItemKind.PULL_REQUEST) == ("pull_request" in row)
        assert [*item.labels] == [entry["name"] for entry in row["labels"]]
        assert row["repository_url"].endswith(f"/{item.repository}")
        polled = translate_polled("issues", {"action": "opened", "issue": row, "sender": row["user"]})
        assert (polled.item.id.number, polled.item.state) == (item.number, item.state)


async def check_issue(recording):
    issue = recording.body
    runner = recording.build_runner_client()
    _compare_items([reader.read_item(recording.answer), await runner.fetch_issue(ITEM)], [issue] * 2)
    is_open = issue["state"] == "open"
    assert await recording.build_merge_client().is_item_open(1) == is_open
    assert await runner.has_issue_ended(IssueRef(ITEM.repo, issue["number"])) != is_open
    for entry in issue["labels"]:
        task = recording.build_write_task(write_input=label.Label(entry["name"]), present=True)
        assert (await label.write_label(task)).already


async def check_issues(recording):
    items = listing.read_items(recording.answer)
    _compare_items(items, recording.body)
    assert native_relations.read_related_items(recording.answer) == [*items]
    assert [entry.json for entry in changes.ITEMS.parse_page(recording.answer)] == recording.body


async def check_timeline(recording):
    mentions = [event for event in recording.body if event["event"] == "cross-referenced"]
    sources = [event["source"]["issue"] for event in mentions]
    _compare_items(listing.read_cross_references(recording.answer), sources)


async def check_events(recording):
    assert [entry.json for entry in changes.EVENTS.parse_page(recording.answer)] == recording.body


async def check_issue_events(recording):
    await check_events(recording)
    names = {event["event"] for event in recording.body}
    ready_at = await recording.build_merge_client().fetch_ready_time(1)
    assert bool(ready_at) == ("ready_for_review" in names)
    was_replaced = bool(names & {"base_ref_changed", "head_ref_force_pushed"})
    assert await recording.build_merge_client().was_retargeted_or_force_pushed(1, NOW) == was_replaced


def _compare_comments(comments, rows, kind):
    event, item_key = webhooks._COMMENT_WEBHOOKS[kind]
    for fetched, row in zip(comments, rows, strict=True):
        assert (fetched.body or "", fetched.author.id) == (row["body"], row["user"]["id"])
        assert row[f"{item_key}_url"].endswith(f"/{fetched.number}")
        payload = {"action": "created", item_key: ISSUE, "comment": row, "sender": row["user"]}
        assert translate_polled(event, payload).comment.id == fetched.id


async def check_comments(recording):
    rows = recording.body
    _compare_comments(listing.read_comments(recording.answer), rows, CommentKind.COMMENT)
    assert len(await recording.build_feedback_reader().fetch_comments()) == len(rows)
    for author in {row["user"]["id"] for row in rows}:
        task = recording.build_write_task(me=author)
        found = await own_comments.find_own_comments(task, lambda marker: True, None)
        own_ids = [row["id"] for row in rows if row["user"]["id"] == author]
        assert [own.id for own in found.comments] == own_ids


async def check_line_comments(recording):
    rows = recording.body
    _compare_comments(listing.read_review_comments(recording.answer), rows, CommentKind.REVIEW_COMMENT)
    unresolved = await recording.build_feedback_reader().fetch_unresolved_line_comments()
    assert [entry.path for entry in unresolved] == [row["path"] for row in rows]


async def check_comment(recording):
    row = recording.body
    assert comment.read_comment_body(recording.answer) == row["body"]
    is_edited = row["created_at"] != row["updated_at"]
    assert comment.read_current_comment(recording.answer).edited == is_edited
    assert own_comments.parse_comment(row).author == row["user"]["id"]


async def check_reactions(recording):
    votes = [row for row in recording.body if row["content"] in ("+1", "-1")]
    expected = {row["id"]: row["content"] == "+1" for row in votes}
    assert {thumb.id: thumb.up for thumb in thumbs.read_thumbs(recording.answer)} == expected


async def check_reviews(recording):
    reviews = await recording.build_feedback_reader().fetch_reviews()
    for review, row in zip(reviews, recording.body, strict=True):
        has_stance = row["state"] not in ("COMMENTED", "PENDING")
        assert review.stance == (row["state"].lower() if has_stance else None)


async def check_pull(recording):
    row = recording.body
    pull = await recording.build_merge_client().fetch_pull(1)
    assert (pull.head_commit, pull.base_name) == (row["head"]["sha"], row["base"]["ref"])
    head_repository = row["head"]["repo"] or {}
    assert pull.is_from_own_repository == (head_repository.get("id") == row["base"]["repo"]["id"])
    assert pull.is_for_default_branch == (pull.base_name == row["base"]["repo"]["default_branch"])
    assert (await recording.build_feedback_reader().fetch_pull()).mergeable == row["mergeable"]
    runner = recording.build_runner_client()
    assert await runner.read_description(ITEM) == (row["body"] or "")
    assert await runner.was_closed_unmerged(ITEM) == (_get_state(row) == "closed")
    assert await runner.find_merge_commit(ITEM) == (row["merge_commit_sha"] if row["merged"] else "")
    payload = {"action": "opened", "pull_request": row, "sender": row["user"]}
    polled = translate_polled("pull_request", payload)
    assert (polled.head, polled.item.state.value) == (pull.head_commit, _get_state(row))


async def check_pulls(recording):
    rows = {row["number"]: row for row in recording.body}
    heads = {number: row["head"]["sha"] for number, row in rows.items()}
    assert {head.number: head.commit for head in listing.read_pull_heads(recording.answer)} == heads
    recent = await recording.build_merge_client().fetch_recent_pulls(len(rows))
    assert [pull.number for pull in recent] == [*rows]
    pull = await recording.build_runner_client().find_branch_pull(ITEM.repo, "work")
    assert pull.state == _get_state(rows[pull.number]) if rows else pull is None


async def check_new_issue(recording):
    task = recording.build_write_task(write_input=new_issue.NewIssue("A title"))
    result = await new_issue.file_issue(task)
    assert result.details.get(new_issue.IssueFiled).number == recording.body["number"]


async def check_new_comment(recording):
    assert (await reply.post_reply(recording.build_write_task())).comment == recording.body["id"]


async def check_merge(recording):
    result = await send_merge(recording.build_write_task(), recording.call)
    assert result.details.get(MergeOutcome).merge_commit == recording.body["sha"]


async def check_label_removal(recording):
    task = recording.build_write_task(write_input=label.Label("blocked"))
    assert isinstance(await label.write_label(task), WritePerformed)


async def check_status_only(recording):
    """Check an answer whose status is all that ecos needs."""
    result = await single_call.send_prepared_call(recording.build_write_task(write_input=recording.call))
    assert isinstance(result, WritePerformed)

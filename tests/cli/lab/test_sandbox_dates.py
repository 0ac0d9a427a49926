"""``ecos sandbox`` begins today, and a story's past is as old as it was at the story's first act."""

from copy import replace

import pytest

from bot.basics.vocabulary import DAY, Instant
from bot.cli.lab import sandbox
from bot.lab.sandbox.stories.story import parse_story

pytestmark = pytest.mark.slow

TODAY = Instant(30_000 * DAY)
STORY = """
name: past
ecosystem:
  app: ecos
  owners: {noor: {kind: user}}
  repositories:
    noor/api:
      visibility: public
      issues:
        - {number: 1, by: noor, title: Undated}
        - number: 2
          by: noor
          title: Dated
          opened: 2025-11-01T09:00:00Z
          closed: 2025-11-08T09:00:00Z
          comments: [{at: 2025-11-06T09:00:00Z, by: noor, body: Soon}]
acts:
  - {at: 2025-11-11T09:00:00Z, by: noor, comment: "api#1", body: Hello}
expect:
  - {kind: no-comment, on: "api#2"}
"""


def build_store(story, folder, monkeypatch):
    monkeypatch.setattr(sandbox, "wall_clock", lambda: TODAY)
    return sandbox._build_initial_store(story, sandbox.Options(0, folder, None, None))


def test_dates_of_a_story_move_to_today_together_with_its_first_act(tmp_path, monkeypatch):
    store = build_store(parse_story(STORY, "past.yml"), tmp_path, monkeypatch)

    undated, dated = (store.issues[item] for item in sorted(store.issues))
    (comment,) = store.comments.values()
    assert undated.created_at == TODAY - DAY
    assert (dated.created_at, dated.closed_at) == (TODAY - 10 * DAY, TODAY - 3 * DAY)
    assert comment.created_at == TODAY - 5 * DAY


def test_story_without_acts_keeps_its_dates(tmp_path, monkeypatch):
    story = parse_story(STORY, "past.yml")

    store = build_store(replace(story, acts=(), starts=Instant(0)), tmp_path, monkeypatch)

    assert store.issues[max(store.issues)].created_at == story.starts - 10 * DAY

"""After any issue transfers and visibility changes, no text of ecos names anything that its readers may not see."""

from collections.abc import Generator, Iterator
from dataclasses import dataclass
from functools import cache

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.basics.vocabulary import IssueId, RepoName, Visibility
from bot.github.writes import clean_up
from bot.github.writes.own_comments import DeletedComments
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.model.store import Store
from bot.state.fold import transfers
from tests.replica.harness import ReplicaHarness, build_seeded_store, build_test_policy

pytestmark = pytest.mark.slow

REPOS = ("Alder", "Birch", "Cedar")
TITLES = ("ashen", "bronze", "copper", "dusky", "ebony", "fawn")
"""One of each item, so that a text tells whom it names; the first item of a repository is a master issue."""


@dataclass(frozen=True)
class Step:
    """``what``: a text for ``item``, which may name the ``other``; a move of ``item`` to ``repo``; or a new
    visibility of ``repo``.
    """

    what: str | Visibility
    item: int = 0
    other: int = 1
    repo: int = 0


MOVE = "move"
TEXTS = ("Depends on {}", "/ecos link {} as uses", "/ecos status {}", "/ecos graph {}", "/ecos why {}", "/ecos status")
steps = st.lists(
    st.builds(
        Step,
        what=st.sampled_from((*TEXTS, *[MOVE] * 4, *Visibility)),
        item=st.integers(0, len(TITLES) - 1),
        other=st.integers(0, len(TITLES) - 1),
        repo=st.integers(0, len(REPOS) - 1),
    ),
    min_size=3,
    max_size=8,
)


@cache
def store_of(visible: tuple[Visibility, ...]) -> Store:
    repositories = "".join(
        f"""
    gerivdb/{name}:
      visibility: {visible[nth]}
      roles: {{anna: admin}}
      issues:
        - {{number: 1, by: anna, title: {TITLES[2 * nth]}}}
        - {{number: 2, by: anna, title: {TITLES[2 * nth + 1]}}}"""
        for nth, name in enumerate(REPOS)
    )
    return build_seeded_store(f"""
name: moves
ecosystem:
  app: ecos
  owners: {{gerivdb: {{enterprise: geri}}}}
  users: {{anna: {{enterprise: geri}}}}
  repositories:{repositories}
acts: [{{at: 2026-03-02T09:00:00Z, by: anna, comment: "Alder#1", body: never played}}]
expect: []
""")


def play(visible: tuple[Visibility, ...], steps: list[Step]) -> ReplicaHarness:
    masters = [f"gerivdb/{name}#1" for name in REPOS]
    harness = ReplicaHarness(store=store_of(visible), policy=build_test_policy(master_issues=masters))
    harness.run_until_idle()
    for step in steps:
        item, other = (at(harness, title) for title in (step.item, step.other))
        name = RepoName("gerivdb", REPOS[step.repo])
        try:
            if isinstance(step.what, Visibility):
                harness.act(acts.ChangeVisibility("anna", name, step.what))
            elif step.what == MOVE:
                ref = written(harness, item)
                repo, _, number = ref.partition("#")
                harness.act(acts.TransferIssue("anna", RepoName("gerivdb", repo), int(number), name))
            else:
                harness.comment("anna", written(harness, item), step.what.format(written(harness, other)))
        except Refusal:
            continue  # GitHub moves nothing to where more people may read it, nor to where it is
        harness.run_until_idle()
        harness.wait(90_000)
    return harness


def at(harness: ReplicaHarness, title: int) -> IssueId:
    """Where the item is now."""
    (found,) = (issue.at for issue in harness.world.store.issues.values() if issue.title == TITLES[title])
    return found


def written(harness: ReplicaHarness, item: IssueId) -> str:
    return f"{harness.world.store.repositories[item.repo].name}#{item.number}"


def told_too_much(harness: ReplicaHarness) -> Iterator[str]:
    """What ecos shows to people who may not see it: titles of items, and names of repositories that it links."""
    store = harness.world.store
    seen = [(comment.on.repo, comment.body) for comment in store.comments.values() if comment.author == store.app.user]
    seen += [(item.at.repo, item.body or "") for item in store.issues.values()]
    for where, text in seen:
        for nth, title in enumerate(TITLES):
            if title in text and not may_see(store, where, at(harness, nth).repo):
                yield f"{title} in {store.repositories[where].name}: {text}"
        for repo in store.repositories.values():
            if f"[{repo.name}\\#" in text and not may_see(store, where, repo.id):
                yield f"{repo.name} in {store.repositories[where].name}: {text}"


def may_see(store: Store, where: int, repo: int) -> bool:
    """Whether all who read ``where`` may read ``repo``, which is of the same owner."""
    here, there = (
        next(repository for id_, repository in store.repositories.items() if id_ == of) for of in (where, repo)
    )
    if here.id == there.id or there.visibility is Visibility.PUBLIC:
        return True
    return there.visibility is Visibility.INTERNAL and here.visibility is not Visibility.PUBLIC


OPEN, HIDDEN = Visibility.PUBLIC, Visibility.PRIVATE
BETWEEN_PRIVATE = [Step("/ecos status {}", 0, 1), Step("Depends on {}", 0, 1), Step(MOVE, 0, repo=1)]
INTO_HIDING = [Step("/ecos status {}", 2, 0), Step("/ecos status {}", 1, 0), Step(MOVE, 0, repo=2)]


@given(st.tuples(*[st.sampled_from(Visibility)] * len(REPOS)), steps)
@example((HIDDEN, HIDDEN, OPEN), BETWEEN_PRIVATE)
@example((OPEN, OPEN, HIDDEN), INTO_HIDING)
@example((OPEN, OPEN, OPEN), [*INTO_HIDING, Step(HIDDEN, repo=2)])
@example((OPEN, OPEN, OPEN), [Step("/ecos link {} as uses", 4, 0), Step(MOVE, 4), Step(Visibility.INTERNAL, repo=2)])
@example((OPEN, OPEN, OPEN), [Step("/ecos status {}", 5, 2), Step(MOVE, 5), Step(HIDDEN, repo=1)])
def test_bot_texts_name_no_hidden_item_after_transfers_and_visibility_changes(
    visible: tuple[Visibility, ...], steps: list[Step]
) -> None:
    assert list(told_too_much(play(visible, steps))) == []


@pytest.mark.parametrize("hidden", [False, True], ids=["moved away", "hidden"])
def test_in_flight_reply_is_withdrawn_when_the_issue_it_names_becomes_hidden(hidden: bool) -> None:
    for moment in range(150, 400, 25):
        harness = ReplicaHarness(store=store_of((OPEN, OPEN, HIDDEN)), policy=build_test_policy(master_issues=[]))
        harness.run_until_idle()
        harness.comment("anna", written(harness, at(harness, 2)), "/ecos status Alder#1")
        harness.wait(moment)
        name, cedar = RepoName("gerivdb", "Alder"), RepoName("gerivdb", "Cedar")
        harness.act(
            acts.ChangeVisibility("anna", name, HIDDEN) if hidden else acts.TransferIssue("anna", name, 1, cedar)
        )
        harness.run_until_idle()

        assert list(told_too_much(harness)) == []


def test_leak_check_detects_bot_comments_left_on_a_transferred_issue(monkeypatch: pytest.MonkeyPatch) -> None:
    def leave(_: object) -> Generator[object, object, DeletedComments]:
        yield from ()
        return DeletedComments(0)

    monkeypatch.setattr(clean_up, "_delete_transferred_comments", leave)

    assert list(told_too_much(play((HIDDEN, HIDDEN, OPEN), BETWEEN_PRIVATE)))


def test_leak_check_detects_title_left_in_other_threads_after_transfer_to_private_repo(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(transfers, "follow_transfer", lambda *_: None)

    assert list(told_too_much(play((OPEN, OPEN, HIDDEN), INTO_HIDING)))

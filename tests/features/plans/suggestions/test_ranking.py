"""Which plan the ranking names for an item, and when it names none."""

from copy import replace
from random import Random

import pytest

from benchmarks.inputs.tracker import OWNER, Tracker
from bot.basics.vocabulary import DAY, HOUR, Index, IssueId, ItemKind, ItemState, Relation, UserId, Visibility
from bot.features.plans.suggestions.ranking import PlanRanking, TermCache
from bot.record.link import Link
from bot.record.snapshots import Actor
from bot.record.text import read_span
from bot.state.feature_tables.unlinked_pairs import record_unlinking
from bot.text.section import set_section

TASKS = "## Tasks\n- [ ] Send invoices by mail as PDF\n- [ ] Store gift cards\n"
MINUTE = HOUR // 60
MUCH_LATER = 100 * DAY
COLLEAGUE = Actor(UserId(2), "colleague")
PULL = ItemKind.PULL_REQUEST
FAINTLY_SIMILAR = "Invoices lose their footer, logo, margins and address in a PDF viewer"


class Shop(Tracker):
    """Two public repositories and a private one. ``plan`` is in the first."""

    def __init__(self, plan_text=TASKS):
        super().__init__()
        self.shop = self.add_repository("shop")
        self.mailer = self.add_repository("mailer")
        self.vault = self.add_repository("vault", Visibility.PRIVATE)
        self.plan = self.file_plan("Winter release", plan_text)

    def file(self, title, body="", *, repo=None, at=MUCH_LATER, part_of=None, **options):
        item = IssueId(repo or self.shop, len(self.state.items) + 1)
        self.open_item(item, title, body, at=at, **options)
        if part_of:
            self.link(item, Relation.PART_OF, part_of)
        return item

    def file_plan(self, title, body="", *, at=0, **options):
        plan = self.file(title, body, at=at, **options)
        self.track(plan)
        return plan

    def rank(self, cache=None):
        return PlanRanking(self.build_audience(self.shop), cache)

    def find_plan(self, item):
        return self.rank().find_plan(item)

    def quote(self, match):
        return read_span(match.passage, self.build_audience().words)


@pytest.mark.parametrize(
    "plan_text",
    [
        TASKS,
        "1. Send invoices by mail as PDF\r\n2. Store gift cards",
        "We are late. Send invoices by mail as PDF",
        "## Out of scope\n- Refunds\n## Tasks\n<!-- two\nlines -->\n- [ ] Send invoices by mail as PDF",
    ],
)
def test_words_of_a_passage_match_in_a_tiny_tracker_however_long_the_plan_has_rested(plan_text):
    shop = Shop(plan_text)
    pull = shop.file("feat: send invoices by mail as PDF", repo=shop.mailer, kind=PULL, author=COLLEAGUE)

    match = shop.find_plan(pull)

    assert (match.plan, shop.quote(match), match.part) == (shop.plan, "Send invoices by mail as PDF", None)


def test_title_of_a_plan_matches_without_a_passage():
    shop = Shop()

    match = shop.find_plan(shop.file("Prepare the winter release"))

    assert (match.plan, match.passage, match.part) == (shop.plan, None, None)


@pytest.mark.parametrize(
    "other_text",
    [
        "## Out of scope\n- Rotate signing keys",
        "## Non-goals\n### Security\n- Rotate signing keys",
        "**Acceptance criteria**\n- [ ] Rotate signing keys",
        "<!-- Rotate signing keys -->",
        set_section("", "link-theory", "- Rotate signing keys"),
    ],
)
def test_text_that_asks_for_no_work_matches_nothing(other_text):
    shop = Shop(f"{TASKS}\n{other_text}")

    assert shop.find_plan(shop.file("Rotate signing keys")) is None


def test_one_shared_word_is_no_match_even_right_after_the_plan():
    shop = Shop()

    assert shop.find_plan(shop.file("Release", at=MINUTE)) is None


@pytest.mark.parametrize(
    ("options", "is_suggested"),
    [({"at": MINUTE}, True), ({"at": MUCH_LATER}, False), ({"at": MINUTE, "author": COLLEAGUE}, False)],
)
def test_faint_resemblance_is_enough_only_while_the_author_is_filing_the_plan(options, is_suggested):
    shop = Shop()

    assert bool(shop.find_plan(shop.file(FAINTLY_SIMILAR, **options))) is is_suggested


def test_momentum_ends_when_the_author_files_other_issues():
    shop = Shop()
    for minute, animal in enumerate(("Zebra", "Okapi", "Giraffe", "Lion", "Gnu", "Hippo"), start=1):
        shop.file(animal, at=minute * MINUTE)

    assert shop.find_plan(shop.file(FAINTLY_SIMILAR, at=7 * MINUTE)) is None


def test_old_pull_request_matches_once_it_is_merged_beside_the_plans_work():
    shop = Shop()
    pull = shop.file(FAINTLY_SIMILAR, at=MUCH_LATER // 2, kind=PULL)
    shop.file("Footer of invoices", part_of=shop.plan)
    assert shop.find_plan(pull) is None

    shop.close_item(pull, ItemState.MERGED, at=MUCH_LATER + MINUTE)

    assert shop.find_plan(pull).plan == shop.plan


def test_pull_request_is_suggested_for_an_issue_of_the_plan_only_while_that_is_open():
    shop = Shop()
    part = shop.file("Rotate signing keys", at=1, part_of=shop.file("Security", at=1, part_of=shop.plan))
    pull = shop.file("Rotate the signing keys", kind=PULL)
    match = shop.find_plan(pull)
    assert (match.plan, match.part, match.implements_part) == (shop.plan, part, True)

    shop.close_item(part, ItemState.CLOSED, at=2)

    assert not any(match.implements_part for match in shop.rank().find_existing_work(shop.plan))


def test_best_of_many_plans_is_found():
    shop = Shop()
    for nth in range(30):
        shop.file_plan(f"Roadmap {nth}", "- [ ] Send letters by mail\n- [ ] Rotate logs")
    last_plan = shop.file_plan("Security")
    part = shop.file("Rotate signing keys", at=1, part_of=shop.file("Keys", at=1, part_of=last_plan))
    by_task, by_issue = shop.file("Send invoices by mail as PDF"), shop.file("Rotate signing keys", kind=PULL)

    ranking = shop.rank()

    assert (ranking.find_plan(by_task).plan, ranking.find_plan(by_issue).part) == (shop.plan, part)


def test_plans_their_work_and_dropped_hidden_or_rejected_items_get_no_plan():
    shop = Shop()
    title = "Store gift cards"
    other_plan = shop.file_plan("Spring")
    part = shop.file(title, part_of=other_plan)
    solving, dropped = shop.file(title, kind=PULL), shop.file(title, kind=PULL)
    shop.link(solving, Relation.CLOSES, part)
    shop.close_item(dropped, ItemState.CLOSED, at=MUCH_LATER + 1)
    above = shop.file(title)
    shop.link(shop.plan, Relation.PART_OF, above)
    shop.link(shop.file(title), Relation.DEPENDS_ON, shop.plan)
    rejected = shop.file(title)
    record_unlinking(shop.state, Link(rejected, Relation.PART_OF, shop.plan), Index(1))
    shop.file(title, repo=shop.vault)
    third_plan = shop.file_plan(title)
    shop.close_item(other_plan, ItemState.CLOSED, at=1)
    shop.close_item(third_plan, ItemState.CLOSED, at=1)
    free = shop.file(title)

    ranking = shop.rank()

    assert [item for item in shop.state.items if ranking.find_plan(item)] == [free]
    assert [match.item for match in ranking.find_existing_work(shop.plan)] == [free]


def test_new_plan_gets_ten_existing_items_the_best_first():
    shop = Shop()
    for _ in range(12):
        shop.file("Store gift cards safely")
    best = shop.file("Store gift cards")

    matches = shop.rank().find_existing_work(shop.plan)

    assert (len(matches), matches[0].item) == (10, best)


def test_warm_cache_reads_only_the_texts_that_have_changed():
    shop, cache = Shop(), TermCache()
    item = shop.file("Zebra")
    assert shop.rank(cache).find_plan(item) is None
    shop.open_item(item, "Store gift cards", at=MUCH_LATER + 1)
    audience = shop.build_audience(shop.shop)
    read_texts = []

    def read_text(text):
        read_texts.append(audience.words(text))
        return read_texts[-1]

    assert PlanRanking(replace(audience, words=read_text), cache).find_plan(item).plan == shop.plan
    assert read_texts == ["Store gift cards"]


@pytest.mark.parametrize("seed", range(10))
def test_hidden_and_deleted_items_in_a_shared_cache_change_no_match(seed):
    dice, cache = Random(seed), TermCache()
    words = ["invoices", "mail", "PDF", "gift", "cards", "store", "keys", "footer", "logo", "refund", "tax", "stock"]
    shop = Shop()

    def file_items(repo):
        items = []
        for _ in range(20):
            title, at = " ".join(dice.sample(words, 4)), dice.randrange(DAY)
            options = {"kind": dice.choice(list(ItemKind)), "author": dice.choice((OWNER, COLLEAGUE))}
            items.append(shop.file(title, repo=repo, at=at, part_of=dice.choice((shop.plan, None, None)), **options))
        return items

    visible_items = file_items(shop.mailer)

    def list_matches(ranking):
        return [*map(ranking.find_plan, visible_items), *ranking.find_existing_work(shop.plan)]

    expected = list_matches(shop.rank())
    earlier_state = shop.state
    file_items(shop.shop)
    shop.rank(cache)
    shop.state = earlier_state
    shop.track(file_items(shop.vault)[0])
    assert list_matches(PlanRanking(shop.build_audience(shop.vault), cache)) != expected

    assert any(expected)
    assert list_matches(shop.rank(cache)) == expected

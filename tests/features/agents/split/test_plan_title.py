"""A plan that was typed as a sentence gets a title: by rules at once, and from its planner with the approval."""

import pytest

from bot.basics.vocabulary import IssueId, Language
from bot.crews.port import Finished
from bot.crews.split.planner_task import parse_planner_answer
from bot.crews.split_draft import ProposedIssue, SplitDraft
from bot.features.agents.plan_files.typed_text import build_typed_plan_text
from bot.features.agents.split_drafts import comment
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.record.draft import DraftAuthorKind
from bot.text.escape import format_code_block
from tests.dashboard.editor_harness import DraftForm, PlannedSite, Site
from tests.dashboard.visitor import parse_form_fields
from tests.features.agents.split.split_harness import WAZAA
from tests.replica.harness import build_test_policy
from tests.replica.virtual import SimulationSettings

long = pytest.mark.long
SENTENCE = "Keep a harvest diary in WAZAA, so that gardeners can record the weight of each crop and see their season"
BY_RULES = "Keep a harvest diary in WAZAA"
BY_PLANNER = "A diary of `Harvest` records"
ISSUE = ProposedIssue("N1", "WAZAA", "Store harvests", "- It keeps weights.", (), (), "Keep a harvest diary", ())


class TypedSite(PlannedSite):
    """anna has typed ``text`` into the dashboard's box, and a model has proposed one issue and ``title``."""

    def __init__(self, text: str = SENTENCE, title: str = BY_PLANNER, language: str = "en") -> None:
        self.answer = Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((ISSUE,), (), title=title))
        Site.__init__(self, course=SimulationSettings(crew=self._plan), policy=build_test_policy(language=language))
        self.anna = self.visit("anna")
        route = "/actions/new-plan"
        preview = self.anna.post(route, text=text, repositories="WAZAA").text
        self.anna.post(route, text=text, repositories="WAZAA", **parse_form_fields(preview, route))
        self.settle()
        (draft,) = OPEN_DRAFTS.of(self.state).values()
        self.plan: IssueId = draft.item

    @property
    def title(self) -> str:
        return self.world.store.issues[self.plan].title

    def press(self, action: str, typed: dict[str, str] | None = None) -> str:
        page = DraftForm(self.anna, self.page()).press(action, typed).text
        self.settle()
        return page

    def rename(self, title: str) -> None:
        self.act(acts.EditIssue("anna", WAZAA, self.plan.number, title))


@pytest.mark.parametrize(
    ("text", "title"),
    [
        ("add dark mode to web and api, and remember it.", "add dark mode to web and api, and remember it"),
        (SENTENCE, BY_RULES),
        (
            "Add gift cards to the shop. Customers buy them in web, and the api checks their balance at the checkout",
            "Add gift cards to the shop",
        ),
        (
            "When a gardener comes back after a week away, show what has ripened since, e.g. tomatoes or beans",
            "Show what has ripened since, e.g. tomatoes or beans",
        ),
        (
            "Add `slugify(text, and: more)` to the library, and document it on the site with two or three examples",
            "Add `slugify(text, and: more)` to the library",
        ),
        (
            "Move every old recipe of the winter collection of our grandmother into the new folders of the site",
            "Move every old recipe of the winter collection of our grandmother",
        ),
        (
            "Je voudrais tenir un journal des récoltes dans core et app afin que chacun y note ses légumes mûrs",
            "Tenir un journal des récoltes dans core et app",
        ),
        (
            "Ajouter un mode sombre au site : il suit le réglage du système, et chacun peut le changer dans son profil",
            "Ajouter un mode sombre au site",
        ),
        (
            "If `load(path, strict)` fails, offer to rent a car or a bike from the nearest station, with its price",
            "Offer to rent a car or a bike from the nearest station, with its price",
        ),
        (
            "Our staff keep getting the member price wrong at the till, so please add a discount module to the shop",
            "Add a discount module to the shop",
        ),
        (
            "When a customer has been a member for a year, I would like to take 10 percent off the total of the cart",
            "Take 10 percent off the total of the cart",
        ),
        ("word " * 30, "word " * 15 + "word…"),
    ],
)
def test_long_sentence_is_titled_by_its_main_clause_and_stays_whole_in_the_body(text: str, title: str) -> None:
    plan = build_typed_plan_text(text)
    assert (plan.title, plan.text) == (title, text.strip())


def test_answer_may_lack_a_title_and_a_revision_keeps_it() -> None:
    titled = parse_planner_answer('{"title": "Diary", "issues": [], "left_out": []}', None)
    assert parse_planner_answer('{"changed": []}', titled).title == "Diary"
    assert parse_planner_answer('{"issues": [], "left_out": []}', None).title == ""


@pytest.mark.parametrize("language", Language)
def test_title_is_read_back_from_its_line_but_not_from_the_text_of_an_issue(language: Language) -> None:
    line = comment.render_plan_title("`a` @b", language)
    assert comment.parse_plan_title(line) == "`a` @b"
    assert comment.parse_plan_title(format_code_block(line)) is None


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", pytest.param("fr", marks=long)])
def test_planners_title_is_only_proposed_until_the_approval_renames_the_plan(language: str) -> None:
    site = TypedSite(language=language)
    assert site.title == BY_RULES
    assert "A diary of <code>Harvest</code> records" in site.anna.html(site.page())

    site.press("approve")

    assert site.title == BY_PLANNER
    assert SENTENCE in site.world.store.issues[site.plan].body
    assert site.filed()[-1].title == ISSUE.title


@long
@pytest.mark.parametrize(("typed", "title"), [("Mine", "Mine"), ("", BY_RULES)])
def test_person_changes_or_declines_the_proposed_title(typed: str, title: str) -> None:
    site = TypedSite()
    site.press("approve", {"plan.title": typed})
    assert (site.title, site.filed()[-1].title) == (title, ISSUE.title)


@long
def test_edited_title_outlives_a_revision() -> None:
    site = TypedSite()
    site.press("revise", {"plan.title": "Mine", "wish": "Shorter"})
    site.press("approve")
    assert site.title == "Mine"


@long
def test_edited_title_with_a_mention_is_refused_and_stays_in_the_form() -> None:
    site = TypedSite()
    page = site.press("approve", {"plan.title": "Ask @tom"})
    assert ("It would notify somebody" in page, ">Ask @tom</textarea>" in page, site.title) == (True, True, BY_RULES)


@long
@pytest.mark.parametrize(
    ("text", "title"),
    [
        (BY_RULES, BY_PLANNER),
        (f"# Harvest diary\n\n{SENTENCE}", BY_PLANNER),
        (SENTENCE, ""),
        (SENTENCE, "Ask @tom"),
        (SENTENCE, "See https://elsewhere.example"),
        (SENTENCE, "word " * 30),
    ],
)
def test_no_title_is_proposed_over_a_persons_own_or_with_a_flaw(text: str, title: str) -> None:
    site = TypedSite(text, title)
    before = site.title
    assert site.anna.json(site.page())["editor"]["plan_title"] is None
    site.press("approve")
    assert (site.title, site.filed()[-1].title) == (before, ISSUE.title)


@long
def test_title_that_a_person_changed_before_the_split_stays() -> None:
    site = TypedSite()
    site.rename("Keep a harvest diary")
    site.tell("/ecos split", where=f"WAZAA#{site.plan.number}")
    site.press("approve")
    assert (site.title, site.filed()[-1].title) == ("Keep a harvest diary", ISSUE.title)


@pytest.mark.slow
def test_title_that_a_person_changed_after_the_approval_stays() -> None:
    site = TypedSite()
    site.world.faults = FaultSchedule((Rule(ErrorStatus(502), "PATCH", f"/issues/{site.plan.number}", times=1_000),))
    assert DraftForm(site.anna, site.page()).press("approve").is_redirect
    site.rename("Mine")
    site.world.faults = FaultSchedule()
    site.settle()
    assert site.title == "Mine"

"""Fills a harness so that every dashboard page has content, and lists the paths of all pages from their registry."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote

from starlette.routing import compile_path

from bot.dashboard.page import Page
from bot.dashboard.web import list_all_pages
from bot.features.agents.claims.offers import OFFERS
from bot.features.agents.sessions.tools import arguments as session_tools
from bot.features.agents.teams.model import AssignTasks, ProfileChange
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import agent_tools as tools
from bot.runner_api import runs
from tests.features.agents.claims.harness import AgentHarness, build_grant
from tests.replica.harness import parse_issue_name
from tests.runner_calls import EVERYBODY

PLAN, CHORE, OTHER, PULL = "WAZAA#29", "WAZAA#31", "WAZAA#32", "WAZAA#33"
WAZAA = parse_issue_name(PLAN).repo
DUPLICATE_ISSUE_BODY = " ".join(f"symptom{letter}" for letter in "abcdefghijklmnopqrst")
PathParameters = Mapping[str, object]


def populate_dashboard(harness: AgentHarness, text: str) -> str:
    """Create content for the dashboard's pages, and return the id of the session among it.

    ``text`` is used in titles, a task, the name of a workflow and notes.
    """
    harness.act(acts.EditIssue("anna", WAZAA, 29, text, f"- [ ] {text}\n- [ ] #31"))
    harness.act(acts.EditIssue("anna", WAZAA, 31, text, "Part of #29"))
    harness.create_issue("anna", "WAZAA", text, "Part of #29\n\nDepends on #31")
    harness.act(acts.OpenPull("anna", WAZAA, text, "Part of #29\n\nDepends on #32"))
    harness.create_issue("anna", "WAZAA", text)
    for _ in range(2):
        harness.create_issue("anna", "Extension", f"Login forgets passwords {text}", DUPLICATE_ISSUE_BODY)
    harness.settle()
    harness.act(acts.EndWorkflow("anna", WAZAA, text, "failure", 33))
    harness.call("ada", tools.Claim(CHORE))
    session = str(harness.call("ada", session_tools.SessionCreate(PLAN))["session"])
    for kind in ("todo", "finding"):
        harness.call("ada", session_tools.SessionNote(PLAN, text, kind))
    harness.comment_and_settle("anna", PLAN, "/ecos docs --summary")
    harness.request_staffing(ProfileChange("ada", capacity="3"))
    harness.request_staffing(AssignTasks(apply=True))
    assert OFFERS.of(harness.state)
    return session


def populate_agent_runs(harness: AgentHarness, text: str) -> list[PathParameters]:
    """Start two agent runs, and return the path parameters of their pages and of the pages of the open drafts.

    The first run waits for the answer to a question, and the second is in progress.
    """
    examples: list[PathParameters] = [{"draft": name} for name in OPEN_DRAFTS.of(harness.state)]
    harness.call("terminal", runs.Enroll("coder"))
    for slot in (1, 2):
        plan = harness.create_issue("anna", "WAZAA", "For runners")
        item = harness.create_issue("anna", "WAZAA", text, f"Part of {plan}")
        harness.settle()
        harness.call("terminal", runs.Request(item))
        token = start_agent_attempt(harness, "terminal", text, slot=slot, plan=plan)
        assert token
        if slot == 1:
            assert harness.call("coder/laptop-1", tools.Ask(item, text, token))["ok"]
            harness.call("terminal", runs.End("coder", token, AgentAttemptEnding.ASKED, 9, 0.5, output=text))
        examples.append(build_item_path_parameters(item))
    return examples


def start_agent_attempt(harness: AgentHarness, caller: str, output: str, **more: Any) -> int | None:
    """Ask for work as the runner ``coder`` and return the token of the new attempt, or None if none starts.

    ``caller`` may be the terminal, which then acts as ``coder``. A new attempt reports ``output`` in one
    heartbeat.
    """
    request = runs.Next("coder", "laptop", EVERYBODY, limits=runs.ProfileLimits(slots=9), lasting=86_400, **more)
    if (job := harness.run(harness.request(build_grant(caller), request)).job) is None:
        return None
    harness.call(caller, runs.Beat("coder", job.token, 5, 0.25, output))
    return int(job.token)


def build_item_path_parameters(item: str) -> PathParameters:
    """Return the owner, repository and number of ``item`` as parameters for the path of a page."""
    ref = parse_issue_name(item)
    return {"owner": ref.repo.owner, "repo": ref.repo.name, "number": ref.number}


def list_page_paths(examples: Sequence[PathParameters]) -> Iterator[tuple[Page, str]]:
    """Yield each page with its path, once for each example that has exactly the parameters of that path."""
    for page in list_all_pages():
        _, form, names = compile_path(page.path)
        fitting = [candidate for candidate in ({}, *examples) if candidate.keys() == names.keys()]
        assert fitting, f"add an example for the parameters of {page.path}"
        for example in fitting:
            yield page, form.format(**{name: quote(str(value)) for name, value in example.items()})


def to_json_path(address: str) -> str:
    """Return the address of the JSON version of the page at ``address``."""
    path, mark, query = address.partition("?")
    return f"{'/index' if path == '/' else path}.json{mark}{query}"

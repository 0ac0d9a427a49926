"""Tests which events result from people's actions on GitHub, and which readers receive them."""

import asyncio
import re
from pathlib import Path

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import Visibility
from bot.github.port import NoAnswer
from bot.lab.sandbox import acts
from bot.messaging.access import ROLE_CACHE_TTL_MS, RepositoryAccess
from bot.record.clients import ApiTokenGrant
from tests.messaging.harness import close_issue, make_harness_with_bodies
from tests.messaging.heard import HarnessGitHub, make_user_grant, parse_events, read_event_lines, request_events
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow


def make_harness_with_private_blocker() -> ReplicaHarness:
    harness = make_harness_with_bodies(("Vault#7", "Needed-By: WAZAA#29"), ("WAZAA#29", "Depends on FLUENCE#20"))
    close_issue(harness, "FLUENCE#20")
    return harness


def test_blocked_event_comes_with_first_open_blocker_and_free_event_when_the_last_closes() -> None:
    harness = make_harness_with_bodies(
        ("DevTools#162", "Depends on FLUENCE#20"), ("DevTools#162", "Depends on Extension#1 and WAZAA#31")
    )
    close_issue(harness, "Extension#1")
    close_issue(harness, "WAZAA#31")

    assert read_event_lines(harness, query="repository=devtools") == [
        "linked DevTools#162 depends-on FLUENCE#20",
        "blocked DevTools#162 by FLUENCE#20",
        "linked DevTools#162 depends-on WAZAA#31",
        "unlinked DevTools#162 depends-on FLUENCE#20",
        "linked DevTools#162 depends-on Extension#1",
        "free DevTools#162 of WAZAA#31",
        "ready DevTools#162 with WAZAA#31",
    ]


def test_strangers_mention_emits_a_linked_event_only_after_confirmation() -> None:
    harness = make_harness_with_bodies()
    harness.comment("stranger", "WAZAA#31", "Uses FLUENCE#20")
    assert read_event_lines(harness, query="type=linked") == []
    harness.comment("anna", "WAZAA#31", "/ecos confirm FLUENCE#20")
    assert read_event_lines(harness, query="type=ecos.linked") == ["linked WAZAA#31 uses FLUENCE#20"]


def test_edit_adding_several_plan_items_emits_a_single_progress_event() -> None:
    harness = make_harness_with_bodies(("WAZAA#29", "Coordinates FLUENCE#20 and Extension#1. Uses DevTools#162."))
    close_issue(harness, "DevTools#162")
    close_issue(harness, "FLUENCE#20")

    assert read_event_lines(harness, query="type=plan.progressed") == [
        "plan.progressed WAZAA#29 done=0 total=2",
        "plan.progressed WAZAA#29 done=1 total=2",
    ]


def test_check_changed_event_is_emitted_only_when_the_check_result_changes() -> None:
    harness = make_harness_with_bodies(("WAZAA#30", "Depends-On: FLUENCE#20\nDepends-On: Extension#1"))
    close_issue(harness, "FLUENCE#20")
    close_issue(harness, "Extension#1")

    assert [
        re.sub(".* conclusion=", "", event_line) for event_line in read_event_lines(harness, query="type=check.changed")
    ] == ["success waits=false", "failure waits=true", "success waits=false"]


def test_draft_approved_event_names_the_approver() -> None:
    harness = make_harness_with_bodies(("WAZAA#29", "- [ ] Network protocols (FLUENCE#20)"))
    harness.comment("anna", "WAZAA#29", "/ecos docs --link-theory")
    harness.wait(60_000)
    harness.comment("anna", "WAZAA#29", "/ecos approve")

    assert read_event_lines(harness, query="type=draft.approved") == [
        "draft.approved WAZAA#29 automatic=false by=anna purpose=link-theory"
    ]


def test_rejected_draft_and_closed_plan_are_events_but_a_closed_issue_is_none() -> None:
    harness = make_harness_with_bodies(("WAZAA#29", "- [ ] Network protocols (FLUENCE#20)"))
    harness.comment("anna", "WAZAA#29", "/ecos docs --link-theory")
    harness.wait(60_000)
    harness.comment("anna", "WAZAA#29", "/ecos reject")
    for issue in ("FLUENCE#20", "WAZAA#29"):
        close_issue(harness, issue)

    assert read_event_lines(harness, query="type=draft.rejected,plan.closed") == [
        "draft.rejected WAZAA#29 by=anna purpose=link-theory",
        "plan.closed WAZAA#29 completed=true",
    ]


def test_blocked_and_free_events_depend_only_on_items_visible_to_the_reader() -> None:
    harness, query = make_harness_with_private_blocker(), "type=blocked,free,plan.progressed"
    public, private = (
        ApiTokenGrant("r", repository=harness.get_item_id(reference).repo) for reference in ("WAZAA#29", "Vault#7")
    )

    for grant in (make_user_grant(harness, "rita"), public):
        assert read_event_lines(harness, grant, query) == [
            "blocked WAZAA#29 by FLUENCE#20",
            "free WAZAA#29 of FLUENCE#20",
        ]
    for grant in (make_user_grant(harness, "tom"), private):
        assert read_event_lines(harness, grant, query) == ["blocked WAZAA#29 by Vault#7"]


def test_plan_progress_events_count_only_items_visible_to_the_reader() -> None:
    harness = make_harness_with_bodies(("Vault#7", "Part of WAZAA#29"), ("FLUENCE#20", "Part of WAZAA#29"))
    harness.act(acts.CloseIssue("anna", parse_issue_name("FLUENCE#20").repo, 20))
    counts = {
        login: [
            event_line[25:]
            for event_line in read_event_lines(harness, make_user_grant(harness, login), "type=plan.progressed")
        ]
        for login in ("rita", "tom")
    }

    assert counts["rita"] == ["done=0 total=1", "done=1 total=1"]
    assert counts["tom"] == ["done=0 total=1", "done=0 total=2", "done=1 total=2"]


def test_making_a_repository_private_hides_past_events_but_their_ids_remain_valid_cursors() -> None:
    harness = make_harness_with_bodies(("WAZAA#31", "Uses FLUENCE#20"), ("DevTools#162", "Uses Extension#1"))
    rita = make_user_grant(harness, "rita")
    first, second = parse_events(request_events(harness, rita, "type=linked"))
    harness.act(acts.ChangeVisibility("anna", parse_issue_name("FLUENCE#20").repo, Visibility.PRIVATE))
    harness.run_until_idle()

    assert parse_events(request_events(harness, rita, "type=linked")) == [second]
    assert parse_events(request_events(harness, rita, f"after={first.id}")) == [second]


def test_event_stream_is_interrupted_instead_of_skipping_when_permission_lookup_fails(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def silent(*_: object) -> NoAnswer:
        return NoAnswer("down", sent=False)

    harness = make_harness_with_private_blocker()
    monkeypatch.setattr(HarnessGitHub, "send", silent)
    text = request_events(harness, make_user_grant(harness, "tom")).text

    assert "linked" not in text
    assert "event: interrupted\ndata: GitHub does not say at present what tom may see" in text


def test_event_stream_resumes_after_any_event_id_sequence_or_log_index() -> None:
    harness = make_harness_with_private_blocker()
    events = parse_events(request_events(harness))
    assert [event.sequence for event in events] == sorted(str(event.sequence) for event in events)
    for nth, event in enumerate(events, 1):
        index = str(event.sequence)[:12]
        later = [other for other in events if str(other.sequence)[:12] > index]
        assert parse_events(request_events(harness, query=f"after={event.id}")) == events[nth:]
        assert parse_events(request_events(harness, query=f"after={event.sequence}")) == events[nth:]
        assert parse_events(request_events(harness, query=f"after={int(index)}")) == later
    assert f"id: {events[-1].id}\ndata: connected\n\nevent: end" in request_events(harness, query="after=now").text


def test_event_store_resumes_with_the_same_log_and_is_rebuilt_for_a_different_log(tmp_path: Path) -> None:
    store, harness = tmp_path / "events", make_harness_with_private_blocker()
    before = parse_events(request_events(harness, store=store))
    close_issue(harness, "Vault#7")
    assert before != parse_events(request_events(harness, store=store)) == parse_events(request_events(harness))

    restored = make_harness_with_bodies(("Vault#7", "Needed-By: WAZAA#29"))
    assert request_events(restored, store=store).text == request_events(restored).text
    assert request_events(restored, query=f"after={before[-1].id}", store=store).status_code == 410


@pytest.mark.parametrize(
    ("query", "error"),
    [
        ("type=blokked", "choose from linked, unlinked, blocked"),
        ("types=free", "'types' is no parameter"),
        ("format=xml", "choose from cloudevents, jsonrpc, github"),
        ("repository=Vault", "ecos knows no repository 'Vault'"),
        ("after=7", "give the id of an event, 0 or now"),
        ("after=%0Aid:%201", "is no cursor"),
    ],
)
def test_invalid_events_query_returns_400_with_an_explanation(query: str, error: str) -> None:
    harness = make_harness_with_bodies()
    answer = request_events(harness, make_user_grant(harness, "rita"), query)

    assert answer.status_code == 400
    assert error in answer.json()["error"]


def test_app_suspension_is_an_outage_only_for_readers_who_could_see_the_private_repository() -> None:
    harness = make_harness_with_bodies()
    access = RepositoryAccess(lambda: harness.state, HarnessGitHub(harness), lambda: harness.now)

    def sees(login: str) -> bool:
        return bool(
            asyncio.run(access.filter_visible(make_user_grant(harness, login), [harness.get_item_id("Vault#7").repo]))
        )

    assert (sees("tom"), sees("rita")) == (True, False)
    harness.act(acts.Suspend("anna", "gerivdb"))
    harness.wait(ROLE_CACHE_TTL_MS)
    assert not sees("rita")
    with pytest.raises(Outage):
        sees("tom")

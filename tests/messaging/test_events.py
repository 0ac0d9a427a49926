"""Which events follow from what people do, and who gets them."""

import asyncio
import re
from pathlib import Path

import pytest

from bot.errors import Outage
from bot.github.port import NoAnswer
from bot.lab.sandbox import acts
from bot.messaging.access import ROLE_CACHE_TTL_MS, RepositoryAccess
from bot.record.clients import Grant
from bot.vocabulary import Visibility
from tests.messaging.heard import GitHubOf, as_user, events_in, heard, sent
from tests.replica.harness import ReplicaHarness, place, policy


def close(harness: ReplicaHarness, where: str) -> None:
    harness.act(acts.CloseIssue("anna", place(where).repo, place(where).number))
    harness.flow()


def written(*texts: tuple[str, str]) -> ReplicaHarness:
    harness = ReplicaHarness(policy=policy(checks="gate"))
    harness.flow()
    for where, text in texts:
        harness.rewrite("anna", where, text)
        harness.flow()
    return harness


def with_a_hidden_blocker() -> ReplicaHarness:
    harness = written(("Vault#7", "Needed-By: WAZAA#29"), ("WAZAA#29", "Depends on FLUENCE#20"))
    close(harness, "FLUENCE#20")
    return harness


def test_an_item_is_blocked_from_its_first_open_blocker_to_its_last() -> None:
    harness = written(
        ("DevTools#162", "Depends on FLUENCE#20"),
        ("DevTools#162", "Depends on Extension#1 and WAZAA#31"),
    )
    close(harness, "Extension#1")
    close(harness, "WAZAA#31")

    assert heard(harness, query="repository=devtools") == [
        "linked DevTools#162 depends-on FLUENCE#20",
        "blocked DevTools#162 by FLUENCE#20",
        "linked DevTools#162 depends-on WAZAA#31",
        "unlinked DevTools#162 depends-on FLUENCE#20",
        "linked DevTools#162 depends-on Extension#1",
        "free DevTools#162 of WAZAA#31",
        "ready DevTools#162 with WAZAA#31",
    ]


def test_a_mention_is_an_event_once_it_is_confirmed() -> None:
    harness = written()
    harness.say("stranger", "WAZAA#31", "Uses FLUENCE#20")
    assert heard(harness, query="type=linked") == []
    harness.say("anna", "WAZAA#31", "/ecos confirm FLUENCE#20")
    assert heard(harness, query="type=ecos.linked") == ["linked WAZAA#31 uses FLUENCE#20"]


def test_one_edit_moves_a_plan_once() -> None:
    harness = written(("WAZAA#29", "Coordinates FLUENCE#20 and Extension#1. Uses DevTools#162."))
    close(harness, "DevTools#162")
    close(harness, "FLUENCE#20")

    assert heard(harness, query="type=plan.progressed") == [
        "plan.progressed WAZAA#29 done=0 total=2",
        "plan.progressed WAZAA#29 done=1 total=2",
    ]


def test_a_check_is_an_event_when_its_result_changes() -> None:
    harness = written(("WAZAA#30", "Depends-On: FLUENCE#20\nDepends-On: Extension#1"))
    close(harness, "FLUENCE#20")
    close(harness, "Extension#1")

    assert [
        re.sub(".* conclusion=", "", one) for one in heard(harness, query="type=check.changed")
    ] == [
        "success waits=false",
        "failure waits=true",
        "success waits=false",
    ]


def test_an_approved_draft_names_who_approved() -> None:
    harness = written(("WAZAA#29", "- [ ] Network protocols (FLUENCE#20)"))
    harness.say("anna", "WAZAA#29", "/ecos docs --link-theory")
    harness.wait(60_000)
    harness.say("anna", "WAZAA#29", "/ecos approve")

    assert heard(harness, query="type=draft.approved") == [
        "draft.approved WAZAA#29 automatic=false by=anna purpose=link-theory"
    ]


def test_each_reader_gets_what_follows_from_the_items_that_it_sees() -> None:
    harness, query = with_a_hidden_blocker(), "type=blocked,free,plan.progressed"
    public, private = (
        Grant("r", repository=harness.id(one).repo) for one in ("WAZAA#29", "Vault#7")
    )

    for grant in (as_user(harness, "rita"), public):
        assert heard(harness, grant, query) == [
            "blocked WAZAA#29 by FLUENCE#20",
            "free WAZAA#29 of FLUENCE#20",
        ]
    for grant in (as_user(harness, "tom"), private):
        assert heard(harness, grant, query) == ["blocked WAZAA#29 by Vault#7"]


def test_each_reader_counts_the_work_that_it_sees() -> None:
    harness = written(("Vault#7", "Part of WAZAA#29"), ("FLUENCE#20", "Part of WAZAA#29"))
    harness.act(acts.CloseIssue("anna", place("FLUENCE#20").repo, 20))
    counts = {
        login: [one[25:] for one in heard(harness, as_user(harness, login), "type=plan.progressed")]
        for login in ("rita", "tom")
    }

    assert counts["rita"] == ["done=0 total=1", "done=1 total=1"]
    assert counts["tom"] == ["done=0 total=1", "done=0 total=2", "done=1 total=2"]


def test_earlier_events_are_hidden_with_their_repository_and_their_ids_stay_cursors() -> None:
    harness = written(("WAZAA#31", "Uses FLUENCE#20"), ("DevTools#162", "Uses Extension#1"))
    rita = as_user(harness, "rita")
    first, second = events_in(sent(harness, rita, "type=linked"))
    harness.act(acts.ChangeVisibility("anna", place("FLUENCE#20").repo, Visibility.PRIVATE))
    harness.flow()

    assert events_in(sent(harness, rita, "type=linked")) == [second]
    assert events_in(sent(harness, rita, f"after={first.id}")) == [second]


def test_nothing_is_skipped_while_github_does_not_say_who_may_see_it(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def silent(*_: object) -> NoAnswer:
        return NoAnswer("down", sent=False)

    harness = with_a_hidden_blocker()
    monkeypatch.setattr(GitHubOf, "send", silent)
    text = sent(harness, as_user(harness, "tom")).text

    assert "linked" not in text
    assert "event: interrupted\ndata: GitHub does not say at present what tom may see" in text


def test_every_event_is_a_cursor() -> None:
    harness = with_a_hidden_blocker()
    events = events_in(sent(harness))
    assert [one.sequence for one in events] == sorted(str(one.sequence) for one in events)
    for nth, one in enumerate(events, 1):
        index = str(one.sequence)[:12]
        later = [other for other in events if str(other.sequence)[:12] > index]
        assert events_in(sent(harness, query=f"after={one.id}")) == events[nth:]
        assert events_in(sent(harness, query=f"after={one.sequence}")) == events[nth:]
        assert events_in(sent(harness, query=f"after={int(index)}")) == later
    assert (
        f"id: {events[-1].id}\ndata: connected\n\nevent: end"
        in sent(harness, query="after=now").text
    )


def test_the_store_goes_on_with_its_log_and_starts_again_with_another(tmp_path: Path) -> None:
    store, harness = tmp_path / "events", with_a_hidden_blocker()
    before = events_in(sent(harness, store=store))
    close(harness, "Vault#7")
    assert before != events_in(sent(harness, store=store)) == events_in(sent(harness))

    restored = written(("Vault#7", "Needed-By: WAZAA#29"))
    assert sent(restored, store=store).text == sent(restored).text
    assert sent(restored, query=f"after={before[-1].id}", store=store).status_code == 410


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
def test_a_wrong_query_is_explained(query: str, error: str) -> None:
    harness = written()
    answer = sent(harness, as_user(harness, "rita"), query)

    assert answer.status_code == 400
    assert error in answer.json()["error"]


def test_during_a_suspension_only_those_wait_who_saw_the_repository() -> None:
    harness = written()
    access = RepositoryAccess(lambda: harness.state, GitHubOf(harness), lambda: harness.now)

    def sees(login: str) -> bool:
        return bool(
            asyncio.run(
                access.filter_visible(as_user(harness, login), [harness.id("Vault#7").repo])
            )
        )

    assert (sees("tom"), sees("rita")) == (True, False)
    harness.act(acts.Suspend("anna", "gerivdb"))
    harness.wait(ROLE_CACHE_TTL_MS)
    assert not sees("rita")
    with pytest.raises(Outage):
        sees("tom")

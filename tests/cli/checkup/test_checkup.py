"""The findings of ``ecos doctor`` for hand-written GitHub responses, settings and policies."""

from collections.abc import Callable, Mapping
from copy import replace
from datetime import UTC, datetime
from email.utils import format_datetime
from typing import Any

import pytest

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import AttemptId, DeliveryId, Index, Instant
from bot.cli.checkup import registration
from bot.cli.checkup.deliveries import MAX_DELIVERIES_SHOWN, check_known_missing_deliveries
from bot.cli.checkup.diagnosis import Diagnosis, DiagnosisStatus
from bot.cli.checkup.machine import check_replica, check_settings
from bot.cli.checkup.policy import check_policy
from bot.config.document import Entry
from bot.config.policy import parse_policy
from bot.github.app_permissions import EFFECT_IF_MISSING, EVENTS, PERMISSIONS
from bot.github.registration import APP_PATH, INSTALLATIONS_PATH, RATE_LIMIT_PATH, WEBHOOK_CONFIG_PATH
from bot.record.payload import DeliveryMissed
from bot.state.model import State

NOW = Instant(1_772_442_000_000)
Bodies = dict[str, Any]


def bodies() -> Bodies:
    """A GitHub where all is well."""
    permissions = dict(PERMISSIONS)
    account = {"id": 9, "login": "gerivdb"}
    return {
        APP_PATH: {"id": 42, "slug": "ecos", "permissions": permissions, "events": list(EVENTS)},
        WEBHOOK_CONFIG_PATH: {"url": "https://ecos.example/webhooks", "content_type": "json", "insecure_ssl": "0"},
        INSTALLATIONS_PATH: [{"id": 5, "account": account, "permissions": permissions, "suspended_at": None}],
        RATE_LIMIT_PATH: {"resources": {"core": {"limit": 5000, "remaining": 4000}}},
    }  # fmt: skip


def looked_at(told: Bodies, *, skew: int = 0, owners: frozenset[str] = frozenset()) -> list[Diagnosis]:
    date = format_datetime(datetime.fromtimestamp((NOW + skew) / 1000, UTC), usegmt=True)

    def ask(path: str, installation: int | None) -> Mapping[str, Any]:
        body = told[path]
        if isinstance(body, int):
            return {"status": body, "headers": {}, "body": None}
        return {"status": 200, "headers": {"date": date}, "body": body}

    return list(registration.check_app_registration(ask, owners, lambda: NOW))


def test_doctor_passes_all_checks_for_correctly_configured_app() -> None:
    found = looked_at(bodies(), owners=frozenset({"gerivdb"}))

    assert {finding.status for finding in found} == {DiagnosisStatus.OK}
    about = [finding.about for finding in found]
    assert {f"permission {name}" for name in PERMISSIONS} <= set(about)
    assert {f"event {name}" for name in EVENTS} <= set(about)


Spoil = Callable[[Bodies], object]


@pytest.mark.parametrize(
    ("spoil", "line"),
    [
        (lambda g: g.update({APP_PATH: 401}), "wrong  GitHub: GitHub answered 401"),
        (lambda g: g[APP_PATH]["permissions"].pop("issues"), "wrong  permission issues: none, and write is needed"),
        (
            lambda g: g[APP_PATH]["permissions"].update(issues="read"),
            "wrong  permission issues: read, and write is needed",
        ),
        (lambda g: g[APP_PATH].update(events=["issues"]), "wrong  event issue_comment: not subscribed"),
        (lambda g: g.update({WEBHOOK_CONFIG_PATH: 404}), "warn   webhook: cannot be checked: GitHub answered 404"),
        (lambda g: g[WEBHOOK_CONFIG_PATH].pop("url"), "wrong  webhook: has no address"),
        (
            lambda g: g[WEBHOOK_CONFIG_PATH].update(url="https://ecos.example/"),
            "wrong  webhook: goes to https://ecos.example/, where",
        ),
        (lambda g: g[WEBHOOK_CONFIG_PATH].update(content_type="form"), "wrong  webhook, content type: form"),
        (lambda g: g[WEBHOOK_CONFIG_PATH].update(url="http://ecos.example/webhooks"), "skip   webhook, certificate"),
        (
            lambda g: g[WEBHOOK_CONFIG_PATH].update(insecure_ssl="1"),
            "warn   webhook, certificate: GitHub does not check it",
        ),
        (lambda g: g.update({INSTALLATIONS_PATH: []}), "wrong  installations: none"),
        (lambda g: g.update({INSTALLATIONS_PATH: 502}), "warn   installations: cannot be checked"),
        (
            lambda g: g[INSTALLATIONS_PATH][0].update(suspended_at="2026-01-01"),
            "warn   installation gerivdb: suspended",
        ),
        (
            lambda g: g[INSTALLATIONS_PATH][0]["account"].update(login="octo"),
            "warn   installation octo: ecosystem.yml does",
        ),
        (lambda g: g[INSTALLATIONS_PATH][0].update(permissions={}), "wrong  installation gerivdb: has not accepted"),
        (
            lambda g: g[RATE_LIMIT_PATH]["resources"]["core"].update(remaining=9),
            "warn   rate limit of gerivdb: 9 of 5000",
        ),
        (lambda g: g.update({RATE_LIMIT_PATH: 404}), "warn   rate limit of gerivdb: cannot be checked"),
    ],
)  # fmt: skip
def test_doctor_reports_each_app_webhook_and_installation_problem(spoil: Spoil, line: str) -> None:
    told = bodies()
    spoil(told)
    found = [str(finding) for finding in looked_at(told, owners=frozenset({"gerivdb"}))]

    assert [text for text in found if text.startswith(line)], found


def test_doctor_lists_unaccepted_permissions_and_events_with_their_consequences() -> None:
    told, few = bodies(), {**PERMISSIONS, "pull_requests": "read"}
    del few["statuses"]
    told[INSTALLATIONS_PATH][0] |= {"permissions": few, "events": [*EVENTS[:1], *EVENTS[2:-1]]}
    found = [finding for finding in looked_at(told) if finding.about == "installation gerivdb"]

    lacks = {
        "permission pull_requests: write": "wrong",
        "permission statuses: read": "warn",
        "event issue_comment": "wrong",
        "event status": "warn",
    }
    for finding, (name, status) in zip(found, lacks.items(), strict=True):
        without = EFFECT_IF_MISSING[name.partition(" ")[2]]
        assert finding.status == status
        assert finding.words.startswith(f"has not accepted the {name}, so {without}: its owner")


def test_doctor_has_a_consequence_text_for_every_missing_permission_and_event() -> None:
    assert set(EFFECT_IF_MISSING) == {f"{name}: {level}" for name, level in PERMISSIONS.items()} | set(EVENTS)


@pytest.mark.parametrize(("skew", "status"), [(0, "ok"), (20_000, "ok"), (-40_000, "warn"), (90_000, "wrong")])
def test_doctor_grades_clock_skew_against_github_as_ok_warn_or_wrong(skew: int, status: str) -> None:
    (clock,) = [finding for finding in looked_at(bodies(), skew=skew) if finding.about == "clock"]

    assert clock.status == status


def test_doctor_accepts_any_installation_when_there_is_no_policy() -> None:
    told = bodies()
    told[INSTALLATIONS_PATH][0]["account"]["login"] = "octo"

    assert "ok     installation octo: has accepted all that the App asks for" in map(str, looked_at(told))


@pytest.mark.parametrize(
    ("name", "given", "words"),
    [
        ("ECOS_ECOSYSTEM", "/nowhere.yml", "cannot read /nowhere.yml (No such file or directory): name a file"),
        ("ECOS_LLM_RUN_BUDGET", "calls=x tokens=1 seconds=1", "calls is 'x': give a whole number"),
        ("ECOS_LLM_PRICE", "cheap", "'cheap' is not an amount in dollars"),
        ("ECOS_LLM_KEY_FILE", "/proc/nowhere", "cannot read /proc/nowhere (No such file"),
        ("ECOS_CREW_DEADLINE", "0", "is '0': give a whole number from 1 to 86400"),
        ("ECOS_PRIVATE_KEY", "x", "is no private key in PEM: give the .pem file"),
        ("ECOS_PRIVATE_KEY_PATH", "/proc/nowhere", "cannot read /proc/nowhere (No such file"),
        ("ECOS_PRIVATE_KEY_PATH", "/nowhere", "names no file: give the path of the .pem file"),
        ("ECOS_PRIVATE_KEY_PATH", __file__, "is no private key in PEM: give the .pem file"),
    ],
)
def test_doctor_reports_invalid_setting_once_with_its_fix(name: str, given: str, words: str) -> None:
    found = [str(finding) for finding in check_settings({name: given}, running=False)]
    (line,) = [text for text in found if text.startswith(f"wrong  {name}: ")]

    assert line.startswith(f"wrong  {name}: {words}")
    assert line.count(f"{name}:") == 1


@pytest.mark.parametrize(
    ("name", "value", "shown"),
    [
        ("ECOS_LLM", "extractive", "none"),
        ("ECOS_LLM", "openai/any", "set"),
        ("ECOS_AGENT", "none", "none"),
        ("ECOS_AGENT", "kilo", "set"),
    ],
)
def test_doctor_says_none_if_no_model_or_no_agent_was_chosen(name, value, shown) -> None:
    findings = [str(finding) for finding in check_settings({name: value}, running=False)]

    assert f"ok     {name}: {shown}" in findings


def test_doctor_rejects_setting_both_private_key_and_key_path() -> None:
    both = {"ECOS_PRIVATE_KEY": "a", "ECOS_PRIVATE_KEY_PATH": "b"}

    assert "wrong  ECOS_PRIVATE_KEY: is set, and so is ECOS_PRIVATE_KEY_PATH: keep one" in [
        str(finding) for finding in check_settings(both, running=False)
    ]


def test_doctor_reports_data_dir_that_is_a_file_without_crashing() -> None:
    (found,) = check_replica({"ECOS_DATA_DIR": __file__})

    assert str(found).startswith("wrong  replica: ECOS_DATA_DIR: ")
    assert "name the bot's folder; so GitHub was not asked" in str(found)


def test_doctor_lists_missed_deliveries_oldest_first() -> None:
    missed = {
        f"29:{nth}": DeliveryMissed(DeliveryId(str(nth)), AttemptId(nth), "issues", "opened", Instant(NOW - nth))
        for nth in range(MAX_DELIVERIES_SHOWN + 2)
    }
    assert list(check_known_missing_deliveries(State(), {})) == []
    (found,) = map(str, check_known_missing_deliveries(replace(State(), missed_deliveries=Map(missed)), {}))

    assert found.startswith("warn   deliveries: 7 did not arrive, and are requested again: 29:6 (issues, 2026-")
    assert "29:2 (issues" in found
    assert "29:1 (issues" not in found
    assert "and 2 more; check that GitHub can reach this server" in found


def test_doctor_warns_about_unknown_owner_repository_and_master_issue_in_policy() -> None:
    said = parse_policy(
        Entry(
            {
                "owners": ["gerivdb"],
                "repositories": {"gerivdb/Nowhere": ["no"]},
                "master_issues": ["gerivdb/Nowhere#1"],
            },
            "policy",
        )
    )
    new = replace(State(), policy=said)
    found = [str(finding) for finding in check_policy(replace(new, applied_index=Index(1)), "", running=False)]

    assert [line.split(":")[0] for line in found] == [
        "warn   owner gerivdb",
        "warn   repository gerivdb/Nowhere",
        "warn   master gerivdb/Nowhere#1",
    ]
    assert [finding.status for finding in check_policy(State(), "", running=False)] == [DiagnosisStatus.OK]
    assert [finding.status for finding in check_policy(new, "", running=False)] == [DiagnosisStatus.SKIP]

"""``/ecos doctor`` reports only on the repository of its thread, also for parked events."""

import pytest

from bot.basics.vocabulary import DeliveryId, InstallationId, IssueId, RepoId, RepoName, UserId, Visibility
from bot.config.document import Entry
from bot.config.policy import compute_policy_hash, parse_policy
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.record.fact import RepositoryObserved
from bot.record.inbound import Actor, RepositoryChange, RepositoryChanged, RepositorySnapshot, Source
from bot.record.message import SetupReportShown
from bot.record.observed import MissingAppPermissions
from bot.record.payload import ConfigFilesRead, Parked, PolicyAdopted, Received, UnparkChoice, Unparked
from bot.record.policy import ConfigFile, ConfigFileLocation, FileKind
from tests.state.logs import LogBuilder

HERE, THERE = (
    RepositorySnapshot(RepoId(number), RepoName("gerivdb", name), UserId(7), Visibility.PUBLIC)
    for number, name in ((1, "WAZAA"), (2, "Vault"))
)


def stick(log: LogBuilder, cause: str, where: RepositorySnapshot) -> None:
    source = Source(DeliveryId(cause), None, where, Actor(UserId(1), "anna"))
    log.write(Received(RepositoryChanged(source, RepositoryChange.CHANGED)), cause)
    log.write(Parked(cause, "a rule raised"), cause)


def said(log: LogBuilder, lacks: MissingAppPermissions | None = None) -> str:
    audience = Audience(log.state, lambda text: None, "https://github.com", HERE)
    return replies.render_reply((SetupReportShown(IssueId(HERE.id, 29), lacks),), audience)


@pytest.fixture
def log() -> LogBuilder:
    log = LogBuilder()
    log.record_decision(RepositoryObserved(HERE, None), RepositoryObserved(THERE, None))
    return log


def test_doctor_reports_only_parked_events_of_current_repository(log: LogBuilder) -> None:
    stick(log, "1/there", THERE)
    assert "could not be handled" not in said(log)

    stick(log, "1/here", HERE)
    assert "1 of its events could not be handled" in said(log)
    log.write(Unparked("1/here", UnparkChoice.RETRY, "root"), "1/here")
    assert "could not be handled" not in said(log)


def test_doctor_lists_missing_permissions_and_events_with_fix_instructions(log: LogBuilder) -> None:
    assert "permissions" not in said(log, MissingAppPermissions())

    told = said(log, MissingAppPermissions(("issues: write",), ("sub_issues", "repository")))
    assert "- missing permissions: `issues: write`. Grant them in the App's settings" in told
    assert "- missing events: `sub_issues`, `repository`. Tick them in the App's settings" in told
    assert "`ecos doctor` on its server checks them" in said(log, None)


def test_doctor_reports_that_app_is_not_installed(log: LogBuilder) -> None:
    assert "not installed: install the App here" in said(log)


def test_doctor_reports_invalid_config_file_unless_it_is_in_another_private_repository(log: LogBuilder) -> None:
    home = RepositorySnapshot(RepoId(3), RepoName("gerivdb", ".github"), UserId(7), Visibility.PRIVATE)
    log.record_decision(*(RepositoryObserved(repository, InstallationId(5)) for repository in (HERE, home)))
    places = (ConfigFileLocation(HERE.id, FileKind.REPOSITORY), ConfigFileLocation(home.id, FileKind.OWNER))
    log.write(ConfigFilesRead(tuple((place, ConfigFile(wrong=(3, 5))) for place in places)), "files")

    assert "`.github/ecos.yml` in gerivdb/WAZAA has mistakes in line 3, 5, so its last" in said(log)
    assert "ecosystem.yml` in" not in said(log)


def test_doctor_replies_in_configured_language(log: LogBuilder) -> None:
    french = parse_policy(Entry({"language": "fr"}, "test"))
    log.write(PolicyAdopted(compute_policy_hash(french), french), "policy")
    stick(log, "1/here", HERE)

    told = said(log, MissingAppPermissions(("issues: write",), ("sub_issues",)))

    plan = "[WAZAA\\#29](https://redirect.github.com/gerivdb/WAZAA/issues/29)"
    assert told.splitlines() == [
        "Il y a quelque chose à corriger dans gerivdb/WAZAA.",
        "",
        "- pas installé : installez l'App ici",
        "- permissions manquantes : `issues: write`. Accordez-les dans les réglages de l'App, puis acceptez-les ici",
        "- événements manquants : `sub_issues`. Cochez-les dans les réglages de l'App, sous « Permissions & events »",
        "- événements qui n'ont pas pu être traités : 1. Voir `ecos parked`, sur son serveur",
        (
            "- il ne fait qu'observer et répondre ici : `/ecos adopt` l'autorise à tenir à jour"
            " synthèses, étiquettes et contrôles"
        ),
        f"- {plan} n'est pas une issue principale : `/ecos track` en fait une",
    ]

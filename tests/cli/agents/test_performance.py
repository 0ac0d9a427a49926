"""``ecos crewai --monitor-performance`` on ledgers that an earlier version left."""

import json
import tarfile
from pathlib import Path

import pytest

from bot.cli.main import main
from tests.promises.older_ledgers_harness import LEDGERS
from tests.promises.older_ledgers_harness import data as data

Capture = pytest.CaptureFixture[str]


def monitored(folder: Path, capfd: Capture, *options: str) -> str:
    main(("crewai", "--monitor-performance", *options), {"ECOS_DATA_DIR": str(folder)})
    return "".join(capfd.readouterr())


@pytest.fixture
def drafting(tmp_path: Path) -> Path:
    """A crew has taken two steps of 1,100 tokens."""
    with tarfile.open(LEDGERS / "8268549-drafting.tar.xz") as archive:
        archive.extractall(tmp_path, filter="data")
    return tmp_path / "ledger"


def test_performance_report_prints_selected_metrics_as_tables(drafting: Path, capfd: Capture) -> None:
    assert monitored(drafting, capfd, "--metrics", "crews, unblocked").splitlines()[2:8] == [
        "Work    unblocked",
        "in all          -",
        "",
        "Crews   drafts  runs  tokens  approved  rejected",
        "@anna        1     1   2,200         0         0",
        "in all       1     1   2,200         0         0",
    ]


@pytest.mark.long
@pytest.mark.parametrize(
    ("left", "known"),
    [
        ("8268549-first", {"drafts": 0}),
        # one approved and then updated three times, one rejected; no model
        ("8268549-ecosystem", {"drafts": 5, "runs": 5, "tokens": 0, "approved": 1, "rejected": 1}),
    ],
)
def test_performance_report_reads_old_ledger_without_claims(data: Path, capfd: Capture, known: dict[str, int]) -> None:
    found = json.loads(monitored(data, capfd, "--metrics", "coordination-efficiency", "--json"))

    assert found["all"] == dict.fromkeys(found["metrics"]) | {"claims": 0} | known


@pytest.mark.parametrize(
    ("option", "value", "said"),
    [
        ("--metrics", "wait,speed", "'speed' is no metric; choose from coordination-efficiency"),
        ("--metrics", "work", "no claims. For an example, run `ecos demo --story agents"),
        ("--metrics", "approved", "for whoever asked"),
        ("--since", "lately", "12h or 7d"),
        ("--since", "2999-01-01", "No data since then"),
        ("--since", "99999d", "in all"),
        ("--issue", "WAZAA#999", "does not know WAZAA#999"),
    ],
)
def test_performance_report_explains_invalid_options_and_empty_results(
    drafting: Path, capfd: Capture, option: str, value: str, said: str
) -> None:
    assert said in monitored(drafting, capfd, option, value)

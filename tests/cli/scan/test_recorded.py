"""A scan against responses that were recorded on github.com. It is skipped if the recordings are missing."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cli.scan.conftest import InProcessCli
from tests.cli.scan.hub import select_stable_fields
from tests.data_folders import require_outside_data
from tests.recorded_github import RecordedGitHub, serve_recording


@pytest.fixture
def recorded() -> Iterator[RecordedGitHub]:
    data = require_outside_data("real/bitcoin-core.json.gz")
    with serve_recording(data) as github:
        yield github


@pytest.mark.long
def test_scan_of_recorded_organization_stays_within_request_and_disk_budget(
    recorded: RecordedGitHub, run: InProcessCli
) -> None:
    def requests() -> int:
        assert set(recorded.methods) == {"GET"}
        return len(recorded.methods)

    run.variables["ECOS_GITHUB_API_URL"] = recorded.url

    first, counts = run.scan("bitcoin-core"), [requests()]
    size = sum(file.stat().st_size for file in Path(".ecos").rglob("*"))
    second = run.scan("bitcoin-core")
    counts.append(requests())
    issue_scan = run.scan_into_new_folder("bitcoin-core/secp256k1#1235")

    assert (len(first["items"]), first["counts"]["parked"]) == (2_703, 0)
    assert counts[0] <= 330
    assert size <= 40_000_000
    assert counts[1] - counts[0] <= 20
    assert requests() - counts[1] <= 60
    assert select_stable_fields(second) == select_stable_fields(first)
    plans = {plan["item"][-4:]: (plan["done"], plan["total"]) for plan in first["plans"]}
    assert (plans["1235"], plans["1392"], plans["1065"]) == ((12, 14), (13, 17), (4, 5))
    assert (issue_scan["roll_ups"][0]["done"], issue_scan["roll_ups"][0]["total"]) == (12, 14)

"""A scan of answers that were recorded on github.com, if they are at hand."""

import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest

from tests.cli.scan.conftest import Shell
from tests.cli.scan.hub import contents

pytestmark = pytest.mark.long


@pytest.fixture
def recorded() -> Iterator[str]:
    """The address of their server."""
    folder = Path(os.environ.get("ECOS_CONFORMANCE_DATA", "absent"))
    data, tool = folder / "real/bitcoin-core.json.gz", folder / "../tools/recorded_github.py"
    if not (data.exists() and tool.exists()):
        pytest.skip("ECOS_CONFORMANCE_DATA has no recorded repositories, or no tool beside them")
    with subprocess.Popen(
        (sys.executable, tool, data), stdout=subprocess.PIPE, text=True
    ) as server:
        assert server.stdout is not None
        try:
            yield server.stdout.readline().strip()
        finally:
            server.terminate()


def test_what_a_scan_costs(recorded: str, run: Shell) -> None:
    def requests() -> int:
        asked: dict[str, int] = httpx.get(f"{recorded}/_requests", trust_env=False).json()
        assert asked["all"] == sum(count for what, count in asked.items() if what.startswith("GET"))
        return asked["all"]

    run.variables["ECOS_GITHUB_API_URL"] = recorded

    first, counts = run.scan("bitcoin-core"), [requests()]
    size = sum(one.stat().st_size for one in Path(".ecos").rglob("*"))
    second = run.scan("bitcoin-core")
    counts.append(requests())
    one = run.fresh("bitcoin-core/secp256k1#1235")

    assert (len(first["items"]), first["counts"]["parked"]) == (2_703, 0)
    assert counts[0] <= 330
    assert size <= 40_000_000
    assert counts[1] - counts[0] <= 20
    assert requests() - counts[1] <= 60
    assert contents(second) == contents(first)
    plans = {plan["item"][-4:]: (plan["done"], plan["total"]) for plan in first["plans"]}
    assert (plans["1235"], plans["1392"], plans["1065"]) == ((12, 14), (13, 17), (4, 5))
    assert (one["roll_ups"][0]["done"], one["roll_ups"][0]["total"]) == (12, 14)

"""On request a scan reads who uses whom, and ``ecos graph`` then shows it."""

import pytest

from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.scan.hub import LIB, WEB

pytestmark = pytest.mark.slow


def test_scan_reads_manifests_only_on_request_and_only_once(run, hub, tmp_path):
    for repo, path, text in (
        (LIB, "package.json", '{"name": "lib", "version": "1.4.0"}'),
        (WEB, "ui/package.json", '{"dependencies": {"lib": "^1.0.0"}}'),
        (WEB, "ui/package-lock.json", '{"lockfileVersion": 3, "packages": {"node_modules/lib": {"version": "1.3.0"}}}'),
    ):
        hub.world.act(acts.WriteFile("anna", repo, path, text), wall_clock())
    run.scan("octo")
    assert "and 2 more are not read yet" in run("graph").out

    shown = "octo/lib is used by\n  octo/web (ui/): lib 1.3.0, behind 1.4.0\n"
    assert shown in run("scan", "octo", "--uses").out
    assert run("graph").out == shown
    run("graph", "--out", str(tmp_path / "uses.svg"))
    assert "is behind" in (tmp_path / "uses.svg").read_text("utf-8")

    hub.take_request_paths()
    assert [use["behind"] for use in run.scan("octo", "--uses")["uses"]] == ["1.4.0"]
    assert not any("/git/" in path for path in hub.take_request_paths())

"""A draft without a bot is tested with the simulated GitHub and the empty folder of the tests of scans."""

from tests.cli.scan.conftest import hub, programs, run

__all__ = ["hub", "programs", "run"]

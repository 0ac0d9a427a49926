"""Completes the report of an older runner, which keeps all pins without a word if the tests pass with them. Pure."""

from bot.basics.vocabulary import IssueId
from bot.record.pins import KeptPin
from bot.runner_api.pins import ReportPins
from bot.state.feature_tables.pull_tests import are_old_pins_accepted, find_result_with_stand_ins
from bot.state.model import State


def add_kept_pins(report: ReportPins, pull: IssueId, state: State) -> ReportPins:
    """Return ``report`` as today's runner would send it, if the commit that had stand-ins has passed unchanged."""
    result = find_result_with_stand_ins(pull, report.head, state)
    if not (result and report.passed and report.passed.commit == result.commit):
        return report
    kept = tuple(KeptPin(used.pin.repo, used.pin.package) for used in result.stand_ins)
    subject = (report.profile, report.pull_request, report.head)
    if are_old_pins_accepted(pull, state):
        return ReportPins(*subject, report.passed, kept=kept)
    return ReportPins(*subject, obstacle="fault", unreleased=tuple(pin.repo for pin in kept), do_old_pins_pass=True)

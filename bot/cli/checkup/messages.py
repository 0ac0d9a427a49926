"""Checks whether the messages of ``ecos up --notify`` go out. It sends none."""

from collections.abc import Iterator, Mapping

from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_skipped, report_warning
from bot.cli.notify.record import hash_address, load_records
from bot.config.notify import read_notify_addresses
from bot.config.variables import get_data_dir

_SUBJECT = "notifications"


def check_messages(settings: Mapping[str, str]) -> Iterator[Diagnosis]:
    """Report on each address that ``ecos up`` last used, also if only its own terminal names that address."""
    records = load_records(get_data_dir(settings))
    for position, record in enumerate(records.values(), 1):
        subject = f"{_SUBJECT}, address {position}" if len(records) > 1 else _SUBJECT
        if record.failure:
            yield report_warning(
                subject,
                f"the last message did not go out: {record.failure}. Retrying.\nChange the address: `ecos up --notify`",
            )
        else:
            yield report_ok(subject, "no message has failed since the last one that went out")
    if any(hash_address(address) not in records for address in read_notify_addresses(settings)):
        yield report_skipped(_SUBJECT, "the address is used from the next start of `ecos up`")

"""Damages a ledger with an SQL statement."""

from pathlib import Path

import apsw


def corrupt_ledger_with_sql(folder: Path, sql: str) -> None:
    db = apsw.Connection(str(folder / "ledger.sqlite"))
    db.execute(sql)
    db.close()

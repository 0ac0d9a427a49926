"""The command line of ecos for ``plan-search``: ``python -m benchmarks.servers.timed_search FILE serve``.

It writes the time and the size of each search for unlinked work into FILE, as JSON. Nothing else differs.
"""

import json
import sys
import time
from collections.abc import Sequence
from pathlib import Path
from unittest.mock import patch

from bot.__main__ import main
from bot.basics.vocabulary import IssueId
from bot.features.plans.drafts.writers import theory_runner
from bot.features.plans.drafts.writers.unlinked_work import UnlinkedWork, search_unlinked_work
from bot.orchestrator.say.audience import Audience


def record_searches(file: Path) -> None:
    def time_search(plan: IssueId, passages: Sequence[str], audience: Audience) -> UnlinkedWork:
        start, start_cpu = time.perf_counter(), time.thread_time()
        found = search_unlinked_work(plan, passages, audience)
        measures = {
            "search_s": time.perf_counter() - start,
            "search_cpu_s": time.thread_time() - start_cpu,
            "passages": len(passages),
            "items": found.item_count,
        }
        file.write_text(json.dumps(measures))
        return found

    patch.object(theory_runner, "search_unlinked_work", time_search).start()


if __name__ == "__main__":
    record_searches(Path(sys.argv.pop(1)))
    sys.exit(main())

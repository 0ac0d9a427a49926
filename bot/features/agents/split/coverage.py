"""Works out which lines of a plan each proposed issue covers, and which passages no issue has. Pure."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from bot.basics.vocabulary import IssueId
from bot.crews.brief import Brief
from bot.crews.split_draft import LeftOut, Passage, ProposedIssue
from bot.features.agents.split.open_lines import find_filed_lines, list_lines_without_work, map_open_lines_to_starts
from bot.features.agents.split_drafts.passages.filed import find_filed_passages
from bot.features.agents.split_drafts.passages.ranges import PlanBlocks, collect_line_numbers, join_ranges
from bot.features.agents.split_drafts.passages.whole_plan import read_whole_plan
from bot.features.agents.split_drafts.wording import normalize_to_words
from bot.orchestrator.say.audience import Audience
from bot.work.listing import build_plan_entry_listing


class PlanCoverage:
    """Compares the issues of a draft with the whole text of its plan, whoever proposed them."""

    def __init__(self, brief: Brief, audience: Audience) -> None:
        plan = brief.target
        self.whole = read_whole_plan(plan, audience)
        self._blocks = PlanBlocks(self.whole.text)
        self._start_by_id = map_open_lines_to_starts(brief, audience)
        self._open_line_by_start = {
            entry.start: self.whole.find_line_at(entry.start) for entry in list_lines_without_work(plan, audience)
        }
        self._filed_issue_by_line = find_filed_passages(plan, self.whole, audience)
        listing = build_plan_entry_listing(plan, audience.work, as_master=True)
        entries = listing.entries
        # A plain entry in an issue's passage would otherwise keep the plan open as a goal without work.
        filed_starts = find_filed_lines(plan, audience)
        gaps = (entry for entry in entries if entry.gap_of and not (entry.items or entry.ticked))
        self._open_line_by_start |= {
            goal.start: self.whole.find_line_at(goal.start)
            for goal in (*listing.goals, *gaps)
            if goal.start not in filed_starts
        }
        self._settled_lines = {self.whole.find_line_at(entry.start) for entry in entries if entry.items or entry.ticked}
        """The lines that have their work already, or are done."""
        ticked = (self.whole.find_line_at(entry.start) for entry in entries if entry.ticked)
        self._ticked_lines = self._add_details(ticked) - self._add_details(self._open_line_by_start.values())

    def choose_passages(self, issue: ProposedIssue) -> tuple[Passage, ...]:
        """Return the passages of ``issue`` with their blocks of code whole.

        An issue that names none gets what the plan has below its lines, or else the paragraph that it quotes.
        """
        passages = [*issue.passages]
        if not passages:
            own_lines = self._find_open_lines(issue.lines)
            numbers = own_lines or self._find_quote(issue.quote)
            passages = [*map(self._blocks.find_passage_around, numbers)]
            if collect_line_numbers(passages) == own_lines:
                return ()
        code = [block for passage in passages for block in self._blocks.list_code_at_ends(passage)]
        return join_ranges((*passages, *code), self.whole.lines)

    def assign_open_lines(self, issues: Sequence[ProposedIssue], left_out: Iterable[LeftOut]) -> dict[str, list[int]]:
        """Return the offsets of the open lines that each issue carries out, by its key.

        These are the lines that it names, and those that nobody names and that only its passages have.
        """
        named = self._find_open_lines(line for issue in issues for line in issue.lines)
        named |= self._find_open_lines(entry.line for entry in left_out if entry.why)
        numbers = {issue.key: collect_line_numbers(issue.passages) - named for issue in issues}
        counts = Counter(number for own in numbers.values() for number in own)
        starts = dict[str, list[int]]()
        for issue in issues:
            own = self._find_open_lines(issue.lines)
            own.update(number for number in numbers[issue.key] if counts[number] == 1)
            starts[issue.key] = [start for start, number in self._open_line_by_start.items() if number in own]
        return starts

    def find_repeated_issue(self, issue: ProposedIssue) -> IssueId | None:
        """Return the issue that an earlier split filed for the passages of ``issue``, if these have nothing new."""
        filed = Counter(
            self._filed_issue_by_line.get(number)
            for number in sorted(collect_line_numbers(issue.passages))
            if self.whole.lines[number - 1].strip()
        )
        return None if issue.lines or not filed or None in filed else filed.most_common(1)[0][0]

    def list_uncovered(self, issues: Iterable[ProposedIssue]) -> Iterator[tuple[Passage, str]]:
        """Yield each passage that neither ``issues`` nor earlier work has, with its first words.

        The open lines of the brief are not among them, since a draft lists each of those by itself.
        """
        covered = collect_line_numbers(passage for issue in issues for passage in issue.passages)
        covered.update(self._filed_issue_by_line, self._settled_lines, self._find_open_lines(self._start_by_id))
        covered |= self._ticked_lines
        runs: list[list[int]] = [[]]
        for number, line in enumerate(self.whole.lines, start=1):
            if runs[-1] and (number in covered or number in self._blocks.heading_levels):
                runs.append([])
            if number not in covered and line.strip():
                runs[-1].append(number)
        for run in runs:
            lines = (self.whole.lines[number - 1] for number in run)
            first_words = next((line for line in lines if any(map(str.isalnum, line))), "")
            if first_words and not (len(run) == 1 and self._is_title_of_section(run[0])):
                yield Passage(run[0], run[-1]), first_words.lstrip("#*-+> \t").replace("**", "")

    def list_ticked_passages(self, issues: Iterable[ProposedIssue]) -> tuple[Passage, ...]:
        """List the ticked tasks with their details, as far as ``issues`` do not have them."""
        covered = collect_line_numbers(passage for issue in issues for passage in issue.passages)
        lines = (Passage(number, number) for number in sorted(self._ticked_lines - covered))
        return join_ranges(lines, self.whole.lines)

    def _add_details(self, numbers: Iterable[int]) -> set[int]:
        return collect_line_numbers(map(self._blocks.find_passage_around, numbers))

    def _is_title_of_section(self, number: int) -> bool:
        is_heading = number in self._blocks.heading_levels
        return is_heading and self._blocks.find_passage_around(number).last > number

    def _find_open_lines(self, ids: Iterable[str]) -> set[int]:
        """Return the numbers in the whole text of the open lines with these ``ids``."""
        wanted = {*ids}
        starts = (start for line, start in self._start_by_id.items() if line in wanted)
        return {self._open_line_by_start[start] for start in starts}

    def _find_quote(self, quote: str) -> set[int]:
        """Return the number of the one line that has ``quote``, or nothing."""
        if not (words := normalize_to_words(quote)):
            return set()
        numbers = {number for number, line in enumerate(self.whole.lines, start=1) if words in normalize_to_words(line)}
        return numbers if len(numbers) == 1 else set()

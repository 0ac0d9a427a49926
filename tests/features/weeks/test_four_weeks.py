"""ecos loses nothing in four simulated weeks on a laptop.

The weeks have nights, weekends, a token with less access, a restore and a second installation. Each seed
gives one scenario. A failure prints its timeline, and says how to repeat it.
"""

import re
from collections import Counter

import pytest

from bot.basics.vocabulary import FOREVER, IssueRef
from bot.cli.checkup.leftovers import check_leftovers
from bot.features.plans.drafts.handlers import make_draft_id
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.github.writes.marker import build_reply_marker, find_marker
from bot.lab.sandbox import acts
from bot.record.action import make_action_id
from bot.record.draft import DRAFT_EXPIRY
from bot.record.draft_keys import make_report_cause
from bot.record.observed import LATE_COMMAND_AGE, MAX_COMMAND_AGE
from bot.state.maintained_aspects import find_maintained_comment
from tests.features.weeks.laptop import HIDDEN_REPOSITORY, PLANS
from tests.features.weeks.people import (
    LINK_COMMANDS,
    UserAct,
    find_issue,
    get_repository_name,
    has_ready_label,
    list_outcome_reactions,
    perform_user_act,
)
from tests.features.weeks.weeks import SECOND, SETTLE_TIME_MS, FourWeekSimulation, format_time, replay_on_reference_bot

_VARIES = re.compile(r"\d{4}\W\d\d\W\d\d(?: \d\d:\d\d UTC)?|\n*<sub>Written by.*|<!--.*?-->")
_REFERENCE = re.compile(r"\b(app|lib|vault)(?:\\#|#35;|/issues/)(\d+)")


@pytest.mark.long
@pytest.mark.parametrize("seed", range(200), ids=lambda seed: f"seed-{seed:03}")
def test_four_simulated_weeks_on_a_laptop_end_like_an_always_on_bot(seed):
    weeks = FourWeekSimulation(seed)
    try:
        weeks.play()
        answers = collect_answers(weeks)
        check_answers(weeks, answers)
        check_filed_issues(weeks)
        check_starts(weeks)
        compare_with_twin(weeks, answers)
    except Exception as error:
        error.add_note(weeks.format_timeline())
        error.add_note(f"Seed {seed} failed. Repeat it: ECOS_LONG=1 pytest {__file__} -k seed-{seed:03}")
        raise


def list_commands(weeks):
    return [deed for deed in weeks.people.deeds if deed.comment]


def collect_answers(weeks):
    """Map each command's comment to the replies and proposals that GitHub got for it, with their times.

    The logs only say which marker belongs to which command.
    """
    store = weeks.world.store
    signs = {deed.comment: set() for deed in list_commands(weeks)}
    for comment, cause, replies, _ in weeks.causes:
        if comment in signs:
            draft = make_draft_id(cause, store.comments[comment].on)
            proposal = make_action_id(make_report_cause(draft), 0)
            signs[comment].update(map(build_reply_marker, (*replies, proposal)))
    return {
        comment: [(at, text) for at, text in weeks.line.posted if find_marker(text) in markers]
        for comment, markers in signs.items()
    }


def find_answer_time(weeks, deed):
    reactions = weeks.world.store.reactions_on(deed.comment)
    return min((reaction.created_at for reaction in reactions), default=FOREVER)


def list_decision_times(weeks, deed, replies):
    """List when the command was judged before GitHub showed its answer. The lid may close in between."""
    shown = min([find_answer_time(weeks, deed), *(at for at, _ in replies)])
    times = (at for comment, _, _, at in weeks.causes if comment == deed.comment and at)
    return [at for at in times if at <= shown + SECOND]


def has_run(weeks, deed):
    return "rocket" in list_outcome_reactions(weeks.world.store, deed.comment)


def check_answers(weeks, answers):
    """Each command has one of 🚀 and 😕, and one reply or proposal. A claim, release or approval that ran needs none.

    There are two windows. Until one of two copies stands back, both may answer. And a restore has a proposal made
    anew that was posted after the backup and that nobody has judged, or says once that it is lost.
    """
    for deed in list_commands(weeks):
        faces, replies = (list_outcome_reactions(weeks.world.store, deed.comment), answers[deed.comment])
        notices = [(at, text) for at, text in replies if "restored from a backup" in text]
        assert len(notices) <= 1, notices
        replies = [reply for reply in replies if reply not in notices] or notices
        replies = [(at, text) for at, text in replies if not is_unproven_reply(weeks, deed, at)] or replies
        if not faces and not replies and is_before_installation(weeks, deed):
            continue
        answered = find_answer_time(weeks, deed)
        beginnings = [f"{format_time(at)} {text[:90]}" for at, text in replies]
        told = f"{format_time(deed.at)} {deed} has {faces} and {beginnings}"
        times = (answered, *(at for at, _ in replies))
        has_two_writers = any(weeks.had_two_writers(at) for at in times)
        is_proposed_anew = deed.what == "split" and weeks.lost.overlaps(deed.at, answered)
        assert 1 <= len(faces) <= 1 + has_two_writers, told
        least = 0 if deed.what in ("claim", "release", "approve") and has_run(weeks, deed) else 1
        assert least <= len(replies) <= 1 + has_two_writers + is_proposed_anew, told
        if not has_two_writers:
            decided = max(list_decision_times(weeks, deed, replies))
            check_lateness(weeks, deed, decided, "".join(text for _, text in replies), told)


def is_unproven_reply(weeks, deed, posted_at):
    """Tell whether another installation replied and was removed before it reacted, and a restore followed.

    Anybody can imitate such a reply, so it must not keep the restored ledger from answering the command.
    """
    is_of_other_installation = weeks.has_new_folder and weeks.copied.overlaps(posted_at, posted_at)
    return is_of_other_installation and weeks.copied.end <= weeks.lost.end <= find_answer_time(weeks, deed)


def is_before_installation(weeks, deed):
    """Tell whether a command first came into reach while a younger installation went on. Then it stays silent."""
    narrow, copied = weeks.narrow, weeks.copied
    is_younger = weeks.has_new_folder and deed.at < copied.start
    returns_meanwhile = narrow.start <= copied.start <= narrow.end <= copied.end
    return is_younger and deed.item.startswith(HIDDEN_REPOSITORY) and returns_meanwhile


def check_lateness(weeks, deed, answered, reply, told):
    """A command runs unless it is too old, or what it refers to has changed while it waited."""
    changes = dict.fromkeys(LINK_COMMANDS, "close") | dict.fromkeys(("split", "approve", "unlink"), "add line")
    is_changed = any(
        other.what == changes.get(deed.what) and other.item in (deed.item, deed.other)
        for other in weeks.people.deeds
        if deed.at < other.at < answered
    )
    if "which was to answer it" in reply:  # The laptop stood back, and the other copy was off.
        assert deed.what in ("split", "approve"), told
        assert weeks.copied.overlaps(deed.at, deed.at), told
    elif "did not run" in reply:
        assert is_changed or answered - deed.at >= MAX_COMMAND_AGE, told
    elif has_run(weeks, deed) and answered - deed.at > 2 * LATE_COMMAND_AGE:
        assert deed.what == "unlink" or not is_changed, told  # unless the plan states that link
        assert answered - deed.at < MAX_COMMAND_AGE + LATE_COMMAND_AGE, told


def check_filed_issues(weeks):
    """No two issues have one title. Nora has deleted only what two copies both filed before one stood back."""
    issues = weeks.world.store.issues.values()
    titles = Counter(issue.title for issue in issues)
    for issue in issues:
        assert titles[issue.title] == 1, f"{format_time(issue.created_at)} {issue.title} has a twin"


def check_starts(weeks):
    """The agent gets nothing that a person closed, unlabelled or blocked before ecos woke."""
    for start in weeks.starts:
        told = f"{format_time(start.at)} the agent got {start.item}"
        deeds = [deed for deed in weeks.people.deeds if deed.item == start.item]
        issue = find_issue(start.store, start.item)
        if not any(start.woke <= deed.at <= start.at for deed in deeds):
            assert issue.open, told
            assert has_ready_label(start.store, issue), told
        for link in deeds:
            if link.what != "blocked by" or link.at >= start.woke or not has_run(weeks, link):
                continue
            unlinks = (deed for deed in deeds if (deed.what, deed.other) == ("unlink", link.other))
            is_removed = any(link.at < deed.at <= start.at for deed in unlinks)
            assert is_removed or not find_issue(start.store, link.other).open, f"{told}: {link}"


def compare_with_twin(weeks, answers):
    """The twin gets the same deeds, without the commands whose reply tells the person to write them again."""
    deeds = [deed for deed in weeks.people.deeds if not is_refused(weeks, deed, answers)]
    twin = replay_on_reference_bot(deeds, weeks.now)
    before = weeks.world.store
    remove_leftover_labels(weeks, twin)
    remove_leftover_relations(weeks, twin, answers)
    approve_issues_of_other_ledgers(weeks)
    reject_differing_proposals(weeks, twin, answers)
    if weeks.world.store is not before:
        weeks.settle()
    links, twin_links = list_links(weeks.laptop), list_links(twin)
    assert links == twin_links, f"extra: {links - twin_links}, missing: {twin_links - links}"
    for plan in PLANS:
        lines, twin_lines = read_roll_up(weeks.laptop, plan), read_roll_up(twin, plan)
        extra, missing = {*lines} - {*twin_lines}, {*twin_lines} - {*lines}
        assert lines == twin_lines, f"{plan} has extra: {extra}, missing: {missing}"


def is_refused(weeks, deed, answers):
    """Tell whether a command did not run for a reason that only a laptop has. ``check_lateness`` verifies the first."""
    if not deed.comment or has_run(weeks, deed):
        return False
    reply = "".join(text for _, text in answers[deed.comment])
    answered = find_answer_time(weeks, deed)
    is_hidden = deed.other.startswith(HIDDEN_REPOSITORY) and "no such issue" in reply
    if is_hidden:
        decided = list_decision_times(weeks, deed, answers[deed.comment])
        assert weeks.narrow.overlaps(min(decided), max(decided)), f"{deed}: {reply}"
    is_out_of_date = "did not run" in reply
    return is_out_of_date or is_hidden or is_draft_lost(weeks, deed, answered)


def is_draft_lost(weeks, deed, answered):
    """Tell whether the proposal that ``deed`` approves was made from another ledger than the one that answers."""
    if deed.what != "approve":
        return False
    steps = [step for step in weeks.people.deeds if step.item == deed.item and step.at < deed.at]
    moments = (weeks.lost.end, weeks.copied.start, weeks.copied.end)
    return any(steps[-1].at <= moment <= answered for moment in moments)


def is_of_other_ledger(weeks, at):
    """Tell whether the laptop's ledger may lack what ecos did at that time."""
    return weeks.lost.overlaps(at, at + SECOND) or weeks.copied.overlaps(at, at + SECOND)


def approve_issues_of_other_ledgers(weeks):
    """Do as the plan's comment says: approve the filed issues whose approval the laptop's ledger lacks."""
    for issue in weeks.world.store.issues.values():
        if issue.open and is_of_other_ledger(weeks, issue.created_at):
            perform_user_act(weeks.world, UserAct(weeks.now, "nora", "approve-text", issue.title))


def reject_differing_proposals(weeks, twin, answers):
    """Reject a plan's open proposals on both bots, where the two are right to differ.

    Either another ledger has answered the last step that counted. Or the laptop made its proposal after a sleep, and
    only the twin's has expired so far.
    """
    for plan in PLANS:
        steps = [deed for deed in list_commands(weeks) if deed.item == plan and deed.what in ("split", "approve")]
        counted = [deed for deed in steps if not is_refused(weeks, deed, answers)]
        if not counted:
            continue
        answered = find_answer_time(weeks, counted[-1])
        expires_later = counted[-1].what == "split" and counted[-1].at <= twin.now - DRAFT_EXPIRY < answered
        if not (is_of_other_ledger(weeks, answered) or expires_later):
            continue
        for bot in (weeks.laptop, twin):
            if find_issue(bot.world.store, plan).at in (draft.item for draft in OPEN_DRAFTS.of(bot.state).values()):
                perform_user_act(bot.world, UserAct(bot.now, "nora", "reject", plan))
                twin.wait(SETTLE_TIME_MS).run_until_idle()


def remove_leftover_labels(weeks, twin):
    """Do as `ecos doctor` says: of the blocked labels that it lists, remove those that are out of date."""
    store, twin_store = weeks.world.store, twin.world.store
    advice = " ".join(str(finding) for finding in check_leftovers(weeks.laptop.state))
    listed = re.search(r"its blocked label on (.*?), so it", advice)
    for where in listed[1].split(", ") if listed else ():
        issue = store.issues[weeks.laptop.get_item_id(where)]
        twin_labels = find_issue(twin_store, issue.title).labels
        if "blocked" not in [twin_store.labels[label].name for label in twin_labels]:
            home = get_repository_name(store, issue.at.repo)
            weeks.world.act(acts.RemoveLabel("nora", home, issue.at.number, "blocked"), weeks.now)


def remove_leftover_relations(weeks, twin, answers):
    """Do as `ecos doctor` says: remove the relations that are out of date, and that ecos cannot prove to be its own.

    Those are the ones from between a backup and its restore, and from the time of a second copy. That copy cannot
    prove the laptop's either, and its reply to an unlink says to remove them on GitHub.
    """
    store, wanted = weeks.world.store, list_links(twin)
    advised = {
        (deed.item, deed.other)
        for deed in list_commands(weeks)
        for at, reply in answers[deed.comment]
        if "on GitHub. To remove it" in reply and weeks.copied.overlaps(at, at)
    }
    for link, record in weeks.laptop.state.links.items():
        source, target = store.issues.get(link.source), store.issues.get(link.target)
        if not (source and target) or describe_link(store, link) in wanted:
            continue
        made = [
            (deed.at, find_answer_time(weeks, deed))
            for deed in list_commands(weeks)
            if deed.what in LINK_COMMANDS and (deed.item, deed.other) == (source.title, target.title)
        ]
        periods = weeks.lost, weeks.copied
        is_unproven = any(period.overlaps(*times) for period in periods for times in made)
        is_advised = (source.title, target.title) in advised and is_relation(store, link)
        if is_advised or (record.native.is_made_by_others and is_unproven):
            remove = acts.Unblock if link.relation.value == "depends-on" else acts.RemoveSubIssue
            other = IssueRef(get_repository_name(store, link.target.repo), link.target.number)
            home = get_repository_name(store, link.source.repo)
            weeks.world.act(remove("nora", home, link.source.number, other), weeks.now)


def is_relation(store, link):
    """Tell whether GitHub shows ``link`` as a dependency or as a sub-issue."""
    relations = store.relations
    if link.relation.value == "depends-on":
        return link.target in relations.blocked_by(link.source)
    return link.relation.value == "part-of" and relations.parents.get(link.source) == link.target


def describe_link(store, link):
    return store.issues[link.source].title, link.relation.value, store.issues[link.target].title


def list_links(bot):
    links = bot.state.links.items()
    store = bot.world.store
    return {describe_link(store, link) for link, record in links if record.is_in_effect and record.is_confirmed}


def read_roll_up(bot, plan):
    """Read it with titles in place of numbers, since a deleted duplicate has used one up."""
    store = bot.world.store
    comment = store.comments[find_maintained_comment(find_issue(store, plan).at, bot.state)]
    titles = {(store.repositories[at.repo].name, at.number): issue.title for at, issue in store.issues.items()}

    def find_title(reference):
        return titles.get((reference[1], int(reference[2])), reference[0])

    text = _REFERENCE.sub(find_title, _VARIES.sub("", comment.body))
    return sorted(filter(None, text.split("\n")))

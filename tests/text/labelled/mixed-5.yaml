- where: comment
  kind: prose
  text: |-
    Blocked by #41. The staging database still has the old schema, so every query in here fails there.
  links: ['this depends-on #41']
- where: comment
  kind: short
  text: |-
    Duplicate of #17.
  links: ['this duplicates #17']
- where: comment
  kind: prose
  text: |-
    Thanks for the detailed report! I can reproduce it with Firefox but not with Chrome. It reminds me of #23 from last autumn, although the cause back then was a misbehaving proxy.
  links: ['mentions #23']
- where: comment
  kind: prose
  text: |-
    Moving this into the accessibility epic (#60) so we have all of that work in one place.
  links: ['this part-of #60']
- where: comment
  kind: nothing
  text: |-
    +1, still happens on 2.9.1 (Ubuntu 24.04, snap package)
  links: []
- where: comment
  kind: agent status
  text: |-
    **Status:** in progress
    **Branch:** `agent/cache-eviction`
    **Waiting on:** #34, octo/signals#8
    **Next step:** write the benchmark
  links: ['this depends-on #34', this depends-on octo/signals#8]
- where: comment
  kind: prose
  text: |-
    cant do anything here until octo/ferry#18 has shipped, they own the token endpoint
  links: [this depends-on octo/ferry#18]
- where: comment
  kind: fix opened
  text: |-
    I've opened #72 with a fix. Reviews welcome, especially from someone who has a Windows machine.
  links: ['mentions #72']
  debatable: '"with a fix" may be read as: #72 closes this'
- where: comment
  kind: prose
  text: |-
    PR #55 resolves this issue. You can try it with tonight's nightly build.
  links: ['#55 closes this']
- where: comment
  kind: denial
  text: |-
    Not a duplicate of #9, that one is about importing contacts. Here it's the export that drops the umlauts.
  links: ['mentions #9']
- where: comment
  kind: nothing
  text: |-
    anyone working on this? would like to pick it up as my first contribution
  links: []
- where: comment
  kind: meeting notes
  text: |-
    Notes from triage today:

    - low priority, but we want it for 5.0
    - #28 must be finished before anyone can start here
    - @dana will look at the design
  links: ['this depends-on #28']
- where: comment
  kind: prose
  text: |-
    This is what's holding up #66, so I bumped it to P1.
  links: ['#66 depends-on this']
- where: comment
  kind: quote
  text: |-
    > Should this still go into the 5.0 milestone, together with #29?

    No, 5.1. The freeze is on Friday and nobody has looked at the migration yet.
  links: []
- where: comment
  kind: split
  text: |-
    I've moved the frontend half out to #47. What remains here is only the API.
  links: ['mentions #47']
- where: comment
  kind: code block
  text: |-
    Got a core dump this time:

    ```
    #0  0x00007f3a in raise () from /lib/libc.so.6
    #1  0x00007f3b in abort ()
    #2  0x000055d1 in queue_pop (q=0x0) at queue.c:88
    ```

    Looks like the queue is already freed when the timer fires.
  links: []
- where: comment
  kind: past
  text: |-
    #30 went in this morning, so nothing is in the way any more. Picking this up again after lunch.
  links: ['mentions #30']
- where: comment
  kind: question
  text: |-
    Could this have something to do with the timezone change in LOCK#15? The offsets match exactly.
  links: [mentions LOCK#15]
- where: comment
  kind: prose
  text: |-
    Closing as a duplicate of octo/signals#31. Please follow along there, they already have a candidate patch.
  links: [this duplicates octo/signals#31]
- where: comment
  kind: other items
  text: |-
    The crash in the video player is #12, and that one depends on #13. Neither touches the audio problem reported here.
  links: ['mentions #12', 'mentions #13']
- where: comment
  kind: table
  text: |-
    In case you wonder why it is so quiet here, this is what the two of us are busy with:

    | Ticket | State |
    |--------|-------|
    | #21 | in review |
    | #22 | in progress |
    | #25 | not started |
  links: ['mentions #21', 'mentions #22', 'mentions #25']
- where: comment
  kind: short list
  text: |-
    Sub-tasks of this issue so far: #80, #81, #82. I'll add the one for mobile when we know more.
  links: ['#80 part-of this', '#81 part-of this', '#82 part-of this']
- where: comment
  kind: prose
  text: |-
    Bisected it. The first bad commit came in with #39, and reverting that locally makes the flicker go away.
  links: ['mentions #39']
- where: comment
  kind: nothing
  text: |-
    @lee do you still have the original file? The attachment gives me a 404.
  links: []
- where: comment
  kind: prose
  text: |-
    Same stack trace and same input file as #58, so I'm marking this one as the duplicate.
  links: ['this duplicates #58']
- where: comment
  kind: prose
  text: |-
    This needs LOCK#22 first. The key format changes over there and I don't want to write the migration twice.
  links: [this depends-on LOCK#22]
- where: comment
  kind: condition
  text: |-
    If we decide to keep supporting Python 3.8 we would need #14, otherwise the standard library is enough.
  links: ['mentions #14']
- where: comment
  kind: address
  text: |-
    I tried the config from https://github.com/octo/ferry/pull/33 on staging. Latency is down from 900 ms to about 200.
  links: [mentions octo/ferry#33]
- where: comment
  kind: agent report
  text: |-
    ## Investigation

    The worker reads `MAX_JOBS` once at start-up, so a changed limit is only picked up after a restart.

    **Proposed change:** read the limit again at each poll (about 15 lines in `worker/pool.py`).

    ## Links
    - Parent: #5
    - Blocks: #9
  links: ['this part-of #5', '#9 depends-on this']
- where: comment
  kind: struck
  text: |-
    ~~Blocked by #44~~ Edit: merged since yesterday, good to go.
  links: []
- where: comment
  kind: prose
  text: |-
    Please keep the column names stable: this feeds #63, and the import there is picky.
  links: ['this feeds #63']
- where: comment
  kind: past
  text: |-
    For a while I thought we were blocked by #20 here, but the two turned out to be independent.
  links: ['mentions #20']
- where: comment
  kind: prose
  text: |-
    I corrected the labels. This belongs to the epic #70, not to #71.
  links: ['this part-of #70', 'mentions #71']
- where: comment
  kind: nothing
  text: |-
    Gone for me after clearing the browser cache. Can someone else confirm before we close?
  links: []
- where: comment
  kind: prose
  text: |-
    Let's pause here. #52 rewrites the whole settings page and has to land before we can touch the toggles.
  links: ['this depends-on #52']
- where: comment
  kind: prose
  text: |-
    #88 is a duplicate of this one. It has a nice screen recording, so have a look there too.
  links: ['#88 duplicates this']
- where: comment
  kind: prose
  text: |-
    There is some background on why the limit is 64 characters in #77 (scroll down to the second half).
  links: ['mentions #77']
- where: comment
  kind: nothing
  text: |-
    Sorry for the late answer, I was on parental leave. Yes, happy to review whatever you come up with.
  links: []
- where: comment
  kind: ordered list
  text: |-
    What has to be done before this can start:

    1. #3 (new queue)
    2. #4 (dead letter handling)

    Both are assigned.
  links: ['this depends-on #3', 'this depends-on #4']
- where: comment
  kind: workaround
  text: |-
    Until there is a proper solution you can use the trick from LOCK#9:

    ```sh
    export LOCK_TIMEOUT=0
    systemctl restart lockd
    ```
  links: [mentions LOCK#9]
- where: comment
  kind: plans of others
  text: |-
    Had a chat with the platform team. They would like to fold this into octo/ferry#50 some day, but nothing is decided.
  links: [mentions octo/ferry#50]
- where: comment
  kind: prose
  text: |-
    #64 implements this, minus the keyboard shortcuts. Those can come later.
  links: ['#64 implements this']
- where: comment
  kind: bot
  text: |-
    No activity for 60 days, so I added the `stale` label. Leave a comment if you still need this, or it will be closed in two weeks.
  links: []
- where: comment
  kind: prose
  text: |-
    Parking this. It can’t be tested without #36 and #37, and neither of them is merged.
  links: ['this depends-on #36', 'this depends-on #37']
- where: comment
  kind: denial
  text: |-
    We went for the vendored copy, so this doesn't depend on #11 any more.
  links: ['mentions #11']
- where: comment
  kind: other site
  text: |-
    Customer ticket: https://support.example.com/tickets/48. The earlier discussion was in #62.
  links: ['mentions #62']
- where: comment
  kind: prose
  text: |-
    This issue coordinates #15, #16 and octo/signals#7. Please report progress over there and keep this thread for scheduling.
  links: ['this coordinates #15', 'this coordinates #16', this coordinates octo/signals#7]
- where: comment
  kind: fields
  text: |-
    Blocked by: #19
    Blocks: #24, #26
  links: ['this depends-on #19', '#24 depends-on this', '#26 depends-on this']
- where: comment
  kind: prose
  text: |-
    Two of the three red jobs are the flaky login test (#53). The third one is real, I'll look at it tonight.
  links: ['mentions #53']
- where: comment
  kind: agent hand-over
  text: |-
    Stopping here for today.

    Done:
    - parser for the new header
    - fixtures for the three vendors

    Not done:
    - checksum validation

    This issue is now blocked on #84, which adds the CRC table. All work is pushed to `feat/header-v2`.
  links: ['this depends-on #84']
- where: issue
  kind: template
  text: |-
    ### What happened?
    The list jumps back to the top whenever a new message arrives.

    ### What did you expect?
    It should stay where I scrolled to.

    ### Version
    7.0.2, iPad

    ### Related issues
    #31
  links: ['mentions #31']
- where: issue
  kind: agent ticket
  text: |-
    ## Goal
    Let users rotate their API keys without downtime.

    ## Acceptance criteria
    - [ ] the old key stays valid for 24 hours
    - [ ] each rotation is written to the audit log

    ## Dependencies
    - LOCK#3 (key storage)
    - #12 (audit log)
  links: [this depends-on LOCK#3, 'this depends-on #12']
- where: issue
  kind: fields
  text: |-
    **Parent:** #8
    **Depends on:** #10
    **Estimate:** 3 points

    The printed timetable needs a high-contrast variant for the stations.
  links: ['this part-of #8', 'this depends-on #10']
- where: issue
  kind: epic
  text: |-
    Everything we need for offline mode.

    ### Sub-issues
    - [x] #43 local store
    - [ ] #44 sync protocol
    - [ ] #45 conflict dialog
  links: ['#43 part-of this', '#44 part-of this', '#45 part-of this']
- where: issue
  kind: prose
  text: |-
    Came up in the review of #27: we validate the postcode in three different places, each with its own regular expression. Let's have one.
  links: ['mentions #27']
- where: issue
  kind: prose
  text: |-
    Part of #40.

    The sidebar should remember which sections were folded. Local storage is fine, no need to sync it.
  links: ['this part-of #40']
- where: issue
  kind: code block
  text: |-
    `ferryctl sync` dies as soon as the folder contains a symlink loop:

    ```
    Traceback (most recent call last):
      File "sync.py", line 212, in walk
    RecursionError: maximum recursion depth exceeded
    ```

    Happens every time. Python 3.12, macOS 14.
  links: []
- where: issue
  kind: fields
  text: |-
    **Type:** chore
    **Blocked by:** none
    **Blocks:** #20

    Create the new storage bucket and give the CI user write access.
  links: ['#20 depends-on this']
- where: issue
  kind: nothing
  text: |-
    Would it be possible to have the weekly summary on Sunday evening rather than Monday morning? I plan my week on Sundays.
  links: []
- where: issue
  kind: prose
  text: |-
    Show live delays next to each departure.

    Depends on octo/signals#5 for the data and octo/signals#6 for the licence question.
  links: [this depends-on octo/signals#5, this depends-on octo/signals#6]
- where: issue
  kind: proposal
  text: |-
    I propose that we stop storing thumbnails and generate them on request.

    **Pros:** 40 % less disk, no more stale previews
    **Cons:** first view is slower

    We talked about this before in #2, and #38 has measurements of how long a resize takes.
  links: ['mentions #2', 'mentions #38']
- where: issue
  kind: nothing
  text: |-
    The second code sample in "Getting started" is missing an import. `Path` is used but never imported.
  links: []
- where: issue
  kind: past
  text: |-
    Since 3.4 (the release with #56) the login page flashes white for a moment in dark mode. 3.3 was fine.
  links: ['mentions #56']
- where: issue
  kind: prose
  text: |-
    This is the backend part of #33: an endpoint that returns the free seats per carriage.
  links: ['this part-of #33']
- where: issue
  kind: prose
  text: |-
    Remove the v1 endpoints.

    We can't do that before octo/ferry#26 is finished, since the mobile app still calls two of them.
  links: [this depends-on octo/ferry#26]
- where: issue
  kind: checklist
  text: |-
    Release 6.2

    These must be merged before we can tag:
    - [ ] #61
    - [ ] #65

    Then:
    - [ ] update the changelog
    - [ ] announce on the mailing list
  links: ['this depends-on #61', 'this depends-on #65']
- where: issue
  kind: bot
  text: |-
    The scheduled job `nightly-e2e` failed on `main`.

    Failed step: `playwright install`
    Attempt: 3 of 3

    This issue was created automatically and will be updated if the job fails again.
  links: []
- where: issue
  kind: prose
  text: |-
    As an admin I want to see who holds a lock and since when.

    This ticket implements LOCK#30 for the web console. The command line already has it.
  links: [this implements LOCK#30]
- where: issue
  kind: split
  text: |-
    Moved here from #18, where it got lost between the other questions: what happens to scheduled posts if the author's account is deleted?
  links: ['mentions #18']
- where: issue
  kind: table
  text: |-
    Make the invoice numbering gapless.

    | Relation | Issue |
    |----------|-------|
    | Blocked by | #74 |
    | Blocks | #76 |
    | See also | #78 |
  links: ['this depends-on #74', '#76 depends-on this', 'mentions #78']
- where: issue
  kind: html comment
  text: |-
    <!-- Is this a part of something bigger? Then write "Part of #12" here. -->

    **Describe the request**
    Let me drag files from the desktop straight into the editor.

    **Alternatives**
    The upload button works, it's just slow with many files.
  links: []
- where: issue
  kind: denial
  text: |-
    Search ignores the second word if the first one is quoted: `"red line" north` finds everything with "red line".

    I've seen #6, but this is not the same problem, that one is about accents.
  links: ['mentions #6']
- where: issue
  kind: prose
  text: |-
    Replace the home-grown CSV reader with the one from the standard library. We need this for #75, which cannot work with the old reader because it swallows empty columns.
  links: ['#75 depends-on this']
- where: issue
  kind: list
  text: |-
    Some numbers from my machine (50 000 rows):

    - 2.7: 1.9 s
    - 2.8: 2.0 s
    - 3.0: 14.6 s

    Might be the same slowdown people describe in #29, I don't know the code well enough to tell.
  links: ['mentions #29']
- where: issue
  kind: quote
  text: |-
    From the support chat:

    > I paid for two seats and got one. My colleague says it's like #35 again.

    The order shows quantity 2, the licence shows 1. Order and licence ids are in the internal note.
  links: []
- where: issue
  kind: chore
  text: |-
    Remove the `new_checkout` flag. It was added in #46 and has been on for everybody since March.
  links: ['mentions #46']
- where: issue
  kind: prose
  text: |-
    Sub-task of #50. Blocked by #51 until the icons are delivered.
  links: ['this part-of #50', 'this depends-on #51']
- where: issue
  kind: prose
  text: |-
    This ticket coordinates the upgrade to PostgreSQL 17 over all services:

    - octo/ferry#7
    - octo/signals#9
    - #14

    Maintenance window: Sunday 02:00 to 04:00 UTC.
  links: [this coordinates octo/ferry#7, this coordinates octo/signals#9, 'this coordinates #14']
- where: issue
  kind: fields
  text: |-
    Epic: #1
    Uses: LOCK#18
    Owner: @noor

    Only one scheduler at a time may send the reminder mails.
  links: [this uses LOCK#18, 'this part-of #1']
- where: issue
  kind: nothing
  text: |-
    Passwords longer than 72 bytes are silently cut off by bcrypt. We should either reject them or hash them first.
  links: []
- where: issue
  kind: other site
  text: |-
    The PDF preview is broken on Wayland.

    Blocked by: [#40](https://gitlab.com/paperview/core/-/issues/40)
  links: []
- where: issue
  kind: template
  text: |-
    - [x] I am on the latest version
    - [x] I searched for existing issues (closest are #16 and #24, neither covers this)

    The calendar feed contains cancelled events. They show up in Outlook as if nothing had happened.
  links: ['mentions #16', 'mentions #24']
- where: issue
  kind: prose
  text: |-
    Switch the app to the new glossary. We can only begin when the translations in #85 are complete.
  links: ['maybe this depends-on #85']
- where: issue
  kind: agent finding
  text: |-
    Found while working on #24, out of scope there.

    `retry()` sleeps **after** the last attempt as well, so each failed call takes 30 seconds longer than needed.

    **Where:** `net/retry.py`, line 41
    **Suggested effort:** small
  links: ['mentions #24']
- where: issue
  kind: feature request
  text: |-
    **What I'm missing**
    A way to mute one conversation without muting the whole channel.

    **How others do it**
    octo/ferry#11 added a bell icon to each thread. Something like that would be perfect.
  links: [mentions octo/ferry#11]
- where: issue
  kind: prose
  text: |-
    Integrates octo/signals#20 into our status page, so that outages appear without anybody typing them in.
  links: [this integrates octo/signals#20]
- where: issue
  kind: list
  text: |-
    Move the blog to the static site generator.

    Blocked by:
    - #54: redirects for the old URLs
    - #57: comments export (Ines is on it, see #59)
  links: ['this depends-on #54', 'this depends-on #57', 'mentions #59']
- where: issue
  kind: other items
  text: |-
    Collecting wording for the 8.0 announcement here. Keep in mind that #48 can't be released before #49, so don't promise a date for it.
  links: ['mentions #48', 'mentions #49']
- where: issue
  kind: trailer
  text: |-
    Print a warning if the configuration file is readable by everyone.

    Blocked-by: #13
  links: ['this depends-on #13']
- where: issue
  kind: question
  text: |-
    Planning question for Thursday: should #17 become part of #19, or do we keep the two apart?
  links: ['mentions #17', 'mentions #19']
- where: issue
  kind: prose
  text: |-
    The map tiles should come from our own server. This requires https://github.com/octo/ferry/issues/62, otherwise there's no server to ask.
  links: [this depends-on octo/ferry#62]
- where: issue
  kind: fields
  text: |-
    **Kind:** data job
    **Feeds:** #69
    **Related:** #67
    **Schedule:** hourly

    Count the passengers per line and write the totals to `stats.daily`.
  links: ['this feeds #69', 'mentions #67']
- where: issue
  kind: nothing
  text: |-
    Dashboard wishes from the operations team:

    1. bigger font for the wall screen
    2. hide lines that are out of service
    3. sound when a train is more than 20 minutes late
  links: []
- where: issue
  kind: condition
  text: |-
    Spike, two days at most: can SQLite handle our write load? If it can't, we will have to look at #68 again.
  links: ['mentions #68']
- where: issue
  kind: html
  text: |-
    Allow several e-mail addresses per account.

    <details>
    <summary>Links</summary>

    <b>Depends on</b> #32<br>
    <b>Design notes</b> in #70

    </details>
  links: ['this depends-on #32', 'mentions #70']
- where: issue
  kind: nothing
  text: |-
    Good first issue: the function `is_weekend` has no tests. Have a look at `test_holidays.py` for the style we use.
  links: []
- where: issue
  kind: fields
  text: |-
    **Dependencies:** none
    **Related:** #86

    Rename "Customers" to "Clients" in the menu.
  links: ['mentions #86']
- where: issue
  kind: prose
  text: |-
    I only noticed after writing this that it's a duplicate of #83. Leaving it open for the screenshots until somebody has copied them over.
  links: ['this duplicates #83']
- where: issue
  kind: agent ticket
  text: |-
    ## Task 4: persist the draft

    Write the draft to disk every five seconds and restore it after a crash.

    - Epic: #89
    - Needs: #87
    - Needed by: #90

    Files: `editor/draft.ts`, `editor/restore.ts`
    Out of scope: syncing drafts between devices
  links: ['this part-of #89', 'this depends-on #87', '#90 depends-on this']
- where: issue
  kind: prose
  text: |-
    Nightly backups sometimes run twice in parallel. The clean solution is a distributed lock, so this has to wait for LOCK#7.
  links: [this depends-on LOCK#7]
- where: pull
  kind: keyword
  text: |-
    Fixes #12

    The date picker used the browser locale instead of the one from the user profile.
  links: ['this closes #12']
- where: pull
  kind: keyword
  text: |-
    Closes #7, closes #8. Both came from the same off-by-one in the pager.
  links: ['this closes #7', 'this closes #8']
- where: pull
  kind: agent summary
  text: |-
    ## Summary
    - retry uploads with back-off
    - show the last error instead of "unknown"

    ## Test plan
    - [x] unit tests
    - [x] killed the server during a 2 GB upload

    Closes #53
  links: ['this closes #53']
- where: pull
  kind: prose
  text: |-
    Part of #30. This only moves files around, no change in behaviour.
  links: ['this part-of #30']
- where: pull
  kind: keyword
  text: |-
    Resolves: octo/ferry#14

    Ports the sanitizer so that both projects strip the same tags.
  links: [this closes octo/ferry#14]
- where: pull
  kind: stacked
  text: |-
    Stacked on #40, which has to be merged first. Only the last two commits are new.
  links: ['this depends-on #40']
- where: pull
  kind: bot
  text: |-
    Bumps [ferry-client](https://github.com/octo/ferry) from 3.1.0 to 3.2.0.

    <details>
    <summary>Release notes</summary>
    <blockquote>
    <ul>
    <li>Keep the connection open between calls (#51)</li>
    <li>Drop Node 16 (#52)</li>
    </ul>
    </blockquote>
    </details>
  links: []
- where: pull
  kind: reference
  text: |-
    Refs #22

    Adds logging around the reconnect so that we finally see why it gives up.
  links: ['mentions #22']
- where: pull
  kind: keyword list
  text: |-
    Closes #5, #6

    Sorting now ignores case, and empty names go last.
  links: ['this closes #5', 'mentions #6']
- where: pull
  kind: prose
  text: |-
    Implements #81. Rooms can now be booked for several weeks in a row.
  links: ['this implements #81']
- where: pull
  kind: nothing
  text: |-
    Typo in the installation guide.
  links: []
- where: pull
  kind: prose
  text: |-
    Small follow-up to #17: the button is now also disabled while the form is being sent.
  links: ['mentions #17']
- where: pull
  kind: regression
  text: |-
    This fixes a regression introduced by #62. Files without an extension were treated as folders.
  links: ['mentions #62']
- where: pull
  kind: backport
  text: |-
    Backport of #35 to the 4.x branch. One conflict in `routes.rb`, otherwise identical.
  links: ['mentions #35']
- where: pull
  kind: revert
  text: |-
    Reverts #48. The new scheduler ate all the memory on the build machines within an hour.
  links: ['mentions #48']
- where: pull
  kind: keyword
  text: |-
    Fix #9 by checking the signature before the archive is unpacked, not after.
  links: ['this closes #9']
- where: pull
  kind: prose
  text: |-
    Please don't merge before LOCK#16 is out, the client calls an endpoint that is new there.
  links: [this depends-on LOCK#16]
- where: pull
  kind: fields
  text: |-
    **Issue:** closes #26
    **Epic:** #25
    **Related:** #27

    Adds the missing translations for the checkout and a test that finds new gaps.
  links: ['this closes #26', 'this part-of #25', 'mentions #27']
- where: pull
  kind: keyword in denial
  text: |-
    Just more diagnostics for now. This doesn't fix #31 yet, but the next crash report should tell us where to look.
  links: ['this closes #31']
- where: pull
  kind: prose
  text: |-
    Adds an empty plugin interface. Unblocks #44 and #45, whose authors are waiting for a stable signature.
  links: ['#44 depends-on this', '#45 depends-on this']
- where: pull
  kind: template
  text: |-
    ## What does this change?
    <!-- Please link the issue, e.g. Fixes #1 -->
    Adds a `--quiet` switch to the importer.

    ## Checklist
    - [x] tests
    - [ ] changelog
  links: []
- where: pull
  kind: keyword
  text: |-
    If a trip crossed midnight its duration was negative. Adding a day to the arrival time fixes #68.
  links: ['this closes #68']
- where: pull
  kind: draft
  text: |-
    Draft. Waiting for octo/signals#17 to be released, until then CI will stay red.
  links: [this depends-on octo/signals#17]
- where: pull
  kind: prose
  text: |-
    Colour themes for the charts. Uses #58 for the contrast calculation.
  links: ['this uses #58']
- where: pull
  kind: table
  text: |-
    New look of the ticket machine start screen.

    | Before | After |
    |--------|-------|
    | four small buttons | two big ones |
    | grey on grey | black on yellow |
  links: []
- where: pull
  kind: address
  text: |-
    Fixes https://github.com/octo/ferry/issues/37

    We sent the header twice if compression was on.
  links: [this closes octo/ferry#37]
- where: pull
  kind: release
  text: |-
    Release 4.3.0

    ### Added
    - export as CSV (#71)

    ### Changed
    - faster start (#73)

    ### Fixed
    - crash on empty files (#74)
  links: ['mentions #71', 'mentions #73', 'mentions #74']
- where: pull
  kind: question
  text: |-
    Closes #18.

    @mira should I do #19 in the same go, or would you rather have that separately?
  links: ['this closes #18', 'mentions #19']
- where: pull
  kind: prose
  text: |-
    Sub-task of #10, closes #11.

    The importer now accepts semicolons as separators.
  links: ['this part-of #10', 'this closes #11']
- where: pull
  kind: keyword
  text: |-
    Sessions are now released when the tab is closed.

    resolves #38
    resolves octo/signals#2
  links: ['this closes #38', this closes octo/signals#2]
- where: pull
  kind: nothing
  text: |-
    Pulls the price rules out of `Cart` into their own class. No functional change, the tests are untouched on purpose.
  links: []
- where: pull
  kind: prose
  text: |-
    Depends on #42 and #43. I merged both branches into this one to get it running, so the diff looks bigger than it is.
  links: ['this depends-on #42', 'this depends-on #43']
- where: pull
  kind: prose
  text: |-
    A different take on what #56 tries to do. No new dependency, but you lose the progress bar. Pick whichever you like better.
  links: ['mentions #56']
- where: pull
  kind: take-over
  text: |-
    Picks up the work from #13, since its author has no time at the moment. All credit to them.

    Fixes #4
  links: ['mentions #13', 'this closes #4']
- where: pull
  kind: fields
  text: |-
    Requires: #64
    Risk: low
    Rollback: revert, no migration

    Reads the feature flags from the new service.
  links: ['this depends-on #64']
- where: pull
  kind: prose
  text: |-
    Renames and comments as requested in the review of #76.
  links: ['mentions #76']
- where: pull
  kind: prose
  text: |-
    Integrates octo/signals#23 into the map view. Closed platforms are now drawn in red.
  links: [this integrates octo/signals#23]
- where: pull
  kind: agent summary
  text: |-
    ### Problem
    `parse_duration("1h30")` returned 1 hour.

    ### Cause
    The unit of the last part was mandatory.

    ### Solution
    Minutes are assumed after hours. Added six cases to the table test.

    Close #82
  links: ['this closes #82']
- where: pull
  kind: code block
  text: |-
    Closes #3

    How to try it:

    ```sh
    git fetch origin
    git switch wip-for-#2
    make run
    ```
  links: ['this closes #3']
- where: pull
  kind: thanks
  text: |-
    The footer overlapped the cookie banner on small phones. Thanks to @jo for the screenshots in #59.
  links: ['mentions #59']
- where: pull
  kind: keyword
  text: |-
    Fixed: #87

    Wrong unit in the tooltip, it's kilobytes and not kilobits.
  links: ['this closes #87']
- where: pull
  kind: nothing
  text: |-
    Updates the Dutch and Polish translations from the translation platform.
  links: []
- where: pull
  kind: prose
  text: |-
    Adds the `region` field to the response. Has to be deployed before octo/ferry#29 can be merged, they read it.
  links: [octo/ferry#29 depends-on this]
- where: pull
  kind: keyword list
  text: |-
    Clean-up of the notification mails:

    - fixes #20
    - fixes #21
    - makes #23 a bit less annoying
  links: ['this closes #20', 'this closes #21', 'mentions #23']
- where: pull
  kind: nothing
  text: |-
    Builds the index in one pass instead of two. 8.1 s → 4.4 s on the big sample, memory unchanged.
  links: []
- where: pull
  kind: prose
  text: |-
    Blocked by #77 (new mail templates).

    Will close #79.
  links: ['this depends-on #77', 'this closes #79']
- where: pull
  kind: fields
  text: |-
    Feeds: #89
    Reviewer: @sam

    Exports the opening hours as JSON every night.
  links: ['this feeds #89']
- where: pull
  kind: prose
  text: |-
    Belongs to LOCK#24. Only adds the column, nothing writes to it so far.
  links: [this part-of LOCK#24]
- where: pull
  kind: long prose
  text: |-
    Until now we kept one connection per widget, which was fine with five widgets and is not with fifty. This introduces a small pool that hands out connections and closes them after a minute without use.

    I thought about making the pool size configurable but left it out. Nobody asked for it and eight seems to be plenty.

    Closes #67.
  links: ['this closes #67']
- where: pull
  kind: reported in
  text: |-
    Fixes the wrong total on the receipt that was reported in #61. I want to keep that ticket open until the shop has confirmed it.
  links: ['mentions #61']
- where: comment
  kind: prose
  text: |-
    Bloqué par #14 : la table n'existe pas encore en préprod.
  links: ['this depends-on #14']
- where: comment
  kind: prose
  text: |-
    Doublon de #33, je ferme. Merci quand même pour la capture !
  links: ['this duplicates #33']
- where: comment
  kind: nothing
  text: |-
    Merci pour le signalement, je regarde ça demain matin.
  links: []
- where: comment
  kind: prose
  text: |-
    Je confirme, même souci chez nous depuis la 3.1. J'ai mis mes logs dans #27 avant de tomber sur ce ticket.
  links: ['mentions #27']
- where: comment
  kind: prose
  text: |-
    on peut pas avancer ici tant que octo/ferry#21 est pas en prod, c'est eux qui delivrent les certificats
  links: [this depends-on octo/ferry#21]
- where: comment
  kind: question
  text: |-
    Ce ne serait pas la même chose que #8, par hasard ?
  links: ['mentions #8']
- where: comment
  kind: prose
  text: |-
    Je rattache ce ticket à l'épic #50, comme convenu au point de lundi.
  links: ['this part-of #50']
- where: comment
  kind: agent status
  text: |-
    **Avancement**

    - modèle de données : terminé
    - écran de saisie : terminé
    - verrouillage : en attente de LOCK#6

    Je reprends dès que c'est livré.
  links: [this depends-on LOCK#6]
- where: comment
  kind: past
  text: |-
    #61 est mergée, ce n'est donc plus bloqué. Qui veut s'en charger ?
  links: ['mentions #61']
- where: comment
  kind: prose
  text: |-
    Ce ticket bloque #45 et #46. Ce serait bien que quelqu'un le prenne cette semaine.
  links: ['#45 depends-on this', '#46 depends-on this']
- where: comment
  kind: quote
  text: |-
    > On le fait avant ou après #12 ?

    Après. Il n'y a personne pour relire avant la rentrée.
  links: []
- where: comment
  kind: prose
  text: |-
    J'ai testé la branche de #38 sur mon poste : l'affichage est correct, mais l'impression coupe toujours la dernière ligne.
  links: ['mentions #38']
- where: comment
  kind: list
  text: |-
    J'ai découpé ce ticket en trois sous-tâches :

    - #54 (API)
    - #55 (interface)
    - #56 (reprise des données)
  links: ['#54 part-of this', '#55 part-of this', '#56 part-of this']
- where: comment
  kind: condition
  text: |-
    Si on garde l'ancien format de fichier, il faudra attendre #19. Sinon on peut y aller tout de suite.
  links: ['mentions #19']
- where: comment
  kind: denial
  text: |-
    Rien à voir avec #5, j'ai vérifié : ici le serveur répond bien, c'est le navigateur qui garde une vieille version.
  links: ['mentions #5']
- where: comment
  kind: prose
  text: |-
    La PR #90 résout ce problème. Elle partira avec la prochaine version mineure.
  links: ['#90 closes this']
- where: comment
  kind: nothing
  text: |-
    Toujours d'actualité ? Je n'arrive plus à le reproduire avec la 5.2.
  links: []
- where: comment
  kind: fixed in
  text: |-
    Corrigé dans #47, dispo depuis la 2.8.
  links: ['mentions #47']
  debatable: '"corrigé dans" may be read as: #47 closes this, or as the past'
- where: comment
  kind: fields
  text: |-
    Dépend de : #72
    Voir aussi : #73
  links: ['this depends-on #72', 'mentions #73']
- where: comment
  kind: address
  text: |-
    Pour info, l'équipe d'à côté a eu le même débat : https://github.com/octo/ferry/issues/16#issuecomment-2204. Leur conclusion me va bien.
  links: [mentions octo/ferry#16]
- where: issue
  kind: template
  text: |-
    **Description**
    Le total du panier ne se met pas à jour quand on supprime un article.

    **Étapes**
    1. ajouter deux articles
    2. en supprimer un
    3. regarder le total

    **Navigateur** : Safari 17
    **Tickets liés** : #12
  links: ['mentions #12']
- where: issue
  kind: prose
  text: |-
    Envoyer un SMS la veille du rendez-vous.

    Dépend de #20 (consentement) et de LOCK#8 (pas de double envoi).
  links: ['this depends-on #20', this depends-on LOCK#8]
- where: issue
  kind: epic
  text: |-
    Refonte de l'espace client.

    ## Sous-tâches
    - [x] #24 maquettes
    - [ ] #25 page d'accueil
    - [ ] #26 factures
  links: ['#24 part-of this', '#25 part-of this', '#26 part-of this']
- where: issue
  kind: prose
  text: |-
    Fait partie de #40.

    Ajouter un bouton « tout sélectionner » en haut de la liste des documents.
  links: ['this part-of #40']
- where: issue
  kind: code block
  text: |-
    Plantage au démarrage si le dossier personnel contient un accent :

    ```
    UnicodeDecodeError: 'ascii' codec can't decode byte 0xc3 in position 9
    ```

    Debian 12, installation par défaut.
  links: []
- where: issue
  kind: prose
  text: |-
    Suite à la discussion dans #31, je propose d'afficher les prix TTC partout et de garder le HT uniquement sur la facture.
  links: ['mentions #31']
- where: issue
  kind: fields
  text: |-
    En tant que gestionnaire, je veux exporter la liste des absents afin de l'envoyer au rectorat.

    **Bloqué par :** #63
    **Bloque :** #66
    **Charge :** 2 jours
  links: ['this depends-on #63', '#66 depends-on this']
- where: issue
  kind: prose
  text: |-
    Afficher les travaux sur le plan du réseau. Nécessite octo/signals#3, qui publie les dates.
  links: [this depends-on octo/signals#3]
- where: issue
  kind: nothing
  text: |-
    Est-il possible de changer la langue de l'interface sans changer celle du correcteur ? Je n'ai rien trouvé dans la doc.
  links: []
- where: issue
  kind: comparison
  text: |-
    La recherche par code postal ne renvoie rien pour la Corse. Contrairement à #22, les villes sont bien en base.
  links: ['mentions #22']
- where: issue
  kind: prose
  text: |-
    Ce ticket coordonne la bascule vers le nouvel hébergeur : #34 pour le DNS, #35 pour les sauvegardes, octo/ferry#36 pour les certificats.
  links: ['this coordinates #34', 'this coordinates #35', this coordinates octo/ferry#36]
- where: issue
  kind: fields
  text: |-
    Ticket parent : #60
    Priorité : basse

    Remplacer les icônes PNG par des SVG.
  links: ['this part-of #60']
- where: issue
  kind: prose
  text: |-
    Supprimer les anciennes tables de facturation. Il faut d’abord terminer #70, qui lit encore dedans.
  links: ['this depends-on #70']
- where: issue
  kind: agent ticket
  text: |-
    ## Contexte
    Les identifiants sont générés côté client, ce qui provoque des collisions (constaté pendant #71).

    ## À faire
    - [ ] générer les identifiants côté serveur
    - [ ] garder l'ancien champ pendant une version

    Ce ticket est un prérequis de #75.
  links: ['#75 depends-on this', 'mentions #71']
- where: issue
  kind: nothing
  text: |-
    Les exemples de la page « Webhooks » utilisent encore l'ancienne signature. Ça m'a coûté une bonne heure…
  links: []
- where: issue
  kind: prose
  text: |-
    Vu en testant #81 : le lecteur d'écran annonce « bouton bouton ». C'était déjà le cas avant.
  links: ['mentions #81']
- where: issue
  kind: past
  text: |-
    On avait fermé #44 en pensant que ça n'arrivait qu'en développement. Un client vient de nous envoyer la même erreur depuis la prod.
  links: ['mentions #44']
- where: issue
  kind: fields
  text: |-
    Dépendances : aucune
    À lire avant : #58

    Écrire un test de charge pour la page de paiement.
  links: ['mentions #58']
- where: issue
  kind: prose
  text: |-
    Relever la température des serveurs toutes les cinq minutes. Ces mesures alimentent #80.
  links: ['maybe this feeds #80']
- where: issue
  kind: nothing
  text: |-
    Petite idée : proposer un mode « une main » pour les grands téléphones, avec le menu en bas.
  links: []
- where: pull
  kind: keyword
  text: |-
    Closes #3

    L'heure d'été n'était pas prise en compte dans les rappels.
  links: ['this closes #3']
- where: pull
  kind: template
  text: |-
    ## Quoi
    On garde le filtre quand on revient sur la liste.

    ## Comment tester
    1. filtrer sur « en retard »
    2. ouvrir un dossier
    3. revenir en arrière

    Fixes #28
  links: ['this closes #28']
- where: pull
  kind: french keyword
  text: |-
    Ferme #39. La pièce jointe est maintenant limitée à 10 Mo, avec un message clair.
  links: ['this closes #39']
  debatable: '"ferme" says closes, but GitHub does not read it as a keyword'
- where: pull
  kind: prose
  text: |-
    Dépend de #41, à merger avant celle-ci. Je passerai en « ready » à ce moment-là.
  links: ['this depends-on #41']
- where: pull
  kind: nothing
  text: |-
    Quelques fautes d'accord dans le guide de contribution.
  links: []
- where: pull
  kind: reference
  text: |-
    Refs #53

    Trace le temps de réponse de chaque requête pour trouver la coupable.
  links: ['mentions #53']
- where: pull
  kind: prose
  text: |-
    Cette PR fait partie du chantier #18. Elle ajoute seulement les nouvelles colonnes.
  links: ['this part-of #18']
- where: pull
  kind: french keyword
  text: |-
    Corrige #57 : le bouton « Annuler » envoyait quand même le formulaire.
  links: ['mentions #57']
  debatable: '"corrige" is not a keyword of GitHub, yet many will read: this closes #57'
- where: pull
  kind: prose
  text: |-
    Petit complément à #65, j'avais oublié la version mobile.
  links: ['mentions #65']
- where: pull
  kind: agent summary
  text: |-
    ### Résumé
    - nouvelle commande `ferry purge`
    - demande confirmation sauf avec `--yes`

    ### Tests
    `make test` : 214 réussis, 0 échec

    Closes #6
    Épic : #2
  links: ['this closes #6', 'this part-of #2']
- where: pull
  kind: prose
  text: |-
    Expose la liste des agences en lecture seule, ce qui débloque #49.
  links: ['#49 depends-on this']
- where: pull
  kind: prose
  text: |-
    Implémente #64, sauf l'export PDF qui demande une licence.
  links: ['this implements #64']
- where: pull
  kind: keyword
  text: |-
    Resolves #76, resolves #77

    Les deux venaient d'un cache jamais vidé.
  links: ['this closes #76', 'this closes #77']
- where: pull
  kind: revert
  text: |-
    Annule #82, le temps de comprendre pourquoi les mails partent en double.
  links: ['mentions #82']
- where: pull
  kind: nothing
  text: |-
    Mise à jour mensuelle des dépendances. Rien de majeur, les tests passent.
  links: []
- where: pull
  kind: draft
  text: |-
    Brouillon, en attente de octo/ferry#30. N'hésitez pas à commenter l'approche en attendant.
  links: [this depends-on octo/ferry#30]
- where: pull
  kind: prose
  text: |-
    J'ai repris ici les remarques faites sur #85 : noms de variables, tests manquants et un commentaire périmé.
  links: ['mentions #85']
- where: pull
  kind: template
  text: |-
    <!-- Décrivez la PR. Pour fermer un ticket : Closes #1 -->

    Fixes #88 en arrondissant au centime seulement à la fin du calcul.

    - [x] J'ai ajouté des tests
    - [ ] J'ai mis à jour la doc
  links: ['this closes #88']
- where: pull
  kind: fields
  text: |-
    Sous-tâche de #9
    Bloquée par #10

    Ajoute le choix du quai dans le formulaire d'incident.
  links: ['this part-of #9', 'this depends-on #10']
- where: pull
  kind: backport
  text: |-
    Report de #36 sur la branche 2.x, sans modification.
  links: ['mentions #36']
- where: comment
  kind: non-native
  text: |-
    Hello, I have the same problem since the last update. Is it same like #16 or I must open a new one?
  links: ['mentions #16']
- where: comment
  kind: non-native
  text: |-
    We must wait for #20 here, without the new API is not possible to get the list of the drivers.
  links: ['this depends-on #20']
- where: comment
  kind: french-english
  text: |-
    Je confirme le bug côté client, but it's blocked by #35 tant que le serveur n'est pas à jour.
  links: ['this depends-on #35']
- where: comment
  kind: non-native
  text: |-
    Sorry for my english. Maybe this is duplicated with #48? I did not understand everything what they write there.
  links: ['mentions #48']
- where: comment
  kind: non-native
  text: |-
    Please close, is a duplicate of #49. I did not searched good enough, sorry!
  links: ['this duplicates #49']
- where: comment
  kind: french-english
  text: |-
    Done ✅ Merci @paul, je mets la doc à jour and then we can ship it.
  links: []
- where: comment
  kind: non-native
  text: |-
    I have looked into it together with Jens. This is part from the epic #51, I have set the label accordingly.
  links: ['this part-of #51']
- where: comment
  kind: french-english
  text: |-
    Ping @sofia : le ticket dépend de octo/signals#12, ETA next sprint d'après leur board.
  links: [this depends-on octo/signals#12]
- where: comment
  kind: non-native
  text: |-
    Thank you for your always support. I confirmed with version 2.4 too. The log is below.

    ```
    [warn] slot #4 is busy
    [warn] slot #7 is busy
    ```
  links: []
- where: comment
  kind: non-native
  text: |-
    In #53 they are speaking about the same topic, but for the Android. For the iPhone nobody has answered until now.
  links: ['mentions #53']
- where: issue
  kind: french-english
  text: |-
    **Contexte** : les users demandent un export Excel depuis 6 mois.
    **Depends on** : #6
    **Estimation** : 2 j
  links: ['this depends-on #6']
- where: issue
  kind: non-native
  text: |-
    Hi all, since I have upgraded to the version 5 the program is not opening more. I have tried to reinstall, also to restart the PC. Can somebody help please? I need it for the work.
  links: []
- where: issue
  kind: non-native
  text: |-
    Show the birthday in the profile.

    It is needed to finish #21 before, because the table has not this column yet.
  links: ['this depends-on #21']
- where: issue
  kind: french-english
  text: |-
    User story : en tant que chauffeur, je veux voir ma prochaine pause.
    Parent: #30
    Sprint: à définir
  links: ['this part-of #30']
- where: issue
  kind: non-native
  text: |-
    I want to propose a new option for to hide the prices, like it was already discussed in #31. In Germany we have often guests who should not see it.
  links: ['mentions #31']
- where: issue
  kind: french-english
  text: |-
    Login avec France Connect

    Subtasks :
    - [ ] #32 back
    - [ ] #33 front + wording à valider par le juridique
  links: ['#32 part-of this', '#33 part-of this']
- where: issue
  kind: french-english
  text: |-
    Gros lag sur la home en prod depuis ce matin. Rollback fait, no impact on orders. Le post-mortem du dernier incident est dans #45, on fera pareil.
  links: ['mentions #45']
- where: issue
  kind: non-native
  text: |-
    Two persons can edit the same document in the same time and the last one wins.

    Blocked by: LOCK#12 (they said the release is in two weeks)
  links: [this depends-on LOCK#12]
- where: issue
  kind: non-native
  text: |-
    Is possible to make the font more big in the table? I saw #37 but there is only for the menu.
  links: ['mentions #37']
- where: issue
  kind: non-native
  text: |-
    Make a list with all the stations which have a lift. This task is blocking #39, who can't start without the list.
  links: ['#39 depends-on this']
- where: pull
  kind: french-english
  text: |-
    Fixes #61

    Ajout d'un fallback quand le cache est vide, sinon on renvoyait une 500.
  links: ['this closes #61']
- where: pull
  kind: non-native
  text: |-
    Hello, it is my first PR, I hope all is okay. Closes #62. If something is missing please tell me, I learn.
  links: ['this closes #62']
- where: pull
  kind: french-english
  text: |-
    Refacto du module billing, no functional change. Review commit par commit, c'est plus lisible.
  links: []
- where: pull
  kind: non-native
  text: |-
    This PR need that #63 is merged before, else the tests are red.
  links: ['this depends-on #63']
- where: pull
  kind: french-english
  text: |-
    WIP, ne pas merger !

    Depends on octo/ferry#41
  links: [this depends-on octo/ferry#41]
- where: pull
  kind: non-native
  text: |-
    I have made the changes what you asked me in #64, and also I put the tests in an own file.
  links: ['mentions #64']
- where: pull
  kind: french-english
  text: |-
    Resolve #65, et j'en ai profité pour bump la version de l'image Docker.
  links: ['this closes #65']
- where: pull
  kind: french-english
  text: |-
    Suite de la review de #66 : rename des variables + early return.
  links: ['mentions #66']
- where: pull
  kind: non-native
  text: |-
    Correct the calculation of the VAT for Switzerland. Since January is 8.1 % and no more 7.7 %.
  links: []
- where: pull
  kind: french-english
  text: |-
    Part of epic #68, la partie mobile arrive next week dans une autre PR.
  links: ['this part-of #68']

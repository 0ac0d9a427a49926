- where: comment
  kind: short
  text: |-
    Duplicate of #14
  links: ['this duplicates #14']
- where: comment
  kind: plain
  text: |-
    Thanks for the detailed report! I'm closing this as a duplicate of #31, please subscribe there to hear about progress.
  links: ['this duplicates #31']
- where: comment
  kind: short
  text: |-
    Fixed by #52. It will be in tonight's nightly build.
  links: ['#52 closes this']
- where: comment
  kind: plain
  text: |-
    Blocked on #27. The exporter has no way to see the tenant id yet, and that's where it gets added.
  links: ['this depends-on #27']
- where: comment
  kind: agent-status
  text: |-
    ### Status update

    **Finished**
    - parser accepts the new `region` key
    - unit tests for the three old formats

    **Not finished**
    - migration script

    **Blocked by:** #61 (the schema version table does not exist yet)
  links: ['this depends-on #61']
- where: comment
  kind: prose
  text: |-
    I had a go at the tooltip placement over the weekend. Most of it works, but it can't be finished before octo/signals#8 is done: the event still carries the coordinates of the wrong screen.
  links: [this depends-on octo/signals#8]
- where: comment
  kind: plain
  text: |-
    Made this a sub-issue of #3 so it shows up on the accessibility board.
  links: ['this part-of #3']
- where: comment
  kind: code
  text: |-
    #44 is a duplicate of this. Copying the trace from there so it doesn't get lost:

    ```
    thread 'decoder' panicked at src/frame.rs:118:9:
    index out of bounds: the len is 16 but the index is 16
    ```
  links: ['#44 duplicates this']
- where: comment
  kind: list
  text: |-
    Triage

    - Type: bug
    - Severity: medium
    - Parent: #5
    - Depends on: #18
    - Owner: @tomasz-k
  links: ['this part-of #5', 'this depends-on #18']
- where: comment
  kind: prose
  text: |-
    For the sprint planning: #73 can't start until this is done, the kiosk people need a stable schema to code against.
  links: ['#73 depends-on this']
- where: comment
  kind: plain
  text: |-
    @mira this needs LOCK#12 first, otherwise two workers will grab the same row again.
  links: [this depends-on LOCK#12]
- where: comment
  kind: list
  text: |-
    This got too big for one person, so I split it into three sub-issues:

    - #56 read path
    - #57 write path
    - #58 remove the old client

    Help yourselves.
  links: ['#56 part-of this', '#57 part-of this', '#58 part-of this']
- where: comment
  kind: plain
  text: |-
    #38 fixes this. I checked with Firefox 128 and Safari 17, the caret stays where it should.
  links: ['#38 closes this']
- where: comment
  kind: prose
  text: |-
    Exactly the same stack trace as #9, down to the line number, so this one's a duplicate. Closing.
  links: ['this duplicates #9']
- where: comment
  kind: prose
  text: |-
    Could we bump the priority here? This is blocking octo/ferry#21 and they have a release on Thursday.
  links: [octo/ferry#21 depends-on this]
- where: comment
  kind: short
  text: |-
    Implemented in #66, docs included :tada:
  links: ['#66 implements this']
- where: comment
  kind: plain
  text: |-
    Not urgent, but let's not forget it either. This is now part of the offline mode epic (#2).
  links: ['this part-of #2']
- where: comment
  kind: prose
  text: |-
    This feeds octo/signals#17, so please don't rename the columns without telling Ana.
  links: [this feeds octo/signals#17]
- where: comment
  kind: url
  text: |-
    Still blocked by https://github.com/octo/ferry/issues/33, no movement there since March.
  links: [this depends-on octo/ferry#33]
- where: comment
  kind: field
  text: |-
    Assigned: @petra
    Target: 0.19
    Coordinates with: octo/ferry#40
  links: [this coordinates octo/ferry#40]
- where: comment
  kind: agent-plan
  text: |-
    I'm taking this one. Plan:

    1. Move the unit conversion out of `Recipe` into its own module.
    2. Add the imperial table.
    3. Switch the shopping list over.

    This depends on #11 for the test fixtures. Related, but not needed: #12.
  links: ['this depends-on #11', 'mentions #12']
- where: comment
  kind: no-link
  text: |-
    Can confirm, same thing on 4.2.1 with Ubuntu 24.04. Downgrading to 4.1.9 helps.
  links: []
- where: comment
  kind: no-link
  text: |-
    Any news on this? We'd be happy to sponsor the work.
  links: []
- where: comment
  kind: mention
  text: |-
    I opened #45 with a first attempt. Feedback welcome, mostly about the naming.
  links: ['mentions #45']
- where: comment
  kind: mention
  text: |-
    Possibly related: #13
  links: ['mentions #13']
- where: comment
  kind: question
  text: |-
    Is this the same problem as #70? The symptoms sound alike, but you're on the ARM build and they weren't.
  links: ['mentions #70']
- where: comment
  kind: denial
  text: |-
    I don't think this is a duplicate of #23. That one happens at startup, this one only after the laptop wakes from sleep.
  links: ['mentions #23']
- where: comment
  kind: past
  text: |-
    This was waiting for #36, which went in yesterday, so it's free to pick up.
  links: ['mentions #36']
- where: comment
  kind: condition
  text: |-
    If we go with server-side rendering for the invoices, this would depend on #48. With the client-side variant we could start today. I have no strong opinion.
  links: ['mentions #48']
- where: comment
  kind: other-items
  text: |-
    To answer your question about the order: #62 has to go before #63. Neither of them touches the scheduler, so carry on here.
  links: ['mentions #62', 'mentions #63']
- where: comment
  kind: quote
  text: |-
    > Can we close this as a duplicate of #15?

    Please don't, the reporter there is on a plugin we no longer ship.
  links: []
- where: comment
  kind: code
  text: |-
    Got a core dump at last:

    ```
    #0  0x00007f1c2a8b in memcpy ()
    #1  0x000055d0e1f4 in ring_push (r=0x0, len=4096) at ring.c:77
    #2  0x000055d0e2aa in on_packet () at net.c:203
    ```

    So `r` is null when the first packet arrives before the handshake.
  links: []
- where: comment
  kind: table
  text: |-
    Numbers from my machine, median of 20 runs:

    | build | cold start | warm start |
    |---|---|---|
    | main | 2.41 s | 0.88 s |
    | lazy-imports | 1.12 s | 0.85 s |

    Worth it, I'd say.
  links: []
- where: comment
  kind: bot
  text: |-
    This issue has been automatically marked as stale because it has not had activity in the last 90 days. It will be closed in 14 days if no further activity occurs. Thank you for your contributions.
  links: []
- where: comment
  kind: mention
  text: |-
    Bisected it. The first bad commit is 8f3c2e1, which came in with #29.
  links: ['mentions #29']
- where: comment
  kind: code
  text: |-
    Workaround until there's a release:

    ```yaml
    cache:
      backend: memory   # redis backend drops the ttl
    ```
  links: []
- where: comment
  kind: list
  text: |-
    Notes from today's call:

    - we keep the free tier limits as they are
    - Sanne writes to the payment provider
    - the copy from #8 needs another review by legal
  links: ['mentions #8']
- where: comment
  kind: no-link
  text: |-
    @jonas could you take a look when you're back? I have no idea how the tile cache decides what to evict.
  links: []
- where: comment
  kind: mention
  text: |-
    See octo/ferry#5 for how they got around it, it's about ten lines.
  links: [mentions octo/ferry#5]
- where: comment
  kind: mention
  text: |-
    Reopening. #51 only covered the REST API, the websocket still sends the password hash.
  links: ['mentions #51']
- where: comment
  kind: no-link
  text: |-
    I'd vote for closing this. Nobody has asked for Gopher support in four years.
  links: []
- where: comment
  kind: other-site
  text: |-
    It's a bug in the font library, they track it as [#82](https://bugs.glyphworks.example/82). Nothing we can do but wait.
  links: []
- where: comment
  kind: other-items
  text: |-
    While searching I found that #16 and #17 are both duplicates of #10, could someone with the rights close them?
  links: ['mentions #16', 'mentions #17', 'mentions #10']
- where: comment
  kind: struck
  text: |-
    ~~Blocked by #20~~

    Edit: good to go.
  links: []
- where: comment
  kind: agent-findings
  text: |-
    I looked into this. **Root cause:** `flush()` returns before the last chunk is written when the buffer size is an exact multiple of 4096.

    The behaviour was introduced in #34. A regression test that fails on `main` is on the branch `flush-boundary`; I'll add the correction next.
  links: ['mentions #34']
- where: comment
  kind: no-link
  text: |-
    Deployed to staging: https://staging.harbourbooks.example/reports. Please click around and tell me what breaks.
  links: []
- where: comment
  kind: mention
  text: |-
    Nope, still broken for me with #77 applied.
  links: ['mentions #77']
- where: comment
  kind: denial
  text: |-
    We talked about folding this into #6, but the audiences are too different. Both stay open.
  links: ['mentions #6']
- where: comment
  kind: no-link
  text: |-
    LGTM on the proposal, one nit: call it `max_age`, not `maxAge`, like the rest of the config.
  links: []
- where: comment
  kind: question
  text: |-
    Do we need to wait for #85 here, or can the glossary go live with the old slugs?
  links: ['mentions #85']
- where: issue
  kind: plain
  text: |-
    Part of #7.

    The notification settings still use the old colour tokens. Replace them with the ones from `theme/v2` and delete the overrides in `legacy.css`.
  links: ['this part-of #7']
- where: issue
  kind: epic
  text: |-
    Move the map renderer from WebGL to WebGPU.

    ### Why
    Labels flicker on integrated GPUs and we can't get at the depth buffer.

    ### Sub-issues
    - [x] #21
    - [ ] #22
    - [ ] #24
  links: ['#21 part-of this', '#22 part-of this', '#24 part-of this']
- where: issue
  kind: plain
  text: |-
    Show prices in the customer's currency on the order history page.

    Depends on #13, which adds the currency column.
  links: ['this depends-on #13']
- where: issue
  kind: agent-task
  text: |-
    ## Context
    The importer reads the whole archive into memory. On the 2 GB tier it is killed for anything above 600 MB.

    ## Acceptance criteria
    - [ ] archives are streamed entry by entry
    - [ ] peak memory stays below 200 MB for the sample in `fixtures/large`
    - [ ] progress is reported at least once a second

    ## Dependencies
    - Blocked by #40
    - Blocks #42
  links: ['this depends-on #40', '#42 depends-on this']
- where: issue
  kind: plain
  text: |-
    Sub-task of #19: write the German and Dutch subtitles for the onboarding video. The transcript is in the shared drive.
  links: ['this part-of #19']
- where: issue
  kind: story
  text: |-
    As a dispatcher
    I want to see which buses are delayed by more than five minutes
    so that I can call the drivers.

    Points: 5
    Blocked by: octo/signals#3
  links: [this depends-on octo/signals#3]
- where: issue
  kind: prose
  text: |-
    `lumen export --pdf` cuts off the last line of every page when the paper size is Letter.

    This blocks #60, we can't send the annual report to print like that.
  links: ['#60 depends-on this']
- where: issue
  kind: field
  text: |-
    Umbrella issue for the SQLite → Postgres move.

    Child issues: #31, #32, #33
    Slack: #db-move
  links: ['#31 part-of this', '#32 part-of this', '#33 part-of this']
- where: issue
  kind: field
  text: |-
    Epic: #1
    Estimate: 3 points
    Component: audio

    Crossfade between two tracks instead of the hard cut. Length configurable, default 2 s.
  links: ['this part-of #1']
- where: issue
  kind: field
  text: |-
    **Type:** chore
    **Parent:** LOCK#2
    **Depends on:** none

    Rotate the signing key and write down how it's done.
  links: [this part-of LOCK#2]
- where: issue
  kind: prose
  text: |-
    Python 3.8 has been out of support for a while, let's drop it from the CI matrix and use the newer typing syntax.

    This has to wait for #49, since the packaging job still runs on 3.8.
  links: ['this depends-on #49']
- where: issue
  kind: plain
  text: |-
    Follow-up from the review of #25.

    The rate limiter counts rejected requests too, so a client that hits the limit never gets out again. Needs #26 first (monotonic clock).
  links: ['mentions #25', 'this depends-on #26']
- where: issue
  kind: field
  text: |-
    Title: Resumable uploads, server part
    Implements: #5
    Assignee: @okonkwo

    PATCH requests with `Upload-Offset`, expiry after 24 h, checksum on the last chunk.
  links: ['this implements #5']
- where: issue
  kind: field
  text: |-
    ### Water level forecast

    - Uses: octo/signals#9
    - Feeds: #30
    - Run: hourly

    Fit the model on the last 90 days of gauge readings and write one row per station.
  links: [this uses octo/signals#9, 'this feeds #30']
- where: issue
  kind: prose
  text: |-
    Passengers keep asking at the desk which pier their boat leaves from. This issue integrates octo/ferry#14 (the berth calendar) into the public timetable, so the pier number shows up next to the departure time.
  links: [this integrates octo/ferry#14]
- where: issue
  kind: table
  text: |-
    | | |
    |---|---|
    | Parent | #6 |
    | Blocked by | #35 |
    | Milestone | Beta 2 |

    Let moderators mute a user for a fixed time instead of forever.
  links: ['this part-of #6', 'this depends-on #35']
- where: issue
  kind: prose
  text: |-
    This is a duplicate of #28, I know, but that one is locked and the problem is back in 7.3. Steps are the same: open two tabs, log out in one, press save in the other.
  links: ['this duplicates #28']
- where: issue
  kind: list
  text: |-
    Switch off the old login page.

    This issue depends on:
    - [ ] #46 password reset in the new flow
    - [ ] #47 SSO for the two school districts
  links: ['this depends-on #46', 'this depends-on #47']
- where: issue
  kind: url
  text: |-
    Upgrade the container base image to Debian 13.

    Waiting for https://github.com/octo/ferry/pull/12 to be merged, because our image is built on top of theirs.
  links: [this depends-on octo/ferry#12]
- where: issue
  kind: plain
  text: |-
    Add a `--json` flag to `pantry list`. Required for #59.
  links: ['#59 depends-on this']
- where: issue
  kind: epic
  text: |-
    # Conference site 2026

    Everything that has to be online before tickets go on sale on 1 March.

    ## Tasks

    - [ ] #64
    - [ ] #65
    - [ ] ask the venue for the floor plan
    - [ ] photos of the speakers
  links: ['#64 part-of this', '#65 part-of this']
- where: issue
  kind: field
  text: |-
    Agree on one format for lock timeouts (seconds or ISO 8601 durations).

    Coordinates with: LOCK#8, octo/signals#21
    Decision by: end of May
  links: [this coordinates LOCK#8, this coordinates octo/signals#21]
- where: issue
  kind: prose
  text: |-
    The swipe gesture on the flashcards is too sensitive on tablets. I'd start with a threshold of 15 % of the card's width. This belongs to the tablet epic, #9.
  links: ['this part-of #9']
- where: issue
  kind: prose
  text: |-
    Spike, two days at most: compare three OCR services on our 200 worst receipts. The result feeds #55, where we pick the vendor.
  links: ['maybe this feeds #55']
- where: issue
  kind: html
  text: |-
    The elevator firmware logs in local time, the gateway in UTC. Make both UTC.

    <details>
    <summary>Planning</summary>

    Depends on #67
    Effort: S

    </details>
  links: ['this depends-on #67']
- where: issue
  kind: agent-task
  text: |-
    **Goal:** the `search` crate compiles to WebAssembly.

    **Out of scope:** threads, SIMD.

    **Blocked by:** #75, #76

    **Done when:** `cargo build --target wasm32-unknown-unknown -p search` passes in CI and the demo page finds "albatross".
  links: ['this depends-on #75', 'this depends-on #76']
- where: issue
  kind: bug-template
  text: |-
    **Describe the bug**
    The volume slider jumps back to 50 % after every song.

    **To Reproduce**
    1. Start a playlist
    2. Set the volume to 20 %
    3. Wait for the next song

    **Expected behavior**
    It stays at 20 %.

    **Desktop**
     - OS: Windows 11
     - Version: 2.8.0
  links: []
- where: issue
  kind: no-link
  text: |-
    It would be great if the plugin could remember the last folder I exported to. Right now I click through seven levels every single time.
  links: []
- where: issue
  kind: form
  text: |-
    ### What happened?

    `helm upgrade` fails with "field is immutable" when only the replica count changed.

    ### What did you expect?

    An upgrade without errors.

    ### Related issues

    #37

    ### Version

    1.14.2
  links: ['mentions #37']
- where: issue
  kind: code
  text: |-
    Parsing this file crashes:

    ```ini
    [remote]
    # blocked by #12, remove later
    url =
    ```

    An empty value should give an empty string.
  links: []
- where: issue
  kind: denial
  text: |-
    Before anyone closes this: I've read #53, and it's a different problem. There the webhook isn't sent at all, here it is sent twice.
  links: ['mentions #53']
- where: issue
  kind: question
  text: |-
    How do I run the simulator without a display? The docs only mention `--headless`, which seems to have been removed in v3.
  links: []
- where: issue
  kind: mention
  text: |-
    Since #80 the build prints 400 deprecation warnings. Harmless, but I overlooked a real one yesterday because of it.
  links: ['mentions #80']
- where: issue
  kind: form
  text: |-
    ### Is there an existing issue for this?

    - [x] I have searched the existing issues

    ### Is your feature request related to a problem?

    I can't tell from the calendar which shifts are still open.

    ### Describe the solution you'd like

    A dashed border around open shifts.

    ### Additional context

    _No response_
  links: []
- where: issue
  kind: template-comment
  text: |-
    <!-- If this is part of a bigger piece of work, write "Part of #1" below. -->

    Typo on the pricing page: "montly" should be "monthly".
  links: []
- where: issue
  kind: agent-task
  text: |-
    ## Problem
    `tests/test_geofence.py::test_antimeridian` fails about once in thirty runs.

    ## Analysis
    The test compares floats with `==`. On some runs the polygon is closed in the other direction, which changes the rounding.

    ## Suggested change
    Compare with a tolerance of 1e-9, as was done for the distance tests in #41.
  links: ['mentions #41']
- where: issue
  kind: no-link
  text: |-
    Keyboard users can't leave the date picker. Tab goes round and round inside it, Escape does nothing. WCAG 2.1.2.
  links: []
- where: issue
  kind: condition
  text: |-
    Proposal: store the thumbnails next to the originals instead of in the database.

    If we do this before #68, that issue becomes a lot smaller. If not, nothing is lost.
  links: ['mentions #68']
- where: issue
  kind: quote
  text: |-
    From the support mailbox:

    > Hello, I was told my problem depends on #4 and would be solved in spring. It is now summer. Regards, H. Lindqvist

    The customer can't add a second delivery address. Could somebody check what we promised?
  links: []
- where: issue
  kind: mention
  text: |-
    The release notes for 5.0 should have a section about the new permission model. See #71 and #72 for the background.
  links: ['mentions #71', 'mentions #72']
- where: issue
  kind: other-items
  text: |-
    Clean up the project board.

    Some cards are in the wrong column, e.g. #18 is still shown as blocked by #16 although nobody works on either. I'd like to spend an hour on this on Friday.
  links: ['mentions #18', 'mentions #16']
- where: issue
  kind: no-link
  text: |-
    Add support for Zigbee thermostats. I can lend somebody a device for testing.
  links: []
- where: issue
  kind: code
  text: |-
    `git town sync` aborts if a branch name contains a hash, for example `fix/#27-login`.

    ```
    fatal: ambiguous argument 'fix/': unknown revision or path not in the working tree.
    ```
  links: []
- where: issue
  kind: mention
  text: |-
    Same idea as octo/ferry#18, but for our side: send a text message when a booking is moved to another day.
  links: [mentions octo/ferry#18]
- where: issue
  kind: past
  text: |-
    The dark theme for the editor was blocked by #10 for most of last year. That's over, so here is a fresh issue with an up-to-date list of the screens:

    - editor
    - preview
    - print dialog
  links: ['mentions #10']
- where: issue
  kind: no-link
  text: |-
    Security headers are missing on `/static`. Not exploitable as far as I can see, but the auditors will complain in September.
  links: []
- where: issue
  kind: question
  text: |-
    Should the mobile app use the token refresh from #83 as well? At the moment people are logged out every 30 minutes, and the one-star reviews are piling up.
  links: ['mentions #83']
- where: issue
  kind: bug-template
  text: |-
    **Version:** 0.9.4
    **Platform:** macOS 15, M2
    **Severity:** crash

    Dragging a layer onto itself closes the app without any message. Console output attached.
  links: []
- where: issue
  kind: word-only
  text: |-
    The dependency graph view is empty for projects with more than 500 packages. The tooltip says "part of 0 groups". Works fine in #54's test project, which has 480.
  links: ['mentions #54']
- where: issue
  kind: no-link
  text: |-
    Weekly maintenance, please tick when done:

    - [ ] restart the print server
    - [ ] check free space on the backup volume
    - [ ] look through the failed logins
  links: []
- where: pull
  kind: short
  text: |-
    Closes #12
  links: ['this closes #12']
- where: pull
  kind: agent-pr
  text: |-
    ## Summary
    - Retry the geocoder up to three times with exponential backoff
    - Log the response body when all attempts fail
    - Add a fake geocoder for the tests

    Fixes #33

    ## Test plan
    - [x] `pytest tests/geo`
    - [x] Pulled the network cable while importing 50 addresses
  links: ['this closes #33']
- where: pull
  kind: template
  text: |-
    ## Description

    Adds a confirmation step before a whole album is deleted.

    ## Related issue

    Closes #20

    ## Type of change

    - [ ] Bug fix
    - [x] New feature
    - [ ] Breaking change

    ## Checklist

    - [x] I have run the linter
    - [x] I have added tests
    - [ ] I have updated the changelog
  links: ['this closes #20']
- where: pull
  kind: plain
  text: |-
    Extracts the tax calculation into its own package. No behaviour change.

    Part of #8.
  links: ['this part-of #8']
- where: pull
  kind: stack
  text: |-
    Stacked on #71, please merge that one first. Only the last commit is new here.
  links: ['this depends-on #71']
- where: pull
  kind: short
  text: |-
    Escape the file name in the download header. Fixes #2, fixes #3.
  links: ['this closes #2', 'this closes #3']
- where: pull
  kind: closing-list
  text: |-
    Rewrites the undo stack as a list of patches instead of full snapshots.

    Closes #17 and #18
  links: ['this closes #17', 'mentions #18']
- where: pull
  kind: field
  text: |-
    Resolves: #50
    Reviewer: @hana
    Risk: low

    Uses the system proxy settings for update checks.
  links: ['this closes #50']
- where: pull
  kind: plain
  text: |-
    Show a live badge when the level crossing is closed.

    Closes #36. Depends on octo/signals#14, the endpoint isn't public yet.
  links: ['this closes #36', this depends-on octo/signals#14]
- where: pull
  kind: plain
  text: |-
    Implements #24: a guest can now follow a board without an account. The invite link is valid for seven days.
  links: ['this implements #24']
- where: pull
  kind: lowercase
  text: |-
    fix #39, the loop was off by one when the last line had no newline
  links: ['this closes #39']
- where: pull
  kind: plain
  text: |-
    Second of three pull requests that replace moment.js. This one does the calendar; the reports come last.

    Part of #10
  links: ['this part-of #10']
- where: pull
  kind: url
  text: |-
    The shared header had a hard-coded height, which hid the first row on their side.

    Fixes https://github.com/octo/ferry/issues/27
  links: [this closes octo/ferry#27]
- where: pull
  kind: plain
  text: |-
    Send the vessel's draught along with its length.

    Closes octo/ferry#6
  links: [this closes octo/ferry#6]
- where: pull
  kind: agent-pr
  text: |-
    ## What
    Uploads to the archive bucket no longer fail on the first timeout.

    ## How
    This PR uses #43 (the retry helper) around `put_object`. Nothing else in the upload path changes.

    ## Issue
    Closes #44
  links: ['this uses #43', 'this closes #44']
- where: pull
  kind: prose
  text: |-
    Switches the job runner to advisory locks. Needs LOCK#3 to be released before we can merge, until then CI will stay red.
  links: [this depends-on LOCK#3]
- where: pull
  kind: warning
  text: |-
    > [!WARNING]
    > Contains a database migration.

    Do not merge before #65, the column must exist first.
  links: ['this depends-on #65']
- where: pull
  kind: plain
  text: |-
    Adds a `visibility` field to the playlist API. The field is ignored for now.

    This unblocks #30.
  links: ['#30 depends-on this']
- where: pull
  kind: plain
  text: |-
    Supersedes #40, which had too many conflicts to save. Closes #41.
  links: ['mentions #40', 'this closes #41']
- where: pull
  kind: list
  text: |-
    Small fixes from the bug bash:

    - closes #55
    - closes #58
    - closes #59
    - also removes two unused icons
  links: ['this closes #55', 'this closes #58', 'this closes #59']
- where: pull
  kind: plain
  text: |-
    Explains how to install the command line tool behind a company firewall (fixes #74).
  links: ['this closes #74']
- where: pull
  kind: draft
  text: |-
    Draft, not ready for review.

    Blocked by: #69
    Todo: screenshots, translations
  links: ['this depends-on #69']
- where: pull
  kind: keyword-denied
  text: |-
    This doesn't completely fix #68, the spinner is still there on slow connections. But at least the form can be used while it spins.
  links: ['this closes #68']
- where: pull
  kind: template-comment
  text: |-
    <!-- Thanks for contributing! Please link the issue, e.g. "Fixes #1". -->

    Sorts the contributors by name, not by the order in which they were added.

    Fixes #29

    <!-- Screenshots are welcome. -->
  links: ['this closes #29']
- where: pull
  kind: field
  text: |-
    **Epic:** #1
    **Closes:** #15

    Puts a skip link in front of the navigation.
  links: ['this part-of #1', 'this closes #15']
- where: pull
  kind: plain
  text: |-
    Backport of #57 to the 3.x branch. The only conflict was in the changelog.

    Resolves #56
  links: ['mentions #57', 'this closes #56']
- where: pull
  kind: plain
  text: |-
    Integrates octo/signals#19 into the driver app: the next three signal states are shown above the speed.
  links: [this integrates octo/signals#19]
- where: pull
  kind: agent-pr
  text: "## Summary\n\n`kiln compress` ignored the `--level` flag when the input was read from stdin. The flag is now passed on to the encoder in both cases.\n\n## Changes\n\n| File | Change |\n|---|---|\n| `cli/compress.go` | pass `level` to `newEncoder` |\n| `cli/compress_test.go` | table test with levels 1, 6 and 9 |\n\n## Verification\n\n```\n$ go test ./cli/...\nok  \tkiln/cli\t0.412s\n```\n\nCloses #78"
  links: ['this closes #78']
- where: pull
  kind: prose
  text: |-
    I ran into this while teaching a class: thirty students open the notebook at once and the kernel gateway hands out the same port twice. The port is now reserved before the process starts. Fixes #81, and I believe #79 was the same thing seen from the other end.
  links: ['this closes #81', 'mentions #79']
- where: pull
  kind: short
  text: |-
    resolves #88
  links: ['this closes #88']
- where: pull
  kind: plain
  text: |-
    Bump the minimum Node version to 20 and remove the fetch polyfill.

    Closes #61
    Related to #62
  links: ['this closes #61', 'mentions #62']
- where: pull
  kind: template
  text: |-
    **What does this PR do?**
    Adds an index on `(station_id, measured_at)`.

    **Why?**
    The monthly chart took 14 seconds.

    **Which issue does it resolve?**
    Fixes #47

    **How can it be tested?**
    Open the chart for station 0117.
  links: ['this closes #47']
- where: pull
  kind: stack
  text: |-
    Replaces the hand-written tokenizer.

    Depends on #21 and #22. Review those two first, then the diff here is about 80 lines.
  links: ['this depends-on #21', 'this depends-on #22']
- where: pull
  kind: commit-list
  text: |-
    * add failing test for nested quotes
    * fix: #34 keep the escape character in nested quotes
    * update the snapshot files
  links: ['this closes #34']
- where: pull
  kind: plain
  text: |-
    The sound no longer stops when the screen is locked. Closes #5.

    Tested on a Pixel 7 and on an old Galaxy tablet, I don't have an iPhone.
  links: ['this closes #5']
- where: pull
  kind: plain
  text: |-
    Give every form field a real label. Sub-task of #26, the error messages follow separately.
  links: ['this part-of #26']
- where: pull
  kind: agent-pr
  text: |-
    ## Summary
    Caches the compiled shaders on disk, keyed by driver version.

    - First start: unchanged (about 9 s)
    - Every later start: 1.3 s

    Closes #90

    ## Notes for the reviewer
    The cache directory is never cleaned. That is deliberate, see the discussion in #89.

    🤖 Generated with an automated coding agent
  links: ['this closes #90', 'mentions #89']
- where: pull
  kind: no-link
  text: |-
    Fix typo in README
  links: []
- where: pull
  kind: bot
  text: |-
    Bumps `markdown-tables` from 3.1.0 to 3.1.2.

    <details>
    <summary>Release notes</summary>
    <blockquote>
    <h2>3.1.2</h2>
    <ul>
    <li>Keep the alignment of empty columns</li>
    <li>Drop the source maps from the package</li>
    </ul>
    </blockquote>
    </details>

    You can trigger a rebase by commenting `@bumpbot rebase`.
  links: []
- where: pull
  kind: mention
  text: |-
    Refs #16

    Adds more logging around the session handover, so that we know more the next time it happens.
  links: ['mentions #16']
- where: pull
  kind: mention
  text: |-
    Reverts #63. The new pool size took the staging database down.
  links: ['mentions #63']
- where: pull
  kind: release
  text: |-
    Release 2.12.0

    - Faster search in large mailboxes (#45)
    - Fix the wrong week number in January (#48)
    - New translation: Catalan (#51)
  links: ['mentions #45', 'mentions #48', 'mentions #51']
- where: pull
  kind: no-link
  text: |-
    ## Description
    Moves the CI jobs to the new runners.

    ## Related issue
    N/A

    ## Checklist
    - [x] tests pass
    - [ ] docs updated (not needed)
  links: []
- where: pull
  kind: no-link
  text: |-
    Refactor only: `Basket.total()` and `Basket.sum()` did the same thing, one of them is gone now. 14 call sites changed, tests untouched.
  links: []
- where: pull
  kind: mention
  text: |-
    Follow-up to #84: I forgot the empty state there. It now says "No trips yet" instead of showing a blank card.
  links: ['mentions #84']
- where: pull
  kind: past
  text: |-
    Removes the feature flag for the new checkout. It was only kept because of #52, and that has been settled for two months.
  links: ['mentions #52']
- where: pull
  kind: code
  text: |-
    Teaches the commit hook to reject messages without an issue number.

    Accepted:

    ```
    Draw the legend below the chart

    Closes #46
    ```

    Rejected: everything else.
  links: []
- where: pull
  kind: question
  text: |-
    Makes the sidebar collapsible.

    Open question: does #70 have to go in first? I touched the same two files, but the changes don't seem to overlap.
  links: ['mentions #70']
- where: pull
  kind: no-link
  text: |-
    Updates the screenshots in the user guide to the new toolbar. No code changes.
  links: []
- where: pull
  kind: denial
  text: |-
    Smaller Docker image: 1.1 GB → 240 MB.

    Can be merged independently of #86, they only share the name of the branch prefix.
  links: ['mentions #86']
- where: comment
  kind: court
  text: |-
    Doublon de #22.
  links: ['this duplicates #22']
- where: comment
  kind: simple
  text: |-
    Bloqué par #35 : tant que l'annuaire ne renvoie pas le service de l'agent, on ne peut pas filtrer.
  links: ['this depends-on #35']
- where: comment
  kind: court
  text: |-
    Corrigé par #60, merci pour le signalement !
  links: ['#60 closes this']
- where: comment
  kind: simple
  text: |-
    Je rattache ce ticket à l'épopée #4, il en fait partie depuis le début et on l'avait oublié.
  links: ['this part-of #4']
- where: comment
  kind: agent
  text: |-
    **Point d'avancement**

    - Lecture des fichiers DBF : terminée
    - Reprojection en Lambert 93 : en cours
    - Dépend de : #17
    - Prochaine étape : tests sur les communes d'outre-mer
  links: ['this depends-on #17']
- where: comment
  kind: prose
  text: |-
    On peut le prendre avant les vacances ? #48 attend que celui-ci soit terminé et l'équipe terrain s'impatiente.
  links: ['#48 depends-on this']
- where: comment
  kind: liste
  text: |-
    J'ai découpé en sous-tâches :

    - #71 (modèle de données)
    - #72 (écran de saisie)
  links: ['#71 part-of this', '#72 part-of this']
- where: comment
  kind: simple
  text: |-
    Toujours en attente de octo/ferry#9, je relance leur équipe lundi.
  links: [this depends-on octo/ferry#9]
- where: comment
  kind: sans-lien
  text: |-
    Même souci chez moi avec la version 3.2, sous Fedora. En vidant le cache ça repart pour une heure ou deux.
  links: []
- where: comment
  kind: mention
  text: |-
    Voir aussi #13, où l'on avait déjà parlé du format des dates.
  links: ['mentions #13']
- where: comment
  kind: question
  text: |-
    Est-ce que ce ne serait pas un doublon de #41 ? Le message d'erreur est presque identique.
  links: ['mentions #41']
- where: comment
  kind: negation
  text: |-
    Finalement ça n'a rien à voir avec #28 : c'était le proxy de l'hôtel.
  links: ['mentions #28']
- where: comment
  kind: sans-lien
  text: |-
    Je ne reproduis pas. Tu peux joindre le fichier `config.toml` et la sortie de `atelier --version` ?
  links: []
- where: comment
  kind: citation
  text: |-
    > Ce ticket est bloqué par #6, non ?

    Je laisse Camille répondre, je découvre le sujet.
  links: []
- where: comment
  kind: passe
  text: |-
    Pour les nouveaux : au départ c'était une sous-tâche de #50, puis l'école a changé de prestataire et on l'a sorti de là.
  links: ['mentions #50']
- where: comment
  kind: sans-lien
  text: |-
    Décision de la réunion : on garde l'export CSV, on abandonne l'export XML. Je mets la doc à jour dans la semaine.
  links: []
- where: comment
  kind: mention
  text: |-
    J'ai ouvert #66 pour en discuter plus largement, parce que le problème touche aussi les comptes associatifs.
  links: ['mentions #66']
- where: comment
  kind: autres
  text: |-
    Attention à ne pas confondre : c'est #31 qui est bloqué par #30. Ici personne n'attend rien.
  links: ['mentions #31', 'mentions #30']
- where: comment
  kind: sans-lien
  text: |-
    Testé sur la préprod, tout est bon de mon côté 👍
  links: []
- where: comment
  kind: mention
  text: |-
    Le comportement a changé avec #75. Avant, on pouvait encore modifier un devis signé, ce qui n'était pas très légal.
  links: ['mentions #75']
- where: issue
  kind: champs
  text: |-
    **Parent :** #3
    **Bloqué par :** #11
    **Priorité :** moyenne

    Afficher le nombre de places restantes sur la fiche d'un atelier.
  links: ['this part-of #3', 'this depends-on #11']
- where: issue
  kind: simple
  text: |-
    Sous-tâche de #25.

    Traduire les courriels de relance en breton et en occitan. Les textes français sont figés.
  links: ['this part-of #25']
- where: issue
  kind: epopee
  text: |-
    Refonte de l'espace adhérent.

    ## Sous-tickets

    - [x] #32 connexion par lien magique
    - [ ] #33 historique des cotisations
    - [ ] #34 reçu fiscal
  links: ['#32 part-of this', '#33 part-of this', '#34 part-of this']
- where: issue
  kind: simple
  text: |-
    Quand on scanne un livre déjà emprunté, l'appli devrait proposer une réservation. Dépend de #47 pour la file d'attente.
  links: ['this depends-on #47']
- where: issue
  kind: agent
  text: |-
    ## Contexte
    Les relevés des capteurs arrivent en double lorsque la passerelle redémarre.

    ## À faire
    - [ ] ajouter une clé d'idempotence
    - [ ] purger les doublons existants

    ## Dépendances
    Bloqué par octo/signals#5
    Bloque #58
  links: [this depends-on octo/signals#5, '#58 depends-on this']
- where: issue
  kind: prose
  text: |-
    Le plan de salle ne s'imprime pas en A3. Il faut régler ça avant le festival, sinon la régie ne pourra pas travailler : ce ticket bloque #62.
  links: ['#62 depends-on this']
- where: issue
  kind: champs
  text: |-
    Épopée : #1
    Charge : 2 jours
    Demandeur : service des sports

    Permettre l'annulation d'un créneau jusqu'à la veille au soir.
  links: ['this part-of #1']
- where: issue
  kind: simple
  text: |-
    Passer le site en HTTPS partout. On ne peut pas commencer avant que LOCK#7 soit terminé, le certificat est géré là-bas.
  links: [this depends-on LOCK#7]
- where: issue
  kind: simple
  text: |-
    Ce ticket fait partie de #40.

    Remplacer les captures d'écran du guide, elles datent de 2021 et le menu a changé de côté.
  links: ['this part-of #40']
- where: issue
  kind: prose
  text: |-
    Produire chaque nuit la liste des quais occupés au format GeoJSON. Ce fichier alimente octo/ferry#23, qui dessine la carte du port.
  links: [maybe this feeds octo/ferry#23]
- where: issue
  kind: modele-bogue
  text: |-
    **Description**
    Le bouton « Valider » reste grisé si le code postal commence par un zéro.

    **Étapes**
    1. Ouvrir le formulaire d'adresse
    2. Saisir 01000
    3. Essayer de valider

    **Résultat attendu**
    L'adresse est acceptée.

    **Navigateur :** Firefox 131
  links: []
- where: issue
  kind: sans-lien
  text: |-
    Ce serait bien de pouvoir trier les recettes par temps de préparation. Merci pour votre travail !
  links: []
- where: issue
  kind: mention
  text: |-
    Depuis la mise en production de #54, les accents sont cassés dans les PDF. « Générale » devient « GÃ©nÃ©rale ».
  links: ['mentions #54']
- where: issue
  kind: question
  text: |-
    Peut-on installer le serveur sur un Raspberry Pi ? Je n'ai rien trouvé dans la doc, à part une allusion dans #19.
  links: ['mentions #19']
- where: issue
  kind: sans-lien
  text: |-
    Le script de sauvegarde échoue en silence quand le disque est plein. Il devrait au moins renvoyer un code de sortie différent de 0 et envoyer un mail à l'astreinte.
  links: []
- where: issue
  kind: code
  text: |-
    Erreur au lancement des migrations :

    ```
    -- dépend de #8
    ALTER TABLE eleves ADD COLUMN classe_id integer;
    ERROR:  column "classe_id" of relation "eleves" already exists
    ```

    Base neuve, PostgreSQL 16.
  links: []
- where: issue
  kind: mention
  text: |-
    Suite à la discussion dans #77, je propose une charte pour les messages de commit :

    - une ligne de 70 caractères au plus
    - le verbe à l'infinitif
    - pas d'émoji
  links: ['mentions #77']
- where: issue
  kind: condition
  text: |-
    Le carnet de visite perd les notes des infirmières quand le réseau tombe.

    Si jamais le travail en cours dans #83 règle aussi ce cas, fermez ce ticket sans regret.
  links: ['mentions #83']
- where: issue
  kind: sans-lien
  text: |-
    Version : 1.6
    Système : Windows 10
    Gravité : gênant

    La molette fait défiler la page et la carte en même temps.
  links: []
- where: issue
  kind: negation
  text: |-
    Le total des heures est faux quand la nuit du changement d'heure tombe dans la période. Inutile d'en faire une sous-tâche de #12, c'est l'affaire d'une heure.
  links: ['mentions #12']
- where: pull
  kind: simple
  text: |-
    Ajoute la recherche par numéro de lot.

    Closes #14
  links: ['this closes #14']
- where: pull
  kind: simple
  text: |-
    Corrige l'arrondi de la TVA sur les avoirs. Fixes #37.
  links: ['this closes #37']
- where: pull
  kind: court
  text: |-
    Ferme #52
  links: ['this closes #52']
- where: pull
  kind: agent
  text: |-
    ## Résumé
    - Le minuteur continue quand l'onglet passe en arrière-plan
    - La sonnerie est jouée une seule fois
    - Ajout de deux tests avec une horloge simulée

    ## Vérification
    - [x] `npm test`
    - [x] essai manuel sous Chrome et Safari

    Closes #45
  links: ['this closes #45']
- where: pull
  kind: modele
  text: |-
    ## Quoi ?
    Pagination de la liste des dons.

    ## Pourquoi ?
    La page mettait 20 secondes à s'afficher.

    ## Ticket lié
    Fixes #29

    ## Comment tester ?
    Se connecter en tant que trésorier et ouvrir « Dons ».
  links: ['this closes #29']
- where: pull
  kind: pile
  text: |-
    Dépend de #63, à fusionner d'abord.

    Cette PR branche le nouveau composant de tableau sur l'écran des stocks.
  links: ['this depends-on #63']
- where: pull
  kind: simple
  text: |-
    Renomme `Usager` en `Personne` dans tout le code, sans autre changement. Fait partie de #9.
  links: ['this part-of #9']
- where: pull
  kind: simple
  text: |-
    Implémente #68 : on peut maintenant partager une liste de courses par QR code.
  links: ['this implements #68']
- where: pull
  kind: champs
  text: |-
    Ticket parent : #2
    Closes: #21
    Relecture : @solene

    Passe les contrastes du bandeau au niveau AA.
  links: ['this part-of #2', 'this closes #21']
- where: pull
  kind: prose
  text: |-
    En brouillon pour l'instant. Le code est prêt, mais la PR est bloquée par octo/signals#11 : leur bac à sable refuse nos jetons.
  links: [this depends-on octo/signals#11]
- where: pull
  kind: liste
  text: |-
    Petit ménage de printemps :

    - fixes #73
    - fixes #74
    - suppression de trois feuilles de style mortes
  links: ['this closes #73', 'this closes #74']
- where: pull
  kind: simple
  text: |-
    Résout le plantage au démarrage sans réseau.

    Resolves #80, voir aussi #81.
  links: ['this closes #80', 'mentions #81']
- where: pull
  kind: simple
  text: |-
    Ajoute une colonne `archive` à la table des dossiers. Débloque #56, qui en a besoin pour le tri.
  links: ['#56 depends-on this']
- where: pull
  kind: url
  text: |-
    Les horaires d'été commençaient un jour trop tard.

    Closes https://github.com/octo/ferry/issues/31
  links: [this closes octo/ferry#31]
- where: pull
  kind: commentaire-html
  text: |-
    <!-- Indiquez le ticket : Closes #numéro -->
    Closes #88

    Le nom de la commune est désormais repris du code INSEE et non plus saisi à la main.
  links: ['this closes #88']
- where: pull
  kind: sans-lien
  text: |-
    Mise à jour des dépendances de développement. Rien de visible pour les utilisateurs.
  links: []
- where: pull
  kind: mention
  text: |-
    Suite de #42 : j'avais oublié la version mobile.
  links: ['mentions #42']
- where: pull
  kind: sans-lien
  text: |-
    Corrige deux fautes d'orthographe dans la page d'accueil (« acceuil » et « language »).
  links: []
- where: pull
  kind: mention
  text: |-
    Annule #70, qui empêchait les professeurs de rouvrir un devoir rendu.
  links: ['mentions #70']
- where: pull
  kind: question
  text: |-
    Extrait le calcul des distances dans un module à part.

    @yann, tu avais commencé quelque chose de semblable dans #64, tu veux reprendre à partir d'ici ?
  links: ['mentions #64']
- where: comment
  kind: non-native
  text: |-
    Hello, I have look on this today. It is duplicate of #18, the same error come when the disk is read only. I close.
  links: ['this duplicates #18']
- where: comment
  kind: mixed
  text: |-
    Je m'en occupe cette semaine. Status: in progress, blocked by #39 pour la partie backend.
  links: ['this depends-on #39']
- where: comment
  kind: non-native
  text: |-
    We can not continue here before #55 is finish, because the driver don't know the new sensor. I informed already the hardware team.
  links: ['this depends-on #55']
- where: comment
  kind: mixed
  text: |-
    Fixed by #67 ✅ Je ferme, n'hésitez pas à rouvrir si ça revient.
  links: ['#67 closes this']
- where: comment
  kind: non-native
  text: |-
    Sorry for the late answer, I was in holidays. I try it with the new version and now is working perfect. Thank you very much!
  links: []
- where: comment
  kind: non-native
  text: |-
    Maybe this have something to do with #24? There also the memory is growing since the update, but I am not sure.
  links: ['mentions #24']
- where: comment
  kind: mixed
  text: |-
    +1, on a le même bug en prod. Le workaround de #10 marche à peu près, à condition de redémarrer le worker toutes les nuits.
  links: ['mentions #10']
- where: comment
  kind: non-native
  text: |-
    Please can you explain more detailed what you mean with "the list is wrong"? Which list, and since when it is wrong?
  links: []
- where: comment
  kind: mixed
  text: |-
    Next steps après le daily :
    - Inès : review du wording
    - Marek : load test sur 10k users
    - moi : demo vendredi
  links: []
- where: comment
  kind: non-native
  text: |-
    No, this is not depending from #33. I have mixed up the numbers in the meeting, excuse me.
  links: ['mentions #33']
- where: issue
  kind: non-native
  text: |-
    Parent: #8
    Blocked by: #16

    The machine operator must can stop the conveyor also from the web page. Actually this is only possible with the red button.
  links: ['this part-of #8', 'this depends-on #16']
- where: issue
  kind: mixed
  text: |-
    ## Contexte
    Le cron d'envoi des newsletters tourne sur la machine de Théo.

    ## Acceptance criteria
    - [ ] le job tourne dans le cluster
    - [ ] alerting si rien n'est parti à 9h

    Depends on #44
  links: ['this depends-on #44']
- where: issue
  kind: non-native
  text: |-
    This issue is a part of #20. We need to make the invoice number without gaps, the tax office in my country is very strict with this.
  links: ['this part-of #20']
- where: issue
  kind: mixed
  text: |-
    Epic « Paiement en plusieurs fois »

    Sub-issues :
    - #51 échéancier
    - #52 relances automatiques
    - #53 remboursement partiel
  links: ['#51 part-of this', '#52 part-of this', '#53 part-of this']
- where: issue
  kind: non-native
  text: |-
    For the new tracking page we must wait of octo/ferry#28, without it we don't have the position of the ship. Design is already ready and approved from the customer.
  links: [this depends-on octo/ferry#28]
- where: issue
  kind: non-native
  text: |-
    When I click in "Save as", the program is closing itself. It happens always. I use the version in spanish, with Windows 10 of 64 bits. In the version of before it worked.
  links: []
- where: issue
  kind: mixed
  text: |-
    Feature request : un dark mode pour l'appli mobile. Le soir en astreinte ça pique les yeux, vraiment.
  links: []
- where: issue
  kind: non-native
  text: |-
    I readed the issue #36 but there is not explained how to make it with docker compose. Can somebody put one example in the documentation?
  links: ['mentions #36']
- where: issue
  kind: mixed
  text: |-
    **Steps to reproduce**
    1. ouvrir un projet partagé
    2. cliquer sur « Dupliquer »

    **Expected:** une copie à mon nom
    **Actual:** erreur 403

    Related: #79
  links: ['mentions #79']
- where: issue
  kind: non-native
  text: |-
    Question: what is the reason that the API gives the temperature as text and not as number? For us it makes many extra work in Excel.
  links: []
- where: pull
  kind: mixed
  text: |-
    Cette PR fix #23. Le token était stocké en clair dans le local storage, maintenant il passe par un cookie httpOnly.
  links: ['this closes #23']
- where: pull
  kind: non-native
  text: |-
    Hi, this is my first contribution, I hope I did all correct :)

    I added the missing informations in the error message, so the user know which line of the file is bad.

    Closes #48
  links: ['this closes #48']
- where: pull
  kind: non-native
  text: |-
    Depends of #57. Please merge it before this one, otherwise the compilation don't work.
  links: ['this depends-on #57']
- where: pull
  kind: mixed
  text: |-
    ## Summary
    Ajout d'un rate limit sur l'endpoint de recherche (30 req/min par IP).

    ## Test plan
    - [x] tests unitaires
    - [ ] test de charge en staging

    Resolves #76
  links: ['this closes #76']
- where: pull
  kind: non-native
  text: |-
    With this changes the robot arm drives back to home position after emergency stop. Fixes #61. For the gripper I will make a separate PR.
  links: ['this closes #61']
- where: pull
  kind: mixed
  text: |-
    Part of #15. Premier lot : on sort les requêtes SQL des controllers. Pas de breaking change.
  links: ['this part-of #15']
- where: pull
  kind: non-native
  text: |-
    Implements #82. The user can now choose between the three calendars (gregorian, persian, hebrew). I tested persian only, because the others I can not read.
  links: ['this implements #82']
- where: pull
  kind: non-native
  text: |-
    Updated the polish translation. Some strings was still in english and one was very rude by accident.
  links: []
- where: pull
  kind: mixed
  text: |-
    WIP, ne pas merger ! Je pousse juste pour faire tourner la CI.
  links: []
- where: pull
  kind: non-native
  text: |-
    I make the same like in #49, but for the tablet version. Screenshots are coming in the evening.
  links: ['mentions #49']

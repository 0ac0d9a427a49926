- where: comment
  kind: no-reference
  text: |-
    Thanks for the report! Which version of the desktop client is this, and does it also happen with hardware acceleration switched off?
  links: []
- where: comment
  kind: short
  text: |-
    Duplicate of #18
  links: ['this duplicates #18']
- where: comment
  kind: see-also
  text: |-
    Hit the same thing on Ubuntu 24.04 after last week's kernel update. Going back to 6.5 helped for now. #41 has a few more people with this laptop.
  links: ['mentions #41']
- where: comment
  kind: prose
  text: |-
    Blocked on #27. The new token format has to be live first, otherwise every mobile session gets logged out when we deploy.
  links: ['this depends-on #27']
- where: comment
  kind: agent-status
  text: |-
    **Status update**

    - Migration script written, dry run on a copy of staging took 4 min
    - Rollback tested
    - Waiting for #33 (schema freeze) before it can run for real

    Nothing else to do on my side until then.
  links: ['this depends-on #33']
- where: comment
  kind: pr-announced
  text: |-
    PR is up: #52. It's my first contribution here, so please be gentle :)
  links: ['mentions #52']
- where: comment
  kind: fixed-by
  text: |-
    #64 fixes this. I've been running a nightly with it for two days and memory stays flat at around 300 MB.
  links: ['#64 closes this']
- where: comment
  kind: question
  text: |-
    Does anyone know whether #9 is the same bug? The trace looks similar, but mine ends in the font loader.
  links: ['mentions #9']
- where: comment
  kind: prose
  text: |-
    Closing as a duplicate of #30, which has a reproducer and a longer discussion. Please subscribe over there if you want to follow along.
  links: ['this duplicates #30']
- where: comment
  kind: code-output
  text: |-
    I can reproduce it with the file you attached:

    ```
    $ shelf import --from csv export.csv
    reading export.csv ... 212 rows
    error: row #14: unexpected quote in column "title"
    ```

    That title contains a line break, and the reader stops there. Should be easy to handle.
  links: []
- where: comment
  kind: past
  text: |-
    No longer blocked by #45, that was merged this morning. I'll pick this up after lunch.
  links: ['mentions #45']
- where: comment
  kind: triage-list
  text: |-
    Triage:
    - priority: low
    - area: printing
    - parent: #6
    - good first issue: yes
  links: ['this part-of #6']
- where: comment
  kind: no-reference
  text: |-
    +1, we'd love to have this for the kiosk screens in our museum.
  links: []
- where: comment
  kind: see-also
  text: |-
    We went through this in today's call. Decision: the old endpoint stays until the end of March, then it gets deleted. Minutes are in #71.
  links: ['mentions #71']
- where: comment
  kind: other-repo
  text: |-
    We can't start on this before octo/signals#12 has shipped, because the event ids come from there.
  links: [this depends-on octo/signals#12]
- where: comment
  kind: planning
  text: |-
    Moved to the 2.4 milestone. If #58 turns out to be quick, there may be room in 2.3 after all.
  links: ['mentions #58']
- where: comment
  kind: bisect
  text: |-
    Bisected it. First bad commit is 8e1f0c2, which came in with #23. @tomasz do you remember why the lock was moved out of the loop?
  links: ['mentions #23']
- where: comment
  kind: quote
  text: |-
    > can we ship the beta without #40?

    Yes, I think so. The importer falls back to plain text and nobody in the test group has rich notes anyway.
  links: []
- where: comment
  kind: plan
  text: |-
    I'm taking this one. Rough plan:

    1. pull the upload code out of the view
    2. retry on 502 and 503, up to five times
    3. show a toast when all five fail

    Step 2 can't be done without the backoff helper from #35, so this has to wait until that is merged.
  links: ['maybe this depends-on #35']
- where: comment
  kind: prose
  text: |-
    @marijke sorry, I should have written this down earlier: we can't do anything here until #77 is settled. Legal wants the vendor contract signed before any customer data goes into the sandbox.
  links: ['this depends-on #77']
- where: comment
  kind: split
  text: |-
    This got too big for one person, so I created two sub-issues of this one: #81 for the backend and #82 for the settings screen.
  links: ['#81 part-of this', '#82 part-of this']
- where: comment
  kind: bot
  text: |-
    There has been no activity here for 90 days, so the issue was labelled `stale`. It will be closed in two weeks unless somebody comments or removes the label.
  links: []
- where: comment
  kind: other-items
  text: |-
    Small correction to the roadmap doc: #15 is the one that depends on #16. This one here is free to go whenever somebody has time.
  links: ['mentions #15', 'mentions #16']
- where: comment
  kind: question
  text: |-
    Wasn't this fixed in #29? I'm on 3.2.1 and the badge still shows the old count after a refresh.
  links: ['mentions #29']
- where: comment
  kind: no-reference
  text: |-
    Shipped in v5.0.3 🎉 Thanks everyone for testing the release candidates.
  links: []
- where: comment
  kind: maybe-related
  text: |-
    The gateway clock was off by 40 seconds when I checked, so LOCK#8 might be worth a read before you dig into the signature code.
  links: [mentions LOCK#8]
- where: comment
  kind: field
  text: |-
    Linking things up for the board.

    Blocks: #48, #49
    Blocked by: LOCK#21
  links: ['#48 depends-on this', '#49 depends-on this', this depends-on LOCK#21]
- where: comment
  kind: denial
  text: |-
    These two are independent of each other, but I'd still do #60 first. It's ten lines and people keep asking for it.
  links: ['mentions #60']
- where: comment
  kind: table
  text: |-
    Tried it on everything I have lying around:

    | Browser | Drag | Drop |
    |---|---|---|
    | Firefox 131 | ok | ok |
    | Chrome 129 | ok | ok |
    | Safari 17 | ok | **lost** (same as in #56) |
    | Safari 18 | ok | ok |
  links: ['mentions #56']
- where: comment
  kind: reopen
  text: |-
    Reopening. The patch in #73 only covered the Windows path, on macOS the temp files are still left behind.
  links: ['mentions #73']
- where: comment
  kind: prose
  text: |-
    I've put a screen reader user's recording in the shared drive. Also, since yesterday's planning this is part of the accessibility epic (#5), so Hana will schedule it.
  links: ['this part-of #5']
- where: comment
  kind: reverse-duplicate
  text: |-
    Heads up, #38 is a duplicate of this. I closed it and copied the screenshots over.
  links: ['#38 duplicates this']
- where: comment
  kind: maybe
  text: |-
    Could be a duplicate of #44, but I'm not sure yet. Can you try once with the proxy turned off and post the response headers?
  links: ['mentions #44']
- where: comment
  kind: other-site
  text: |-
    Good news, the rendering library fixed it on their side: [#61](https://gitlab.example.org/libs/inkline/-/issues/61). We only have to raise the minimum version once they tag a release.
  links: []
- where: comment
  kind: implemented-by
  text: |-
    #66 implements this, including the keyboard shortcuts from the mockup. A test build is attached to the CI run.
  links: ['#66 implements this']
- where: comment
  kind: agent-findings
  text: |-
    I looked into the intermittent 500s. Findings:

    1. `SessionStore.flush()` runs twice when a request is cancelled.
    2. The second run works on an already closed connection.
    3. The double call was introduced by #19, when the middleware order changed.

    Smallest change: make `flush()` return early if the connection is closed. I can prepare a pull request if you agree.
  links: ['mentions #19']
- where: comment
  kind: address
  text: |-
    On hold until https://github.com/octo/ferry/pull/31 is merged.
  links: [this depends-on octo/ferry#31]
- where: comment
  kind: feeds
  text: |-
    For whoever reviews the station list: it isn't only for the website. This feeds #70, where the cleaned names and coordinates become the input of the route planner.
  links: ['this feeds #70']
- where: comment
  kind: markdown-link
  text: |-
    Sorry for the silence, I was on parental leave. The code is nearly ready, but it needs [the new price table](https://github.com/octo/ferry/issues/24) before I can finish it.
  links: [this depends-on octo/ferry#24]
- where: comment
  kind: struck
  text: |-
    ~~Blocked by #50~~ Edit: turned out I can mock the payment service, so I'm carrying on.
  links: []
- where: comment
  kind: agent-status
  text: |-
    Picked up from the backlog. Before writing code I checked what has to exist first:

    - needs #11 (config loader), still in review
    - needs #12 (secrets mount), not started

    I'm leaving this in *Todo* and moving on to the next item.
  links: ['this depends-on #11', 'this depends-on #12']
- where: comment
  kind: request
  text: |-
    The numbers look odd to me. Did you run the benchmark with the changes from #36 or on plain main?
  links: ['mentions #36']
- where: comment
  kind: fixed-by
  text: |-
    Fixed by #86, which will be in tonight's build. Thanks for the very clear steps, they saved me an hour.
  links: ['#86 closes this']
- where: issue
  kind: bug-template
  text: |-
    **Describe the bug**
    The sidebar jumps to the top whenever a folder is renamed.

    **To reproduce**
    1. Open a workspace with more than 50 folders
    2. Scroll down
    3. Rename any folder with F2

    **Expected behaviour**
    The scroll position stays where it was.

    **Version**
    1.14.2 (flatpak), Fedora 40
  links: []
- where: issue
  kind: feature-template
  text: |-
    ### What would you like to see?
    An option to mute a single conversation for eight hours.

    ### Why?
    My football group is very active on Saturdays.

    ### Related issues
    #14
  links: ['mentions #14']
- where: issue
  kind: epic-tasklist
  text: |-
    Everything that has to happen before we can switch off the old billing server.

    ### Sub-issues
    - [x] #21
    - [ ] #22
    - [ ] #23

    Target date is 30 June, the hosting contract ends the day after.
  links: ['#21 part-of this', '#22 part-of this', '#23 part-of this']
- where: issue
  kind: field
  text: |-
    **Parent:** #8
    **Depends on:** #20

    ### Goal
    Operators can see at a glance which pumps are offline.

    ### Acceptance criteria
    - [ ] offline pumps are grey on the map
    - [ ] a pump counts as offline after 15 minutes without a reading
    - [ ] unit test for the 15 minute limit
  links: ['this part-of #8', 'this depends-on #20']
- where: issue
  kind: prose
  text: |-
    Part of #17.

    The profile page still reads the avatar from the old bucket. Point it at the CDN and delete the helper that builds the old address.
  links: ['this part-of #17']
- where: issue
  kind: backtrace
  text: |-
    Crash on exit when a MIDI keyboard is plugged in. Happens every time here.

    ```
    Thread 1 "tracker" received signal SIGSEGV, Segmentation fault.
    #0  0x00007ffff7a3 in midi_close (dev=0x0) at src/midi.c:88
    #1  0x000055555561 in app_shutdown () at src/app.c:412
    #2  0x000055555570 in main (argc=1) at src/main.c:57
    ```

    Built from main today with gcc 14.
  links: []
- where: issue
  kind: follow-up
  text: |-
    Came up in the review of #34: we have three different functions that turn a duration into text ("2h 5m", "2:05", "125 min"). Pick one and use it everywhere.
  links: ['mentions #34']
- where: issue
  kind: suspicion
  text: |-
    Since 1.9 the nightly report arrives without its attachment. Going back to 1.8 brings it back. From the changelog I suspect #53, but I haven't tried to revert it.

    SMTP relay is Postfix, nothing unusual in its log.
  links: ['mentions #53']
- where: issue
  kind: prose
  text: |-
    Drop Python 3.8. It has been out of support for a while and keeps us from using the newer typing syntax.

    This is blocked by #46, since the build image for the ARM wheels has nothing newer installed.
  links: ['this depends-on #46']
- where: issue
  kind: field
  text: |-
    Implements: LOCK#13
    Uses: octo/signals#5

    Door controllers should report a forced opening within two seconds. The alarm text is taken from the existing catalogue.
  links: [this implements LOCK#13, this uses octo/signals#5]
- where: issue
  kind: reverse-depends
  text: |-
    The staging database has no recent data, the last import was in April. Please refresh it from an anonymised dump.

    Blocks #62, the load test makes no sense on 200 rows.
  links: ['#62 depends-on this']
- where: issue
  kind: no-reference
  text: |-
    How do I set a different time zone per calendar? I found the global setting, but my team is spread over Lisbon and Nairobi, and the docs don't say anything about it.
  links: []
- where: issue
  kind: agent-issue
  text: |-
    ## Context
    While working on #39 I noticed that the thumbnail cache is never emptied. On the demo server it has grown to 18 GB.

    ## Proposal
    Delete thumbnails that have not been read for 30 days, once a night.

    ## Out of scope
    Changing the thumbnail format (that discussion is in #40).
  links: ['mentions #39', 'mentions #40']
- where: issue
  kind: table-fields
  text: |-
    | | |
    |---|---|
    | Owner | @ingridv |
    | Estimate | 5 days |
    | Part of | #2 |
    | Blocked by | #25 |

    Replace the hand-written invoice numbers with a sequence that has no gaps.
  links: ['this part-of #2', 'this depends-on #25']
- where: issue
  kind: epic-prose
  text: |-
    Tracking issue for the new handbook. Every chapter has its own sub-issue: #31 (installation), #32 (first steps) and #37 (backups). Whoever writes a chapter also takes the screenshots for it.
  links: ['#31 part-of this', '#32 part-of this', '#37 part-of this']
- where: issue
  kind: flaky-test
  text: |-
    `test_upload_resume` fails in roughly one run out of ten, always with a timeout after 30 s. Recent examples are the CI runs of #55 and #57, neither of which touches uploads.
  links: ['mentions #55', 'mentions #57']
- where: issue
  kind: reverse-depends
  text: |-
    Our signing certificate for Windows runs out on 12 November. Someone with access to the company account has to order a new one.

    #68 can't be released until this is done.
  links: ['#68 depends-on this']
- where: issue
  kind: other-repo
  text: |-
    Show the live departure board on the landing page.

    Requires octo/ferry#14 to be deployed, there is no public endpoint for departures today.
  links: [this depends-on octo/ferry#14]
- where: issue
  kind: html-comment
  text: |-
    <!-- Please search the existing issues first. If yours is a duplicate of e.g. #1, comment there instead. -->

    ### Checklist
    - [x] I searched the existing issues
    - [x] I am on the latest version

    ### What happened?
    Copying a table into the editor drops the last column.
  links: []
- where: issue
  kind: background
  text: |-
    Back in #16 we agreed to keep the CLI free of colours by default. A year later nearly every bug report contains a request for colours, so I'd like to reopen the question. Proposal: colours when stdout is a terminal, none otherwise.
  links: ['mentions #16']
- where: issue
  kind: coordinates
  text: |-
    One place to keep the three teams in step for the September launch. This issue coordinates #42 (firmware), octo/signals#6 (backend) and LOCK#3 (phone app).

    Weekly sync is on Tuesdays at 10:00, notes go into the comments.
  links: ['this coordinates #42', this coordinates octo/signals#6, this coordinates LOCK#3]
- where: issue
  kind: denial
  text: |-
    PDF export cuts off the last line of every page when the paper size is Letter.

    Before someone closes it: this is not a duplicate of #10. That one is about the print dialog, and printing works fine for me.
  links: ['mentions #10']
- where: issue
  kind: no-reference
  text: |-
    Dark mode please. My eyes hurt at night.
  links: []
- where: issue
  kind: feeds
  text: |-
    **Spike:** how accurate are the free geocoders for rural addresses?

    Take 500 addresses from the 2023 survey, run them through two services and compare with the known coordinates. Timebox: two days.

    **Feeds:** #19
  links: ['this feeds #19']
- where: issue
  kind: field-none
  text: |-
    Type: chore
    Part of: #74
    Depends on: none

    Rename the `misc` package. Nobody finds anything in it.
  links: ['this part-of #74']
- where: issue
  kind: regression
  text: |-
    Regression from #47: arrow keys no longer move the selection in the file list, Tab still works. Windows 11, keyboard layout Swiss German.
  links: ['mentions #47']
- where: issue
  kind: condition
  text: |-
    Let admins export the audit log as CSV.

    If we go for the event store proposed in #59, this would depend on it. With the current tables it's an afternoon of work.
  links: ['mentions #59']
- where: issue
  kind: prose
  text: |-
    The greenhouse sensors send humidity as a fraction, the dashboard expects percent. I'd fix it in the dashboard, but I'm waiting for #80, where the unit is being written into the protocol. No point in touching this earlier.
  links: ['this depends-on #80']
- where: issue
  kind: field
  text: |-
    Sub-task of LOCK#17

    - [ ] print the new serial number on the label
    - [ ] add the QR code
    - [ ] check that the label survives the dishwasher test
  links: [this part-of LOCK#17]
- where: issue
  kind: release-checklist
  text: |-
    Release 2.7

    - [ ] translations pulled
    - [ ] version bumped in `setup.cfg`
    - [ ] tag pushed
    - [ ] packages on the download page
    - [ ] tell the people in #60 that it's out
  links: ['mentions #60']
- where: issue
  kind: integrates
  text: |-
    Customers want to see tide warnings next to their bookings. This task integrates octo/signals#8 into the booking overview; no new data source is needed.

    Design is in Figma, ask Noor for access.
  links: [this integrates octo/signals#8]
- where: issue
  kind: log
  text: |-
    Sync stops after the first 1000 contacts.

    ```
    [sync] batch #1 ok (500)
    [sync] batch #2 ok (500)
    [sync] batch #3 failed: 413
    ```

    Could have to do with the proxy limits that were discussed in #7.
  links: ['mentions #7']
- where: issue
  kind: prose
  text: |-
    Write the upgrade guide from 3 to 4. It can only be started when #26 and #28 are done, because both still change the names of the settings.
  links: ['this depends-on #26', 'this depends-on #28']
- where: issue
  kind: question
  text: |-
    The volume slider resets to 100 % after every advert. Quite a shock with headphones on.

    Possibly the same as #51? I couldn't tell from the title.
  links: ['mentions #51']
- where: issue
  kind: other-items
  text: |-
    New wording for the "forgot password" mail, see the draft from marketing below.

    Just the text, please. #4 waits for the new mail server and shouldn't hold up a few sentences.

    Subject: Let's get you back in
  links: ['mentions #4']
- where: issue
  kind: reverse-depends
  text: |-
    Add a `created_by` column to the orders table and fill it for the last two years.

    Needed by #65 and octo/ferry#22.
  links: ['#65 depends-on this', octo/ferry#22 depends-on this]
- where: issue
  kind: no-reference
  text: |-
    Typo on the pricing page: "recieve" should be "receive". Third paragraph.
  links: []
- where: issue
  kind: field
  text: |-
    Type: task
    Parent: #29
    Blocked by: #30, #35
    Estimate: 2d

    Store the consent of a patient with date, version of the text and the person who asked.
  links: ['this part-of #29', 'this depends-on #30', 'this depends-on #35']
- where: issue
  kind: rfc
  text: |-
    # RFC: plugins in a separate process

    Part of #85

    ## Motivation
    A single broken plugin takes the whole editor down. In the last survey this was the top complaint.

    ## Design
    One process per plugin, JSON over stdin and stdout, restart at most three times.

    ## Alternatives
    Threads with a watchdog. The ferry team tried that and wrote up why it failed: https://github.com/octo/ferry/issues/16

    ## Open points
    Start-up time on old machines.
  links: ['this part-of #85', mentions octo/ferry#16]
- where: issue
  kind: past
  text: |-
    Clean up the colour variables, there are 14 shades of grey.

    This used to be part of #13, but that epic was cut down to the checkout pages, so it stands on its own now.
  links: ['mentions #13']
- where: issue
  kind: user-story
  text: |-
    As a librarian I want to renew several loans at once, so that the queue at the desk gets shorter.

    **Acceptance**
    - select all loans of one reader
    - loans with a reservation are skipped and listed at the end

    **Dependencies**
    #83 must be merged first (it adds the reservation flag).
  links: ['this depends-on #83']
- where: issue
  kind: package-dependency
  text: |-
    `npm audit` reports two moderate findings. The chart package depends on an old version of its colour parser, and there's no newer release yet. Can we pin the parser ourselves?
  links: []
- where: issue
  kind: prose
  text: |-
    New users land on an empty dashboard and don't know what to do. Show three example projects instead, with a button to delete them.

    Belongs to the onboarding epic #1.
  links: ['this part-of #1']
- where: issue
  kind: workaround
  text: |-
    Search finds nothing when the query contains an apostrophe (O'Brien, d'Artagnan). The workaround from #72, putting the name in double quotes, works here too, but nobody will guess that.
  links: ['mentions #72']
- where: pull
  kind: short
  text: |-
    Fixes #12
  links: ['this closes #12']
- where: pull
  kind: agent-pr
  text: |-
    ## Summary
    - Cache the parsed feature flags for 60 seconds
    - Drop the cache when a flag is edited in the admin area
    - Add a metric for cache hits

    ## Test plan
    - [x] unit tests for expiry and invalidation
    - [x] checked by hand that an edit shows up at once
    - [ ] watch the hit rate on staging for a day

    Closes #37
  links: ['this closes #37']
- where: pull
  kind: bot
  text: |-
    Updates `pillow` from 10.2.0 to 10.4.0.

    This update was opened automatically. It will be rebased as long as you don't push to the branch yourself.
  links: []
- where: pull
  kind: closes-two
  text: |-
    The parser treated a tab like a single space, which gave wrong columns in error messages and in the outline view.

    Resolves #20 and #21.
  links: ['this closes #20', 'mentions #21']
- where: pull
  kind: prose
  text: |-
    Part of #44. This only moves files into the new folders, there is no change in behaviour. Easiest to review with renames switched on.
  links: ['this part-of #44']
- where: pull
  kind: stacked
  text: |-
    Adds paging to the member list.

    ⚠️ Stacked on top of #50, which has to be merged first. Please look only at the last two commits.
  links: ['this depends-on #50']
- where: pull
  kind: pr-template
  text: |-
    ## What does this PR do?
    Shows a warning before a recording with unsaved markers is closed.

    ## Related issue
    Fixes: #61

    ## Checklist
    - [x] tests added
    - [x] changelog updated
    - [ ] documentation (not needed)
  links: ['this closes #61']
- where: pull
  kind: html-details
  text: |-
    The legend no longer covers the chart on narrow screens. Fixes #62

    <details>
    <summary>Screenshots</summary>

    <img width="320" alt="legend below the chart" src="https://images.example.org/legend-after.png">

    </details>
  links: ['this closes #62']
- where: pull
  kind: revert
  text: |-
    Reverts #33.

    Login with a hardware key is broken on production since the deploy at 14:10. Let's get people back in first and look for the cause afterwards.
  links: ['mentions #33']
- where: pull
  kind: implements
  text: |-
    Implements #17 as described there, with one difference: the limit is per workspace and not per user, since that is what the invoice is based on.
  links: ['this implements #17']
- where: pull
  kind: refs
  text: |-
    Log the request id with every database error.

    Refs #27
  links: ['mentions #27']
- where: pull
  kind: keyword-in-denial
  text: |-
    Adds more logging around the websocket reconnect. This does not fix #71 yet, but the next time it happens we'll at least know which side hung up.
  links: ['this closes #71']
- where: pull
  kind: keyword-apart
  text: |-
    Fixes the flicker that was described in #48, but only for Firefox. Safari needs a different approach and I don't own a Mac.
  links: ['mentions #48']
- where: pull
  kind: closes-many
  text: |-
    One wrong regular expression, three bug reports.

    Closes #5, closes #6, closes #9
  links: ['this closes #5', 'this closes #6', 'this closes #9']
- where: pull
  kind: alternative
  text: |-
    A smaller alternative to #54. Instead of a new scheduler this just sleeps until the next full minute. I'm happy with either, pick the one you'd rather maintain.
  links: ['mentions #54']
- where: pull
  kind: draft
  text: |-
    Draft for now. The code is complete, but it needs octo/ferry#18 before CI can go green, because the contract tests run against their latest release.
  links: [this depends-on octo/ferry#18]
- where: pull
  kind: follow-up
  text: |-
    Follow-up to #63 with the tests I promised there. They found one off-by-one error in the leap year code, corrected in the second commit.
  links: ['mentions #63']
- where: pull
  kind: backport
  text: |-
    Backport of #75 to the `3.x` branch. Applied cleanly apart from the changelog.
  links: ['mentions #75']
- where: pull
  kind: agent-pr
  text: |-
    ## Changes
    * `RateLimiter` now counts per API key instead of per address
    * the limit is read from `limits.toml`, default 100 per minute
    * responses carry a `Retry-After` header

    ## Notes for reviewers
    The admin page for editing limits is not included, it is tracked in #82.

    Closes #81
  links: ['mentions #82', 'this closes #81']
- where: pull
  kind: keyword-first
  text: |-
    Fix #9: escape ampersands in podcast titles

    Some players refused the whole feed because of one "Q&A" episode.
  links: ['this closes #9']
- where: pull
  kind: template-untouched
  text: |-
    ## Description
    Use the system font in the installer.

    ## Linked issues
    <!-- Write "Closes #1" here if this pull request solves an issue -->

    ## Screenshots
    Not much to see, it's a font.
  links: []
- where: pull
  kind: benchmark-table
  text: |-
    Read the index with `mmap` instead of copying it. Resolves #24.

    | Repository size | before | after |
    |---|---|---|
    | 10k files | 0.8 s | 0.2 s |
    | 100k files | 9.1 s | 0.9 s |
    | 1M files | 104 s | 7.5 s |
  links: ['this closes #24']
- where: pull
  kind: closes-and-blocks
  text: |-
    Publishes the ship positions with a time stamp.

    Closes octo/signals#10. Also, #11 is blocked by this PR, so a quick review would be great.
  links: [this closes octo/signals#10, '#11 depends-on this']
- where: pull
  kind: docs
  text: |-
    Adds a page about restoring a single mailbox from backup. Most of the text is from @oyelaran's answer in #36, with permission.
  links: ['mentions #36']
- where: pull
  kind: depends-lines
  text: |-
    Depends on #29
    Depends on #30

    Switches the image resizer to the shared worker pool. With both of the above in place, this is mostly deleting code.
  links: ['this depends-on #29', 'this depends-on #30']
- where: pull
  kind: release-notes
  text: |-
    Release 6.1.0

    ### Features
    - templates can include other templates (#40)
    - new `--quiet` flag (#43)

    ### Bug fixes
    - no more crash on empty input (#46)
  links: ['mentions #40', 'mentions #43', 'mentions #46']
- where: pull
  kind: no-reference
  text: |-
    WIP, please don't review yet. I only want to see what CI says about the new compiler.
  links: []
- where: pull
  kind: address
  text: |-
    Ticket sales stayed open after departure when the ship left early. We now look at the real departure time.

    Fixes https://github.com/octo/ferry/issues/40
  links: [this closes octo/ferry#40]
- where: pull
  kind: supersedes
  text: |-
    Supersedes #57, whose author has no time to continue. I kept their commits and added the missing error handling.

    Resolves #56.
  links: ['mentions #57', 'this closes #56']
- where: pull
  kind: uses
  text: |-
    Sends the weekly digest in the reader's own language.

    Part of: #67
    Uses: LOCK#30
  links: ['this part-of #67', this uses LOCK#30]
- where: pull
  kind: code-block
  text: |-
    Please squash when merging, the history is a mess. Suggested message:

    ```
    calendar: show week numbers

    Closes #3
    ```
  links: []
- where: pull
  kind: series
  text: |-
    This PR is part of the storage rewrite (#88). The first step added the new tables, this one starts writing to both the old and the new ones. Reading stays as it is.
  links: ['maybe this part-of #88']
- where: pull
  kind: lower-case
  text: |-
    forgot to close the file handle, so on windows the temp dir could never be deleted

    resolves #14
  links: ['this closes #14']
- where: pull
  kind: do-not-merge
  text: |-
    **DO NOT MERGE YET.** Blocked by #39: the translations for the new consent text have to be approved first. Review is welcome in the meantime.
  links: ['this depends-on #39']
- where: pull
  kind: conflict
  text: |-
    Sorts the country list by its translated name. I had to touch the same lines as #58, so whoever gets merged second will have a small conflict.

    Closes #52
  links: ['mentions #58', 'this closes #52']
- where: pull
  kind: fields
  text: |-
    Closes: #77
    Blocks: octo/ferry#8

    The timetable service now answers in UTC everywhere.
  links: ['this closes #77', octo/ferry#8 depends-on this]
- where: pull
  kind: prose
  text: |-
    Replaces our home-made Markdown renderer with a maintained one. 1,900 lines less to look after, and footnotes work. Closes #45 🎉
  links: ['this closes #45']
- where: pull
  kind: fields
  text: |-
    Implements: LOCK#9
    Integrates: octo/signals#2

    - read the battery level from the lock every hour
    - raise a signal below 15 %
    - tests use a fake lock, no hardware needed
  links: [this implements LOCK#9, this integrates octo/signals#2]
- where: pull
  kind: keyword-past
  text: |-
    Fixed #26 by rounding only once, at the very end. The old test had the wrong total in it, I checked by hand with a calculator.
  links: ['this closes #26']
- where: pull
  kind: checklist
  text: |-
    - [x] I have read the contribution guide
    - [x] My code follows the style of this project
    - [x] Linked issue: n/a, tiny change

    Makes the "Copy" button in the docs reachable by keyboard.
  links: []
- where: pull
  kind: question
  text: |-
    Fixes #69, the countdown no longer goes below zero.

    Should I also take care of #68 here, or would you like that as a separate PR?
  links: ['this closes #69', 'mentions #68']
- where: pull
  kind: addresses
  text: |-
    Addresses #89 by limiting the number of parallel downloads to four.
  links: ['this closes #89']
  debatable: addresses is no closing keyword, some read it as a fix and some as a mention
- where: pull
  kind: hotfix
  text: |-
    Hotfix for this morning's outage: raises the connection limit from 100 to 400. The post-mortem will be written in #87, please add what you saw.
  links: ['mentions #87']
- where: comment
  kind: fr-short
  text: |-
    Doublon de #22.
  links: ['this duplicates #22']
- where: comment
  kind: fr-no-reference
  text: |-
    Merci pour le retour ! Tu peux nous donner le modèle du téléphone et la version d'Android ? Chez moi, sur un Pixel 7, la photo s'affiche bien.
  links: []
- where: comment
  kind: fr-prose
  text: |-
    Bloqué par #35 : tant que la table des communes n'est pas à jour, un code postal sur dix sera refusé.
  links: ['this depends-on #35']
- where: comment
  kind: fr-see-also
  text: |-
    Je regarde ça demain matin, en même temps que #46. Ce soir je n'ai plus les yeux en face des trous.
  links: ['mentions #46']
- where: comment
  kind: fr-other-repo
  text: |-
    On attend la livraison de octo/signals#7 avant de continuer ici. D'après Solène, c'est pour la semaine prochaine.
  links: [this depends-on octo/signals#7]
- where: comment
  kind: fr-question
  text: |-
    Est-ce que ce ticket dépend de #18, ou bien on peut avancer avec des données fictives ?
  links: ['mentions #18']
- where: comment
  kind: fr-fixed-by
  text: |-
    La PR #59 corrige ce bug. Elle est déployée sur la préprod si vous voulez vérifier avec vos propres factures.
  links: ['#59 closes this']
- where: comment
  kind: fr-denial
  text: |-
    Ce n'est pas un doublon de #11 : là-bas c'est le tri qui est faux, ici c'est le filtre qui ne garde pas sa valeur.
  links: ['mentions #11']
- where: comment
  kind: fr-status
  text: |-
    Point d'avancement :

    - maquettes validées par l'association
    - formulaire terminé
    - reste l'envoi du reçu fiscal

    Au passage, j'ai rattaché ce ticket à l'epic #3.
  links: ['this part-of #3']
- where: comment
  kind: fr-see-also
  text: |-
    Tout est expliqué dans #64, avec les captures d'écran. En résumé : vider le cache du navigateur suffit.
  links: ['mentions #64']
- where: comment
  kind: fr-split
  text: |-
    J'ai découpé ce ticket en trois sous-tâches : #71 pour l'import, #72 pour l'affichage et #73 pour les droits. Servez-vous !
  links: ['#71 part-of this', '#72 part-of this', '#73 part-of this']
- where: comment
  kind: fr-reverse-depends
  text: |-
    Ce ticket bloque #40, je le passe donc en priorité haute. @bastien tu peux t'en charger avant la démo ?
  links: ['#40 depends-on this']
- where: comment
  kind: fr-no-reference
  text: |-
    Je n'arrive plus à reproduire depuis la 2.3. On ferme ?
  links: []
- where: comment
  kind: fr-other-items
  text: |-
    Petite précision après la réunion : c'est #27 qui attend #28. Ici, rien ne nous retient.
  links: ['mentions #27', 'mentions #28']
- where: comment
  kind: fr-prose
  text: |-
    Il faut terminer #50 avant d'attaquer celui-ci, sinon on va écrire deux fois les mêmes tests.
  links: ['this depends-on #50']
- where: comment
  kind: fr-past
  text: |-
    Plus besoin d'attendre #31, Karim l'a fusionnée hier soir. Je reprends.
  links: ['mentions #31']
- where: comment
  kind: fr-implemented-by
  text: |-
    #84 implémente cette demande, avec en prime le tri par date. Les retours sont les bienvenus, surtout de ceux qui ont beaucoup d'albums.
  links: ['#84 implements this']
- where: issue
  kind: fr-bug-template
  text: |-
    **Description du problème**
    Le bouton « Valider » reste gris quand le prénom contient un tiret.

    **Étapes**
    1. Créer un compte
    2. Saisir « Jean-Marc »

    **Résultat attendu**
    Le bouton devient vert.

    **Navigateur**
    Firefox 130 sous Windows 10
  links: []
- where: issue
  kind: fr-prose
  text: |-
    Fait partie de #9.

    Remplacer les icônes de météo par celles de la nouvelle charte. Les fichiers SVG sont déjà dans le dossier partagé.
  links: ['this part-of #9']
- where: issue
  kind: fr-field
  text: |-
    **Dépend de :** #24, #25
    **Responsable :** @amelie-r
    **Charge :** 3 jours

    Envoyer un SMS de rappel la veille de chaque rendez-vous.
  links: ['this depends-on #24', 'this depends-on #25']
- where: issue
  kind: fr-background
  text: |-
    Suite à la discussion dans #38, je propose d'abandonner le format XML pour les échanges avec les mairies. Il ne reste que deux communes qui l'utilisent, et elles sont d'accord pour passer au CSV.
  links: ['mentions #38']
- where: issue
  kind: fr-epic
  text: |-
    Refonte de l'espace adhérent, à livrer avant la rentrée.

    Sous-tickets :
    - [x] #51 page d'accueil
    - [ ] #52 paiement de la cotisation
    - [ ] #53 carte de membre
  links: ['#51 part-of this', '#52 part-of this', '#53 part-of this']
- where: issue
  kind: fr-maybe
  text: |-
    Depuis la mise à jour de lundi, l'export du planning est vide. Pas de message d'erreur, juste un fichier de 0 octet. C'est peut-être lié à #66, qui a touché au même écran.
  links: ['mentions #66']
- where: issue
  kind: fr-field
  text: |-
    Ticket parent : LOCK#2
    Bloque : #13

    Ajouter un journal des ouvertures de porte, conservé pendant 30 jours.
  links: [this part-of LOCK#2, '#13 depends-on this']
- where: issue
  kind: fr-other-repo
  text: |-
    Afficher le nombre de places restantes sur chaque traversée.

    On ne pourra commencer qu'une fois octo/ferry#5 en production : aujourd'hui, l'information n'existe nulle part.
  links: [this depends-on octo/ferry#5]
- where: issue
  kind: fr-no-reference
  text: |-
    Ce serait pratique de pouvoir dupliquer une recette pour en faire une variante. Aujourd'hui je recopie tout à la main, et ma grand-mère a beaucoup de recettes.
  links: []
- where: issue
  kind: fr-condition
  text: |-
    Réduire la taille des pièces jointes avant l'envoi.

    À noter : si on retient la proposition de #70, ce ticket n'aura plus de raison d'être.
  links: ['mentions #70']
- where: issue
  kind: fr-table
  text: |-
    | Champ | Valeur |
    |---|---|
    | Demandeur | service comptable |
    | Échéance | 15 décembre |
    | Bloqué par | #19 |

    Le taux de TVA doit pouvoir changer en cours d'année.
  links: ['this depends-on #19']
- where: issue
  kind: fr-prose
  text: |-
    Permettre aux bénévoles de modifier leurs propres créneaux, sans passer par un responsable.

    Nécessite #43, car pour l'instant il n'y a que deux niveaux de droits.
  links: ['this depends-on #43']
- where: issue
  kind: fr-no-reference
  text: |-
    Faute de frappe dans le mail de bienvenue : « vous êtes désormais inscris ». Il manque un t.
  links: []
- where: issue
  kind: fr-past
  text: |-
    Supprimer la page « Statistiques avancées ». Elle avait été créée pour #60, fermé depuis deux ans, et plus personne ne la consulte.
  links: ['mentions #60']
- where: issue
  kind: fr-feeds
  text: |-
    Nettoyer les relevés des compteurs d'eau (doublons, index qui reculent, compteurs remplacés).

    Alimente : #34
  links: ['this feeds #34']
- where: issue
  kind: fr-compare
  text: |-
    Le clavier recouvre le champ de saisie dans la messagerie. Ça ressemble à #76, mais moi je suis sur iPad et en mode paysage uniquement.
  links: ['mentions #76']
- where: pull
  kind: fr-closes
  text: |-
    Le total du panier tient maintenant compte des bons de réduction expirés.

    Closes #15
  links: ['this closes #15']
- where: pull
  kind: fr-ferme
  text: |-
    Ferme #47.

    Les noms de fichiers avec des accents passent enfin, y compris depuis un Mac.
  links: ['this closes #47']
- where: pull
  kind: fr-no-reference
  text: |-
    Corrige trois fautes d'orthographe dans les mentions légales. Aucun changement de code.
  links: []
- where: pull
  kind: fr-closes-two
  text: |-
    Fixes #32 et #33 : dans les deux cas, la session expirait pendant la saisie du formulaire.
  links: ['this closes #32', 'mentions #33']
- where: pull
  kind: fr-order
  text: |-
    Ajoute la pagination sur la liste des arrêts de bus.

    À fusionner après #58, dont cette branche a besoin pour compiler.
  links: ['this depends-on #58']
- where: pull
  kind: fr-follow-up
  text: |-
    Suite de #61 : j'ai pris en compte les remarques de Lucie sur les noms de variables et ajouté un test pour les années bissextiles.
  links: ['mentions #61']
- where: pull
  kind: fr-template
  text: |-
    ## Description
    Ajout d'un bouton pour télécharger toutes les photos d'un album.

    ## Ticket lié
    Resolves #78

    ## Vérifications
    - [x] Les tests passent
    - [x] Testé sur mobile
    - [ ] Documentation mise à jour
  links: ['this closes #78']
- where: pull
  kind: fr-no-reference
  text: |-
    Mise à jour mensuelle des bibliothèques. Rien de majeur, la CI est verte.
  links: []
- where: pull
  kind: fr-implements
  text: |-
    Implémente #7 : les utilisateurs choisissent eux-mêmes la fréquence des notifications (jamais, chaque jour, chaque semaine).
  links: ['this implements #7']
- where: pull
  kind: fr-part-of
  text: |-
    Cette PR fait partie du chantier #2. Elle ne contient que la nouvelle feuille de style, les pages seront converties une par une ensuite.
  links: ['this part-of #2']
- where: pull
  kind: fr-alternative
  text: |-
    Je reprends l'idée de #44 en plus simple : un fichier de configuration au lieu d'une interface complète. Dites-moi si ça vous convient.
  links: ['mentions #44']
- where: pull
  kind: fr-blocked
  text: |-
    En pause : bloquée par octo/signals#9, le serveur de test ne connaît pas encore les alertes de brouillard.
  links: [this depends-on octo/signals#9]
- where: pull
  kind: fr-lower-case
  text: |-
    fix #54

    on comparait les dates comme des chaînes de caractères, d'où le mois d'octobre classé avant février
  links: ['this closes #54']
- where: pull
  kind: fr-revert
  text: |-
    Annule #67, qui faisait planter l'application au démarrage sur les vieux iPhone. On la remettra une fois le problème compris.
  links: ['mentions #67']
- where: pull
  kind: fr-hesitation
  text: |-
    Le carnet d'adresses accepte maintenant les numéros étrangers.

    J'ai hésité à traiter #80 dans la foulée, mais la PR devenait trop longue à relire.
  links: ['mentions #80']
- where: pull
  kind: fr-fields
  text: |-
    Closes #28
    Dépend de #26

    Le scanner lit les codes-barres abîmés en essayant plusieurs niveaux de contraste.
  links: ['this closes #28', 'this depends-on #26']
- where: pull
  kind: fr-address
  text: |-
    Relecture bienvenue, surtout sur la partie cache. J'ai suivi la même approche que l'équipe des ferries : https://github.com/octo/ferry/pull/12
  links: [mentions octo/ferry#12]
- where: comment
  kind: non-native
  text: |-
    Hello, I have the same problem since two weeks. Is there any news? I read also #17 but there is no solution inside.
  links: ['mentions #17']
- where: comment
  kind: non-native
  text: |-
    This is depending of #39, I can not continue before. I will inform here when is ready.
  links: ['this depends-on #39']
- where: comment
  kind: mixed-fr
  text: |-
    Salut @jules, le build est OK sur ma machine, I just pushed the last commit. Par contre on est blocked by #26 pour le déploiement, donc je laisse le ticket ouvert.
  links: ['this depends-on #26']
- where: comment
  kind: non-native
  text: |-
    Sorry for my English. For me it works if I delete the folder of cache and start again the program. Maybe it helps to somebody.
  links: []
- where: comment
  kind: non-native
  text: |-
    this issue is duplicate with #8 , same error and same version. please close
  links: ['this duplicates #8']
- where: comment
  kind: non-native
  text: |-
    Dear maintainers, I have sent the pull request #69. Kindly review and do the needful.
  links: ['mentions #69']
- where: comment
  kind: non-native
  text: |-
    We must wait that #74 is finished, only after it we can do this one. The supplier changes the plug of the sensor.
  links: ['this depends-on #74']
- where: issue
  kind: non-native
  text: |-
    When I click on the button "Save" nothing happens, but in the console is one red error. I tried in two computers. Yesterday it was still working.

    Version: last one
  links: []
- where: issue
  kind: non-native
  text: |-
    Please translate the texts of the payment page in Polish. File is attached, are only 40 lines.

    It blocks #55, because the shop in Kraków can not open without.
  links: ['#55 depends-on this']
- where: issue
  kind: mixed-de
  text: |-
    Beim Export kommt seit gestern die Meldung "unknown column". Vermutlich seit dem Merge von #49.

    English: the export shows "unknown column" since yesterday, probably since #49 was merged.
  links: ['mentions #49']
- where: issue
  kind: mixed-fr
  text: |-
    Epic : #4
    Depends on : #36

    Migrer les crons vers le nouveau scheduler. Penser à garder les logs, the ops team needs them pour l'audit.
  links: ['this part-of #4', 'this depends-on #36']
- where: issue
  kind: non-native
  text: |-
    In the tablet the menu is going out of the screen, like it was in #10 for the phone. I put a photo.
  links: ['mentions #10']
- where: issue
  kind: non-native
  text: |-
    This task belongs to #23.

    We should to make the letters more big in the driver view, the drivers said they can not read it when is sunny.
  links: ['this part-of #23']
- where: issue
  kind: non-native
  text: |-
    The new harbour camera is mounted, but we get no picture. This is blocked through octo/ferry#3, they must first open the port in the firewall for us.
  links: [this depends-on octo/ferry#3]
- where: pull
  kind: non-native
  text: |-
    Fix #25. Before, the date was wrong if the user is in other timezone than the server.
  links: ['this closes #25']
- where: pull
  kind: non-native
  text: |-
    I have added the Portuguese translation, some words I was not sure so I let them in English.

    Closes: #83
  links: ['this closes #83']
- where: pull
  kind: mixed-fr
  text: |-
    Petit refacto du module de login, no functional change. Le contexte est dans #31, et si possible une review avant vendredi please 🙏
  links: ['mentions #31']
- where: pull
  kind: non-native
  text: |-
    Add the statistic of the month in the main page.

    Attention: this PR needs #72, please merge that one before, if not the table is missing.
  links: ['this depends-on #72']
- where: pull
  kind: mixed-es
  text: |-
    Resolve #41

    Ahora el mapa carga solo los puntos visibles. Now the map is loading only the visible points, so is much faster in old phones.
  links: ['this closes #41']
- where: pull
  kind: non-native
  text: |-
    Here is a Dockerfile for people who don't want to install Node in the computer. I am using it since one month without problem.

    closes #59
  links: ['this closes #59']

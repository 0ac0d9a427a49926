- where: comment
  kind: label
  text: |-
    Blocked by #14, the new token endpoint isn't deployed yet.
  links: ['this depends-on #14']
- where: comment
  kind: short
  text: |-
    Duplicate of #52.
  links: ['this duplicates #52']
- where: comment
  kind: prose
  text: |-
    Thanks for the detailed report! We already have this one as #8, so I'm closing yours as a duplicate. There is a workaround in the second comment over there that should get you going today.
  links: ['this duplicates #8']
- where: comment
  kind: nothing
  text: |-
    +1, seeing this on Fedora 40 too. Only happens with two monitors, and only if the left one is rotated.
  links: []
- where: comment
  kind: prose
  text: |-
    I can reproduce it with 2.3.1 but not with 2.2.0. My guess is that it came in with #61, which touched the same function.
  links: ['mentions #61']
- where: comment
  kind: agent-status
  text: |-
    **Status update**

    - Reproduced locally with the sample archive
    - Root cause: the reader keeps the file handle open after a checksum mismatch
    - Blocked by: #27 (rewrite of the handle pool)
    - Next step: regression test
  links: ['this depends-on #27']
- where: comment
  kind: prose
  text: |-
    PR #45 fixes this. I also added a test for 29 February so it doesn't come back in four years.
  links: ['#45 closes this']
- where: comment
  kind: question
  text: |-
    Can we close this now that #33 is merged?
  links: ['mentions #33']
- where: comment
  kind: prose
  text: |-
    I moved the icon discussion over to #71. What's left here is just the text of the label.
  links: ['mentions #71']
- where: comment
  kind: nothing
  text: |-
    We got the same stack trace after going to Postgres 16. Pinning the driver to the previous minor version made it go away for now.
  links: []
- where: comment
  kind: prose
  text: |-
    Waiting for octo/signals#12. The webhook payload has no `region` field until that's out, so there is nothing to filter on.
  links: [this depends-on octo/signals#12]
- where: comment
  kind: prose
  text: |-
    @marta could you take a look when you're back? Feels a lot like the thing you debugged in #19.
  links: ['mentions #19']
- where: comment
  kind: triage-fields
  text: |-
    Triage 2024-09-03

    Priority: P2
    Area: import
    Parent: #40
    Blocked by: nothing
  links: ['this part-of #40']
- where: comment
  kind: denial
  text: |-
    This is not a duplicate of #23. Over there the tray icon is missing; here the whole window is gone and the process uses 100 % CPU.
  links: ['mentions #23']
- where: comment
  kind: past
  text: |-
    I had this parked because of #16 for most of August. That one landed on Tuesday, so I'm picking it up again.
  links: ['mentions #16']
- where: comment
  kind: prose
  text: |-
    Heads-up on priority: the mobile team can't start #58 until this is done, and they have people free from Monday.
  links: ['#58 depends-on this']
- where: comment
  kind: quote
  text: |-
    > Is this still blocked by #9?

    Nope, go ahead and grab it.
  links: []
- where: comment
  kind: prose
  text: |-
    Adding this to our accessibility epic, #30.
  links: ['this part-of #30']
- where: comment
  kind: code-block
  text: |-
    Output from last night's job:

    ```
    resolve: task 3 depends on #12 (missing)
    exit status 2
    ```

    So the graph is written before the names are known. I'll move the call down.
  links: []
- where: comment
  kind: prose
  text: |-
    Superseded by #66, which handles the web form as well as the command line.
  links: ['mentions #66']
- where: comment
  kind: prose
  text: |-
    For anyone who gets here from a search engine: set `cache.ttl` to 0 and restart the worker. The long explanation is in LOCK#17.
  links: [mentions LOCK#17]
- where: comment
  kind: prose
  text: |-
    This needs #5 first. I tried it the other way round and ended up writing the migration twice.
  links: ['this depends-on #5']
- where: comment
  kind: table
  text: |-
    Reran the benchmark on the same box, three rounds each:

    | branch | p50 | p99 |
    |---|---|---|
    | main | 12 ms | 80 ms |
    | #37 | 9 ms | 31 ms |

    Good enough for me.
  links: ['mentions #37']
- where: comment
  kind: prose
  text: |-
    Reopening. The patch from #42 only helps if the target folder already exists, and on a fresh install it doesn't.
  links: ['mentions #42']
- where: comment
  kind: condition
  text: |-
    If #18 gets accepted, this would have to wait for the next major version. Let's hear what people say over there before anyone writes code.
  links: ['mentions #18']
- where: comment
  kind: agent-plan
  text: |-
    Picked this up. Plan:

    1. Extract the date parsing from the report view
    2. Add fixtures for three time zones
    3. Switch the export over to the shared function

    No blockers. Draft PR later today.
  links: []
- where: comment
  kind: prose
  text: |-
    Same assertion, same line, same input file as #77. Marking this as a duplicate, please follow the other ticket.
  links: ['this duplicates #77']
- where: comment
  kind: handover
  text: |-
    Handing over because I'm away for two weeks.

    The branch is `wip/queue-limits`. Everything is green except the test with the fake broker. We can't merge this before octo/ferry#21 is released, so don't be surprised if nothing moves for a few days.
  links: [this depends-on octo/ferry#21]
- where: comment
  kind: list
  text: |-
    Broke this down, sub-issues are:

    - #81 schema
    - #82 API
    - #83 settings page
  links: ['#81 part-of this', '#82 part-of this', '#83 part-of this']
- where: comment
  kind: other-items
  text: |-
    Small correction for the board: #34 depends on #35, not the other way round. Nothing changes for us here.
  links: ['mentions #34', 'mentions #35']
- where: comment
  kind: question
  text: |-
    Does anybody know if that has something to do with #3? Both started the week we changed the load balancer.
  links: ['mentions #3']
- where: comment
  kind: short
  text: |-
    Closed by #49.
  links: ['#49 closes this']
- where: comment
  kind: meeting-notes
  text: |-
    From today's call:

    - Scope agreed, no offline mode in the first version
    - Tom talks to legal about the map tiles
    - This issue stays blocked by LOCK#6, review expected on Thursday
  links: [this depends-on LOCK#6]
- where: comment
  kind: prose
  text: |-
    I'd rather not do this at all. My reasons are in #11; the short version is that sorting in the browser breaks as soon as there is a second page.
  links: ['mentions #11']
- where: comment
  kind: struck
  text: |-
    ~~Blocked by #24~~ Got the credentials, working on it.
  links: []
- where: comment
  kind: prose
  text: |-
    The backend half lives in LOCK#31. The two can be merged in any order, users just won't see much until both are there.
  links: [mentions LOCK#31]
- where: comment
  kind: prose
  text: |-
    Please keep the props of the colour picker stable for a bit: the theme dialog in this ticket uses #46 as it is today.
  links: ['maybe this uses #46']
- where: comment
  kind: nothing
  text: |-
    Any news? Our customers ask about this every single week.
  links: []
- where: comment
  kind: bot
  text: |-
    No activity here for 90 days. This issue will be closed in two weeks unless somebody leaves a comment.
  links: []
- where: comment
  kind: checklist
  text: |-
    Checked build 4121 on staging:

    - [x] upload
    - [x] resume after the laptop slept
    - [ ] cancel, hangs at 99 % (that's #63 I believe)
  links: ['mentions #63']
- where: comment
  kind: other-site
  text: |-
    New mockups are up at https://design.example.com/boards/7#12, please leave your notes there and not in this thread.
  links: []
- where: comment
  kind: prose
  text: |-
    I can't continue here until someone makes a decision in #50.
  links: ['maybe this depends-on #50']
- where: comment
  kind: address
  text: |-
    Depends on https://github.com/octo/ferry/pull/13, so I've put the "blocked" label on.
  links: [this depends-on octo/ferry#13]
- where: comment
  kind: past
  text: |-
    We used to have this under #20, but that epic was closed in spring and nobody moved the leftovers.
  links: ['mentions #20']
- where: comment
  kind: nothing
  text: |-
    Looks fine to me. One nit: the summary says "fixes 3 files" even when it changed only one.
  links: []
- where: comment
  kind: list
  text: |-
    Collecting the related tickets so I can find them again: #7, #28, LOCK#9
  links: ['mentions #7', 'mentions #28', mentions LOCK#9]
- where: comment
  kind: prose
  text: |-
    Careful with changing the format. What we write to `out/events.ndjson` here feeds #55, and that importer falls over on unknown columns.
  links: ['maybe this feeds #55']
- where: comment
  kind: fields
  text: |-
    Blocked-by: #65
    Owner: @jkl
    ETA: first week after the freeze
  links: ['this depends-on #65']
- where: comment
  kind: short
  text: |-
    Sorry, wrong tab. That comment was meant for #64.
  links: ['mentions #64']
- where: comment
  kind: prose
  text: |-
    I have set #2 as the parent of this, next to the other onboarding tickets.
  links: ['this part-of #2']
- where: comment
  kind: prose
  text: |-
    Done in 3f9c2ab. I'll write the docs separately in #74.
  links: ['mentions #74']
- where: comment
  kind: prose
  text: |-
    Bisected it down to the commit from #36. If I revert that locally the flicker stops, but then you can't resize the panel any more, so a plain revert is no option.
  links: ['mentions #36']
- where: comment
  kind: agent-status
  text: |-
    Run finished without changes.

    **Reason:** `schema/v3.json` does not exist on `main`; it is added in #59.
    **Result:** this task is blocked by #59. I will try again once that is merged.
  links: ['this depends-on #59']
- where: comment
  kind: guess
  text: |-
    Could be a dupe of #44? Hard to say, the trace in the screenshot is cut off.
  links: ['mentions #44']
- where: comment
  kind: prose
  text: |-
    Raising this to P1, two more customers wrote in. It also blocks #29, and sales has promised that one for June.
  links: ['#29 depends-on this']
- where: comment
  kind: nothing
  text: |-
    Works for me on Windows 11 with the portable build. Which version of the runtime do you have installed, and is the antivirus on?
  links: []
- where: comment
  kind: debatable
  text: |-
    Folded into #10. Both come from the same place and one patch will do.
  links: ['this duplicates #10']
  debatable: '"folded into" may mean a duplicate or just a merge of two tasks'
- where: comment
  kind: prose
  text: |-
    Note for whoever takes this: #67 renames most of the config keys. Whoever merges second gets to rebase, sorry.
  links: ['mentions #67']
- where: comment
  kind: prose
  text: |-
    We agreed to split this in two. #84 takes the parser and #85 the printer, both are sub-tasks of this issue.
  links: ['#84 part-of this', '#85 part-of this']
- where: comment
  kind: prose
  text: |-
    Hi, I saw that octo/signals#30 was closed last week, but we still get every alert twice. Is there a setting we have to change on our side?
  links: [mentions octo/signals#30]
- where: comment
  kind: past
  text: |-
    Not blocked any more, #38 shipped with 1.9.
  links: ['mentions #38']
- where: comment
  kind: list
  text: |-
    Two blockers at the moment:

    1. #6, we have no test devices
    2. LOCK#22, the signing certificate has expired
  links: ['this depends-on #6', this depends-on LOCK#22]
- where: comment
  kind: hearsay
  text: |-
    Somebody in the chat claimed that this is the same thing as #72. I haven't had time to compare the two, so take it with a grain of salt.
  links: ['mentions #72']
- where: comment
  kind: prose
  text: |-
    Assigning to myself. I'll start with the Android side because that's where most of the crash reports come from, iOS next sprint.
  links: []
- where: issue
  kind: template
  text: |-
    ### What happened?
    The map stays grey after zooming out twice.

    ### What did you expect?
    Tiles.

    ### Version
    3.4.0, Firefox 128 on Debian

    ### Related issues
    #12
  links: ['mentions #12']
- where: issue
  kind: agent-task
  text: |-
    ## Context
    The nightly export writes one file per tenant. With 4,000 tenants the upload takes longer than the night.

    ## Acceptance criteria
    - [ ] one archive per region
    - [ ] old layout can still be read

    **Depends on:** #21
    **Blocks:** #22, #23
  links: ['this depends-on #21', '#22 depends-on this', '#23 depends-on this']
- where: issue
  kind: prose
  text: |-
    Part of #4.

    The address form should remember the last country. Right now everybody outside of the US scrolls through the whole list for every parcel.
  links: ['this part-of #4']
- where: issue
  kind: epic
  text: |-
    Everything that has to be there before we let people in from outside.

    **Sub-issues**
    - [ ] #15 invitations by mail
    - [ ] #16 quotas
    - [x] #17 terms of use
  links: ['#15 part-of this', '#16 part-of this', '#17 part-of this']
- where: issue
  kind: nothing
  text: |-
    Typing an umlaut in the search box clears the whole field. Steps: open any project, press `/`, type `Müller`. I end up with `ller`.
  links: []
- where: issue
  kind: prose
  text: |-
    Follow-up from #31. We agreed there to leave the old endpoint alone for one release, and this ticket is the reminder to delete it in 6.0.
  links: ['mentions #31']
- where: issue
  kind: fields
  text: |-
    Parent: LOCK#3
    Needs: #44
    Estimate: 2 days

    Show who holds the key and since when.
  links: [this part-of LOCK#3, 'this depends-on #44']
- where: issue
  kind: prose
  text: |-
    There should be a way to revoke a single API key. At the moment you have to delete the whole account, which is what happened to the customer in #50.
  links: ['mentions #50']
- where: issue
  kind: prose
  text: |-
    Live departure times on the pier displays.

    Blocked by octo/ferry#7, which adds the streaming endpoint. Polling every second is not an option on that network.
  links: [this depends-on octo/ferry#7]
- where: issue
  kind: table
  text: |-
    | Field | Value |
    |---|---|
    | Epic | #9 |
    | Depends on | #35 |
    | Size | S |

    Print the batch number on the label, under the barcode.
  links: ['this part-of #9', 'this depends-on #35']
- where: issue
  kind: coordination
  text: |-
    This issue coordinates the following tickets for single sign-on, nothing gets built here:

    - LOCK#12
    - octo/ferry#18
    - octo/signals#5
  links: [this coordinates LOCK#12, this coordinates octo/ferry#18, this coordinates octo/signals#5]
- where: issue
  kind: prose
  text: |-
    While reviewing #62 I noticed that we never delete the temp folder if the process is killed. Not urgent, but my disk had 40 GB of old thumbnails.
  links: ['mentions #62']
- where: issue
  kind: question
  text: |-
    I'd like to have keyboard shortcuts for the timeline (J, K, L like in every video editor).

    Would it be smarter to do #27 before that, or doesn't it matter?
  links: ['mentions #27']
- where: issue
  kind: denial
  text: |-
    Exporting to PDF drops the last row of every table.

    I searched before posting. #40 sounds close, but it isn't the same problem: that one is about the printer dialog.
  links: ['mentions #40']
- where: issue
  kind: prose
  text: |-
    Write a CSV with the daily totals to the shared bucket at 02:00. The file feeds octo/signals#14, so column names have to match what is described there.
  links: [maybe this feeds octo/signals#14]
- where: issue
  kind: prose
  text: |-
    Drop Node 16 from the test matrix and from `engines`.

    Implements: #6
  links: ['this implements #6']
- where: issue
  kind: user-story
  text: |-
    As a warehouse clerk I want to hear a sound when a parcel was scanned twice, so that I don't have to look at the screen.

    Depends on the scanner work in #53.
  links: ['maybe this depends-on #53']
- where: issue
  kind: release
  text: |-
    Release 7.2

    - [ ] bump the version
    - [ ] changelog
    - [ ] ask Nadia for the screenshots

    The release is waiting for #47 and #48.
  links: ['this depends-on #47', 'this depends-on #48']
- where: issue
  kind: code-block
  text: |-
    `test_reconnect` fails about once in twenty runs:

    ```
    FAILED tests/test_net.py::test_reconnect - RuntimeError: socket #3 closed by peer
      note: retry is part of #8
    ```

    Only on the ARM runners as far as I can see.
  links: []
- where: issue
  kind: nothing
  text: |-
    The session cookie is sent without `SameSite`. Chrome treats that as Lax, Safari doesn't, and our embedded player logs people out there.
  links: []
- where: issue
  kind: headings
  text: |-
    Move the invoice numbers to one sequence per country.

    #### Blocked by
    - #11
    - #13

    #### Blocks
    - #70
  links: ['this depends-on #11', 'this depends-on #13', '#70 depends-on this']
- where: issue
  kind: nothing
  text: |-
    The install page still tells people to use the old PPA. It has been empty since January. Replace with the snap or just remove the paragraph.
  links: []
- where: issue
  kind: past
  text: |-
    Let guests vote in polls.

    This was part of #8 for a while but made that ticket far too big, so it is now on its own and without a date.
  links: ['mentions #8']
- where: issue
  kind: agent-task
  text: |-
    **Parent epic:** #26

    ### Goal
    Return 429 with a `Retry-After` header instead of closing the connection.

    ### Dependencies
    None

    ### Done when
    - load test with 500 clients shows no resets
  links: ['this part-of #26']
- where: issue
  kind: prose
  text: |-
    Rotate the device keys every 30 days.

    We need LOCK#40 before we can start with this, because the key format isn't settled yet.
  links: [this depends-on LOCK#40]
- where: issue
  kind: prose
  text: |-
    We have three copies of the same date helper, added in #51, #52 and #57. They disagree about what the first day of the week is. Let's keep one.
  links: ['mentions #51', 'mentions #52', 'mentions #57']
- where: issue
  kind: fields
  text: |-
    Monthly usage summary per customer.

    Uses: #33 (retry helper)
    Feeds: #34 (billing report)
  links: ['this uses #33', 'this feeds #34']
- where: issue
  kind: html
  text: |-
    The tooltip covers the button it belongs to.

    <details>
    <summary>Environment</summary>

    macOS 14.5, 150 % zoom, extension from #54 installed

    </details>
  links: ['mentions #54']
- where: issue
  kind: prose
  text: |-
    Updated to 2.8.1 because the release notes said #45 was done, but I still get "permission denied" when the path contains a space.
  links: ['mentions #45']
- where: issue
  kind: prose
  text: |-
    Rename "Projects" to "Workspaces" everywhere in the UI.

    This has to wait for #19, otherwise the translators do all strings twice.
  links: ['this depends-on #19']
- where: issue
  kind: short
  text: |-
    Child of #60. Add the missing alt texts on the landing page.
  links: ['this part-of #60']
- where: issue
  kind: lookalike
  text: |-
    The weather widget depends on an external service, and when that is down the whole start page is blocked. A timeout of two seconds and an empty box would be fine.
  links: []
- where: issue
  kind: spike
  text: |-
    Spike, max. one day: can we replace ImageMagick with libvips?

    Outcome: a comment in #42 with numbers for the ten largest customer images.
  links: ['mentions #42']
- where: issue
  kind: epic
  text: |-
    Tracking issue for Python 3.13. It consists of #63 (wheels), #64 (CI image) and #65 (the C extension).
  links: ['#63 part-of this', '#64 part-of this', '#65 part-of this']
- where: issue
  kind: template-comment
  text: |-
    <!-- Is this a sub-issue? Then write: Part of #1 -->

    **Describe the problem**
    Volume jumps to 100 % when a call ends.

    **How often**
    Every time with a Bluetooth headset.
  links: []
- where: issue
  kind: trailer
  text: |-
    Show a banner when the tide is too low for the big boat.

    Depends-On: octo/signals#21
    Refs: #22
  links: [this depends-on octo/signals#21, 'mentions #22']
- where: issue
  kind: prose
  text: |-
    Check addresses at checkout and not when the label is printed. This ticket integrates octo/ferry#25, the address checker that the other team already runs in production.
  links: [this integrates octo/ferry#25]
- where: issue
  kind: nothing
  text: |-
    Customer cannot log in if the mail address contains a plus sign. Support case 48213, they have a paid plan.
  links: []
- where: issue
  kind: prose
  text: |-
    I'd love to see what octo/signals#2 asks for here as well: a quiet mode between 22:00 and 06:00.
  links: [mentions octo/signals#2]
- where: issue
  kind: short
  text: |-
    Renew the wildcard certificate, it runs out on 3 March. Blocks #75 and #76.
  links: ['#75 depends-on this', '#76 depends-on this']
- where: issue
  kind: other-items
  text: |-
    There's a typo in the error message for wrong passwords ("to many attempts").

    I know that #55 needs #56 and that both touch the login page. This one doesn't have to wait for either.
  links: ['mentions #55', 'mentions #56']
- where: issue
  kind: prose
  text: |-
    Sub-task of #1: write the part of the handbook that explains roles. Two pages at most, with one picture.
  links: ['this part-of #1']
- where: issue
  kind: agent-fields
  text: |-
    type: task
    parent: #12
    depends_on: #13, #14
    assignee: agent

    Add a `--dry-run` switch to `sync`. Print what would be copied, copy nothing, exit 0.
  links: ['this part-of #12', 'this depends-on #13', 'this depends-on #14']
- where: issue
  kind: nothing
  text: |-
    App crashes when I unplug my headphones during playback.

    ```
    java.lang.IllegalStateException: player released
        at com.example.audio.Output.pause(Output.kt:88)
    ```

    Pixel 7, Android 14.
  links: []
- where: issue
  kind: short
  text: |-
    Scroll position is lost when going back from the detail page. Regression from #80.
  links: ['mentions #80']
- where: issue
  kind: prose
  text: |-
    Remove the v1 routes. We can't do that until LOCK#27 is done, because the lock service still calls two of them.
  links: [this depends-on LOCK#27]
- where: issue
  kind: proposal
  text: |-
    **Proposal:** keep the last five versions of every document.

    **Alternatives**
    - do it inside of #37: that ticket is big enough already
    - leave it to the file system: doesn't work on the hosted plan

    Opinions?
  links: ['mentions #37']
- where: issue
  kind: prose
  text: |-
    Dark theme for the admin pages. The colours come from the design tokens in #41, which must be merged before this.
  links: ['maybe this depends-on #41']
- where: issue
  kind: debatable
  text: |-
    Order of work for the spring clean-up: first #5, then this issue, then #43.

    Here: delete unused feature flags.
  links: ['this depends-on #5', '#43 depends-on this']
  debatable: an agreed order is not always a dependency
- where: issue
  kind: template
  text: |-
    **Prerequisites**
    #29

    **Description**
    Resize uploaded avatars to 256 px on the server.

    **Out of scope**
    Animated pictures
  links: ['this depends-on #29']
- where: issue
  kind: minutes
  text: |-
    Retro, 14 May

    Good: #30 shipped two days early, support had no tickets.
    Bad: #31 was blocked by #32 for two weeks and nobody said so.
    Action: short look at the board every Monday (Ines)
  links: ['mentions #30', 'mentions #31', 'mentions #32']
- where: issue
  kind: good-first-issue
  text: |-
    Good first issue, nothing blocks it. Add a `--quiet` option to the `lint` command. You can copy most of what was done for `format` in #24.
  links: ['mentions #24']
- where: issue
  kind: fields
  text: |-
    Epic: #10

    Let people pick their seat on the map. A list with numbers is enough for screen readers.
  links: ['this part-of #10']
- where: issue
  kind: list
  text: |-
    Courier app and depot screen should show the same arrival time.

    - belongs to #68
    - blocked by LOCK#15
    - see also #69
  links: ['this part-of #68', this depends-on LOCK#15, 'mentions #69']
- where: issue
  kind: prose
  text: |-
    Make the build reproducible. Timestamps were dealt with in #20, what is missing is the order of the files in the archive.
  links: ['mentions #20']
- where: issue
  kind: address
  text: |-
    Let the skipper cancel a trip from the phone.

    Needs https://github.com/octo/ferry/issues/44 (permissions per boat).
  links: [this depends-on octo/ferry#44]
- where: issue
  kind: nothing
  text: |-
    Please add Danish! I can do the translation, just tell me which file to edit.
  links: []
- where: issue
  kind: prose
  text: |-
    Turn on card payments in the kiosk. Waiting on #38 and on two answers from the terminal vendor.
  links: ['this depends-on #38']
- where: issue
  kind: prose
  text: |-
    A small script that creates a demo account with fake data. Would make #71 a lot less painful to test, and sales wants it too.
  links: ['mentions #71']
- where: issue
  kind: table
  text: |-
    Moving the shop to the new tax rules. Sub-issues of this one:

    | Issue | What | Who |
    |---|---|---|
    | #85 | rates per country | Leo |
    | #88 | receipts | Hana |
  links: ['#85 part-of this', '#88 part-of this']
- where: issue
  kind: incident
  text: |-
    Incident 12 April, 09:10 to 09:52: no mails were sent.

    The queue was full because a consumer hung. Restarting it helped.

    Follow-ups:
    - #86 alert on the age of the queue
    - #87 runbook
  links: ['mentions #86', 'mentions #87']
- where: issue
  kind: agent-task
  text: |-
    ## Task
    Replace the hand-written retry loop in `uploader.go` with the shared one.

    ## Links
    - Part of: #73
    - Uses: LOCK#29
    - Background: #72

    ## Notes
    Keep the log messages, an alert greps for them.
  links: ['this part-of #73', this uses LOCK#29, 'mentions #72']
- where: issue
  kind: prose
  text: |-
    The parser accepts dates like 31 June. It should say which line is wrong and stop. I hit this while importing ten years of diving logs, so the file is large, but two lines are enough to see it.
  links: []
- where: pull
  kind: short
  text: |-
    Fixes #12
  links: ['this closes #12']
- where: pull
  kind: prose
  text: |-
    The spinner kept turning when the request was cancelled. We now stop it in `finally`.

    Closes #3.
  links: ['this closes #3']
- where: pull
  kind: agent
  text: |-
    ## Summary
    - Read the limit from the tenant settings instead of a constant
    - Return a clear message when the limit is reached
    - Add tests for zero and for "no limit"

    ## Test plan
    - [x] `make test`
    - [x] tried by hand with a limit of 2

    Closes #45

    🤖 Written by a coding agent, reviewed by @petra
  links: ['this closes #45']
- where: pull
  kind: bot
  text: |-
    Updates `tinyhttp` from 4.1.0 to 4.1.3. The new version contains two security patches. You can trigger a rebase by commenting on this pull request.
  links: []
- where: pull
  kind: prose
  text: |-
    Part of #7. This is the first of four and only moves files around, so reviewing with whitespace changes hidden is a lot faster.
  links: ['this part-of #7']
- where: pull
  kind: closing-list
  text: |-
    Fixes #18, #19

    Both came from comparing strings with numbers.
  links: ['this closes #18', 'mentions #19']
- where: pull
  kind: nothing
  text: |-
    Small typo in the README.
  links: []
- where: pull
  kind: stacked
  text: |-
    Stacked on #33, which has to be merged first. Please only look at the last commit.
  links: ['this depends-on #33']
- where: pull
  kind: other-repo
  text: |-
    Send the boat length as a number, not as text.

    Resolves octo/ferry#8
  links: [this closes octo/ferry#8]
- where: pull
  kind: prose
  text: |-
    Related to #22. It gets rid of the worst delays; the real cure would be a proper index, but that needs downtime.
  links: ['mentions #22']
- where: pull
  kind: label
  text: |-
    Refs #40

    Adds logging around the handshake so that we see more the next time it happens.
  links: ['mentions #40']
- where: pull
  kind: closing-denied
  text: |-
    This doesn't fix #14 yet, it only makes the error message readable. The real work comes next week.
  links: ['this closes #14']
- where: pull
  kind: label
  text: |-
    Implements #25.

    You can now drag a folder into the window. Empty folders are skipped.
  links: ['this implements #25']
- where: pull
  kind: fields
  text: |-
    **Implements:** octo/signals#26
    **Closes:** #27

    New message type for "gate open too long".
  links: [this implements octo/signals#26, 'this closes #27']
- where: pull
  kind: template
  text: |-
    ### What
    Wrap long names in the sidebar

    ### Why
    They ran into the counter

    ### Issue
    Closes: #31

    ### Breaking changes
    No
  links: ['this closes #31']
- where: pull
  kind: revert
  text: |-
    Reverts #56. Login on Safari is broken since yesterday's deploy and I'd rather look for the reason without the phone ringing.
  links: ['mentions #56']
- where: pull
  kind: fields
  text: |-
    Depends on: #61
    Closes: #62

    Split the address into street and number.
  links: ['this depends-on #61', 'this closes #62']
- where: pull
  kind: draft
  text: |-
    Draft for now. This needs LOCK#8 to be released, CI will stay red until then.
  links: [this depends-on LOCK#8]
- where: pull
  kind: closing-list
  text: |-
    Clean-up of the old notification code.

    Closes #41, closes #42, closes #43.
  links: ['this closes #41', 'this closes #42', 'this closes #43']
- where: pull
  kind: template-comment
  text: |-
    <!-- Link the issue, for example: Closes #1 -->

    No issue, I found this while reading the code. `limit` and `offset` were swapped in the admin list.

    - [x] tests pass
    - [ ] docs updated (not needed)
  links: []
- where: pull
  kind: prose
  text: |-
    Order confirmations are now sent in the background too. This uses the job queue from #49 instead of starting yet another thread.
  links: ['maybe this uses #49']
- where: pull
  kind: backport
  text: |-
    Backport of #70 to the 4.x branch. One conflict in `config.c`, resolved by keeping the old default.
  links: ['mentions #70']
- where: pull
  kind: prose
  text: |-
    fixed #9 and added a test for it
  links: ['this closes #9']
- where: pull
  kind: address
  text: |-
    Closes https://github.com/octo/ferry/issues/17

    The timetable was off by one hour in the week between the European and the American clock change.
  links: [this closes octo/ferry#17]
- where: pull
  kind: fields
  text: |-
    Write the door counter to the metrics topic every ten seconds.

    Feeds: octo/signals#6
  links: [this feeds octo/signals#6]
- where: pull
  kind: prose
  text: |-
    This integrates octo/signals#33 (the barcode reader) into the stock page. The camera is only asked for when you press the button.
  links: [this integrates octo/signals#33]
- where: pull
  kind: table
  text: |-
    Smaller images for the docs.

    | file | before | after |
    |---|---|---|
    | intro.png | 2.1 MB | 240 kB |
    | setup.png | 1.4 MB | 190 kB |

    Came up in #21.
  links: ['mentions #21']
- where: pull
  kind: prose
  text: |-
    Second attempt after #35. Same idea, but without the global variable everybody (rightly) complained about.
  links: ['mentions #35']
- where: pull
  kind: short
  text: |-
    Please do not merge this before #47, the column doesn't exist yet.
  links: ['this depends-on #47']
- where: pull
  kind: prose
  text: |-
    Adds the `Money` type with tests and nothing else. #53 is blocked by this PR, so a quick review would be lovely.
  links: ['#53 depends-on this']
- where: pull
  kind: commit-style
  text: |-
    Fix #68: round half to even in invoices

    Totals could differ by a cent from what the accounting export says. The rounding now happens once, at the end.
  links: ['this closes #68']
- where: pull
  kind: prose
  text: |-
    Noticed during #23 that the linter ignores `tools/`. Turned it on and let it reformat everything, no manual edits.
  links: ['mentions #23']
- where: pull
  kind: debatable
  text: |-
    Closes issue #5.

    The back button now works in the wizard.
  links: ['mentions #5']
  debatable: a word stands between the keyword and the item, so GitHub does not read it, but the author means it
- where: pull
  kind: code-block
  text: |-
    Adds a hook that checks commit messages. This one is accepted:

    ```
    Trim names on import

    Fixes #2
    ```

    and everything without an empty second line is refused.
  links: []
- where: pull
  kind: prose
  text: |-
    Takes over from #38, whose author has no time any more. I kept the commits and rebased them on main.
  links: ['mentions #38']
- where: pull
  kind: checklist
  text: |-
    - [x] I ran the tests
    - [x] I added a line to the changelog
    - [ ] screenshots (nothing to see)

    Issue: fixes #74
  links: ['this closes #74']
- where: pull
  kind: prose
  text: |-
    Resolve #75 by asking for confirmation before a shared calendar is deleted. Private ones still go right away.
  links: ['this closes #75']
- where: pull
  kind: label
  text: |-
    Sub-task of #2, closes #76.

    Moves the price list out of the template.
  links: ['this part-of #2', 'this closes #76']
- where: pull
  kind: release-notes
  text: |-
    Release 2.14.0

    ### Added
    - Import from GPX files (#11)

    ### Fixed
    - Wrong total in the footer (#13)
    - Crash on empty playlists (#15)
  links: ['mentions #11', 'mentions #13', 'mentions #15']
- where: pull
  kind: nothing
  text: |-
    Turn on strict null checks for `core/`. 212 errors before, 0 after. Most of them were harmless, two were not, see the comments in the diff.
  links: []
- where: pull
  kind: fields
  text: |-
    Switch the lock protocol to version 3.

    Coordinates: LOCK#19
    Rollout: both sides on the same evening, ops is informed
  links: [this coordinates LOCK#19]
- where: pull
  kind: trailer
  text: |-
    Keep the passenger list when the app goes to the background.

    Closes #20
    Depends-on: octo/ferry#4
  links: ['this closes #20', this depends-on octo/ferry#4]
- where: pull
  kind: debatable
  text: |-
    Uploads now run in a worker. Fixes the freeze reported in #50.
  links: ['mentions #50']
  debatable: the item does not follow the keyword, but a reader may take it that this pull request closes it
- where: pull
  kind: closing-hedged
  text: |-
    Rewrote the focus handling in the modal. I think this also resolves #51 but would like someone with a Mac to try it.
  links: ['this closes #51']
- where: pull
  kind: prose
  text: |-
    Counterpart to LOCK#23 on our server. Can go out at any time, old clients ignore the extra field.
  links: [mentions LOCK#23]
- where: pull
  kind: short
  text: |-
    Blocked by #57 and #58, opened early to get feedback on the API.
  links: ['this depends-on #57', 'this depends-on #58']
- where: pull
  kind: prose
  text: |-
    Makes the retry count configurable. See #60 for the background, the discussion there is long but worth it.
  links: ['mentions #60']
- where: pull
  kind: scope
  text: |-
    Closes #64.

    **Not in this PR**
    - pictures in comments: #65
    - mentions by mail: #66
  links: ['this closes #64', 'mentions #65', 'mentions #66']
- where: pull
  kind: nothing
  text: |-
    CI: cache the browser downloads. Saves about four minutes per run.
  links: []
- where: pull
  kind: commits
  text: |-
    First commit fixes #69, second one resolves #71. They are independent, I was just too lazy to open two PRs.
  links: ['this closes #69', 'this closes #71']
- where: pull
  kind: series
  text: |-
    Part of #72 (2/3). The first one was #67.

    Here the reader learns the new format, nobody writes it yet.
  links: ['this part-of #72', 'mentions #67']
- where: pull
  kind: html
  text: |-
    Resolves #78

    <table>
    <tr><th>Before</th><th>After</th></tr>
    <tr><td><img src="before.png" width="300"></td><td><img src="after.png" width="300"></td></tr>
    </table>
  links: ['this closes #78']
- where: pull
  kind: question
  text: |-
    Sort the contacts by last name. Do you want to have this before or after #80? I don't mind rebasing.
  links: ['mentions #80']
- where: pull
  kind: prose
  text: |-
    Closes #81. It is based on #82 and can only go in after that one, so the diff looks bigger than it is.
  links: ['this closes #81', 'this depends-on #82']
- where: pull
  kind: agent
  text: |-
    ## Changes
    - `forecast` reads wind data from the shared cache
    - removed the second HTTP client

    ## Linked work
    - Implements: #83
    - Part of: #84
    - Uses: LOCK#2

    ## Risks
    Low. Behind the `wind` flag.
  links: ['this implements #83', 'this part-of #84', this uses LOCK#2]
- where: pull
  kind: prose
  text: |-
    fixes #85, turns out the path was hard-coded for my old laptop 🙈
  links: ['this closes #85']
- where: pull
  kind: closing-list
  text: |-
    Closes #86 and #87.

    Escape the file name before it goes into the header.
  links: ['this closes #86', 'mentions #87']
- where: pull
  kind: discussion
  text: |-
    Not meant to be merged. Just a sketch for the discussion in #88, so that we talk about code and not about boxes on a whiteboard.
  links: ['mentions #88']
- where: pull
  kind: quote
  text: |-
    From the ticket:

    > I always forget which branch I'm on. Maybe that is part of #5?

    The prompt now shows it. Closes #89.
  links: ['this closes #89']
- where: pull
  kind: deploy-note
  text: |-
    Adds an index on `orders.created_at`.

    **Before deploying:** run `bin/migrate` by hand, it takes about ten minutes on production.

    Fixes: #90
  links: ['this closes #90']
- where: pull
  kind: prose
  text: |-
    Closes #28. Subtitles were shifted after skipping the intro, because the player counted from the start of the chapter and not of the film.
  links: ['this closes #28']
- where: pull
  kind: prose
  text: |-
    Lets the gardener plan a watering pause on public holidays.

    Closes #36, needs octo/signals#16 for the list of holidays.
  links: ['this closes #36', this depends-on octo/signals#16]
- where: pull
  kind: nothing
  text: |-
    Delete the feature flag `new-header`. It has been on for everybody since March and the old header hasn't been tested for months.
  links: []
- where: comment
  kind: court
  text: |-
    Bloqué par #17, on n'a toujours pas les accès au serveur de recette.
  links: ['this depends-on #17']
- where: comment
  kind: court
  text: |-
    Doublon de #26.
  links: ['this duplicates #26']
- where: comment
  kind: prose
  text: |-
    Merci pour le signalement ! Le problème est déjà suivi dans #39, je ferme donc ce ticket comme doublon. N'hésitez pas à y ajouter votre capture d'écran.
  links: ['this duplicates #39']
- where: comment
  kind: rien
  text: |-
    Même souci chez moi depuis la mise à jour d'hier. En vidant le cache du navigateur ça repart, mais ça revient au bout d'une heure.
  links: []
- where: comment
  kind: prose
  text: |-
    C'est corrigé par la PR #52, qui attend juste une relecture.
  links: ['#52 closes this']
- where: comment
  kind: question
  text: |-
    Est-ce que ça dépend de #4 ou est-ce qu'on peut commencer tout de suite ?
  links: ['mentions #4']
- where: comment
  kind: agent
  text: |-
    **Point d'avancement**

    - Analyse terminée, l'erreur vient du calcul des jours fériés
    - En attente de : #63 (nouveau calendrier)
    - Prochaine étape : adapter les tests
  links: ['this depends-on #63']
- where: comment
  kind: prose
  text: |-
    Je pense que le changement vient de #78, on y a touché à la taille des tampons. Je vérifie ce soir sur mon poste.
  links: ['mentions #78']
- where: comment
  kind: liste
  text: |-
    J'ai découpé le sujet en trois sous-tickets :

    - #44 : le formulaire
    - #45 : l'envoi du mail
    - #46 : la page de confirmation
  links: ['#44 part-of this', '#45 part-of this', '#46 part-of this']
- where: comment
  kind: négation
  text: |-
    Non, ce n'est pas un doublon de #12. Là-bas c'est l'import qui plante, ici c'est l'export, et seulement pour les fichiers de plus de 2 Go.
  links: ['mentions #12']
- where: comment
  kind: prose
  text: |-
    Je le rattache à l'épopée #3 avec le reste de la refonte du panier.
  links: ['this part-of #3']
- where: comment
  kind: citation
  text: |-
    > Ce ticket est bloqué par #30, non ?

    Plus depuis ce matin, tu peux y aller.
  links: []
- where: comment
  kind: prose
  text: |-
    Pour info, l'équipe de Lyon attend ce ticket pour démarrer #57. Si on peut livrer avant le 15, ils nous en seront reconnaissants.
  links: ['#57 depends-on this']
- where: comment
  kind: passé
  text: |-
    On était coincés à cause de LOCK#11 pendant tout l'été. C'est livré, je reprends le développement lundi.
  links: [mentions LOCK#11]
- where: comment
  kind: prose
  text: |-
    Testé sur la préprod avec un compte invité et un compte admin : OK pour les deux. Reste le cas du compte suspendu, je m'en occupe.
  links: []
- where: comment
  kind: prose
  text: |-
    Il nous faut d'abord octo/signals#19, sans ça l'alarme ne connaît pas le numéro du quai.
  links: [this depends-on octo/signals#19]
- where: comment
  kind: prose
  text: |-
    J'ai ouvert #81 pour la partie documentation, histoire de ne pas tout mélanger ici.
  links: ['mentions #81']
- where: comment
  kind: condition
  text: |-
    Si jamais #66 est retenu, on devra attendre la version 4 pour celui-ci. À trancher en comité jeudi.
  links: ['mentions #66']
- where: comment
  kind: champs
  text: |-
    Responsable : Aïcha
    Dépend de : #70
    Livraison : sprint 18
  links: ['this depends-on #70']
- where: comment
  kind: rien
  text: |-
    Impossible à reproduire chez moi. Vous pouvez joindre le fichier de log et préciser la version d'Android ?
  links: []
- where: comment
  kind: prose
  text: |-
    Le cas du fuseau de La Réunion est expliqué dans octo/ferry#35, avec un schéma. Ça vaut le coup de le lire avant de toucher au code.
  links: [mentions octo/ferry#35]
- where: comment
  kind: autres
  text: |-
    Attention à l'ordre dans le tableau : #21 doit passer avant #22, c'était inversé. Rien à changer pour nous.
  links: ['mentions #21', 'mentions #22']
- where: comment
  kind: adresse
  text: |-
    Toujours en attente de https://github.com/octo/ferry/pull/48, je relance Bastien.
  links: [this depends-on octo/ferry#48]
- where: comment
  kind: prose
  text: |-
    On a la même demande d'un client suisse, voir #90. Eux veulent en plus l'arrondi à 5 centimes.
  links: ['mentions #90']
- where: comment
  kind: compte-rendu
  text: |-
    Réunion du 6 :

    - on garde le bouton en bas à droite
    - pas de version tablette pour l'instant
    - la question des couleurs est discutée dans #31
  links: ['mentions #31']
- where: comment
  kind: prose
  text: |-
    Je passe la main, je suis en congé jusqu'au 20. La branche compile, il manque les traductions. Le mot de passe du compte de test est dans le coffre habituel.
  links: []
- where: issue
  kind: modèle
  text: |-
    **Description**
    Le total de la commande n'est pas mis à jour quand on retire un article.

    **Étapes**
    1. Ajouter deux articles
    2. En retirer un

    **Navigateur**
    Safari 17

    **Tickets liés**
    #8
  links: ['mentions #8']
- where: issue
  kind: prose
  text: |-
    Fait partie de #15.

    Permettre au bénévole de dire qu'il sera en retard, sans avoir à téléphoner au responsable.
  links: ['this part-of #15']
- where: issue
  kind: champs
  text: |-
    Parent : #20
    Bloqué par : #24, LOCK#5
    Priorité : haute

    Afficher le nom de la personne qui a verrouillé le dossier.
  links: ['this part-of #20', 'this depends-on #24', this depends-on LOCK#5]
- where: issue
  kind: rien
  text: |-
    Les accents sont remplacés par des points d'interrogation dans les SMS de rappel. Exemple reçu ce matin : « Votre rendez-vous est confirm? ».
  links: []
- where: issue
  kind: agent
  text: |-
    ## Contexte
    Les relevés de température arrivent en double quand la sonde redémarre.

    ## Critères d'acceptation
    - [ ] un seul relevé par minute et par sonde
    - [ ] les anciens doublons sont supprimés

    ## Dépendances
    - Dépend de #33
    - Bloque #34
  links: ['this depends-on #33', '#34 depends-on this']
- where: issue
  kind: prose
  text: |-
    Suite à la discussion dans #40 : ajouter une confirmation avant de supprimer un groupe entier.
  links: ['mentions #40']
- where: issue
  kind: prose
  text: |-
    Je voudrais pouvoir trier les recettes par temps de préparation. Aujourd'hui on ne peut trier que par nom, et avec 300 recettes c'est pénible le soir.
  links: []
- where: issue
  kind: épopée
  text: |-
    Tout ce qu'il faut pour ouvrir la billetterie en ligne.

    Sous-tickets :
    - [x] #51 plan de salle
    - [ ] #52 paiement
    - [ ] #53 billet en PDF
  links: ['#51 part-of this', '#52 part-of this', '#53 part-of this']
- where: issue
  kind: prose
  text: |-
    Passer l'application en HTTPS partout.

    On ne peut pas le faire tant que octo/ferry#29 n'est pas terminé : les anciennes bornes du port ne parlent que HTTP.
  links: [this depends-on octo/ferry#29]
- where: issue
  kind: négation
  text: |-
    Le menu déroulant s'ouvre derrière la carte.

    J'ai regardé #61 avant d'écrire, mais ce n'est pas la même chose, il s'agit là du menu de l'imprimante.
  links: ['mentions #61']
- where: issue
  kind: court
  text: |-
    Sous-tâche de #9 : traduire les messages d'erreur du module de paie.
  links: ['this part-of #9']
- where: issue
  kind: tableau
  text: |-
    | Champ | Valeur |
    |---|---|
    | Épopée | #6 |
    | Dépend de | octo/signals#13 |
    | Charge | 3 jours |

    Faire clignoter la balise quand la batterie passe sous 10 %.
  links: ['this part-of #6', this depends-on octo/signals#13]
- where: issue
  kind: faux-ami
  text: |-
    Le planning dépend de la météo, et quand il pleut tout est bloqué jusqu'au lendemain. Il faudrait un bouton « reprendre » pour le chef de chantier.
  links: []
- where: issue
  kind: prose
  text: |-
    Le filtre « en cours » ne montre pas les dossiers créés le jour même. C'est apparu avec #72, avant tout était affiché.
  links: ['mentions #72']
- where: issue
  kind: prose
  text: |-
    Générer chaque nuit la liste des élèves absents. Ce fichier alimente #47, qui prépare les courriers aux familles.
  links: ['maybe this feeds #47']
- where: issue
  kind: code
  text: |-
    Le déploiement s'arrête sans message clair :

    ```
    etape 4 : bloque par #2
    abandon
    ```

    Il faudrait au moins dire quoi faire.
  links: []
- where: issue
  kind: prose
  text: |-
    Nouveau tarif étudiant à partir de septembre. En attente de #58, où la direction doit valider les montants.
  links: ['this depends-on #58']
- where: issue
  kind: question
  text: |-
    Pouvoir partager un album avec un lien.

    Faut-il traiter #69 d'abord ? Je ne connais pas assez cette partie du code.
  links: ['mentions #69']
- where: issue
  kind: titres
  text: |-
    Archiver les contrats de plus de dix ans.

    ### Bloqué par
    - #36
    - #37

    ### Voir aussi
    - #38
  links: ['this depends-on #36', 'this depends-on #37', 'mentions #38']
- where: issue
  kind: passé
  text: |-
    Remplacer le lecteur vidéo. C'était rattaché à #1 l'an dernier, mais le budget a été coupé et le sujet repart de zéro.
  links: ['mentions #1']
- where: issue
  kind: prose
  text: |-
    La police du mode malvoyant est trop fine sur les écrans du hall. Demande de l'association qui est venue tester le mois dernier.
  links: []
- where: issue
  kind: coordination
  text: |-
    Ce ticket coordonne les deux chantiers du changement de nom de domaine :

    - #74 pour le site
    - LOCK#18 pour les badges
  links: ['this coordinates #74', this coordinates LOCK#18]
- where: issue
  kind: prose
  text: |-
    Ajouter l'heure de la marée dans le bulletin du matin. Il faut que #83 soit livré avant, c'est lui qui va chercher les données.
  links: ['this depends-on #83']
- where: issue
  kind: prose
  text: |-
    Les trois correctifs de #85, #86 et octo/ferry#12 ont été faits à la main sur le serveur. Il faudrait un vrai script, sinon on les perdra à la prochaine installation.
  links: ['mentions #85', 'mentions #86', mentions octo/ferry#12]
- where: issue
  kind: agent-champs
  text: |-
    Épopée : #55
    Utilise : #56 (client SMTP commun)

    Envoyer le reçu au donateur dans la minute qui suit le paiement.
  links: ['this part-of #55', 'this uses #56']
- where: issue
  kind: commentaire-modèle
  text: |-
    <!-- Ticket bloqué ? Écrire « Bloqué par #1 » -->

    **Besoin**
    Exporter la liste d'émargement au format ODS.

    **Pour qui**
    Les formateurs
  links: []
- where: issue
  kind: prose
  text: |-
    Le compteur de vélos affiche 0 depuis le changement d'heure. Le capteur envoie bien ses données, je les vois passer dans le journal. Pas de rapport avec #88 je pense, celui-là concerne les piétons.
  links: ['mentions #88']
- where: pull
  kind: court
  text: |-
    Closes #10
  links: ['this closes #10']
- where: pull
  kind: prose
  text: |-
    Le bouton « Valider » restait grisé après une erreur de saisie. Il redevient actif dès que le champ est corrigé.

    Fixes #23
  links: ['this closes #23']
- where: pull
  kind: agent
  text: |-
    ## Résumé
    - calcul de la TVA déplacé dans un seul module
    - arrondi fait une fois, à la fin
    - tests ajoutés pour les trois taux

    ## Vérification
    - [x] tests unitaires
    - [x] facture d'exemple comparée à l'ancienne

    Closes #35
  links: ['this closes #35']
- where: pull
  kind: rien
  text: |-
    Mise à jour des dépendances du mois. Rien de particulier, les tests passent.
  links: []
- where: pull
  kind: prose
  text: |-
    Première partie de #41. Ici uniquement la base de données, l'écran viendra dans une autre PR.
  links: ['this part-of #41']
- where: pull
  kind: champs
  text: |-
    Dépend de : #54
    Closes: #55

    Le visiteur peut choisir la langue de l'audioguide au guichet.
  links: ['this depends-on #54', 'this closes #55']
- where: pull
  kind: liste-fermeture
  text: |-
    Fixes #64, #65

    Les deux venaient d'un espace en trop dans le code postal.
  links: ['this closes #64', 'mentions #65']
- where: pull
  kind: modèle
  text: |-
    **Quoi ?** Remplacement de la carte par une image sur mobile
    **Pourquoi ?** Elle mettait 8 secondes à s'afficher en 4G
    **Ticket :** Resolves #73
    **Capture :** à venir
  links: ['this closes #73']
- where: pull
  kind: discutable
  text: |-
    Corrige #7 : le total des heures supplémentaires était faux pour les mois de 31 jours.
  links: ['this closes #7']
  debatable: GitHub ne lit pas le verbe français, mais l'auteur dit bien que la PR ferme le ticket
- where: pull
  kind: prose
  text: |-
    À ne pas fusionner avant #80, sinon la page d'accueil plante au premier chargement.
  links: ['this depends-on #80']
- where: pull
  kind: prose
  text: |-
    Quelques journaux en plus pour comprendre ce qui se passe dans #16. À retirer une fois la cause trouvée.
  links: ['mentions #16']
- where: pull
  kind: étiquette
  text: |-
    Implémente #28

    Les infirmières peuvent échanger une garde sans passer par le cadre. Les deux doivent accepter.
  links: ['this implements #28']
- where: pull
  kind: prose
  text: |-
    Annule #32. Le nouveau tri était plus lent sur les grosses bibliothèques, on y reviendra avec des mesures.
  links: ['mentions #32']
- where: pull
  kind: autre-dépôt
  text: |-
    Closes octo/signals#42

    Le feu du bassin nord passait au vert trop tôt quand deux bateaux arrivaient en même temps.
  links: [this closes octo/signals#42]
- where: pull
  kind: rien
  text: |-
    Correction de fautes d'orthographe dans l'aide en ligne. Pas de changement dans le code.
  links: []
- where: pull
  kind: prose
  text: |-
    Brouillon. Bloqué par LOCK#14 (nouvelle version du lecteur de badges), mais les retours sont déjà bienvenus.
  links: [this depends-on LOCK#14]
- where: pull
  kind: prose
  text: |-
    La recherche ignore maintenant les accents. Ça utilise la fonction de normalisation de #49, donc pas de nouveau code pour ça.

    Closes #50
  links: ['maybe this uses #49', 'this closes #50']
- where: pull
  kind: périmètre
  text: |-
    Closes #59.

    Pas traité ici :
    - l'impression (#60)
    - les anciens modèles (#61)
  links: ['this closes #59', 'mentions #60', 'mentions #61']
- where: pull
  kind: prose
  text: |-
    Reprise de #67, dont l'auteur a quitté le projet. J'ai seulement corrigé les conflits et ajouté un test.
  links: ['mentions #67']
- where: pull
  kind: étiquette
  text: |-
    Sous-tâche de #68

    Ajoute la colonne « allergies » à la fiche de l'enfant.
  links: ['this part-of #68']
- where: pull
  kind: adresse
  text: |-
    Fixes https://github.com/octo/ferry/issues/71

    Les horaires du dimanche étaient affichés le samedi soir après 22 h.
  links: [this closes octo/ferry#71]
- where: pull
  kind: prose
  text: |-
    Réécriture de l'envoi des convocations. Resolves #75 et resolves #76, les deux étaient dans la même fonction.
  links: ['this closes #75', 'this closes #76']
- where: pull
  kind: question
  text: |-
    Nouvelle icône pour les trajets à vélo. Est-ce qu'on la met aussi dans #77, ou on garde l'ancienne là-bas ?
  links: ['mentions #77']
- where: pull
  kind: citation
  text: |-
    > Serait-il possible de cacher les produits épuisés ? Cela éviterait #2.

    C'est maintenant une case à cocher dans les réglages de la boutique. Désactivée par défaut.
  links: []
- where: pull
  kind: prose
  text: |-
    Petite PR pour débloquer #84 : le module de cartes ne peut pas avancer tant que ces coordonnées ne sont pas au bon format.
  links: ['#84 depends-on this']
- where: pull
  kind: agent
  text: |-
    **Ticket :** closes #87
    **Épopée :** #5
    **Risque :** faible

    Le mot de passe oublié envoie un seul mail, même si on clique trois fois.
  links: ['this closes #87', 'this part-of #5']
- where: pull
  kind: prose
  text: |-
    Le script de sauvegarde s'arrête maintenant si le disque est plein, au lieu d'écrire des fichiers vides pendant tout le week-end. Voir #89 pour l'histoire complète.
  links: ['mentions #89']
- where: comment
  kind: non-native
  text: |-
    Hello, I have make the test on my machine and is working now. But for the production we must wait #18, because the server there has still the old kernel.
  links: ['this depends-on #18']
- where: comment
  kind: french-english
  text: |-
    Je confirme, même bug chez nous. It only happens with the French keyboard layout, en QWERTY tout va bien.
  links: []
- where: comment
  kind: non-native
  text: |-
    It is same problem like in #41, I close here as duplicate. Please write there if you have more informations.
  links: ['this duplicates #41']
- where: comment
  kind: french-english
  text: |-
    Status : blocked by #29, j'ai relancé l'hébergeur ce matin. Next update vendredi.
  links: ['this depends-on #29']
- where: comment
  kind: non-native
  text: |-
    Sorry for late answer. I was looking in #53 and there is a option for this already, but it is not in the documentation. You must write it in the config by hand.
  links: ['mentions #53']
- where: comment
  kind: german-english
  text: |-
    Danke, das hilft! So the timeout is counted from the first byte and not from the connect. I will write this in the wiki.
  links: []
- where: comment
  kind: non-native
  text: |-
    Why this issue is depending of #6? For me they have nothing to do together.
  links: ['mentions #6']
- where: comment
  kind: spanish-english
  text: |-
    Hola, I put this one under the epic #70, así lo vemos todos en el mismo tablero.
  links: ['this part-of #70']
- where: comment
  kind: non-native
  text: |-
    I did the pull request #82, it closes this issue. Is my first contribution, please tell me if something is wrong with the format.
  links: ['#82 closes this']
- where: comment
  kind: french-english
  text: |-
    Petit recap du call :
    - the API stays as is
    - Julien fait les screenshots
    - pour la partie mobile, see LOCK#25
  links: [mentions LOCK#25]
- where: issue
  kind: non-native
  text: |-
    When I open the program second time, it forget my language and is again in english. I use Linux Mint. In the version before it was good.
  links: []
- where: issue
  kind: french-english
  text: |-
    **Epic:** #13
    **Depends on:** #19

    Le chauffeur doit pouvoir signer le bon de livraison on the tablet, même sans réseau.
  links: ['this part-of #13', 'this depends-on #19']
- where: issue
  kind: non-native
  text: |-
    Please add possibility to export the training plan in calendar format. For do this we need first #38, because now the trainings have no end time.
  links: ['this depends-on #38']
- where: issue
  kind: german-english
  text: |-
    Export nach Excel: numbers are stored as text, so the sum in the last row is always 0. Maybe has to do with #46, da ging es auch um Kommas.
  links: ['mentions #46']
- where: issue
  kind: non-native
  text: |-
    This task is a part from #57. We must translate the mails for the parents in Polish and Ukrainian, I know two persons which can help.
  links: ['this part-of #57']
- where: issue
  kind: french-english
  text: |-
    ## Contexte
    On reçoit trop d'alertes la nuit.

    ## Proposal
    Group them by pier and send one mail at 7:00.

    ## Links
    - Blocked by octo/signals#27
    - Discussion initiale : #62
  links: [this depends-on octo/signals#27, 'mentions #62']
- where: issue
  kind: non-native
  text: |-
    The photo is rotated after upload from iPhone. I have readed the issue #74 but there the solution is only for Android phones, so I open new one.
  links: ['mentions #74']
- where: issue
  kind: portuguese-english
  text: |-
    O botão "Salvar" doesn't do anything in the offline mode. No error, nothing in the console, só fica parado.
  links: []
- where: issue
  kind: non-native
  text: |-
    Change the database from MySQL to MariaDB. This is blocking #79 and #80, so we should make it in this month.
  links: ['#79 depends-on this', '#80 depends-on this']
- where: issue
  kind: french-english
  text: |-
    Nouveau site web. Sub-issues de ce ticket :

    - #83 hosting
    - #84 charte graphique
    - #85 contenu
  links: ['#83 part-of this', '#84 part-of this', '#85 part-of this']
- where: pull
  kind: non-native
  text: |-
    Fix #11. The function was returning before the file is closed, on Windows this make the error "file is in use".
  links: ['this closes #11']
- where: pull
  kind: french-english
  text: |-
    Closes #24

    Le calcul du score prenait en compte les parties annulées. Added a filter + two tests.
  links: ['this closes #24']
- where: pull
  kind: non-native
  text: |-
    I have translated the interface to Czech. Some words I did not know how to translate (for example "snooze"), so I let them in English.
  links: []
- where: pull
  kind: french-english
  text: |-
    WIP, do not merge. Dépend de #43, que Karim finit cette semaine. After that je rebase et on teste ensemble.
  links: ['this depends-on #43']
- where: pull
  kind: non-native
  text: |-
    Here is the correction for the sound delay, it closes #48 and closes #51. I tested with three differents headphones.
  links: ['this closes #48', 'this closes #51']
- where: pull
  kind: german-english
  text: |-
    Kleiner Fix für die Druckansicht: the header was printed on every page twice. Siehe #66.
  links: ['mentions #66']
- where: pull
  kind: non-native
  text: |-
    This PR is belonging to the epic #77. It make only the first step, the new table and the migration, without changes for the user.
  links: ['this part-of #77']
- where: pull
  kind: french-english
  text: |-
    ### Summary
    Ajout du mode sombre pour le lecteur de partitions

    ### Ticket
    Resolves: #86

    ### Notes
    Needs octo/ferry#3 first, pour la palette de couleurs
  links: ['this closes #86', this depends-on octo/ferry#3]
- where: pull
  kind: non-native
  text: |-
    I remove the old script because nobody is using it since two years. In #90 was decided to keep it only until the new backup is running, and now it runs.
  links: ['mentions #90']
- where: pull
  kind: italian-english
  text: |-
    Fixes #34, grazie a @paolo per il test su iPad! The swipe was going in the wrong direction for right-to-left languages.
  links: ['this closes #34']

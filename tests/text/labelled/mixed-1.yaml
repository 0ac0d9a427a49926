- where: comment
  kind: prose
  text: |-
    Can't pick this up yet. The checkout rewrite (#41) has to ship first, otherwise I'd be patching templates we're about to delete.
  links: ['this depends-on #41']
- where: comment
  kind: label
  text: |-
    Duplicate of #17
  links: ['this duplicates #17']
- where: comment
  kind: maybe-related
  text: |-
    Thanks for the detailed report! I can reproduce it on 4.2 with the Safari payment sheet. Might have to do with #58, but I'm not sure yet.
  links: ['mentions #58']
- where: comment
  kind: agent-status
  text: |-
    **Status:** paused
    **Waiting on:** octo/signals#12 (schema v3)
    **Next step:** regenerate the client as soon as the schema is merged

    No code changes were pushed in this run.
  links: [this depends-on octo/signals#12]
- where: comment
  kind: no-reference
  text: |-
    Ward staff tried this on the tablets on Tuesday, all fine. No open points from our side.
  links: []
- where: comment
  kind: question
  text: |-
    Does anyone know whether we still need #9 for this? The vendor says their bootloader handles it now.
  links: ['mentions #9']
- where: comment
  kind: prose
  text: |-
    I moved this into the accessibility epic (#6), that way all the screen reader work sits in one place.
  links: ['this part-of #6']
- where: comment
  kind: past
  text: |-
    This was stuck behind #30 for two sprints, but that went out last night. Free to grab!
  links: ['mentions #30']
- where: comment
  kind: fixed-by
  text: |-
    Fixed by #72, will be in tonight's build.
  links: ['#72 closes this']
- where: comment
  kind: quote-reply
  text: |-
    > is this blocked by #14?

    No, that only affects the Android build. We're good to go here.
  links: []
- where: comment
  kind: condition
  text: |-
    With option A this is standalone. If we go for option B it will depend on #44. Let's decide on Thursday.
  links: ['mentions #44']
- where: comment
  kind: denial
  text: |-
    Not a duplicate of #19. That one is about refunds, here we're talking about partial captures.
  links: ['mentions #19']
- where: comment
  kind: reverse
  text: |-
    Heads-up: the month-end run (#25) can't start until this is done, and finance is asking every day.
  links: ['#25 depends-on this']
- where: comment
  kind: no-reference
  text: |-
    The respawn timer also desyncs on the desert map. Build 0.9.14, two clients, one host. Video attached.
  links: []
- where: comment
  kind: triage-list
  text: |-
    Triage result

    - severity: S2
    - area: dosing
    - parent: #3
    - assignee: @mkoval
  links: ['this part-of #3']
- where: comment
  kind: log
  text: |-
    Flashed a rev C board with the branch from #47 and the watchdog still bites after about 40 minutes:

    ```
    [2411.02] wdt: reset (known erratum, see #12)
    [2411.03] boot: slot B
    ```

    I'll leave it running over the weekend.
  links: ['mentions #47']
- where: comment
  kind: prose
  text: |-
    The registrar wants the new grading scale in before we touch transcripts. That's #52, so please leave this alone until it is live.
  links: ['this depends-on #52']
- where: comment
  kind: prose
  text: |-
    I'm closing this, it's the same report as #8 with another screenshot.
  links: ['this duplicates #8']
- where: comment
  kind: reopen
  text: |-
    Reopening. #33 only covered the EU storefront, customers in Canada still see the old tax line.
  links: ['mentions #33']
- where: comment
  kind: no-reference
  text: |-
    +1, happens to us too since the Monday release
  links: []
- where: comment
  kind: analysis
  text: |-
    Ran the numbers again: 3.1M rows yesterday, 2.9M today. The drop comes from the dedupe change in #66 and not from the loader, so I don't think there's anything to do here.
  links: ['mentions #66']
- where: comment
  kind: planning
  text: |-
    Picked for sprint 14: #21, #22 and this one. Everything else goes back to the pile.
  links: ['mentions #21', 'mentions #22']
- where: comment
  kind: prose
  text: |-
    Parking this. Legal has to sign off on the consent wording in LOCK#15 and I can't finish the form without it.
  links: [this depends-on LOCK#15]
- where: comment
  kind: reverse
  text: |-
    #40 is a duplicate of this, I've copied its stack trace over.
  links: ['#40 duplicates this']
- where: comment
  kind: prose
  text: |-
    Talked to the booking people. When octo/ferry#18 is out we get the berth ids for free and can throw away the lookup table. Until then I'm stuck here.
  links: [this depends-on octo/ferry#18]
- where: comment
  kind: address
  text: |-
    Has somebody tried the workaround from https://github.com/octo/signals/issues/31? It helped with the flicker on our platform signs.
  links: [mentions octo/signals#31]
- where: comment
  kind: agent-split
  text: |-
    I looked into this and split the work into three sub-issues:

    - #54: parser
    - #55: storage
    - #56: command line flags

    I'll start with the parser unless you object.
  links: ['#54 part-of this', '#55 part-of this', '#56 part-of this']
- where: comment
  kind: other-items
  text: |-
    For the record, #12 needs #13, and #13 needs a decision from the board. None of that concerns the label printer though.
  links: ['mentions #12', 'mentions #13']
- where: comment
  kind: feeds
  text: |-
    This feeds #70: the forecast job there reads the table we create here, every morning at six.
  links: ['this feeds #70']
- where: comment
  kind: same-cause
  text: |-
    Good find. It's the same missing index that bit us in #38. Different page and different fix though, so let's keep both open.
  links: ['mentions #38']
- where: comment
  kind: struck
  text: |-
    ~~Blocked on #29~~ the signing key arrived this morning, carrying on
  links: []
- where: comment
  kind: label
  text: |-
    Prereq: #5
    ETA: end of the month
    Owner: @sanjay-r
  links: ['this depends-on #5']
- where: comment
  kind: no-reference
  text: |-
    Hi, any news? It's been three weeks and our pharmacy still writes the labels by hand.
  links: []
- where: comment
  kind: fixed-by
  text: |-
    #63 resolves this. It's on staging now, please click around a bit before I ask for the app store review.
  links: ['#63 closes this']
- where: comment
  kind: conflict
  text: |-
    #77 touches the same file, so expect a merge conflict. Nothing dramatic, whoever is second rebases.
  links: ['mentions #77']
- where: comment
  kind: prose
  text: |-
    This ticket is one slice of #81, the rest of the kiosk work is listed over there.
  links: ['this part-of #81']
- where: comment
  kind: prose
  text: |-
    The lift panel turns out to need the new CAN driver, so I've put #36 ahead of this in the column. No panel work until that driver is merged.
  links: ['this depends-on #36']
- where: comment
  kind: label
  text: |-
    Belongs to #11 (winter timetable).
  links: ['this part-of #11']
- where: comment
  kind: coordinates
  text: |-
    As agreed in the call, this issue coordinates the three clinic rollouts #42, #43 and #44. Status updates go there, only decisions go here.
  links: ['maybe this coordinates #42', 'maybe this coordinates #43', 'maybe this coordinates #44']
- where: comment
  kind: inline-code
  text: |-
    TIL: if you write `blocked by #7` in the description, the board shows a little lock icon. Neat.
  links: []
- where: comment
  kind: prose
  text: |-
    Still waiting for #28. I ping them every Friday.
  links: ['this depends-on #28']
- where: comment
  kind: table
  text: |-
    | branch | avg fps | 1% low |
    |---|---|---|
    | main | 61 | 44 |
    | #32 | 74 | 59 |

    I'd say that's worth the extra shader.
  links: ['mentions #32']
- where: comment
  kind: hint
  text: |-
    For whoever takes this: have a look at the fixtures from #16, they already contain leap-year semesters.
  links: ['mentions #16']
- where: comment
  kind: prose
  text: |-
    Please hold this until the audit log exists (#57). The inspectors want to see who changed a dose, and we'd have to redo the whole screen otherwise.
  links: ['maybe this depends-on #57']
- where: comment
  kind: reverse
  text: |-
    This is what's holding up the 3.0 release (#50). Can we get a second pair of eyes on it today?
  links: ['maybe #50 depends-on this']
- where: comment
  kind: denial
  text: |-
    Hm, at first I thought this was #64 again, but the trace is different: here the peer closes the socket.
  links: ['mentions #64']
- where: comment
  kind: warning
  text: |-
    cc @data-platform, the column rename breaks the report from #59 if it goes out before Thursday
  links: ['mentions #59']
- where: comment
  kind: prose
  text: |-
    Gated by LOCK#22 and by the new certificates, whichever takes longer. Card is in the Frozen column.
  links: [this depends-on LOCK#22]
- where: comment
  kind: label
  text: |-
    Closing as a dupe, please follow #1 instead 🙏
  links: ['this duplicates #1']
- where: comment
  kind: prose
  text: |-
    We can only calibrate when the sensor mounts are in, and those are #74. @tomasz will tell us.
  links: ['this depends-on #74']
- where: issue
  kind: bug-template
  text: |-
    **Describe the bug**
    The voucher field accepts expired codes when the cart contains a gift card.

    **To Reproduce**
    1. Put any gift card into the cart
    2. Enter SPRING23
    3. Total drops by 10 %

    **Expected behavior**
    "This code has expired."

    **Additional context**
    Started after #35 was deployed.
  links: ['mentions #35']
- where: issue
  kind: fields
  text: |-
    **Parent:** #4
    **Depends on:** #18, #19
    **Estimate:** 3d

    Add a second signature field to the discharge letter. The head physician signs last.
  links: ['this part-of #4', 'this depends-on #18', 'this depends-on #19']
- where: issue
  kind: epic
  text: |-
    # Multiplayer lobby

    Players should be able to gather before a match without using Discord.

    ## Sub-issues
    - [x] #20 invite codes
    - [ ] #21 ready check
    - [ ] #23 host migration
  links: ['#20 part-of this', '#21 part-of this', '#23 part-of this']
- where: issue
  kind: no-reference
  text: |-
    After an OTA update the thermostat shows 0.0 °C for about ten seconds. Harmless, but two customers have already called because they thought the heating was off.

    Hardware: TH-200, firmware 5.1.3
  links: []
- where: issue
  kind: prose
  text: |-
    The ministry wants a nightly export of enrolments from October on. The export reads the cleaned tables, so #48 must be finished first.
  links: ['this depends-on #48']
- where: issue
  kind: story
  text: |-
    As a librarian I want to see overdue loans by branch, so that I know whom to call first.

    **Acceptance criteria**
    - list can be sorted by days overdue
    - closed branches are hidden

    Related: #14, octo/ferry#2
  links: ['mentions #14', mentions octo/ferry#2]
- where: issue
  kind: agent-issue
  text: |-
    ## Context
    Sessions expire after 15 minutes and the courier loses the half-filled delivery form.

    ## Dependencies
    - Blocked by #31 (token refresh)
    - Blocks #33 (offline mode)

    ## Acceptance criteria
    - [ ] Form content survives a re-login
    - [ ] Covered by an end-to-end test
  links: ['this depends-on #31', '#33 depends-on this']
- where: issue
  kind: follow-up
  text: |-
    Came up in the review of #62: the message still says "unknown item" when the barcode is fine and only the price is missing. Let's word that properly.
  links: ['mentions #62']
- where: issue
  kind: question
  text: |-
    Is #10 supposed to cover store credit as well? I couldn't find it in the mockups. If it does, feel free to close this.
  links: ['mentions #10']
- where: issue
  kind: regression
  text: |-
    We fixed #27 in March and now it's back. Same room, same projector, the image turns green after exactly one lecture.
  links: ['mentions #27']
- where: issue
  kind: implements
  text: |-
    Implements the event naming rules we voted on in #9. Scope is the tracking library only, the apps follow when they upgrade.
  links: ['maybe this implements #9']
- where: issue
  kind: table
  text: |-
    | | |
    |---|---|
    | Team | Imaging |
    | Needs | #39 |
    | Due | 12 May |

    Show the previous scan next to the current one, same zoom, same window.
  links: ['this depends-on #39']
- where: issue
  kind: issue-form
  text: |-
    ### What happened?

    The map stays blank when I open a saved hiking route on a metered connection.

    ### Version

    2.14.1

    ### Is there an existing issue for this?

    - [X] I have searched the existing issues

    ### Relevant log output

    ```shell
    W/TileCache: skip prefetch (metered), workaround for #3
    E/MapView: no tiles
    ```
  links: []
- where: issue
  kind: prose
  text: |-
    Second of the four steps in #65 (leaving the old warehouse). Here we only copy the data, nobody reads from the new place yet.
  links: ['this part-of #65']
- where: issue
  kind: upstream
  text: |-
    Delayed trains jump to the top of the departure board. The bug sits upstream in octo/signals#8, and we can't do anything on our side until they release it.
  links: [this depends-on octo/signals#8]
- where: issue
  kind: html-comment
  text: |-
    <!-- Is this blocked by another issue? Then write "Blocked by #12" here. -->

    The cart badge shows 0 after coming back from the payment provider. Reloading helps.
  links: []
- where: issue
  kind: uses
  text: |-
    Letter page for the alumni office: choose recipients, choose a template, print. It uses the address picker from #45, so no new search field please.
  links: ['maybe this uses #45']
- where: issue
  kind: integrates
  text: |-
    Control room, main screen

    Integrates #24 and #26 into one view: pump states on the left, alarms on the right. Operators asked for a dark background.
  links: ['this integrates #24', 'this integrates #26']
- where: issue
  kind: checklist
  text: |-
    Release day 2.8

    - [ ] freeze translations
    - [ ] smoke test on the old iPad
    - [ ] update the store screenshots
    - [ ] tell support
    - [ ] cake
  links: []
- where: issue
  kind: umbrella
  text: |-
    Umbrella for everything around the summer sale. Children: #71, #72, #73.
  links: ['#71 part-of this', '#72 part-of this', '#73 part-of this']
- where: issue
  kind: maybe-duplicate
  text: |-
    The scanner app freezes when two nurses log in with the same badge. Possibly the same as #5, can someone with access to the server logs check?
  links: ['mentions #5']
- where: issue
  kind: label
  text: |-
    Sub-task of #88

    Write the seed data for the demo farm: 3 barns, 40 cows, one of them sick.
  links: ['this part-of #88']
- where: issue
  kind: no-reference
  text: |-
    Tide tables are off by one hour since Sunday. Two skippers reported it. I guess it's daylight saving again.
  links: []
- where: issue
  kind: prerequisites
  text: |-
    Open the back entrance with the student card.

    ### Prerequisites
    - [ ] #12 is merged
    - [ ] the new badge reader has been delivered

    ### Tasks
    - [ ] add the door to the plan
    - [ ] test with an expired card
  links: ['this depends-on #12']
- where: issue
  kind: feeds
  text: |-
    Hourly truck telemetry

    Fed by: octo/ferry#20
    Feeds: #67
    Retention: 90 days
  links: [octo/ferry#20 feeds this, 'this feeds #67']
- where: issue
  kind: flaky-test
  text: |-
    `test_seat_map_rotates` fails in roughly one of fifteen runs. Seen on #51 and again today on #53, neither of which goes anywhere near the seat map.
  links: ['mentions #51', 'mentions #53']
- where: issue
  kind: cleanup
  text: |-
    Now that #34 is merged we can delete the polling loop and its three settings. Good first issue.
  links: ['mentions #34']
- where: issue
  kind: prose
  text: |-
    Remove the `new_triage` flag and the old triage page.

    Don't start before #46 has been live for two weeks, the night shift needs a way back.
  links: ['this depends-on #46']
- where: issue
  kind: denial
  text: |-
    I know this looks like #22, but it isn't. There the whole quest log is gone, here only the finished quests disappear, and only after fast travel.
  links: ['mentions #22']
- where: issue
  kind: fields
  text: |-
    Blocked-by: none
    Blocks: #60
    Component: bootloader

    Reserve 64 KiB at the end of flash for the crash dump.
  links: ['#60 depends-on this']
- where: issue
  kind: other-site
  text: |-
    Infusion pumps report the wrong ward after being moved. The manufacturer has it in their tracker as [#77](https://support.pumpworks.example/tickets/77) and promises a fix for June.
  links: []
- where: issue
  kind: fields
  text: |-
    Epic: #7
    Points: 5
    Persona: weekend shopper

    Let people change the pickup store after paying.
  links: ['this part-of #7']
- where: issue
  kind: spike
  text: |-
    Spike (max. 2 days): can our message broker keep the order of readings per meter?

    #68 can't go ahead without an answer, so please write it down here even if it is "no".
  links: ['#68 depends-on this']
- where: issue
  kind: no-reference
  text: |-
    The upgrade to Node 22 is blocked by our hosting company, they only offer 20 until autumn. Opening this so that nobody asks again.
  links: []
- where: issue
  kind: similar
  text: |-
    Like #49, but for the tablet app: show the allergy banner on every page and not just on the first.
  links: ['mentions #49']
- where: issue
  kind: coordinates
  text: |-
    Harbour day, 14 September

    This issue coordinates #15, #16 and octo/ferry#33. Dates and contact people are kept here, technical discussion stays in the three issues.
  links: ['this coordinates #15', 'this coordinates #16', this coordinates octo/ferry#33]
- where: issue
  kind: address
  text: |-
    Show the car deck's free metres in the booking form.

    Depends on https://github.com/octo/ferry/pull/14
  links: [this depends-on octo/ferry#14]
- where: issue
  kind: quote
  text: |-
    From a support mail:

    > My order page says "blocked by #11". What have I done wrong?

    That's an internal note which leaks into the customer view. Please hide it.
  links: []
- where: issue
  kind: other-items
  text: |-
    Notes from the roadmap meeting

    - #80 goes first because #82 is blocked by it
    - #83 is nice to have
    - nobody wants to own the fax gateway
  links: ['mentions #80', 'mentions #82', 'mentions #83']
- where: issue
  kind: prose
  text: |-
    Invoices in Swiss francs are rounded to the cent, should be 5 cents. Needs the rounding helper from #56 to land before anyone can start.
  links: ['maybe this depends-on #56']
- where: issue
  kind: html-details
  text: |-
    Astronomy club wants to book the dome for a whole night, the form stops at midnight.

    <details>
    <summary>Links</summary>

    Parent: #1
    See also: #29

    </details>
  links: ['this part-of #1', 'mentions #29']
- where: issue
  kind: no-reference
  text: |-
    Boss music doesn't loop, it just stops after 2:40. In a fight that takes four minutes that gets very quiet.
  links: []
- where: issue
  kind: fields
  text: |-
    Waiting for: LOCK#7 (door controller API)
    Severity: low

    Show the battery level of each lock in the caretaker's list.
  links: [this depends-on LOCK#7]
- where: issue
  kind: prose
  text: |-
    Appointments made from Lisbon show up an hour late in Madrid. This is one of the timezone bugs that make up epic #37.
  links: ['this part-of #37']
- where: issue
  kind: number-in-world
  text: |-
    Locker #12 in the main hall opens when somebody scans a parcel for the one next to it.
  links: ['mentions #12']
  debatable: a locker's number, not an issue, though GitHub links it
- where: issue
  kind: condition
  text: |-
    Idea: print the seed packets ourselves. If the board approves the budget, this becomes part of #55. Until then it's only an idea.
  links: ['mentions #55']
- where: issue
  kind: duplicate
  text: |-
    Same as #90, my phone sent the form twice. Sorry, please ignore this one.
  links: ['this duplicates #90']
- where: issue
  kind: prose
  text: |-
    The anomaly detector wakes up the on-call person for every public holiday. We'd like a calendar in front of it.

    The calendar table itself is made in #76 and this can't be built without it.
  links: ['this depends-on #76']
- where: issue
  kind: agent-issue
  text: |-
    ## Task
    Add retry with backoff to the lab result importer.

    ## Background
    - Belongs to: #13
    - Blocked by: nothing
    - Similar code: `importers/xray.py`, added in #42

    ## Done when
    - [ ] three retries, then an entry in the dead letter table
    - [ ] metrics are exported
  links: ['this part-of #13', 'mentions #42']
- where: issue
  kind: prose
  text: |-
    Teachers can't upload a syllabus larger than 5 MB. The limit comes from the old file store, so this has to sit tight till #84 has replaced that.
  links: ['this depends-on #84']
- where: pull
  kind: closing
  text: |-
    Fixes #12

    The quantity selector allowed 0, which then produced an empty parcel label.
  links: ['this closes #12']
- where: pull
  kind: template
  text: |-
    ## What does this PR do?
    Adds a "print wristband" button to the admission screen.

    ## Related issue
    Closes #45

    ## Checklist
    - [x] I have added tests
    - [x] I have updated the manual
    - [ ] Screenshots for the training team
  links: ['this closes #45']
- where: pull
  kind: agent-pull
  text: |-
    ## Summary
    - Cache compiled shaders per driver version
    - Drop the cache when the game is updated

    ## Test plan
    - [x] `make test`
    - [x] Cold and warm start on the Steam Deck

    Resolves #23

    🤖 Generated by the build agent
  links: ['this closes #23']
- where: pull
  kind: no-reference
  text: |-
    Bumps the CI image to Debian 12. Nothing else changes.
  links: []
- where: pull
  kind: closing-several
  text: |-
    One wrong unit, two symptoms. Closes #2, closes #3. Also relates to #4, but the sensor there needs new hardware.
  links: ['this closes #2', 'this closes #3', 'mentions #4']
- where: pull
  kind: closing-comma
  text: |-
    Closes #30, #31

    Course codes may now contain a dash.
  links: ['this closes #30', 'mentions #31']
- where: pull
  kind: stacked
  text: |-
    Stacked on #58, please review that one first. Only the last two commits are new here.
  links: ['this depends-on #58']
- where: pull
  kind: part
  text: |-
    Part of #9. No visible change yet, this only adds the tables for the loyalty points.
  links: ['this part-of #9']
- where: pull
  kind: closing-denied
  text: |-
    Better logging around the modem start-up. This does not fix #17, it only helps us to see what's going on.
  links: ['this closes #17']
- where: pull
  kind: revert
  text: |-
    Reverts #41. It made the night shift roster crash for anyone with more than one contract.
  links: ['mentions #41']
- where: pull
  kind: no-reference
  text: |-
    Fix a typo on the exam registration page ("sucessful").
  links: []
- where: pull
  kind: closing-elsewhere
  text: |-
    Sends the aspect as a number again, the old displays can't read strings.

    Fixes octo/signals#6
  links: [this closes octo/signals#6]
- where: pull
  kind: html-comment
  text: |-
    <!-- Link the issue, e.g. "Fixes #10" -->

    ### Description
    Sort the ingredient list by weight, as the food regulation asks for.

    ### How was this tested?
    Manually, with the three longest recipes.
  links: []
- where: pull
  kind: implements
  text: |-
    Implements #27 with one difference: the guild bank has 60 slots and not 64, since the icon sheet has ten columns.
  links: ['this implements #27']
- where: pull
  kind: merge-order
  text: |-
    Reads the arrival time from the new endpoint.

    ⚠️ Do not merge before octo/ferry#40 is deployed.
  links: [this depends-on octo/ferry#40]
- where: pull
  kind: follow-up
  text: |-
    Picks up the review remarks that came in after #61 had been merged: better names, one test more, no change in behaviour.
  links: ['mentions #61']
- where: pull
  kind: release-notes
  text: |-
    ## 3.4.0 (2024-05-02)

    ### Features
    * show stock per branch (#64)

    ### Bug Fixes
    * keep the filter after going back (#62), closes #50
  links: ['mentions #64', 'mentions #62', 'this closes #50']
- where: pull
  kind: merge-order
  text: |-
    Makes `patient_id` mandatory.

    The order matters, or the migration fails: #70 has to be merged first, then this, and #71 only after this.
  links: ['this depends-on #70', '#71 depends-on this']
- where: pull
  kind: found-while
  text: |-
    The queue worker could take the same job twice. Found this while looking at #19, no ticket of its own.
  links: ['mentions #19']
- where: pull
  kind: keyword-apart
  text: |-
    Fixes the slow start that came in with #36. We were reading the whole font folder, twice.
  links: ['mentions #36']
- where: pull
  kind: closing-colon
  text: |-
    drivers: i2c: release the bus after a timeout

    The bus stayed low when a slave went away in the middle of a transfer.

    Fixes: #53
    Tested-by: Ines Duarte
    Signed-off-by: Per Lindqvist
  links: ['this closes #53']
- where: pull
  kind: closing-address
  text: |-
    Foot passengers with a bike are now counted once.

    Closes https://github.com/octo/ferry/issues/21
  links: [this closes octo/ferry#21]
- where: pull
  kind: second-try
  text: |-
    Second attempt after #47, this time without touching the save format.
  links: ['mentions #47']
- where: pull
  kind: blocked
  text: |-
    Draft. Signs the firmware image in CI.

    Blocked by #78: we have no place to keep the key yet.
  links: ['this depends-on #78']
- where: pull
  kind: bot-bump
  text: |-
    Bumps `parquet-tools` from 1.8.0 to 1.8.2.

    <details>
    <summary>Release notes</summary>
    <blockquote>
    <ul>
    <li>Fix reading of empty row groups (<a href="https://tracker.parquet-tools.example/44">#44</a>)</li>
    </ul>
    </blockquote>
    </details>
  links: []
- where: pull
  kind: uses
  text: |-
    Absence form for lab courses. It uses the date picker from #52, which is already on main.

    Closes #49
  links: ['maybe this uses #52', 'this closes #49']
- where: pull
  kind: integrates
  text: |-
    Integrates octo/signals#15 into the dispatcher's map, so that red signals show up without a reload.
  links: [this integrates octo/signals#15]
- where: pull
  kind: template
  text: |-
    **Ticket:** #65
    **Type:** refactoring
    **Risk:** low
    **Rollback:** revert the commit

    Splits the 2000-line price calculator into four files.
  links: ['mentions #65']
- where: pull
  kind: replaces
  text: |-
    Replaces #13, which had become impossible to rebase. Same idea, smaller diff.

    Fixes #11
  links: ['mentions #13', 'this closes #11']
- where: pull
  kind: question
  text: |-
    New soil moisture chart. Works on my machine with last year's data.

    Open question for the reviewers: should this wait for #24, or do we ship it with the old colours?
  links: ['mentions #24']
- where: pull
  kind: no-reference
  text: |-
    No issue for this one. I was annoyed by the warning at start-up, so I removed its cause.
  links: []
- where: pull
  kind: two-relations
  text: |-
    Residents can open the bike cellar with their phone.

    Fixes #5
    Needs LOCK#3 on the server side, otherwise every request ends in a 404.
  links: ['this closes #5', this depends-on LOCK#3]
- where: pull
  kind: code-block
  text: |-
    The commit hook now refuses messages without a ticket number. This passes:

    ```
    git commit -m "fixes #4: round shipping costs"
    ```

    and "quick fix" does not.
  links: []
- where: pull
  kind: reverse
  text: |-
    Publishes the type definitions as a package of their own. Unblocks #39, the mobile team has been copying them by hand.
  links: ['#39 depends-on this']
- where: pull
  kind: closing-in-passing
  text: |-
    Shows the oxygen trend over 24 hours. This needs #20, which fixes #18, so it will stay a draft for a few days.
  links: ['this depends-on #20', 'this closes #18']
- where: pull
  kind: closing
  text: |-
    fix #14 - enemies no longer walk through closed doors (they knock now)
  links: ['this closes #14']
- where: pull
  kind: backport
  text: |-
    Backport of #68 to the 2.x branch. Clean cherry-pick.
  links: ['mentions #68']
- where: pull
  kind: part
  text: |-
    Belongs to the paperless ward epic (#25).

    - replaces the printed meal card with a page
    - keeps the old PDF for kitchens without a tablet
  links: ['this part-of #25']
- where: pull
  kind: closing-several
  text: |-
    Clears out the small stuff before the term starts.

    - Closes #6
    - Closes #7
    - Closes #10
  links: ['this closes #6', 'this closes #7', 'this closes #10']
- where: pull
  kind: no-reference
  text: |-
    Adds tests for the VAT table. No production code was touched.
  links: []
- where: pull
  kind: closing-partly
  text: |-
    Partially resolves #29: uploads can be resumed, downloads will come in another PR.
  links: ['this closes #29']
- where: pull
  kind: past
  text: |-
    Ready for review at last. It had been blocked by #51 since April; that's merged, and I've rebased.
  links: ['mentions #51']
- where: pull
  kind: duplicate
  text: |-
    Edit: I overlooked #75, this PR is a duplicate of it. Leaving it open until tomorrow in case somebody wants the test.
  links: ['this duplicates #75']
- where: pull
  kind: template
  text: |-
    #### Related issues
    Closes #33

    #### Depends on
    n/a

    #### Notes for QA
    Try it with a basket of more than 99 items, and with a very slow connection.
  links: ['this closes #33']
- where: pull
  kind: feeds
  text: |-
    Writes the cleaned meter readings to `silver.readings`. This feeds #85, where they get turned into monthly bills.
  links: ['this feeds #85']
- where: pull
  kind: agent-pull
  text: |-
    ## Changes
    - `scheduler.py`: skip rooms that are under renovation
    - `rooms.csv`: new column `closed_until`

    ## Linked work
    - Closes #59
    - Part of #40
    - Follow-up: #60

    ## Verification
    Ran the scheduler for week 41, no clashes.
  links: ['this closes #59', 'this part-of #40', 'mentions #60']
- where: pull
  kind: waiting
  text: |-
    The code is finished, but the translators aren't: #87 must be in before we can merge this, or half of the shop will be in English.
  links: ['this depends-on #87']
- where: pull
  kind: addresses
  text: |-
    Addresses #34 by showing the remaining ink in percent.
  links: ['mentions #34']
  debatable: '''addresses'' may be read as closing the issue, though GitHub does not'
- where: pull
  kind: closing-sentence
  text: |-
    The elevator music kept playing after leaving the elevator. It turned out that we never stopped the channel, only the fade. That resolves #79, and the memory leak on long sessions is gone as well.
  links: ['this closes #79']
- where: pull
  kind: mention
  text: |-
    Small step ahead of the big rename: all table names now live in one file. See #32 for the discussion.
  links: ['mentions #32']
- where: comment
  kind: fr-prose
  text: |-
    Je ne peux pas avancer tant que #18 n'est pas livré, le format des ordonnances va encore changer.
  links: ['this depends-on #18']
- where: comment
  kind: fr-label
  text: |-
    Doublon de #26, je ferme.
  links: ['this duplicates #26']
- where: comment
  kind: fr-no-reference
  text: |-
    Merci pour le retour ! Vous êtes sur quelle version du thème ? Chez moi le panier s'affiche correctement.
  links: []
- where: comment
  kind: fr-part
  text: |-
    Je rattache ce ticket à l'épopée #2 (refonte de l'espace étudiant), il y sera plus visible.
  links: ['this part-of #2']
- where: comment
  kind: fr-question
  text: |-
    On attend vraiment #35 pour ça ? Il me semblait qu'on pouvait lire le capteur directement.
  links: ['mentions #35']
- where: comment
  kind: fr-fixed-by
  text: |-
    C'est corrigé par #48, déployé ce matin sur les bornes de Lyon et de Grenoble.
  links: ['#48 closes this']
- where: comment
  kind: fr-past
  text: |-
    On était bloqués par #21 jusqu'à la semaine dernière. Plus maintenant, je reprends lundi.
  links: ['mentions #21']
- where: comment
  kind: fr-fields
  text: |-
    Point du 14/03
    - avancement : 60 %
    - en attente de : #73
    - prochaine démo : jeudi
  links: ['this depends-on #73']
- where: comment
  kind: fr-denial
  text: |-
    Rien à voir avec #40 : là-bas c'est le son qui saute, ici c'est l'image qui se fige au changement de niveau.
  links: ['mentions #40']
- where: comment
  kind: fr-reverse
  text: |-
    Attention, #66 est bloqué par ce ticket et le labo s'impatiente. On peut le passer en haut de la pile ?
  links: ['#66 depends-on this']
- where: comment
  kind: fr-no-reference
  text: |-
    Testé sur trois cartes, l'interruption arrive bien. Pour moi c'est bon.
  links: []
- where: comment
  kind: fr-quote
  text: |-
    > Ça dépend de #9, non ?

    Plus besoin, on a trouvé un autre fournisseur pour les étiquettes.
  links: []
- where: comment
  kind: fr-prose
  text: |-
    Il nous faut d'abord les nouveaux codes postaux (#55), sinon la moitié des livraisons part au mauvais dépôt. Je mets donc le ticket au frigo.
  links: ['maybe this depends-on #55']
- where: comment
  kind: fr-other-items
  text: |-
    Petit rappel pour la réunion : #31 dépend de #32, et personne n'a encore commencé #32.
  links: ['mentions #31', 'mentions #32']
- where: comment
  kind: fr-duplicate
  text: |-
    Même problème que #4, même trace, même serveur. On continue la discussion là-bas et je clos ici.
  links: ['this duplicates #4']
- where: comment
  kind: fr-mention
  text: |-
    Pour info, la doc de l'automate est en pièce jointe dans #61.
  links: ['mentions #61']
- where: comment
  kind: fr-part
  text: |-
    J'ai créé #82 et #83, deux sous-tâches de ce ticket : une pour le serveur, une pour l'appli des infirmières.
  links: ['#82 part-of this', '#83 part-of this']
- where: issue
  kind: fr-fields
  text: |-
    **Ticket parent :** #10
    **Bloqué par :** #11
    **Charge :** 2 j

    Afficher le délai de retour sur la fiche produit.
  links: ['this part-of #10', 'this depends-on #11']
- where: issue
  kind: fr-bug
  text: |-
    ### Comportement constaté
    Le score passe en négatif quand on quitte la partie pendant le bonus.

    ### Comportement attendu
    Le score reste à zéro.

    ### Étapes
    1. Lancer le mode arcade
    2. Attraper l'étoile
    3. Quitter
  links: []
- where: issue
  kind: fr-prose
  text: |-
    Les enseignants veulent saisir les notes depuis leur téléphone. Cette page dépend de la nouvelle authentification (#36), inutile de commencer avant.
  links: ['maybe this depends-on #36']
- where: issue
  kind: fr-epic
  text: |-
    ## Chantier : urgences sans papier

    Sous-tickets :
    - [ ] #41 fiche d'accueil
    - [ ] #42 bracelet
    - [x] #43 lecteur de codes-barres
  links: ['#41 part-of this', '#42 part-of this', '#43 part-of this']
- where: issue
  kind: fr-follow-up
  text: |-
    Suite à #57 : il reste deux écrans où la date est au format américain (l'historique et l'export PDF).
  links: ['mentions #57']
- where: issue
  kind: fr-no-reference
  text: |-
    Depuis la mise à jour, la pompe redémarre toutes les six heures. Aucun message dans le journal. Firmware 1.9, carte verte.
  links: []
- where: issue
  kind: fr-part
  text: |-
    Sous-tâche de #5.

    Importer les relevés de 2019 à 2021. Les fichiers sont sur le disque partagé, certains ont des colonnes en trop.
  links: ['this part-of #5']
- where: issue
  kind: fr-maybe
  text: |-
    Le paiement en trois fois échoue avec certaines cartes belges. C'est peut-être un doublon de #69, je n'ai pas accès aux détails.
  links: ['mentions #69']
- where: issue
  kind: fr-reverse
  text: |-
    Obtenir le certificat pour le domaine de la billetterie.

    Bloque : #74
    Responsable : Awa
  links: ['#74 depends-on this']
- where: issue
  kind: fr-uses
  text: |-
    Tableau de bord du service achats. Il utilise les données nettoyées de #28, pas celles de l'ancien entrepôt.
  links: ['maybe this uses #28']
- where: issue
  kind: fr-condition
  text: |-
    Prévoir une version sans connexion pour les refuges de montagne. Si on garde la carte actuelle, il faudra attendre #50. Sinon, rien ne presse.
  links: ['mentions #50']
- where: issue
  kind: fr-feeds
  text: |-
    Collecte des températures des serres, toutes les cinq minutes.

    Alimente #77 (alertes gel).
  links: ['this feeds #77']
- where: issue
  kind: fr-prose
  text: |-
    Il faut pouvoir annuler un transfert de patient. On ne pourra s'y mettre qu'une fois #15 terminé, parce que le statut "annulé" n'existe pas encore en base.
  links: ['this depends-on #15']
- where: issue
  kind: fr-html-comment
  text: |-
    <!-- Si le ticket est bloqué, indiquez par quoi : "Bloqué par #1" -->

    La recherche par ISBN ne trouve rien quand on colle un espace à la fin.
  links: []
- where: issue
  kind: fr-coordinates
  text: |-
    Ce ticket coordonne #62 et octo/signals#19 pour la bascule du 3 juin. Merci de noter ici l'heure exacte de chaque coupure.
  links: ['this coordinates #62', this coordinates octo/signals#19]
- where: issue
  kind: fr-mention
  text: |-
    Le bouton "Payer" est gris sur gris. On avait eu la même remarque dans #23 pour la page de connexion.
  links: ['mentions #23']
- where: issue
  kind: fr-upstream
  text: |-
    Afficher le retard des navettes dans l'appli du campus.

    Prérequis : octo/ferry#37
  links: [this depends-on octo/ferry#37]
- where: pull
  kind: fr-closing
  text: |-
    Closes #8

    Le code promo est maintenant vérifié avant les frais de port.
  links: ['this closes #8']
- where: pull
  kind: fr-template
  text: |-
    ## Description
    Ajoute la vérification du groupe sanguin à l'impression.

    ## Ticket lié
    Fixes #22

    ## À vérifier
    - [x] Tests
    - [x] Relecture par un médecin
  links: ['this closes #22']
- where: pull
  kind: fr-ferme
  text: |-
    Ferme #47. Les ombres ne clignotent plus quand la caméra passe sous le pont.
  links: ['this closes #47']
- where: pull
  kind: fr-no-reference
  text: |-
    Petite mise à jour des dépendances, rien de cassé chez moi.
  links: []
- where: pull
  kind: fr-depends
  text: |-
    Nouvelle page d'inscription aux travaux pratiques.

    À fusionner après #64, qui crée les groupes.
  links: ['this depends-on #64']
- where: pull
  kind: fr-part
  text: |-
    Cette PR fait partie de #30 (passage au nouveau bus de messages). Elle ne touche que les alertes.
  links: ['this part-of #30']
- where: pull
  kind: fr-mention
  text: |-
    Corrections après la relecture de #51 : noms de variables, un commentaire faux, deux tests en double.
  links: ['mentions #51']
- where: pull
  kind: fr-closing-comma
  text: |-
    Nettoyage des doublons dans le fichier clients.

    Fixes #16, #17
  links: ['this closes #16', 'mentions #17']
- where: pull
  kind: fr-implements
  text: |-
    Implémente #39 : le badge ouvre aussi la salle de musique, de 8 h à 22 h.
  links: ['this implements #39']
- where: pull
  kind: fr-agent
  text: |-
    ## Résumé
    - lecture du capteur d'humidité toutes les 30 s
    - valeur moyenne sur 5 mesures

    ## Tests
    - [x] `pio test -e native`
    - [ ] essai sur la carte

    Résout #71
  links: ['this closes #71']
- where: pull
  kind: fr-revert
  text: |-
    Annule #44, les factures partaient deux fois. On refera ça proprement après les soldes.
  links: ['mentions #44']
- where: pull
  kind: fr-code
  text: |-
    Ajoute au guide de contribution un exemple de message de commit (`fixes #12`) et la liste des relecteurs.
  links: []
- where: pull
  kind: fr-two-relations
  text: |-
    L'export vers la comptabilité gère enfin les avoirs.

    Closes #81. Nécessite LOCK#6, à déployer avant.
  links: ['this closes #81', this depends-on LOCK#6]
- where: pull
  kind: fr-question
  text: |-
    Première version du tri des analyses par urgence. Est-ce que je dois aussi traiter #86 ici, ou on le garde pour plus tard ?
  links: ['mentions #86']
- where: pull
  kind: fr-reverse
  text: |-
    Ajoute l'identifiant du vaisseau dans les sauvegardes. #90 en a besoin pour pouvoir afficher la flotte.
  links: ['#90 depends-on this']
- where: pull
  kind: fr-no-reference
  text: |-
    Traduction de la page "Mentions légales" en breton. Relue par Gwenaëlle.
  links: []
- where: comment
  kind: non-native
  text: |-
    Hello, I can not make continue here before #19 is merge. Please somebody look, the client ask me each day.
  links: ['this depends-on #19']
- where: comment
  kind: mixed-fr-en
  text: |-
    Vu avec le PO : on est blocked par #45, donc pas dans ce sprint. Next grooming mardi.
  links: ['this depends-on #45']
- where: comment
  kind: non-native
  text: |-
    I have the same problem since yesterday, also with the Chrome. After delete of the cookies it goes again.
  links: []
- where: comment
  kind: non-native
  text: |-
    This is double with #53, I close it. Sorry, I did not searched good.
  links: ['this duplicates #53']
- where: comment
  kind: mixed-de-en
  text: |-
    Kurzes Update: the new valve firmware is on all test benches. Den Log habe ich bei #38 angehängt, if anyone wants to compare.
  links: ['mentions #38']
- where: comment
  kind: non-native-question
  text: |-
    Sorry for my english. It is need to wait #27 or I can begin already with the translation of menu?
  links: ['mentions #27']
- where: comment
  kind: non-native
  text: |-
    Ok understood. Then this task is belong to #70, I will put there the label also.
  links: ['this part-of #70']
- where: issue
  kind: non-native
  text: |-
    When I push the button for print the ticket of parking, it come two tickets. One is empty. Printer is model KP-80.
  links: []
- where: issue
  kind: mixed-es-en
  text: |-
    Reporte semanal de vacunas

    - Owner: Lucía
    - Depends on: #58
    - Deadline: viernes

    Hay que sumar las dosis por barrio, not by clinic.
  links: ['this depends-on #58']
- where: issue
  kind: non-native
  text: |-
    We must to show the price with the tax for the customers from Poland. For this we need at first that #24 is ready, because now the tax is not in the database.
  links: ['this depends-on #24']
- where: issue
  kind: mixed-fr-en
  text: |-
    [Tracking] Migration vers le nouveau LMS

    Child issues :
    - #46 import des cours
    - #47 comptes invités
    - #48 single sign-on

    Go-live prévu le 1er septembre.
  links: ['#46 part-of this', '#47 part-of this', '#48 part-of this']
- where: issue
  kind: non-native
  text: |-
    The hero is fall through the bridge in level 7. It was reported already in #3 and closed, but in my version 1.4 it is still like this.
  links: ['mentions #3']
- where: issue
  kind: mixed-de-en
  text: |-
    Feature request: Lieferschein als PDF per Mail.

    Gehört zu Epic #20. Nice to have, kein Stress.
  links: ['this part-of #20']
- where: pull
  kind: non-native
  text: |-
    Fix #28. Now the sensor is not anymore sleeping when the battery is full.
  links: ['this closes #28']
- where: pull
  kind: mixed-fr-en
  text: |-
    Quick fix sur le header mobile, le logo débordait. Closes #56
  links: ['this closes #56']
- where: pull
  kind: non-native
  text: |-
    I added the Ukrainian language for all the game. Some strings I did not understand, I marked them with TODO.
  links: []
- where: pull
  kind: non-native
  text: |-
    Here is new reader for the old tape archives. Please not merge it yet! It must to wait for #67, there is the new column which I read.
  links: ['this depends-on #67']
- where: pull
  kind: mixed-pt-en
  text: |-
    Refactor do módulo de estoque. No behaviour change, só organização. Contexto em #9.
  links: ['mentions #9']
- where: pull
  kind: non-native
  text: |-
    With this the teacher can download the list of presence in Excel. It solves the wish of Mrs. Kowalska.

    Resolves #72
  links: ['this closes #72']
- where: pull
  kind: mixed-it-en
  text: |-
    Aggiunge il retry al job notturno. Temporary, until we have a real queue.

    Resolves: #41
  links: ['this closes #41']

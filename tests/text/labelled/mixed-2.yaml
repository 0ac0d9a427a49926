- where: issue
  kind: field
  text: |-
    **Parent:** #3
    **Owner:** Marta
    **Due:** end of sprint 14

    The waiting-list page counts people twice when they sign up for a morning and an evening class. Reception has been correcting the numbers by hand since September.
  links: ['this part-of #3']
- where: issue
  kind: long-prose
  text: |-
    The wards have been asking for a printable rota since spring. At the moment the head nurse takes screenshots of the calendar, pastes them into a document and pins that to the board in the corridor, which means that every swap after Monday noon is missing from the paper.

    What we want is one A3 page per ward, two weeks, names only, no phone numbers. Night shifts shaded, because the printer in the basement does not do colour. It should come out of the system on Friday at 16:00 and again whenever somebody presses the button.

    I talked to the data protection officer about names on a wall. She is fine with it in principle but wants her review (#17) finished before anything is printed, so nothing can be signed off here until that is done.

    Wards 2 and 5 volunteered as pilots.
  links: ['this depends-on #17']
- where: issue
  kind: epic-list
  text: |-
    # Epic: move the photo archive off the old NAS

    The NAS is out of warranty in March and nobody wants to find out what happens in April.

    ## Sub-issues
    - [x] #21 inventory of what is actually on it
    - [ ] #22 agree folder names with the press office
    - [ ] #23 copy job, throttled during office hours
    - [ ] #24 switch the picture search to the new location
  links: ['#21 part-of this', '#22 part-of this', '#23 part-of this', '#24 part-of this']
- where: issue
  kind: bug-template
  text: |-
    **Describe the bug**
    The date picker jumps to January 1970 when I clear the field with the keyboard.

    **To reproduce**
    1. Open any booking
    2. Tab to "Return date"
    3. Press Delete

    **Expected**
    Empty field.

    **Version**
    5.2.1, Firefox 128, Windows 11

    **Related issues**
    none that I could find
  links: []
- where: issue
  kind: data-science
  text: |-
    Retrain the churn model on the third quarter

    AUC on the live sample went from 0.81 to 0.74 between July and September, most likely because of the new tariff. Same features as last time, plus tariff id and months since the last complaint.

    The training table comes out of #26 and there is nothing to train on before that one is finished. I have reserved the GPU machine for the 14th, tell me early if that date moves.
  links: ['this depends-on #26']
- where: issue
  kind: design
  text: |-
    Event card, final version

    - width 320, radius 8, shadow level 2
    - title two lines at most, then an ellipsis
    - sold-out badge in #C0392B, text white
    - hover: border #0A5C8F, no movement please

    The card uses the spacing scale from #31, so no hard-coded pixels for the paddings. Figma frame is called "Card / Event / v7".
  links: ['maybe this uses #31']
- where: issue
  kind: translation
  text: |-
    German texts for the checkout

    Around 140 strings, of which 60 are new. I can do about 50 an evening.

    Please note that I am waiting for the string freeze (#40). Last time I translated the delivery page three times because the English changed under my hands, and I would rather not repeat that.

    Glossary questions so far: do we say "Warenkorb" or "Einkaufswagen"? Formal or informal address?
  links: ['maybe this depends-on #40']
- where: issue
  kind: sysadmin-field
  text: |-
    Upgrade PostgreSQL on db-2 from 13 to 16

    Window: Sunday 02:00 to 05:00
    Rollback: snapshot, about 20 minutes
    Who: Pieter, Anouk on call
    Blocks: #12, LOCK#7

    Pre-checks
    - extensions available for 16 (postgis, pg_trgm)
    - replica lag under 5 s
    - backup from Saturday restored once on the test box
  links: ['#12 depends-on this', LOCK#7 depends-on this]
- where: issue
  kind: test-plan
  text: |-
    Manual test round for the 3.8 candidate

    Devices: iPhone SE, Pixel 6, the cheap Samsung tablet from the shop floor.

    | Area | Tester | Notes |
    |---|---|---|
    | Login | Ines | try the scenario from #5 again |
    | Gift cards | Tom | amounts with cents, see #6 |
    | Offline mode | Ines | put the tablet in the metal cupboard |

    Write findings as new issues and label them `3.8-rc`.
  links: ['mentions #5', 'mentions #6']
- where: issue
  kind: question
  text: |-
    How do other teams archive closed projects?

    We have about 300 and the project dropdown has become unusable. I found #13, which looks like it was meant to give us an archive flag. Is it still planned? And would archived projects keep their invoices visible for accounting?
  links: ['mentions #13']
- where: issue
  kind: launch-plan
  text: |-
    Launch week, who does what when

    This issue coordinates #41 (website copy), #42 (press kit) and octo/signals#6 (server capacity). Daily check-in here at 9:15, one line per person is enough.

    Monday: copy frozen
    Tuesday: press kit to the agency
    Wednesday: load test
    Thursday: go, 10:00
    Friday: cake
  links: ['this coordinates #41', 'this coordinates #42', this coordinates octo/signals#6]
- where: issue
  kind: user-story
  text: |-
    As a librarian I want to renew all loans of one reader at once, so that the queue at the desk moves faster on Saturdays.

    Acceptance criteria
    - One button "Renew all" on the reader page
    - Items reserved by somebody else are skipped and listed
    - The receipt shows the new due dates
    - Works with the barcode scanner only, no mouse

    Wireframes are attached to #14.
  links: ['mentions #14']
- where: issue
  kind: pipeline
  text: |-
    Nightly occupancy numbers per car park

    Count entries minus exits at the barriers, correct the drift at 04:00 when the car parks are empty, write one row per hour.

    The result feeds #52, where the managers will finally see it without asking me for a spreadsheet.

    Known problem: barrier 3 at the station counts motorbikes as half a car. I leave that as it is for now.
  links: ['maybe this feeds #52']
- where: issue
  kind: own-duplicate
  text: |-
    Export to Excel drops leading zeros from postcodes

    01067 becomes 1067, and the mailing house sends everything back.

    Edit: sorry, I searched for "CSV" and not for "spreadsheet". This is a duplicate of #9. I leave it open until somebody has copied my sample file over there.
  links: ['this duplicates #9']
- where: issue
  kind: integration
  text: |-
    Card terminal at the museum shop

    The till and the terminal don't talk to each other, so the volunteers type every amount twice, and at the end of the day the two totals differ by a few euros.

    This integrates LOCK#12 (the terminal driver) into the till software. The driver itself is not touched here.

    Out of scope: refunds, tips, foreign currencies.
  links: [this integrates LOCK#12]
- where: issue
  kind: regression
  text: |-
    Since this morning the newsletter preview is blank for everybody in marketing. Support can still see it, so my guess is permissions. It began right after #28 was deployed, although that might be a coincidence.

    Not urgent today, the next newsletter leaves on Thursday.
  links: ['mentions #28']
- where: issue
  kind: rfc
  text: |-
    RFC: one name for "client", "customer" and "account"

    ## Problem
    The three words mean the same in the interface, and something different in each report.

    ## Proposal
    "Customer" everywhere a human reads it. No renaming of database columns.

    ## Alternatives
    Leave it and write a glossary, as somebody suggested in #33. I believe nobody would open it.

    ## Open points
    What does the French version say today?
  links: ['mentions #33']
- where: issue
  kind: meta-table
  text: |-
    | | |
    |---|---|
    | Requested by | Finance, Mrs Okafor |
    | Blocked by | #47 |
    | Effort | 2 days |
    | Deadline | before the year-end closing |

    Cost centres that were closed during the year have to stay selectable for bookings dated before the closing day. Today they vanish at once and people book on "miscellaneous".
  links: ['this depends-on #47']
- where: issue
  kind: hand-over
  text: |-
    Hand-over while I am on parental leave (back in May)

    - #53: design is approved, Karim has the files. Nothing to do until the agency answers.
    - #54: half done. The branch is called `feature/seat-map`, tests are green, the legend is missing.
    - #55: please don't touch it, the customer changes his mind every week. Let him finish.
    - Invoices of the translators: the folder on the shared drive, approve at the end of the month.

    For anything about the theatre contract ask Lucia, not the theatre.
  links: ['mentions #53', 'mentions #54', 'mentions #55']
- where: issue
  kind: terse
  text: |-
    Dark mode for the kiosk. Needs #56.
  links: ['this depends-on #56']
- where: issue
  kind: sub-task
  text: |-
    Screen reader labels for the seat map

    Sub-task of #60. Only the labels, the keyboard navigation has its own ticket.

    Every seat should be announced as row, number, price group and state, in that order. Please test with NVDA as well, VoiceOver forgives too much.
  links: ['this part-of #60']
- where: issue
  kind: decision
  text: |-
    Delete access logs after 30 days

    Implements: #19 (decision of the security board, 4 March)

    Applies to web1 to web4 and the proxy. The mail gateway has its own retention and stays at 90 days because the provider requires it. After the change, check with `du` that the space really comes back; last year logrotate kept the deleted files open.
  links: ['this implements #19']
- where: issue
  kind: denial
  text: |-
    Search finds nothing when the query contains an apostrophe

    "O'Brien" gives zero hits, "OBrien" finds him. Before anybody merges the two tickets: this is not a duplicate of #25, there the index was simply empty.
  links: ['mentions #25']
- where: issue
  kind: quoted-mail
  text: |-
    Forwarded from the support inbox:

    > Hello, I was told in March that my problem was part of #16 and would be solved by summer. It's October. My invoices still show my old address. Kind regards, H. Lindqvist

    Could somebody from billing look at the address history of this customer? She moved twice in one month, I suspect that the second move was dropped.
  links: []
- where: issue
  kind: log
  text: |-
    Import of the school holidays stops halfway

    ```
    INFO  reading holidays_2025.ics
    WARN  skipped entry, depends on #12 (not loaded)
    ERROR unexpected end of calendar
    ```

    The file opens fine in Thunderbird. Happens with the calendars of two regions, the others are OK.
  links: []
- where: issue
  kind: agent-template
  text: |-
    ## Context
    The notification service sends one e-mail per changed document. Users with large folders receive several hundred e-mails after a bulk rename.

    ## Task
    Group changes of the same folder within a 15-minute window into one digest.

    ## Acceptance criteria
    - [ ] A bulk rename of 500 files produces exactly one e-mail
    - [ ] Users can opt out of digests in their profile
    - [ ] Existing unsubscribe links keep working

    ## Dependencies
    - #45 (event table with folder id)
    - octo/ferry#11 (template engine)
  links: ['this depends-on #45', this depends-on octo/ferry#11]
- where: issue
  kind: agent-template
  text: |-
    ## Goal
    Reduce the cold start of the reporting container from 40 s to below 10 s.

    ## Observations
    - 22 s are spent loading fonts
    - 9 s are spent on a licence check that always succeeds

    ## Dependencies
    None.

    ## Related
    - #46
  links: ['mentions #46']
- where: issue
  kind: release-gate
  text: |-
    Tag 4.2

    We can't tag before these are in: #34, #35.

    Then the usual round: bump the version, regenerate the screenshots for the store, ask Yuki for the Japanese release notes, tell the forum. Please no "just one more small thing" after Wednesday.
  links: ['maybe this depends-on #34', 'maybe this depends-on #35']
- where: issue
  kind: condition
  text: |-
    Plan B for the customer survey

    If legal rejects the current tool in #70, we would have to host the survey ourselves. I'd like to know in advance what that means:

    1. rough cost per year
    2. who answers when it is down
    3. can we import the old answers

    No work beyond an estimate, please.
  links: ['mentions #70']
- where: issue
  kind: pipeline-reverse
  text: |-
    Air quality page for the city website

    Fed by: octo/signals#14
    Refresh: every 10 minutes
    Text level: plain language, the press office reads it before it goes live

    Show a grey dot and not a green one when a station is silent for more than an hour. Last winter we told everybody the air was great while the sensor was frozen.
  links: [octo/signals#14 feeds this]
- where: issue
  kind: coordination-field
  text: |-
    Replace the badge readers in building C

    Coordinated by #8
    Electrician: booked for the 21st, morning
    Spare badges: 40, at the front desk

    People on the third floor have to use the stairs on that day, facility management will put up a sign.
  links: ['#8 coordinates this']
- where: issue
  kind: long-prose
  text: |-
    Audio guide for the new wing

    The new wing opens on 12 June with 34 objects. Curators have written texts for 30 of them. The remaining four are loans, and the lenders want to see every word before it is spoken.

    Recording: two voices, one day in the studio per language. English and Dutch first, Turkish in autumn when the money from the foundation arrives. Each track at most 90 seconds; in the old wing people walk away after that, we measured it.

    This belongs to the accessibility epic (#18), which is also why there must be a transcript of every track and a version with described images. Those cost extra and are already in the budget.

    Contact for the studio is Femke. She is away in week 16.
  links: ['this part-of #18']
- where: issue
  kind: address
  text: |-
    Turn on parcel tracking for business customers

    Texts and settings are ready. We cannot switch this on before https://github.com/octo/ferry/issues/18 is live, otherwise every tracking link ends on an error page.
  links: [this depends-on octo/ferry#18]
- where: issue
  kind: incident
  text: |-
    Certificate of the intranet expired on Saturday

    Timeline
    08:10 first call from the night porter
    08:40 I found the mail from the CA in the spam folder
    09:05 new certificate installed

    Report of the provider: https://status.example.net/incidents/44

    To do: a reminder that reaches more than one person, and a calendar entry that is not mine.
  links: []
- where: issue
  kind: used-by
  text: |-
    Reference list of product categories

    One list, owned by purchasing, published as CSV and JSON every Monday.

    Used by: #63, #64

    Rules for changes: categories are never deleted, only closed. New ones need an English name and an example product.
  links: ['#63 uses this', '#64 uses this']
- where: issue
  kind: research-notes
  text: |-
    Findings from the usability sessions, 5 participants

    - Four found the filter only after a hint.
    - Three ran into the jumping header from #7, one of them gave up there.
    - Nobody understood the word "facet".
    - Everybody liked the map, although nobody needed it for the task.

    Recordings are on the research drive until the end of next month, then I delete them.
  links: ['mentions #7']
- where: issue
  kind: spike
  text: |-
    Spike: can we recognise handwritten delivery notes?

    Two days, no production code. Take the 200 scans from the warehouse in Gdansk, try the two engines we already pay for, and count the wrong article numbers.

    The answer helps us decide whether #38 is worth the trouble.
  links: ['mentions #38']
- where: issue
  kind: plan-table
  text: |-
    Roadmap draft for the second half of the year, for discussion on Tuesday

    | Item | Team | Depends on | Month |
    |---|---|---|---|
    | #61 | Web | #62 | July |
    | #62 | Platform | | June |
    | #65 | Web | supplier | September |

    I moved everything away from August, half of us are gone.
  links: ['mentions #61', 'mentions #62', 'mentions #65']
- where: issue
  kind: status-line
  text: |-
    Status: blocked by LOCK#31
    Priority: medium

    Tenants should be able to open the bicycle cellar with their phone. The lock is mounted and has power, it just doesn't know anybody yet.
  links: [this depends-on LOCK#31]
- where: issue
  kind: past
  text: |-
    Braille labels for the lift buttons in the virtual tour

    Some history, as people keep asking: this was blocked by #2 for most of last year, because we had no 3D model. The model arrived in January, so anybody can take this now. Start with the ground floor.
  links: ['mentions #2']
- where: issue
  kind: survey
  text: |-
    Questionnaire for the sleep study, second wave

    Twelve questions fewer than in the first wave. The questionnaire uses the consent form from #48 without changes, the ethics committee insists on the exact wording.

    - [ ] pilot with 10 people
    - [ ] check reading time on a phone, target 6 minutes
    - [ ] reminder after 3 days, at most one
  links: ['maybe this uses #48']
- where: issue
  kind: umbrella
  text: |-
    Three offices move in the same month and share one van, one electrician and one network person. To stop them from being booked twice, this ticket coordinates #57 (Lyon), #58 (Ghent) and #59 (Turin).

    Rule: nobody phones the moving company directly. Write here, I phone.
  links: ['this coordinates #57', 'this coordinates #58', 'this coordinates #59']
- where: issue
  kind: science
  text: |-
    Calibrate the salinity probes after the storm

    Probes 2, 5 and 9 show a step of 0.4 on the night of the 11th. I'd take bottle samples at the same spots on the next two boat trips and fit a new offset.

    The corrected series feeds #71, so please don't publish monthly means from the raw files in the meantime.
  links: ['maybe this feeds #71']
- where: issue
  kind: departure-board
  text: |-
    Weather warnings on the departure board

    Passengers ask the staff at the pier whether the evening boat is going to run, and the staff look at their private phones.

    With this ticket we integrate octo/signals#21 into the board: yellow and orange warnings as a line at the bottom, red ones full screen. Wording is agreed with the harbour master.
  links: [this integrates octo/signals#21]
- where: issue
  kind: field-list
  text: |-
    Volunteer portal, first public version

    Integrates: #15, #16
    Contact: Noor (volunteers), Stefan (technics)
    Target: open day on 9 September

    One login, one calendar, one place to say "I can't come". What we leave out: chat, badges, points.
  links: ['this integrates #15', 'this integrates #16']
- where: issue
  kind: coordination-field
  text: |-
    Coordinates: #73, octo/ferry#20
    Rhythm: call every second Wednesday, 30 min
    Notes: in the comments below

    Both teams change the address format this quarter. The postal service accepts the old and the new one until 30 November, after that only the new one.
  links: ['this coordinates #73', this coordinates octo/ferry#20]
- where: issue
  kind: helpdesk
  text: |-
    Ticket from the helpdesk (HD-20417)

    Caller: Mr Abiodun, workshop 2
    Problem: label printer prints every second label upside down
    Tried: other roll, other cable, switched off and on
    Since: Tuesday

    He can live with it, but the customers complain.
  links: []
- where: issue
  kind: plain
  text: |-
    Cookie banner, new text

    The lawyers sent their wording last week, it is attached to #36.

    Two buttons of the same size, no pre-ticked boxes, closes with Escape. On phones the text must not cover more than a third of the screen.
  links: ['mentions #36']
- where: issue
  kind: audit
  text: |-
    List of everybody with admin rights

    One table: name, system, since when, granted by whom. I expect about 80 rows and some surprises.

    The auditors come on the 3rd and can't start with #66 until this list exists. So a simple spreadsheet in time is better than a nice tool too late.
  links: ['maybe #66 depends-on this']
- where: issue
  kind: html
  text: |-
    <h3>Bigger tap targets on the ticket machine</h3>
    <p>People with gloves hit the wrong zone. Minimum size 14 mm, 4 mm apart.</p>
    <details>
    <summary>Planning</summary>

    Depends on #29
    Estimate: 5 points

    </details>
  links: ['this depends-on #29']
- where: issue
  kind: html-comment
  text: |-
    <!-- Thanks for your request! If this is part of a bigger topic, write "Part of #10" below. -->

    ### What would you like to have?
    A way to mute the sound of the queue display after 20:00.

    ### Why?
    We share the waiting room with a yoga class.

    <!-- Please do not delete the next line -->
    ### Anything else?
    no
  links: []
- where: issue
  kind: struck
  text: |-
    New price list for the canteen

    - ~~blocked by #37~~ done on Friday
    - still blocked by #39, the allergen codes
    - printer paper: ordered

    The vegetarian menu becomes cheaper by 40 cents, which is the only thing anybody is going to notice.
  links: ['this depends-on #39']
- where: issue
  kind: look-alike
  text: |-
    Write down how we choose fonts

    A good part of #20 was spent on arguing about fonts, and none of us remembers the result. One page is enough: which font for what, which licence, where the files are, whom to ask.
  links: ['mentions #20']
- where: issue
  kind: feature-request
  text: |-
    Hi all, first of all thanks for this great tool, our choir uses it every week!

    Would it be possible to sort the sheet music by voice? I have read #11, but as far as I can see that is only about the mobile app and we print everything. I'm not a programmer, but I could test or translate into Czech.
  links: ['mentions #11']
- where: issue
  kind: field
  text: |-
    Clean up the street names from the 1998 import

    Feeds: LOCK#22
    Size: 11,300 rows, roughly 4 % wrong
    Method: compare with the land registry, look at the rest by hand

    "St." is the hard one. It's a saint, a street, or a typing error.
  links: [this feeds LOCK#22]
- where: issue
  kind: event
  text: |-
    Summer school: planning

    Where to find the people in charge, as I get asked about it in the corridor:

    * Dana answers everything about rooms and catering in #74
    * Olu has the travel grants, see #75
    * for the booklet write to Mei or comment on #76

    Budget: 18,000. Spent: 6,420. Participants so far: 47 of 60.
  links: ['mentions #74', 'mentions #75', 'mentions #76']
- where: issue
  kind: audit-followup
  text: |-
    Passwords of service accounts go into the vault

    This implements #77, which is recommendation 4 of the audit report.

    19 accounts. Start with the backup user, its password is on a sticky note. The scripts on the old print server read the password from a file; they have to be changed on the same day, or nobody prints on the next one.
  links: ['this implements #77']
- where: issue
  kind: weekly-update
  text: |-
    Week 23

    Done: contract with the new courier signed, 12 of 15 drivers trained.
    In progress: #78 (return labels), a bit slower than hoped because Ana was ill.
    Next week: first real parcels from Porto.
    Worries: the scanner app is slow on old phones. Nobody has looked into why.
  links: ['mentions #78']
- where: issue
  kind: field
  text: |-
    Epic: #10
    Estimate: 3
    Component: billing

    Reminder letters should show the reference number of the customer in the subject line, and not only in the footer. The banks cut off the footer.
  links: ['this part-of #10']
- where: issue
  kind: duplicate-field
  text: |-
    Announcements at the pier are too quiet

    Reported by: three passengers and my mother
    Duplicate of: octo/ferry#36

    At low tide the loudspeaker points at the hull. Two metres higher and everybody would hear it, including the restaurant, which is another discussion.
  links: [this duplicates octo/ferry#36]
- where: comment
  kind: triage
  text: |-
    Thanks for the report and the video! Closing as a duplicate of #33, there is a test build in the last comment over there.
  links: ['this duplicates #33']
- where: comment
  kind: status
  text: |-
    Quick update from the test team: we are still stuck. The correction for the lost messages is in octo/ferry#27, and we can't repeat the test here until that has been deployed to staging. I moved our slot to Thursday.
  links: [this depends-on octo/ferry#27]
- where: comment
  kind: implemented-by
  text: |-
    #49 implements this. Would be great if somebody who knows the tax rules could look at the examples, the code itself is small.
  links: ['#49 implements this']
- where: comment
  kind: thanks
  text: |-
    Works for me now, thank you! I had to log out and in again.
  links: []
- where: comment
  kind: planning
  text: |-
    From today's planning: we take it out of the backlog, it is now part of #4. Estimate stays at 8. Rosa will write the help text.
  links: ['this part-of #4']
- where: comment
  kind: test-result
  text: |-
    Tested on build 1187:

    - Chrome: ok
    - Edge: ok
    - Safari 16: the menu stays open after a tap, looks like what we saw in #23
    - Safari 17: ok
  links: ['mentions #23']
- where: comment
  kind: question
  text: |-
    @lea do we have to wait for #50 here, or can I already send the letters to the print shop? They need three working days.
  links: ['mentions #50']
- where: comment
  kind: no-longer
  text: |-
    The new disks are in, so #43 isn't holding us up any more. I'll start the copy tonight after the backup.
  links: ['mentions #43']
- where: comment
  kind: agent-status
  text: |-
    **Status:** in progress
    **Done:** parser for the old format, 14 tests
    **Blocked by:** #67
    **Next:** write the converter as soon as the sample files are available
  links: ['this depends-on #67']
- where: comment
  kind: data-flow
  text: |-
    For the record, since it came up in the call: the visitor table we build in this ticket feeds #48 every morning at six. If you rename a column, tell Henrike the day before.
  links: ['maybe this feeds #48']
- where: comment
  kind: sysadmin
  text: |-
    Had a look. The volume is at 94 % and the reindex wants twice the size of the table, so we need #51 first. After that it's an hour of work.
  links: ['this depends-on #51']
- where: comment
  kind: translator
  text: |-
    In Finnish this can't be one word. "Save" on the button is an order, "Save" in the price tag is money. Could we get two keys, as was done for "Open" in #13? Until then I write "Tallenna" and hope for the best.
  links: ['mentions #13']
- where: comment
  kind: triage-fields
  text: |-
    Triage 12 May

    Type: improvement
    Severity: low
    See also: #44
    Assignee: nobody yet
  links: ['mentions #44']
- where: comment
  kind: denial
  text: |-
    I don't think these two are duplicates. #19 happens while printing, here the file is already broken on disk. Leaving both open.
  links: ['mentions #19']
- where: comment
  kind: quoted-reply
  text: |-
    > so is this blocked by #6 or can we go on?

    The thing that blocks us is #7, the courier still has no test account. The rest is ready.
  links: ['this depends-on #7']
- where: comment
  kind: closed-by
  text: |-
    Heads-up for the people following along: pull request #68 closes this. It's in review, and I'd guess it ships with the April version.
  links: ['#68 closes this']
- where: comment
  kind: minutes
  text: |-
    Minutes, steering group

    Present: Adaeze, Bruno, Chloe, Daan (from 10:20)

    1. Budget is approved, minus the second projector.
    2. The school asked for a version without registration. Bruno checks whether this is allowed.
    3. We agreed that this ticket can't begin before #69 is finished, because without the parental consent forms we may not store a single name. Chloe calls the ministry again.
    4. Next meeting on the 28th, in the small room.
  links: ['this depends-on #69']
- where: comment
  kind: design-update
  text: |-
    New mock-up attached. It now uses the icon set from #37, so the little house looks the same as in the app. Line thickness 1.5 px, and yes, the arrow is meant to be a bit off centre.
  links: ['maybe this uses #37']
- where: comment
  kind: coordinated
  text: |-
    To save everybody from reading five threads: #2 coordinates this and the moves of the other two clinics. Dates are only valid if they stand there.
  links: ['#2 coordinates this']
- where: comment
  kind: integrated
  text: |-
    Good news, the mobile people are faster than we are: #57 integrates this into the app, behind a switch. You can try it in the beta with the account "demo-north".
  links: ['#57 integrates this']
- where: comment
  kind: condition
  text: |-
    If #30 gets merged first, then the conflict in the settings file disappears by itself. If not, I sort it out by hand, it's ten lines.
  links: ['mentions #30']
- where: comment
  kind: hearsay
  text: |-
    Jonas mentioned at lunch that they may want something like this for #18 next year. No idea how serious that is, I just note it here so it isn't forgotten.
  links: ['mentions #18']
- where: comment
  kind: code
  text: |-
    You can find the affected rows like this:

    ```sql
    -- see #21, part of #20
    select id, amount from invoice where amount <> round(amount, 2);
    ```

    I get 312 on the live copy. All from the same branch office.
  links: []
- where: comment
  kind: decision
  text: |-
    Summary of where we are. The board picked option B in #79, and this ticket implements #79 for the northern region. The south follows when their contract ends in June.
  links: ['this implements #79']
- where: comment
  kind: split
  text: |-
    Too big for one sprint. I've split it into sub-tasks:

    - #71 collect the old forms
    - #72 one layout for all
    - #73 signatures on the tablet
  links: ['#71 part-of this', '#72 part-of this', '#73 part-of this']
- where: comment
  kind: look-alike
  text: |-
    That depends on the mood of the committee, to be honest :) The reasons they gave last time are in the minutes in #16.
  links: ['mentions #16']
- where: comment
  kind: terse
  text: |-
    dupe of LOCK#9, the hardware people were two days faster
  links: [this duplicates LOCK#9]
- where: comment
  kind: urgency
  text: |-
    Could we move this up? The brochure (#15) can't go to print until the logo question here is settled, and the print shop closes on the 20th for three weeks.
  links: ['#15 depends-on this']
- where: comment
  kind: me-too
  text: |-
    Same here, macOS 14, only with the external monitor plugged in. A colleague thinks it's a cousin of #3, but she sees it without a monitor as well.
  links: ['mentions #3']
- where: comment
  kind: data-source
  text: |-
    @rahul the rainfall column is not ours. octo/signals#26 feeds this once a day, and when the station is offline you get zeros where it should say "unknown". I'd mask them before averaging.
  links: [octo/signals#26 feeds this]
- where: pull
  kind: plain-fix
  text: |-
    Fixes #12

    The opening hours were read in the time zone of the server. Now they are read in the time zone of the shop.
  links: ['this closes #12']
- where: pull
  kind: agent-summary
  text: |-
    ## Summary
    - Add a retry with backoff to the invoice upload
    - Log the response body when the tax office rejects a file
    - Remove the unused `legacy_upload` switch

    ## Test plan
    - [x] Unit tests for three failures in a row
    - [x] Upload against the sandbox
    - [ ] One real invoice after deployment

    Closes #34
  links: ['this closes #34']
- where: pull
  kind: part-of
  text: |-
    Part of #7.

    Moves the colours of the old theme into variables. Nothing should look different, I compared 40 screenshots. Next step is the contrast of the disabled buttons.
  links: ['this part-of #7']
- where: pull
  kind: dependency-bump
  text: |-
    Bumps the PDF library from 3.4.1 to 3.4.3.

    Release notes: https://pdf.example.org/releases/3.4.3

    - faster embedding of fonts
    - security: limit the depth of nested objects
  links: []
- where: pull
  kind: docs
  text: |-
    Small corrections in the installation guide. The port was wrong, one screenshot was from the old version, and "it's" / "its".
  links: []
- where: pull
  kind: two-fields
  text: |-
    Implements #45
    Depends on #46

    Bulk editing of opening times for chains with many branches. Select branches, change once, see a preview, confirm. There's an undo for 24 hours because I know our users.
  links: ['this implements #45', 'this depends-on #46']
- where: pull
  kind: stacked
  text: |-
    Second of three. It sits on top of #50, please merge that one first, otherwise the diff shows 2,000 lines that are not mine.

    Here: only the new reading order for the tables.
  links: ['this depends-on #50']
- where: pull
  kind: template
  text: |-
    ### What does this change?
    Volunteers can see their own hours, nobody else's.

    ### Linked issue
    Resolves: #3

    ### Checklist
    - [x] tests
    - [x] changelog
    - [ ] screenshots (no visible change)
  links: ['this closes #3']
- where: pull
  kind: comma
  text: |-
    Correct plural forms in the Polish and Ukrainian texts.

    Closes #80, #81
  links: ['this closes #80', 'mentions #81']
- where: pull
  kind: two-closes
  text: |-
    The calendar export had two faults which hid each other: wrong end dates for all-day events, and a missing line break before the last entry. It closes #82 and closes #83.

    I tested with Outlook, Apple Calendar and the thing on my father's phone.
  links: ['this closes #82', 'this closes #83']
- where: pull
  kind: denied-keyword
  text: |-
    Make the loading time of the map bearable

    Loads the labels only after the tiles. From 9 s to 4 s on the office wifi. This does not fix #84 completely, the first visit is still slow, but it takes the pressure off.
  links: ['this closes #84']
- where: pull
  kind: keyword-apart
  text: |-
    This fixes the cut-off headings that were reported in #21 for the narrow layout. The wide layout has the same problem and needs another approach, so that issue stays open.
  links: ['mentions #21']
- where: pull
  kind: revert
  text: |-
    Reverts #37

    Sorry. The new sorting is nicer, but the accounting export relies on the old one and month-end is tomorrow.
  links: ['mentions #37']
- where: pull
  kind: uses
  text: |-
    Read bank statements in the new format

    Uses the parser from #62 and adds only the mapping to our booking types. Tested with statements from four banks. The fifth sends a fax.
  links: ['maybe this uses #62']
- where: pull
  kind: integrates
  text: |-
    Integrates octo/signals#4 into the greenhouse view, so the gardeners see humidity next to temperature. Values older than an hour are grey.

    Screenshots below, the second one is from a phone with a cracked screen, please ignore the line.
  links: [this integrates octo/signals#4]
- where: pull
  kind: notebook
  text: |-
    Notebook: weekly demand per branch

    Takes the till data, removes the closing days, writes `demand_weekly.parquet`. That file feeds #86, please have a look at the column names with that in mind.

    Runs in about 3 minutes on a laptop. I cleared the outputs before committing.
  links: ['maybe this feeds #86']
- where: pull
  kind: refs
  text: |-
    Update Hungarian translation, 212 of 230 strings

    Refs #8

    The missing ones are from the legal pages, I don't dare.
  links: ['mentions #8']
- where: pull
  kind: template-leftover
  text: |-
    <!-- Write "Closes #1" here if the pull request closes an issue -->

    Adds a second contact address to the imprint, as the chamber of commerce asked for it.

    <!-- Reviewers: remember the style guide -->
  links: []
- where: pull
  kind: address
  text: |-
    Firewall: open the port for the new time server, close the one for the old.

    Fixes https://github.com/octo/ferry/issues/55

    Rolled out on the two test machines yesterday, clocks agree within a millisecond.
  links: [this closes octo/ferry#55]
- where: pull
  kind: changelog
  text: |-
    Release 2.9.0

    **New**
    - Seat reservations for groups (#31)
    - Large print tickets (#32)

    **Better**
    - The night timetable loads faster (#38)

    **Translations**
    - Welsh is complete, thanks to Gwen
  links: ['mentions #31', 'mentions #32', 'mentions #38']
- where: pull
  kind: merge-order
  text: |-
    Drops the column `fax` from the customer table.

    ⚠️ Do not merge before #70, the old report still reads that column.
  links: ['this depends-on #70']
- where: pull
  kind: blocks
  text: |-
    Blocks: LOCK#5
    Reviewer: anybody from the hardware group

    New message for "door was open too long". The firmware people need the number of the message, which is why I'd like to have it in this week.
  links: [LOCK#5 depends-on this]
- where: pull
  kind: coordinates
  text: |-
    Release branch for the autumn version. This pull request coordinates #87, #88 and #89: they are merged here one after the other, and the whole thing goes to main on the 30th.

    Please don't push to it directly, tell me and I merge.
  links: ['this coordinates #87', 'this coordinates #88', 'this coordinates #89']
- where: pull
  kind: draft-question
  text: |-
    Draft, not for review yet!

    Trying out whether we can show the tides as a curve and not as a table. Would this be enough for #90, or do the fishermen want the numbers too?
  links: ['mentions #90']
- where: pull
  kind: uses-and-closes
  text: |-
    Photo consent on the registration form

    - new checkbox, not ticked
    - answer is printed on the name badge as a small dot
    - this uses the badge layout of #63

    Closes #64
  links: ['maybe this uses #63', 'this closes #64']
- where: pull
  kind: integrates
  text: |-
    Ansible role for the new monitoring

    Integrates #72 (alert rules) and #73 (dashboards) into one role, so that a new server is watched from its first minute. Old checks stay on until the end of the month; expect each alarm twice.
  links: ['this integrates #72', 'this integrates #73']
- where: pull
  kind: implements
  text: |-
    This implements the colour concept from #20 for the tram map: one colour per line, patterns for people who can't tell red from green, thinner outlines at night.

    I left the ferry line out, it has no colour yet.
  links: ['maybe this implements #20']
- where: pull
  kind: look-alike
  text: |-
    Rename the test data folder

    Resolves the naming conflict with #16, where the same folder name means something else. No change in behaviour.
  links: ['mentions #16']
- where: pull
  kind: design-assets
  text: |-
    Icons for the winter sports pages, 18 SVG files, each below 2 kB.

    Belongs to #24. Sledge and toboggan are two different icons, please don't ask.
  links: ['this part-of #24']
- where: pull
  kind: one-line
  text: |-
    closes #88
  links: ['this closes #88']
- where: issue
  kind: champs
  text: |-
    **Épopée :** #5
    **Responsable :** Solène
    **Charge :** 2 jours

    Sur la page des tarifs, le quotient familial est arrondi à l'euro supérieur. Pour une dizaine de familles, cela fait changer de tranche. La mairie nous a demandé une correction avant les inscriptions de juin.
  links: ['this part-of #5']
- where: issue
  kind: recit-long
  text: |-
    Borne d'accueil de la médiathèque

    La borne a été achetée en 2019 et personne ne l'aime. Les enfants tapent dessus, les adultes font la queue au guichet à côté, et l'écran de veille affiche encore les horaires d'avant les travaux.

    Nous avons passé une matinée à observer. Sur 61 personnes, 8 ont touché l'écran, 3 sont allées au bout d'une recherche. Les autres cherchaient les toilettes.

    Proposition : trois gros boutons (rendre, trouver, se repérer), rien d'autre. Pour « se repérer », il nous faut d'abord le plan des étages (#14) ; sans lui, la borne ne peut pas ouvrir au public.

    Essai pendant les vacances de la Toussaint, bilan avec l'équipe d'accueil la semaine suivante.
  links: ['maybe this depends-on #14']
- where: issue
  kind: bug
  text: |-
    Le courriel de confirmation part deux fois

    Étapes :
    1. s'inscrire à un atelier
    2. revenir en arrière avec le navigateur
    3. valider de nouveau

    Attendu : un seul courriel. Obtenu : deux, avec deux numéros différents.

    Navigateur : Firefox sous Linux, mais un collègue l'a aussi sur son iPad.
  links: []
- where: issue
  kind: sous-taches
  text: |-
    Refonte du livret d'accueil des internes

    Sous-tâches :
    - [ ] #21 relire les consignes de garde
    - [ ] #22 refaire les photos des couloirs
    - [x] #23 demander les numéros à jour au standard

    Impression prévue le 15 octobre, 120 exemplaires.
  links: ['#21 part-of this', '#22 part-of this', '#23 part-of this']
- where: issue
  kind: administration
  text: |-
    Remplacer le commutateur du 2e étage

    Bloqué par : #31 (commande du matériel)
    Coupure : 20 minutes environ, entre midi et deux
    À prévenir : la comptabilité, la salle de réunion, Bernard

    L'ancien redémarre tout seul depuis la canicule. En attendant, un ventilateur de bureau fait l'affaire.
  links: ['this depends-on #31']
- where: issue
  kind: question
  text: |-
    Bonjour, est-ce que la nouvelle grille de saisie est liée à #17 ? Je prépare la formation des secrétaires et j'aimerais savoir quelles captures d'écran je dois refaire. Merci d'avance.
  links: ['mentions #17']
- where: issue
  kind: donnees
  text: |-
    Fréquentation des piscines, série corrigée

    Les tourniquets de la piscine nord ont compté les sorties comme des entrées pendant tout le mois de février. Je propose de reprendre les tickets de caisse pour ces quatre semaines.

    La série corrigée alimente #33, que la direction des sports regarde tous les lundis. Il faudra donc les avertir que la courbe va bouger.
  links: ['maybe this feeds #33']
- where: issue
  kind: coordination
  text: |-
    Fête de la science : qui fait quoi

    Ce ticket coordonne #41 (stands), #42 (navettes) et #43 (affiches). Merci de garder les détails dans chacun d'eux et de ne noter ici que les dates.

    - 2 septembre : liste des stands figée
    - 9 septembre : affiches chez l'imprimeur
    - 4 octobre : montage à partir de 7 h
  links: ['this coordinates #41', 'this coordinates #42', 'this coordinates #43']
- where: issue
  kind: doublon
  text: |-
    Impossible de joindre une photo prise en mode portrait

    Mise à jour : Léa me signale que c'est un doublon de #26, et elle a raison, j'ai exactement le même message. Je laisse mes photos ici si elles peuvent servir.
  links: ['this duplicates #26']
- where: issue
  kind: recit-utilisateur
  text: |-
    En tant que bénévole, je veux voir les créneaux libres de la semaine sur mon téléphone, afin de ne plus appeler Monique le dimanche soir.

    Critères d'acceptation :
    - les créneaux complets sont grisés
    - on peut s'inscrire et se désinscrire jusqu'à la veille, 18 h
    - Monique reçoit un récapitulatif, pas un message par personne
  links: []
- where: issue
  kind: traduction
  text: |-
    Version bretonne de l'application

    Nous sommes trois, nous avons du temps jusqu'à Noël. Environ 900 chaînes.

    On attend #48 pour commencer : tant que les textes sont dans les images, il n'y a rien à traduire. D'ici là, nous préparons le lexique (embarquement, correspondance, quai).
  links: ['this depends-on #48']
- where: issue
  kind: maquette
  text: |-
    Fiche produit, version mobile

    Cette fiche utilise la grille définie dans #50 : quatre colonnes, marges de 16.

    - prix en gras, jamais en rouge
    - photo carrée, fond #F4F1EA
    - le bouton « Ajouter » reste visible pendant le défilement

    Le fichier est dans l'espace partagé, dossier « Mobile / Fiches ».
  links: ['maybe this uses #50']
- where: issue
  kind: condition
  text: |-
    Prévoir une salle de repli pour l'assemblée générale

    Si les travaux de #36 prennent du retard, la grande salle ne sera pas disponible le 12. Il suffirait de poser une option sur le gymnase, c'est gratuit jusqu'à dix jours avant.
  links: ['mentions #36']
- where: issue
  kind: modele-agent
  text: |-
    ## Contexte
    L'import des factures fournisseurs échoue dès qu'un fichier dépasse 20 Mo.

    ## Objectif
    Accepter des fichiers jusqu'à 100 Mo sans bloquer l'interface.

    ## Dépendances
    - #61 : file d'attente des tâches longues
    - LOCK#8 : quota de stockage

    ## Critères d'acceptation
    - [ ] Un fichier de 95 Mo est importé en moins de 2 minutes
    - [ ] L'utilisateur peut fermer l'onglet pendant l'import
    - [ ] Le message d'erreur indique la taille maximale
  links: ['this depends-on #61', this depends-on LOCK#8]
- where: issue
  kind: integration
  text: |-
    Horaires des marées dans l'agenda du port

    Les plaisanciers consultent deux sites et se trompent d'heure une fois sur dix, surtout au changement d'heure.

    On intègre ici octo/signals#12 à l'agenda existant, avec les hauteurs en mètres et les coefficients. La météo, ce sera une autre fois.
  links: [this integrates octo/signals#12]
- where: issue
  kind: passation
  text: |-
    Passation avant mon départ le 30

    * #51 est presque fini, il manque l'accord de la préfecture.
    * #52 dépend de #51, donc patience.
    * Le badge du parking est dans le tiroir de gauche.
    * Les accès au site de la billetterie sont chez Farida.

    Je reste joignable jusqu'à la mi-juillet, après je suis en montagne sans réseau et j'en suis ravi.
  links: ['mentions #51', 'mentions #52']
- where: issue
  kind: mise-en-oeuvre
  text: |-
    Affichage de l'origine des viandes à la cantine

    Met en œuvre : #57 (décision du conseil d'école)

    Une ligne sous chaque plat, en toutes lettres, pas de drapeaux. Le fournisseur nous envoie l'information le jeudi pour la semaine suivante, ce qui laisse le vendredi pour imprimer.
  links: ['this implements #57']
- where: issue
  kind: planification
  text: |-
    Sprint 9, notes de préparation

    Capacité : 31 points (Hugo est en formation, Awa à mi-temps).

    On prend #63 et #64. On ne prend pas #65, trop flou. Une demi-journée est réservée pour les retours du salon de l'agriculture, on ne sait pas encore lesquels.

    Objectif en une phrase : un éleveur peut déclarer une naissance depuis l'étable.
  links: ['mentions #63', 'mentions #64', 'mentions #65']
- where: issue
  kind: court
  text: |-
    Sous-tâche de #70 : vérifier les liens du pied de page. Trois mènent encore à l'ancien site.
  links: ['this part-of #70']
- where: issue
  kind: bloque-autre
  text: |-
    Relevé des compteurs d'eau de la résidence B

    Il manque onze logements sur quarante. Le gardien propose de passer un samedi.

    La répartition des charges (#72) ne peut pas être calculée tant que ce relevé n'est pas complet, et le syndic s'impatiente.
  links: ['#72 depends-on this']
- where: issue
  kind: deni
  text: |-
    Le son de la vidéo d'accueil est trop fort

    Rien à voir avec #74, où il n'y avait pas de son du tout. Ici on l'entend jusque dans la rue. Il faudrait le baisser de moitié et le couper après 19 h.
  links: ['mentions #74']
- where: issue
  kind: tableau
  text: |-
    | Champ | Valeur |
    | --- | --- |
    | Demandeur | Service des archives |
    | Dépend de | octo/ferry#30 |
    | Échéance | 31 mars |
    | Budget | aucun |

    Pouvoir commander une reproduction d'un plan cadastral sans envoyer de chèque. Le paiement en ligne existe déjà pour les actes de naissance.
  links: [this depends-on octo/ferry#30]
- where: issue
  kind: courriel-cite
  text: |-
    Reçu ce matin d'une adhérente :

    > Bonjour, on m'a répondu que ma demande dépendait de #12 et que je devais attendre. Attendre quoi ? Cordialement, Mme Ferrand

    Il faut revoir nos réponses types. Personne en dehors de l'équipe ne sait ce qu'est un numéro de ticket.
  links: []
- where: issue
  kind: compte-rendu
  text: |-
    Compte rendu du point hebdomadaire

    Avancement : la saisie des herbiers atteint 64 %. Deux stagiaires arrivent lundi.
    Difficultés : le scanner fait des rayures vertes, on le nettoie chaque matin.
    Divers : le muséum de Genève nous envie nos étiquettes, voir la photo dans #77.
    Prochain point : jeudi 14 h, en visio.
  links: ['mentions #77']
- where: issue
  kind: flux
  text: |-
    Tableau de bord des urgences

    Alimenté par : #80, octo/signals#18
    Actualisation : toutes les cinq minutes
    Public : les cadres de santé, pas les familles

    Afficher le temps d'attente médian et non la moyenne. Un seul patient oublié dans le logiciel fausse tout, on l'a vu le 1er janvier.
  links: ['#80 feeds this', octo/signals#18 feeds this]
- where: issue
  kind: passe
  text: |-
    Reprendre la visite virtuelle du château

    Le projet dormait parce qu'il dépendait de #82, c'est-à-dire de l'autorisation de voler avec un drone. Nous l'avons obtenue au printemps. Il reste à trouver deux jours sans vent et sans mariages.
  links: ['mentions #82']
- where: issue
  kind: enquete
  text: |-
    Questionnaire de satisfaction des locataires

    Dix questions, cinq minutes, en français, en arabe et en portugais.

    Pour l'envoi, on utilise la liste de diffusion de #84, déjà nettoyée des adresses mortes. Résultats présentés au conseil des locataires en novembre, sans les commentaires qui nomment des voisins.
  links: ['maybe this uses #84']
- where: issue
  kind: coordination-inverse
  text: |-
    Déménagement des serveurs de la préfecture annexe

    Coordonné par : LOCK#15
    Camion : 6 h 30, quai numéro deux
    Ordre de démarrage : stockage, annuaire, messagerie, le reste

    Étiqueter chaque câble des deux côtés. La dernière fois, nous avons passé l'après-midi à quatre pattes.
  links: [LOCK#15 coordinates this]
- where: issue
  kind: recherche
  text: |-
    Comparer trois méthodes de détection des chants d'oiseaux

    Jeu de données : 40 heures enregistrées en forêt de Retz, annotées par deux ornithologues.
    Mesures : précision, rappel, et le temps de calcul sur la petite machine du terrain.

    Je démarre quand #85 est terminé, pas avant : les annotations de la deuxième personne y sont encore en cours de relecture et tout le reste en dépend.
  links: ['this depends-on #85']
- where: issue
  kind: souhait
  text: |-
    Ce serait bien de pouvoir imprimer le planning en A3. En A4, les noms composés débordent et on ne lit plus rien derrière la vitre. Merci pour tout ce que vous faites !
  links: []
- where: issue
  kind: appartenance
  text: |-
    Signalétique provisoire pendant les travaux

    Fait partie du chantier d'accessibilité #86.

    Huit panneaux, gros caractères, flèches jaunes. Les mettre à 1,30 m du sol pour qu'ils soient lisibles depuis un fauteuil. Marc a un stock de pieds en métal à la cave.
  links: ['maybe this part-of #86']
- where: issue
  kind: code
  text: |-
    Le script de sauvegarde se termine sans erreur mais ne sauvegarde rien

    ```
    # bloqué par #9, à retirer ensuite
    exit 0
    rsync -a /srv/partage /mnt/coffre
    ```

    Quelqu'un a visiblement oublié la deuxième partie du commentaire. La dernière copie date du 3 avril.
  links: []
- where: issue
  kind: adresse
  text: |-
    Billets groupés pour les scolaires

    Un enseignant doit pouvoir réserver pour 30 élèves et payer par bon de commande.

    En attente de https://github.com/octo/ferry/issues/44, car la compagnie n'accepte pas encore les bons de commande.
  links: [this depends-on octo/ferry#44]
- where: issue
  kind: integration-champs
  text: |-
    Portail des anciens élèves

    Intègre : #87, #88
    Ouverture : rentrée de janvier
    Ton : tutoiement, sauf pour les promotions d'avant 1980

    Annuaire, offres de stage et photos de classe au même endroit. Les gens pourront se retirer de l'annuaire en un clic.
  links: ['this integrates #87', 'this integrates #88']
- where: issue
  kind: audit
  text: |-
    Doubles fenêtres de connexion

    L'audit d'ergonomie a relevé que nos agents se connectent en moyenne onze fois par jour. Ce ticket met en œuvre la mesure décrite dans #89 : une seule connexion le matin, une confirmation par badge pour les actes sensibles.
  links: ['maybe this implements #89']
- where: issue
  kind: coordination-mairie
  text: |-
    Élections : préparation des bureaux de vote

    Pour éviter que chaque service commande ses propres isoloirs, on coordonne ici #28 (matériel) et #29 (assesseurs). Une réunion de 20 minutes tous les mardis jusqu'au scrutin, debout, sans café.
  links: ['this coordinates #28', 'this coordinates #29']
- where: issue
  kind: flux-capteurs
  text: |-
    Température des chambres froides

    Relever toutes les dix minutes, garder deux ans, prévenir au-dessus de 5 °C pendant plus d'une demi-heure.

    Ces relevés alimentent le registre sanitaire (#90). L'inspectrice veut des heures locales, pas de l'UTC, elle a été très claire.
  links: ['maybe this feeds #90']
- where: issue
  kind: tests
  text: |-
    Campagne de tests avant la bascule

    - connexion avec une carte d'agent : à faire
    - édition d'une attestation : OK
    - recherche par nom de jeune fille : KO, même symptôme que #19
    - impression recto verso : OK sauf l'imprimante du couloir

    Testeurs : Inès, Paul, et la classe de BTS le mercredi.
  links: ['mentions #19']
- where: issue
  kind: plusieurs-champs
  text: |-
    Parent : #11
    Bloque : #12
    Référent : Thibault

    Écrire la charte des noms de fichiers. Une page, des exemples, pas d'accents, la date au début. À valider par le service juridique parce qu'ils sont les seuls à numéroter en chiffres romains.
  links: ['this part-of #11', '#12 depends-on this']
- where: issue
  kind: budget
  text: |-
    Renouvellement des licences de dessin

    Il y a 14 postes et 9 utilisateurs réels. Je suggère d'en garder 10.

    Attention au calendrier, le devis expire le 28. Les montants de l'an dernier sont notés dans #2.
  links: ['mentions #2']
- where: comment
  kind: doublon
  text: |-
    Merci pour le signalement. Ce ticket fait doublon avec #40, je le ferme ; vous pouvez suivre la suite là-bas.
  links: ['this duplicates #40']
- where: comment
  kind: blocage
  text: |-
    Point du matin : toujours à l'arrêt. Il nous manque la clé du local technique, c'est #32 qui nous bloque. L'électricien est prévenu.
  links: ['this depends-on #32']
- where: comment
  kind: merci
  text: |-
    Testé sur les deux caisses, c'est parfait. Merci !
  links: []
- where: comment
  kind: rattachement
  text: |-
    Après discussion avec Odile, on rattache ce ticket à l'épopée #6. La priorité ne change pas.
  links: ['this part-of #6']
- where: comment
  kind: question
  text: |-
    Faut-il vraiment attendre #35 pour envoyer les convocations ? Le délai légal est de quinze jours et on y est presque.
  links: ['mentions #35']
- where: comment
  kind: donnees
  text: |-
    Petite précision pour la nouvelle collègue : le fichier produit ici alimente #45 chaque nuit. Si la colonne « commune » est vide, la carte devient blanche et le téléphone sonne.
  links: ['maybe this feeds #45']
- where: comment
  kind: implemente-par
  text: |-
    La demande de fusion #47 implémente ce qui est décrit ici, à l'exception du dernier critère, que je traiterai la semaine prochaine.
  links: ['#47 implements this']
  debatable: it says itself that one criterion is left out
- where: comment
  kind: deblocage
  text: |-
    On n'est plus bloqués par #49, la livraison est arrivée hier avec un carton en trop. Je commence le montage demain.
  links: ['mentions #49']
- where: comment
  kind: compte-rendu
  text: |-
    Réunion du 6 mai avec les orthophonistes

    - Elles veulent des images plus grandes et moins de texte.
    - Le chronomètre stresse les enfants, on le cache.
    - Les exercices sur les sons « ch » et « j » sont à revoir avec une enfant de six ans, volontaire et très sévère.
    - Pour mettre la version en ligne, il faut que #53 soit fini : ce sont les enregistrements des voix.

    Prochaine séance le 3 juin.
  links: ['this depends-on #53']
- where: comment
  kind: traductrice
  text: |-
    « Issue » traduit par « problème », ça fait peur aux gens. Dans #55 on avait choisi « demande », je garde le même mot ?
  links: ['mentions #55']
- where: comment
  kind: integration
  text: |-
    Bonne nouvelle du côté de l'application des parents : octo/ferry#58 intègre tel quel ce que nous faisons ici. Si vous changez les couleurs, prévenez Gaëlle.
  links: [octo/ferry#58 integrates this]
- where: comment
  kind: coordination
  text: |-
    Pour les dates, ne cherchez plus : #59 coordonne ce chantier avec celui de la voirie. Je n'actualise plus le tableau d'ici.
  links: ['#59 coordinates this']
- where: comment
  kind: citation-reponse
  text: |-
    > Ça dépend de #60, non ?

    Non. On peut livrer dès que la relecture est terminée, lundi au plus tard.
  links: []
- where: comment
  kind: admin-systeme
  text: |-
    J'ai regardé les journaux. Le disque est sain, c'est le contrôleur. Pas la peine de continuer ici avant la mise à jour du micrologiciel (LOCK#23), on perdrait une nuit de copie. Je mets le ticket en attente de celle-ci.
  links: [maybe this depends-on LOCK#23]
- where: comment
  kind: graphiste
  text: |-
    Nouvelle version de l'affiche en pièce jointe. Elle utilise la photo retenue dans #62, recadrée pour laisser la place au logo de la région (qui est énorme, et non négociable).
  links: ['maybe this uses #62']
- where: comment
  kind: supposition
  text: |-
    Peut-être que #66 aurait le même effet, je n'ai pas vérifié. Je regarde ça après les congés.
  links: ['mentions #66']
- where: comment
  kind: decoupage
  text: |-
    J'ai découpé, c'était trop gros. Font désormais partie de ce ticket : #67 pour la partie papier et #68 pour la partie web.
  links: ['#67 part-of this', '#68 part-of this']
- where: comment
  kind: urgence
  text: |-
    Je me permets de relancer. Sans réponse ici, #69 reste bloqué, et les parents attendent la liste des fournitures.
  links: ['#69 depends-on this']
- where: comment
  kind: autre-ticket
  text: |-
    Pour info, #71 a été reporté à l'automne parce qu'il attend #73. Ici, rien ne change, on garde la date du 20.
  links: ['mentions #71', 'mentions #73']
- where: comment
  kind: moi-aussi
  text: |-
    Pareil chez nous, à Limoges. Ça ne touche que les dossiers créés avant 2015.
  links: []
- where: pull
  kind: simple
  text: |-
    Closes #4

    Le bouton « Valider » restait gris quand le nom contenait un tiret. Les Jean-Pierre peuvent de nouveau s'inscrire.
  links: ['this closes #4']
- where: pull
  kind: resume-agent
  text: |-
    ## Résumé
    - Ajoute un filtre par canton à la liste des déchetteries
    - Mémorise le dernier choix pendant 30 jours
    - Supprime deux requêtes inutiles au chargement

    ## Vérifications
    - [x] tests unitaires
    - [x] essai au clavier seul
    - [ ] relecture des textes par la communication

    Fixes #13
  links: ['this closes #13']
- where: pull
  kind: ferme
  text: |-
    Les numéros de page sautaient dans le PDF des délibérations dès qu'une annexe était en paysage.

    Ferme #15.
  links: ['this closes #15']
- where: pull
  kind: partie
  text: |-
    Première étape de la nouvelle carte des sentiers, fait partie de #16. Seuls les balisages changent, les dénivelés viendront dans une autre demande.
  links: ['this part-of #16']
- where: pull
  kind: orthographe
  text: |-
    Corrige une trentaine de coquilles dans le guide des exposants. « Accueil » s'écrit avec le u avant le e, même sur le plan du parking.
  links: []
- where: pull
  kind: dependance
  text: |-
    Nouveau format des étiquettes de pharmacie

    Dépend de #18, à fusionner en premier : c'est là que se trouve la police lisible par la machine.

    J'ai imprimé cinquante étiquettes d'essai, quarante-neuf sont lues du premier coup.
  links: ['this depends-on #18']
- where: pull
  kind: implementation
  text: |-
    Implémente #20

    Les agents de la piscine peuvent fermer un bassin depuis leur téléphone, le site l'affiche dans la minute. Un bassin fermé plus de 24 h envoie un rappel au chef de service.
  links: ['this implements #20']
- where: pull
  kind: traduction
  text: |-
    Mise à jour de la traduction occitane (variante languedocienne). 87 % des chaînes. Discussion sur le vocabulaire nautique dans #24.
  links: ['mentions #24']
- where: pull
  kind: utilise
  text: |-
    Calcul des bourses : nouveaux plafonds

    Cette demande utilise le barème ajouté par #25 au lieu des montants écrits en dur. J'ai recalculé les 1 200 dossiers de l'an dernier, trois diffèrent, tous les trois en faveur de l'étudiant.
  links: ['maybe this uses #25']
- where: pull
  kind: integre
  text: |-
    Intègre octo/signals#27 dans la page du trafic : les ponts mobiles apparaissent en orange quand ils sont ouverts.

    Testé hier depuis le quai, le pont et la page étaient d'accord à quatre secondes près.
  links: [this integrates octo/signals#27]
- where: pull
  kind: modele
  text: |-
    **Type de changement :** amélioration
    **Ticket :** Resolves #34
    **Captures :** en bas de page

    Les dates d'échéance des prêts sont affichées en toutes lettres. Le public âgé confondait le jour et le mois.
  links: ['this closes #34']
- where: pull
  kind: annulation
  text: |-
    Annule la modification de #37, qui empêchait les infirmières de nuit de se connecter après minuit. Je proposerai une autre solution quand j'aurai dormi.
  links: ['mentions #37']
- where: pull
  kind: carnet-donnees
  text: |-
    Carnet d'analyse : consommation d'énergie des écoles

    Nettoie les relevés, retire les vacances, corrige par les degrés-jours. Le tableau final alimente #38. Merci de vérifier surtout l'école Jean-Macé, qui consomme plus en juillet qu'en janvier.
  links: ['maybe this feeds #38']
- where: pull
  kind: virgule
  text: |-
    Accessibilité du formulaire de contact : libellés, ordre de tabulation, message d'erreur lu à voix haute.

    Fixes #39, #41
  links: ['this closes #39', 'mentions #41']
- where: pull
  kind: brouillon
  text: |-
    Brouillon, merci de ne pas relire tout de suite. J'essaie une autre mise en page pour les menus de la semaine. Si ça plaît aux cuisiniers, on pourra en reparler dans #42.
  links: ['mentions #42']
- where: pull
  kind: serveur
  text: |-
    Règles de pare-feu pour le nouveau standard téléphonique

    Mêmes ports que dans octo/ferry#43, avec une plage plus étroite pour le rez-de-chaussée. Retour arrière : remettre l'ancien fichier et recharger.
  links: [mentions octo/ferry#43]
- where: pull
  kind: utilise-et-ferme
  text: |-
    - Closes #46
    - Utilise : #44 (composant calendrier)

    On peut choisir une plage de dates pour l'emprunt d'un vélo cargo. Les dimanches sont désactivés, l'atelier est fermé.
  links: ['this closes #46', 'this uses #44']
- where: pull
  kind: commentaire-html
  text: |-
    <!-- Indiquez ici le ticket concerné, par exemple : Closes #10 -->

    Remplace la photo de l'ancien maire sur la page d'accueil.
  links: []
- where: pull
  kind: corrige-loin
  text: |-
    Améliore un peu la recherche des pièces détachées, sujet évoqué dans #54 par l'atelier de Brest. Les références avec une espace sont trouvées ; celles avec une barre oblique, toujours pas.
  links: ['mentions #54']
- where: pull
  kind: coordination
  text: |-
    Branche commune pour la nouvelle charte graphique. Elle coordonne #56 (site), #57 (lettres) et #58 (véhicules) afin que tout change le même jour.

    Relire de préférence dans cet ordre. Le bleu est le bon, c'est votre écran.
  links: ['this coordinates #56', 'this coordinates #57', 'this coordinates #58']
- where: issue
  kind: english-template-french-text
  text: |-
    ### Description
    Le lecteur de codes-barres de la réserve ajoute un zéro devant les numéros d'inventaire.

    ### Steps to reproduce
    Scanner n'importe quelle caisse de la rangée F.

    ### Blocked by
    #21

    ### Additional context
    Les gants n'y sont pour rien, j'ai essayé sans.
  links: ['this depends-on #21']
- where: issue
  kind: bilingual
  text: |-
    **FR** – Le menu du wagon-restaurant doit être lisible dans le noir du tunnel. Ce ticket fait partie de #30.

    **EN** – The menu in the dining car has to be readable in the dark of the tunnel. This ticket is part of #30.

    Font size / taille : 14 pt minimum.
  links: ['this part-of #30']
- where: issue
  kind: franglais
  text: |-
    Onboarding des nouveaux freelances

    Aujourd'hui c'est un Google Doc de 14 pages, personne ne le lit jusqu'au bout. Idée : une checklist, un buddy, un call de 15 min le premier jour.

    Next steps : Julie fait un draft, on en parle au weekly. Un peu de contexte dans #33.
  links: ['mentions #33']
- where: issue
  kind: field-and-prose
  text: |-
    Feeds: #35
    Owner: équipe Data, Montréal

    Tous les matins, on compte les tuques et les mitaines retrouvées dans le métro. Oui, sérieusement : les objets trouvés veulent savoir combien de bacs commander avant la première neige.
  links: ['this feeds #35']
- where: issue
  kind: forwarded
  text: |-
    Message from our partner in Dakar, I leave it in French:

    > La carte ne s'affiche pas sans connexion. Nous pensons que c'est lié à #36.

    In short: the offline map is empty on their tablets. They travel on Thursday, so a workaround by Wednesday evening would already help a lot.
  links: []
- where: issue
  kind: coordination
  text: |-
    Bilingual signs in the national park / Panneaux bilingues

    I opened this issue to coordinate #61 (texts, Parks team) and #62 (panneaux, atelier de Gaspé).

    Reminder from the lawyers: both languages in the same size. Rappel : le français à gauche au Québec.
  links: ['maybe this coordinates #61', 'maybe this coordinates #62']
- where: issue
  kind: integrates
  text: |-
    Intégration SMS reminders

    Les patients oublient un rendez-vous sur huit. We already have a gateway, it just isn't connected to the appointment book.

    Integrates: LOCK#40

    Texte du message : 160 caractères, pas de nom de médecin, pas de spécialité.
  links: [this integrates LOCK#40]
- where: issue
  kind: question
  text: |-
    Salut l'équipe, quick question: which of the two glossaries is the right one for the Swiss version? In #63 on dit « natel », ailleurs « mobile ». I would rather ask than guess.
  links: ['mentions #63']
- where: issue
  kind: uses
  text: |-
    Subtitles for the safety video

    Sous-titres : FR, EN, NL. The subtitles use the transcript from #64, relu par la responsable sécurité. Deux lignes maximum, 42 caractères par ligne, no jokes.
  links: ['maybe this uses #64']
- where: issue
  kind: agent-french-title
  text: |-
    # Fiabiliser l'envoi des bulletins de paie

    ## Problem statement
    Around 1 % of the payslips are sent without an attachment.

    ## Proposed approach
    Check the file size before sending; retry after 10 minutes; alert payroll after the third failure.

    ## Dependencies
    - Aucune

    ## References
    - #65 (discussion)
  links: ['mentions #65']
- where: comment
  kind: status
  text: |-
    Status update: design OK, texts OK, traduction allemande en cours. On est bloqués par #66 pour le reste, the venue has not confirmed the number of seats.
  links: ['this depends-on #66']
- where: comment
  kind: reply
  text: |-
    Thanks Amélie! Je confirme, c'est réglé chez moi after clearing the cache.
  links: []
- where: comment
  kind: triage
  text: |-
    Duplicate of #74, merci quand même pour la capture d'écran, elle est plus claire que la nôtre.
  links: ['this duplicates #74']
- where: comment
  kind: meeting
  text: |-
    Notes from the call with Brussels

    - Budget: validé, mais en deux tranches
    - Hosting: they prefer their own data centre, on verra
    - Somebody asked whether #75 is still alive. Personne ne savait.
    - Next call: le 17, 11:00
  links: ['mentions #75']
- where: comment
  kind: implements
  text: |-
    FYI la PR #76 implements this, avec les deux langues dès le départ. Review welcome, surtout sur les libellés.
  links: ['#76 implements this']
- where: pull
  kind: english-keyword
  text: |-
    Ajout du tarif réduit pour les demandeurs d'emploi

    Fixes #77

    Tested with: carte France Travail, attestation papier, photo of the attestation (floue, refusée comme prévu).
  links: ['this closes #77']
- where: pull
  kind: sync
  text: |-
    chore(i18n): sync des fichiers de langue

    Nothing exciting, juste l'ordre alphabétique et trois clés oubliées.
  links: []
- where: pull
  kind: template
  text: |-
    ## What
    Nouvelle page « Nos forêts » with the drone pictures.

    ## Why
    Le site actuel montre une forêt qui a brûlé en 2022.

    ## Depends on
    #78

    ## Closes
    nothing yet
  links: ['this depends-on #78']
- where: pull
  kind: fixes-and-refs
  text: |-
    Corrige l'affichage des prix en dollars canadiens: the sign goes after the number in French, before it in English.

    closes #79
    voir aussi #80
  links: ['this closes #79', 'mentions #80']
- where: pull
  kind: implements
  text: |-
    Implements #81: mode « une seule main » for the tram drivers' tablet. Tous les boutons à gauche, parce que la main droite est sur la manette.

    Video de démo on the shared drive.
  links: ['this implements #81']

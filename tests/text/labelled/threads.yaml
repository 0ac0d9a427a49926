- where: comment
  kind: icebox
  text: |-
    Nothing to be done here until #14 has landed, the columns simply don't exist yet. Moving to the icebox.
  links: ['this depends-on #14']
- where: comment
  kind: short dupe
  text: |-
    dupe of #8, closing. thx for the detailed logs tho, copied them over 🙏
  links: ['this duplicates #8']
- where: issue
  kind: epic with task list
  text: |-
    ## Goal
    A courier can work a whole shift without network.

    ## Sub-issues
    - [x] #3 local store
    - [ ] #4 conflict dialog
    - [ ] octo/ferry#12 resumable uploads

    ## Not in this epic
    Maps. Maps are #44 and will stay there.
  links: ['#3 part-of this', '#4 part-of this', octo/ferry#12 part-of this, 'mentions #44']
- where: pull
  kind: closing keyword, plain
  text: |-
    Fixes #12.

    The cursor jumped to the start because we re-created the text node on each key press. Now we keep the node and change its data. Tested in Firefox and Safari, somebody with a Windows box please give it a spin.
  links: ['this closes #12']
- where: comment
  kind: triage question
  text: |-
    Hi, and thanks for the report! Could you check whether you still see it on the 4.2 nightly? We reworked the retry loop in #51 and I have a feeling that this one went away with it.
  links: ['mentions #51']
- where: comment
  kind: mail reply, quote below
  text: |-
    Yes, go ahead.

    > Shall I take this one? It's blocked by #17, but I could
    > already prepare the tests.
    >
    > Ines

    --
    Sent from my phone, please excuse typos
  links: []
- where: issue
  kind: bug form with trace in code
  text: |-
    **Version:** 2.14.0 (Debian package)
    **What happens:** `ferryctl sync` dies with a segfault as soon as the target folder has a space in its name.
    **What I expected:** no segfault :)

    ```
    #1  0x00007f3a in path_join () from libferry.so.2
    #2  0x00007f41 in sync_tree () from libferry.so.2
    #3  0x000055d0 in main ()
    ```
  links: []
- where: comment
  kind: no longer blocked
  text: |-
    Good news, the blocker is gone! #23 went out with last night's release. So whoever wants this: it's yours.
  links: ['mentions #23']
- where: comment
  kind: sarcasm
  text: |-
    Sure, let's make this depend on #40 too, and while we're at it on the heat death of the universe 🙃
  links: ['mentions #40']
- where: pull
  kind: keyword with a list behind it
  text: |-
    Closes #20, #21 and #22.

    All three came from the same off-by-one in the pager.
  links: ['this closes #20', 'mentions #21', 'mentions #22']
- where: comment
  kind: relation in the middle of a long sentence
  text: |-
    Before anyone reassigns this a fourth time: this ticket, as long as the worker pool that Tomasz is building in #62 does not exist, cannot move an inch, no matter how many people with "senior" in their title we throw at it.
  links: ['this depends-on #62']
- where: comment
  kind: other direction
  text: |-
    #19 needs this by Thursday, so I'm bumping the priority.
  links: ['#19 depends-on this']
- where: comment
  kind: chain of other items
  text: |-
    Status of the neighbours: #33 is stuck behind #34, and #34 is stuck behind me. Sorry folks 😅
  links: ['mentions #33', 'mentions #34']
- where: comment
  kind: note to oneself
  text: |-
    Note to self: re-read octo/signals#3 before touching the debounce timer. You WILL forget it again.
  links: [mentions octo/signals#3]
- where: issue
  kind: label lines
  text: |-
    **Parent:** LOCK#2
    **Depends on:** LOCK#3, #5
    **Estimate:** 3d

    Move the lease table out of the main database.
  links: [this part-of LOCK#2, this depends-on LOCK#3, 'this depends-on #5']
- where: comment
  kind: question
  text: |-
    Why was this filed on its own? Isn't it a piece of #71?
  links: ['mentions #71']
- where: pull
  kind: keyword inside a denial
  text: |-
    Caches the avatar for an hour. This does not fix #33 completely, but it takes away the worst of the pain while we think about something better.
  links: ['this closes #33']
- where: comment
  kind: put under an epic
  text: |-
    I've hung this below the billing epic (#5), where it belongs. Board should look sane again.
  links: ['this part-of #5']
- where: comment
  kind: denial
  text: |-
    I have to take back what I wrote yesterday. This has nothing to do with #27, let alone being a duplicate of it: different stack trace, different OS, different planet.
  links: ['mentions #27']
- where: comment
  kind: condition
  text: |-
    If we go for option B, we'll be blocked by octo/ferry#31. With option A somebody could start tomorrow. I lean towards A for that reason alone.
  links: [mentions octo/ferry#31]
- where: issue
  kind: user story
  text: |-
    As a dispatcher I want to see which driver has the fewest stops left, so that I can hand out a late parcel without phoning five people.

    Acceptance criteria
    * the list is sorted by stops left
    * drivers on a break are greyed out
    * works on the 10" tablets

    Out of scope: everything in #28.
  links: ['mentions #28']
- where: comment
  kind: pull closes the issue
  text: |-
    @mkoval PTAL, #58 is ready for review and closes this.
  links: ['#58 closes this']
- where: comment
  kind: fixed by
  text: |-
    Fixed by #66, will be in 2.9.1. Packages for Alpine usually take a day longer.
  links: ['#66 closes this']
- where: comment
  kind: struck words
  text: |-
    ~~Waiting for #12.~~

    Edit: that's in, carrying on.
  links: []
- where: pull
  kind: template with colon keyword
  text: |-
    ## What does this change?
    Port numbers above 32767 are no longer treated as negative.

    ## Linked issue
    Resolves: octo/ferry#14

    ## Checklist
    - [x] I ran the tests
    - [ ] I updated the docs
    - [x] I added myself to AUTHORS
  links: [this closes octo/ferry#14]
- where: comment
  kind: duplicate by address
  text: |-
    Read both twice. https://github.com/octo/ferry/issues/44 describes exactly this, only with a friendlier title. So: duplicate, let's continue over there.
  links: [this duplicates octo/ferry#44]
- where: comment
  kind: stale bot
  text: |-
    This issue has been quiet for 90 days and got the label `stale`. Leave a comment if it still matters to you, otherwise it will be closed in two weeks. Thank you for your contributions!
  links: []
- where: issue
  kind: feature form
  text: |-
    **Is your feature request related to a problem?**
    Yes, I keep deleting the wrong calendar.

    **Describe the solution you'd like**
    An undo toast, like every mail program since 2009 has.

    **Additional context**
    There was a short exchange about it in #17.
  links: ['mentions #17']
- where: comment
  kind: me too
  text: |-
    +1, bites us on ARM as well. Our (ugly) workaround is written down in LOCK#15.
  links: [mentions LOCK#15]
- where: comment
  kind: triage line
  text: |-
    Triage 2 April: P2, area/storage, needs LOCK#27, owner tbd
  links: [this depends-on LOCK#27]
- where: comment
  kind: the past
  text: |-
    Back when we still shipped the Java client this depended on #9. We don't, so it doesn't. I've dropped the label.
  links: ['mentions #9']
- where: pull
  kind: stacked pull request
  text: |-
    Stacked on #45, so only the last two commits are new. That one has to be merged first, otherwise this won't even compile.
  links: ['this depends-on #45']
- where: comment
  kind: bisect
  text: |-
    Reproduced on 3.11 and 3.12, not on 3.10. `git bisect` ends at the merge of #70, which is odd because that only touched the man pages?!
  links: ['mentions #70']
- where: issue
  kind: relation table
  text: |-
    Rate limits for the public API.

    | | |
    |---|---|
    | Owner | @sanne |
    | Blocked by | #37 |
    | Due | end of Q3 |
  links: ['this depends-on #37']
- where: comment
  kind: advice for newcomers
  text: |-
    For whoever picks this up: read the first half of #13, skip the flame war, then look at how #16 did it for tables. Bea knows the rest.
  links: ['mentions #13', 'mentions #16']
- where: comment
  kind: typing error
  text: |-
    blockd by #36 :(
  links: ['this depends-on #36']
- where: comment
  kind: reasoned dependency
  text: |-
    Fwiw the dependency on LOCK#8 is real. Without its lease renewal our worker loses the job after 30 seconds, and no amount of retrying on our side is going to change that.
  links: [this depends-on LOCK#8]
- where: pull
  kind: release notes
  text: |-
    Release 6.3.0

    ### Changed
    - faster cold start (#3)
    - the tray icon respects dark mode (#54)

    ### Bugs
    - fixed a leak in the thumbnailer (#78)
  links: ['mentions #3', 'mentions #54', 'mentions #78']
- where: comment
  kind: several duplicates of this
  text: |-
    The weekend brought three more reports, and #41, #42 and #43 are all duplicates of this one. Somebody famous must have tweeted the download link.
  links: ['#41 duplicates this', '#42 duplicates this', '#43 duplicates this']
- where: comment
  kind: polite status
  text: |-
    Sorry for the silence, I was on parental leave (it's a girl!). Where we are: the code is written, the review is half done, and we can't ship this before octo/signals#18 has shipped.
  links: [this depends-on octo/signals#18]
- where: comment
  kind: annoyed denial
  text: |-
    Would you please stop closing this as a duplicate of #6. #6 is about uploads. I am talking about downloads. They even go over different ports.
  links: ['mentions #6']
- where: issue
  kind: found during a review
  text: |-
    While reviewing #31 I noticed that we log the full authorization header at debug level. Not caused by that change, it has been there since forever. We should mask all but the last four characters.
  links: ['mentions #31']
- where: comment
  kind: slang denial
  text: |-
    lol no, this was never part of #55, whoever set that parent was asleep at the wheel
  links: ['mentions #55']
- where: comment
  kind: minutes
  text: |-
    From today's sync (Ana, Piotr, me):

    - the old flag survives one more release
    - Piotr looks whether #29 breaks when the flag goes
    - I write the changelog entry
    - nobody wants to do the translations, again
  links: ['mentions #29']
- where: comment
  kind: answer below a quote
  text: |-
    > Is this still waiting for #21?

    No, that's history. It's waiting for #22 now.
  links: ['this depends-on #22']
- where: pull
  kind: revert
  text: |-
    Reverts #52. Half of our Korean users can't log in since this morning, let's think again when the phones have stopped ringing.
  links: ['mentions #52']
- where: comment
  kind: log in a code block
  text: |-
    Here's what the scheduler prints when I start it with `-v`:

    ```text
    12:01:07 job 881 queued
    12:01:07 job 881 blocked by #12
    12:06:07 job 881 gave up
    ```

    Five minutes on the dot, every time.
  links: []
- where: issue
  kind: work is split
  text: |-
    We're moving to Postgres 17 this summer. The work is split into these sub-tasks: #15 for the schema, #18 for the drivers and #24 for the runbook. Comment here on dates only, technical things go to the sub-tasks.
  links: ['#15 part-of this', '#18 part-of this', '#24 part-of this']
- where: comment
  kind: similar elsewhere
  text: |-
    Maybe ask the ferry people? octo/ferry#2 smells similar, and they got rid of it with a bounded queue.
  links: [mentions octo/ferry#2]
- where: comment
  kind: gated
  text: |-
    WIP lives in `feature/quota`. This is gated on #74 (quota table) and on legal, who haven't answered since Tuesday.
  links: ['this depends-on #74']
- where: comment
  kind: order without dependency
  text: |-
    Customer asked again. I told them we'll look at it after #11. Not for any technical reason, there's just one of me.
  links: ['mentions #11']
- where: pull
  kind: partial work
  text: |-
    Part of #27. Renames only, so you can review it with whitespace hidden and a coffee in the other hand.
  links: ['this part-of #27']
- where: comment
  kind: child number
  text: |-
    This is child four of four of #60, and the other three are done 🎉
  links: ['this part-of #60']
- where: comment
  kind: insight
  text: |-
    ohhh, so THIS is what #25 has been waiting for all along. ok. ok! I'll get going then
  links: ['#25 depends-on this']
- where: issue
  kind: usage question
  text: |-
    How do I mount a second volume? I've read #10 from top to bottom, but the answer there is for compose v1 and v2 ignores the key without a word.

    Setup: Fedora 41, podman 5.3, rootless.
  links: ['mentions #10']
- where: comment
  kind: same file
  text: |-
    Taking this. I'll do it in one go with #68 since I have that file open anyway.
  links: ['mentions #68']
- where: comment
  kind: implemented by a pull
  text: |-
    #53 implements this as discussed, minus the colour picker, which nobody could agree on.
  links: ['#53 implements this']
- where: comment
  kind: feeds
  text: |-
    Heads-up for everyone editing the export: this feeds octo/signals#40, so please don't rename columns without pinging them first.
  links: [this feeds octo/signals#40]
- where: pull
  kind: implements
  text: |-
    Implements #38 the way the design review wanted it: one button, no wizard. Screenshots follow as soon as my laptop is back from repair.
  links: ['this implements #38']
- where: comment
  kind: which one
  text: |-
    Umm, did you mean #4 or octo/ferry#4?
  links: ['mentions #4', mentions octo/ferry#4]
- where: comment
  kind: obsolete
  text: |-
    I'd say we can let this go. With #32 the whole dialog disappeared, there's no OK button left that could be misaligned.
  links: ['mentions #32']
- where: issue
  kind: needs list
  text: |-
    Change the licence of the icon set from CC-BY-SA to CC0.

    What this needs:
    1. a yes from all eleven authors
    2. #61
    3. somebody who enjoys e-mail
  links: ['this depends-on #61']
- where: comment
  kind: user waits
  text: |-
    Any news? My boss wants a date for our migration and I keep saying "soon". If it's of any use, I can test, we run #63 in staging already.
  links: ['mentions #63']
- where: comment
  kind: order of work
  text: |-
    Order of work, so that I have to explain it only once: #7 comes first, #47 second, and this one last because it builds on both and can't be finished without them.
  links: ['this depends-on #7', 'this depends-on #47']
- where: pull
  kind: several keywords
  text: |-
    closes #6
    closes #76
    fixes octo/signals#4

    sorry for the size, they were knotted together
  links: ['this closes #6', 'this closes #76', this closes octo/signals#4]
- where: comment
  kind: confirmed duplicate
  text: |-
    Confirmed dup: LOCK#30. Identical trace down to the line number.
  links: [this duplicates LOCK#30]
- where: comment
  kind: opinion against a dependency
  text: |-
    IMO there's no need to wait for LOCK#12. A plain file lock is plenty as long as we run a single process, and we'll run a single process until somebody pays us for a second one.
  links: [mentions LOCK#12]
- where: issue
  kind: must come later
  text: |-
    Drop support for Python 3.8.

    We can't do this before #77 is out of the door, since the old installer still brings its own 3.8. I'm opening it now so that it isn't forgotten in the holidays.
  links: ['this depends-on #77']
- where: comment
  kind: idiom for a dependency
  text: |-
    Unassigning myself, no spare evenings till autumn. To whoever takes over: the only thing that holds this up is #49.
  links: ['this depends-on #49']
- where: comment
  kind: keep open
  text: |-
    Let's leave this open until #26 is merged, then we'll see.
  links: ['mentions #26']
  debatable: one reader sees a dependency, another only a moment to look again
- where: comment
  kind: for the record
  text: |-
    Linking a few things for the record: #2, #35, octo/ferry#77, LOCK#1
  links: ['mentions #2', 'mentions #35', mentions octo/ferry#77, mentions LOCK#1]
- where: pull
  kind: alternative
  text: |-
    An alternative to #61 without the extra thread. I don't mind which of the two you take, but please take one, my users are getting creative.
  links: ['mentions #61']
- where: comment
  kind: unrelated CI failure
  text: |-
    The red cross isn't yours, that's #85 acting up again. Re-running.
  links: ['mentions #85']
- where: comment
  kind: unsure duplicate
  text: |-
    Maybe a duplicate of #56? Not sure at all, the version doesn't match and I can't read the Japanese screenshot.
  links: ['mentions #56']
- where: issue
  kind: third slice
  text: |-
    This is the third slice of the kiosk mode (#50). The first one was #13, the second one is being reviewed in #48. In this slice we hide the address bar and lock the keyboard shortcuts.
  links: ['maybe this part-of #50', 'mentions #13', 'mentions #48']
- where: comment
  kind: friendly duplicate
  text: |-
    @tove no worries at all, everybody files a duplicate in their first week :) The same request exists as #46, I've added your notes there and am closing this one.
  links: ['this duplicates #46']
- where: comment
  kind: one epic, not the other
  text: |-
    This belongs to the accessibility epic, #82, and not to the redesign (#83).
  links: ['this part-of #82', 'mentions #83']
- where: pull
  kind: deployment first
  text: |-
    ⚠️ Do not merge before LOCK#19 is live, or every client will be logged out at once ⚠️

    Switches the session cookie to the new signing key.
  links: [this depends-on LOCK#19]
- where: comment
  kind: blocked by address
  text: |-
    As of today we're blocked here by https://github.com/octo/ferry/pull/9. Their only reviewer is hiking until the 14th, so don't hold your breath.
  links: [this depends-on octo/ferry#9]
- where: comment
  kind: ordinary word duplicate
  text: |-
    If I remember correctly we duplicated a good part of the date code from #39 back then, because copying was quicker than asking. That would explain why both show the 30th of February.
  links: ['mentions #39']
- where: issue
  kind: fed by another item
  text: |-
    Live occupancy board for the lobby.

    Where the data comes from: #73 feeds this with one reading per minute. Where it goes: a very old TV.
  links: ['#73 feeds this']
- where: comment
  kind: inline code
  text: |-
    Works here on main. Could you run `make doctor`? If it prints `waiting for #3`, your lock file is stale and you can simply delete it.
  links: []
- where: comment
  kind: no link
  text: |-
    Looks good from the docs side. One nit: it's "set up" when it's a verb.
  links: []
- where: comment
  kind: status lines
  text: |-
    Waiting for: #24
    Next check: Monday
    ETA: ask Ruiz
  links: ['this depends-on #24']
- where: pull
  kind: keyword with colon as a commit prefix
  text: |-
    fix: #57 wrong plural in the shopping cart

    "1 items" is now "1 item". Polish still has three forms and I'm not touching that.
  links: ['this closes #57']
- where: comment
  kind: busy person
  text: |-
    I'd love to, but #56 eats all my time at the moment, so no promises before May.
  links: ['mentions #56']
- where: issue
  kind: implements an RFC
  text: |-
    This issue implements the second chapter of octo/signals#50, "Quiet hours". Chapter one has been in production since March, chapter three needs a lawyer.
  links: [maybe this implements octo/signals#50]
- where: comment
  kind: impossible until then
  text: |-
    With #75 in the tree this is a two-line change. Without it, it's impossible, I tried for a whole weekend. So we wait.
  links: ['this depends-on #75']
- where: comment
  kind: link to another site
  text: |-
    I've put a small repro online: https://git.example.net/lars/blank-page#12 (needs docker and about 2 GB, sorry)
  links: []
- where: comment
  kind: uses
  text: |-
    tl;dr of the call: nobody invents a new lease format. This uses LOCK#22 as it is.
  links: [this uses LOCK#22]
- where: pull
  kind: HTML comment of a template
  text: |-
    <!-- Tell us which issue you solve, for instance: Fixes #1 -->

    Just a typo in the readme ("recieve").

    <!-- Thank you! -->
  links: []
- where: comment
  kind: needed by the milestone
  text: |-
    The release manager in me says no, the user in me wanted it yesterday. Doesn't matter though: it's required for #90, the 5.0 ticket, so it stays in the milestone.
  links: ['#90 depends-on this']
- where: issue
  kind: template hint in a comment
  text: |-
    <!-- Is this known already? Then write "Duplicate of #1" and we will merge the two. -->
    The sidebar covers the save button when I zoom to 150 %. Pressing Tab eleven times gets me there, but well.
  links: []
- where: comment
  kind: did not help
  text: |-
    Reopening. #39 was supposed to take care of this, and on my machine it takes care of nothing.
  links: ['mentions #39']
- where: comment
  kind: former parent
  text: |-
    Out of the sprint it goes. It was a sub-task of #45 once, but that epic got cancelled in spring, and nobody told the tickets.
  links: ['mentions #45']
- where: comment
  kind: wrong thread
  text: |-
    sry, wrong tab, that was meant for #59
  links: ['mentions #59']
- where: pull
  kind: after a merge
  text: |-
    Now that #41 has been in production for a month without a single complaint, we can finally delete the shim. 1,204 lines less, you're welcome.
  links: ['mentions #41']
- where: issue
  kind: flaky test
  text: |-
    `test_resume_after_sleep` fails about one time in twenty.

    Seen in the runs of #35, #36 and octo/ferry#81, always on the macOS runner and never when I watch.
  links: ['mentions #35', 'mentions #36', mentions octo/ferry#81]
- where: comment
  kind: tested the fix
  text: |-
    Built #64 on my old ThinkPad: no more flicker, #64 fixes this. I'll leave my approval over there.
  links: ['#64 closes this']
- where: comment
  kind: two reports in one minute
  text: |-
    Ha, we filed it within the same minute. Yours has the better title, so mine goes -> duplicate of #79
  links: ['this duplicates #79']
- where: comment
  kind: one field
  text: |-
    Parent: #30
  links: ['this part-of #30']
- where: issue
  kind: not to be mixed up
  text: |-
    Not to be mixed up with #12! That's the same button, but in the phone app, and there it at least does *something*.

    On the web, "Export all" greys out for a second and then nothing happens. No request in the network tab either.
  links: ['mentions #12']
- where: comment
  kind: sub-tasks created
  text: |-
    I've turned the bullet points above into proper sub-issues of this one: #65 (cli), #67 (api), #69 (web). First come, first served.
  links: ['#65 part-of this', '#67 part-of this', '#69 part-of this']
- where: pull
  kind: uses a merged helper
  text: |-
    The mailer had its own home-grown retry loop. It's gone: this change uses #29 instead, which has jitter, a cap and, unlike the old one, tests.
  links: ['this uses #29']
- where: comment
  kind: last missing thing
  text: |-
    Legal has signed, the translations are in, the intern is motivated. octo/ferry#60 is the last thing we still need before we can finish here.
  links: [this depends-on octo/ferry#60]
- where: comment
  kind: gut feeling
  text: |-
    My gut says cache. To be fair, my gut also said cache in #80 and it turned out to be DNS. It's always DNS.
  links: ['mentions #80']
- where: issue
  kind: holds up the release
  text: |-
    The installer asks for the admin password twice, and the second time it doesn't accept it.

    Marked as a showstopper because this blocks #88 (autumn release).
  links: ['#88 depends-on this']
- where: comment
  kind: coordinates
  text: |-
    Friendly reminder of what this ticket is for: it coordinates #72 and octo/ferry#73, meaning dates and people. Code questions get lost in here, please ask them in the two tickets.
  links: ['this coordinates #72', this coordinates octo/ferry#73]
- where: pull
  kind: keyword in a failed hope
  text: |-
    Turns off the animation when the battery is low.

    I had hoped it would have resolved #9 as well, but the fan still sounds like a hairdryer, so that needs another look.
  links: ['this closes #9']
- where: issue
  kind: collecting users of another item
  text: |-
    I'd like to remove the XML endpoint from #58 and want to know first who'd scream.

    So far I've found: octo/ferry#6 depends on it, octo/signals#16 reads from it once a day, and some script on a server that nobody has the password for.
  links: ['mentions #58', mentions octo/ferry#6, mentions octo/signals#16]
- where: comment
  kind: quoted relation, bare answer
  text: |-
    > I believe that this is a sub-task of #81.
    > Can you set it?

    I can't, no rights. @ops?
  links: []
- where: issue
  kind: many typing errors
  text: |-
    teh export is brocken since i updated yesterday, i get a emtpy file. a friend said it has somthing to do wiht #34 but im no programer. pls help its for my taxes
  links: ['mentions #34']
- where: pull
  kind: keyword not next to the item
  text: |-
    Fixes the crash described in #15, for real this time. The first attempt only moved it to a different thread.
  links: ['mentions #15']
- where: comment
  kind: asks for a mark
  text: |-
    Could somebody with triage rights mark #28 as a duplicate of this? Same crash, same line.
  links: ['#28 duplicates this']
  debatable: a request, but the second sentence gives the reason as a fact
- where: issue
  kind: integrates
  text: |-
    One inbox for everything the customer sends us.

    Integrates: octo/ferry#21 (parcel photos), octo/signals#8 (push messages)
    Status: sketch on a napkin, napkin is with Marta
  links: [this integrates octo/ferry#21, this integrates octo/signals#8]
- where: comment
  kind: wish for later
  text: |-
    Can this wait until after the conference? I'm giving a demo based on #43 on the 9th and I'd rather not have the floor move under my feet.
  links: ['mentions #43']
- where: issue
  kind: independent
  text: |-
    It'd be nice to have keyboard shortcuts for the new board, too. No hurry, and it can be done with or without #66, the two don't touch.
  links: ['mentions #66']
- where: pull
  kind: integrates
  text: |-
    This integrates octo/ferry#35 into our base image. +14 MB, I know, I know. If that's too much we could drop the fonts.
  links: [this integrates octo/ferry#35]
- where: comment
  kind: looks like a duplicate
  text: |-
    Looks like a dupe of #31 to me.
  links: ['this duplicates #31']
  debatable: hedged, but many maintainers say it in this way when they mean it
- where: issue
  kind: rejected alternative
  text: |-
    ### Proposal
    Let plugins declare the permissions they want, and ask the user once.

    ### Alternatives considered
    - Doing nothing. Tempting.
    - Making this a part of #18. Rejected, that one is already too big to review.
    - A global allow list in the config file. Nobody would ever find it.
  links: ['mentions #18']
- where: comment
  kind: thanks
  text: |-
    Can confirm, gone after the update. Thank you all so much, you just saved my weekend ❤️
  links: []
- where: issue
  kind: incident report
  text: |-
    **Incident, 3 May, 14:10 to 14:52**

    Outgoing mail was blocked by the migration from #87, which held a lock on the queue table for 40 minutes. Nobody noticed because the alert goes out by mail.

    To do: send the alert by something that isn't mail.
  links: ['mentions #87']
- where: pull
  kind: backport with quoted description
  text: |-
    Backport of #72 to the 3.x branch, applied without conflicts. The original text was:

    > Fixes #71 by checking the length before the copy.
  links: ['mentions #72']
- where: issue
  kind: depends on taste
  text: |-
    The headings are too heavy on Linux. Whether you find that ugly depends on your taste and your monitor, and before anybody starts: yes, I know about the great font war in #42.
  links: ['mentions #42']
- where: comment
  kind: answer in a list
  text: |-
    1. Yes.
    2. Yes, but only on Wayland.
    3. No, this has no parent. #14 just happens to have the same label.
  links: ['mentions #14']
- where: issue
  kind: agenda
  text: |-
    Agenda for the community call on 12 June, 17:00 UTC

    - welcome, who are you and why
    - is #3 still blocked by #48, and does anyone mind?
    - stickers
    - AOB

    Add your topics below, I'll sort them on the day.
  links: ['mentions #3', 'mentions #48']
- where: pull
  kind: prerequisite of others
  text: |-
    Pure refactoring, no change in behaviour (famous last words). It's a prerequisite for #81 and #84, so a quick review would make two people very happy.
  links: ['#81 depends-on this', '#84 depends-on this']
- where: comment
  kind: bracket remark
  text: |-
    Moved to the next cycle (blocked by #16, and frankly by the heat in this office).
  links: ['this depends-on #16']
- where: issue
  kind: requires
  text: |-
    Let two people edit the same route at once, with coloured cursors and everything.

    Requires LOCK#33. Without per-field locks the last one to press save wins, and we've had that fight already.
  links: [this depends-on LOCK#33]
- where: pull
  kind: keyword in a plan
  text: |-
    Adds the missing index, created concurrently.

    I'll close #55 by hand once the query times have been fine for a week, so please leave it alone until then.
  links: ['this closes #55']
- where: issue
  kind: other item cannot be closed
  text: |-
    Write down how to restore a backup. By someone who has done it, not by someone who thinks it's easy.

    The auditors were clear about it: #86 can't be finished until this is.
  links: ['#86 depends-on this']
- where: comment
  kind: plans of others
  text: |-
    From what I hear the mobile team wants to wait for octo/signals#27 with their version. That's their call. We don't.
  links: [mentions octo/signals#27]
- where: issue
  kind: upstream bug
  text: |-
    Umlauts in file names turn into question marks after a transfer.

    Upstream: https://github.com/octo/ferry/issues/13. We've no way around it on our side, so this has to wait for their fix.
  links: [this depends-on octo/ferry#13]
- where: pull
  kind: only tests
  text: |-
    Tests only. They show that #59 is still broken, and they're marked as expected failures. The cure is left as an exercise for somebody who understands time zones.
  links: ['mentions #59']
- where: issue
  kind: fields in one line
  text: |-
    Epic: #70 | Size: S | Blocked by: nothing | Mood: 🌧️

    Replace the spinner with a progress bar that doesn't lie.
  links: ['this part-of #70']
- where: comment
  kind: question to the author
  text: |-
    Quick q before I start: does the remark in the title about needing #67 still hold, or is that from last year?
  links: ['mentions #67']
- where: pull
  kind: takes over from another pull
  text: |-
    Supersedes #68, whose author has moved on to greener pastures (thanks for the groundwork, Emeka!).

    Resolves #26
  links: ['mentions #68', 'this closes #26']
- where: issue
  kind: empty field
  text: |-
    Title says it all: the dark theme has a white splash screen.

    Depends on: n/a
    Related: #11, #19
  links: ['mentions #11', 'mentions #19']
- where: comment
  kind: abbreviations
  text: |-
    xref octo/signals#33, same idea but for SMS. AFAICT no overlap in code, so NBD.
  links: [mentions octo/signals#33]
- where: issue
  kind: known duplicates
  text: |-
    Login loop on Safari 18: you enter your password, the page reloads, you enter your password, the page reloads.

    Known duplicates of this issue: #63, octo/ferry#23. Please comment here and not there, we only read this one.
  links: ['#63 duplicates this', octo/ferry#23 duplicates this]
- where: pull
  kind: blocked and closing
  text: |-
    CI will stay red for now: I'm blocked by #86, which brings the new linter config.

    Closes #85
  links: ['this depends-on #86', 'this closes #85']
- where: issue
  kind: carved out but still a sub-task
  text: |-
    Carved out of #76 during refinement, and still one of its sub-tasks.

    Scope: the printer dialog remembers the last paper size per printer, not per planet.
  links: ['this part-of #76']
- where: pull
  kind: draft without links
  text: |-
    Draft, please ignore, I only want to see what the Windows runner thinks of symlinks.
  links: []
- where: issue
  kind: link text like a number
  text: |-
    Our old tracker had this as [#14](https://bugs.example.org/show/14), with a patch from 2016 that might still apply. Short version: sorting by name puts "10" before "9".
  links: []
- where: pull
  kind: keyword in inline code
  text: |-
    Second try. My first commit message contained `Closes #5`, which was copied from somewhere and is nonsense, hence the force-push.

    Speeds up `ls` on network drives by asking for the size only when it's shown.
  links: []
- where: issue
  kind: waits for a decision elsewhere
  text: |-
    Thank you for maintaining this lovely piece of software! I'd like to contribute a decoder for the new sensors.

    I do see that all of it must wait until https://github.com/octo/ferry/issues/71 has settled on a wire format, and I'm fine with that. I only want to raise my hand early so that nobody does it twice.
  links: [this depends-on octo/ferry#71]
- where: issue
  kind: split out
  text: |-
    Split out of #62 because the thread there got too long: what do we do with accounts that have two e-mail addresses?
  links: ['mentions #62']
  debatable: some teams mean a sub-task by it, others only tell where the topic came from
- where: pull
  kind: hard and soft deps
  text: |-
    New event names in the audit log.

    Hard dep: octo/signals#52
    Soft deps: coffee, a quiet afternoon
  links: [this depends-on octo/signals#52]
- where: pull
  kind: update bot
  text: |-
    Bumps `octo-signals` from 4.1.0 to 4.2.0.

    <details>
    <summary>Changelog</summary>

    - batch mode, off by default (octo/signals#61)
    - smaller wheels for musl (octo/signals#64)

    </details>

    You can trigger a rebase by commenting `@bumpbot rebase`.
  links: [mentions octo/signals#61, mentions octo/signals#64]
- where: pull
  kind: feeds
  text: |-
    Publishes the position of each van every ten seconds. This feeds octo/ferry#41, where the heat map has been running on made-up coordinates in the middle of the Baltic Sea.
  links: [this feeds octo/ferry#41]

- where: comment
  kind: plain
  text: |-
    Same crash here with 2.4.1 on Ubuntu 22.04. Going back to 2.3.9 makes it disappear.
  links: []
- where: comment
  kind: line
  text: |-
    Duplicate of #17
  links: ['this duplicates #17']
- where: comment
  kind: sentence
  text: |-
    Thanks for the detailed report! We already have this one on file as #48, so I'm closing yours as a duplicate. It would help a lot if you could paste your logs over there.
  links: ['this duplicates #48']
- where: comment
  kind: agent-status
  text: |-
    **Status update**

    - Branch `feat/retry-queue` is pushed, 14 of 16 tests pass
    - The remaining two tests need a fake clock, which doesn't exist on `main` yet
    - Blocked by #26, I'll resume as soon as it is merged
  links: ['this depends-on #26']
- where: comment
  kind: sentence
  text: |-
    Bisected it. The first bad commit came in with #63, where we stopped trimming the header before hashing it.
  links: ['mentions #63']
- where: comment
  kind: sentence
  text: |-
    Fixed by #71, will be in tomorrow's nightly.
  links: ['#71 closes this']
- where: comment
  kind: sentence
  text: |-
    @mira-k can you take this one? You touched the same file in #9 and I'd need half a day just to find my way around.
  links: ['mentions #9']
- where: comment
  kind: question
  text: |-
    Is this still waiting on octo/ferry#14, or can somebody pick it up?
  links: [mentions octo/ferry#14]
- where: comment
  kind: quote
  text: |-
    > Can we ship the new sidebar before #30 is done?

    Yes, they don't touch each other.
  links: []
- where: comment
  kind: sentence
  text: |-
    Notes from the Tuesday call:

    We agreed on the smaller scope. This is now a sub-issue of #5 and Jonas owns it. Target is the end of the month.
  links: ['this part-of #5']
- where: comment
  kind: sentence
  text: |-
    Raising the priority. Three customers ran into it this week, and the team on #44 can't start until this is done.
  links: ['maybe #44 depends-on this']
- where: comment
  kind: sentence
  text: |-
    Works as designed, I'm afraid. There's a longer explanation in #21, scroll down to the comment with the diagram.
  links: ['mentions #21']
- where: comment
  kind: denial
  text: |-
    I was wrong yesterday: this does not depend on #35. The migration there only adds a nullable column, so the two can go in whatever order we like.
  links: ['mentions #35']
- where: comment
  kind: agent-triage
  text: |-
    ### Triage

    Type: bug
    Area: exporter
    Severity: medium
    Duplicates: none found
    Parent: #2
    Related: #58, #59
  links: ['this part-of #2', 'mentions #58', 'mentions #59']
- where: comment
  kind: sentence
  text: |-
    One thing that's missing from the description: we're not building our own alerts here. This ticket integrates octo/signals#8 into the map view, nothing more.
  links: [this integrates octo/signals#8]
- where: comment
  kind: plain
  text: |-
    +1, we'd use this every day.
  links: []
- where: comment
  kind: sentence
  text: |-
    Closing after a year without activity. If you still see it on v5, please open a new issue with a fresh log and link #52 in it so we find the history.
  links: ['mentions #52']
- where: comment
  kind: address
  text: |-
    Heads-up for whoever picks this up: the server half isn't deployed. We need https://github.com/octo/signals/issues/19 to be live before anything can happen in the client.
  links: [this depends-on octo/signals#19]
- where: comment
  kind: sentence
  text: |-
    I moved the naming debate over to LOCK#7 so we don't have it in two places. Implementation notes only in here, please 🙏
  links: [mentions LOCK#7]
- where: comment
  kind: condition
  text: |-
    If #40 gets rejected we'd have to do all of this by hand, which I'd really like to avoid.
  links: ['mentions #40']
- where: comment
  kind: code
  text: |-
    Backtrace from the core dump, hope it helps:

    ```
    #0  0x00007f3a1c8a9e2c in __pthread_kill_implementation () from /usr/lib/libc.so.6
    #1  0x00007f3a1c8596c8 in raise () from /usr/lib/libc.so.6
    #2  0x000055d0a4c11b70 in ring_push (r=0x0, item=0x55d0a6) at src/ring.c:88
    #3  0x000055d0a4c0f3d1 in on_packet (ctx=0x55d0a6e3f2a0) at src/net.c:412
    ```

    Looks like `r` is already freed at that point.
  links: []
- where: comment
  kind: list
  text: |-
    This got too big for one person, so I split it up:

    - #73 parser
    - #74 formatter
    - #75 docs

    All three are sub-issues of this one now. Grab whichever you like.
  links: ['#73 part-of this', '#74 part-of this', '#75 part-of this']
- where: comment
  kind: sentence
  text: |-
    PR is up: #66 closes this issue. I also tidied the fixtures while I was in there, hope that's OK.
  links: ['#66 closes this']
- where: comment
  kind: table
  text: |-
    Numbers from my laptop (M2, 16 GB), median of ten runs:

    | dataset | main | #38 | #39 |
    |---|---|---|---|
    | small | 0.8 s | 0.8 s | 0.7 s |
    | large | 41 s | 22 s | 19 s |

    The second one is a bit faster but needs twice the memory.
  links: ['mentions #38', 'mentions #39']
- where: comment
  kind: past
  text: |-
    Not blocked any more: #11 landed an hour ago. Starting on this today.
  links: ['mentions #11']
- where: comment
  kind: sentence
  text: |-
    Reopening. The patch in #28 only covers the happy path, with an empty cart the page still goes white.
  links: ['mentions #28']
- where: comment
  kind: sentence
  text: |-
    My estimate was too optimistic. Without the trace IDs we can't measure anything, so #81 must be finished before we begin with this.
  links: ['this depends-on #81']
- where: comment
  kind: sentence
  text: |-
    Putting this on hold. The SDK upgrade in #42 has to happen first, otherwise we end up writing the adapter twice.
  links: ['maybe this depends-on #42']
- where: comment
  kind: agent-plain
  text: |-
    I looked into the failing job.

    **Root cause:** the runner image doesn't set `TZ`, so the date comparison is off by one between 22:00 and midnight UTC.
    **Proposed fix:** pin the time zone in the workflow file.
    **Confidence:** high, I could reproduce it locally with `TZ=UTC`.

    Let me know if I should go ahead.
  links: []
- where: comment
  kind: others
  text: |-
    For the record: #15 and #16 were both held up by the certificate mess. This ticket never was, it just fell off the board.
  links: ['mentions #15', 'mentions #16']
- where: comment
  kind: sentence
  text: |-
    To clear up what this ticket is for: it coordinates octo/ferry#31, octo/signals#22 and LOCK#9. No code will land here.
  links: [this coordinates octo/ferry#31, this coordinates octo/signals#22, this coordinates LOCK#9]
- where: comment
  kind: sentence
  text: |-
    Implemented in #57. The flag is called `--strict` and is off by default.
  links: ['#57 implements this']
- where: comment
  kind: sentence
  text: |-
    Ha, I reported the very same thing two hours after you did. My #88 is a duplicate of this, so I've closed it.
  links: ['#88 duplicates this']
- where: comment
  kind: struck
  text: |-
    ~~Waiting for #33.~~

    Edit: merged in the meantime, all clear.
  links: []
- where: comment
  kind: sentence
  text: |-
    Depends on #18 and #20. I'd begin with #20, it's maybe ten lines.
  links: ['this depends-on #18', 'this depends-on #20']
- where: comment
  kind: sentence
  text: |-
    Found it. It's the stale permission cache again, only seen from the admin page this time. That makes this issue a duplicate of #4.
  links: ['this duplicates #4']
- where: comment
  kind: code
  text: |-
    I get a different message than the one in the description:

    ```
    ERR  worker: job #6 blocked by job #5 (lock held for 312s)
    ```

    Node 20.11, pnpm 9, inside Docker.
  links: []
- where: comment
  kind: list
  text: |-
    Design review is done ✅

    1. The old endpoint stays for one more release.
    2. Page size is capped at 200, same as in octo/ferry#55.
    3. Docs get their own ticket, I filed #61 for it.
  links: [mentions octo/ferry#55, 'mentions #61']
- where: comment
  kind: denial
  text: |-
    Removing the `blocked` label. We were waiting for legal to sign off, not for #47, and legal answered this morning.
  links: ['mentions #47']
- where: comment
  kind: field
  text: |-
    Where we are:

    Done: schema, seed data, permissions API
    Open: permissions screen
    Blocked by: LOCK#12 (role names aren't final)
  links: [this depends-on LOCK#12]
- where: comment
  kind: sentence
  text: |-
    Turning this into the umbrella issue. I've added #64 and #65 as its children and will move the remaining checkboxes out of the description tonight.
  links: ['#64 part-of this', '#65 part-of this']
- where: comment
  kind: sentence
  text: |-
    Ran the branch from #77 for a whole day and the flicker is gone on both of my monitors 👍
  links: ['mentions #77']
- where: comment
  kind: sentence
  text: |-
    Please don't rename the columns without telling finance. The output of this job feeds #36, and they read the CSV by header name.
  links: ['this feeds #36']
- where: comment
  kind: line-fr
  text: |-
    Doublon de #31, je ferme.
  links: ['this duplicates #31']
- where: comment
  kind: plain-fr
  text: |-
    Petite relance : le client demande une date pour la correction. Une idée de la version ?
  links: []
- where: comment
  kind: sentence-fr
  text: |-
    Corrigé par #62, disponible dans la 1.8.3. N'hésitez pas à rouvrir si ça revient.
  links: ['#62 closes this']
- where: comment
  kind: sentence-fr
  text: |-
    On ne peut pas avancer ici tant que octo/ferry#17 n'est pas en production. J'ai relancé l'équipe ce matin.
  links: [this depends-on octo/ferry#17]
- where: comment
  kind: question-fr
  text: |-
    C'est lié à #25 ou ça n'a rien à voir ?
  links: ['mentions #25']
- where: comment
  kind: field-fr
  text: |-
    Point d'étape du 12 :

    - Maquettes : validées
    - Textes : en relecture chez Sophie
    - Bloqué par : #43
  links: ['this depends-on #43']
- where: comment
  kind: sentence-fr
  text: |-
    Je viens de rattacher ce ticket à l'epic #6, il traînait tout seul dans le backlog.
  links: ['this part-of #6']
- where: comment
  kind: denial-fr
  text: |-
    Bonne nouvelle, on ne dépend plus de #54 : Karim a trouvé un contournement avec une simple vue SQL.
  links: ['mentions #54']
- where: comment
  kind: sentence-fr
  text: |-
    Je regarde ça demain matin, là je suis encore sur #12.
  links: ['mentions #12']
- where: comment
  kind: quote-fr
  text: |-
    > Dépend de #9 (voir la spec)

    Cette ligne de la description est périmée, je l'enlève.
  links: []
- where: comment
  kind: sentence-fr
  text: |-
    Merci pour le retour. Le comportement est voulu, la raison est expliquée dans #70.
  links: ['mentions #70']
- where: comment
  kind: sentence-fr
  text: |-
    Pour info, #28 attend ce ticket : sans identifiant unique, ils ne peuvent pas lancer la reprise des données.
  links: ['#28 depends-on this']
- where: comment
  kind: condition-fr
  text: |-
    Si #36 est accepté cette semaine, on aura peut-être beaucoup moins de travail ici. À suivre.
  links: ['mentions #36']
- where: comment
  kind: sentence-fr
  text: |-
    Le client a rappelé, il veut aussi l'export Excel. J'ai créé #44 comme sous-tâche de ce ticket pour ne pas l'oublier.
  links: ['#44 part-of this']
- where: comment
  kind: sentence-fr
  text: |-
    Testé en préprod avec la branche de #83 : toujours KO chez moi, capture en pièce jointe.
  links: ['mentions #83']
- where: comment
  kind: sentence-fr
  text: |-
    La PR #59 implémente cette demande. Relectures bienvenues, surtout sur la partie droits d'accès.
  links: ['#59 implements this']
- where: comment
  kind: plan-fr
  text: |-
    Nadia voudrait regrouper ce ticket avec #33, on en reparle à la réunion de jeudi.
  links: ['mentions #33']
- where: comment
  kind: sentence-mix
  text: |-
    Hello, I have same problem since 3 days. I read #23 but the solution there don't work for me, the menu stay empty.
  links: ['mentions #23']
- where: comment
  kind: sentence-mix
  text: |-
    C'est exactly le même bug que #40, même stack trace. Je mets le label duplicate et on continue là-bas.
  links: ['this duplicates #40']
- where: comment
  kind: sentence-mix
  text: |-
    This one is block by #53, we must wait that the team finish it. Sorry for the delay.
  links: ['this depends-on #53']
- where: comment
  kind: plain-mix
  text: |-
    Hi, any news for this? It is very important for our school, the teachers can not print.
  links: []
- where: comment
  kind: sentence-mix
  text: |-
    Good news, #67 is merged and it fix this issue. You can update with `pip install -U`.
  links: ['#67 closes this']
- where: comment
  kind: sentence-mix
  text: |-
    @paul tu peux review #72 stp ? J'ai besoin d'un second avis sur le naming.
  links: ['mentions #72']
- where: comment
  kind: sentence-mix
  text: |-
    Sorry for late answer, I was in holiday. I continue this week. The work of #34 is independent, no worry.
  links: ['mentions #34']
- where: issue
  kind: template
  text: |-
    ### Describe the bug
    The "Save" button stays grey after editing only the phone number.

    ### To reproduce
    1. Open any contact
    2. Change the phone number, nothing else
    3. Try to save

    ### Expected behavior
    The button becomes active.

    ### Environment
    - Version: 7.1.0
    - Browser: Firefox 128
  links: []
- where: issue
  kind: agent-template
  text: |-
    ## Context
    The invoice worker retries a failed upload forever and fills the log within hours.

    ## Acceptance criteria
    - [ ] At most five attempts, with growing pauses
    - [ ] A failed invoice is visible in the admin view
    - [ ] Unit tests for the back-off

    ## Dependencies
    - #12 (queue abstraction)
    - #13 (metrics endpoint)

    ## Out of scope
    Changing the PDF layout.
  links: ['this depends-on #12', 'this depends-on #13']
- where: issue
  kind: line
  text: |-
    Part of #3.

    Add a `health` subcommand that prints the database version, the free disk space and the age of the last backup. Exit code 1 if any of them is out of range.
  links: ['this part-of #3']
- where: issue
  kind: epic
  text: |-
    People on trains lose their notes. We want the app to be usable without a connection.

    ### Sub-issues
    - [x] #21 Local cache
    - [ ] #22 Conflict resolution
    - [ ] #23 Sync indicator in the toolbar
  links: ['#21 part-of this', '#22 part-of this', '#23 part-of this']
- where: issue
  kind: sentence
  text: |-
    As discussed in #50, the tooltip should go away when I press Escape. Right now it sticks until I click somewhere else.
  links: ['mentions #50']
- where: issue
  kind: field
  text: |-
    **Parent:** #1
    **Depends on:** #6, #7
    **Blocks:** #10

    Write the one-off script that copies the old customer table into the new schema. Must be safe to run twice.
  links: ['this part-of #1', 'this depends-on #6', 'this depends-on #7', '#10 depends-on this']
- where: issue
  kind: sentence
  text: |-
    Follow-up from #39: I skipped four tests there to get the release out. They need to come back, and two of them probably need new fixtures.
  links: ['mentions #39']
- where: issue
  kind: sentence
  text: |-
    Search takes 8 to 10 seconds as soon as I have more than a few thousand documents. I did read #27, but that was about the phone app and I'm on the web version.

    Happy to share a HAR file privately.
  links: ['mentions #27']
- where: issue
  kind: list
  text: |-
    Python 3.13 support (part of #77)

    - [ ] wheels build on all three platforms
    - [ ] add it to the CI matrix
    - [ ] classifiers in `pyproject.toml`
    - [ ] mention it in the release notes
  links: ['this part-of #77']
- where: issue
  kind: sentence
  text: |-
    Show a toast when a parcel changes its status.

    Blocked by octo/signals#40, the event we'd have to listen to doesn't exist yet.
  links: [this depends-on octo/signals#40]
- where: issue
  kind: sentence
  text: |-
    We ship two date pickers and nobody remembers why. Let's delete the old one and its 40 kB of CSS.

    This can only be done after #68 has shipped, because the booking form still imports the old one.
  links: ['this depends-on #68']
- where: issue
  kind: rfc
  text: |-
    ## Motivation
    Every service formats money in its own way. Support gets a ticket about it every other week.

    ## Proposal
    One small package with a single function, owned by the platform team.

    ## Alternatives considered
    - Leave it as it is
    - Put the function into the helper library that is proposed in #43
  links: ['mentions #43']
- where: issue
  kind: html
  text: |-
    <table>
      <tr><th>Owner</th><td>Data platform</td></tr>
      <tr><th>Depends on</th><td>#24</td></tr>
      <tr><th>Due</th><td>Sprint 18</td></tr>
    </table>

    Partition the events table by month and drop everything older than two years.
  links: ['this depends-on #24']
- where: issue
  kind: checklist
  text: |-
    Release 4.2

    - [ ] merge #80
    - [ ] bump the version
    - [ ] tag and push
    - [ ] tell support
  links: ['this depends-on #80']
  debatable: a step of a checklist may be read as a need or as a mere mention
- where: issue
  kind: sentence
  text: |-
    Found while testing #19, but `main` has it as well: the sort arrow points down for ascending order.
  links: ['mentions #19']
- where: issue
  kind: field
  text: |-
    Nightly export of all ferry timetables

    Input: `timetable` table
    Output: one JSON file per route
    Feeds: octo/ferry#62
    Runs at: 02:30
  links: [this feeds octo/ferry#62]
- where: issue
  kind: question
  text: |-
    Did #55 break the Polish translations? Since this morning all month names are shown in English, everything else on the page is fine.
  links: ['mentions #55']
- where: issue
  kind: sentence
  text: |-
    `test_reconnect` fails in about one of twenty runs, always on the macOS runner. Not the same as #70, that one turned out to be a real race in the server.
  links: ['mentions #70']
- where: issue
  kind: other-site
  text: |-
    The vendor confirmed the memory leak in their driver, see [#45](https://bugs.example.org/show/45). They promise a patch for autumn.

    Until then, restart the reader once a day with a systemd timer.
  links: []
- where: issue
  kind: sentence
  text: |-
    Rate-limit the login form, 10 attempts per minute and address. This uses the token bucket from #8, so there's no new library to add.
  links: ['maybe this uses #8']
- where: issue
  kind: field
  text: |-
    Parent issue: #2
    See also: #3, #4

    Replace the hand-written argument parsing in `backup.sh` with `getopts`.
  links: ['this part-of #2', 'mentions #3', 'mentions #4']
- where: issue
  kind: table
  text: |-
    Overview for the weekly meeting, I update it on Mondays.

    | Item | Who | Waiting for |
    |---|---|---|
    | #32 | Lena | #35 |
    | #37 | Tomás | customer feedback |
    | octo/ferry#9 | nobody | - |
  links: ['mentions #32', 'mentions #35', 'mentions #37', mentions octo/ferry#9]
- where: issue
  kind: field
  text: |-
    Switch the docs site to the new search.

    Requires: Node 22 on the build server, #14
    Effort: S
  links: ['this depends-on #14']
- where: issue
  kind: plain
  text: |-
    Hi! I love the app, but I mostly use it in bed and the white background is brutal. Could you add a dark theme? Even a simple inverted one would do.
  links: []
- where: issue
  kind: steps
  text: |-
    1. Start a fresh container
    2. Copy the config that was posted in #37
    3. Run `lockd --check`

    It says "OK" although the key file is missing. I'd expect an error and a non-zero exit code.
  links: ['mentions #37']
- where: issue
  kind: agent-fields
  text: |-
    ## Task
    Generate the client stubs from the OpenAPI file instead of keeping them by hand.

    ## Relationships
    - Sub-task of: #9
    - Waits for: LOCK#15
    - Needed by: #17, #18

    ## Definition of done
    `make stubs` produces no diff on a clean checkout.
  links: ['this part-of #9', this depends-on LOCK#15, '#17 depends-on this', '#18 depends-on this']
- where: issue
  kind: sentence
  text: |-
    The troubleshooting page sends people to #10 for proxy problems, but #10 is an old pull request about fonts. I guess the number is a typo.
  links: ['mentions #10']
- where: issue
  kind: sentence
  text: |-
    Fresh start for the caching topic. This replaces #29, which nobody could follow any more after 140 comments.

    Open question: do we cache per user or per team?
  links: ['mentions #29']
- where: issue
  kind: denial
  text: |-
    Uploads over 2 GB fail with "unexpected end of stream".

    Before someone closes it: this is not a duplicate of #46. That one's about downloads, and it was solved by raising the proxy limit, which I've done.
  links: ['mentions #46']
- where: issue
  kind: sentence
  text: |-
    Send the new security headers on every response, including error pages. This implements LOCK#2, the values are in the table there.
  links: [this implements LOCK#2]
- where: issue
  kind: sentence
  text: |-
    Right now people have to keep a second tab open to see delivery alerts. This issue integrates octo/signals#53 into our notification centre, so that everything shows up in one list.
  links: [this integrates octo/signals#53]
- where: issue
  kind: sentence
  text: |-
    Let admins merge two customer accounts.

    We need #51 and #56 for this, both are in review at the moment.
  links: ['this depends-on #51', 'this depends-on #56']
- where: issue
  kind: address
  text: |-
    Captains can't see the tide table in landscape mode. Background and screenshots: https://github.com/octo/ferry/issues/35#issuecomment-1922004871

    cc @harbour-team
  links: [mentions octo/ferry#35]
- where: issue
  kind: past
  text: |-
    Add VAT numbers to the address book.

    This used to be part of #60. I pulled it out because it has nothing to do with billing and can ship on its own.
  links: ['mentions #60']
- where: issue
  kind: log
  text: |-
    The service doesn't come back after a power cut.

    <details>
    <summary>Journal</summary>

    ```
    lockd[812]: replaying journal entry #14
    lockd[812]: entry #15 depends on #14, skipping
    lockd[812]: fatal: journal truncated
    ```

    </details>

    Related: #71
  links: ['mentions #71']
- where: issue
  kind: list
  text: |-
    Delete the `legacy/` folder.

    Prerequisites:
    1. #25
    2. octo/ferry#26

    Estimate: half a day, mostly waiting for CI.
  links: ['this depends-on #25', this depends-on octo/ferry#26]
- where: issue
  kind: sentence
  text: |-
    Spike: which of the three map libraries can do offline tiles? Time box is two days. The result feeds into #84.
  links: ['maybe this feeds #84']
- where: issue
  kind: code
  text: |-
    The table of contents in `docs/install.md` is broken. `[Setup](#3-setup)` should be `[Setup](#4-setup)` since the section on licences was added.
  links: []
- where: issue
  kind: sentence
  text: |-
    The bot closed #76 as stale, but the problem is still there in 6.0.2. Same steps, same error, just a new line number.
  links: ['mentions #76']
- where: issue
  kind: html-comment
  text: |-
    <!--
    Before you post: search the open issues. If yours is a duplicate of, say, #1, add a comment there instead.
    -->

    **What happened?**
    The installer asks for my password three times.

    **What did you expect?**
    Once, or never.
  links: []
- where: issue
  kind: story
  text: |-
    As a dispatcher I want to see which drivers are on a break, so that I don't call them.

    Epic: #4
    Story points: 3
  links: ['this part-of #4']
- where: issue
  kind: sentence
  text: |-
    Give every sensor a stable ID that survives a firmware update. At the moment we match them by name, and people rename them all the time.

    Getting this done unblocks #85 and #86.
  links: ['#85 depends-on this', '#86 depends-on this']
- where: issue
  kind: others
  text: |-
    Memory grows by about 50 MB per hour on the import nodes.

    Might be interesting for you: over in #41 someone found that octo/signals#42 is blocked by a leak in the same library.
  links: ['mentions #41', mentions octo/signals#42]
- where: issue
  kind: none-fields
  text: |-
    Rename `colour` to `color` in the public API, keep the old name as an alias.

    Depends on: nothing
    Blocked by: n/a
    Discussion: #20
  links: ['mentions #20']
- where: issue
  kind: field-fr
  text: |-
    **Dépend de :** #4
    **Bloque :** #8, #9

    Mettre en place la nouvelle base de recette avec des données anonymisées.
  links: ['this depends-on #4', '#8 depends-on this', '#9 depends-on this']
- where: issue
  kind: template-fr
  text: |-
    **Description**
    L'export PDF coupe la dernière colonne dès que le titre dépasse une ligne.

    **Étapes**
    1. Ouvrir un rapport
    2. Donner un titre très long
    3. Cliquer sur « Exporter »

    **Version** : 3.2.0, Windows 11
  links: []
- where: issue
  kind: sentence-fr
  text: |-
    Ajouter un filtre par agence sur la page des contrats. Ce ticket fait partie de #2.
  links: ['this part-of #2']
- where: issue
  kind: sentence-fr
  text: |-
    Suite à la discussion dans #15, je propose de passer les mots de passe à 12 caractères minimum, sans règle sur les caractères spéciaux.
  links: ['mentions #15']
- where: issue
  kind: epic-fr
  text: |-
    Refonte de l'espace client.

    Sous-tickets :
    - [ ] #48 Page d'accueil
    - [ ] #49 Historique des commandes
    - [x] #50 Changement d'adresse
  links: ['#48 part-of this', '#49 part-of this', '#50 part-of this']
- where: issue
  kind: sentence-fr
  text: |-
    Envoyer les notifications dans la langue de l'utilisateur.

    Nécessite octo/signals#13, qui ajoute le champ `locale` aux messages.
  links: [this depends-on octo/signals#13]
- where: issue
  kind: sentence-fr
  text: |-
    Depuis #38, les accents sont remplacés par des points d'interrogation dans les mails de relance. Les clients commencent à s'en plaindre.
  links: ['mentions #38']
- where: issue
  kind: story-fr
  text: |-
    En tant que comptable, je veux verrouiller un mois clôturé afin que personne ne modifie les écritures.

    - Epic parente : #10
    - Priorité : haute
    - Estimation : 5 points
  links: ['this part-of #10']
- where: issue
  kind: field-fr
  text: |-
    Passer l'authentification sur le nouveau serveur.

    Prérequis : #20 et LOCK#5
    Responsable : Amandine
  links: ['this depends-on #20', this depends-on LOCK#5]
- where: issue
  kind: question-fr
  text: |-
    Est-ce que la panne d'hier soir vient de octo/ferry#48 ? Les horaires concordent, mais je ne vois rien de suspect dans les journaux.
  links: [mentions octo/ferry#48]
- where: issue
  kind: sentence-fr
  text: |-
    Calculer chaque nuit le taux de remplissage par ligne et par jour. Ce traitement alimente #66, merci de garder le format du fichier.
  links: ['this feeds #66']
- where: issue
  kind: sentence-fr
  text: |-
    Passage à l'heure d'été : plusieurs dépôts sont touchés et il faut livrer le même soir.

    Ce ticket coordonne octo/ferry#21 et octo/signals#24. Le déroulé minute par minute est dans le wiki.
  links: [this coordinates octo/ferry#21, this coordinates octo/signals#24]
- where: issue
  kind: table-fr
  text: |-
    Bilan du sprint 7

    | Ticket | État | Remarque |
    |---|---|---|
    | #52 | terminé | livré jeudi |
    | #53 | en cours | dépend de #54 |
    | #55 | abandonné | plus de budget |
  links: ['mentions #52', 'mentions #53', 'mentions #54', 'mentions #55']
- where: issue
  kind: denial-fr
  text: |-
    Supprimer les anciens modèles de courrier. Malgré le titre qui se ressemble, ça n'a aucun rapport avec #57.
  links: ['mentions #57']
- where: issue
  kind: plain-fr
  text: |-
    Bonjour,

    Serait-il possible d'avoir un bouton pour tout replier dans l'arborescence ? Avec 300 dossiers, c'est vite pénible.

    Merci d'avance !
  links: []
- where: issue
  kind: sentence-fr
  text: |-
    Même besoin que #26, mais côté fournisseurs : pouvoir importer une liste depuis un tableur.
  links: ['mentions #26']
- where: issue
  kind: agent-fr
  text: |-
    ## Objectif
    Afficher le stock en temps réel sur la fiche produit.

    ## Constat
    Le stock n'est aujourd'hui recalculé qu'une fois par heure, d'où les ventes en double signalées par le support.

    ## Contraintes
    - Pas plus de 200 ms de latence
    - Impossible à terminer avant #75, qui fournit le flux des mouvements

    ## Tests attendus
    Un test de charge avec 500 clients simultanés.
  links: ['this depends-on #75']
- where: issue
  kind: plain-mix
  text: |-
    When I click to the button "Send" nothing is happen. I try with Chrome and Edge, is the same. Yesterday it was work good.
  links: []
- where: issue
  kind: sentence-mix
  text: |-
    Migrer les scripts de deploy vers le nouveau runner. Sub-task de #7, à faire avant la fin du sprint.
  links: ['this part-of #7']
- where: issue
  kind: sentence-mix
  text: |-
    I want to add the payment by phone. For start this we need first that #49 is finish, because the table of the orders will change.
  links: ['this depends-on #49']
- where: issue
  kind: question-mix
  text: |-
    The application is closing alone after 5 minutes. It is depending of the server version? In #14 somebody say yes but he don't write which one.
  links: ['mentions #14']
- where: issue
  kind: field-mix
  text: |-
    Please add the support of Turkish keyboard, the letter "ı" is not accept in the search.

    Parent: #5
    Priority: normal
  links: ['this part-of #5']
- where: issue
  kind: sentence-mix
  text: |-
    Le build est rouge sur main depuis ce matin, timeout sur les tests d'intégration. Probably the same flaky container que dans #58.
  links: ['mentions #58']
- where: pull
  kind: line
  text: |-
    Fixes #12
  links: ['this closes #12']
- where: pull
  kind: agent-template
  text: |-
    ## Summary
    - Read the config file once at start-up instead of on every request
    - Log a warning when an unknown key is found

    ## Test plan
    - [x] Unit tests pass
    - [x] Started the server with a broken config and checked the message

    Closes #34
  links: ['this closes #34']
- where: pull
  kind: plain
  text: |-
    Just a typo in the README.
  links: []
- where: pull
  kind: closing-list
  text: |-
    Sanitize file names before writing them to disk.

    Closes #45, #47
  links: ['this closes #45', 'mentions #47']
- where: pull
  kind: sentence
  text: |-
    Adds the "Invite" dialog. Depends on #50, please look at that one first. Only the last two commits here are new.
  links: ['this depends-on #50']
- where: pull
  kind: html-comment
  text: |-
    <!-- Which issue does this solve? Example: Closes #1 -->
    Resolves #67

    <!-- What did you change? -->
    The progress bar now counts skipped files as well.

    <!-- How did you test it? -->
    By hand, with a folder of 2000 photos.
  links: ['this closes #67']
- where: pull
  kind: line
  text: |-
    Split `utils.py` into three modules. Pure moves, no logic touched.

    Refs #20
  links: ['mentions #20']
- where: pull
  kind: sentence
  text: |-
    Reverts #33. The new cache key made every user share one shopping cart. I'll bring it back with a test next week.
  links: ['mentions #33']
- where: pull
  kind: line
  text: |-
    fix #8: don't crash on an empty playlist
  links: ['this closes #8']
- where: pull
  kind: sentence
  text: |-
    This is part of #16 and covers only the database side. The matching screens are in #70.
  links: ['this part-of #16', 'mentions #70']
- where: pull
  kind: closing-denial
  text: |-
    Makes the menu usable with a keyboard. This doesn't completely fix #29, Safari still skips the last entry, but it's a lot better than before.
  links: ['this closes #29']
- where: pull
  kind: bot
  text: |-
    Bumps `tinyhttp` from 2.2.1 to 2.2.4.

    <details>
    <summary>Release notes</summary>
    <blockquote>
    <p>2.2.4: fixes #44, a crash with chunked bodies</p>
    <p>2.2.3: documentation only</p>
    </blockquote>
    </details>

    This update was created automatically. Reply with `@bumper skip` to ignore this version.
  links: []
- where: pull
  kind: line
  text: |-
    Implements #54.

    There's a new endpoint `GET /routes/:id/stops` that returns the stops in travel order. Paging works like everywhere else.
  links: ['this implements #54']
- where: pull
  kind: address
  text: |-
    The departure board showed the wrong pier after a delay, because we compared strings instead of numbers.

    Fixes https://github.com/octo/ferry/issues/73
  links: [this closes octo/ferry#73]
- where: pull
  kind: sentence
  text: |-
    Stacked on top of #81, so the diff looks scarier than it is. Don't merge this before #81 is in.
  links: ['this depends-on #81']
- where: pull
  kind: empty-template
  text: |-
    ### What does this PR do?
    Removes the unused feature flag `new_header`.

    ### Linked issue
    Fixes #

    ### Screenshots
    n/a
  links: []
- where: pull
  kind: closing-far
  text: |-
    Fixes the crash that was reported in #38. The list can be `None` when the account is brand new.
  links: ['mentions #38']
  debatable: the keyword does not stand right before the item, but the sentence says that the problem is solved
- where: pull
  kind: closing-list
  text: |-
    Rewrote the CSV reader on top of the standard library. Closes #56 and resolves #57, and the whole thing is 300 lines shorter.
  links: ['this closes #56', 'this closes #57']
- where: pull
  kind: line
  text: |-
    Backport of #61 to `release/3.x`. Applied cleanly.
  links: ['mentions #61']
- where: pull
  kind: sentence
  text: |-
    Renames "Workspace" to "Project" in all visible texts, as agreed in #22. Database columns keep their names for now.

    Closes #25.
  links: ['mentions #22', 'this closes #25']
- where: pull
  kind: sentence
  text: |-
    Subscribes to the new `berth.changed` event.

    Draft for now. It's waiting for octo/signals#30 to be released, and CI will stay red until then.
  links: [this depends-on octo/signals#30]
- where: pull
  kind: agent-template
  text: |-
    ## What changed
    The scheduler now stores its state in SQLite instead of a JSON file.

    ## Why
    Two processes could write the file at the same time and lose jobs.

    ## Risk
    Low. The old file is read once and kept as a backup.

    ## Linked issues
    - Closes #58
    - Part of #2
    - Possible next step: #59
  links: ['this closes #58', 'this part-of #2', 'mentions #59']
- where: pull
  kind: sentence
  text: |-
    Publish the type definitions with the package. This unblocks octo/ferry#11, which doesn't compile without them.
  links: [octo/ferry#11 depends-on this]
- where: pull
  kind: sentence
  text: |-
    An alternative to #48 that needs no new table. Pick whichever you find easier to read, I won't be offended.
  links: ['mentions #48']
- where: pull
  kind: field
  text: |-
    Type: bugfix
    Resolves: #90
    Changelog: yes

    Trailing spaces in the user name no longer lock people out.
  links: ['this closes #90']
- where: pull
  kind: code
  text: |-
    Two wrong numbers in the changelog:

    ```diff
    -- Fixed the scroll position after a reload (fixes #10)
    +- Fixed the scroll position after a reload (fixes #11)
    ```
  links: []
- where: pull
  kind: question
  text: |-
    Compress the screenshots in the docs (12 MB → 3 MB).

    Should this go in before #63 or after it? I don't mind rebasing.
  links: ['mentions #63']
- where: pull
  kind: plain
  text: |-
    Cache the Gradle folder between CI runs. Saves about three minutes per build. There's no issue for this, I was just tired of waiting.
  links: []
- where: pull
  kind: sentence
  text: |-
    The session tests no longer sleep for real.

    - uses the fake clock from #40
    - fixes #41
  links: ['maybe this uses #40', 'this closes #41']
- where: pull
  kind: sentence
  text: |-
    Supersedes #18, whose author has moved on. I kept their commits and added the missing tests.

    Fixes #15.
  links: ['mentions #18', 'this closes #15']
- where: pull
  kind: table
  text: |-
    Adds regression tests for old reports. No production code is touched.

    | Report | New test |
    |---|---|
    | #23 | `test_leap_year` |
    | #24 | `test_empty_zip` |
    | octo/signals#6 | `test_duplicate_event` |
  links: ['mentions #23', 'mentions #24', mentions octo/signals#6]
- where: pull
  kind: line
  text: |-
    Retry on HTTP 429 and respect the `Retry-After` header.

    closes octo/signals#16
  links: [this closes octo/signals#16]
- where: pull
  kind: sentence
  text: |-
    Fixed #72 by checking the return value of `fsync`. Who would have thought.
  links: ['this closes #72']
- where: pull
  kind: commits
  text: |-
    * add missing index on `orders.created_at`
    * resolve #35
    * make the linter happy
  links: ['this closes #35']
- where: pull
  kind: sentence
  text: |-
    Upgrade to React 19. The two red end-to-end tests are a known problem (#52) and fail on `main` too.
  links: ['mentions #52']
- where: pull
  kind: checklist
  text: |-
    - [x] I have read the contributing guide
    - [x] I have added tests
    - [ ] I have updated the docs

    Related issue: #78

    Adds an `--output` option to the `report` command. Default is still the terminal.
  links: ['mentions #78']
- where: pull
  kind: sentence
  text: |-
    This PR integrates LOCK#20 into the deploy script, so keys are rotated with every release and not when somebody remembers.
  links: [this integrates LOCK#20]
- where: pull
  kind: sentence
  text: |-
    Ask for the new `reports:read` scope at login.

    ⚠️ Needs LOCK#21 to be deployed first, otherwise everyone gets a 403.

    Closes #79
  links: [this depends-on LOCK#21, 'this closes #79']
- where: pull
  kind: sentence
  text: |-
    The battery icon was drawn before the first reading arrived, hence the short "0 %" after every start. Now we wait for the reading. Close #3.
  links: ['this closes #3']
- where: pull
  kind: line
  text: |-
    Epic: #13
    Story: move the avatar upload to the new storage

    No visible change for users. Old pictures are copied on first access.
  links: ['this part-of #13']
- where: pull
  kind: sentence
  text: |-
    Same trick as in #69, this time for the Windows build. Cuts the installer from 90 to 55 MB.

    Closes #76
  links: ['mentions #69', 'this closes #76']
- where: pull
  kind: closing-past
  text: |-
    When I fixed #74 last month I forgot about the command line tool. This adds the same check there.
  links: ['this closes #74']
- where: pull
  kind: sentence
  text: |-
    Docs only. Explains how retries work, since people keep asking (#19, #27, octo/ferry#6).
  links: ['mentions #19', 'mentions #27', mentions octo/ferry#6]
- where: pull
  kind: line-fr
  text: |-
    Ajoute la pagination sur la liste des factures.

    Closes #11
  links: ['this closes #11']
- where: pull
  kind: agent-fr
  text: |-
    ## Résumé
    Le calcul des frais de port ne tenait pas compte de la Corse.

    ## Changements
    - Nouvelle table des zones
    - Tests pour les 13 régions

    Fixes #26
  links: ['this closes #26']
- where: pull
  kind: line-fr
  text: |-
    Ferme #42.

    Le champ « téléphone » accepte maintenant les numéros étrangers.
  links: ['this closes #42']
  debatable: the French word says it, but GitHub does not read it as a closing keyword
- where: pull
  kind: sentence-fr
  text: |-
    Branche le formulaire de contact sur la nouvelle API. À fusionner après #55, sinon la page renvoie une erreur 404.
  links: ['this depends-on #55']
- where: pull
  kind: plain-fr
  text: |-
    Nouvelles captures d'écran pour l'aide en ligne, rien d'autre.
  links: []
- where: pull
  kind: sentence-fr
  text: |-
    Remplace les `var` par des `const` dans tout le dossier `panier/`. Voir #30 pour le contexte.
  links: ['mentions #30']
- where: pull
  kind: sentence-fr
  text: |-
    Cette PR implémente #47 : on peut désormais programmer l'envoi d'une newsletter à une date précise.
  links: ['this implements #47']
- where: pull
  kind: template-fr
  text: |-
    ## Type de changement
    - [x] Correction
    - [ ] Nouvelle fonctionnalité

    ## Ticket
    Resolves #77

    ## Comment tester ?
    Se connecter avec un compte sans photo, la page de profil doit s'afficher.
  links: ['this closes #77']
- where: pull
  kind: sentence-fr
  text: |-
    Nouvelle structure des tables, sans les écrans. Fait partie de l'epic #3, la suite arrive lundi.
  links: ['this part-of #3']
- where: pull
  kind: sentence-fr
  text: |-
    Le test ajouté par #68 échouait une nuit sur deux, à cause du changement de jour. Il utilise maintenant une date fixe.
  links: ['mentions #68']
- where: pull
  kind: closing-list-fr
  text: |-
    Nettoyage des traductions espagnoles, close #19 et #21
  links: ['this closes #19', 'mentions #21']
- where: pull
  kind: sentence-fr
  text: |-
    Ajoute la signature en bas des devis. Utilise le composant de #32, donc rien de nouveau côté dessin.
  links: ['maybe this uses #32']
- where: pull
  kind: sentence-fr
  text: |-
    Connexion par clé de sécurité.

    Le serveur refuse encore ces clés, il faut d'abord que LOCK#8 soit livré.
  links: [this depends-on LOCK#8]
- where: pull
  kind: sentence-fr
  text: |-
    J'ai repris l'idée de @helene dans #85 et je l'ai appliquée aux tableaux. C'est une première version, dites-moi ce que vous en pensez.
  links: ['mentions #85']
- where: pull
  kind: sentence-fr
  text: |-
    Montée de version de Symfony. Au passage, fix #89 (les cookies expiraient trop tôt).
  links: ['this closes #89']
- where: pull
  kind: question-fr
  text: |-
    Affiche les prix TTC par défaut.

    Est-ce qu'il faut attendre #60 pour la mise en ligne, ou on y va tout de suite ?
  links: ['mentions #60']
- where: pull
  kind: line-mix
  text: |-
    I add the missing check for null in the parser of dates. Is my first contribution, sorry if something is wrong.

    Fixes #28
  links: ['this closes #28']
- where: pull
  kind: sentence-mix
  text: |-
    Ajout des unit tests pour le module billing, closes #36. Coverage passe de 40 à 71 %.
  links: ['this closes #36']
- where: pull
  kind: sentence-mix
  text: |-
    This PR make the big table more fast. It need octo/ferry#39 merged before, because I use the new index.
  links: [this depends-on octo/ferry#39]
- where: pull
  kind: field-mix
  text: |-
    Hotfix prod, à merger ASAP svp.

    Fix: #82
    Tested: oui, en staging
  links: ['this closes #82']
- where: pull
  kind: sentence-mix
  text: |-
    I am not sure if this is the good way, please say me. I have follow the explication of #46.
  links: ['mentions #46']
- where: pull
  kind: line-mix
  text: |-
    WIP, ne pas merger pour l'instant.

    Depends on #65
  links: ['this depends-on #65']
- where: pull
  kind: sentence-mix
  text: |-
    I have translate all the texts of the settings to German. This belongs to the epic #51, only the help pages are missing now.
  links: ['this part-of #51']

- where: comment
  kind: label
  text: |-
    Duplicate of #14
  links: ['this duplicates #14']
- where: comment
  kind: plain
  text: |-
    Can reproduce on 3.2.1, macOS 14.5, in Safari as well as Chrome. Nothing in the console.
  links: []
- where: comment
  kind: prose
  text: |-
    I'm parking this until #23 lands. The new config loader moves every path I'd be touching here.
  links: ['this depends-on #23']
- where: comment
  kind: status
  text: |-
    Quick status:

    - backend: done
    - frontend: in review (#61)
    - docs: not started, volunteers welcome
  links: ['mentions #61']
- where: comment
  kind: prose
  text: |-
    @mira thanks for the trace. It's the same kind of race we saw in #8 last spring. That one got patched with a sleep, so I'd rather take the time and do it properly here.
  links: ['mentions #8']
- where: comment
  kind: prose
  text: |-
    Blocked by LOCK#12 — there is no way for us to rotate the signing key before that ships.
  links: [this depends-on LOCK#12]
- where: comment
  kind: plain
  text: |-
    Any news here? We run into this about twice a week on the production cluster and restarting the pod is getting old.
  links: []
- where: comment
  kind: agent
  text: |-
    ## Progress

    **Done**
    - Extracted `PriceCalculator` from the checkout controller
    - Added 14 unit tests, all green

    **Blocked on:** #44 (the currency table has no `minor_units` column yet)

    **Next:** wire the calculator into the invoice job
  links: ['this depends-on #44']
- where: comment
  kind: closed-by
  text: |-
    Fixed by #37, released in 2.9.0 this morning. Thanks everyone for your patience!
  links: ['#37 closes this']
- where: comment
  kind: question
  text: |-
    Hmm, is this really waiting for #52? I thought Jonas said the schema was frozen.
  links: ['mentions #52']
- where: comment
  kind: subissues
  text: |-
    I created sub-issues for the three platforms: #81 (Android), #82 (iOS), #83 (web). Let's keep the general discussion in here.
  links: ['#81 part-of this', '#82 part-of this', '#83 part-of this']
- where: comment
  kind: code
  text: |-
    Workaround for people who can't upgrade yet:

    ```sh
    export TILE_CACHE_DIR=/var/tmp/tiles
    rm -rf ~/.cache/tiles   # see #4 for why
    ```

    Then restart the viewer.
  links: []
- where: comment
  kind: quote
  text: |-
    > Does this need #19?

    No, the two are independent. You can pick this up whenever you like.
  links: []
- where: comment
  kind: denial
  text: |-
    Not a duplicate of #27. That one crashes on startup, this one after the laptop wakes from sleep.
  links: ['mentions #27']
- where: comment
  kind: inverse
  text: |-
    octo/ferry#12 can't ship until we have sorted this out, so I'm bumping the priority to P1.
  links: [octo/ferry#12 depends-on this]
- where: comment
  kind: plain
  text: |-
    I'd like to take this one. Should have a draft by Thursday.
  links: []
- where: comment
  kind: prose
  text: |-
    Summary of today's call: design goes first. So this needs #30 before anybody writes a line of CSS.
  links: ['this depends-on #30']
- where: comment
  kind: condition
  text: |-
    If we end up going with the message queue from #64, this would have to wait for it. If we stay with polling it can go ahead as is.
  links: ['mentions #64']
- where: comment
  kind: pr-link
  text: |-
    PR is up: #46. Could someone with a Windows box give it a spin?
  links: ['mentions #46']
- where: comment
  kind: bot
  text: |-
    No activity on this issue for 90 days, so the label `stale` was added. Leave a comment within two weeks if it still matters to you, otherwise it will be closed.
  links: []
- where: comment
  kind: prose
  text: |-
    The rest of this conversation went over to the platform team's board, see octo/signals#17.
  links: [mentions octo/signals#17]
- where: comment
  kind: bisect
  text: |-
    Bisected it. First bad commit is 3fa9c21, which came in with #58. Reverting locally makes the thumbnails appear again.
  links: ['mentions #58']
- where: comment
  kind: duplicate
  text: |-
    Same stack trace and same root cause as #5, so I'm closing this one as a duplicate of it.
  links: ['this duplicates #5']
- where: comment
  kind: past
  text: |-
    We were blocked by #16 for most of the sprint, but that got merged this morning. I'm back on it.
  links: ['mentions #16']
- where: comment
  kind: triage
  text: |-
    Triage, 12 May

    - #20 needs a repro
    - #21 is waiting on #22
    - this one: ready to be picked up, estimated at 3 points
  links: ['mentions #20', 'mentions #21', 'mentions #22']
- where: comment
  kind: prose
  text: |-
    This is part of the accessibility epic #3, so I set the milestone to match.
  links: ['this part-of #3']
- where: comment
  kind: table
  text: |-
    Where we stand with the browsers:

    | Browser | Result | Ticket |
    |---|---|---|
    | Firefox 125 | ok | |
    | Safari 17 | blurry icons | #67 |
    | Edge | ok | #68 |
    | Samsung Internet | no audio | #73 |
  links: ['mentions #67', 'mentions #68', 'mentions #73']
- where: comment
  kind: label
  text: |-
    Depends on: #47
    Blocks: #48, #49
  links: ['this depends-on #47', '#48 depends-on this', '#49 depends-on this']
- where: comment
  kind: plain
  text: |-
    Unassigning myself, the baby is due next week :) My notes are in the branch `wip/cache-keys`, please take whatever is useful.
  links: []
- where: comment
  kind: hedge
  text: |-
    Could be related to #33? Both only show up when the corporate proxy is on.
  links: ['mentions #33']
- where: comment
  kind: agent
  text: |-
    I looked into the failing nightly job. Findings:

    1. The runner has 7 GB of memory, the link step peaks at 7.4 GB.
    2. The peak went up by about 600 MB when the debug symbols were switched on in #29.
    3. Passing `-Wl,--no-keep-memory` brings it down to 5.1 GB, at the cost of 40 s.

    I suggest option 3. No code outside the build scripts has to change.
  links: ['mentions #29']
- where: comment
  kind: struck
  text: |-
    ~~Blocked by #53~~

    Edit: no longer the case, going ahead.
  links: []
- where: comment
  kind: prose
  text: |-
    Still waiting for octo/signals#6. They told me end of the month, which probably means the one after.
  links: [this depends-on octo/signals#6]
- where: comment
  kind: inverse
  text: |-
    #69 is a duplicate of this. I closed it and copied the screenshots over.
  links: ['#69 duplicates this']
- where: comment
  kind: feeds
  text: |-
    Careful with the column order please: the CSV that we produce here feeds LOCK#21, and their importer goes by position.
  links: [maybe this feeds LOCK#21]
- where: comment
  kind: plain
  text: |-
    Merged #35 and #36, thanks! Only the changelog is left now.
  links: ['mentions #35', 'mentions #36']
- where: comment
  kind: url
  text: |-
    https://github.com/octo/ferry/pull/24 fixes this issue. Confirmed on staging with the original payload.
  links: [octo/ferry#24 closes this]
- where: comment
  kind: opinion
  text: |-
    Not convinced. A third way of configuring the logger is going to confuse people more than the missing option does today. Can't we just document the environment variable?
  links: []
- where: comment
  kind: denial
  text: |-
    Please don't link this to #42 again, they really have nothing to do with each other.
  links: ['mentions #42']
- where: comment
  kind: log
  text: |-
    Backtrace from the core dump:

    ```
    #0  0x00007f3a1c2 in raise () from /lib64/libc.so.6
    #1  0x00007f3a1d8 in abort () from /lib64/libc.so.6
    #2  0x000055d0e11 in ring_buffer_push (rb=0x0) at ring.c:88
    ```

    Looks like the buffer is freed twice when the device is unplugged during a recording.
  links: []
- where: comment
  kind: prose
  text: |-
    This can't move before #7 is decided. If the plugin API goes away, two thirds of the work here would be for the bin.
  links: ['this depends-on #7']
- where: comment
  kind: label
  text: |-
    Needs: #55, LOCK#2
    Nice to have: #56
  links: ['this depends-on #55', this depends-on LOCK#2, 'mentions #56']
- where: comment
  kind: question
  text: |-
    @tom did you mean #70 here? The link in your comment gives me a 404.
  links: ['mentions #70']
- where: comment
  kind: plain
  text: |-
    Oh nice find! That would explain #11 too.
  links: ['mentions #11']
- where: comment
  kind: handover
  text: |-
    Handing this over to @priya as I'm out from Monday.

    What's there: parser and the happy path, both merged with #25.
    What's missing: error recovery. That part is blocked by #26, because the tokenizer throws away line numbers at the moment.

    Ping Luis if you need access to the sample files.
  links: ['this depends-on #26', 'mentions #25']
- where: comment
  kind: prose
  text: |-
    Started on the migration and noticed that all the tables are being renamed in #59 anyway. I don't want to do this twice, so this issue has to wait until that one is merged.
  links: ['this depends-on #59']
- where: comment
  kind: reopen
  text: |-
    Reopening. The patch in #40 only covered the REST endpoint, the websocket still leaks.
  links: ['mentions #40']
- where: comment
  kind: parent
  text: |-
    Moved this under epic #2, the old epic was closed with the Q1 planning.
  links: ['this part-of #2']
- where: comment
  kind: plain
  text: |-
    +1, also affects the German keyboard layout. AltGr+Q types the @ sign *and* quits the app, which is a fun way to lose an e-mail.
  links: []
- where: comment
  kind: decision
  text: |-
    Decision from the discussion in #13: we keep the old date format in exports and only switch the UI. I've updated the description above.
  links: ['mentions #13']
- where: comment
  kind: denial
  text: |-
    Nope, #74 doesn't block this. We can stub the endpoint for now.
  links: ['mentions #74']
- where: comment
  kind: implements
  text: |-
    #77 implements this. It's behind the `beta_search` flag for the first two weeks.
  links: ['#77 implements this']
- where: comment
  kind: plain
  text: |-
    Closing, works as designed. The limit of 50 attachments is described in the admin guide.
  links: []
- where: comment
  kind: prose
  text: |-
    Status: blocked

    Reason: we need octo/ferry#38 to be released first. Pinning a git ref in the production lockfile is not allowed.
  links: [this depends-on octo/ferry#38]
- where: comment
  kind: html
  text: |-
    <details>
    <summary>Output of <code>doctor --verbose</code></summary>

    <pre>
    node     20.11.1
    npm      10.2.4
    network  ok
    disk     91% used
    </pre>

    </details>

    Disk usage is a bit high, but otherwise nothing stands out.
  links: []
- where: comment
  kind: inverse
  text: |-
    Would be great to get this over the line this week. #63 is waiting for it, and Sam has been twiddling his thumbs since March.
  links: ['#63 depends-on this']
- where: comment
  kind: plain
  text: |-
    Sorry for the noise, wrong tab. That comment was meant for #28.
  links: ['mentions #28']
- where: comment
  kind: others
  text: |-
    Heads-up for whoever works on #65 next: it needs the feature flag from #66. Nothing to do for this issue.
  links: ['mentions #65', 'mentions #66']
- where: comment
  kind: qa
  text: |-
    Tested build 5520 on a Pixel 7 and an old Galaxy Tab.

    - rotation: fine
    - split screen: fine
    - dark mode: the footer text is still black on black
  links: []
- where: comment
  kind: uses
  text: |-
    Note that this uses LOCK#9 for the rate limits, so whatever they change over there shows up here as well.
  links: [this uses LOCK#9]
- where: comment
  kind: url
  text: |-
    dup of https://github.com/octo/signals/issues/44
  links: [this duplicates octo/signals#44]
- where: comment
  kind: plain
  text: |-
    Verified on the demo server with three different accounts. The invitation mails arrive within seconds now. Moving the card to Done.
  links: []
- where: comment
  kind: prose
  text: |-
    Putting this on hold. It requires #71, and there's no budget for that until the third quarter.
  links: ['this depends-on #71']
- where: comment
  kind: question
  text: |-
    Should we close this in favour of #18? That thread has the better discussion.
  links: ['mentions #18']
- where: comment
  kind: duplicate
  text: |-
    Doublon de #31, je ferme.
  links: ['this duplicates #31']
- where: comment
  kind: plain
  text: |-
    Je confirme, même comportement sous Firefox 126 avec toutes les extensions désactivées.
  links: []
- where: comment
  kind: prose
  text: |-
    Bloqué par #17 : tant que le nouveau schéma n'est pas en préprod, impossible de tester quoi que ce soit.
  links: ['this depends-on #17']
- where: comment
  kind: plain
  text: |-
    Merci pour le signalement ! Je regarde ça demain matin à tête reposée.
  links: []
- where: comment
  kind: status
  text: |-
    Point d'avancement :

    - maquettes validées par le métier
    - API en cours de relecture (#24)
    - traductions livrées avec #29
    - reste la recette
  links: ['mentions #24', 'mentions #29']
- where: comment
  kind: prose
  text: |-
    On attend la livraison de LOCK#5 pour reprendre ce ticket. Normalement c'est prévu pour le 15.
  links: [this depends-on LOCK#5]
- where: comment
  kind: question
  text: |-
    Est-ce que ça ne ferait pas double emploi avec #45 ?
  links: ['mentions #45']
- where: comment
  kind: subissues
  text: |-
    J'ai créé les trois sous-tâches de ce ticket : #74 pour l'import, #75 pour l'écran de contrôle et #76 pour les droits.
  links: ['#74 part-of this', '#75 part-of this', '#76 part-of this']
- where: comment
  kind: past
  text: |-
    Au départ on attendait #9 pour avoir les icônes. Finalement Julie les a dessinées elle-même, donc plus rien ne bloque.
  links: ['mentions #9']
- where: comment
  kind: closed-by
  text: |-
    Corrigé par #62, disponible dans la 4.1. N'hésitez pas à rouvrir si ça revient.
  links: ['#62 closes this']
- where: comment
  kind: plain
  text: |-
    Voir aussi octo/ferry#26 pour la partie mobile.
  links: [mentions octo/ferry#26]
- where: comment
  kind: label
  text: |-
    Dépend de : #38, #39
    Priorité : haute
    Estimation : 2 jours
  links: ['this depends-on #38', 'this depends-on #39']
- where: comment
  kind: code
  text: |-
    En attendant, ceci fonctionne chez moi :

    ```python
    session.headers["Accept-Language"] = "fr-FR"
    ```

    Sans l'en-tête, le serveur renvoie les montants avec un point au lieu d'une virgule.
  links: []
- where: comment
  kind: inverse
  text: |-
    Vu avec Claire : #54 ne peut pas démarrer sans ce ticket, donc on le remonte en haut de la pile.
  links: ['#54 depends-on this']
- where: comment
  kind: plain
  text: |-
    Idem chez nous depuis la mise à jour de vendredi. Les bons de livraison sortent en A3, les collègues de l'entrepôt adorent.
  links: []
- where: comment
  kind: condition
  text: |-
    À moins que #20 ne soit abandonné, je laisserais ce champ là où il est.
  links: ['mentions #20']
- where: comment
  kind: pr-link
  text: |-
    La PR #34 est prête pour relecture, j'ai ajouté des captures avant/après.
  links: ['mentions #34']
- where: comment
  kind: parent
  text: |-
    Rattaché à l'epic #4.
  links: ['this part-of #4']
- where: comment
  kind: quote
  text: |-
    > On pourrait réutiliser le composant de #12.

    Bonne idée, j'essaie cet après-midi.
  links: []
- where: comment
  kind: prose
  text: |-
    Ce ticket a besoin de #66 pour avancer : sans les nouveaux rôles, tout le monde verrait les salaires. Je le mets en pause.
  links: ['this depends-on #66']
- where: comment
  kind: opinion
  text: |-
    Je ne suis pas très chaud pour ajouter une dépendance de 2 Mo juste pour formater des dates. `Intl.DateTimeFormat` fait déjà le travail.
  links: []
- where: comment
  kind: bisect
  text: |-
    Reproduit. La régression est arrivée avec #41, je prépare un revert.
  links: ['mentions #41']
- where: comment
  kind: agent
  text: |-
    ### Compte rendu

    J'ai terminé l'analyse du module de facturation.

    - 3 requêtes N+1 repérées, 2 déjà supprimées
    - la troisième passe par `ClientRepository`, qui est en cours de réécriture

    **Bloqué par :** #57
    **Prochaine étape :** reprendre la mesure des temps de réponse une fois la réécriture fusionnée
  links: ['this depends-on #57']
- where: comment
  kind: plain
  text: |-
    Ticket créé par erreur, désolé pour le bruit.
  links: []
- where: comment
  kind: inverse
  text: |-
    Je viens de fermer #80, c'est un doublon de ce ticket. Le cas de Marc y était mieux expliqué, je l'ai repris dans la description.
  links: ['#80 duplicates this']
- where: comment
  kind: others
  text: |-
    Pour ceux qui préparent le sprint : #23 est terminé et #22 est parti en recette. Il ne reste que ce ticket dans la colonne.
  links: ['mentions #22', 'mentions #23']
- where: comment
  kind: inverse
  text: |-
    Petite relance : le client nous redemande une date, et #47 est bloqué tant que ce ticket n'est pas terminé. Même une estimation à la louche m'aiderait pour le comité de jeudi.
  links: ['#47 depends-on this']
- where: comment
  kind: nonnative
  text: |-
    Hello, I have the same problem since the last update. My printer is the model TX-200 and the firmware is actual. Thank you in advance for your help.
  links: []
- where: comment
  kind: nonnative
  text: |-
    This ticket is depending of #25, we must wait that the colleagues finish.
  links: ['this depends-on #25']
- where: comment
  kind: franglais
  text: |-
    Salut, je suis bloqué par le merge de #43 (review pending côté backend). Je rebase dès que c'est green.
  links: ['this depends-on #43']
- where: comment
  kind: nonnative
  text: |-
    Sorry for my english. I think it is maybe the same bug like in #6, but in the other screen. Somebody can confirm?
  links: ['mentions #6']
- where: comment
  kind: label
  text: |-
    Status: on hold
    Blocked by: #60
    Commentaire : j'attends le retour de l'équipe infra, ils sont en congés jusqu'au 20.
  links: ['this depends-on #60']
- where: comment
  kind: nonnative
  text: |-
    I am waiting the #32 to be merged, after this I can finish here the tests.
  links: ['this depends-on #32']
- where: comment
  kind: nonnative
  text: |-
    Kindly guide me how to start with this issue. I have did the setup and the tests are running in my local, but I am not getting which file to change.
  links: []
- where: comment
  kind: franglais
  text: |-
    OK pour moi, LGTM. On ship vendredi, cf. #50 pour les release notes.
  links: ['mentions #50']
- where: comment
  kind: duplicate
  text: |-
    This one is a duplicated of #10, I have searched bad before to open it. Please to close.
  links: ['this duplicates #10']
- where: issue
  kind: template
  text: |-
    ### Describe the bug

    Dragging a card to another column makes it jump back for about half a second before it settles.

    ### Steps to reproduce

    1. Open any board with more than 20 cards
    2. Drag a card from *Doing* to *Done*

    ### Expected

    The card stays where I drop it.

    ### Version

    5.4.0, Chrome 124 on Ubuntu
  links: []
- where: issue
  kind: template
  text: |-
    **What happened?**
    The PDF export cuts off the last row of a table when it falls on a page break.

    **How often?**
    Every time with the attached file.

    **Related issues**
    #21
  links: ['mentions #21']
- where: issue
  kind: epic
  text: |-
    # Offline mode

    People on trains want to keep reading. We cache the last 50 articles on the device.

    ## Sub-issues

    - [x] #31 Storage quota check
    - [x] #32 Service worker
    - [ ] #33 Sync after reconnect
    - [ ] #34 "You are offline" banner
  links: ['#31 part-of this', '#32 part-of this', '#33 part-of this', '#34 part-of this']
- where: issue
  kind: agent
  text: |-
    ## Context

    `UserService.merge()` silently drops the phone number when both accounts have one.

    ## Acceptance criteria

    - [ ] The newer number wins
    - [ ] The older number is kept in the audit log
    - [ ] Unit tests for both directions

    ## Dependencies

    - Blocked by #18 (audit log table)
    - Blocks #19 (self-service merge page)
  links: ['this depends-on #18', '#19 depends-on this']
- where: issue
  kind: split
  text: |-
    Split out of #40, where we got a bit sidetracked.

    The sidebar should remember whether it was collapsed. At the moment it opens again after every page load.
  links: ['mentions #40']
- where: issue
  kind: label
  text: |-
    Parent: LOCK#3

    Add a health check endpoint to the thumbnail service so that the load balancer stops sending traffic to dead pods.
  links: [this part-of LOCK#3]
- where: issue
  kind: prose
  text: |-
    The ARM builds take 50 minutes because everything runs under emulation. Native runners would bring that down to six or so.

    We can't start on this before the new base image (#9) is available.
  links: ['maybe this depends-on #9']
- where: issue
  kind: question
  text: |-
    Is there a way to run only the checks for files changed since the last commit? I went through the manual and the `--help` output but found nothing. On our monorepo a full run takes eleven minutes.
  links: []
- where: issue
  kind: request
  text: |-
    It would be lovely if the recipe view kept the screen on. My hands are usually covered in flour when the phone locks itself.
  links: []
- where: issue
  kind: table
  text: |-
    | Field | Value |
    |---|---|
    | Parent | #6 |
    | Blocked by | #27 |
    | Size | M |
    | Owner | @hanneke |

    Replace the hand-written retry loops in the payment client by the shared policy.
  links: ['this part-of #6', 'this depends-on #27']
- where: issue
  kind: followup
  text: |-
    Something that came up in the review of #51: we have four functions called `normalize` that all do something different. Let's give them proper names.
  links: ['mentions #51']
- where: issue
  kind: release
  text: |-
    Draft of the notes for 1.18

    **New**
    - Search is about three times faster (#60)
    - Keyboard shortcuts for the timeline (#56)

    **Changed**
    - The minimum Python version is 3.10 now (#62)

    Comments until Friday please.
  links: ['mentions #56', 'mentions #60', 'mentions #62']
- where: issue
  kind: prose
  text: |-
    Sub-task of octo/ferry#4.

    Our side of the work is small: accept the new `locale` claim in the token and fall back to English when it isn't there.
  links: [this part-of octo/ferry#4]
- where: issue
  kind: agent
  text: |-
    **Type:** chore
    **Part of:** #14
    **Priority:** low
    **Blocked by:** none
    **Estimate:** 1h

    Remove the unused `legacy_theme` setting from `config/default.toml` and from the docs.
  links: ['this part-of #14']
- where: issue
  kind: inverse
  text: |-
    Generate an SBOM for each release artefact.

    This is required for #44 and #45, the auditors won't sign off either of them without it.
  links: ['#44 depends-on this', '#45 depends-on this']
- where: issue
  kind: flaky
  text: |-
    `test_reconnect_after_timeout` fails in roughly one out of thirty runs:

    ```
    E   AssertionError: expected 3 attempts, got 2
    tests/net/test_client.py:214: AssertionError
    ```

    I suspect the fake clock, since it only happens on the busy runners.
  links: []
- where: issue
  kind: prose
  text: |-
    Two customers reported empty invoices over the weekend. It started right after #36 went live on Friday. Both are on the yearly plan, which might be a coincidence.
  links: ['mentions #36']
- where: issue
  kind: coordinates
  text: |-
    This issue coordinates LOCK#7, octo/ferry#8 and octo/signals#9, so that all three services switch to the new certificate on the same evening.

    Date: 4 June, 21:00 UTC
    On call: Bea
  links: [this coordinates LOCK#7, this coordinates octo/ferry#8, this coordinates octo/signals#9]
- where: issue
  kind: docs
  text: |-
    The installation page still tells people to run `setup.py install`. That hasn't worked since we moved to pyproject, and I've now answered the question three times in the chat.

    Part of the docs clean-up (#28).
  links: ['maybe this part-of #28']
- where: issue
  kind: label
  text: |-
    Type: task
    Epic: #1
    Needs: #63

    Show the remaining storage in the account menu.
  links: ['this part-of #1', 'this depends-on #63']
- where: issue
  kind: story
  text: |-
    As a teacher I want to hand out one link to my whole class, so that I don't have to invite 28 kids one by one.

    Notes
    - link expires after 24 h
    - depends on #50 for the class model
    - no e-mail address needed
  links: ['this depends-on #50']
- where: issue
  kind: lookalike
  text: |-
    The `Header` component depends on the theme context, which in turn is part of the app shell. When a page is embedded in an iframe there is no shell, so the header crashes.

    I'd pass the colours as props instead.
  links: []
- where: issue
  kind: question
  text: |-
    Would it make sense to do this together with #13? Both touch the permissions screen and the strings have to go to the translators anyway.

    What I'd like to see: a "select all" checkbox for each group of permissions.
  links: ['mentions #13']
- where: issue
  kind: hedge
  text: |-
    Might be a duplicate of #72, feel free to close if so. I couldn't tell because that one has no version number.

    After the update the tray icon is gone on KDE. The program itself runs fine.
  links: ['mentions #72']
- where: issue
  kind: agent
  text: |-
    Found while working on #47. It isn't needed for that task, so I'm only recording it here.

    `parse_duration("1h30")` returns 1 hour and silently ignores the rest. It should either return 90 minutes or raise a `ValueError`.
  links: ['mentions #47']
- where: issue
  kind: label
  text: |-
    Nightly aggregation of the sensor readings

    Uses: LOCK#11
    Feeds: #24, octo/signals#3
    Runs at: 02:30
  links: [this uses LOCK#11, 'this feeds #24', this feeds octo/signals#3]
- where: issue
  kind: html
  text: |-
    <h3>Map tiles are grey at zoom level 17</h3>
    <p>Only happens north of 60°. The ferry team has <a href="https://github.com/octo/ferry/issues/15">something similar</a> on their list.</p>
    <p>Screenshot to follow.</p>
  links: [mentions octo/ferry#15]
- where: issue
  kind: prose
  text: |-
    New wording for the cookie banner. The text itself is ready, but we're waiting for #67 because the banner can't show more than one paragraph yet.
  links: ['this depends-on #67']
- where: issue
  kind: spike
  text: |-
    **Question to answer:** can we get rid of the Java bridge and talk to the scanner directly over USB?

    **Time box:** 3 days

    #15 and #16 are both on hold until we have the answer here.
  links: ['#15 depends-on this', '#16 depends-on this']
- where: issue
  kind: epic
  text: |-
    ## Dark theme

    Asked for since forever (oldest request I could find is #12).

    Tasks:
    - [ ] #37 colour tokens
    - [ ] #38 charts
    - [ ] #39 e-mail templates
  links: ['#37 part-of this', '#38 part-of this', '#39 part-of this', 'mentions #12']
- where: issue
  kind: implements
  text: |-
    This ticket implements #29, the RFC on soft deletes that was accepted last week.

    - add `deleted_at` to `orders`, `items` and `customers`
    - default scopes
    - a purge job that runs once a month
  links: ['this implements #29']
- where: issue
  kind: template
  text: |-
    <!--
    Thanks for taking the time to report a bug!
    Please search the existing issues first. If yours depends on another one, write "Depends on #1".
    -->

    **Summary**
    The volume slider has no label, so my screen reader only says "slider, 40".

    **Assistive technology**
    NVDA 2024.1 with Firefox
  links: []
- where: issue
  kind: performance
  text: |-
    Opening a project with 4,000 files takes 38 seconds. A profile shows that 31 of these are spent in `glob()`, called once per file. One call at the start should be enough.

    | files | now | with one call |
    |---|---|---|
    | 100 | 0.3 s | 0.1 s |
    | 1,000 | 3.9 s | 0.2 s |
    | 4,000 | 38 s | 0.6 s |
  links: []
- where: issue
  kind: prose
  text: |-
    Let users pick their own notification sound.

    Before this can be built we need both #70 (file uploads in the settings page) and octo/signals#22 (custom payloads).
  links: ['maybe this depends-on #70', maybe this depends-on octo/signals#22]
- where: issue
  kind: lookalike
  text: |-
    Our style guide says that a fix closes the loop with the reporter, but nobody gets a message when their bug is done. Could we send a short e-mail when a ticket changes to "Released"?
  links: []
- where: issue
  kind: label
  text: |-
    Part of #2

    - [ ] move the fonts to the CDN
    - [ ] preload the two weights used above the fold
    - [ ] drop the italic, nobody uses it
  links: ['this part-of #2']
- where: issue
  kind: regression
  text: |-
    Version 0.9.3 brought back the bug from #59: notes with an emoji in the title can't be deleted.

    Steps: create a note called "🎂 party", press delete, confirm. The note is still there after a refresh.
  links: ['mentions #59']
- where: issue
  kind: agent
  text: |-
    ## Task 3 of 7: Write the importer

    **Parent:** #5
    **Depends on:** #52, #53
    **Related:** #54

    ### What to build
    A command `import-contacts <file.vcf>` that reads vCard 3.0 and 4.0.

    ### Definition of done
    - Handles folded lines
    - Reports the line number of a broken entry
    - Exit code 2 on partial success
  links: ['this part-of #5', 'this depends-on #52', 'this depends-on #53', 'mentions #54']
- where: issue
  kind: question
  text: |-
    Why does the library need a database at all? I only want to convert units. Happy to send a patch that makes the import lazy.
  links: []
- where: issue
  kind: others
  text: |-
    While cleaning up the backlog I noticed that #75 still says it's blocked by #76, which was closed a year ago.

    Could we have a bot that tells us about such leftovers?
  links: ['mentions #75', 'mentions #76']
- where: issue
  kind: prose
  text: |-
    Please publish the type definitions as a separate package.

    octo/ferry#30 is blocked by this: they can't import our types without pulling in the whole server.
  links: [octo/ferry#30 depends-on this]
- where: issue
  kind: incident
  text: |-
    # Post-mortem: logins down for 22 minutes

    - 09:14 deploy of #88
    - 09:16 first alert
    - 09:31 rolled back
    - 09:38 all clear

    **Cause:** the session secret was read from the wrong vault path.
    **What went well:** the alert came in fast.
    **Action:** a smoke test that logs in after each deploy. That is what this issue is for.
  links: ['mentions #88']
- where: issue
  kind: request
  text: |-
    Can we get `.editorconfig` support? Half of my team uses tabs and the formatter undoes it every time.
  links: []
- where: issue
  kind: duplicate
  text: |-
    Duplicate of #17, I only saw it after submitting. Leaving the log here in case it helps:

    ```
    WARN  mqtt: connection lost, code 7
    WARN  mqtt: connection lost, code 7
    ```
  links: ['this duplicates #17']
- where: issue
  kind: prose
  text: |-
    We want to drop the shared admin password on the label printers.

    Blocked until LOCK#14 gives us per-device credentials.
  links: [this depends-on LOCK#14]
- where: issue
  kind: integrates
  text: |-
    Integrates: octo/signals#12

    The dashboard gets a small widget with the current queue length. Red above 500, otherwise green. Clicking on it opens the full page.
  links: [this integrates octo/signals#12]
- where: issue
  kind: code
  text: |-
    The example in the README doesn't compile:

    ```rust
    let client = Client::new("localhost"); // TODO: depends on #3
    client.send(msg).await?;
    ```

    `Client::new` takes two arguments since 0.7.
  links: []
- where: issue
  kind: checklist
  text: |-
    Umbrella issue for the move to PostgreSQL 16. Everything below is a child of this one:

    * #78 - test suite
    * #79 - extensions
    * #80 - replica
    * #81 - cut-over plan
  links: ['#78 part-of this', '#79 part-of this', '#80 part-of this', '#81 part-of this']
- where: issue
  kind: prose
  text: |-
    One more piece of the onboarding epic (#22 is the parent): show a sample project to new accounts instead of an empty page.
  links: ['this part-of #22']
- where: issue
  kind: hardware
  text: |-
    Board revision C draws 4 mA in deep sleep, revision B only 90 µA. Measured on five boards each, same firmware. I think the pull-up on GPIO 12 is fighting the external resistor.

    #71 (the data sheet) can't be finished before we know the real figure from this issue.
  links: ['#71 depends-on this']
- where: issue
  kind: denial
  text: |-
    Rename the `master` config section to `primary`.

    This doesn't depend on #41, we can keep reading the old name for one release.
  links: ['mentions #41']
- where: issue
  kind: inverse
  text: |-
    Write down the naming rules for events.

    Blocks: #85
    Due: before the data team comes back from the offsite
  links: ['#85 depends-on this']
- where: issue
  kind: past
  text: |-
    The image cropper needed #61 when we first planned it, but since we've switched to the browser's own API that is no longer so. New plan:

    1. crop on the client
    2. upload only the result
  links: ['mentions #61']
- where: issue
  kind: agent
  text: |-
    **Problem**
    The CLI prints colours even when its output goes to a file.

    **Proposed change**
    Respect `NO_COLOR` and check `isatty()`.

    **Order of work**
    This has to be done after #83, which moves all of the printing to one module. Doing it earlier would mean changing 60 call sites by hand.
  links: ['this depends-on #83']
- where: issue
  kind: security
  text: |-
    `/api/v2/export` doesn't check the tenant. With a guessed job id I could download the file of another test account. I sent the details to the security address and will not post them here.
  links: []
- where: issue
  kind: prose
  text: |-
    Belongs to octo/signals#2 (alerting overhaul).

    Send the weekly summary on the user's own Monday rather than on ours. Needs #48, as we don't store time zones today.
  links: [this part-of octo/signals#2, 'this depends-on #48']
- where: issue
  kind: screenshot
  text: |-
    Typo on the pricing page, "anualy" should be "annually".

    ![pricing](https://user-images.example.com/pricing.png)
  links: []
- where: issue
  kind: label
  text: |-
    Blocked by #86
    Blocks #87

    Switch the staging environment over to the new DNS zone.
  links: ['this depends-on #86', '#87 depends-on this']
- where: issue
  kind: prose
  text: |-
    Remove the polyfill for `fetch`.

    Waiting on #77, which drops the last browser that still needs it.
  links: ['this depends-on #77']
- where: issue
  kind: external
  text: |-
    Upstream tracks this as [#48](https://bugs.tracker.example.org/48). Until they release a new version we should pin libzip to 1.9, otherwise encrypted archives can't be opened.
  links: []
- where: issue
  kind: translation
  text: |-
    The Dutch translation has "Opslaan" (save) on the button that deletes the draft. That's how I lost a page of text today.
  links: []
- where: issue
  kind: game
  text: |-
    Enemies get stuck on ladders since the pathfinding rewrite (#49). Level 3 can't be lost any more, which the testers don't mind at all.
  links: ['mentions #49']
- where: issue
  kind: prose
  text: |-
    Add a "restore" button to the trash.

    The button is trivial, but it can't go live without #90: right now the files behind the entries are gone after an hour.
  links: ['this depends-on #90']
- where: issue
  kind: template
  text: |-
    **Description**
    Le bouton « Valider » reste grisé quand on colle le numéro de SIRET au lieu de le taper.

    **Étapes**
    1. Copier un SIRET
    2. Le coller dans le formulaire

    **Attendu**
    Le bouton devient actif.

    **Environnement**
    Edge 123, Windows 11
  links: []
- where: issue
  kind: label
  text: |-
    Parent : #7

    Ajouter un filtre par agence sur la liste des contrats.
  links: ['this part-of #7']
- where: issue
  kind: epic
  text: |-
    ## Refonte de l'espace client

    Objectif : une mise en ligne avant la rentrée.

    ### Sous-tickets
    - [ ] #42 Page d'accueil
    - [ ] #43 Mes factures
    - [x] #44 Mot de passe oublié
  links: ['#42 part-of this', '#43 part-of this', '#44 part-of this']
- where: issue
  kind: prose
  text: |-
    Il faudrait pouvoir annuler une réservation depuis l'application.

    Ce ticket dépend de #19, car l'API ne connaît pas encore l'état « annulé ».
  links: ['this depends-on #19']
- where: issue
  kind: request
  text: |-
    Serait-il possible d'avoir un mode paysage sur tablette ? En réunion je la pose sur son socle et tout s'affiche de travers.
  links: []
- where: issue
  kind: prose
  text: |-
    Suite à la discussion dans #35, je propose de renommer « Dossier » en « Affaire » partout dans l'interface. Les juristes y tiennent beaucoup.
  links: ['mentions #35']
- where: issue
  kind: agent
  text: |-
    ## Contexte
    Le calcul de la TVA est dupliqué dans trois services.

    ## À faire
    - [ ] Créer un module commun
    - [ ] Remplacer les trois copies
    - [ ] Ajouter les taux de Corse et d'outre-mer

    ## Dépendances
    - Bloqué par : #26, LOCK#8
    - Bloque : #27
  links: ['this depends-on #26', this depends-on LOCK#8, '#27 depends-on this']
- where: issue
  kind: log
  text: |-
    Le script de sauvegarde s'arrête depuis le passage à l'heure d'été :

    ```
    ERREUR: intervalle négatif (-3600 s)
    ```

    Il compare des heures locales, il faudrait tout passer en UTC.

    Fait partie du lot « fuseaux horaires » (#60).
  links: ['maybe this part-of #60']
- where: issue
  kind: question
  text: |-
    Faut-il attendre #58 pour lancer ce chantier ? Je n'ai pas trouvé la réponse dans le compte rendu.

    L'idée : remplacer les tableaux Excel du service achats par un vrai écran de suivi.
  links: ['mentions #58']
- where: issue
  kind: prose
  text: |-
    Fournir les horaires des marées au format JSON pour les bornes du port.

    (Fait partie de octo/ferry#20, lot « affichage ».)
  links: [this part-of octo/ferry#20]
- where: issue
  kind: table
  text: |-
    | Champ | Valeur |
    |---|---|
    | Bloqué par | #64 |
    | Lié à | #65 |
    | Sprint | 14 |

    Afficher la date de dernière connexion dans l'annuaire.
  links: ['this depends-on #64', 'mentions #65']
- where: issue
  kind: plain
  text: |-
    La page des mentions légales donne encore l'ancienne adresse du siège. On a déménagé en janvier.
  links: []
- where: issue
  kind: prose
  text: |-
    Passer les courriels de relance au nouveau gabarit.

    En attente de #73 : le gabarit n'a pas encore de version texte, et un client sur dix ne lit que celle-là.
  links: ['this depends-on #73']
- where: issue
  kind: lookalike
  text: |-
    Quand une pièce dépend d'une autre dans la nomenclature, la suppression échoue sans message. Il faudrait au moins dire laquelle bloque.
  links: []
- where: issue
  kind: inverse
  text: |-
    Mettre à jour le certificat du serveur de recette.

    #11 est bloqué par ce ticket, merci de le traiter en priorité.
  links: ['#11 depends-on this']
- where: issue
  kind: regression
  text: |-
    Depuis #46, l'impression des étiquettes sort en double. Ça ne touche que l'entrepôt de Lille, les autres ont encore l'ancienne version.
  links: ['mentions #46']
- where: issue
  kind: label
  text: |-
    Epic : #3
    Dépend de : #28
    Charge : 3 j

    Gérer les avoirs partiels dans l'export comptable.
  links: ['this part-of #3', 'this depends-on #28']
- where: issue
  kind: duplicate
  text: |-
    La roue de chargement tourne sans fin après une recherche vide.

    Édit : ce ticket est un doublon de #55. Je laisse ma vidéo, on y voit bien la requête en erreur.
  links: ['this duplicates #55']
- where: issue
  kind: idea
  text: |-
    J'aimerais exporter mes trajets au format GPX. Même un simple bouton dans les réglages me suffirait, pas besoin d'un écran dédié.
  links: []
- where: issue
  kind: denial
  text: |-
    Revoir les couleurs du graphique de consommation, illisible pour les daltoniens.

    Aucun lien avec #68, qui ne concerne que l'impression.
  links: ['mentions #68']
- where: issue
  kind: prose
  text: |-
    Ajouter une alerte SMS quand la cuve descend sous 10 %.

    Impossible à terminer tant que octo/signals#18 n'est pas livré, leur passerelle refuse les numéros étrangers.
  links: [this depends-on octo/signals#18]
- where: issue
  kind: accessibility
  text: |-
    Avec VoiceOver, les onglets sont lus « bouton, bouton, bouton ». Il manque les libellés.

    À tester aussi avec TalkBack, je n'ai pas d'Android sous la main.

    Epic : #12
  links: ['this part-of #12']
- where: issue
  kind: checklist
  text: |-
    Ticket chapeau pour la migration vers Symfony 7.

    Sous-tâches :
    1. #84 : montée de version de PHP
    2. #85 : remplacement de SwiftMailer
    3. #86 : nettoyage des annotations
  links: ['#84 part-of this', '#85 part-of this', '#86 part-of this']
- where: issue
  kind: comment
  text: |-
    <!-- Indiquez ici les tickets bloquants, par exemple : Bloqué par #2 -->

    Le tri par date mélange les années : 03/01/2025 arrive avant 04/06/2023.

    Vu en préparant la démo de #13.
  links: ['mentions #13']
- where: issue
  kind: prose
  text: |-
    Supprimer l'ancien module de paiement.

    On ne pourra le faire qu'après #82, quelques abonnés passent encore par là tous les mois.
  links: ['this depends-on #82']
- where: issue
  kind: performance
  text: |-
    Le calcul du planning prend quatre minutes dès qu'on dépasse 200 salariés. En regardant vite fait, la liste des jours fériés est relue dans la base pour chaque case du tableau.

    Bloque #50, la démo avec les 400 personnes du site de Nantes.
  links: ['#50 depends-on this']
- where: issue
  kind: prose
  text: |-
    Sous-tâche de #10 : écrire le guide de démarrage pour les nouvelles recrues, avec les accès à demander le premier jour.
  links: ['this part-of #10']
- where: issue
  kind: nonnative
  text: |-
    Good day! When I am starting the application on my PC it comes a white window and then nothing more. I have already deinstalled and new installed it, without success. Operating system is Windows 10 in german.
  links: []
- where: issue
  kind: franglais
  text: |-
    Le build de la CI est rouge sur toutes les branches à cause du nouveau linter.

    Depends on #30 (upgrade de Node). Une fois que c'est merged, il n'y a plus qu'à bumper la config.
  links: ['this depends-on #30']
- where: issue
  kind: nonnative
  text: |-
    I have the same error than in #9 but I use the docker version. When I execute the command it says me "permission denied" always. I tried also with sudo.
  links: ['mentions #9']
- where: issue
  kind: label
  text: |-
    Parent: #16
    Blocked by: #21

    Ajouter la pagination sur `GET /clients`. Limite par défaut à 50, max 200.
  links: ['this part-of #16', 'this depends-on #21']
- where: issue
  kind: nonnative
  text: |-
    Actually the function for to calculate the discount is not considering the coupons. For solve this we need first the #88, because the coupons are not saved in the data base yet.
  links: ['this depends-on #88']
- where: issue
  kind: template
  text: |-
    **Describe the bug**
    Quand je clique sur "Export", il ne se passe rien.

    **Expected behavior**
    Un fichier CSV.

    **Additional context**
    Ça marchait la semaine dernière.
  links: []
- where: issue
  kind: nonnative
  text: |-
    This is the main issue for the new payment method. It has two sub-issues, please make the discussion in there:
    - #57 for the server side
    - #58 for the app side
  links: ['#57 part-of this', '#58 part-of this']
- where: issue
  kind: franglais
  text: |-
    Petit feedback après la démo : le onboarding est trop long, les users skippent tout. Les chiffres sont dans #89.

    On pourrait passer de 7 écrans à 3 ?
  links: ['mentions #89']
- where: issue
  kind: nonnative
  text: |-
    Please add support of Turkish language. The letter "ı" is show as "?" in all the menus. I can to help with the translation if you say me where is the file.
  links: []
- where: issue
  kind: nonnative
  text: |-
    The button "Buy" must be renamed in "Order with payment", because the law in our country wants it so. The parent issue is octo/ferry#6, there you find the explications of the lawyer.
  links: [this part-of octo/ferry#6]
- where: pull
  kind: closes
  text: |-
    Fixes #12

    The tooltip was rendered before the font had loaded, so its width was wrong.
  links: ['this closes #12']
- where: pull
  kind: template
  text: |-
    ## What
    Adds a `--dry-run` flag to the cleanup command.

    ## Why
    People were afraid to run it, for good reason.

    ## How was it tested?
    Unit tests, plus a run against a copy of my own photo library.

    Closes #33
  links: ['this closes #33']
- where: pull
  kind: typo
  text: |-
    Fix two typos in the contributing guide.
  links: []
- where: pull
  kind: bump
  text: |-
    Bumps `undici` from 6.11.0 to 6.11.1.

    Patch release, no changes on our side. CI is green.
  links: []
- where: pull
  kind: part-of
  text: |-
    Part of #7.

    Moves the date helpers into their own package. No change in behaviour, the diff is mostly imports.
  links: ['this part-of #7']
- where: pull
  kind: agent
  text: |-
    ## Summary
    - Retry failed uploads up to three times with exponential backoff
    - Show the number of attempts in the upload list
    - Drop the old `retry_once` helper

    ## Test plan
    - [x] `pytest tests/uploads`
    - [x] Pulled the network cable during a 2 GB upload
    - [ ] Try on a slow mobile connection

    Closes #58
  links: ['this closes #58']
- where: pull
  kind: followup
  text: |-
    Follow-up to #40, where I forgot the Windows path separator.
  links: ['mentions #40']
- where: pull
  kind: depends
  text: |-
    Depends on #61, please look at that one first. Only the last two commits are new here.
  links: ['this depends-on #61']
- where: pull
  kind: revert
  text: |-
    Reverts #29.

    It doubles the memory use on the small instances. We can try again once there's a limit on the cache size.
  links: ['mentions #29']
- where: pull
  kind: closes
  text: |-
    Resolves octo/ferry#14

    Their client sends the port as a string. We accept both now.
  links: [this closes octo/ferry#14]
- where: pull
  kind: closes-list
  text: |-
    Closes #3, #4

    Both came from the same off-by-one in the calendar grid.
  links: ['this closes #3', 'mentions #4']
- where: pull
  kind: closes-list
  text: |-
    Small fixes for the settings dialog, one commit each:

    - closes #21
    - closes #22
    - closes #23
  links: ['this closes #21', 'this closes #22', 'this closes #23']
- where: pull
  kind: draft
  text: |-
    Draft, don't review yet. I only want to see whether the tests pass on ARM.
  links: []
- where: pull
  kind: implements
  text: |-
    Implements #45.

    A few notes for the reviewer:
    * `Shape` is now an abstract class
    * the SVG writer got a bit longer, I'm open to ideas
    * I left the old file format readable
  links: ['this implements #45']
- where: pull
  kind: backport
  text: |-
    Backport of #53 to the 2.x branch. The cherry-pick was clean except for the changelog.
  links: ['mentions #53']
- where: pull
  kind: template
  text: |-
    <!-- Which issue does this solve? e.g. Closes #1 -->

    ### Changes
    Sorts the country list by its translated name, so that "Österreich" isn't at the very end.

    ### Checklist
    - [x] I ran the linter
    - [x] I added a test
    - [ ] I updated the docs (not needed)
  links: []
- where: pull
  kind: keyword-odd
  text: |-
    This does not fully fix #66 yet, the animation still stutters on old iPads. It's much better than before though.
  links: ['this closes #66']
- where: pull
  kind: plain
  text: |-
    Related to #8

    Logs the request id with each error, which should make the next hunt a bit easier.
  links: ['mentions #8']
- where: pull
  kind: stacked
  text: |-
    Second half of the parser work. This one needs #70 to be merged first, after that I'll change the base branch to `main`.
  links: ['this depends-on #70']
- where: pull
  kind: refs
  text: |-
    Refs #17

    Adds a failing test that shows the problem. The actual repair comes later.
  links: ['mentions #17']
- where: pull
  kind: inverse
  text: |-
    Exposes the job queue over gRPC.

    Blocks: #35, octo/signals#5
  links: ['#35 depends-on this', octo/signals#5 depends-on this]
- where: pull
  kind: performance
  text: |-
    Caches the compiled regular expressions.

    | benchmark | before | after |
    |---|---|---|
    | short lines | 120 ms | 31 ms |
    | long lines | 980 ms | 240 ms |

    Memory use goes up by a few kilobytes.
  links: []
- where: pull
  kind: debatable
  text: |-
    This PR fixes the crash that was reported in #39. The pointer was used after the window had been destroyed.
  links: ['mentions #39']
  debatable: 'the author says it fixes #39, but GitHub does not read it so'
- where: pull
  kind: closes
  text: |-
    Use `textContent` instead of `innerHTML` for chat names. Closes #50.
  links: ['this closes #50']
- where: pull
  kind: agent
  text: |-
    ### Overview
    First of three PRs for the permission model.

    **Part of:** #2

    ### Details
    1. New table `role_grants`
    2. Migration that copies the flags from `users`
    3. Read path switched over, write path unchanged

    Closes #41. The write path is going to be done in #42.
  links: ['this part-of #2', 'this closes #41', 'mentions #42']
- where: pull
  kind: docs
  text: |-
    Adds a page on how to run the whole thing behind nginx, with the config I've been using at home for two years.

    Closes #57
  links: ['this closes #57']
- where: pull
  kind: prose
  text: |-
    I took the approach we discussed in #25: parse the header lazily and keep the raw bytes around. This fixes #26 without touching the public API.
  links: ['this closes #26', 'mentions #25']
- where: pull
  kind: depends
  text: |-
    Sign the release binaries in CI.

    Closes #72
    Depends on LOCK#16 (the key has to be in the vault before this can go in)
  links: ['this closes #72', this depends-on LOCK#16]
- where: pull
  kind: ci
  text: |-
    Run the slow tests only at night. Saves around 14 minutes per push.
  links: []
- where: pull
  kind: closes-url
  text: |-
    Stop sending a push message for muted threads.

    Fixes https://github.com/octo/signals/issues/31
  links: [this closes octo/signals#31]
- where: pull
  kind: plain
  text: |-
    Cleans up some leftovers from #19 and #20: unused imports, a stray `console.log` and one very outdated comment.
  links: ['mentions #19', 'mentions #20']
- where: pull
  kind: closes
  text: |-
    fix #84: don't lowercase the branch name

    Git is case sensitive, our URL builder wasn't.
  links: ['this closes #84']
- where: pull
  kind: draft-blocked
  text: |-
    WIP. Works on my machine, but I can't finish it until #55 is in, as the mock server has no TLS support. Feedback on the general direction is welcome.
  links: ['this depends-on #55']
- where: pull
  kind: agent
  text: |-
    **Root cause**
    `debounce()` was created inside the render function, so each keystroke got its own timer.

    **Fix**
    Create it once with `useMemo`.

    **Risk**
    Low. The search box is the only caller.

    Fixes #64
  links: ['this closes #64']
- where: pull
  kind: quote
  text: |-
    > Would be nice if this also worked for #46

    I kept that for later, it needs a different dialog.

    Closes #47
  links: ['this closes #47']
- where: pull
  kind: plain
  text: |-
    Swaps the order of the two buttons. That's it, that's the PR.
  links: []
- where: pull
  kind: uses
  text: |-
    Adds single sign-on to the admin pages. Uses LOCK#20 for the token exchange.

    Closes #9
  links: [this uses LOCK#20, 'this closes #9']
- where: pull
  kind: supersedes
  text: |-
    Replaces #62, which had too many conflicts. Same commits, rebased, with the review comments worked in.
  links: ['mentions #62']
- where: pull
  kind: template
  text: |-
    ### Linked issues
    Resolves: #76
    Depends on: #75

    ### Type of change
    - [ ] Bug fix
    - [x] New feature
    - [ ] Breaking change

    ### Description
    Members can leave a group by themselves.
  links: ['this closes #76', 'this depends-on #75']
- where: pull
  kind: question
  text: |-
    Moves the feature flags to a JSON file.

    Does this have to wait for #88? If the answer is yes I'll mark it as a draft.
  links: ['mentions #88']
- where: pull
  kind: closes
  text: |-
    Handle empty files

    An empty file has no first line, so `lines[0]` blew up. Return an empty document in this case.

    Fixes #5
  links: ['this closes #5']
- where: pull
  kind: code
  text: |-
    Adds a commit message check. Messages like these are accepted:

    ```
    fix: handle empty input

    Closes #10
    ```

    Merge commits are skipped.
  links: []
- where: pull
  kind: part-of
  text: |-
    Next slice of the type annotations (part of #18). This time `billing/` and `reports/`. mypy finds 212 errors fewer than before.
  links: ['this part-of #18']
- where: pull
  kind: game
  text: |-
    Coyote time!

    The player can still jump for 80 ms after leaving a platform. Feels so much better. Closes #43
  links: ['this closes #43']
- where: pull
  kind: inverse
  text: |-
    Adds a stable id to each paragraph.

    Closes #89
    #90 needs this PR for the comment threads, so a quick review would help.
  links: ['#90 depends-on this', 'this closes #89']
- where: pull
  kind: infra
  text: |-
    Raises the disk of the build server to 200 GB. `terraform plan` shows one change in place, nothing gets destroyed.

    #34 is blocked until this is merged, the new image simply doesn't fit.
  links: ['#34 depends-on this']
- where: pull
  kind: keyword-odd
  text: |-
    I was sure that we had already fixed #11 in the autumn, but the sanitizer still complains. Here's another go, this time with a lock around the whole map.
  links: ['this closes #11']
- where: pull
  kind: closes
  text: |-
    Closes #79

    Not in here: the same change for the tablet layout, see #80.
  links: ['this closes #79', 'mentions #80']
- where: pull
  kind: integrates
  text: |-
    Integrates octo/ferry#27 into the trip planner. Ferries now show up between buses and trains, with a little boat icon.
  links: [this integrates octo/ferry#27]
- where: pull
  kind: plain
  text: |-
    Test for the case @oskar described in #63. It passes, so whatever goes wrong there must be somewhere else.
  links: ['mentions #63']
- where: pull
  kind: depends
  text: |-
    Switch the dashboard to the new chart library.

    Merge order:
    - this PR depends on #36 and #37
    - release only after the design review
  links: ['this depends-on #36', 'this depends-on #37']
- where: pull
  kind: closes
  text: |-
    Resolves #86 by checking the expiry date on the server as well. The client check stays, as it gives the nicer message.
  links: ['this closes #86']
- where: pull
  kind: release
  text: |-
    Release 3.4.0

    - Undo for bulk edits (#67)
    - Faster start on Windows (#68)
    - Norwegian translation (#69)
  links: ['mentions #67', 'mentions #68', 'mentions #69']
- where: pull
  kind: struck
  text: |-
    ~~Closes #73~~ turned out to be another problem.

    Closes #74

    The comparison used the display name rather than the id.
  links: ['this closes #74']
- where: pull
  kind: closes
  text: |-
    Keep the scroll position when going back to the results (fixes #32).
  links: ['this closes #32']
- where: pull
  kind: agent
  text: |-
    ## Changes
    - `src/geo/distance.ts`: use the haversine formula
    - `src/geo/distance.test.ts`: 6 new cases, among them both poles
    - `CHANGELOG.md`: entry under "Unreleased"

    ## Verification
    `npm test` → 418 passed, 0 failed
    `npm run lint` → clean

    Resolves #28
  links: ['this closes #28']
- where: pull
  kind: chore
  text: |-
    Remove the Python 3.8 jobs. It has been out of support for a while and nobody complained in the chat.
  links: []
- where: pull
  kind: part-of
  text: |-
    Adds the importer for the old ticket system.

    Parent: #1
    Blocked by: #54
    Reviewers: @kofi, @lena
  links: ['this part-of #1', 'this depends-on #54']
- where: pull
  kind: closes
  text: |-
    Don't crash when the camera is unplugged

    closes #78
  links: ['this closes #78']
- where: pull
  kind: html
  text: |-
    <p align="center"><img src="https://img.example.com/before-after.png" width="600"></p>

    New empty state for the inbox, with an illustration by Noor.

    Closes #82
  links: ['this closes #82']
- where: pull
  kind: denial
  text: |-
    Adds a cache for avatars.

    This has nothing to do with the outage in #15, I just happened to be in the same file.
  links: ['mentions #15']
- where: pull
  kind: closes
  text: |-
    Fixes #30 and #31.

    Two sides of the same coin: the parser dropped the last byte and the writer added one.
  links: ['this closes #30', 'mentions #31']
- where: pull
  kind: feeds
  text: |-
    Writes one line per request to the usage log.

    Closes #59
    Feeds LOCK#18 (billing)
  links: [this feeds LOCK#18, 'this closes #59']
- where: pull
  kind: closes
  text: |-
    Closes #13

    Le total du panier ne tenait pas compte des frais de port offerts.
  links: ['this closes #13']
- where: pull
  kind: template
  text: |-
    ## Description
    Ajoute l'export des présences au format Excel.

    ## Tests
    - [x] tests unitaires
    - [x] vérifié avec LibreOffice
    - [ ] vérifié avec Excel 2016

    ## Ticket
    Fixes #24
  links: ['this closes #24']
- where: pull
  kind: plain
  text: |-
    Correction de quelques accents manquants dans les courriels de bienvenue.
  links: []
- where: pull
  kind: depends
  text: |-
    La saisie propose maintenant les communes à partir du code postal.

    Dépend de #48 pour la classe `Adresse`.
  links: ['this depends-on #48']
- where: pull
  kind: part-of
  text: |-
    Fait partie de #6.

    Découpe la classe `Commande` en trois, sans rien changer au comportement. Les tests n'ont pas bougé.
  links: ['this part-of #6']
- where: pull
  kind: followup
  text: |-
    Complète #52 avec les jours fériés d'Alsace-Moselle, que la préfecture nous a confirmés entre-temps.
  links: ['mentions #52']
- where: pull
  kind: agent
  text: |-
    ## Résumé
    - Le mot de passe est maintenant vérifié côté serveur
    - Le message d'erreur précise la règle non respectée
    - Suppression de l'ancienne expression régulière

    ## Vérification
    - `make test` : 203 tests réussis
    - essai manuel avec un mot de passe de 80 caractères

    Closes #71
  links: ['this closes #71']
- where: pull
  kind: bump
  text: |-
    Mise à jour de Django vers la 4.2.13. Rien à signaler dans les notes de version.
  links: []
- where: pull
  kind: closes
  text: |-
    Corrige l'alignement des montants négatifs dans le grand livre.

    Fixes #34
    Voir aussi #35
  links: ['this closes #34', 'mentions #35']
- where: pull
  kind: depends
  text: |-
    Affiche les retards en temps réel sur l'écran du quai.

    Closes #49
    Bloqué par octo/ferry#22, qui doit encore publier le flux.
  links: ['this closes #49', this depends-on octo/ferry#22]
- where: pull
  kind: draft
  text: |-
    Brouillon pour avoir votre avis sur l'architecture. Les tests ne passent pas, c'est normal.
  links: []
- where: pull
  kind: implements
  text: |-
    Implémente #56.

    J'ai suivi la maquette à une exception près : sur mobile, le menu s'ouvre par le bas, c'est plus facile à une main.
  links: ['this implements #56']
- where: pull
  kind: revert
  text: |-
    Annule #60 en attendant de comprendre pourquoi les notifications partent deux fois.
  links: ['mentions #60']
- where: pull
  kind: debatable
  text: |-
    Ferme #77.

    La durée était stockée en minutes mais affichée comme des secondes.
  links: ['this closes #77']
  debatable: '"Ferme" is not a keyword of GitHub, one may call it a mention'
- where: pull
  kind: plain
  text: |-
    Lié à #38.

    Ajoute des traces autour de l'appel au service météo pour y voir plus clair la prochaine fois.
  links: ['mentions #38']
- where: pull
  kind: label
  text: |-
    Parent : #10
    Dépend de : #14

    Nouvel écran de saisie des relevés de compteur, utilisable avec des gants.
  links: ['this part-of #10', 'this depends-on #14']
- where: pull
  kind: closes
  text: |-
    Évite le double envoi du formulaire quand on clique deux fois (fixes #81).
  links: ['this closes #81']
- where: pull
  kind: docs
  text: |-
    Ajoute une page d'aide sur la synchronisation avec l'agenda du téléphone. Relecture bienvenue, surtout pour la partie iPhone.

    Closes #33
  links: ['this closes #33']
- where: pull
  kind: prose
  text: |-
    À ne fusionner qu'après #83 : sans la nouvelle colonne, la page plante dès l'ouverture.

    Pour le reste, tout est prêt et testé.
  links: ['this depends-on #83']
- where: pull
  kind: condition
  text: |-
    Ajoute le tri par distance dans la liste des magasins.

    Si #46 passe avant, il y aura un petit conflit dans `magasins.js`, rien de méchant.
  links: ['mentions #46']
- where: pull
  kind: closes
  text: |-
    Resolves #16

    La même erreur existe sans doute dans l'écran des devis (#17), je m'en occupe la semaine prochaine.
  links: ['this closes #16', 'mentions #17']
- where: pull
  kind: inverse
  text: |-
    Ajoute les scopes OAuth manquants.

    Cette PR débloque #65, qui attend ces droits depuis deux sprints.
  links: ['#65 depends-on this']
- where: pull
  kind: debatable
  text: |-
    Corrige #27 : le logo n'est plus déformé sur les écrans larges.
  links: ['this closes #27']
  debatable: '"Corrige" is not a keyword of GitHub, one may call it a mention'
- where: pull
  kind: ci
  text: |-
    Le cache de Composer n'était jamais relu à cause d'une faute dans sa clé. On gagne trois minutes par build.
  links: []
- where: pull
  kind: past
  text: |-
    Cette branche dépendait de #51, fusionné lundi. J'ai rebasé, elle est donc prête pour la relecture.

    Elle ajoute la signature électronique des procès-verbaux.
  links: ['mentions #51']
- where: pull
  kind: closes
  text: |-
    Refonte du calcul des congés payés

    - prise en compte des temps partiels
    - arrondi au demi-jour supérieur
    - reprise du solde de l'année passée

    Closes #87
  links: ['this closes #87']
- where: pull
  kind: nonnative
  text: |-
    Fixes #44

    I have changed the condition, before it was always true and therefore the mail was sent two times.
  links: ['this closes #44']
- where: pull
  kind: franglais
  text: |-
    Fix du responsive sur la page panier, le footer passait par-dessus le CTA.

    Closes #23
  links: ['this closes #23']
- where: pull
  kind: nonnative
  text: |-
    Hi, this is my first pull request so please be kind :) I added the portuguese translation. Some words I did not know how to say, I let them in english.
  links: []
- where: pull
  kind: nonnative
  text: |-
    In this PR I add the filter for the products. It depends from #85, without it the filter has no datas to show.
  links: ['this depends-on #85']
- where: pull
  kind: template
  text: |-
    **What does this PR do?**
    Ajoute le support des webhooks pour les paiements refusés.

    **Linked issues**
    Closes #57
    Depends on #56

    **Screenshots**
    N/A
  links: ['this closes #57', 'this depends-on #56']
- where: pull
  kind: franglais
  text: |-
    Petit refacto suite à la code review de #75. Pas de breaking change, j'ai juste splitté le gros fichier en modules.
  links: ['mentions #75']
- where: pull
  kind: nonnative
  text: |-
    I updated the library to last version and I adapted the calls which are changed. Also this resolves #53, because the new version do not have anymore the memory leak.
  links: ['this closes #53']
- where: pull
  kind: nonnative
  text: |-
    Part of #8. I did the half of the screens, the other half I will do in the next week when I come back from holidays.
  links: ['this part-of #8']
- where: pull
  kind: franglais
  text: |-
    Bump des deps + fix du lint. Rien de fancy, la CI est green.
  links: []
- where: pull
  kind: nonnative
  text: |-
    Like discussed in #68 I make now the check before the saving and not after. Please tell if it is ok so.
  links: ['mentions #68']
- where: pull
  kind: label
  text: |-
    Implements: #29
    Depends on: #28

    Nouveau endpoint `POST /devis/{id}/accepter`. La doc Swagger est à jour.
  links: ['this implements #29', 'this depends-on #28']

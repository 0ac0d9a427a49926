# The first story: a plan, what people write about it, and which links ecos must and must not find.
# The schema is in docs/dev/story.md. {web} is the address of the sandbox.
name: first

ecosystem:
  app: ecos
  owners:
    gerivdb: {kind: organization, enterprise: geri}
  users:
    marie: {enterprise: geri}
    wanda: {enterprise: geri}
    tariq: {enterprise: geri}
    rosa: {}
    zoe: {}
    renobot: {bot: true}
  repositories:
    gerivdb/WAZAA:
      visibility: public
      roles: {marie: admin, wanda: write, tariq: triage, rosa: read, renobot: write}
    gerivdb/ECOYSTEM:
      visibility: public
      roles: {marie: maintain, wanda: write, tariq: triage, rosa: read}
      issues:
        - number: 236
          by: marie
          title: Practical orchestration
          body: How the agents are to work together, step by step.
    gerivdb/FLUENCE:
      visibility: public
      roles: {marie: admin, wanda: write, tariq: triage}
      issues:
        - {number: 20, by: wanda, title: Network protocols, body: Which protocol carries what.}
    gerivdb/DevTools:
      visibility: public
      roles: {marie: admin, wanda: write, tariq: triage}
      issues:
        - {number: 162, by: wanda, title: CI/CD automation, body: One pipeline for all.}
    gerivdb/Extension:
      visibility: public
      roles: {marie: admin, wanda: write, tariq: triage, rosa: read}
      issues:
        - {number: 1, by: marie, title: Dashboard intelligence}
    gerivdb/Vault:
      visibility: private
      roles: {marie: admin}
      issues:
        - {number: 7, by: marie, title: Quiet acquisition, body: Not for other eyes.}
    gerivdb/Atelier:
      visibility: internal
      roles: {marie: admin, wanda: write}

policy:
  owners: [gerivdb]
  adopted: [gerivdb]
  repositories:
    gerivdb/ECOYSTEM: [ECOSYSTEM]
  master_issues:
    - gerivdb/WAZAA#29
    - gerivdb/ECOYSTEM#236
    - gerivdb/FLUENCE#20
    - gerivdb/DevTools#162
    - gerivdb/Extension#1
  blocked_label: blocked
  propose_updates: false

acts:
  - at: 2026-03-02T09:00:00Z
    by: marie
    open: WAZAA
    number: 29
    title: Multi-agent orchestration
    as: plan
    body: |
      The plan that the others hang on.

      ### Master Issues Connexes
      - **Coordonne** : `ECOYSTEM` #236 (Practical orchestration)
      - **Utilise** : `FLUENCE` #20 (Network protocols)
      - **Intègre** : `DevTools` #162 (CI/CD automation)
      - **Alimente** : `Extension` #1 (Dashboard intelligence)

      ```bash
      /ecos link DevTools#162
      ```

  - at: 2026-03-02T09:12:00Z
    by: wanda
    open: ECOYSTEM
    number: 240
    title: First slice
    as: slice
    body: |
      Part-Of: #236
      Depends-On: gerivdb/FLUENCE#20

  - at: 2026-03-02T09:30:00Z
    by: wanda
    open-pull: DevTools
    number: 163
    title: One pipeline
    as: pipeline
    body: |
      Implements: wazaa#29

      Closes #162

  - at: 2026-03-02T10:05:00Z
    by: tariq
    comment: FLUENCE#20
    as: french
    body: |
      Relu ce matin.

      Dépend de : {web}/gerivdb/DevTools/issues/162

  - at: 2026-03-02T10:20:00Z
    by: wanda
    comment: Extension#1
    as: markdown-link
    body: |
      Relates: [the first slice]({web}/gerivdb/ECOYSTEM/issues/240)

  - at: 2026-03-02T10:41:00Z
    by: tariq
    comment: Extension#1
    as: inverse
    body: "Needed-By: DevTools#163"

  - at: 2026-03-02T11:00:00Z
    by: wanda
    comment: ECOYSTEM#236
    as: quoted
    body: |
      > Depends-On: Extension#1

      I would not say so.

          Bloqué par : Extension#1

      ```
      Uses: Extension#1
      ```

  - at: 2026-03-02T11:15:00Z
    by: wanda
    comment: Extension#1
    as: inline-code
    body: "A line such as `Depends-On: FLUENCE#20` would link the two."

  - at: 2026-03-02T11:30:00Z
    by: marie
    comment: plan
    as: hidden
    body: |
      Thank you all.
      <!--
      /ecos link ECOYSTEM#240
      -->

  - at: 2026-03-02T13:00:00Z
    by: tariq
    comment: plan
    as: help
    body: /ecos help

  - at: 2026-03-02T13:04:00Z
    by: tariq
    comment: ECOYSTEM#236
    as: link
    body: /ecos link DevTools#162 as depends-on

  - at: 2026-03-02T13:10:00Z
    by: marie
    comment: ECOYSTEM#236
    as: kept-link
    body: /ecos link Extension#1 as uses

  - at: 2026-03-02T13:20:00Z
    by: rosa
    comment: plan
    as: status
    body: /ecos status

  - at: 2026-03-02T13:31:00Z
    by: wanda
    comment: plan
    as: slip
    body: /ecos hlep

  - at: 2026-03-02T13:45:00Z
    by: zoe
    comment: plan
    as: stranger
    body: /ecos link ECOYSTEM#240

  - at: 2026-03-02T14:00:00Z
    by: renobot
    comment: plan
    as: robot
    body: /ecos help

  - at: 2026-03-02T14:12:00Z
    by: tariq
    comment: ECOYSTEM#236
    as: unlink
    body: /ecos unlink DevTools#162

  - at: 2026-03-02T14:30:00Z
    by: rosa
    comment: plan
    as: in-a-sentence
    body: One may write /ecos help when one is lost.

  - at: 2026-03-03T08:30:00Z
    by: wanda
    comment: FLUENCE#20
    as: afterthought
    body: Looks good to me.

  - at: 2026-03-03T08:34:00Z
    by: wanda
    edit: afterthought
    body: |
      Looks good to me.

      /ecos status

  - at: 2026-03-03T09:00:00Z
    by: wanda
    comment: FLUENCE#20
    as: hasty
    body: "Bloqué par : ECOYSTEM#236"

  - at: 2026-03-03T09:20:00Z
    by: wanda
    delete: hasty

  - at: 2026-03-03T09:40:00Z
    by: wanda
    edit: slice
    body: |
      Part-Of: #236

      FLUENCE turned out not to be needed.

  - at: 2026-03-03T10:00:00Z
    by: marie
    comment: Extension#1
    as: indiscreet
    body: "Depends-On: Vault#7"

  - at: 2026-03-03T10:10:00Z
    by: rosa
    comment: Extension#1
    as: curious
    body: /ecos status

  - at: 2026-03-03T10:30:00Z
    by: marie
    open: Atelier
    number: 4
    title: Behind the scenes
    body: "Relates: WAZAA#29"

  - at: 2026-03-03T10:45:00Z
    by: rosa
    comment: plan
    as: status-again
    body: /ecos status

  - at: 2026-03-03T11:00:00Z
    by: zoe
    open: WAZAA
    number: 31
    title: It does not start
    as: report
    body: "Depends-On: FLUENCE#20"

  - at: 2026-03-03T15:00:00Z
    by: wanda
    merge: pipeline

  - at: 2026-03-03T15:01:00Z
    by: marie
    close: DevTools#162

expect:
  # What the plan says, and what people say about it.
  - {kind: link, from: "WAZAA#29", to: "ECOYSTEM#236", relation: coordinates}
  - {kind: link, from: "WAZAA#29", to: "FLUENCE#20", relation: uses}
  - {kind: link, from: "WAZAA#29", to: "DevTools#162", relation: integrates}
  - {kind: link, from: "WAZAA#29", to: "Extension#1", relation: feeds}
  - {kind: link, from: "ECOYSTEM#240", to: "ECOYSTEM#236", relation: part-of}
  - {kind: link, from: "DevTools#163", to: "WAZAA#29", relation: implements}
  - {kind: link, from: "DevTools#163", to: "DevTools#162", relation: closes}
  - {kind: link, from: "FLUENCE#20", to: "DevTools#162", relation: depends-on, because: French and a full address}
  - {kind: link, from: "Extension#1", to: "ECOYSTEM#240", relation: relates, because: a Markdown link}
  - {kind: link, from: "DevTools#163", to: "Extension#1", relation: depends-on, because: Needed-By turned round}
  - {kind: link, from: "ECOYSTEM#236", to: "Extension#1", relation: uses, because: said by command}
  - {kind: link, from: "Atelier#4", to: "WAZAA#29", relation: relates, because: internal may name public}
  - {kind: state, of: "DevTools#163", is: merged}
  - {kind: state, of: "DevTools#162", is: closed}

  # What must not become a link.
  - {kind: no-link, from: "WAZAA#29", to: "ECOYSTEM#240", because: hidden in a comment and asked by a stranger}
  - {kind: no-link, from: "ECOYSTEM#236", to: "Extension#1", relation: depends-on, because: quoted}
  - {kind: no-link, from: "Extension#1", to: "FLUENCE#20", because: inline code}
  - {kind: no-link, from: "ECOYSTEM#236", to: "DevTools#162", because: taken back}
  - {kind: no-link, from: "FLUENCE#20", to: "ECOYSTEM#236", because: the comment was deleted}
  - {kind: no-link, from: "ECOYSTEM#240", to: "FLUENCE#20", because: edited away}
  - {kind: no-link, from: "WAZAA#31", to: "FLUENCE#20", because: said by somebody without the right}

  # Answers.
  - {kind: reply, to: help, contains: unlink}
  - {kind: reaction, to: help, content: rocket}
  - {kind: reaction, to: link, content: rocket}
  - {kind: reaction, to: unlink, content: rocket}
  - {kind: reply, to: status, contains: "ECOYSTEM#236", needs: app}
  - {kind: reply, to: slip, contains: help}
  - {kind: reaction, to: slip, content: confused}
  - {kind: reaction, to: stranger, content: confused, needs: app}
  - {kind: reply, to: afterthought, contains: "DevTools#162", needs: webhooks}
  - {kind: reply, to: curious, needs: app}

  # What gets no answer.
  - {kind: no-reply, to: plan, because: the command stands in a code block}
  - {kind: no-reaction, to: plan}
  - {kind: no-reply, to: hidden}
  - {kind: no-reaction, to: hidden}
  - {kind: no-reply, to: robot, because: nobody answers bots}
  - {kind: no-reaction, to: robot}
  - {kind: no-reply, to: in-a-sentence}
  - {kind: no-reaction, to: in-a-sentence}
  - {kind: no-reply, to: french, because: plain prose is no command}
  - {kind: no-comment, on: "Atelier#4"}
  - {kind: no-comment, on: "WAZAA#31"}
  - {kind: no-comment, on: "Vault#7"}

  # Nothing private is shown.
  - {kind: no-text, contains: Vault, in: public}
  - {kind: no-text, contains: Quiet acquisition, in: public}
  - {kind: no-text, contains: Atelier, in: public}
  - {kind: no-text, contains: Behind the scenes, in: public}

# An issue moves to another repository, and all that it was linked to goes with it; its old number goes on to mean it.
name: moved-links
ecosystem:
  app: ecos
  owners:
    acme: {kind: organization, enterprise: acme}
  users:
    mara: {enterprise: acme}
    rita: {enterprise: acme}
  repositories:
    acme/hub:
      visibility: public
      roles: {mara: admin, rita: read}
      issues:
        - {numbers: 1-9, by: mara, title: "Plan {number}"}
    acme/quince:
      visibility: public
      roles: {mara: admin, rita: read}
      issues:
        - {number: 1, by: mara, title: Jam, body: "Part of: hub#1\n\nDepends on: #2"}
        - {number: 2, by: mara, title: Sugar}
    acme/larder:
      visibility: public
      roles: {mara: admin, rita: read}
      issues:
        - {numbers: 1-4, by: mara, title: "Jar {number}"}
policy:
  owners: [acme]
  adopted: [acme]
  master_issues: ["acme/hub#1"]
acts:
  - {at: 2026-03-02T09:00:00Z, by: mara, comment: "hub#2", as: said, body: "Uses: quince#1"}
  - {at: 2026-03-02T09:01:00Z, by: mara, comment: "hub#3", body: "/ecos link quince#1 as feeds"}
  - {at: 2026-03-02T09:02:00Z, by: mara, comment: "quince#1", as: own, body: "Integrates: hub#4"}
  - {at: 2026-03-02T09:03:00Z, by: rita, comment: "hub#5", body: "Uses: quince#1"}
  - {at: 2026-03-02T09:04:00Z, by: mara, comment: "hub#6", body: "Uses: quince#1"}
  - {at: 2026-03-02T09:05:00Z, by: mara, comment: "hub#6", body: "/ecos unlink quince#1"}
  - {at: 2026-03-02T09:06:00Z, by: mara, block: "quince#1", on: "hub#7"}
  - {at: 2026-03-02T09:07:00Z, by: mara, comment: "quince#1", as: passing, body: "Uses: hub#9"}
  - {at: 2026-03-02T10:00:00Z, by: mara, transfer: "quince#1", to: acme/larder}
  - {at: 2026-03-02T10:10:00Z, by: mara, edit: said, body: "Uses: quince#1 (still)"}
  - {at: 2026-03-02T10:11:00Z, by: mara, comment: "hub#8", body: "Uses: acme/quince#1"}
  - {at: 2026-03-02T10:12:00Z, by: mara, edit: passing, body: "No more."}
expect:
  - {kind: link, from: "larder#5", to: "hub#1", relation: part-of, because: its own text says so}
  - {kind: link, from: "larder#5", to: "quince#2", relation: depends-on, because: its own text was written there}
  - {kind: link, from: "hub#2", to: "larder#5", relation: uses, because: its old number was edited and means it still}
  - {kind: link, from: "hub#3", to: "larder#5", relation: feeds, because: stated by a command}
  - {kind: link, from: "larder#5", to: "hub#4", relation: integrates, because: a comment on it says so}
  - {kind: link, from: "larder#5", to: "hub#7", relation: depends-on, because: a person made it on GitHub}
  - {kind: link, from: "hub#8", to: "larder#5", relation: uses, because: its old number means it}
  - {kind: native, from: "larder#5", to: "hub#1", relation: sub-issue, because: ecos made it and has no reason to take it away}
  - {kind: comment, on: "hub#1", contains: "larder", because: the roll-up shows where it is}
  - {kind: no-link, from: "hub#5", to: "larder#5"}
  - {kind: no-link, from: "hub#6", to: "larder#5"}
  - {kind: no-link, from: "larder#5", to: "hub#9"}
  - {kind: no-link, from: "hub#2", to: "quince#1"}

# Repositories come out of reach and back: what people said of their items counts again, and what they took back does not.
name: returning
ecosystem:
  app: ecos
  owners:
    acme: {kind: organization, enterprise: acme}
    pear: {kind: organization, enterprise: acme, installed: false}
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
        - {numbers: 1-9, by: mara, title: "Jam {number}"}
    pear/press:
      visibility: public
      roles: {mara: admin}
      issues:
        - {numbers: 1-3, by: mara, title: "Juice {number}"}
policy:
  owners: [acme, pear]
  adopted: [acme]
acts:
  - {at: 2026-03-02T09:00:00Z, by: mara, comment: "hub#1", body: "Uses: quince#1"}
  - {at: 2026-03-02T09:01:00Z, by: mara, comment: "hub#2", body: "/ecos link quince#2 as uses"}
  - {at: 2026-03-02T09:02:00Z, by: mara, comment: "hub#3", body: "Uses: quince#3"}
  - {at: 2026-03-02T09:03:00Z, by: mara, comment: "hub#3", body: "/ecos unlink quince#3"}
  - {at: 2026-03-02T09:04:00Z, by: mara, comment: "quince#4", body: "Uses: hub#4"}
  - {at: 2026-03-02T09:05:00Z, by: mara, comment: "quince#4", body: "/ecos unlink hub#4"}
  - {at: 2026-03-02T09:06:00Z, by: mara, comment: "quince#5", body: "/ecos link hub#5 as uses"}
  - {at: 2026-03-02T09:07:00Z, by: rita, comment: "hub#6", body: "Uses: quince#6"}
  - {at: 2026-03-02T09:08:00Z, by: rita, comment: "hub#7", body: "Uses: quince#7"}
  - {at: 2026-03-02T09:09:00Z, by: mara, comment: "hub#7", body: "/ecos confirm quince#7"}
  - {at: 2026-03-02T09:10:00Z, by: mara, sub-issue: "quince#8", of: "hub#8"}
  - {at: 2026-03-02T09:11:00Z, by: mara, sub-issue: "quince#9", of: "hub#9"}
  - {at: 2026-03-02T09:12:00Z, by: mara, comment: "hub#1", body: "Uses: press#1"}
  - {at: 2026-03-02T09:13:00Z, by: mara, comment: "hub#2", body: "Uses: pear/press#2"}
  - {at: 2026-03-02T10:00:00Z, by: mara, choose: acme, repositories: [acme/hub]}
  - {at: 2026-03-02T10:10:00Z, by: mara, un-sub-issue: "quince#9", of: "hub#9"}
  - {at: 2026-03-02T12:00:00Z, by: mara, choose: acme, repositories: [acme/hub, acme/quince]}
  - {at: 2026-03-02T13:00:00Z, by: mara, install: pear}
  - {at: 2026-03-02T14:00:00Z, by: mara, uninstall: acme}
  - {at: 2026-03-02T16:00:00Z, by: mara, install: acme}
  - {at: 2026-03-02T18:00:00Z, by: mara, comment: "hub#9", body: "Any news?"}
expect:
  - {kind: link, from: "hub#1", to: "quince#1", relation: uses, because: the words still stand}
  - {kind: link, from: "hub#2", to: "quince#2", relation: uses, because: stated by a command}
  - {kind: no-link, from: "hub#3", to: "quince#3"}
  - {kind: no-link, from: "quince#4", to: "hub#4"}
  - {kind: link, from: "quince#5", to: "hub#5", relation: uses, because: stated by a command where ecos was taken off}
  - {kind: no-link, from: "hub#6", to: "quince#6"}
  - {kind: link, from: "quince#8", to: "hub#8", relation: part-of, because: GitHub shows it still}
  - {kind: no-link, from: "quince#9", to: "hub#9"}
  - {kind: link, from: "hub#1", to: "press#1", relation: uses, because: written before ecos was installed there}
  - {kind: link, from: "hub#2", to: "press#2", relation: uses, because: written before ecos was installed there}

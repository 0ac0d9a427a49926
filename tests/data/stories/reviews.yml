# What people write in reviews counts like any comment. The sandbox gives a review, or a comment at a line, the number of
# the comment before it where it can: each pair below must not be taken for one.
name: reviews
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization, enterprise: acme}
  users:
    anna: {enterprise: acme}
    zoe: {}
    renobot: {bot: true}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin, renobot: write}
      issues:
        - {number: 3, by: anna, title: Better pictures, pull: true}
        - {numbers: 4-12, by: anna, title: "Chapter {number}"}
policy:
  owners: [octo]
  adopted: [octo]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "docs#3", body: "Uses #4", as: before-review}
  - {at: 2026-03-02T09:05:00Z, by: anna, review: "docs#3", body: "Uses #5 and #6", as: review}
  - {at: 2026-03-02T09:10:00Z, by: anna, comment: "docs#3", body: "Uses #7", as: before-line}
  - {at: 2026-03-02T09:15:00Z, by: anna, review-comment: "docs#3", body: "Uses #8", as: line}
  - {at: 2026-03-02T09:20:00Z, by: zoe, review-comment: "docs#3", body: "/ecos link #9 as uses", as: refused}
  - {at: 2026-03-02T09:25:00Z, by: anna, edit: refused, body: "/ecos link #9 as uses\n\n/ecos link #10 as uses"}
  - {at: 2026-03-02T09:30:00Z, by: anna, edit: review, body: "Uses #6\n\n/ecos link #11 as uses"}
  - {at: 2026-03-02T09:35:00Z, by: anna, delete: line}
  - {at: 2026-03-02T09:40:00Z, by: anna, review-comment: "docs#3", body: /ecos help, as: question}
  - {at: 2026-03-02T09:45:00Z, by: renobot, review: "docs#3", body: "Uses #12\n\n/ecos help", as: machine}
expect:
  - {kind: link, from: "docs#3", to: "docs#4", relation: uses}
  - {kind: no-link, from: "docs#3", to: "docs#5", because: the review does not say so any more}
  - {kind: link, from: "docs#3", to: "docs#6", relation: uses}
  - {kind: link, from: "docs#3", to: "docs#7", relation: uses, because: the comment of the same number stands}
  - {kind: no-link, from: "docs#3", to: "docs#8", because: the comment at a line was deleted}
  - {kind: no-link, from: "docs#3", to: "docs#9", because: zoe has no right to link}
  - {kind: link, from: "docs#3", to: "docs#10", relation: uses}
  - {kind: link, from: "docs#3", to: "docs#11", relation: uses}
  - {kind: no-link, from: "docs#3", to: "docs#12", because: it was written by a bot}
  - {kind: reply, to: review, contains: "#11"}
  - {kind: reply, to: question, contains: unlink}
  - {kind: reaction, to: question, content: rocket}
  - {kind: reaction, to: refused, content: confused}
  - {kind: no-reaction, to: review, because: GitHub lets no App react to a review}
  - {kind: no-reaction, to: before-review}
  - {kind: no-reply, to: before-line}
  - {kind: no-reply, to: machine}

# More commands in one thread than ecos answers within an hour: it says so once, and carries them out all the same.
name: reply-limit
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization, enterprise: acme}
  users:
    anna: {enterprise: acme}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin}
      issues:
        - {numbers: 1-30, by: anna, title: "Chapter {number}"}
policy:
  owners: [octo]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, repeat: 2-24, within: 1200, comment: "docs#1", body: "/ecos link #{number} as uses"}
  - {at: 2026-03-02T09:30:00Z, by: anna, comment: "docs#1", body: "/ecos link #30 as uses", as: late}
  - {at: 2026-03-02T11:00:00Z, by: anna, comment: "docs#1", body: "/ecos status", as: later}
expect:
  - {kind: link, from: "docs#1", to: "docs#30", relation: uses, because: the command still works}
  - {kind: reaction, to: late, content: rocket}
  - {kind: no-reply, to: late}
  - {kind: comment, on: "docs#1", count: 1, contains: hourly limit}
  - {kind: reply, to: later, because: the hour is over}

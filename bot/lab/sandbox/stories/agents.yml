# Plans over six repositories. The acts only set them up: bot/lab/demo/team.py then works through them.
name: agents

ecosystem:
  app: ecos
  owners:
    shop: {kind: organization}
  users: {marie: {}, paul: {}, visitor: {}}
  repositories:
    shop/api:
      visibility: public
      roles: &team {marie: admin, paul: write, visitor: write}
      issues:
        - {number: 1, by: marie, title: Sell gift cards, body: Customers buy a card and pay with its code.}
        - {number: 2, by: marie, title: Create and redeem cards, body: "Part-Of: #1\nDepends-On: shop/db#1"}
        - {number: 3, by: marie, title: Limit attempts to guess a code, body: "Part-Of: #1"}
    shop/db:
      visibility: public
      roles: *team
      issues:
        - {number: 1, by: paul, title: Add a table for cards, body: "Part-Of: shop/api#1"}
        - {number: 2, by: paul, title: Store amounts in cents, body: "Part-Of: shop/api#1"}
    shop/web:
      visibility: public
      roles: *team
      issues:
        - {number: 1, by: marie, title: Draw the card, body: "Part-Of: shop/api#1"}
        - {number: 2, by: marie, title: Take a code at the checkout, body: "Part-Of: shop/api#1\nDepends-On: shop/api#2"}
        - {number: 3, by: marie, title: Show the balance of a card, body: Customers see what is left on their card.}
        - {number: 4, by: marie, title: Add a balance page, body: "Part-Of: #3"}
    shop/mail:
      visibility: public
      roles: *team
      issues:
        - {number: 1, by: paul, title: Retry failed mails, body: "Part-Of: shop/api#1"}
        - {number: 2, by: paul, title: Send the card, body: "Part-Of: shop/api#1\nDepends-On: #1, shop/web#1"}
        - {number: 3, by: paul, title: Link to the balance in the mail, body: "Part-Of: shop/web#3"}
    shop/billing:
      visibility: public
      roles: *team
      issues:
        - {number: 1, by: paul, title: Split a payment, body: "Part-Of: shop/api#1"}
        - {number: 2, by: paul, title: Refund to a card, body: "Part-Of: shop/api#1\nDepends-On: #1, shop/db#2"}
    shop/docs:
      visibility: public
      roles: *team
      issues:
        - {number: 1, by: marie, title: Write the terms of use, body: "Part-Of: shop/api#1"}
        - {number: 2, by: marie, title: Work for guests, body: The team leaves these issues to you.}
        - {number: 3, by: marie, title: Write a help page, body: "Part-Of: #2"}
        - {number: 4, by: marie, title: Translate the help page, body: "Part-Of: #2\nDepends-On: #3"}
        - {number: 5, by: marie, title: Announce gift cards, body: "Part-Of: #2"}

policy:
  owners: [shop]
  adopted: [shop]
  master_issues: ["shop/api#1", "shop/web#3", "shop/docs#2"]  # the team's plans, and the guests'
  agents:
    ada: {as: marie}
    ben: {as: paul}
    cleo: {repositories: &all [shop/api, shop/db, shop/web, shop/mail, shop/billing, shop/docs]}
    dex: {repositories: *all}
    guest: {repositories: *all}

acts:
  - {at: 2026-03-02T09:00:00Z, by: marie, comment: "api#1", body: /ecos agent ada, as: ada}
  - {at: 2026-03-02T09:01:00Z, by: paul, comment: "api#1", body: /ecos agent ben, as: ben}

expect:
  - {kind: reply, to: ada, contains: can now}
  - {kind: reply, to: ben, contains: can now}
  - {kind: no-text, contains: Half done, because: notes are not written on GitHub}

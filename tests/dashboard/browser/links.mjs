// On an issue's page without JavaScript, a link is made, removed and restored. The other issue's page follows live.
import assert from "node:assert/strict";

const findLink = (page, other) => page.locator("#links ~ .rows > li", { hasText: other }).filter({ hasText: "Linked by" });

async function submit(page, button) {
  await Promise.all([page.waitForEvent("load"), button.press("Enter")]);
  const notice = await page.locator("#change").boundingBox();
  assert(notice.y >= 0 && notice.y + notice.height <= page.viewportSize().height, "the result is out of sight");
}

export default async function ({ live, plain, check, checkKeyboard }) {
  await live.goto("/issues/gerivdb/Extension/17");
  await live.getByRole("status").getByText("Live").waitFor();
  await plain.setViewportSize({ width: 390, height: 600 });
  await plain.goto("/issues/gerivdb/Extension/21");
  await checkKeyboard(plain);

  await plain.getByLabel("The issue or pull request to link").fill("Extension#17");
  await submit(plain, plain.getByRole("button", { name: "Link", exact: true }));
  await findLink(live, "Extension#21").waitFor();
  await check(live);

  await submit(plain, findLink(plain, "Extension#17").getByRole("button", { name: "Unlink" }));
  await findLink(live, "Extension#21").waitFor({ state: "detached" });
  await submit(plain, plain.getByRole("button", { name: "Undo" }));
  await findLink(live, "Extension#21").waitFor();

  await live.goto(new URL(plain.url()).pathname + new URL(plain.url()).search);
  await check(live);
}

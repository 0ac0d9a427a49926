// Follows links to a page of each kind, and checks it.
import assert from "node:assert/strict";

async function checkLive(page, onIssue) {
  await page.goto("/agents");
  await page.getByRole("status").getByText("Live").waitFor();
  const sessions = page.locator('main a[href*="/sessions/"]');
  const before = await sessions.count();
  await onIssue({ do: "comment", body: "/ecos session --create-distributed" });
  await sessions.nth(before).waitFor();
}

async function crawl(page, prefix, paths, first) {
  const found = new Map([["/", "/"]]);
  const views = ["board", "graph"].map((view) => `${first}?view=${view}`);
  const ahead = ["/", "/search?q=the", ...views];
  found.set("/search", ahead[1]); // a form leads there
  for (const address of ahead) {
    await page.goto(address);
    const addresses = await page.locator('a[href^="/"]').evaluateAll((all) => all.map((one) => one.getAttribute("href")));
    assert.deepEqual(addresses.filter((link) => !link.startsWith(`${prefix}/`)), [], "links leave the secret path");
    const links = addresses.map((link) => link.slice(prefix.length));
    links.sort((one, other) => other.endsWith(first) - one.endsWith(first));
    for (const path of paths.filter((one) => !found.has(one))) {
      const link = links.find((one) => new RegExp(`^${path.replace(/{.*?}/g, (name) => (name.includes(":int") ? "\\d+" : "[^/]+"))}$`).test(one.split("?")[0]));
      if (link) found.set(path, link), ahead.push(link);
    }
  }
  assert.deepEqual([...found.keys()].sort(), paths.toSorted(), "no link leads to some pages");
  return ahead;
}

export default async function ({ live, plain, prefix, press, onIssue, check, checkKeyboard, master, rest: paths }) {
  await checkLive(live, onIssue);
  for (const address of await crawl(plain, prefix, paths, master)) {
    console.log(address);
    for (const page of [live, plain]) assert.equal((await page.goto(address)).status(), 200, address);
    if (address.endsWith(".svg")) continue;
    await check(live);
    await checkKeyboard(plain);
  }
  await plain.goto("/");
  await press(plain, "Sign out");
  await press(plain, "Sign in");
}

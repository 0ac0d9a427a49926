// The views of a plan, its filters and its history by keyboard; and what a live update must leave alone.
import assert from "node:assert/strict";

const openAll = (page) => page.evaluate(() => document.querySelectorAll("details:not(#history)").forEach((one) => (one.open = true)));

async function checkViews({ plain, press, master }) {
  await plain.goto(master);
  const finished = plain.locator(".tree > li > .folded");
  assert(await finished.locator("li").first().isHidden());
  await finished.locator("> summary").press("Enter");
  assert(await finished.locator("li").first().isVisible());

  await plain.getByLabel("Filter by status").selectOption("blocked");
  await press(plain, "Filter");
  const names = async () => (await plain.locator(".line:not(.context) .item .name").allTextContents()).sort();
  const blocked = await names();
  assert(blocked.length > 1);
  await press(plain, "Board");
  assert.deepEqual(await names(), blocked);
  await press(plain, "Clear filters");
  assert.deepEqual((await plain.locator(".board section:has(h2 .is-blocked) .name").allTextContents()).sort(), blocked);
}

async function checkHistory({ live, plain, press, master }) {
  await live.goto(master);
  await live.getByText("History").press("Enter");
  await live.getByLabel("Show the plan as of").press("Escape");
  assert(await live.getByLabel("Show the plan as of").isHidden(), "Esc leaves the popup open");
  await plain.getByText("History").press("Enter");
  await plain.getByLabel("Show the plan as of").fill("2001-03-02T09:30");
  await press(plain, "Show that time");
  await plain.getByText("did not know this issue on 2001-03-02 09:30").waitFor();
  await press(plain, "Back to now");
  await plain.getByRole("region", { name: "Board" }).waitFor();
}

async function checkSignalStays({ live, plain, master }) {
  await live.goto(master);
  await live.locator("#signals > summary").press("Enter");
  const findSignals = (page) => page.locator(".signals > li", { hasText: "Hide for two weeks" });
  const signals = findSignals(live);
  assert((await signals.count()) > 1, "the plan has several signals");
  const text = await signals.nth(1).locator("summary").textContent();
  await signals.nth(1).locator("summary").press("Enter");
  await plain.goto(master);
  await plain.locator("#signals > summary").press("Enter");
  await findSignals(plain).first().locator("summary").press("Enter");
  await plain.getByRole("button", { name: "Hide for two weeks" }).press("Enter");
  await live.locator("#silences").waitFor();
  assert.deepEqual(await signals.locator("[open] > summary:focus").allTextContents(), [text]);
}

async function checkInputStays({ live, onIssue }) {
  await openAll(live);
  const field = live.getByLabel("Title or number");
  await field.fill("half a wor");
  await onIssue({ do: "close" });
  await live.getByText("This plan is closed.").waitFor();
  assert.equal(await field.inputValue(), "half a wor");
  assert(await field.evaluate((one) => one === document.activeElement), "the focus is lost");
  assert(await live.locator(".tree > li > .folded[open]").count(), "what was opened is closed");
}

export default async function (given) {
  const { live, plain, check, checkKeyboard, master } = given;
  await checkViews(given);
  await checkHistory(given);
  await checkSignalStays(given);
  await openAll(live);
  await live.getByText("History").click();
  await check(live);
  await live.goto(`${master}?view=board`);
  await check(live);
  await plain.goto(`${master}?view=board`);
  await checkKeyboard(plain);
  await live.goto(master);
  await checkInputStays(given);
}

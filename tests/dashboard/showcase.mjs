// Opens the addresses that `ecos demo` prints, and checks what is on the first screen.
// PICTURES: a folder for the pictures of README and the manual; SHOTS: for each screen.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const { chromium } = createRequire(import.meta.url)("playwright-core");
const [executablePath, plan, gate, draft, dashboard] = process.argv.slice(2);
const { PICTURES, SHOTS } = process.env;
const browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
const page = await browser.newPage();
page.setDefaultTimeout(300_000);

// What must be visible without scrolling: on a phone, and also on a laptop.
const SCREENS = {
  plan: [plan, "Progress of", "Not filed yet"],
  gate: [gate, "Waits for FLUENCE#47", "Merging is blocked"],
  draft: [draft, "checkboxes that disagree", "discards it"],
  dashboard: [dashboard, "Needs you", "New issues for the plan", "Agents at work"],
};

async function checkScreen(name, width, [address, ...texts]) {
  await page.setViewportSize({ width, height: 800 });
  await page.goto("about:blank");
  await page.goto(address);
  for (const text of width < 800 ? texts.slice(0, 1) : texts) {
    const seen = await page.getByText(text).first().evaluate((one) => { // waits while the demo loads
      const box = one.getClientRects()[0];
      return one.contains(document.elementFromPoint(box.left + 2, box.top + box.height / 2));
    });
    assert(seen, `${name} at ${width} px does not open on "${text}"`);
  }
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, `${name} is too wide`);
  if (SHOTS) await page.screenshot({ path: `${SHOTS}/${name}-${width}.png` });
}

async function picture(name, address, { part, colorScheme = "light", width = 1100, height = 800 }) {
  const own = await browser.newPage({ colorScheme, viewport: { width, height }, bypassCSP: true });
  await own.goto(address);
  const style = ".card footer { display: none }"; // reactions need a font with emoji
  await (part ? own.locator(part) : own).screenshot({ path: `${PICTURES}/${name}.png`, style });
  await own.close();
}

// Comments a command on the pull request that waits. The README's picture shows it with the reply and the check.
async function askWhy() {
  const own = await browser.newPage({ viewport: { width: 1000, height: 800 }, bypassCSP: true });
  await own.goto(gate);
  await own.locator("#body").fill("/ecos why");
  await own.getByRole("button", { name: "Comment", exact: true }).click();
  await own.locator(".card", { hasText: "is linked:" }).waitFor({ timeout: 120_000 });
  if (PICTURES) {
    await own.addStyleTag({ content: ".card footer, #say { display: none } main { padding-block: 20px }" });
    await own.setViewportSize({ width: 1000, height: 2000 });
    await own.locator("main").screenshot({ path: `${PICTURES}/thread.png` });
  }
}

try {
  await page.goto(draft);
  await page.getByText("checkboxes that disagree").first().waitFor(); // the last page to be ready
  for (const width of [1280, 375]) {
    for (const [name, screen] of Object.entries(SCREENS)) await checkScreen(name, width, screen);
  }
  if (PICTURES) {
    await picture("issue", plan, { part: ".card.pinned article", height: 1200 });
    await picture("check", gate, { part: "section.checks" });
    await picture("dashboard", dashboard, { height: 988 });
    await picture("dashboard-master", `${dashboard}/masters/gerivdb/WAZAA/29`, { colorScheme: "dark", height: 988 });
  }
  await askWhy();
} finally {
  await browser.close();
}

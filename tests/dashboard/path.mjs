// Takes the plan of `ecos demo` from its approval to its merge, by clicks.
// PICTURES: a folder for the pictures of README and the manual; SHOTS: for each page, on a phone and a laptop.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const { chromium } = createRequire(import.meta.url)("playwright-core");
const [executablePath, start] = process.argv.slice(2);
const { PICTURES, SHOTS } = process.env;
const PANEL = { width: 860, height: 720 };
const browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
const page = await browser.newPage({ viewport: PANEL });
page.setDefaultTimeout(180_000);
const panels = [];
const began = Date.now();

// Checks that the page fits a phone and a laptop. With a caption, it becomes a panel of path.png.
async function look(name, caption) {
  console.log(`${name} after ${Math.round((Date.now() - began) / 1000)} s`);
  if (caption) {
    const y = (await page.locator("main").boundingBox()).y - 16; // the menu is left out
    await page.setViewportSize({ ...PANEL, height: Math.ceil(y) + PANEL.height });
    panels.push([caption, (await page.screenshot({ clip: { x: 0, y, ...PANEL } })).toString("base64")]);
  }
  for (const width of [390, 1366]) {
    await page.setViewportSize({ width, height: 768 });
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, `${name} is too wide`);
    if (SHOTS) await page.screenshot({ path: `${SHOTS}/path-${name}-${width}.png`, fullPage: true });
  }
  await page.setViewportSize(PANEL);
}

async function press(role, name, within = page) {
  await Promise.all([page.waitForEvent("load"), within.getByRole(role, { name, exact: true }).first().click()]);
}

async function reloadUntil(text) {
  while (!(await page.getByText(text).count())) {
    await page.waitForTimeout(1000);
    await page.reload();
  }
}

async function drawPath() {
  const figures = panels.map(([caption, png]) => `<figure><figcaption>${caption}</figcaption><img src="data:image/png;base64,${png}"></figure>`);
  const sheet = await browser.newPage({ viewport: { width: 2 * PANEL.width + 76, height: 800 } });
  await sheet.setContent(`<style>
    body { display: grid; grid-template-columns: 1fr 1fr; gap: 24px; margin: 0; padding: 24px; background: #eef1f5 }
    figure { margin: 0 }
    figcaption { font: 600 28px system-ui, sans-serif; color: #1f2328; margin-bottom: 10px }
    img { display: block; border: 1px solid #c5ccd6; border-radius: 8px }
  </style>${figures.join("")}`);
  await sheet.screenshot({ path: `${PICTURES}/path.png`, fullPage: true });
}

try {
  await page.goto(start);
  await look("sign-in");
  await press("link", "gerivdb");
  while (await page.getByText("No agent is running").count()) { // The demo's runner connects a moment later.
    await page.waitForTimeout(1000);
    await page.reload();
  }
  await look("approve", "1. Approve the proposed issues");
  await press("button", "Approve");
  await look("approved");

  const question = page.getByRole("listitem").filter({ hasText: "get a warning" });
  await question.waitFor();
  await look("question");
  await press("link", "Runs");
  await look("runs", "2. Agents work, and one asks you");
  await question.getByRole("textbox").fill("No, the status 429 is enough.");
  await press("button", "Answer", question);
  await press("link", /Refuse requests over the quota/);
  await page.getByText("Writing quota.py").waitFor();
  await look("run");

  await press("link", "Home");
  const plan = page.locator("#ready-plans li").filter({ hasText: "daily quota" });
  await plan.getByText("3 pull requests").waitFor();
  await look("to-review");
  await press("link", "Review the pull requests", plan);
  await reloadUntil("All open work has a pull request");
  await look("review", "3. Review the whole plan on one page");
  await page.locator("tr.added:visible").filter({ hasText: "REQUEST_TOKENS = 4_000" }).first().locator("td").nth(1).click();
  await page.keyboard.type("Nobody asked for this. Keep the limit.");
  await look("remark");
  await press("button", "Send feedback (1)");
  await reloadUntil("back as they were");
  await reloadUntil("This can be merged");
  await look("mended");
  await press("link", "Merge");
  await look("merge");
  await press("button", "Merge");
  await look("merging");
  await press("link", "Home");
  await look("merge-waits");
  await page.goBack();
  await page.getByText("Merged 3 of 3 pull requests").waitFor(); // the page refreshes itself
  await look("merged");
  await press("link", "Show the plan");
  await page.getByText("3 of 3").first().waitFor();
  await look("done", "4. ecos merges it in order");
  if (PICTURES) await drawPath();
} finally {
  await browser.close();
}

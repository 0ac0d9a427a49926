// Signs in, and runs the steps of one file in browser/. SHOTS: a folder for pictures of each page that is checked.
// The steps get two pages of an operator: `live` with JavaScript, and `plain` without.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const [name, executablePath, baseURL, operator, issue, ...rest] = process.argv.slice(2);
const { SHOTS } = process.env;
const browser = await require("playwright-core").chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
const faults = [];
let checked = 0;

async function open(options) {
  const context = await browser.newContext({ baseURL, ...options });
  context.setDefaultTimeout(120_000);
  const page = await context.newPage();
  const report = (text) => page.url().startsWith(baseURL) && faults.push(`${page.url()}: ${text}`);
  page.on("console", (line) => line.type() === "error" && report(line.text())); // CSP violations among them
  page.on("pageerror", report);
  return page;
}

async function press(page, text) {
  for (let tabs = 0; (await page.evaluate(() => document.activeElement.textContent)) !== text; tabs++) {
    assert(tabs < 100, `Tab does not reach "${text}"`);
    await page.keyboard.press("Tab");
  }
  await Promise.all([page.waitForEvent("load"), page.keyboard.press("Enter")]);
}

// The page's `goto` puts a plain path below the secret one.
async function signedIn(options) {
  const page = await open(options);
  await page.goto("/");
  await press(page, "Sign in");
  await press(page, operator);
  const prefix = new URL(page.url()).pathname.slice(0, -1);
  assert(prefix, "the sign-in led to no secret path");
  assert.deepEqual(await page.context().cookies("http://127.0.0.1:3000/"), [], "other ports get a cookie");
  const goto = page.goto.bind(page);
  page.goto = (address) => goto(address.startsWith(prefix) ? address : prefix + address);
  return { page, prefix };
}

async function onIssue(fields) {
  const answer = await fetch(issue, { method: "POST", body: new URLSearchParams({ as: operator, ...fields }) });
  assert(answer.ok, await answer.text());
}

async function checkAccessibility(page) {
  const { violations } = await page.evaluate(() => axe.run({ resultTypes: ["violations"], preload: false }));
  for (const one of violations.filter(({ impact }) => ["serious", "critical"].includes(impact))) {
    faults.push(`${page.url()}: ${one.help}: ${one.nodes[0].html.slice(0, 200)}\n${one.nodes[0].failureSummary}`);
  }
}

// Layout and axe-core, on a phone and a laptop, dark and light. The page needs JavaScript.
async function check(page) {
  await page.evaluate(require("axe-core").source);
  checked++;
  for (const [width, audited] of [[375, "dark"], [1280, "light"]]) {
    await page.setViewportSize({ width, height: 800 });
    for (const colorScheme of ["dark", "light"]) {
      await page.emulateMedia({ colorScheme });
      const [wide, colour] = await page.evaluate(() => [document.documentElement.scrollWidth, getComputedStyle(document.body).color]);
      if (wide > width) faults.push(`${page.url()}: ${wide} px wide at ${width}`);
      assert.equal(colour.match(/\d+/)[0] > 128, colorScheme === "dark");
      if (colorScheme === audited) await checkAccessibility(page);
      if (SHOTS) await page.screenshot({ path: `${SHOTS}/${name}-${checked}-${width}-${colorScheme}.png`, fullPage: true, caret: "initial" });
    }
  }
}

// Tab reaches each control in the order of the document, and shows where it is.
async function checkKeyboard(page) {
  const controls = await page.evaluateHandle(() =>
    [...document.querySelectorAll('a[href], button, input, select, textarea, summary, [tabindex="0"]')]
      .filter((one) => one.checkVisibility() && !one.matches(':disabled, [aria-hidden="true"][tabindex="-1"]'))); // as a task's box, and the button for Enter
  for (let left = await controls.evaluate((all) => all.length); left > 0; left--) {
    let missed = "same";
    for (let parts = 0; missed === "same" && parts < 10; parts++) { // a date has several
      await page.keyboard.press("Tab");
      missed = await controls.evaluate((all) => {
        if (all.last === document.activeElement) return "same";
        const one = (all.last = all.shift());
        return (one !== document.activeElement || getComputedStyle(one).outlineStyle === "none") && one.outerHTML;
      });
    }
    if (missed) return faults.push(`${page.url()}: no visible focus on ${missed.slice(0, 200)}`);
  }
}

try {
  const steps = await import(`./browser/${name}.mjs`);
  const { page: live, prefix } = await signedIn();
  const { page: plain } = await signedIn({ javaScriptEnabled: false });
  const master = `/masters${new URL(issue).pathname.replace("/issues", "")}`;
  await steps.default({ live, plain, prefix, press, onIssue, check, checkKeyboard, master, rest });
} finally {
  await browser.close();
  faults.forEach((one) => console.error(one));
}
process.exitCode = faults.length ? 1 : 0;

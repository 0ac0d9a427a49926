// Signs in, and follows a link without the secret path: signed in, with an outdated path, and signed out.
// A bookmark with the path or the key of an earlier start counts as such a link.
import { createRequire } from "node:module";

const { chromium } = createRequire(import.meta.url)("playwright-core");
const [executablePath, addressWithKey] = process.argv.slice(2);
const browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
const page = await browser.newPage();
page.setDefaultTimeout(120_000);
const link = new URL("/runs", addressWithKey).href;
const waitUntilPathIsForgotten = () =>
  page.waitForFunction(() => !localStorage.length && location.pathname.length < 10 && document.readyState === "complete");

await page.goto(addressWithKey);
await page.evaluate(() => localStorage.setItem("prefix", "/outdated-path"));
await page.goto(link, { waitUntil: "commit" });
await waitUntilPathIsForgotten();

await page.goto(addressWithKey);
const signedInLink = new URL("runs", page.url()).href;
for (const address of [link, new URL(`/${"0".repeat(32)}/runs`, link).href, `${link}?key=earlier`]) {
  await page.goto(address, { waitUntil: "commit" });
  await page.waitForURL(signedInLink);
}
await page.getByRole("button", { name: "Sign out" }).click();
await waitUntilPathIsForgotten();
await page.getByText("Open the address with the key").waitFor();
await browser.close();

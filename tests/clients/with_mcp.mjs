// An MCP client of npm. Run it with: node with_mcp.mjs PACKAGES REVISION URL, or PACKAGES REVISION COMMAND ARGUMENT...
// It prints the list of tools, and then the result or the error of each call that it reads: one line of JSON for each.
import assert from "node:assert";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const [packages, revision, target, ...args] = process.argv.slice(2);
const modern = revision >= "2026";
const load = (name) => createRequire(`${packages}/`)(`@modelcontextprotocol/${name}`);
const { Client } = load(modern ? "client" : "sdk/client/index.js");
const { StdioClientTransport } = load(modern ? "client/stdio" : "sdk/client/stdio.js");
const { StreamableHTTPClientTransport } = load(modern ? "client" : "sdk/client/streamableHttp.js");

const headers = { authorization: `Bearer ${process.env.ECOS_TOKEN}` };
const transport = args.length
  ? new StdioClientTransport({ command: target, args, env: process.env })
  : new StreamableHTTPClientTransport(new URL(target), { requestInit: { headers } });
const patient = { timeout: 2 ** 31 - 1 };
const client = new Client({ name: "test", version: "1" }, modern ? { versionNegotiation: { mode: "auto" } } : {});
await client.connect(transport, patient);
if (modern) assert.equal(client.getNegotiatedProtocolVersion(), revision);
console.log(JSON.stringify(await client.listTools({}, patient)));
for await (const line of createInterface({ input: process.stdin })) {
  const call = client.callTool(JSON.parse(line), ...(modern ? [patient] : [undefined, patient]));
  console.log(JSON.stringify(await call.catch(({ code, message }) => ({ code, message }))));
}
await client.close();

// The MCP client of npm. Run it with: node with_mcp.mjs PACKAGES URL, or PACKAGES COMMAND ARGUMENT...
// It prints the list of tools, and then the result of each call that it reads: one line of JSON for each.
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const [packages, target, ...args] = process.argv.slice(2);
const load = (name) => createRequire(`${packages}/`)(`@modelcontextprotocol/sdk/client/${name}.js`);
const { Client } = load("index");
const { StdioClientTransport } = load("stdio");
const { StreamableHTTPClientTransport } = load("streamableHttp");

const headers = { authorization: `Bearer ${process.env.ECOS_TOKEN}` };
const transport = args.length
  ? new StdioClientTransport({ command: target, args, env: process.env })
  : new StreamableHTTPClientTransport(new URL(target), { requestInit: { headers } });
const patient = { timeout: 2 ** 31 - 1 };
const client = new Client({ name: "test", version: "1" });
await client.connect(transport, patient);
console.log(JSON.stringify(await client.listTools({}, patient)));
for await (const line of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await client.callTool(JSON.parse(line), undefined, patient)));
}
await client.close();

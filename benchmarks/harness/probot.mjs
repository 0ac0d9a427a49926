// node probot.mjs PORT PATH_OF_PROBOT [DATABASE]: Probot with a handler that does nothing, or, with DATABASE, with one
// that stores each webhook in SQLite. Probot answers when the handler has ended.
import { createRequire } from "node:module";

const [port, path, database] = process.argv.slice(2);
const { Probot, Server } = await import(path);
const { getLog } = await import(path.replace("index.js", "helpers/get-log.js"));

// A handler that ends once its webhook is on disk. All that arrived in one turn of the event loop, or during the last
// sync, share one transaction. As in ecos, a repeated delivery is stored once.
function storing(file) {
  const db = new (createRequire(path)("better-sqlite3"))(file);
  db.pragma("journal_mode = WAL");
  db.pragma("synchronous = FULL");
  db.exec("CREATE TABLE webhooks (id TEXT NOT NULL UNIQUE, event TEXT NOT NULL, body TEXT NOT NULL)");
  const insert = db.prepare("INSERT OR IGNORE INTO webhooks VALUES (?, ?, ?)");
  const commit = db.transaction((batch) => {
    for (const { row } of batch) insert.run(row);
  });
  const waiting = [];

  function flush() {
    const batch = waiting.splice(0);
    try {
      commit(batch);
      for (const { resolve } of batch) resolve();
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }
  }

  return ({ id, name, payload }) =>
    new Promise((resolve, reject) => {
      if (waiting.length === 0) setImmediate(flush);
      waiting.push({ row: [id, name, JSON.stringify(payload)], resolve, reject });
    });
}

// With its log it would be a fifth slower.
const log = await getLog({ level: "fatal" });
const server = new Server({
  log,
  Probot: Probot.defaults({
    log,
    appId: Number(process.env.ECOS_APP_ID),
    privateKey: process.env.ECOS_PRIVATE_KEY,
    secret: process.env.ECOS_WEBHOOK_SECRET,
  }),
  host: "127.0.0.1",
  port: Number(port),
  webhookPath: "/webhooks",
});
await server.load((app) => {
  app.on("issue_comment.created", database ? storing(database) : async () => {});
});
await server.start();
console.log("ready");
process.on("SIGTERM", () => process.exit(0));

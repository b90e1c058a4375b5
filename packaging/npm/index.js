const { execFileSync, spawn } = require("node:child_process");
const { once } = require("node:events");
const fs = require("node:fs");
const http = require("node:http");
const os = require("node:os");
const path = require("node:path");
const readline = require("node:readline");
const { text } = require("node:stream/consumers");

/** Unpacks the server once, into the folder that the JUnit extension uses too. It gets its name only when it is complete. */
function executable() {
  const cache = path.join(process.env.XDG_CACHE_HOME ?? path.join(os.homedir(), ".cache"), "meridian");
  const folder = path.join(cache, fs.readFileSync(path.join(__dirname, "server.sha256"), "ascii").trim());
  if (!fs.existsSync(folder)) {
    fs.mkdirSync(cache, { recursive: true });
    const draft = fs.mkdtempSync(`${folder}.`);
    try {
      execFileSync("tar", ["-xzf", path.join(__dirname, "server.tar.gz"), "-C", draft, "--strip-components", "1"]);
      fs.renameSync(draft, folder);
    } catch (error) {
      fs.rmSync(draft, { recursive: true });
      // Another process may have been faster.
      if (!fs.existsSync(folder)) throw error;
    }
  }
  return path.join(folder, "bin", "meridian");
}

exports.start = async function start(...options) {
  // The node stops with cat, which exits when this process's end of the pipe is closed.
  const node = spawn(executable(), ["dev", "--port", "0", "--output", "json", ...options, "--", "cat"]);
  const errors = text(node.stderr);
  const exit = once(node, "close");
  const [variables] = await Promise.race([once(readline.createInterface(node.stdout), "line"), exit.then(() => [])]);
  if (!variables) throw new Error(`meridian dev failed to start:\n${await errors}`);
  Object.assign(process.env, JSON.parse(variables));
  return async () => {
    node.stdin.end();
    await exit;
  };
};

exports.reset = async function reset() {
  if (!process.env.MERIDIAN_ADMIN_URL) throw new Error("No Meridian node is running: add meridian-test to the test runner's configuration.");
  const headers = { "Content-Type": "application/json", "X-Meridian-Console": "1" };
  const [response] = await once(http.request(`${process.env.MERIDIAN_ADMIN_URL}/reset`, { method: "POST", headers }).end(), "response");
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(body);
};

// A service for tests. The file "version" beside it says how it behaves. It has no graceful shutdown.
const version = require("node:fs").readFileSync("version", "utf8");
console.log(`starting ${version} with ${process.env.API_KEY}`);
if (version === "crash" || process.env.API_KEY === "rejected-key") {
  console.error("the configuration is wrong");
  process.exit(7);
}
// With this port it cannot run twice on a machine.
if (process.env.FIXED_PORT) {
  require("node:net").createServer().listen(process.env.FIXED_PORT, "127.0.0.1");
}
require("node:http")
  .createServer((request, response) => {
    const [, what, name] = request.url.split("/");
    response.statusCode = version === "errors" && what !== "health" ? 500 : 200;
    setTimeout(() => response.end(what === "env" ? process.env[name] : version), 10);
  })
  .listen(process.env.PORT, process.env.HOST);

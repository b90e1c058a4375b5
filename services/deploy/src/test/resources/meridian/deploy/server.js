// A service for tests. The file "version" beside it says how it behaves. It has no graceful shutdown.
const version = require("node:fs").readFileSync("version", "utf8");
console.log(`starting ${version} with ${process.env.API_KEY}`);
if (version === "crash" || process.env.API_KEY === "rejected-key") {
  console.error("the configuration is wrong");
  process.exit(7);
}
require("node:http")
  .createServer((request, response) => {
    const [, what, name] = request.url.split("/");
    response.statusCode = version === "errors" && what !== "health" ? 500 : 200;
    setTimeout(() => response.end(what === "env" ? process.env[name] : version), 10);
  })
  .listen(process.env.PORT, process.env.HOST);

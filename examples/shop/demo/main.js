// `./meridian demo`: the shop in three simulated regions, with generated shoppers and a live view.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { BASE_PORT, Cluster, REGIONS } from "./cluster.js";
import { liveView } from "./live-view.js";
import { Shoppers } from "./shoppers.js";

const VIEW = "http://127.0.0.1:8000";
const CONSOLE = `http://127.0.0.1:${BASE_PORT + 2}`;

async function requireFreePort(url) {
  const { hostname, port } = new URL(url);
  const server = createServer().listen(port, hostname);
  await once(server, "listening");
  server.close();
}

try {
  await Promise.all([VIEW, CONSOLE, ...Object.values(REGIONS)].map(requireFreePort));
  const cluster = new Cluster(process.argv[2]);
  // At the demo's load, the optimising compiler would cost more CPU time than it saves.
  cluster.env.MERIDIAN_JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";
  await cluster.start();
  await cluster.deploy();
  const shoppers = new Shoppers();
  await shoppers.warmUp();
  shoppers.start();
  liveView(new URL(VIEW), cluster, shoppers, CONSOLE);
  console.log(`\nLive view  ${VIEW}\nShop       ${REGIONS.eu}\nConsole    ${CONSOLE}`);
  console.log(`Commands   ./meridian status --data ${process.argv[2]}\n\nCtrl-C stops the demo, and deletes its data.`);
  if (process.stdout.isTTY) {
    spawn("xdg-open", [VIEW], { stdio: "ignore", detached: true }).on("error", () =>
      console.log("Open the live view in a browser."),
    );
  }
} catch (error) {
  console.error(`Failed to start the demo: ${error.message}`);
  process.exit(1);
}

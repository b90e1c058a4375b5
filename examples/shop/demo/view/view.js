const [LEFT, RIGHT, TOP, BOTTOM] = [48, 418, 8, 130];
const find = (selector, parent = document) => parent.querySelector(selector);
const y = (share) => BOTTOM - Math.min(1, Math.max(0, share)) * (BOTTOM - TOP);
const count = (number, noun) => `${number ?? "?"} ${noun}${number === 1 ? "" : "s"}`;
const bar = (kind, x, width, from, to) =>
  `<rect class="${kind}" x="${x}" width="${width}" y="${y(to)}" height="${y(from) - y(to)}"/>`;

/** The labels are evenly spaced from the bottom to the top. `marks` draws one second. */
function chart(seconds, secondsKept, labels, marks) {
  const width = (RIGHT - LEFT) / secondsKept;
  const x = (index) => RIGHT - (seconds.length - index) * width;
  const gridLine = (label, index) => {
    const height = y(index / (labels.length - 1));
    return `<line x1="${LEFT}" x2="${RIGHT}" y1="${height}" y2="${height}"/><text x="${LEFT - 5}" y="${height + 4}">${label}</text>`;
  };
  return [
    ...seconds.map((second, index) => (second.cut ? bar("outage", x(index), width, 0, 1) : "")),
    ...labels.map(gridLine),
    ...[60, 30, 0].map(
      (ago) => `<text x="${RIGHT - ago * width}" y="${BOTTOM + 15}">${ago ? `−${ago} s` : "now"}</text>`,
    ),
    ...seconds.flatMap((second, index) => marks(second, x(index), width)),
  ].join("");
}

const latencyMarks = (second, x, width) =>
  ["page", "cart", "order"]
    .filter((kind) => kind in second)
    .map((kind) => `<circle class="${kind}" cx="${x + width / 2}" cy="${y(Math.log10(second[kind]) / 4)}" r="2"/>`);

const trafficMarks = (max) => (second, x, width) => {
  let total = 0;
  return ["local", "remote", "failed"].map((kind) =>
    bar(kind, x, width - 1, total / max, (total += second[kind]) / max),
  );
};

function render({ regions, secondsKept, traffic, consoleUrl }) {
  find("#traffic").checked = traffic === "high";
  find("#console").href = consoleUrl;
  find("#dashboard").href = `${consoleUrl}/#/query?show=dashboards`;
  const totals = regions.flatMap(({ seconds }) => seconds.map(({ local, remote, failed }) => local + remote + failed));
  const max = 10 * Math.ceil(Math.max(20, ...totals) / 10);
  regions.forEach(({ name, shop, cut, orders, instances, seconds }, index) => {
    const section =
      find("main").children[index] ??
      find("main").appendChild(find("template").content.firstElementChild.cloneNode(true));
    section.classList.toggle("cut", cut);
    find("h2", section).textContent = name;
    find("a", section).href = shop;
    find(".summary", section).textContent =
      `${count(orders, "order")}, ${cut ? "cut off" : count(instances, "instance")}`;
    find("button", section).textContent = cut ? "Reconnect" : "Cut off";
    find("button", section).onclick = () => update("POST", `${cut ? "heal" : "cut"}/${name}`);
    find(".latency", section).innerHTML = chart(
      seconds,
      secondsKept,
      ["1 ms", "10 ms", "100 ms", "1 s", "10 s"],
      latencyMarks,
    );
    find(".traffic", section).innerHTML = chart(seconds, secondsKept, [0, max / 2, max], trafficMarks(max));
  });
}

async function update(method, path) {
  try {
    const response = await fetch(path, { method });
    if (!response.ok) throw new Error(await response.text());
    render(await response.json());
    if (method === "POST") find("#error").textContent = "";
  } catch (error) {
    find("#error").textContent = `A request to the demo failed: ${error.message}`;
  }
}

find("#traffic").onchange = ({ target }) => update("POST", `traffic/${target.checked ? "high" : "normal"}`);
setInterval(() => update("GET", "state"), 1000);
update("GET", "state");

const customer = `/api/customers/${(localStorage.customer ??= crypto.randomUUID())}`;
const [form, output, invoice, region] = ["form", "output", "#invoice", "#region"].map((each) =>
  document.querySelector(each),
);
let queue = Promise.resolve();

/** Runs actions in order, so that an order has the latest change of the cart. */
function enqueue(action) {
  queue = queue.then(action).catch((error) => (output.value = `${error.message}.`));
}

async function request(method, path, body) {
  const response = await fetch(path, {
    method,
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(body),
  });
  const result = await response.json().catch(() => ({ error: response.statusText }));
  if (!response.ok) throw new Error(result.error);
  return result;
}

async function loadCart() {
  const items = await request("GET", `${customer}/cart`);
  form.querySelectorAll("input").forEach((input) => (input.value = items[input.name] ?? 0));
}

/** The id is kept until the order is acknowledged or the cart changes, so a retry gets the same order. */
async function placeOrder() {
  invoice.hidden = true;
  const order = await request("PUT", `${customer}/orders/${(localStorage.order ??= crypto.randomUUID())}`);
  delete localStorage.order;
  output.value = `Ordered for €${(order.cents / 100).toFixed(2)}, shipped from ${order.shipping.from}.`;
  Object.assign(invoice, { href: `/api/invoices/${order.id}`, hidden: false });
  await loadCart();
}

form.onchange = ({ target }) => {
  delete localStorage.order;
  const quantity = Number(target.value);
  enqueue(() => request("PUT", `${customer}/cart/${target.name}`, { quantity }));
};
form.onsubmit = (event) => {
  event.preventDefault();
  enqueue(placeOrder);
};
enqueue(loadCart);
enqueue(async () => (region.textContent = `Region: ${(await request("GET", "/api/region")).region}`));

import { getCart, replaceItems } from "./carts.js";
import { products } from "./catalog.js";
import { messaging, space } from "./clients.js";
import { sending } from "./tracing.js";

const orders = space("orders");
const messages = await messaging();

/**
 * Turns a cart into an order. The client chooses the id, so it can retry in any region, and gets the same order.
 * Returns null if the cart is empty, or has become another order.
 */
export async function placeOrder(id, customer) {
  const key = `order/${id}`;
  const cart = await getCart(customer);
  const lines = (await products())
    .filter((product) => product.id in cart.items)
    .map((product) => ({ ...product, quantity: cart.items[product.id] }));
  if (lines.length === 0) return orders.get(key).json();

  const order = { id, customer, region: process.env.REGION, placed: new Date(), lines, ...(await price(lines)) };
  const value = JSON.stringify(order);
  // A Paxos space takes no part in transactions, so this key marks the version of the cart as ordered.
  const marker = `cart/${customer}/${cart.revision}`;
  const { succeeded, responses } = await sending((traceparent) => {
    // This key becomes a message in the topic "orders", exactly once if the transaction commits.
    const message = `meridian/kafka/outbox/orders/${id}@${traceparent}/${id}`;
    return orders
      .if(key, "Version", "==", 0)
      .and(marker, "Version", "==", 0)
      .then(orders.put(key).value(value), orders.put(marker).value(id), orders.put(message).value(value))
      .else(orders.get(key), orders.get(marker))
      .commit();
  });
  const [stored, marked] = succeeded ? [value, id] : responses.map((each) => each.response_range.kvs[0]?.value);
  if (marked) await replaceItems(cart, {});
  return stored ? JSON.parse(stored) : null;
}

async function price(lines) {
  const total = (field) => lines.reduce((sum, line) => sum + line[field] * line.quantity, 0);
  // The nearest warehouse responds.
  const shipping = (await messages.request("shop.shipping", `${total("grams")}`, { timeout: 2000 })).json();
  return { shipping, cents: total("cents") + shipping.cents };
}

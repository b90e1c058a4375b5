// A cart is one key of a Paxos space, with the quantity of each product.
import { space } from "./clients.js";

const ATTEMPTS_MAX = 5;
const carts = space("carts");

export async function getCart(customer) {
  const [found] = (await carts.get(customer).exec()).kvs;
  return { customer, items: found ? JSON.parse(found.value) : {}, revision: found?.mod_revision ?? 0 };
}

/** Returns false if the cart has changed since it was read, for example in another region. */
export async function replaceItems({ customer, revision }, items) {
  const write =
    Object.keys(items).length > 0 ? carts.put(customer).value(JSON.stringify(items)) : carts.delete().key(customer);
  return (await carts.if(customer, "Mod", "==", revision).then(write).commit()).succeeded;
}

export async function setQuantity(customer, product, quantity) {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const cart = await getCart(customer);
    const items = { ...cart.items, [product]: quantity };
    if (quantity === 0) delete items[product];
    if (await replaceItems(cart, items)) return items;
  }
  throw new Error("Too many concurrent changes of the cart");
}

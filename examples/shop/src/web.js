// The page and the API. There is no login: the random ids of customers and orders are their secrets.
import express from "express";
import { getCart, setQuantity } from "./carts.js";
import { products } from "./catalog.js";
import { registry, s3 } from "./clients.js";
import { placeOrder } from "./orders.js";
import { page } from "./page.js";

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const QUANTITY_MAX = 99;
const files = s3();
const consul = registry();
const app = express().use(express.json());

const httpError = (status, message) => Object.assign(new Error(message), { status });

app.param(["customer", "order"], (request, response, next, id) =>
  next(UUID.test(id) ? undefined : httpError(400, "Expected a UUID")),
);

app.get("/", async (request, response) => {
  const html = page(await products());
  response.set("CDN-Cache-Control", "max-age=30, stale-while-revalidate=3600, stale-if-error=3600").send(html);
});

app.get("/api/customers/:customer/cart", async ({ params }, response) => {
  response.json((await getCart(params.customer)).items);
});

app.put("/api/customers/:customer/cart/:product", async ({ params, body }, response) => {
  const quantity = body?.quantity;
  if (!Number.isInteger(quantity) || quantity < 0 || quantity > QUANTITY_MAX) {
    throw httpError(400, `Expected a quantity from 0 to ${QUANTITY_MAX}`);
  }
  if (!(await products()).some(({ id }) => id === params.product)) throw httpError(404, "No such product");
  response.json(await setQuantity(params.customer, params.product, quantity));
});

app.put("/api/customers/:customer/orders/:order", async ({ params }, response) => {
  const order = await placeOrder(params.order, params.customer);
  if (!order) throw httpError(409, "The cart is empty");
  if (order.customer !== params.customer) throw httpError(409, "The order belongs to another customer");
  response.json(order);
});

app.get("/api/invoices/:order", async ({ params }, response) => {
  const { Body } = await files.getObject({ Bucket: "invoices", Key: `${params.order}.txt` }).catch((error) => {
    throw error.name === "NoSuchKey" ? httpError(404, "The invoice is not ready yet") : error;
  });
  response.type("text").send(await Body.transformToString());
});

// Reading a cart needs a majority of the regions.
app.get("/api/health", async (request, response) => {
  await getCart("health");
  response.type("text").send(process.env.REGION);
});

app.get("/api/region", async (request, response) => {
  const healthy = await consul.health.service({ service: "shop-web", passing: true });
  response.json({ region: process.env.REGION, instances: healthy.length });
});

app.use((error, request, response, next) => {
  if (error.status < 500) return response.status(error.status).json({ error: error.message });
  console.error(`${request.method} ${request.route?.path} failed: ${error.message}`);
  response.status(503).json({ error: "Temporarily unavailable; try again" });
});

app.listen(process.env.PORT, process.env.HOST);

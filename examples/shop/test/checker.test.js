import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { check } from "./checker.js";

const order = { id: "1", customer: "anna", region: "eu", cents: 500 };
const unknown = { id: "2", customer: "ben" };
const customer = { customer: "anna", orders: 1, cents: 500 };
const valid = {
  keys: [order],
  messages: [order],
  invoices: [order],
  rows: [order],
  customers: [customer],
  regions: [{ region: "eu", orders: 1, cents: 500 }],
};
const violations = (changes) => check([order, unknown], { ...valid, ...changes });

test("an order that was not acknowledged may be absent", () => deepEqual(violations({}), []));

for (const name of ["messages", "invoices", "rows"]) {
  for (const [flaw, records, violation] of [
    ["a loss", [], "1: expected [500], found []"],
    ["a duplicate", [order, order], "1: expected [500], found [500,500]"],
    ["a wrong amount", [{ ...order, cents: 5 }], "1: expected [500], found [5]"],
    ["an order that did not commit", [order, { ...unknown, cents: 7 }], "2: expected [], found [7]"],
    ["an order that nobody placed", [order, { id: "3", cents: 7 }], "3: expected [], found [7]"],
  ]) {
    test(`finds ${flaw} in the ${name}`, () =>
      deepEqual(violations({ [name]: records }), [`${name} of order ${violation}`]));
  }
}

test("finds an order that was counted twice", () =>
  deepEqual(violations({ customers: [{ ...customer, orders: 2 }] }), [
    "counts of order 1: expected [500], found [500,500]",
  ]));

test("finds a wrong total of a region", () =>
  deepEqual(violations({ regions: [] }), ["total of eu: expected 1 for 500, found 0 for 0"]));

test("finds a lost key", () =>
  deepEqual(violations({ keys: [], regions: [] }), ["keys of order 1: expected [500], found []"]));

test("an order that committed without an acknowledgement must be complete", () =>
  deepEqual(check([{ ...order, cents: undefined }], { ...valid, rows: [] }), [
    "no order was acknowledged",
    "rows of order 1: expected [500], found []",
  ]));

/**
 * Compares what the shoppers were told with what the components have, and returns the violations. An acknowledged order
 * must be in each component exactly once, with its amount. Any other order must be in all of them or in none.
 *
 * @param orders {id, customer, cents}, without cents if it was not acknowledged. Each has a customer of its own
 * @param found lists of {id, cents} for keys, messages, invoices and rows, and the pipeline's customers and regions
 */
export function check(orders, { keys, messages, invoices, rows, customers, regions }) {
  const orderOf = new Map(orders.map(({ customer, id }) => [customer, id]));
  const counts = customers.flatMap((total) =>
    Array(total.orders).fill({ id: orderOf.get(total.customer) ?? total.customer, cents: total.cents }),
  );
  const stored = amountsById(keys);
  const expected = new Map(orders.map(({ id, cents }) => [id, cents === undefined ? stored.get(id) : [cents]]));

  const violations = orders.some(({ cents }) => cents !== undefined) ? [] : ["no order was acknowledged"];
  for (const [name, records] of Object.entries({ keys, messages, invoices, rows, counts })) {
    const actual = amountsById(records);
    for (const id of new Set([...expected.keys(), ...actual.keys()])) {
      const [wanted, got] = [expected, actual].map((amounts) => `[${amounts.get(id) ?? ""}]`);
      if (wanted !== got) violations.push(`${name} of order ${id}: expected ${wanted}, found ${got}`);
    }
  }
  for (const region of new Set([...keys, ...regions].map((each) => each.region))) {
    const own = keys.filter((each) => each.region === region);
    const total = regions.find((each) => each.region === region);
    const wanted = `${own.length} for ${own.reduce((sum, { cents }) => sum + cents, 0)}`;
    const got = `${total?.orders ?? 0} for ${total?.cents ?? 0}`;
    if (wanted !== got) violations.push(`total of ${region}: expected ${wanted}, found ${got}`);
  }
  return violations;
}

function amountsById(records) {
  return records.reduce((all, { id, cents }) => all.set(id, [...(all.get(id) ?? []), cents]), new Map());
}

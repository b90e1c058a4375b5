# shellcheck shell=bash
# The load and the checker of the stages microservices.*. They need the variables of `meridian env --app mall`.

# start_shoppers: forgets all earlier orders. Then a shopper in each region orders every two seconds, for half an hour at most.
start_shoppers() {
  psql orders -qc 'TRUNCATE orders'
  stock_before=$(psql stock -Atc 'SELECT json_object_agg(name, available) FROM items')
  money_before=$(psql payments -Atc 'SELECT json_object_agg(customer, cents) FROM accounts')
  : >"$SCRATCH/ledger"
  shoppers=()
  for port in 8080 8090 8100; do
    shop $port >>"$SCRATCH/ledger" &
    shoppers+=($!)
  done
}

# shop PORT: prints the port, the id and the status of each order. Tom runs out of money, a piano exceeds the limit of a
# payment, and tickets sell out.
shop() {
  local customers=(ann 李雷 tom) items=(tea tea 茶壶 piano ticket) end=$((SECONDS + 1800)) id purchase
  while [[ $SECONDS -lt $end && ! -e $SCRATCH/stop ]]; do
    id=$(</proc/sys/kernel/random/uuid)
    printf -v purchase '{"customer": "%s", "item": "%s", "quantity": %d}' "${customers[RANDOM % 3]}" "${items[RANDOM % 5]}" $((RANDOM % 5 + 1))
    curl -s -m 10 -o /dev/null -w "$1 $id %{http_code}\n" -X PUT --json "$purchase" "http://127.0.0.1:$1/orders/$id" || true
    sleep 2
  done
}

stop_shoppers() {
  touch "$SCRATCH/stop"
  wait "${shoppers[@]}"
  rm "$SCRATCH/stop"
}

# within SECONDS COMMAND…: repeats the command until it succeeds.
within() {
  local end=$((SECONDS + $1))
  until "${@:2}"; do
    [ $SECONDS -lt $end ] || { echo "After $1 s this still fails: ${*:2}" >&2; return 1; }
    sleep 3
  done
}

# await_orders COUNT PORT…: waits until the shopper at each port has placed that many more orders, and one has been completed.
await_orders() {
  local start port
  start=$(wc -l <"$SCRATCH/ledger")
  for port in "${@:2}"; do within 300 has_ordered "$start" "$1" "$port"; done
}

has_ordered() {
  local ids
  ids=$(awk -v start="$1" -v port="$3" 'NR > start && $1 == port && $3 == 200 {print $2}' "$SCRATCH/ledger" | paste -sd ,)
  [ "$(psql orders -Atc "SELECT count(*) >= $2 AND bool_or(state = 'COMPLETED') FROM orders WHERE id = ANY ('{$ids}')")" = t ]
}

# repeat_events: sends up to 200 events a second time, as an outbox does after a crash.
repeat_events() {
  ./meridian kafka topic consume order-events | tail -n 200 >"$SCRATCH/events"
  test -s "$SCRATCH/events"
  ./meridian kafka topic produce order-events <"$SCRATCH/events"
}

# check: waits until no order is pending. It then fails if something does not add up, and prints that.
check() {
  within 300 is_settled || { head "$SCRATCH/violations"; return 1; }
  ! grep . "$SCRATCH/violations"
}

is_settled() {
  local acknowledged
  acknowledged=$(awk '$3 == 200 {print $2}' "$SCRATCH/ledger" | jq -Rnc '[inputs]')
  psql orders -qAt -v ON_ERROR_STOP=1 -v stock_before="$stock_before" -v money_before="$money_before" \
    -f <(echo "\\set acknowledged '$acknowledged'") -f examples/microservices/test/check.sql >"$SCRATCH/violations" &&
    ! grep -q pending "$SCRATCH/violations"
}

-- A script for wrk. With a size as its argument it puts new objects below the URL; otherwise it gets the URL.
local body
local count = 0
local run = os.getenv("RUN")

function init(arguments)
  body = arguments[1] and io.open("/dev/urandom", "rb"):read(tonumber(arguments[1]))
end

function request()
  count = count + 1
  return body and wrk.format("PUT", wrk.path .. "/" .. run .. "/" .. count, nil, body) or wrk.format()
end

-- Wrk.java reads this line.
function done(summary, latency)
  local errors = summary.errors
  io.write(string.format("result %d %d %d", summary.duration, summary.requests - errors.status,
    errors.status + errors.connect + errors.read + errors.write + errors.timeout))
  for quantile = 0.5, 1000 do
    io.write(string.format(" %d", latency:percentile(quantile / 10)))
  end
  io.write("\n")
end

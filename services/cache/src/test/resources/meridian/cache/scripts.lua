-- One script per line. SameAsRedisTest compares each reply with that of Redis.
return string.format('%d %i %5d|%-5d|%05d %+d % d %.3d', 1798263000123, -7, 42, 42, -42, 3, 3, 5)
return string.format('%x %X %#x %o %u %c%c', 1798263000123, 255, 255, 8, 3, 72, 105)
return string.format('%.2f %f %.0f %.0f %8.3f %08.2f', 3.14159, 1e15, 0.5, 1.5, -2.0005, -1.005)
return string.format('%e %.0e %.3E %g %g %g %g %G %.17g %.3g', 1798263000.5, 15, 0, 100000, 1e6, 0.0001, 0.00001, 1e-10, 0.1, 999.9)
return string.format('%s %5s|%-5s|%.2s %% %q', 1798263000.5, 'a', 'b', 'xyz', 'a"b\\c\nd\r\0')
return string.format('%y', 1)
return string.format('%d')
return {tostring(1798263000.5), tostring(1798263000123), tostring(1e14), tostring(1e15), tostring(2^53), tostring(1/3), tostring(1e100), tostring(-1e-7)}
return {tostring(1/0), tostring(-1/0), tostring(nil), tostring(true), tostring(setmetatable({}, {__tostring = function() return 'x' end}))}
local n = 1798263000.5 return {'' .. n, n .. 'a' .. 0.1 .. 3, #('' .. 1/3), string.len(n), string.sub(n, 9), table.concat({n, 1, 'a'}, 0.25)}
local r = {} for _, s in ipairs{'10', ' 10\n', '1e3', '0x1F', '.5', '5.', '-', '', 'a', '1 2', '+3', '007', '1d', '99999999999999999999', 'inf', '-inf'} do r[#r + 1] = tostring(tonumber(s)) end return r
return {tonumber('ff', 16), tonumber('101', 2), tostring(tonumber('9', 2)), tostring(tonumber({})), tostring(tonumber(false)), '10' + 5}
return {table.getn({1, 2, 3}), table.maxn({1, [7] = 2, a = 1}), table.maxn({})}
local t = {1, 2, 3} table.insert(t, 4) table.insert(t, 1, 0) table.insert(t, 3, 9) return {t, table.remove(t), table.remove(t, 1), select('#', table.remove({})), select('#', table.remove(t, 9))}
local t = {5, 2, 8, 1} table.sort(t) local u = {'b', 'a', 'C'} table.sort(u, function(a, b) return a > b end) return {t, u}
return table.sort({1, 'a'})
return table.concat({1, {}, 3})
return {table.concat({1, 2, 3, 4}, ',', 2, 3), table.concat({}), table.foreachi({'a', 'b'}, function(i, v) if v == 'b' then return i end end)}
return {{unpack({1, 2, 3})}, {unpack({1, 2, 3}, 2)}, {unpack({1, 2, 3}, 2, 2)}, select('#', unpack({}, 1, 5000)), select(-1, 1, 2)}
return unpack({}, 1, 2^30)
local r = {} for _, v in ipairs{math.log(10), math.log10(1000), math.exp(1), math.sqrt(2), 2^0.5, math.pow(3, 0.3), math.fmod(-7, 3), -7 % 3, 5.5 % 2, math.floor(-1.5), math.ceil(1798263000123.5), math.max(1, 2.5), math.abs(-2^40), math.huge, math.pi, 2^31 * 4, math.modf(3.25)} do r[#r + 1] = tostring(v) end return r
return {string.match('2026-12-26T10:53:35.123Z and some more text to make it long', '(%d+)-(%d+)-(%d+)T(%d+):(%d+):(%d+)%.(%d+)')}
local r = {} for w in string.gmatch('a,b,,c', '[^,]*') do r[#r + 1] = w end return r
local r = {} for k, v in ('a=1, b=2'):gmatch('(%w+)=(%w+)') do r[#r + 1] = k .. v end return r
return {{('hello'):find('l')}, {('hello'):find('l+')}, {('a.b'):find('.', 1, true)}, {('hello'):find('(l)(l)')}, {('hello'):find('', 10)}, {('hello'):find('l', -2)}, tostring(('hello'):find('^e'))}
return {{('hello'):match('()ll()')}, ('  x '):match('^%s*(.-)%s*$'), ('f(a(b)c)d'):match('%b()'), ('THE (quick) fox'):match('%f[%a]%l+'), ('abab'):match('(ab)%1'), ('a-]'):match('[]-]+'), ('a$b'):match('a$b'), ('x1_'):match('%A%p'), ('ab'):match('a?c?b')}
return {{('hello world'):gsub('o', '0')}, {('hello'):gsub('', '-')}, {('abc'):gsub('%w', '%0%0', 2)}, {('a b'):gsub('(%w) (%w)', '%2 %1%%')}, {('aaa'):gsub('^a', 'b')}, {('abc'):gsub('b*', 'x')}, {('abc'):gsub('%w*', 'x')}}
return {{('$a $b'):gsub('%$(%w)', {a = 1.5})}, {('abc'):gsub('.', function(c) if c ~= 'b' then return c:upper() end end)}, {('abc'):gsub('b', '%1')}}
return ('abc'):gsub('b', '%2')
return ('abc'):find('[a')
return ('abc'):find('(a')
return {('hello'):sub(2, -2), ('hello'):sub(-3), ('hello'):sub(0), ('hello'):sub(4, 100), ('hello'):sub(4, 2), ('hello'):sub(-100, 1), ('ab'):rep(3), ('ab'):rep(-1), ('abc'):reverse(), {('abc'):byte(1, -1)}, string.char(72, 105)}
return {('\200aZ\255'):upper():byte(1, -1)}
return {pcall(error, 'plain')}
return {select(2, pcall(function() error('boom') end)), select(2, pcall(function() error('boom', 0) end)), select(2, pcall(function() error({code = 1}) end)).code, select(2, pcall(function() assert(false, 'no') end))}
return {select(2, pcall(redis.call, 'incr', 'text')), redis.pcall('incr', 'text').err}
return {xpcall(function() return 1, 2 end, error)}
return select(2, xpcall(function() error('a', 0) end, function(e) return e .. 'b' end))
error('boom')
error({err = 'MINE own code'})
redis.call('set', 'kept', 'by a script that fails') error('late')
return redis.call('get', 'kept')
return {_G.redis ~= nil and 1, _G.KEYS == KEYS and 1, _VERSION, loadstring('return #ARGV')(), tostring(loadstring('+'))}
x = 1
return nonexistent
return redis.status_reply('two\r\nlines')
return redis.error_reply('MINE own code')
redis.call('hset', 'hash', 'f', 'v') redis.setresp(3) return {redis.call('hgetall', 'hash').map.f, tostring(redis.call('get', 'none')), true, false}
redis.call('zadd', 'zset', 1.5, 'm') redis.call('sadd', 'set', 'm') redis.setresp(3) return {tostring(redis.call('zscore', 'zset', 'm').double), tostring(redis.call('smembers', 'set').set.m), redis.call('smembers', 'set')}
redis.setresp(4)
redis.call('set', 'number', 1798263000123) return {redis.call('get', 'number'), redis.call('incrby', 'number', 2^40)}
return {cjson.encode({1798263000123, 1798263000.5, 1e20, 0.1}), tostring(cjson.decode('1798263000.5'))}
return {struct.unpack('dLc0', struct.pack('dLc0', 1798263000123, 3, 'abc'))}
return {cmsgpack.unpack(cmsgpack.pack(1798263000123, 'a', {1, 2}))}

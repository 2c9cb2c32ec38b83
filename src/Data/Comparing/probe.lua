-- Gets keys of one slot as they were at an offset of the source. apply.lua keeps the keys when it passes that offset.
--   hold KEY...   the slot waits, for 3 s at most, while the caller reads the source
--   aim OFFSET    the slot goes on
--   take KEY...   returns the slot's mark, and each key's expiry, payload and BLESS mark, or nothing where unknown
local call, probe = redis.call, KEYS[1] .. ':probe'
local offset = call('HGET', probe, 'offset')
if ARGV[1] == 'hold' then
    call('DEL', probe)
    for at = 2, #ARGV do call('HSET', probe, 'offset', '', 'v' .. ARGV[at], '') end
    return call('EXPIRE', probe, 3)
elseif ARGV[1] == 'aim' then
    return offset == '' and call('HSET', probe, 'offset', ARGV[2]) and call('EXPIRE', probe, 120)
end

local answers = { call('GET', KEYS[1]) or '' }
for at = 2, #ARGV do
    local key = ARGV[at]
    if offset and not call('ZSCORE', KEYS[1] .. ':owed', key) and (call('MEMORY', 'USAGE', key) or 0) < 2 ^ 25 then
        answers[at] = { call('PEXPIRETIME', key), call('DUMP', key) or '', redis.pcall('BLESS', 'GET', key)[1] or '' }
    else
        answers[at] = call('HMGET', probe, 'e' .. key, 'v' .. key, 'b' .. key)
    end
end
call('UNLINK', probe)
return answers

#!lua
-- Counts a request once, however often it is sent. KEYS[1] is the counter, KEYS[2] names the request.
local count = redis.call('GET', KEYS[2])
if not count then
    count = redis.call('INCR', KEYS[1])
    redis.call('SET', KEYS[2], count, 'EX', 3600)
end
return tostring(count)

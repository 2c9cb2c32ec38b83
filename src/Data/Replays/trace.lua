-- Runs the command in ARGV, and logs the key of each failure in hexadecimal digits. ReplicaLog reads those lines.
local reply = redis.pcall(unpack(ARGV))
if type(reply) ~= 'table' then return end
for at, part in ipairs(reply.err and {reply} or reply) do
    if type(part) == 'table' and part.err then
        local key = ARGV[ARGV[1] == 'TS.MADD' and 3 * at - 1 or 2]
        local digits = key:sub(1, 400):gsub('.', function(byte) return string.format('%02x', byte:byte()) end)
        redis.log(redis.LOG_WARNING, 'slotwise-failed ' .. ARGV[1] .. ' ' .. digits)
    end
end

-- Applies changes to one slot and moves the slot's mark, in one step, and only if the mark is the expected one. So no
-- change is applied twice or after a gap, whoever dies or repeats a call.
--   ARGV: the expected mark, the next mark, and for each change:
--         flags, offset, number of keys, number of arguments, each key with its fingerprint, the arguments
--         The words 'forget' and 'doubt' in place of the flags reset the slot (SlotReset).
--         'hand on' asks for the reply of the next change, up to a length.
--   Returns -1 for another mark, 1 if keys are owed, and else 0. With replies to hand on, it returns a list of that
--   number and each reply with its offset.
local call, mark = redis.call, KEYS[1]
local found = call('GET', mark) or ''
if found ~= ARGV[1] then return found == ARGV[2] and 1 or -1 end

-- A key in `owed` has the score OWED until it is read again, and then the offset at which it was read.
local OWED = '9000000000000000'
local expiring, owed, probe = mark .. ':expiring', mark .. ':owed', mark .. ':probe'
local has_notes = call('EXISTS', expiring, owed, probe) > 0
if not has_notes and (#ARGV == 2 or (#ARGV == 6 and ARGV[3] == 'forget')) then
    call('SET', mark, ARGV[2])
    return 0
end

local has_owed = has_notes and call('EXISTS', owed, probe) > 0
local probed = has_owed and call('HGET', probe, 'offset')
if probed == '' then return redis.error_reply('TRYAGAIN a comparison is reading the source') end

-- The flags of a change: its Effects, and whether it was read from the source.
local REPLACES, SETS_TTL, SETS_FIELD_TTLS, COPY = 1, 2, 4, 8
local band = bit.band
local function has(flags, any) return band(flags, any) ~= 0 end

local function owe(key)
    call('ZADD', owed, OWED, key)
    has_notes, has_owed = true, true
end

-- Keeps keys as they are at the offset that a comparison has asked for (probe.lua).
local function answer_probe()
    call('HDEL', probe, 'offset')
    for _, field in ipairs(call('HKEYS', probe)) do
        local key = field:sub(2)
        if not call('ZSCORE', owed, key) and (call('MEMORY', 'USAGE', key) or 0) < 2 ^ 25 then
            call('HSET', probe, field, call('DUMP', key) or '', 'e' .. key, call('PEXPIRETIME', key),
                'b' .. key, redis.pcall('BLESS', 'GET', key)[1] or '')
        end
    end
    probed = false
end

-- Whether the command needs a key, field or member that this server's clock has expired, and the source still had.
local function needs_expired(key, print, keys, first, last)
    local noted = call('SMISMEMBER', expiring, print, '-' .. print)
    if noted[1] + noted[2] == 0 then return false end
    if call('EXISTS', key) == 0 then return true end
    if noted[2] == 0 then return false end
    local name = ARGV[first]
    for at = first + 2, (name == 'HSETEX' or name == 'SADDEX') and math.min(last, first + 5) or 0 do
        local option = ARGV[at]:upper()
        if option == 'KEEPTTL' or option == 'FXX' or option == 'MXX' then return true end
    end
    return keys > 1 or (name:find('^HINCRBY') and call('HEXISTS', key, ARGV[first + 2]) == 0)
end

local function note_expiry(key, print, flags, name, reply)
    if has(flags, REPLACES) then call('SREM', expiring, '-' .. print) end
    if has(flags, SETS_FIELD_TTLS) then
        call('SADD', expiring, '-' .. print)
        for _, answer in ipairs(type(reply) == 'table' and reply or {}) do
            -- The element is missing, or fails a condition that it met on the source.
            if answer == -2 or (answer == 0 and name == 'SPEXPIREAT') then owe(key) end
        end
    end
    local left = call('PTTL', key)
    local has_vanished = left == -2 and not has(flags, REPLACES + SETS_FIELD_TTLS)
    if has_vanished and call('SISMEMBER', expiring, '-' .. print) == 1 then owe(key) end
    call((left >= 0 or (left == -2 and has(flags, SETS_TTL))) and 'SADD' or 'SREM', expiring, print)
    has_notes = true
end

-- A change without arguments cannot be replayed.
local function apply(flags, offset, keys, from, first, last)
    local ahead = 0
    local is_unknown = last < first
    local replaces = has(flags, REPLACES)
    local is_copy = has(flags, COPY)
    for at = from, has_notes and not is_copy and first - 1 or 0, 2 do
        local score = has_owed and tonumber(call('ZSCORE', owed, ARGV[at]))
        if score and score < tonumber(OWED) and score >= tonumber(offset) then
            ahead = ahead + 1
        elseif not is_unknown and not replaces then
            is_unknown = score == tonumber(OWED) or needs_expired(ARGV[at], ARGV[at + 1], keys, first, last)
        end
    end
    if ahead == keys then return end

    local reply = (is_unknown or ahead > 0) and { err = '' } or redis.pcall(unpack(ARGV, first, last))
    local failure = type(reply) == 'table' and reply.err
    for at = from, first - 1, 2 do
        if failure then
            owe(ARGV[at])
        elseif has_notes or has(flags, SETS_TTL + SETS_FIELD_TTLS) then
            if is_copy then
                call('ZADD', owed, offset, ARGV[at])
            elseif has_owed and replaces then
                call('ZREM', owed, ARGV[at])
            end
            note_expiry(ARGV[at], ARGV[at + 1], flags, ARGV[first], reply)
        end
    end
    return is_copy and failure, reply
end

local handed = {}
local function apply_all()
    local history, offset = ARGV[2]:match('^(%S+) (%d+)')

    -- A failover of the source may have lost what a key was read with.
    for _, key in ipairs(has_owed and found:match('^%S+') ~= history and call('ZRANGE', owed, 0, -1) or {}) do
        owe(key)
    end

    local at, refusal, reply, longest = 3, nil, nil, nil
    while ARGV[at] and not refusal do
        local kind, keys = ARGV[at], tonumber(ARGV[at + 2])
        local first = at + 4 + 2 * keys
        local last = first + ARGV[at + 3] - 1
        if kind == 'forget' then
            call('UNLINK', expiring, owed, probe)
            probed = false
        elseif kind == 'hand on' then
            longest = tonumber(ARGV[first])
        elseif kind == 'doubt' then
            for _, key in ipairs(call('CLUSTER', 'GETKEYSINSLOT', ARGV[first], 2 ^ 30)) do
                if key:sub(1, 16) ~= mark:sub(1, 16) then owe(key) end
            end
        else
            local flags = tonumber(kind)
            if probed and not has(flags, COPY) and tonumber(ARGV[at + 1]) > tonumber(probed) then answer_probe() end
            refusal, reply = apply(flags, ARGV[at + 1], keys, at + 4, first, last)
            if longest and type(reply) == 'string' and #reply <= longest then
                handed[#handed + 1] = { ARGV[at + 1], reply }
            end
            longest = nil
        end
        at = last + 1
    end

    if probed and tonumber(offset) >= tonumber(probed) then answer_probe() end
    call('SET', mark, ARGV[2])
    if refusal then return redis.error_reply(refusal) end
    if not has_owed then return 0 end
    call('ZREMRANGEBYSCORE', owed, 0, offset)
    return math.min(1, call('ZCOUNT', owed, OWED, OWED))
end

-- Half of a call proves nothing.
local is_done, result = pcall(apply_all)
if is_done then return #handed > 0 and type(result) == 'number' and { result, handed } or result end
call('APPEND', mark, '?')
return type(result) == 'table' and result or redis.error_reply(result)

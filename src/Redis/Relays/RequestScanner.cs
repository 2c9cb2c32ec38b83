namespace Slotwise.Redis.Relays;

/// <summary>
/// Finds the requests in a client's input, split at any byte, and keeps only a prefix of their first three words. It
/// rejects nothing: on malformed input it stops parsing and leaves validation to the server.
/// </summary>
sealed class RequestScanner(ReplyTracker tracker)
{
    const int KeptWords = 3;

    // The characters kept of each word of a request: one extra, so that a truncated word cannot match a known command.
    const int KeptLength = RequestKinds.MaxWordLength + 1;

    readonly char[] _kept = new char[KeptWords * KeptLength];
    readonly int[] _keptLengths = new int[KeptWords];

    // Buffers an incomplete line.
    readonly byte[] _line = new byte[RespLine.MaxHeaderLength];
    int _lineLength;

    State _state;

    // The unread bytes of the current bulk string, including its CR LF, which the server skips without checking.
    long _wordLeft;
    long _expectedWords;
    long _words;
    byte _quote;

    enum State : byte
    {
        BetweenRequests,
        Count,
        Length,
        Word,
        InlineSpace,
        InlineWord,
        InlineQuoted,
        InlineEscaped,
        Malformed,
    }

    public bool IsBetweenRequests => _state == State.BetweenRequests;

    public void Scan(ReadOnlySpan<byte> input)
    {
        while (!input.IsEmpty && _state != State.Malformed)
        {
            if (_state == State.BetweenRequests)
            {
                _state = (RespType)input[0] == RespType.Array ? State.Count : State.InlineSpace;
            }

            var used = _state switch
            {
                State.Word => ScanWord(input),
                State.Count or State.Length => ScanLine(input),
                _ => ScanInline(input[0]),
            };
            input = input[used..];
            if (_state == State.Malformed)
            {
                tracker.Send(RequestKind.Uncountable, 0);
            }
        }
    }

    int ScanLine(ReadOnlySpan<byte> input)
    {
        var held = _lineLength;
        var start = held == 0 ? input : JoinLine(input);
        if (!RespLine.TryRead(start, _line.Length, out var line))
        {
            start.CopyTo(_line);
            _lineLength = start.Length;
            return input.Length;
        }

        _lineLength = 0;
        if (line.Count < 0 || line.Type != (_state == State.Count ? RespType.Array : RespType.BulkString))
        {
            _state = State.Malformed;
        }
        else if (_state == State.Count)
        {
            _expectedWords = line.Count;
            _state = BeforeWord();
        }
        else
        {
            _wordLeft = line.Count + RespLine.EndLength;
            _state = State.Word;
        }

        return line.Length - held;
    }

    ReadOnlySpan<byte> JoinLine(ReadOnlySpan<byte> input)
    {
        var added = Math.Min(input.Length, _line.Length - _lineLength);
        input[..added].CopyTo(_line.AsSpan(_lineLength));
        return _line.AsSpan(0, _lineLength + added);
    }

    int ScanWord(ReadOnlySpan<byte> input)
    {
        var used = (int)Math.Min(_wordLeft, input.Length);
        Keep(input[..(int)Math.Clamp(_wordLeft - RespLine.EndLength, 0, used)]);
        _wordLeft -= used;
        if (_wordLeft == 0)
        {
            _words++;
            _state = BeforeWord();
        }

        return used;
    }

    State BeforeWord() => _words < _expectedWords ? State.Length : EndRequest();

    int ScanInline(byte next)
    {
        _state = AfterInline(next);
        return 1;
    }

    // An inline request has no types or lengths. It is split as sdssplitargs does.
    State AfterInline(byte next)
    {
        switch (_state, (char)next)
        {
            case (_, '\0') or (State.InlineQuoted or State.InlineEscaped, '\n'):
                return State.Malformed;
            case (State.InlineQuoted, '\\'):
                // Escapes are not decoded, so stop parsing if the command name has one: it could spell any command.
                Keep([next]);
                return _words == 0 ? State.Malformed : State.InlineEscaped;
            case (State.InlineQuoted, _) when next == _quote:
                return State.InlineWord;
            case (State.InlineEscaped, '\\') when _quote == '\'':
                return State.InlineEscaped;
            case (State.InlineQuoted or State.InlineEscaped, _):
                Keep([next]);
                return State.InlineQuoted;
            case (_, ' ' or '\t' or '\r' or '\n') or (not State.InlineWord, '\v' or '\f'):
                _words += _state == State.InlineWord ? 1 : 0;
                return next == '\n' ? EndRequest() : State.InlineSpace;
            case (_, '"' or '\''):
                _quote = next;
                return State.InlineQuoted;
            default:
                Keep([next]);
                return State.InlineWord;
        }
    }

    State EndRequest()
    {
        tracker.Send(RequestKinds.Of(Kept(0), Kept(1), Kept(2), _words), (int)Math.Clamp(_words - 1, 0, int.MaxValue));
        _words = 0;
        _keptLengths.AsSpan().Clear();
        return State.BetweenRequests;
    }

    void Keep(ReadOnlySpan<byte> part)
    {
        if (_words < KeptWords)
        {
            ref var length = ref _keptLengths[_words];
            foreach (var letter in part[..Math.Min(part.Length, KeptLength - length)])
            {
                _kept[(_words * KeptLength) + length++] = (char)(char.IsAsciiLetterUpper((char)letter) ? letter | 0x20 : letter);
            }
        }
    }

    ReadOnlySpan<char> Kept(int word) => _kept.AsSpan(word * KeptLength, _keptLengths[word]);
}

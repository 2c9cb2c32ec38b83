namespace Slotwise.Data.Rdb;

/// <summary>Reads stream values. Each version only adds fields, so a copy without them is an older version.</summary>
static class RdbStreams
{
    const int IdLength = 16;

    public static void Read(RdbInput input, RdbType type, RdbType echoed)
    {
        Repeat(input, () =>
        {
            input.SkipString();
            BackLengths.SkipListpack(input);
        });
        input.SkipNumbers(type == RdbType.Stream1 ? 3 : 8);
        Repeat(input, ReadGroup);
        Since(RdbType.Stream4, () => SkipProducers(input));

        void ReadGroup()
        {
            input.SkipString();
            input.SkipNumbers(type == RdbType.Stream1 ? 2 : 3);
            Repeat(input, () =>
            {
                input.Take(IdLength + sizeof(long));
                input.SkipNumbers(1);
            });
            Repeat(input, ReadConsumer);
            Since(RdbType.Stream5, () => Repeat(input, ReadReleasedEntry));
        }

        void ReadConsumer()
        {
            input.SkipString();
            input.ReadInt64();
            Since(RdbType.Stream3, () => input.ReadInt64());
            Repeat(input, () => input.Take(IdLength));
        }

        // A pending entry that XNACK has released has no consumer, which would crash servers before Redis 8.8.
        void ReadReleasedEntry() => input.Take(echoed == type ? IdLength : throw new TransferException(
            Failure.UnsupportedData,
            "a stream has entries that XNACK has released: restore into Redis 8.8 or later, or claim them first"));

        void Since(RdbType version, Action read)
        {
            if (type >= version)
            {
                var echo = input.Echo;
                input.Echo = echoed >= version ? echo : null;
                read();
                input.Echo = echo;
            }
        }
    }

    /// <summary>Skips the deduplication state that XADD with IDMP keeps for some minutes.</summary>
    public static void SkipProducers(RdbInput input)
    {
        input.SkipNumbers(2);
        Repeat(input, () =>
        {
            input.SkipString();
            Repeat(input, () =>
            {
                input.SkipString();
                input.SkipNumbers(2);
            });
        });
        input.SkipNumbers(2);
    }

    static void Repeat(RdbInput input, Action read)
    {
        for (var left = input.ReadNumber(); left > 0; left--)
        {
            read();
        }
    }
}

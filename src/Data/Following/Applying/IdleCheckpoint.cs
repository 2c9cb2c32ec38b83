namespace Slotwise.Data.Following.Applying;

/// <summary>
/// Encodes a checkpoint which states that the source's stream has no change for some slots between their marks and a
/// later offset. This keeps idle slots within the source's backlog without rewriting their marks. A checkpoint stays
/// true whatever the cluster loses, because it only applies to a slot that has exactly the mark that it names.
/// </summary>
static class IdleCheckpoint
{
    /// <summary>Encodes a record that advances the stored offsets of many unchanged slots to one position.</summary>
    /// <param name="slots">Ascending slots that have all changes up to <paramref name="position"/>.</param>
    public static byte[] Write(SlotMark position, IReadOnlyList<int> slots, IReadOnlyDictionary<int, SlotMark> marks)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(position.Text);
        var first = 0;
        foreach (var (index, slot) in slots.Index())
        {
            var offset = marks[slot].WrittenOffset;
            if (index + 1 == slots.Count || slots[index + 1] != slot + 1 || marks[slot + 1].WrittenOffset != offset)
            {
                writer.Write7BitEncodedInt(slots[first]);
                writer.Write7BitEncodedInt(index + 1 - first);
                writer.Write7BitEncodedInt64(position.Offset - offset);
                first = index + 1;
            }
        }

        return bytes.ToArray();
    }

    /// <summary>
    /// Advances each slot's replication position (mark) to the checkpoint's offset, provided that the slot still has
    /// the position that the checkpoint recorded for it.
    /// </summary>
    public static void Apply(byte[] checkpoint, Dictionary<int, SlotMark> marks)
    {
        using var reader = new BinaryReader(new MemoryStream(checkpoint));
        var position = SlotMark.Parse(reader.ReadString());
        while (reader.BaseStream.Position < checkpoint.Length)
        {
            var first = reader.Read7BitEncodedInt();
            var count = reader.Read7BitEncodedInt();
            var offset = position.Offset - reader.Read7BitEncodedInt64();
            foreach (var slot in Enumerable.Range(first, count))
            {
                if (marks.TryGetValue(slot, out var mark) && mark.IsValid
                    && mark.ReplicationId == position.ReplicationId && mark.Choice == position.Choice
                    && mark.WrittenOffset == offset && mark.Offset < position.Offset)
                {
                    marks[slot] = mark with { Offset = position.Offset, Database = position.Database };
                }
            }
        }
    }
}

using Cronos;

namespace Slotwise.Entities.Validation;

/// <summary>The rules of <c>spec.backup</c> and <c>spec.restoreFrom</c>.</summary>
static class BackupRules
{
    const string PathRule = "must be a path inside the store, without . or .. and in at most 200 characters";

    public static IEnumerable<FieldError> Check(RedisClusterSpec spec) =>
    [
        .. spec.Backup is { } backup ? CheckSchedule(backup).Concat(CheckStore("spec.backup.store", backup.Store)) : [],
        .. spec.RestoreFrom is { } source ? CheckSource(source).Concat(RestoreRules.Check(source)) : [],
        .. spec.RestoreFrom?.Store is { } store ? CheckStore("spec.restoreFrom.store", store) : [],
        .. PodSettingsRules.CheckJob("spec.backup.job", spec.Backup?.Job, spec.Backup?.Store),
        .. PodSettingsRules.CheckJob("spec.restoreFrom.job", spec.RestoreFrom?.Job, spec.RestoreFrom?.Store),
    ];

    static IEnumerable<FieldError> CheckSchedule(RedisClusterBackup backup)
    {
        const string Field = "spec.backup.schedule";
        if (backup.TimeZone is { } zone && !TimeZoneInfo.TryFindSystemTimeZoneById(zone, out _))
        {
            yield return new("spec.backup.timeZone", zone, "is not a time zone: use one such as Europe/Berlin or UTC");
        }
        else if (backup.Schedule is { } schedule)
        {
            if (schedule == "@every_second" || !CronExpression.TryParse(schedule, out _))
            {
                yield return new(
                    Field, schedule, "must have five fields (minute, hour, day, month, weekday), as in 0 3 * * *");
            }
            else if (schedule.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                is [_, _, [not ('*' or '?'), ..], _, [not ('*' or '?'), ..]])
            {
                yield return new(Field, schedule, "sets both day and weekday, which is ambiguous: set only one");
            }
            else if (backup.NextAfter(DateTimeOffset.UnixEpoch) is null)
            {
                yield return new(Field, schedule, "never fires: name a day that exists, or remove the schedule");
            }
        }
    }

    static IEnumerable<FieldError> CheckSource(RedisClusterRestore source)
    {
        var given = NamesOf(
            ("backup", source.Backup),
            ("store", source.Store),
            ("id", source.Id),
            ("time", source.Time),
            ("files", source.Files));
        if (given is not ("backup" or "store, id" or "store, time" or "store, files") || source.Files is [])
        {
            yield return new(
                "spec.restoreFrom", given, "needs one source: backup, or store with one of id, time and files");
        }

        foreach (var (index, file) in (source.Files ?? []).Index())
        {
            if (file is "" or ['/', ..] || !IsValidPath(file))
            {
                yield return new($"spec.restoreFrom.files[{index}]", file[..Math.Min(200, file.Length)], PathRule);
            }
        }
    }

    static IEnumerable<FieldError> CheckStore(string field, BackupStore store)
    {
        var kinds = NamesOf(("volume", store.Volume), ("s3", store.S3), ("azure", store.Azure));
        if (kinds is not ("volume" or "s3" or "azure"))
        {
            yield return new(field, kinds, "needs exactly one of volume, s3 and azure");
        }

        if (store.Prefix is { } prefix && !IsValidPath(prefix))
        {
            yield return new($"{field}.prefix", prefix, PathRule);
        }

        if ((store.S3?.Bucket ?? store.Azure?.Container) is { } name && name.AsSpan().ContainsAny("/: "))
        {
            var place = store.S3 is null ? "azure.container" : "s3.bucket";
            yield return new($"{field}.{place}", name, "must be a plain name: put the folder into prefix");
        }

        foreach (var error in CheckBucket($"{field}.s3", store.S3).Concat(CheckAzure($"{field}.azure", store.Azure)))
        {
            yield return error;
        }
    }

    static IEnumerable<FieldError> CheckBucket(string field, BackupBucket? s3)
    {
        if (s3?.Endpoint is { } url && SchemeOf(url) is not ("http" or "https"))
        {
            yield return InvalidUrl(field, url, "https://HOST:9000");
        }

        if (s3?.ServerSideEncryption is not (null or "AES256" or "aws:kms" or "aws:kms:dsse") and var method)
        {
            yield return new($"{field}.serverSideEncryption", method, "write AES256, aws:kms or aws:kms:dsse");
        }

        if (s3 is { ServerSideEncryption: "AES256", KmsKeyId: { } key })
        {
            yield return new($"{field}.kmsKeyId", key, "AES256 takes no key: set serverSideEncryption to aws:kms");
        }
    }

    static IEnumerable<FieldError> CheckAzure(string field, BackupContainer? azure)
    {
        var given = NamesOf(("credentialsSecret", azure?.CredentialsSecret), ("endpoint", azure?.Endpoint));
        if (azure is not null && given is not ("credentialsSecret" or "endpoint"))
        {
            yield return new(field, given, "needs either credentialsSecret, or endpoint for a workload identity");
        }

        if (azure?.Endpoint is { } url && SchemeOf(url) != "https")
        {
            yield return InvalidUrl(field, url, "https://ACCOUNT.blob.core.windows.net");
        }
    }

    static string? SchemeOf(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri is { UserInfo: "", Query: "" } ? uri.Scheme : null;

    /// <summary>Reports an invalid URL, omitting the parts that may be credentials.</summary>
    static FieldError InvalidUrl(string field, string url, string example) => new(
        $"{field}.endpoint",
        url.Split('@')[^1].Split('?', '=')[0],
        $"must be a URL without credentials, such as {example}");

    static bool IsValidPath(string path) =>
        path.Length <= 200 && !path.Any(char.IsControl) && !path.Split('/').Any(part => part is "." or "..");

    static string NamesOf(params (string Name, object? Value)[] fields) =>
        string.Join(", ", fields.Where(field => field.Value is not null).Select(field => field.Name));
}

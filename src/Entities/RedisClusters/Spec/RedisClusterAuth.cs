using System.Globalization;
using System.Text.Json.Serialization;

namespace Slotwise.Entities;

/// <summary>
/// The password of the user default, as whom clients are logged in that name no user. It is switched on, changed and switched off on running servers:
/// no pod is restarted and no connection ends.
/// </summary>
public sealed record RedisClusterAuth
{
    /// <summary>
    /// Whether clients need the password. A cluster that served without one goes on doing so for gracePeriod; clients that give the user name default
    /// with the password can log in from the first moment on.
    /// </summary>
    public bool Enabled { get; init; }

    /// <summary>Where the password is. Without it one is generated into the Secret NAME-auth, key password; delete that Secret to get another one.</summary>
    public SecretKeyReference? PasswordSecret { get; init; }

    /// <summary>
    /// How long old passwords, those of spec.users too, are accepted after they were replaced, such as 0s, 90s, 10m or 1h30m. Applications need that time to get
    /// the new one.
    /// </summary>
    [StringLength(16, MinimumLength = 2)]
    [RegularExpression(
        "^([0-9]{1,3}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$",
        ErrorMessage = "must be whole hours, minutes and seconds, such as 90s or 1h30m: write 24h, not 1d")]
    public string GracePeriod { get; init => field = value ?? field; } = "1h";

    /// <summary><see cref="GracePeriod"/> as a time; zero for a text that the schema refuses.</summary>
    [JsonIgnore]
    public TimeSpan EffectiveGracePeriod
    {
        get
        {
            var (total, number) = (TimeSpan.Zero, 0);
            foreach (var letter in GracePeriod)
            {
                total += letter switch
                {
                    'h' => TimeSpan.FromHours(number),
                    'm' => TimeSpan.FromMinutes(number),
                    's' => TimeSpan.FromSeconds(number),
                    _ => TimeSpan.Zero,
                };
                number = char.IsAsciiDigit(letter) ? (number * 10) + CharUnicodeInfo.GetDecimalDigitValue(letter) : 0;
            }

            return total;
        }
    }
}
